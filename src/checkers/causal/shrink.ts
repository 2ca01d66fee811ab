import type { HistoryColumns } from '../../history/columns.ts';
import { NOT_A_READ, type ReadsFrom, THIN_AIR } from '../shared/reads-from.ts';
import { computeCausalReadsFrom } from './effective-operations.ts';

/**
 * The subhistory of the given ascending rows, with only the keys that they use. Event ranks are
 * unchanged.
 */
export function extractSubhistory(columns: HistoryColumns, rows: readonly number[]): HistoryColumns {
  const numbers = (column: Int32Array): Int32Array => Int32Array.from(rows, (row) => column[row]);
  const bytes = (column: Uint8Array): Uint8Array => Uint8Array.from(rows, (row) => column[row]);
  const { initial } = columns;
  const newKeyIndex = new Map<number, number>();
  for (const row of rows) if (!newKeyIndex.has(columns.key[row])) newKeyIndex.set(columns.key[row], newKeyIndex.size);
  return {
    ...columns,
    count: rows.length,
    id: numbers(columns.id),
    line: numbers(columns.line),
    process: numbers(columns.process),
    effect: bytes(columns.effect),
    status: bytes(columns.status),
    key: Int32Array.from(rows, (row) => newKeyIndex.get(columns.key[row]) as number),
    value: numbers(columns.value),
    expected: numbers(columns.expected),
    call: numbers(columns.call),
    ret: numbers(columns.ret),
    keys: [...newKeyIndex.keys()].map((key) => columns.keys[key]),
    ...(initial && { initial: [...newKeyIndex.keys()].map((key) => initial[key]) }),
  };
}

/**
 * Greedily removes rows while the subhistory stays invalid. A write is removed only together with
 * its possible readers, so no thin-air read appears and a valid history would stay valid.
 * `isInvalid` returns false if it gives up.
 */
export function shrinkCausalWitness(
  columns: HistoryColumns,
  rows: readonly number[],
  isInvalid: (part: HistoryColumns) => boolean,
): readonly number[] {
  let witness = [...rows].sort((a, b) => a - b);
  for (let hasShrunk = true; hasShrunk; ) {
    hasShrunk = false;
    for (let i = witness.length - 1; i >= 0; i--) {
      // A removal may have taken several rows.
      if (i >= witness.length) continue;
      const rest = removeWithReaders(columns, witness, i);
      if (rest.length === 0 || !isInvalid(extractSubhistory(columns, rest))) continue;
      witness = rest;
      hasShrunk = true;
    }
  }
  return witness;
}

/** Shrinking takes quadratic time, and a repeated value may have thousands of sources. */
const MAX_ROWS_WITH_ALL_SOURCES = 50;

/**
 * Adds the sources of each read, so that a read needed only for program order does not become a
 * violation of its own. If there are too many, a read without any gets only the most plausible.
 */
export function withSourceWrites(columns: HistoryColumns, rows: readonly number[]): number[] {
  const relation = computeCausalReadsFrom(columns);
  const all = new Set(rows);
  // The loop also visits the rows that it adds, which matters because a compare-and-set has a source of its own.
  for (const row of all) {
    const mostPlausible = relation.source[row];
    if (mostPlausible < 0) continue;

    for (
      let write = mostPlausible;
      write >= 0 && all.size < MAX_ROWS_WITH_ALL_SOURCES;
      write = relation.next(row, write)
    )
      all.add(write);
    if (!includesSource(all, relation, row)) all.add(mostPlausible);
  }
  return [...all];
}

/** True if `rows` has a write that `reader` may have read from, and that is more plausible than the initial state. */
function includesSource(rows: ReadonlySet<number>, relation: ReadsFrom, reader: number): boolean {
  for (let write = relation.source[reader]; write >= 0; write = relation.next(reader, write)) {
    if (rows.has(write)) return true;
  }
  return false;
}

/** Removes `rows[at]` and, transitively, every row that could have read from a removed row. */
function removeWithReaders(columns: HistoryColumns, rows: readonly number[], at: number): number[] {
  const part = extractSubhistory(columns, rows);
  const relation = computeCausalReadsFrom(part);
  // Rows of `part`, which are indices into `rows`.
  const removed = new Set([at]);
  for (let grew = true; grew; ) {
    grew = false;
    for (let reader = 0; reader < part.count; reader++) {
      if (removed.has(reader) || relation.source[reader] === NOT_A_READ) continue;
      for (let source = relation.source[reader]; source !== THIN_AIR; source = relation.next(reader, source)) {
        if (!removed.has(source)) continue;
        removed.add(reader);
        grew = true;
        break;
      }
    }
  }
  return rows.filter((_, i) => !removed.has(i));
}
