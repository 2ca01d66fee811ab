import { runStatement } from '../../book/run/statements.ts';
import type { Task } from '../../book/types.ts';
import { parseDuration } from '../../core/units.ts';
import type { Statement } from '../../lang/statement.ts';
import type { CommandReply, SessionApi } from '../../session/types.ts';
import type { ClusterOverview } from '../../view/view-model.ts';

/** The cluster state at a point during a `wait` at which its diagram changed. */
export interface AnimationFrame {
  /** Virtual time since the wait began. */
  readonly afterUs: number;
  readonly overview: ClusterOverview;
}

const MIN_TIME_LAPSE_US = 60_000_000;
/** Sampling interval, in events. It is a fraction of the events in one virtual second. */
const EVENTS_PER_SAMPLE = 10;
/** A sample costs more than simulating that many events. In a time-lapse, this is at most 25 ms. */
const MIN_SAMPLE_GAP_US = 500_000;

/** Runs a statement and, if it is a `wait` that may become a time-lapse, captures a frame at each visible change. */
export function* runAndCaptureFrames(
  session: SessionApi,
  statement: Statement,
): Task<{ readonly reply: CommandReply; readonly frames: readonly AnimationFrame[] }> {
  if (!mayBeTimeLapse(statement)) return { reply: yield* runStatement(session, statement), frames: [] };
  const startUs = session.nowUs;
  const frames: AnimationFrame[] = [];
  let previous = fingerprint(session.overview());
  let sampledUs = startUs - MIN_SAMPLE_GAP_US;
  const sample = (): void => {
    sampledUs = session.nowUs;
    const overview = session.overview();
    const current = fingerprint(overview);
    if (current === previous) return;
    previous = current;
    frames.push({ afterUs: overview.nowUs - startUs, overview });
  };
  const waiting = runStatement(session, statement, undefined, EVENTS_PER_SAMPLE);
  try {
    for (;;) {
      const step = waiting.next();
      if (step.done === true || session.nowUs - sampledUs >= MIN_SAMPLE_GAP_US) sample();
      if (step.done === true) return { reply: step.value, frames };
      yield step.value;
    }
  } finally {
    waiting.return(undefined as never);
  }
}

function mayBeTimeLapse({ verb, words }: Statement): boolean {
  if (verb !== 'wait') return false;
  const us = parseDuration(words.map(({ text }) => text).join(' '));
  return typeof us !== 'number' || us >= MIN_TIME_LAPSE_US;
}

/**
 * Serialises the node state that the header shows. Terms and counters are omitted because they
 * change constantly.
 */
const fingerprint = ({ nodes }: ClusterOverview): string =>
  JSON.stringify(nodes.map(({ condition, leads, values }) => [condition, leads, values]));

const NOTICEABLE_US = 100_000;
const LONG_US = 900_000;
const PAUSE_MS = 700;
/** Pausing at every change would make the animation too slow to follow. */
const MAX_PAUSES = 4;

/** The virtual duration and captured frames needed to animate one step. */
export interface StepAnimation {
  readonly tookUs: number;
  readonly frames: readonly AnimationFrame[];
}

export const isTimeLapse = ({ tookUs }: StepAnimation): boolean => tookUs >= MIN_TIME_LAPSE_US;

/**
 * The real time for which a step is shown. Slow operations take visibly longer, and a long wait
 * becomes a time-lapse that pauses at changes.
 */
export function animationDurationMs({ tookUs, frames }: StepAnimation): number {
  if (isTimeLapse({ tookUs, frames })) return 3000 + PAUSE_MS * Math.min(MAX_PAUSES, frames.length);
  if (tookUs > LONG_US) return 1000;
  return tookUs > NOTICEABLE_US ? 500 : 160;
}

/** Maps real time elapsed in an animation to virtual time since the step began. */
export function animatedVirtualTimeUs(step: StepAnimation, elapsedMs: number): number {
  const { tookUs, frames } = step;
  const pauses = isTimeLapse(step) ? frames.slice(0, MAX_PAUSES) : [];
  const runsMs = animationDurationMs(step) - PAUSE_MS * pauses.length;
  let pausedMs = 0;
  for (const { afterUs } of pauses) {
    const atMs = (afterUs / tookUs) * runsMs + pausedMs;
    if (elapsedMs < atMs) break;
    if (elapsedMs < atMs + PAUSE_MS) return afterUs;
    pausedMs += PAUSE_MS;
  }
  return Math.min(tookUs, (tookUs * (elapsedMs - pausedMs)) / runsMs);
}

/** The cluster state at this point of a time-lapse, or undefined if it has not changed yet. */
export function frameAt(step: StepAnimation, elapsedMs: number): ClusterOverview | undefined {
  if (!isTimeLapse(step)) return undefined;
  const nowUs = animatedVirtualTimeUs(step, elapsedMs);
  return step.frames.findLast(({ afterUs }) => afterUs <= nowUs)?.overview;
}
