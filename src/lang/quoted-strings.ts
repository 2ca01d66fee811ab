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
 * Returns the text between the quotes with JSON escapes (RFC 8259 section 7) decoded. Rejects lone
 * surrogates.
 */
export function unquote(source: string, from: number, to: number, location: SourceLocation): string | Problem {
  const escapeError = (what: string, at: number, end: number): Problem =>
    new Problem(what, 'use JSON escapes: \\" \\\\ \\/ \\b \\f \\n \\r \\t \\u0041', {
      from: at,
      to: Math.min(end, to),
      ...location,
    });
  const pieces: string[] = [];
  let start = from + 1;
  for (let i = start; i < to - 1; i++) {
    if (source[i] !== '\\') continue;
    pieces.push(source.slice(start, i));
    const letter = source[i + 1] ?? '';
    const short = SHORT_ESCAPES[letter];
    if (short !== undefined) {
      pieces.push(short);
      i += 1;
    } else if (letter === 'u' && /^[0-9a-fA-F]{4}$/.test(source.slice(i + 2, Math.min(i + 6, to - 1)))) {
      pieces.push(String.fromCharCode(Number.parseInt(source.slice(i + 2, i + 6), 16)));
      i += 5;
    } else {
      return escapeError(`"${clipInput(`\\${letter}`)}" is not a valid escape`, i, i + 2);
    }
    start = i + 1;
  }
  pieces.push(source.slice(start, to - 1));
  const text = pieces.join('');
  return isWellFormedUnicode(text)
    ? text
    : escapeError('an escape encodes an incomplete character (a lone surrogate)', from, to);
}

/**
 * The inverse of `unquote`: a JSON string in which all characters that are illegal in a line are
 * escaped.
 */
export function quote(text: string): string {
  return toJsonLine(text);
}
