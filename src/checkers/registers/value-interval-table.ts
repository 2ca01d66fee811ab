import { FAIL, type HistoryColumns, WRITE } from '../../history/columns.ts';
import type { ScratchBuffers } from './scratch-buffers.ts';

// The table behind the zone algorithm (gibbons-korach-zones.ts), which needs the first return and the last call among
// the operations on each value. A value is given by its dictionary code, and `at` is the offset of its slot in `slots`.

/** The history columns that the zone algorithm reads. */
export type ZoneColumns = Pick<
  HistoryColumns,
  'count' | 'effect' | 'status' | 'key' | 'value' | 'call' | 'ret' | 'ranks' | 'keys'
>;

/**
 * A slot holds three adjacent words, for cache locality: a tag (0 if free), the first return of any
 * operation on the value, and the last call (0 until the value is written).
 */
export const FIRST_RETURN_OFFSET = 1;
export const LAST_CALL_OFFSET = 2;
export const SLOT_WIDTH = 3;

/**
 * A slot's tag holds the key and the value code's lowest bit. Unless the table is hashed, the
 * slot's position implies the rest of the code.
 */
export function slotTagOf(key: number, value: number): number {
  return ((key + 1) << 1) | (value & 1);
}

export function keyOfSlotTag(tag: number): number {
  return (tag >> 1) - 1;
}

/** Returned instead of a slot for a value that was never written. */
export const NEVER_WRITTEN = -1;

/** The size limit of the per-key layout, relative to the number of operations. */
const MAX_SLOTS_PER_OPERATION = 3;
const EXTRA_SLOTS = 64;

/**
 * Maps each (key, value) to a slot. Value codes are usually small and consecutive, so indexing by
 * code gives the cache locality that dominates the time on long histories. On a collision or
 * overflow, the caller switches to the next of three layouts:
 * - `direct`: indexed by code, if no two keys write the same value;
 * - `per-key`: a separate range of slots for each key;
 * - `hashed`: open addressing.
 *
 * The code's lowest bit, which separates small integers from other values, is not part of the index, since few
 * histories write both.
 */
export class ZoneTable {
  slots: Int32Array;
  private size: number;
  private readonly columns: ZoneColumns;
  private readonly scratch: ScratchBuffers;
  private layout: 'direct' | 'per-key' | 'hashed' = 'direct';
  /** Hashed layout: the value code in each slot. */
  private codes = new Int32Array(0);
  /** Per-key layout: each key's range of values, and the offset from a value to its slot. */
  private min = new Int32Array(0);
  private max = new Int32Array(0);
  private offset = new Int32Array(0);

  constructor(columns: ZoneColumns, scratch: ScratchBuffers) {
    this.columns = columns;
    this.scratch = scratch;
    this.size = columns.count + EXTRA_SLOTS;
    this.slots = this.allocateSlots();
  }

  /**
   * True if the slot of code `c` starts at `(c >> 1) * SLOT_WIDTH`, which may be past the end of
   * the table.
   */
  get isDirect(): boolean {
    return this.layout === 'direct';
  }

  /**
   * The offset of a value's slot, or `NEVER_WRITTEN`. Unless the table is hashed, another value may
   * occupy the slot.
   */
  slotOf(key: number, value: number): number {
    const v = value >> 1;
    if (this.layout === 'direct') return v * SLOT_WIDTH;
    if (this.layout === 'hashed') return this.probe(key, value);
    return v < this.min[key] || v > this.max[key] ? NEVER_WRITTEN : (v + this.offset[key]) * SLOT_WIDTH;
  }

  /** Assigns a free slot to a value. */
  claim(at: number, key: number, value: number): void {
    this.slots[at] = slotTagOf(key, value);
    if (this.layout === 'hashed') this.codes[at / SLOT_WIDTH] = value;
  }

  /** The offset of the slot that a value has claimed, or -1. */
  lookup(key: number, value: number): number {
    const at = this.slotOf(key, value);
    return at !== NEVER_WRITTEN && this.slots[at] === slotTagOf(key, value) ? at : -1;
  }

  /** Switches to the next, more general layout and clears all slots. */
  switchToNextLayout(): void {
    if (this.layout === 'direct' && this.tryPerKeyLayout()) this.layout = 'per-key';
    else {
      this.layout = 'hashed';
      this.size = 16;
      while (this.size < this.columns.count * 2) this.size *= 2;
      this.codes = new Int32Array(this.size);
    }
    this.slots = this.allocateSlots();
  }

  private allocateSlots(): Int32Array {
    const length = this.size * SLOT_WIDTH;
    // Trim the scratch buffer, so that lookups past the end of the table find nothing.
    return this.scratch.zeroed('zones', length).subarray(0, length);
  }

  private probe(key: number, value: number): number {
    const { slots, codes } = this;
    const mask = this.size - 1;
    let at = (Math.imul(Math.imul(value, 0x9e3779b1) ^ Math.imul(key, 0x85ebca6b), 0x27d4eb2f) >>> 5) & mask;
    for (;;) {
      const tag = slots[at * SLOT_WIDTH];
      if (tag === 0 || (tag === slotTagOf(key, value) && codes[at] === value)) return at * SLOT_WIDTH;
      at = (at + 1) & mask;
    }
  }

  /**
   * Gives each key enough slots for the range of values written to it. False if the table would be
   * too large.
   */
  private tryPerKeyLayout(): boolean {
    const { count, effect, status, value, key, keys } = this.columns;
    const min = new Int32Array(keys.length).fill(0x7fffffff);
    const max = new Int32Array(keys.length).fill(-1);
    for (let i = 0; i < count; i++) {
      if (effect[i] !== WRITE || status[i] === FAIL) continue;
      const k = key[i];
      const v = value[i] >> 1;
      if (v < min[k]) min[k] = v;
      if (v > max[k]) max[k] = v;
    }
    const offset = new Int32Array(keys.length);
    let size = 0;
    for (let k = 0; k < keys.length; k++) {
      if (max[k] < 0) continue;
      offset[k] = size - min[k];
      size += max[k] - min[k] + 1;
      if (size > count * MAX_SLOTS_PER_OPERATION + EXTRA_SLOTS) return false;
    }
    this.size = size;
    Object.assign(this, { min, max, offset });
    return true;
  }
}
