import { isSimulatedRun } from '../../../history/columns.ts';
import { NO_VALUE } from '../../../history/value-dictionary.ts';
import type { CheckProgress } from '../../model.ts';
import { explainUnsourcedRead } from '../../shared/explanation.ts';
import type { AnomalyCollector } from '../anomalies.ts';
import { formatKey, formatMicroOpValue, formatRegisterValue, formatTxnId } from '../explain/format.ts';
import { isRead, isUpdate, type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { WriterIndex } from '../writer-index.ts';

/**
 * Special sources: the initial state, and none (the operation implies no dependency on another
 * transaction).
 */
export const INITIAL_VERSION = -1;
const NO_SOURCE = -2;

/**
 * The reads-from relation for registers with distinct values. A key's versions are the final writes
 * to it of the committed transactions. The history reveals their order only in part.
 */
export interface RegisterReadsFrom {
  /** 1 for each register key whose written values are all distinct. */
  readonly includesKey: Uint8Array;
  /**
   * For a read that is its transaction's first access to a key, the write it observed or
   * `INITIAL_VERSION`. `NO_SOURCE` for all other micro-operations.
   */
  readonly source: Int32Array;
  /**
   * For a read that is its transaction's first access to a key, that transaction's last write to
   * the key; otherwise -1.
   */
  readonly overwrite: Int32Array;
}

/**
 * Resolves each read's source and reports non-cyclic anomalies. Must run before edges are added,
 * because reads reveal which unknown transactions committed.
 */
export function* resolveRegisterReads(
  history: TransactionHistory,
  includesKey: Uint8Array,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, RegisterReadsFrom> {
  const { txns } = history;
  const microOpCount = txns.f.length;
  const source = new Int32Array(microOpCount).fill(NO_SOURCE);
  const overwrite = new Int32Array(microOpCount).fill(-1);
  // For each key: the last row to access it, the value that row last saw or wrote, and its first
  // access if that was a read.
  const lastRow = new Int32Array(includesKey.length).fill(-1);
  const currentValue = new Int32Array(includesKey.length);
  const firstRead = new Int32Array(includesKey.length);

  for (let m = 0; m < microOpCount; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: microOpCount };
    const key = txns.key[m];
    if (includesKey[key] === 0 || transactionOf(history, m) < 0) continue;
    const writes = isUpdate(history, m);
    if (!writes && !isRead(history, m)) continue;

    const code = txns.value[m];
    const isFirstAccess = lastRow[key] !== history.rowOf[m];
    if (isFirstAccess) {
      firstRead[key] = writes ? -1 : m;
      if (!writes) source[m] = sourceOf(history, writers, anomalies, m);
    } else if (writes) {
      if (firstRead[key] >= 0) overwrite[firstRead[key]] = m;
    } else if (currentValue[key] !== code) {
      reportInternalAnomaly(history, anomalies, m, currentValue[key]);
      // The read may still reveal another anomaly, or that its writer committed.
      sourceOf(history, writers, anomalies, m);
    }
    lastRow[key] = history.rowOf[m];
    currentValue[key] = code;
  }
  return { includesKey, source, overwrite };
}

function reportInternalAnomaly(
  history: TransactionHistory,
  anomalies: AnomalyCollector,
  m: number,
  previousValue: number,
): void {
  anomalies.add('internal', () => {
    const [txn, value, key] = [formatTxnId(history, m), formatMicroOpValue(history, m), formatKey(history, m)];
    // In a simulated run, the read may be part of an `add` or a `cas`.
    const read = isSimulatedRun(history.columns)
      ? `${txn} found ${value} in ${key}`
      : `${txn} read ${value} from ${key}`;
    const previous = formatRegisterValue(history.columns, history.txns.key[m], previousValue);
    return { rows: [history.rowOf[m]], reason: `${read}, although it had previously read or written ${previous}` };
  });
}

/**
 * Returns the write that a read observed. Reports an anomaly instead if that write is missing,
 * aborted, intermediate or in the reader's own future.
 */
function sourceOf(history: TransactionHistory, writers: WriterIndex, anomalies: AnomalyCollector, m: number): number {
  const key = history.txns.key[m];
  const code = history.txns.value[m];
  if (code === NO_VALUE) return INITIAL_VERSION;
  const writer = writers.byValue.get(key, code);
  const read = (): string =>
    `${formatTxnId(history, m)} read ${formatMicroOpValue(history, m)} from ${formatKey(history, m)}`;
  const ownRow = history.rowOf[m];
  if (writer < 0) {
    const failed = writers.failed.get(key, code);
    if (failed < 0)
      anomalies.add('garbage-read', () => ({
        rows: [ownRow],
        ...explainUnsourcedRead(history.columns.id[ownRow], formatMicroOpValue(history, m), 'written', read()),
      }));
    else
      anomalies.add('G1a', () => ({
        rows: [history.rowOf[failed], ownRow],
        reason: `${read()}, which the failed transaction ${formatTxnId(history, failed)} wrote`,
      }));
    return NO_SOURCE;
  }
  const row = history.rowOf[writer];
  if (row === ownRow) {
    if (writer > m)
      anomalies.add('future-read', () => ({ rows: [ownRow], reason: `${read()} before writing that value itself` }));
    return NO_SOURCE;
  }
  history.committed[transactionOf(history, writer)] = 1;
  const next = writers.next[writer];
  if (next < 0) return writer;
  anomalies.add('G1b', () => ({
    rows: [row, ownRow],
    reason: `${read()}, an intermediate value that ${formatTxnId(history, writer)} later overwrote with ${formatMicroOpValue(history, next)}`,
  }));
  return NO_SOURCE;
}
