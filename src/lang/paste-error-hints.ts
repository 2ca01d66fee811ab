import type { Problem } from '../core/problem.ts';
import type { Statement } from './statement.ts';

/** `1.`, `2)` or a bullet. */
const LIST_MARKER = /^(?:\d+[.)]|[-*•])$/;
/** The forms of `: ; = @ &` that East Asian input methods type. */
const FULL_WIDTH_PUNCTUATION = /[：；＝＠＆]/;

/**
 * Adds a hint to an error caused by pasted notation, such as a `//` comment or a list marker. Such
 * notation is not corrected automatically, because it is also valid in values. `statement` is the
 * one that was refused, if the line could be parsed.
 */
export function withPasteHint(original: Problem, line: string, statement?: Statement): Problem {
  const problem = statement === undefined ? original : withSemicolonHint(original, statement);
  if (problem.at === undefined) return problem;

  const { from, to } = problem.at;
  const hint = hintFor(line.slice(0, from).trimEnd(), line.slice(from, to));
  return hint === undefined ? problem : problem.withHint(hint, 'before');
}

/** `refused` is the text that the error points at, such as `//`, and `before` is the line up to there. */
function hintFor(before: string, refused: string): string | undefined {
  if (refused === '//' || refused === '--') return 'a comment begins with #';
  if (before === '' && LIST_MARKER.test(refused)) return 'remove the list marker before the command';

  // In a quoted value, full-width punctuation is no mistake.
  if (refused.includes('"')) return undefined;
  // The culprit may also be the last character before the refused text.
  const fullWidth = FULL_WIDTH_PUNCTUATION.exec(before.slice(-1) + refused)?.[0];
  return fullWidth === undefined ? undefined : describeFullWidth(fullWidth);
}

const describeFullWidth = (char: string): string =>
  `${char} is a full-width character; type ${char.normalize('NFKC')} instead`;

/** A full-width semicolon makes one command of two, so the error may be anywhere in it. */
export function withSemicolonHint(problem: Problem, { words, options }: Statement): Problem {
  const tokens = [...words, ...options.map(({ value }) => value)];
  const hasSemicolon = tokens.some(({ text, quoted }) => !quoted && text.includes('；'));
  return hasSemicolon ? problem.withHint(describeFullWidth('；'), 'before') : problem;
}
