import type { Copyable } from '../core/copy.ts';
import type { MachineId } from '../core/ids.ts';
import { murmur3Token } from './murmur3.ts';

// Consistent hashing. A key is hashed to a *token*, a signed 64-bit position on a ring. Each node has one token too;
// they are evenly spaced in node order from the minimum (as with Cassandra's `initial_token` and no vnodes). A node
// owns the range that ends at its token, and a key's replicas are its owner and the nodes that follow.
//
// Four nodes a to d have the tokens -2^63, -2^62, 0 and 2^62. A key with the token 5 belongs to d, and with three
// replicas is stored on d, a and b. A token above 2^62 wraps around to a.

const MIN_TOKEN = -(1n << 63n);
const TOKEN_COUNT = 1n << 64n;

/** Immutable apart from its caches, so checkpoints share it. */
export class TokenRing implements Copyable {
  /** The number of nodes. */
  readonly size: number;
  /** The replication factor: the number of replicas of each key. */
  readonly rf: number;
  readonly #replicaCache = new Map<string, readonly MachineId[]>();
  readonly #localFirstCache = new Map<number, readonly MachineId[]>();
  /** Hashes the bytes of a key to its token. */
  private readonly token: typeof murmur3Token;

  constructor(size: number, rf: number, hash = murmur3Token) {
    this.token = hash;
    this.size = size;
    this.rf = Math.min(rf, size);
  }

  copy(): this {
    return this;
  }

  tokenOf(node: MachineId): bigint {
    return MIN_TOKEN + (BigInt(node) * TOKEN_COUNT) / BigInt(this.size);
  }

  /** The index of the range that holds the key, which is the index of its owner. */
  rangeOf(key: string): number {
    return this.replicas(key)[0] as number;
  }

  /** The replicas of a key in the order of the ring, the owner first. */
  replicas(key: string): readonly MachineId[] {
    const cached = this.#replicaCache.get(key);
    if (cached !== undefined) return cached;
    const replicas = this.replicasOfRange(this.findOwner(key));
    this.#replicaCache.set(key, replicas);
    return replicas;
  }

  /** The first node whose token is not below the key's. Past the last token, the ring wraps around to node 0. */
  private findOwner(key: string): MachineId {
    const bytes = [...key].flatMap((character) => encodeUtf8(character.codePointAt(0) ?? 0));
    const token = this.token(bytes);
    for (let node = 0; node < this.size; node++) if (this.tokenOf(node) >= token) return node;
    return 0;
  }

  /** The replicas of a key with `self` first if it is one, the others in the order of the ring. */
  replicasLocalFirst(key: string, self: MachineId): readonly MachineId[] {
    const replicas = this.replicas(key);
    const owner = replicas[0] as MachineId;
    if (self === owner || !replicas.includes(self)) return replicas;

    // The order depends only on the owner and on `self`, so that pair identifies it in the cache.
    const pair = owner * this.size + self;
    let ordered = this.#localFirstCache.get(pair);
    if (ordered === undefined) {
      const position = replicas.indexOf(self);
      ordered = [self, ...replicas.slice(0, position), ...replicas.slice(position + 1)];
      this.#localFirstCache.set(pair, ordered);
    }
    return ordered;
  }

  replicasOfRange(range: number): readonly MachineId[] {
    return Array.from({ length: this.rf }, (_, i) => (range + i) % this.size);
  }
}

function encodeUtf8(point: number): number[] {
  if (point < 0x80) return [point];
  if (point < 0x800) return [0xc0 | (point >> 6), 0x80 | (point & 63)];
  if (point < 0x10000) return [0xe0 | (point >> 12), 0x80 | ((point >> 6) & 63), 0x80 | (point & 63)];
  return [0xf0 | (point >> 18), 0x80 | ((point >> 12) & 63), 0x80 | ((point >> 6) & 63), 0x80 | (point & 63)];
}
