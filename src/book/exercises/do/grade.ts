import { isProblem } from '../../../core/problem.ts';
import { parseLine } from '../../../lang/parse.ts';
import type { Statement } from '../../../lang/statement.ts';
import type { SessionApi } from '../../../session/types.ts';
import { RunCache } from '../../run/cache.ts';
import { allExpectationsHold, checkExpectations, runLines } from '../../run/statements.ts';
import type { ExpectationResult, SessionFactory, Task } from '../../types.ts';
import { fingerprintNearMiss, fingerprintSession } from './near-miss.ts';
import type { CommandExercise, NearMiss } from './types.ts';

/** The result of checking the reader's cluster against an exercise's goal. */
export interface ExerciseVerdict {
  readonly solved: boolean;
  readonly goal: readonly ExpectationResult[];
  /** The anticipated mistake that the reader's attempt matched, if the goal was not reached. */
  readonly nearMiss?: NearMiss;
}

/**
 * Grades a session on forks, leaving it unchanged. Near misses are matched by resulting state
 * rather than typed commands, and before the `again:` commands run, so feedback never contradicts
 * the screen. Feedback was written for the checklist that the near miss's own commands produce, so
 * it is not given with any other.
 */
export function* gradeCommandExercise(exercise: CommandExercise, session: SessionApi, open: SessionFactory): Task<ExerciseVerdict> {
  const fork = session.fork();
  const goal = yield* checkGoal(exercise, fork);
  if (allExpectationsHold(goal)) return { solved: true, goal };
  const result = { solved: false, goal };
  const before = exercise.again.length === 0 ? fork : session.fork();
  const ticks = listTicks(exercise, goal);
  for (const nearMiss of exercise.near) {
    const matches =
      nearMiss.when.length > 0
        ? allExpectationsHold(yield* checkExpectations(before, nearMiss.when))
        : fingerprintSession(session, nearMiss) === (yield* fingerprintNearMiss(exercise, nearMiss, open));
    if (!matches) continue;
    const expected = yield* cachedTicks.getOrRun(open, nearMiss, () => ticksOfNearMiss(exercise, nearMiss, open));
    if (expected.every((tick, i) => tick === ticks[i])) return { ...result, nearMiss };
  }
  return result;
}

/** Runs the follow-up commands on `session`, and checks their expectations and the goal's. */
const checkGoal = ({ again, goal }: CommandExercise, session: SessionApi): Task<readonly ExpectationResult[]> =>
  checkExpectations(session, [...again, ...goal]);

/** For each line of the checklist, whether `goal` meets it. */
export const listTicks = (exercise: CommandExercise, goal: readonly ExpectationResult[]): readonly boolean[] =>
  listGoalItems(exercise).map(({ resultIndexes }) => resultIndexes.every((i) => goal[i]?.held === true));

const cachedTicks = new RunCache<NearMiss, readonly boolean[]>();

function* ticksOfNearMiss(exercise: CommandExercise, near: NearMiss, open: SessionFactory): Task<readonly boolean[]> {
  const session = open({});
  yield* runLines(session, [...exercise.setup, ...near.commands]);
  return listTicks(exercise, yield* checkGoal(exercise, session.fork()));
}

/**
 * One line of the goal checklist, with the indexes of its expectations in `ExerciseVerdict.goal`.
 */
export interface GoalItem {
  readonly label: string;
  readonly resultIndexes: readonly number[];
}

/**
 * Builds the checklist shown to the reader: every `goal:` line, plus the `again:` expectations that
 * have a trailing comment.
 */
export function listGoalItems({ again, goal }: CommandExercise): readonly GoalItem[] {
  let next = 0;
  return [...again, ...goal].flatMap((line): readonly GoalItem[] => {
    const expects = line.statements.filter(({ verb }) => verb === 'expect');
    const resultIndexes = expects.map(() => next++);
    if (expects.length === 0 || (line.remark === undefined && !goal.includes(line))) return [];
    if (line.remark !== undefined) return [{ label: line.remark, resultIndexes }];
    return expects.map(({ text }, i) => ({ label: text.replace(/^expect\s+/, ''), resultIndexes: resultIndexes.slice(i, i + 1) }));
  });
}

/** Parses a session's own script. The program generated it, so a syntax error is a bug. */
export function parseSessionScript(session: SessionApi): readonly Statement[] {
  return session
    .script()
    .split('\n')
    .flatMap((line) => {
      const parsed = parseLine(line);
      if (isProblem(parsed)) throw new Error(`invariant violated: a saved script can be read back: ${parsed.what}`);
      return parsed;
    });
}
