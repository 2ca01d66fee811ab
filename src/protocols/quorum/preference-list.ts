import type { MachineId } from '../../core/ids.ts';
import type { QuorumEnv, QuorumSettings, QuorumState, ReplicaSlot } from './types.ts';

// Chooses the nodes for a request. A key has `n` *primaries*: the owner of its range and the next nodes on the ring. A
// request has one *slot* for each, whose `home` is the primary and whose `at` is the node to contact. If the primary is
// down, that is a *fallback* from further along the ring.
//
// On the ring a b c d e with n = 3, a key that b owns has the primaries b, c and d. If c is down, the slots are b, d,
// and e in place of c.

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

  // The ring has fewer than `n` nodes, as Riak allows, so go round it again.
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

  for (const slot of slots) {
    if (!isPeerUp(env, state, slot.home)) slot.at = findFallbackNode(env, state, settings, key, slots) ?? slot.home;
  }
  return [...slots.filter(isPrimary), ...slots.filter((slot) => !isPrimary(slot))];
}

export function isPrimary<K>({ home, at }: ReplicaSlot<K>): boolean {
  return home === at;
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
  const afterPrimaries = ring.rangeOf(key) + n;
  const inRingOrder = Array.from({ length: ring.size }, (_, i) => (afterPrimaries + i) % ring.size);
  const healthy = inRingOrder.filter((peer) => isPeerUp(env, state, peer));
  if (!allowsColocation) return healthy.find((peer) => !slots.some(({ home, at }) => at === peer || home === peer));

  // The healthy nodes take turns, whether or not they already hold a replica.
  const fallbacksSoFar = slots.filter((slot) => !isPrimary(slot)).length;
  return healthy.length === 0 ? undefined : healthy[fallbacksSoFar % healthy.length];
}
