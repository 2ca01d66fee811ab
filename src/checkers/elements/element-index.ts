import { ADD, APPEND, FAIL, type HistoryColumns, OK, READ, REMOVE } from '../../history/columns.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { groupRows, groupRowsByKey, type RowGroups } from '../shared/rows.ts';

const NONE = -1;
const NO_ELEMENTS = new Int32Array(0);

/**
 * For every element added to a set or list, the operations that added and observed it. Elements are
 * numbered across all keys, and -1 means no row.
 */
export interface ElementIndex {
  readonly rowsByKey: RowGroups;
  readonly size: number;
  readonly key: Int32Array;
  /**
   * Each element's first add or append that may have taken effect, and its first acknowledged one.
   */
  readonly added: Int32Array;
  readonly acked: Int32Array;
  /** 1 if the element may have been removed, in which case its absence proves nothing. */
  readonly removed: Uint8Array;
  /**
   * Among the successful reads that contain the element, the first to return and the last to be
   * called.
   */
  readonly firstRead: Int32Array;
  readonly lastRead: Int32Array;
  /**
   * How often the element may occur in a read: once in a set, or once per possible append in a
   * list.
   */
  readonly maxOccurrences: Int32Array;
  /** For each element, a successful read that contains it more than `maxOccurrences` times. */
  readonly duplicateRead: Int32Array;
  /**
   * For each key: a read of an element whose add had not begun when the read returned, that
   * element's code, and the number of such cases.
   */
  readonly phantom: Int32Array;
  readonly phantomCode: Int32Array;
  readonly phantoms: Int32Array;
  readonly pairs: PairInterner;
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
): Generator<{ done: number; of: number }, ElementIndex> {
  const pairs = new PairInterner();
  const { count, key, effect, status, value } = columns;
  for (let i = 0; i < count; i++) {
    const adds = effect[i] === ADD || effect[i] === APPEND;
    if (adds && status[i] !== FAIL && selected[key[i]] === 1) pairs.add(key[i], value[i]);
  }
  const rows = (): Int32Array => new Int32Array(pairs.size).fill(NONE);
  const keys = (): Int32Array => new Int32Array(columns.keys.length).fill(NONE);
  const index: ElementIndex = {
    rowsByKey: groupRowsByKey(columns),
    size: pairs.size,
    key: new Int32Array(pairs.size),
    pairs,
    added: rows(),
    acked: rows(),
    firstRead: rows(),
    lastRead: rows(),
    duplicateRead: rows(),
    removed: new Uint8Array(pairs.size),
    maxOccurrences: new Int32Array(pairs.size),
    phantom: keys(),
    phantomCode: keys(),
    phantoms: new Int32Array(columns.keys.length),
  };
  indexUpdates(columns, index);
  const lastSeenIn = rows();
  const times = new Int32Array(pairs.size);
  for (let i = 0; i < count; i++) {
    if (effect[i] !== READ || status[i] !== OK || selected[key[i]] !== 1) continue;
    indexRead(columns, index, lastSeenIn, times, i);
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
    const before = acked[e];
    if (status[i] === OK && (before === NONE || ret[i] < ret[before])) acked[e] = i;
  }
}

/** `times` counts each element's occurrences in the read that `lastSeenIn` names. */
function indexRead(
  columns: HistoryColumns,
  index: ElementIndex,
  lastSeenIn: Int32Array,
  times: Int32Array,
  row: number,
): void {
  const { key, call, ret } = columns;
  const k = key[row];
  // Allocated only if the read contains an unexpected element.
  let unexpected: Set<number> | undefined;
  for (const code of elementsReadBy(columns, row)) {
    const e = index.pairs.find(k, code);
    const isPhantom = e < 0 || call[index.added[e]] > ret[row];
    if (isPhantom && !unexpected?.has(code)) {
      unexpected ??= new Set();
      unexpected.add(code);
      index.phantoms[k]++;
      if (index.phantom[k] === NONE) {
        index.phantom[k] = row;
        index.phantomCode[k] = code;
      }
    }
    if (e < 0) continue;

    times[e] = lastSeenIn[e] === row ? times[e] + 1 : 1;
    lastSeenIn[e] = row;
    if (times[e] > index.maxOccurrences[e] && index.duplicateRead[e] === NONE) index.duplicateRead[e] = row;

    const first = index.firstRead[e];
    if (first === NONE || ret[row] < ret[first]) index.firstRead[e] = row;
    // Rows are in invocation order, so this is the latest read of the element so far.
    index.lastRead[e] = row;
  }
}

/**
 * For each element, finds the last successful read that began after the element's `known` rank and
 * lacks it, or -1. Scans the reads backwards. Only the elements that a read contains stay pending,
 * so the time is linear in the total size of the reads.
 */
export function* findLastMissingReads(
  columns: HistoryColumns,
  index: ElementIndex,
  known: Int32Array,
): Generator<{ done: number; of: number }, Int32Array> {
  const { effect, status, call } = columns;
  const { from, rows } = index.rowsByKey;
  const missed = new Int32Array(index.size).fill(NONE);
  const lastSeenIn = new Int32Array(index.size).fill(NONE);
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

      // Filter `pending` in place.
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
