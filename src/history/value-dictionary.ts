import { compareCodeUnits } from '../core/order.ts';
import { ByteInterner } from './storage/byte-interner.ts';
import { SmallIntMap } from './storage/small-int-map.ts';
import { decodeUtf8 } from './syntax/cursor.ts';

/** The code for nil, null or an empty register. */
export const NO_VALUE = 0;

/** The largest integer that is stored directly in a code. */
const MAX_INLINE_INT = 0x3fffffff;

/** True if the code holds an integer itself, and refers to no entry. */
export const isIntegerCode = (code: number): boolean => (code & 1) === 1;

/** Collection kinds, as indexes into `BRACKETS`. */
const VECTOR = 0;
const LIST = 1;
const SET = 2;
const BRACKETS = [
  ['[', ']'],
  ['(', ')'],
  ['#{', '}'],
] as const;

const encoder = new TextEncoder();

/** A string that spells `nil`, `null`, `true` or `false` keeps its quotes. This is the length of the longest. */
const MAX_LITERAL_LENGTH = 5;
/** The most bytes of UTF-8 that one UTF-16 code unit needs. */
const MAX_BYTES_PER_UNIT = 3;

/** Characters allowed in a string that is printed without quotes. They must agree with `quoteIfNeeded`. */
const UNQUOTED_BYTES = new Uint8Array(256);
const UNQUOTED_FIRST_BYTES = new Uint8Array(256);
for (const letter of 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_')
  UNQUOTED_FIRST_BYTES[letter.charCodeAt(0)] = 1;
UNQUOTED_BYTES.set(UNQUOTED_FIRST_BYTES);
for (const letter of '0123456789./+*!?-') UNQUOTED_BYTES[letter.charCodeAt(0)] = 1;

/**
 * Dictionary-encodes values as 32-bit codes, so that a million operations fit in a few typed
 * arrays. Two values are equal if and only if their codes are.
 *
 *     code       meaning
 *     0          no value
 *     2n + 1     the integer n, from 0 to 2^30 - 1
 *     2(e + 1)   entry e of `printed`: any other value
 *
 * An entry is identified by its printed form, the text that a report shows, such as `apple`, `"two words"` or `-3`.
 * That text is stored as bytes and decoded on demand. A collection is identified by its elements instead, and its
 * entry is an empty one that only reserves a code.
 */
export class ValueDictionary {
  hasListsOrSets = false;
  private readonly printed = new ByteInterner();
  /** Entries for strings with lone surrogates, which UTF-8 cannot encode. */
  private readonly illFormed = new Map<string, number>();
  /** The text of each entry that has been decoded. */
  private readonly strings: (string | undefined)[] = [];

  /** Each collection is interned as 32-bit words: its kind, followed by its element codes. */
  private readonly collections = new ByteInterner();
  /** Maps an index in `collections` to its code. */
  private readonly collectionCodes: number[] = [];
  /** Maps a code to its index in `collections` plus 1. */
  private readonly collectionIndexes = new SmallIntMap();
  /** The alternating key and value codes of each map, by its code. */
  private readonly maps = new Map<number, readonly number[]>();

  /** Reused buffers, in which a collection or a text is encoded before it is interned. */
  private wordBuffer = new Int32Array(64);
  private byteBuffer = new Uint8Array(256);

  /** The first text that is not in Unicode's composed form (NFC), for each composed form. */
  private readonly decomposed = new Map<string, string>();
  /** The first two such texts that have the same composed form. */
  private equivalentTexts: readonly [string, string] | undefined;

  /** Integers from 0 to 2^30 - 1 are stored directly in the code. */
  static isSmall(n: number): boolean {
    return n <= MAX_INLINE_INT;
  }

  static ofInt(n: number): number {
    return (n << 1) | 1;
  }

  /** Interns a value by its printed form, such as `apple` or `"two words"`. */
  ofPrinted(text: string): number {
    const size = text.length * MAX_BYTES_PER_UNIT;
    if (size > this.byteBuffer.length) this.byteBuffer = new Uint8Array(size * 2);
    const { byteBuffer } = this;

    // Most texts are ASCII, which needs no encoder.
    let length = 0;
    for (; length < text.length; length++) {
      const letter = text.charCodeAt(length);
      if (letter >= 0x80) break;
      byteBuffer[length] = letter;
    }

    const isAscii = length === text.length;
    if (!isAscii) {
      if (/\p{Surrogate}/u.test(text)) return this.internIllFormed(text);
      this.trackNormalization(text);
      length = encoder.encodeInto(text, byteBuffer).written;
    }
    return codeOf(this.printed.intern(byteBuffer, 0, length));
  }

  private trackNormalization(text: string): void {
    const composed = text.normalize();
    if (composed === text) return;
    const other = this.decomposed.get(composed);
    if (other === undefined) this.decomposed.set(composed, text);
    else if (other !== text) this.equivalentTexts ??= [other, text];
  }

  /** Finds two keys, values or processes that differ only in Unicode normalisation. */
  findEquivalentTexts(): readonly [string, string] | undefined {
    for (const [composed, text] of this.decomposed) {
      const bytes = encoder.encode(composed);
      if (this.printed.find(bytes, 0, bytes.length) >= 0) return [composed, text];
    }
    return this.equivalentTexts;
  }

  /**
   * Interns a value typed in a session. Such values are untyped, so numeric text counts as a
   * number.
   */
  ofSessionValue(text: string): number {
    return ValueDictionary.parseSmallInt(text) ?? this.ofPrinted(text);
  }

  /** Interns a value from the ASCII bytes of its printed form, and returns its code. */
  ofBytes(data: Uint8Array, from: number, to: number): number {
    return codeOf(this.printed.intern(data, from, to));
  }

  /**
   * Like `ofString`, for a byte range that is surrounded by quotes in `data`. It must be printable
   * ASCII without quotes or backslashes.
   */
  ofQuoted(data: Uint8Array, from: number, to: number): number {
    let at = from;
    if (UNQUOTED_FIRST_BYTES[data[at]] === 1) while (at < to && UNQUOTED_BYTES[data[at]] === 1) at++;
    const needsQuotes = at < to || at === from;
    if (needsQuotes) return this.ofBytes(data, from - 1, to + 1);

    const mayBeLiteral = to - from <= MAX_LITERAL_LENGTH;
    return mayBeLiteral ? this.ofString(decodeUtf8(data.subarray(from, to))) : this.ofBytes(data, from, to);
  }

  private internIllFormed(text: string): number {
    let entry = this.illFormed.get(text);
    if (entry === undefined) {
      entry = this.printed.reserve();
      this.cacheText(entry, text);
      this.illFormed.set(text, entry);
    }
    return codeOf(entry);
  }

  /** Interns a string, quoting it only if it would otherwise be ambiguous. */
  ofString(text: string): number {
    return this.ofPrinted(quoteIfNeeded(text));
  }

  /** Interns a vector: `[1 2 3]`. */
  ofCollection(elements: ArrayLike<number>): number {
    return this.internCollection(VECTOR, elements);
  }

  /** Interns a list, `(1 2 3)`, which is distinct from a vector with the same elements. */
  ofList(elements: ArrayLike<number>): number {
    this.hasListsOrSets = true;
    return this.internCollection(LIST, elements);
  }

  /** Interns a set, `#{1 2 3}`, with its elements sorted by printed form. */
  ofSet(elements: readonly number[]): number {
    this.hasListsOrSets = true;
    const formatted = elements.map((element) => ({ element, text: this.text(element) ?? 'nil' }));
    formatted.sort((a, b) => compareCodeUnits(a.text, b.text));
    return this.internCollection(
      SET,
      formatted.map(({ element }) => element),
    );
  }

  /**
   * Interns a map, `{a 1, b 2}`, from alternating keys and values. Entries are sorted, so their
   * input order does not matter.
   */
  ofMap(parts: readonly number[]): number {
    const formatted = parts.map((part) => this.text(part) ?? 'nil');
    const entries = Array.from(
      { length: formatted.length / 2 },
      (_, i) => `${formatted[2 * i]} ${formatted[2 * i + 1]}`,
    );
    const code = this.ofPrinted(`{${entries.sort().join(', ')}}`);
    this.maps.set(code, parts);
    return code;
  }

  /** Whether any value is a map. */
  get hasMaps(): boolean {
    return this.maps.size > 0;
  }

  /** The alternating key and value codes of a map, or undefined for any other value. */
  entries(code: number): readonly number[] | undefined {
    return this.maps.get(code);
  }

  /** Converts a collection to a vector. Other values are returned unchanged. */
  asVector(code: number): number {
    const elements = this.elements(code);
    return elements === undefined ? code : this.ofCollection(elements.slice());
  }

  private internCollection(kind: number, elements: ArrayLike<number>): number {
    const size = elements.length + 1;
    if (size > this.wordBuffer.length) this.wordBuffer = new Int32Array(size * 2);
    const { wordBuffer } = this;
    // Repeat the kind in all four bytes, so that reading it does not depend on endianness.
    wordBuffer[0] = kind * 0x01010101;
    for (let i = 1; i < size; i++) wordBuffer[i] = elements[i - 1];

    const nextIndex = this.collections.count;
    const index = this.collections.intern(new Uint8Array(wordBuffer.buffer), 0, size * 4);
    if (index === nextIndex) {
      this.collectionCodes[index] = codeOf(this.printed.reserve());
      this.collectionIndexes.set(this.collectionCodes[index], index + 1);
    }
    return this.collectionCodes[index];
  }

  isCollection(code: number): boolean {
    return !isIntegerCode(code) && this.collectionIndexes.get(code) !== 0;
  }

  /** The element codes of a collection, or undefined for any other value. */
  elements(code: number): Int32Array | undefined {
    if (isIntegerCode(code)) return undefined;
    const index = this.collectionIndexes.get(code);
    if (index === 0) return undefined;
    const bytes = this.collections.at(index - 1);
    // The first word is the kind.
    return new Int32Array(bytes.buffer, bytes.byteOffset + 4, (bytes.length >> 2) - 1);
  }

  /** Negates a number. Other values are returned unchanged. */
  negate(code: number): number {
    if (isIntegerCode(code)) return code === ValueDictionary.ofInt(0) ? code : this.ofPrinted(`-${code >> 1}`);
    const text = this.text(code) ?? '';
    if (/^-\d/.test(text)) return ValueDictionary.parseSmallInt(text.slice(1)) ?? this.ofPrinted(text.slice(1));
    return /^\d/.test(text) ? this.ofPrinted(`-${text}`) : code;
  }

  /** Returns the code of a decimal integer if it can be stored inline. */
  static parseSmallInt(digits: string): number | undefined {
    if (!/^(0|[1-9]\d{0,9})$/.test(digits)) return undefined;
    const n = Number(digits);
    return ValueDictionary.isSmall(n) ? ValueDictionary.ofInt(n) : undefined;
  }

  /** Looks up the code of a string without interning it. */
  find(text: string): number | undefined {
    const wanted = encoder.encode(quoteIfNeeded(text));
    const entry = this.printed.find(wanted, 0, wanted.length);
    return entry < 0 ? undefined : codeOf(entry);
  }

  /** The printed form of a value, or `null` for no value. */
  text(code: number): string | null {
    if (code === NO_VALUE) return null;
    if (isIntegerCode(code)) return String(code >> 1);
    const entry = entryOf(code);
    if (entry >= this.printed.count) return null;
    const cached = this.strings[entry];
    if (cached !== undefined) return cached;
    const elements = this.elements(code);
    const text = elements === undefined ? decodeUtf8(this.printed.at(entry)) : this.formatCollection(code, elements);
    this.cacheText(entry, text);
    return text;
  }

  private formatCollection(code: number, elements: Int32Array): string {
    const kind = this.collections.at(this.collectionIndexes.get(code) - 1)[0];
    const [open, close] = BRACKETS[kind] as (typeof BRACKETS)[number];
    return `${open}${Array.from(elements, (element) => this.text(element) ?? 'nil').join(' ')}${close}`;
  }

  private cacheText(entry: number, text: string): void {
    while (this.strings.length < this.printed.count) this.strings.push(undefined);
    this.strings[entry] = text;
  }
}

function codeOf(entry: number): number {
  return (entry + 1) << 1;
}

function entryOf(code: number): number {
  return (code >> 1) - 1;
}

/** Removes the quotes and escapes from a printed string. Other values are returned unchanged. */
export function unquoteText(text: string): string {
  if (!text.startsWith('"')) return text;
  try {
    const parsed: unknown = JSON.parse(text);
    return typeof parsed === 'string' ? parsed : text;
  } catch {
    return text;
  }
}

/** A string is printed bare if it is a word that cannot be mistaken for a number, a keyword or a literal. */
function quoteIfNeeded(text: string): string {
  const isWord = /^[A-Za-z_][\w./+*!?-]*$/.test(text);
  return isWord && !/^(nil|true|false|null)$/.test(text) ? text : JSON.stringify(text);
}
