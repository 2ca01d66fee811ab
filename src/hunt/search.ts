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

// A hunt searches for a script that shows a violation, such as a stale read on etcd:
//
// 1. `prepareHunt` validates the request and resolves it to a `HuntConfig`.
// 2. Runs are numbered from 0, or from 1 in reports. Each executes random operations and faults on a fresh cluster
//    (run-trials.ts), and depends only on the configuration and its number, so runs can be spread over threads.
// 3. The first run with a violation is shrunk to a short script (shrink.ts).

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
 * If the user names no nodes, a run has the default three nodes or another size, with these sampling weights. Size four
 * is used only while shrinking from five nodes to three.
 */
const DEFAULT_SIZE = { nodes: 3, weight: 3 } as const;
const OTHER_SIZES = [
  { nodes: 4, weight: 0 },
  { nodes: 5, weight: 1 },
] as const;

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
  const setup = parseClusterSetup(statementCache, request.cluster);
  if (isProblem(setup)) return setup;
  const goal = parseHuntGoal(request.property, setup.system, statementCache, expectations);
  if (isProblem(goal)) return goal;

  const problem =
    validateOperations(setup, statementCache) ??
    validateSize(goal, setup) ??
    validateExpectation(goal, setup, statementCache, expectations);
  if (problem !== undefined) return problem;

  const clusters = clusterCandidatesOf(statementCache, request.cluster, setup);
  const bounds = { ...DEFAULT_HUNT_LIMITS, ...request.bounds };
  const faults = bounds.faults.filter((kind) => kind !== 'failover' || failoverCommandsOf(setup.system).length > 0);
  if (faults.length === 0 && bounds.faults.length > 0)
    return new Problem(`${setup.system.title} has no failover command`, 'try the faults crash or partition');
  return { statementCache, expectations, goal, clusters, bounds: { ...bounds, faults } };
}

/** Rejects a cluster that cannot run the operations that a hunt generates. */
function validateOperations(setup: ClusterSetup, statementCache: StatementCache): Problem | undefined {
  const { system } = setup;
  if (registerOperationsOf(system).length === 0)
    return new Problem(`hunt does not support the operations of ${system.title}`, 'it uses registers: set, read');
  if (!system.verbs.includes('set')) return undefined;

  const outcome = new Trial(statementCache, setup, MAX_EVENTS_PER_RUN).execute('set x apple &');
  if (outcome !== 'refused') return undefined;
  return new Problem(
    'hunt writes with set, which this cluster rejects',
    'type `set x apple` on that cluster to see why, and change the setting',
  );
}

function validateSize({ property, label }: HuntGoal, { nodes }: ClusterSetup): Problem | undefined {
  if (nodes.length >= 2) return undefined;
  if (property.kind === 'leaders')
    return new Problem('a single-node cluster cannot have two leaders', 'name at least two nodes');
  if (label === 'diverged') return new Problem('a single-node cluster cannot diverge', 'name at least two nodes');
  return undefined;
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

/** `requested` is the setup to which `cluster`, the arguments of `use`, resolves. */
function clusterCandidatesOf(
  statementCache: StatementCache,
  cluster: string,
  requested: ClusterSetup,
): ClusterCandidates {
  // Do not vary the size if the configuration fixes the nodes, their number or the leader. A word without `=` is a
  // node.
  const [system = '', ...words] = cluster.trim().split(/\s+/);
  const fixesNodes = words.some((word) => !word.includes('=') || /^(nodes|leader)=/i.test(word));
  if (requested.nodes.length !== DEFAULT_SIZE.nodes || fixesNodes) return { setups: [requested], weights: [1] };

  const setups = [requested];
  const weights: number[] = [DEFAULT_SIZE.weight];
  for (const { nodes, weight } of OTHER_SIZES) {
    const setup = parseClusterSetup(statementCache, `${system} nodes=${nodes} ${words.join(' ')}`);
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
