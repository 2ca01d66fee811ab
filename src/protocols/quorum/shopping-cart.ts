import type { Value } from '../../core/client-value-types.ts';
import type { OpId } from '../../core/ids.ts';
import { StringSet } from '../string-set.ts';

/** A string, a shopping cart, or null for a deleted key. */
export type StoredValue = string | StringSet | null;

/** One of a key's concurrent values, and the command that wrote it. */
export interface Sibling {
  readonly value: StoredValue;
  readonly by: OpId;
  /** True if the write carried no causal context. */
  readonly isBlind?: boolean;
}

/** The writes that became siblings for want of a context. The first write of a key needs none. */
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

/** See `Program.decodeValues`. */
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

export function shouldMergeCarts(values: readonly Sibling[], merge: boolean): boolean {
  return merge && values.length > 1 && values.every(({ value }) => isCart(value));
}

/** The result that the client reports for these siblings. An empty cart reads as null. */
export function toReadResult(
  siblings: readonly Sibling[],
  merge: boolean,
): { readonly value: Value; readonly siblings?: true } {
  if (siblings.length > 1 && !shouldMergeCarts(siblings, merge))
    return { value: siblings.map(({ value }) => toClientValue(value) ?? ''), siblings: true };
  const value = toClientValue(
    siblings.length > 1 ? unionOf(siblings.map((sibling) => sibling.value)) : (siblings[0]?.value ?? null),
  );
  return { value: Array.isArray(value) && value.length === 0 ? null : value };
}

export function toClientValue(stored: StoredValue): string | readonly string[] | null {
  return isCart(stored) ? stored.toArray() : stored;
}

export function formatValueOrCart(value: StoredValue | readonly string[]): string {
  if (value === null || typeof value === 'string') return value ?? 'deleted';
  return `{${(value instanceof StringSet ? value.toArray() : value).join(' ')}}`;
}
