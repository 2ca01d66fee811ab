import { canRedraw } from './output.ts';

/** Tasks that finish sooner than this show no progress. */
const SHOW_AFTER_MS = 300;
const REDRAW_INTERVAL_MS = 100;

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
    this.stream.write('\r\u001b[K');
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
    this.stream.write(
      `\r${`${message}; ${cancelHint}`.slice(0, Math.max(1, (this.stream.columns || 80) - 1))}\u001b[K`,
    );
  }
}
