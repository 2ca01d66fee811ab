import { formatExactDuration } from '../../hunt/trial.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import { DEADLINE_US, LabRun } from './lab-run.ts';

// In a lab whose nodes answer even when isolated, they must converge within `DEADLINE_US` of the last write,
// fault or repair. A store that gossips every 30 s fails that, as does one that never converges. To tell the
// two apart, the failed script is replayed with an extra `wait` at the point where its time ran out.

const SECOND_US = 1_000_000;
const LIMIT_SECONDS = DEADLINE_US / SECOND_US;
/** The labs' own scripts wait this long too, so a busy store needs no more memory here than there. */
const MAX_WAIT_SECONDS = 60;

/** The outcome of a failed script when the store gets more time to converge. The field names are those of `lab --json`. */
export interface LongerWait {
  readonly converged: boolean;
  /** Whole seconds since the last write, fault or repair. If it converged, one second less was not enough. */
  readonly seconds: number;
  readonly limitSeconds: number;
}

/** A script, split where the time to converge last ran out. */
interface SplitScript {
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** The time that the store had had by then. */
  readonly quietUs: number;
}

/** In the labs that ask for convergence, a script's `expect` after the deadline checks it too. */
const isAboutConvergence = (check: string | undefined): boolean => check === 'convergence' || check === 'expectation';

/** Replays a failure with longer waits. Undefined if the failure is not about convergence, or a replay fails in another way. */
export function tryLongerWait(failed: LabRun): LongerWait | undefined {
  if (failed.lab.available !== 'isolated' || !isAboutConvergence(failed.violation?.check)) return undefined;
  const script = splitAtDeadline(failed);
  if (script === undefined || script.quietUs >= MAX_WAIT_SECONDS * SECOND_US) return undefined;

  const remaining = findFailedCheck(failed, script, MAX_WAIT_SECONDS);
  if (isAboutConvergence(remaining))
    return { converged: false, seconds: MAX_WAIT_SECONDS, limitSeconds: LIMIT_SECONDS };
  if (remaining !== undefined) return undefined;

  // Bisect for the shortest wait that is enough.
  let tooShort = Math.floor(script.quietUs / SECOND_US);
  let enough = MAX_WAIT_SECONDS;
  while (enough - tooShort > 1) {
    const middle = Math.floor((tooShort + enough) / 2);
    if (findFailedCheck(failed, script, middle) === undefined) enough = middle;
    else tooShort = middle;
  }
  return { converged: true, seconds: enough, limitSeconds: LIMIT_SECONDS };
}

function splitAtDeadline({ lab, statements, trial, violation }: LabRun): SplitScript | undefined {
  // A trial does not record `expect` lines, so the one that failed is added again.
  const lines = violation?.expectation === undefined ? trial.lines : [...trial.lines, violation.expectation];
  const run = new LabRun(lab, statements, trial.setup, false);
  let script: SplitScript | undefined;
  for (const [i, line] of trial.lines.entries()) {
    const wasDue = run.quietUs >= DEADLINE_US;
    run.execute(line);
    const { quietUs } = run;
    if (!wasDue && quietUs >= DEADLINE_US)
      script = { before: lines.slice(0, i + 1), after: lines.slice(i + 1), quietUs };
  }
  return script;
}

/**
 * Gives the store `seconds` in all to converge, and returns the requirement that still fails, if any.
 * The script must pass, and every node must return the right values, twice, because nodes that keep
 * swapping values can agree for a moment. Those reads get their own run, because a read may repair a node.
 */
function findFailedCheck({ lab, statements, trial }: LabRun, script: SplitScript, seconds: number): string | undefined {
  const keys = new Set(operationHistoryOf(trial.state).map(({ key }) => key));
  const reads = [...keys].flatMap((key) => lab.nodes.map((node) => `read ${key} @${node}`));
  const wait = `wait ${formatExactDuration(seconds * SECOND_US - script.quietUs)}`;
  for (const ending of [script.after, [...reads, `wait ${LIMIT_SECONDS}s`, ...reads]]) {
    const run = new LabRun(lab, statements, trial.setup);
    for (const line of [...script.before, wait, ...ending]) run.execute(line);
    const check = run.finish()?.check;
    if (check !== undefined) return check;
  }
  return undefined;
}
