import { partitionPoint } from '../../core/order.ts';
import { CAS, CAS_MISMATCH, FAIL } from '../../history/columns.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { isWrite } from '../shared/reads-from.ts';
import { groupRows, type RowGroups } from '../shared/rows.ts';
import { isSuccessfulRead, type SessionIndex } from './session-index.ts';

const NONE = -1;
/** The size limit of the optional per-key clocks, which only speed up the check. */
const MAX_PER_KEY_ENTRIES = 1 << 25;

/**
 * The causal past of each write under writes-follow-reads: everything its process had read before
 * it, transitively. A past contains a prefix of each process's reads, so it is stored as a vector
 * clock of rows. Clocks are computed in an order in which each write precedes its readers, as far
 * as such an order exists.
 */
export class WriteDependencies {
  readonly width: number;
  /**
   * Reads grouped by cell, a (key, process) pair. For locality, key k's cells are numbered from
   * `cellsOfKey[k]` up to `cellsOfKey[k + 1]`.
   */
  readonly cells: RowGroups;
  readonly cellsOfKey: Int32Array;
  /** For each write, each process's first read of it. */
  readonly firstReads: RowGroups;
  private readonly observations: SessionIndex;
  private readonly source: Int32Array;
  private readonly cellOf: Int32Array;
  /** For each write that was read, the index of its vector clock. */
  private readonly writeAt: Int32Array;
  /**
   * For each read, the index of a clock that merges the pasts of all writes of that key that its
   * process has read so far.
   */
  private readonly readAt: Int32Array;
  private readonly vectors: Int32Array;
  /**
   * For each process: the vector clock of its next write and, in the next field, the last of its
   * own reads on which any write that it has read depends.
   */
  private readonly processClocks: Int32Array;
  private readonly ownReadBound: Int32Array;
  /**
   * For each key, the merged pasts of all its writes read so far. Undefined if this would be too
   * large.
   */
  private readonly keyClocks: Int32Array | undefined;
  private readonly cursor: Int32Array;
  private readonly processed: Uint8Array;
  /**
   * Linked lists of the processes waiting for each write: the head per write, and the next pointer
   * per process.
   */
  private readonly waiting: Int32Array;
  private readonly nextWaiting: Int32Array;

  constructor(observations: SessionIndex, source: Int32Array) {
    const { columns, sessions, rows } = observations;
    this.observations = observations;
    this.source = source;
    this.width = sessions.count;
    const { cellOf, cellsOfKey } = cellsByKey(observations, (row) => this.readsFromWrite(row));
    this.cellOf = cellOf;
    this.cellsOfKey = cellsOfKey;
    this.cells = groupRows(cellOf, cellsOfKey[columns.keys.length]);
    this.firstReads = firstReads(observations, source);
    this.writeAt = new Int32Array(columns.count).fill(NONE);
    this.readAt = new Int32Array(columns.count).fill(NONE);
    let clockCount = 0;
    for (let i = 0; i < columns.count; i++) {
      if (this.readsFromWrite(i)) this.readAt[i] = clockCount++;
      if (this.firstReads.from[i] !== this.firstReads.from[i + 1]) this.writeAt[i] = clockCount++;
    }
    this.vectors = new Int32Array(clockCount * this.width).fill(NONE);
    this.processClocks = new Int32Array(this.width * this.width).fill(NONE);
    const keyClockEntries = columns.keys.length * this.width;
    if (keyClockEntries <= MAX_PER_KEY_ENTRIES) this.keyClocks = new Int32Array(keyClockEntries).fill(NONE);
    this.ownReadBound = new Int32Array(this.width).fill(NONE);
    this.cursor = rows.from.slice(0, this.width);
    this.processed = new Uint8Array(columns.count);
    this.waiting = new Int32Array(columns.count).fill(NONE);
    this.nextWaiting = new Int32Array(this.width).fill(NONE);
  }

  /** True if the row is a successful read whose source is a write, not the initial state. */
  readsFromWrite(row: number): boolean {
    return this.source[row] >= 0 && isSuccessfulRead(this.observations.columns, row);
  }

  /**
   * Processes rows in call order, deferring a read until its source has been processed. Calls
   * `visit` on each read once its past is known, and returns the first defined result.
   */
  run<T>(visit: (row: number) => T | undefined): T | undefined {
    const { columns, sessions, rows } = this.observations;
    const ready: number[] = [];
    for (let row = 0; row < columns.count; row++) {
      const rowProcess = sessions.sessionOf[row];
      // Skip the row if its process is blocked at an earlier one.
      if (rows.rows[this.cursor[rowProcess]] !== row) continue;
      for (let process: number | undefined = rowProcess; process !== undefined; process = ready.pop()) {
        const result = this.advance(process, row, ready, visit);
        if (result !== undefined) return result;
      }
    }
    return undefined;
  }

  /** The read at which a dependency cycle blocks the process, or -1 if the process finished. */
  blockedRead(process: number): number {
    const { rows } = this.observations;
    const at = this.cursor[process];
    return at < rows.from[process + 1] ? rows.rows[at] : NONE;
  }

  private advance<T>(
    process: number,
    limit: number,
    ready: number[],
    visit: (row: number) => T | undefined,
  ): T | undefined {
    const { rows, columns } = this.observations;
    const end = rows.from[process + 1];
    for (; this.cursor[process] < end; this.cursor[process] = this.cursor[process] + 1) {
      const row = rows.rows[this.cursor[process]];
      if (row > limit) return undefined;
      if (columns.status[row] === FAIL || columns.status[row] === CAS_MISMATCH) continue;
      if (isSuccessfulRead(columns, row)) {
        const write = this.source[row];
        if (write >= 0 && this.processed[write] === 0) {
          this.nextWaiting[process] = this.waiting[write];
          this.waiting[write] = process;
          return undefined;
        }
        const result = visit(row);
        if (result !== undefined) return result;
        if (write >= 0) this.applyRead(process, row, write);
      }
      if (isWrite(columns, row)) this.applyWrite(process, row, ready);
    }
    return undefined;
  }

  /** Adds a read's source, and that source's past, to the past of the process's later writes. */
  private applyRead(process: number, row: number, write: number): void {
    const { vectors, processClocks, width } = this;
    // Each clock is `width` entries of a flat array, and is known by the index of its first entry.
    const processClock = process * width;
    const writeClock = this.writeAt[write] * width;
    const readClock = this.readAt[row] * width;
    const before = this.previousRead(row);
    const previousReadClock = before === NONE ? NONE : this.readAt[before] * width;
    const { keyClocks } = this;
    const keyClock = this.observations.columns.key[row] * width;
    for (let x = 0; x < width; x++) {
      const entry = vectors[writeClock + x];
      if (entry > processClocks[processClock + x]) processClocks[processClock + x] = entry;
      const known = previousReadClock === NONE ? NONE : vectors[previousReadClock + x];
      vectors[readClock + x] = entry > known ? entry : known;
      if (keyClocks !== undefined && entry > keyClocks[keyClock + x]) keyClocks[keyClock + x] = entry;
    }
    this.ownReadBound[process] = Math.max(this.ownReadBound[process], vectors[writeClock + process]);
    processClocks[processClock + process] = row;
  }

  private applyWrite(process: number, row: number, ready: number[]): void {
    const { vectors, processClocks, width } = this;
    this.processed[row] = 1;
    const clockIndex = this.writeAt[row];
    if (clockIndex === NONE) return;
    for (let x = 0; x < width; x++) vectors[clockIndex * width + x] = processClocks[process * width + x];
    for (let other = this.waiting[row]; other !== NONE; other = this.nextWaiting[other]) ready.push(other);
  }

  /** The last read in a (key, process) cell at or before `row`, or -1. */
  lastUpTo(cell: number, row: number): number {
    const { from, rows } = this.cells;
    const end = partitionPoint(from[cell], from[cell + 1], (i) => rows[i] <= row);
    return end > from[cell] ? rows[end - 1] : NONE;
  }

  /**
   * True if, up to and including `read`, its process has read a version of that key that depends on
   * `write`.
   */
  overwrittenAt(read: number, write: number): boolean {
    return this.clockIncludes(this.vectors, this.readAt[read] * this.width, write);
  }

  /**
   * A fast filter: false means that no version of `key` read so far depends on `write`. True is
   * inconclusive.
   */
  mayBeOverwritten(key: number, write: number): boolean {
    return this.keyClocks === undefined || this.clockIncludes(this.keyClocks, key * this.width, write);
  }

  /** True if `older` is in the past of `write`, which must have been read. */
  dependsOn(write: number, older: number): boolean {
    return this.clockIncludes(this.vectors, this.writeAt[write] * this.width, older);
  }

  /**
   * The last read of `otherProcess` that the writes read so far by `process` depend on. A process's
   * own reads count only through such a write.
   */
  bound(process: number, otherProcess: number): number {
    return process === otherProcess
      ? this.ownReadBound[process]
      : this.processClocks[process * this.width + otherProcess];
  }

  /** The previous read of the same key by the same process, or -1. */
  previousRead(read: number): number {
    return this.lastUpTo(this.cellOf[read], read - 1);
  }

  /** True if the process has read a write that depends on `write`. */
  isKnown(process: number, write: number): boolean {
    const { sessionOf } = this.observations.sessions;
    const { from, rows } = this.firstReads;
    for (let at = from[write]; at < from[write + 1]; at++) {
      const row = rows[at];
      if (row <= this.bound(process, sessionOf[row])) return true;
    }
    return false;
  }

  private clockIncludes(vectors: Int32Array, clockStart: number, write: number): boolean {
    const { sessionOf } = this.observations.sessions;
    const { from, rows } = this.firstReads;
    for (let at = from[write]; at < from[write + 1]; at++) {
      const row = rows[at];
      if (row <= vectors[clockStart + sessionOf[row]]) return true;
    }
    return false;
  }
}

/** Numbers the (key, reading process) pairs so that each key's pairs are consecutive. */
function cellsByKey(
  { columns, sessions }: SessionIndex,
  reads: (row: number) => boolean,
): { readonly cellOf: Int32Array; readonly cellsOfKey: Int32Array } {
  const cellOf = new Int32Array(columns.count).fill(NONE);
  const pairs = new PairInterner();
  const keyOf: number[] = [];
  for (let i = 0; i < columns.count; i++) {
    if (!reads(i)) continue;
    const cell = pairs.add(sessions.sessionOf[i], columns.key[i]);
    if (cell === keyOf.length) keyOf.push(columns.key[i]);
    cellOf[i] = cell;
  }
  const { from, rows } = groupRows(Int32Array.from(keyOf), columns.keys.length);
  const renumbered = new Int32Array(rows.length);
  for (let at = 0; at < rows.length; at++) renumbered[rows[at]] = at;
  for (let i = 0; i < columns.count; i++) if (cellOf[i] !== NONE) cellOf[i] = renumbered[cellOf[i]];
  return { cellOf, cellsOfKey: from };
}

/** For each write, finds each process's first read of it. */
function firstReads({ columns, rows, sessions }: SessionIndex, source: Int32Array): RowGroups {
  const first = new Int32Array(columns.count).fill(NONE);
  const reader = new Int32Array(columns.count).fill(NONE);
  for (let process = 0; process < sessions.count; process++) {
    for (let at = rows.from[process]; at < rows.from[process + 1]; at++) {
      const row = rows.rows[at];
      const write = source[row];
      if (write < 0 || !isSuccessfulRead(columns, row) || reader[write] === process) continue;
      reader[write] = process;
      first[row] = write;
    }
  }
  return groupRows(first, columns.count);
}

/**
 * Searches breadth-first from the `starts` writes back through the reads that they depend on,
 * visiting each read once. Returns the rows of a shortest path from a target read to one of those
 * writes.
 */
export function findDependencyPath(
  { columns, rows, sessions }: SessionIndex,
  source: Int32Array,
  starts: readonly number[],
  isTarget: (read: number) => boolean,
): readonly number[] | undefined {
  const positionOf = new Int32Array(columns.count);
  rows.rows.forEach((row, at) => {
    positionOf[row] = at;
  });
  const done = rows.from.slice(0, sessions.count);
  const steps: { readonly row: number; readonly parent: number }[] = starts.map((row) => ({ row, parent: NONE }));
  for (let next = 0; next < steps.length; next++) {
    const write = (steps[next] as { row: number }).row;
    const process = sessions.sessionOf[write];
    // A compare-and-set depends on its own read.
    const until = positionOf[write] + (columns.effect[write] === CAS ? 1 : 0);
    for (let at = done[process]; at < until; at++) {
      const read = rows.rows[at];
      if (!isSuccessfulRead(columns, read)) continue;
      if (isTarget(read)) {
        const path = [read];
        for (let i = next; i !== NONE; i = (steps[i] as { parent: number }).parent)
          path.push((steps[i] as { row: number }).row);
        return path;
      }
      if (source[read] < 0) continue;
      // Both the read and its source go on the path.
      steps.push({ row: read, parent: next }, { row: source[read], parent: steps.length });
    }
    done[process] = Math.max(done[process], until);
  }
  return undefined;
}
