import {
  APPEND,
  FAIL,
  type HistoryColumns,
  NEVER,
  OK,
  READ,
  type TransactionColumns,
  TXN,
  UNKNOWN,
  WRITE,
} from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';

/**
 * The transactions that committed or have an unknown outcome, indexed from 0 in invocation order.
 * Aborted transactions have no index; only their writes matter, for detecting aborted reads.
 *
 * A micro-operation is one read, write or append inside a transaction. By convention, `t` is a
 * transaction index and `m` a micro-operation index:
 *
 *     row  transaction          outcome    t   m
 *     0    read x, write y      committed  0   0, 1
 *     1    write x              aborted    -1  2
 *     2    read y               committed  1   3
 */
export interface TransactionHistory {
  readonly columns: HistoryColumns;
  /** The micro-operations of all rows. */
  readonly txns: TransactionColumns;
  readonly count: number;
  /** The history row of each transaction, and the transaction index of each row (or -1). */
  readonly row: Int32Array;
  readonly indexOfRow: Int32Array;
  /** The history row that contains each micro-operation. */
  readonly rowOf: Int32Array;
  /**
   * 1 for transactions known to have committed: they were acknowledged, or one of their writes was
   * read, which `inferListVersions` and `resolveRegisterReads` record later. No transaction depends
   * on the others.
   */
  readonly committed: Uint8Array;
  /**
   * The call and return rank of each transaction. The return is `NEVER` if the outcome is unknown.
   */
  readonly call: Int32Array;
  readonly ret: Int32Array;
}

const NO_TRANSACTIONS: TransactionColumns = {
  from: new Int32Array(1),
  f: new Uint8Array(),
  key: new Int32Array(),
  value: new Int32Array(),
};

export function* indexTransactions(columns: HistoryColumns): Generator<CheckProgress, TransactionHistory> {
  const { count: rows, effect, status } = columns;
  const txns = columns.transactions ?? { ...NO_TRANSACTIONS, from: new Int32Array(rows + 1) };
  const indexOfRow = new Int32Array(rows).fill(-1);
  const rowOf = new Int32Array(txns.f.length);
  let count = 0;
  for (let i = 0; i < rows; i++) {
    if ((i & 0xffff) === 0) yield { done: i, of: rows };
    const end = txns.from[i + 1];
    for (let m = txns.from[i]; m < end; m++) rowOf[m] = i;
    if (effect[i] === TXN && (status[i] === OK || status[i] === UNKNOWN)) indexOfRow[i] = count++;
  }

  const row = new Int32Array(count);
  const committed = new Uint8Array(count);
  const call = new Int32Array(count);
  const ret = new Int32Array(count);
  for (let i = 0; i < rows; i++) {
    if ((i & 0xffff) === 0) yield { done: i, of: rows };
    const t = indexOfRow[i];
    if (t < 0) continue;
    row[t] = i;
    call[t] = columns.call[i];
    if (status[i] === OK) committed[t] = 1;
    ret[t] = status[i] === OK ? columns.ret[i] : NEVER;
  }
  return { columns, txns, count, row, indexOfRow, rowOf, committed, call, ret };
}

/** The index of the transaction that contains micro-operation `m`, or -1 if it aborted. */
export function transactionOf({ indexOfRow, rowOf }: TransactionHistory, m: number): number {
  return indexOfRow[rowOf[m]];
}

export function isRead({ txns, columns, rowOf }: TransactionHistory, m: number): boolean {
  // A transaction with unknown outcome has no read results.
  return txns.f[m] === READ && columns.status[rowOf[m]] === OK;
}

export function isUpdate({ txns }: TransactionHistory, m: number): boolean {
  return txns.f[m] === APPEND || txns.f[m] === WRITE;
}

/** True if micro-operation `m` belongs to a transaction that definitely failed. */
export function isAborted({ columns, rowOf }: TransactionHistory, m: number): boolean {
  return columns.status[rowOf[m]] === FAIL;
}
