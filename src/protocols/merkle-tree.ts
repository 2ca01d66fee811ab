import type { Copyable } from '../core/copy.ts';
import { fmix32, hashText } from './hash.ts';
import { type LwwRow, NO_TIMESTAMP } from './last-write-wins.ts';

/**
 * Leaves per tree. Real trees have up to 2^15, but 64 are enough to narrow down a difference here.
 */
const LEAVES = 64;

/**
 * A Merkle tree over the rows of one token range, for anti-entropy repair (Dynamo, section 4.7).
 * Each node has two 32-bit hash lanes; the root is at index 1 and the leaves fill the second half.
 * The tree does not depend on insertion order.
 */
export class MerkleTree implements Copyable {
  readonly lanes = new Uint32Array(4 * LEAVES);
  #sealed = false;

  /** Adds a row. `hash` hashes the row with the given seed. */
  add(key: string, hash: (seed: number) => number): void {
    const at = 2 * (LEAVES + merkleLeafOf(key));
    // Combine row hashes by addition, so that the leaf's hash does not depend on the order of the
    // rows.
    this.lanes[at] = (this.lanes[at] as number) + hash(0x811c9dc5);
    this.lanes[at + 1] = (this.lanes[at + 1] as number) + hash(0x9747b28c);
  }

  seal(): this {
    for (let node = LEAVES - 1; node >= 1; node--) {
      for (let lane = 0; lane < 2; lane++) {
        this.lanes[2 * node + lane] = fmix32(
          fmix32(this.lanes[4 * node + lane] as number) ^ (this.lanes[4 * node + 2 + lane] as number),
        );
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
    const out: number[] = [];
    const walk = (node: number): void => {
      if (this.lanes[2 * node] === other.lanes[2 * node] && this.lanes[2 * node + 1] === other.lanes[2 * node + 1])
        return;
      if (node >= LEAVES) {
        out.push(node - LEAVES);
        return;
      }
      walk(2 * node);
      walk(2 * node + 1);
    };
    walk(1);
    return out;
  }
}

export function merkleLeafOf(key: string): number {
  return hashText(key, 0x2545f491) & (LEAVES - 1);
}

export function hashRow(key: string, row: LwwRow, seed: number): number {
  let h = hashText(row.value ?? '', hashNumber(row.ts, hashText(key, seed)));
  h = hashNumber(row.deletedAtUs, hashNumber(row.deletedTs, h));
  for (const cell of row.cells.values())
    h = hashNumber(cell.atUs, hashNumber(cell.ts, hashText(cell.value ?? '\u0000', hashText(cell.path, h))));
  return fmix32(h);
}

/** Hashes a timestamp, which is an integer below 2^53 or NO_TIMESTAMP. */
function hashNumber(n: number, seed: number): number {
  if (n === NO_TIMESTAMP) return fmix32(seed ^ 0x5bd1e995);
  const high = Math.floor(n / 4294967296);
  return fmix32(fmix32(seed ^ (n - high * 4294967296)) ^ high);
}
