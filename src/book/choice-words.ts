import { NUMBER_WORDS } from '../core/text.ts';

// Matches a typed answer to the choices of a question. With the choices "No, it times out" and "Yes, after two
// retries":
// - `no` spells the first (`findSpelledChoice`), and can be scored;
// - `2 retries` only fits the second (`findFittingChoices`);
// - `2` is the number of the second (`findDigitReadings`).

/** Words that a reader may add or leave out. "a" is not among them, because it also names a node. */
const FILLERS = new Set('an the it its is are and but only about on at node nodes'.split(' '));
/** A number in digits or words, with an optional unit: `81 ms`, `about two seconds`, `50%`. */
const QUANTITY = `(?:about )?(?:-?\\d+(?:[.,]\\d+)*|(?:${NUMBER_WORDS.join('|')})\\b)(?: ?[\\p{L}%]+)?`;
/** A first clause that is an answer by itself. The first item of a list, as in "10, then 20", is not. */
const SHORT_ANSWER = new RegExp(`^(?:(?:yes|no)(?=[,;:.] )|${QUANTITY}(?=[,;:.] (?!-?\\d|(?:and|or|then) )))`, 'iu');
const CLAUSE_END = /[,;:.] /;

/** Words, numbers and single symbols, in lower case and without end punctuation. */
function tokensOf(text: string): readonly string[] {
  const tokens = text.toLowerCase().match(/\d+(?:\.\d+)?|[\p{L}\p{M}]+|\S/gu) ?? [];
  const last = tokens.findLastIndex((token) => !/^[.,;:!?。]$/.test(token));
  return last < 0 ? tokens : tokens.slice(0, last + 1);
}

/** Equal for texts that differ only in case, spacing and end punctuation. */
export const normalizeChoice = (text: string): string => tokensOf(text).join(' ');

/** For a loose fit, in which `PC/EL` and `two nodes` read as `pc el` and `2`. */
const wordsOf = (text: string): readonly string[] =>
  tokensOf(text)
    .filter((token) => /[\p{L}\p{S}\d]/u.test(token) && !FILLERS.has(token))
    .map((word) => (NUMBER_WORDS.includes(word) ? `${NUMBER_WORDS.indexOf(word)}` : word));

const indexesWhere = (choices: readonly string[], fits: (choice: string) => boolean): readonly number[] =>
  choices.flatMap((choice, i) => (fits(choice) ? [i] : []));

/** The only choice whose whole text, or else whose leading yes, no or quantity, is the line. No other words are scored. */
export function findSpelledChoice(choices: readonly string[], line: string): number | undefined {
  const typed = normalizeChoice(line);
  const whole = indexesWhere(choices, (choice) => normalizeChoice(choice) === typed);
  if (whole.length > 0) return whole.length === 1 ? whole[0] : undefined;

  const firstClauseOf = (choice: string): string => choice.split(CLAUSE_END)[0] ?? '';
  const [match, ...others] = indexesWhere(choices, (choice) => normalizeChoice(firstClauseOf(choice)) === typed);
  if (match === undefined || others.length > 0) return undefined;
  return SHORT_ANSWER.test(choices[match] ?? '') ? match : undefined;
}

/** The choices that a line may mean: those with the same words and, if it `mayBePartial`, those with more. */
export function findFittingChoices(choices: readonly string[], line: string, mayBePartial: boolean): readonly number[] {
  const typed = wordsOf(line);
  if (typed.length === 0) return [];
  // A single letter may be an article, or be meant as "the first choice".
  const allowsMore = mayBePartial && typed.some((word) => word.length > 1 || /\d/.test(word));
  return indexesWhere(choices, (choice) => {
    const words = wordsOf(choice);
    return typed.every((word) => words.includes(word)) && (allowsMore || words.every((word) => typed.includes(word)));
  });
}

/**
 * The choices that a digit may mean: the one that it numbers, and those that begin with its value. Among "2 nodes" and
 * "3 nodes", `2` may mean either. If the numbered one begins with that value too, both readings lead to it.
 */
export function findDigitReadings(choices: readonly string[], digit: string): readonly number[] {
  const position = Number(digit) - 1;
  const byValue = indexesWhere(choices, (choice) => wordsOf(choice)[0] === digit);
  if (byValue.includes(position)) return [position];
  return [...choices.keys()].filter((i) => i === position || byValue.includes(i));
}

/** True if the number of one choice could be meant as the value of another. */
export const hasAmbiguousNumber = (choices: readonly string[]): boolean =>
  choices.some((_, i) => findDigitReadings(choices, `${i + 1}`).length > 1);
