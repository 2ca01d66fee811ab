import type { CheckProgress } from '../../model.ts';
import {
  AUX_EDGE,
  buildDependencyGraph,
  type DependencyGraph,
  type EdgeList,
  INFERRED_EDGE,
} from '../graph/dependency-graph.ts';
import { topologicalSort } from '../graph/topological-sort.ts';
import { installsVersion, type RegisterAnalysis } from '../registers/edges.ts';
import { InferredVersionOrders } from '../registers/inferred-version-orders.ts';
import { transactionOf } from '../transaction-history.ts';
import { ReachabilityWindow } from './reachability-window.ts';
import { computeDeadlines } from './scheduler.ts';

// A version is a transaction's last write to a register, and is identified by that micro-operation (`m`). An access is
// a micro-operation that installs a version or reads one from another transaction.
//
// `registers.source[m]` is the version that `m` read, if `m` is its transaction's first access to the key. It is
// negative otherwise, and for the initial state. A node's deadline is the earliest return among it and its descendants.
// A transaction with unknown outcome counts as `committed` if one of its writes was read.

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
 * For example, A writes x = 1 and y = 1, B reads y = 1 and writes x = 2, and C reads x = 1. A precedes
 * B because of y, so x = 1 precedes x = 2, which adds the edge C -> B.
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
  for (const window of windows) {
    // New edges make new paths, so repeat until a round infers nothing.
    while (budget.steps > 0) {
      const pairsBefore = orders.earlier.length;
      const round = new SaturationRound(analysis, edges, current.graph, orders, window, budget);
      yield* round.run(yield* sortByDeadline(analysis, current.graph, current.order));
      if (orders.earlier.length === pairsBefore) break;

      const nextGraph = yield* buildDependencyGraph(edges);
      const nextOrder = yield* topologicalSort(nextGraph);
      if (nextOrder === undefined) return { graph: nextGraph, order: undefined, orders };
      current = { graph: nextGraph, order: nextOrder, orders };
    }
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

  // A stable counting sort, with a bucket for each rank and a last one for the nodes without a deadline.
  const lastBucket = history.columns.ranks + 1;
  const bucketOf = (v: number): number => Math.min(deadline[v], lastBucket);
  const nextFree = new Int32Array(lastBucket + 2);
  for (let v = 0; v < deadline.length; v++) {
    if ((v & 0x7fff) === 0) yield { done: v, of: deadline.length };
    nextFree[bucketOf(v) + 1]++;
  }
  for (let bucket = 0; bucket <= lastBucket; bucket++) nextFree[bucket + 1] += nextFree[bucket];

  const result = new Int32Array(order.length);
  for (let i = 0; i < order.length; i++) {
    if ((i & 0x7fff) === 0) yield { done: i, of: order.length };
    const v = order[i];
    result[nextFree[bucketOf(v)]++] = v;
  }
  return result;
}

/** One backward pass over the nodes, so that each is visited after all that it reaches. New edges go to `edges`. */
class SaturationRound {
  private readonly analysis: RegisterAnalysis;
  private readonly edges: EdgeList;
  private readonly graph: DependencyGraph;
  private readonly orders: InferredVersionOrders;
  private readonly budget: { steps: number };
  private readonly window: ReachabilityWindow;
  /** Each node's index in the order of this pass. */
  private readonly position: Int32Array;
  /** Linked lists of the accesses to each key at later positions, nearest first. */
  private readonly nearestAccess: Int32Array;
  private readonly nextAccess: Int32Array;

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
    this.window = new ReachabilityWindow(graph.nodes, maxWindow);
    this.position = new Int32Array(graph.nodes);
    this.nearestAccess = new Int32Array(analysis.registers.includesKey.length).fill(-1);
    this.nextAccess = new Int32Array(analysis.registers.source.length);
  }

  *run(order: Int32Array): Generator<CheckProgress, void> {
    const { position, budget, graph } = this;
    for (let p = 0; p < order.length; p++) {
      if ((p & 0xffff) === 0) yield { done: p, of: order.length };
      position[order[p]] = p;
    }
    for (let p = order.length - 1; p >= 0 && budget.steps > 0; p--) {
      if ((p & 0x3ff) === 0) yield { done: order.length - p, of: order.length };
      const v = order[p];
      this.computeReachability(v, p);
      if (v < graph.transactions) this.visitTransaction(v);
    }
  }

  /** Node `v`, at position `p`, reaches itself and everything that its successors reach. */
  private computeReachability(v: number, p: number): void {
    const { graph, window, position, budget } = this;
    window.enter(p);
    const end = graph.start[v + 1];
    for (let e = graph.start[v]; e < end; e++) {
      const successorPosition = position[graph.to[e]];
      if (window.contains(successorPosition)) window.link(p, successorPosition);
    }
    // A node costs one step, and another for every 64 words of its successors' bitsets.
    const successors = end - graph.start[v];
    budget.steps -= 1 + ((successors * window.wordsPerSet) >> 6);
  }

  /**
   * Infers the successors of a transaction's versions, then prepends its accesses to the per-key
   * lists.
   */
  private visitTransaction(t: number): void {
    const { analysis, nearestAccess, nextAccess } = this;
    const { history, registers } = analysis;
    if (history.committed[t] !== 1) return;
    const row = history.row[t];
    const from = history.txns.from[row];
    const end = history.txns.from[row + 1];
    for (let m = from; m < end; m++) if (installsVersion(analysis, m)) this.inferSuccessors(m, t);

    for (let m = from; m < end; m++) {
      const isAccess = installsVersion(analysis, m) || registers.source[m] >= 0;
      if (!isAccess) continue;
      const key = history.txns.key[m];
      nextAccess[m] = nearestAccess[key];
      nearestAccess[key] = m;
    }
  }

  /**
   * Infers the versions that follow `version`, from the accesses to its key that its `writer` reaches. Once a later
   * version is found, the descendants of that one's writer are covered: their order follows by transitivity.
   */
  private inferSuccessors(version: number, writer: number): void {
    const { analysis, position, window, nextAccess, budget } = this;
    const { history, registers } = analysis;
    const writerPosition = position[writer];
    const nearest = this.nearestAccess[history.txns.key[version]];
    window.clearCovered();

    let scanned = 0;
    for (let m = nearest; m >= 0 && scanned < MAX_ACCESSES_SCANNED; m = nextAccess[m], scanned++) {
      const accessor = transactionOf(history, m);
      const accessorPosition = position[accessor];
      if (!window.contains(accessorPosition)) break;
      if (window.isCovered(accessorPosition) || !window.reaches(writerPosition, accessorPosition)) continue;

      const later = registers.source[m] >= 0 ? registers.source[m] : m;
      if (later === version) continue;
      this.addVersionOrder(version, later, accessor);

      const laterPosition = position[transactionOf(history, later)];
      // The window can record the new order only if it leads forwards, and stays inside it.
      if (laterPosition <= writerPosition || !window.contains(laterPosition)) continue;
      window.link(writerPosition, laterPosition);
      // The later writer itself stays uncovered: a version that it read still needs ordering.
      window.coverDescendants(laterPosition);
    }
    // Eight accesses cost one step.
    budget.steps -= scanned >> 3;
  }

  /**
   * Orders two versions, unless that is already implied, with edges to the later one's writer from the earlier one's
   * readers (or from its writer if there are none). `reached` is the accessor that showed the order.
   */
  private addVersionOrder(earlier: number, later: number, reached: number): void {
    const { history, versions } = this.analysis;
    const { edges, orders, window, position } = this;
    const earlierWriter = transactionOf(history, earlier);
    const laterWriter = transactionOf(history, later);
    const laterPosition = position[laterWriter];

    let isImplied = window.reaches(position[earlierWriter], laterPosition);
    let readerCount = 0;
    let reader = -1;
    for (let r = versions.firstRead[earlier]; r >= 0; r = versions.nextRead[r]) {
      reader = transactionOf(history, r);
      // If the later writer read the earlier version itself, an existing edge already orders the two.
      if (reader === laterWriter) return;
      readerCount++;
      if (readerCount > MAX_READERS_CHECKED || !window.reaches(position[reader], laterPosition)) isImplied = false;
    }
    if (isImplied || !orders.add(earlier, later, reached)) return;

    // The earlier writer precedes its readers, so their edges order it too.
    if (readerCount === 0) edges.add(earlierWriter, laterWriter, INFERRED_EDGE);
    else if (readerCount === 1) edges.add(reader, laterWriter, INFERRED_EDGE);
    else edges.add(this.nodeAfterReaders(earlier), laterWriter, AUX_EDGE);
  }

  /** The auxiliary node that follows all readers of a version. It is created on first use. */
  private nodeAfterReaders(version: number): number {
    const { history, versions } = this.analysis;
    const { edges, orders } = this;
    const existing = orders.auxNodeOf.get(version);
    if (existing !== undefined) return existing;

    const auxNode = edges.addAuxNode();
    orders.auxNodeOf.set(version, auxNode);
    orders.versionOf.set(auxNode, version);
    for (let r = versions.firstRead[version]; r >= 0; r = versions.nextRead[r])
      edges.add(transactionOf(history, r), auxNode, INFERRED_EDGE);
    return auxNode;
  }
}
