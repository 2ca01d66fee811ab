import { deepEqual } from '../../core/copy.ts';
import { compareCodeUnits } from '../../core/order.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput, describeEquivalentTexts } from '../../core/text.ts';
import { type ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import { quote } from '../../lang/quoted-strings.ts';
import type { WordToken } from '../../lang/statement.ts';
import { revealInvisible } from '../../lang/unicode-characters.ts';
import type { Value } from '../../sim/process.ts';

// Reads the value in an assertion, and compares it with the value that was found. A list, a set and the siblings of a key
// (its concurrent values) are all arrays. The user can copy one as it was printed: `expect cart@c = [drink, eggs]`.

export interface ExpectedValue {
  /** The text as typed, or null for an unquoted `none`, which means no value. */
  readonly value: string | null;
  /** Set if the value was written as a list of several words. */
  readonly items?: readonly string[];
}

/** Reads one value, or the words of a printed list such as `[drink, eggs]`, which is scanned as `[drink,` and `eggs]`. */
export function readValueOrList(reader: ArgumentReader, description: string): ExpectedValue | Problem {
  const first = reader.word(description);
  if (isProblem(first)) return first;
  const words = [first];
  while (opensList(first) && continuesList(words.at(-1) ?? first, reader.peek())) words.push(reader.skip() ?? first);
  if (words.length === 1) return { value: parseExpectedValue(first) };

  const value = words.map(({ text, quoted }) => (quoted ? quote(text) : text)).join(' ');
  if (!value.endsWith(']'))
    return new Problem('this list is not closed', 'write it as [drink, eggs]', sourceSpanOf(first));
  return { value, items: words.flatMap(itemsIn) };
}

/** The item in one word of a list, without its bracket or comma. A word that is only punctuation has none. */
function itemsIn({ text, quoted }: WordToken): readonly string[] {
  if (quoted) return [text];
  const item = text.replace(/^\[|[,\]]$/g, '');
  return item === '' ? [] : [item];
}

/** True if the next words are a list that spans more than one word. */
export function isAtList(reader: ArgumentReader): boolean {
  const first = reader.peek();
  return first !== undefined && opensList(first) && continuesList(first, reader.peek(1));
}

const opensList = (word: WordToken): boolean => !word.quoted && word.text.startsWith('[');

/** True if `next` belongs to the same list as `last`. In `expect some`, an `and` starts the next test. */
function continuesList(last: WordToken, next: WordToken | undefined): boolean {
  if (next === undefined) return false;
  if (next.quoted) return last.text === '[' || last.text.endsWith(',');
  if (last.quoted) return next.text === ',' || next.text === ']';
  return last.text.endsWith(',') && next.text.toLowerCase() !== 'and';
}

export const matchesExpected = (value: Value, expected: ExpectedValue): boolean =>
  matchesValue(value, expected.value) || (expected.items !== undefined && hasSiblings(value, expected.items));

/** A list matches as printed. As with `siblings`, the order of its items does not matter. */
function matchesValue(value: Value, expected: string | null): boolean {
  if (value === null || expected === null) return value === expected;
  if (typeof value !== 'object') return String(value) === expected;
  if (!expected.startsWith('[') || !expected.endsWith(']')) return false;
  // An item may itself contain a comma or a bracket.
  if (expected === `[${value.join(', ')}]` && !value.some(Array.isArray)) return true;
  return hasSiblings(value, splitPrintedList(expected));
}

/** An inner list in square brackets or in braces, or else the text up to the next comma. */
const PRINTED_ITEM = /\[.*?\]|\{.*?\}|[^,\s][^,]*/g;

/** `[milk, {eggs tea}]` becomes `['milk', ['eggs', 'tea']]`. */
function splitPrintedList(list: string): readonly (string | readonly string[])[] {
  const items = list.slice(1, -1).match(PRINTED_ITEM) ?? [];
  return items.map((item) => {
    const isInnerList = item.startsWith('[') || item.startsWith('{');
    return isInnerList ? item.slice(1, -1).split(/[, ]+/) : item.trim();
  });
}

/** True if the value is an array of exactly these items, in any order. */
export function hasSiblings(value: Value, expected: readonly (string | readonly string[])[]): boolean {
  return (
    Array.isArray(value) &&
    deepEqual(value.map(formatSibling).sort(compareCodeUnits), expected.map(formatSibling).sort(compareCodeUnits))
  );
}

export function parseExpectedValue(word: WordToken): string | null {
  return !word.quoted && word.text.toLowerCase() === 'none' ? null : word.text;
}

/** Explains an expected text that was found only in another Unicode normalisation form. */
export function accentHint(expected: readonly unknown[], found: readonly unknown[]): string | undefined {
  const textsOf = (values: readonly unknown[]): readonly string[] =>
    values.flat(2).filter((value) => typeof value === 'string');
  const texts = textsOf(found);
  for (const wanted of textsOf(expected)) {
    const similar = texts.includes(wanted) ? undefined : texts.find((text) => text.normalize() === wanted.normalize());
    if (similar !== undefined) return describeEquivalentTexts(wanted, similar);
  }
  return undefined;
}

/**
 * A set-valued sibling is written as one quoted argument: `expect siblings "dinner drink" parking`.
 */
function formatSibling(sibling: string | readonly string[]): string {
  return typeof sibling === 'string' ? sibling : [...sibling].sort(compareCodeUnits).join(' ');
}

export function describeValue(value: Value): string {
  if (value === null) return 'no value';
  if (typeof value === 'string') return clipInput(revealInvisible(value));
  if (!Array.isArray(value)) return String(value);
  const items = value.map((item) =>
    typeof item === 'string' ? clipInput(item) : `{${clipInput(formatSibling(item))}}`,
  );
  return `[${items.join(', ')}]`;
}
