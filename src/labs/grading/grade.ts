import type { Lab } from '../../book/labs.ts';
import { openSession } from '../../commands/index.ts';
import { isProblem } from '../../core/problem.ts';
import { SeededRandom } from '../../core/random.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import { joinWithAnd } from '../../core/text.ts';
import { type HuntCounterexample, parseClusterSetup, toCounterexample } from '../../hunt/run-trials.ts';
import { type ShrinkTarget, shrinkScript } from '../../hunt/shrink.ts';
import { withReadableValues } from '../../hunt/simplify-script.ts';
import { StatementCache } from '../../hunt/trial.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import type { ClusterSetup } from '../../session/state.ts';
import { LEARNER_SYSTEM, registerLearnerSystem } from '../../systems/index.ts';
import type { Engine, Verb } from '../runtime/types.ts';
import { createLearnerSystem } from '../system/index.ts';
import { describeFailure, type LabFailure } from './failure.ts';
import { DEADLINE_US, LabRun } from './lab-run.ts';
import { executeRandomRun } from './random-run.ts';
import { RandomScript, withDistinctValues } from './random-script.ts';

// Grading runs scripts on a cluster of the learner's nodes, each as a `LabRun`: first the script that failed
// last time, if any, then the lab's own scripts, then numbered random runs. The first failure is shrunk,
// which means cut down to a short script that still fails, and reported.
//
// A violation's `check` names the requirement that failed. `no errors` means that the code threw or ran away
// (an endless loop, or unbounded memory), and `expectation` that an `expect` line of a lab's script failed.

export const RANDOM_RUNS = 5000;

const WAIT_FOR_DEADLINE = `wait ${DEADLINE_US / 1_000_000}s`;

/**
 * The shrinker has a budget of events. A script that runs away is slow, so it is charged this many, which soon
 * ends the shrinking.
 */
const RUNAWAY_EVENTS = 5_000_000;

/** The part of the grading that one thread does. */
export interface GradePlan {
  readonly seed: number;
  /** True for the one thread that runs the lab's own scripts. */
  readonly hasScripts: boolean;
  /** The numbers of the random runs, in rising order. */
  readonly runs: Iterable<number>;
  /** Called before a failure is shrunk. */
  readonly onFailure?: () => void;
  /** The failure of an earlier version of the file, to try first. */
  readonly lastFailure?: Pick<LabFailure, 'check' | 'script'> | undefined;
  readonly onLastFailureGone?: () => void;
}

/** What was tried. */
export interface Tally {
  scripts: number;
  runs: number;
  operations: number;
  faults: number;
}

/** `run` is the number of the random run that failed, or 0 if an earlier check did. `isRepeat` is set if that was `lastFailure`. */
export type Grade =
  | { readonly passed: true; readonly tried: Readonly<Tally> }
  | { readonly passed: false; readonly run: number; readonly failure: LabFailure; readonly isRepeat?: true };

/** The grade of code that could not be run. */
export const stoppedGrade = (reason: string): Grade => ({
  passed: false,
  run: 0,
  failure: { check: 'no errors', reason, script: [] },
});

/** Runs a lab's scripts and then its random runs, until one fails. It replaces the system `mine`. */
export function gradeSolution(lab: Lab, engine: Engine, plan: GradePlan): Grade {
  const verbs: readonly Verb[] = lab.alsoCas ? [lab.write, 'cas', 'read'] : [lab.write, 'read'];
  const missing = verbs.filter((verb) => !engine.verbs.includes(verb));
  if (missing.length > 0)
    return stoppedGrade(`${engine.file} must define ${joinWithAnd(missing.map((verb) => `the function ${verb}`))}`);
  // Shrinking must not turn to an operation that the lab does not ask for.
  registerLearnerSystem(createLearnerSystem({ ...engine, verbs }));
  const grader = new Grader(lab);
  const fail = (run: number, failed: LabRun): Grade => {
    plan.onFailure?.();
    return { passed: false, run, failure: describeFailure(grader.shrink(grader.findLaterError(failed) ?? failed)) };
  };

  const { lastFailure } = plan;
  // A report's script has no `expect`, so only the lab's own scripts can repeat that kind of failure.
  const wasExpectation = lastFailure?.check === 'expectation';
  const repeated = lastFailure === undefined || wasExpectation ? undefined : grader.repeat(lastFailure);
  if (repeated?.violation !== undefined) {
    plan.onFailure?.();
    return {
      passed: false,
      run: 0,
      failure: describeFailure(grader.findLaterError(repeated) ?? repeated),
      isRepeat: true,
    };
  }
  if (repeated !== undefined && !repeated.isOver) plan.onLastFailureGone?.();

  const failedScript = plan.hasScripts ? grader.runScripts() : undefined;
  if (failedScript !== undefined) return fail(0, failedScript);
  if (wasExpectation) plan.onLastFailureGone?.();

  for (const n of plan.runs) {
    const run = grader.runRandomly(plan.seed, n);
    if (run.violation !== undefined) return fail(n, run);
  }
  return { passed: true, tried: grader.tally };
}

/** The earliest failure counts, so that the grade does not depend on how the runs were divided. */
export function mergeGrades(a: Grade, b: Grade): Grade {
  if (!a.passed) return !b.passed && b.run < a.run ? b : a;
  if (!b.passed) return b;
  const total = (field: keyof Tally): number => a.tried[field] + b.tried[field];
  return {
    passed: true,
    tried: { scripts: total('scripts'), runs: total('runs'), operations: total('operations'), faults: total('faults') },
  };
}

class Grader {
  readonly tally: Tally = { scripts: 0, runs: 0, operations: 0, faults: 0 };
  private readonly lab: Lab;
  private readonly statements = new StatementCache(openSession(), LEARNER_SYSTEM);
  private readonly setup: ClusterSetup;

  constructor(lab: Lab) {
    const setup = parseClusterSetup(this.statements, `${LEARNER_SYSTEM} ${lab.nodes.join(' ')}`);
    if (isProblem(setup)) throw new Error(`the lab ${lab.name} has faulty nodes: ${setup}`);
    this.lab = lab;
    this.setup = setup;
  }

  /** Each script runs with every rotation of the nodes' names, so that no node can be special. */
  runScripts(): LabRun | undefined {
    const { nodes } = this.lab;
    // A store may need time to start, unless it must always answer.
    const start = this.lab.available === 'isolated' ? [] : [WAIT_FOR_DEADLINE];
    for (const script of this.lab.scripts)
      for (const shift of nodes.keys()) {
        const rename = (word: string): string =>
          nodes.includes(word) ? (nodes[(nodes.indexOf(word) + shift) % nodes.length] ?? word) : word;
        const lines = script.map((line) => line.replace(/\w+/g, rename));
        const run = this.replay(this.setup, [...start, ...lines]);
        if (run.rejected !== undefined)
          throw new Error(`the lab ${this.lab.name} has a faulty command: ${run.rejected}`);
        this.tally.scripts++;
        this.count(run);
        if (run.violation === undefined) continue;

        // The report omits the initial wait if the script fails in the same way without it.
        const shorter = run.isRunaway ? run : this.replay(this.setup, lines);
        return shorter.violation?.reason === run.violation.reason ? shorter : run;
      }
    return undefined;
  }

  /** Replays the script of a report, whose first command is `use`. */
  repeat({ script }: Pick<LabFailure, 'script'>): LabRun | undefined {
    const [use = '', ...lines] = script.map(({ command }) => command);
    const setup = parseClusterSetup(this.statements, use.replace(/^use /, ''));
    return isProblem(setup) ? undefined : this.replay(setup, lines);
  }

  runRandomly(seed: number, n: number): LabRun {
    const random = new SeededRandom(seed, 'lab', n);
    const run = new LabRun(this.lab, this.statements, { ...this.setup, seed: random.uint32() });
    executeRandomRun(new RandomScript(run, random), n);
    if (run.rejected !== undefined) throw new Error(`a random run had a faulty command: ${run.rejected}`);
    run.finish();
    this.tally.runs++;
    this.count(run);
    return run;
  }

  /**
   * An error in the code is the first thing to fix, even if a wrong result comes before it. So this replays
   * a failed script without checking results, waits, and returns that run if the code fails in it.
   */
  findLaterError({ trial, violation }: LabRun): LabRun | undefined {
    if (violation?.check === 'no errors') return undefined;
    const run = this.replay(trial.setup, [...trial.lines, WAIT_FOR_DEADLINE], false);
    return run.violation && run;
  }

  shrink(failed: LabRun): LabRun {
    // What a script expects holds only for the whole script.
    if (failed.isRunaway || failed.violation?.check === 'expectation') return failed;

    const replay: Replay = (setup, lines) => {
      const run = this.replay(setup, lines, failed.violation?.check !== 'no errors');
      if (run.rejected === undefined) return run;
      // Removing one line can make another invalid. The run stopped just before that line, so drop it too.
      return replay(setup, lines.toSpliced(run.trial.lines.length, 1));
    };
    const target: ShrinkTarget = {
      setups: [this.setup],
      replay(setup, lines) {
        const run = replay(setup, lines);
        return {
          events: run.isRunaway ? RUNAWAY_EVENTS : run.trial.events,
          found: run.violation && counterexampleOf(run),
        };
      },
    };

    const start = preferDistinctValues(preferFewerReads(failed, replay), replay);
    const { found } = runToCompletion(shrinkScript(target, counterexampleOf(start)));
    const distinct = preferDistinctValues(replay(found.setup, found.lines), replay);
    const readableLines = withReadableValues(distinct.trial.lines) ?? distinct.trial.lines;
    const shrunk = preferIfSameFailure(replay(found.setup, readableLines), distinct);
    // A memory limit need not be reached at the same place again.
    if (shrunk.violation === undefined) return failed;

    // Only the guarantee is about clients, so any other failure reads better without their names.
    const { setup, lines } = shrunk.trial;
    const anonymous = replay(setup, lines.map(withoutClientName));
    const { check } = shrunk.violation;
    return check !== this.lab.guarantee && anonymous.violation?.check === check ? anonymous : shrunk;
  }

  private replay(setup: ClusterSetup, lines: readonly string[], checksResults: boolean = true): LabRun {
    const run = new LabRun(this.lab, this.statements, setup, checksResults);
    for (const line of lines) run.execute(line);
    run.finish();
    return run;
  }

  private count({ trial: { state, faults } }: LabRun): void {
    this.tally.operations += state.history.length + state.open.size;
    this.tally.faults += faults;
  }
}

type Replay = (setup: ClusterSetup, lines: readonly string[]) => LabRun;

/** `at-a: read x @a` becomes `read x @a`. */
const withoutClientName = (line: string): string => line.replace(/^\S+: /, '');

const preferIfSameFailure = (candidate: LabRun, known: LabRun): LabRun =>
  candidate.violation?.check === known.violation?.check ? candidate : known;

/**
 * Tries the script without any read before its last line. Reads take time, so once the writes are minimal,
 * a long run may depend on reads that show nothing.
 */
function preferFewerReads(run: LabRun, replay: Replay): LabRun {
  const { setup, lines } = run.trial;
  const fewer = lines.filter((line, i) => i === lines.length - 1 || !/\bread /.test(line));
  return preferIfSameFailure(replay(setup, fewer), run);
}

/** `why` and `play` can follow a write only if no other has its value. */
function preferDistinctValues(run: LabRun, replay: Replay): LabRun {
  if (!repeatsValue(run)) return run;
  return preferIfSameFailure(replay(run.trial.setup, withDistinctValues(run.trial.lines)), run);
}

function repeatsValue({ trial }: LabRun): boolean {
  const values = operationHistoryOf(trial.state).flatMap(({ effect, value }) =>
    effect === 'write' || effect === 'cas' ? [value] : [],
  );
  return new Set(values).size < values.length;
}

const counterexampleOf = ({ trial }: LabRun): HuntCounterexample =>
  toCounterexample(trial, trial.setup, { reason: '', ending: [], length: trial.lines.length });
