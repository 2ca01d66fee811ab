import type { CheckProgress } from '../../model.ts';
import {
  AUX_EDGE,
  buildDependencyGraph,
  type DependencyGraph,
  type EdgeList,
  INFERRED_EDGE,
} from '../graph/dependency-graph.ts';
import { topologicalSort } from '../graph/topological-sort.ts';
import { InferredVersionOrders, installsVersion } from '../registers/inferred-version-orders.ts';
import { transactionOf } from '../transaction-history.ts';
import { computeDeadlines, type RegisterAnalysis } from './scheduler.ts';

/**
 * How many nodes ahead reachability is tracked, as powers of two. The small window runs first
 * because it is cheaper and finds most inferences.
 */
const WINDOW_SIZES = [256, 4096];
/** The number of later accesses to a key that are examined for each version. */
const MAX_ACCESSES_SCANNED = 512;
/** With more readers than this, an edge is added without checking whether it is already implied. */
const MAX_READERS_CHECKED = 8;

/** A graph with all inferred edges. `order` is undefined if they form a cycle. */
export interface SaturatedGraph {
  readonly graph: DependencyGraph;
  readonly order: Int32Array | undefined;
  readonly orders: InferredVersionOrders;
}

/**
 * Infers version orders up to a fixed point. If the writer of version u precedes a writer or reader
 * of another version v of the same register, then u precedes v, because no write can come between a
 * write and its reads. All readers of u then precede v's writer.
 *
 * This is the saturation of Biswas & Enea (OOPSLA 2019, section 4), extended with the
 * anti-dependencies of polygraphs (Papadimitriou, J. ACM 26(4), 1979). It finds the contradictions
 * that need no case split. Reachability is tracked only within a window of nodes in deadline order;
 * more distant orderings usually follow by transitivity.
 */
export function* saturateVersionOrder(
  analysis: RegisterAnalysis,
  edges: EdgeList,
  graph: DependencyGraph,
  order: Int32Array,
  budget: { steps: number },
  windows: readonly number[] = WINDOW_SIZES,
): Generator<CheckProgress, SaturatedGraph> {
  const orders = new InferredVersionOrders();
  let current: SaturatedGraph & { readonly order: Int32Array } = { graph, order, orders };
  for (let i = 0; i < windows.length && budget.steps > 0; ) {
    const before = orders.earlier.length;
    const round = new SaturationRound(analysis, edges, current.graph, orders, windows[i], budget);
    yield* round.run(yield* sortByDeadline(analysis, current.graph, current.order));
    if (orders.earlier.length === before) {
      i++;
      continue;
    }
    const next = yield* buildDependencyGraph(edges);
    const sequence = yield* topologicalSort(next);
    if (sequence === undefined) return { graph: next, order: undefined, orders };
    current = { graph: next, order: sequence, orders };
  }
  return current;
}

/** Sorts nodes by their real-time deadline. The result is still a topological order. */
function* sortByDeadline(
  { history }: RegisterAnalysis,
  graph: DependencyGraph,
  order: Int32Array,
): Generator<CheckProgress, Int32Array> {
  const deadline = yield* computeDeadlines(history, graph, order);
  const { ranks } = history.columns;
  const at = new Int32Array(ranks + 3);
  const slot = (v: number): number => Math.min(deadline[v], ranks + 1);
  for (let v = 0; v < deadline.length; v++) {
    if ((v & 0x7fff) === 0) yield { done: v, of: deadline.length };
    const next = slot(v) + 1;
    at[next]++;
  }
  for (let rank = 0; rank <= ranks + 1; rank++) at[rank + 1] += at[rank];
  const result = new Int32Array(order.length);
  for (let i = 0; i < order.length; i++) {
    if ((i & 0x7fff) === 0) yield { done: i, of: order.length };
    const v = order[i];
    const position = at[slot(v)];
    result[position] = v;
    at[slot(v)] = position + 1;
  }
  return result;
}

/**
 * One backward pass over the nodes. Each node has a bitset of the nodes that it reaches within a
 * sliding window, indexed by position modulo the window size.
 */
class SaturationRound {
  private readonly analysis: RegisterAnalysis;
  private readonly edges: EdgeList;
  private readonly graph: DependencyGraph;
  private readonly orders: InferredVersionOrders;
  private readonly budget: { steps: number };
  private readonly window: number;
  private readonly words: number;
  private readonly bits: Int32Array;
  private readonly covered: Int32Array;
  private readonly position: Int32Array;
  /** Linked lists of the accesses to each key at later positions, nearest first. */
  private readonly nearest: Int32Array;
  private readonly next: Int32Array;
  /** The first position in the sliding window. */
  private base = 0;

  constructor(
    analysis: RegisterAnalysis,
    edges: EdgeList,
    graph: DependencyGraph,
    orders: InferredVersionOrders,
    maxWindow: number,
    budget: { steps: number },
  ) {
    this.analysis = analysis;
    this.edges = edges;
    this.graph = graph;
    this.orders = orders;
    this.budget = budget;
    let window = 32;
    while (window < maxWindow && window < graph.nodes) window *= 2;
    this.window = window;
    this.words = window >> 5;
    this.bits = new Int32Array(window * this.words);
    this.covered = new Int32Array(this.words);
    this.position = new Int32Array(graph.nodes);
    this.nearest = new Int32Array(analysis.registers.includesKey.length).fill(-1);
    this.next = new Int32Array(analysis.registers.source.length);
  }

  *run(order: Int32Array): Generator<CheckProgress, void> {
    const { position, budget, graph } = this;
    for (let p = 0; p < order.length; p++) {
      if ((p & 0xffff) === 0) yield { done: p, of: order.length };
      position[order[p]] = p;
    }
    this.base = (order.length + 31) & ~31;
    for (let p = order.length - 1; p >= 0 && budget.steps > 0; p--) {
      if ((p & 0x3ff) === 0) yield { done: order.length - p, of: order.length };
      if (p < this.base) this.slideWindow();
      const v = order[p];
      this.computeReachability(v, p);
      if (v < graph.transactions) this.visitTransaction(v);
    }
  }

  /** Moves the window back by 32 positions and clears the bits that they reuse. */
  private slideWindow(): void {
    const { bits, words, window } = this;
    this.base -= 32;
    const word = (this.base & (window - 1)) >> 5;
    for (let row = word; row < window * words; row += words) bits[row] = 0;
  }

  private rowOffset(position: number): number {
    return (position & (this.window - 1)) * this.words;
  }

  private isInWindow(position: number): boolean {
    return position - this.base < this.window;
  }

  /** True if the node at position `from` is known to reach the one at the later position `to`. */
  private reaches(from: number, to: number): boolean {
    if (to <= from || !this.isInWindow(to)) return false;
    return ((this.bits[this.rowOffset(from) + ((to & (this.window - 1)) >> 5)] >>> (to & 31)) & 1) === 1;
  }

  /** A node reaches itself and everything that its successors reach. */
  private computeReachability(v: number, p: number): void {
    const { graph, bits, words, position, budget } = this;
    const offset = this.rowOffset(p);
    bits.fill(0, offset, offset + words);
    bits[offset + ((p & (this.window - 1)) >> 5)] = 1 << (p & 31);
    const end = graph.start[v + 1];
    for (let e = graph.start[v]; e < end; e++) {
      const q = position[graph.to[e]];
      if (this.isInWindow(q)) this.join(offset, q);
    }
    budget.steps -= 1 + (((end - graph.start[v]) * words) >> 6);
  }

  private join(row: number, position: number): void {
    const { bits, words } = this;
    const other = this.rowOffset(position);
    for (let w = 0; w < words; w++) bits[row + w] = bits[row + w] | bits[other + w];
  }

  /**
   * Infers the successors of a transaction's versions, then prepends its accesses to the per-key
   * lists.
   */
  private visitTransaction(t: number): void {
    const { analysis, nearest, next } = this;
    const { history, registers } = analysis;
    if (history.committed[t] !== 1) return;
    const row = history.row[t];
    const from = history.txns.from[row];
    const end = history.txns.from[row + 1];
    for (let m = from; m < end; m++) if (installsVersion(this.analysis, m)) this.inferSuccessors(m, t);
    for (let m = from; m < end; m++) {
      if (!installsVersion(this.analysis, m) && registers.source[m] < 0) continue;
      const key = history.txns.key[m];
      next[m] = nearest[key];
      nearest[key] = m;
    }
  }

  /** Infers the versions that follow `u`, skipping those implied by transitivity. */
  private inferSuccessors(u: number, t: number): void {
    const { analysis, position, covered, bits, words, next, budget } = this;
    const { history, registers } = analysis;
    const p = position[t];
    covered.fill(0);
    let scanned = 0;
    for (let m = this.nearest[history.txns.key[u]]; m >= 0 && scanned < MAX_ACCESSES_SCANNED; m = next[m], scanned++) {
      const b = transactionOf(history, m);
      const q = position[b];
      if (!this.isInWindow(q)) break;
      if (((covered[(q & (this.window - 1)) >> 5] >>> (q & 31)) & 1) === 1 || !this.reaches(p, q)) continue;
      const read = registers.source[m];
      const v = read >= 0 ? read : m;
      if (v === u) continue;
      const w = transactionOf(history, v);
      this.addVersionOrder(u, v, b);
      const at = position[w];
      if (at <= p || !this.isInWindow(at)) continue;
      this.join(this.rowOffset(p), at);
      // Mark the writer's descendants as covered, but not the writer itself: a version that it read
      // still needs ordering.
      const other = this.rowOffset(at);
      const offset = (at & (this.window - 1)) >> 5;
      const before = covered[offset];
      for (let i = 0; i < words; i++) covered[i] = covered[i] | bits[other + i];
      covered[offset] = covered[offset] & (before | ~(1 << (at & 31)));
    }
    budget.steps -= scanned >> 3;
  }

  /**
   * Orders version `u` before `v`, unless already implied, with edges to v's writer from u's
   * readers (or from u's writer if there are none).
   */
  private addVersionOrder(u: number, v: number, b: number): void {
    const { history, versions } = this.analysis;
    const { edges, orders } = this;
    const t = transactionOf(history, u);
    const w = transactionOf(history, v);
    const at = this.position[w];
    let implied = this.reaches(this.position[t], at);
    let readers = 0;
    let reader = -1;
    for (let r = versions.firstRead[u]; r >= 0; r = versions.nextRead[r]) {
      reader = transactionOf(history, r);
      // If the later version's writer read version `u` itself, an existing edge already orders the
      // two versions.
      if (reader === w) return;
      if (++readers > MAX_READERS_CHECKED || !this.reaches(this.position[reader], at)) implied = false;
    }
    if (implied || !orders.add(u, v, b)) return;
    if (readers < 2) {
      edges.add(readers === 0 ? t : reader, w, INFERRED_EDGE);
      return;
    }
    let auxNode = orders.auxNodeOf.get(u);
    if (auxNode === undefined) {
      auxNode = edges.addAuxNode();
      orders.auxNodeOf.set(u, auxNode);
      orders.versionOf.set(auxNode, u);
      for (let r = versions.firstRead[u]; r >= 0; r = versions.nextRead[r])
        edges.add(transactionOf(history, r), auxNode, INFERRED_EDGE);
    }
    edges.add(auxNode, w, AUX_EDGE);
  }
}
