import { isProblem, Problem } from '../../core/problem.ts';
import type { SqlStatement } from '../../protocols/mvcc/sql-statement.ts';
import type { Outcome } from '../../sim/process.ts';
import {
  alternativesOnOtherNodes,
  followResultWording,
  parseTimeoutOption,
  promoteResultWording,
  sqlRowOperations,
  transactionOperations,
} from '../helpers.ts';
import type { AlternativeCommand, OperationCall, OperationSpec } from '../system.ts';
import type { PgRequest } from './client.ts';
import type { AdminCommand, IsolationLevel, SynchronousCommitLevel } from './server/types.ts';

/**
 * Wraps a command parser so that it builds a full request, including synchronous_commit, the
 * isolation level and the timeout.
 */
function requestBuilder(
  parse: (call: OperationCall) => SqlStatement | AdminCommand | Problem,
): OperationSpec['buildRequest'] {
  return (call): PgRequest | Problem => {
    const { options } = call;
    const command = parse(call);
    if (isProblem(command)) return command;
    const timeoutUs = parseTimeoutOption(options);
    if (isProblem(timeoutUs)) return timeoutUs;
    const level = (options['synchronous_commit'] ?? 'on') as SynchronousCommitLevel;
    const isPlainInsert = command.kind === 'cas' && command.expected === null && options['on_conflict'] === 'error';
    return {
      command: isPlainInsert ? { ...command, plainInsert: true } : command,
      level,
      isolation: (options['isolation'] ?? 'read-committed') as IsolationLevel,
      timeoutUs,
    };
  };
}

/** The row and transaction operations, which the single-node system also supports. */
export const sqlOperations: readonly OperationSpec[] = [
  ...sqlRowOperations(requestBuilder, {
    set: 'write a row (INSERT … ON CONFLICT DO UPDATE)',
    read: 'read a row (SELECT); a standby may return stale data',
    cas: 'update a row if it has the expected value (UPDATE … WHERE v = …)',
    add: 'add to a number (INSERT … ON CONFLICT DO UPDATE SET v = v + …)',
    noInteger: (value) => `invalid input syntax for type integer: "${value}"`,
  }),
  ...transactionOperations((kind) => requestBuilder(() => ({ kind }))),
];

export const operations: readonly OperationSpec[] = [
  ...sqlOperations,
  {
    verb: 'promote',
    wording: promoteResultWording,
    kind: 'admin',
    params: ['node'],
    help: 'promote a standby to primary (pg_promote); the old primary is not stopped',
    example: 'promote b',
    buildRequest: requestBuilder(() => ({ kind: 'promote' })),
    hunt: true,
  },
  {
    verb: 'follow',
    wording: followResultWording,
    kind: 'admin',
    params: ['node', 'node'],
    help: 'stop the first node, discard its divergent WAL (pg_rewind) and restart it as a standby of the second; a wiped node takes a base backup instead',
    example: 'follow a b',
    // This works on a primary that is down: pg_rewind needs a stopped server, and runs crash
    // recovery first if necessary.
    startsNode: true,
    buildRequest: requestBuilder(({ nodes = [] }) =>
      nodes[0] === nodes[1]
        ? new Problem('a server cannot be its own standby', 'name the standby, then its primary: follow a b')
        : { kind: 'standby', source: nodes[1] as number },
    ),
    hunt: true,
  },
  {
    verb: 'pg_wal_replay_pause',
    wording: { text: 'WAL replay paused', style: 'dim' },
    kind: 'admin',
    params: ['node'],
    help: 'pause replay: the standby still receives WAL but does not apply it',
    example: 'pg_wal_replay_pause b',
    buildRequest: requestBuilder(() => ({ kind: 'replay', paused: true })),
  },
  {
    verb: 'pg_wal_replay_resume',
    wording: { text: 'WAL replay resumed', style: 'dim' },
    kind: 'admin',
    params: ['node'],
    help: 'resume WAL replay on a standby',
    example: 'pg_wal_replay_resume b',
    buildRequest: requestBuilder(() => ({ kind: 'replay', paused: false })),
  },
];

/**
 * Suggests the same command on other servers and, if a write's outcome is unknown, a commit that
 * does not wait for standbys.
 */
export function suggestAlternatives(
  call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  if (call.kind === 'admin') return [];
  const waited = call.kind !== 'read' && outcome.status === 'unknown';
  const local = waited ? [{ options: { synchronous_commit: 'local' }, caveat: 'may be lost in a failover' }] : [];
  return [...local, ...alternativesOnOtherNodes(call, outcome, nodes)];
}
