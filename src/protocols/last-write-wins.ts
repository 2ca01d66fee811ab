import type { Copyable } from '../core/copy.ts';
import { NO_OP, type OpId } from '../core/ids.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import { SortedMap } from './sorted-map.ts';

// Last write wins, cell by cell, as Cassandra's storage engine reconciles (db/rows/Cells.java): the larger timestamp
// wins; at equal timestamps a tombstone (the marker of a deletion) beats a live cell, and of two live cells the one
// with the larger value bytes wins. Merging is associative, commutative and idempotent, so replicas that have seen the
// same writes hold the same rows, whatever the order.
//
// A write is itself a row, which is merged into the stored one. The value `x` at timestamp 10 merged with a row
// tombstone at 20 leaves only the tombstone. A value at 15 then changes nothing, and one at 25 is readable again.
//
// `ts` is always a write timestamp, which decides conflicts. `atUs` is a wall-clock time, from which a tombstone ages.

export const NO_TIMESTAMP = Number.NEGATIVE_INFINITY;

/**
 * One cell of a collection or a counter. A `null` value is a tombstone, written at `atUs` by the
 * writer's wall clock.
 */
export interface LwwCell {
  readonly path: string;
  readonly value: string | null;
  readonly ts: number;
  readonly atUs: number;
  /** The operation that wrote the cell. */
  readonly by: OpId;
}

/** The cells of a collection or counter, keyed by their path within the row. */
type Cells = SortedMap<LwwCell>;

const NO_CELLS: Cells = SortedMap.EMPTY;

/**
 * A partition, or a mutation of one (they merge alike): a register, a row tombstone, and collection
 * cells sorted by path. Rows are immutable, so replicas, messages, disks and checkpoints share
 * them.
 */
export class LwwRow implements Copyable {
  /** The register's value. Null if it was never written or the tombstone shadows it. */
  readonly value: string | null;
  /** The register's write timestamp in microseconds, or NO_TIMESTAMP. */
  readonly ts: number;
  /**
   * The timestamp of the newest row tombstone, or NO_TIMESTAMP. It shadows all data that is not
   * newer.
   */
  readonly deletedTs: number;
  /** The wall-clock time of the deletion, from which gc_grace_seconds is counted. */
  readonly deletedAtUs: number;
  /**
   * The row's collection and counter cells. Invariant: every cell is newer than the row tombstone.
   */
  readonly cells: Cells;
  /** The operations that wrote the register and the tombstone. Only explanations use them. */
  readonly by: OpId;
  readonly deletedBy: OpId;

  constructor(
    value: string | null,
    ts: number,
    by = NO_OP,
    deletedTs = NO_TIMESTAMP,
    deletedAtUs = NO_TIMESTAMP,
    deletedBy = NO_OP,
    cells = NO_CELLS,
  ) {
    this.value = value;
    this.ts = ts;
    this.deletedTs = deletedTs;
    this.deletedAtUs = deletedAtUs;
    this.cells = cells;
    this.by = by;
    this.deletedBy = deletedBy;
  }

  copy(): this {
    return this;
  }
}

export const EMPTY_LWW_ROW = new LwwRow(null, NO_TIMESTAMP);

export function createRegisterWrite(value: string, ts: number, by = NO_OP): LwwRow {
  return new LwwRow(value, ts, by);
}

export function createRowTombstone(ts: number, atUs: number, by = NO_OP): LwwRow {
  return new LwwRow(null, NO_TIMESTAMP, NO_OP, ts, atUs, by);
}

export function createCellWrite(path: string, value: string | null, ts: number, atUs: number, by = NO_OP): LwwRow {
  const cells = NO_CELLS.with(path, { path, value, ts, atUs, by });
  return new LwwRow(null, NO_TIMESTAMP, NO_OP, NO_TIMESTAMP, NO_TIMESTAMP, NO_OP, cells);
}

/**
 * Merges two rows. If one subsumes the other, returns that same object, so that equal rows stay
 * shared.
 */
export function mergeLwwRows(a: LwwRow, b: LwwRow): LwwRow {
  if (a === b) return a;
  const withValue = rowWithNewerValue(a, b);
  if (hasOnlyRegister(a) && hasOnlyRegister(b)) return withValue;

  const { deletedTs, deletedAtUs, deletedBy } = rowWithNewerTombstone(a, b);
  // At equal timestamps the tombstone wins.
  const { value, ts, by } = withValue.ts > deletedTs ? withValue : EMPTY_LWW_ROW;
  const merged = new LwwRow(value, ts, by, deletedTs, deletedAtUs, deletedBy, mergeCells(a, b, deletedTs));

  if (areLwwRowsEqual(merged, a)) return a;
  if (areLwwRowsEqual(merged, b)) return b;
  return merged;
}

function hasOnlyRegister(row: LwwRow): boolean {
  return row.deletedTs === NO_TIMESTAMP && row.cells === NO_CELLS;
}

function rowWithNewerValue(a: LwwRow, b: LwwRow): LwwRow {
  if (a.ts !== b.ts) return a.ts > b.ts ? a : b;
  return compareBytes(a.value, b.value) >= 0 ? a : b;
}

function rowWithNewerTombstone(a: LwwRow, b: LwwRow): LwwRow {
  if (a.deletedTs !== b.deletedTs) return a.deletedTs > b.deletedTs ? a : b;
  return a.deletedAtUs >= b.deletedAtUs ? a : b;
}

/**
 * The newer cell at each path, except those that the row tombstone at `deletedTs` shadows. It merges the smaller row
 * into the larger, so that a mutation does not visit the cells that it leaves alone.
 */
function mergeCells(a: LwwRow, b: LwwRow, deletedTs: number): Cells {
  const large = a.cells.size >= b.cells.size ? a : b;
  const small = large === a ? b : a;
  // A row has no cells that its own tombstone shadows.
  let cells = large.deletedTs === deletedTs ? large.cells : dropCells(large.cells, ({ ts }) => ts <= deletedTs);
  for (const cell of small.cells.valuesNotIn(cells)) {
    if (cell.ts <= deletedTs) continue;
    const existing = cells.get(cell.path);
    if (existing === undefined) {
      cells = cells.with(cell.path, cell);
      continue;
    }
    // Pass the cell of `a` first, so that a tie goes to `a` whichever row is larger.
    cells = cells.with(cell.path, large === a ? newerCell(existing, cell) : newerCell(cell, existing));
  }
  return cells;
}

function dropCells(cells: Cells, isDropped: (cell: LwwCell) => boolean): Cells {
  const remaining = cells.values().reduce((rest, cell) => (isDropped(cell) ? rest.without(cell.path) : rest), cells);
  return remaining.size === 0 ? NO_CELLS : remaining;
}

function newerCell(a: LwwCell, b: LwwCell): LwwCell {
  if (a.ts !== b.ts) return a.ts > b.ts ? a : b;
  if (a.value === null && b.value === null) return a.atUs >= b.atUs ? a : b;
  if (a.value === null) return a;
  if (b.value === null) return b;
  return compareBytes(a.value, b.value) >= 0 ? a : b;
}

/**
 * Whether two rows hold the same values, timestamps and tombstones. This models Cassandra's
 * comparison of read digests.
 */
export function areLwwRowsEqual(a: LwwRow, b: LwwRow): boolean {
  if (a === b) return true;
  if (a.ts !== b.ts || a.value !== b.value) return false;
  if (a.deletedTs !== b.deletedTs || a.deletedAtUs !== b.deletedAtUs) return false;
  if (a.cells.size !== b.cells.size) return false;
  return a.cells.valuesNotIn(b.cells).every((cell) => cellsEqual(cell, b.cells.get(cell.path)));
}

function cellsEqual(a: LwwCell, b: LwwCell | undefined): boolean {
  return b !== undefined && a.value === b.value && a.ts === b.ts && a.atUs === b.atUs;
}

/**
 * The row without the tombstones that were written before `beforeUs` (wall clock): what compaction
 * keeps after gc_grace_seconds.
 */
export function purgeTombstones(row: LwwRow, beforeUs: number): LwwRow {
  if (hasOnlyRegister(row)) return row;
  const purgesRowTombstone = row.deletedTs !== NO_TIMESTAMP && row.deletedAtUs < beforeUs;
  const cells = dropCells(row.cells, (cell) => cell.value === null && cell.atUs < beforeUs);
  if (!purgesRowTombstone && cells === row.cells) return row;

  const { deletedTs, deletedAtUs, deletedBy } = purgesRowTombstone ? EMPTY_LWW_ROW : row;
  return new LwwRow(row.value, row.ts, row.by, deletedTs, deletedAtUs, deletedBy, cells);
}

export function isEmptyRow(row: LwwRow): boolean {
  return row.ts === NO_TIMESTAMP && row.deletedTs === NO_TIMESTAMP && row.cells.size === 0;
}

/** The newest timestamp in the row, for display. NO_TIMESTAMP if the row is empty. */
export function newestTimestamp(row: LwwRow): number {
  return row.cells.values().reduce((newest, cell) => Math.max(newest, cell.ts), Math.max(row.ts, row.deletedTs));
}

/** Compares strings by their unsigned UTF-8 bytes. Null sorts first. */
export function compareBytes(a: string | null, b: string | null): number {
  if (a === b) return 0;
  if (a === null || b === null) return a === null ? -1 : 1;
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x !== y) return byteRank(x) - byteRank(y);
  }
  return a.length - b.length;
}

/**
 * Ranks a UTF-16 code unit in UTF-8 byte order. Surrogates encode code points above U+FFFF, so they
 * must sort after U+E000 to U+FFFF.
 */
function byteRank(unit: number): number {
  return unit >= 0xd800 && unit <= 0xdfff ? unit + 0x10000 : unit;
}

/**
 * Spread this into an explanation rule that discards the older of two writes. `why` then also cites that rule for a
 * read of the surviving value, which it matches by the fact `winningTimestamp`. Both the rule and the read must record
 * it.
 */
export const EXPLAINS_WINNING_VALUE: Required<Pick<ExplanationRule, 'decides'>> = {
  decides: { topic: 'last-write-wins', explains: ['ok', 'slow'], sharedFact: 'winningTimestamp' },
};
