import { parseTitle } from '../../book/markdown/fragment.ts';
import { openSession } from '../../commands/index.ts';
import { isProblem } from '../../core/problem.ts';
import { parseBookCommand } from '../../lang/book-commands.ts';
import { answerPrediction, currentExercise, exerciseStateOf, exerciseViewOf, runAwaitingAnswer } from '../state/reader-state.ts';
import { visibleSnapshot } from '../state/selectors.ts';
import { type BookState, type ReducerResult, resetSandboxPanel, withoutEffects } from './book-state.ts';
import { openQuestionOf } from './disclosure.ts';
import { sendToExercise } from './exercises.ts';
import { awaitsFirstQuestion } from './practice.ts';

/** Answers the open prediction, or chooses an option of the current exercise. */
export function choose(state: BookState, index: number): ReducerResult {
  if (awaitsFirstQuestion(state)) return withoutEffects(state);
  const { reading, panel } = state;
  const run = runAwaitingAnswer(reading);
  if (run === undefined)
    return sendToExercise(state, { type: 'choose', index }) ?? withoutEffects({ ...state, notice: 'No question is open.' });
  const choices = run.prediction?.choices ?? [];
  return withoutEffects(
    choices[index] === undefined
      ? { ...state, notice: `Press a number from 1 to ${choices.length}.` }
      : { ...state, reading: answerPrediction(reading, run, index), panel: resetSandboxPanel(panel) },
  );
}

/**
 * True if a digit is now a choice, even one out of range. Many readers end it with Enter, so a front
 * end must send `skip-animation` for the Enter that directly follows, and never `advance`.
 */
export function takesChoice({ reading }: BookState): boolean {
  const part = currentExercise(reading);
  const update = part?.interaction.update(part.exercise, exerciseStateOf(reading, part), { type: 'choose', index: 0 });
  return update !== undefined || runAwaitingAnswer(reading) !== undefined;
}

const comparable = (text: string): string =>
  text
    .trim()
    .toLowerCase()
    .replace(/["`“”]|[.!]$/g, '')
    .replace(/\s+/g, ' ');

/** The index of the only choice that has the line as its text or number, unless the line is a command. */
export function choiceNamedBy(state: BookState, line: string): number | undefined {
  const { reading, link, presentation } = state;
  const part = openQuestionOf(state);
  if (part === undefined || link !== undefined || presentation !== undefined) return undefined;
  const choices =
    part.kind === 'run'
      ? part.prediction?.choices
      : exerciseViewOf(reading, part, 'keyboard').parts.find((shown) => shown.kind === 'choices')?.options;
  const typed = comparable(line).replace(/^(option|choice|answer|number) (?=\d$)/, '');
  const named = (choices ?? []).flatMap(({ text }, i) => ([comparable(parseTitle(text)), String(i + 1)].includes(typed) ? [i] : []));
  if (named.length !== 1 || parseBookCommand(line) !== undefined) return undefined;
  const system = visibleSnapshot(reading)?.overview.system;
  return isProblem(openSession(system === undefined ? {} : { system }).parse(line)) ? named[0] : undefined;
}
