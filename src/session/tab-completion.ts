import { compareCodeUnits } from '../core/order.ts';
import { CONCEPT_NAMES } from '../systems/concepts.ts';
import { listAvailableSystems } from '../systems/index.ts';
import type { SessionInternals } from './command.ts';
import { visibleOptionsOf } from './options.ts';
import type { TabCompletion } from './types.ts';

/**
 * Tab completion: suggests verbs at the start of a command, then nodes, keys, clients, options and
 * option values.
 */
export function completeLine(session: SessionInternals, line: string, cursor: number): TabCompletion {
  const before = line.slice(0, cursor);
  const command = before.slice(Math.max(before.lastIndexOf(';'), before.lastIndexOf('&')) + 1);
  const words = command.trimStart().split(/\s+/);
  const typed = words.at(-1) ?? '';
  const verb = (words.find((word) => word !== '' && !word.endsWith(':')) ?? '').toLowerCase();
  const isFirstWord = words.filter((word) => !word.endsWith(':')).length <= 1;
  const at = Math.max(typed.lastIndexOf('@'), typed.lastIndexOf('='));
  const prefix = at < 0 ? typed : typed.slice(at + 1);
  const known =
    isFirstWord && at < 0 ? allVerbs(session) : argumentCandidates(session, resolveAlias(session, verb), typed, at);
  const lower = prefix.toLowerCase();
  const matches = [...new Set(known)].filter((word) => word.toLowerCase().startsWith(lower));
  return { from: cursor - prefix.length, to: cursor, candidates: matches };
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

function argumentCandidates(session: SessionInternals, verb: string, typed: string, at: number): readonly string[] {
  const { state } = session;
  const { system } = state;
  if (at >= 0 && typed[at] === '@') return state.nodes;
  if (at >= 0) {
    const spec = visibleOptionsOf(system, verb).find(
      (option) => option.name === typed.slice(0, at).replace(/^-+/, '').toLowerCase(),
    );
    if (spec === undefined) return [];
    if (spec.values === 'boolean') return ['true', 'false'];
    return typeof spec.values === 'string' ? [] : spec.values;
  }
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
    default:
      return [
        ...knownKeys(session),
        ...options,
        ...(system.operations.some((op) => op.verb === verb && op.params.some((word) => word.startsWith('node')))
          ? state.nodes
          : []),
      ];
  }
}

function knownKeys(session: SessionInternals): readonly string[] {
  return [...new Set(session.state.history.items.map((op) => op.key))].sort(compareCodeUnits);
}
