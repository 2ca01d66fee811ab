import { createTreeNodes, type PairInterner } from '../shared/pair-interner.ts';
import type { SearchMemory } from '../shared/search-limits.ts';

/**
 * Interns fixed-length integer vectors: two vectors are equal if and only if their ids are. Each is
 * a hash-consed binary tree, so updating one entry copies one path.
 */
export class VectorInterner {
  private readonly nodes: PairInterner;
  private readonly depth: number;
  /** A buffer for the nodes on the path being updated. */
  private readonly path: Int32Array;

  constructor(length: number, memory: SearchMemory) {
    this.nodes = createTreeNodes(memory);
    let depth = 1;
    while (1 << depth < length) depth++;
    this.depth = depth;
    this.path = new Int32Array(depth);
  }

  /** The all-zero vector, which needs only one node per level. */
  zeros(): number {
    let node = 0;
    for (let level = 0; level < this.depth; level++) node = this.nodes.add(node, node);
    return node;
  }

  /** Returns the vector with the entry at `index` set to a non-negative `value`. */
  with(vector: number, index: number, value: number): number {
    const { path, depth } = this;
    let node = vector;
    for (let level = depth - 1; level >= 0; level--) {
      path[level] = node;
      node = ((index >> level) & 1) === 0 ? this.nodes.left[node] : this.nodes.right[node];
    }
    let changed = value;
    for (let level = 0; level < depth; level++) {
      const at = path[level];
      if (((index >> level) & 1) === 0) changed = this.nodes.add(changed, this.nodes.right[at]);
      else changed = this.nodes.add(this.nodes.left[at], changed);
    }
    return changed;
  }
}
