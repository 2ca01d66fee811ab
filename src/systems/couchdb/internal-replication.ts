import { type MachineId, NO_OP } from '../../core/ids.ts';
import { isPeerUp, replicasOf } from './cluster.ts';
import { mergeReplicatedDocs } from './database.ts';
import { EMPTY_TREE } from './revision-tree.ts';
import { rules } from './rules.ts';
import { type CouchEffects, type CouchEnv, type CouchState, couchTimers, type DocumentEntry } from './types.ts';

// Internal replication in a cluster (mem3_sync). A replica that changes a document queues its key for the other
// replicas, in `unsyncedKeys`. After a delay it pushes the document's whole revision tree to those that are up. The key
// stays queued for a peer until that peer has acknowledged the current tree.

/** The delay before changes are pushed to the other replicas (CouchDB's `[mem3] sync_delay`). */
const SYNC_DELAY_US = 5_000_000;

/** Queues documents for their other replicas, or for just one of them, and restarts the delay. */
export function scheduleSync(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  keys: readonly string[],
  onlyTo?: MachineId,
): void {
  for (const key of keys) {
    for (const replica of replicasOf(key, env.config, env.size)) {
      if (replica === env.self || (onlyTo !== undefined && replica !== onlyTo)) continue;
      const unsynced = state.unsyncedKeys.get(replica) ?? [];
      if (!unsynced.includes(key)) state.unsyncedKeys.set(replica, [...unsynced, key]);
    }
  }
  if (state.unsyncedKeys.size === 0) return;
  effects.serving(NO_OP);
  effects.timer(couchTimers.internalReplication, 0, SYNC_DELAY_US, SYNC_DELAY_US);
}

export function onInternalReplication(env: CouchEnv, state: CouchState, effects: CouchEffects): void {
  for (const [peer, keys] of state.unsyncedKeys) {
    if (!isPeerUp(env, state, peer)) continue;
    const docs = keys.map((key): DocumentEntry => [key, state.docs.get(key) ?? EMPTY_TREE]);
    effects.because?.(rules.pushed, { node: env.self, peer, keys: keys.join(', ') });
    effects.send(peer, { kind: 'push', docs });
  }
}

/** Merges the pushed documents, and passes on those that changed. The acknowledgement echoes what was pushed. */
export function onDocsPush(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  from: MachineId,
  docs: readonly DocumentEntry[],
): void {
  const changed = mergeReplicatedDocs(env, state, effects, docs);
  effects.send(from, { kind: 'pushed', docs });
  const changedKeys = changed.map(([key]) => key);
  scheduleSync(env, state, effects, changedKeys);
}

/** Documents that changed after the push stay queued for the next one. */
export function onDocsPushAck(
  state: CouchState,
  effects: CouchEffects,
  from: MachineId,
  docs: readonly DocumentEntry[],
): void {
  const done = new Set(docs.filter(([key, tree]) => state.docs.get(key) === tree).map(([key]) => key));
  const remaining = (state.unsyncedKeys.get(from) ?? []).filter((key) => !done.has(key));
  if (remaining.length === 0) state.unsyncedKeys.delete(from);
  else {
    state.unsyncedKeys.set(from, remaining);
    effects.timer(couchTimers.internalReplication, 0, SYNC_DELAY_US, SYNC_DELAY_US);
  }
}
