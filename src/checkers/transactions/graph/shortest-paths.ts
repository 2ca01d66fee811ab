import type { CheckProgress } from '../../model.ts';
import { AUX_EDGE, type DependencyGraph, simplestKind } from './dependency-graph.ts';

/** An ordering between two transactions, with the edge kind that causes it. */
export interface Dependency {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
}

/** The number of nodes that path searches may still visit. */
export interface NodeBudget {
  left: number;
}

/**
 * Finds shortest paths within a strongly connected component, reusing its arrays across searches.
 */
export class ShortestPathFinder {
  private readonly graph: DependencyGraph;
  private readonly distance: Int32Array;
  private readonly parent: Int32Array;
  private readonly edge: Int32Array;
  private readonly touched: number[] = [];

  constructor(graph: DependencyGraph) {
    this.graph = graph;
    this.distance = new Int32Array(graph.nodes).fill(-1);
    this.parent = new Int32Array(graph.nodes);
    this.edge = new Int32Array(graph.nodes);
  }

  /**
   * The edges of a shortest path within `target`'s component, or undefined if there is none or the
   * budget runs out. Uses 0-1 BFS: leaving a transaction costs 1, and leaving an auxiliary node 0.
   */
  *find(
    source: number,
    target: number,
    kinds: number,
    componentOf: Int32Array,
    budget: NodeBudget,
  ): Generator<CheckProgress, readonly number[] | undefined> {
    for (const v of this.touched) this.distance[v] = -1;
    this.touched.length = 0;
    const mask = kinds | AUX_EDGE;
    let frontier = [source];
    this.relax(source, 0, -1, -1);

    for (let cost = 0; frontier.length > 0; cost++) {
      const nextFrontier: number[] = [];
      for (let i = 0; i < frontier.length; i++) {
        const v = frontier[i];
        const wasReachedMoreCheaply = this.distance[v] !== cost;
        if (wasReachedMoreCheaply) continue;
        if (v === target) return this.tracePath(target);
        if (--budget.left < 0) return undefined;
        if ((budget.left & 0xfff) === 0) yield { done: 0, of: budget.left };

        const isTransaction = v < this.graph.transactions;
        if (isTransaction) this.relaxEdges(v, cost + 1, mask, componentOf, componentOf[target], nextFrontier);
        else this.relaxEdges(v, cost, mask, componentOf, componentOf[target], frontier);
      }
      frontier = nextFrontier;
    }
    return undefined;
  }

  /** Adds to `frontier` each successor of `v` in `component` for which `cost` is an improvement. */
  private relaxEdges(
    v: number,
    cost: number,
    mask: number,
    componentOf: Int32Array,
    component: number,
    frontier: number[],
  ): void {
    const { start, to, kind } = this.graph;
    const end = start[v + 1];
    for (let e = start[v]; e < end; e++) {
      const w = to[e];
      if ((kind[e] & mask) === 0 || componentOf[w] !== component) continue;
      const best = this.distance[w];
      if (best >= 0 && best <= cost) continue;
      this.relax(w, cost, v, e);
      frontier.push(w);
    }
  }

  private relax(v: number, cost: number, parent: number, edge: number): void {
    if (this.distance[v] < 0) this.touched.push(v);
    this.distance[v] = cost;
    this.parent[v] = parent;
    this.edge[v] = edge;
  }

  private tracePath(target: number): readonly number[] {
    const edges: number[] = [];
    for (let v = target; this.parent[v] >= 0; v = this.parent[v]) edges.push(this.edge[v]);
    return edges.reverse();
  }

  /**
   * Converts a path of edges that starts at `from` into dependencies between transactions. An edge
   * with several kinds counts as the simplest one in `kinds`.
   */
  toDependencies(from: number, edges: readonly number[], kinds: number): readonly Dependency[] {
    const { to, kind, transactions } = this.graph;
    const steps: Dependency[] = [];
    let at = from;
    let edgeKind = 0;
    for (const e of edges) {
      if (edgeKind === 0) edgeKind = simplestKind(kind[e] & kinds);
      const w = to[e];
      if (w >= transactions) continue;
      steps.push({ from: at, to: w, kind: edgeKind });
      at = w;
      edgeKind = 0;
    }
    return steps;
  }
}
