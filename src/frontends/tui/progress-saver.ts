import type { ReaderProgress } from '../../book/progress.ts';
import { saveProgress } from '../io/progress-file.ts';

/** Changes within this interval are batched into one write. */
const SAVE_DELAY_MS = 30;

/** Saves progress to disk shortly after each change. Call `flush` before exiting. */
export class ProgressSaver {
  private readonly onError: (message: string) => void;
  private readonly file: string | undefined;
  private pending: ReaderProgress | undefined;
  private timer: NodeJS.Timeout | undefined;
  private reportedError = false;

  constructor(onError: (message: string) => void, file?: string) {
    this.file = file;
    this.onError = onError;
  }

  /** False if a change is still waiting to be written, or could not be. */
  get isUpToDate(): boolean {
    return this.pending === undefined;
  }

  scheduleSave(progress: ReaderProgress): void {
    this.pending = progress;
    this.timer ??= setTimeout(() => this.flush(), SAVE_DELAY_MS);
  }

  /** Writes pending progress now. A failed write is retried on the next change or on exit. */
  flush(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    if (this.pending === undefined) return;
    const problem = saveProgress(this.pending, this.file);
    if (problem === undefined) this.pending = undefined;
    else if (!this.reportedError) {
      this.reportedError = true;
      this.onError(`progress cannot be saved here (${problem.what}); it will be lost when you quit`);
    }
  }
}
