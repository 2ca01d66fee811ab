import type { SharedList, SharedMap } from '../../../core/copy.ts';
import type { MachineId, OpId } from '../../../core/ids.ts';
import type { LogShippingMessage, LogShippingState, ReplicationLogEntry } from '../../../protocols/log-shipping/index.ts';
import type { LockTable } from '../../../protocols/mvcc/locks.ts';
import type { RowValue, VersionedRows } from '../../../protocols/mvcc/row-versions.ts';
import type { SqlStatement } from '../../../protocols/mvcc/sql-statement.ts';
import type { Effects, Env, Outcome } from '../../../sim/process.ts';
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
  readonly names: readonly string[];
}

/** A WAL record with the writes of one committed transaction. */
export interface CommitRecord {
  readonly writes: readonly (readonly [key: string, value: RowValue])[];
}

export type { SqlStatement };

export interface Query {
  readonly kind: 'query';
  readonly statement: SqlStatement;
  /** The enclosing transaction, or NO_OP for autocommit. */
  readonly txn: OpId;
  readonly client: MachineId;
  readonly level: SynchronousCommitLevel;
  readonly isolation: IsolationLevel;
}

export type AdminCommand =
  | { readonly kind: 'promote' }
  | { readonly kind: 'standby'; readonly source: MachineId }
  | { readonly kind: 'replay'; readonly paused: boolean };

/** A server's response. `txn` is set if the statement began a transaction. */
export interface QueryResult extends Omit<Outcome, 'node'> {
  readonly kind: 'result';
  readonly txn?: OpId;
}

export type PgMessage =
  | Query
  | AdminCommand
  | QueryResult
  /** Opens the connection that a transaction is tied to; closing it aborts the transaction. */
  | { readonly kind: 'session'; readonly txn: OpId }
  | { readonly kind: 'cancel' }
  // Messages from a server to itself: a commit may be acknowledged (`safe`), or a lock was granted
  // (`free`).
  | { readonly kind: 'safe'; readonly call: OpId }
  | { readonly kind: 'free'; readonly txn: OpId }
  | LogShippingMessage<CommitRecord>;

/** An open transaction. */
export interface Txn {
  readonly id: OpId;
  readonly client: MachineId;
  readonly isolation: IsolationLevel;
  /** True if the transaction was started by `begin`, false for autocommit. */
  readonly explicit: boolean;
  /** The latest commit visible to the transaction; undefined until its first statement. */
  snapshot: number | undefined;
  readonly writes: SharedMap<string, RowValue>;
  failed: boolean;
  /** True once the commit record is written and the transaction can no longer be rolled back. */
  committing: boolean;
  /** The client's connection, or NO_OP if the transaction has no dedicated one. */
  session: OpId;
}

/** A statement that is waiting for a row lock. */
export interface BlockedStatement {
  readonly txn: OpId;
  readonly call: OpId;
  readonly query: Query;
}

export interface PgState extends LogShippingState<CommitRecord> {
  readonly rows: VersionedRows;
  /** The sequence number of the latest visible commit. */
  clock: number;
  readonly txns: Map<OpId, Txn>;
  readonly locks: LockTable;
  blocked: readonly BlockedStatement[];
  /**
   * Commits that are waiting for a flush or a standby, keyed by the client's call, with the result
   * to send.
   */
  readonly committing: Map<OpId, { readonly txn: OpId; readonly result: Omit<QueryResult, 'kind'> }>;
  readonly ssi: SsiState;
  /** True while WAL replay is paused by pg_wal_replay_pause. */
  paused: boolean;
  /** The value of wal_sender_timeout at the last configuration reload. */
  walTimeoutUs: number;
}

export type PgEnv = Env<ReplicationLogEntry<CommitRecord>, PgConfig>;
export type PgEffects = Effects<PgMessage>;
export type Wal = SharedList<ReplicationLogEntry<CommitRecord>>;

/** `replicaReconnect` belongs to the log shipping protocol and must come first. */
export const pgTimers = timerKinds({ replicaReconnect: 'background', status: 'once', walWriter: 'once', deadlock: 'once' });

/**
 * Formats a WAL position as a log sequence number. Position 0 is the end of an empty cluster's WAL.
 */
export function formatLsn(position: number): string {
  return `0/${(0x3000148 + position * 0x60).toString(16).toUpperCase()}`;
}

// Each promotion starts a timeline, and two standbys can be promoted to the same timeline number. A
// log term therefore encodes both that number and the primary's id.
const MAX_WRITERS = 512;

export function encodeTerm(timeline: number, writer: MachineId): number {
  return timeline * MAX_WRITERS + writer;
}

export function timelineOf(term: number): number {
  return Math.floor(term / MAX_WRITERS);
}

/**
 * Returns the timeline of the server's last WAL record. This is up to date because a promotion
 * always writes a record.
 */
export function currentTimeline({ log, term }: Pick<PgState, 'log' | 'term'>): number {
  return timelineOf(log.at(log.length - 1)?.term ?? term);
}
