import type { CheckProgress } from '../../model.ts';
import { AUX_EDGE, type DependencyGraph } from './dependency-graph.ts';

/** A bit mask that makes loops yield progress every 16,384 iterations. */
const YIELD_MASK = 0x3fff;

/** The strongly connected components that have at least two nodes. */
export interface StronglyConnectedComponents {
  /** Each node's component, numbered from 0, or -1 if the node is on no cycle. */
  readonly componentOf: Int32Array;
  readonly count: number;
  /** The nodes of component c are `nodes[start[c]]` up to, but excluding, `nodes[start[c + 1]]`. */
  readonly start: Int32Array;
  readonly nodes: Int32Array;
  /**
   * The 1-based order in which each node's component was completed. If u reaches v, v finishes no
   * later than u.
   */
  readonly finishOrder: Int32Array;
}

/**
 * Finds strongly connected components over edges of the given kinds (Tarjan, SIAM J. Comput. 1(2), 1972). Uses an
 * explicit stack because a path can be as long as the history. `within` restricts the start nodes. If `partition` is
 * given, edges between its classes are ignored. Edges out of auxiliary nodes are followed whatever the kinds, since
 * they continue the edge that entered the node.
 */
export function* findStrongComponents(
  graph: DependencyGraph,
  kinds: number,
  within?: Int32Array,
  partition?: Int32Array,
): Generator<CheckProgress, StronglyConnectedComponents> {
  const search = new Tarjan(graph, kinds | AUX_EDGE, partition);
  const roots = within?.length ?? graph.nodes;
  for (let r = 0; r < roots; r++) {
    if ((r & YIELD_MASK) === 0) yield { done: r, of: roots };
    if (!search.enter(within === undefined ? r : within[r])) continue;
    for (let i = 1; search.step(); i++) if ((i & YIELD_MASK) === 0) yield { done: r, of: roots };
  }
  return search.result;
}

class Tarjan {
  private readonly componentOf: Int32Array;
  private readonly finishOrder: Int32Array;
  /** Each node's 1-based discovery index: 0 until it is visited, and -1 once its component is known. */
  private readonly index: Int32Array;
  private readonly low: Int32Array;
  /** The next edge of each node on the path. */
  private readonly edge: Int32Array;
  private readonly path: Int32Array;
  private readonly stack: Int32Array;
  private depth = -1;
  private stackSize = 0;
  private clock = 0;
  private finished = 0;
  private readonly members: number[] = [];
  private readonly starts: number[] = [0];
  private readonly graph: DependencyGraph;
  private readonly mask: number;
  private readonly partition: Int32Array | undefined;

  constructor(graph: DependencyGraph, mask: number, partition: Int32Array | undefined) {
    const { nodes } = graph;
    this.graph = graph;
    this.mask = mask;
    this.partition = partition;
    this.componentOf = new Int32Array(nodes).fill(-1);
    this.finishOrder = new Int32Array(nodes);
    this.index = new Int32Array(nodes);
    this.low = new Int32Array(nodes);
    this.edge = new Int32Array(nodes);
    this.path = new Int32Array(nodes);
    this.stack = new Int32Array(nodes);
  }

  get result(): StronglyConnectedComponents {
    return {
      componentOf: this.componentOf,
      count: this.starts.length - 1,
      finishOrder: this.finishOrder,
      start: Int32Array.from(this.starts),
      nodes: Int32Array.from(this.members),
    };
  }

  /** Descends into a node. False if it was already visited. */
  enter(v: number): boolean {
    if (this.index[v] !== 0) return false;
    this.index[v] = ++this.clock;
    this.low[v] = this.clock;
    this.edge[v] = this.graph.start[v];
    this.stack[this.stackSize++] = v;
    this.path[++this.depth] = v;
    return true;
  }

  /** Advances or backtracks by one node. False when the search from this root is finished. */
  step(): boolean {
    const { index, low, graph, mask, partition } = this;
    const v = this.path[this.depth];
    const end = graph.start[v + 1];
    for (let e = this.edge[v]; e < end; e++) {
      const w = graph.to[e];
      if ((graph.kind[e] & mask) === 0 || (partition !== undefined && partition[w] !== partition[v])) continue;
      const visitIndex = index[w];
      if (visitIndex === 0) {
        this.edge[v] = e + 1;
        return this.enter(w);
      }
      if (visitIndex > 0 && visitIndex < low[v]) low[v] = visitIndex;
    }
    if (low[v] === index[v]) this.popComponent(v);
    if (this.depth-- === 0) return false;
    const parent = this.path[this.depth];
    if (low[v] < low[parent]) low[parent] = low[v];
    return true;
  }

  /** Pops the stack down to `v`. The popped nodes form its component. */
  private popComponent(v: number): void {
    const first = this.members.length;
    this.finished++;
    for (let w = -1; w !== v; ) {
      w = this.stack[--this.stackSize];
      this.index[w] = -1;
      this.finishOrder[w] = this.finished;
      this.members.push(w);
    }
    if (this.members.length === first + 1) {
      this.members.pop();
      return;
    }
    for (let i = first; i < this.members.length; i++) this.componentOf[this.members[i]] = this.starts.length - 1;
    this.starts.push(this.members.length);
  }
}
