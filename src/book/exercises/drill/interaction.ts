import { fullStopAfter } from '../../../core/text.ts';
import { styled } from '../../../view/block.ts';
import { recordFirstAnswer } from '../../progress.ts';
import type { ExerciseUpdate, Instructions, Interaction } from '../interaction.ts';
import { escapeMarkdown } from '../substitution.ts';
import type { ExerciseInput, ExerciseView, PartOf, ViewPart } from '../view.ts';
import { textParts } from '../view.ts';
import type { DrillQuestion } from './drill.ts';
import { isCorrect } from './drill.ts';
import type { DrillExercise } from './parse.ts';
import { questionOf } from './parse.ts';

// A drill asks one question, which is answered by picking one of `form.choices` or, if there are none, by typing. Only
// the first answer is scored. A wrong typed answer gets a second try, so the state goes one of two ways:
//
//   open → `answer`
//   open → `firstTry` → `firstTry` and `answer`
//
// Passing sets `revealed` in place of `answer`. The bookmark holds the input, and the record holds the scored answer.

export interface DrillState {
  /** The reader's answer, in its standard spelling. */
  readonly answer?: string | undefined;
  /** A typed answer that was wrong. It has been scored, and the reader may try once more. */
  readonly firstTry?: string | undefined;
  /** True if the solution is shown although the reader may not have answered. */
  readonly revealed: boolean;
  /** True if the last text that the reader typed was not in the expected form. */
  readonly wasUnreadable?: boolean;
  /** The number of hints shown. */
  readonly hints?: number;
}

const isFinished = ({ answer, revealed }: DrillState): boolean => answer !== undefined || revealed;

export const drillInteraction: Interaction<DrillExercise, DrillState> = {
  initial: { revealed: false },
  instructions: (exercise) => instructionsFor(questionOf(exercise)),
  takesText: (exercise, state) => questionOf(exercise).form.choices === undefined && !isFinished(state),
  load: () => undefined,
  update: (exercise, state, input) => (isFinished(state) ? undefined : updateDrill(exercise, state, input)),
  isFinished,
  view: viewDrill,
  // The length of the explanation could reveal the answer, so the space kept free is fixed.
  reservedLines: (_, state) => (isFinished(state) ? 0 : FEEDBACK_LINES),
  // The first pick is the answer, which is empty during a second try. The first try follows it.
  save({ answer, firstTry, revealed }) {
    if (firstTry !== undefined && !revealed) return { picks: [answer ?? '', firstTry] };
    return answer === undefined ? { picks: [], skipped: revealed } : { picks: [answer] };
  },
  restore(saved, isDone) {
    // Without `saved`, the reader has moved past the drill. `isDone` is true once the first try has been scored, so it
    // must not reveal the solution during a second try.
    const [answer, firstTry] = saved?.picks ?? [];
    return {
      answer: answer === '' ? undefined : answer,
      firstTry,
      revealed: firstTry === undefined && (saved === undefined || saved.skipped === true || isDone),
    };
  },
  recall(state, { answer }) {
    // A drill that the reader has moved past is restored without its answer, which the record still has.
    const lacksAnswer = state.revealed && state.answer === undefined && state.firstTry === undefined;
    return lacksAnswer ? { ...state, answer: answer?.text } : state;
  },
  present: (state, revealed) => ({ ...state, revealed }),
};

const FEEDBACK_LINES = 7;

function instructionsFor({ form: { choices, description } }: DrillQuestion): Instructions {
  if (choices === undefined) {
    return {
      keys: [styled(`type ${description}, then Enter`, 'dim')],
      reminder: (key) => `Type your answer, or press ${key} again to see the solution.`,
      presenterKeys: [['→', 'reveals']],
    };
  }
  return {
    keys: [styled(`1-${choices.length}`, 'strong'), ' your answer, then Enter'],
    reminder: (key) => `Type a number from 1 to ${choices.length}, or press ${key} again to see the solution.`,
    presenterKeys: [
      [`1-${choices.length}`, 'choose'],
      ['→', 'reveals'],
    ],
  };
}

function updateDrill(
  exercise: DrillExercise,
  state: DrillState,
  input: ExerciseInput,
): ExerciseUpdate<DrillState> | undefined {
  const question = questionOf(exercise);
  const { form } = question;
  const { hints = 0, firstTry } = state;
  if (input.type === 'hint' && exercise.hints.length > 0) {
    if (hints >= exercise.hints.length) return { notice: 'That was the last hint.' };
    return { state: { ...state, hints: hints + 1, wasUnreadable: false } };
  }

  if (input.type === 'pass') return { state: { firstTry, revealed: true } };
  if (input.type !== 'answer' && input.type !== 'choose') return undefined;

  const answer = input.type === 'answer' ? form.read(input.text) : form.choices?.[input.index];
  if (answer === undefined)
    return form.choices === undefined
      ? { state: { ...state, wasUnreadable: true } }
      : { notice: `Type ${form.description}.` };

  // A second try is not recorded.
  if (firstTry !== undefined) return { state: { answer, firstTry, revealed: false } };

  const isRight = isCorrect(question, answer);
  // Among a few choices, a second try would be little more than elimination.
  const mayRetry = !isRight && form.choices === undefined;
  return {
    state: mayRetry ? { firstTry: answer, revealed: false, hints } : { answer, revealed: false },
    record: { ...recordFirstAnswer(answer, isRight), hints },
  };
}

function viewDrill(exercise: DrillExercise, state: DrillState): ExerciseView {
  const question = questionOf(exercise);
  const { prompt, figure, form, change } = question;
  // A contrast, which follows a miss in practice, opens with how it differs from the missed question.
  const lead = change === undefined ? exercise.question : `**One change:** ${change}.`;
  const view = { title: exercise.title, question: `${lead}\n\n${prompt}`.trim(), actions: [] };
  const figures: readonly ViewPart[] = figure === undefined ? [] : [{ kind: 'figure', block: figure }];

  if (isFinished(state)) {
    // A saved answer may belong to a question that the author has since replaced, so it is read again.
    const given = form.read(state.answer ?? state.firstTry ?? '');
    const feedback = feedbackOn(question, given, state.firstTry !== undefined);
    return { ...view, parts: [...figures, feedback, ...textParts(exercise.lesson)], announcement: [feedback.markdown] };
  }

  const reply =
    state.wasUnreadable === true
      ? `That was not counted. Answer with ${form.description}. You can also type \`hint\`, \`skip\` or \`quit\` at the prompt.`
      : undefined;
  const input: ViewPart =
    form.choices === undefined
      ? { kind: 'short-answer', form: form.description, reply }
      : { kind: 'choices', label: 'Answers', options: form.choices.map((text) => ({ text, enabled: true })) };
  const hints = exercise.hints.slice(0, state.hints ?? 0).map((hint) => `*Hint:* ${hint}`);
  const firstTry = form.read(state.firstTry ?? '');
  const retry = firstTry === undefined ? [] : [inviteSecondTry(question, firstTry)];
  return {
    ...view,
    parts: [...figures, ...hints.flatMap(textParts), ...retry, input],
    actions: hints.length < exercise.hints.length ? [{ label: 'Hint', input: 'hint' }] : [],
    announcement: [
      ...retry.map(({ markdown }) => markdown),
      ...hints.slice(-1),
      ...(reply === undefined ? [] : [reply]),
    ],
  };
}

function inviteSecondTry({ findMistake }: DrillQuestion, given: string): PartOf<'feedback'> {
  const mistake = findMistake?.(given) ?? 'That is not right.';
  return {
    kind: 'feedback',
    correct: false,
    markdown: `✗ Your answer: ${given}${fullStopAfter(given)} ${mistake}  \nTry once more. Only the first try is scored.`,
  };
}

/** `given` is undefined if the question was passed. */
function feedbackOn(question: DrillQuestion, given: string | undefined, isSecondTry: boolean): PartOf<'feedback'> {
  const { answer, explanation, findMistake } = question;
  const explain = (verdict: string): string => `${verdict}  \n${explanation}`.trim();
  if (given === undefined)
    return { kind: 'feedback', markdown: explain(`Answer: **${escapeMarkdown(answer)}**${fullStopAfter(answer)}`) };
  const praise = isSecondTry ? '✓ Correct on the second try' : '✓ Correct';
  if (isCorrect(question, given))
    return {
      kind: 'feedback',
      correct: true,
      markdown: explain(`${praise}: **${escapeMarkdown(given)}**${fullStopAfter(given)}`),
    };
  const correction = findMistake?.(given) ?? `Correct answer: **${escapeMarkdown(answer)}**${fullStopAfter(answer)}`;
  return {
    kind: 'feedback',
    correct: false,
    markdown: explain(`✗ Your answer: ${escapeMarkdown(given)}${fullStopAfter(given)} ${correction}`),
  };
}
