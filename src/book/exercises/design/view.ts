import { fullStopAfter } from '../../../core/text.ts';
import type { Line } from '../../../view/block.ts';
import type { PuzzleResult } from '../puzzle/rules.ts';
import { matchesNearMiss, optionLabel } from '../puzzle/rules.ts';
import type { PuzzleState } from '../puzzle/state.ts';
import { isAnswerComplete } from '../puzzle/state.ts';
import { codeSpan, escapeMarkdown } from '../substitution.ts';
import type { ViewPart } from '../view.ts';
import { statusMark } from '../view.ts';
import type { DesignExercise, DesignQuestion } from './parse.ts';

// A design has settings, one of which is chosen in each step, and incidents that the choice must pass. The kind
// `design` may be retried, and lists the earlier attempts. A `design-question` allows one attempt, after which its
// state is `dismissed`. `picks` holds the ids of the options chosen so far, and `result` is set once they are graded.

/** The settings with the chosen options, then each incident with its result. */
export function viewDesign(
  { kind, incidents }: DesignExercise,
  state: PuzzleState,
  verdict: readonly ViewPart[],
): readonly ViewPart[] {
  const { choices, picks, result, attempts } = state;
  const isQuestion = kind === 'design-question';
  // After a wrong answer to an exercise, the next pick starts a new attempt.
  const nextStep = result?.correct === false ? 0 : picks.length;
  const isClosed = isQuestion && state.dismissed !== undefined;
  const activeStep = isClosed ? -1 : nextStep;
  const groups = (choices?.steps ?? []).map(({ name, options }, i) => ({
    label: name,
    options: options.map(({ id, text }) => ({
      text: optionLabel(text),
      enabled: i === activeStep,
      picked: picks[i] === id,
    })),
  }));
  const lines = incidents.map(
    ({ text }, i): Line => [statusMark(result?.results[i]?.held, isAnswerComplete(state)), text],
  );
  if (isQuestion) return [{ kind: 'checklist', lines }, { kind: 'choice-groups', groups }, ...verdict];
  const parts: readonly ViewPart[] = [{ kind: 'choice-groups', groups }, { kind: 'checklist', lines }, ...verdict];
  return attempts.length === 0
    ? parts
    : [...parts, { kind: 'attempts', table: attemptGrid(state), list: earlierAttempts(state) }];
}

/** Each setting with its options, as plain text. */
export const listOptions = ({ choose }: DesignExercise): readonly string[] =>
  choose.map(({ label, options }) => `${label}: ${options.map(optionLabel).join(' / ')}`);

const formatMarks = ({ results }: PuzzleResult): string => results.map(({ held }) => (held ? '✓' : '✗')).join('');

/** The last three wrong answers, each with one mark per incident. */
const earlierAttempts = ({ attempts }: PuzzleState): readonly string[] =>
  attempts.slice(-3).map(({ picks, result }) => `${optionLabel(picks.join(', '))} ${formatMarks(result)}`);

/** For a design with two settings, the results of all attempts as a table with headings. */
function attemptGrid({
  choices,
  attempts: before,
  picks,
  result,
}: PuzzleState): readonly (readonly string[])[] | undefined {
  const [down, across, third] = choices?.steps ?? [];
  if (down === undefined || across === undefined || third !== undefined) return undefined;
  const attempts = result === undefined ? before : [...before, { picks, result }];
  const cell = (row: string, column: string): string => {
    const attempt = attempts.findLast(({ picks: [a, b] }) => a === row && b === column);
    return attempt === undefined ? '·' : formatMarks(attempt.result);
  };
  return [
    [`${down.name} \\ ${across.name}`, ...across.options.map(({ text }) => optionLabel(text))],
    ...down.options.map(({ id, text }) => [optionLabel(text), ...across.options.map((other) => cell(id, other.id))]),
  ];
}

/** Says which requirement the answer misses and why, and what the solution costs. */
export function explainDesign(
  question: DesignQuestion,
  solution: readonly string[] | undefined,
  result: PuzzleResult | undefined,
): string {
  const cost = solution === undefined ? '' : describeCost(question, solution);
  if (result?.correct === true) return `✓ Correct. ${cost}`;
  const answer =
    solution === undefined ? '' : `Correct answer: ${codeSpan(formatAnswer(question, solution))}.  \n${cost}`;

  // The results are in the order of the incidents. There are none if the reader skipped the question.
  const firstFailed = result?.results.findIndex(({ held }) => !held) ?? -1;
  const missed = question.incidents[firstFailed];
  if (missed === undefined) return answer;
  return `✗ Not met: ${escapeMarkdown(missed.text)}${fullStopAfter(missed.text)} ${missed.feedback ?? ''}  \n${answer}`;
}

export const formatAnswer = ({ choose }: DesignQuestion, answer: readonly string[]): string =>
  answer.map((option, i) => `${choose[i]?.label}=${optionLabel(option)}`).join(', ');

/** Returns Markdown, which is empty if the author has named no cost of this answer. */
export function describeCost({ costs }: DesignQuestion, answer: readonly string[]): string {
  const matching = costs.filter((entry) => matchesNearMiss(entry, answer)).map(({ cost }) => cost);
  return matching.length === 0 ? '' : `**Cost:** ${matching.join(' ')}`;
}
