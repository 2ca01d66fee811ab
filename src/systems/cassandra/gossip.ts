import type { MachineId } from '../../core/ids.ts';
import { rules } from './rules.ts';
import {
  type CassandraEffects,
  type CassandraEnv,
  type CassandraState,
  cassandraTimers,
  GOSSIP_INTERVAL_US,
} from './state.ts';

// Gossip (gms/Gossiper): once a second, each node sends all others the latest heartbeat that it knows for every node.
// Heartbeats are thus relayed: if the link between a and b breaks, c passes theirs on, and neither is marked down. A
// real node contacts up to three peers a second, with the same result within seconds.
//
//   state.heartbeats[p]              The latest heartbeat of p, which is a reading of p's own clock.
//   state.peers.lastHeartbeatUs[p]   When that heartbeat arrived, by this node's clock.
//
// Both clocks are `activeUs`, which excludes skipped idle time. `state.peers` is the failure detector (phi-accrual.ts).
// Its suspicion of a peer, *phi*, grows with the silence. At the threshold it *convicts* the peer: it marks it down.

/** After a peer has been silent this long, its heartbeat is also taken from other nodes' gossip. */
const SILENCE_THRESHOLD_US = 1_500_000;

function isSilent(state: CassandraState, peer: MachineId, nowUs: number): boolean {
  return nowUs - (state.peers.lastHeartbeatUs[peer] as number) > SILENCE_THRESHOLD_US;
}

/** Sends this node's gossip, notes which peers are silent, and runs the failure detector. */
export function onGossipTimer(env: CassandraEnv, state: CassandraState, effects: CassandraEffects): void {
  effects.timer(cassandraTimers.gossip, 0, GOSSIP_INTERVAL_US, GOSSIP_INTERVAL_US);
  const nowUs = env.activeUs();
  state.heartbeats[env.self] = nowUs;
  const message = { kind: 'gossip', heartbeats: state.heartbeats.slice() } as const;

  state.silentPeers = [];
  for (let peer = 0; peer < env.size; peer++) {
    if (peer === env.self) continue;
    effects.heartbeat(peer, message);
    if (isSilent(state, peer, nowUs)) state.silentPeers.push(peer);
  }
  runFailureDetector(env, state, effects, nowUs);
}

/**
 * Marks silent peers down. A real node checks once a second; the model checks exactly when phi
 * crosses the threshold, so that the timing does not depend on the gossip phase.
 */
export function runFailureDetector(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  nowUs: number,
): void {
  const convicted = state.peers.convict(env.self, env.config.phiThreshold, nowUs, env.monotonicUs());

  // The next conviction needs its own timer if it may be due before the next round of gossip.
  const remainingUs = state.peers.dueUs - nowUs;
  if (remainingUs <= GOSSIP_INTERVAL_US) effects.timer(cassandraTimers.failureDetector, 0, remainingUs, remainingUs);

  for (const peer of convicted) {
    // The peer's measured latency no longer counts when a read chooses its replicas.
    state.unscored.add(peer);
    const silence = nowUs - (state.peers.lastHeartbeatUs[peer] as number);
    effects.because?.(rules.convicted, { node: env.self, peer, silence, phi: state.peers.phi(peer, nowUs).toFixed(1) });
  }
}

export function onGossip(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  from: MachineId,
  heartbeats: Float64Array,
): void {
  const nowUs = env.activeUs();
  // Reply at once, so that the peer need not wait a second to learn that the link is back.
  if (isSilent(state, from, nowUs)) {
    state.heartbeats[env.self] = nowUs;
    effects.heartbeat(from, { kind: 'gossip', heartbeats: state.heartbeats.slice() });
  }

  recordHeartbeat(env, state, effects, from, heartbeats, nowUs);
  for (const peer of state.silentPeers)
    if (peer !== from) recordHeartbeat(env, state, effects, peer, heartbeats, nowUs);
}

/** A newer heartbeat shows that the peer is alive, even if another node relayed it. */
function recordHeartbeat(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  peer: MachineId,
  heartbeats: Float64Array,
  nowUs: number,
): void {
  const heartbeat = heartbeats[peer] as number;
  if (heartbeat <= (state.heartbeats[peer] as number)) return;
  state.heartbeats[peer] = heartbeat;
  const downSinceUs = state.peers.downSinceUs[peer] as number;
  const wasDown = state.peers.recordHeartbeat(peer, nowUs);
  if (wasDown) effects.because?.(rules.markedUp, { node: env.self, peer, down: env.monotonicUs() - downSinceUs });
}

/** Whether the failure detector has yet to mark a silent peer down or a reachable peer up. */
export function isStatusChangePending(
  env: CassandraEnv,
  state: CassandraState,
  peer: MachineId,
  reachable: boolean,
): boolean {
  if (!state.peers.isUp(peer)) return reachable;
  return !reachable && isSilent(state, peer, env.activeUs());
}
