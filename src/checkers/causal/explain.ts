import { pushAll } from '../../core/arrays.ts';
import { type EffectiveHistory, NONE } from './effective-operations.ts';
import type { TopologicalSort } from './topological-sort.ts';
import type { WriteOrderEdges } from './write-order-edges.ts';

// Finds the evidence for a violation: the cycle or path in the graph of orderings, and the operations that it rests on.
// A chain is one process's operations in program order. Between its listed steps, a path follows program order.

/** The `edgeLimit` of a search that follows causal order alone. */
export const NO_EDGES = 0;

/**
 * How a read came to see the write from which its edge starts: through causal order alone (causal convergence), or also
 * through older edges (a process's view).
 */
export type Justification = 'causality' | 'edges';

/**
 * An ordering between two operations. `edge` indexes the write-order edges, or is NONE for program
 * order and reads-from.
 */
export interface PathStep {
  readonly from: number;
  readonly to: number;
  readonly edge: number;
}

/**
 * The union of program order, reads-from (for rows that satisfy `followsSource`) and write-order
 * edges.
 */
export interface CausalGraph {
  readonly history: EffectiveHistory;
  readonly edges: WriteOrderEdges;
  /** If known, each row's index in a topological order that ignores the write-order edges. */
  readonly indexInOrder?: Int32Array;
  followsSource(row: number): boolean;
}

/**
 * Finds the cycle that blocks an incomplete topological sort. Each step's `to` is at or before the
 * next step's `from` in the same chain.
 */
export function findBlockingCycle(sort: TopologicalSort, { chain }: EffectiveHistory): readonly PathStep[] {
  // Each unfinished chain waits for an operation of an unfinished chain. Follow those until a chain repeats.
  const steps: PathStep[] = [];
  const visitedAt = new Map<number, number>();
  let current = sort.head.findIndex((row) => row !== NONE);
  while (!visitedAt.has(current)) {
    visitedAt.set(current, steps.length);
    const to = sort.head[current];
    const { from, edge } = sort.blockerOf(to);
    steps.push({ from, to, edge });
    current = chain[from];
  }
  return steps.slice(visitedAt.get(current)).reverse();
}

/** An operation that the backward search has reached, with the rest of its path to the target. */
interface SearchNode {
  readonly row: number;
  /** The operation that directly depends on `row`, or `NONE` if `row` is the target. */
  readonly dependent: number;
  /** The edge from `row` to `dependent`, or `NONE` if `dependent` read from `row`. */
  readonly edge: number;
  /** The node at which the path continues. Its row is `dependent`, or follows that in program order. */
  readonly next: SearchNode | undefined;
}

/**
 * Finds a shortest path between two operations, if any. Program order costs nothing, and only edges
 * with an index below `edgeLimit` are used. Searches backwards chain by chain, visiting each row
 * once and skipping rows sorted before `from`.
 */
export function findCausalPath(
  graph: CausalGraph,
  from: number,
  to: number,
  edgeLimit: number,
): readonly PathStep[] | undefined {
  const { history, edges } = graph;
  const { predecessor, source, columns } = history;
  const visited = new Uint8Array(columns.count);
  const usesEdges = edgeLimit > NO_EDGES;
  const incoming = usesEdges ? edges.adjacencyLists(columns.count, edges.to) : undefined;
  // The topological order ignores the edges, so it can only prune a search without them.
  const indexInOrder = usesEdges ? undefined : graph.indexInOrder;

  const queue: SearchNode[] = [{ row: to, dependent: NONE, edge: NONE, next: undefined }];
  for (let q = 0; q < queue.length; q++) {
    const reached = queue[q];
    for (let row = reached.row; row !== NONE && visited[row] === 0; row = predecessor[row]) {
      const isEmptyPath = row === to && q === 0;
      if (row === from && !isEmptyPath) return stepsOf(reached);
      if (indexInOrder !== undefined && indexInOrder[row] < indexInOrder[from]) break;
      visited[row] = 1;

      const write = source[row];
      if (write >= 0 && graph.followsSource(row)) queue.push({ row: write, dependent: row, edge: NONE, next: reached });

      if (incoming === undefined) continue;
      for (let e = incoming.newest[row]; e !== NONE; e = incoming.older[e]) {
        if (e < edgeLimit) queue.push({ row: edges.from[e], dependent: row, edge: e, next: reached });
      }
    }
  }
  return undefined;
}

function stepsOf(reached: SearchNode): readonly PathStep[] {
  const steps: PathStep[] = [];
  for (let at: SearchNode | undefined = reached; at !== undefined && at.dependent !== NONE; at = at.next) {
    steps.push({ from: at.row, to: at.dependent, edge: at.edge });
  }
  return steps;
}

/**
 * Collects the operations that justify `steps`: their endpoints and, for each write-order edge, the
 * read that requires it and a path from the overwritten write to that read. Such paths use only
 * older edges, so this terminates.
 */
export function collectProofRows(
  graph: CausalGraph,
  steps: readonly PathStep[],
  justifyBy: Justification,
): Set<number> {
  const rows = new Set<number>();
  const pending = [...steps];
  const justifiedEdges = new Set<number>();
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    rows.add(next.from);
    rows.add(next.to);
    if (next.edge === NONE || justifiedEdges.has(next.edge)) continue;
    justifiedEdges.add(next.edge);

    const read = graph.edges.by[next.edge];
    rows.add(read);
    // Edges are numbered in the order of their addition, so an edge's index is the limit that admits the older ones.
    const edgeLimit = justifyBy === 'edges' ? next.edge : NO_EDGES;
    const path = findCausalPath(graph, next.from, read, edgeLimit);
    if (path === undefined) throw new Error('an ordering edge was added without a causal path to its read');
    pushAll(pending, path);
  }
  return rows;
}
