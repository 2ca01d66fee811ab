import { SharedMap, SharedRef } from '../../core/copy.ts';
import { indexKey, unindexKey } from './prefix-index.ts';
import type { EtcdStore, EtcdWriteCommand, KeyValue, Lease } from './types.ts';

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

/** The number of keys that a command changed, or -1 if a Txn's comparison failed. */
export type ApplyResult = number;

/** Applies a committed command. The revision advances only if the command changes a key. */
export function applyToStore(store: EtcdStore, command: EtcdWriteCommand): ApplyResult {
  switch (command.kind) {
    case 'put':
      put(store, command.key, command.value);
      return 1;
    case 'cas':
      if ((store.keys.get(command.key)?.value ?? null) !== command.expected) return -1;
      put(store, command.key, command.value);
      return 1;
    case 'txn': {
      const { key, compare, is, value, quiet } = command;
      const old = store.keys.get(key);
      if ((old?.[compare] ?? 0) !== is) return -1;
      if (value === null) return remove(store, key);
      if (quiet && old !== undefined)
        store.keys.set(key, { value, create: old.create, mod: old.mod, version: old.version + 1 });
      else put(store, key, value);
      return 1;
    }
    // A lease has no effect until a key is attached to it.
    case 'grant':
      return 0;
    case 'revoke':
      return store.keys.get(command.key)?.mod === command.mod ? remove(store, command.key) : 0;
    case 'delete':
      store.leases.delete(command.key);
      return remove(store, command.key);
  }
}

function remove(store: EtcdStore, key: string): ApplyResult {
  if (!store.keys.delete(key)) return 0;
  unindexKey(store, key);
  store.tombstones.set(key, ++store.rev);
  return 1;
}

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
