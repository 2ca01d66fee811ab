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
import type { MysqlRequest } from './client.ts';
import {
  type AdminCommand,
  CONNECTION_REFUSED_ERROR,
  type IsolationLevel,
  READ_ONLY_ERROR,
  type ReplicationThread,
} from './types.ts';

/**
 * Wraps a command parser so that it builds a full request, including the isolation level and
 * timeout.
 */
function requestBuilder(
  parse: (call: OperationCall) => SqlStatement | AdminCommand | Problem,
): OperationSpec['buildRequest'] {
  return (call): MysqlRequest | Problem => {
    const command = parse(call);
    if (isProblem(command)) return command;
    const timeoutUs = parseTimeoutOption(call.options);
    if (isProblem(timeoutUs)) return timeoutUs;
    return { command, isolation: (call.options['isolation'] ?? 'repeatable-read') as IsolationLevel, timeoutUs };
  };
}

/** Builds requests that make the first node replicate from the second. */
function changeSourceRequest(kind: 'replica' | 'clone', verb: string): OperationSpec['buildRequest'] {
  return requestBuilder(({ nodes = [] }) =>
    nodes[0] === nodes[1]
      ? new Problem(
          'The replica I/O thread stops because source and replica have equal MySQL server ids; these ids must be different for replication to work',
          `name two different nodes: ${verb} a b`,
        )
      : { kind, source: nodes[1] as number },
  );
}

const parseThread = ({ value }: OperationCall): ReplicationThread | Problem => {
  const name = (value ?? 'both').toLowerCase().replace(/_thread$/, '');
  return name === 'io' || name === 'sql' || name === 'both'
    ? name
    : new Problem(`there is no thread "${value}"`, 'use sql_thread or io_thread');
};

function threadControlRequest(run: boolean): OperationSpec['buildRequest'] {
  return requestBuilder((call) => {
    const which = parseThread(call);
    return isProblem(which) ? which : { kind: 'threads', which, run };
  });
}

export const operations: readonly OperationSpec[] = [
  ...sqlRowOperations(requestBuilder, {
    set: 'write a row (INSERT … ON DUPLICATE KEY UPDATE)',
    read: 'read a row (SELECT); a replica may return stale data',
    cas: 'update a row if it has the expected value (UPDATE … WHERE v = …, or INSERT if you expect none)',
    add: 'add to a number, starting from 0 (INSERT … ON DUPLICATE KEY UPDATE v = LAST_INSERT_ID(v + …))',
    noInteger: (value) => `Truncated incorrect INTEGER value: '${value}'`,
  }),
  ...transactionOperations((kind) => requestBuilder(() => ({ kind })), 'begins anew'),
  {
    verb: 'promote',
    wording: promoteResultWording,
    kind: 'admin',
    params: ['node'],
    help: 'promote a replica to source; the old source is not stopped. The replica first applies its relay log, unless you give relay_log=discard, which is what STOP REPLICA; RESET REPLICA ALL does',
    example: 'promote b',
    buildRequest: requestBuilder(({ options }) => ({
      kind: 'promote',
      discardsRelayLog: options['relay_log'] === 'discard',
    })),
    hunt: true,
  },
  {
    verb: 'follow',
    wording: followResultWording,
    kind: 'admin',
    params: ['node', 'node'],
    help: 'make the first node a replica of the second (CHANGE REPLICATION SOURCE TO); it keeps any errant transactions. Unlike the real statement, it also ends the semi-synchronous waits of a former source',
    example: 'follow a b',
    buildRequest: changeSourceRequest('replica', 'follow'),
    hunt: true,
  },
  {
    verb: 'clone',
    kind: 'admin',
    params: ['node', 'node'],
    help: "replace the first node's data with the second's, then replicate from it (CLONE INSTANCE)",
    example: 'clone a b',
    buildRequest: changeSourceRequest('clone', 'clone'),
    hunt: true,
  },
  {
    verb: 'stop_replica',
    kind: 'admin',
    params: ['node', 'value?'],
    help: 'stop receiving the binlog (io_thread), applying it (sql_thread), or both (STOP REPLICA)',
    example: 'stop_replica b sql_thread',
    buildRequest: threadControlRequest(false),
  },
  {
    verb: 'start_replica',
    kind: 'admin',
    params: ['node', 'value?'],
    help: 'start replication threads that have stopped, also after an error (START REPLICA)',
    example: 'start_replica b',
    buildRequest: threadControlRequest(true),
  },
  {
    verb: 'replica_status',
    readOnly: true,
    kind: 'admin',
    params: ['node'],
    help: "show a replica's threads and reported lag (SHOW REPLICA STATUS)",
    example: 'replica_status b',
    buildRequest: requestBuilder(() => ({ kind: 'status' })),
  },
];

/** Suggests other servers for a read, or for a write that a read-only replica rejected. */
export function suggestAlternatives(
  call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  const isWrongNode =
    outcome.error === READ_ONLY_ERROR || (call.kind !== 'admin' && outcome.error === CONNECTION_REFUSED_ERROR);
  // A lock on a replica would hold back no writer on the source.
  if (call.options['for'] !== undefined && outcome.error !== READ_ONLY_ERROR) return [];
  return call.kind === 'read' || isWrongNode ? alternativesOnOtherNodes(call, outcome, nodes) : [];
}
