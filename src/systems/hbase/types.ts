import type { SharedList, SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import type { DataOwner, OwnerClientMessage, OwnerReply } from '../../protocols/owner-routing-client.ts';
import type { SessionConnection } from '../../protocols/zookeeper/session-connection.ts';
import type { ZkConfig } from '../../protocols/zookeeper/types.ts';
import type { Effects, Env, Outcome } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';

export interface HBaseConfig extends ZkConfig {
  /** The number of region servers. Nodes with higher ids are supporting nodes. */
  readonly servers: number;
  readonly hsync: boolean;
}

/** A string or a counter. */
export type CellValue = string | number;

export type Mutation =
  | { readonly verb: 'put'; readonly key: string; readonly value: string | null; readonly expected?: string | null }
  | { readonly verb: 'increment'; readonly key: string; readonly delta: number };

export type HBaseQuery = Mutation | { readonly verb: 'get'; readonly key: string; readonly timeline: boolean };

/** A write-ahead log entry. `id` identifies the request and serves as its nonce. */
export interface WalEdit {
  readonly id: OpId;
  readonly key: string;
  readonly value: CellValue | null;
}

/**
 * The region's row in hbase:meta: its owner, and an epoch that rises with each reassignment. A restarted server has a
 * new session and counts as a different server.
 */
export interface RegionAssignment extends DataOwner {
  readonly session: number;
}

/** Exceeds every server's id plus 1, so that the session ids of different starts do not overlap. */
const SESSIONS_PER_START = 4096;

/** A ZooKeeper session id that is unique to one incarnation of a region server. */
export const zkSessionId = (server: MachineId, startCount: number): number =>
  startCount * SESSIONS_PER_START + server + 1;
export const serverZnodePath = (session: number): string => `hbase/rs/${session}`;

/**
 * A WAL file in HDFS and the DataNodes that store it. Ids are ordered by the writer's epoch, then
 * by creation.
 */
export interface WalFile {
  readonly id: number;
  readonly nodes: readonly MachineId[];
}

export const WAL_FILES_PER_EPOCH = 1_000_000;

export type HBaseMessage =
  | OwnerClientMessage<HBaseQuery>
  | OwnerReply
  // Messages between region servers and the HBase master.
  | { readonly kind: 'report'; readonly at: MachineId; readonly session: number }
  | ({ readonly kind: 'assigned' } & RegionAssignment)
  // NameNode messages. A lease grants the right to write; a request with `file` also makes that the
  // current WAL file.
  | { readonly kind: 'lease?'; readonly epoch: number; readonly file?: WalFile }
  | { readonly kind: 'lease'; readonly file: WalFile }
  | { readonly kind: 'lease lost' }
  // DataNode messages. `edits` also goes to secondary replicas that tail the WAL.
  | { readonly kind: 'create'; readonly file: number; readonly edits: readonly WalEdit[] }
  | { readonly kind: 'recover'; readonly file: number }
  | { readonly kind: 'edits'; readonly edits: readonly WalEdit[] }
  | { readonly kind: 'written' }
  | { readonly kind: 'tail'; readonly epoch: number };

export interface Region {
  readonly edits: SharedList<WalEdit>;
  readonly rows: SharedMap<string, CellValue>;
  /** The outcome of each request, used to deduplicate retries. */
  readonly outcomes: SharedMap<OpId, Outcome>;
}

export interface PendingMutation {
  readonly call: OpId;
  readonly id: OpId;
  readonly mutation: Mutation;
  /** The time by which the mutation must be in the WAL, on the monotonic clock. */
  readonly deadlineUs: number;
}

/** The region owner's write-ahead log and the mutations that are waiting for it. wal.ts describes the stages. */
export interface Wal {
  readonly epoch: number;
  stage: 'lease' | 'recover' | 'create' | 'register' | 'write';
  /** True once the region is open, with its edits in a file registered with the NameNode. A log roll leaves it true. */
  online: boolean;
  /** True while the `logSyncTimeout` timer is running. */
  syncTimerSet: boolean;
  /** The id of the file that is being created or written. */
  file: number;
  /** The HDFS connections used in the current stage of recovering, creating or writing the log. */
  readonly calls: Map<OpId, MachineId>;
  /** Those of `calls` whose response is awaited. */
  readonly outstanding: Set<OpId>;
  /**
   * The edits being written: those of `batch`, or all that were recovered from the previous owner.
   */
  edits: readonly WalEdit[];
  /** The mutations being written, each with the outcome that its client will get once HDFS has the edits. */
  batch: readonly { readonly pending: PendingMutation; readonly outcome: Outcome }[];
  /** The mutations that wait for the next batch. */
  queue: readonly PendingMutation[];
  /** The calls on which secondary replicas tail the log. */
  readonly secondaries: Set<OpId>;
  /** How many of the region's edits the secondaries may have. The others wait for the next poll of the log. */
  shipped: number;
}

export interface RegionServerState {
  zk: SessionConnection;
  /** True once the server's ephemeral znode exists. */
  registered: boolean;
  /** The connections to the master and, on a secondary, to the primary; NO_OP between attempts. */
  masterCall: OpId;
  primaryCall: OpId;
  /** True from the loss of the master's connection until its next message. */
  masterLost: boolean;
  /** True if the primary's next message will be a snapshot of the whole region. */
  awaitsSnapshot: boolean;
  assignment: RegionAssignment | undefined;
  region: Region | undefined;
  /** Defined only on a server that believes that it owns the region. */
  wal: Wal | undefined;
}

/** A region server's one disk record is the number of times that it has started. */
export type ServerEnv = Env<number, HBaseConfig>;
export type HBaseEffects = Effects<HBaseMessage>;

export const regionServerTimers = timerKinds({
  reconnect: 'background',
  logRetry: 'background',
  leaseRecovery: 'once',
  logSyncTimeout: 'once',
  logPoll: 'once',
});

/**
 * RPC timeouts for connecting (hbase.ipc.client.socket.timeout.connect) and for a response
 * (hbase.rpc.timeout, dfs.client.socket-timeout).
 */
export const RPC_TIMEOUTS = { dialUs: 10_000_000, silenceUs: 60_000_000 } as const;
export const RETRY_DELAY_US = 1_000_000;

export const NOT_SERVING_ERROR = 'NotServingRegionException: Region is not online';

/** The machine that runs a single-instance process. */
export const hostOfProcess = (env: Pick<Env<never, unknown>, 'machinesRunning'>, process: string): MachineId =>
  env.machinesRunning(process)[0] as MachineId;
