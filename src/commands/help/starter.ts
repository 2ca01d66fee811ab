import { isProblem } from '../../core/problem.ts';
import type { SessionInternals } from '../../session/command.ts';
import { dryRun } from '../../session/run-statement.ts';
import type { SessionApi } from '../../session/types.ts';
import { CONCEPT_NAMES } from '../../systems/concepts.ts';
import { findSystem } from '../../systems/index.ts';

// Chooses example commands that work on the current cluster: the list that `help` alone prints, and a first line to try.
// For a new etcd cluster, that line is `partition c; set x apple; read x@c; why`.

type Example = readonly [command: string, description: string];

const PLAIN_WRITE: Example = ['set x apple', 'write the value apple to the key x'];

/** The first of these that the cluster accepts is shown. */
const WRITES: readonly Example[] = [
  PLAIN_WRITE,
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

/** A write, and then a read. If the system has plain keys, the read goes to `node`. */
function listWriteAndRead(session: SessionApi, node: string): readonly Example[] {
  // Only the first clause of an operation's help is used.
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

/** A crash and, if failover is manual, the command that promotes a standby. */
function listCrashAndFailover({ state, capabilities }: SessionInternals): readonly Example[] {
  const { system, setup, world } = state;
  const [first = ''] = setup.nodes;
  const crash = (node: string): Example => [`crash ${node}`, 'stop a node; restart starts it again'];

  // A lesson, which has no access to files, may ask whether failover is automatic, or which node to promote.
  const isLesson = capabilities.files === undefined;
  if (isLesson) return [crash(first)];

  const victim = setup.nodes[setup.leader] ?? first;
  const standby = setup.nodes.find((_, id) => id !== setup.leader);
  const promotion = standby && system.manualFailover?.(standby, world.config as object);
  return promotion === undefined ? [crash(victim)] : [crash(victim), [promotion, `fail over to ${standby}`]];
}

/**
 * The commands that a beginner needs, in an order in which they run on this cluster. They follow
 * its setup, never its roles, faults or data, which could answer a question in the book.
 */
export function listStarterExamples(session: SessionInternals): readonly Example[] {
  const { setup } = session.state;
  const [first = '', second, third = second ?? first] = setup.nodes;
  const [write, read] = listWriteAndRead(session, third);

  const examples: Example[] = [];
  if (write !== undefined) examples.push(write);
  examples.push(['expect ok', 'assert a result; also fail, unknown (no answer)']);
  if (read !== undefined) examples.push(read);
  examples.push(['why', 'explain the last result and what would change it']);
  if (setup.nodes.length > 1)
    examples.push(
      [`partition ${third}`, `isolate ${third} from the other nodes`],
      [`delay ${first} ${third} 50ms`, 'set a round trip, for a distant or lagging node'],
      ['heal', 'remove all network faults'],
    );
  examples.push(['settle', 'let replicas catch up; wait 2s lets time pass']);
  if (write === PLAIN_WRITE) examples.push(['compare ap', 'replay your commands on another idea or system']);
  examples.push([`skew ${first} +60s`, `put ${first}'s clock ahead`]);

  return [
    ...examples,
    ...listCrashAndFailover(session),
    ['show', `show each node; state ${third} has details`],
    ['options', 'list the settings, which config changes'],
    ['undo', 'undo the last command'],
    ['save tour.cap', 'save the session as a script'],
    ['use etcd nodes=5', 'start a new cluster; systems lists the choices'],
    ['use ap', `or an idea: ${CONCEPT_NAMES.join(', ')}`],
    ['help failover', 'help TERM explains a term, with lines to type'],
  ];
}
