import { SharedMap, SharedRef } from '../../core/copy.ts';
import { indexKey, unindexKey } from './prefix-index.ts';
import type { EtcdStore, EtcdWriteCommand, KeyValue, Lease, TxnRequest } from './types.ts';

// etcd's state machine: the keys, and the commands that change them. Every member applies the same commands in the
// same order, and so gives them the same revisions.
//
// A change to a key advances the store's revision, which starts at 1. After `put x 1; put y 1; put x 2` it is 4,
// and x has the `create` revision 2, the `mod` (last modified) revision 4 and the `version` (number of writes) 2.

/** `restored` holds the initial keys of a cluster that was restored from a backup. */
export function createEtcdStore(restored: Readonly<Record<string, string>> = {}): EtcdStore {
  const store = {
    rev: 1,
    keys: new SharedMap<string, KeyValue>(),
    tombstones: new SharedMap<string, number>(),
    leases: new SharedMap<string, Lease>(),
    recovery: undefined,
    removals: [],
  };
  for (const [key, value] of Object.entries(restored)) put(store, key, value);
  return store;
}

/** What a command did to its key. Only a conditional write (`cas` or `txn`) can fail its comparison. */
export type ApplyResult = 'changed' | 'unchanged' | 'comparison-failed';

/** Applies a committed command. The revision advances only if the command changes a key. */
export function applyToStore(store: EtcdStore, command: EtcdWriteCommand): ApplyResult {
  switch (command.kind) {
    case 'put':
      put(store, command.key, command.value);
      return 'changed';
    case 'cas': {
      const current = store.keys.get(command.key)?.value ?? null;
      if (current !== command.expected) return 'comparison-failed';
      if (command.value === null) return deleteKey(store, command.key);
      put(store, command.key, command.value);
      return 'changed';
    }
    case 'txn':
      return applyTxn(store, command);
    case 'grant':
      // A lease has no effect until a key is attached to it.
      return 'unchanged';
    case 'revoke': {
      // The expired lease stays in `store.leases`, so that a later read can explain why the key is gone.
      const isStillLeased = store.keys.get(command.key)?.mod === command.mod;
      return isStillLeased ? remove(store, command.key) : 'unchanged';
    }
    case 'delete':
      return deleteKey(store, command.key);
  }
}

/** A client's deletion, which also detaches the key from its lease. */
function deleteKey(store: EtcdStore, key: string): ApplyResult {
  store.leases.delete(key);
  return remove(store, key);
}

/** Writes or deletes the key if its field `compare` (`mod` or `version`) has the expected value. */
function applyTxn(store: EtcdStore, { key, compare, is: expected, value, quiet }: TxnRequest): ApplyResult {
  const old = store.keys.get(key);
  const actual = old === undefined ? 0 : old[compare];
  if (actual !== expected) return 'comparison-failed';
  if (value === null) return remove(store, key);

  // A `quiet` write is a heartbeat. It leaves the revisions alone, so that idle time can be skipped.
  if (quiet && old !== undefined)
    store.keys.set(key, { value, create: old.create, mod: old.mod, version: old.version + 1 });
  else put(store, key, value);
  return 'changed';
}

function remove(store: EtcdStore, key: string): ApplyResult {
  if (!store.keys.delete(key)) return 'unchanged';
  unindexKey(store, key);
  store.tombstones.set(key, ++store.rev);
  return 'changed';
}

/** Writes a key at the next revision, and detaches it from any earlier lease. */
function put(store: EtcdStore, key: string, value: string): void {
  const rev = ++store.rev;
  if (store.leases.size > 0) store.leases.delete(key);
  if (store.tombstones.size > 0) store.tombstones.delete(key);
  const old = store.keys.get(key);
  if (old === undefined) indexKey(store, key);
  store.keys.set(key, {
    value,
    create: old === undefined ? rev : old.create,
    mod: rev,
    version: old === undefined ? 1 : old.version + 1,
  });
}

/** A store without its prefix index, which is rebuilt on demand. */
type StoreSnapshot = Readonly<Pick<EtcdStore, 'rev' | 'keys' | 'tombstones' | 'leases' | 'recovery' | 'removals'>>;

export function snapshotStore(store: EtcdStore): SharedRef<object> {
  const snapshot: StoreSnapshot = {
    rev: store.rev,
    keys: store.keys.copy(),
    tombstones: store.tombstones.copy(),
    leases: store.leases.copy(),
    recovery: store.recovery,
    removals: store.removals,
  };
  return new SharedRef<object>(snapshot);
}

/** `state` is opaque to Raft and always comes from `snapshotStore`. */
export function restoreStore(state: SharedRef<object>): EtcdStore {
  const { rev, keys, tombstones, leases, recovery, removals } = state.value as StoreSnapshot;
  return { rev, keys: keys.copy(), tombstones: tombstones.copy(), leases: leases.copy(), recovery, removals };
}
