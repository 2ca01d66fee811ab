import type { SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import type {
  ConnectedReplica,
  LogShippingMessage,
  LogShippingState,
  ReplicationLogEntry,
} from '../../protocols/log-shipping/index.ts';
import type { Effects, Env, Outcome } from '../../sim/process.ts';

export interface RedisConfig {
  readonly minReplicas: number;
  readonly maxLagUs: number;
  /** The appendfsync policy, or `none` if the append-only file is disabled. */
  readonly fsync: 'none' | 'no' | 'everysec' | 'always';
  readonly sentinel: boolean;
  readonly downAfterUs: number;
  readonly failoverTimeoutUs: number;
  readonly quorum: number;
  readonly cluster: boolean;
  readonly nodeTimeoutUs: number;
  /** cluster-replica-validity-factor; 0 lets a replica seek election however old its data is. */
  readonly replicaValidityFactor: number;
  readonly names: readonly string[];
}

/** A write in the replication stream. INCRBY is replicated as its result. */
export interface ReplicatedWrite {
  readonly key: string;
  /** The value written, or null if the key was deleted. */
  readonly value: string | null;
  /** True if written by INCRBY; the value is then displayed as a number. */
  readonly isCounter: boolean;
  /** Set on a DEL of a missing key, which does not advance the replication offset. */
  readonly isNoOp?: true;
  /** Set if the key expires, and on the DEL with which it did. */
  readonly expiry?: Expiry;
}

interface Expiry {
  /** A time of the wall clock. */
  readonly deadlineUs: number;
  /** The TTL that was asked for, and the call that asked. A real server keeps neither. */
  readonly ttlUs: number;
  readonly op: OpId;
}

export type RedisCommand =
  | { readonly kind: 'get'; readonly key: string }
  | {
      readonly kind: 'set';
      readonly key: string;
      readonly value: string | null;
      readonly wait: WaitOptions | undefined;
      /** The value that the key must have, or null if it must not exist. See `isScript`. */
      readonly expected?: string | null;
      /** The option PX. */
      readonly ttlUs?: number;
    }
  | { readonly kind: 'incrby'; readonly key: string; readonly delta: number; readonly wait: WaitOptions | undefined }
  /** Redis's CLIENT UNBLOCK command, which ends a WAIT early. */
  | { readonly kind: 'unblock' }
  /**
   * REPLICAOF. A `source` equal to the server itself means NO ONE. NO_MACHINE means that it was
   * told to replicate itself, which Redis accepts although it can never sync. `wasDown`: a Sentinel
   * had marked the server down, so it may have missed a failover.
   */
  | { readonly kind: 'replicaof'; readonly source: MachineId; readonly wasDown: boolean }
  | { readonly kind: 'failover' }
  /** CLUSTER FAILOVER TAKEOVER. `issuedBy` is the user's command, for explanations. */
  | { readonly kind: 'cluster-takeover'; readonly issuedBy?: OpId };

/**
 * True for a conditional write that SET NX cannot express. It stands for a Lua script that runs GET, returns 0 unless the
 * value is the expected one, and then runs SET or DEL.
 */
export const isScript = (command: RedisCommand): boolean =>
  command.kind === 'set' && command.expected !== undefined && (command.expected !== null || command.value === null);

/** The arguments of `WAIT numreplicas timeout`. A timeout of 0 waits indefinitely. */
interface WaitOptions {
  readonly replicas: number;
  readonly timeoutUs: number;
}

export type CommandResult = { readonly kind: 'result' } & Omit<Outcome, 'node'>;

/** The fields of `INFO replication` that Sentinels use. */
export interface ReplicationInfo {
  readonly kind: 'info';
  readonly isMaster: boolean;
  readonly source: MachineId;
  readonly offset: number;
  /** Breaks ties between replicas: the smaller run id is promoted. */
  readonly runId: number;
}

/** The master of a third of the slots, and the epoch in which it was elected. */
export interface ShardOwner {
  readonly node: MachineId;
  readonly epoch: number;
}

interface GossipReport {
  readonly owners: readonly ShardOwner[];
  /** The nodes that the sender marks as PFAIL: it has not heard from them for cluster-node-timeout. */
  readonly silent: readonly MachineId[];
  /** True if the sender's data is too old for automatic failover. Used only in explanations. */
  readonly outdated: boolean;
}

/** One server's view of its Redis Cluster. */
export interface ClusterState {
  /** Indexed by shard. */
  owners: readonly ShardOwner[];
  /** The highest epoch seen. */
  epoch: number;
  /** The last epoch in which this server voted. */
  voted: number;
  /**
   * The time of each peer's last gossip (by `activeUs`), and what it reported.
   */
  readonly peers: Map<MachineId, { readonly lastContactUs: number } & GossipReport>;
  /**
   * When this replica lost its replication link: undefined while the link is up, and -Infinity if it
   * has not synchronised since it restarted or its shard changed owner.
   */
  linkDownSinceUs: number | undefined;
  /** The time until which each failed master stays marked FAIL, even if it returns. */
  readonly failed: Map<MachineId, number>;
  /** This replica's latest attempt to be elected, until its shard gets a new owner. */
  election: { readonly epoch: number; votes: number; readonly retryAtUs: number } | undefined;
  /** A restarted or rejoining master rejects commands until this time. */
  writableAtUs: number;
}

export type ClusterBusMessage =
  | ({ readonly kind: 'gossip'; readonly epoch: number } & GossipReport)
  | { readonly kind: 'vote?'; readonly epoch: number; readonly master: MachineId }
  | { readonly kind: 'vote'; readonly epoch: number };

export type RedisMessage =
  | ClusterBusMessage
  /** CLUSTER SLOTS, reduced to looking up the master for one key. */
  | { readonly kind: 'master?'; readonly key: string }
  | { readonly kind: 'master'; readonly master: MachineId }
  | RedisCommand
  | CommandResult
  | ReplicationInfo
  | LogShippingMessage<ReplicatedWrite>
  /** A Sentinel opens a monitoring connection with `watch` and sends INFO on it. */
  | { readonly kind: 'watch' }
  | { readonly kind: 'info?' }
  /** PSYNC FAILOVER: a master asks a replica to take over. */
  | { readonly kind: 'takeover'; readonly length: number }
  /** REPLCONF ACK, which a replica sends every second. */
  | { readonly kind: 'ack' };

export type ReplicaReport = Pick<ConnectedReplica, 'at' | 'received' | 'lastReportUs'>;

/** A time in which a server did not run, by `activeUs`: from its last `serverCron` until it resumed. */
interface Stall {
  readonly startUs: number;
  readonly endUs: number;
  /** The replicas that were connected before it. */
  readonly replicas: readonly ReplicaReport[];
}

export interface RedisState extends LogShippingState<ReplicatedWrite> {
  readonly keys: SharedMap<string, ReplicatedWrite>;
  /** Those of `keys` that have an expiry. */
  readonly expiringKeys: SharedMap<string, ReplicatedWrite>;
  /** The replication ids that allow a partial resync: this server's and its previous masters'. */
  replicationIds: readonly number[];
  readonly runId: number;
  /** The Sentinels' monitoring connections. */
  readonly watchers: Set<OpId>;
  /** Commands deferred during an fsync (Redis is single-threaded) or a FAILOVER. */
  deferredCommands: readonly (readonly [OpId, RedisCommand])[];
  /** The target replica of a FAILOVER in progress, or NO_MACHINE. */
  successor: MachineId;
  /** The connection to the FAILOVER target. */
  failoverCall: OpId;
  /**
   * True if no master knows this server's history, so the next entries received are a full
   * snapshot.
   */
  needsFullResync: boolean;
  /**
   * The replicas of a new cluster whose handshake has not arrived. A new cluster is already
   * replicating, so they count as connected, and as last heard from at time 0.
   */
  initialReplicas: readonly MachineId[];
  /** A replica's first connection in a new cluster, which counts as established even before the master answers. */
  initialStream: OpId;
  /** When `serverCron` last ran, by `activeUs`. */
  lastCronUs: number;
  /** Set in the first second after a stall, until `serverCron` counts the good replicas again. */
  stall: Stall | undefined;
  /** This server's view of its Redis Cluster, or undefined if cluster mode is off. */
  cluster: ClusterState | undefined;
}

export type RedisEnv = Env<ReplicationLogEntry<ReplicatedWrite>, RedisConfig>;
export type RedisEffects = Effects<RedisMessage>;

/**
 * The file that names a server's master at startup. A Sentinel updates it with CONFIG REWRITE;
 * REPLICAOF alone does not.
 */
export const REDIS_CONF_FILE = 'redis.conf';

/**
 * A replication id is the `term` of log shipping. It combines an epoch, which counts promotions so that later masters
 * have higher ids, with a random part for uniqueness.
 */
const IDS_PER_EPOCH = 2 ** 31;

export function makeReplicationId(epoch: number, random: number): number {
  return epoch * IDS_PER_EPOCH + random;
}

export function replicationIdEpoch(term: number): number {
  return Math.floor(term / IDS_PER_EPOCH);
}
