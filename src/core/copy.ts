// Copies the state of simulated processes, for a checkpoint of a world or a trial run on a copy of it.
//
// `deepCopy` takes time in proportion to what it copies, which is too slow for a long log or a large store. Those are
// kept in a `SharedList` or `SharedMap`. To their users, these are an ordinary list and map with independent copies.
// Inside, a copy reads from its original's storage for as long as it can.

/**
 * An object that controls how it is copied into a checkpoint. Process state consists of primitives,
 * arrays, plain objects, Maps, Sets, typed arrays and `Copyable` containers. Messages, log entries
 * and requests are immutable, so their containers (`SharedList`, `SharedMap`) share items with
 * their copies.
 */
export interface Copyable {
  copy(): this;
}

export function deepCopy<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  return copyObject(value);
}

// The overload lets the implementation return `unknown` without a cast in each branch.
function copyObject<T extends object>(value: T): T;
function copyObject(value: object): unknown {
  if (Array.isArray(value)) return copyArray(value);
  if (value instanceof Map) {
    const map = new Map<unknown, unknown>();
    for (const [key, item] of value) map.set(key, deepCopy(item));
    return map;
  }
  if (value instanceof Set) return new Set(value);
  if ('copy' in value && typeof value.copy === 'function') return value.copy();
  if (ArrayBuffer.isView(value)) return (value as unknown as Uint8Array).slice();
  const out: Record<string, unknown> = {};
  for (const key of Object.keys(value)) out[key] = deepCopy((value as Record<string, unknown>)[key]);
  return out;
}

function copyArray(value: readonly unknown[]): unknown[] {
  const out = value.slice();
  // Most arrays hold numbers, so test each item inline and recurse only into objects.
  for (let i = 0; i < out.length; i++) {
    const item = out[i];
    if (typeof item === 'object' && item !== null) out[i] = copyObject(item);
  }
  return out;
}

/** Containers below this size are copied eagerly, which is cheaper than a lazy copy. */
const MIN_LAZY_SIZE = 64;
const NO_ITEMS: readonly never[] = [];

/**
 * A list of immutable items, which its copies share. A copy of a long list borrows the original's
 * array as its prefix, so the cost of copying, appending and reading near the end does not depend
 * on the length.
 *
 * After `b = a.copy()` of 100 items, the `prefix` of b is the `own` array of a, which has lent 100 items. Both can
 * append: b has an `own` array too, and ignores what a adds. To remove a lent item, a must first move to a new array.
 */
export class SharedList<T> implements Copyable {
  /** The list is the first `prefixLength` items of `prefix`, followed by `own`. */
  private prefix: readonly T[] = NO_ITEMS;
  private prefixLength = 0;
  private own: T[];
  /**
   * The number of leading items of the `own` array that copies of this list share, and that must
   * therefore not be modified.
   */
  #lent = 0;

  /** Takes ownership of the array. */
  constructor(items: T[] = []) {
    this.own = items;
  }
  /** The whole list as one array. A list with a borrowed prefix first makes its own copy of that. */
  get items(): readonly T[] {
    if (this.prefixLength > 0) this.replace(this.slice(0));
    return this.own;
  }
  get length(): number {
    return this.prefixLength + this.own.length;
  }
  at(index: number): T | undefined {
    return index < this.prefixLength ? this.prefix[index] : this.own[index - this.prefixLength];
  }
  /** Like `Array.prototype.slice`, but negative indices are not supported. */
  slice(from: number, to: number = this.length): T[] {
    const { prefix, prefixLength, own } = this;
    const tail = own.slice(Math.max(0, from - prefixLength), Math.max(0, to - prefixLength));
    return from >= prefixLength ? tail : prefix.slice(from, Math.min(to, prefixLength)).concat(tail);
  }
  push(item: T): void {
    this.own.push(item);
  }
  /** Keeps the first `length` items. */
  truncate(length: number): void {
    if (length >= this.length) return;
    if (this.prefixLength > 0 || length < this.#lent) this.replace(this.slice(0, length));
    else this.own.length = length;
  }
  dropFirst(count: number): void {
    if (count > 0) this.replace(this.slice(count));
  }
  copy(): this {
    const { items } = this;
    if (items.length < MIN_LAZY_SIZE) return new SharedList(items.slice()) as this;
    const clone = new SharedList<T>();
    clone.prefix = items;
    clone.prefixLength = items.length;
    this.#lent = items.length;
    return clone as this;
  }

  /** Moves the list to a new array, which it shares with no other list. */
  private replace(items: T[]): void {
    this.prefix = NO_ITEMS;
    this.prefixLength = 0;
    this.own = items;
    this.#lent = 0;
  }
}

const DELETED = Symbol('deleted');

/**
 * An append-only list of changes. Replaying a prefix gives the map as it was then, in the same
 * iteration order.
 */
interface Journal<K, V> {
  readonly keys: K[];
  readonly values: (V | typeof DELETED)[];
  /**
   * The map whose changes are journaled. A copy can read from it directly as long as the journal
   * has not grown since the copy was made.
   */
  readonly original: ReadonlyMap<K, V>;
}

/**
 * A copy that has not been built yet: a prefix of a journal, and what has been set in the copy
 * since.
 */
interface LazyCopy<K, V> {
  readonly journal: Journal<K, V>;
  readonly length: number;
  readonly overlay: Map<K, V>;
}

/**
 * A map of immutable values, which its copies share. Most checkpoints are never read, and a trial
 * run touches only a few keys, so a copy of a large map is built lazily. Copying takes amortised
 * constant time, and so do `get`, `has` and `set` on the copy while the original is unchanged.
 *
 * At its first lazy copy, a map starts a journal: its entries, followed by each later change. A copy notes only how
 * long the journal was. After `b = a.copy()`:
 *
 *   b.get(k)      reads the Map of a, because the journal has not grown
 *   b.set(k, 1)   goes into the overlay of b
 *   a.set(j, 2)   changes the Map of a, and extends the journal
 *   b.get(j)      finds that the journal has grown, so b builds a Map of its own from its prefix and the overlay
 */
export class SharedMap<K, V> implements Copyable {
  private content: Map<K, V> | LazyCopy<K, V>;
  /** The change log that lazy copies replay. Only this map appends to it. */
  #journal: Journal<K, V> | undefined;

  constructor(entries?: Iterable<readonly [K, V]>) {
    this.content = new Map(entries);
  }
  get map(): ReadonlyMap<K, V> {
    return this.entries();
  }
  get size(): number {
    return this.entries().size;
  }
  get(key: K): V | undefined {
    return this.sourceOf(key).get(key);
  }
  has(key: K): boolean {
    return this.sourceOf(key).has(key);
  }
  set(key: K, value: V): void {
    (this.content instanceof Map ? this.content : this.content.overlay).set(key, value);
    this.record(key, value);
  }
  delete(key: K): boolean {
    if (!this.has(key)) return false;
    this.entries().delete(key);
    this.record(key, DELETED);
    return true;
  }
  clear(): void {
    this.content = new Map();
    this.#journal = undefined;
  }
  copy(): this {
    const original = this.entries();
    if (original.size < MIN_LAZY_SIZE) return new SharedMap(original) as this;
    this.#journal ??= { keys: [...original.keys()], values: [...original.values()], original };
    const clone = new SharedMap<K, V>();
    clone.content = { journal: this.#journal, length: this.#journal.keys.length, overlay: new Map() };
    return clone as this;
  }

  /** The content as a Map. A lazy copy is built first. */
  private entries(): Map<K, V> {
    if (!(this.content instanceof Map)) this.content = materialize(this.content);
    return this.content;
  }

  /** Returns the underlying map from which this key's current value can be read. */
  private sourceOf(key: K): ReadonlyMap<K, V> {
    const { content } = this;
    if (content instanceof Map) return content;
    if (content.overlay.has(key)) return content.overlay;
    const isOriginalUnchanged = content.length === content.journal.keys.length;
    return isOriginalUnchanged ? content.journal.original : this.entries();
  }

  private record(key: K, value: V | typeof DELETED): void {
    const journal = this.#journal;
    if (journal === undefined) return;
    journal.keys.push(key);
    journal.values.push(value);
    // Once most of the journal is obsolete, the next copy starts a new one. The old one has outgrown every existing
    // copy by now, so none of them reads `original` again.
    if (journal.keys.length > 2 * this.size) this.#journal = undefined;
  }
}

function materialize<K, V>({ journal: { keys, values }, length, overlay }: LazyCopy<K, V>): Map<K, V> {
  const map = new Map<K, V>();
  for (let i = 0; i < length; i++) {
    const value = values[i] as V | typeof DELETED;
    if (value === DELETED) map.delete(keys[i] as K);
    else map.set(keys[i] as K, value);
  }
  for (const [key, value] of overlay) map.set(key, value);
  return map;
}

/** Wraps a large immutable value so that `deepCopy` shares it instead of copying it. */
export class SharedRef<T> implements Copyable {
  readonly value: T;
  constructor(value: T) {
    this.value = value;
  }
  copy(): this {
    return this;
  }
}

/** Structural equality of plain data. The order of Map and Set entries is ignored. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((item, i) => deepEqual(item, b[i]));
  if (a instanceof SharedList) return b instanceof SharedList && deepEqual(a.items, b.items);
  if (a instanceof SharedMap) return b instanceof SharedMap && deepEqual(a.map, b.map);
  if (a instanceof Map)
    return b instanceof Map && a.size === b.size && [...a].every(([k, v]) => b.has(k) && deepEqual(v, b.get(k)));
  if (a instanceof Set) return b instanceof Set && a.size === b.size && [...a].every((k) => b.has(k));
  const keys = Object.keys(a);
  const left = a as Record<string, unknown>;
  const right = b as Record<string, unknown>;
  return keys.length === Object.keys(b).length && keys.every((key) => key in right && deepEqual(left[key], right[key]));
}
