import type { Copyable } from '../core/copy.ts';
import { insertSorted } from '../core/order.ts';
import { SortedMap } from './sorted-map.ts';
import { type Dot, type VersionVector, vectorCountOf } from './version-vector.ts';

interface Indexed {
  readonly path: string;
  readonly dot: Dot;
}

/** The items that one server wrote, by path. No list is empty. */
type Shard<T> = SortedMap<readonly T[]>;

type ShardEntry<T> = readonly [server: number, shard: Shard<T>];

/**
 * An immutable index of the items of a large CRDT. Only a server itself adds to its shard, so a
 * merge can adopt the newer version of each shard and need only look for removals. Methods that
 * change nothing return the same index.
 */
export class CrdtItemIndex<T extends Indexed> implements Copyable {
  static readonly EMPTY = new CrdtItemIndex<never>([]);

  /** The items that each server wrote, sorted by server id. No shard is empty. */
  private readonly shards: readonly ShardEntry<T>[];

  private constructor(shards: readonly ShardEntry<T>[]) {
    this.shards = shards;
  }

  copy(): this {
    return this;
  }

  get isEmpty(): boolean {
    return this.shards.length === 0;
  }

  /** The lowest-numbered server that has an item, or -1. */
  get firstServer(): number {
    return this.shards[0]?.[0] ?? -1;
  }

  at(path: string): T[] {
    return this.shards.flatMap(([, shard]) => shard.get(path) ?? []);
  }

  /** The items whose paths start with `prefix`, by server and then by path. */
  under(prefix: string): T[] {
    const out: T[] = [];
    for (const [, shard] of this.shards)
      for (const items of shard.values(prefix)) for (const item of items) out.push(item);
    return out;
  }

  with(item: T): CrdtItemIndex<T> {
    const shard = this.shard(item.dot.server);
    return this.withShard(item.dot.server, shard.with(item.path, shard.get(item.path)?.concat(item) ?? [item]));
  }

  without(item: T): CrdtItemIndex<T> {
    return this.withShard(item.dot.server, removeItem(this.shard(item.dot.server), item));
  }

  /** The observed-remove merge. Each clock lists the changes that its replica has seen. */
  merge(clock: VersionVector, other: CrdtItemIndex<T>, otherClock: VersionVector): CrdtItemIndex<T> {
    if (this.isEmpty && other.isEmpty) return this;
    let merged: CrdtItemIndex<T> = this;
    for (const server of new Set([...this.shards, ...other.shards].map(([id]) => id))) {
      const ours = this.shard(server);
      const theirs = other.shard(server);
      const seen = vectorCountOf(clock, server);
      const otherSeen = vectorCountOf(otherClock, server);
      merged = merged.withShard(
        server,
        seen >= otherSeen ? applyRemovals(ours, theirs, otherSeen) : applyRemovals(theirs, ours, seen),
      );
    }
    return merged;
  }

  private shard(server: number): Shard<T> {
    return this.shards.find(([id]) => id === server)?.[1] ?? SortedMap.EMPTY;
  }

  private withShard(server: number, shard: Shard<T>): CrdtItemIndex<T> {
    if (shard === this.shard(server)) return this;
    const others = this.shards.filter(([id]) => id !== server);
    return new CrdtItemIndex(shard.size === 0 ? others : insertSorted(others, [server, shard], ([a], [b]) => a - b));
  }
}

function removeItem<T extends Indexed>(shard: Shard<T>, item: T): Shard<T> {
  const rest = shard.get(item.path)?.filter((other) => other !== item) ?? [];
  return rest.length === 0 ? shard.without(item.path) : shard.with(item.path, rest);
}

/**
 * Drops from `newer` the items that `older` has removed: those that it lacks among the server's
 * first `seen` updates.
 */
function applyRemovals<T extends Indexed>(newer: Shard<T>, older: Shard<T>, seen: number): Shard<T> {
  // Fast path: if `older` still has one item per update that it has seen, it has removed nothing.
  if (older.size === seen) return newer;
  const candidates: T[] = [];
  for (const items of newer.valuesNotIn(older))
    for (const item of items) if (item.dot.count <= seen) candidates.push(item);
  if (candidates.length === 0) return newer;
  const kept = new Set(older.valuesNotIn(newer).flatMap((items) => items.map(({ dot }) => dot.count)));
  return candidates.filter(({ dot }) => !kept.has(dot.count)).reduce(removeItem, newer);
}
