import { addToGroup, groupBy, listSubsetSums } from '../core/arrays.ts';
import type { Operation } from './operation.ts';

// An increment with an unknown outcome has no sum, so a history of reads and writes has no write for it. A read that may
// have seen its sum must be left out too, or it would seem to have read a value that nobody wrote. Every other read is
// kept. For example, after `set x 5`, `set x 7` and an unknown `add x 1`, a read of 8 is left out, but one of 5 is not.

/** With more possible totals than this, every number counts as a possible sum. */
const MAX_TOTALS = 256;

/** What the unknown increments of one key may have written. */
export interface UnknownSums {
  /** An operation that returned before this rank has seen none of them. */
  readonly firstCallRank: number;
  includes(count: number): boolean;
}

/** By key, for the keys that have such increments. `countsWrittenBy` gives 0 for a delete. */
export function findUnknownSums(
  statements: readonly Operation[],
  countsWrittenBy: (statement: Operation) => readonly number[],
): ReadonlyMap<string, UnknownSums> {
  const addsByKey = new Map<string, Operation[]>();
  for (const statement of statements) {
    const { effect, status, sum, key } = statement;
    if (effect === 'add' && status === 'unknown' && sum === undefined) addToGroup(addsByKey, key, statement);
  }

  const statementsByKey = groupBy(
    statements.filter(({ key }) => addsByKey.has(key)),
    ({ key }) => key,
  );
  const sumsByKey = new Map<string, UnknownSums>();
  for (const [key, adds] of addsByKey) {
    const bases = new Set([0, ...(statementsByKey.get(key) ?? []).flatMap(countsWrittenBy)]);
    const amounts = adds.map(({ value }) => Number(value));
    const totals = listSubsetSums(0, amounts, MAX_TOTALS);
    sumsByKey.set(key, {
      firstCallRank: adds.reduce((first, { callRank }) => Math.min(first, callRank), Infinity),
      includes: (count) =>
        totals === undefined || !Number.isSafeInteger(count) || totals.some((total) => bases.has(count - total)),
    });
  }
  return sumsByKey;
}
