import type { Copyable } from '../core/copy.ts';
import { compareBytes } from './last-write-wins.ts';
import { SortedMap } from './sorted-map.ts';

/**
 * An immutable set whose versions share structure. It converts to text and JSON as the array of its
 * elements does.
 */
export class StringSet implements Copyable {
  static readonly EMPTY = new StringSet(SortedMap.EMPTY);

  private readonly elements: SortedMap<string>;

  private constructor(elements: SortedMap<string>) {
    this.elements = elements;
  }

  copy(): this {
    return this;
  }

  has(element: string): boolean {
    return this.elements.get(element) !== undefined;
  }

  with(element: string): StringSet {
    return new StringSet(this.elements.with(element, element));
  }

  without(element: string): StringSet {
    return new StringSet(this.elements.without(element));
  }

  union(other: StringSet): StringSet {
    if (other.elements.size > this.elements.size) return other.union(this);
    return other.elements.valuesNotIn(this.elements).reduce<StringSet>((all, element) => all.with(element), this);
  }

  /** Returns the elements, sorted in UTF-8 byte order. */
  toArray(): readonly string[] {
    return this.elements.values().sort(compareBytes);
  }

  toJSON(): readonly string[] {
    return this.toArray();
  }

  toString(): string {
    return this.toArray().toString();
  }
}
