import { type MachineId, NO_OP } from '../../core/ids.ts';
import { isPeerUp, NET_TICKTIME_US } from './cluster.ts';
import { explainSilence, onWorkerDown } from './coordinator.ts';
import { scheduleSync } from './internal-replication.ts';
import { rules } from './rules.ts';
import { type CouchEffects, type CouchEnv, type CouchState, couchTimers } from './types.ts';

// Erlang's failure detection in a cluster. Each node sends its peers a heartbeat (a tick) every 15 s. It marks a peer
// down at the first tick at which `isPeerUp` is false, and stops waiting for that peer's responses. The peer's next
// heartbeat or push marks it up again.

export const NET_TICK_INTERVAL_US = NET_TICKTIME_US / 4;

/** A restarted node considers all peers down until they answer its hello. */
export function announceRestart(env: CouchEnv, state: CouchState, effects: CouchEffects): void {
  state.down = env.peers.filter((peer) => peer !== env.self);
  for (const peer of state.down) effects.heartbeat(peer, { kind: 'hello' });
}

/** Sends heartbeats and marks silent peers down, every quarter of net_ticktime. */
export function onTick(env: CouchEnv, state: CouchState, effects: CouchEffects): void {
  effects.timer(couchTimers.tick, 0, NET_TICK_INTERVAL_US, NET_TICK_INTERVAL_US);
  for (const peer of env.peers) if (peer !== env.self) effects.heartbeat(peer, { kind: 'tick' });

  if (effects.because !== undefined) {
    for (const job of state.jobs.values()) {
      const silent = [...job.calls.values()].filter((peer) => !isPeerUp(env, state, peer));
      effects.serving(job.op);
      explainSilence(env, effects, silent);
    }
    effects.serving(NO_OP);
  }

  for (const peer of env.peers) {
    if (!isPeerUp(env, state, peer) && !state.down.includes(peer)) markPeerDown(env, state, effects, peer);
  }
}

function markPeerDown(env: CouchEnv, state: CouchState, effects: CouchEffects, peer: MachineId): void {
  state.down = [...state.down, peer];
  const silentUs = env.activeUs() - (state.lastContactUs[peer] ?? 0);
  effects.because?.(rules.nodeDown, { node: env.self, peer, limit: NET_TICKTIME_US, for: silentUs });

  // Erlang drops the connection, and with it every request that has not arrived.
  for (const [call, at] of state.workers) {
    if (at !== peer) continue;
    effects.reset(call);
    state.workers.delete(call);
  }

  // The loops run over copies, because a job may finish or start its write.
  for (const job of [...state.jobs.values()]) {
    for (const [call, at] of [...job.calls]) {
      if (at !== peer) continue;
      effects.serving(job.op);
      onWorkerDown(env, state, effects, job, call);
    }
  }
  effects.serving(NO_OP);
}

/**
 * Records contact with a peer. If its connection had ended, schedules a full sync
 * (mem3_sync:initial_sync).
 */
export function markPeerAlive(env: CouchEnv, state: CouchState, effects: CouchEffects, from: MachineId): void {
  const wasConnected = isPeerUp(env, state, from) && !state.down.includes(from);
  state.lastContactUs[from] = env.activeUs();
  if (wasConnected) return;
  state.down = state.down.filter((peer) => peer !== from);
  scheduleSync(env, state, effects, [...state.docs.map.keys()], from);
}
