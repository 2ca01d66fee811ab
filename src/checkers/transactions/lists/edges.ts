import type { CheckProgress } from '../../model.ts';
import { connectAllPairs, type EdgeList, RW, WR, WW } from '../graph/dependency-graph.ts';
import { isRead, isUpdate, type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { WriterIndex } from '../writer-index.ts';
import { type ListVersions, listElementsOf } from './versions.ts';

// `m` is a micro-operation: one read or append of a transaction. `lists` (versions.ts) compares everything with the
// key's longest read. From `lists.start[key]` on, `lists.elements` holds the append of each of its elements, or a
// negative number if there is no valid one. `lists.position` is -1 for an append that is not in that read (it is
// unobserved), and `lists.length` is -1 for a read that is not a prefix of it. Aborted transactions have the index -1,
// and get no edges.

/**
 * Adds Adya's dependencies for list keys (Kingsbury & Alvaro, section 4.3). An append follows the
 * append of the preceding element (ww) and all reads that end at that element (rw). A read follows
 * the append of its last element (wr). Unobserved appends follow the last append and all complete
 * reads of the longest list, and may be in any order among themselves.
 *
 * For example, if T appends 1, U appends 2, the longest read is [1 2], and R reads [1], then
 * T -ww-> U, T -wr-> R and R -rw-> U.
 */
export function* addListEdges(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  edges: EdgeList,
): Generator<CheckProgress, void> {
  const { txns } = history;
  const microOpCount = txns.f.length;
  const keys = lists.includesKey.length;
  // Two chains (linked lists) for each key: the reads of the whole longest list, and the unobserved appends.
  const lastFullRead = new Int32Array(keys).fill(-1);
  const lastUnobserved = new Int32Array(keys).fill(-1);
  const previousInChain = new Int32Array(microOpCount).fill(-1);
  for (let m = 0; m < microOpCount; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: microOpCount };
    const key = txns.key[m];
    const t = transactionOf(history, m);
    if (lists.includesKey[key] === 0 || t < 0) continue;

    const longest = lists.start[key + 1] - lists.start[key];
    if (isUpdate(history, m)) {
      const isObserved = lists.position[m] >= 0;
      if (!isObserved) {
        previousInChain[m] = lastUnobserved[key];
        lastUnobserved[key] = m;
      }
      const lengthBefore = isObserved ? lists.position[m] : longest;
      const writer = lengthBefore === 0 ? -1 : lists.elements[lists.start[key] + lengthBefore - 1];
      if (writer >= 0) edges.add(transactionOf(history, writer), t, WW);
    } else if (isRead(history, m)) {
      addReadEdges(history, lists, writers, edges, m);
      if (lists.length[m] === longest) {
        previousInChain[m] = lastFullRead[key];
        lastFullRead[key] = m;
      }
    }
  }

  for (let key = 0; key < keys; key++) {
    if ((key & 0xfff) === 0) yield { done: key, of: keys };
    const fullReaders = transactionsInChain(history, previousInChain, lastFullRead[key]);
    const unobservedWriters = transactionsInChain(history, previousInChain, lastUnobserved[key]);
    connectAllPairs(edges, fullReaders, unobservedWriters, RW);
  }
}

/** Orders read `m` after the append of its last element, and before that of the next element in the longest read. */
function addReadEdges(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  edges: EdgeList,
  m: number,
): void {
  const key = history.txns.key[m];
  const t = transactionOf(history, m);
  let length = lists.length[m];
  if (length !== 0) {
    const codes = listElementsOf(history, m);
    const last = writers.byValue.get(key, codes[codes.length - 1]);
    // The element was aborted or never appended, which anomalies.ts reports.
    if (last < 0) return;
    const writer = transactionOf(history, last);
    // A read that ends in the transaction's own append needs no edge: a ww edge already orders it
    // before the next append.
    if (writer === t) return;
    edges.add(writer, t, WR);

    // Treat a read that is not a prefix of the longest list as the prefix that ends in the same element.
    const isIncompatible = length < 0;
    if (isIncompatible) {
      if (lists.position[last] < 0) return;
      length = lists.position[last] + 1;
    }
  }

  const position = lists.start[key] + length;
  if (position >= lists.start[key + 1]) return;
  const next = lists.elements[position];
  if (next >= 0) edges.add(t, transactionOf(history, next), RW);
}

/** The transactions of a linked list of micro-operations, from `last` backwards. */
function transactionsInChain(
  history: TransactionHistory,
  previousInChain: Int32Array,
  last: number,
): readonly number[] {
  const transactions: number[] = [];
  for (let m = last; m >= 0; m = previousInChain[m]) transactions.push(transactionOf(history, m));
  return transactions;
}
