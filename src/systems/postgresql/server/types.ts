import type { MachineId, OpId } from '../../../core/ids.ts';
import type {
  LogShippingMessage,
  LogShippingState,
  ReplicationLogEntry,
} from '../../../protocols/log-shipping/index.ts';
import { termNumberOf } from '../../../protocols/log-shipping/log.ts';
import type { RowValue } from '../../../protocols/mvcc/row-versions.ts';
import type { SqlMessage, SqlQuery, SqlState, SqlTxn, StatementResult } from '../../../protocols/mvcc/sql-server.ts';
import type { Effects, Env } from '../../../sim/process.ts';
import { timerKinds } from '../../../sim/program.ts';
import type { SsiState } from './serializable-snapshot.ts';
import type { SyncStandbyConfig } from './synchronous-standbys.ts';

/** libpq's error message for a lost connection. */
export const CONNECTION_CLOSED_ERROR = 'server closed the connection unexpectedly';

export type SynchronousCommitLevel = 'off' | 'local' | 'remote_write' | 'on' | 'remote_apply';
export type IsolationLevel = 'read-committed' | 'repeatable-read' | 'serializable';

export interface PgConfig {
  readonly standbys: SyncStandbyConfig;
  /** Both wal_sender_timeout and wal_receiver_timeout; 0 disables them. */
  readonly walTimeoutUs: number;
  /** default_transaction_isolation. */
  readonly defaultIsolation: string | undefined;
  readonly names: readonly string[];
}

/** A WAL record with the writes of one committed transaction. */
export interface CommitRecord {
  readonly writes: readonly (readonly [key: string, value: RowValue])[];
  /** Set if the transaction only locked rows. Any other record without writes starts a timeline. */
  readonly onlyLocks?: true;
}

export interface Query extends SqlQuery<IsolationLevel> {
  readonly level: SynchronousCommitLevel;
}

export type AdminCommand =
  | { readonly kind: 'promote' }
  /** `issuedBy` is the user's command. */
  | { readonly kind: 'standby'; readonly source: MachineId; readonly issuedBy?: OpId }
  | { readonly kind: 'replay'; readonly paused: boolean };

export type PgMessage = SqlMessage<Query> | AdminCommand | LogShippingMessage<CommitRecord>;

export interface Txn extends SqlTxn<IsolationLevel> {
  /** The call whose error aborted the transaction, until the client ends it. Otherwise `NO_OP`. */
  abortedBy: OpId;
  /** True if a locking read has found a row. That writes WAL, so the transaction needs a commit record. */
  hasLockedRow: boolean;
  /** True if its latest write found a committed row that no other transaction was changing. */
  hasFoundRow: boolean;
}

export interface PgState extends LogShippingState<CommitRecord>, SqlState<Txn, Query> {
  /**
   * Commits that are waiting for a flush or a standby, keyed by the client's call, with the result
   * to send.
   */
  readonly committing: Map<OpId, { readonly txn: OpId; readonly result: StatementResult }>;
  readonly ssi: SsiState;
  /** True while WAL replay is paused by pg_wal_replay_pause. */
  paused: boolean;
  /** The value of wal_sender_timeout at the last configuration reload. */
  walTimeoutUs: number;
  /** The `follow` command that started this server after a crash, if one did. */
  startedBy: OpId;
}

export type PgEnv = Env<ReplicationLogEntry<CommitRecord>, PgConfig>;
export type PgEffects = Effects<PgMessage>;

/** `replicaReconnect` belongs to the log shipping protocol and must come first. */
export const pgTimers = timerKinds({
  replicaReconnect: 'background',
  status: 'once',
  walWriter: 'once',
  deadlock: 'once',
});

/**
 * Formats a WAL position as a log sequence number. Position 0 is the end of an empty cluster's WAL.
 */
export function formatLsn(position: number): string {
  return `0/${(0x3000148 + position * 0x60).toString(16).toUpperCase()}`;
}

/**
 * Returns the timeline of the server's last WAL record. Each promotion starts a timeline, whose
 * number is that of its term, and always writes a record.
 */
export function currentTimeline({ log, term }: Pick<PgState, 'log' | 'term'>): number {
  return termNumberOf(log.at(log.length - 1)?.term ?? term);
}
