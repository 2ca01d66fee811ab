import type { Problem } from '../../core/problem.ts';
import type { FileAccess } from '../../session/types.ts';
import type { WallClockTime } from '../practice/schedule.ts';

/** The platform services that a front end supplies to the reader. */
export interface ReaderHost {
  /** Calls `task` later, after pending input has been handled. */
  readonly schedule: (task: () => void) => void;
  /** A monotonic clock. It paces progress reports and never affects a result. */
  readonly nowMs: () => number;
  /** The date and time. They schedule practice and seed its rounds. */
  readonly readDate: () => WallClockTime;
  /** Creates the check that detects a nearly full heap. Called once per simulation job. */
  readonly createMemoryGuard: () => MemoryCheck;
  /** Called between slices of the page's own simulations, which cannot be cancelled. */
  readonly exitIfMemoryIsFull?: () => void;
  /** Lets the reader type `save`. Called once per sandbox or exercise. */
  readonly createFileAccess?: () => FileAccess;
  /** True if a click on the diagram can inject a fault. */
  readonly hasClickableDiagram?: boolean;
}

/** A typed command is cancelled, with `problem` as the reason, once `isFull` returns true. */
export interface MemoryCheck {
  isFull(): boolean;
  readonly problem?: Problem | undefined;
}
