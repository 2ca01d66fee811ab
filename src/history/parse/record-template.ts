import { NEWLINE } from '../syntax/bytes.ts';

/** The kinds of value slot in a template. `SLOT_SKIPPED` is an unused field. */
export const SLOT_SKIPPED = 0;
export const SLOT_TYPE = 1;
export const SLOT_PROCESS = 2;
export const SLOT_FUNCTION = 3;
export const SLOT_VALUE = 4;
export const SLOT_KEY = 5;
export const SLOT_TIME = 6;
export const SLOT_CALL = 7;
export const SLOT_RETURN = 8;

/** Records with more fields than this get no template. */
const MAX_FIELDS = 24;

/** The byte ranges of the values in the current record, as found by the general parser. */
export class RecordLayout {
  count = 0;
  /** True if no template can describe the record. */
  unsupported = false;
  from = 0;
  readonly kinds = new Uint8Array(MAX_FIELDS);
  readonly starts = new Int32Array(MAX_FIELDS);
  readonly ends = new Int32Array(MAX_FIELDS);

  begin(at: number): void {
    this.count = 0;
    this.unsupported = false;
    this.from = at;
  }

  add(kind: number, start: number, end: number): void {
    if (this.count === MAX_FIELDS) this.unsupported = true;
    else {
      this.kinds[this.count] = kind;
      this.starts[this.count] = start;
      this.ends[this.count++] = end;
    }
  }
}

/** The fixed text shared by records that differ only in their values. */
export class RecordTemplate {
  readonly count: number;
  readonly kinds: Uint8Array;
  /**
   * The literal text. Segment `i` spans `starts[i]` to `starts[i + 1]` and precedes value `i`; the
   * last segment ends the record.
   */
  readonly bytes: Uint8Array;
  readonly starts: Int32Array;
  /**
   * `bytes` as little-endian 32-bit words. Segment `i` spans `wordStarts[i]` to
   * `wordStarts[i + 1]`, and `masks[i]` excludes the padding in its last word.
   */
  readonly words: Int32Array;
  readonly wordStarts: Int32Array;
  readonly masks: Int32Array;
  readonly hasKey: boolean;
  readonly hasValue: boolean;
  readonly hasTime: boolean;
  readonly hasReturn: boolean;
  /** The number of records that matched this template. */
  hits = 0;

  private constructor(layout: RecordLayout, bytes: Uint8Array, starts: Int32Array) {
    this.count = layout.count;
    this.kinds = layout.kinds.slice(0, layout.count);
    this.bytes = bytes;
    this.starts = starts;
    const words: number[] = [];
    this.wordStarts = new Int32Array(starts.length);
    this.masks = new Int32Array(starts.length);
    for (let i = 0; i + 1 < starts.length; i++) {
      const to = starts[i + 1];
      this.masks[i] = -1;
      for (let at = starts[i]; at < to; at += 4) {
        let word = 0;
        for (let b = 0; b < 4 && at + b < to; b++) word |= bytes[at + b] << (8 * b);
        words.push(word);
        if (to - at < 4) this.masks[i] = (1 << (8 * (to - at))) - 1;
      }
      this.wordStarts[i + 1] = words.length;
    }
    this.words = Int32Array.from(words);
    this.hasKey = this.kinds.includes(SLOT_KEY);
    this.hasValue = this.kinds.includes(SLOT_VALUE);
    this.hasReturn = this.kinds.includes(SLOT_RETURN);
    this.hasTime = this.kinds.includes(SLOT_TIME);
  }

  equals(other: RecordTemplate): boolean {
    return (
      arraysEqual(this.kinds, other.kinds) &&
      arraysEqual(this.starts, other.starts) &&
      arraysEqual(this.bytes, other.bytes)
    );
  }

  /**
   * Builds a template from the record that ends at `end`. Returns undefined if it spans lines or
   * repeats a field.
   */
  static of(layout: RecordLayout, data: Uint8Array, end: number): RecordTemplate | undefined {
    const { count, kinds, starts, ends, from } = layout;
    if (layout.unsupported) return undefined;
    let seen = 0;
    for (let i = 0; i < count; i++) {
      const kind = kinds[i];
      if (kind !== SLOT_SKIPPED && (seen & (1 << kind)) !== 0) return undefined;
      seen |= 1 << kind;
    }
    const literals: number[] = [];
    const offsets = new Int32Array(count + 2);
    for (let i = 0, at = from; i <= count; i++) {
      const to = i === count ? end : starts[i];
      for (; at < to; at++) {
        if (data[at] === NEWLINE) return undefined;
        literals.push(data[at]);
      }
      offsets[i + 1] = literals.length;
      at = ends[i] ?? end;
    }
    return new RecordTemplate(layout, Uint8Array.from(literals), offsets);
  }
}

function arraysEqual(a: ArrayLike<number>, b: ArrayLike<number>): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
