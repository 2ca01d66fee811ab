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

/** Accepts `3`, `three`, and a number with a label or unit, such as `R = 3` or `3 nodes`. */
export const numberForm: AnswerForm = {
  description: 'a number',
  read(text) {
    const spelled = text
      .toLowerCase()
      .replace(/[−–]|minus\s*/g, '-')
      .replace(/[a-z]+/g, (word) => (NUMBER_WORDS.includes(word) ? String(NUMBER_WORDS.indexOf(word)) : word));
    const match =
      /^[([]?(?:[a-z]\s*[=:]|at least|(?:commit )?index|read|operation|op|value|#)?\s*([-+]?) ?(\d{1,6})(?:\s*[a-z]+)?[)\].]?$/.exec(
        spelled.trim(),
      );
    return match === null ? undefined : String(Number(`${match[1]}${match[2]}`));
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
  const isCount = (token: string): boolean => /^\d{1,6}$/.test(token);
  return {
    description: `the counters for ${nodes.join(', ')}`,
    read(text) {
      if (/(?<!\w)[-−]\d/.test(text)) return undefined;
      const tokens = tokensOf(text, ['and']);
      if (tokens.every(isCount)) {
        const counts = tokens.length === 1 ? [...tokens.join('')] : tokens;
        return counts.length === nodes.length ? formatList(counts.map(Number)) : undefined;
      }
      const names = tokens.filter((_, i) => i % 2 === 0);
      const counts = tokens.filter((_, i) => i % 2 === 1);
      const isNamed =
        new Set(names).size === counts.length && names.every((name) => nodes.includes(name)) && counts.every(isCount);
      if (!isNamed || names.length !== counts.length) return undefined;
      return formatList(nodes.map((node) => Number(counts[names.indexOf(node)] ?? 0)));
    },
  };
}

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
const NOTHING =
  /^(none|nothing|nobody|no one|no (entries|keys?|nodes?)|empty|empty set|∅|-|\{\s*\}|\[\s*\]|\(\s*\))\.?$/i;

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
      const typed = readMembers(
        text.replace(/\b(\d)\s*(?:-|–|\.{2,3}|to|through)\s*(\d)\b(?!\s*-)/gi, expandRange),
        members,
      );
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
