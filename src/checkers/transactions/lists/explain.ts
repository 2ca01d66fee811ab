import {
  type ExplanationClause,
  formatKey,
  formatMicroOpValue,
  formatRowId,
  formatTxnId,
  formatValueCode,
  microOpsOf,
} from '../explain/format.ts';
import { RW, WR, WW } from '../graph/dependency-graph.ts';
import type { Dependency } from '../graph/shortest-paths.ts';
import { isRead, isUpdate, type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { WriterIndex } from '../writer-index.ts';
import { type ListVersions, listElementsOf } from './versions.ts';

// Words the edge from one transaction to another: `to` read an element that `from` appended (wr), appended after it
// (ww), or appended an element that a read of `from` lacks (rw). `m` is a micro-operation: one read or append of a
// transaction.
//
// `lists` (versions.ts) compares everything with the key's longest read. If that is [7 8], `lists.elements` holds the
// appends of 7 and 8, from `lists.start[key]` on. The append of 8 has `position` 1, and a read of [7] has `length` 1.
// An append of 9 has `position` -1, and a read of [8], which is not a prefix, has `length` -1.

/**
 * Explains an edge by list operations, or returns undefined if they do not imply it. Cites no extra
 * read if one in `citedRows` already proves the order of the elements.
 */
export function explainListDependency(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  step: Dependency,
  citedRows: ReadonlySet<number>,
): ExplanationClause | undefined {
  const { from, to, kind } = step;
  for (const m of microOpsOf(history, to)) {
    if (lists.includesKey[history.txns.key[m]] === 0) continue;

    let clause: ExplanationClause | undefined;
    if (kind === WR && isRead(history, m)) clause = explainReadDependency(history, writers, step, m);
    if (kind === WW && isUpdate(history, m)) clause = explainWriteDependency(history, lists, from, m, citedRows);
    if (kind === RW && isUpdate(history, m)) clause = explainAntiDependency(history, lists, writers, from, m);
    if (clause !== undefined) return clause;
  }
  return undefined;
}

/** The append of a read's last element, or -1. */
function lastAppendSeenBy(history: TransactionHistory, writers: WriterIndex, read: number): number {
  const last = listElementsOf(history, read).at(-1);
  return last === undefined ? -1 : writers.byValue.get(history.txns.key[read], last);
}

function explainReadDependency(
  history: TransactionHistory,
  writers: WriterIndex,
  { from, to }: Dependency,
  m: number,
): ExplanationClause | undefined {
  const writer = lastAppendSeenBy(history, writers, m);
  if (writer < 0 || transactionOf(history, writer) !== from) return undefined;
  const read = `${formatRowId(history, history.row[to])} read ${formatMicroOpValue(history, writer)}`;
  return { text: `${read} in ${formatKey(history, m)}, which ${formatTxnId(history, writer)} appended`, rows: [] };
}

/** The number of elements that precede an append in the longest read: all of them, if it is not in that read. */
function lengthBeforeAppend(history: TransactionHistory, lists: ListVersions, m: number): number {
  const key = history.txns.key[m];
  const position = lists.position[m];
  return position < 0 ? lists.start[key + 1] - lists.start[key] : position;
}

function explainWriteDependency(
  history: TransactionHistory,
  lists: ListVersions,
  from: number,
  m: number,
  citedRows: ReadonlySet<number>,
): ExplanationClause | undefined {
  const key = history.txns.key[m];
  const position = lengthBeforeAppend(history, lists, m);
  const writer = position === 0 ? -1 : lists.elements[lists.start[key] + position - 1];
  if (writer < 0 || transactionOf(history, writer) !== from) return undefined;
  const earlier = `${formatTxnId(history, writer)} appended ${formatMicroOpValue(history, writer)}`;
  const later = `${formatTxnId(history, m)} appended ${formatMicroOpValue(history, m)}`;
  const text = `${earlier} to ${formatKey(history, m)} before ${later}`;
  const proof = findSupportingRead(history, lists, key, position, citedRows);
  return { text, rows: proof === undefined ? [] : [proof] };
}

/**
 * The row of the shortest read with at least `length` elements, which proves their order. Undefined
 * if a cited row already does.
 */
function findSupportingRead(
  history: TransactionHistory,
  lists: ListVersions,
  key: number,
  length: number,
  citedRows: ReadonlySet<number>,
): number | undefined {
  let best = -1;
  for (let m = 0; m < history.txns.f.length; m++) {
    if (history.txns.key[m] !== key || !isRead(history, m) || lists.length[m] < length) continue;
    if (citedRows.has(history.rowOf[m])) return undefined;
    if (best < 0 || lists.length[m] < lists.length[best]) best = m;
  }
  return best < 0 ? undefined : history.rowOf[best];
}

/**
 * Explains an anti-dependency on a list: a read that lacks an element must precede that element's
 * append.
 */
function explainAntiDependency(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  from: number,
  m: number,
): ExplanationClause | undefined {
  const key = history.txns.key[m];
  const position = lengthBeforeAppend(history, lists, m);
  for (const r of microOpsOf(history, from)) {
    if (history.txns.key[r] !== key || !isRead(history, r)) continue;
    let length = lists.length[r];
    if (length < 0) {
      // Treat an incompatible read as the prefix of the longest list that ends in the same element.
      const writer = lastAppendSeenBy(history, writers, r);
      length = writer < 0 ? -1 : lists.position[writer] + 1;
    }
    if (length !== position) continue;
    const read = `${formatTxnId(history, r)} read ${formatValueCode(history, history.txns.value[r])}`;
    const missing = `${formatMicroOpValue(history, m)} appended by ${formatTxnId(history, m)}`;
    return { text: `${read} from ${formatKey(history, r)}, missing ${missing}`, rows: [] };
  }
  return undefined;
}
