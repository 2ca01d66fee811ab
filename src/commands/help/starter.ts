import { isProblem } from '../../core/problem.ts';
import type { SessionInternals } from '../../session/command.ts';
import { dryRun } from '../../session/run-statement.ts';
import type { SessionApi } from '../../session/types.ts';
import { CONCEPT_NAMES } from '../../systems/concepts.ts';
import { findSystem } from '../../systems/index.ts';

type Example = readonly [command: string, description: string];

const WRITES: readonly Example[] = [
  ['set x apple', 'write the value apple to the key x'],
  ['add x 3', 'add 3 to the counter x'],
  ['append x milk', 'add milk to the set x'],
  ['update x n_counter 3', 'add 3 to a field of the map x'],
];

/** Tries the command on a fork, because settings such as a data type can rule it out. */
function accepts(session: SessionApi, command: string): boolean {
  const statements = session.parse(command);
  if (isProblem(statements)) return false;
  const problems = dryRun(session, statements)?.problems ?? [];
  return problems.length === 0;
}

function listWriteAndRead(session: SessionApi, node: string): readonly Example[] {
  const own = (findSystem(session.system)?.operations ?? []).map(
    ({ example, help }): Example => [example, help.replace(/[,;].*/, '')],
  );
  const write = WRITES.find(([command]) => accepts(session, command));
  // A system without plain keys lists its own write and read first.
  return write === undefined
    ? own.slice(0, 2)
    : [write, [`read x@${node}`, `read x at node ${node}; ana: read x names a client`]];
}

/** A first experiment for a new cluster. */
export function suggestFirstLine(session: SessionApi): string {
  const names = session.overview().nodes.flatMap(({ name, auxiliary }) => (auxiliary === true ? [] : [name]));
  const last = names.at(-1) ?? '';
  const fault = names.length > 1 ? [`partition ${last}`] : [];
  return [...fault, ...listWriteAndRead(session, last).map(([command]) => command), 'why'].join('; ');
}

/**
 * The commands that a beginner needs, in an order in which they run on this cluster. They follow
 * its setup, never its roles, faults or data, which could answer a question in the book.
 */
export function listStarterExamples(session: SessionInternals): readonly Example[] {
  const { system, setup, world } = session.state;
  const [first = '', second, third = second ?? first] = setup.nodes;
  const operations = listWriteAndRead(session, third);
  const network: readonly Example[] = [
    [`partition ${third}`, `isolate ${third} from the other nodes`],
    [`delay ${first} ${third} 50ms`, 'set a round trip, for a distant or lagging node'],
    ['heal', 'remove all network faults'],
  ];
  const standby = setup.nodes.find((_, id) => id !== setup.leader);
  const promotion = standby && system.manualFailover?.(standby, world.config as object);
  // A lesson may ask whether failover is automatic, or which node to promote.
  const isLesson = session.capabilities.files === undefined;
  const victim = isLesson ? first : (setup.nodes[setup.leader] ?? first);
  return [
    ...operations.slice(0, 1),
    ['expect ok', 'assert a result; also fail, unknown (no answer)'],
    ...operations.slice(1),
    ['why', 'explain the last result and what would change it'],
    ...(second === undefined ? [] : network),
    ['settle', 'let replicas catch up; wait 2s lets time pass'],
    ...(operations[0] === WRITES[0] ? [['compare ap', 'replay your commands on another idea or system'] as const] : []),
    [`skew ${first} +60s`, `put ${first}'s clock ahead`],
    [`crash ${victim}`, 'stop a node; restart starts it again'],
    ...(promotion === undefined || isLesson ? [] : [[promotion, `fail over to ${standby}`] as const]),
    ['show', `show each node; state ${third} has details`],
    ['options', 'list the settings, which config changes'],
    ['undo', 'undo the last command'],
    ['save tour.cap', 'save the session as a script'],
    ['use etcd nodes=5', 'start a new cluster; systems lists the choices'],
    ['use ap', `or an idea: ${CONCEPT_NAMES.join(', ')}`],
    ['help failover', 'help TERM explains a term, with lines to type'],
  ];
}
