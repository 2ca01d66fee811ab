import { NEVER } from '../columns.ts';

/**
 * Distinct integer ranks for all calls and returns. `order` sorts the rows by call, and is
 * undefined if they are already sorted. `call` and `ret` are in that sorted order, and `ranks` is the highest rank.
 *
 * For two rows with the timestamps [0.7, 0.9] and [0.5, 0.7], `order` is [1, 0], `call` [1, 2] and `ret` [3, 4].
 */
export interface EventRanking {
  readonly order: Int32Array | undefined;
  readonly call: Int32Array;
  readonly ret: Int32Array;
  readonly ranks: number;
}

/** Lets the timestamps of a short history serve as ranks even if they have wide gaps. */
const SPARE_RANKS = 1024;

/**
 * Uses the timestamps as ranks if they are distinct and range from 1 to about twice the number of
 * events. `NEVER` marks a missing return. Takes linear time.
 */
export function tryDenseRanking(call: Int32Array, ret: Int32Array): EventRanking | undefined {
  const count = call.length;
  const maxRank = 4 * count + SPARE_RANKS;
  const usedRanks = new Int32Array((maxRank >> 5) + 1);
  let inOrder = true;
  let ranks = 0;
  let previousCall = 0;
  for (let i = 0; i < count; i++) {
    const from = call[i];
    if (!claimRank(usedRanks, from, maxRank)) return undefined;
    if (from < previousCall) inOrder = false;
    previousCall = from;
    if (from > ranks) ranks = from;

    const to = ret[i];
    if (to === NEVER) continue;
    if (!claimRank(usedRanks, to, maxRank)) return undefined;
    if (to > ranks) ranks = to;
  }
  if (inOrder) return { order: undefined, call, ret, ranks };

  // For each rank, the row that is called at it plus 1, or 0.
  const rowAt = new Int32Array(ranks + 1);
  for (let i = 0; i < count; i++) rowAt[call[i]] = i + 1;
  const order = new Int32Array(count);
  for (let rank = 1, next = 0; rank <= ranks; rank++) if (rowAt[rank] !== 0) order[next++] = rowAt[rank] - 1;
  return { order, call: order.map((row) => call[row]), ret: order.map((row) => ret[row]), ranks };
}

/** Adds a rank to the bit set `used`. Returns false if it is out of range or already there. */
function claimRank(used: Int32Array, rank: number, maxRank: number): boolean {
  if (rank < 1 || rank > maxRank) return false;
  const word = rank >> 5;
  const bit = 1 << (rank & 31);
  if ((used[word] & bit) !== 0) return false;
  used[word] |= bit;
  return true;
}

/**
 * Ranks arbitrary timestamps in linear time. `Infinity` marks a missing return. On a tie, calls
 * precede returns, so touching intervals overlap; remaining ties go to the earlier row.
 */
export function rankBySorting(calls: Float64Array, returns: Float64Array): EventRanking {
  const count = calls.length;
  const byCall = radixArgsort(calls);
  const returnTimes = new Float64Array(count);
  for (let i = 0; i < count; i++) returnTimes[i] = returns[byCall[i]];
  const byReturn = radixArgsort(returnTimes);

  // Merge the sorted calls with the sorted returns.
  const call = new Int32Array(count);
  const ret = new Int32Array(count);
  let rank = 0;
  let inOrder = true;
  let nextReturn = 0;
  for (let i = 0; i < count; i++) {
    const row = byCall[i];
    if (row !== i) inOrder = false;
    for (; nextReturn < count && returnTimes[byReturn[nextReturn]] < calls[row]; nextReturn++)
      ret[byReturn[nextReturn]] = ++rank;
    call[i] = ++rank;
  }
  for (; nextReturn < count; nextReturn++) {
    const index = byReturn[nextReturn];
    ret[index] = returnTimes[index] === Number.POSITIVE_INFINITY ? NEVER : ++rank;
  }
  return { order: inOrder ? undefined : byCall, call, ret, ranks: rank };
}

const DIGIT_BITS = 11;
const DIGITS = 1 << DIGIT_BITS;

/**
 * Returns the indexes that sort `numbers` in ascending order. This is a stable radix sort that
 * skips digits shared by all numbers.
 */
export function radixArgsort(numbers: Float64Array): Int32Array {
  const n = numbers.length;
  let from = new Int32Array(n);
  for (let i = 0; i < n; i++) from[i] = i;
  let to = new Int32Array(n);
  for (const half of toSortKeys(numbers)) {
    for (let shift = 0; shift < 32; shift += DIGIT_BITS) {
      if (!sortByDigit(half, shift, from, to)) continue;
      const swap = from;
      from = to;
      to = swap;
    }
  }
  return from;
}

/** Converts doubles to unsigned 64-bit integers with the same order, and returns the halves of those. */
function toSortKeys(numbers: Float64Array): readonly [low: Uint32Array, high: Uint32Array] {
  const n = numbers.length;
  const low = new Uint32Array(n);
  const high = new Uint32Array(n);
  const bits = new Uint32Array(2);
  const number = new Float64Array(bits.buffer);
  // Detect the platform's endianness: the low half of 1.0 is zero.
  number[0] = 1;
  const highIndex = bits[1] === 0 ? 0 : 1;
  for (let i = 0; i < n; i++) {
    // Adding 0 turns -0 into 0.
    number[0] = numbers[i] + 0;
    const highBits = bits[highIndex];
    const lowBits = bits[1 - highIndex];
    // Flip all bits of negative numbers and the sign bit of the others, so that bit order matches
    // numeric order.
    const negative = highBits >>> 31 === 1;
    high[i] = negative ? ~highBits : highBits ^ 0x80000000;
    low[i] = negative ? ~lowBits : lowBits;
  }
  return [low, high];
}

/**
 * One counting-sort pass from `from` into `to`. Returns false, writing nothing, if all items have
 * the same digit.
 */
function sortByDigit(half: Uint32Array, shift: number, from: Int32Array, to: Int32Array): boolean {
  const offsets = new Int32Array(DIGITS + 1);
  const n = from.length;
  for (let i = 0; i < n; i++) {
    const digit = (half[i] >>> shift) & (DIGITS - 1);
    offsets[digit + 1]++;
  }
  if (offsets.includes(n, 1)) return false;
  for (let digit = 0; digit < DIGITS; digit++) offsets[digit + 1] += offsets[digit];
  for (let i = 0; i < n; i++) {
    const item = from[i];
    const digit = (half[item] >>> shift) & (DIGITS - 1);
    const index = offsets[digit];
    offsets[digit] = index + 1;
    to[index] = item;
  }
  return true;
}
