import type { CheckerOptions, CheckProgress, TypedHistory, Verdict } from '../../model.ts';
import { limitOf, type StepBudget, undecidedAt } from '../../shared/search-limits.ts';
import { analyzeTransactions, collectDependencyEdges, type TransactionAnalysis } from '../analysis.ts';
import { AnomalyCollector, type AnomalyName } from '../anomalies.ts';
import { invalidVerdict, reportCycles, SHRINK_STEP_BUDGET, validVerdict } from '../check.ts';
import { describeTransactions } from '../explain/format.ts';
import { type SubhistoryChecker, shrinkTransactions } from '../explain/shrink.ts';
import { buildDependencyGraph } from '../graph/dependency-graph.ts';
import { inferAppendOrders } from '../lists/append-orders.ts';
import type { SerialOrderResult } from '../search/version-order-solver.ts';
import { wholeHistory } from '../subhistory.ts';
import { findCommitOrder } from './commit-order.ts';
import { findSerialOrder, findSnapshotOrder } from './find-execution-order.ts';
import { checkFlowCycles } from './g0-g1c-cycles.ts';
import { checkLostUpdates } from './lost-updates.ts';
import { checkLevelCycles } from './snapshot-and-session-cycles.ts';

/** The `realTime` argument of the functions that strict serializability also uses. */
const WITHOUT_REAL_TIME = false;

/** An isolation level that ignores real time. */
export interface IsolationLevel {
  /** What a read may see: any write, committed data, its transaction's snapshot, or the state of a serial execution. */
  readonly reads: 'uncommitted' | 'committed' | 'snapshot' | 'serial';
  /** True if a transaction must see the earlier transactions of its session. */
  readonly sessions: boolean;
}

/**
 * Which of the anomalies found by `analyzeTransactions` and `reportCycles` each level forbids. `internal` includes
 * non-repeatable reads, and `G2-item` includes write skew. A level's own checks run after this filter. The two weak
 * levels do not call `reportCycles`, so no cycle reaches their filters: read committed allows write skew.
 */
const FORBIDS: Readonly<Record<IsolationLevel['reads'], (name: AnomalyName) => boolean>> = {
  uncommitted: (name) => name === 'garbage-read',
  committed: (name) => name !== 'internal',
  snapshot: (name) => name !== 'G2-item',
  serial: () => true,
};

const NO_ORDER_REASONS: Readonly<Record<IsolationLevel['reads'], string>> = {
  uncommitted: 'no order of the writes explains these reads',
  committed: 'no commit order lets all these reads see committed data',
  snapshot: 'no permitted order of snapshots and commits explains these reads',
  serial: 'no serial order explains these reads',
};

/**
 * Checks an isolation level: looks for a forbidden anomaly and then, if the reads do not determine
 * all dependencies, searches for a valid execution order.
 */
export function* checkIsolationLevel(
  recorded: TypedHistory,
  options: CheckerOptions,
  level: IsolationLevel,
): Generator<CheckProgress, Verdict> {
  const verdict = yield* decide(recorded, options, level);
  // An anomaly has a small witness of its own, but a failed search cites the whole history, which needs shrinking.
  const isFailedSearch = verdict.figures?.[0]?.name === 'no-order';
  if (options.verdictOnly === true || !isFailedSearch) return verdict;
  // Read uncommitted takes its write order from the longest read, so dropping reads could create a
  // different violation.
  if (level.reads === 'uncommitted') return verdict;

  const check: SubhistoryChecker = (part, steps) => decide(part, { steps }, level);
  const shrinkBudget = { steps: SHRINK_STEP_BUDGET };
  const minimal = yield* shrinkTransactions(wholeHistory(recorded), check, shrinkBudget, WITHOUT_REAL_TIME);
  const explained = yield* check(minimal.recorded, options.steps);
  return explained.valid === false ? { ...explained, witness: minimal.rows } : verdict;
}

function* decide(
  recorded: TypedHistory,
  options: CheckerOptions,
  level: IsolationLevel,
): Generator<CheckProgress, Verdict> {
  const { reads, sessions } = level;
  const anomalies = new AnomalyCollector();
  const analysis = yield* analyzeTransactions(recorded, anomalies);
  const { history } = analysis;
  const budget: StepBudget = { steps: options.steps };
  const checkLevel = reads === 'uncommitted' || reads === 'committed' ? checkWeak : checkStrong;
  // The result is a valid order, `none` if there is no such order, or `open` if the search gave up.
  const result = yield* checkLevel(analysis, level, anomalies, budget);
  if (!anomalies.isEmpty) return invalidVerdict(anomalies);
  if (result instanceof Int32Array) return validVerdict(history, result, options.order === true && reads === 'serial');

  if (result === 'open') {
    if (reads !== 'serial') {
      // A serial order satisfies every level, and can be easier to find. The level's own search may have spent
      // `budget`, so this last attempt gets a smaller one of its own.
      const serial = yield* findSerialOrder(analysis, sessions, { steps: Math.floor(options.steps / 4) });
      if (serial instanceof Int32Array) return { valid: true };
    }
    return undecidedAt(limitOf(budget), 'no anomaly or valid order was found');
  }

  anomalies.add('no-order', () => ({
    rows: Array.from(history.indexOfRow.keys()),
    reason: `${NO_ORDER_REASONS[reads]}: ${describeTransactions(history, sessions)}`,
  }));
  return invalidVerdict(anomalies);
}

/**
 * Checks read uncommitted or read committed. Both levels ignore anti-dependencies, which order a read before the write
 * that it missed. Leaves the forbidden anomalies in `anomalies`, and returns `none` if there are any.
 */
function* checkWeak(
  analysis: TransactionAnalysis,
  { reads }: IsolationLevel,
  anomalies: AnomalyCollector,
  budget: StepBudget,
): Generator<CheckProgress, SerialOrderResult> {
  const isReadCommitted = reads === 'committed';
  anomalies.retain(FORBIDS[reads]);
  const orders = yield* inferAppendOrders(analysis, isReadCommitted, anomalies);
  const order = yield* checkFlowCycles(analysis, orders, isReadCommitted, anomalies);
  if (order === undefined || !anomalies.isEmpty) return 'none';
  return analysis.hasRepeatedValues ? yield* findCommitOrder(analysis, orders, isReadCommitted, budget) : order;
}

/** Like `checkWeak`, for the levels whose reads are `snapshot` or `serial`. */
function* checkStrong(
  analysis: TransactionAnalysis,
  { reads, sessions }: IsolationLevel,
  anomalies: AnomalyCollector,
  budget: StepBudget,
): Generator<CheckProgress, SerialOrderResult> {
  const snapshots = reads === 'snapshot';
  const graph = yield* buildDependencyGraph(yield* collectDependencyEdges(analysis, WITHOUT_REAL_TIME));
  yield* reportCycles(analysis, graph, WITHOUT_REAL_TIME, anomalies);
  anomalies.retain(FORBIDS[reads]);
  if (snapshots) yield* checkLostUpdates(analysis, anomalies);

  // Look for cycles without session order first, so that it is blamed only if it is needed.
  if (anomalies.isEmpty && snapshots)
    yield* checkLevelCycles(analysis, graph, { snapshots, sessions: false }, anomalies);
  if (anomalies.isEmpty && sessions) yield* checkLevelCycles(analysis, graph, { snapshots, sessions }, anomalies);
  if (!anomalies.isEmpty) return 'none';

  if (snapshots) return yield* findSnapshotOrder(analysis, graph, sessions, budget);
  return yield* findSerialOrder(analysis, sessions, budget);
}
