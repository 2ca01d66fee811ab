import { NUMBER_WORDS } from '../../../core/text.ts';

/** How a question is answered: by picking a choice, or by typing. */
export interface AnswerForm {
  readonly choices?: readonly string[];
  /** What to type, such as `a number`. It has no example, which could be the answer. */
  readonly description: string;
  /** Returns the standard spelling of an answer, or undefined if the text is not in this form. */
  read(text: string): string | undefined;
}

export const choiceForm = (choices: readonly string[]): AnswerForm => ({
  choices,
  description: `a number from 1 to ${choices.length}`,
  read: (text) => choices.find((choice) => choice === text),
});

export const formatList = (items: readonly (string | number)[]): string =>
  items.length === 0 ? 'none' : items.join(', ');

/** Splits text into lower-case words and numbers, and drops punctuation and the words `ignored`. */
function tokensOf(text: string, ignored: readonly string[]): readonly string[] {
  const tokens = text.toLowerCase().match(/\p{L}+|\p{N}+/gu) ?? [];
  return tokens.filter((token) => !ignored.includes(token));
}

/** Matches a whole answer, and captures its sign and its digits. */
const NUMBER_ANSWER = new RegExp(
  [
    /^[([]?/, // an opening bracket
    /(?:[a-z]\s*[=:]|at least|(?:commit )?index|read|operation|op|value|#)?\s*/, // a label, such as "r ="
    /([-+]?) ?(\d{1,6})/,
    /(?:\s*[a-z]+)?/, // a unit, such as "nodes"
    /[)\].]?$/, // a closing bracket or a full stop
  ]
    .map(({ source }) => source)
    .join(''),
);

/** Accepts `3`, `three`, and a number with a label or unit, such as `R = 3` or `3 nodes`. */
export const numberForm: AnswerForm = {
  description: 'a number',
  read(text) {
    const inDigits = text
      .toLowerCase()
      .replace(/[−–]|minus\s*/g, '-')
      .replace(/[a-z]+/g, (word) => (NUMBER_WORDS.includes(word) ? String(NUMBER_WORDS.indexOf(word)) : word));
    const match = NUMBER_ANSWER.exec(inDigits.trim());
    if (match === null) return undefined;
    const [, sign, digits] = match;
    return String(Number(`${sign}${digits}`));
  },
};

/** Like `numberForm`, but only for the numbers listed. */
export const oneOfForm = (numbers: readonly number[], description: string): AnswerForm => ({
  description,
  read: (text) => numbers.map(String).find((number) => number === numberForm.read(text)),
});

/**
 * Accepts one counter per node in order, as in `2,1,0` or `[2 1 0]`, or named counters in any
 * order, as in `b:1 a:2` or `[(a,2),(b,1)]`, where a missing one is 0.
 */
export function vectorForm(nodes: readonly string[]): AnswerForm {
  return {
    description: `the counters for ${nodes.join(', ')}`,
    read(text) {
      // Splitting into tokens would drop the sign of a negative number. The dash in `2-1-0` is only a separator.
      if (/(?<!\w)[-−]\d/.test(text)) return undefined;
      const tokens = tokensOf(text, ['and']);
      return tokens.every(isCount) ? readCountersInOrder(tokens, nodes) : readNamedCounters(tokens, nodes);
    },
  };
}

const isCount = (token: string): boolean => /^\d{1,6}$/.test(token);

function readCountersInOrder(tokens: readonly string[], nodes: readonly string[]): string | undefined {
  // Single digits may be run together, as in `210`.
  const counts = tokens.length === 1 ? [...tokens.join('')] : tokens;
  return counts.length === nodes.length ? formatList(counts.map(Number)) : undefined;
}

/** The tokens must alternate between a node's name and its counter, and name no node twice. */
function readNamedCounters(tokens: readonly string[], nodes: readonly string[]): string | undefined {
  const names = tokens.filter((_, i) => i % 2 === 0);
  const counts = tokens.filter((_, i) => i % 2 === 1);
  if (names.length !== counts.length || new Set(names).size !== names.length) return undefined;
  if (!names.every((name) => nodes.includes(name)) || !counts.every(isCount)) return undefined;
  return formatList(nodes.map((node) => Number(counts[names.indexOf(node)] ?? 0)));
}

/** Words that may surround the members of a set or an order, as in "only nodes a and c". */
const FILLERS = [
  'and',
  'then',
  'only',
  'node',
  'nodes',
  'key',
  'keys',
  'index',
  'indexes',
  'indices',
  'entry',
  'entries',
];
/** The ways to write an empty set. */
const NOTHING =
  /^(none|nothing|nobody|no one|no (entries|keys?|nodes?)|empty|empty set|∅|-|\{\s*\}|\[\s*\]|\(\s*\))\.?$/i;

/** Two digits, as in `4-6`, `4..6` or `4 to 6`. A further dash, as in `4-5-6`, rules out `4-5`. */
const DIGIT_RANGE = /\b(\d)\s*(?:-|–|\.{2,3}|to|through)\s*(\d)\b(?!\s*-)/gi;

/** Reads members in the order typed. Those of one character may be run together, as in `ac`. */
function readMembers(text: string, members: readonly string[]): readonly string[] | undefined {
  const typed = tokensOf(text, FILLERS).flatMap((token) => (members.includes(token) ? [token] : [...token]));
  return typed.length > 0 && typed.every((member) => members.includes(member)) && new Set(typed).size === typed.length
    ? typed
    : undefined;
}

/** Accepts any of `members` in any order, a range of them such as `4-6`, or `none`. */
export function setForm(members: readonly string[], description: string): AnswerForm {
  const expandRange = (range: string, first: string, last: string): string => {
    const [from, to] = [members.indexOf(first), members.indexOf(last)];
    return from < 0 || to < from ? range : members.slice(from, to + 1).join(' ');
  };
  return {
    description,
    read(text) {
      if (NOTHING.test(text.trim())) return formatList([]);
      const typed = readMembers(text.replace(DIGIT_RANGE, expandRange), members);
      return typed && formatList(members.filter((member) => typed.includes(member)));
    },
  };
}

/** Accepts each of `members` once, with any separators. */
export const orderForm = (members: readonly string[], description: string): AnswerForm => ({
  description,
  read(text) {
    const typed = readMembers(text, members);
    return typed?.length === members.length ? formatList(typed) : undefined;
  },
});
