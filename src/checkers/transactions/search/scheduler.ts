import { NEVER } from '../../../history/columns.ts';
import type { CheckProgress } from '../../model.ts';
import { MinHeap } from '../../shared/min-heap.ts';
import type { DependencyGraph } from '../graph/dependency-graph.ts';
import type { ReversedGraph } from '../graph/reverse.ts';
import type { RegisterVersions } from '../registers/edges.ts';
import { INITIAL_VERSION, type RegisterReadsFrom } from '../registers/reads-from.ts';
import { isUpdate, type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { WriterIndex } from '../writer-index.ts';

/**
 * A transaction that cannot run next because it would overwrite a version that still has
 * unscheduled readers.
 */
export interface BlockedWrite {
  readonly txn: number;
  readonly version: number;
}

/** The parts of a transaction analysis that concern registers. */
export interface RegisterAnalysis {
  readonly history: TransactionHistory;
  readonly registers: RegisterReadsFrom;
  readonly versions: RegisterVersions;
  readonly writers: WriterIndex;
}

const NOT_QUEUED = 0;
const IN_HEAP = 1;
const PARKED = 2;

/**
 * Builds a topological order in which every register read sees its source: no version is
 * overwritten while it has unscheduled readers. Read-only transactions run as soon as they are
 * ready, since they block nothing. Writers run earliest deadline first, because most systems
 * execute in real-time order. If the scheduler stalls, the caller can add edges, which rolls back
 * any conflicting placements.
 */
export class SerialScheduler {
  /** Each node's 1-based position in the order, or 0 if it is not placed. */
  readonly placed: Int32Array;
  readonly reversed: ReversedGraph;
  readonly history: TransactionHistory;
  /** The placed nodes in order, including auxiliary nodes. */
  private readonly trail: Int32Array;
  private count = 0;
  /** The number of nodes removed from the order by rollbacks so far. */
  undone = 0;
  /** The number of unscheduled reads of each version, and of each key's initial state. */
  private readonly pendingReads: Int32Array;
  private readonly pendingInitialReads: Int32Array;
  /** Each key's current version, and the version that each write replaced. */
  private readonly current: Int32Array;
  private readonly previousVersion: Int32Array;
  private readonly inDegree: Int32Array;
  private readonly deadline: Int32Array;
  private readonly heap: MinHeap;
  /** For each key, the writers waiting for all reads of its current version. */
  private readonly parked: (MinHeap | undefined)[] = [];
  /** The keys on which writers may be blocked until the current version's readers have run. */
  private parkedKeys: number[] = [];
  private readonly queueState: Uint8Array;
  private readonly parkedAt: Int32Array;
  private readonly immediate: number[] = [];
  /** The added edges in insertion order, with linked lists by source and by target. */
  private readonly addedFrom: number[] = [];
  private readonly addedTo: number[] = [];
  private readonly addedNext: number[] = [];
  private readonly firstAdded: Int32Array;
  private readonly addedNextTo: number[] = [];
  private readonly firstAddedTo: Int32Array;
  private readonly graph: DependencyGraph;
  private readonly registers: RegisterReadsFrom;
  private readonly writers: WriterIndex;
  /** Orders transactions by deadline, and then by call order. */
  private readonly isDueBefore = (t: number, u: number): boolean => (this.deadline[t] - this.deadline[u] || t - u) < 0;

  private constructor(
    { history, registers, writers }: RegisterAnalysis,
    graph: DependencyGraph,
    reversed: ReversedGraph,
    deadline: Int32Array,
  ) {
    this.history = history;
    this.graph = graph;
    this.reversed = reversed;
    this.registers = registers;
    this.writers = writers;
    this.placed = new Int32Array(graph.nodes);
    this.trail = new Int32Array(graph.nodes);
    this.deadline = deadline;
    this.heap = new MinHeap(this.isDueBefore);
    this.queueState = new Uint8Array(history.count);
    this.parkedAt = new Int32Array(history.count).fill(-1);
    this.current = new Int32Array(registers.includesKey.length).fill(INITIAL_VERSION);
    this.previousVersion = new Int32Array(registers.source.length);
    this.firstAdded = new Int32Array(graph.nodes).fill(-1);
    this.firstAddedTo = new Int32Array(graph.nodes).fill(-1);
    this.pendingReads = new Int32Array(registers.source.length);
    this.pendingInitialReads = new Int32Array(registers.includesKey.length);
    this.inDegree = new Int32Array(graph.nodes);
  }

  /** Creates a scheduler with no nodes placed. */
  static *create(
    analysis: RegisterAnalysis,
    graph: DependencyGraph,
    reversed: ReversedGraph,
    deadline: Int32Array,
  ): Generator<CheckProgress, SerialScheduler> {
    const scheduler = new SerialScheduler(analysis, graph, reversed, deadline);
    const { inDegree, pendingReads, pendingInitialReads } = scheduler;
    const { source } = analysis.registers;
    for (let m = 0; m < source.length; m++) {
      if ((m & 0xffff) === 0) yield { done: 0, of: graph.nodes };
      const from = source[m];
      const key = analysis.history.txns.key[m];
      if (from >= 0) pendingReads[from]++;
      else if (from === INITIAL_VERSION) pendingInitialReads[key]++;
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
      const free = this.immediate.pop();
      if (free !== undefined) {
        if (this.placed[free] === 0 && this.inDegree[free] === 0) this.place(free);
        continue;
      }
      const t = this.heap.pop();
      if (t < 0) return true;
      this.queueState[t] = NOT_QUEUED;
      const from = this.parkedAt[t];
      this.parkedAt[t] = -1;
      let key = -1;
      if (this.placed[t] === 0 && this.inDegree[t] === 0) {
        key = this.blockedAt(t);
        if (key < 0) this.place(t);
        else this.park(t, key);
      }
      // Another transaction parked on the same key may now be able to run.
      if (from >= 0 && from !== key) this.release(from);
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
    return this.addedFrom.length;
  }

  forEachAddedPredecessor(node: number, visit: (from: number) => void): void {
    for (let i = this.firstAddedTo[node]; i >= 0; i = this.addedNextTo[i]) visit(this.addedFrom[i]);
  }

  /** Orders `from` before `to`, rolling back if necessary. The edge must not create a cycle. */
  addEdge(from: number, to: number): void {
    if (this.placed[to] !== 0 && (this.placed[from] === 0 || this.placed[from] > this.placed[to])) this.rollBackTo(to);
    this.addedNext.push(this.firstAdded[from]);
    this.firstAdded[from] = this.addedFrom.length;
    this.addedNextTo.push(this.firstAddedTo[to]);
    this.firstAddedTo[to] = this.addedFrom.length;
    this.addedFrom.push(from);
    this.addedTo.push(to);
    if (this.placed[from] === 0) this.inDegree[to]++;
  }

  /** Removes all but the first `count` added edges. */
  truncateEdges(count: number): void {
    while (this.addedFrom.length > count) {
      const from = this.addedFrom.pop() as number;
      const to = this.addedTo.pop() as number;
      this.firstAdded[from] = this.addedNext.pop() as number;
      this.firstAddedTo[to] = this.addedNextTo.pop() as number;
      if (this.placed[from] !== 0) continue;
      this.inDegree[to]--;
      if (this.inDegree[to] === 0) this.enqueue(to);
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
      if (version < 0) continue;
      for (const txn of this.parked[key]?.all() ?? []) if (this.inDegree[txn] === 0) result.push({ txn, version });
    }
    return result;
  }

  /** The unscheduled readers of a version, other than `except`. */
  readersLeft({ firstRead, nextRead }: RegisterVersions, version: number, except: number): readonly number[] {
    const result: number[] = [];
    for (let r = firstRead[version]; r >= 0; r = nextRead[r]) {
      const t = transactionOf(this.history, r);
      if (this.placed[t] === 0 && t !== except) result.push(t);
    }
    return result;
  }

  private enqueue(v: number): void {
    if (v >= this.history.count || this.history.committed[v] !== 1 || !this.hasWrites(v)) this.immediate.push(v);
    else if (this.queueState[v] === NOT_QUEUED) {
      this.queueState[v] = IN_HEAP;
      this.heap.push(v);
    }
  }

  private hasWrites(t: number): boolean {
    const { history } = this;
    const row = history.row[t];
    const end = history.txns.from[row + 1];
    for (let m = history.txns.from[row]; m < end; m++) if (isUpdate(history, m)) return true;
    return false;
  }

  /** The first key that `t` writes whose current version has other unscheduled readers, or -1. */
  private blockedAt(t: number): number {
    const { history, registers, current } = this;
    const row = history.row[t];
    const from = history.txns.from[row];
    const end = history.txns.from[row + 1];
    for (let m = from; m < end; m++) {
      const key = history.txns.key[m];
      if (registers.includesKey[key] === 0 || !isUpdate(history, m) || this.writers.next[m] >= 0) continue;
      const left = this.pendingReadsOf(key);
      if (left === 0) continue;
      // A transaction's own read does not block it. Edges already put the version's other readers
      // first, so it is never parked on a key that it read.
      let ownReads = 0;
      for (let r = from; r < m; r++)
        if (history.txns.key[r] === key && registers.source[r] === current[key]) ownReads = 1;
      if (left > ownReads) return key;
    }
    return -1;
  }

  private pendingReadsOf(key: number): number {
    const version = this.current[key];
    return version < 0 ? this.pendingInitialReads[key] : this.pendingReads[version];
  }

  private park(t: number, key: number): void {
    let heap = this.parked[key];
    if (heap === undefined) {
      heap = new MinHeap(this.isDueBefore);
      this.parked[key] = heap;
    }
    this.queueState[t] = PARKED;
    this.parkedAt[t] = key;
    if (heap.all().length === 0 && !this.parkedKeys.includes(key)) this.parkedKeys.push(key);
    heap.push(t);
  }

  private release(key: number): void {
    if (this.pendingReadsOf(key) > 0) return;
    const t = this.parked[key]?.pop() ?? -1;
    if (t < 0) return;
    this.queueState[t] = IN_HEAP;
    this.heap.push(t);
  }

  private place(v: number): void {
    this.trail[this.count++] = v;
    this.placed[v] = this.count;
    if (v < this.history.count && this.history.committed[v] === 1) this.execute(v);
    this.updateSuccessors(v, -1);
  }

  /** Removes a node and all later nodes from the order. */
  private rollBackTo(node: number): void {
    const keys: number[] = [];
    for (let v = -1; v !== node; this.undone++) {
      v = this.trail[--this.count];
      this.placed[v] = 0;
      this.updateSuccessors(v, 1);
      if (v < this.history.count && this.history.committed[v] === 1) this.revert(v, keys);
      this.enqueue(v);
    }
    for (const key of new Set(keys)) this.release(key);
  }

  /** Adds `delta` to the in-degree of each successor of `v`. */
  private updateSuccessors(v: number, delta: number): void {
    const { graph } = this;
    const end = graph.start[v + 1];
    for (let e = graph.start[v]; e < end; e++) this.adjustInDegree(graph.to[e], delta);
    for (let i = this.firstAdded[v]; i >= 0; i = this.addedNext[i]) this.adjustInDegree(this.addedTo[i], delta);
  }

  private adjustInDegree(w: number, delta: number): void {
    const left = this.inDegree[w] + delta;
    this.inDegree[w] = left;
    if (left === 0) this.enqueue(w);
  }

  private execute(t: number): void {
    const { history, registers, writers } = this;
    const row = history.row[t];
    const from = history.txns.from[row];
    const end = history.txns.from[row + 1];
    for (let m = from; m < end; m++) {
      const source = registers.source[m];
      const key = history.txns.key[m];
      if (source >= 0) this.pendingReads[source]--;
      else if (source === INITIAL_VERSION) this.pendingInitialReads[key]--;
      else if (registers.includesKey[key] === 1 && isUpdate(history, m) && writers.next[m] < 0) {
        this.previousVersion[m] = this.current[key];
        this.current[key] = m;
      }
    }
    for (let m = from; m < end; m++) {
      const key = history.txns.key[m];
      if (registers.includesKey[key] === 1) this.release(key);
    }
  }

  /** Undoes the last executed transaction and appends its register keys to `keys`. */
  private revert(t: number, keys: number[]): void {
    const { history, registers, writers } = this;
    const row = history.row[t];
    const end = history.txns.from[row + 1];
    for (let m = history.txns.from[row]; m < end; m++) {
      const source = registers.source[m];
      const key = history.txns.key[m];
      if (registers.includesKey[key] === 0) continue;
      keys.push(key);
      if (source >= 0) this.pendingReads[source]++;
      else if (source === INITIAL_VERSION) this.pendingInitialReads[key]++;
      else if (isUpdate(history, m) && writers.next[m] < 0) this.current[key] = this.previousVersion[m];
    }
  }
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
    if (v < history.count && history.committed[v] === 1) result[size++] = v;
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
