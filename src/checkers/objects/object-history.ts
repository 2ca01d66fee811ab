import { ACQUIRE, CAS_MISMATCH, DEQUEUE, FAIL, type HistoryColumns, NEVER, OK, READ } from '../../history/columns.ts';
import { NO_VALUE, type ValueDictionary } from '../../history/value-dictionary.ts';

// An object is one key. Its operations are numbered from 0 in call order, and `i` usually names one. An event is a call
// or a return, and its rank is its position in time. If operation 0 is called, then operation 1, and then 0 returns,
// while the outcome of 1 stays unknown:
//
//   call = [1, 2]    ret = [3, NEVER]    events = [0, 1, 2, -1]

/** The operations on one object, as parallel arrays, with optional timing. */
export interface ObjectOperations {
  readonly count: number;
  readonly texts: ValueDictionary;
  readonly effect: Uint8Array;
  readonly value: Int32Array;
  readonly process: Int32Array;
  /** The rank of each return, or `NEVER` if the outcome is unknown. Without `call`, other values carry no meaning. */
  readonly ret: Int32Array;
  /** The expected value of a `cas`, or the sum that an `add` returned. */
  readonly expected: Int32Array;
  /** 1 for a `cas` whose comparison is known to have failed. */
  readonly unequal: Uint8Array;
  /** The rank of each call. Absent for models that ignore real time. */
  readonly call?: Int32Array;
  readonly events?: Int32Array;
}

/**
 * One object's operations in call order, with their events ranked 1, 2, … without gaps. Failed
 * operations and unfinished reads are omitted. Any other operation with unknown outcome has `NEVER`
 * as its return, and may take effect at most once, at any time after its call.
 */
export interface ObjectHistory extends ObjectOperations {
  /** The row of each operation in the columns. */
  readonly rows: Int32Array;
  readonly call: Int32Array;
  /** Events indexed by rank, from 1: operation + 1 for a call, -(operation + 1) for a return. */
  readonly events: Int32Array;
}

/** The operation whose call or return is this entry of `events`. */
export function operationOfEvent(event: number): number {
  return Math.abs(event) - 1;
}

/**
 * Builds an object's history from rows in call order, truncated at the event of rank `upTo`.
 * Operations still running at that point have an unknown outcome.
 */
export function objectHistoryOf(columns: HistoryColumns, rows: ArrayLike<number>, upTo: number = NEVER): ObjectHistory {
  const { status, effect, call, ret } = columns;
  const returned = (row: number): boolean => (status[row] === OK || status[row] === CAS_MISMATCH) && ret[row] <= upTo;
  // A failure is not known until the operation returns, unless it has no recorded return.
  const failed = (row: number): boolean => status[row] === FAIL && (ret[row] <= upTo || ret[row] === NEVER);

  const retained = new Int32Array(rows.length);
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i];
    if (failed(row) || call[row] > upTo) continue;
    if (effect[row] !== READ || returned(row)) retained[count++] = row;
  }

  const history = {
    count,
    texts: columns.dictionary,
    rows: retained.slice(0, count),
    effect: new Uint8Array(count),
    value: new Int32Array(count),
    process: new Int32Array(count),
    expected: new Int32Array(count),
    unequal: new Uint8Array(count),
  };
  const returnRanks = new Float64Array(count);
  for (let i = 0; i < count; i++) {
    const row = retained[i];
    history.effect[i] = effect[row];
    history.process[i] = columns.process[row];
    history.expected[i] = columns.expected[row];
    history.unequal[i] = status[row] === CAS_MISMATCH && returned(row) ? 1 : 0;
    // The result of an operation with unknown outcome was never observed.
    const returnsValue = effect[row] === DEQUEUE || effect[row] === ACQUIRE;
    history.value[i] = returnsValue && !returned(row) ? NO_VALUE : columns.value[row];
    returnRanks[i] = returned(row) ? ret[row] : NEVER;
  }
  return { ...history, ...assignLocalRanks(columns, history.rows, returnRanks) };
}

/** A sort key is `return rank * MAX_OPERATIONS + operation`. With 31 bits for the rank, it fits a double exactly. */
const MAX_OPERATIONS = 1 << 22;

/**
 * Turns ranks in the whole history into ranks within the object, by sorting the returns and merging them with the
 * already sorted calls.
 */
function assignLocalRanks(
  { call }: HistoryColumns,
  rows: Int32Array,
  returnRanks: Float64Array,
): Pick<ObjectHistory, 'call' | 'ret' | 'events'> {
  const count = rows.length;
  if (count >= MAX_OPERATIONS) throw new Error('too many operations on one object to sort by return time');
  // Numeric keys let the native sort run without a comparator.
  const sortKeys = Float64Array.from(returnRanks, (end, i) => end * MAX_OPERATIONS + i).sort();
  const local = {
    call: new Int32Array(count),
    ret: new Int32Array(count).fill(NEVER),
    events: new Int32Array(2 * count + 1),
  };

  let rank = 0;
  let nextReturn = 0;
  const rankReturnsBefore = (limit: number): void => {
    for (; nextReturn < count; nextReturn++) {
      const i = sortKeys[nextReturn] % MAX_OPERATIONS;
      if (returnRanks[i] >= limit) return;
      local.ret[i] = ++rank;
      local.events[rank] = -(i + 1);
    }
  };
  for (let i = 0; i < count; i++) {
    rankReturnsBefore(call[rows[i]]);
    local.call[i] = ++rank;
    local.events[rank] = i + 1;
  }
  rankReturnsBefore(NEVER);
  return { ...local, events: local.events.slice(0, rank + 1) };
}

/** The result of checking one object. `valid` is undefined if the search gave up. */
export interface LinearizabilityResult {
  readonly valid: boolean | undefined;
  /** If valid and requested: a linearization, as indices into the object's history. */
  readonly order?: readonly number[];
  /** If invalid: operations that form a counterexample on their own. */
  readonly proof?: readonly number[];
  /**
   * If a search failed: the operation whose return it could not get past. The history is
   * linearizable up to that return.
   */
  readonly furthest?: number;
}

export const VALID_RESULT: LinearizabilityResult = { valid: true };
export const invalidResult = (...proof: readonly number[]): LinearizabilityResult => ({ valid: false, proof });
