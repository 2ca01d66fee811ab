import { SharedMap } from '../../../core/copy.ts';
import type { MachineId } from '../../../core/ids.ts';
import {
  appNameOf,
  hasKeyPrefix,
  type KubeObject,
  type Node,
  type Pod,
  podKey,
  type StoredObject,
} from '../objects.ts';

/**
 * An informer's cache, with indexes and a work queue, so that handling a change does not scan every
 * object.
 */
export interface Indexer {
  readonly items: SharedMap<string, StoredObject>;
  /** Each key's arrival sequence number, used to sort keys in order of arrival. */
  readonly ranks: SharedMap<string, number>;
  nextRank: number;
  /** The keys of all nodes, and of each app's pods, in order of arrival. */
  readonly groups: SharedMap<string, readonly string[]>;
  /** Pods per node, without those that are terminating. */
  readonly podCounts: Map<MachineId, number>;
  /**
   * Keys that changed or were requeued since `drainQueue`. Undefined after a list, when anything
   * may have changed.
   */
  queue: Set<string> | undefined;
}

export function newIndexer(items: readonly StoredObject[] = []): Indexer {
  const indexer: Indexer = {
    items: new SharedMap(),
    ranks: new SharedMap(),
    nextRank: 0,
    groups: new SharedMap(),
    podCounts: new Map(),
    queue: undefined,
  };
  for (const item of items) updateItem(indexer, item.key, item);
  return indexer;
}

/** Adds or replaces an object, or deletes it if `item` is null. */
export function updateItem(indexer: Indexer, key: string, item: StoredObject | null): void {
  const { items, ranks } = indexer;
  const old = items.get(key);
  enqueue(indexer, key);
  if (old !== undefined) countPod(indexer, old, -1);
  if (item === null) {
    items.delete(key);
    ranks.delete(key);
    updateGroup(indexer, key, (keys) => keys.filter((other) => other !== key));
    return;
  }
  items.set(key, item);
  countPod(indexer, item, 1);
  if (old !== undefined) return;
  ranks.set(key, indexer.nextRank++);
  updateGroup(indexer, key, (keys) => keys.concat(key));
}

function updateGroup({ groups }: Indexer, key: string, edit: (keys: readonly string[]) => readonly string[]): void {
  const group = hasKeyPrefix(key, 'pods') ? podKey(appNameOf(key)) : hasKeyPrefix(key, 'nodes') ? 'nodes' : undefined;
  if (group !== undefined) groups.set(group, edit(groups.get(group) ?? []));
}

function countPod({ podCounts }: Indexer, { key, object }: StoredObject, delta: number): void {
  if (!hasKeyPrefix(key, 'pods')) return;
  const { at, deleting } = object as Pod;
  if (!deleting) podCounts.set(at, (podCounts.get(at) ?? 0) + delta);
}

export function enqueue({ queue }: Indexer, key: string): void {
  queue?.add(key);
}

/**
 * Takes the keys that need attention. The caller must enqueue again those that it has not finished
 * with.
 */
export function drainQueue(indexer: Indexer): readonly string[] {
  const keys = [...(indexer.queue ?? indexer.items.map.keys())];
  indexer.queue = new Set();
  return keys;
}

/** The objects that exist under these keys, in order of arrival. */
export function getByKeys<O extends KubeObject>(
  { items, ranks }: Indexer,
  keys: readonly string[],
): readonly StoredObject<O>[] {
  return keys
    .filter((key) => items.has(key))
    .sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0))
    .map((key) => items.get(key) as StoredObject<O>);
}

function membersOf<O extends KubeObject>({ groups, items }: Indexer, group: string): readonly StoredObject<O>[] {
  return groups.get(group)?.map((key) => items.get(key) as StoredObject<O>) ?? [];
}

export function listNodes(indexer: Indexer): readonly StoredObject<Node>[] {
  return membersOf(indexer, 'nodes');
}

export function podsOfApp(indexer: Indexer, app: string): readonly StoredObject<Pod>[] {
  return membersOf(indexer, podKey(app));
}
