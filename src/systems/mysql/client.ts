import { createSqlClient } from '../../protocols/mvcc/sql-client.ts';
import type { QueryResult } from '../../protocols/mvcc/sql-server.ts';
import type { SqlStatement } from '../../protocols/mvcc/sql-statement.ts';
import type { CallTimeouts, CloseReason } from '../../sim/process.ts';
import {
  type AdminCommand,
  CONNECTION_REFUSED_ERROR,
  type IsolationLevel,
  type MysqlConfig,
  type Query,
  SERVER_GONE_ERROR,
} from './types.ts';

/** A statement or admin command passed to the client library. */
export interface MysqlRequest {
  readonly command: SqlStatement | AdminCommand;
  readonly isolation: IsolationLevel;
  /** The client timeout, or 0 for none. */
  readonly timeoutUs: number;
}

/**
 * Most connectors have a connect_timeout of 10 s. Linux retransmits unacknowledged data for about
 * 15 minutes (tcp_retries2).
 */
const QUERY_TIMEOUTS: CallTimeouts = { dialUs: 10_000_000, silenceUs: 924_600_000, tcpKeepaliveOnly: true };
/**
 * TCP keepalive detects a dead idle connection after 2 h 11 min, well before the wait_timeout of 8
 * h.
 */
const IDLE_TIMEOUTS: CallTimeouts = { dialUs: 10_000_000, idleUs: 7_200_000_000, silenceUs: 7_875_000_000 };

const CONNECTION_LOST_ERROR = 'ERROR 2013 (HY000): Lost connection to MySQL server during query';
/** The client errors CR_CONN_HOST_ERROR (with the operating system's errno) and CR_SERVER_LOST. */
const CONNECTION_ERRORS: Readonly<Record<CloseReason | 'clientTimeout', string>> = {
  refused: CONNECTION_REFUSED_ERROR,
  unreachable: "ERROR 2003 (HY000): Can't connect to MySQL server (110)",
  reset: CONNECTION_LOST_ERROR,
  closed: CONNECTION_LOST_ERROR,
  silent: CONNECTION_LOST_ERROR,
  clientTimeout: CONNECTION_LOST_ERROR,
};

const ADMIN_KINDS: readonly string[] = [
  'promote',
  'replica',
  'clone',
  'threads',
  'status',
] satisfies readonly AdminCommand['kind'][];

/** Models the mysql command-line client, or any application that uses its library. */
export const mysqlClient = createSqlClient<MysqlRequest, QueryResult, MysqlConfig>({
  server: 'mysqld',
  callTimeouts: QUERY_TIMEOUTS,
  idleTimeouts: IDLE_TIMEOUTS,
  timeoutUs: ({ timeoutUs }) => timeoutUs,
  errorText: (reason) => CONNECTION_ERRORS[reason],
  role({ command }) {
    if (ADMIN_KINDS.includes(command.kind)) return 'outside';
    return command.kind === 'commit' || command.kind === 'rollback' ? 'ends' : undefined;
  },
  commits: ({ command }) => command.kind === 'commit' || command.kind === 'begin',
  connectionLostText: SERVER_GONE_ERROR,
  connectionBusyText: "ERROR 2014 (HY000): Commands out of sync; you can't run this command now",
  message: ({ op, request: { command, txn, client, isolation } }): Query | AdminCommand =>
    ADMIN_KINDS.includes(command.kind)
      ? { ...(command as AdminCommand), issuedBy: op }
      : { kind: 'query', statement: command as SqlStatement, op, txn, client, isolation },
  handleReply: ({ kind: _, txn: __, ...outcome }) => outcome,
  cancel: () => ({ kind: 'cancel' }),
});
