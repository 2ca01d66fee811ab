import { supportsFastPathParsing } from '../classify-operations.ts';
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  DIGIT_ZERO,
  hasWordAt,
  LETTER_N,
  OPEN_BRACKET,
  QUOTE,
  SPACE,
} from '../syntax/bytes.ts';
import { type ByteCursor, decodeUtf8 } from '../syntax/cursor.ts';
import { KEYWORD_BYTES } from '../syntax/edn.ts';
import { NO_VALUE, type ValueDictionary } from '../value-dictionary.ts';
import { EVENT_TYPES } from './event-types.ts';
import {
  type RecordLayout,
  RecordTemplate,
  SLOT_CALL,
  SLOT_FUNCTION,
  SLOT_KEY,
  SLOT_PROCESS,
  SLOT_RETURN,
  SLOT_SKIPPED,
  SLOT_TIME,
  SLOT_TYPE,
  SLOT_VALUE,
} from './record-template.ts';

/** These limits bound the overhead on histories whose lines all have different layouts. */
const MAX_TEMPLATES = 8;
const MAX_LEARN_ATTEMPTS = 256;
/** Longer strings rarely repeat, and take the slow path. */
const MAX_STRING_BYTES = 256;

/** The largest integer n that is stored directly in a value code, as `(n << 1) | 1`, and its length. */
const MAX_INLINE_INT = 0x3fffffff;
const MAX_INLINE_DIGITS = 10;
/** A longer integer may be rounded. */
const MAX_EXACT_DIGITS = 15;

/** The shapes that a record's value field can have: absent, scalar, pair or nested pair. */
export const VALUE_ABSENT = 0;
export const VALUE_SCALAR = 1;
/** A value of the form `[first second]`. */
export const VALUE_PAIR = 2;
/** A value of the form `[first [second third]]`. */
export const VALUE_NESTED_PAIR = 3;

/** Bytes that end a number or keyword. */
const EDN_TERMINATORS = new Uint8Array(256);
for (const character of '\t\n\v\f\r ,";') EDN_TERMINATORS[character.charCodeAt(0)] = 1;
for (const bracket of '()[]{}') EDN_TERMINATORS[bracket.charCodeAt(0)] = 1;
const JSON_TERMINATORS = new Uint8Array(256).fill(1, 0, SPACE + 1);
for (const byte of [COMMA, CLOSE_BRACKET, CLOSE_BRACE]) JSON_TERMINATORS[byte] = 1;

const asciiBytes = (word: string): Uint8Array => Uint8Array.from(word, (c) => c.charCodeAt(0));
const TYPE_NAMES = EVENT_TYPES.map(asciiBytes);

/**
 * Parses records by matching them against templates. Most lines of a long history differ only in
 * their values, so the text between the values can be compared byte for byte. Anything unusual
 * falls back to the general parser (the slow path), which gives identical results and supplies new
 * templates.
 *
 * Once the general parser has read `{:process 0, :type :invoke, :f :read, :value nil}` and passed it to `learn`, `read`
 * matches `{:process 7, :type :ok, :f :read, :value 3}` too. It leaves the values in the public fields, and the caller
 * adds them to the history and advances the cursor. Nothing here reports an error: a mismatch is -1 or false.
 */
export class FastPathParser {
  // The last matched record.

  template: RecordTemplate | undefined = undefined;
  /** An index into `EVENT_TYPES`, or -1 if absent. */
  type = -1;
  /** The operation type, such as `READ`, or -1 if absent. */
  effect = -1;
  /** Dictionary codes, or -1 if absent. */
  process = -1;
  key = -1;
  /** A `VALUE_*` constant, and the codes of the value's parts. They are valid only if the template has a value. */
  shape = VALUE_ABSENT;
  first = NO_VALUE;
  second = NO_VALUE;
  third = NO_VALUE;
  /** In nanoseconds. It is valid only if the template has a time. */
  time = Number.NaN;
  /** The call timestamp, or -1 if absent. */
  call = -1;
  /** The return timestamp, or `Infinity` if the outcome is unknown. */
  ret = Number.POSITIVE_INFINITY;

  // What has been learned from the slow path.

  private readonly templates: RecordTemplate[] = [];
  /** True if the last line matched a template, even if it then took the slow path. */
  private lastMatched = false;
  private learnAttempts = 0;
  private readonly learnedNames = new Set<string>();
  /** Those operation names as bytes, and the type of each. */
  private readonly operationNames: Uint8Array[] = [];
  private readonly effects: number[] = [];

  // The cursor's buffer, with a position of its own, so that a mismatch does not move the cursor.

  private at = 0;
  private data: Uint8Array = new Uint8Array(0);
  private view: DataView = new DataView(new ArrayBuffer(0));
  private end = 0;
  /** Set by `stringEnd`: whether the string was printable ASCII. */
  private isAscii = true;

  private readonly edn: boolean;
  private readonly terminators: Uint8Array;
  private readonly dictionary: ValueDictionary;

  constructor(dictionary: ValueDictionary, edn: boolean) {
    this.dictionary = dictionary;
    this.edn = edn;
    this.terminators = edn ? EDN_TERMINATORS : JSON_TERMINATORS;
  }

  /** Learns a template from a record that the slow path has parsed. */
  learn(layout: RecordLayout, data: Uint8Array, end: number): void {
    if (this.lastMatched || this.learnAttempts >= MAX_LEARN_ATTEMPTS) return;
    this.learnAttempts++;
    const template = RecordTemplate.of(layout, data, end);
    if (template === undefined || this.templates.some((other) => other.equals(template))) return;
    if (this.templates.length === MAX_TEMPLATES) this.templates.splice(this.leastUsed(), 1);
    this.templates.push(template);
  }

  private leastUsed(): number {
    const hits = this.templates.map((template) => template.hits);
    return hits.indexOf(Math.min(...hits));
  }

  /** Learns an operation name that the slow path has met, unless that operation needs the slow path. */
  learnOperation(name: string, effect: number): void {
    if (this.learnedNames.has(name) || !supportsFastPathParsing(name)) return;
    this.learnedNames.add(name);
    this.operationNames.push(asciiBytes(name));
    this.effects.push(effect);
  }

  /** Matches the record at the cursor. Returns its end offset, or -1 if no template matches. */
  read(cursor: ByteCursor): number {
    if (this.data !== cursor.data) {
      this.data = cursor.data;
      this.view = new DataView(cursor.data.buffer, cursor.data.byteOffset, cursor.data.length);
    }
    this.end = cursor.end;
    this.lastMatched = true;

    // Try the previous record's template first.
    const { template } = this;
    if (template !== undefined && this.matches(template, cursor.at)) {
      template.hits++;
      return this.at;
    }
    for (let i = 0; i < this.templates.length; i++) {
      const other = this.templates[i];
      if (other === template || !this.matches(other, cursor.at)) continue;
      this.template = other;
      other.hits++;
      return this.at;
    }
    this.lastMatched = false;
    return -1;
  }

  /** Matches one template, filling in the public fields. On success, `at` is the end of the record. */
  private matches(template: RecordTemplate, from: number): boolean {
    const { kinds, words, segmentStarts, wordStarts, masks, count } = template;
    // Omitted fields must not inherit values from the previous record.
    this.type = this.process = this.effect = this.key = this.call = -1;
    this.ret = Number.POSITIVE_INFINITY;
    const { data, end, view, terminators } = this;

    // A template alternates between fixed text and slots. This is the hot loop, so both are inlined.
    let at = from;
    for (let i = 0; ; i++) {
      // The fixed text is compared four bytes at a time, so a record at the very end of the buffer
      // takes the slow path.
      const length = segmentStarts[i + 1] - segmentStarts[i];
      if (at + length + 3 > end) return false;
      const lastWord = wordStarts[i + 1] - 1;
      let offset = at;
      for (let w = wordStarts[i]; w < lastWord; w++, offset += 4) {
        if (view.getInt32(offset, true) !== words[w]) return false;
      }
      if (length > 0 && (view.getInt32(offset, true) & masks[i]) !== words[lastWord]) return false;
      at += length;
      if (i === count) break;

      // Try to parse the slot as an integer first, since most values are integers.
      const start = at;
      let n = 0;
      for (; at < end; at++) {
        const digit = data[at] - DIGIT_ZERO;
        if (digit < 0 || digit > 9) break;
        n = n * 10 + digit;
      }

      const digits = at - start;
      if (digits === 0) {
        this.at = at;
        if (!this.readSlot(kinds[i])) return false;
        at = this.at;
        continue;
      }

      const isTerminated = at < end && terminators[data[at]] !== 0;
      const hasLeadingZero = digits > 1 && data[start] === DIGIT_ZERO;
      if (!isTerminated || hasLeadingZero || digits > MAX_EXACT_DIGITS) return false;
      if (!this.storeInteger(kinds[i], n)) return false;
    }
    this.at = at;
    return true;
  }

  /** Stores an integer of up to 15 digits. Returns false if the slot cannot hold it. */
  private storeInteger(kind: number, n: number): boolean {
    switch (kind) {
      case SLOT_SKIPPED:
        return true;
      case SLOT_TIME:
        this.time = n;
        return true;
      case SLOT_CALL:
        this.call = n;
        return true;
      case SLOT_RETURN:
        this.ret = n;
        return true;
    }
    if (n > MAX_INLINE_INT) return false;
    const code = (n << 1) | 1;
    if (kind === SLOT_PROCESS) this.process = code;
    else if (kind === SLOT_KEY) this.key = code;
    else if (kind === SLOT_VALUE) {
      this.shape = VALUE_SCALAR;
      this.first = code;
    } else return false;
    return true;
  }

  /** Reads a slot that does not start with a digit. Returns false if it needs the slow path. */
  private readSlot(kind: number): boolean {
    switch (kind) {
      case SLOT_TYPE:
        this.type = this.matchName(TYPE_NAMES);
        return this.type >= 0;
      case SLOT_FUNCTION: {
        const index = this.matchName(this.operationNames);
        if (index >= 0) this.effect = this.effects[index];
        return index >= 0;
      }
      case SLOT_PROCESS:
        this.process = this.readScalar();
        return this.process >= 0;
      case SLOT_KEY:
        this.key = this.readScalar();
        return this.key >= 0;
      case SLOT_VALUE:
        return this.readValue();
      case SLOT_TIME:
      case SLOT_CALL:
        return false;
      case SLOT_RETURN:
        this.ret = Number.POSITIVE_INFINITY;
        return this.readScalar() === NO_VALUE;
      case SLOT_SKIPPED:
        return this.skip();
      default:
        throw new Error(`unsupported value kind in a line shape: ${kind}`);
    }
  }

  /** Returns the code of an integer, nil, short string or keyword, or -1 for anything else. */
  private readScalar(): number {
    const { data, end } = this;
    const from = this.at;
    let at = from;
    let n = 0;
    let digit = data[at] - DIGIT_ZERO;
    while (digit >= 0 && digit <= 9 && at < end) {
      n = n * 10 + digit;
      digit = data[++at] - DIGIT_ZERO;
    }
    if (at === from) return this.readNonNumeric();
    // Reject leading zeros and integers too large to store inline.
    if (at >= end || at - from > MAX_INLINE_DIGITS || n > MAX_INLINE_INT || this.terminators[data[at]] === 0) return -1;
    if (data[from] === DIGIT_ZERO && at - from > 1) return -1;
    this.at = at;
    return (n << 1) | 1;
  }

  private readNonNumeric(): number {
    const first = this.data[this.at];
    if (first === LETTER_N) return this.readNil();
    if (first === QUOTE) return this.readQuotedValue();
    return this.edn && first === COLON ? this.readKeywordValue() : -1;
  }

  private readNil(): number {
    const { data, at } = this;
    const word = this.edn ? 'nil' : 'null';
    const to = at + word.length;
    if (to >= this.end || this.terminators[data[to]] === 0 || !hasWordAt(data, at, word)) return -1;
    this.at = to;
    return NO_VALUE;
  }

  private readQuotedValue(): number {
    const from = this.at + 1;
    const to = this.stringEnd(from);
    if (to < 0) return -1;

    const text = this.isAscii ? undefined : decodeUtf8(this.data.subarray(from, to));
    // A replacement character may stand for invalid UTF-8, which the slow path reports.
    if (text?.includes('\ufffd')) return -1;
    this.at = to + 1;
    return text === undefined ? this.dictionary.ofQuoted(this.data, from, to) : this.dictionary.ofString(text);
  }

  private readKeywordValue(): number {
    const from = this.at;
    const to = this.keywordEnd(from + 1);
    if (to < 0) return -1;
    this.at = to;
    return this.dictionary.ofBytes(this.data, from, to);
  }

  /**
   * The offset of the closing quote, or -1 if the string is too long or has escapes or control
   * characters.
   */
  private stringEnd(from: number): number {
    const { data } = this;
    const limit = Math.min(this.end, from + MAX_STRING_BYTES);
    this.isAscii = true;
    for (let at = from; at < limit; at++) {
      const byte = data[at];
      if (byte === QUOTE) return at;
      if (byte >= 0x7f) this.isAscii = false;
      if (byte === BACKSLASH || byte < SPACE) return -1;
    }
    return -1;
  }

  /** The end offset of a plain keyword, or -1. */
  private keywordEnd(from: number): number {
    const { data } = this;
    const limit = Math.min(this.end, from + MAX_STRING_BYTES);
    let at = from;
    while (at < limit && KEYWORD_BYTES[data[at]] === 1) at++;
    return at > from && at < limit && this.terminators[data[at]] === 1 ? at : -1;
  }

  /** Reads a scalar, `[a b]` or `[a [b c]]`. */
  private readValue(): boolean {
    if (this.data[this.at] !== OPEN_BRACKET) {
      this.shape = VALUE_SCALAR;
      this.first = this.readScalar();
      return this.first >= 0;
    }

    this.at++;
    this.first = this.readScalar();
    if (this.first < 0 || !this.skipSeparator()) return false;

    const isNested = this.data[this.at] === OPEN_BRACKET;
    if (isNested) this.at++;
    this.shape = isNested ? VALUE_NESTED_PAIR : VALUE_PAIR;
    this.second = this.readScalar();
    if (this.second < 0) return false;
    if (isNested) {
      if (!this.skipSeparator()) return false;
      this.third = this.readScalar();
      if (this.third < 0 || this.data[this.at++] !== CLOSE_BRACKET) return false;
    }
    return this.data[this.at++] === CLOSE_BRACKET && this.at < this.end;
  }

  /** Consumes a comma and an optional space or, in EDN, a single space. */
  private skipSeparator(): boolean {
    const { data } = this;
    const from = this.at;
    if (data[this.at] === COMMA) this.at++;
    else if (!this.edn) return false;
    if (data[this.at] === SPACE) this.at++;
    return this.at > from;
  }

  /** Skips the value of an unused field. */
  private skip(): boolean {
    const byte = this.data[this.at];
    if (byte === QUOTE) {
      const to = this.stringEnd(this.at + 1);
      this.at = to + 1;
      return to >= 0;
    }
    if (this.edn && byte === COLON) {
      const to = this.keywordEnd(this.at + 1);
      this.at = to;
      return to >= 0;
    }
    return byte === LETTER_N && this.readNonNumeric() === NO_VALUE;
  }

  /** Consumes a keyword (EDN) or string (JSON) and returns its index in `words`, or -1. */
  private matchName(words: readonly Uint8Array[]): number {
    const { data, end, edn } = this;
    if (data[this.at] !== (edn ? COLON : QUOTE)) return -1;
    const from = this.at + 1;
    for (let w = 0; w < words.length; w++) {
      const word = words[w];
      const to = from + word.length;
      if (to >= end) continue;
      let matched = 0;
      while (matched < word.length && data[from + matched] === word[matched]) matched++;
      if (matched < word.length) continue;
      if (edn) {
        if (this.terminators[data[to]] === 0) continue;
        this.at = to;
        return w;
      }
      if (data[to] !== QUOTE) continue;
      this.at = to + 1;
      return w;
    }
    return -1;
  }
}
