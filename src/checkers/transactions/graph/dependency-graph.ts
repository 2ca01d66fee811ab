import { copyInto, doubleCapacity } from '../../../core/arrays.ts';
import type { CheckProgress } from '../../model.ts';

/**
 * Edge kinds as bit flags, simplest first (Adya 1999, section 4.4.1). An edge from T to U means
 * that U overwrote T's version (ww), read T's version (wr), overwrote a version that T read (rw, an
 * anti-dependency), or began after T ended (real time).
 */
export const WW = 1;
export const WR = 2;
export const RW = 4;
/** ww and rw dependencies whose version order is derived from real time. */
export const WW_REAL_TIME = 8;
export const RW_REAL_TIME = 16;
export const REAL_TIME_EDGE = 32;
/**
 * An edge out of an auxiliary node. It continues the edge that entered the node and is not a
 * dependency itself.
 */
export const AUX_EDGE = 64;
/** A version ordering that was inferred because the opposite one leads to a contradiction. */
export const INFERRED_EDGE = 128;
export const DATA_EDGES = WW | WR | RW;
/** The edge kinds that hold only if real-time order is required. */
export const TIME_DERIVED_EDGES = WW_REAL_TIME | RW_REAL_TIME | REAL_TIME_EDGE;

/** The simplest of several edge kinds, which is their lowest set bit: `WR` for `WR | RW`. */
export function simplestKind(kinds: number): number {
  return kinds & -kinds;
}

/**
 * A growable list of edges. The first nodes are transactions. Auxiliary nodes follow, and allow m
 * transactions to be ordered before n others with m + n edges instead of m × n.
 */
export class EdgeList {
  nodes: number;
  count = 0;
  from = new Int32Array(1024);
  to = new Int32Array(1024);
  kind = new Uint8Array(1024);
  readonly transactions: number;

  constructor(transactions: number) {
    this.transactions = transactions;
    this.nodes = transactions;
  }

  addAuxNode(): number {
    return this.nodes++;
  }

  /** Adds an edge, ignoring self-loops. An edge out of an auxiliary node becomes an `AUX_EDGE`, whatever its `kind`. */
  add(from: number, to: number, kind: number): void {
    if (from === to) return;
    if (this.count === this.from.length) this.grow();
    this.from[this.count] = from;
    this.to[this.count] = to;
    this.kind[this.count++] = from < this.transactions ? kind : AUX_EDGE;
  }

  /** Keeps only the first `nodes` nodes and `count` edges. */
  truncate(nodes: number, count: number): void {
    this.nodes = nodes;
    this.count = count;
  }

  private grow(): void {
    this.from = doubleCapacity(this.from);
    this.to = doubleCapacity(this.to);
    this.kind = copyInto(this.kind, new Uint8Array(this.from.length));
  }
}

/**
 * A graph in compressed sparse row form: the edges of node v range from `start[v]` up to
 * `start[v + 1]`. Each successor appears once, with the union of its edge kinds.
 */
export interface DependencyGraph {
  readonly nodes: number;
  readonly transactions: number;
  readonly start: Int32Array;
  readonly to: Int32Array;
  readonly kind: Uint8Array;
}

/** A bit mask that makes loops yield progress every 32,768 iterations. */
const YIELD_MASK = 0x7fff;

/** Groups the edges by source, with a counting sort. */
export function* buildDependencyGraph(edges: EdgeList): Generator<CheckProgress, DependencyGraph> {
  const { nodes, transactions, count } = edges;
  const start = new Int32Array(nodes + 1);
  for (let e = 0; e < count; e++) {
    if ((e & YIELD_MASK) === 0) yield { done: 0, of: count };
    const next = edges.from[e] + 1;
    start[next]++;
  }
  for (let v = 0; v < nodes; v++) {
    if ((v & YIELD_MASK) === 0) yield { done: 0, of: count };
    start[v + 1] += start[v];
  }
  const to = new Int32Array(count);
  const kind = new Uint8Array(count);
  const at = start.slice(0, nodes);
  for (let e = 0; e < count; e++) {
    if ((e & YIELD_MASK) === 0) yield { done: e, of: count };
    const v = edges.from[e];
    const position = at[v];
    at[v] = position + 1;
    to[position] = edges.to[e];
    kind[position] = edges.kind[e];
  }
  return yield* mergeParallelEdges({ nodes, transactions, start, to, kind });
}

/**
 * Merges duplicate edges in place. `last` holds the index of the current node's edge to each
 * target.
 */
function* mergeParallelEdges({
  nodes,
  transactions,
  start,
  to,
  kind,
}: DependencyGraph): Generator<CheckProgress, DependencyGraph> {
  const last = new Int32Array(nodes).fill(-1);
  let edgeCount = 0;
  for (let v = 0; v < nodes; v++) {
    if ((v & YIELD_MASK) === 0) yield { done: v, of: nodes };
    const from = start[v];
    const end = start[v + 1];
    const first = edgeCount;
    start[v] = first;
    for (let e = from; e < end; e++) {
      const w = to[e];
      const existing = last[w];
      if (existing >= first) {
        kind[existing] |= kind[e];
        continue;
      }
      last[w] = edgeCount;
      to[edgeCount] = w;
      kind[edgeCount++] = kind[e];
    }
  }
  start[nodes] = edgeCount;
  return { nodes, transactions, start, to: to.subarray(0, edgeCount), kind: kind.subarray(0, edgeCount) };
}

/** Above this many pairs, an auxiliary node replaces the direct edges. */
const MAX_PAIRWISE_EDGES = 16;

/**
 * Orders every transaction in `before` ahead of every other one in `after`.
 *
 * A transaction in both lists would reach itself through a single auxiliary node, so two are used.
 * With `before` = [A, B, C] and `after` = [B, C, D], if the lists were long enough to need them:
 *
 *     A, B, C -> first node  -> D
 *     A       -> second node -> B, C
 *     B <-> C
 */
export function connectAllPairs(
  edges: EdgeList,
  before: readonly number[],
  after: readonly number[],
  kind: number,
): void {
  if (before.length * after.length <= MAX_PAIRWISE_EDGES) {
    for (const u of before) for (const v of after) edges.add(u, v, kind);
    return;
  }

  const inBefore = new Set(before);
  const inBoth = new Set(after.filter((v) => inBefore.has(v)));
  const both = [...inBoth];
  const onlyAfter = after.filter((v) => !inBoth.has(v));
  const onlyBefore = before.filter((u) => !inBoth.has(u));
  connectViaAuxNode(edges, before, onlyAfter, kind);
  connectViaAuxNode(edges, onlyBefore, both, kind);

  // The transactions in both lists must all precede one another. Cycles through the first of them express that.
  for (const v of both) {
    edges.add(both[0], v, kind);
    edges.add(v, both[0], kind);
  }
}

function connectViaAuxNode(edges: EdgeList, before: readonly number[], after: readonly number[], kind: number): void {
  if (before.length === 0 || after.length === 0) return;
  const auxNode = edges.addAuxNode();
  for (const u of before) edges.add(u, auxNode, kind);
  for (const v of after) edges.add(auxNode, v, AUX_EDGE);
}
