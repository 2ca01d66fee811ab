import { mapProgress } from '../core/map-progress.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { SeededRandom } from '../core/random.ts';
import { runToCompletion } from '../core/run-to-completion.ts';
import { parseDuration } from '../core/units.ts';
import { formatUseCommand } from '../session/script.ts';
import type { ClusterSetup } from '../session/state.ts';
import { type InconclusiveReason, RandomSchedule, type ScheduleOutcome } from './random-fault-schedule.ts';
import { type ClusterCandidates, type HuntLimits, MAX_EVENTS_PER_RUN } from './search-limits.ts';
import { sampleProfile } from './swarm-testing-profile.ts';
import type { ExpectationChecker, HuntGoal } from './target-violation.ts';
import { type LineOutcome, type StatementCache, Trial } from './trial.ts';
import { type GoalViolation, RunMonitor } from './violation-monitor.ts';

/** The configuration shared by all runs of a hunt. */
export interface HuntConfig {
  readonly statementCache: StatementCache;
  readonly expectations: ExpectationChecker;
  readonly goal: HuntGoal;
  readonly clusters: ClusterCandidates;
  readonly bounds: HuntLimits;
}

export interface TrialResult {
  readonly events: number;
  readonly us: number;
  readonly operations: number;
  readonly faults: number;
  /** Why the run has no verdict, if it has none. */
  readonly inconclusive: InconclusiveReason | undefined;
  readonly found: HuntCounterexample | undefined;
}

/** A script that reproduces a violation. */
export interface HuntCounterexample {
  readonly setup: ClusterSetup;
  readonly lines: readonly string[];
  /** The virtual time taken by each line of the script. */
  readonly durationsUs: readonly number[];
  /** Lines that follow `lines` to show the violation, such as `check linearizable`. */
  readonly ending: readonly string[];
  /** If set, the script also shows the cluster state after this many lines. */
  readonly showStateAfter?: number;
  readonly reason: string;
}

/** Executes a random run to completion without yielding. */
export function runRandomTrial(hunt: HuntConfig, run: number): TrialResult {
  return runToCompletion(runTrialInSteps(hunt, run));
}

/**
 * Executes a random run, determined by the hunt's seed and `run`. Yields the event count after each
 * step.
 */
export function* runTrialInSteps(
  { statementCache, expectations, goal, clusters, bounds }: HuntConfig,
  run: number,
): Generator<number, TrialResult> {
  const random = new SeededRandom(bounds.seed, 'hunt', run);
  const seed = random.uint32();
  const base = clusters.setups[random.weightedIndex(clusters.weights)] as ClusterSetup;
  const setup = { ...base, seed };
  const profile = sampleProfile(random, setup, bounds, finalPhaseFor(goal));
  const trial = new Trial(statementCache, setup, MAX_EVENTS_PER_RUN);
  const monitor = new RunMonitor(goal, expectations);
  const steps = new RandomSchedule(trial, random, profile, monitor, bounds.timeUs).run();
  const outcome = yield* mapProgress(steps, () => trial.events);
  return toTrialResult(trial, outcome);
}

/** How often a run should end by repairing its faults and settling. Some goals can be judged only after that. */
function finalPhaseFor({ property }: HuntGoal): 'always' | 'never' | 'mostly' {
  if (property.kind === 'expect' && property.subject === 'cluster') return 'always';
  if (property.kind === 'model' && property.model.eventual === true) return 'always';
  return property.kind === 'leaders' ? 'never' : 'mostly';
}

/**
 * Replays a script on a fresh cluster, dropping rejected lines. With `fullWaits`, the goal is
 * checked only between lines.
 */
export function replayTrial(
  { statementCache, expectations, goal }: Omit<HuntConfig, 'clusters' | 'bounds'>,
  setup: ClusterSetup,
  script: readonly string[],
  fullWaits = false,
): TrialResult {
  const trial = new Trial(statementCache, setup, MAX_EVENTS_PER_RUN);
  const monitor = new RunMonitor(goal, expectations);
  for (const [i, line] of script.entries()) {
    const outcome = fullWaits ? trial.execute(line) : executeMonitored(trial, monitor, line);
    if (outcome === 'budget-exhausted') return toTrialResult(trial, outcome);
    // A rejected line may have used up a command number, so start again without it.
    if (outcome === 'refused')
      return replayTrial({ statementCache, expectations, goal }, setup, script.toSpliced(i, 1), fullWaits);
    const violation = monitor.checkAfterLine(trial);
    if (violation !== undefined) return toTrialResult(trial, violation);
  }
  return toTrialResult(trial, monitor.checkAtEnd(trial) ?? 'no-violation');
}

/**
 * Pseudo-commands that wait for a leader or role change. They are recorded as ordinary `wait` lines
 * with the elapsed time.
 */
export const WAIT_FOR_CHANGE = { leader: '?leader', role: '?role' } as const;

export function isWaitForChange(line: string): boolean {
  return line === WAIT_FOR_CHANGE.leader || line === WAIT_FOR_CHANGE.role;
}

/** Like `trial.execute`, but accepts `WAIT_FOR_CHANGE` lines, and ends a wait as soon as a term has had two leaders. */
function executeMonitored(trial: Trial, monitor: RunMonitor, line: string): LineOutcome {
  const isViolated = (): boolean => monitor.checksEveryEvent && monitor.observeLeaders(trial);
  if (isWaitForChange(line)) {
    const change = trial.waitForChange(line === WAIT_FOR_CHANGE.leader ? 'leader' : 'role', isViolated);
    return change === 'budget-exhausted' ? 'budget-exhausted' : 'done';
  }
  if (!monitor.checksEveryEvent || !line.startsWith('wait ')) return trial.execute(line);

  const us = parseDuration(line.slice('wait '.length));
  if (isProblem(us) || us > trial.longestExactWaitUs) return trial.execute(line);
  return trial.waitUntil(trial.state.world.nowUs + us, isViolated) === undefined ? 'budget-exhausted' : 'done';
}

function toTrialResult(trial: Trial, outcome: ScheduleOutcome): TrialResult {
  const { state, setup } = trial;
  return {
    events: trial.events,
    us: state.world.nowUs,
    operations: state.history.items.length + state.open.size,
    faults: trial.faults,
    inconclusive: typeof outcome === 'string' && outcome !== 'no-violation' ? outcome : undefined,
    found: typeof outcome === 'string' ? undefined : toCounterexample(trial, setup, outcome),
  };
}

export function toCounterexample(
  { lines, durationsUs }: Trial,
  setup: ClusterSetup,
  { showStateAfter, length, ending, reason }: GoalViolation,
): HuntCounterexample {
  return {
    setup,
    lines: lines.slice(0, length),
    durationsUs: durationsUs.slice(0, length),
    ending,
    reason,
    ...(showStateAfter === undefined ? {} : { showStateAfter }),
  };
}

/** The complete script, from `use` to the line that shows the violation. */
export function counterexampleScript({ setup, lines, ending, showStateAfter }: HuntCounterexample): readonly string[] {
  // `showStateAfter` comes with the ending `state`, which is repeated there to show the first of two leaders.
  const shown = showStateAfter === undefined ? lines : lines.toSpliced(showStateAfter, 0, ending[0] as string);
  return [formatUseCommand(setup), ...shown, ...ending];
}

/** Resolves the arguments of `use` to a cluster setup. */
export function parseClusterSetup(statementCache: StatementCache, useArguments: string): ClusterSetup | Problem {
  const host = statementCache.session.fork();
  const statements = host.parse(`use ${useArguments}`);
  if (isProblem(statements)) return statements;
  if (statements.length !== 1)
    return new Problem('hunt needs exactly one system', 'give the arguments of use, such as etcd read=lease');
  for (const statement of statements) {
    const step = host.execute(statement).step(Number.POSITIVE_INFINITY);
    if (step.done && step.reply.problem !== undefined) return step.reply.problem;
  }
  return host.state.setup;
}
