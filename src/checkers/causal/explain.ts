import { pushAll } from '../../core/arrays.ts';
import { type EffectiveHistory, NONE } from './effective-operations.ts';
import type { TopologicalSort } from './topological-sort.ts';
import type { WriteOrderEdges } from './write-order-edges.ts';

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
  readonly at?: Int32Array;
  followsSource(row: number): boolean;
}

/**
 * Finds the cycle that blocks an incomplete topological sort. Each step's `to` is at or before the
 * next step's `from` in the same chain.
 */
export function findBlockingCycle(sequence: TopologicalSort, { chain }: EffectiveHistory): readonly PathStep[] {
  const steps: PathStep[] = [];
  const visitedAt = new Map<number, number>();
  let current = sequence.head.findIndex((row) => row !== NONE);
  while (!visitedAt.has(current)) {
    visitedAt.set(current, steps.length);
    const to = sequence.head[current];
    const { from, edge } = sequence.blockerOf(to);
    steps.push({ from, to, edge });
    current = chain[from];
  }
  return steps.slice(visitedAt.get(current)).reverse();
}

interface SearchNode {
  readonly row: number;
  /**
   * The next operation on the path. It belongs to the program-order segment identified by
   * `towards`.
   */
  readonly via: number;
  readonly edge: number;
  readonly towards: SearchNode | undefined;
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
  const usesEdges = edgeLimit > 0;
  const incoming = usesEdges ? edges.adjacencyLists(columns.count, edges.to) : undefined;
  // The topological order ignores the edges, so it can only prune a search without them.
  const position = usesEdges ? undefined : graph.at;

  const queue: SearchNode[] = [{ row: to, via: NONE, edge: NONE, towards: undefined }];
  for (let q = 0; q < queue.length; q++) {
    const reached = queue[q];
    for (let row = reached.row; row !== NONE && visited[row] === 0; row = predecessor[row]) {
      const isEmptyPath = row === to && q === 0;
      if (row === from && !isEmptyPath) return stepsOf(reached);
      if (position !== undefined && position[row] < position[from]) break;
      visited[row] = 1;

      const write = source[row];
      if (write >= 0 && graph.followsSource(row)) queue.push({ row: write, via: row, edge: NONE, towards: reached });

      if (incoming === undefined) continue;
      for (let e = incoming.newest[row]; e !== NONE; e = incoming.older[e]) {
        if (e < edgeLimit) queue.push({ row: edges.from[e], via: row, edge: e, towards: reached });
      }
    }
  }
  return undefined;
}

function stepsOf(reached: SearchNode): readonly PathStep[] {
  const steps: PathStep[] = [];
  for (let at: SearchNode | undefined = reached; at !== undefined && at.via !== NONE; at = at.towards) {
    steps.push({ from: at.row, to: at.via, edge: at.edge });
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
  justifyBy: 'edges' | 'causality',
): Set<number> {
  const rows = new Set<number>();
  const pending = [...steps];
  const done = new Set<number>();
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    rows.add(next.from);
    rows.add(next.to);
    if (next.edge === NONE || done.has(next.edge)) continue;
    done.add(next.edge);
    const by = graph.edges.by[next.edge];
    rows.add(by);
    const found = findCausalPath(graph, next.from, by, justifyBy === 'edges' ? next.edge : 0);
    if (found === undefined) throw new Error('an ordering edge was added without a causal path to its read');
    pushAll(pending, found);
  }
  return rows;
}
