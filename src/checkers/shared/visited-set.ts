import type { SearchMemory } from './search-limits.ts';

const INITIAL_SLOTS = 256;
const INITIAL_CHUNK_WORDS = 256;
/** A row's address is the number of its chunk, followed by this many bits for its offset there. */
const OFFSET_BITS = 20;
const MAX_CHUNK_WORDS = 1 << OFFSET_BITS;

/**
 * A set of search configurations, each a row of 32-bit integers. Rows may differ in length, but
 * none may be a proper prefix of another. They are packed into chunks that are never copied, and
 * indexed by open addressing.
 */
export class VisitedSet {
  private readonly memory: SearchMemory;
  /** Two words per slot: a row's hash, and its address + 1, or 0 if the slot is empty. */
  private slots = new Int32Array(2 * INITIAL_SLOTS);
  private size = 0;
  private chunk = new Int32Array(INITIAL_CHUNK_WORDS);
  private readonly chunks: Int32Array[] = [this.chunk];
  /** The number of words used in `chunk`, the last one. */
  private used = 0;

  constructor(memory: SearchMemory) {
    this.memory = memory;
  }

  /** Adds the first `length` words of `row`. Returns false if they were already present. */
  add(row: Int32Array, length: number = row.length): boolean {
    const { slots } = this;
    const mask = slots.length - 1;
    const hash = hashInt32s(row, length);
    let at = (hash << 1) & mask;
    for (; slots[at + 1] !== 0; at = (at + 2) & mask) {
      if (slots[at] === hash && this.isStoredAt(slots[at + 1] - 1, row, length)) return false;
    }
    slots[at] = hash;
    slots[at + 1] = this.store(row, length) + 1;
    this.size++;
    // Keep at least a quarter of the slots empty.
    if (8 * this.size > 3 * slots.length) this.grow();
    return true;
  }

  private isStoredAt(address: number, row: Int32Array, length: number): boolean {
    const chunk = this.chunks[address >> OFFSET_BITS];
    const offset = address & (MAX_CHUNK_WORDS - 1);
    for (let i = 0; i < length; i++) if (chunk[offset + i] !== row[i]) return false;
    return true;
  }

  /** Copies a row and returns its address. */
  private store(row: Int32Array, length: number): number {
    if (this.used + length > this.chunk.length) {
      const words = Math.max(length, Math.min(2 * this.chunk.length, MAX_CHUNK_WORDS));
      this.memory.reserve(4 * words);
      this.chunk = new Int32Array(words);
      this.chunks.push(this.chunk);
      this.used = 0;
    }
    const { chunk, used } = this;
    for (let i = 0; i < length; i++) chunk[used + i] = row[i];
    this.used += length;
    return ((this.chunks.length - 1) << OFFSET_BITS) | used;
  }

  private grow(): void {
    const old = this.slots;
    this.memory.reserve(old.byteLength);
    const slots = new Int32Array(2 * old.length);
    const mask = slots.length - 1;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      let at = (old[from] << 1) & mask;
      while (slots[at + 1] !== 0) at = (at + 2) & mask;
      slots[at] = old[from];
      slots[at + 1] = old[from + 1];
    }
    this.slots = slots;
  }
}

/**
 * Hashes `width` 32-bit words. Uses murmur3's finalizer because neighbouring search configurations
 * differ in only a few bits.
 */
function hashInt32s(words: Int32Array, width: number): number {
  let h = 0x9e3779b9;
  for (let i = 0; i < width; i++) {
    h = Math.imul(h ^ words[i], 0x85ebca6b);
    h ^= h >>> 13;
  }
  h = Math.imul(h, 0xc2b2ae35);
  return h ^ (h >>> 16);
}
