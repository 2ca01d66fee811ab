import { isPrefix } from '../../../core/arrays.ts';
import type { CheckProgress } from '../../model.ts';
import { IntPairMap } from '../pair-map.ts';
import { isRead, type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { WriterIndex } from '../writer-index.ts';

/** Takes the place of an element's append if the element already occurs earlier in the list. */
export const REPEAT_MARKER = -2;

const EMPTY = new Int32Array();

/**
 * The version order of each list. A read of a list reveals all earlier versions ("traceability",
 * Kingsbury & Alvaro, section 3), so a key's versions are the prefixes of its longest read,
 * provided that every other read is one of them. Unobserved elements come after all of these;
 * otherwise the longest read would contain them.
 */
export interface ListVersions {
  /** 1 for each key that holds a list of distinct elements. */
  readonly includesKey: Uint8Array;
  /** The micro-operation of each key's longest read, or -1 if no read returned an element. */
  readonly longest: Int32Array;
  /**
   * From `start[key]` up to `start[key + 1]`, `elements` holds the append of each element of the
   * longest read: a micro-operation, -1 if no non-aborted append exists, or `REPEAT_MARKER`.
   */
  readonly start: Int32Array;
  readonly elements: Int32Array;
  /** For each append, the first position of its element in the longest read, or -1. */
  readonly position: Int32Array;
  /** For each read, its length, or -1 if it is not a prefix of the longest read. */
  readonly length: Int32Array;
}

/** The elements that a read returned. */
export function listElementsOf(history: TransactionHistory, m: number): Int32Array {
  return history.columns.dictionary.elements(history.txns.value[m]) ?? EMPTY;
}

export function* inferListVersions(
  history: TransactionHistory,
  includesKey: Uint8Array,
  writers: WriterIndex,
): Generator<CheckProgress, ListVersions> {
  const { txns, columns } = history;
  const microOpCount = txns.f.length;
  const longest = new Int32Array(columns.keys.length).fill(-1);
  const maxLength = new Int32Array(columns.keys.length);
  let reads = 0;
  for (let m = 0; m < microOpCount; m++) {
    if ((m & 0xffff) === 0) yield { done: m, of: microOpCount };
    const key = txns.key[m];
    if (includesKey[key] === 0 || !isRead(history, m)) continue;
    reads++;
    const { length } = listElementsOf(history, m);
    if (length <= maxLength[key]) continue;
    maxLength[key] = length;
    longest[key] = m;
  }
  const start = new Int32Array(columns.keys.length + 1);
  for (let k = 0; k < columns.keys.length; k++) start[k + 1] = start[k] + maxLength[k];
  const lists: ListVersions = {
    includesKey,
    longest,
    start,
    elements: new Int32Array(start[columns.keys.length]),
    position: new Int32Array(microOpCount).fill(-1),
    length: new Int32Array(microOpCount),
  };
  for (let k = 0; k < columns.keys.length; k++) {
    if ((k & 0xff) === 0) yield { done: k, of: columns.keys.length };
    resolveAppends(history, lists, writers, k);
  }
  yield* matchReadsToLongest(history, lists, reads);
  return lists;
}

/** Finds the append of each element in a key's longest read. */
function resolveAppends(
  history: TransactionHistory,
  { longest, start, elements, position }: ListVersions,
  writers: WriterIndex,
  key: number,
): void {
  const m = longest[key];
  if (m < 0) return;
  const codes = listElementsOf(history, m);
  const from = start[key];
  for (let p = 0; p < codes.length; p++) {
    const writer = writers.byValue.get(key, codes[p]);
    const isDuplicate = writer >= 0 && position[writer] >= 0;
    elements[from + p] = isDuplicate ? REPEAT_MARKER : writer;
    if (writer < 0 || isDuplicate) continue;
    position[writer] = p;
    history.committed[transactionOf(history, writer)] = 1;
  }
}

/**
 * Records whether each read is a prefix of the longest one. Identical results are compared only
 * once.
 */
function* matchReadsToLongest(
  history: TransactionHistory,
  lists: ListVersions,
  reads: number,
): Generator<CheckProgress, void> {
  const { txns } = history;
  const firstReadOf = new IntPairMap(reads);
  for (let m = 0; m < txns.f.length; m++) {
    if ((m & 0xfff) === 0) yield { done: m, of: txns.f.length };
    const key = txns.key[m];
    if (lists.includesKey[key] === 0 || !isRead(history, m)) continue;
    const code = txns.value[m];
    const before = firstReadOf.get(key, code);
    if (before >= 0) {
      lists.length[m] = lists.length[before];
      continue;
    }
    firstReadOf.set(key, code, m);
    const codes = listElementsOf(history, m);
    const fits = codes.length === 0 || isPrefix(codes, listElementsOf(history, lists.longest[key]));
    lists.length[m] = fits ? codes.length : -1;
  }
}
