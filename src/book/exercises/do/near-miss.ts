import type { Statement } from '../../../lang/statement.ts';
import { stripToolPrefix } from '../../../session/command-suggestions.ts';
import type { SessionApi } from '../../../session/types.ts';
import { findSystem, type System } from '../../../systems/index.ts';
import { statementsOf } from '../../command-lines.ts';
import { RunCache } from '../../run/cache.ts';
import { runLines } from '../../run/statements.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { CommandExercise, NearMiss } from './types.ts';

/**
 * Serialises a session's partitions, settings, clock faults, leaders, stored values and client
 * results. Times, terms and command numbers are omitted, so different routes to the same state
 * compare equal.
 */
export function fingerprintSession(session: SessionApi, near: NearMiss): string {
  const { nodes, sides, settings, faults } = session.overview();
  const nodeStates = nodes.map(({ name, condition, leads, values }) => [
    name,
    condition,
    leads,
    values.map(({ key, value }) => [key, value]),
  ]);
  // A reader may inspect the cluster first, so reads count only if they are part of the mistake.
  const withReads = nearMissIncludesRead(near, session.system);
  const operations = session
    .operations()
    .filter(({ effect }) => withReads || effect !== 'read')
    .map(({ client, node, effect, key, value, status }) => [client, node, effect, key, value, status]);
  const clocks = faults.map(({ text }) => text).filter((text) => text.startsWith('clock of '));
  return JSON.stringify([sides, settings, clocks, nodeStates, operations]);
}

const cache = new RunCache<NearMiss, string>();

/**
 * Runs the commands of an anticipated wrong answer in a new session and returns a fingerprint of
 * the resulting state.
 */
export function fingerprintNearMiss(exercise: CommandExercise, near: NearMiss, open: SessionFactory): Task<string> {
  return cache.getOrRun(open, near, function* () {
    const session = open({});
    yield* runLines(session, [...exercise.setup, ...near.commands]);
    return fingerprintSession(session, near);
  });
}

function isRead(statement: Statement | undefined, system: System): boolean {
  if (statement === undefined) return false;
  const { verb } = stripToolPrefix(statement, system);
  return verb === 'read' || verb === 'get' || system.operations.some((op) => op.verb === verb && (op.kind === 'read' || op.readOnly));
}

function nearMissIncludesRead({ commands }: NearMiss, systemName: string): boolean {
  const system = findSystem(systemName);
  return system !== undefined && statementsOf(commands).some((statement) => isRead(statement, system));
}

/**
 * True if the reader's last command can be the mistake that `near` describes. A read only inspects
 * the cluster, so it counts only if the mistake itself ends in a read and the reader has done more
 * than read with default options.
 */
export function isNearMissAttempt(near: NearMiss, typed: readonly Statement[], systemName: string): boolean {
  const system = findSystem(systemName);
  if (system === undefined || typed.length === 0) return false;
  if (!isRead(typed.at(-1), system)) return true;
  const mistake = statementsOf(near.commands);
  if (!isRead(mistake.at(-1), system)) return false;
  const changes = (statement: Statement): boolean => !isRead(statement, system);
  return typed.some(changes) || (!mistake.some(changes) && typed.at(-1)?.options.length !== 0);
}
