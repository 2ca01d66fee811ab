import type { MachineId, OpId } from '../core/ids.ts';
import type { ClusterOverview } from '../view/view-model.ts';
import type { Sentence } from './sentence.ts';

/**
 * How much a moment matters. If there are too many, the lowest ranks are left out. A `detail`
 * is shown only if it led to an `essential` moment.
 */
export const RANKS = { detail: 0, progress: 1, setback: 2, decision: 3, essential: 4 } as const;

/** Events this close in time are told as one. */
export const SIMULTANEOUS_US = 50_000;

/** An event that may become a step. */
export interface Moment {
  /** The trace rows of the handlers or faults. There are several once moments have been merged. */
  readonly rows: readonly number[];
  readonly machines: readonly MachineId[];
  readonly atUs: number;
  readonly rank: number;
  /** Empty if the moment is a result, or only lost a message. Those are worded later. */
  readonly sentences: readonly Sentence[];
  /** Set if a client sent a request, or received a result. */
  readonly request?: OpId;
  readonly result?: OpId;
  readonly cluster: ClusterOverview;
  /** How often it happened, counting retries. */
  times: number;
}
