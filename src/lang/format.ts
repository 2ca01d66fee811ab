import { isProblem } from '../core/problem.ts';
import { normalizeCommandLine } from './normalize.ts';
import { OPENING_QUOTE } from './normalize-quotes.ts';
import { isWellFormedUnicode, quote } from './quoted-strings.ts';
import { OPTION_NAME } from './scanner.ts';
import type { Statement, WordToken } from './statement.ts';
import { withAsciiDashes } from './unicode-characters.ts';

// Matches text that parses as a single value in any argument position without quotes.
const UNQUOTED_VALUE = /^(?!#)(?:[^\s;&|="@<>!\u0000-\u001f\u007f-\u009f-]|-(?!>)|[<>!](?!=))+$/u;

/** Formats a value as a command argument, quoting it only if necessary. */
export function formatValue(text: string): string {
  const bare =
    UNQUOTED_VALUE.test(text) &&
    isWellFormedUnicode(text) &&
    !OPENING_QUOTE.test(text) &&
    withAsciiDashes(text) === text;
  return bare && isStandard(`set x ${text}`) ? text : quote(text);
}

function isStandard(line: string): boolean {
  const normalized = normalizeCommandLine(line);
  return !isProblem(normalized) && normalized.text === line;
}

/** Formats a token, with quotes if it was quoted in the source. */
function formatWord(word: WordToken): string {
  return word.quoted ? quote(word.text) : word.text;
}

/**
 * Formats a statement in canonical form. `parseLine` returns the same statement for it, apart from
 * source positions.
 */
export function formatStatement(statement: Statement): string {
  const line = joinWords(statement, formatWord);
  // Moving the options to the end can make two apostrophes look like a pair of quotes, so check
  // that normalization would leave the line unchanged.
  return isStandard(line)
    ? line
    : joinWords(statement, (word) => (OPENING_QUOTE.test(word.text) ? quote(word.text) : formatWord(word)));
}

function joinWords(statement: Statement, format: (word: WordToken) => string): string {
  const { client, at } = statement;
  const parts: string[] = [];
  if (client !== undefined)
    parts.push(`${client.name.text}${client.home === undefined ? '' : `@${client.home.text}`}:`);
  parts.push(statement.verb);
  const nodeIndex = at === undefined ? undefined : findNodePosition(statement.words);
  statement.words.forEach((word, i) => {
    if (i === nodeIndex) {
      if (i > 0) parts[parts.length - 1] += `@${at?.text}`;
      else parts.push(`@${at?.text}`);
    }
    parts.push(format(word));
  });
  for (const option of statement.options) parts.push(`${option.name.text}=${format(option.value)}`);
  if (at !== undefined && nodeIndex === undefined) parts.push(`@${at.text}`);
  return parts.join(' ') + (statement.background ? ' &' : '');
}

/**
 * The index of the `=` before which `@node` is written, or undefined to write it last. In
 * `x@c = apple` the node must come first, because `x = apple` would parse as an option.
 */
function findNodePosition(words: readonly WordToken[]): number | undefined {
  const signs = words.flatMap((word, i) =>
    !word.quoted && word.text === '=' && words[i - 1]?.quoted !== true ? [i] : [],
  );
  return signs.find((i) => OPTION_NAME.test(words[i - 1]?.text ?? '')) ?? signs[0];
}

/** A statement's text, with the `&` of a background operation. */
export const textWithAmpersand = ({ text, background }: Statement): string => (background ? `${text} &` : text);
