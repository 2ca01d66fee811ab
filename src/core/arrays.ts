// Spreading an array into a call overflows the stack at about 120,000 items. Use `pushAll`, `maxOf`
// and `minOf` instead for arrays of unbounded length.

export function pushAll<T>(target: T[], items: Iterable<T>): void {
  for (const item of items) target.push(item);
}

/** The largest of `floor` and the values. */
export function maxOf(values: readonly number[], floor = Number.NEGATIVE_INFINITY): number {
  return values.reduce((a, b) => Math.max(a, b), floor);
}

/** The smallest of `ceiling` and the values. */
export function minOf(values: readonly number[], ceiling = Number.POSITIVE_INFINITY): number {
  return values.reduce((a, b) => Math.min(a, b), ceiling);
}

export function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}

/** The distinct sums of `start` and one or more of the amounts, or undefined if there are more than `limit`. */
export function listSubsetSums(
  start: number,
  amounts: readonly number[],
  limit: number,
): readonly number[] | undefined {
  const sums = new Set<number>();
  for (const amount of amounts) {
    for (const earlier of [start, ...sums]) sums.add(earlier + amount);
    if (sums.size > limit) return undefined;
  }
  return [...sums];
}

/** Appends an item to the group of `key`, which it creates if necessary. */
export function addToGroup<K, T>(groups: Map<K, T[]>, key: K, item: T): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [item]);
  else group.push(item);
}

/** Groups items in order of first occurrence, like `Map.groupBy`, which Node 20 lacks. */
export function groupBy<K, T>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) addToGroup(groups, keyOf(item), item);
  return groups;
}

export function isPrefix(prefix: Int32Array, whole: Int32Array): boolean {
  for (let i = 0; i < prefix.length; i++) if (prefix[i] !== whole[i]) return false;
  return true;
}

/** Copies `source` to the start of `target` and returns `target`. */
export function copyInto<A extends Int32Array | Uint8Array | Float64Array>(source: A, target: A): A {
  target.set(source);
  return target;
}

export function doubleCapacity(old: Int32Array): Int32Array<ArrayBuffer> {
  const doubled = new Int32Array(old.length * 2);
  doubled.set(old);
  return doubled;
}

/** The number of items with which all the lists begin. */
export function countSharedPrefix<T>([first = [], ...others]: readonly (readonly T[])[]): number {
  const difference = first.findIndex((item, i) => others.some((other) => other[i] !== item));
  return difference < 0 ? first.length : difference;
}
