import type { MachineId, OpId } from '../../core/ids.ts';
import type { LogShippingMessage, LogShippingState, ReplicationLogEntry } from '../../protocols/log-shipping/index.ts';
import type { RowValue } from '../../protocols/mvcc/row-versions.ts';
import type {
  CommitId,
  SqlMessage,
  SqlQuery,
  SqlState,
  SqlTxn,
  StatementResult,
} from '../../protocols/mvcc/sql-server.ts';
import type { Effects, Env } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';

export type IsolationLevel = 'read-uncommitted' | 'read-committed' | 'repeatable-read' | 'serializable';

export interface MysqlConfig {
  /**
   * The number of replica acknowledgements a commit waits for; 0 means asynchronous replication.
   */
  readonly requiredAcks: number;
  readonly semiSyncTimeoutUs: number;
  /**
   * True for the wait point AFTER_COMMIT, at which a commit is visible while its client is still
   * waiting.
   */
  readonly waitAfterCommit: boolean;
  /** True if replicas reject writes (super_read_only). */
  readonly readOnly: boolean;
  /** How long a replica waits for data before it reconnects (replica_net_timeout). */
  readonly netTimeoutUs: number;
  /** SOURCE_RETRY_COUNT; 0 means no limit. */
  readonly retryCount: number;
  readonly lockWaitTimeoutUs: number;
  readonly names: readonly string[];
}

/** A global transaction id: the originating server and a sequence number on that server. */
export interface Gtid {
  readonly server: MachineId;
  readonly number: number;
}

/**
 * A row change in the binlog. An insert requires the row to be absent, and an update or delete
 * requires it to exist; otherwise replication stops.
 */
export interface RowEvent {
  readonly kind: 'insert' | 'update' | 'delete';
  readonly key: string;
  readonly value: RowValue;
}

export interface BinlogTransaction {
  readonly gtid: Gtid;
  /**
   * The commit time. It excludes clock offset, because replicas correct for that
   * (clock_diff_with_master).
   */
  readonly atUs: number;
  readonly events: readonly RowEvent[];
}

/**
 * A transaction that this server has executed but its source has not: a local write, or one left
 * over from before a failover. It was executed after log position `after`.
 */
export interface ErrantTransaction {
  readonly after: number;
  readonly op: OpId;
  readonly change: BinlogTransaction;
}

export interface CommitVersion extends CommitId {
  /** The keys that the transaction incremented. */
  readonly increments: readonly string[];
}

export type Query = SqlQuery<IsolationLevel>;

export type ReplicationThread = 'io' | 'sql' | 'both';

export type AdminCommand = {
  /** The number of the user's command, for explanations. */
  readonly issuedBy?: OpId;
} & (
  | { readonly kind: 'promote'; readonly discardsRelayLog: boolean }
  | { readonly kind: 'status' }
  | { readonly kind: 'replica'; readonly source: MachineId }
  | { readonly kind: 'clone'; readonly source: MachineId }
  | { readonly kind: 'threads'; readonly which: ReplicationThread; readonly run: boolean }
);

/** Everything that a donor has executed. */
export interface CloneData {
  readonly kind: 'clone data';
  readonly log: readonly ReplicationLogEntry<BinlogTransaction>[];
  readonly errants: readonly ErrantTransaction[];
}

export type MysqlMessage =
  | SqlMessage<Query>
  | AdminCommand
  | { readonly kind: 'clone request' }
  | CloneData
  /** From a server to itself: a commit is flushed. */
  | { readonly kind: 'synced'; readonly call: OpId }
  | LogShippingMessage<BinlogTransaction>;

export interface Txn extends SqlTxn<IsolationLevel> {
  /** The missing keys whose gaps it has locked (gap-locks.ts). */
  gaps: readonly string[];
  /** The rows that it has a shared lock on because its INSERT found them. */
  duplicates: readonly string[];
}

/** The position of a commit on a replica, which is kept with the errant transactions instead of in the log. */
export const NOT_IN_LOG = 0;

/** A commit that has not been acknowledged yet, with its binlog position (or `NOT_IN_LOG`) and the result to send. */
interface PendingCommit {
  readonly txn: OpId;
  readonly at: number;
  readonly result: StatementResult;
}

export interface MysqlState extends LogShippingState<BinlogTransaction>, SqlState<Txn, Query> {
  /** Keyed by the client's call. */
  readonly committing: Map<OpId, PendingCommit>;
  /**
   * True while semi-synchronous replication is in effect (Rpl_semi_sync_source_status). The next
   * two fields count commits with and without a replica's acknowledgement
   * (Rpl_semi_sync_source_yes_tx and _no_tx).
   */
  semiSyncActive: boolean;
  ackedCommits: number;
  unackedCommits: number;
  /** In the order of execution. Some may have entered the log since (see `unloggedErrants`). */
  errants: readonly ErrantTransaction[];
  /** The number of transactions that originated on this server. */
  lastGtidNumber: number;
  /** Whether each replication thread is stopped, by STOP REPLICA, the retry limit or an error. */
  ioStopped: boolean;
  sqlStopped: boolean;
  /** The error that stopped the SQL thread. It remains until that thread is started again. */
  applyError: { readonly gtid: Gtid; readonly message: string } | undefined;
  /** The error with which the source refused the I/O thread. It remains until that thread is started again. */
  sourceError: string | undefined;
  /** The clones in progress, by their call to the donor. `call` is the client's. */
  readonly clones: Map<OpId, { readonly call: OpId; readonly donor: MachineId }>;
  /** The last connection on which the source responded since the I/O thread started. */
  confirmedStream: OpId;
  /** Consecutive failed attempts to connect to the source. */
  failedConnects: number;
}

export const SERVER_GONE_ERROR = 'ERROR 2006 (HY000): MySQL server has gone away';
export const READ_ONLY_ERROR =
  'ERROR 1290 (HY000): The MySQL server is running with the --super-read-only option so it cannot execute this statement';

export type MysqlEnv = Env<ReplicationLogEntry<BinlogTransaction>, MysqlConfig>;
export type MysqlEffects = Effects<MysqlMessage>;

export const mysqlTimers = timerKinds({
  replicaReconnect: 'background',
  status: 'once',
  semiSync: 'once',
  lockWait: 'once',
});

export const CONNECTION_REFUSED_ERROR = "ERROR 2003 (HY000): Can't connect to MySQL server (111)";
