import { toUnicodeEscape } from '../core/text.ts';

/**
 * Hyphens, dashes and minus signs that editors substitute for `-`, as the contents of a character
 * class.
 */
export const DASHES = '\\u2010-\\u2015\\u2212\\ufe63\\uff0d';

const DASH = new RegExp(`[${DASHES}]`, 'g');

/**
 * Converts typographic dashes in a name or flag to ASCII; not for use on values. Editors turn the
 * `--` of a long flag into one dash.
 */
export function withAsciiDashes(text: string): string {
  return text.replace(/^[–—](?=[A-Za-z]{2})/, '--').replace(DASH, '-');
}

// Joiners, variation selectors and tags are part of the spelling of emoji and of many non-Latin
// scripts.
const MEANINGFUL = [
  // A zero-width joiner between two emoji.
  /(?<=[\p{Extended_Pictographic}\p{Emoji_Modifier}]\ufe0f?)\u200d(?=\p{Extended_Pictographic})/u,
  // A variation selector after an emoji, or in a keycap.
  /(?<=\p{Extended_Pictographic})\p{Variation_Selector}|\ufe0f(?=\u20e3)/u,
  // The tags after a black flag, which spell a region such as Scotland.
  /(?<=\u{1f3f4}[\u{e0020}-\u{e007e}]{0,8})[\u{e0020}-\u{e007f}]/u,
  // A joiner, non-joiner, variation selector or Mongolian vowel separator after a non-Latin letter and its marks.
  /(?<=(?![\p{Script=Latin}\p{DI}])\p{L}\p{M}{0,4})[\p{Join_Control}\p{Variation_Selector}\u180e]/u,
];

/**
 * Characters that have no width and do not affect how their neighbours look: those that Unicode calls default ignorable
 * (`DI`), except for the `MEANINGFUL` ones.
 */
export const INVISIBLE_CHARACTERS = new RegExp(
  `(?=\\p{DI})(?!${MEANINGFUL.map(({ source }) => source).join('|')}).`,
  'gu',
);

/** Writes invisible characters as JSON escapes, so that different texts do not look alike. */
export function revealInvisible(text: string): string {
  return text.replace(INVISIBLE_CHARACTERS, (found) => found.replace(/./g, toUnicodeEscape));
}
