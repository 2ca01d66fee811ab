import { isProblem } from '../../../core/problem.ts';
import { formatStatement } from '../../../lang/format.ts';
import { statementsOf } from '../../command-lines.ts';
import { parseFragment } from '../../markdown/fragment.ts';
import { descendantsOf } from '../../markdown/model.ts';
import { parseCommandLine, parseGeneratedCommand } from '../../parse/fields.ts';
import type { CommandLine, SessionFactory } from '../../types.ts';
import type { CommandExercise } from './types.ts';
import { runFromSetup } from './validate.ts';

const WAITS: readonly CommandLine[] = ['wait 1s', 'wait 1m', 'wait 10m'].map(parseGeneratedCommand);
const PAUSE = parseGeneratedCommand('wait 30s');
const SETTLE = parseGeneratedCommand('settle');
const HEAL = parseGeneratedCommand('heal');

/** Finds ways to pass an exercise without thinking: from its task, by waiting, or by retrying. */
export function findShortcuts(exercise: CommandExercise, open: SessionFactory): readonly string[] {
  const passes = (lines: readonly CommandLine[]): boolean => runFromSetup(exercise, lines, open).verdict.solved;
  // Validation reports this, and every attempt would pass.
  if (passes([])) return [];

  const idle = [WAITS, [SETTLE], [HEAL, ...WAITS, SETTLE]].find(passes);

  // The reader may copy the question's commands, with or without pauses. If idling passes, such a run proves nothing.
  const quoted = quotedCommands(exercise.question);
  const copyings = [quoted, quoted.flatMap((line) => [line, PAUSE])];
  const isGivenAway = containsSolution(quoted, exercise) || (idle === undefined && copyings.some(passes));

  // The reader may make a foreseen mistake (a near miss), wait, and repeat its last command. That is no shortcut if
  // the solution itself waits before it acts, because time is then what the exercise teaches.
  const teachesWaiting = statementsOf(exercise.solution).some(
    ({ verb }, i, all) => verb === 'wait' && i < all.length - 1,
  );
  const retried = teachesWaiting
    ? []
    : exercise.near.map(({ commands }) => [...commands, PAUSE, ...commands.slice(-1)]).filter(passes);

  const advice: string[] = [];
  if (isGivenAway)
    advice.push('the commands in its question solve it: state the goal, or give forms such as set KEY VALUE');
  if (idle !== undefined) advice.push(`it is passed by "${formatLines(idle)}" alone: tighten the goal`);
  for (const lines of retried)
    advice.push(`it is passed by waiting and retrying, with "${formatLines(lines)}": tighten the goal`);
  return advice;
}

const formatLines = (lines: readonly CommandLine[]): string => lines.map(({ source }) => source).join('; ');

/** The code in a text that parses as commands. A `hunt` is slow and leaves the cluster as it is. */
function quotedCommands(markdown: string): readonly CommandLine[] {
  return descendantsOf(parseFragment(markdown))
    .flatMap((element) => (element.kind === 'code' || element.kind === 'code-block' ? element.text.split('\n') : []))
    .map((source) => parseCommandLine(source, 1, 0))
    .flatMap((line) => (isProblem(line) || line.statements.some(({ verb }) => verb === 'hunt') ? [] : [line]));
}

/** True if every command of some solution, apart from its waits, is quoted, in whatever order. */
function containsSolution(quoted: readonly CommandLine[], { solution, also }: CommandExercise): boolean {
  const actionsOf = (lines: readonly CommandLine[]): readonly string[] =>
    lines.flatMap(({ statements }) => statements.filter(({ verb }) => verb !== 'wait').map(formatStatement));
  const given = new Set(actionsOf(quoted));
  return [solution, ...also]
    .map(actionsOf)
    .some((actions) => actions.length > 0 && actions.every((action) => given.has(action)));
}
