/**
 * A fixed-capacity map from integer pairs (a key and a value code) to integers. Uses open
 * addressing in typed arrays to avoid allocating an object per entry. Unlike `PairInterner`, it
 * keeps each pair in its slot, which is faster for a table too large for the processor's cache.
 */
export class IntPairMap {
  private readonly mask: number;
  private readonly firsts: Int32Array;
  private readonly seconds: Int32Array;
  /** The stored value + 1, or 0 for an empty slot. */
  private readonly values: Int32Array;

  /** Inserting beyond the capacity throws, because probing a full table would never terminate. */
  private remainingCapacity: number;

  constructor(capacity: number) {
    let size = 16;
    while (size < capacity * 2) size *= 2;
    this.mask = size - 1;
    this.remainingCapacity = size >> 1;
    this.firsts = new Int32Array(size);
    this.seconds = new Int32Array(size);
    this.values = new Int32Array(size);
  }

  /** The value stored for a pair, or -1. */
  get(first: number, second: number): number {
    return this.values[this.slotOf(first, second)] - 1;
  }

  /** Stores a non-negative value for a pair. */
  set(first: number, second: number, value: number): void {
    const slot = this.slotOf(first, second);
    if (this.values[slot] === 0) {
      if (this.remainingCapacity === 0) throw new Error('the pair table is full');
      this.remainingCapacity--;
    }
    this.firsts[slot] = first;
    this.seconds[slot] = second;
    this.values[slot] = value + 1;
  }

  private slotOf(first: number, second: number): number {
    let hash = Math.imul(first, 0x9e3779b1) ^ Math.imul(second, 0x85ebca6b);
    hash ^= hash >>> 15;
    hash = Math.imul(hash, 0x2c1b3c6d);
    let slot = (hash ^ (hash >>> 13)) & this.mask;
    while (this.values[slot] !== 0 && (this.firsts[slot] !== first || this.seconds[slot] !== second))
      slot = (slot + 1) & this.mask;
    return slot;
  }
}
