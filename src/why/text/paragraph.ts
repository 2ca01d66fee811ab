import { capitalize, toPlainText } from '../../core/text.ts';
import type { Line } from '../../view/block.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import { line } from './format.ts';

/** Turns each clause into a sentence and joins them. */
export function formatParagraph(builder: ExplanationBuilder, clauses: readonly Line[]): Line {
  return line(...clauses.flatMap((clause, i) => [i === 0 ? '' : ' ', toSentence(builder, clause)]));
}

/**
 * Puts an introduction such as "later," before a clause, and lowercases the clause's opening
 * article.
 */
export function prefixClause(builder: ExplanationBuilder, introduction: string, [first = '', ...rest]: Line = []): Line {
  const start = typeof first === 'string' && !builder.isMachineName('A') ? first.replace(/^A /, 'a ') : first;
  return line(`${introduction} `, start, rest);
}

/**
 * Adds a full stop, and capitalizes the clause unless it begins with a name, a value or a command.
 */
function toSentence(builder: ExplanationBuilder, clause: Line): Line {
  const [first = '', ...rest] = clause;
  const end = /[.!?]$/.test(toPlainText(clause)) ? [] : ['.'];
  const word = /^[^\s,'’]*/.exec(toPlainText(clause))?.[0].replace(/:$/, '') ?? '';
  if (typeof first !== 'string' || builder.isMachineName(word) || builder.isUserText(word)) return [...clause, ...end];
  return [capitalize(first), ...rest, ...end];
}
