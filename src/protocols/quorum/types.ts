import type { SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import type { PendingTable } from '../../core/pending-table.ts';
import type { Env as KernelEnv, Outcome, Effects as SimEffects } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import type { LostConflict } from '../lost-conflicts.ts';
import type { MerkleTree } from '../merkle-tree.ts';
import type { TokenRing } from '../token-ring.ts';
import type { Dot, VersionVector } from '../version-vector.ts';
import type { WriteStatus } from '../write-tracking.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { CartEdit, Sibling } from './shopping-cart.ts';

/**
 * The data model of a leaderless store with sloppy quorums, after Dynamo (DeCandia et al., 2007).
 * `K` is one replica's state of a key, and `W` is a client's update.
 */
export interface QuorumDataModel<K, W> {
  readonly empty: K;
  /**
   * Merges two replicas' states of a key. If one subsumes the other, it must return that same
   * object.
   */
  merge(a: K, b: K): K;
  /**
   * Applies an update on the coordinator and returns the state to replicate. `dot` is unique for
   * the key.
   */
  write(existing: K, change: W, dot: Dot, by: OpId): K;
  /** Identifies the same update for `QuorumDialect.statusOf`. Undefined if it changes nothing. */
  track(existing: K, change: W, dot: Dot, by: OpId): object | undefined;
  vectorOf(copy: K): VersionVector;
  /**
   * Set if a node that has forgotten a key must write it under a new actor id. That is needed when
   * a vector entry implies that all earlier updates of its actor were seen.
   */
  readonly usesActorEpochs?: true;
  /** A canonical encoding, which is hashed into Merkle trees. */
  serialize(copy: K): string;
}

/** The configuration that the shared quorum protocol needs. Times are in microseconds. */
export interface QuorumSettings {
  readonly ring: TokenRing;
  /** The replication factor. */
  readonly n: number;
  /** True if one node may hold several replicas of a key when too few nodes are up. */
  readonly allowsColocation: boolean;
  /**
   * How long to wait for a replica before using a fallback. If 0, fallbacks replace only nodes
   * already marked down.
   */
  readonly replicaTimeoutUs: number;
  readonly requestTimeoutUs: number;
  /**
   * A node is marked down after this long without a heartbeat. If 0, only an unanswered request
   * marks it down.
   */
  readonly silenceUs: number;
  /** The interval of heartbeats, hinted handoff and anti-entropy. */
  readonly tickUs: number;
  /** How long a tombstone is kept once all primaries have it. If undefined, it is kept for ever. */
  readonly reapDelayUs?: number | undefined;
}

/** The number of responses required in total (R or W) and from primary replicas (PR or PW). */
export interface QuorumRequirement {
  readonly all: number;
  readonly primary: number;
  /**
   * If set, "not found" responses do not count towards a read quorum, and this many of them end the
   * read.
   */
  readonly notFound?: number;
}

export type QuorumClientMessage<W> =
  | {
      readonly kind: 'get';
      readonly key: string;
      readonly need: QuorumRequirement;
      readonly by: OpId;
      readonly precedesWrite: boolean;
    }
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly need: QuorumRequirement;
      readonly change: W;
      /** The client operation, and its edit if it writes a cart. Only explanations use them. */
      readonly by: OpId;
      readonly cart: CartEdit | undefined;
    };

export type QuorumReply<K> =
  | { readonly kind: 'got'; readonly copy: K }
  | { readonly kind: 'done'; readonly copy: K }
  /** `copy` is the partial result gathered before the failure. */
  | { readonly kind: 'error'; readonly status: Outcome['status']; readonly error: string; readonly copy?: K };

type Rows<K> = readonly (readonly [key: string, copy: K])[];

/**
 * A message between servers. `homes` lists the primary replicas on whose behalf a value is stored.
 */
export type QuorumPeerMessage<K> =
  | {
      readonly kind: 'store';
      readonly id: number;
      readonly key: string;
      readonly copy: K;
      readonly homes: readonly MachineId[];
    }
  | { readonly kind: 'stored'; readonly id: number }
  | { readonly kind: 'fetch'; readonly id: number; readonly key: string }
  | { readonly kind: 'fetched'; readonly id: number; readonly copy: K }
  | { readonly kind: 'repair'; readonly key: string; readonly copy: K; readonly homes: readonly MachineId[] }
  | { readonly kind: 'reap'; readonly key: string; readonly copy: K }
  | { readonly kind: 'handoff'; readonly key: string; readonly copy: K }
  | { readonly kind: 'handoff-ack'; readonly key: string; readonly copy: K }
  | { readonly kind: 'tick' }
  | { readonly kind: 'tock' }
  | { readonly kind: 'compare'; readonly tree: MerkleTree }
  | { readonly kind: 'equal' }
  | { readonly kind: 'rows'; readonly leaves: readonly number[]; readonly rows: Rows<K>; readonly isReply: boolean };

export type QuorumMessage<K, W> = QuorumClientMessage<W> | QuorumReply<K> | QuorumPeerMessage<K>;

/** The version of a client's write, as recorded for `System.probeCopy`. */
export interface TrackedWrite {
  readonly write: object;
  readonly cart: CartEdit | undefined;
}

/** A value that a fallback node stores until the primary replica, `home`, is back. */
export interface HandoffHint<K> {
  readonly home: MachineId;
  readonly key: string;
  readonly copy: K;
}

/** An on-disk record. `count` is the last dot that this node allocated for the key. */
export type QuorumLogRecord<K> =
  | { readonly kind: 'copy'; readonly key: string; readonly copy: K; readonly count: number }
  | { readonly kind: 'hint'; readonly home: MachineId; readonly key: string; readonly copy: K; readonly count: number }
  | { readonly kind: 'handed-off'; readonly home: MachineId; readonly key: string }
  | { readonly kind: 'reaped'; readonly key: string; readonly count: number }
  | { readonly kind: 'count'; readonly key: string; readonly count: number };

/**
 * One of a request's N replicas. `home` is the primary, and `at` is the node actually used, which
 * may be a fallback.
 */
export interface ReplicaSlot<K> {
  readonly home: MachineId;
  at: MachineId;
  done: boolean;
  /** The replica's response to a read. */
  copy: K | undefined;
}

export interface CoordinatedRequest<K> {
  readonly id: number;
  readonly op: OpId;
  /** The client's command, whereas `op` is the call to answer. Only explanations use it. */
  readonly by: OpId;
  readonly precedesWrite: boolean;
  readonly kind: 'get' | 'put';
  readonly key: string;
  readonly need: QuorumRequirement;
  readonly slots: readonly ReplicaSlot<K>[];
  copy: K;
  readonly sinceUs: number;
  replied: boolean;
}

export interface QuorumState<K> {
  readonly data: SharedMap<string, K>;
  /** The values awaiting hinted handoff, keyed by target node and key (see `hintKey`). */
  readonly hints: SharedMap<string, HandoffHint<K>>;
  /** For each key, the nodes for which a hint is stored, oldest first. */
  readonly hintHomes: SharedMap<string, readonly MachineId[]>;
  readonly dotCounters: SharedMap<string, number>;
  readonly requests: PendingTable<CoordinatedRequest<K>>;
  nextRequestId: number;
  readonly detector: FailureDetector;
  /** Neighbours with which anti-entropy is due. */
  readonly peersToSync: Set<MachineId>;
  /** Client requests forwarded to another coordinator, by call id. */
  readonly forwarded: PendingTable<ForwardedRequest>;
  /** Tombstones that are due for removal, by timer tag. */
  readonly pendingReaps: PendingTable<{ readonly key: string; readonly copy: K }>;
  compactAt: number;
}

interface ForwardedRequest {
  readonly op: OpId;
  readonly at: MachineId;
  readonly message: unknown;
}

export const quorumTimers = timerKinds({
  tick: 'background',
  replicaTimeout: 'once',
  requestTimeout: 'once',
  tombstoneRemoval: 'once',
});

export type QuorumEnv<K, C> = KernelEnv<QuorumLogRecord<K>, C>;
export type QuorumEffects<K, W> = SimEffects<QuorumMessage<K, W>>;

/** The system-specific parts of a Dynamo-style server. */
export interface QuorumDialect<K, W, C> {
  /** The name of the server process. */
  readonly process: string;
  readonly store: QuorumDataModel<K, W>;
  /** How the concurrent values of a key are presented, or undefined if it has only one. */
  readonly resolutionOf: (copy: K, config: C) => 'siblings' | 'last write wins' | undefined;
  /** The concurrent values that a read returns, excluding tombstones. Empty for a CRDT. */
  siblingsOf(copy: K, config: C): readonly Sibling[];
  /** The writes that a key still stores, but that reads do not return. */
  losersOf(copy: K, config: C): readonly LostConflict[];
  /** For a store with sets: the element that an update removes, and the add that keeps one. */
  removedElementOf?(change: W): string | undefined;
  findWinningAdd?(copy: K, element: string): Omit<LostConflict, 'op'> | undefined;
  statusOf(copy: K, write: object, config: C): WriteStatus | undefined;
  settings(config: C): QuorumSettings;
  /** True if a node outside the preference list coordinates a read instead of forwarding it. */
  readonly coordinatesAnyRead?: boolean;
  /** True if read repair updates fallbacks as well as primaries. */
  readonly repairsFallbacks?: boolean;
  /** Needed only by stores that remove tombstones. */
  isTombstone?(copy: K, config: C): boolean;
  /**
   * Rejects a request up front if too few replicas, or too few primaries, are reachable. `why` is a
   * clause for the explanation.
   */
  refusal(
    config: C,
    kind: 'get' | 'put',
    need: QuorumRequirement,
    slots: number,
    primary: number,
  ): { readonly error: string; readonly why: string } | undefined;
  /** The outcome of a request that did not reach its quorum. */
  quorumError(
    kind: 'get' | 'put',
    need: QuorumRequirement,
    have: QuorumRequirement,
    late: boolean,
  ): { readonly status: Outcome['status']; readonly error: string };
}
