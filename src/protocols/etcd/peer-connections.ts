import type { MachineId } from '../../core/ids.ts';
import type { EtcdEffects, EtcdEnv, EtcdState } from './types.ts';

// Each member keeps a stream open to every peer (rafthttp). Only TCP ends it: at once if the peer's
// process dies, and after a timeout if its machine is unreachable. A paused peer stays connected.
//
// The streams are not simulated as calls. A member only notes since when each has been open (`connectedSinceUs`), which
// membership checks and timeout errors depend on. After a partition of 30 s, a stream counts as never having broken.
// After one of 200 s, it counts as open since the repair.

/** When a leader's heartbeats have filled the send buffer and a write times out. Measured on 3.5.30. */
const LEADER_TIMEOUT_US = 68_000_000;
/** When TCP keepalives fail on a quiet stream. Measured on 3.5.30. */
const FOLLOWER_TIMEOUT_US = 165_000_000;

/** The `connectedSinceUs` of a peer whose stream is closed. */
const DISCONNECTED = Number.POSITIVE_INFINITY;

/** The connections of a new cluster count as long established. */
export function createConnections(env: EtcdEnv, isFirstBoot: boolean): Map<MachineId, number> {
  return new Map(env.peers.map((peer) => [peer, isFirstBoot ? Number.NEGATIVE_INFINITY : DISCONNECTED]));
}

/** Tells the running peers that this member has started, and so has new connections. */
export function openPeerStreams(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  for (const peer of env.peers)
    if (peer !== env.self && env.connected(peer)) effects.send(peer, { kind: 'stream-opened' });
  updateConnections(env, memory);
}

/** Notes the streams that have broken, and reopens those whose peers are back. Called at start-up and on ticks. */
export function updateConnections(env: EtcdEnv, memory: EtcdState): void {
  const { connectedSinceUs, connectionCheck, raft } = memory;
  // Checking every peer on every tick would take quadratic time. Nothing changes until the next fault or repair, or
  // until an outage can have reached a timeout (`dueUs`).
  if (connectionCheck.faultUs === env.lastFaultUs() && env.monotonicUs() < connectionCheck.dueUs) return;

  let dueInUs = Number.POSITIVE_INFINITY;
  const timeoutUs = raft.role === 'leader' ? LEADER_TIMEOUT_US : FOLLOWER_TIMEOUT_US;
  for (const [peer, sinceUs] of connectedSinceUs) {
    // How long the peer's machine has been unreachable. If it is reachable, only the death of its process matters.
    const outageUs = env.outageUs(peer);
    const isBroken = outageUs === undefined ? !env.connected(peer) : outageUs >= timeoutUs;
    if (isBroken) {
      connectedSinceUs.set(peer, DISCONNECTED);
    } else if (outageUs !== undefined) {
      // The stream may yet time out. Check again after the shorter timeout, which applies if this member leads by then.
      dueInUs = Math.min(dueInUs, LEADER_TIMEOUT_US - outageUs);
    } else if (sinceUs === DISCONNECTED) {
      connectedSinceUs.set(peer, env.monotonicUs());
    }
  }
  memory.connectionCheck = { faultUs: env.lastFaultUs(), dueUs: env.monotonicUs() + dueInUs };
}

/** Notes a Raft message from a peer. If that peer was not known to have started, its stream opens now. */
export function recordPeerContact(env: EtcdEnv, memory: EtcdState, from: MachineId): void {
  memory.lastContactUs[from] = env.activeUs();
  if (!hasStarted(memory, from)) memory.connectedSinceUs.set(from, env.monotonicUs());
}

/** True for the peers that existed when this member started, and for those that have contacted it since. */
export function hasStarted({ connectedSinceUs }: EtcdState, peer: MachineId): boolean {
  return connectedSinceUs.has(peer);
}

/** True if the stream to `peer` has been open for at least `forUs` (etcdserver: isConnectedSince). */
export function isConnected(env: EtcdEnv, { connectedSinceUs }: EtcdState, peer: MachineId, forUs = 0): boolean {
  return (
    peer === env.self ||
    (env.connected(peer) && env.monotonicUs() - (connectedSinceUs.get(peer) ?? DISCONNECTED) >= forUs)
  );
}
