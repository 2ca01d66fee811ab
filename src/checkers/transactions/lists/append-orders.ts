import { isPrefix } from '../../../core/arrays.ts';
import type { CheckProgress } from '../../model.ts';
import type { TransactionAnalysis } from '../analysis.ts';
import type { AnomalyCollector } from '../anomalies.ts';
import { formatKey, formatMicroOpValue, formatTxnId, formatValueCode } from '../explain/format.ts';
import { IntPairMap } from '../pair-map.ts';
import { isAborted, isRead, isUpdate } from '../transaction-history.ts';
import { listElementsOf } from './versions.ts';

/**
 * The order of a list's appends. Unlike `ListVersions`, it allows for dirty reads and repeated
 * elements.
 */
export interface AppendOrder {
  /** The longest read, not counting aborted elements; -1 if there is none. */
  read: number;
  elements: Int32Array;
  /** True if every read is a prefix of `elements`, so that all other appends came later. */
  agreed: boolean;
}

/**
 * Infers each key's append order. Reports duplicate elements and, if reads must be `committed`,
 * reads that disagree.
 */
export function* inferAppendOrders(
  analysis: TransactionAnalysis,
  committed: boolean,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, readonly AppendOrder[]> {
  const { history, isList, writers } = analysis;
  const orders = Array.from(isList, (): AppendOrder => ({ read: -1, elements: new Int32Array(), agreed: true }));
  const appends = yield* countAppends(analysis);
  for (let m = 0; m < history.txns.f.length; m++) {
    if ((m & 0xff) === 0) yield { done: m, of: history.txns.f.length };
    const key = history.txns.key[m];
    const order = orders[key];
    if (isList[key] === 0 || !isRead(history, m) || isPrefix(listElementsOf(history, m), order.elements)) continue;
    if (!anomalies.has('duplicate-elements')) checkDuplicates(analysis, appends, m, anomalies);
    const elements = listElementsOf(history, m).filter((element) => writers.byValue.get(key, element) >= 0);
    if (!isPrefix(elements, order.elements) && !isPrefix(order.elements, elements)) {
      order.agreed = false;
      if (committed && writers.distinct[key] === 0)
        anomalies.add('incompatible-order', () => ({
          rows: [history.rowOf[order.read], history.rowOf[m]],
          reason: `${formatTxnId(history, m)} read ${formatMicroOpValue(history, m)} from ${formatKey(history, m)} and ${formatTxnId(history, order.read)} read ${formatMicroOpValue(history, order.read)}: neither is a prefix of the other`,
        }));
    }
    if (elements.length <= order.elements.length) continue;
    order.read = m;
    order.elements = elements;
  }
  return orders;
}

/**
 * How often each element was appended. Aborted appends count only for elements that have no others.
 */
function* countAppends({
  history,
  writers,
  isList,
}: TransactionAnalysis): Generator<CheckProgress, (key: number, element: number) => number> {
  const { key, value: code } = history.txns;
  const first = new IntPairMap(key.length);
  const counts = new Int32Array(key.length);
  for (let m = 0; m < key.length; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: key.length };
    if (isList[key[m]] === 0 || !isUpdate(history, m)) continue;
    const hasOtherWriter = isAborted(history, m) && writers.byValue.get(key[m], code[m]) >= 0;
    if (hasOtherWriter) continue;
    if (first.get(key[m], code[m]) < 0) first.set(key[m], code[m], m);
    counts[first.get(key[m], code[m])]++;
  }
  return (k, element) => counts[first.get(k, element)] ?? 0;
}

function checkDuplicates(
  { history, writers }: TransactionAnalysis,
  appends: (key: number, element: number) => number,
  m: number,
  anomalies: AnomalyCollector,
): void {
  const key = history.txns.key[m];
  const seen = new Map<number, number>();
  for (const element of listElementsOf(history, m)) {
    const count = (seen.get(element) ?? 0) + 1;
    seen.set(element, count);
    if (count === 1 || count <= appends(key, element)) continue;
    anomalies.add('duplicate-elements', () => ({
      rows: [writers.byValue.get(key, element), m]
        .filter((microOp) => microOp >= 0)
        .map((microOp) => history.rowOf[microOp]),
      reason: `${formatTxnId(history, m)} read ${formatValueCode(history, element)} in ${formatKey(history, m)} more often than it was appended`,
    }));
    return;
  }
}
