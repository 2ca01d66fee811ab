import { type HistoryColumns, READ } from '../../history/columns.ts';
import type { CheckProgress, TypedHistory } from '../model.ts';
import { IntPairMap } from './pair-map.ts';

/** A subset of a history's transactions. `rows` maps them back to the original history. */
export interface TransactionSubhistory {
  readonly recorded: TypedHistory;
  readonly rows: readonly number[];
}

export function wholeHistory(recorded: TypedHistory): TransactionSubhistory {
  return { recorded, rows: Array.from({ length: recorded.columns.count }, (_, row) => row) };
}

/**
 * Extracts the transactions in `rows` (ascending), dropping reads that may have observed an
 * excluded transaction. With `realTime`, a transaction that began after the read returned cannot
 * have been observed. The remaining reads do not depend on excluded transactions, so an invalid
 * subhistory proves the whole history invalid.
 */
export function* extractTransactions(
  { columns, types }: TypedHistory,
  rows: readonly number[],
  realTime: boolean,
): Generator<CheckProgress, TransactionSubhistory> {
  const { transactions, dictionary, call, ret } = columns;
  if (transactions === undefined) throw new Error('the history has no transactions to extract');
  const { from, f, key, value } = transactions;
  const included = new Uint8Array(columns.count);
  for (const row of rows) included[row] = 1;

  // For each key and value, the earliest call of an excluded transaction that wrote it. Rows are in
  // call order.
  const firstExcludedWrite = new IntPairMap(f.length);
  for (let row = 0; row < columns.count; row++) {
    if ((row & 0x3fff) === 0) yield { done: row, of: columns.count };
    if (included[row] === 1) continue;
    for (let m = from[row]; m < from[row + 1]; m++) {
      if (f[m] === READ || firstExcludedWrite.get(key[m], value[m]) >= 0) continue;
      firstExcludedWrite.set(key[m], value[m], call[row]);
    }
  }
  const isIndependent = (row: number, k: number, code: number): boolean => {
    const called = firstExcludedWrite.get(k, code);
    return called < 0 || (realTime && called > ret[row]);
  };

  const microOps: number[] = [];
  const starts = [0];
  for (let i = 0; i < rows.length; i++) {
    if ((i & 0x3fff) === 0) yield { done: i, of: rows.length };
    const row = rows[i];
    for (let m = from[row]; m < from[row + 1]; m++) {
      const code = value[m];
      const observed = f[m] === READ ? (dictionary.elements(code) ?? [code]) : [];
      if (observed.every((each: number) => isIndependent(row, key[m], each))) microOps.push(m);
    }
    starts.push(microOps.length);
  }

  const picked = {
    f: Uint8Array.from(microOps, (m) => f[m]),
    key: pick(key, microOps),
    value: pick(value, microOps),
    from: Int32Array.from(starts),
  };
  return { recorded: { columns: { ...selectTransactionRows(columns, rows), transactions: picked }, types }, rows };
}

export function selectTransactionRows(columns: HistoryColumns, rows: readonly number[]): HistoryColumns {
  const { id, line, process, key, value, expected, call, ret } = columns;
  return {
    ...columns,
    count: rows.length,
    id: pick(id, rows),
    line: pick(line, rows),
    process: pick(process, rows),
    effect: Uint8Array.from(rows, (row) => columns.effect[row]),
    status: Uint8Array.from(rows, (row) => columns.status[row]),
    key: pick(key, rows),
    value: pick(value, rows),
    expected: pick(expected, rows),
    call: pick(call, rows),
    ret: pick(ret, rows),
  };
}

function pick(column: Int32Array, indices: readonly number[]): Int32Array {
  return Int32Array.from(indices, (index) => column[index]);
}
