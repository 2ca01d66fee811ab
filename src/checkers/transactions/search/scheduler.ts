import { NEVER } from '../../../history/columns.ts';
import type { CheckProgress } from '../../model.ts';
import { MinHeap } from '../../shared/min-heap.ts';
import type { DependencyGraph } from '../graph/dependency-graph.ts';
import type { ReversedGraph } from '../graph/reverse.ts';
import { installsVersion, type RegisterAnalysis } from '../registers/edges.ts';
import { INITIAL_VERSION } from '../registers/reads-from.ts';
import { isUpdate, type TransactionHistory, transactionOf } from '../transaction-history.ts';

// The nodes of the graph are the transactions (`t`), followed by auxiliary nodes that only pass on edges. `m` is a
// micro-operation: one read or write of a transaction. A version is a transaction's last write to a register, and a
// read's source is the version that it saw.
//
// `registers.source[m]` is that version, `INITIAL_VERSION`, or another negative number if `m` has no source. A node's
// deadline is the earliest return among it and its descendants. A transaction with unknown outcome counts as
// uncommitted unless one of its writes was read. version-order-solver.ts drives the scheduler: it calls `run` until
// that stalls, picks from `blockedWrites`, adds or truncates edges, and runs it again.

/**
 * A transaction that cannot run next because it would overwrite a version that still has
 * unscheduled readers.
 */
export interface BlockedWrite {
  readonly txn: number;
  readonly version: number;
}

/** The position of a node that is not in the order. */
export const NOT_PLACED = 0;

/**
 * Builds a topological order in which every register read sees its source: no version is
 * overwritten while it has unscheduled readers. Read-only transactions run as soon as they are
 * ready, since they block nothing. Writers run earliest deadline first, because most systems
 * execute in real-time order. If the scheduler stalls, the caller can add edges, which rolls back
 * any conflicting placements.
 *
 * For example, W writes x = 1, T writes x = 2, and R reads x = 1 and something that T wrote. If W
 * is placed first, T is parked on x to wait for R, which waits for T: a stall. Adding the edge
 * T -> W rolls W back, and the order becomes T, W, R.
 */
export class SerialScheduler {
  readonly reversed: ReversedGraph;
  private readonly analysis: RegisterAnalysis;
  private readonly history: TransactionHistory;
  private readonly graph: DependencyGraph;
  private readonly added: EdgeStack;
  private readonly deadline: Int32Array;

  // The order so far.

  /** Each node's 1-based position in the order, or `NOT_PLACED`. */
  readonly placed: Int32Array;
  /** The first `count` entries are the placed nodes in order, including auxiliary nodes. */
  private readonly trail: Int32Array;
  private count = 0;
  /** For each node, the number of its edges from unplaced nodes, including added edges. */
  private readonly inDegree: Int32Array;

  // The registers after that order.

  /** Each key's current version, and the version that each write replaced. */
  private readonly current: Int32Array;
  private readonly previousVersion: Int32Array;
  /** The number of unscheduled reads of each version, and of each key's initial state. */
  private readonly pendingReads: Int32Array;
  private readonly pendingInitialReads: Int32Array;

  // The queues. A node enters one when its in-degree reaches 0 or it is rolled back. It stays there if a rollback or a
  // new edge raises its in-degree again, so `isReady` is tested when it leaves.

  /** The nodes that install nothing: auxiliary nodes, and read-only or uncommitted transactions. */
  private readonly immediate: number[] = [];
  /** The other transactions, which are writers. */
  private readonly heap: MinHeap;
  /** For each key, the writers waiting for all reads of its current version. `release` returns them to `heap`. */
  private readonly parked: (MinHeap | undefined)[] = [];
  /** The keys that have parked writers, and some that no longer do. */
  private parkedKeys: number[] = [];
  /** For each writer, 1 while it is in `heap` or parked. */
  private readonly isQueued: Uint8Array;
  /** For each writer, the key on which it was parked, until it next leaves `heap`; otherwise -1. */
  private readonly parkedOn: Int32Array;

  /** Orders transactions by deadline, and then by call order. */
  private readonly isDueBefore = (t: number, u: number): boolean => (this.deadline[t] - this.deadline[u] || t - u) < 0;

  private constructor(
    analysis: RegisterAnalysis,
    graph: DependencyGraph,
    reversed: ReversedGraph,
    deadline: Int32Array,
  ) {
    const { history, registers } = analysis;
    const keyCount = registers.includesKey.length;
    const microOpCount = registers.source.length;
    this.reversed = reversed;
    this.analysis = analysis;
    this.history = history;
    this.graph = graph;
    this.added = new EdgeStack(graph.nodes);
    this.deadline = deadline;

    this.placed = new Int32Array(graph.nodes);
    this.trail = new Int32Array(graph.nodes);
    this.inDegree = new Int32Array(graph.nodes);

    this.current = new Int32Array(keyCount).fill(INITIAL_VERSION);
    this.previousVersion = new Int32Array(microOpCount);
    this.pendingReads = new Int32Array(microOpCount);
    this.pendingInitialReads = new Int32Array(keyCount);

    this.heap = new MinHeap(this.isDueBefore);
    this.isQueued = new Uint8Array(history.count);
    this.parkedOn = new Int32Array(history.count).fill(-1);
  }

  /** Creates a scheduler with no nodes placed. */
  static *create(
    analysis: RegisterAnalysis,
    graph: DependencyGraph,
    reversed: ReversedGraph,
    deadline: Int32Array,
  ): Generator<CheckProgress, SerialScheduler> {
    const scheduler = new SerialScheduler(analysis, graph, reversed, deadline);
    const { inDegree } = scheduler;
    for (let m = 0; m < analysis.registers.source.length; m++) {
      if ((m & 0xffff) === 0) yield { done: 0, of: graph.nodes };
      scheduler.adjustPendingReads(m, 1);
    }
    for (let e = 0; e < graph.to.length; e++) {
      if ((e & 0xffff) === 0) yield { done: 0, of: graph.nodes };
      const w = graph.to[e];
      inDegree[w]++;
    }
    for (let v = 0; v < graph.nodes; v++) {
      if ((v & 0x3fff) === 0) yield { done: 0, of: graph.nodes };
      if (inDegree[v] === 0) scheduler.enqueue(v);
    }
    return scheduler;
  }

  /**
   * Examines up to `maxSteps` nodes, at one budget step each. Returns true if it has finished or
   * stalled.
   */
  run(maxSteps: number, budget: { steps: number }): boolean {
    for (let i = 0; i < maxSteps; i++) {
      budget.steps--;
      const node = this.immediate.pop();
      if (node !== undefined) {
        if (this.isReady(node)) this.place(node);
        continue;
      }
      const writer = this.heap.pop();
      if (writer < 0) return true;
      this.placeOrPark(writer);
    }
    return false;
  }

  get placedCount(): number {
    return this.count;
  }

  get isComplete(): boolean {
    return this.count === this.graph.nodes;
  }

  /** The committed transactions in scheduled order. */
  order(): Generator<CheckProgress, Int32Array> {
    return committedTransactionsIn(this.history, this.trail.subarray(0, this.count));
  }

  get addedEdgeCount(): number {
    return this.added.count;
  }

  forEachAddedPredecessor(node: number, visit: (from: number) => void): void {
    const { added } = this;
    for (let e = added.firstIn[node]; e >= 0; e = added.nextIn[e]) visit(added.from[e]);
  }

  /** Orders `from` before `to`, rolling back if necessary. The edge must not create a cycle. */
  addEdge(from: number, to: number): void {
    const { placed } = this;
    const contradictsOrder = placed[to] !== NOT_PLACED && (placed[from] === NOT_PLACED || placed[from] > placed[to]);
    if (contradictsOrder) this.rollBackTo(to);
    this.added.push(from, to);
    if (placed[from] === NOT_PLACED) this.inDegree[to]++;
  }

  /** Removes all but the first `count` added edges. */
  truncateEdges(count: number): void {
    const { added } = this;
    for (let e = added.count - 1; e >= count; e--) {
      if (this.placed[added.from[e]] === NOT_PLACED) this.adjustInDegree(added.to[e], -1);
      added.pop();
    }
  }

  /**
   * The writers that are blocked only by unscheduled readers of the version they would overwrite.
   */
  blockedWrites(): readonly BlockedWrite[] {
    const result: BlockedWrite[] = [];
    this.parkedKeys = this.parkedKeys.filter((key) => (this.parked[key]?.all().length ?? 0) > 0);
    for (const key of this.parkedKeys) {
      const version = this.current[key];
      // The initial state has no writer to be ordered against, and edges already put its readers before every writer.
      if (version === INITIAL_VERSION) continue;
      for (const txn of this.parked[key]?.all() ?? []) if (this.inDegree[txn] === 0) result.push({ txn, version });
    }
    return result;
  }

  /** The unscheduled readers of a version, other than `except`. */
  readersLeft(version: number, except: number): readonly number[] {
    const { firstRead, nextRead } = this.analysis.versions;
    const result: number[] = [];
    for (let r = firstRead[version]; r >= 0; r = nextRead[r]) {
      const t = transactionOf(this.history, r);
      if (this.placed[t] === NOT_PLACED && t !== except) result.push(t);
    }
    return result;
  }

  private isReady(v: number): boolean {
    return this.placed[v] === NOT_PLACED && this.inDegree[v] === 0;
  }

  private enqueue(v: number): void {
    const isWriter = isCommittedTransaction(this.history, v) && this.hasWrites(v);
    if (!isWriter) {
      this.immediate.push(v);
    } else if (this.isQueued[v] === 0) {
      this.isQueued[v] = 1;
      this.heap.push(v);
    }
  }

  /** Handles a writer that has just left `heap`. */
  private placeOrPark(t: number): void {
    const releasedFrom = this.parkedOn[t];
    this.isQueued[t] = 0;
    this.parkedOn[t] = -1;

    if (this.isReady(t)) {
      const key = this.blockingKey(t);
      if (key < 0) this.place(t);
      else this.park(t, key);
    }

    // A key releases one writer at a time. Unless this one is parked there again, it is the next one's turn.
    if (releasedFrom >= 0 && releasedFrom !== this.parkedOn[t]) this.release(releasedFrom);
  }

  private hasWrites(t: number): boolean {
    const { history } = this;
    const row = history.row[t];
    const end = history.txns.from[row + 1];
    for (let m = history.txns.from[row]; m < end; m++) if (isUpdate(history, m)) return true;
    return false;
  }

  /** The first key that `t` writes whose current version has other unscheduled readers, or -1. */
  private blockingKey(t: number): number {
    const { analysis, history, current } = this;
    const row = history.row[t];
    const from = history.txns.from[row];
    const end = history.txns.from[row + 1];
    for (let m = from; m < end; m++) {
      if (!installsVersion(analysis, m)) continue;
      const key = history.txns.key[m];
      const left = this.pendingReadsOf(key);
      if (left === 0) continue;
      // A transaction's own read does not block it. Edges already put the version's other readers
      // first, so it is never parked on a key that it read.
      let ownReads = 0;
      for (let r = from; r < m; r++)
        if (history.txns.key[r] === key && analysis.registers.source[r] === current[key]) ownReads = 1;
      if (left > ownReads) return key;
    }
    return -1;
  }

  private pendingReadsOf(key: number): number {
    const version = this.current[key];
    return version === INITIAL_VERSION ? this.pendingInitialReads[key] : this.pendingReads[version];
  }

  /** If `m` is a read with a source, adds `delta` to the pending reads of that source. */
  private adjustPendingReads(m: number, delta: number): void {
    const source = this.analysis.registers.source[m];
    if (source >= 0) this.pendingReads[source] += delta;
    else if (source === INITIAL_VERSION) this.pendingInitialReads[this.history.txns.key[m]] += delta;
  }

  private park(t: number, key: number): void {
    let heap = this.parked[key];
    if (heap === undefined) {
      heap = new MinHeap(this.isDueBefore);
      this.parked[key] = heap;
    }
    this.isQueued[t] = 1;
    this.parkedOn[t] = key;
    if (heap.all().length === 0 && !this.parkedKeys.includes(key)) this.parkedKeys.push(key);
    heap.push(t);
  }

  /** If the key's current version has no pending reads, returns its most urgent parked writer to `heap`. */
  private release(key: number): void {
    if (this.pendingReadsOf(key) > 0) return;
    const t = this.parked[key]?.pop() ?? -1;
    if (t >= 0) this.heap.push(t);
  }

  private place(v: number): void {
    this.trail[this.count++] = v;
    this.placed[v] = this.count;
    if (isCommittedTransaction(this.history, v)) this.execute(v);
    this.updateSuccessors(v, -1);
  }

  /** Removes a placed node and all later nodes from the order. */
  private rollBackTo(node: number): void {
    const keys: number[] = [];
    while (this.placed[node] !== NOT_PLACED) {
      const v = this.trail[--this.count];
      this.placed[v] = NOT_PLACED;
      this.updateSuccessors(v, 1);
      if (isCommittedTransaction(this.history, v)) this.revert(v, keys);
      this.enqueue(v);
    }
    for (const key of new Set(keys)) this.release(key);
  }

  /** Adds `delta` to the in-degree of each successor of `v`. */
  private updateSuccessors(v: number, delta: number): void {
    const { graph, added } = this;
    const end = graph.start[v + 1];
    for (let e = graph.start[v]; e < end; e++) this.adjustInDegree(graph.to[e], delta);
    for (let e = added.firstOut[v]; e >= 0; e = added.nextOut[e]) this.adjustInDegree(added.to[e], delta);
  }

  private adjustInDegree(w: number, delta: number): void {
    const left = this.inDegree[w] + delta;
    this.inDegree[w] = left;
    if (left === 0) this.enqueue(w);
  }

  /** Applies a transaction to the registers, and releases writers that were waiting for it. */
  private execute(t: number): void {
    const { analysis, history } = this;
    const row = history.row[t];
    const from = history.txns.from[row];
    const end = history.txns.from[row + 1];
    for (let m = from; m < end; m++) {
      this.adjustPendingReads(m, -1);
      if (!installsVersion(analysis, m)) continue;
      const key = history.txns.key[m];
      this.previousVersion[m] = this.current[key];
      this.current[key] = m;
    }
    for (let m = from; m < end; m++) {
      const key = history.txns.key[m];
      if (analysis.registers.includesKey[key] === 1) this.release(key);
    }
  }

  /** Undoes the last executed transaction and appends its register keys to `keys`. */
  private revert(t: number, keys: number[]): void {
    const { analysis, history } = this;
    const row = history.row[t];
    const end = history.txns.from[row + 1];
    for (let m = history.txns.from[row]; m < end; m++) {
      const key = history.txns.key[m];
      if (analysis.registers.includesKey[key] === 0) continue;
      keys.push(key);
      this.adjustPendingReads(m, 1);
      if (installsVersion(analysis, m)) this.current[key] = this.previousVersion[m];
    }
  }
}

/** A stack of edges, with linked lists of those out of and into each node. They run from the newest to -1. */
class EdgeStack {
  readonly from: number[] = [];
  readonly to: number[] = [];
  readonly firstOut: Int32Array;
  readonly nextOut: number[] = [];
  readonly firstIn: Int32Array;
  readonly nextIn: number[] = [];

  constructor(nodes: number) {
    this.firstOut = new Int32Array(nodes).fill(-1);
    this.firstIn = new Int32Array(nodes).fill(-1);
  }

  get count(): number {
    return this.from.length;
  }

  push(from: number, to: number): void {
    this.nextOut.push(this.firstOut[from]);
    this.firstOut[from] = this.count;
    this.nextIn.push(this.firstIn[to]);
    this.firstIn[to] = this.count;
    this.from.push(from);
    this.to.push(to);
  }

  pop(): void {
    const from = this.from.pop() as number;
    const to = this.to.pop() as number;
    this.firstOut[from] = this.nextOut.pop() as number;
    this.firstIn[to] = this.nextIn.pop() as number;
  }
}

function isCommittedTransaction(history: TransactionHistory, node: number): boolean {
  return node < history.count && history.committed[node] === 1;
}

/** Filters nodes down to the committed transactions, preserving their order. */
export function* committedTransactionsIn(
  history: TransactionHistory,
  nodes: Int32Array,
): Generator<CheckProgress, Int32Array> {
  const result = new Int32Array(history.count);
  let size = 0;
  for (let i = 0; i < nodes.length; i++) {
    if ((i & 0xffff) === 0) yield { done: i, of: nodes.length };
    const v = nodes[i];
    if (isCommittedTransaction(history, v)) result[size++] = v;
  }
  return result.subarray(0, size);
}

/**
 * Each node's real-time deadline: the earliest return among itself and its descendants. `order`
 * must be topological.
 */
export function* computeDeadlines(
  history: TransactionHistory,
  { nodes, start, to }: DependencyGraph,
  order: Int32Array,
): Generator<CheckProgress, Int32Array> {
  const deadline = new Int32Array(nodes).fill(NEVER);
  deadline.set(history.ret);
  for (let i = order.length - 1; i >= 0; i--) {
    if ((i & 0x7fff) === 0) yield { done: order.length - i, of: order.length };
    const v = order[i];
    let earliest = deadline[v];
    for (let e = start[v]; e < start[v + 1]; e++) earliest = Math.min(earliest, deadline[to[e]]);
    deadline[v] = earliest;
  }
  return deadline;
}
