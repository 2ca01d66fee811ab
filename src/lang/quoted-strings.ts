import { Problem } from '../core/problem.ts';
import { clipInput, toJsonLine } from '../core/text.ts';
import type { SourceLocation } from './statement.ts';

const SHORT_ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
};

const ESCAPE_REMEDY = 'use JSON escapes: \\" \\\\ \\/ \\b \\f \\n \\r \\t \\u0041';

/**
 * True if the text has no lone surrogates. (String.prototype.isWellFormed is newer than our
 * language target.)
 */
export function isWellFormedUnicode(text: string): boolean {
  return !/[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/.test(text);
}

/**
 * The index after the closing quote of the string that opens at `from`, or undefined if the string
 * is unterminated.
 */
export function endOfQuoted(source: string, from: number): number | undefined {
  for (let i = from + 1; i < source.length; i++) {
    const char = source[i];
    if (char === '\\') i++;
    else if (char === '"') return i + 1;
  }
  return undefined;
}

/**
 * Returns the text between the quotes with JSON escapes (RFC 8259 section 7) decoded. Rejects lone surrogates. `from`
 * is the index of the opening quote, and `to` the index after the closing one.
 */
export function unquote(source: string, from: number, to: number, location: SourceLocation): string | Problem {
  const closingQuote = to - 1;
  const pieces: string[] = [];
  let position = from + 1;
  /** The start of the text that is not yet in `pieces`. */
  let pieceStart = position;
  while (position < closingQuote) {
    if (source[position] !== '\\') {
      position++;
      continue;
    }

    const decoded = decodeEscape(source, position, closingQuote);
    if (decoded === undefined) {
      const written = source.slice(position, position + 2);
      const span = { from: position, to: position + 2, ...location };
      return new Problem(`"${clipInput(written)}" is not a valid escape`, ESCAPE_REMEDY, span);
    }
    pieces.push(source.slice(pieceStart, position), decoded.char);
    position = decoded.end;
    pieceStart = position;
  }
  pieces.push(source.slice(pieceStart, closingQuote));

  const text = pieces.join('');
  if (isWellFormedUnicode(text)) return text;
  const span = { from, to, ...location };
  return new Problem('an escape encodes an incomplete character (a lone surrogate)', ESCAPE_REMEDY, span);
}

interface DecodedEscape {
  readonly char: string;
  /** The index after the escape. */
  readonly end: number;
}

/** Decodes an escape such as `\n` or `\u0041`, or returns undefined if it is invalid. */
function decodeEscape(source: string, backslash: number, closingQuote: number): DecodedEscape | undefined {
  const letter = source.charAt(backslash + 1);
  const afterLetter = backslash + 2;
  const char = SHORT_ESCAPES[letter];
  if (char !== undefined) return { char, end: afterLetter };
  if (letter !== 'u') return undefined;

  const digits = source.slice(afterLetter, Math.min(afterLetter + 4, closingQuote));
  if (!/^[0-9a-fA-F]{4}$/.test(digits)) return undefined;
  return { char: String.fromCharCode(Number.parseInt(digits, 16)), end: afterLetter + digits.length };
}

/**
 * The inverse of `unquote`: a JSON string in which all characters that are illegal in a line are
 * escaped.
 */
export function quote(text: string): string {
  return toJsonLine(text);
}
