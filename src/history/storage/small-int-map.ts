import { copyInto } from '../../core/arrays.ts';

/** Keys below this limit index an array, which is faster than the Map used for larger ones. */
const MAX_DIRECT_SIZE = 1 << 22;

/** A map to integers from keys that are usually small, such as value codes. Missing keys give 0. */
export class SmallIntMap {
  private direct = new Int32Array(64);
  private readonly overflow = new Map<number, number>();
  empty = true;

  get(code: number): number {
    if (code < this.direct.length) return this.direct[code];
    return code < MAX_DIRECT_SIZE ? 0 : (this.overflow.get(code) ?? 0);
  }

  set(code: number, value: number): void {
    this.empty = false;
    if (code < this.direct.length) this.direct[code] = value;
    else if (code < MAX_DIRECT_SIZE) {
      let size = this.direct.length * 2;
      while (size <= code) size *= 2;
      this.direct = copyInto(this.direct, new Int32Array(size));
      this.direct[code] = value;
    } else this.overflow.set(code, value);
  }
}
