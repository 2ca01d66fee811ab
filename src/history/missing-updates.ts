import type { Value } from '../core/client-value-types.ts';
import { deepEqual } from '../core/copy.ts';
import type { Operation } from './operation.ts';

// Finds the acknowledged updates that a counter, set, list or group of siblings lacks. For a
// register with one value, see stale-read.ts.

/** A value, and the interval in which it was observed. */
type ObservedValue = Pick<Operation, 'value' | 'callRank' | 'returnRank'>;

interface MissingUpdate {
  readonly update: Operation;
  /** False if the absence of other updates, such as an equal increment, would give the same value. */
  readonly isCertain: boolean;
}

/** Limits on the search for the increments that account for a counter's shortfall. */
const MAX_INCREMENTS = 100;
const MAX_SUMS = 2000;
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
  for (let round = 0; round < MAX_SUSPECTS; round++) {
    const remaining = writes.filter((write) => !missing.has(write));
    const candidates = findCandidates(remaining, observed);
    for (const { update, isCertain } of candidates) if (isCertain) missing.add(update);
    const suspect = candidates.findLast(({ update, isCertain }) => !isCertain && isSuspect(update));
    if (suspect === undefined) break;
    missing.add(suspect.update);
  }
  return writes.filter((write) => missing.has(write));
}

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
  if (base === undefined || !Array.isArray(observed.value)) return [];
  const isMissing =
    base.value === null
      ? possible.some(({ value }) => contains(observed.value, value))
      : possible.every(isOverwrite) && !contains(observed.value, base.value);
  return isMissing ? [{ update: base, isCertain: true }] : [];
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

function precedes({ status, returnRank }: Operation, later: Pick<Operation, 'callRank'>): boolean {
  return status === 'ok' && returnRank < later.callRank;
}

/** Floating-point sums depend on the order of their terms. */
const round = (sum: number): number => (Number.isInteger(sum) ? sum : Number(sum.toFixed(9)));

function sumOf(increments: readonly Operation[]): number {
  return increments.reduce((sum, { value }) => sum + Number(value), 0);
}

function findMissingElements(
  base: Operation | undefined,
  updates: readonly Operation[],
  observed: ObservedValue,
): MissingUpdate[] {
  if (observed.value !== null && !Array.isArray(observed.value)) return [];
  const elements: readonly unknown[] = (observed.value ?? []).flat();
  const required = updates.filter(
    (update) => precedes(update, observed) && (base === undefined || precedes(base, update)),
  );
  return required.flatMap((update) => {
    const same = updates.filter(({ value }) => value === update.value);
    const found = elements.filter((element) => element === update.value).length;
    if (update.effect === 'append')
      return found < same.filter((other) => required.includes(other)).length
        ? [{ update, isCertain: found === 0 }]
        : [];
    const isOpposed = same.some((other) => other.effect !== update.effect && !precedes(other, update));
    return !isOpposed && found > 0 === (update.effect === 'remove') ? [{ update, isCertain: true }] : [];
  });
}

function findMissingIncrements(
  writes: readonly Operation[],
  base: Operation | undefined,
  updates: readonly Operation[],
  observed: ObservedValue,
): MissingUpdate[] {
  const required = updates.filter(
    (update) => precedes(update, observed) && (base === undefined || precedes(base, update)),
  );
  const optional = updates.filter((update) => !required.includes(update)).map(({ value }) => -Number(value));
  const shortfall = round(Number(base?.value ?? 0) + sumOf(required) - Number(observed.value));
  if (Number.isNaN(shortfall) || subsetSums(optional).has(shortfall)) return [];
  // An overwrite counts as an increment by the change that it made.
  const amountOf = (write: Operation): number =>
    Number(write.value) - (write === base ? valueBefore(writes, write) : 0);
  const candidates = [...(base === undefined ? [] : [base]), ...required];
  const amounts = candidates.map(amountOf);
  const sumsWithout = new Map<number, ReadonlySet<number>>();
  return candidates.slice(-MAX_INCREMENTS).flatMap((update) => {
    const amount = amountOf(update);
    const sums =
      sumsWithout.get(amount) ??
      subsetSums([...optional, ...amounts.toSpliced(amounts.indexOf(amount), 1).toReversed()]);
    sumsWithout.set(amount, sums);
    return amount !== 0 && sums.has(round(shortfall - amount)) ? [{ update, isCertain: !sums.has(shortfall) }] : [];
  });
}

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
