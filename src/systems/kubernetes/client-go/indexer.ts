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
  readonly arrivals: SharedMap<string, number>;
  nextArrival: number;
  /** The keys in each group (see `groupOf`), in order of arrival. */
  readonly groups: SharedMap<string, readonly string[]>;
  /** Pods per node, without those that are terminating. */
  readonly podCounts: Map<MachineId, number>;
  /**
   * Keys that changed or were requeued since `drainQueue`. It is `all` after a list, when anything may have changed.
   */
  queue: Set<string> | 'all';
}

export function newIndexer(items: readonly StoredObject[] = []): Indexer {
  const indexer: Indexer = {
    items: new SharedMap(),
    arrivals: new SharedMap(),
    nextArrival: 0,
    groups: new SharedMap(),
    podCounts: new Map(),
    queue: 'all',
  };
  for (const item of items) updateItem(indexer, item.key, item);
  return indexer;
}

/** Adds or replaces an object, or deletes it if `item` is null. */
export function updateItem(indexer: Indexer, key: string, item: StoredObject | null): void {
  const { items, arrivals } = indexer;
  const old = items.get(key);
  enqueue(indexer, key);
  if (old !== undefined) countPod(indexer, old, -1);

  if (item === null) {
    items.delete(key);
    arrivals.delete(key);
    updateGroup(indexer, key, (keys) => keys.filter((other) => other !== key));
    return;
  }

  items.set(key, item);
  countPod(indexer, item, 1);
  if (old !== undefined) return;
  arrivals.set(key, indexer.nextArrival++);
  updateGroup(indexer, key, (keys) => keys.concat(key));
}

/** A group is a list that can be read without a scan: `nodes` for all nodes, or `pods/web` for the pods of an app. */
function groupOf(key: string): string | undefined {
  if (hasKeyPrefix(key, 'pods')) return podKey(appNameOf(key));
  return hasKeyPrefix(key, 'nodes') ? 'nodes' : undefined;
}

function updateGroup({ groups }: Indexer, key: string, edit: (keys: readonly string[]) => readonly string[]): void {
  const group = groupOf(key);
  if (group !== undefined) groups.set(group, edit(groups.get(group) ?? []));
}

function countPod({ podCounts }: Indexer, { key, object }: StoredObject, delta: number): void {
  if (!hasKeyPrefix(key, 'pods')) return;
  const { at, deleting } = object as Pod;
  if (!deleting) podCounts.set(at, (podCounts.get(at) ?? 0) + delta);
}

export function enqueue({ queue }: Indexer, key: string): void {
  if (queue !== 'all') queue.add(key);
}

/**
 * Takes the keys that need attention. The caller must enqueue again those that it has not finished
 * with.
 */
export function drainQueue(indexer: Indexer): readonly string[] {
  const keys = [...(indexer.queue === 'all' ? indexer.items.map.keys() : indexer.queue)];
  indexer.queue = new Set();
  return keys;
}

/** The objects that exist under these keys, in order of arrival. */
export function getByKeys<O extends KubeObject>(
  { items, arrivals }: Indexer,
  keys: readonly string[],
): readonly StoredObject<O>[] {
  return keys
    .filter((key) => items.has(key))
    .sort((a, b) => (arrivals.get(a) ?? 0) - (arrivals.get(b) ?? 0))
    .map((key) => items.get(key) as StoredObject<O>);
}

/** The objects of one resource type that these apps have, such as `services/web`, in order of arrival. */
export function getByApps<O extends KubeObject>(
  indexer: Indexer,
  resource: string,
  apps: readonly string[],
): readonly StoredObject<O>[] {
  const keys = apps.map((app) => `${resource}/${app}`);
  return getByKeys(indexer, keys);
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
