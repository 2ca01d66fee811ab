import type { CommandLine } from '../../book/types.ts';
import type { Statement } from '../../lang/statement.ts';
import { findSystemInfo } from '../../systems/index.ts';
import type { SystemInfo } from '../../systems/system.ts';
import { takesCommands } from '../state/page-parts.ts';
import type { ReaderState } from '../state/reader-state.ts';
import { currentExercise, isClusterHidden, revealedParts } from '../state/reader-state.ts';

const ALWAYS_SUGGESTED: readonly string[] = ['show', 'why', 'undo', 'reset'];

/** Suggested if the chapter has shown no example commands, so the reader has to investigate. */
const DIAGNOSTIC_COMMANDS = ['history', 'check', 'options', 'help all'];

export const NEVER_SUGGESTED: ReadonlySet<string> = new Set(['use', 'settle', 'expect']);

const startedSystem = (lines: readonly CommandLine[]): SystemInfo | undefined =>
  findSystemInfo(lines.flatMap(({ statements }) => statements).findLast(({ verb }) => verb === 'use')?.words[0]?.text ?? '');

/**
 * Commands from the latest section that has runs. In an exercise, only runs on the exercise's
 * system count.
 */
function recentCommands(reading: ReaderState): readonly Statement[] | undefined {
  const current = revealedParts(reading).at(-1);
  const defaultSystem = findSystemInfo('etcd');
  const wanted =
    current?.kind === 'exercise' && takesCommands(current) ? (startedSystem(current.exercise.setup) ?? defaultSystem) : undefined;
  let system = defaultSystem;
  let latest: readonly Statement[] | undefined;
  const pages = [...reading.scenes.slice(0, reading.scene).map(({ parts }) => parts), revealedParts(reading)];
  for (const parts of pages) {
    const runs = parts.filter((part) => part.kind === 'run');
    const seen = new Map<string, Statement>();
    for (const line of runs.flatMap(({ lines }) => lines)) {
      system = startedSystem([line]) ?? system;
      if (wanted !== undefined && system !== wanted) continue;
      for (const statement of line.statements)
        if (!NEVER_SUGGESTED.has(statement.verb)) seen.set(`${statement.verb} ${statement.client === undefined}`, statement);
    }
    if (runs.length > 0) latest = [...seen.values()];
  }
  return latest;
}

/**
 * The commands to suggest to the reader. In an exercise, only verbs that its solutions use are
 * suggested, and only if the chapter has shown examples.
 */
function suggestedCommands(reading: ReaderState): readonly string[] {
  const recent = recentCommands(reading);
  const current = revealedParts(reading).at(-1);
  if (recent === undefined) return DIAGNOSTIC_COMMANDS;
  const verbs = current?.kind === 'exercise' ? current.interaction.cluster?.usefulVerbs(current.exercise) : undefined;
  if (verbs === undefined) return recent.map(({ text }) => text);
  return [...new Set(verbs)].sort().map((verb) => recent.findLast((statement) => statement.verb === verb)?.text ?? `help ${verb}`);
}

export function commandsToTry(reading: ReaderState): readonly string[] {
  const part = currentExercise(reading);
  const probes = isClusterHidden(reading) ? part?.interaction.cluster?.hiding?.suggestions(part.exercise) : undefined;
  return [...new Set(probes ?? [...suggestedCommands(reading), ...ALWAYS_SUGGESTED])];
}
