/** Formats a count with its noun: `1 operation`, `2 operations`. */
export function formatCount(n: number, singular: string, plural = `${singular}s`): string {
  return `${n} ${n === 1 ? singular : plural}`;
}

/** An unquoted `none` means that a key is absent, so the text "none" gets quotes. */
export const formatValueOrNone = (value: string | null | undefined): string =>
  value === 'none' ? '"none"' : (value ?? 'none');

export const joinWith = (conjunction: 'and' | 'or', items: readonly string[]): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`;

/** Joins items as `a, b and c`. */
export const joinWithAnd = (items: readonly string[]): string => joinWith('and', items);

/**
 * Shortens user input for quoting in a message: at most `length` UTF-16 units, without splitting a
 * surrogate pair. Control characters become `·`. To fit a layout, use `clipToWidth` instead.
 */
export function clipInput(text: string, length = 40): string {
  const safe = sanitizeForTerminal(text);
  return safe.length > length ? `${safe.slice(0, length - 1).replace(/[\ud800-\udbff]$/, '')}…` : safe;
}

/**
 * Makes text safe to print: control characters (C0, DEL, C1), line separators, bidirectional
 * controls, U+FFFE, U+FFFF and lone surrogates become `·`.
 */
export function sanitizeForTerminal(text: string): string {
  // Most text is printable ASCII, for which this test is faster than the replacement.
  return /^[\u0020-\u007e]*$/.test(text) ? text : text.replace(UNSAFE_CHARACTERS, '·');
}

const UNSAFE_CHARACTERS =
  /[\u0000-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff\ufffe\uffff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

/**
 * Replaces unsafe characters with Unicode escapes, which preserves the meaning of a JSON or EDN
 * string.
 */
export function escapeForTerminal(text: string): string {
  return text.replace(UNSAFE_CHARACTERS, toUnicodeEscape);
}

export const toUnicodeEscape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;

/**
 * Serialises a value as one line of JSON that is safe to print. `JSON.stringify` does not escape
 * DEL or the C1 controls, which some terminals interpret.
 */
export function toJsonLine(value: unknown): string {
  return escapeForTerminal(JSON.stringify(value));
}

// The lengths of the excerpts in `describeEquivalentTexts`, in UTF-16 units.
const MAX_COMMON_PREFIX = 20;
const CONTEXT_LENGTH = 10;
const EXCERPT_LENGTH = 60;
const MAX_ESCAPED_LENGTH = 160;
/** Anything but printable ASCII and `…`. */
const NEEDS_ESCAPE = /[^ -~…]/g;

/**
 * Explains two texts that look alike but differ in Unicode normalisation, such as `é` as one
 * character and as `e` with a combining accent.
 */
export function describeEquivalentTexts(first: string, second: string): string {
  let firstDifference = 0;
  while (firstDifference < first.length && first[firstDifference] === second[firstDifference]) firstDifference++;

  // A long common prefix is left out, except for its last few characters.
  const from = firstDifference > MAX_COMMON_PREFIX ? firstDifference - CONTEXT_LENGTH : 0;
  const ellipsis = from > 0 ? '…' : '';
  const reveal = (text: string): string => {
    const escaped = text.slice(from, from + EXCERPT_LENGTH).replace(NEEDS_ESCAPE, toUnicodeEscape);
    return clipInput(ellipsis + escaped, MAX_ESCAPED_LENGTH);
  };
  return `${reveal(first)} and ${reveal(second)} look alike but differ, as composed and decomposed accents do; use one Unicode form`;
}

/** A punctuation mark that ends a sentence, in one of several scripts, and any closing quotes or brackets after it. */
const SENTENCE_END = /[.!?…。！？؟।]["'”“’»«」)]*\s*$/;

/** The full stop to put after `text`, which is none if it already ends a sentence. */
export const fullStopAfter = (text: string): string => (SENTENCE_END.test(text) ? '' : '.');

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns the text of a line without its styles. */
export function toPlainText(line: readonly (string | { readonly text: string })[]): string {
  return line.map((piece) => (typeof piece === 'string' ? piece : piece.text)).join('');
}

/** The numbers that readers may spell out, each at the index of its value. */
export const NUMBER_WORDS: readonly string[] =
  'zero one two three four five six seven eight nine ten eleven twelve thirteen'.split(' ');
