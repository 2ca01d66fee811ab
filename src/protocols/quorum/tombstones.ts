import { primaryReplicasOf } from './preference-list.ts';
import { quorumRules as rule } from './rules.ts';
import {
  type CoordinatedRequest,
  type QuorumDialect,
  type QuorumEffects,
  type QuorumEnv,
  type QuorumState,
  quorumTimers,
} from './types.ts';

/**
 * True if the request ended with a tombstone and every primary took part. Fallbacks are not
 * consulted, so one that still holds an older value can restore it after the tombstone is removed
 * (maybe_delete in riak_kv_get_fsm.erl).
 */
export function isReapCandidate<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  config: C,
  { copy, slots }: CoordinatedRequest<K>,
): boolean {
  if (dialect.settings(config).reapDelayUs === undefined || !dialect.isTombstone?.(copy, config)) return false;
  return slots.every(({ home, at, done }) => done && home === at);
}

export function scheduleReap<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  key: string,
  copy: K,
): void {
  const { reapDelayUs = 0 } = dialect.settings(env.config);
  const id = state.nextRequestId++;
  state.pendingReaps.set(id, { key, copy });
  effects.timer(quorumTimers.tombstoneRemoval, id, reapDelayUs, reapDelayUs);
}

/** Removes a tombstone, unless the key has changed since the removal was scheduled. */
export function onReapTimer<K, W, C>(
  { store }: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  id: number,
): void {
  const pending = state.pendingReaps.get(id);
  if (pending === undefined) return;
  state.pendingReaps.delete(id);
  const { key, copy } = pending;
  const stored = state.data.get(key);
  if (stored === undefined || store.serialize(stored) !== store.serialize(copy)) return;
  // The dot counter outlives the key, so that no dot is used twice.
  const count = state.dotCounters.get(key) ?? 0;
  state.dotCounters.set(key, count);
  state.data.delete(key);
  env.disk.write({ kind: 'reaped', key, count });
  effects.because?.(rule.purged, { node: env.self, key });
}

/** On a primary, only the removal of a tombstone leaves a dot counter without data. */
export function wasReaped<K>(state: QuorumState<K>, key: string): boolean {
  return state.data.get(key) === undefined && state.dotCounters.get(key) !== undefined;
}

/**
 * Schedules anti-entropy before storing a key whose tombstone was removed. The value may be a
 * delayed write that the other replicas have already deleted.
 */
export function scheduleSyncIfReaped<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  key: string,
): void {
  if (!wasReaped(state, key)) return;
  const primaries = primaryReplicasOf(dialect.settings(env.config), key);
  if (primaries.includes(env.self)) for (const peer of primaries) if (peer !== env.self) state.peersToSync.add(peer);
}
