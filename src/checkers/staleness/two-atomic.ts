import type { HistoryColumns } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import type { ValueClusters } from './group-reads-by-write.ts';
import { computeClusterZones } from './value-intervals.ts';

const NONE = -1;

/** A doubly linked list of integers whose removals can be undone in reverse order. */
class UndoableList {
  private readonly next: Int32Array;
  private readonly prev: Int32Array;
  private readonly head: number;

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

  /** The last element, or -1. */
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
  private readonly effectiveBy: Float64Array;
  private readonly clusterOf: Int32Array;
  private readonly readRow: Int32Array;
  /**
   * The remaining writes, by call and by the time they took effect, and the remaining reads by call
   * (as indices into `clusters.reads`).
   */
  private readonly byCall: UndoableList;
  private readonly byEffect: UndoableList;
  private readonly reads: UndoableList;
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
    const inOrder = Int32Array.from({ length: reads.rows.length }, (_, i) => i).sort(
      (a, b) => reads.rows[a] - reads.rows[b],
    );
    this.byCall = new UndoableList(
      Int32Array.from({ length: size }, (_, c) => c),
      size,
    );
    this.byEffect = new UndoableList(order, size);
    this.reads = new UndoableList(inOrder, reads.rows.length);
  }

  *run(): Generator<CheckProgress, boolean | undefined> {
    for (;;) {
      yield* this.maybeYield();
      const newest = this.byCall.last();
      if (newest === NONE) return true;
      const epoch = yield* this.epoch(this.candidates(newest));
      if (epoch !== true) return epoch;
    }
  }

  /**
   * The writes that may come last: the last one called, and those not known to have taken effect by
   * then.
   */
  private candidates(newest: number): number[] {
    const found = [newest];
    for (
      let c = this.byEffect.last();
      c !== NONE && this.effectiveBy[c] > this.callOf(newest);
      c = this.byEffect.before(c)
    )
      if (c !== newest) found.push(c);
    return found;
  }

  private *epoch(candidates: readonly number[]): Generator<CheckProgress, boolean | undefined> {
    let remaining = candidates;
    for (let limit = 4; remaining.length > 0; limit *= 2) {
      const unresolved: number[] = [];
      for (const candidate of remaining) {
        const result = this.placeChain(candidate, limit);
        yield* this.maybeYield();
        if (result === true) return true;
        if (this.budget.steps < 0) return undefined;
        if (result === undefined) unresolved.push(candidate);
      }
      remaining = unresolved;
    }
    return false;
  }

  /**
   * Prepends a write to the order, then each write that the reads force to precede it. Rolls back
   * if more than `limit` writes are needed or the forced writes conflict.
   */
  private placeChain(candidate: number, limit: number): boolean | undefined {
    const mark = this.placed.length;
    let next = candidate;
    for (let i = 0; i < limit; i++) {
      if (!this.mayBeLast(next)) return this.rollBack(mark);
      this.place(next);
      const forced = this.forcedBy(next);
      if (forced === NONE) return true;
      if (forced < 0) return this.rollBack(mark);
      next = forced;
    }
    this.rollBack(mark);
    return undefined;
  }

  /** Yields progress every few thousand steps. */
  private *maybeYield(): Generator<CheckProgress, void> {
    if (this.stepsAtLastYield - this.budget.steps < 4096) return;
    this.stepsAtLastYield = this.budget.steps;
    yield { done: this.placed.length, of: this.clusters.size };
  }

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
   * The cluster of the remaining reads that began after write `c` took effect: -1 if there are
   * none, -2 if they span several clusters.
   */
  private forcedBy(c: number): number {
    let forced = NONE;
    for (let read = this.reads.last(); read !== NONE; read = this.reads.before(read)) {
      if (this.columns.call[this.readRow[read]] < this.effectiveBy[c]) break;
      const cluster = this.clusterOf[read];
      if (forced !== NONE && forced !== cluster) return -2;
      forced = cluster;
    }
    return forced;
  }

  private rollBack(mark: number): false {
    const { from } = this.clusters.reads;
    while (this.placed.length > mark) {
      const c = this.placed.pop() as number;
      for (let read = from[c + 1] - 1; read >= from[c]; read--) this.reads.restore(read);
      this.byEffect.restore(c);
      this.byCall.restore(c);
    }
    return false;
  }

  private callOf(c: number): number {
    const row = this.clusters.write[c];
    return row < 0 ? 0 : this.columns.call[row];
  }
}
