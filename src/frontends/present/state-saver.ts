import type { Problem } from '../../core/problem.ts';
import { Autosaver, formatLossReport, type SaveFailure } from '../io/autosaver.ts';
import type { PresentationStateFile, SavedPresentation } from './state-file.ts';

/** Stored in place of the process ID, to tell `--notes` that the presentation has closed. */
const CLOSED_PID = 0;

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
  readonly onWarning: (warning: string | undefined) => void;
}

/** Keeps a presentation's state file up to date. Call `close` before exiting. */
export class StateSaver {
  private readonly options: StateSaverOptions;
  private readonly openedAtMs = performance.now();
  private readonly autosaver: Autosaver;
  /** The last state that was written, as JSON without its times, so that an unchanged one is not written again. */
  private written = '';
  /** True once a position after the first step of the first scene has been saved, or tried. */
  private hasMoved = false;

  constructor(options: StateSaverOptions) {
    this.options = options;
    this.autosaver = new Autosaver(() => toFailures(this.save(process.pid)), options.onWarning);
  }

  scheduleSave(): void {
    this.autosaver.schedule();
  }

  /** Makes a last attempt to save, and returns the report of what was lost. */
  close(): string {
    this.autosaver.cancel();
    const problem = this.save(CLOSED_PID);
    const { file, previous } = this.options;
    const restoresPrevious = !this.hasMoved && previous !== undefined;
    return formatLossReport(toFailures(restoresPrevious ? file.write(previous) : problem));
  }

  private save(pid: number): Problem | undefined {
    const { file, elapsedMs, snapshot } = this.options;
    const current = { ...snapshot(), pid };
    this.hasMoved ||= current.position.scene > 0 || current.position.step > 0;
    const text = JSON.stringify(current);
    if (text === this.written) return undefined;
    const problem = file.write({
      ...current,
      elapsedMs: elapsedMs + Math.round(performance.now() - this.openedAtMs),
      savedAtMs: Date.now(),
    });
    if (problem === undefined) this.written = text;
    return problem;
  }
}

function toFailures(problem: Problem | undefined): readonly SaveFailure[] {
  const loss = '--resume will not return to where you stopped; give the scene number instead.';
  return problem === undefined ? [] : [{ subject: 'position for --resume and --notes', loss, problem }];
}
