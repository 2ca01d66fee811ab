import { isProblem } from '../../../core/problem.ts';
import { fullStopAfter } from '../../../core/text.ts';
import { styled } from '../../../view/block.ts';
import { EMPTY_EXERCISE_PROGRESS } from '../../progress.ts';
import type { SessionFactory, Task } from '../../types.ts';
import { codeSpansOf } from '../hints.ts';
import type { ExerciseUpdate, Interaction, Simulation } from '../interaction.ts';
import type { ExerciseInput, ExerciseView, InputDevice, ViewAction, ViewPart } from '../view.ts';
import { HELP_ACTIONS, textParts } from '../view.ts';
import type { Puzzle, PuzzleResult, PuzzleRules } from './rules.ts';
import type { GradedAnswer, PuzzleState } from './state.ts';
import {
  INITIAL_PUZZLE_STATE,
  isAnswerComplete,
  isPuzzleFinished,
  pickOption,
  presentPuzzle,
  startNewAttempt,
  undoPick,
  withPuzzleChoices,
} from './state.ts';

/** The parts of a puzzle's view. `verdict` holds the feedback and the lesson, once they are due. */
type PuzzleLayout<P> = (puzzle: P, state: PuzzleState, verdict: readonly ViewPart[]) => readonly ViewPart[];

/** The length of an explanation could reveal the answer, so the space kept free is fixed. */
const EXPLANATION_LINES = 6;

type Update = ExerciseUpdate<PuzzleState>;

/** The state machine that all puzzles share: pick an option per step, then grade and retry. */
export function puzzleInteraction<P extends Puzzle>(
  rules: PuzzleRules<P>,
  layOut: PuzzleLayout<P>,
): Interaction<P, PuzzleState> {
  const isQuestion = rules.explain !== undefined;
  return {
    initial: INITIAL_PUZZLE_STATE,
    instructions: () => ({
      keys: [styled('numbers, then Enter · hint · solution · skip', 'dim')],
      reminder: (key) =>
        `Type the numbers of your choices, or press ${key} again to ${isQuestion ? 'see the solution' : 'do this later'}.`,
      presenterKeys: [
        ['1-9', 'choose'],
        ['→', 'reveals'],
      ],
    }),
    takesText: () => false,
    load: (puzzle, state) => loadPuzzle(rules, puzzle, state),
    update: (puzzle, state, input) => (isPuzzleFinished(state) ? undefined : updatePuzzle(rules, puzzle, state, input)),
    isFinished: isPuzzleFinished,
    view: (puzzle, state, device) => viewPuzzle(rules, layOut, puzzle, state, device),
    reservedLines({ near, lesson }, state, measure) {
      if (isPuzzleFinished(state)) return 0;
      if (isQuestion) return EXPLANATION_LINES;
      const feedback = near.map(({ feedback }) => measure.text(feedback));
      return Math.max(1, ...feedback, lesson === undefined ? 0 : measure.text(lesson) + 2) + 2;
    },
    save: ({ dismissed, picks, result }) =>
      dismissed === undefined || (isQuestion && result !== undefined)
        ? { picks }
        : { skipped: dismissed === 'skipped' },
    restore(saved, isDone) {
      const picks = saved?.picks ?? [];
      if (picks.length > 0) return { ...INITIAL_PUZZLE_STATE, picks };
      if (isDone || saved?.skipped === true) return { ...INITIAL_PUZZLE_STATE, dismissed: 'skipped' };
      return saved === undefined ? { ...INITIAL_PUZZLE_STATE, dismissed: 'later' } : INITIAL_PUZZLE_STATE;
    },
    recall: (state, record) => ({ ...state, wasSolved: record.state === 'solved' }),
    present: presentPuzzle,
  };
}

function loadPuzzle<P extends Puzzle>(
  rules: PuzzleRules<P>,
  puzzle: P,
  before: PuzzleState,
): Simulation<PuzzleState> | undefined {
  const needsSolution = before.showsSolution === true && before.solution === undefined;
  if (before.choices !== undefined && !needsSolution) return undefined;
  return function* (open) {
    const choices = before.choices ?? (yield* rules.listChoices(puzzle, open));
    const solution = needsSolution ? yield* findSolution(rules, puzzle, open) : undefined;
    return {
      applyTo(current) {
        const state = withPuzzleChoices({ ...current, solution: solution ?? current.solution }, choices);
        if (state.showsSolution === true) return { state: presentPuzzle(state, true) };
        if (state.picks !== current.picks) return startOver({ ...state, picks: current.picks });
        // Picks restored from a bookmark may form a complete answer, which is graded again.
        const needsGrading = state.picks.length > 0 && state.result === undefined;
        const grading = needsGrading ? gradeIfComplete(rules, puzzle, state, state.wasSolved !== true) : undefined;
        return { state, simulation: grading ?? (rules.explain && solveAhead(rules, puzzle)) };
      },
    };
  };
}

/** A question's solution is found while the reader thinks, because passing it simulates nothing. */
const solveAhead = <P extends Puzzle>(rules: PuzzleRules<P>, puzzle: P): Simulation<PuzzleState> =>
  function* (open) {
    const solution = yield* findSolution(rules, puzzle, open);
    return { applyTo: (current) => ({ state: { ...current, solution } }) };
  };

/** Shows and drops picks that were saved for an earlier version of the puzzle. */
const startOver = (state: PuzzleState): Update => ({
  state: { ...state, picks: [] },
  output: {
    blocks: [{ kind: 'verbatim', lines: [state.picks.join(', ')] }],
    remark: 'This exercise has changed since you made these choices, so it starts over.',
  },
});

/** True if the hint names options, and one of the reader's answers has had them all. */
function hasTried({ choices, attempts, picks, result }: PuzzleState, hint: string): boolean {
  const named = codeSpansOf(hint).filter((span) =>
    choices?.steps.some(({ options }) => options.some(({ id }) => id === span)),
  );
  const answers = [...attempts.map((attempt) => attempt.picks), ...(result === undefined ? [] : [picks])];
  return named.length > 0 && answers.some((answer) => named.every((id) => answer.includes(id)));
}

function updatePuzzle<P extends Puzzle>(
  rules: PuzzleRules<P>,
  puzzle: P,
  state: PuzzleState,
  input: ExerciseInput,
): Update | undefined {
  if (rules.explain !== undefined && ['pass', 'skip', 'solution'].includes(input.type))
    return { state: { ...state, dismissed: 'skipped' } };
  switch (input.type) {
    case 'choose': {
      const next = pickOption(state, input.index, rules.picksEachOnce);
      return next === undefined
        ? { notice: 'That number cannot be chosen now.' }
        : { state: next, simulation: gradeIfComplete(rules, puzzle, next) };
    }
    case 'name':
      return pickByName(rules, puzzle, state, input.text);
    case 'undo': {
      const next = undoPick(state);
      return next && { state: next };
    }
    case 'hint': {
      const hint = puzzle.hints[state.hints] ?? 'There are no more hints. `solution` shows one answer.';
      const remark = hasTried(state, hint) ? `${hint}\n\n✓ You have already tried what this hint names.` : hint;
      return { state: { ...state, hints: state.hints + 1 }, output: { command: 'hint', blocks: [], remark } };
    }
    case 'solution':
      return {
        *simulation(open) {
          const solution = yield* findSolution(rules, puzzle, open);
          return { applyTo: (current) => (solution === undefined ? {} : withGradedAnswer(current, solution, true)) };
        },
      };
    case 'skip':
      return { state: { ...state, dismissed: 'skipped' }, record: { ...EMPTY_EXERCISE_PROGRESS, state: 'skipped' } };
    case 'pass':
      return { state: { ...state, dismissed: 'later' } };
    case 'reset':
      return { state: startNewAttempt(state) };
    case 'answer':
      return undefined;
  }
}

function pickByName<P extends Puzzle>(
  rules: PuzzleRules<P>,
  puzzle: P,
  state: PuzzleState,
  text: string,
): Update | undefined {
  const picks = rules.readNames?.(puzzle, text, state.result === undefined ? state.picks : []);
  if (picks === undefined) return undefined;
  if (isProblem(picks)) return { notice: picks.toString() };
  const applyTo = (current: PuzzleState): Update => {
    const next = { ...startNewAttempt(current), picks };
    return { state: next, simulation: gradeIfComplete(rules, puzzle, next) };
  };
  if (state.choices !== undefined) return applyTo(state);
  // Picks that precede the options would be taken for a bookmark's, so they queue behind the loading.
  return {
    *simulation() {
      yield undefined;
      return { applyTo };
    },
  };
}

/** Picks that `wereUnsolved` when saved can be correct now only if the puzzle has been redesigned. */
function gradeIfComplete<P extends Puzzle>(
  rules: PuzzleRules<P>,
  puzzle: P,
  state: PuzzleState,
  wereUnsolved: boolean = false,
): Simulation<PuzzleState> | undefined {
  if (!isAnswerComplete(state)) return undefined;
  const { picks } = state;
  return function* (open) {
    const result = yield* rules.grade(puzzle, picks, open);
    const solution = rules.explain && (yield* findSolution(rules, puzzle, open));
    return {
      applyTo(current) {
        // The result is stale if the picks have changed meanwhile.
        if (current.picks !== picks) return {};
        if (wereUnsolved && result.correct) return startOver(current);
        if (rules.explain === undefined) return withGradedAnswer(current, { picks, result }, false);
        return withGradedAnswer({ ...current, solution, dismissed: 'skipped' }, { picks, result }, false, 'missed');
      },
    };
  };
}

function* findSolution<P extends Puzzle>(
  rules: PuzzleRules<P>,
  puzzle: P,
  open: SessionFactory,
): Task<GradedAnswer | undefined> {
  const picks = yield* rules.solve(puzzle, open);
  return picks && { picks, result: yield* rules.grade(puzzle, picks, open) };
}

const withGradedAnswer = (
  state: PuzzleState,
  answer: GradedAnswer,
  sawSolution: boolean,
  ifWrong: 'open' | 'missed' = 'open',
): Update => ({
  state: { ...state, ...answer },
  record: {
    state: answer.result.correct ? 'solved' : ifWrong,
    attempts: state.attempts.length + 1,
    hints: state.hints,
    sawSolution,
  },
});

function viewPuzzle<P extends Puzzle>(
  rules: PuzzleRules<P>,
  layOut: PuzzleLayout<P>,
  puzzle: P,
  state: PuzzleState,
  device: InputDevice,
): ExerciseView {
  const { choices, result, dismissed } = state;
  const lesson = dismissed === 'skipped' || result?.correct === true ? puzzle.lesson : undefined;
  const keys =
    state.picks.length > 1 ? 'Backspace undoes one choice, and a number starts over.' : 'Type a number to try again.';
  const buttons = dismissed === undefined ? 'Start over to try again.' : '';
  const retry = device === 'keyboard' ? keys : buttons;
  const explanation =
    dismissed && rules.explain?.(puzzle, result?.correct === true ? state.picks : state.solution?.picks, result);
  const markdown = explanation ?? (result && formatFeedback(result, retry));
  const feedback: readonly ViewPart[] = markdown
    ? [{ kind: 'feedback', markdown, ...(result && { correct: result.correct }) }]
    : [];
  const restart: readonly ViewAction[] = result?.correct === false ? [{ label: 'Start over', input: 'reset' }] : [];
  return {
    title: puzzle.title,
    question: puzzle.question,
    parts: layOut(puzzle, state, [...feedback, ...textParts(lesson)]),
    problem: choices?.problem,
    actions: [
      { label: 'Undo choice', input: 'undo', disabled: undoPick(state) === undefined },
      ...restart,
      ...HELP_ACTIONS,
    ],
    announcement: [explanation ?? (result === undefined ? (lesson ?? '') : formatFeedback(result, ''))],
  };
}

function formatFeedback({ correct, nearMiss, results }: PuzzleResult, retry: string): string {
  if (correct) return '✓ Correct.';
  const failed = results.find(({ held }) => !held);
  const unmet = `${failed?.text ?? ''}${failed?.actual === undefined ? '' : ` (${failed.actual})`}`;
  const reason = nearMiss?.feedback ?? `Not met: ${unmet}${fullStopAfter(unmet)}`;
  return `✗ ${reason} ${retry}`;
}
