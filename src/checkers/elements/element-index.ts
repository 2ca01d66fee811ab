import { ADD, APPEND, FAIL, type HistoryColumns, OK, READ, REMOVE } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { groupRows, groupRowsByKey, type RowGroups } from '../shared/rows.ts';

/** No row. It is below every row, so it compares as called earlier than any operation. */
export const NONE = -1;
const NO_ELEMENTS = new Int32Array(0);

/**
 * For every element added to a set or list, the operations that added and observed it. An element is a key and a value,
 * so 7 in set x and 7 in set y are two elements. They are numbered from 0 across all keys, and that number (`e`)
 * indexes the arrays, except where they are described as per key.
 */
export interface ElementIndex {
  readonly rowsByKey: RowGroups;
  /** Maps a key and a value code to the element's number. */
  readonly pairs: PairInterner;
  /** The number of elements. */
  readonly size: number;
  readonly key: Int32Array;
  /** The first-called add or append that may have taken effect, and the first to be acknowledged, or `NONE`. */
  readonly added: Int32Array;
  readonly acked: Int32Array;
  /** 1 if the element may have been removed, in which case its absence proves nothing. */
  readonly removed: Uint8Array;
  /**
   * Among the successful reads that contain the element, the first to return and the last to be
   * called, or `NONE`.
   */
  readonly firstRead: Int32Array;
  readonly lastRead: Int32Array;
  /**
   * How often the element may occur in a read: once in a set, or once per possible append in a
   * list.
   */
  readonly maxOccurrences: Int32Array;
  /** The first successful read that contains the element more than `maxOccurrences` times, or `NONE`. */
  readonly duplicateRead: Int32Array;
  /**
   * A value is unexpected if no add of it had begun when the read returned. Per key: the first read with such a value,
   * that value's code, and the number of cases, counting a value once for each read.
   */
  readonly unexpectedRead: Int32Array;
  readonly unexpectedCode: Int32Array;
  readonly unexpectedCount: Int32Array;
}

/** The elements returned by a successful read. Nil counts as empty. */
function elementsReadBy({ value, dictionary }: HistoryColumns, row: number): Int32Array {
  return dictionary.elements(value[row]) ?? NO_ELEMENTS;
}

/**
 * Indexes the selected keys, in time linear in the number of operations and the total size of the
 * reads.
 */
export function* buildElementIndex(
  columns: HistoryColumns,
  selected: Uint8Array,
): Generator<CheckProgress, ElementIndex> {
  const pairs = new PairInterner();
  const { count, key, effect, status, value } = columns;
  for (let i = 0; i < count; i++) {
    const adds = effect[i] === ADD || effect[i] === APPEND;
    if (adds && status[i] !== FAIL && selected[key[i]] === 1) pairs.add(key[i], value[i]);
  }

  const nonePerElement = (): Int32Array => new Int32Array(pairs.size).fill(NONE);
  const nonePerKey = (): Int32Array => new Int32Array(columns.keys.length).fill(NONE);
  const index: ElementIndex = {
    rowsByKey: groupRowsByKey(columns),
    size: pairs.size,
    key: new Int32Array(pairs.size),
    pairs,
    added: nonePerElement(),
    acked: nonePerElement(),
    firstRead: nonePerElement(),
    lastRead: nonePerElement(),
    duplicateRead: nonePerElement(),
    removed: new Uint8Array(pairs.size),
    maxOccurrences: new Int32Array(pairs.size),
    unexpectedRead: nonePerKey(),
    unexpectedCode: nonePerKey(),
    unexpectedCount: new Int32Array(columns.keys.length),
  };
  indexUpdates(columns, index);

  const lastSeenIn = nonePerElement();
  const timesSeen = new Int32Array(pairs.size);
  for (let i = 0; i < count; i++) {
    if (effect[i] !== READ || status[i] !== OK || selected[key[i]] !== 1) continue;
    indexRead(columns, index, lastSeenIn, timesSeen, i);
    if ((i & 0xff) === 0) yield { done: i, of: count };
  }
  return index;
}

function indexUpdates(
  { count, key, effect, status, value, ret }: HistoryColumns,
  { pairs, key: keyOf, added, acked, removed, maxOccurrences }: ElementIndex,
): void {
  for (let i = 0; i < count; i++) {
    const kind = effect[i];
    if (kind === READ || status[i] === FAIL) continue;
    const e = pairs.find(key[i], value[i]);
    if (e < 0) continue;
    if (kind === REMOVE) {
      removed[e] = 1;
      continue;
    }

    keyOf[e] = key[i];
    maxOccurrences[e] = kind === APPEND ? maxOccurrences[e] + 1 : 1;
    if (added[e] === NONE) added[e] = i;
    const earliest = acked[e];
    if (status[i] === OK && (earliest === NONE || ret[i] < ret[earliest])) acked[e] = i;
  }
}

/** `timesSeen` counts each element's occurrences in the read that `lastSeenIn` names. */
function indexRead(
  columns: HistoryColumns,
  index: ElementIndex,
  lastSeenIn: Int32Array,
  timesSeen: Int32Array,
  row: number,
): void {
  const { key, call, ret } = columns;
  const k = key[row];
  // Allocated only if the read contains an unexpected element.
  let unexpected: Set<number> | undefined;
  for (const code of elementsReadBy(columns, row)) {
    const e = index.pairs.find(k, code);
    const isUnexpected = e < 0 || call[index.added[e]] > ret[row];
    if (isUnexpected && !unexpected?.has(code)) {
      unexpected ??= new Set();
      unexpected.add(code);
      index.unexpectedCount[k]++;
      if (index.unexpectedRead[k] === NONE) {
        index.unexpectedRead[k] = row;
        index.unexpectedCode[k] = code;
      }
    }
    if (e < 0) continue;

    timesSeen[e] = lastSeenIn[e] === row ? timesSeen[e] + 1 : 1;
    lastSeenIn[e] = row;
    if (timesSeen[e] > index.maxOccurrences[e] && index.duplicateRead[e] === NONE) index.duplicateRead[e] = row;

    const first = index.firstRead[e];
    if (first === NONE || ret[row] < ret[first]) index.firstRead[e] = row;
    // Rows are in invocation order, so this is the latest read of the element so far.
    index.lastRead[e] = row;
  }
}

/**
 * For each element, finds the last successful read that lacks it although it began after the rank `known[e]`, or
 * `NONE`. The caller chooses that rank, from which the element counts as present. `NEVER` exempts the element.
 *
 * Scans each key's reads backwards. An element stays pending only while each read contains it, so the time is linear in
 * the total size of the reads.
 */
export function* findLastMissingReads(
  columns: HistoryColumns,
  index: ElementIndex,
  known: Int32Array,
): Generator<CheckProgress, Int32Array> {
  const { effect, status, call } = columns;
  const { from, rows } = index.rowsByKey;
  const missed = new Int32Array(index.size).fill(NONE);
  const lastSeenIn = new Int32Array(index.size).fill(NONE);
  // Here the `rows` of the groups are element numbers.
  const elements = groupRows(index.key, columns.keys.length);

  for (let k = 0; k < columns.keys.length; k++) {
    let pending = elements.rows.slice(elements.from[k], elements.from[k + 1]);
    for (let j = from[k + 1] - 1; j >= from[k] && pending.length > 0; j--) {
      const row = rows[j];
      if (effect[row] !== READ || status[row] !== OK) continue;
      if ((j & 0xff) === 0) yield { done: j, of: rows.length };

      for (const code of elementsReadBy(columns, row)) {
        const e = index.pairs.find(k, code);
        if (e >= 0) lastSeenIn[e] = row;
      }

      // Filter `pending` in place. If this read began before an element was known, so did all the remaining ones.
      let pendingCount = 0;
      for (const e of pending) {
        const mustBeRead = known[e] < call[row];
        if (!mustBeRead) continue;
        if (lastSeenIn[e] === row) pending[pendingCount++] = e;
        else missed[e] = row;
      }
      pending = pending.subarray(0, pendingCount);
    }
  }
  return missed;
}
