import { isDown } from '../../view/view-model.ts';
import { activeCommandExercise } from '../controller/book-commands.ts';
import type { BookState } from '../controller/book-state.ts';
import { awaitsPracticeAnswer } from '../controller/practice.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';
import { isClusterHidden, revealedParts } from '../state/reader-state.ts';
import { headerSnapshot } from './header.ts';
import { commandsToTry, NEVER_SUGGESTED } from './suggestions.ts';

const WITHOUT_CLUSTER: readonly string[] = ['use etcd', 'use cassandra', 'use postgresql', 'help'];

/**
 * The commands that the web page offers as buttons, the most useful first. Each applies to the
 * cluster on screen, so none comes from another scene.
 */
export function commandButtonsFor(state: BookState): readonly string[] {
  const { link, reading, panel } = state;
  const { snapshot } = headerSnapshot(state);
  if (link !== undefined) return snapshot === undefined ? WITHOUT_CLUSTER : [...viewsOf(snapshot), 'undo', ...faultsFor(snapshot)];
  if (isClusterHidden(reading)) return commandsToTry(reading);
  const isExercise = activeCommandExercise(state) !== undefined;
  if (!isExercise && awaitsPracticeAnswer(state)) return [];
  if (snapshot === undefined) return WITHOUT_CLUSTER;
  const corrections = panel.log.length > 0 ? ['undo', 'reset'] : [];
  const others = isExercise
    ? commandsToTry(reading).filter((command) => !['why', 'undo', 'reset'].includes(command))
    : [...exampleCommands(state), ...faultsFor(snapshot)];
  return [...new Set([...viewsOf(snapshot), ...corrections, ...others])];
}

/** Most views need something to have happened since `use`. */
const viewsOf = ({ operations }: ClusterSnapshot): readonly string[] => (operations.length > 0 ? ['play', 'why', 'show'] : ['show']);

/** The commands of the scene's examples since the last `use`, unless the reader has typed one. */
function exampleCommands({ reading, panel }: BookState): readonly string[] {
  if (panel.log.some(({ command = '' }) => /(^|;)\s*use\b/i.test(command))) return [];
  const parts = revealedParts(reading);
  const shown = reading.selectedRun === undefined ? parts : parts.slice(0, parts.indexOf(reading.selectedRun) + 1);
  const statements = shown.flatMap((part) => (part.kind === 'run' ? part.lines.flatMap((line) => line.statements) : []));
  const current = statements.slice(statements.findLastIndex(({ verb }) => verb === 'use') + 1);
  const latestByVerb = new Map(current.filter(({ verb }) => !NEVER_SUGGESTED.has(verb)).map(({ verb, text }) => [verb, text]));
  return [...latestByVerb.values()];
}

/** A fault to inject or to repair, which works on every system. */
function faultsFor({ overview: { nodes, sides }, operations }: ClusterSnapshot): readonly string[] {
  const members = nodes.filter(({ auxiliary, condition }) => auxiliary !== true && condition !== 'removed');
  const [down, last] = [members.find(isDown), members.at(-1)];
  const victim = members.find(({ leads }) => leads) ?? members[0];
  return [
    ...(down !== undefined ? [`restart ${down.name}`] : victim === undefined ? [] : [`crash ${victim.name}`]),
    ...(sides.length > 1 ? ['heal'] : members.length > 1 ? [`partition ${last?.name}`] : []),
    'wait 5s',
    ...(operations.length > 0 ? ['diagram', 'history'] : []),
    'help',
  ];
}
