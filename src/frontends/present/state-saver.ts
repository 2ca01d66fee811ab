import type { PresentationStateFile, SavedPresentation } from './state-file.ts';

/** Changes within this interval are batched into one write, after the frame has been painted. */
const SAVE_DELAY_MS = 50;

export type Snapshot = Pick<SavedPresentation, 'position' | 'notes'>;

export interface StateSaverOptions {
  readonly file: PresentationStateFile;
  /** The time already spent, if the presentation is resumed. */
  readonly elapsedMs: number;
  /**
   * The state from an earlier presentation. It is restored if this one closes without a step, so
   * that forgetting `--resume` loses nothing.
   */
  readonly previous: SavedPresentation | undefined;
  readonly snapshot: () => Snapshot;
  /** Called for the first failed write only. */
  readonly onError: (message: string) => void;
}

/** Keeps a presentation's state file up to date. Call `close` before exiting. */
export class StateSaver {
  private readonly options: StateSaverOptions;
  private readonly openedAtMs = performance.now();
  private timer: NodeJS.Timeout | undefined;
  private written = '';
  private reportedError = false;
  private hasMoved = false;

  constructor(options: StateSaverOptions) {
    this.options = options;
  }

  scheduleSave(): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.save(process.pid);
    }, SAVE_DELAY_MS);
  }

  close(): void {
    clearTimeout(this.timer);
    this.save(0);
    const { file, previous } = this.options;
    if (!this.hasMoved && previous !== undefined) file.write(previous);
  }

  private save(pid: number): void {
    const { file, elapsedMs, snapshot, onError } = this.options;
    const current = { ...snapshot(), pid };
    this.hasMoved ||= current.position.scene > 0 || current.position.step > 0;
    const text = JSON.stringify(current);
    if (text === this.written) return;
    const problem = file.write({
      ...current,
      elapsedMs: elapsedMs + Math.round(performance.now() - this.openedAtMs),
      savedAtMs: Date.now(),
    });
    if (problem === undefined) this.written = text;
    else if (!this.reportedError) {
      this.reportedError = true;
      onError(`--resume and --notes will not work: ${problem.what}`);
    }
  }
}
