import { NEVER } from '../../../history/columns.ts';
import type { CheckProgress } from '../../model.ts';
import type { TransactionHistory } from '../transaction-history.ts';
import {
  DATA_EDGES,
  type DependencyGraph,
  type EdgeList,
  INFERRED_EDGE,
  REAL_TIME_EDGE,
  TIME_DERIVED_EDGES,
} from './dependency-graph.ts';
import { findStrongComponents } from './strongly-connected-components.ts';

/**
 * Encodes real-time order with a constant number of edges per transaction, using a chain of
 * auxiliary tick nodes. Each transaction points to the tick of its return, and the last tick before
 * its call points to it. Paths through ticks represent exactly the interval order.
 *
 * For example, if A and B overlap, C begins after both have returned, and D begins after C has:
 *
 *     A, B -> tick 1 -> C -> tick 2 -> D, and tick 1 -> tick 2
 */
export function* addRealTimeEdges(history: TransactionHistory, edges: EdgeList): Generator<CheckProgress, void> {
  const { columns, count, call, ret } = history;
  // The transaction that is called or returns at each rank, or -1.
  const transactionAt = new Int32Array(columns.ranks + 1).fill(-1);
  for (let t = 0; t < count; t++) {
    if ((t & 0xffff) === 0) yield { done: 0, of: columns.ranks };
    transactionAt[call[t]] = t;
    if (ret[t] !== NEVER) transactionAt[ret[t]] = t;
  }

  let tick = -1;
  // Consecutive returns with no call between them share one tick.
  let canShareTick = false;
  for (let rank = 1; rank <= columns.ranks; rank++) {
    if ((rank & 0x7fff) === 0) yield { done: rank, of: columns.ranks };
    const t = transactionAt[rank];
    if (t < 0) continue;

    const isReturn = rank === ret[t];
    if (!isReturn) {
      if (tick >= 0) edges.add(tick, t, REAL_TIME_EDGE);
      canShareTick = false;
      continue;
    }
    if (!canShareTick) {
      const next = edges.addAuxNode();
      if (tick >= 0) edges.add(tick, next, REAL_TIME_EDGE);
      tick = next;
      canShareTick = true;
    }
    edges.add(t, tick, REAL_TIME_EDGE);
  }
}

/** True if transaction `a` returned before `b` was called. */
export function endedBefore({ call, ret }: TransactionHistory, a: number, b: number): boolean {
  return ret[a] < call[b];
}

/**
 * Removes the real-time edges within strongly connected components, keeping those that are on no
 * cycle. Nodes from `firstTimeNode` on are auxiliary real-time nodes.
 */
export function* dropCyclicTimeEdges(
  graph: DependencyGraph,
  firstTimeNode: number,
): Generator<CheckProgress, DependencyGraph> {
  const { componentOf, count } = yield* findStrongComponents(graph, DATA_EDGES | TIME_DERIVED_EDGES | INFERRED_EDGE);
  if (count === 0) return graph;

  const { nodes, transactions, start, to, kind } = graph;
  const filtered = { start: start.slice(), to: to.slice(), kind: kind.slice() };
  let edgeCount = 0;
  for (let v = 0; v < nodes; v++) {
    if ((v & 0x7fff) === 0) yield { done: v, of: nodes };
    filtered.start[v] = edgeCount;
    for (let e = start[v]; e < start[v + 1]; e++) {
      const inCycle = componentOf[v] >= 0 && componentOf[v] === componentOf[to[e]];
      // An edge out of an auxiliary node is always an `AUX_EDGE`, so test the node instead of the kind.
      const isTimeEdge = v < transactions ? (kind[e] & (DATA_EDGES | INFERRED_EDGE)) === 0 : v >= firstTimeNode;
      if (inCycle && isTimeEdge) continue;
      filtered.to[edgeCount] = to[e];
      filtered.kind[edgeCount++] = kind[e];
    }
  }
  filtered.start[nodes] = edgeCount;
  return {
    nodes,
    transactions,
    start: filtered.start,
    to: filtered.to.subarray(0, edgeCount),
    kind: filtered.kind.subarray(0, edgeCount),
  };
}
