import { mapProgress } from '../core/map-progress.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { clipInput } from '../core/text.ts';
import type { ClusterSetup } from '../session/state.ts';
import { type HuntTermination, type HuntTotals, type RunOrError, RunResultCollector } from './result-collector.ts';
import { type HuntConfig, parseClusterSetup, runRandomTrial, runTrialInSteps } from './run-trials.ts';
import { type ClusterCandidates, DEFAULT_HUNT_LIMITS, type HuntLimits, MAX_EVENTS_PER_RUN } from './search-limits.ts';
import { type ShrinkResult, shrink } from './shrink.ts';
import { failoverCommandsOf, registerOperationsOf } from './swarm-testing-profile.ts';
import { type ExpectationChecker, type HuntGoal, parseHuntGoal } from './target-violation.ts';
import { type StatementCache, Trial } from './trial.ts';

export interface HuntProgress {
  readonly runs: number;
  /** The number of simulator events processed since the search began. */
  readonly events: number;
  /** The current length of the script. Set only during shrinking. */
  readonly lines?: number;
}

export interface HuntOutcome {
  readonly end: HuntTermination;
  readonly tally: HuntTotals;
  readonly shrunk: ShrinkResult | undefined;
}

/** The arguments of a hunt, from the prompt or the command line. */
export interface HuntRequest {
  readonly property: string;
  /** The arguments of `use`, such as `etcd read=lease`. */
  readonly cluster: string;
  readonly bounds: Partial<HuntLimits>;
}

/**
 * The cluster sizes and their sampling weights, used if the user names no nodes. Size four is used
 * only while shrinking from five nodes to three.
 */
const CLUSTER_SIZES: readonly (readonly [nodes: number, weight: number])[] = [
  [3, 3],
  [4, 0],
  [5, 1],
];

/** Validates a request and resolves its goal, clusters and limits. */
export function prepareHunt(
  request: HuntRequest,
  statementCache: StatementCache,
  expectations: ExpectationChecker,
): HuntConfig | Problem {
  if (/(^|\s)seed=/i.test(request.cluster))
    return new Problem(
      'hunt chooses the seed of each run',
      'remove seed= from the system options; the search has its own seed',
    );
  const first = parseClusterSetup(statementCache, request.cluster);
  if (isProblem(first)) return first;
  const goal = parseHuntGoal(request.property, first.system, statementCache, expectations);
  if (isProblem(goal)) return goal;
  if (registerOperationsOf(first.system).length === 0)
    return new Problem(`hunt does not support the operations of ${first.system.title}`, 'it uses registers: set, read');
  if (
    first.system.verbs.includes('set') &&
    new Trial(statementCache, first, MAX_EVENTS_PER_RUN).execute('set x apple &') === 'refused'
  )
    return new Problem(
      'hunt writes with set, which this cluster rejects',
      'choose a configuration that stores plain values',
    );
  if (goal.property.kind === 'leaders' && first.nodes.length < 2)
    return new Problem('a single-node cluster cannot have two leaders', 'name at least two nodes');
  if (goal.label === 'diverged' && first.nodes.length < 2)
    return new Problem('a single-node cluster cannot diverge', 'name at least two nodes');
  const problem = validateExpectation(goal, first, statementCache, expectations);
  if (problem !== undefined) return problem;
  const clusters = clusterCandidatesOf(statementCache, request.cluster, first.nodes);
  if (isProblem(clusters)) return clusters;
  const bounds = { ...DEFAULT_HUNT_LIMITS, ...request.bounds };
  const faults = bounds.faults.filter((kind) => kind !== 'failover' || failoverCommandsOf(first.system).length > 0);
  if (faults.length === 0 && bounds.faults.length > 0)
    return new Problem(`${first.system.title} has no failover command`, 'try the faults crash or partition');
  return { statementCache, expectations, goal, clusters, bounds: { ...bounds, faults } };
}

/**
 * Rejects an expectation that cannot apply, such as one about a missing node or about the leader of
 * a leaderless system.
 */
function validateExpectation(
  { property }: HuntGoal,
  setup: ClusterSetup,
  statementCache: StatementCache,
  expectations: ExpectationChecker,
): Problem | undefined {
  if (property.kind !== 'expect' || property.subject !== 'cluster') return undefined;
  const trial = new Trial(statementCache, setup, 0);
  const finding = expectations.check(trial.readOnlyContext(property.line), property.args);
  // Drop the error position, which is relative to the expectation rather than to the whole input.
  return isProblem(finding) ? new Problem(finding.what, finding.remedy) : undefined;
}

function clusterCandidatesOf(
  statementCache: StatementCache,
  cluster: string,
  nodes: readonly string[],
): ClusterCandidates | Problem {
  const first = parseClusterSetup(statementCache, cluster);
  if (isProblem(first)) return first;
  // Do not vary the size if the configuration fixes the nodes, their number or the leader.
  const [system = '', ...words] = cluster.trim().split(/\s+/);
  if (nodes.length !== 3 || words.some((word) => !word.includes('=') || /^(nodes|leader)=/i.test(word)))
    return { setups: [first], weights: [1] };
  const setups = [first];
  const weights = [CLUSTER_SIZES[0]?.[1] ?? 1];
  for (const [size, weight] of CLUSTER_SIZES.slice(1)) {
    const setup = parseClusterSetup(statementCache, `${system} nodes=${size} ${words.join(' ')}`);
    if (isProblem(setup)) continue;
    setups.push(setup);
    weights.push(weight);
  }
  return { setups, weights };
}

/**
 * Executes one run and returns any internal error as its result, because an earlier run may still
 * find a violation.
 */
export function tryRun(hunt: HuntConfig, run: number): RunOrError {
  try {
    return runRandomTrial(hunt, run);
  } catch (error) {
    return toRunError(error);
  }
}

const toRunError = (error: unknown): RunOrError => ({
  error: error instanceof Error ? (error.stack ?? error.message) : String(error),
});

/** Like `tryRun`, but yields between steps. */
function* tryRunInSteps(hunt: HuntConfig, run: number): Generator<number, RunOrError> {
  try {
    return yield* runTrialInSteps(hunt, run);
  } catch (error) {
    return toRunError(error);
  }
}

/**
 * Runs a whole hunt on one thread. Yields progress during and after each run, and after each
 * shrinking attempt.
 */
export function* runHunt(hunt: HuntConfig): Generator<HuntProgress, HuntOutcome> {
  const results = new RunResultCollector(hunt.bounds);
  const { tally } = results;
  while (results.end === undefined) {
    const run = tryRunInSteps(hunt, tally.runs);
    const result = yield* mapProgress(run, (events) => ({ runs: tally.runs, events: tally.events + events }));
    results.add(tally.runs, [result]);
    yield { runs: tally.runs, events: tally.events };
  }
  return { end: results.end, tally, shrunk: yield* shrinkIfFound(hunt, results.end, tally) };
}

function* shrinkIfFound(
  hunt: HuntConfig,
  end: HuntTermination,
  tally: HuntTotals,
): Generator<HuntProgress, ShrinkResult | undefined> {
  if (end.kind !== 'found') return undefined;
  return yield* mapProgress(shrink(hunt, end.found), ({ events, best }) => ({
    runs: tally.runs,
    events: tally.events + events,
    lines: best.lines.length,
  }));
}

export function parseIntegerInRange(name: string, text: string, min: number, max: number): number | Problem {
  const number = Number(text);
  if (/^\d{1,16}$/.test(text) && number >= min && number <= max) return number;
  return new Problem(
    `${name}: "${clipInput(text)}" is not a whole number from ${min} to ${max}`,
    `for example ${Math.min(max, Math.max(min, 100))}`,
  );
}
