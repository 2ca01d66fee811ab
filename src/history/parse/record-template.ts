import { NEWLINE } from '../syntax/bytes.ts';

// A template is a record with its values cut out. The values are its *slots*, and the fixed text around them its
// *segments*. For example, `{:process 3, :f :read}` has two slots and three segments: `{:process `, `, :f ` and `}`.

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
/** Selects the bytes that are in use in a segment's last word, by the segment's length modulo 4. */
const LAST_WORD_MASKS = [0xffffffff, 0xff, 0xffff, 0xffffff];

/** The byte ranges of the values in the current record, as found by the general parser. */
export class RecordLayout {
  count = 0;
  /** True if no template can describe the record. */
  unsupported = false;
  /** The offset at which the record starts. */
  from = 0;
  /** The slot kind and byte range of each of the `count` values. */
  readonly kinds = new Uint8Array(MAX_FIELDS);
  readonly starts = new Int32Array(MAX_FIELDS);
  readonly ends = new Int32Array(MAX_FIELDS);

  begin(at: number): void {
    this.count = 0;
    this.unsupported = false;
    this.from = at;
  }

  add(kind: number, start: number, end: number): void {
    if (this.count === MAX_FIELDS) {
      this.unsupported = true;
      return;
    }
    this.kinds[this.count] = kind;
    this.starts[this.count] = start;
    this.ends[this.count++] = end;
  }
}

/** The fixed text shared by records that differ only in their values. */
export class RecordTemplate {
  /** The number of slots, and the kind of each. */
  readonly count: number;
  readonly kinds: Uint8Array;
  /**
   * The fixed text. Segment `i` spans `segmentStarts[i]` to `segmentStarts[i + 1]` and precedes slot `i`; the last
   * segment ends the record.
   */
  readonly bytes: Uint8Array;
  readonly segmentStarts: Int32Array;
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

  private constructor(layout: RecordLayout, bytes: Uint8Array, segmentStarts: Int32Array) {
    this.count = layout.count;
    this.kinds = layout.kinds.slice(0, layout.count);
    this.bytes = bytes;
    this.segmentStarts = segmentStarts;

    const words: number[] = [];
    this.wordStarts = new Int32Array(segmentStarts.length);
    this.masks = new Int32Array(segmentStarts.length);
    for (let i = 0; i + 1 < segmentStarts.length; i++) {
      const segment = bytes.subarray(segmentStarts[i], segmentStarts[i + 1]);
      for (let at = 0; at < segment.length; at += 4) words.push(packWord(segment.subarray(at, at + 4)));
      this.wordStarts[i + 1] = words.length;
      this.masks[i] = LAST_WORD_MASKS[segment.length % 4];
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
      arraysEqual(this.segmentStarts, other.segmentStarts) &&
      arraysEqual(this.bytes, other.bytes)
    );
  }

  /**
   * Builds a template from the record that ends at `end`. Returns undefined if it spans lines or
   * repeats a field.
   */
  static of(layout: RecordLayout, data: Uint8Array, end: number): RecordTemplate | undefined {
    const { count, starts, ends, from } = layout;
    if (layout.unsupported || repeatsField(layout)) return undefined;

    const text: number[] = [];
    const segmentStarts = new Int32Array(count + 2);
    for (let i = 0; i <= count; i++) {
      const segmentFrom = i === 0 ? from : ends[i - 1];
      const segmentTo = i === count ? end : starts[i];
      for (let at = segmentFrom; at < segmentTo; at++) {
        if (data[at] === NEWLINE) return undefined;
        text.push(data[at]);
      }
      segmentStarts[i + 1] = text.length;
    }
    return new RecordTemplate(layout, Uint8Array.from(text), segmentStarts);
  }
}

function repeatsField({ count, kinds }: RecordLayout): boolean {
  const used = kinds.subarray(0, count).filter((kind) => kind !== SLOT_SKIPPED);
  return new Set(used).size < used.length;
}

/** Packs up to four bytes into a little-endian word, padded with zeros. */
function packWord(bytes: Uint8Array): number {
  return bytes.reduce((word, byte, i) => word | (byte << (8 * i)), 0);
}

function arraysEqual(a: ArrayLike<number>, b: ArrayLike<number>): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
