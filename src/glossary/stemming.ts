import { stemmer } from 'stemmer';

const WORD_PATTERN = /[\p{L}\p{N}]+/gu;

/** The words of a text in lower case, without punctuation. */
export const splitWords = (text: string): readonly string[] => text.toLowerCase().match(WORD_PATTERN) ?? [];

/**
 * Maps most forms of a lower-case word to one stem, such as "linearizable" and "linearisability".
 * The stemmer knows only American endings, so -ise becomes -ize first, except in short words such as "rise".
 * Forms that it misses, such as "key" and "keys", are synonyms in `chapters/search.yaml`.
 */
export const stemWord = (word: string): string =>
  word.length <= 3 ? word : stemmer(word.replace(/(?<=.{4})is(?=(e[ds]?|ing|able|ability|ation)$)/, 'iz'));

export const stemWords = (text: string): readonly string[] => splitWords(text).map(stemWord);
