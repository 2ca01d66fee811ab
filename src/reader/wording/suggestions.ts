import { statementsOf } from '../../book/command-lines.ts';
import { codeSpansOf } from '../../book/exercises/hints.ts';
import { commandPattern } from '../../book/exercises/patterns.ts';
import { lastKeyOf } from '../../history/operation.ts';
import { formatValue } from '../../lang/format.ts';
import type { Statement } from '../../lang/statement.ts';
import { findSystem } from '../../systems/index.ts';
import type { Requests } from '../../view/cluster/stage-actions.ts';
import { type ClusterOverview, isDown } from '../../view/view-model.ts';
import { isClusterHidden } from '../controller/disclosure.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';
import type { PagePart } from '../state/page-parts.ts';
import type { ReaderState } from '../state/reader-state.ts';
import { currentExercise, revealedParts } from '../state/reader-state.ts';
import { lastVisibleStep, shownLines, visibleSnapshot } from '../state/selectors.ts';

// Commands to suggest to the reader. A pattern is a command with placeholders, such as `KEY`, for the reader to fill
// in. A level is an exercise of the game in chapters/workshops/levels.md, whose questions teach commands as they go.

const ALWAYS_SUGGESTED: readonly string[] = ['show', 'why', 'undo', 'reset'];
const WHILE_HIDDEN: readonly string[] = ['wait 10s', 'hint', 'reset'];

/** Suggested if there are no examples to go by, so the reader has to investigate. */
const DIAGNOSTIC_COMMANDS: readonly string[] = ['history', 'check', 'options', 'help all'];

const NEVER_SUGGESTED: ReadonlySet<string> = new Set(['use', 'settle', 'expect']);

const isRun = (part: PagePart): boolean => part.kind === 'run';

/** True for a fault that would be refused, because it has already been injected or repaired. */
function isRedundant({ verb, words }: Statement, { nodes }: ClusterOverview): boolean {
  const named = nodes.filter(({ name }) => words.some(({ text }) => text === name));
  if (verb === 'restart') return words.length === 0 && !nodes.some(isDown);
  if (verb === 'resume') return !(named.length === 0 ? nodes : named).some(({ condition }) => condition === 'paused');
  return ['crash', 'powerloss', 'wipe', 'pause'].includes(verb) && named.some(({ condition }) => condition !== 'up');
}

/** The latest command with each verb in the scene's examples, since the last `use`, if it applies to the cluster. */
export function exampleCommands(
  reading: ReaderState,
  snapshot: ClusterSnapshot | undefined = visibleSnapshot(reading),
): readonly string[] {
  const parts = revealedParts(reading);
  // An example after the one whose cluster is on the screen may be about another cluster.
  const { run } = lastVisibleStep(reading);
  const shown = run === undefined ? parts : parts.slice(0, parts.indexOf(run) + 1);
  const statements = shown.flatMap((part) => (part.kind === 'run' ? statementsOf(shownLines(reading, part)) : []));
  const current = statements.slice(statements.findLastIndex(({ verb }) => verb === 'use') + 1);
  const useful = current.filter(
    (command) =>
      !NEVER_SUGGESTED.has(command.verb) && (snapshot === undefined || !isRedundant(command, snapshot.overview)),
  );
  const latestByVerb = new Map(useful.map(({ verb, text }) => [verb, text]));
  return [...latestByVerb.values()];
}

/**
 * An exercise suggests only the pattern or the help of each of its verbs, in alphabetical order,
 * because an example's commands can be its solution.
 */
export function exerciseSuggestions(reading: ReaderState): ReadonlySet<string> | undefined {
  const part = currentExercise(reading);
  const verbs = part?.interaction.cluster?.usefulVerbs(part.exercise).filter((verb) => !NEVER_SUGGESTED.has(verb));
  const system = (part && reading.exerciseClusters.get(part)?.overview.system) ?? '';
  return verbs && new Set(verbs.sort().map((verb) => commandPattern(verb, system) ?? `help ${verb}`));
}

const taughtCommands = new WeakMap<PagePart, readonly string[]>();

/** The code spans of a level's question that are commands. Parsing Markdown is too slow for every frame. */
function commandsTaughtBy(part: PagePart): readonly string[] {
  const commands = taughtCommands.get(part) ?? (part.kind === 'exercise' ? codeSpansOf(part.exercise.question) : []);
  taughtCommands.set(part, commands);
  return commands;
}

/** Skips a client's name: the verb of `ana: read x` is `read`. */
const verbOf = (command: string): string => /^(?:\S+: )?(\S+)/.exec(command)?.[1] ?? '';

/** True if a pattern has a first argument that is not in square brackets, which mark an optional one. */
const needsArgument = (pattern: string): boolean => /^\S+ [^[]/.test(pattern);

/**
 * For each verb of a level's solutions and near misses, the command as the level itself teaches it,
 * or else as the first level that did, or else its pattern.
 */
export function levelCommands(reading: ReaderState): readonly string[] {
  const part = currentExercise(reading);
  const verbs = new Set(part?.interaction.cluster?.usefulVerbs(part.exercise).toSorted());
  const system = (part && reading.exerciseClusters.get(part)?.overview.system) ?? '';
  const commands = new Map<string, string>();
  const { scenes, scene } = reading;
  for (const { parts } of [...scenes.slice(scene, scene + 1), ...scenes.slice(0, scene)])
    for (const command of parts.flatMap(commandsTaughtBy)) {
      const verb = verbOf(command);
      // A question may name a verb that cannot run without its arguments.
      const isIncomplete = command === verb && needsArgument(commandPattern(verb, system) ?? '');
      if (verbs.has(verb) && !commands.has(verb) && !isIncomplete) commands.set(verb, command);
    }
  const untaught = [...verbs]
    .filter((verb) => !commands.has(verb))
    .flatMap((verb) => commandPattern(verb, system) ?? []);
  return [...commands.values(), ...untaught];
}

export function commandsToTry(reading: ReaderState): readonly string[] {
  const commands = [...(exerciseSuggestions(reading) ?? exampleCommands(reading))];
  if (isClusterHidden(reading)) return [...commands, ...WHILE_HIDDEN];
  const hasSeenExamples =
    revealedParts(reading).some(isRun) || reading.scenes.slice(0, reading.scene).some(({ parts }) => parts.some(isRun));
  const all = new Set([
    ...(hasSeenExamples && commands.length > 0 ? commands : DIAGNOSTIC_COMMANDS),
    ...ALWAYS_SUGGESTED,
  ]);
  // A new cluster has nothing to explain.
  const snapshot = visibleSnapshot(reading);
  if (snapshot?.rows.length === 0 && snapshot.faults.length === 0) all.delete('why');
  return [...all];
}

/** The write to suggest after one that only a counter or a set accepts. */
const TYPED_WRITES: ReadonlyMap<string, string> = new Map([
  ['add', 'add'],
  ['append', 'append'],
  ['remove', 'append'],
]);

/** A write of a new value, and a read. */
export function requestsFor({ overview: { system }, operations, rows }: ClusterSnapshot): Requests | undefined {
  const specs = findSystem(system)?.operations ?? [];
  // A system without plain keys, such as Kubernetes, lists its own write and read first.
  const [write, read] = specs;
  const set = specs.find(({ verb }) => verb === 'set');
  if (set === undefined) return write && read && { write: write.example, read: read.example };

  const key = lastKeyOf(operations) ?? 'x';
  // Where a key has one type, `set` is refused on a counter or a set.
  const lastWrite = rows.findLast((row) => row.key === key && row.kind !== 'read');
  const verb = (set.valueType && TYPED_WRITES.get(lastWrite?.kind ?? '')) ?? 'set';

  const used = new Set([...operations, ...rows].map(({ value }) => String(value)));
  let value = 1;
  while (used.has(String(value))) value++;
  return { write: `${verb} ${formatValue(key)} ${value}`, read: `read ${formatValue(key)}` };
}
