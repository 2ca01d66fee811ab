import type { ExerciseVerb } from '../../../lang/book-commands.ts';
import type { Line } from '../../../view/block.ts';
import { styled, textBlock, toPlainText } from '../../../view/block.ts';
import { statementsOf } from '../../command-lines.ts';
import type { Task } from '../../types.ts';
import type { ClusterReport, ExerciseCluster, Interaction } from '../interaction.ts';
import type { ExerciseView } from '../view.ts';
import { HELP_ACTIONS, statusMark, textParts } from '../view.ts';
import { respellClients } from './client-names.ts';
import type { ExerciseRunState } from './exercise-run.ts';
import { ExerciseRun } from './exercise-run.ts';
import { listGoalItems, listTicks } from './grade.ts';
import type { CommandExercise } from './types.ts';

export interface CommandExerciseState {
  /** Undefined until the setup has run. */
  readonly run?: ExerciseRunState;
  /** True once solved, skipped or postponed. */
  readonly finished: boolean;
}

const INITIAL_STATE: CommandExerciseState = { finished: false };

const ALREADY_RUN = '✓ You have already run the commands in this hint. If their order or timing was wrong, type `reset`.';
const RESET_FIRST: Line = ['Type ', styled('reset', 'command'), ' first, because this solution starts from the setup:'];
const STARTS_OVER = 'This exercise has changed since you typed these commands, so it starts over.';

export const commandInteraction: Interaction<CommandExercise, CommandExerciseState> = {
  initial: INITIAL_STATE,
  instructions: () => ({
    keys: [styled('type a command · hint · solution · reset · Enter to skip', 'dim')],
    reminder: 'Type a command or hint, or press Enter again to do this later.',
    presenterKeys: [
      ['type', 'commands'],
      ['→', 'solution'],
    ],
  }),
  takesText: () => false,
  cluster: {
    open: (exercise, open, saved, keepsSetup) =>
      clusterOf(new ExerciseRun(exercise, open, { ...saved, state: 'open' }, keepsSetup), saved.state === 'solved'),
    goal: ({ again, goal }) => [...again, ...goal],
    demonstration({ solution, again }) {
      const heading = again.slice(0, 1).map(({ line, column }) => ({ source: '# Testing the solution', statements: [], line, column }));
      return { title: 'One solution', lines: [...solution, ...heading, ...again] };
    },
    // With the verbs of the mistakes among them, the list does not outline a solution.
    usefulVerbs: ({ solution, also, near }) =>
      [solution, ...also, ...near.map(({ commands }) => commands)].flatMap(statementsOf).map(({ verb }) => verb),
  },
  load: () => undefined,
  update: (_, state, { type }) => (type === 'pass' && state.run !== undefined ? { state: { ...state, finished: true } } : undefined),
  isFinished: ({ finished }) => finished,
  view: viewCommandExercise,
  reservedLines: ({ lesson = '' }, _, measure) => measure.text(lesson) + 1,
  // The reader saves and replays the typed commands, from which the state follows.
  save: () => ({}),
  restore: () => INITIAL_STATE,
  present: (state) => state,
};

type Report = ClusterReport<CommandExerciseState>;

function clusterOf(run: ExerciseRun, wasSolved: boolean): ExerciseCluster<CommandExerciseState> {
  const report = (): Report => ({
    state: { run: run.state, finished: run.state.status !== 'open' },
    record: run.progress,
    feedback: run.state.feedback,
  });

  function* start(): Task<Report> {
    yield* run.start();
    yield* run.grade();
    return report();
  }

  function* grade(replayed: boolean): Task<Report> {
    const before = run.state;
    const { solved } = yield* run.grade(replayed);
    const { feedback, commandCount, status } = run.state;
    // Give no feedback for commands that only inspect the cluster.
    const hasChanged = commandCount !== before.commandCount || feedback !== before.feedback;
    const hasFeedback = feedback !== undefined && status !== 'solved' && hasChanged;
    return {
      ...report(),
      ...(hasFeedback ? { output: { blocks: [], remark: feedback, isFeedback: true } } : {}),
      test: solved && before.status !== 'solved' ? run.exercise.again : undefined,
    };
  }

  function* handle(command: ExerciseVerb): Task<Report> {
    switch (command) {
      case 'reset':
        run.reset();
        return yield* start();
      case 'skip':
        run.skip();
        return report();
      case 'hint': {
        const hint = run.hint() ?? 'That was the last hint. `solution` shows one way.';
        const remark = run.hasFollowed(hint) ? `${hint}\n\n${ALREADY_RUN}` : hint;
        return { ...report(), output: { command, blocks: [], remark } };
      }
      case 'solution': {
        const lines = run.solution();
        const isChanged = run.state.commandCount > 0 || run.state.feedback !== undefined;
        return { ...report(), output: { command, blocks: [...(isChanged ? [textBlock(RESET_FIRST)] : []), { kind: 'verbatim', lines }] } };
      }
    }
  }

  return {
    get session() {
      return run.session;
    },
    get insteadOfRemedies() {
      const { status, sawSolution } = run.state;
      if (status !== 'open' || sawSolution) return undefined;
      const help = run.exercise.hints.length > 0 ? 'hint' : 'solution';
      return [styled('Remedies are hidden during an exercise. For help, type ', 'dim'), styled(help, 'command'), styled('.', 'dim')];
    },
    respell: (line) => respellClients(run.exercise, line),
    start,
    *rejectSavedLines(lines) {
      // Lines that left the exercise unsolved can solve it now only if it has been redesigned.
      if (wasSolved || !(yield* run.isSolvedBy(lines))) return undefined;
      return { blocks: [{ kind: 'verbatim', lines }], remark: STARTS_OVER };
    },
    grade,
    handle,
  };
}

export const describeLimit = ({ most }: CommandExercise): string | undefined =>
  most === undefined ? undefined : `at most ${most} commands`;

function viewCommandExercise(exercise: CommandExercise, { run }: CommandExerciseState): ExerciseView {
  const isSolved = run?.status === 'solved';
  const ticks = listTicks(exercise, run?.goal ?? []);
  const goals = listGoalItems(exercise).map(({ label }) => label);
  const lines = goals.map((label, i): Line => [statusMark(isSolved || ticks[i] ? true : undefined), label]);
  const result = isSolved ? ['Exercise solved.'] : lines.map(toPlainText);
  return {
    title: exercise.title,
    question: exercise.question,
    parts: [
      { kind: 'checklist', lines },
      { kind: 'commands', limit: describeLimit(exercise), isSolved, unmetGoals: goals.filter((_, i) => !ticks[i]) },
      ...textParts(isSolved || run?.status === 'skipped' ? exercise.lesson : undefined),
    ],
    problem: run?.problem,
    actions: run === undefined ? [] : [{ label: 'Start over', input: 'reset' }, ...HELP_ACTIONS],
    announcement: run === undefined || run.commandCount === 0 ? [] : result,
  };
}
