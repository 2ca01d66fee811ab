import type { SharedMap, SharedRef } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import type { RaftConfig, RaftMessage, RaftRecord, RaftState } from '../../protocols/raft/types.ts';
import type { Effects, Env } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';

export interface DdbConfig extends RaftConfig {
  /**
   * `none`: the nodes are zones of one region. Otherwise they are regions of a global table, with
   * eventual (MREC) or strong (MRSC) consistency.
   */
  readonly global: 'none' | 'MREC' | 'MRSC';
  readonly partitions: number;
  /** How long a leader may serve reads locally after a majority has granted its lease. */
  readonly leaseUs: number;
}

/** A string, or a number produced by ADD. */
export type AttributeValue = string | number;

/** A PutItem, DeleteItem or UpdateItem request, as stored in the log. */
export interface ItemMutation {
  readonly kind: 'put' | 'delete' | 'add';
  readonly key: string;
  readonly value: AttributeValue | null;
  /** The value that the ConditionExpression requires; null if the item must not exist. */
  readonly expected?: AttributeValue | null;
  /** The region of a global table that received the request. */
  readonly region: MachineId;
}

export type ClientMessage =
  | { readonly kind: 'get'; readonly key: string; readonly consistent: boolean }
  | { readonly kind: 'change'; readonly change: Omit<ItemMutation, 'region'> };

export const requestKey = (message: ClientMessage): string =>
  message.kind === 'get' ? message.key : message.change.key;

export type DdbReply =
  | { readonly kind: 'item'; readonly value: AttributeValue | null }
  | { readonly kind: 'changed' }
  | DdbException;

export interface DdbException {
  readonly kind: 'exception';
  readonly error: string;
  /** True if the request certainly had no effect. */
  readonly definite: boolean;
  /** Set if a ConditionExpression was false. */
  readonly compared?: true;
}

/** An item in a global table with eventual consistency. A null value is a deletion. */
export interface TimestampedItem {
  readonly key: string;
  readonly value: AttributeValue | null;
  /**
   * The last-writer-wins timestamp, in microseconds, from the clock of the region that wrote the
   * item.
   */
  readonly ts: number;
  readonly region: MachineId;
  readonly by: OpId;
  /** The item that an ADD incremented. Used only in explanations. */
  readonly addedTo: SharedRef<TimestampedItem> | undefined;
}

export type DdbMessage =
  | ClientMessage
  | DdbReply
  | RaftMessage
  /** A client request that a router forwards to the leader. */
  | { readonly kind: 'forwarded'; readonly from: MachineId; readonly request: ClientMessage }
  /** A lease request or grant. Both carry the time of the leader's request. */
  | { readonly kind: 'lease?' | 'lease'; readonly term: number; readonly requestedAtUs: number }
  | { readonly kind: 'stream'; readonly items: readonly TimestampedItem[] }
  | { readonly kind: 'streamed' };

/** The state of one replica of a partition. */
export interface ReplicaState {
  readonly raft: RaftState;
  readonly store: SharedMap<string, AttributeValue>;
  /** Writes that are waiting for their log entry to be applied. */
  readonly pendingWrites: Set<OpId>;
  /** The leader to which each of the router's open calls went. */
  readonly routedTo: Map<OpId, MachineId>;
  /** On the leader, the time at which its lease expires. */
  leaseUntilUs: number;
  /** On the leader, for each voter: when the leader sent the latest lease request that this voter has granted. */
  readonly lastContactUs: number[];
  /**
   * This replica does not vote until this time, because it granted a lease or may have done so
   * before restarting.
   */
  promisedUntilUs: number;
  /** Consistent reads that wait until the lease is renewed. */
  pendingReads: readonly (readonly [call: OpId, key: string])[];
}

/** One region of a global table with eventual consistency. */
export interface RegionState {
  readonly items: SharedMap<string, TimestampedItem>;
  /** The keys that each other region may be missing. */
  readonly unreplicatedKeys: Map<MachineId, readonly string[]>;
  /** The open calls that carry items to other regions. */
  readonly streams: Map<OpId, { readonly peer: MachineId; readonly sent: readonly TimestampedItem[] }>;
}

export type ReplicaEnv = Env<RaftRecord, DdbConfig>;
export type RegionEnv = Env<TimestampedItem, DdbConfig>;
export type DdbEffects = Effects<DdbMessage>;

export const replicaTimers = timerKinds({ tick: 'background', leaderSilent: 'once' });
export const regionTimers = timerKinds({ stream: 'once', streamRetry: 'background' });
