import { runToCompletion } from '../../../core/run-to-completion.ts';
import { lastKeyOf } from '../../../history/operation.ts';
import { formatValue } from '../../../lang/format.ts';
import { hasExpectation } from '../../command-lines.ts';
import { parseGeneratedCommand } from '../../parse/fields.ts';
import type { CommandLine, SessionFactory } from '../../types.ts';
import { codeSpansOf } from '../hints.ts';
import type { ExerciseRun } from './exercise-run.ts';
import { fingerprintNearMiss } from './near-miss.ts';
import type { CommandExercise, NearMiss } from './types.ts';
import { runFromSetup } from './validate.ts';

// Advice for an exercise's author. A near miss is a foreseen mistake: its `commands`, and the `feedback` to show. By
// default it matches an attempt that leaves the same state; `when:` and `open:` replace that rule (see near-miss.ts).

/** Finds the places where the checklist or a near miss can tell the reader something untrue, or nothing. */
export function findFeedbackFlaws(exercise: CommandExercise, open: SessionFactory): readonly string[] {
  // An expectation of the test (`again`) gets a box of its own only from a trailing comment, its `remark`.
  const unlabelled = exercise.again.filter((line) => line.remark === undefined && hasExpectation([line]));
  return [
    ...unlabelled.map(
      ({ source }) => `"${source}" has no box of its own: add a comment, which several lines may share`,
    ),
    ...exercise.near.flatMap((near, i) =>
      findNearMissFlaws(exercise, near, open).map((flaw) => `near miss ${i + 1} ${flaw}`),
    ),
  ];
}

/** A reader types one command at a time, and the exercise is graded after each. */
const typedSingly = (lines: readonly CommandLine[]): readonly CommandLine[] =>
  lines.flatMap((line) =>
    line.statements.map((statement) => ({ ...line, source: statement.text, statements: [statement] })),
  );

function findNearMissFlaws(exercise: CommandExercise, near: NearMiss, open: SessionFactory): readonly string[] {
  const commands = typedSingly(near.commands);
  const { verdict, run } = runFromSetup(exercise, commands, open);
  if (verdict.solved) return ['reaches the goal if its commands are typed one at a time: tighten the goal'];

  const flaws: string[] = [];
  // A note on capitals may come before the author's feedback.
  if (run.state.feedback?.endsWith(near.feedback) !== true)
    flaws.push(
      'does not show its feedback if its commands are typed one at a time: add a command that is no plain read',
    );

  const twin = findTwin(exercise, near, open);
  if (twin >= 0)
    flaws.push(`differs from near miss ${twin + 1} only in client names, which a reader may leave out: add when:`);

  // Feedback that tells the reader to start over is untrue if one more command would reach the goal.
  const asksForReset = codeSpansOf(near.feedback).includes('reset');
  const nextCommands = asksForReset ? listNextCommands(exercise, run) : [];
  const rescue = nextCommands.find((next) => runFromSetup(exercise, [...commands, next], open).verdict.solved);
  if (rescue !== undefined)
    flaws.push(
      `asks for reset, but "${rescue.source}" then reaches the goal: tighten the goal, or reword the feedback`,
    );
  return flaws;
}

/** The index of an earlier near miss without `when:` that leaves the same state, or -1. */
function findTwin(exercise: CommandExercise, near: NearMiss, open: SessionFactory): number {
  const stateOf = (miss: NearMiss): string => runToCompletion(fingerprintNearMiss(exercise, miss, open)).state;
  const earlier = exercise.near.slice(0, exercise.near.indexOf(near));
  const isByState = ({ when, openBox }: NearMiss): boolean => when.length === 0 && openBox === undefined;
  return isByState(near) ? earlier.findIndex((other) => isByState(other) && stateOf(other) === stateOf(near)) : -1;
}

/** What a reader who ignores the advice to start over might type: a read, `heal` or the solution's last command. */
function listNextCommands({ solution }: CommandExercise, { session }: ExerciseRun): readonly CommandLine[] {
  const key = lastKeyOf(session.operations());
  const reads = key === undefined || !session.hasCommand('read') ? [] : [`read ${formatValue(key)}`];
  return [...[...reads, 'heal'].map(parseGeneratedCommand), ...typedSingly(solution).slice(-1)];
}
