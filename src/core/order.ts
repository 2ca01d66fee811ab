/** Orders by UTF-16 code unit: the same on every machine, unlike `localeCompare`. */
export function compareCodeUnits(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The entries of a map, in the order of `compareCodeUnits` on their keys. */
export function sortedByKey<V>(entries: Iterable<[string, V]>): [string, V][] {
  return [...entries].sort(([a], [b]) => compareCodeUnits(a, b));
}

export function compareNumbers(a: number, b: number): number {
  return a - b;
}

/** Binary search: the index of the first item that is not less than `limit`. */
export function lowerBound<T extends number | string>(ascending: ArrayLike<T>, limit: T): number {
  let from = 0;
  let to = ascending.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((ascending[middle] as T) < limit) from = middle + 1;
    else to = middle;
  }
  return from;
}

/**
 * Binary search: the first index in [from, to) at which `isBefore` is false, or `to`. It must be
 * true for some prefix of the range and false for the rest.
 */
export function partitionPoint(from: number, to: number, isBefore: (index: number) => boolean): number {
  let lo = from;
  let hi = to;
  while (lo < hi) {
    const middle = (lo + hi) >> 1;
    if (isBefore(middle)) lo = middle + 1;
    else hi = middle;
  }
  return lo;
}

/**
 * Inserts an item into a sorted array, after any equal ones, and returns the array. On short arrays
 * this is much faster than `sort`.
 */
export function insertSorted<T>(sorted: T[], item: T, compare: (a: T, b: T) => number): T[] {
  let at = sorted.length;
  for (; at > 0 && compare(sorted[at - 1] as T, item) > 0; at--) sorted[at] = sorted[at - 1] as T;
  sorted[at] = item;
  return sorted;
}
