import type { SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import type { MeshMessage, MeshState } from '../../protocols/mesh-replication.ts';
import type { Effects, Env } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';

/**
 * A Lamport time in the high bits and the originating node in the low bits (COPS paper, section
 * 4.3). Numeric order is a total order on writes that respects causality.
 */
export type LamportVersion = number;
const MAX_NODES = 4096;

export function makeVersion(time: number, node: MachineId): LamportVersion {
  return time * MAX_NODES + node;
}

export function lamportTimeOf(version: LamportVersion): number {
  return Math.floor(version / MAX_NODES);
}

export function originNodeOf(version: LamportVersion): MachineId {
  return version % MAX_NODES;
}

export interface Dependency {
  readonly key: string;
  readonly version: LamportVersion;
}

/** A write, as replicated to every data centre and stored on disk. */
export interface CopsWrite {
  readonly key: string;
  /** The value written, or null for a deletion. */
  readonly value: string | null;
  readonly version: LamportVersion;
  /** Only the nearest dependencies, which imply the transitive ones. */
  readonly dependencies: readonly Dependency[];
  /** The client operation that made this write, for explanations. */
  readonly by: OpId;
  /** The key's version at the origin when it accepted this write, or 0 if there was none. Also for explanations. */
  readonly overwrites: LamportVersion;
}

type ClientMessage =
  | { readonly kind: 'get'; readonly key: string }
  | ({ readonly kind: 'put' } & Omit<CopsWrite, 'version' | 'overwrites'>);

export type CopsReply =
  | { readonly kind: 'got'; readonly value: string | null; readonly version: LamportVersion | undefined }
  | { readonly kind: 'put done'; readonly version: LamportVersion };

export type CopsMessage =
  | ClientMessage
  | CopsReply
  | MeshMessage<CopsWrite>
  /** Sent by a node to itself once the write is durable. */
  | { readonly kind: 'stored'; readonly write: CopsWrite; readonly call: OpId };

export interface CopsState extends MeshState<CopsWrite> {
  /** The highest Lamport time seen so far. */
  time: number;
  /** The latest visible write of each key. */
  readonly visible: SharedMap<string, CopsWrite>;
  /** Every version applied so far, including those that lost to a newer write. */
  readonly appliedVersions: Set<LamportVersion>;
  /** Received writes whose dependencies are not yet satisfied. */
  pending: readonly CopsWrite[];
}

export type CopsEnv = Env<CopsWrite, object>;
export type CopsEffects = Effects<CopsMessage>;

export const copsTimers = timerKinds({ followAgain: 'background' });

/** The name of the server process. */
export const SERVER = 'cops';
