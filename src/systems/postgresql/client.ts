import { createSqlClient } from '../../protocols/mvcc/sql-client.ts';
import type { QueryResult } from '../../protocols/mvcc/sql-server.ts';
import type { SqlStatement } from '../../protocols/mvcc/sql-statement.ts';
import type { CallTimeouts, CloseReason } from '../../sim/process.ts';
import {
  type AdminCommand,
  CONNECTION_CLOSED_ERROR,
  type IsolationLevel,
  type PgConfig,
  type Query,
  type SynchronousCommitLevel,
} from './server/types.ts';
import { CONNECT_TIMEOUT_US } from './server/wal.ts';

/** A statement or admin command passed to the client library. */
export interface PgRequest {
  readonly command: SqlStatement | AdminCommand;
  readonly level: SynchronousCommitLevel;
  readonly isolation: IsolationLevel;
  /** The client timeout, or 0 for none. */
  readonly timeoutUs: number;
}

/**
 * libpq has no timeout by default. Linux retransmits unacknowledged data for about 15 minutes
 * (tcp_retries2).
 */
const QUERY_TIMEOUTS: CallTimeouts = { dialUs: CONNECT_TIMEOUT_US, silenceUs: 924_600_000, tcpKeepaliveOnly: true };
/**
 * TCP keepalive probes an idle connection after 2 h (tcp_keepalives_idle), and closes it 11 minutes
 * later if there is no reply.
 */
const IDLE_TIMEOUTS: CallTimeouts = { dialUs: CONNECT_TIMEOUT_US, idleUs: 7_200_000_000, silenceUs: 7_875_000_000 };

const CONNECTION_ERRORS: Readonly<Record<CloseReason | 'clientTimeout', string>> = {
  refused: 'connection to server failed: Connection refused',
  unreachable: 'connection to server failed: Connection timed out',
  reset: CONNECTION_CLOSED_ERROR,
  closed: CONNECTION_CLOSED_ERROR,
  silent: 'could not receive data from server: Connection timed out',
  clientTimeout: 'timeout expired',
};

function isAdmin({ kind }: SqlStatement | AdminCommand): boolean {
  return kind === 'promote' || kind === 'standby' || kind === 'replay';
}

/** Models psql, or any application that uses libpq. */
export const pgClient = createSqlClient<PgRequest, QueryResult, PgConfig>({
  server: 'postgres',
  callTimeouts: QUERY_TIMEOUTS,
  idleTimeouts: IDLE_TIMEOUTS,
  timeoutUs: ({ timeoutUs }) => timeoutUs,
  errorText: (reason) => CONNECTION_ERRORS[reason],
  role({ command }) {
    if (isAdmin(command)) return 'outside';
    return command.kind === 'commit' || command.kind === 'rollback' ? 'ends' : undefined;
  },
  commits: ({ command }) => command.kind === 'commit',
  connectionLostText: CONNECTION_CLOSED_ERROR,
  connectionBusyText: 'another command is already in progress',
  message: ({ request: { command, txn, client, level, isolation }, op }): Query | AdminCommand =>
    isAdmin(command)
      ? { ...(command as AdminCommand), ...(command.kind === 'standby' ? { issuedBy: op } : {}) }
      : { kind: 'query', statement: command as SqlStatement, op, txn, client, level, isolation },
  handleReply: ({ kind: _, txn: __, ...outcome }) => outcome,
  cancel: () => ({ kind: 'cancel' }),
});
