import type { MachineId } from '../../core/ids.ts';
import type { QuorumEnv, QuorumSettings, QuorumState, ReplicaSlot } from './types.ts';

/**
 * True if this node believes the peer is up. A crashed process closes its connections; other
 * failures need a timeout.
 */
export function isPeerUp<K, C>(env: QuorumEnv<K, C>, state: QuorumState<K>, peer: MachineId): boolean {
  return peer === env.self || (state.detector.isUp(peer) && env.connected(peer));
}

/** The owner of the key's range and its successors on the ring. */
export function primaryReplicasOf({ ring, n }: QuorumSettings, key: string): readonly MachineId[] {
  const replicas = ring.replicas(key);
  if (replicas.length === n) return replicas;
  return Array.from({ length: n }, (_, i) => ((replicas[0] as MachineId) + i) % ring.size);
}

/**
 * The first `n` healthy nodes of the key's preference list (Dynamo, section 4.6), primaries first.
 * If no fallback is available, the slot stays with its primary.
 */
export function preferenceListOf<K, C>(
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  settings: QuorumSettings,
  key: string,
): readonly ReplicaSlot<K>[] {
  const slots = primaryReplicasOf(settings, key).map(
    (home): ReplicaSlot<K> => ({ home, at: home, done: false, copy: undefined }),
  );
  if (slots.every(({ home }) => isPeerUp(env, state, home))) return slots;
  const unavailable = slots.filter(({ home }) => !isPeerUp(env, state, home));
  for (const slot of unavailable) slot.at = findFallbackNode(env, state, settings, key, slots) ?? slot.home;
  return [...slots.filter(({ home, at }) => home === at), ...slots.filter(({ home, at }) => home !== at)];
}

/**
 * The next healthy node on the ring that can act as a fallback. The search wraps around if a node
 * may hold several replicas of a key.
 */
export function findFallbackNode<K, C>(
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  settings: QuorumSettings,
  key: string,
  slots: readonly ReplicaSlot<K>[],
): MachineId | undefined {
  const { ring, n, allowsColocation } = settings;
  const owner = ring.rangeOf(key);
  const fallbackCount = slots.filter(({ home, at }) => home !== at).length;
  const candidates = Array.from({ length: ring.size }, (_, i) => (owner + n + i) % ring.size).filter((peer) =>
    isPeerUp(env, state, peer),
  );
  if (allowsColocation) return candidates[fallbackCount % Math.max(1, candidates.length)];
  return candidates.find((peer) => !slots.some(({ home, at }) => at === peer || home === peer));
}
