import type { MachineId, OpId } from '../core/ids.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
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
  /** The time of the first event, once moments have been merged. */
  readonly sinceUs?: number;
  readonly rank: number;
  /** Empty if the moment is a result, or only lost a message. Those are worded later. */
  readonly sentences: readonly Sentence[];
  /** The client operations that the event served, the main one first. Empty for background work. */
  readonly ops: readonly OpId[];
  readonly isFault: boolean;
  /** True if the event is the arrival of a message that was held up for long. */
  readonly isOverdue?: boolean;
  /** Set if a client sent a request, or received a result. */
  readonly request?: OpId;
  readonly result?: OpId;
  /** Set if the event answered a trial, such as a pre-vote, of this node. */
  readonly answersTrialOf?: MachineId | undefined;
  /** The number of values that the node gained or lost. */
  readonly changes: number;
  readonly cluster: ClusterOverview;
  /** How often it happened, counting retries. */
  times: number;
}

export const isAboutClient = ({ request, result }: Moment): boolean => request !== undefined || result !== undefined;

export const hasEffect = ({ sentences }: Moment, ...effects: readonly ExplanationRule['effect'][]): boolean =>
  sentences.some(({ rule }) => rule !== undefined && effects.includes(rule.effect));

/** One moment in place of two, at the time of the second. */
export const combine = (first: Moment, second: Moment, sentences: readonly Sentence[]): Moment => ({
  ...second,
  sentences,
  sinceUs: Math.min(first.sinceUs ?? first.atUs, second.sinceUs ?? second.atUs),
  rows: [...first.rows, ...second.rows],
  machines: [...first.machines, ...second.machines],
  rank: Math.max(first.rank, second.rank),
  times: Math.min(first.times, second.times),
});
