import { NO_VALUE, ValueDictionary } from '../value-dictionary.ts';
import { BaseValueParser } from './base-value-parser.ts';
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  CLOSE_PAREN,
  COLON,
  DIGIT_ZERO,
  FIRST_UTF8_LEAD,
  HASH,
  hasWordAt,
  NEWLINE,
  OPEN_BRACE,
  OPEN_BRACKET,
  OPEN_PAREN,
  QUOTE,
  SEMICOLON,
  UNDERSCORE,
} from './bytes.ts';
import { repairTypography, validateTokenCharacters, validateUtf8 } from './clean-pasted-text.ts';
import { decodeUtf8, NEED_INPUT, PARSE_ERROR, PARSED } from './cursor.ts';

/** Prevents a stack overflow on deeply nested input. No real history comes close. */
const MAX_DEPTH = 200;

/** Numbers as EDN writes them: `-3N`, `1.5e3M` and `1/2`. The suffixes ask for arbitrary precision. */
const INTEGER = /^[+-]?\d+N?$/;
const DECIMAL = /^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/;
const RATIO = /^[+-]?\d+\/\d+$/;
const STARTS_AS_NUMBER = /^[+-]?\d/;
const CONTROL_CHARACTER = /[\u0000-\u001f]/;

const WHITESPACE = 1;
const DELIMITER = 2;
/** Classifies the bytes that end a token. In EDN, a comma is whitespace. */
const BYTE_CLASS = new Uint8Array(256);
for (const character of '\t\n\v\f\r ,') BYTE_CLASS[character.charCodeAt(0)] = WHITESPACE;
for (const character of '()[]{}";') BYTE_CLASS[character.charCodeAt(0)] = DELIMITER;

/** A lookup table of the ASCII characters common in keywords. */
export const KEYWORD_BYTES = new Uint8Array(256);
for (const letter of 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./')
  KEYWORD_BYTES[letter.charCodeAt(0)] = 1;

const CLOSERS: Readonly<Record<number, number>> = {
  [OPEN_BRACE]: CLOSE_BRACE,
  [OPEN_BRACKET]: CLOSE_BRACKET,
  [OPEN_PAREN]: CLOSE_PAREN,
};
const ESCAPES: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n', '\\': '\\', '"': '"', b: '\b', f: '\f' };

/**
 * Parses the subset of EDN (github.com/edn-format/edn) used in histories. A form is one value, such as `:ok`, `[1 nil]`
 * or `#{"a"}`. Each form is either skipped or interned in the dictionary, so that equal values get equal codes. Methods
 * return `PARSE_ERROR` for malformed input and `NEED_INPUT` if it ends inside a form.
 */
export class EdnParser extends BaseValueParser {
  /**
   * Skips whitespace, comments and discarded forms (`#_`). Returns the next byte, or `NEED_INPUT`.
   */
  peek(): number {
    const { cursor } = this;
    const { data, end } = cursor;
    while (cursor.at < end) {
      const byte = data[cursor.at];
      if (BYTE_CLASS[byte] === WHITESPACE) {
        cursor.at++;
        if (byte === NEWLINE) cursor.newline();
        continue;
      }

      // Positive if something was skipped, 0 if this byte starts a token, and negative on failure.
      let skipped = 0;
      if (byte === SEMICOLON) skipped = this.skipLineComment();
      else if (byte === HASH) skipped = this.skipDiscardedForm();
      else if (byte >= FIRST_UTF8_LEAD) skipped = repairTypography(cursor);
      if (skipped < 0) return skipped;
      if (skipped === 0) return byte;
    }
    return NEED_INPUT;
  }

  /** Returns 1, or `NEED_INPUT` if the line may continue. */
  private skipLineComment(): number {
    const { cursor } = this;
    const newline = cursor.data.indexOf(NEWLINE, cursor.at);
    const isComplete = newline >= 0 && newline < cursor.end;
    if (!isComplete && !cursor.isLastChunk) return NEED_INPUT;
    cursor.at = isComplete ? newline : cursor.end;
    return 1;
  }

  /** Returns 1 if the `#` at the cursor started a discarded form, 0 if not, or a failure. */
  private skipDiscardedForm(): number {
    const { cursor } = this;
    if (cursor.at + 1 >= cursor.end) return cursor.isLastChunk ? 0 : NEED_INPUT;
    if (cursor.data[cursor.at + 1] !== UNDERSCORE) return 0;

    cursor.at += 2;
    const skipped = this.descend(() => this.skip());
    return skipped < 0 ? skipped : 1;
  }

  private unexpectedEnd(what: string): number {
    return this.cursor.unexpectedEnd(`inside ${what}`);
  }

  private intern(text: string): number {
    return this.skipping ? NO_VALUE : this.dictionary.ofPrinted(text);
  }

  readCode(): number {
    const byte = this.peek();
    if (byte === PARSE_ERROR) return PARSE_ERROR;
    if (byte === NEED_INPUT) return this.unexpectedEnd('a form');
    if (byte === QUOTE) {
      const text = this.readString();
      if (typeof text === 'number') return text;
      return this.skipping ? NO_VALUE : this.dictionary.ofString(text);
    }
    if (byte === OPEN_BRACE || byte === OPEN_BRACKET || byte === OPEN_PAREN) return this.readCollection(byte, false);
    if (byte === HASH) return this.readDispatch();
    if (BYTE_CLASS[byte] === DELIMITER) {
      return this.cursor.fail(`unmatched "${String.fromCharCode(byte)}"`, 'expected a value, a vector or a map');
    }
    return this.readAtom();
  }

  /**
   * Reads nil, a number, a keyword, a symbol or a character. Small integers need no string
   * allocation.
   */
  private readAtom(): number {
    const small = this.readSmallInt();
    if (small >= 0) return small;

    const { cursor } = this;
    const { data, end } = cursor;
    const from = cursor.at;
    let at = from;
    // A character literal may be a bracket: `\(`.
    if (data[from] === BACKSLASH) at = Math.min(end, from + 2);
    const isKeyword = data[from] === COLON;
    if (isKeyword) {
      at++;
      while (at < end && KEYWORD_BYTES[data[at]] === 1) at++;
    }
    const plainEnd = at;
    while (at < end && !this.endsToken(data[at])) at++;
    if (at >= end && !cursor.isLastChunk) return NEED_INPUT;
    cursor.at = at;

    // Plain ASCII keywords and nil need no decoding.
    const isPlainKeyword = isKeyword && at === plainEnd && at > from + 1;
    if (isPlainKeyword) return this.skipping ? NO_VALUE : this.dictionary.ofBytes(data, from, at);
    if (at - from === 3 && hasWordAt(data, from, 'nil')) return NO_VALUE;

    const token = decodeUtf8(data.subarray(from, at));
    if (validateTokenCharacters(cursor, token, from) < 0) return PARSE_ERROR;
    if (!this.skipping && validateUtf8(cursor, token, from, at) < 0) return PARSE_ERROR;
    const code = this.encodeToken(token);
    if (code !== undefined) return code;
    cursor.at = from;
    return cursor.fail(
      `"${token.slice(0, 40)}" is not an EDN value`,
      'expected nil, a number, a string, a keyword, a vector or a map',
      from,
      at,
    );
  }

  /** EDN has no separators between elements. */
  skipSeparator(): number {
    return PARSED;
  }

  endsToken(byte: number): boolean {
    return BYTE_CLASS[byte] !== 0;
  }

  /**
   * Fast path for small integers, the most common values. Returns -1 without advancing for anything
   * else.
   */
  private readSmallInt(): number {
    const { cursor } = this;
    const { data, end } = cursor;
    const from = cursor.at;
    let at = from;
    let n = 0;
    for (; at < end && at - from <= 10; at++) {
      const digit = data[at] - DIGIT_ZERO;
      if (digit < 0 || digit > 9) break;
      n = n * 10 + digit;
    }
    const isWholeToken = at > from && at < end && BYTE_CLASS[data[at]] !== 0;
    const hasLeadingZero = at - from > 1 && data[from] === DIGIT_ZERO;
    if (!isWholeToken || hasLeadingZero || !ValueDictionary.isSmall(n)) return -1;
    cursor.at = at;
    return ValueDictionary.ofInt(n);
  }

  /** Returns the code of a token, or undefined if it is not valid EDN. */
  private encodeToken(token: string): number | undefined {
    if (INTEGER.test(token)) {
      const digits = normalizeInteger(token);
      return ValueDictionary.parseSmallInt(digits) ?? this.intern(digits);
    }
    if (STARTS_AS_NUMBER.test(token)) return DECIMAL.test(token) || RATIO.test(token) ? this.intern(token) : undefined;

    // A keyword keeps its colon and a symbol gains an apostrophe, so that :a, a and "a" remain distinct.
    const isKeywordOrCharacter = token.startsWith(':') || token.startsWith('\\');
    if (isKeywordOrCharacter) return token.length > 1 ? this.intern(token) : undefined;
    if (token === 'true' || token === 'false') return this.intern(token);
    return CONTROL_CHARACTER.test(token) ? undefined : this.intern(`'${token}`);
  }

  /** Reads a string and returns its contents. The cursor must be on the opening quote. */
  readString(): string | number {
    const { cursor } = this;
    const { data, end } = cursor;
    const from = cursor.at;
    let escaped = false;
    let lines = 0;
    let lineStart = cursor.lineStart;
    let at = from + 1;
    for (; ; at++) {
      if (at >= end) return this.unexpectedEnd('a string');
      const byte = data[at];
      if (byte === QUOTE) break;
      if (byte === NEWLINE) {
        lines++;
        lineStart = at + 1;
      }
      if (byte !== BACKSLASH) continue;
      escaped = true;
      at++;
    }
    const raw = decodeUtf8(data.subarray(from + 1, at));
    if (!this.skipping && validateUtf8(cursor, raw, from, at + 1) < 0) return PARSE_ERROR;
    const text = escaped ? decodeEscapes(raw) : raw;
    if (text === undefined) {
      return cursor.fail(
        'invalid escape in an EDN string',
        'expected \\n \\t \\r \\b \\f \\" \\\\ or \\u and four digits',
        from,
        at + 1,
      );
    }
    cursor.at = at + 1;
    cursor.line += lines;
    cursor.lineStart = lineStart;
    return text;
  }

  /**
   * Reads a form that starts with `#`: a set, a tagged form or a symbolic number such as `##Inf`.
   */
  private readDispatch(): number {
    const { cursor } = this;
    if (cursor.at + 1 >= cursor.end) return this.unexpectedEnd('a form');
    const after = cursor.data[cursor.at + 1];
    if (after === OPEN_BRACE) {
      cursor.at++;
      return this.readCollection(OPEN_BRACE, true);
    }
    if (after === HASH) return this.readAtom();
    const tag = this.skipTag();
    return tag < 0 ? tag : this.descend(() => this.readCode());
  }

  /** Skips a tag such as `#jepsen.history.Op`. Tags do not affect the form that follows. */
  skipTag(): number {
    const { cursor } = this;
    const from = cursor.at;
    let at = from + 1;
    while (at < cursor.end && BYTE_CLASS[cursor.data[at]] === 0) at++;
    if (at >= cursor.end) return this.unexpectedEnd('a tag');
    if (at === from + 1)
      return cursor.fail('a tag has no name', 'expected for example #jepsen.history.Op{…}', from, at);
    cursor.at = at;
    return PARSED;
  }

  private readCollection(open: number, isSet: boolean): number {
    const { cursor, dictionary } = this;
    if (this.depth >= MAX_DEPTH) return this.tooDeep();
    this.depth++;
    const closer = CLOSERS[open];
    const from = cursor.at++;
    const parts: number[] = [];
    let count = 0;
    for (; ; count++) {
      const byte = this.peek();
      if (byte === PARSE_ERROR) return PARSE_ERROR;
      if (byte === NEED_INPUT)
        return this.unexpectedEnd(`an unclosed "${isSet ? '#' : ''}${String.fromCharCode(open)}"`);
      if (byte === closer) break;
      const small = this.readSmallInt();
      const code = small >= 0 ? small : this.readCode();
      if (code < 0) return code;
      if (!this.skipping) parts.push(code);
    }
    this.depth--;
    cursor.at++;

    const isMap = open === OPEN_BRACE && !isSet;
    if (isMap && count % 2 !== 0)
      return cursor.fail('a map has a key without a value', 'expected pairs of keys and values', from, cursor.at);
    if (this.skipping) return NO_VALUE;
    if (open === OPEN_BRACKET) return dictionary.ofCollection(parts);
    if (open === OPEN_PAREN) return dictionary.ofList(parts);
    return isMap ? dictionary.ofMap(parts) : dictionary.ofSet(parts);
  }

  private descend(read: () => number): number {
    if (this.depth >= MAX_DEPTH) return this.tooDeep();
    this.depth++;
    const result = read();
    this.depth--;
    return result;
  }

  private tooDeep(): number {
    return this.cursor.fail('forms are nested too deeply', `the limit is ${MAX_DEPTH} levels`);
  }
}

/**
 * Strips the plus sign, leading zeros and `N` suffix. Avoids BigInt, whose parsing time is
 * superlinear.
 */
export function normalizeInteger(token: string): string {
  const digits = token.replace(/^[+-]?0*(?=\d)|N$/g, '');
  return token.startsWith('-') && digits !== '0' ? `-${digits}` : digits;
}

function decodeEscapes(raw: string): string | undefined {
  let valid = true;
  const text = raw.replace(/\\(u[0-9a-fA-F]{4}|[\s\S])/g, (_, letters: string) => {
    if (letters.length === 5) return String.fromCharCode(Number.parseInt(letters.slice(1), 16));
    const character = ESCAPES[letters];
    if (character === undefined) valid = false;
    return character ?? '';
  });
  return valid ? text : undefined;
}
