import { endOfQuoted, quote } from './quoted-strings.ts';

/** Every character that can open a quotation, other than the ASCII double quote. */
export const OPENING_QUOTE = /^['‘’‚‹`“”„‟«»＂]/;

// In each pattern below, the first group is the text between the quotes.

/** Most quotations count only if their closing quote ends a word. */
const WORD_END = '(?=$|[\\s;&|=@`])';

/** Quotations whose text is taken literally. */
const WITHOUT_ESCAPES = [
  // 'a b' or ‘a b’. A single quote inside a word is an apostrophe; one at the start of a later word opens another
  // quotation.
  new RegExp(`['‘’‚]((?:[^'‘’"]|"[^"]*"|(?<![\\s=])['‘’])*?)['‘’]${WORD_END}`, 'y'),
  // ‹ a b ›
  new RegExp(`‹\\s?([^‹›]*?)\\s?›${WORD_END}`, 'y'),
  // `a b`
  /`([^`]+)`(?=$|[\s;&|=@])/y,
];

/** Quotations whose text may have JSON escapes. */
const WITH_ESCAPES = [
  // “a b”, which may contain ASCII double quotes
  new RegExp(`[“”„‟＂]((?:[^“”„‟＂\\\\;]|\\\\.)*?)[“”＂]${WORD_END}`, 'y'),
  // “a b", or any other mix of the two styles
  /[“”„‟＂"]((?:[^“”„‟＂"\\]|\\.)*)[“”＂"]/y,
  // « a b »
  new RegExp(`[«»]\\s?((?:[^«»\\\\]|\\\\.)*?)\\s?[«»]${WORD_END}`, 'y'),
];

const NO_BREAK_SPACES = /[\u00a0\u202f]/g;

export interface Quotation {
  /** The index after the closing quote. */
  readonly end: number;
  /** The same value in ASCII double quotes; absent if it is already written in them. */
  readonly standard?: string;
}

/**
 * Reads the quotation that opens at `from`. Double quotes of any style take JSON escapes; single
 * quotes take none, as in a shell.
 */
export function readQuotation(line: string, from: number): Quotation | undefined {
  const end = line[from] === '"' ? endOfQuoted(line, from) : undefined;
  if (end !== undefined) return { end };

  for (const pattern of [...WITHOUT_ESCAPES, ...WITH_ESCAPES]) {
    pattern.lastIndex = from;
    const body = pattern.exec(line)?.[1]?.replace(NO_BREAK_SPACES, ' ');
    if (body === undefined) continue;
    const standard = WITHOUT_ESCAPES.includes(pattern) ? quote(body) : `"${escapeQuotes(body)}"`;
    return { end: pattern.lastIndex, standard };
  }
  return undefined;
}

/** Writes a bare `"`, and an escaped double quote of either style, as `\"`. Other escapes stay as they are. */
function escapeQuotes(body: string): string {
  return body.replace(/\\.|"/g, (found) => (/["“”]$/.test(found) ? '\\"' : found));
}
