import type { Value } from '../../core/client-value-types.ts';
import type { OpId } from '../../core/ids.ts';
import { StringSet } from '../string-set.ts';

// The values of a Dynamo-style store as its client sees them. A key holds a string or a *cart*, the set of items that
// `append` and `remove` edit. Concurrent writes leave several values, called *siblings*. The client can merge sibling
// carts: {milk} and {eggs} read as {eggs milk}. It returns other siblings side by side.

/** A string, a shopping cart, or null for a deleted key. */
export type StoredValue = string | StringSet | null;

/** One of a key's concurrent values, and the command that wrote it. */
export interface Sibling {
  readonly value: StoredValue;
  readonly by: OpId;
  /** True if the write carried no causal context, the version vector of an earlier read, and so replaced nothing. */
  readonly isBlind?: boolean;
}

/**
 * The writes that became siblings because they had no causal context. The earliest sibling is left out, since the first
 * write of a key needs none, and so are carts.
 */
export function blindWritesAmong(siblings: readonly Sibling[]): readonly OpId[] {
  const later = siblings.toSorted((a, b) => a.by - b.by).slice(1);
  return later.filter(({ value, isBlind }) => isBlind === true && !isCart(value)).map(({ by }) => by);
}

/** Adds an item to a cart, or takes it out. */
export interface CartEdit {
  readonly action: 'add' | 'take';
  readonly item: string;
}

export function isCart(value: StoredValue): value is StringSet {
  return value instanceof StringSet;
}

/** Implements `Program.decodeValues`: shows a cart inside a message as a `value` field, which pictures look for. */
export const decodeCart = (part: object): object | undefined =>
  part instanceof StringSet ? { value: toClientValue(part) } : undefined;

/** Semantic reconciliation of shopping carts (Dynamo, section 4.4): the union of their items. */
function unionOf(carts: readonly StoredValue[]): StringSet {
  return carts.filter(isCart).reduce((all, cart) => all.union(cart), StringSet.EMPTY);
}

/** Merges sibling carts, then adds or removes one item. */
export function updateCart(carts: readonly StoredValue[], { action, item }: CartEdit): StoredValue {
  return action === 'add' ? unionOf(carts).with(item) : unionOf(carts).without(item);
}

/** `merge` is the request's option, which asks for the union of sibling carts. */
export function shouldMergeCarts(values: readonly Sibling[], merge: boolean): boolean {
  return merge && values.length > 1 && values.every(({ value }) => isCart(value));
}

/** The result that the client reports for these siblings. An empty cart reads as null. */
export function toReadResult(
  siblings: readonly Sibling[],
  merge: boolean,
): { readonly value: Value; readonly siblings?: true } {
  if (shouldMergeCarts(siblings, merge)) return singleResult(unionOf(siblings.map(({ value }) => value)));
  if (siblings.length <= 1) return singleResult(siblings[0]?.value ?? null);
  return { value: siblings.map(({ value }) => toClientValue(value) ?? ''), siblings: true };
}

function singleResult(stored: StoredValue): { readonly value: Value } {
  const value = toClientValue(stored);
  const isEmptyCart = Array.isArray(value) && value.length === 0;
  return { value: isEmptyCart ? null : value };
}

export function toClientValue(stored: StoredValue): string | readonly string[] | null {
  return isCart(stored) ? stored.toArray() : stored;
}

export function formatValueOrCart(value: StoredValue | readonly string[]): string {
  if (value === null) return 'deleted';
  if (typeof value === 'string') return value;
  const items = value instanceof StringSet ? value.toArray() : value;
  return `{${items.join(' ')}}`;
}
