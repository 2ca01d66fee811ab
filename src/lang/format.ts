import { isProblem } from '../core/problem.ts';
import { normalizeCommandLine } from './normalize.ts';
import { OPENING_QUOTE } from './normalize-quotes.ts';
import { isWellFormedUnicode, quote } from './quoted-strings.ts';
import { OPTION_NAME } from './scanner.ts';
import type { Statement, WordToken } from './statement.ts';
import { withAsciiDashes } from './unicode-characters.ts';

// The inverse of parse.ts: writes values and statements as text that parses back to the same thing.

/** Text that the scanner reads as one word: its `BARE_WORD`, without control characters or a leading `#`. */
const UNQUOTED_VALUE = /^(?!#)(?:[^\s;&|="@<>!\u0000-\u001f\u007f-\u009f-]|-(?!>)|[<>!](?!=))+$/u;

/** Formats a value as a command argument, quoting it only if necessary. */
export function formatValue(text: string): string {
  const bare =
    UNQUOTED_VALUE.test(text) &&
    isWellFormedUnicode(text) &&
    !OPENING_QUOTE.test(text) &&
    withAsciiDashes(text) === text;
  // Normalization works on whole lines, so try the value in one.
  return bare && isStandard(`set x ${text}`) ? text : quote(text);
}

/** True if the line is in standard notation, so that normalize.ts would not rewrite any of it. */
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
  if (isStandard(line)) return line;
  return joinWords(statement, (word) => (OPENING_QUOTE.test(word.text) ? quote(word.text) : formatWord(word)));
}

/** Writes the client, verb, words, options and `@node`, normally in that order: `alice: set x 1 level=one @b &`. */
function joinWords(statement: Statement, format: (word: WordToken) => string): string {
  const { client, verb, words, options, at, background } = statement;
  const parts: string[] = [];
  if (client !== undefined) {
    const home = client.home === undefined ? '' : `@${client.home.text}`;
    parts.push(`${client.name.text}${home}:`);
  }
  parts.push(verb);

  const nodeIndex = at === undefined ? undefined : findNodePosition(words);
  for (const [i, word] of words.entries()) {
    if (i === nodeIndex) {
      // The node is attached to the preceding argument, as in `x@c`, but not to the verb.
      if (i > 0) parts[parts.length - 1] += `@${at?.text}`;
      else parts.push(`@${at?.text}`);
    }
    parts.push(format(word));
  }

  for (const option of options) parts.push(`${option.name.text}=${format(option.value)}`);
  if (at !== undefined && nodeIndex === undefined) parts.push(`@${at.text}`);
  return parts.join(' ') + (background ? ' &' : '');
}

/**
 * The index of the `=` before which `@node` is written, or undefined to write it last. In `expect x@c = apple` the node
 * must come first, because `x = apple` would parse as an option. So the first `=` that follows a possible option name
 * is chosen, or else the first that does not follow a quoted word.
 */
function findNodePosition(words: readonly WordToken[]): number | undefined {
  let fallback: number | undefined;
  for (const [i, word] of words.entries()) {
    const previous = words[i - 1];
    const isEquals = !word.quoted && word.text === '=';
    if (!isEquals || previous?.quoted === true) continue;
    if (previous !== undefined && OPTION_NAME.test(previous.text)) return i;
    fallback ??= i;
  }
  return fallback;
}

/** A statement's text, with the `&` of a background operation. */
export const textWithAmpersand = ({ text, background }: Statement): string => (background ? `${text} &` : text);
