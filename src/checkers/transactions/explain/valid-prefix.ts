import { NEVER, truncateAt, UNKNOWN } from '../../../history/columns.ts';
import type { CheckProgress, TypedHistory } from '../../model.ts';
import type { SubhistoryChecker } from './shrink.ts';

/**
 * Finding the longest valid prefix takes repeated checks, so it is skipped for larger histories.
 */
const MAX_MICRO_OPS = 200_000;
const STEPS_PER_PREFIX = 200_000;

/**
 * The length in events of the longest strictly serializable prefix, and the rows that return at the
 * next event.
 */
export interface ValidPrefix {
  readonly prefix: number;
  readonly unplaced: readonly number[];
}

/**
 * Binary search for the first return that makes the history invalid. Strict serializability is
 * prefix-closed if running transactions count as unknown. (Plain serializability is not, since a
 * read may be explained by a later write.) Undefined if a prefix is undecided or the history is too
 * long.
 */
export function* findLongestValidPrefix(
  { columns, types }: TypedHistory,
  witness: readonly number[],
  check: SubhistoryChecker,
): Generator<CheckProgress, ValidPrefix | undefined> {
  const { ret, status, count, transactions } = columns;
  if ((transactions?.f.length ?? 0) > MAX_MICRO_OPS) return undefined;

  const rowReturningAt = new Int32Array(columns.ranks + 1).fill(-1);
  for (let row = 0; row < count; row++)
    if (status[row] !== UNKNOWN && ret[row] !== NEVER) rowReturningAt[ret[row]] = row;
  const returns = rowReturningAt.filter((row) => row >= 0);

  // The answer is usually the witness's last return. Probing it and the return before it confirms that.
  const inWitness = new Set(witness);
  const lastOfWitness = returns.findLastIndex((row) => inWitness.has(row));
  const guesses = [lastOfWitness, lastOfWitness - 1];

  // The history is valid up to each return before `returns[lo]`, and invalid up to `returns[hi]`.
  let lo = 0;
  let hi = returns.length - 1;
  while (lo < hi) {
    const guess = guesses.shift();
    const middle = guess !== undefined && guess >= lo && guess < hi ? guess : (lo + hi) >> 1;
    const { valid } = yield* check({ columns: truncateAt(columns, ret[returns[middle]]), types }, STEPS_PER_PREFIX);
    if (valid === 'undecided') return undefined;
    if (valid) lo = middle + 1;
    else hi = middle;
  }
  const row = returns[lo];
  return row === undefined ? undefined : { prefix: ret[row] - 1, unplaced: [row] };
}
