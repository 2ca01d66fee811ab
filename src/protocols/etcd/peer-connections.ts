import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import type { EtcdEffects, EtcdEnv, EtcdState } from './types.ts';

// Real members keep a stream with its own heartbeats open to every peer (rafthttp). Those heartbeats
// are not simulated: a member infers the state of its connections from Raft's messages.

/** A connection is lost after this much silence (rafthttp: ConnReadTimeout). */
export const PEER_READ_TIMEOUT_US = 5_000_000;

/** The `connectedSinceUs` of a member that has been added, but has yet to start. */
export const NEVER_CONNECTED = Number.POSITIVE_INFINITY;

/** Tells the running peers that this member has started, and so has new connections. */
export function openPeerStreams(env: EtcdEnv, effects: EtcdEffects): void {
  for (const peer of env.peers) if (peer !== env.self && env.connected(peer)) effects.send(peer, { kind: 'stream-opened' });
}

/** Records a message from a peer. After a long silence, it counts as a new connection. */
export function recordPeerContact(env: EtcdEnv, memory: EtcdState, from: MachineId): void {
  const nowUs = env.activeUs();
  const { raft } = memory;
  if ((raft.lead === from || raft.role === 'leader') && nowUs - (memory.lastContactUs[from] ?? 0) >= PEER_READ_TIMEOUT_US)
    memory.activeSinceUs[from] = nowUs;
  if (isSilent(env, memory, from)) memory.connectedSinceUs[from] = env.monotonicUs();
  memory.lastContactUs[from] = nowUs;
  memory.lastContactMonotonicUs[from] = env.monotonicUs();
}

/** Followers exchange no Raft messages, so they assume on every tick that they can reach each other. */
export function assumeFollowersReachable(env: EtcdEnv, memory: EtcdState): void {
  const { lead, voters } = memory.raft;
  if (lead === NO_MACHINE || lead === env.self) return;
  for (const peer of voters) if (peer !== lead && peer !== env.self) recordPeerContact(env, memory, peer);
}

export function isConnected(env: EtcdEnv, memory: EtcdState, peer: MachineId): boolean {
  return peer === env.self || (env.connected(peer) && !isSilent(env, memory, peer));
}

/** Skipped idle time counts as silence only if the peer was already missing heartbeats. */
function isSilent(env: EtcdEnv, memory: EtcdState, peer: MachineId): boolean {
  return (
    env.activeUs() - (memory.lastContactUs[peer] ?? 0) > 2 * env.config.tickUs &&
    env.monotonicUs() - (memory.lastContactMonotonicUs[peer] ?? 0) >= PEER_READ_TIMEOUT_US
  );
}
