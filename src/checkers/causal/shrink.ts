import type { HistoryColumns } from '../../history/columns.ts';
import { computeReadsFrom, NOT_A_READ, THIN_AIR } from '../shared/reads-from.ts';

/**
 * The subhistory of the given ascending rows, with only the keys that they use. Event ranks are
 * unchanged.
 */
export function extractSubhistory(columns: HistoryColumns, rows: readonly number[]): HistoryColumns {
  const numbers = (column: Int32Array): Int32Array => Int32Array.from(rows, (row) => column[row]);
  const bytes = (column: Uint8Array): Uint8Array => Uint8Array.from(rows, (row) => column[row]);
  const used = new Map<number, number>();
  for (const row of rows) if (!used.has(columns.key[row])) used.set(columns.key[row], used.size);
  return {
    ...columns,
    count: rows.length,
    id: numbers(columns.id),
    line: numbers(columns.line),
    process: numbers(columns.process),
    effect: bytes(columns.effect),
    status: bytes(columns.status),
    key: Int32Array.from(rows, (row) => used.get(columns.key[row]) as number),
    value: numbers(columns.value),
    expected: numbers(columns.expected),
    call: numbers(columns.call),
    ret: numbers(columns.ret),
    keys: [...used.keys()].map((key) => columns.keys[key]),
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
  for (let smaller = true; smaller; ) {
    smaller = false;
    for (let i = witness.length - 1; i >= 0; i--) {
      if (i >= witness.length) continue;
      const rest = removeWithReaders(columns, witness, i);
      if (rest.length === 0 || !isInvalid(extractSubhistory(columns, rest))) continue;
      witness = rest;
      smaller = true;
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
  const relation = computeReadsFrom(columns, { realTime: false, sessions: false });
  const all = new Set(rows);
  for (const row of all) {
    const first = relation.source[row];
    if (first < 0) continue;
    for (let other = first; other >= 0 && all.size < MAX_ROWS_WITH_ALL_SOURCES; other = relation.next(row, other))
      all.add(other);
    let source = first;
    while (source >= 0 && !all.has(source)) source = relation.next(row, source);
    if (source < 0) all.add(first);
  }
  return [...all];
}

/** Removes `rows[at]` and, transitively, every row that could have read from a removed row. */
function removeWithReaders(columns: HistoryColumns, rows: readonly number[], at: number): number[] {
  const part = extractSubhistory(columns, rows);
  const relation = computeReadsFrom(part, { realTime: false, sessions: false });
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
