import { BACKSLASH, CARRIAGE_RETURN, NEWLINE, QUOTE, SPACE } from './bytes.ts';
import { type ByteCursor, decodeUtf8, NEED_INPUT } from './cursor.ts';

const INVISIBLE = /[\u00a0\u00ad\u2000-\u200f\u2028-\u202f\u2060\u3000\ufeff]/;
const COMMENT = /^(\/\/|```|~~~|#+(\s|$))/;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const strictDecoder = new TextDecoder('utf-8', { fatal: true });

/** True for a comment line or a Markdown fence. */
export function isComment(line: string): boolean {
  return COMMENT.test(line);
}

/**
 * Skips a comment or a Markdown fence between records. Returns 1 if there was one, 0 if not, or
 * `NEED_INPUT`.
 */
export function skipComment(cursor: ByteCursor): number {
  const { data, at, end, isLastChunk } = cursor;
  if (!'/`~#'.includes(String.fromCharCode(data[at]))) return 0;
  if (at + 3 > end && !isLastChunk) return NEED_INPUT;
  if (!isComment(decodeUtf8(data.subarray(at, Math.min(end, at + 3))))) return 0;
  const newline = data.subarray(at, end).findIndex((byte) => byte === NEWLINE || byte === CARRIAGE_RETURN);
  if (newline < 0 && !isLastChunk) return NEED_INPUT;
  cursor.at = newline < 0 ? end : at + newline;
  return 1;
}

/**
 * At the start of a token, replaces an invisible character or a pair of typographic quotes with
 * ASCII of the same byte length. The contents of strings never change. Returns 1 if it replaced
 * something, 0 if not, or `NEED_INPUT`.
 */
export function repairTypography(cursor: ByteCursor): number {
  const { data, at, end, isLastChunk } = cursor;
  const width = data[at] < 0xe0 ? 2 : 3;
  if (at + width > end) return isLastChunk ? 0 : NEED_INPUT;
  const character = decoder.decode(data.subarray(at, at + width));
  if (INVISIBLE.test(character)) {
    cursor.overwrite(at, new Array<number>(width).fill(SPACE));
    return 1;
  }
  if ('“”„'.includes(character)) return repairQuotes(cursor, '“”');
  if ('‘’‚'.includes(character)) return repairQuotes(cursor, '‘’');
  return 0;
}

/** The typographic quote at the cursor is closed on its line by a straight quote or one of `closers`. */
function repairQuotes(cursor: ByteCursor, closers: string): number {
  const { data, at, end, isLastChunk } = cursor;
  for (let to = at + 3; to < end; to++) {
    const byte = data[to];
    if (byte === NEWLINE) return 0;
    if (byte === BACKSLASH) {
      to++;
      continue;
    }

    // In UTF-8, every typographic quote has three bytes and starts with E2.
    const isTypographic = byte === 0xe2 && to + 3 <= end && closers.includes(decodeUtf8(data.subarray(to, to + 3)));
    if (byte !== QUOTE && !isTypographic) continue;
    cursor.overwrite(at, [SPACE, SPACE, QUOTE]);
    if (isTypographic) cursor.overwrite(to, [QUOTE, SPACE, SPACE]);
    return 1;
  }
  return isLastChunk ? 0 : NEED_INPUT;
}

/**
 * Reports a parse error if the token that ends at the cursor contains an invisible character or a
 * stray quote. Otherwise returns 0.
 */
export function validateTokenCharacters(cursor: ByteCursor, token: string, from: number): number {
  if (token.length === cursor.at - from) return 0;
  if (/[“”„]/.test(token))
    return cursor.fail('unmatched typographic quote', 'use straight quotes (")', from, cursor.at);
  const code = INVISIBLE.exec(token)?.[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  if (code === undefined) return 0;
  return cursor.fail(
    `this contains the invisible character U+${code}`,
    'delete it, or replace it with a space',
    from,
    cursor.at,
  );
}

/**
 * Reports a parse error if the text came from invalid UTF-8, because different values could then
 * compare as equal. Otherwise returns 0.
 */
export function validateUtf8(cursor: ByteCursor, text: string, from: number, to: number): number {
  try {
    if (text.includes('\ufffd')) strictDecoder.decode(cursor.data.subarray(from, to));
    return 0;
  } catch {
    return cursor.fail('this text is not valid UTF-8', 'save the history as UTF-8', from, to);
  }
}
