import { isPrimary } from './preference-list.ts';
import { quorumRules as rule } from './rules.ts';
import { reapTombstone } from './storage.ts';
import {
  type CoordinatedRequest,
  type QuorumDialect,
  type QuorumEffects,
  type QuorumEnv,
  type QuorumState,
  quorumTimers,
} from './types.ts';

// A delete is stored as a write of a *tombstone*, so that it wins over the older copies on other replicas. To *reap* a
// tombstone is to remove it, after which the node has no record of the delete. Only a store with `reapDelayUs` (Riak)
// does that:
//
// 1. A read finds the tombstone on every primary (`isReapCandidate`). A delete is followed by such a read.
// 2. The coordinator sends `reap` to the primaries, each of which starts a timer (`scheduleReap`).
// 3. When its timer fires, each removes the key (`onReapTimer`).
//
// In the type parameters, `K` is one replica's copy of a key, `W` a client's update, and `C` the configuration.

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
  return slots.every((slot) => slot.done && isPrimary(slot));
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
  // The id is the timer's tag.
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

  reapTombstone(env, state, key);
  effects.because?.(rule.purged, { node: env.self, key });
}

/** True if this node has removed the key's tombstone, and has stored nothing since. */
export function wasReaped<K>(state: QuorumState<K>, key: string): boolean {
  return state.reapedKeys.has(key) && !state.data.has(key);
}
