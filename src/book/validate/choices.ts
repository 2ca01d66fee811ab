import type { Problem } from '../../core/problem.ts';
import { correctChoicesOf, describeRejection } from '../run/statements.ts';
import type { AnswerChoice, ExpectationResult } from '../types.ts';

/** Exactly one choice must be correct. If `strict`, it needs a rule or the others feedback. */
export function validateChoices(
  choices: readonly AnswerChoice[],
  results: readonly (readonly ExpectationResult[])[],
  strict: boolean,
): readonly (string | Problem)[] {
  const rejected = results.flat().find((result) => result.problem !== undefined);
  if (rejected !== undefined) return describeRejection(rejected.text, rejected.problem);
  const correct = correctChoicesOf(results);
  const needsFeedback = strict && !correct.some((i) => choices[i]?.rule !== undefined);
  const withoutFeedback = choices.filter((choice, i) => needsFeedback && !correct.includes(i) && choice.feedback === undefined);
  const errors = withoutFeedback.map(({ text }) => `the wrong choice "${text}" has no feedback`);
  if (correct.length === 1) return errors;
  const actual = correct.length === 0 ? `none is right (${results[0]?.[0]?.actual ?? 'no result'})` : `${correct.length} are right`;
  return [`exactly one choice must be right, but ${actual}`, ...errors];
}
