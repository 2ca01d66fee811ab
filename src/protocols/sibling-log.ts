import { type Dot, type VersionVector, vectorCountOf } from './version-vector.ts';

/**
 * An immutable list of siblings. Successive versions are prefixes of one append-only array, so a
 * write that replaces no sibling takes constant time, and so does finding that one replica's
 * version extends another's.
 */
export class SiblingLog<T extends { readonly dot: Dot }> {
  readonly length: number;
  readonly #items: T[];
  /** For each server, the dot (update id) of its oldest sibling in the list. */
  private readonly oldest: readonly Dot[];

  private constructor(items: T[], oldest: readonly Dot[]) {
    this.length = items.length;
    this.#items = items;
    this.oldest = oldest;
  }

  static of<T extends { readonly dot: Dot }>(items: readonly T[]): SiblingLog<T> {
    return new SiblingLog(
      [...items],
      items.reduce<readonly Dot[]>((oldest, { dot }) => withOldest(oldest, dot), []),
    );
  }

  with(item: T): SiblingLog<T> {
    // Append in place only if no other version has extended the shared array; otherwise copy it.
    const items = this.length === this.#items.length ? this.#items : this.toArray();
    items.push(item);
    return new SiblingLog(items, withOldest(this.oldest, item.dot));
  }

  /** True if a writer with this causal context has seen at least one sibling. */
  anySeenBy(context: VersionVector): boolean {
    return this.oldest.some(({ server, count }) => vectorCountOf(context, server) >= count);
  }

  /** True if this list is known to be `other` plus appended items. False negatives are possible. */
  extends(other: SiblingLog<T>): boolean {
    return this.#items === other.#items && this.length >= other.length;
  }

  some(predicate: (item: T) => boolean): boolean {
    const index = this.#items.findIndex(predicate);
    return index >= 0 && index < this.length;
  }

  toArray(): T[] {
    return this.#items.slice(0, this.length);
  }
}

function withOldest(oldest: readonly Dot[], dot: Dot): readonly Dot[] {
  if (oldest.some(({ server, count }) => server === dot.server && count <= dot.count)) return oldest;
  return [...oldest.filter(({ server }) => server !== dot.server), dot];
}
