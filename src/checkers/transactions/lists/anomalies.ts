import { isPrefix } from '../../../core/arrays.ts';
import type { CheckProgress } from '../../model.ts';
import { explainUnsourcedRead } from '../../shared/explanation.ts';
import type { AnomalyCollector, AnomalyName } from '../anomalies.ts';
import { formatKey, formatMicroOpValue, formatTxnId, formatValueCode } from '../explain/format.ts';
import { isRead, isUpdate, type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { WriterIndex } from '../writer-index.ts';
import { type ListVersions, listElementsOf, REPEAT_MARKER } from './versions.ts';

// `m` is a micro-operation: one read or append of a transaction. In a valid history, each read of a list is a prefix of
// its longest read, so the elements of that one are examined once for all of them. For example, if the longest read is
// [1 2 3] and the append of 2 failed, each prefix longer than one element is an aborted read (G1a).
//
// `lists` (versions.ts) describes that longest read. `lists.elements` holds the append of each element, which is
// negative if it failed, never happened or is a repeat. `lists.position` is -1 for an append that is not in it, and
// `lists.length` is -1 for a read that is not a prefix of it. `writers` (writer-index.ts) finds an element's append
// (`byValue`, or `failed` if it aborted), and the `previous` and `next` append to the key in the same transaction. Each
// gives -1 if there is none. An aborted transaction has no index, so `transactionOf` gives -1 too.

/** What the current transaction has done to each key so far. */
interface KeyAccessState {
  /** The row of the last transaction to access the key. When another one does, the key's state is reset. */
  readonly owner: Int32Array;
  /**
   * The last read of the key (or -1), the number of appends since then, and the length of the
   * longest read.
   */
  readonly lastRead: Int32Array;
  readonly appendsSinceRead: Int32Array;
  readonly maxReadLength: Int32Array;
  /** The transaction's last append to the key. */
  readonly lastAppend: Int32Array;
}

/**
 * Reports the list anomalies that are visible in one read or one transaction, without cycle
 * detection.
 */
export function* checkListAnomalies(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, void> {
  const { txns } = history;
  const microOpCount = txns.f.length;
  const keys = lists.includesKey.length;
  const state: KeyAccessState = {
    owner: new Int32Array(keys).fill(-1),
    lastRead: new Int32Array(keys),
    appendsSinceRead: new Int32Array(keys),
    maxReadLength: new Int32Array(keys),
    lastAppend: new Int32Array(keys),
  };
  const bad = findBadElements(history, lists, writers);
  for (let key = 0; key < keys; key++) checkDirtyUpdates(history, lists, writers, anomalies, key);

  for (let m = 0; m < microOpCount; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: microOpCount };
    const key = txns.key[m];
    if (lists.includesKey[key] === 0 || transactionOf(history, m) < 0) continue;
    if (state.owner[key] !== history.rowOf[m]) {
      state.owner[key] = history.rowOf[m];
      state.lastRead[key] = -1;
      state.appendsSinceRead[key] = 0;
      state.maxReadLength[key] = 0;
    }
    if (isUpdate(history, m)) {
      state.appendsSinceRead[key]++;
      state.lastAppend[key] = m;
      checkAppend(history, lists, writers, anomalies, state, m);
    } else if (isRead(history, m)) {
      checkRead(history, lists, writers, anomalies, bad, m);
      checkInternalConsistency(history, writers, anomalies, state, m);
      state.lastRead[key] = m;
      state.appendsSinceRead[key] = 0;
      if (lists.length[m] > state.maxReadLength[key]) state.maxReadLength[key] = lists.length[m];
    }
  }
}

/**
 * For each key's longest read, the position of its first unwritten, aborted or duplicate element,
 * or its length if there is none.
 */
interface BadElementPositions {
  readonly garbage: Int32Array;
  readonly failed: Int32Array;
  readonly duplicate: Int32Array;
}

function findBadElements(history: TransactionHistory, lists: ListVersions, writers: WriterIndex): BadElementPositions {
  const keys = lists.includesKey.length;
  const positions = { garbage: new Int32Array(keys), failed: new Int32Array(keys), duplicate: new Int32Array(keys) };
  for (let key = 0; key < keys; key++) {
    const from = lists.start[key];
    const end = lists.start[key + 1];
    const length = end - from;
    positions.garbage[key] = length;
    positions.failed[key] = length;
    positions.duplicate[key] = length;
    if (length === 0) continue;
    const codes = listElementsOf(history, lists.longest[key]);
    // Go backwards, so that the first position of each kind wins.
    for (let p = length - 1; p >= 0; p--) {
      const writer = lists.elements[from + p];
      if (writer >= 0) continue;
      if (writer === REPEAT_MARKER) positions.duplicate[key] = p;
      else if (writers.failed.get(key, codes[p]) >= 0) positions.failed[key] = p;
      else positions.garbage[key] = p;
    }
  }
  return positions;
}

/**
 * Reports a committed append that follows an element of an aborted transaction, which makes aborted
 * state part of committed state (Kingsbury & Alvaro, section 6.1).
 */
function checkDirtyUpdates(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
  key: number,
): void {
  if (lists.longest[key] < 0) return;
  const codes = listElementsOf(history, lists.longest[key]);
  // The last aborted append since the last committed one, or -1.
  let pendingFailed = -1;
  for (let p = 0; p < codes.length; p++) {
    const writer = lists.elements[lists.start[key] + p];
    if (writer < 0) {
      const failed = writers.failed.get(key, codes[p]);
      if (failed >= 0) pendingFailed = failed;
      continue;
    }
    if (pendingFailed < 0) continue;

    const failed = pendingFailed;
    pendingFailed = -1;
    anomalies.add('dirty-update', () => ({
      rows: [history.rowOf[failed], history.rowOf[writer], history.rowOf[lists.longest[key]]],
      reason: `${formatTxnId(history, writer)} appended ${formatMicroOpValue(history, writer)} to ${formatKey(history, writer)} after ${formatMicroOpValue(history, failed)} from ${formatTxnId(history, failed)}, which failed`,
    }));
  }
}

/**
 * A transaction's elements must appear in the order it appended them, and it must not read them
 * before appending them.
 */
function checkAppend(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
  state: KeyAccessState,
  m: number,
): void {
  const position = lists.position[m];
  if (position < 0) return;
  const key = history.txns.key[m];
  const longest = lists.longest[key];
  // An earlier read of this transaction was long enough to include the element.
  if (position < state.maxReadLength[key]) {
    anomalies.add('future-read', () => ({
      rows: [history.rowOf[m]],
      reason: `${formatTxnId(history, m)} read ${formatMicroOpValue(history, m)} in ${formatKey(history, m)} before it appended it`,
    }));
  }

  const previous = writers.previous[m];
  if (previous < 0) return;
  const before = lists.position[previous];
  if (before >= 0 && before < position) return;
  anomalies.add('incompatible-order', () => ({
    rows: [history.rowOf[m], history.rowOf[longest]],
    reason: `${formatTxnId(history, m)} appended ${formatMicroOpValue(history, previous)} to ${formatKey(history, m)} before ${formatMicroOpValue(history, m)}, but ${formatTxnId(history, longest)} read ${formatMicroOpValue(history, longest)}`,
  }));
}

/**
 * Checks a read for unwritten, aborted or duplicate elements, an incompatible order and an
 * intermediate state (G1b).
 */
function checkRead(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
  bad: BadElementPositions,
  m: number,
): void {
  const key = history.txns.key[m];
  const length = lists.length[m];
  if (length === 0) return;
  const codes = listElementsOf(history, m);
  const isPrefixOfLongest = length > 0;
  if (!isPrefixOfLongest) {
    checkIncompatibleRead(history, lists, writers, anomalies, m, codes);
  } else {
    if (length > bad.garbage[key])
      reportBadElement(history, writers, anomalies, 'garbage-read', m, codes[bad.garbage[key]]);
    if (length > bad.failed[key]) reportBadElement(history, writers, anomalies, 'G1a', m, codes[bad.failed[key]]);
    if (length > bad.duplicate[key])
      reportBadElement(history, writers, anomalies, 'duplicate-elements', m, codes[bad.duplicate[key]]);
  }

  // The state is intermediate if another transaction appended its last element and then appended to the key again.
  const last = writers.byValue.get(key, codes[codes.length - 1]);
  if (last < 0 || history.rowOf[last] === history.rowOf[m]) return;
  const next = writers.next[last];
  if (next < 0) return;
  anomalies.add('G1b', () => ({
    rows: [history.rowOf[last], history.rowOf[m]],
    reason: `${formatTxnId(history, m)} read ${formatKey(history, m)} with ${formatMicroOpValue(history, last)} at its end, after which ${formatTxnId(history, last)} itself appended ${formatMicroOpValue(history, next)}`,
  }));
}

/** Reports a read that is not a prefix of the longest read, and checks each of its elements. */
function checkIncompatibleRead(
  history: TransactionHistory,
  lists: ListVersions,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
  m: number,
  codes: Int32Array,
): void {
  const key = history.txns.key[m];
  const longest = lists.longest[key];
  anomalies.add('incompatible-order', () => ({
    rows: [history.rowOf[m], history.rowOf[longest]],
    reason:
      `${formatTxnId(history, m)} read ${formatMicroOpValue(history, m)} from ${formatKey(history, m)} and ${formatTxnId(history, longest)} read ` +
      `${formatMicroOpValue(history, longest)}: neither is a prefix of the other`,
  }));
  const seen = new Set<number>();
  const reported = new Set<AnomalyName>();
  for (const element of codes) {
    const name = seen.has(element) ? 'duplicate-elements' : classifyElement(writers, key, element);
    seen.add(element);
    if (name === undefined || reported.has(name)) continue;
    reported.add(name);
    reportBadElement(history, writers, anomalies, name, m, element);
  }
}

function classifyElement(writers: WriterIndex, key: number, element: number): 'garbage-read' | 'G1a' | undefined {
  if (writers.byValue.get(key, element) >= 0) return undefined;
  return writers.failed.get(key, element) >= 0 ? 'G1a' : 'garbage-read';
}

function reportBadElement(
  history: TransactionHistory,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
  name: AnomalyName,
  m: number,
  element: number,
): void {
  anomalies.add(name, () => {
    const key = history.txns.key[m];
    const read = `${formatTxnId(history, m)} read ${formatValueCode(history, element)} in ${formatKey(history, m)}`;
    const failed = writers.failed.get(key, element);
    if (name === 'G1a')
      return {
        rows: [history.rowOf[failed], history.rowOf[m]],
        reason: `${read}, which the failed transaction ${formatTxnId(history, failed)} appended`,
      };
    if (name === 'garbage-read')
      return {
        rows: [history.rowOf[m]],
        ...explainUnsourcedRead(
          history.columns.id[history.rowOf[m]],
          formatValueCode(history, element),
          'appended',
          read,
        ),
      };
    const writer = writers.byValue.get(key, element);
    const rows = writer < 0 ? [history.rowOf[m]] : [history.rowOf[writer], history.rowOf[m]];
    return { rows, reason: `${read} twice, but it was appended only once` };
  });
}

/**
 * A read must return the transaction's previous read of the key, followed by its own appends since
 * then.
 */
function checkInternalConsistency(
  history: TransactionHistory,
  writers: WriterIndex,
  anomalies: AnomalyCollector,
  state: KeyAccessState,
  m: number,
): void {
  if (isInternallyConsistent(history, writers, state, m)) return;
  anomalies.add('internal', () => {
    const key = history.txns.key[m];
    const rows = [history.rowOf[m]];
    const readText = `${formatTxnId(history, m)} read ${formatMicroOpValue(history, m)} from ${formatKey(history, m)}`;
    const previousRead = state.lastRead[key];
    if (previousRead < 0) return { rows, reason: `${readText}, though it had appended to it before` };

    const appends = state.appendsSinceRead[key];
    const times = appends === 1 ? 'once' : `${appends} times`;
    const appendText = appends === 0 ? '' : ` and had appended to it ${times}`;
    return { rows, reason: `${readText} after it had read ${formatMicroOpValue(history, previousRead)}${appendText}` };
  });
}

function isInternallyConsistent(
  history: TransactionHistory,
  writers: WriterIndex,
  state: KeyAccessState,
  m: number,
): boolean {
  const key = history.txns.key[m];
  const codes = listElementsOf(history, m);
  const ownAppendsStart = codes.length - state.appendsSinceRead[key];
  if (ownAppendsStart < 0) return false;

  const previousRead = state.lastRead[key];
  if (previousRead >= 0) {
    const previousCodes = listElementsOf(history, previousRead);
    if (previousCodes.length !== ownAppendsStart || !isPrefix(previousCodes, codes)) return false;
  }

  // Compare the transaction's own appends with the end of the list, backwards.
  let append = state.lastAppend[key];
  for (let p = codes.length - 1; p >= ownAppendsStart; p--) {
    if (history.txns.value[append] !== codes[p]) return false;
    append = writers.previous[append];
  }
  return true;
}
