import { runStatement } from '../../book/run/statements.ts';
import type { Task } from '../../book/types.ts';
import { parseDuration } from '../../core/units.ts';
import type { Statement } from '../../lang/statement.ts';
import type { CommandReply, SessionApi } from '../../session/types.ts';
import type { ClusterOverview } from '../../view/view-model.ts';

// Decides how long each step of an example stays on screen. `…Us` is virtual time, and `…Ms` is real time.
//
// A step of a virtual minute or more is a time-lapse: its clock runs for 3 seconds, and also pauses at the first few
// changes to the cluster. If the only change in `wait 10m` comes after 5 minutes, the clock runs for 1.5 seconds,
// pauses for 0.7, and runs for another 1.5.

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
  // This makes the first sample due at once.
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
    // Unlike `yield*`, this loop does not pass a cancellation on by itself.
    waiting.return(undefined as never);
  }
}

/** A `wait` whose argument is not a plain duration may last any time. */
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

// A step that is no time-lapse lasts one of three fixed times, chosen by how long it took in the simulation.
const NOTICEABLE_US = 100_000;
const LONG_US = 900_000;
const QUICK_STEP_MS = 160;
const NOTICEABLE_STEP_MS = 500;
const LONG_STEP_MS = 1000;

/** The time for which the clock of a time-lapse runs, without its pauses. */
const TIME_LAPSE_MS = 3000;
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
  if (isTimeLapse({ tookUs, frames })) return TIME_LAPSE_MS + PAUSE_MS * Math.min(MAX_PAUSES, frames.length);
  if (tookUs > LONG_US) return LONG_STEP_MS;
  return tookUs > NOTICEABLE_US ? NOTICEABLE_STEP_MS : QUICK_STEP_MS;
}

/** Maps real time elapsed in an animation to virtual time since the step began. */
export function animatedVirtualTimeUs(step: StepAnimation, elapsedMs: number): number {
  const { tookUs, frames } = step;
  const pauses = isTimeLapse(step) ? frames.slice(0, MAX_PAUSES) : [];
  const runningMs = animationDurationMs(step) - PAUSE_MS * pauses.length;

  // Virtual time passes evenly during `runningMs`. Each pause delays everything after it.
  let pausedMs = 0;
  for (const { afterUs } of pauses) {
    const pauseStartMs = (afterUs / tookUs) * runningMs + pausedMs;
    if (elapsedMs < pauseStartMs) break;
    if (elapsedMs < pauseStartMs + PAUSE_MS) return afterUs;
    pausedMs += PAUSE_MS;
  }
  return Math.min(tookUs, (tookUs * (elapsedMs - pausedMs)) / runningMs);
}

/** The cluster state at this point of a time-lapse, or undefined if it has not changed yet. */
export function frameAt(step: StepAnimation, elapsedMs: number): ClusterOverview | undefined {
  if (!isTimeLapse(step)) return undefined;
  const nowUs = animatedVirtualTimeUs(step, elapsedMs);
  return step.frames.findLast(({ afterUs }) => afterUs <= nowUs)?.overview;
}
