import { NO_VALUE, ValueDictionary } from '../value-dictionary.ts';
import { BaseValueParser } from './base-value-parser.ts';
import {
  BACKSLASH,
  CARRIAGE_RETURN,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  DIGIT_ZERO,
  FIRST_UTF8_LEAD,
  hasWordAt,
  LETTER_N,
  NEWLINE,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  SPACE,
  TAB,
} from './bytes.ts';
import { repairTypography, validateTokenCharacters, validateUtf8 } from './clean-pasted-text.ts';
import { decodeUtf8, NEED_INPUT, PARSE_ERROR, PARSED } from './cursor.ts';
import { normalizeInteger } from './edn.ts';

const MAX_DEPTH = 200;
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;

/**
 * Parses JSON (RFC 8259) into value codes. Methods return `PARSE_ERROR` for malformed input and
 * `NEED_INPUT` if it ends inside a value.
 */
export class JsonParser extends BaseValueParser {
  peek(): number {
    const { cursor } = this;
    const { data, end } = cursor;
    while (cursor.at < end) {
      const byte = data[cursor.at];
      if (byte === NEWLINE) {
        cursor.at++;
        cursor.newline();
      } else if (byte === SPACE || byte === TAB || byte === CARRIAGE_RETURN) cursor.at++;
      else if (byte < FIRST_UTF8_LEAD) return byte;
      else {
        const repaired = repairTypography(cursor);
        if (repaired <= 0) return repaired === NEED_INPUT ? NEED_INPUT : byte;
      }
    }
    return NEED_INPUT;
  }

  /** Consumes a comma, or stops at a closing bracket. Rejects trailing commas. */
  skipSeparator(): number {
    const byte = this.peek();
    if (byte === NEED_INPUT) return this.unexpectedEnd('a list');
    if (byte === CLOSE_BRACKET || byte === CLOSE_BRACE) return PARSED;
    if (byte !== COMMA)
      return this.cursor.fail('a comma or the end of the list is missing', 'expected , or a closing bracket');
    this.cursor.at++;
    const after = this.peek();
    if (after === CLOSE_BRACKET || after === CLOSE_BRACE)
      return this.cursor.fail('trailing comma', 'expected another value');
    return PARSED;
  }

  skipColon(): number {
    const byte = this.peek();
    if (byte === NEED_INPUT) return this.unexpectedEnd('an object');
    if (byte !== COLON) return this.cursor.fail('a colon is missing', 'expected "name": value');
    this.cursor.at++;
    return PARSED;
  }

  endsToken(): boolean {
    return true;
  }

  unexpectedEnd(what: string, line?: number): number {
    return this.cursor.unexpectedEnd(`inside ${what}`, line);
  }

  readCode(): number {
    const byte = this.peek();
    if (byte === NEED_INPUT) return this.unexpectedEnd('a value');
    if (byte === QUOTE) {
      const text = this.readString();
      if (typeof text === 'number') return text;
      return this.skipping ? NO_VALUE : this.dictionary.ofString(text);
    }
    if (byte === OPEN_BRACKET || byte === OPEN_BRACE) return this.readCollection(byte);
    const small = this.readSmallScalar();
    if (small >= 0) return small;

    const from = this.cursor.at;
    const token = this.readToken();
    if (typeof token === 'number') return token;
    if (token === 'null') return NO_VALUE;
    if (token === 'true' || token === 'false') return this.dictionary.ofPrinted(token);
    if (!NUMBER.test(token)) return this.rejectToken(token, from);
    if (this.skipping) return NO_VALUE;

    const digits = /[.eE]/.test(token) ? token : normalizeInteger(token);
    return ValueDictionary.parseSmallInt(digits) ?? this.dictionary.ofPrinted(digits);
  }

  /** An empty token means that the value starts with punctuation. */
  private rejectToken(token: string, from: number): number {
    const { cursor } = this;
    if (validateTokenCharacters(cursor, token, from) < 0) return PARSE_ERROR;

    const to = Math.max(from + 1, cursor.at);
    cursor.at = from;
    const shown = token === '' ? String.fromCharCode(cursor.data[from]) : token.slice(0, 40);
    return cursor.fail(
      `"${shown}" is not a JSON value`,
      'expected null, a number, a string in quotes, a list or an object',
      from,
      to,
    );
  }

  /**
   * Fast path for small integers and null, the most common values. Returns -1 without advancing for
   * anything else.
   */
  private readSmallScalar(): number {
    const { cursor } = this;
    const { data, end } = cursor;
    let at = cursor.at;
    const first = data[at];
    if (first === LETTER_N) {
      if (at + 4 >= end || !hasWordAt(data, at, 'null') || !isTerminator(data[at + 4])) return -1;
      cursor.at = at + 4;
      return NO_VALUE;
    }
    let n = 0;
    for (; at < end && at - cursor.at < 10; at++) {
      const digit = data[at] - DIGIT_ZERO;
      if (digit < 0 || digit > 9) break;
      n = n * 10 + digit;
    }
    const digits = at - cursor.at;
    if (digits === 0 || digits > 9 || at >= end || (first === DIGIT_ZERO && digits > 1) || !isTerminator(data[at]))
      return -1;
    cursor.at = at;
    return ValueDictionary.ofInt(n);
  }

  /** Reads up to the next whitespace, comma, colon, quote or bracket. */
  private readToken(): string | number {
    const { cursor } = this;
    const { data } = cursor;
    let at = cursor.at;
    for (; at < cursor.end; at++) {
      const byte = data[at];
      if (
        byte <= SPACE ||
        byte === COMMA ||
        byte === COLON ||
        byte === QUOTE ||
        byte === OPEN_BRACKET ||
        byte === CLOSE_BRACKET ||
        byte === OPEN_BRACE ||
        byte === CLOSE_BRACE
      )
        break;
    }
    if (at >= cursor.end && !cursor.isLastChunk) return NEED_INPUT;
    const text = decodeUtf8(data.subarray(cursor.at, at));
    cursor.at = at;
    return text;
  }

  /** Reads a string and returns its contents. The cursor must be on the opening quote. */
  readString(): string | number {
    const { cursor } = this;
    const { data, end } = cursor;
    const from = cursor.at;
    let plain = true;
    let at = from + 1;
    for (; ; at++) {
      if (at >= end) return this.unexpectedEnd('a string');
      const byte = data[at];
      if (byte === QUOTE) break;
      if (byte < 32) {
        cursor.at = at;
        return cursor.fail(
          'a string contains a control character',
          'expected the closing quote, or the character as \\n, \\t or \\u and four digits',
        );
      }
      if (byte !== BACKSLASH) continue;
      plain = false;
      at++;
    }
    const raw = decodeUtf8(data.subarray(from + 1, at));
    if (!this.skipping && validateUtf8(cursor, raw, from, at + 1) < 0) return PARSE_ERROR;
    const text = plain ? raw : decodeEscapes(raw);
    if (text === undefined)
      return cursor.fail(
        'invalid escape in a JSON string',
        'expected \\n \\t \\" \\\\ or \\u and four digits',
        from,
        at + 1,
      );
    cursor.at = at + 1;
    return text;
  }

  /** Reads an array as a vector, or an object as a map. */
  private readCollection(open: number): number {
    const { cursor, dictionary } = this;
    if (this.depth >= MAX_DEPTH) return cursor.fail('values are nested too deeply', `the limit is ${MAX_DEPTH} levels`);
    const isObject = open === OPEN_BRACE;
    const closer = isObject ? CLOSE_BRACE : CLOSE_BRACKET;
    const parts: number[] = [];
    cursor.at++;
    this.depth++;
    for (let byte = this.peek(); byte !== closer; byte = this.peek()) {
      if (byte === NEED_INPUT) return this.unexpectedEnd('a value');
      if (isObject) {
        const name = this.readMemberName();
        if (name < 0) return name;
        if (!this.skipping) parts.push(name);
      }

      const value = this.readCode();
      if (value < 0) return value;
      if (!this.skipping) parts.push(value);
      const separator = this.skipSeparator();
      if (separator < 0) return separator;
    }
    cursor.at++;
    this.depth--;

    if (this.skipping) return NO_VALUE;
    return isObject ? dictionary.ofMap(parts) : dictionary.ofCollection(parts);
  }

  /** Reads the name of an object member and the colon that follows it. */
  private readMemberName(): number {
    if (this.cursor.data[this.cursor.at] !== QUOTE)
      return this.cursor.fail('a quoted key is missing', 'expected "name": value');
    const name = this.readCode();
    if (name < 0) return name;
    const colon = this.skipColon();
    return colon < 0 ? colon : name;
  }
}

/** True if the byte may follow a number or literal. */
function isTerminator(byte: number): boolean {
  return byte === COMMA || byte === CLOSE_BRACE || byte === CLOSE_BRACKET || byte <= SPACE;
}

function decodeEscapes(raw: string): string | undefined {
  const simple: Readonly<Record<string, string>> = {
    n: '\n',
    t: '\t',
    r: '\r',
    b: '\b',
    f: '\f',
    '"': '"',
    '\\': '\\',
    '/': '/',
  };
  let valid = true;
  const text = raw.replace(/\\(u[0-9a-fA-F]{4}|[\s\S])/g, (_, letters: string) => {
    if (letters.length === 5) return String.fromCharCode(Number.parseInt(letters.slice(1), 16));
    valid &&= simple[letters] !== undefined;
    return simple[letters] ?? '';
  });
  return valid ? text : undefined;
}
