import { copyInto } from '../../core/arrays.ts';

const INITIAL_CAPACITY = 32;

/** Interns byte strings, numbering them in insertion order. */
export class ByteInterner {
  count = 0;
  /** An open-addressing hash table of entry numbers plus 1. Never more than half full. */
  private slots = new Int32Array(INITIAL_CAPACITY * 2);
  private hashes = new Int32Array(INITIAL_CAPACITY);
  private starts = new Int32Array(INITIAL_CAPACITY + 1);
  private bytes = new Uint8Array(INITIAL_CAPACITY * 8);
  /** 1 for each entry that was created by `reserve` and so has no hash slot. */
  private reserved = new Uint8Array(INITIAL_CAPACITY);

  /** Returns the entry number for these bytes, adding them if they are new. */
  intern(data: Uint8Array, from: number, to: number): number {
    const hash = hashOf(data, from, to);
    const mask = this.slots.length - 1;
    let slot = hash & mask;
    for (; ; slot = (slot + 1) & mask) {
      const entry = this.slots[slot] - 1;
      if (entry < 0) break;
      if (this.hashes[entry] === hash && this.entryEquals(entry, data, from, to)) return entry;
    }
    if (this.count * 2 + 2 > this.slots.length) {
      this.grow();
      slot = this.findFreeSlot(hash);
    }
    this.slots[slot] = this.count + 1;
    this.hashes[this.count] = hash;
    return this.append(data, from, to);
  }

  /** Returns the entry number for these bytes, or -1. */
  find(data: Uint8Array, from: number, to: number): number {
    const hash = hashOf(data, from, to);
    const mask = this.slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const entry = this.slots[slot] - 1;
      if (entry < 0 || (this.hashes[entry] === hash && this.entryEquals(entry, data, from, to))) return entry;
    }
  }

  /** Allocates an empty entry that cannot be looked up by content. */
  reserve(): number {
    if (this.count * 2 + 2 > this.slots.length) this.grow();
    this.starts[this.count + 1] = this.starts[this.count];
    this.reserved[this.count] = 1;
    return this.count++;
  }

  /**
   * A view of an entry's bytes. Do not retain it, because an insertion may reallocate the buffer.
   */
  at(entry: number): Uint8Array {
    return this.bytes.subarray(this.starts[entry], this.starts[entry + 1]);
  }

  private append(data: Uint8Array, from: number, to: number): number {
    const start = this.starts[this.count];
    const end = start + to - from;
    if (end > this.bytes.length)
      this.bytes = copyInto(this.bytes, new Uint8Array(Math.max(end, this.bytes.length * 2)));
    for (let i = from, at = start; i < to; i++, at++) this.bytes[at] = data[i];
    this.starts[this.count + 1] = end;
    return this.count++;
  }

  private entryEquals(entry: number, data: Uint8Array, from: number, to: number): boolean {
    const start = this.starts[entry];
    const { bytes } = this;
    if (this.starts[entry + 1] - start !== to - from) return false;
    for (let i = from, at = start; i < to; i++, at++) if (bytes[at] !== data[i]) return false;
    return true;
  }

  private findFreeSlot(hash: number): number {
    const mask = this.slots.length - 1;
    let slot = hash & mask;
    while (this.slots[slot] !== 0) slot = (slot + 1) & mask;
    return slot;
  }

  private grow(): void {
    const size = this.slots.length;
    this.hashes = copyInto(this.hashes, new Int32Array(size));
    this.starts = copyInto(this.starts, new Int32Array(size + 1));
    this.reserved = copyInto(this.reserved, new Uint8Array(size));
    this.slots = new Int32Array(size * 2);
    for (let entry = 0; entry < this.count; entry++) {
      if (this.reserved[entry] === 0) this.slots[this.findFreeSlot(this.hashes[entry])] = entry + 1;
    }
  }
}

/** FNV-1a, with the high bits mixed into the low bits that select the slot. */
function hashOf(data: Uint8Array, from: number, to: number): number {
  let hash = 0x811c9dc5;
  for (let i = from; i < to; i++) hash = Math.imul(hash ^ data[i], 0x01000193);
  return hash ^ (hash >>> 15);
}
