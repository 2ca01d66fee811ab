import type { Section } from '../types.ts';

// Chapters and sections are shown with a number, so an author's own would be a second one.

/**
 * Captures the four parts of `Chapter 2.1: Quorums`, of which the word and the separator are optional. A dash before a
 * digit is a range, as in `3 - 5 nodes`, and so does not end a number.
 */
const NUMBERED_HEADING = /^(chapter )?(\d{1,3}(?:\.\d{1,3}){0,3})([.):]| [-–—](?= +\D))? +(?![-–—] +\d)(\S.*)$/i;

const withoutLeadingZeros = (digits: string): string => digits.split(/\D/).map(Number).join('.');

/** The number that a file's name gives, such as `5.1` for `05_1_spanner.md`, or an empty string. */
export function fileNumberOf(file: string): string {
  const digits = /(?:^|[\\/])(\d+(?:[._-]\d+)*)[^\\/]*$/.exec(file)?.[1];
  return digits === undefined ? '' : withoutLeadingZeros(digits).replace(/\.0$/, '');
}

/**
 * `1.` and `2)` always number a heading. Any other form must have one of the `expected` numbers,
 * because `3 nodes` and `404: not found` are titles.
 */
export function splitOwnNumber(
  heading: string,
  ...expected: readonly string[]
): Pick<Section, 'title' | 'numberedTitle'> {
  const [, word, digits, separator, title] = NUMBERED_HEADING.exec(heading) ?? [];
  if (digits === undefined || title === undefined) return { title: heading };
  // As in `Chapter 1 in review`.
  const isPhrase = word !== undefined && separator === undefined;
  const isListMarker = word === undefined && (separator === '.' || separator === ')');
  const isNumbered = isListMarker || (!isPhrase && expected.includes(withoutLeadingZeros(digits)));
  return isNumbered ? { title, numberedTitle: heading } : { title: heading };
}
