import { NO_OP } from '../../core/ids.ts';
import { US_PER_S } from '../../core/units.ts';
import { openPeerStreams } from './peer-connections.ts';
import { etcdRules as rules } from './rules.ts';
import {
  DOWNGRADE_KEY,
  type EtcdEffects,
  type EtcdEnv,
  type EtcdMessage,
  type EtcdState,
  etcdTimers,
  type JoinCheck,
} from './types.ts';

// Before a new member starts Raft, it asks each peer in turn for its version, and then asks them
// whether a downgrade is enabled until one answers (isCompatibleWithCluster). The second question is
// a linearizable read, so it times out if the quorum depends on the new member itself.

const VERSION: EtcdMessage = { kind: 'ping' };
const DOWNGRADE: EtcdMessage = { kind: 'range', key: DOWNGRADE_KEY, serializable: false, timeoutUs: 0, repeats: false };

/** `members` is `--initial-cluster`, which leaves out former members. */
export function startJoinCheck(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, members = env.peers): void {
  const peers = members.filter((peer) => peer !== env.self);
  // In a healthy cluster, the checks end before an operator could cause a fault, so they are skipped.
  if (peers.length > 1 && env.areHealthy(peers)) {
    openPeerStreams(env, memory, effects);
    return;
  }
  const requests = [VERSION, DOWNGRADE].flatMap((message) => peers.map((peer) => ({ peer, message })));
  askNextPeer(env, memory, effects, requests);
}

/** Continues after the current request has ended, with or without a reply. */
export function continueJoinCheck(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, reply?: EtcdMessage): void {
  if (memory.joinCheck !== undefined)
    askNextPeer(env, memory, effects, reply?.kind === 'found' ? [] : memory.joinCheck.remaining);
}

export function onJoinRequestTimeout(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  if (memory.joinCheck !== undefined) effects.close(memory.joinCheck.call);
  continueJoinCheck(env, memory, effects);
}

function askNextPeer(
  env: EtcdEnv,
  memory: EtcdState,
  effects: EtcdEffects,
  [next, ...remaining]: JoinCheck['remaining'],
): void {
  effects.serving(NO_OP);
  if (next === undefined) {
    memory.joinCheck = undefined;
    effects.cancel(etcdTimers.joinRequest, 0);
    effects.because?.(rules.joined, { node: env.self });
    openPeerStreams(env, memory, effects);
    return;
  }
  // etcd's PeerDialTimeout.
  const dialUs = US_PER_S + env.config.electionTicks * env.config.tickUs;
  memory.joinCheck = { call: effects.call('etcd', next.peer, next.message, { dialUs }), remaining };
  effects.timer(etcdTimers.joinRequest, 0, env.config.requestTimeoutUs, env.config.requestTimeoutUs);
}
