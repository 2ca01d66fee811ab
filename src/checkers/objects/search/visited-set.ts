const INITIAL_CAPACITY = 256;

/**
 * A set of search configurations, each a fixed-width row of 32-bit integers that never starts with
 * 0. Uses open addressing in one array to avoid allocating an object per entry.
 */
export class VisitedSet {
  readonly row: Int32Array;
  private readonly width: number;
  private table: Int32Array;
  private mask = INITIAL_CAPACITY * 2 - 1;
  private size = 0;

  constructor(width: number) {
    this.width = width;
    this.row = new Int32Array(width);
    this.table = new Int32Array(INITIAL_CAPACITY * 2 * width);
  }

  /** Adds the contents of `row`. Returns false if they were already present. */
  add(): boolean {
    const { row, width, table } = this;
    let at = (hashInt32s(row, 0, width) & this.mask) * width;
    while (table[at] !== 0) {
      let i = 0;
      while (i < width && table[at + i] === row[i]) i++;
      if (i === width) return false;
      at += width;
      if (at === table.length) at = 0;
    }
    table.set(row, at);
    this.size++;
    if (this.size * 2 > this.mask) this.grow();
    return true;
  }

  private grow(): void {
    const { width, table: old } = this;
    this.mask = this.mask * 2 + 1;
    const table = new Int32Array(old.length * 2);
    for (let row = 0; row < old.length; row += width) {
      if (old[row] === 0) continue;
      let at = (hashInt32s(old, row, width) & this.mask) * width;
      while (table[at] !== 0) {
        at += width;
        if (at === table.length) at = 0;
      }
      for (let i = 0; i < width; i++) table[at + i] = old[row + i];
    }
    this.table = table;
  }
}

/**
 * Hashes `width` 32-bit words. Uses murmur3's finalizer because neighbouring search configurations
 * differ in only a few bits.
 */
function hashInt32s(words: Int32Array, from: number, width: number): number {
  let h = 0x9e3779b9;
  for (let i = 0; i < width; i++) {
    h = Math.imul(h ^ words[from + i], 0x85ebca6b);
    h ^= h >>> 13;
  }
  h = Math.imul(h, 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}
