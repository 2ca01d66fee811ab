import { createTreeNodes, type PairInterner } from '../../shared/pair-interner.ts';
import type { SearchMemory } from '../../shared/search-limits.ts';

const LEAF_BITS = 5;

/**
 * Interns sets of small integers: two sets are equal if and only if their ids are, and 0 is the
 * empty set. A set is a hash-consed binary trie of fixed depth with 32-bit leaves, so changing one
 * element copies one path.
 */
export class SetInterner {
  private readonly nodes: PairInterner;
  private readonly depth: number;

  /** All elements must be less than `limit`. */
  constructor(limit: number, memory: SearchMemory) {
    this.nodes = createTreeNodes(memory);
    let depth = 0;
    while (1 << (LEAF_BITS + depth) < limit) depth++;
    this.depth = depth;
  }

  has(set: number, element: number): boolean {
    let node = set;
    for (let level = this.depth - 1; level >= 0 && node !== 0; level--) {
      node = ((element >> (LEAF_BITS + level)) & 1) === 0 ? this.nodes.left[node] : this.nodes.right[node];
    }
    return node !== 0 && ((this.nodes.left[node] >>> (element & 31)) & 1) === 1;
  }

  /** Returns the set with `element` added if it was absent, or removed if it was present. */
  toggle(set: number, element: number): number {
    return this.toggleAt(set, element, this.depth);
  }

  /** The recursion depth is that of the trie, at most 26. */
  private toggleAt(node: number, element: number, level: number): number {
    if (level === 0) return this.leaf((node === 0 ? 0 : this.nodes.left[node]) ^ (1 << (element & 31)));
    const l = node === 0 ? 0 : this.nodes.left[node];
    const r = node === 0 ? 0 : this.nodes.right[node];
    if (((element >> (LEAF_BITS + level - 1)) & 1) === 0) return this.node(this.toggleAt(l, element, level - 1), r);
    return this.node(l, this.toggleAt(r, element, level - 1));
  }

  /** Returns the id of the set of the given distinct elements. */
  fromElements(elements: readonly number[]): number {
    const words: { at: number; node: number }[] = [];
    const sorted = [...elements].sort((a, b) => a - b);
    for (let i = 0; i < sorted.length; ) {
      const at = sorted[i] >> LEAF_BITS;
      let word = 0;
      for (; i < sorted.length && sorted[i] >> LEAF_BITS === at; i++) word |= 1 << (sorted[i] & 31);
      words.push({ at, node: this.leaf(word) });
    }
    let row = words;
    for (let level = 0; level < this.depth; level++) {
      const parents: typeof words = [];
      for (let i = 0; i < row.length; ) {
        const at = (row[i] as { at: number }).at >> 1;
        let [l, r] = [0, 0];
        for (let child = row[i]; child !== undefined && child.at >> 1 === at; child = row[++i]) {
          if ((child.at & 1) === 0) l = child.node;
          else r = child.node;
        }
        parents.push({ at, node: this.node(l, r) });
      }
      row = parents;
    }
    return row[0]?.node ?? 0;
  }

  /** A right child of -1 marks a leaf. */
  private leaf(word: number): number {
    return word === 0 ? 0 : this.nodes.add(word, -1);
  }

  private node(l: number, r: number): number {
    return l === 0 && r === 0 ? 0 : this.nodes.add(l, r);
  }
}
