import type { Problem } from '../core/problem.ts';
import type { Statement } from './statement.ts';

/**
 * Adds a hint to an error caused by pasted notation, such as a `//` comment or a list marker. Such
 * notation is not corrected automatically, because it is also valid in values. `statement` is the
 * one that was refused, if the line could be parsed.
 */
export function withPasteHint(refusal: Problem, line: string, statement?: Statement): Problem {
  const problem = statement === undefined ? refusal : withSemicolonHint(refusal, statement);
  const { at } = problem;
  const hint = at === undefined ? undefined : hintFor(line.slice(0, at.from).trimEnd(), line.slice(at.from, at.to));
  return hint === undefined ? problem : problem.withHint(hint, 'before');
}

function hintFor(before: string, refused: string): string | undefined {
  if (refused === '//' || refused === '--') return 'a comment begins with #';
  if (before === '' && /^(?:\d+[.)]|[-*•])$/.test(refused)) return 'remove the list marker before the command';
  const wide = refused.includes('"') ? undefined : /[：；＝＠＆]/.exec(before.slice(-1) + refused)?.[0];
  return wide === undefined ? undefined : describeFullWidth(wide);
}

const describeFullWidth = (wide: string): string =>
  `${wide} is a full-width character; type ${wide.normalize('NFKC')} instead`;

/** A full-width semicolon makes one command of two, so the error may be anywhere in it. */
export function withSemicolonHint(problem: Problem, { words, options }: Statement): Problem {
  const tokens = [...words, ...options.map(({ value }) => value)];
  const hasSemicolon = tokens.some(({ text, quoted }) => !quoted && text.includes('；'));
  return hasSemicolon ? problem.withHint(describeFullWidth('；'), 'before') : problem;
}
