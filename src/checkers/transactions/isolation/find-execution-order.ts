import type { CheckProgress } from '../../model.ts';
import type { StepBudget } from '../../shared/search-limits.ts';
import { analyzeTransactions, collectDependencyEdges, type TransactionAnalysis } from '../analysis.ts';
import { AnomalyCollector } from '../anomalies.ts';
import {
  buildDependencyGraph,
  type DependencyGraph,
  type EdgeList,
  INFERRED_EDGE,
  WR,
  WW,
} from '../graph/dependency-graph.ts';
import { topologicalSort } from '../graph/topological-sort.ts';
import { findSerialization } from '../search/find-order.ts';
import type { SerialOrderResult } from '../search/version-order-solver.ts';
import { visitSessionOrder } from './session-order.ts';
import { splitTransactions } from './snapshot-to-serializable.ts';

export function* findSerialOrder(
  analysis: TransactionAnalysis,
  sessions: boolean,
  budget: StepBudget,
): Generator<CheckProgress, SerialOrderResult> {
  return yield* findOrder(analysis, yield* collectDependencyEdges(analysis, false), sessions, budget);
}

/**
 * Finds an order of snapshots and commits, numbered as by `splitTransactions`. `graph` holds the
 * dependencies of `analysis`.
 */
export function* findSnapshotOrder(
  analysis: TransactionAnalysis,
  graph: DependencyGraph,
  sessions: boolean,
  budget: StepBudget,
): Generator<CheckProgress, SerialOrderResult> {
  const { recorded, snapshot, commit } = yield* splitTransactions(analysis);
  const halves = yield* analyzeTransactions(recorded, new AnomalyCollector());
  const edges = yield* collectDependencyEdges(halves, false);
  // Add the known dependencies to the graph of snapshots and commits. The split history already
  // implies them, but explicit edges greatly narrow the search.
  for (let t = 0; t < graph.transactions; t++) {
    if ((t & 0x3fff) === 0) yield { done: t, of: graph.transactions };
    for (let e = graph.start[t]; e < graph.start[t + 1]; e++)
      if ((graph.kind[e] & (WW | WR)) !== 0) edges.add(commit[t], snapshot[graph.to[e]], INFERRED_EDGE);
  }
  return yield* findOrder(halves, edges, sessions, budget);
}

function* findOrder(
  analysis: TransactionAnalysis,
  edges: EdgeList,
  sessions: boolean,
  budget: StepBudget,
): Generator<CheckProgress, SerialOrderResult> {
  if (sessions)
    yield* visitSessionOrder(analysis.history, (earlier, later) => edges.add(earlier, later, INFERRED_EDGE));
  const graph = yield* buildDependencyGraph(edges);
  const order = yield* topologicalSort(graph);
  if (order === undefined) return 'none';
  const result = yield* findSerialization(analysis, { edges, graph, order }, false, budget);
  if (result.kind === 'order') return result.order;
  return result.kind === 'open' ? 'open' : 'none';
}
