import type { Value } from '../../core/client-value-types.ts';
import type { SharedMap } from '../../core/copy.ts';
import type { OpId } from '../../core/ids.ts';
import type { DottedCrdt } from '../../protocols/crdt.ts';
import type { CrdtWrite } from '../../protocols/crdt-probe.ts';
import type { MeshMessage, MeshState } from '../../protocols/mesh-replication.ts';
import type { Effects as KernelEffects, Env as KernelEnv } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';

export interface RedisCommand {
  readonly name: 'GET' | 'SET' | 'DEL' | 'INCRBY' | 'SADD' | 'SREM';
  readonly key: string;
  readonly value: string;
  /** The client operation that sent the command, for explanations. */
  readonly by: OpId;
}

/** The version of a client's write, as recorded for `System.probeCopy`. */
export interface TrackedCommand {
  readonly name: RedisCommand['name'];
  readonly write: CrdtWrite;
}

export interface CommandReply {
  readonly kind: 'reply';
  readonly value?: Value;
  /** Set for commands with an integer reply. */
  readonly integer?: number;
  readonly error?: string;
}

/** A key's CRDT state after a command. `from` is the instance that ran the command. */
export interface ReplicatedUpdate {
  readonly from: number;
  readonly key: string;
  readonly crdt: DottedCrdt;
  readonly by: OpId;
}

export type ActiveActiveMessage =
  | { readonly kind: 'command'; readonly command: RedisCommand }
  | CommandReply
  | MeshMessage<ReplicatedUpdate>
  /** Sent by an instance to itself once the update is durable. */
  | { readonly kind: 'stored'; readonly update: ReplicatedUpdate };

/** An instance of the database: all keys, and the connections to the other instances. */
export interface InstanceState extends MeshState<ReplicatedUpdate> {
  readonly keys: SharedMap<string, DottedCrdt>;
}

export type InstanceEnv = KernelEnv<ReplicatedUpdate, object>;
export type InstanceEffects = KernelEffects<ActiveActiveMessage>;

export const activeActiveTimers = timerKinds({ followAgain: 'background' });
