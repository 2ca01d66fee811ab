import { doubleCapacity } from '../../core/arrays.ts';
import type { SearchMemory } from './search-limits.ts';

const INITIAL_CAPACITY = 8;

/**
 * Assigns dense ids to integer pairs such as (key, value), in order of first appearance. Uses open
 * addressing in typed arrays to avoid allocating an object per pair.
 */
export class PairInterner {
  /** The two members of each pair, by id. Adding a pair may replace these arrays. */
  left = new Int32Array(INITIAL_CAPACITY);
  right = new Int32Array(INITIAL_CAPACITY);
  /** Each slot holds an id + 1, or 0 if empty. At most half of the slots are used. */
  private table = new Int32Array(INITIAL_CAPACITY * 2);
  private mask = INITIAL_CAPACITY * 2 - 1;
  private count = 0;
  private readonly memory: SearchMemory | undefined;

  /** Pass `memory` if the number of pairs depends on a search, and not only on the history. */
  constructor(memory?: SearchMemory) {
    this.memory = memory;
  }

  get size(): number {
    return this.count;
  }

  /** Returns the pair's id, assigning one if the pair is new. */
  add(a: number, b: number): number {
    const at = this.findSlot(a, b);
    const known = this.table[at];
    if (known !== 0) return known - 1;
    if (this.count === this.left.length) {
      this.grow();
      return this.add(a, b);
    }
    this.left[this.count] = a;
    this.right[this.count] = b;
    this.count++;
    this.table[at] = this.count;
    return this.count - 1;
  }

  /** Returns the pair's id, or -1. */
  find(a: number, b: number): number {
    return this.table[this.findSlot(a, b)] - 1;
  }

  private findSlot(a: number, b: number): number {
    let at = hashPair(a, b) & this.mask;
    for (;;) {
      const id = this.table[at] - 1;
      if (id < 0 || (this.left[id] === a && this.right[id] === b)) return at;
      at = (at + 1) & this.mask;
    }
  }

  private grow(): void {
    this.memory?.reserve(this.left.byteLength + this.right.byteLength + this.table.byteLength);
    this.left = doubleCapacity(this.left);
    this.right = doubleCapacity(this.right);
    this.table = new Int32Array(this.table.length * 2);
    this.mask = this.table.length - 1;
    for (let id = 0; id < this.count; id++) this.table[this.findSlot(this.left[id], this.right[id])] = id + 1;
  }
}

/**
 * A store of hash-consed binary trees. A node is the pair of its children, so two trees are equal
 * if and only if their ids are, and updating a leaf copies one path. Id 0 is the null node.
 */
export function createTreeNodes(memory: SearchMemory): PairInterner {
  const nodes = new PairInterner(memory);
  nodes.add(0, -1);
  return nodes;
}

/** Murmur3-style mixing, so that adjacent pairs hash far apart. */
function hashPair(a: number, b: number): number {
  let h = Math.imul(a, 0x9e3779b1) ^ Math.imul(b, 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 15), 0x27d4eb2f);
  return (h ^ (h >>> 13)) >>> 0;
}
