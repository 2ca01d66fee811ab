import { copyInto } from '../../core/arrays.ts';
import { clipInput, formatCount } from '../../core/text.ts';
import { MICRO_OP_NAMES, READ, type TransactionColumns, WRITE } from '../columns.ts';
import { NO_VALUE, type ValueDictionary } from '../value-dictionary.ts';

const INITIAL_CAPACITY = 32;

/**
 * Buffers the reads and writes of transactions during parsing. Each transaction owns a range, which
 * is replaced when its completion supplies the read results.
 */
export class MicroOperationBuffer {
  count = 0;
  private f = new Uint8Array(INITIAL_CAPACITY);
  private key = new Int32Array(INITIAL_CAPACITY);
  private value = new Int32Array(INITIAL_CAPACITY);
  /** The start and end of each row's range. */
  private from = new Int32Array(INITIAL_CAPACITY);
  private to = new Int32Array(INITIAL_CAPACITY);

  push(f: number, key: number, value: number): void {
    if (this.count === this.f.length) {
      const size = this.count * 2;
      this.f = copyInto(this.f, new Uint8Array(size));
      this.key = copyInto(this.key, new Int32Array(size));
      this.value = copyInto(this.value, new Int32Array(size));
    }
    this.f[this.count] = f;
    this.key[this.count] = key;
    this.value[this.count++] = value;
  }

  /** True if a read at or after index `from` has a value. */
  hasResultsFrom(from: number): boolean {
    for (let m = from; m < this.count; m++) if (this.f[m] === READ && this.value[m] !== NO_VALUE) return true;
    return false;
  }

  /** Assigns the micro-operations pushed since `from` to `row`. */
  assign(row: number, from: number): void {
    if (row >= this.from.length) {
      const size = Math.max(row + 1, this.from.length * 2);
      this.from = copyInto(this.from, new Int32Array(size));
      this.to = copyInto(this.to, new Int32Array(size));
    }
    this.from[row] = from;
    this.to[row] = this.count;
  }

  /** Discards the read results of a transaction whose outcome is unknown. */
  clearReads(row: number): void {
    for (let m = this.from[row]; m < this.to[row]; m++) if (this.f[m] === READ) this.value[m] = NO_VALUE;
  }

  lengthOf(row: number): number {
    return this.to[row] - this.from[row];
  }

  hasReads(row: number): boolean {
    return this.f.subarray(this.from[row], this.to[row]).includes(READ);
  }

  /**
   * The first difference, other than a read result, between the micro-operations of `row` and those
   * pushed since `from`. An invocation without micro-operations matches anything.
   */
  compare(
    row: number,
    from: number,
    keys: readonly string[],
    dictionary: ValueDictionary,
  ): readonly [string, string] | undefined {
    const { f, key, value } = this;
    const length = this.lengthOf(row);
    if (length === 0) return undefined;
    if (length !== this.count - from)
      return [formatCount(length, 'micro-operation'), formatCount(this.count - from, 'micro-operation')];
    const show = (m: number): string =>
      `[${MICRO_OP_NAMES.get(f[m])} ${clipInput(keys[key[m]])} ${clipInput(dictionary.text(value[m]) ?? 'nil')}]`;
    for (let a = this.from[row], b = from; b < this.count; a++, b++)
      if (f[a] !== f[b] || key[a] !== key[b] || (f[a] !== READ && value[a] !== value[b])) return [show(a), show(b)];
    return undefined;
  }

  writesCollections(dictionary: ValueDictionary): boolean {
    for (let m = 0; m < this.count; m++) if (this.f[m] === WRITE && dictionary.isCollection(this.value[m])) return true;
    return false;
  }

  /** Converts lists and sets returned by reads to vectors. */
  normalizeCollections(dictionary: ValueDictionary): void {
    for (let m = 0; m < this.count; m++) if (this.f[m] === READ) this.value[m] = dictionary.asVector(this.value[m]);
  }

  /**
   * Concatenates the ranges of `count` rows. If the rows were sorted, `order[i]` is the original
   * index of row `i`.
   */
  toColumns(count: number, order: Int32Array | undefined): TransactionColumns {
    const from = new Int32Array(count + 1);
    let total = 0;
    for (let i = 0; i < count; i++) {
      from[i] = total;
      const row = order === undefined ? i : order[i];
      if (row < this.from.length) total += this.to[row] - this.from[row];
    }
    from[count] = total;
    const f = new Uint8Array(total);
    const key = new Int32Array(total);
    const value = new Int32Array(total);
    for (let i = 0; i < count; i++) {
      const row = order === undefined ? i : order[i];
      let at = from[i];
      for (let m = this.from[row] ?? 0; m < (this.to[row] ?? 0); m++, at++) {
        f[at] = this.f[m];
        key[at] = this.key[m];
        value[at] = this.value[m];
      }
    }
    return { from, f, key, value };
  }
}
