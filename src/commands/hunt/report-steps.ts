import { mapProgress } from '../../core/map-progress.ts';
import { describeNoViolation, formatHuntScript, formatThousands } from '../../hunt/report.ts';
import { counterexampleScript, type HuntConfig } from '../../hunt/run-trials.ts';
import { type HuntOutcome, runHunt } from '../../hunt/search.ts';
import type { HuntReport } from '../../session/hunt-offload.ts';

/** Yields the status text and the number of events since the previous step. */
export type HuntSteps = Generator<{ readonly progressText: string; readonly events: number }, HuntReport>;

/** Runs a hunt on the calling thread, and words its progress and its result. */
export function* runAndReport(hunt: HuntConfig): HuntSteps {
  let previousEvents = 0;
  const outcome = yield* mapProgress(runHunt(hunt), ({ runs, lines, events }) => {
    const progressText =
      lines === undefined
        ? `${formatThousands(runs)} of ${formatThousands(hunt.bounds.runs)} runs`
        : `found in run ${formatThousands(runs)}; shrinking, ${lines} commands left`;
    const newEvents = events - previousEvents;
    previousEvents = events;
    return { progressText, events: newEvents };
  });
  return reportOutcome(hunt, outcome);
}

function reportOutcome(hunt: HuntConfig, { end, tally, shrunk }: HuntOutcome): HuntReport {
  if (end.kind === 'broken') throw new Error(`run ${end.at} of the hunt crashed: ${end.error}`);
  const row = { runs: tally.runs, ...(shrunk === undefined ? {} : { script: counterexampleScript(shrunk.found) }) };
  if (end.kind === 'none') return { lines: describeNoViolation(hunt, end, tally), row };
  return { lines: shrunk === undefined ? [] : formatHuntScript(hunt, end.at, shrunk), row };
}
