/**
 * Assigns ids from 0 to value codes, in order of first appearance. Uses a flat hash table because
 * reads can be large.
 */
export class ElementInterner {
  size = 0;
  /** The code of each id. */
  private codes = new Int32Array(64);
  /** Each slot holds an id + 1, or 0 if empty. Uses linear probing, and is at most half full. */
  private table = new Int32Array(128);

  intern(code: number): number {
    const mask = this.table.length - 1;
    let at = hashCode(code) & mask;
    for (let known = this.table[at]; known !== 0; known = this.table[at]) {
      if (this.codes[known - 1] === code) return known - 1;
      at = (at + 1) & mask;
    }

    if (this.size === this.codes.length) {
      this.grow();
      at = this.findFreeSlot(code);
    }
    this.codes[this.size] = code;
    this.table[at] = ++this.size;
    return this.size - 1;
  }

  private grow(): void {
    const codes = new Int32Array(this.size * 2);
    codes.set(this.codes);
    this.codes = codes;
    this.table = new Int32Array(this.size * 4);
    for (let id = 0; id < this.size; id++) this.table[this.findFreeSlot(codes[id])] = id + 1;
  }

  private findFreeSlot(code: number): number {
    const mask = this.table.length - 1;
    let at = hashCode(code) & mask;
    while (this.table[at] !== 0) at = (at + 1) & mask;
    return at;
  }
}

/** Multiplicative hashing, with the high bits folded into the low ones that choose the slot. */
function hashCode(code: number): number {
  const h = Math.imul(code, 0x9e3779b1);
  return (h ^ (h >>> 15)) >>> 0;
}
