import { compareCodeUnits } from '../core/order.ts';
import { CONCEPT_NAMES } from '../systems/concepts.ts';
import { listAvailableSystems } from '../systems/index.ts';
import type { SessionInternals } from './command.ts';
import { visibleOptionsOf } from './options.ts';
import type { TabCompletion } from './types.ts';

// Tab completion: suggests verbs at the start of a command, then nodes, keys, clients, options and option values. The
// line may be incomplete, so it is split at spaces and not parsed. In `set x 1; ana: read x level=se`, the current
// command has the verb `read`, and its last word has the lead `level=` and the prefix `se`, which is what gets
// completed.

export function completeLine(session: SessionInternals, line: string, cursor: number): TabCompletion {
  const command = textAfterLast(line.slice(0, cursor), ';', '&');
  const words = command.trimStart().split(/\s+/);
  const lastWord = words.at(-1) ?? '';
  const prefix = textAfterLast(lastWord, '@', '=');
  const lead = lastWord.slice(0, lastWord.length - prefix.length);

  const wordsWithoutClient = words.filter((word) => !word.endsWith(':'));
  const known = listCandidates(session, wordsWithoutClient, lead);
  const candidates = [...new Set(known)].filter((word) => word.toLowerCase().startsWith(prefix.toLowerCase()));
  return { from: cursor - prefix.length, to: cursor, candidates };
}

/** What follows the last of the separators, or the whole text if it has none. */
function textAfterLast(text: string, ...separators: readonly string[]): string {
  return text.slice(Math.max(...separators.map((separator) => text.lastIndexOf(separator))) + 1);
}

function listCandidates(session: SessionInternals, words: readonly string[], lead: string): readonly string[] {
  if (lead.endsWith('@')) return session.state.nodes;
  const verb = resolveAlias(session, (words[0] ?? '').toLowerCase());
  if (lead.endsWith('=')) return optionValues(session, verb, lead.slice(0, -1));
  return words.length <= 1 ? allVerbs(session) : argumentCandidates(session, verb);
}

/** Maps an alias to its command, so that `kill` has the same completions as `crash`. */
function resolveAlias(session: SessionInternals, verb: string): string {
  const command = session.commandFor(verb);
  return command?.aliases?.includes(verb) === true ? command.verb : verb;
}

function allVerbs(session: SessionInternals): readonly string[] {
  return [...new Set([...session.commandTable.map((command) => command.verb), ...session.state.system.verbs])].sort(
    compareCodeUnits,
  );
}

/** The values of an option, if they can be listed. Its name may be typed as a flag, as in `--level`. */
function optionValues({ state }: SessionInternals, verb: string, typedName: string): readonly string[] {
  const name = typedName.replace(/^-+/, '').toLowerCase();
  const spec = visibleOptionsOf(state.system, verb).find((option) => option.name === name);
  if (spec === undefined) return [];
  if (spec.values === 'boolean') return ['true', 'false'];
  return typeof spec.values === 'string' ? [] : spec.values;
}

function argumentCandidates(session: SessionInternals, verb: string): readonly string[] {
  const { state } = session;
  const { system } = state;
  const options = visibleOptionsOf(system, verb).map((option) => `${option.name}=`);
  const clusters = [...listAvailableSystems().map((other) => other.name), ...CONCEPT_NAMES];
  switch (verb) {
    case 'compare':
    case 'pacelc':
      return clusters;
    case 'use':
      return [...clusters, ...options, 'seed=', 'net=', 'nodes=', 'leader=', 'boot='];
    case 'help':
      return ['all', 'script', 'workshop', ...allVerbs(session), ...listAvailableSystems().map((other) => other.name)];
    case 'expect':
      return [
        'ok',
        'fail',
        'unknown',
        'none',
        'stale',
        'fresh',
        'error',
        'leader',
        'converged',
        'siblings',
        'took',
        'acks',
        'check',
        'some',
        'not',
        ...knownKeys(session),
      ];
    case 'check':
      return ['all', 'linearizable', 'sequential'];
    case 'member':
      return ['add', 'remove', ...state.nodes];
    case 'switch':
      return session.branches.names.filter((name) => name !== session.branches.current);
    case 'as':
      return [...state.clients.keys()];
    case 'partition':
    case 'cut':
    case 'heal':
    case 'crash':
    case 'restart':
    case 'powerloss':
    case 'wipe':
    case 'pause':
    case 'resume':
    case 'delay':
    case 'loss':
    case 'slow':
    case 'skew':
    case 'drift':
    case 'state':
    case 'log':
      return state.names;
    default: {
      const takesNodes = system.operations.some(
        (operation) => operation.verb === verb && operation.params.some((param) => param.startsWith('node')),
      );
      return [...knownKeys(session), ...options, ...(takesNodes ? state.nodes : [])];
    }
  }
}

function knownKeys(session: SessionInternals): readonly string[] {
  return [...new Set(session.state.history.items.map((op) => op.key))].sort(compareCodeUnits);
}
