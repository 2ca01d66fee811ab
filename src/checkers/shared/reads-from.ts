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
const UNSET = -2;

/** Extra constraints on which write of a value a read may have read from. */
export interface ReadsFromRules {
  /**
   * If true, a read cannot read from a write that began after it returned. Must be false for models
   * that ignore real time.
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

class ReadsFromIndex implements ReadsFrom {
  private readonly columns: HistoryColumns;
  private readonly rules: ReadsFromRules;
  readonly source: Int32Array;
  readonly ambiguousReads: number[] = [];
  /**
   * The first write (row + 1) of each key and value. `direct` is indexed by small value codes and
   * serves the first key to use a value; other pairs are hashed into `table`. Most histories number
   * their values consecutively, so direct indexing has good cache locality.
   */
  private readonly direct: Int32Array;
  private readonly table: Int32Array;
  private readonly mask: number;
  /** Links the writes of the same key and value in call order. Allocated at the first duplicate. */
  private previousWrite: Int32Array | undefined;
  private nextWrite: Int32Array | undefined;
  /**
   * Indexed by a value's first write: its last write so far while indexing, then its last write
   * before the current read.
   */
  private last: Int32Array | undefined;
  /**
   * For each read with several candidate sources, the last one that began before the read returned,
   * or NONE.
   */
  private start: Int32Array | undefined;

  constructor(columns: HistoryColumns, rules: ReadsFromRules) {
    this.columns = columns;
    this.rules = rules;
    this.source = new Int32Array(columns.count).fill(NOT_A_READ);
    let size = 16;
    while (size < columns.count * 2) size *= 2;
    this.table = new Int32Array(size);
    this.mask = size - 1;
    this.direct = new Int32Array(4 * columns.count + 1024);
  }

  find(): ReadsFrom {
    const { columns, source } = this;
    const { count, effect, status, key, value, expected } = columns;
    for (let i = 0; i < count; i++) {
      if (effect[i] === READ || status[i] === FAIL || status[i] === CAS_MISMATCH) continue;
      const first = this.firstWrite(key[i], value[i]);
      if (first === NONE) this.addFirstWrite(i);
      else this.addDuplicateWrite(first, i);
    }

    this.last?.fill(NONE);
    for (let i = 0; i < count; i++) {
      const hasFailed = status[i] === FAIL || status[i] === CAS_MISMATCH;
      const isUnansweredRead = effect[i] === READ && status[i] === UNKNOWN;
      if (effect[i] === WRITE || hasFailed || isUnansweredRead) continue;

      const code = effect[i] === CAS ? expected[i] : value[i];
      const first = this.firstWrite(key[i], code);
      if (first === NONE) {
        source[i] = code === NO_VALUE ? INITIAL_STATE : THIN_AIR;
        continue;
      }

      // Nil may also come from the initial state, so even one write of it is ambiguous.
      const isWrittenAgain = this.nextWrite !== undefined && this.nextWrite[first] !== NONE;
      if (isWrittenAgain || code === NO_VALUE) this.chooseSource(i, first);
      else source[i] = this.canReadFrom(i, first) ? first : THIN_AIR;
    }
    return this;
  }

  next(row: number, source: number): number {
    const start = this.start?.[row];
    if (start === undefined || start === UNSET) return THIN_AIR;
    let at = source;
    do at = this.nextCandidate(row, start, at);
    while (at >= 0 && !this.canReadFrom(row, at));
    return at;
  }

  /**
   * The next write that the read may have observed. Tries writes backwards from `start`, then the
   * initial state, then forwards from `start`.
   */
  private nextCandidate(row: number, start: number, source: number): number {
    const after = this.nextWrite as Int32Array;
    if (source >= 0 && source > start) return after[source] === NONE ? THIN_AIR : after[source];
    if (source >= 0) {
      const older = (this.previousWrite as Int32Array)[source];
      if (older !== NONE) return older;
      if (this.valueReadBy(row) === NO_VALUE) return INITIAL_STATE;
    }
    const newer = start === NONE ? this.firstCandidate(row) : after[start];
    return newer === NONE ? THIN_AIR : newer;
  }

  /**
   * Picks the most plausible of several candidate sources, and marks the read ambiguous if another
   * is possible.
   */
  private chooseSource(row: number, first: number): void {
    const { call, ret, status } = this.columns;
    this.allocateChains();
    const after = this.nextWrite as Int32Array;
    const last = this.last as Int32Array;
    // Rows are in call order, so the scan resumes where the previous read stopped. Only writes
    // concurrent with this read are scanned again.
    let at = last[first] === NONE ? first : last[first];
    let start = NONE;
    for (; at !== NONE && at < row; at = after[at]) start = at;
    if (start !== NONE) last[first] = start;
    // An operation that never returned most likely took effect soon after its call.
    const until = status[row] === UNKNOWN ? call[row] : ret[row];
    for (; at !== NONE && call[at] < until; at = after[at]) start = at;
    this.start ??= new Int32Array(this.columns.count).fill(UNSET);
    this.start[row] = start;
    let begin = start;
    if (start === NONE) begin = this.valueReadBy(row) === NO_VALUE ? INITIAL_STATE : first;
    const found = begin === INITIAL_STATE || this.canReadFrom(row, begin) ? begin : this.next(row, begin);
    this.source[row] = found;
    if (found === THIN_AIR || this.next(row, found) === THIN_AIR) return;
    this.ambiguousReads.push(row);
  }

  private canReadFrom(row: number, write: number): boolean {
    if (write === row) return false;
    const { call, ret, status, process } = this.columns;
    if (this.rules.realTime && call[write] > ret[row]) return false;
    return !(this.rules.sessions && write > row && status[row] === OK && process[row] === process[write]);
  }

  private allocateChains(): void {
    if (this.nextWrite !== undefined) return;
    this.previousWrite = new Int32Array(this.columns.count).fill(NONE);
    this.nextWrite = new Int32Array(this.columns.count).fill(NONE);
    this.last = new Int32Array(this.columns.count).fill(NONE);
  }

  private addDuplicateWrite(first: number, row: number): void {
    this.allocateChains();
    const last = this.last as Int32Array;
    const newest = last[first] === NONE ? first : last[first];
    (this.previousWrite as Int32Array)[row] = newest;
    (this.nextWrite as Int32Array)[newest] = row;
    last[first] = row;
  }

  /** The result of a read, or the expected value of a `cas`. */
  private valueReadBy(row: number): number {
    const { effect, value, expected } = this.columns;
    return effect[row] === CAS ? expected[row] : value[row];
  }

  private firstCandidate(row: number): number {
    return this.firstWrite(this.columns.key[row], this.valueReadBy(row));
  }

  private firstWrite(key: number, value: number): number {
    if (value < this.direct.length) {
      const row = this.direct[value] - 1;
      if (row < 0) return NONE;
      if (this.columns.key[row] === key) return row;
    }
    return this.table[this.slot(key, value)] - 1;
  }

  private addFirstWrite(row: number): void {
    const { key, value } = this.columns;
    const code = value[row];
    if (code < this.direct.length && this.direct[code] === 0) this.direct[code] = row + 1;
    else this.table[this.slot(key[row], code)] = row + 1;
  }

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
