import type { Line } from '../../../view/block.ts';
import type { PuzzleResult } from '../puzzle/rules.ts';
import { optionLabel } from '../puzzle/rules.ts';
import type { PuzzleState } from '../puzzle/state.ts';
import { isAnswerComplete } from '../puzzle/state.ts';
import type { ViewPart } from '../view.ts';
import { statusMark } from '../view.ts';
import type { DesignExercise } from './parse.ts';

/** The settings with the chosen options, then each incident with its result. */
export function viewDesign({ incidents }: DesignExercise, state: PuzzleState, verdict: readonly ViewPart[]): readonly ViewPart[] {
  const { choices, picks, result, attempts } = state;
  // After a wrong answer, the next pick starts a new attempt.
  const activeStep = result?.correct === false ? 0 : picks.length;
  const groups = (choices?.steps ?? []).map(({ name, options }, i) => ({
    label: name,
    options: options.map(({ id, text }) => ({ text: optionLabel(text), enabled: i === activeStep, picked: picks[i] === id })),
  }));
  const lines = incidents.map(({ text }, i): Line => [statusMark(result?.results[i]?.held, isAnswerComplete(state)), text]);
  const parts: readonly ViewPart[] = [{ kind: 'choice-groups', groups }, { kind: 'checklist', lines }, ...verdict];
  return attempts.length === 0 ? parts : [...parts, { kind: 'attempts', table: attemptGrid(state), list: earlierAttempts(state) }];
}

const formatMarks = ({ results }: PuzzleResult): string => results.map(({ held }) => (held ? '✓' : '✗')).join('');

/** The last three wrong answers, each with one mark per incident. */
const earlierAttempts = ({ attempts }: PuzzleState): readonly string[] =>
  attempts.slice(-3).map(({ picks, result }) => `${optionLabel(picks.join(', '))} ${formatMarks(result)}`);

/** For a design with two settings, the results of all attempts as a table with headings. */
function attemptGrid({ choices, attempts: before, picks, result }: PuzzleState): readonly (readonly string[])[] | undefined {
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
