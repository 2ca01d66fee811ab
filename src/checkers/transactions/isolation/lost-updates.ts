import { NO_VALUE } from '../../../history/value-dictionary.ts';
import type { CheckProgress } from '../../model.ts';
import type { TransactionAnalysis } from '../analysis.ts';
import type { AnomalyCollector } from '../anomalies.ts';
import { formatKey, formatMicroOpValue, formatTxnId } from '../explain/format.ts';
import { listElementsOf } from '../lists/versions.ts';
import { IntPairMap } from '../pair-map.ts';
import { isRead, isUpdate } from '../transaction-history.ts';

/**
 * Reports lost updates: pairs of transactions that read the same version of a key and then both
 * updated that key.
 */
export function* checkLostUpdates(
  { history, writers, isList }: TransactionAnalysis,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, void> {
  const microOpCount = history.txns.f.length;
  const lastRead = new Int32Array(isList.length).fill(-1);
  // By key and version: the first update whose transaction had read that version.
  const firstUpdate = new IntPairMap(microOpCount);
  for (let m = 0; m < microOpCount; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: microOpCount };
    const key = history.txns.key[m];
    // Skip registers whose written values are not unique, because two reads of one value may have
    // seen different versions. Lists only grow, so their contents identify the version.
    if (writers.distinct[key] === 0 && isList[key] === 0) continue;
    if (isRead(history, m)) lastRead[key] = m;

    const read = lastRead[key];
    const isFirstUpdateOfKey = isUpdate(history, m) && writers.previous[m] < 0;
    const followsOwnRead = read >= 0 && history.rowOf[read] === history.rowOf[m];
    if (!isFirstUpdateOfKey || !followsOwnRead) continue;

    // An empty list and nil are the same version.
    const isEmptyList = isList[key] === 1 && listElementsOf(history, read).length === 0;
    const version = isEmptyList ? NO_VALUE : history.txns.value[read];
    const other = firstUpdate.get(key, version);
    if (other < 0) {
      firstUpdate.set(key, version, m);
      continue;
    }
    anomalies.add('lost-update', () => ({
      rows: [other, m, writers.byValue.get(key, version)]
        .filter((microOp) => microOp >= 0)
        .map((microOp) => history.rowOf[microOp]),
      reason: `${formatTxnId(history, other)} and ${formatTxnId(history, m)} both read ${formatMicroOpValue(history, read)} from ${formatKey(history, m)} and then updated it, so neither saw the other's update`,
    }));
  }
}
