import { isPrefix } from '../../../core/arrays.ts';
import type { CheckProgress } from '../../model.ts';
import type { TransactionAnalysis } from '../analysis.ts';
import type { AnomalyCollector } from '../anomalies.ts';
import { formatKey, formatMicroOpValue, formatTxnId, formatValueCode } from '../explain/format.ts';
import { IntPairMap } from '../pair-map.ts';
import { isAborted, isRead, isUpdate, type TransactionHistory } from '../transaction-history.ts';
import { listElementsOf } from './versions.ts';

// The order of appends for read committed and read uncommitted. `m` is a micro-operation: one read or append of a
// transaction. `writers.byValue` finds an element's non-aborted append, or -1.

/**
 * The order of a list's appends. Unlike `ListVersions`, it allows for dirty reads and repeated
 * elements. For example, the reads [1] and [1 2 3] give the `elements` [1 2 3]. A further read of
 * [2] leaves them unchanged, but clears `agreed`.
 */
export interface AppendOrder {
  /** The micro-operation of the read with the most `elements`, or -1 if no read has any. */
  read: number;
  /** That read's result, without the elements that were aborted or never appended. */
  elements: Int32Array;
  /** True if every read is a prefix of `elements`, so that all other appends came later. */
  agreed: boolean;
}

/**
 * Infers each key's append order. Reports duplicate elements and, under read committed, reads that
 * disagree.
 */
export function* inferAppendOrders(
  analysis: TransactionAnalysis,
  isReadCommitted: boolean,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, readonly AppendOrder[]> {
  const { history, isList, writers } = analysis;
  const orders = Array.from(isList, (): AppendOrder => ({ read: -1, elements: new Int32Array(), agreed: true }));
  const appendCount = yield* countAppends(analysis);
  for (let m = 0; m < history.txns.f.length; m++) {
    if ((m & 0xff) === 0) yield { done: m, of: history.txns.f.length };
    const key = history.txns.key[m];
    const order = orders[key];
    if (isList[key] === 0 || !isRead(history, m)) continue;
    const result = listElementsOf(history, m);
    const showsNothingNew = isPrefix(result, order.elements);
    if (showsNothingNew) continue;
    // One example is enough, and `checkListAnomalies` may already have found it.
    if (!anomalies.has('duplicate-elements')) checkDuplicates(analysis, appendCount, m, anomalies);

    const elements = result.filter((element) => writers.byValue.get(key, element) >= 0);
    if (!isPrefix(elements, order.elements) && !isPrefix(order.elements, elements)) {
      order.agreed = false;
      // If the key's elements are distinct, `checkListAnomalies` has already compared its reads.
      if (isReadCommitted && writers.distinct[key] === 0) reportIncompatibleReads(history, m, order.read, anomalies);
    }
    if (elements.length > order.elements.length) {
      order.read = m;
      order.elements = elements;
    }
  }
  return orders;
}

function reportIncompatibleReads(
  history: TransactionHistory,
  read: number,
  longest: number,
  anomalies: AnomalyCollector,
): void {
  anomalies.add('incompatible-order', () => {
    const describe = (m: number): string => `${formatTxnId(history, m)} read ${formatMicroOpValue(history, m)}`;
    return {
      rows: [history.rowOf[longest], history.rowOf[read]],
      reason: `${describe(read)} from ${formatKey(history, read)} and ${describe(longest)}: neither is a prefix of the other`,
    };
  });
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
  // An element's count is stored under the micro-operation of its first append.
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
  return (k, element) => {
    const append = first.get(k, element);
    return append < 0 ? 0 : counts[append];
  };
}

/** Reports the first element that read `m` contains repeatedly, and more often than it was appended. */
function checkDuplicates(
  { history, writers }: TransactionAnalysis,
  appendCount: (key: number, element: number) => number,
  m: number,
  anomalies: AnomalyCollector,
): void {
  const key = history.txns.key[m];
  const seen = new Map<number, number>();
  for (const element of listElementsOf(history, m)) {
    const count = (seen.get(element) ?? 0) + 1;
    seen.set(element, count);
    if (count === 1 || count <= appendCount(key, element)) continue;
    anomalies.add('duplicate-elements', () => ({
      rows: [writers.byValue.get(key, element), m]
        .filter((microOp) => microOp >= 0)
        .map((microOp) => history.rowOf[microOp]),
      reason: `${formatTxnId(history, m)} read ${formatValueCode(history, element)} in ${formatKey(history, m)} more often than it was appended`,
    }));
    return;
  }
}
