// A port of MurmurHash3_x64_128 with the seed 0. It hashes blocks of 16 bytes, then the remaining tail, and finally
// mixes in the length. The constants are the original's. `& MASK` gives bigints the overflow of 64-bit integers.

const MASK = (1n << 64n) - 1n;
const C1 = 0x87c37b91114253d5n;
const C2 = 0x4cf5ad432745937fn;

/**
 * The token of a key as Cassandra's Murmur3Partitioner computes it: the signed first half of
 * MurmurHash3 x64 128. It matches `SELECT token(k)` for a text key. Keys here are ASCII, so
 * Cassandra's sign extension of tail bytes has no effect.
 */
export function murmur3Token(bytes: readonly number[]): bigint {
  let h1 = 0n;
  let h2 = 0n;
  const blocks = Math.floor(bytes.length / 16);
  for (let i = 0; i < blocks; i++) {
    h1 ^= mix1(readWord(bytes, i * 16, 8));
    h1 = (((rotateLeft(h1, 27n) + h2) & MASK) * 5n + 0x52dce729n) & MASK;
    h2 ^= mix2(readWord(bytes, i * 16 + 8, 8));
    h2 = (((rotateLeft(h2, 31n) + h1) & MASK) * 5n + 0x38495ab5n) & MASK;
  }

  const tail = bytes.length % 16;
  if (tail > 8) h2 ^= mix2(readWord(bytes, blocks * 16 + 8, tail - 8));
  if (tail > 0) h1 ^= mix1(readWord(bytes, blocks * 16, Math.min(tail, 8)));

  const length = BigInt(bytes.length);
  h1 ^= length;
  h2 ^= length;
  h1 = (h1 + h2) & MASK;
  h2 = (h2 + h1) & MASK;
  return BigInt.asIntN(64, fmix64(h1) + fmix64(h2));
}

/** Reads up to eight bytes as a little-endian integer. */
function readWord(bytes: readonly number[], from: number, length: number): bigint {
  let out = 0n;
  for (let i = length - 1; i >= 0; i--) out = (out << 8n) | BigInt(bytes[from + i] ?? 0);
  return out;
}

function rotateLeft(x: bigint, by: bigint): bigint {
  return ((x << by) | (x >> (64n - by))) & MASK;
}

function mix1(k: bigint): bigint {
  return (rotateLeft((k * C1) & MASK, 31n) * C2) & MASK;
}

function mix2(k: bigint): bigint {
  return (rotateLeft((k * C2) & MASK, 33n) * C1) & MASK;
}

function fmix64(k: bigint): bigint {
  let h = k ^ (k >> 33n);
  h = (h * 0xff51afd7ed558ccdn) & MASK;
  h ^= h >> 33n;
  h = (h * 0xc4ceb9fe1a85ec53n) & MASK;
  return (h ^ (h >> 33n)) & MASK;
}
