import type { SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import type { LinkedList } from '../../core/linked-list.ts';
import type {
  CommitWaiter,
  LogShippingMessage,
  LogShippingState,
  ReplicationLogEntry,
} from '../../protocols/log-shipping/index.ts';
import type { OwnerClientMessage, OwnerReply } from '../../protocols/owner-routing-client.ts';
import type { RaftConfig, RaftMessage } from '../../protocols/raft/types.ts';
import type { Effects, Env } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import type { ClusterMetadata } from './metadata.ts';

export interface KafkaConfig extends RaftConfig {
  /** The number of brokers. The remaining nodes are controllers. */
  readonly brokers: number;
  readonly minInSync: number;
  readonly unclean: boolean;
  readonly maxLagUs: number;
  readonly sessionUs: number;
  /** True if a replica must fsync each record before acknowledging it. */
  readonly flushEachRecord: boolean;
}

/**
 * A record. As in a compacted topic, `set` and `delete` supersede earlier records with the same
 * key.
 */
export interface KafkaRecord {
  readonly verb: 'append' | 'set' | 'delete';
  readonly key: string;
  readonly value: string;
}

/**
 * A record as stored in the log, with the id that deduplicates an idempotent producer's retries
 * (KIP-98).
 */
export interface ProducedRecord extends KafkaRecord {
  readonly id: OpId;
}

export type KafkaQuery = { readonly verb: 'read'; readonly key: string } | (KafkaRecord & { readonly acks: string });

/**
 * Messages between a broker and the active controller. Heartbeats are implied while the connection
 * is open.
 */
type ControllerMessage =
  | { readonly kind: 'register'; readonly at: MachineId; readonly incarnation: number }
  | { readonly kind: 'metadata'; readonly metadata: ClusterMetadata }
  /**
   * A leader's request to change the in-sync replicas (AlterPartition). It applies only if the
   * metadata still has this version.
   */
  | { readonly kind: 'alter'; readonly version: number; readonly isr: readonly MachineId[] };

export type KafkaMessage =
  | OwnerClientMessage<KafkaQuery>
  | OwnerReply
  | ControllerMessage
  | RaftMessage
  | LogShippingMessage<ProducedRecord>
  | { readonly kind: 'watermark'; readonly at: number };

export interface BrokerState extends LogShippingState<ProducedRecord> {
  /** Distinguishes this run of the broker process from earlier ones. */
  readonly incarnation: number;
  /** Undefined until the controllers accept the broker's registration. */
  metadata: ClusterMetadata | undefined;
  /** The controller that the broker is connected to or will try next. */
  controller: MachineId;
  /** The connection to the controller; NO_OP between attempts. */
  session: OpId;
  /** Controller connections that have ended since one last sent metadata. */
  failedRegistrations: number;
  /** True if one of those attempts was rejected, instead of timing out. */
  wasRejected: boolean;
  /**
   * The high watermark: the number of records that all in-sync replicas have and consumers can
   * read.
   */
  watermark: number;
  readonly visible: ConsumerTable;
  /** True while the operating system has log pages to write back. */
  dirty: boolean;
  /** True while the timer that saves the high watermark is running. */
  checkpointDue: boolean;
  /** Defined while this broker believes that it is the leader. */
  leaderState: LeaderState | undefined;
}

export interface LeaderState {
  /** The log length when this broker became leader. */
  readonly epochStartOffset: number;
  /** The highest record id in the log. A record with a higher id cannot be a duplicate. */
  highestRecordId: OpId;
  /** The in-sync replicas (ISR) requested in a pending AlterPartition. */
  proposedIsr: readonly MachineId[] | undefined;
  /**
   * For each follower that is behind, the log end offset that it must reach before its lag timeout.
   */
  readonly catchUpTargets: Map<MachineId, number>;
  /** When each follower that is behind or disconnected was last known to be caught up. */
  readonly lastCaughtUpUs: Map<MachineId, number>;
  /** Followers whose lag timeout has expired. */
  readonly lagging: Set<MachineId>;
  /** Holds the writes of `waiting` while the ISR is below min.insync.replicas, so that none is acknowledged. */
  stalled: readonly CommitWaiter[];
}

export type BrokerEnv = Env<ReplicationLogEntry<ProducedRecord>, KafkaConfig>;
export type KafkaEffects = Effects<KafkaMessage>;

export const brokerTimers = timerKinds({
  replicaReconnect: 'background',
  registerAgain: 'background',
  requestTimeout: 'once',
  replicaLag: 'once',
  checkpoint: 'once',
  writeBack: 'once',
});

/** How long to wait for the response to one request (Kafka's request.timeout.ms). */
export const REQUEST_TIMEOUT_US = 30_000_000;

/**
 * Idle fetches are not simulated, so a leader learns that they have stopped when the connection
 * times out. That must happen within the lag limit.
 */
export const fetchTimeoutUs = ({ maxLagUs }: KafkaConfig): number => Math.min(REQUEST_TIMEOUT_US, maxLagUs);

/** BrokerLifecycleManager gives a controller half a session to answer a heartbeat. */
export const heartbeatTimeoutUs = ({ sessionUs }: KafkaConfig): number => Math.ceil(sessionUs / 2);

/** Error messages from Errors.java in Kafka 4.1. */
export const errors = {
  notEnoughReplicas: 'NOT_ENOUGH_REPLICAS: Messages are rejected since there are fewer in-sync replicas than required.',
  noLeader:
    'LEADER_NOT_AVAILABLE: There is no leader for this topic-partition as we are in the middle of a leadership election.',
  notLeader:
    'NOT_LEADER_OR_FOLLOWER: For requests intended only for the leader, this error indicates that the broker is not the current leader.',
  timedOut: 'REQUEST_TIMED_OUT: The request timed out.',
  offsetNotAvailable:
    'OFFSET_NOT_AVAILABLE: The leader high watermark has not caught up from a recent leader election so the offsets cannot be guaranteed to be monotonically increasing.',
  network: 'NETWORK_EXCEPTION: The server disconnected before a response was received.',
  noBroker: 'Connection to node could not be established. Node may not be available.',
} as const;

/** For each key, the value that was set or the list that appends have built. */
export type ConsumerTable = SharedMap<string, string | LinkedList<string>>;
