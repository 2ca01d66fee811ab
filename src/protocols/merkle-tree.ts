import type { Copyable } from '../core/copy.ts';
import { fmix32, hashText } from './hash.ts';
import { type LwwRow, NO_TIMESTAMP } from './last-write-wins.ts';

// A Merkle tree over the rows of one token range, for anti-entropy repair (Dynamo, section 4.7). Each of two replicas
// calls `add` for its rows, in any order, and then `seal`. If they disagree only about x, `differingLeaves` returns
// just `merkleLeafOf(x)`, and they need exchange only the rows of that leaf.
//
// Nodes are numbered as in a binary heap: the root is 1, the children of n are 2n and 2n + 1, and leaf i is LEAVES + i.
// A node's 64-bit hash is kept as two independent 32-bit *lanes*.

/**
 * Leaves per tree. Real trees have up to 2^15, but 64 are enough to narrow down a difference here.
 */
const LEAVES = 64;

const ROOT = 1;
const LANES = 2;

// Arbitrary seeds: one for each lane, and one that assigns keys to leaves.
const FIRST_LANE_SEED = 0x811c9dc5;
const SECOND_LANE_SEED = 0x9747b28c;
const LEAF_SEED = 0x2545f491;

export class MerkleTree implements Copyable {
  readonly lanes = new Uint32Array(2 * LEAVES * LANES);
  #sealed = false;

  /** Adds a row. `hash` hashes the row with the given seed. */
  add(key: string, hash: (seed: number) => number): void {
    const leaf = LEAVES + merkleLeafOf(key);
    // Combine row hashes by addition, so that the leaf's hash does not depend on the order of the rows.
    this.setHash(leaf, 0, this.hashOf(leaf, 0) + hash(FIRST_LANE_SEED));
    this.setHash(leaf, 1, this.hashOf(leaf, 1) + hash(SECOND_LANE_SEED));
  }

  /** Computes the inner nodes from the leaves up. No row may be added afterwards. */
  seal(): this {
    for (let node = LEAVES - 1; node >= ROOT; node--) {
      for (let lane = 0; lane < LANES; lane++) {
        const left = this.hashOf(2 * node, lane);
        const right = this.hashOf(2 * node + 1, lane);
        this.setHash(node, lane, fmix32(fmix32(left) ^ right));
      }
    }
    this.#sealed = true;
    return this;
  }

  /** A finished tree is immutable, so copies can share it. */
  copy(): this {
    return this;
  }

  /** The leaves whose rows differ, found from the root down. */
  differingLeaves(other: MerkleTree): readonly number[] {
    if (!this.#sealed || !other.#sealed) throw new Error('a Merkle tree was compared before it was sealed');
    const leaves: number[] = [];
    const walk = (node: number): void => {
      if (this.hashOf(node, 0) === other.hashOf(node, 0) && this.hashOf(node, 1) === other.hashOf(node, 1)) return;
      if (node >= LEAVES) {
        leaves.push(node - LEAVES);
        return;
      }
      walk(2 * node);
      walk(2 * node + 1);
    };
    walk(ROOT);
    return leaves;
  }

  private hashOf(node: number, lane: number): number {
    return this.lanes[node * LANES + lane] as number;
  }

  private setHash(node: number, lane: number, hash: number): void {
    this.lanes[node * LANES + lane] = hash;
  }
}

export function merkleLeafOf(key: string): number {
  return hashText(key, LEAF_SEED) & (LEAVES - 1);
}

/** Hashes a row's values and timestamps. Each step's hash is the seed of the next. */
export function hashRow(key: string, row: LwwRow, seed: number): number {
  let h = hashText(key, seed);
  h = hashNumber(row.ts, h);
  h = hashText(row.value ?? '', h);
  h = hashNumber(row.deletedTs, h);
  h = hashNumber(row.deletedAtUs, h);
  for (const cell of row.cells.values()) {
    h = hashText(cell.path, h);
    h = hashText(cell.value ?? TOMBSTONE_TEXT, h);
    h = hashNumber(cell.ts, h);
    h = hashNumber(cell.atUs, h);
  }
  return fmix32(h);
}

// Arbitrary stand-ins for what is absent.
const TOMBSTONE_TEXT = '\u0000';
const NO_TIMESTAMP_BITS = 0x5bd1e995;

const TWO_TO_THE_32 = 0x1_0000_0000;

/** Hashes a timestamp, which is an integer below 2^53 or NO_TIMESTAMP. */
function hashNumber(n: number, seed: number): number {
  if (n === NO_TIMESTAMP) return fmix32(seed ^ NO_TIMESTAMP_BITS);
  const high = Math.floor(n / TWO_TO_THE_32);
  const low = n - high * TWO_TO_THE_32;
  return fmix32(fmix32(seed ^ low) ^ high);
}
