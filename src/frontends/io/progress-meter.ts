import { canRedraw } from './output.ts';

/** Tasks that finish sooner than this show no progress. */
const SHOW_AFTER_MS = 300;
const REDRAW_INTERVAL_MS = 100;
const ERASE_TO_END_OF_LINE = '\u001b[K';

/**
 * Shows the progress of a long task on one line, redrawn in place. Prints nothing unless the stream
 * is a terminal.
 */
export class ProgressMeter {
  private readonly stream: NodeJS.WriteStream;
  private readonly showAfterMs: number;
  private readonly startMs = performance.now();
  private shownAtMs = 0;
  private shown = false;

  constructor(stream: NodeJS.WriteStream, showAfterMs = SHOW_AFTER_MS) {
    this.showAfterMs = showAfterMs;
    this.stream = stream;
  }

  readonly clear = (): void => {
    if (!this.shown) return;
    this.stream.write(`\r${ERASE_TO_END_OF_LINE}`);
    this.shown = false;
    process.off('exit', this.clear);
  };

  protected get elapsedMs(): number {
    return performance.now() - this.startMs;
  }

  protected get isDue(): boolean {
    return (
      canRedraw(this.stream) &&
      this.elapsedMs >= this.showAfterMs &&
      performance.now() - this.shownAtMs >= REDRAW_INTERVAL_MS
    );
  }

  protected draw(message: string, cancelHint = 'Ctrl-C stops'): void {
    if (!this.isDue) return;
    if (!this.shown) process.once('exit', this.clear);
    this.shownAtMs = performance.now();
    this.shown = true;
    // A line that wrapped could not be redrawn, so stay clear of the last column.
    const maxLength = Math.max(1, (this.stream.columns || 80) - 1);
    const line = `${message}; ${cancelHint}`.slice(0, maxLength);
    this.stream.write(`\r${line}${ERASE_TO_END_OF_LINE}`);
  }
}
