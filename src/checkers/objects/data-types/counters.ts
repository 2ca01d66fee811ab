import { ADD, READ } from '../../../history/columns.ts';
import { NO_VALUE, unquoteText } from '../../../history/value-dictionary.ts';
import {
  invalidResult,
  type LinearizabilityResult,
  type ObjectHistory,
  type ObjectOperations,
  operationOfEvent,
} from '../object-history.ts';
import { APPEND_LENGTH, type AppendOnlyHistory, checkAppendOnly, NO_OP_LENGTH } from './append-only.ts';

/** The amount that each counter operation added or read. */
export interface CounterAmounts {
  /** An update is an `ADD`, with a negative amount for a decrement. NaN if the value is not an integer. */
  readonly amount: Float64Array;
  /** The first increment that cannot be summed exactly as an integer, or -1. */
  readonly inexactOp: number;
}

export function counterAmountsOf({ count, effect, value, texts }: ObjectOperations): CounterAmounts {
  const amount = new Float64Array(count);
  let inexactOp = -1;
  let magnitudes = 0;
  for (let i = 0; i < count; i++) {
    const text = texts.text(value[i]);
    const number = text === null ? 0 : parseInteger(text);
    amount[i] = number;
    if (effect[i] !== ADD) continue;
    // No sum of updates exceeds the sum of their magnitudes.
    magnitudes += Math.abs(number);
    const isExact = Number.isSafeInteger(number) && Number.isSafeInteger(magnitudes);
    if (inexactOp < 0 && !isExact) inexactOp = i;
  }
  return { amount, inexactOp };
}

/** True if an increment returned the new sum. The increments then do not commute. */
export const hasReturnedSums = ({ expected }: ObjectOperations): boolean => expected.some((code) => code !== NO_VALUE);

/** 1 if the counter has no decrements, -1 if it has decrements but no increments, and 0 if it has both. */
export function counterDirection({ count, effect }: ObjectOperations, amount: Float64Array): 1 | -1 | 0 {
  let hasIncrements = false;
  let hasDecrements = false;
  for (let i = 0; i < count; i++) {
    if (effect[i] !== ADD) continue;
    if (amount[i] > 0) hasIncrements = true;
    if (amount[i] < 0) hasDecrements = true;
  }
  if (!hasDecrements) return 1;
  return hasIncrements ? 0 : -1;
}

/** Such as `-3`, `3.0`, or `3N` and `3M` with Clojure's suffixes for big numbers. */
const PRINTED_INTEGER = /^[+-]?\d+(\.0*)?(N|M)?$/;

/** Parses a printed integer, quoted or not. Returns NaN for any other value. */
export function parseInteger(text: string): number {
  const raw = unquoteText(text).trim();
  return PRINTED_INTEGER.test(raw) ? Number.parseFloat(raw) : Number.NaN;
}

/**
 * Checks a counter without searching, or returns undefined if a search is needed. A read outside
 * the range that the increments allow is invalid in any order. If all increments are equal, the
 * counter is checked as an append-only sequence of one symbol.
 */
export function checkCounter(
  history: ObjectHistory,
  { amount }: CounterAmounts,
  wantOrder: boolean,
): LinearizabilityResult | undefined {
  const violation = findNonMonotonicReads(history, amount) ?? findOutOfBoundsRead(history, amount);
  if (violation !== undefined || hasReturnedSums(history)) return violation;
  const growth = asUnarySequence(history, amount);
  return growth === undefined ? undefined : checkAppendOnly(history, growth, wantOrder);
}

/**
 * The range that each read may return, indexed by operation: the sum of the updates that completed
 * before it, plus all concurrent decrements (`min`) or increments (`max`). After a completed +5, a read that
 * overlaps +2 and -1 may return from 4 to 7.
 */
export function counterReadBounds(
  { count, effect, events }: ObjectHistory,
  { amount }: Pick<CounterAmounts, 'amount'>,
): { readonly min: Float64Array; readonly max: Float64Array } {
  const min = new Float64Array(count);
  const max = new Float64Array(count);
  // Running sums: all returned updates and, for each sign, the returned and the called updates.
  let returned = 0;
  let returnedIncrements = 0;
  let calledIncrements = 0;
  let calledDecrements = 0;
  let returnedDecrements = 0;
  for (let rank = 1; rank < events.length; rank++) {
    const isCall = events[rank] > 0;
    const i = operationOfEvent(events[rank]);
    const n = amount[i];
    if (effect[i] === READ && isCall) {
      // Leave out each sign's returned updates, because its called ones, added below, include them.
      min[i] = returned - returnedDecrements;
      max[i] = returned - returnedIncrements;
    } else if (effect[i] === READ) {
      min[i] += calledDecrements;
      max[i] += calledIncrements;
    } else if (isCall) {
      if (n > 0) calledIncrements += n;
      else calledDecrements += n;
    } else {
      returned += n;
      if (n > 0) returnedIncrements += n;
      else returnedDecrements += n;
    }
  }
  return { min, max };
}

/** Finds the first read, in return order, whose result is outside its bounds. */
function findOutOfBoundsRead(history: ObjectHistory, amount: Float64Array): LinearizabilityResult | undefined {
  const { count, effect, call, ret, events } = history;
  const { min, max } = counterReadBounds(history, { amount });
  for (const event of events) {
    const i = operationOfEvent(event);
    const isReturn = event < 0;
    if (!isReturn || effect[i] !== READ) continue;
    // A result of NaN is within no bounds.
    const isWithinBounds = amount[i] >= min[i] && amount[i] <= max[i];
    if (!isWithinBounds) return boundsViolation(i, amount[i] < min[i]);
  }
  return undefined;

  /**
   * The counterexample is the read, the updates completed before it and the concurrent updates that
   * widen the violated bound.
   */
  function boundsViolation(read: number, tooLow: boolean): LinearizabilityResult {
    const proof = [read];
    for (let i = 0; i < count; i++) {
      if (effect[i] !== ADD || call[i] > ret[read]) continue;
      const before = ret[i] < call[read];
      const n = amount[i];
      if (before || (tooLow ? n < 0 : n > 0)) proof.push(i);
    }
    return { valid: false, proof };
  }
}

/**
 * Finds two successive reads that decrease although there are no decrements, or increase although
 * there are no increments.
 */
function findNonMonotonicReads(history: ObjectHistory, amount: Float64Array): LinearizabilityResult | undefined {
  const { count, effect, events } = history;
  const sign = counterDirection(history, amount);
  if (sign === 0) return undefined;

  // For each read, the read with the most advanced value among those that returned before it began.
  const before = new Int32Array(count);
  let furthest = -1;
  for (let rank = 1; rank < events.length; rank++) {
    const isCall = events[rank] > 0;
    const i = operationOfEvent(events[rank]);
    if (effect[i] !== READ) continue;
    if (isCall) {
      before[i] = furthest;
      continue;
    }

    const last = before[i];
    if (last >= 0 && sign * amount[last] > sign * amount[i]) return invalidResult(last, i);
    if (furthest < 0 || sign * amount[i] > sign * amount[furthest]) furthest = i;
  }
  return undefined;
}

/**
 * Represents the counter as an append-only sequence of one symbol, if all non-zero increments are
 * equal. If each adds 5, a read of 15 has the length 3.
 */
function asUnarySequence({ count, effect }: ObjectHistory, amount: Float64Array): AppendOnlyHistory | undefined {
  let unit = 0;
  let additions = 0;
  for (let i = 0; i < count; i++) {
    if (effect[i] !== ADD || amount[i] === 0) continue;
    if (unit === 0) unit = amount[i];
    if (amount[i] !== unit) return undefined;
    additions++;
  }

  const length = new Int32Array(count).fill(APPEND_LENGTH);
  const symbol = new Int32Array(count);
  let longest = 0;
  for (let i = 0; i < count; i++) {
    if (effect[i] === READ) {
      const found = amount[i] === 0 ? 0 : amount[i] / unit;
      // Map an impossible value to a length that the increments cannot reach.
      length[i] = Number.isInteger(found) && found >= 0 && found <= additions ? found : additions + 1;
      longest = Math.max(longest, length[i]);
    } else if (amount[i] === 0) length[i] = NO_OP_LENGTH;
  }
  return { length, symbol, sequence: new Int32Array(longest), symbolCount: 1 };
}
