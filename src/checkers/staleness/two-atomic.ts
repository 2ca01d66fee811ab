import type { HistoryColumns } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import { INITIAL_CLUSTER, NONE, type ValueClusters } from './group-reads-by-write.ts';
import { computeClusterZones } from './value-intervals.ts';

// A cluster is a write and its reads. Here a write is identified by the number of its cluster, `c`.

const STEPS_PER_YIELD = 4096;
/** The most writes that a chain may have at the first attempt. Each further attempt doubles it. */
const FIRST_CHAIN_LIMIT = 4;
/** Returned in place of a cluster when reads require two different writes in the same position. */
const SEVERAL_CLUSTERS = -2;

type ChainOutcome = 'placed' | 'impossible' | 'too-long';

/** A doubly linked list of integers whose removals can be undone in reverse order. */
class UndoableList {
  private readonly next: Int32Array;
  private readonly prev: Int32Array;
  /** A sentinel that joins the two ends. */
  private readonly head: number;

  /** `order` is a permutation of the integers below `size`. */
  constructor(order: Int32Array, size: number) {
    this.head = size;
    this.next = new Int32Array(size + 1);
    this.prev = new Int32Array(size + 1);
    let at = size;
    for (const item of order) {
      this.next[at] = item;
      this.prev[item] = at;
      at = item;
    }
    this.next[at] = size;
    this.prev[size] = at;
  }

  /** The last element, or `NONE`. */
  last(): number {
    return this.before(this.head);
  }

  before(item: number): number {
    const prev = this.prev[item];
    return prev === this.head ? NONE : prev;
  }

  take(item: number): void {
    const [next, prev] = [this.next[item], this.prev[item]];
    this.next[prev] = next;
    this.prev[next] = prev;
  }

  restore(item: number): void {
    this.next[this.prev[item]] = item;
    this.prev[this.next[item]] = item;
  }
}

/**
 * Decides 2-atomicity (every read returns one of the two newest values) for a key whose reads have
 * one source each, by limited backtracking (LBT: Golab, Hurwitz & Li, On the
 * k-atomicity-verification problem, ICDCS 2013).
 *
 * The write order is built backwards. A write may be last if no remaining write began after it took
 * effect. All remaining reads that began after that point must read the preceding write, which is
 * then forced to be placed next. If there are no such reads, the next choice is free and earlier
 * choices become final, because removing a value and its reads never makes a history less atomic.
 * Only the last free choice is ever undone, and its alternatives are explored by iterative
 * doubling.
 *
 * For example, take `write 1, write 2, read 1`, one after another. Write 2 is placed last. The read
 * began after it took effect, which forces write 1 to precede it directly. No reads remain, so this
 * chain of two writes is final.
 *
 * Returns undefined if the budget runs out. Placing one operation costs one step.
 */
export function isTwoAtomic(
  columns: HistoryColumns,
  clusters: ValueClusters,
  budget: { steps: number },
): Generator<CheckProgress, boolean | undefined> {
  return new LimitedBacktracking(columns, clusters, budget).run();
}

class LimitedBacktracking {
  private readonly columns: HistoryColumns;
  private readonly clusters: ValueClusters;
  private readonly budget: { steps: number };
  /** For each write, the rank by which it had taken effect: the first return in its cluster. */
  private readonly effectiveBy: Float64Array;
  /** The cluster and the row of each read. Reads are numbered by their index in `clusters.reads.rows`. */
  private readonly clusterOf: Int32Array;
  private readonly readRow: Int32Array;
  /** The remaining writes, by call and by the time they took effect, and the remaining reads by call. */
  private readonly byCall: UndoableList;
  private readonly byEffect: UndoableList;
  private readonly reads: UndoableList;
  /** The writes that have been ordered, last first. */
  private readonly placed: number[] = [];
  private stepsAtLastYield: number;

  constructor(columns: HistoryColumns, clusters: ValueClusters, budget: { steps: number }) {
    this.columns = columns;
    this.clusters = clusters;
    this.budget = budget;
    this.stepsAtLastYield = budget.steps;

    const { from, order } = computeClusterZones(columns, clusters);
    this.effectiveBy = from;
    const { size, reads } = clusters;
    this.clusterOf = new Int32Array(reads.rows.length);
    for (let c = 0; c < size; c++) this.clusterOf.fill(c, reads.from[c], reads.from[c + 1]);
    this.readRow = reads.rows;

    const readsByCall = Int32Array.from(reads.rows.keys()).sort((a, b) => reads.rows[a] - reads.rows[b]);
    // Clusters are numbered in the call order of their writes.
    this.byCall = new UndoableList(Int32Array.from(clusters.write.keys()), size);
    this.byEffect = new UndoableList(order, size);
    this.reads = new UndoableList(readsByCall, reads.rows.length);
  }

  *run(): Generator<CheckProgress, boolean | undefined> {
    for (;;) {
      yield* this.maybeYield();
      const newest = this.byCall.last();
      if (newest === NONE) return true;
      const isPlaced = yield* this.placeAnyChain(this.candidates(newest));
      if (isPlaced !== true) return isPlaced;
    }
  }

  /**
   * The writes that may come last: the last one called, and those not known to have taken effect by
   * then.
   */
  private candidates(newest: number): number[] {
    const found = [newest];
    for (let c = this.byEffect.last(); c !== NONE; c = this.byEffect.before(c)) {
      if (this.effectiveBy[c] <= this.callOf(newest)) break;
      if (c !== newest) found.push(c);
    }
    return found;
  }

  /**
   * Makes one free choice: places the chain of some candidate. False if none has one, and undefined if the budget runs
   * out. Short chains are tried first, so that a long one that fails does not delay a short one that succeeds.
   */
  private *placeAnyChain(candidates: readonly number[]): Generator<CheckProgress, boolean | undefined> {
    let remaining = candidates;
    for (let limit = FIRST_CHAIN_LIMIT; remaining.length > 0; limit *= 2) {
      const unresolved: number[] = [];
      for (const candidate of remaining) {
        const placedBefore = this.placed.length;
        const outcome = this.placeChain(candidate, limit);
        if (outcome !== 'placed') this.rollBackTo(placedBefore);
        yield* this.maybeYield();

        if (outcome === 'placed') return true;
        if (this.budget.steps < 0) return undefined;
        if (outcome === 'too-long') unresolved.push(candidate);
      }
      remaining = unresolved;
    }
    return false;
  }

  /**
   * Prepends a chain of at most `limit` writes to the order: the candidate, then each write that the reads force to
   * precede it. If that fails, the caller must roll back.
   */
  private placeChain(candidate: number, limit: number): ChainOutcome {
    let next = candidate;
    for (let i = 0; i < limit; i++) {
      if (!this.mayBeLast(next)) return 'impossible';
      this.place(next);
      const forced = this.forcedBy(next);
      if (forced === NONE) return 'placed';
      if (forced === SEVERAL_CLUSTERS) return 'impossible';
      next = forced;
    }
    return 'too-long';
  }

  private *maybeYield(): Generator<CheckProgress, void> {
    if (this.stepsAtLastYield - this.budget.steps < STEPS_PER_YIELD) return;
    this.stepsAtLastYield = this.budget.steps;
    yield { done: this.placed.length, of: this.clusters.size };
  }

  /** True if no other remaining write began after write `c` took effect. */
  private mayBeLast(c: number): boolean {
    const last = this.byCall.last();
    const other = last === c ? this.byCall.before(c) : last;
    return other === NONE || this.callOf(other) < this.effectiveBy[c];
  }

  private place(c: number): void {
    const { from } = this.clusters.reads;
    this.byCall.take(c);
    this.byEffect.take(c);
    for (let read = from[c]; read < from[c + 1]; read++) this.reads.take(read);
    this.budget.steps -= 1 + from[c + 1] - from[c];
    this.placed.push(c);
  }

  /**
   * The cluster of the remaining reads that began after write `c` took effect, `NONE` if there are
   * none, or `SEVERAL_CLUSTERS`.
   */
  private forcedBy(c: number): number {
    let forced = NONE;
    for (let read = this.reads.last(); read !== NONE; read = this.reads.before(read)) {
      if (this.columns.call[this.readRow[read]] < this.effectiveBy[c]) break;
      const cluster = this.clusterOf[read];
      if (forced !== NONE && forced !== cluster) return SEVERAL_CLUSTERS;
      forced = cluster;
    }
    return forced;
  }

  private rollBackTo(placedCount: number): void {
    const { from } = this.clusters.reads;
    while (this.placed.length > placedCount) {
      const c = this.placed.pop() as number;
      for (let read = from[c + 1] - 1; read >= from[c]; read--) this.reads.restore(read);
      this.byEffect.restore(c);
      this.byCall.restore(c);
    }
  }

  /** The rank of a write's call. Ranks start at 1, so the initial state precedes them all. */
  private callOf(c: number): number {
    return c === INITIAL_CLUSTER ? 0 : this.columns.call[this.clusters.write[c]];
  }
}
