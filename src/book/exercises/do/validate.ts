import type { Problem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { formatStatement } from '../../../lang/format.ts';
import type { SessionApi } from '../../../session/types.ts';
import { statementsOf } from '../../command-lines.ts';
import { parseGeneratedCommand } from '../../parse/fields.ts';
import { RunCache } from '../../run/cache.ts';
import {
  describeRejection,
  findRejection,
  findRunProblems,
  firstRejection,
  runLines,
  statementProblems,
} from '../../run/statements.ts';
import type { CommandLine, SessionFactory, Task } from '../../types.ts';
import { ExerciseRun } from './exercise-run.ts';
import type { ExerciseVerdict } from './grade.ts';
import { isMet } from './test-run.ts';
import type { CommandExercise, NearMiss } from './types.ts';

// Checks a command exercise by playing it. The setup alone must not solve it, the solution and each alternative
// (`also`) must, and each near miss, which is a foreseen mistake, must fail and get its own feedback. `again` is the
// test that runs after an attempt. `strict` adds the editorial rules.

export function validateCommandExercise(
  exercise: CommandExercise,
  open: SessionFactory,
  strict: boolean,
): readonly (string | Problem)[] {
  const run = new ExerciseRun(exercise, open);
  runToCompletion(run.start());
  if (run.state.problem !== undefined) return describeRejection('its setup', run.state.problem);

  const start = runToCompletion(run.grade());
  const badGoal = start.goal.find(({ problem }) => problem !== undefined);
  if (badGoal !== undefined) return describeRejection(`the goal's ${badGoal.text}`, badGoal.problem);
  if (start.solved) return ['its setup already satisfies the goal'];

  const errors: (string | Problem)[] = [];
  if (strict && exercise.hints.length < 2)
    errors.push('it has fewer than two hints: give a gentle one, then one close to the answer');
  errors.push(...validateDemonstration(exercise, open));
  exercise.also.forEach((solution, i) => {
    errors.push(...validateSolution(exercise, solution, `alternative solution ${i + 1}`, open));
    if (strict && isSameScript(solution, exercise.solution))
      errors.push(`alternative solution ${i + 1} is the same as the solution`);
  });
  if (strict && exercise.also.length === 0)
    errors.push('it has no alternative solution (also:), so its goal may be too narrow');
  return [...errors, ...validateNearMisses(exercise, open, strict)];
}

/**
 * `export` and `present` run the whole solution and then its test. Grading overlooks some rejected
 * commands of the test, because they may not apply to every attempt, but here all must run.
 */
function validateDemonstration(exercise: CommandExercise, open: SessionFactory): readonly (string | Problem)[] {
  const { setup, solution, again: testCommands, goal } = exercise;
  const session = open({}).fork();
  const results = runToCompletion(runLines(session, [...setup, ...solution]));

  // If the solution itself is rejected, `validateSolution` says so.
  if (firstRejection(results) === undefined) {
    const testErrors = findRejection('the test of the solution', session.fork(), testCommands);
    if (testErrors.length > 0) return testErrors;
  }
  const solutionErrors = validateSolution(exercise, solution, 'the solution', open);
  if (solutionErrors.length > 0) return solutionErrors;

  return [...results.flatMap(statementProblems), ...findRunProblems(session, [...testCommands, ...goal])];
}

const setups = new RunCache<CommandExercise, SessionApi>();

function forkAfterSetup(exercise: CommandExercise, open: SessionFactory): SessionApi {
  function* runSetup(): Task<SessionApi> {
    const session = open({}).fork();
    yield* runLines(session, exercise.setup);
    return session;
  }
  return runToCompletion(setups.getOrRun(open, exercise, runSetup)).fork();
}

function validateSolution(
  exercise: CommandExercise,
  solution: readonly CommandLine[],
  name: string,
  open: SessionFactory,
): readonly (string | Problem)[] {
  // Grading stops at the goal, so the commands after it are tried separately.
  const rejected = findRejection(name, forkAfterSetup(exercise, open), solution);
  if (rejected.length > 0) return rejected;
  const { verdict } = runFromSetup(exercise, solution, open);
  if (verdict.solved) return [];
  const missing = verdict.goal
    .filter((condition) => !isMet(condition))
    .map(({ text, actual, obstacle }) => `${text} (${obstacle ?? actual ?? 'not met'})`);
  // If every condition is met, the limit on commands is what is left.
  if (missing.length === 0) return [`${name} takes more than ${exercise.most} commands`];
  return [`${name} does not reach the goal: ${missing.join(', ')}`];
}

/**
 * Each near miss must change the cluster, miss the goal and trigger its own feedback. If `strict`,
 * there must be at least two.
 */
function validateNearMisses(
  exercise: CommandExercise,
  open: SessionFactory,
  strict: boolean,
): readonly (string | Problem)[] {
  const errors: (string | Problem)[] = [];
  if (strict && exercise.near.length < 2) errors.push('it has fewer than two near misses');
  const indexByFeedback = new Map<string, number>();
  exercise.near.forEach((near, i) => {
    const name = `near miss ${i + 1}`;
    errors.push(...validateNearMiss(exercise, near, name, open));
    const duplicate = indexByFeedback.get(near.feedback);
    if (strict && duplicate !== undefined) errors.push(`${name} has the same feedback as near miss ${duplicate + 1}`);
    indexByFeedback.set(near.feedback, i);
    if (exercise.near.slice(0, i).some((other) => isSameScript(other.commands, near.commands)))
      errors.push(`${name} has the same commands as an earlier one`);
  });
  return errors;
}

function validateNearMiss(
  exercise: CommandExercise,
  near: NearMiss,
  name: string,
  open: SessionFactory,
): readonly (string | Problem)[] {
  const rejected = findRejection(name, forkAfterSetup(exercise, open), [...near.commands, ...near.when]);
  if (rejected.length > 0) return rejected;

  const { verdict, changed } = runFromSetup(exercise, near.commands, open);
  if (verdict.solved) return [`${name} reaches the goal`];
  if (!changed) return [`${name} changes nothing`];
  // `open: 2` makes a near miss cover every attempt that leaves the second box open, so its own commands must do that.
  if (near.openBox !== undefined && verdict.boxes[near.openBox - 1]?.isTicked !== false)
    return [`${name} does not leave a box ${near.openBox} open: count the boxes of the checklist from 1`];
  if (verdict.nearMiss === near) return validateDelayedNearMiss(exercise, near, name, open);
  return [
    verdict.nearMiss === undefined
      ? `${name} is not recognised`
      : `${name} triggers the feedback of another near miss: ${verdict.nearMiss.feedback}`,
  ];
}

/**
 * Checks that waiting ten seconds before the last command does not trigger the feedback for a
 * different mistake.
 */
function validateDelayedNearMiss(
  exercise: CommandExercise,
  near: NearMiss,
  name: string,
  open: SessionFactory,
): readonly (string | Problem)[] {
  const { verdict } = runFromSetup(
    exercise,
    [...near.commands.slice(0, -1), parseGeneratedCommand('wait 10s'), ...near.commands.slice(-1)],
    open,
  );
  if (verdict.nearMiss === undefined || verdict.nearMiss === near) return [];
  // Feedback on a whole box is meant to overlap with that on particular mistakes.
  if (near.openBox !== undefined || verdict.nearMiss.openBox !== undefined) return [];
  // A near miss that uses other clients is only a fallback, which is no reason to reject the exercise.
  if (verdict.hasOtherClients === true) return [];
  return [`${name}, ten seconds later, triggers the feedback of another near miss: ${verdict.nearMiss.feedback}`];
}

/** Runs lines as a reader would, grading after each until the exercise is solved. */
export function runFromSetup(
  exercise: CommandExercise,
  lines: readonly CommandLine[],
  open: SessionFactory,
): { readonly verdict: ExerciseVerdict; readonly changed: boolean; readonly run: ExerciseRun } {
  const run = new ExerciseRun(exercise, open);
  runToCompletion(run.start());
  const before = run.session.script();
  let verdict: ExerciseVerdict | undefined;
  for (const line of lines) {
    runToCompletion(runLines(run.session, [line]));
    verdict = runToCompletion(run.grade());
    if (verdict.solved) break;
  }
  return { verdict: verdict ?? runToCompletion(run.grade()), changed: run.session.script() !== before, run };
}

const canonicalize = (lines: readonly CommandLine[]): string => statementsOf(lines).map(formatStatement).join('\n');
const isSameScript = (a: readonly CommandLine[], b: readonly CommandLine[]): boolean =>
  canonicalize(a) === canonicalize(b);
