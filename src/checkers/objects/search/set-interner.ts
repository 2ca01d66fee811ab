import { createTreeNodes, type PairInterner } from '../../shared/pair-interner.ts';
import type { SearchMemory } from '../../shared/search-limits.ts';

/** The low 5 bits of an element choose a bit in a leaf's word. The higher bits choose the path to that leaf. */
const LEAF_BITS = 5;
const LEAF_MASK = 31;
/** The empty set, and an empty subtree at any level. */
const EMPTY = 0;

/** A non-empty subtree, with its index from the left among the nodes of its level. */
interface Subtree {
  readonly index: number;
  readonly node: number;
}

/**
 * Interns sets of small integers: two sets are equal if and only if their ids are, and 0 is the
 * empty set. A set is a hash-consed binary trie of fixed depth with 32-bit leaves, so changing one
 * element copies one path. With a limit of 64, the set {1, 34} is a root with two leaves: the left has bit 1 set, and
 * the right has bit 2 set.
 */
export class SetInterner {
  /** An inner node is the pair (`left`, `right`) of its children. A leaf keeps its word in `left`. */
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
    for (let level = this.depth - 1; level >= 0 && node !== EMPTY; level--) {
      node = ((element >> (LEAF_BITS + level)) & 1) === 0 ? this.nodes.left[node] : this.nodes.right[node];
    }
    return node !== EMPTY && ((this.nodes.left[node] >>> (element & LEAF_MASK)) & 1) === 1;
  }

  /** Returns the set with `element` added if it was absent, or removed if it was present. */
  toggle(set: number, element: number): number {
    return this.toggleAt(set, element, this.depth);
  }

  /** The recursion depth is that of the trie, at most 26. */
  private toggleAt(node: number, element: number, level: number): number {
    if (level === 0) {
      const word = node === EMPTY ? 0 : this.nodes.left[node];
      return this.leaf(word ^ (1 << (element & LEAF_MASK)));
    }
    const l = node === EMPTY ? EMPTY : this.nodes.left[node];
    const r = node === EMPTY ? EMPTY : this.nodes.right[node];
    if (((element >> (LEAF_BITS + level - 1)) & 1) === 0) return this.node(this.toggleAt(l, element, level - 1), r);
    return this.node(l, this.toggleAt(r, element, level - 1));
  }

  /** Returns the id of the set of the given distinct elements. */
  fromElements(elements: readonly number[]): number {
    let subtrees = this.buildLeaves([...elements].sort((a, b) => a - b));
    for (let level = 0; level < this.depth; level++) subtrees = this.buildParents(subtrees);
    return subtrees[0]?.node ?? EMPTY;
  }

  private buildLeaves(sorted: readonly number[]): readonly Subtree[] {
    const leaves: Subtree[] = [];
    for (let i = 0; i < sorted.length; ) {
      const index = sorted[i] >> LEAF_BITS;
      let word = 0;
      for (; i < sorted.length && sorted[i] >> LEAF_BITS === index; i++) word |= 1 << (sorted[i] & LEAF_MASK);
      leaves.push({ index, node: this.leaf(word) });
    }
    return leaves;
  }

  private buildParents(children: readonly Subtree[]): readonly Subtree[] {
    const parents: Subtree[] = [];
    for (let i = 0; i < children.length; ) {
      const index = children[i].index >> 1;
      let [l, r] = [EMPTY, EMPTY];
      for (; i < children.length && children[i].index >> 1 === index; i++) {
        if ((children[i].index & 1) === 0) l = children[i].node;
        else r = children[i].node;
      }
      parents.push({ index, node: this.node(l, r) });
    }
    return parents;
  }

  /** A leaf is the pair of its word and -1. */
  private leaf(word: number): number {
    return word === 0 ? EMPTY : this.nodes.add(word, -1);
  }

  private node(l: number, r: number): number {
    return l === EMPTY && r === EMPTY ? EMPTY : this.nodes.add(l, r);
  }
}
