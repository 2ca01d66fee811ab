import type { Problem } from '../../core/problem.ts';
import { statementsOf } from '../command-lines.ts';
import { correctChoicesOf, describeRejection } from '../run/statements.ts';
import type { AnswerChoice, ExpectationResult } from '../types.ts';

/**
 * Exactly one choice must be correct. `results` has the outcome of each choice's expectations. If `strict`, a wrong
 * answer must also be explained: by a `rule` on the correct choice, or by `feedback` on each wrong one.
 */
export function validateChoices(
  choices: readonly AnswerChoice[],
  results: readonly (readonly ExpectationResult[])[],
  strict: boolean,
): readonly (string | Problem)[] {
  const rejected = results.flat().find((result) => result.problem !== undefined);
  if (rejected !== undefined) return describeRejection(rejected.text, rejected.problem);
  const correct = correctChoicesOf(results);
  const needsFeedback = strict && !correct.some((i) => choices[i]?.rule !== undefined);
  const withoutFeedback = choices.filter(
    (choice, i) => needsFeedback && !correct.includes(i) && choice.feedback === undefined,
  );
  const errors = withoutFeedback.map(({ text }) => `the wrong choice "${text}" has no feedback`);
  if (correct.length === 1) return errors;
  const actual =
    correct.length === 0 ? `all are wrong (${results[0]?.[0]?.actual ?? 'no result'})` : `${correct.length} are right`;
  const advice = correct.length === 0 ? adviseOnNone(choices) : undefined;
  return [`exactly one choice must be right, but ${actual}${advice === undefined ? '' : `; ${advice}`}`, ...errors];
}

/** Explains `value: none`, if a choice has it, to an author who may have meant an absent key. */
export function adviseOnNone(choices: readonly AnswerChoice[]): string | undefined {
  const values = statementsOf(choices.flatMap(({ expects }) => expects)).flatMap(({ words }) => words[0] ?? []);
  return values.some(({ text, quoted }) => quoted && text.toLowerCase() === 'none')
    ? '`value: none` means the text "none", so for an absent key write `{ text: no value, expect: expect none }`'
    : undefined;
}
