import { partitionPoint } from '../../core/order.ts';
import { CAS, CAS_MISMATCH, FAIL } from '../../history/columns.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { isWrite } from '../shared/reads-from.ts';
import { groupRows, type RowGroups } from '../shared/rows.ts';
import { isSuccessfulRead, type SessionIndex } from './session-index.ts';

// The dependencies for checking writes-follow-reads: a process that has read a write must not then read a version of a
// key that is older than one on which that write depends, or than the write itself. A version is a write to the key. It
// is newer than the versions on which it depends, and is said to *overwrite* them.
//
// A write depends on the reads that its process made before it, on their sources (the writes that they read), and so on
// transitively. All that is its past. A past contains a prefix of each process's reads, so it is stored as a vector
// clock: entry p is the row of the last read of process p in the past, or `NONE`.
//
//   row 0, process 0: write x 1
//   row 1, process 1: read x 1
//   row 2, process 1: write y 2     clock [NONE, 1]
//
// A write is in a past if some read of it is. Here row 2 depends on row 0, through row 1. Reads of the initial state
// observe no write, and are left out.
//
// `source` gives the write that each read saw, and is negative if there is none. `RowGroups` lists rows by group: those
// of group g are `rows[from[g]]` up to `rows[from[g + 1]]`. writes-follow-reads.ts calls `run` once, makes its queries
// from `visit`, and then looks for a `blockedRead`. `applyRead` and `applyWrite` are the two places in which clocks
// change.
//
// When process p reads key k from write u, the check asks whether p should have seen an overwrite of u:
//
// 1. Could it? Two filters rule out most reads: `mayBeOverwritten` (from `keyClocks`) and `hasReadDependentOf`.
// 2. Has p read one itself? `hasSeenOverwrite` (from `clockOfRead`) answers for p's `previousRead` of k.
// 3. Does a write that p has read depend on a read of one? For each reader of k, `lastRequiredRead` (from
//    `processClocks` and `ownReadBound`) bounds the reads that count, `lastUpTo` finds the last of them on k, and
//    `hasSeenOverwrite` answers for it. One query is enough, since a read's clock covers the earlier reads in its cell.
//
// A read of the initial state skips 1 and 2, and any read found in 3 makes it a violation. `clockOfWrite` carries a
// past from a writer to its readers. `dependsOn` is used to report a violation once it is found.

const NONE = -1;
/** The size limit of the optional per-key clocks, which only speed up the check. */
const MAX_PER_KEY_ENTRIES = 1 << 25;

/**
 * Computes the pasts during `run`, in an order in which each write precedes its readers, as far as such an order
 * exists. The queries answer for the rows processed so far, which exclude the read being visited.
 */
export class WriteDependencies {
  /** The number of processes, and so of entries in a clock. */
  private readonly width: number;
  /**
   * Reads grouped by cell, a (key, process) pair. For locality, key k's cells are numbered from
   * `cellsOfKey[k]` up to `cellsOfKey[k + 1]`.
   */
  readonly cells: RowGroups;
  readonly cellsOfKey: Int32Array;
  /** For each write, each process's first read of it. */
  private readonly firstReads: RowGroups;
  private readonly index: SessionIndex;
  private readonly source: Int32Array;
  private readonly cellOf: Int32Array;

  /** For each write that was read, the index of its vector clock. */
  private readonly clockOfWrite: Int32Array;
  /**
   * For each read, the index of a clock that merges the pasts of all writes of that key that its
   * process has read so far.
   */
  private readonly clockOfRead: Int32Array;
  /** The clocks to which those two arrays refer, one after another. */
  private readonly rowClocks: Int32Array;
  /** For each process, the clock of its next write. */
  private readonly processClocks: Int32Array;
  /**
   * For each process, the last of its own reads on which a write that it has read depends. Its own entry in
   * `processClocks` covers all its reads, which would demand too much: `read x 1, read x nil` alone violates monotonic
   * reads, but not this guarantee.
   */
  private readonly ownReadBound: Int32Array;
  /**
   * For each key, the merged pasts of all its writes read so far. Undefined if this would be too
   * large.
   */
  private readonly keyClocks: Int32Array | undefined;

  /** For each process, the index in `byProcess.rows` of its next row. */
  private readonly cursor: Int32Array;
  /** For each write, 1 once it has been processed. */
  private readonly processed: Uint8Array;
  /**
   * Linked lists of the processes waiting for each write: the head per write, and the next pointer
   * per process.
   */
  private readonly waiting: Int32Array;
  private readonly nextWaiting: Int32Array;

  constructor(index: SessionIndex, source: Int32Array) {
    const { columns, sessions, byProcess } = index;
    this.index = index;
    this.source = source;
    this.width = sessions.count;
    const { cellOf, cellsOfKey } = cellsByKey(index, (row) => this.readsFromWrite(row));
    this.cellOf = cellOf;
    this.cellsOfKey = cellsOfKey;
    this.cells = groupRows(cellOf, cellsOfKey[columns.keys.length]);
    this.firstReads = firstReads(index, source);

    this.clockOfWrite = new Int32Array(columns.count).fill(NONE);
    this.clockOfRead = new Int32Array(columns.count).fill(NONE);
    let clockCount = 0;
    for (let i = 0; i < columns.count; i++) {
      if (this.readsFromWrite(i)) this.clockOfRead[i] = clockCount++;
      const hasReaders = this.firstReads.from[i] !== this.firstReads.from[i + 1];
      if (hasReaders) this.clockOfWrite[i] = clockCount++;
    }
    this.rowClocks = new Int32Array(clockCount * this.width).fill(NONE);
    this.processClocks = new Int32Array(this.width * this.width).fill(NONE);
    const keyClockEntries = columns.keys.length * this.width;
    if (keyClockEntries <= MAX_PER_KEY_ENTRIES) this.keyClocks = new Int32Array(keyClockEntries).fill(NONE);
    this.ownReadBound = new Int32Array(this.width).fill(NONE);

    this.cursor = byProcess.from.slice(0, this.width);
    this.processed = new Uint8Array(columns.count);
    this.waiting = new Int32Array(columns.count).fill(NONE);
    this.nextWaiting = new Int32Array(this.width).fill(NONE);
  }

  /** True if the row is a successful read whose source is a write, not the initial state. */
  readsFromWrite(row: number): boolean {
    return this.source[row] >= 0 && isSuccessfulRead(this.index.columns, row);
  }

  /**
   * Processes rows in call order, deferring a read until its source has been processed. Calls
   * `visit` on each read once its past is known, and returns the first defined result.
   */
  run<T>(visit: (row: number) => T | undefined): T | undefined {
    const { columns, sessions, byProcess } = this.index;
    const ready: number[] = [];
    for (let row = 0; row < columns.count; row++) {
      const rowProcess = sessions.sessionOf[row];
      // Skip the row if its process is blocked at an earlier one.
      if (byProcess.rows[this.cursor[rowProcess]] !== row) continue;
      for (let process: number | undefined = rowProcess; process !== undefined; process = ready.pop()) {
        const result = this.advance(process, row, ready, visit);
        if (result !== undefined) return result;
      }
    }
    return undefined;
  }

  /** The read at which a dependency cycle blocks the process, or -1 if the process finished. */
  blockedRead(process: number): number {
    const { byProcess } = this.index;
    const at = this.cursor[process];
    return at < byProcess.from[process + 1] ? byProcess.rows[at] : NONE;
  }

  /**
   * Processes a process's rows up to the row `limit`, or until a read has to wait for its source. Adds the processes
   * that its writes unblock to `ready`.
   */
  private advance<T>(
    process: number,
    limit: number,
    ready: number[],
    visit: (row: number) => T | undefined,
  ): T | undefined {
    const { byProcess, columns } = this.index;
    const end = byProcess.from[process + 1];
    for (; this.cursor[process] < end; this.cursor[process]++) {
      const row = byProcess.rows[this.cursor[process]];
      if (row > limit) return undefined;
      // Neither of these wrote, or counts as a read. A successful compare-and-set is a read and then a write.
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
    const { rowClocks, processClocks, width } = this;
    // Each clock is `width` entries of a flat array, and is known by the index of its first entry.
    const processClock = process * width;
    const writeClock = this.clockOfWrite[write] * width;
    const readClock = this.clockOfRead[row] * width;
    const before = this.previousRead(row);
    const previousReadClock = before === NONE ? NONE : this.clockOfRead[before] * width;
    const { keyClocks } = this;
    const keyClock = this.index.columns.key[row] * width;
    // Merge the write's clock into those of the process and the key. The read's own clock is the write's, merged with
    // that of the process's previous read of the key.
    for (let x = 0; x < width; x++) {
      const entry = rowClocks[writeClock + x];
      if (entry > processClocks[processClock + x]) processClocks[processClock + x] = entry;
      const known = previousReadClock === NONE ? NONE : rowClocks[previousReadClock + x];
      rowClocks[readClock + x] = entry > known ? entry : known;
      if (keyClocks !== undefined && entry > keyClocks[keyClock + x]) keyClocks[keyClock + x] = entry;
    }
    this.ownReadBound[process] = Math.max(this.ownReadBound[process], rowClocks[writeClock + process]);
    processClocks[processClock + process] = row;
  }

  private applyWrite(process: number, row: number, ready: number[]): void {
    const { rowClocks, processClocks, width } = this;
    this.processed[row] = 1;
    const clockIndex = this.clockOfWrite[row];
    if (clockIndex === NONE) return;
    for (let x = 0; x < width; x++) rowClocks[clockIndex * width + x] = processClocks[process * width + x];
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
  hasSeenOverwrite(read: number, write: number): boolean {
    return this.clockIncludes(this.rowClocks, this.clockOfRead[read] * this.width, write);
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
    return this.clockIncludes(this.rowClocks, this.clockOfWrite[write] * this.width, older);
  }

  /**
   * The last read of `otherProcess` that the writes read so far by `process` depend on. A process's
   * own reads count only through such a write.
   */
  lastRequiredRead(process: number, otherProcess: number): number {
    return process === otherProcess
      ? this.ownReadBound[process]
      : this.processClocks[process * this.width + otherProcess];
  }

  /** The previous read of the same key by the same process, or -1. */
  previousRead(read: number): number {
    return this.lastUpTo(this.cellOf[read], read - 1);
  }

  /** True if the process has read a write that depends on `write`. */
  hasReadDependentOf(process: number, write: number): boolean {
    const { sessionOf } = this.index.sessions;
    const { from, rows } = this.firstReads;
    for (let at = from[write]; at < from[write + 1]; at++) {
      const row = rows[at];
      if (row <= this.lastRequiredRead(process, sessionOf[row])) return true;
    }
    return false;
  }

  /** True if the clock that starts at `clocks[clockStart]` covers a read of `write`. */
  private clockIncludes(clocks: Int32Array, clockStart: number, write: number): boolean {
    const { sessionOf } = this.index.sessions;
    const { from, rows } = this.firstReads;
    for (let at = from[write]; at < from[write + 1]; at++) {
      const row = rows[at];
      if (row <= clocks[clockStart + sessionOf[row]]) return true;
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
  // The items grouped here are cells, so `rows` lists the provisional cell numbers in order of key.
  const { from, rows } = groupRows(Int32Array.from(keyOf), columns.keys.length);
  const renumbered = new Int32Array(rows.length);
  for (let at = 0; at < rows.length; at++) renumbered[rows[at]] = at;
  for (let i = 0; i < columns.count; i++) if (cellOf[i] !== NONE) cellOf[i] = renumbered[cellOf[i]];
  return { cellOf, cellsOfKey: from };
}

/** For each write, finds each process's first read of it. */
function firstReads({ columns, byProcess, sessions }: SessionIndex, source: Int32Array): RowGroups {
  const first = new Int32Array(columns.count).fill(NONE);
  const reader = new Int32Array(columns.count).fill(NONE);
  for (let process = 0; process < sessions.count; process++) {
    for (let at = byProcess.from[process]; at < byProcess.from[process + 1]; at++) {
      const row = byProcess.rows[at];
      const write = source[row];
      if (write < 0 || !isSuccessfulRead(columns, row) || reader[write] === process) continue;
      reader[write] = process;
      first[row] = write;
    }
  }
  return groupRows(first, columns.count);
}

/**
 * A node of the search tree in `findDependencyPath`. `parent` is the index of the step that depends on it, or `NONE`.
 */
interface PathStep {
  readonly row: number;
  readonly parent: number;
}

/**
 * Searches breadth-first from the `starts` writes back through the reads that they depend on,
 * visiting each read once. Returns the rows of a shortest path from a target read to one of those
 * writes, in which reads and writes alternate.
 */
export function findDependencyPath(
  { columns, byProcess, sessions }: SessionIndex,
  source: Int32Array,
  starts: readonly number[],
  isTarget: (read: number) => boolean,
): readonly number[] | undefined {
  const positionOf = new Int32Array(columns.count);
  byProcess.rows.forEach((row, at) => {
    positionOf[row] = at;
  });

  /** For each process, the position up to which its reads have been visited. */
  const visitedUntil = byProcess.from.slice(0, sessions.count);
  const steps: PathStep[] = starts.map((row) => ({ row, parent: NONE }));
  for (let next = 0; next < steps.length; next++) {
    // A step that is a read finds nothing new: the scan that added it moved `visitedUntil` of its process past it.
    const { row } = steps[next];
    const process = sessions.sessionOf[row];
    // A compare-and-set depends on its own read.
    const until = positionOf[row] + (columns.effect[row] === CAS ? 1 : 0);
    for (let at = visitedUntil[process]; at < until; at++) {
      const read = byProcess.rows[at];
      if (!isSuccessfulRead(columns, read)) continue;
      if (isTarget(read)) {
        const path = [read];
        for (let i = next; i !== NONE; i = steps[i].parent) path.push(steps[i].row);
        return path;
      }
      if (source[read] < 0) continue;
      const readStep = steps.length;
      steps.push({ row: read, parent: next }, { row: source[read], parent: readStep });
    }
    visitedUntil[process] = Math.max(visitedUntil[process], until);
  }
  return undefined;
}
