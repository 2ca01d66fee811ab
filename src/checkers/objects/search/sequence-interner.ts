import { createTreeNodes, PairInterner } from '../../shared/pair-interner.ts';
import type { SearchMemory } from '../../shared/search-limits.ts';

/** A sequence's hash is the number that has its codes as digits in this base, modulo 2^32. */
const HASH_BASE = 0x01000193;
const INITIAL_CAPACITY = 16;

/**
 * Interns FIFO sequences of value codes: two sequences are equal if and only if their ids are, and
 * 0 is the empty one. Each sequence is a suffix of a path in a tree of all pushed values. Paths are
 * compared only if their rolling hashes match.
 *
 * Pushing a and b and then shifting leaves a suffix of length 1 of the path root → a → b. Pushing b alone gives the
 * path root → b. Both are the sequence [b], and so get the same id.
 */
export class SequenceInterner {
  private readonly memory: SearchMemory;

  // Nodes of the tree, as pairs of parent and code; 0 is the root. `jump` skips ancestors so that
  // any of them is found in logarithmic time (Myers 1983).
  private readonly tree: PairInterner;
  private jump = new Int32Array(INITIAL_CAPACITY);
  private depth = new Int32Array(INITIAL_CAPACITY);

  // Sequences, as pairs of bucket and length, with the last tree node and the hash of each. The
  // bucket is the hash or, after a collision, the next free number.
  private readonly sequences: PairInterner;
  private node = new Int32Array(INITIAL_CAPACITY);
  private hash = new Int32Array(INITIAL_CAPACITY);
  /** The powers of `HASH_BASE` computed so far. */
  private readonly powers = [1];

  constructor(memory: SearchMemory) {
    this.memory = memory;
    this.tree = createTreeNodes(memory);
    this.sequences = new PairInterner(memory);
    this.sequences.add(0, 0);
  }

  push(state: number, code: number): number {
    const hash = (Math.imul(this.hash[state], HASH_BASE) + code) | 0;
    return this.intern(this.child(this.node[state], code), this.lengthOf(state) + 1, hash);
  }

  /** The value at the front of the sequence. */
  oldest(state: number): number {
    const node = this.node[state];
    return this.tree.right[this.ancestor(node, this.depth[node] - this.lengthOf(state) + 1)];
  }

  /** The sequence without its oldest value. It must not be empty. */
  shift(state: number): number {
    const length = this.lengthOf(state);
    if (length === 1) return 0;
    const hash = (this.hash[state] - Math.imul(this.oldest(state), this.power(length - 1))) | 0;
    return this.intern(this.node[state], length - 1, hash);
  }

  private lengthOf(state: number): number {
    return this.sequences.right[state];
  }

  /** The id of the sequence of the last `length` codes on the path to `node`. */
  private intern(node: number, length: number, hash: number): number {
    const newId = this.sequences.size;
    for (let bucket = hash; ; bucket = (bucket + 1) | 0) {
      const state = this.sequences.add(bucket, length);
      if (state === newId) break;
      if (this.hash[state] === hash && this.suffixesEqual(this.node[state], node, length)) return state;
    }
    if (newId === this.node.length) {
      this.node = this.memory.double(this.node);
      this.hash = this.memory.double(this.hash);
    }
    this.node[newId] = node;
    this.hash[newId] = hash;
    return newId;
  }

  /** True if two paths end in the same `length` codes. Stops early at a common ancestor. */
  private suffixesEqual(a: number, b: number, length: number): boolean {
    const { left: parent, right: code } = this.tree;
    for (let [x, y, remaining] = [a, b, length]; remaining > 0 && x !== y; remaining--) {
      if (code[x] !== code[y]) return false;
      [x, y] = [parent[x], parent[y]];
    }
    return true;
  }

  private child(parent: number, code: number): number {
    const newId = this.tree.size;
    const node = this.tree.add(parent, code);
    if (node !== newId) return node;
    if (node === this.jump.length) {
      this.jump = this.memory.double(this.jump);
      this.depth = this.memory.double(this.depth);
    }

    // If the two jumps above the parent are equally long, this node jumps over both. Otherwise it jumps to its parent.
    const afterOneJump = this.jump[parent];
    const afterTwoJumps = this.jump[afterOneJump];
    const firstLength = this.depth[parent] - this.depth[afterOneJump];
    const secondLength = this.depth[afterOneJump] - this.depth[afterTwoJumps];
    this.jump[node] = firstLength === secondLength ? afterTwoJumps : parent;
    this.depth[node] = this.depth[parent] + 1;
    return node;
  }

  private ancestor(start: number, depth: number): number {
    let node = start;
    while (this.depth[node] > depth) {
      const jumpTarget = this.jump[node];
      node = this.depth[jumpTarget] >= depth ? jumpTarget : this.tree.left[node];
    }
    return node;
  }

  private power(n: number): number {
    while (this.powers.length <= n) this.powers.push(Math.imul(this.powers[this.powers.length - 1], HASH_BASE));
    return this.powers[n];
  }
}
