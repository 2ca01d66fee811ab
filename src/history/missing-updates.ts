import { groupBy } from '../core/arrays.ts';
import type { Value } from '../core/client-value-types.ts';
import { deepEqual } from '../core/copy.ts';
import type { Operation } from './operation.ts';

// Finds the acknowledged updates that a counter, set, list or group of siblings lacks. For a
// register with one value, see stale-read.ts.
//
// Writes that failed, or began after the observation ended, are ignored. Of the rest, the *base* is the last overwrite
// (a `write` or `cas`), if any, and the *updates* are those of other kinds, such as `add`, that do not precede the base.
// An update is *required* if it began after the base was acknowledged, and was itself acknowledged before the
// observation began. The other updates are *optional*: the value may or may not reflect them.
//
// For example, after `set x 10`, `add x 1` and `add x 2`, a read of 12 falls short by 1, so `add x 1` is missing.

/** A value, and the interval in which it was observed. */
type ObservedValue = Pick<Operation, 'value' | 'callRank' | 'returnRank'>;

interface MissingUpdate {
  readonly update: Operation;
  /** False if the absence of other updates, such as an equal increment, would give the same value. */
  readonly isCertain: boolean;
}

/** Only this many of a counter's latest writes are considered as missing. */
const MAX_INCREMENTS = 100;
/** The search for subset sums stops once it has more than this many. */
const MAX_SUMS = 2000;
/** The most updates that are reported without being certain. */
const MAX_SUSPECTS = 8;

/**
 * `writes` are all the writes to one key, in order of invocation. So is the result. If the value
 * does not show which of several updates is missing, the latest that `isSuspect` accepts is chosen.
 */
export function findMissingUpdates(
  writes: readonly Operation[],
  observed: ObservedValue,
  isSuspect: (update: Operation) => boolean,
): readonly Operation[] {
  const missing = new Set<Operation>();
  // Each pass blames one suspect, and the next looks for what is still unexplained without it.
  for (let pass = 0; pass < MAX_SUSPECTS; pass++) {
    const remaining = writes.filter((write) => !missing.has(write));
    const candidates = findCandidates(remaining, observed);
    for (const { update, isCertain } of candidates) if (isCertain) missing.add(update);
    const suspect = candidates.findLast(({ update, isCertain }) => !isCertain && isSuspect(update));
    if (suspect === undefined) break;
    missing.add(suspect.update);
  }
  return writes.filter((write) => missing.has(write));
}

/** True if `findMissingUpdates` would find any. */
export const lacksUpdates = (writes: readonly Operation[], observed: ObservedValue): boolean =>
  findCandidates(writes, observed).length > 0;

function findCandidates(writes: readonly Operation[], observed: ObservedValue): readonly MissingUpdate[] {
  const possible = writes.filter(({ status, callRank }) => status !== 'fail' && callRank < observed.returnRank);
  const overwrites = possible.filter(isOverwrite);
  const base = overwrites.at(-1);
  // Without a definite last overwrite, no particular value is expected.
  if (base !== undefined) {
    const followsOthers = overwrites.every((other) => other === base || precedes(other, base));
    if (!followsOthers || !precedes(base, observed)) return [];
  }

  const updates = possible.filter((write) => !isOverwrite(write) && (base === undefined || !precedes(write, base)));
  if (updates.some(isIncrement)) return findMissingIncrements(possible, base, updates, observed);
  if (updates.length > 0) return findMissingElements(base, updates, observed);
  return base !== undefined && lacksOverwrite(observed.value, base, possible)
    ? [{ update: base, isCertain: true }]
    : [];
}

/** True if `value` is a collection, such as a group of siblings, that does not reflect the last overwrite. */
function lacksOverwrite(value: Value, base: Operation, writes: readonly Operation[]): boolean {
  if (!Array.isArray(value)) return false;
  const isDelete = base.value === null;
  if (isDelete) return writes.some((write) => contains(value, write.value));
  return writes.every(isOverwrite) && !contains(value, base.value);
}

export const isOverwrite = ({ effect }: Operation): boolean => effect === 'write' || effect === 'cas';

const isIncrement = ({ effect, value }: Operation): boolean => effect === 'add' && typeof value === 'number';

/** True if `value` equals `written` or contains it as a sibling or element. */
export function contains(value: Value, written: Value): boolean {
  return (
    deepEqual(value, written) ||
    (Array.isArray(value) && [...value, ...value.flat()].some((item) => deepEqual(item, written)))
  );
}

/** True if the operation was acknowledged before `later` began. */
function precedes({ status, returnRank }: Operation, later: Pick<Operation, 'callRank'>): boolean {
  return status === 'ok' && returnRank < later.callRank;
}

function requiredUpdates(
  base: Operation | undefined,
  updates: readonly Operation[],
  observed: ObservedValue,
): readonly Operation[] {
  return updates.filter((update) => precedes(update, observed) && (base === undefined || precedes(base, update)));
}

/** Floating-point sums depend on the order of their terms. */
const round = (sum: number): number => (Number.isInteger(sum) ? sum : Number(sum.toFixed(9)));

function sumOf(increments: readonly Operation[]): number {
  return increments.reduce((sum, { value }) => sum + Number(value), 0);
}

/** Finds the required appends, adds and removes that a list or set does not reflect. */
function findMissingElements(
  base: Operation | undefined,
  updates: readonly Operation[],
  observed: ObservedValue,
): MissingUpdate[] {
  if (observed.value !== null && !Array.isArray(observed.value)) return [];
  const elements = groupBy<unknown, unknown>((observed.value ?? []).flat(), (element) => element);
  const updatesByElement = groupBy(updates, ({ value }) => value);
  const required = requiredUpdates(base, updates, observed);
  return required.flatMap((update) => {
    const ofSameElement = updatesByElement.get(update.value) ?? [];
    const copies = elements.get(update.value)?.length ?? 0;
    if (update.effect === 'append') {
      const requiredCopies = requiredUpdates(base, ofSameElement, observed).length;
      return copies < requiredCopies ? [{ update, isCertain: copies === 0 }] : [];
    }

    // A later or concurrent remove may undo an add, and the reverse.
    const mayBeUndone = ofSameElement.some((other) => other.effect !== update.effect && !precedes(other, update));
    const isReflected = update.effect === 'remove' ? copies === 0 : copies > 0;
    return mayBeUndone || isReflected ? [] : [{ update, isCertain: true }];
  });
}

/**
 * Finds the writes whose absence would explain a counter's value. The *shortfall* is the value expected from the base
 * and the required increments, minus the value observed. It must be the sum of the required amounts that are missing,
 * minus the optional amounts that were applied, so this is a subset sum problem.
 */
function findMissingIncrements(
  writes: readonly Operation[],
  base: Operation | undefined,
  updates: readonly Operation[],
  observed: ObservedValue,
): MissingUpdate[] {
  const required = requiredUpdates(base, updates, observed);
  const isRequired = new Set(required);
  const negatedOptional = updates.filter((update) => !isRequired.has(update)).map(({ value }) => -Number(value));
  const shortfall = round(Number(base?.value ?? 0) + sumOf(required) - Number(observed.value));
  if (Number.isNaN(shortfall) || subsetSums(negatedOptional).has(shortfall)) return [];

  // An overwrite counts as an increment by the change that it made.
  const amountOf = (write: Operation): number =>
    Number(write.value) - (write === base ? valueBefore(writes, write) : 0);
  const candidates = base === undefined ? required : [base, ...required];
  const amounts = candidates.map(amountOf);

  // The shortfalls that are possible if one write of this amount is left aside. Equal amounts share the result.
  const cache = new Map<number, ReadonlySet<number>>();
  const shortfallsWithout = (amount: number): ReadonlySet<number> => {
    const cached = cache.get(amount);
    if (cached !== undefined) return cached;
    const othersNewestFirst = amounts.toSpliced(amounts.indexOf(amount), 1).toReversed();
    const sums = subsetSums([...negatedOptional, ...othersNewestFirst]);
    cache.set(amount, sums);
    return sums;
  };

  return candidates.slice(-MAX_INCREMENTS).flatMap((update) => {
    const amount = amountOf(update);
    const others = shortfallsWithout(amount);
    const mayBeMissing = amount !== 0 && others.has(round(shortfall - amount));
    return mayBeMissing ? [{ update, isCertain: !others.has(shortfall) }] : [];
  });
}

/** The value of a counter after the writes that precede `overwrite`. */
function valueBefore(writes: readonly Operation[], overwrite: Operation): number {
  return writes
    .filter((write) => precedes(write, overwrite))
    .reduce((sum, write) => Number(write.value) + (isOverwrite(write) ? 0 : sum), 0);
}

function subsetSums(amounts: readonly number[]): ReadonlySet<number> {
  const sums = new Set([0]);
  for (const amount of amounts) {
    if (sums.size > MAX_SUMS) break;
    for (const sum of [...sums]) sums.add(round(sum + amount));
  }
  return sums;
}
