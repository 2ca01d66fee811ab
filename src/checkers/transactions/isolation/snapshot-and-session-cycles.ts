import type { CheckProgress } from '../../model.ts';
import type { TransactionAnalysis } from '../analysis.ts';
import type { AnomalyCollector, AnomalyName } from '../anomalies.ts';
import { explainDependency } from '../check.ts';
import { type ExplanationClause, formatRowId } from '../explain/format.ts';
import {
  AUX_EDGE,
  buildDependencyGraph,
  DATA_EDGES,
  type DependencyGraph,
  EdgeList,
  INFERRED_EDGE,
  REAL_TIME_EDGE,
  RW,
  WR,
  WW,
} from '../graph/dependency-graph.ts';
import { findShortCycle } from '../graph/short-cycle.ts';
import type { Dependency } from '../graph/shortest-paths.ts';
import type { TransactionHistory } from '../transaction-history.ts';
import { visitSessionOrder } from './session-order.ts';

// This graph has no real-time or inferred edges, so their bit flags are reused for other edge
// kinds, such as session order.
const SESSION = REAL_TIME_EDGE;
/** The edge from a transaction's snapshot to its own commit. */
const OWN_COMMIT = INFERRED_EDGE;

interface LevelRules {
  readonly snapshots: boolean;
  readonly sessions: boolean;
}

/**
 * Reports a cycle of dependencies and, with `sessions`, session order. With `snapshots`, each
 * transaction has one node for its snapshot and one for its commit. Anti-dependencies (rw) lead from
 * a snapshot to a commit and all other edges between transactions from a commit to a snapshot, which
 * leaves exactly the cycles without two anti-dependencies in a row.
 *
 * For example, write skew is the cycle T -rw-> U -rw-> T. It becomes snapshot(T) -> commit(U) and
 * snapshot(U) -> commit(T), which is no cycle, so snapshot isolation allows it.
 */
export function* checkLevelCycles(
  analysis: TransactionAnalysis,
  graph: DependencyGraph,
  rules: LevelRules,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, void> {
  const { history } = analysis;
  const levelGraph = yield* buildLevelGraph(history, graph, rules);
  const cycle = yield* findShortCycle(levelGraph, DATA_EDGES | SESSION | OWN_COMMIT);
  if (cycle === undefined) return;

  const steps = betweenTransactions(cycle, history.count);
  const rows = new Set(steps.map(({ from }) => history.row[from]));
  const clauses = steps.map((step) =>
    step.kind === SESSION ? explainSessionOrder(history, step) : explainDependency(analysis, step, rows),
  );
  anomalies.add(cycleName(steps, rules.snapshots), () => ({
    rows: [...rows, ...clauses.flatMap((clause) => clause.rows)],
    reason: clauses.map(({ text }) => text).join('; '),
  }));
}

/**
 * Node t is the snapshot of transaction t, and t + `commitOffset` its commit; without `snapshots`, they are one node.
 * The auxiliary nodes of `graph` follow in the same order, so the same offset applies to them.
 */
function* buildLevelGraph(
  history: TransactionHistory,
  graph: DependencyGraph,
  { snapshots, sessions }: LevelRules,
): Generator<CheckProgress, DependencyGraph> {
  const commitOffset = snapshots ? history.count : 0;
  const edges = new EdgeList(history.count + commitOffset);
  for (let u = 0; u < graph.nodes; u++) {
    if ((u & 0x3fff) === 0) yield { done: u, of: graph.nodes };
    const isTransaction = u < history.count;
    if (isTransaction) edges.add(u, u + commitOffset, OWN_COMMIT);

    // Auxiliary nodes carry only anti-dependencies.
    const antiDependencySource = isTransaction ? u : edges.addAuxNode();
    for (let e = graph.start[u]; e < graph.start[u + 1]; e++) {
      const v = graph.to[e];
      const flowKinds = graph.kind[e] & (WW | WR);
      if (flowKinds !== 0) edges.add(u + commitOffset, v, flowKinds);
      if ((graph.kind[e] & (RW | AUX_EDGE)) !== 0) edges.add(antiDependencySource, v + commitOffset, RW);
    }
  }
  if (sessions)
    yield* visitSessionOrder(history, (earlier, later) => edges.add(earlier + commitOffset, later, SESSION));
  return yield* buildDependencyGraph(edges);
}

/** Drops the steps inside a transaction, and merges consecutive steps along a session. */
function betweenTransactions(cycle: readonly Dependency[], transactionCount: number): readonly Dependency[] {
  const transactionAt = (node: number): number => node % transactionCount;
  // Start after a data edge, so that no run of session steps wraps around the end.
  const start = cycle.findLastIndex(({ kind }) => (kind & DATA_EDGES) !== 0) + 1;
  const rotated = [...cycle.slice(start), ...cycle.slice(0, start)];

  const steps: Dependency[] = [];
  for (const { from, to, kind } of rotated) {
    if (kind === OWN_COMMIT) continue;
    const continuesSession = kind === SESSION && steps.at(-1)?.kind === SESSION;
    const first = continuesSession ? (steps.pop() as Dependency).from : transactionAt(from);
    steps.push({ from: first, to: transactionAt(to), kind });
  }
  return steps;
}

function explainSessionOrder(history: TransactionHistory, { from, to }: Dependency): ExplanationClause {
  const earlier = formatRowId(history, history.row[from]);
  const later = formatRowId(history, history.row[to]);
  return { text: `${earlier} came before ${later} in the same session`, rows: [] };
}

function cycleName(steps: readonly Dependency[], snapshots: boolean): AnomalyName {
  const count = (kind: number): number => steps.filter((step) => step.kind === kind).length;
  const suffix = count(SESSION) > 0 ? '-process' : '';
  if (count(RW) === 0) return count(WR) === 0 ? `G0${suffix}` : `G1c${suffix}`;
  if (count(RW) === 1) return `G-single${suffix}`;
  return snapshots ? `G-nonadjacent${suffix}` : `G2-item${suffix}`;
}
