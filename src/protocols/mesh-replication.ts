import type { SharedList } from '../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { defineRules } from '../sim/explanation-rules.ts';
import type { CallTimeouts, Effects } from '../sim/process.ts';

/**
 * Full-mesh multi-leader replication. Each server logs its own writes and follows every peer: it
 * connects, sends its position in the peer's log, and receives all later writes. A connection
 * survives a short partition and is reopened after a crash.
 */
export interface MeshState<T> {
  /** The writes that originated on this server, in order. */
  readonly localWrites: SharedList<T>;
  readonly followers: Map<OpId, MachineId>;
  /** The connection on which each peer's writes arrive, or NO_OP if it must be reopened. */
  readonly following: Map<MachineId, OpId>;
  /** The number of writes received from each peer. */
  readonly received: Map<MachineId, number>;
}

export type MeshMessage<T> =
  /** `follow` subscribes to a server's local writes, starting at position `from`. */
  | { readonly kind: 'follow'; readonly at: MachineId; readonly from: number }
  | { readonly kind: 'write'; readonly write: T };

export const meshRules = defineRules({
  reconnecting: {
    effect: 'detected',
    template: 'the connection from {peer:node} to {node:node} broke and is being reopened',
    caption:
      '{node:each} lost the replication {peer?connection|connections} to {peer:each}, and kept trying to reconnect',
    prominence: 'background',
  },
});

type MeshEffects<T> = Pick<Effects<MeshMessage<T>>, 'call' | 'sendOnCall' | 'serving' | 'because'>;

interface MeshEnv {
  readonly self: MachineId;
}

/**
 * Keepalives are needed because a machine that restarts after a power loss has forgotten its
 * connections.
 */
const TIMEOUTS: CallTimeouts = { dialUs: 5_000_000, silenceUs: 15_000_000 };

/** Subscribes to a peer's writes. */
export function followPeer<T>(
  { self }: MeshEnv,
  mesh: MeshState<T>,
  effects: MeshEffects<T>,
  server: string,
  peer: MachineId,
): void {
  effects.serving(NO_OP);
  mesh.following.set(
    peer,
    effects.call(server, peer, { kind: 'follow', at: self, from: mesh.received.get(peer) ?? 0 }, TIMEOUTS),
  );
}

/** Registers a follower and sends it the writes that it has missed. */
export function onFollowRequest<T>(
  mesh: MeshState<T>,
  effects: MeshEffects<T>,
  call: OpId,
  { at, from }: { readonly at: MachineId; readonly from: number },
): void {
  mesh.followers.set(call, at);
  for (const write of mesh.localWrites.items.slice(from)) effects.sendOnCall(call, { kind: 'write', write });
}

/** Sends a local write to all followers. The write must already be durable. */
export function publishWrite<T>(mesh: MeshState<T>, effects: MeshEffects<T>, write: T): void {
  mesh.localWrites.push(write);
  for (const follower of mesh.followers.keys()) effects.sendOnCall(follower, { kind: 'write', write });
}

/** Handles a closed connection. Returns the peer if this server must reconnect to it. */
export function onMeshDisconnect<T>(
  { self }: MeshEnv,
  mesh: MeshState<T>,
  effects: MeshEffects<T>,
  call: OpId,
): MachineId | undefined {
  if (mesh.followers.delete(call)) return undefined;
  const peer = [...mesh.following].find(([, peerCall]) => peerCall === call)?.[0];
  if (peer === undefined) return undefined;
  mesh.following.set(peer, NO_OP);
  effects.because?.(meshRules.reconnecting, { node: self, peer });
  return peer;
}

/** True if the connection to a reachable peer has yet to be reopened. */
export function hasPendingReconnect<T>({ following }: MeshState<T>, canReach: (peer: MachineId) => boolean): boolean {
  for (const [peer, call] of following) if (call === NO_OP && canReach(peer)) return true;
  return false;
}
