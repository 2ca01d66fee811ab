import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import { explainUnsourcedRead } from '../shared/explanation.ts';
import type { AnomalyCollector } from './anomalies.ts';
import { formatKey, formatTxnId, formatValueCode } from './explain/format.ts';
import { listElementsOf } from './lists/versions.ts';
import { isRead, type TransactionHistory } from './transaction-history.ts';
import type { WriterIndex } from './writer-index.ts';

/**
 * If values repeat, a read's source is ambiguous, but reads of unwritten or aborted values can
 * still be reported.
 */
export function* checkKeysWithRepeatedValues(
  history: TransactionHistory,
  isList: Uint8Array,
  distinct: Uint8Array,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, void> {
  const { txns } = history;
  for (let m = 0; m < txns.f.length; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: txns.f.length };
    const key = txns.key[m];
    if (distinct[key] === 1 || !isRead(history, m)) continue;
    if (isList[key] === 0) {
      const code = txns.value[m];
      if (code !== NO_VALUE) checkWasWritten(history, writers, anomalies, m, code, 'wrote');
    } else
      for (const element of listElementsOf(history, m))
        checkWasWritten(history, writers, anomalies, m, element, 'appended');
  }
}

function checkWasWritten(
  history: TransactionHistory,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
  m: number,
  code: number,
  verb: 'wrote' | 'appended',
): void {
  const key = history.txns.key[m];
  if (writers.byValue.get(key, code) >= 0) return;
  const ownRow = history.rowOf[m];
  const failed = writers.failed.get(key, code);
  const read = (): string =>
    `${formatTxnId(history, m)} read ${formatValueCode(history, code)} from ${formatKey(history, m)}`;
  if (failed < 0)
    anomalies.add('garbage-read', () => ({
      rows: [ownRow],
      ...explainUnsourcedRead(
        history.columns.id[ownRow],
        formatValueCode(history, code),
        verb === 'wrote' ? 'written' : verb,
        read(),
      ),
    }));
  else
    anomalies.add('G1a', () => ({
      rows: [history.rowOf[failed], ownRow],
      reason: `${read()}, which the failed transaction ${formatTxnId(history, failed)} ${verb}`,
    }));
}
