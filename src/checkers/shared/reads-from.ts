import { CAS, CAS_MISMATCH, FAIL, type HistoryColumns, OK, READ, UNKNOWN, WRITE } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { DataType } from '../data-types.ts';

/** The source of a read that returned nil from the initial state rather than from a delete. */
export const INITIAL_STATE = -1;
/** The source of a read that returned a value that was never written. */
export const THIN_AIR = -2;
/**
 * The source entry of an operation that read nothing: a write, or an operation that did not take
 * effect.
 */
export const NOT_A_READ = -3;

const NONE = -1;
/** The pivot of a row that has no choice of sources (see `ReadsFromIndex`). */
const NO_CHOICE = -2;

/** Extra constraints on which write of a value a read may have read from. */
export interface ReadsFromRules {
  /**
   * If true, a read cannot read from a write that began after it returned. A model that ignores real
   * time sets it only for a simulated run, whose times are exact.
   */
  readonly realTime: boolean;
  /**
   * If true, a read cannot read from a later write of its own process. This holds in every model
   * that respects program order.
   */
  readonly sessions: boolean;
}

/**
 * The reads-from relation: the write (the source) that each read observed. A successful `cas` reads
 * its expected value and then writes, so it can be both. A `cas` with unknown outcome also has a
 * source, which matters only if another operation read from that `cas`; otherwise it need not have
 * happened.
 */
export interface ReadsFrom {
  /**
   * For each row, the row of its most plausible source, or `INITIAL_STATE`, `THIN_AIR` or
   * `NOT_A_READ`.
   */
  readonly source: Int32Array;
  /** The rows of the reads that have more than one possible source, ascending. */
  readonly ambiguousReads: readonly number[];
  /** The next most plausible source of `row` after `source`, or `THIN_AIR` if there is none. */
  next(row: number, source: number): number;
}

/** Encodes the empty string as nil for string-map keys, which read as "" until they are written. */
export function withEmptyStringAsNil(columns: HistoryColumns, types: readonly DataType[]): HistoryColumns {
  const empty = columns.dictionary.find('');
  if (empty === undefined || !types.some((type) => type.holdsStrings)) return columns;
  const normalize = (codes: Int32Array): Int32Array =>
    codes.map((code, i) => (code === empty && types[columns.key[i]]?.holdsStrings === true ? NO_VALUE : code));
  return { ...columns, value: normalize(columns.value), expected: normalize(columns.expected) };
}

/** True if the row is a write or `cas` that may have taken effect. */
export function isWrite({ effect, status }: HistoryColumns, row: number): boolean {
  const happened = status[row] === OK || status[row] === UNKNOWN;
  return happened && (effect[row] === WRITE || effect[row] === CAS);
}

/**
 * Finds the source of every register read and compare-and-set. Apply `withEmptyStringAsNil` first
 * if there are string maps. Takes linear time if each key's values are unique. For a repeated
 * value, the first candidate is the last write of it that began before the read returned, which is
 * the true source in most systems.
 */
export function computeReadsFrom(columns: HistoryColumns, rules: ReadsFromRules): ReadsFrom {
  return new ReadsFromIndex(columns, rules).find();
}

/** Doubly linked lists of the writes that have the same key and value, in call order. `NONE` ends a list. */
interface WriteLists {
  readonly previous: Int32Array;
  readonly next: Int32Array;
  /**
   * Indexed by a list's first write: the write up to which the current pass over the rows has followed it, or `NONE`.
   */
  readonly cursor: Int32Array;
}

/**
 * If a read has a choice of sources, its pivot is the last write of its value that began before the read returned (or
 * began, for a `cas` with unknown outcome). The candidates are tried backwards from the pivot, then the initial state
 * if the value is nil, then forwards from the pivot. For example, if rows 0, 2, 7 and 9 write the value, and row 5
 * reads it and returns before row 7 begins, the order is 2, 0, 7, 9.
 */
class ReadsFromIndex implements ReadsFrom {
  private readonly columns: HistoryColumns;
  private readonly rules: ReadsFromRules;
  readonly source: Int32Array;
  readonly ambiguousReads: number[] = [];
  private readonly firstWrites: FirstWriteTable;
  /** Allocated on demand, since a history with unique values needs neither this nor `pivots`. */
  private lists: WriteLists | undefined;
  /** For each row, its pivot, `NONE` if all writes of its value began later, or `NO_CHOICE`. */
  private pivots: Int32Array | undefined;

  constructor(columns: HistoryColumns, rules: ReadsFromRules) {
    this.columns = columns;
    this.rules = rules;
    this.source = new Int32Array(columns.count).fill(NOT_A_READ);
    this.firstWrites = new FirstWriteTable(columns);
  }

  find(): ReadsFrom {
    this.indexWrites();
    this.lists?.cursor.fill(NONE);
    this.assignSources();
    return this;
  }

  next(row: number, source: number): number {
    const pivot = this.pivots?.[row] ?? NO_CHOICE;
    if (pivot === NO_CHOICE) return THIN_AIR;
    let candidate = source;
    do candidate = this.nextCandidate(row, pivot, candidate);
    while (candidate >= 0 && !this.canReadFrom(row, candidate));
    return candidate;
  }

  private indexWrites(): void {
    const { firstWrites } = this;
    const { count, effect, status, key, value } = this.columns;
    for (let i = 0; i < count; i++) {
      if (effect[i] === READ || status[i] === FAIL || status[i] === CAS_MISMATCH) continue;
      const first = firstWrites.find(key[i], value[i]);
      if (first === NONE) firstWrites.add(i);
      else this.addDuplicateWrite(first, i);
    }
  }

  private assignSources(): void {
    const { firstWrites, source } = this;
    const { count, effect, status, key, value, expected } = this.columns;
    for (let i = 0; i < count; i++) {
      const hasFailed = status[i] === FAIL || status[i] === CAS_MISMATCH;
      const isUnansweredRead = effect[i] === READ && status[i] === UNKNOWN;
      if (effect[i] === WRITE || hasFailed || isUnansweredRead) continue;

      const code = effect[i] === CAS ? expected[i] : value[i];
      const first = firstWrites.find(key[i], code);
      if (first === NONE) {
        source[i] = code === NO_VALUE ? INITIAL_STATE : THIN_AIR;
        continue;
      }

      // Nil may also come from the initial state, so even one write of it is ambiguous.
      const isWrittenAgain = this.lists !== undefined && this.lists.next[first] !== NONE;
      if (isWrittenAgain || code === NO_VALUE) this.chooseSource(i, first);
      else source[i] = this.canReadFrom(i, first) ? first : THIN_AIR;
    }
  }

  /** The candidate after `source`, whether or not the rules allow it, or `THIN_AIR` after the last. */
  private nextCandidate(row: number, pivot: number, source: number): number {
    const { previous, next } = this.writeLists();
    const isGoingForwards = source >= 0 && source > pivot;
    if (isGoingForwards) return next[source] === NONE ? THIN_AIR : next[source];

    if (source >= 0) {
      if (previous[source] !== NONE) return previous[source];
      if (this.valueReadBy(row) === NO_VALUE) return INITIAL_STATE;
    }

    const afterPivot =
      pivot === NONE ? this.firstWrites.find(this.columns.key[row], this.valueReadBy(row)) : next[pivot];
    return afterPivot === NONE ? THIN_AIR : afterPivot;
  }

  /**
   * Picks the most plausible of several candidate sources, and marks the read ambiguous if another
   * is possible. `first` is the first write of the value.
   */
  private chooseSource(row: number, first: number): void {
    const pivot = this.findPivot(row, first);
    this.pivots ??= new Int32Array(this.columns.count).fill(NO_CHOICE);
    this.pivots[row] = pivot;

    let candidate = pivot;
    if (pivot === NONE) candidate = this.valueReadBy(row) === NO_VALUE ? INITIAL_STATE : first;
    const isAllowed = candidate === INITIAL_STATE || this.canReadFrom(row, candidate);
    const source = isAllowed ? candidate : this.next(row, candidate);
    this.source[row] = source;
    if (source !== THIN_AIR && this.next(row, source) !== THIN_AIR) this.ambiguousReads.push(row);
  }

  private findPivot(row: number, first: number): number {
    const { call, ret, status } = this.columns;
    const { next, cursor } = this.writeLists();
    // Rows are in call order, so the scan resumes where the previous read stopped. Only writes
    // concurrent with this read are scanned again.
    let write = cursor[first] === NONE ? first : cursor[first];
    let pivot = NONE;
    for (; write !== NONE && write < row; write = next[write]) pivot = write;
    if (pivot !== NONE) cursor[first] = pivot;

    // An operation that never returned most likely took effect soon after its call.
    const until = status[row] === UNKNOWN ? call[row] : ret[row];
    for (; write !== NONE && call[write] < until; write = next[write]) pivot = write;
    return pivot;
  }

  private canReadFrom(row: number, write: number): boolean {
    if (write === row) return false;
    const { call, ret, status, process } = this.columns;
    if (this.rules.realTime && call[write] > ret[row]) return false;
    const breaksProgramOrder =
      this.rules.sessions && write > row && status[row] === OK && process[row] === process[write];
    return !breaksProgramOrder;
  }

  private writeLists(): WriteLists {
    const { count } = this.columns;
    this.lists ??= {
      previous: new Int32Array(count).fill(NONE),
      next: new Int32Array(count).fill(NONE),
      cursor: new Int32Array(count).fill(NONE),
    };
    return this.lists;
  }

  private addDuplicateWrite(first: number, row: number): void {
    const { previous, next, cursor } = this.writeLists();
    const newest = cursor[first] === NONE ? first : cursor[first];
    previous[row] = newest;
    next[newest] = row;
    cursor[first] = row;
  }

  /** The result of a read, or the expected value of a `cas`. */
  private valueReadBy(row: number): number {
    const { effect, value, expected } = this.columns;
    return effect[row] === CAS ? expected[row] : value[row];
  }
}

/**
 * Maps each key and value to its first write. `direct` is indexed by small value codes and serves the first key to use
 * a value; other pairs are hashed into `table`, with open addressing. Most histories number their values consecutively,
 * so direct indexing has good cache locality. An entry of either array is a row + 1, or 0 if empty.
 */
class FirstWriteTable {
  private readonly columns: HistoryColumns;
  private readonly direct: Int32Array;
  private readonly table: Int32Array;
  private readonly mask: number;

  constructor(columns: HistoryColumns) {
    this.columns = columns;
    let size = 16;
    while (size < columns.count * 2) size *= 2;
    this.table = new Int32Array(size);
    this.mask = size - 1;
    this.direct = new Int32Array(4 * columns.count + 1024);
  }

  /** Returns the write's row, or `NONE`. */
  find(key: number, value: number): number {
    if (value < this.direct.length) {
      const row = this.direct[value] - 1;
      if (row < 0) return NONE;
      if (this.columns.key[row] === key) return row;
    }
    return this.table[this.slot(key, value)] - 1;
  }

  add(row: number): void {
    const { key, value } = this.columns;
    const code = value[row];
    if (code < this.direct.length && this.direct[code] === 0) this.direct[code] = row + 1;
    else this.table[this.slot(key[row], code)] = row + 1;
  }

  /** The index in `table` that holds the pair, or else the empty one where it belongs. */
  private slot(key: number, value: number): number {
    const { table, mask, columns } = this;
    let at = (Math.imul(Math.imul(value, 0x9e3779b1) ^ Math.imul(key, 0x85ebca6b), 0x27d4eb2f) >>> 5) & mask;
    for (;;) {
      const row = table[at] - 1;
      if (row < 0 || (columns.value[row] === value && columns.key[row] === key)) return at;
      at = (at + 1) & mask;
    }
  }
}

/**
 * Enumerates assignments of sources to the ambiguous reads in `rows`, most plausible first, reusing
 * one array.
 *
 * The caller passes to `next` the rows that refute the last assignment, or nothing to refute only
 * that exact assignment. The search jumps back to the last ambiguous read among those rows
 * (conflict-directed backjumping, Prosser 1993), which skips only assignments that the same rows
 * refute. It ends when all assignments are refuted or the budget is negative. Each change of a
 * source costs one step.
 *
 * A read's depth is its index in `rows`. For example, if the reads at depths 0 and 2 of four refute an assignment, the
 * search resets read 3 and tries the next source of read 2. If those two refute all of its sources, it jumps to read 0.
 */
export function* enumerateReadsFrom(
  relation: ReadsFrom,
  budget: { steps: number },
  rows: readonly number[] = relation.ambiguousReads,
): Generator<Int32Array, void, readonly number[] | undefined> {
  const source = relation.source.slice();
  const depth = new Map(rows.map((row, at) => [row, at]));
  /**
   * For each ambiguous read, the depths of the other reads that helped refute the sources tried so
   * far.
   */
  const conflictSets: Set<number>[] = rows.map(() => new Set());
  for (;;) {
    const refuted = yield source;
    let culprits = new Set<number>();
    for (const row of refuted ?? rows) {
      const at = depth.get(row);
      if (at !== undefined) culprits.add(at);
    }

    // Jump back until a culprit has a source left to try.
    for (;;) {
      if (culprits.size === 0) return;
      let deepest = -1;
      for (const at of culprits) deepest = Math.max(deepest, at);

      // Deeper reads were not part of the conflict, so reset them.
      for (let at = deepest + 1; at < rows.length; at++) {
        source[rows[at]] = relation.source[rows[at]];
        conflictSets[at]?.clear();
      }

      const conflictSet = conflictSets[deepest];
      culprits.delete(deepest);
      for (const at of culprits) conflictSet.add(at);

      if (--budget.steps < 0) return;
      const row = rows[deepest];
      source[row] = relation.next(row, source[row]);
      if (source[row] !== THIN_AIR) break;
      culprits = new Set(conflictSet);
    }
  }
}

/** The sessions of a history, one for each process. Rows are already in program order. */
export interface SessionOrder {
  /** For each row, the index of its process, numbered from 0 in order of first appearance. */
  readonly sessionOf: Int32Array;
  readonly count: number;
}

export function computeSessionOrder({ count, process }: HistoryColumns): SessionOrder {
  const sessionOf = new Int32Array(count);
  // Process codes are almost always small, so an array handles them and the map is a fallback.
  const index = new Map<number, number>();
  const direct = new Int32Array(4096);
  let sessions = 0;
  for (let i = 0; i < count; i++) {
    const code = process[i];
    let session = code < direct.length ? direct[code] - 1 : (index.get(code) ?? NONE);
    if (session === NONE) {
      session = sessions++;
      if (code < direct.length) direct[code] = session + 1;
      else index.set(code, session);
    }
    sessionOf[i] = session;
  }
  return { sessionOf, count: sessions };
}

/**
 * True for a register update that may have taken effect. A `cas` that did not fail counts as a
 * write of its new value.
 */
export function mayHaveWritten({ effect, status }: HistoryColumns, row: number): boolean {
  return effect[row] !== READ && status[row] !== FAIL && status[row] !== CAS_MISMATCH;
}
