import type { Copyable } from '../core/copy.ts';
import { insertSorted } from '../core/order.ts';
import { SortedMap } from './sorted-map.ts';
import { type Dot, type VersionVector, vectorCountOf } from './version-vector.ts';

// Holds the set elements and map fields of a CRDT (crdt.ts), so that a merge need not visit them all. Each item has a
// path, such as `smilk` for the element `milk`, and a dot: the server that wrote it, and the number of that update.
//
// Items are grouped into one *shard* for each server. Only the server itself adds to its shard, so a merge can adopt
// the newer version of each shard, and need only look for removals. For one server's shard:
//
//   ours    has seen updates 1 to 3, and has the items 1, 2 and 3
//   theirs  has seen updates 1 and 2, and has only item 2
//   merged  has the items 2 and 3: they have removed item 1, and have not heard of item 3

interface Indexed {
  readonly path: string;
  readonly dot: Dot;
}

/** The items that one server wrote, by path. No list is empty. */
type Shard<T> = SortedMap<readonly T[]>;

type ShardEntry<T> = readonly [server: number, shard: Shard<T>];

/** Immutable. A method that changes nothing returns the same index. */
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

  /** The items with exactly this path. Concurrent adds leave more than one. */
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
    const atPath = shard.get(item.path)?.concat(item) ?? [item];
    return this.withShard(item.dot.server, shard.with(item.path, atPath));
  }

  without(item: T): CrdtItemIndex<T> {
    return this.withShard(item.dot.server, removeItem(this.shard(item.dot.server), item));
  }

  /** The observed-remove merge. `clock` and `otherClock` list the updates that this replica and the other have seen. */
  merge(clock: VersionVector, other: CrdtItemIndex<T>, otherClock: VersionVector): CrdtItemIndex<T> {
    if (this.isEmpty && other.isEmpty) return this;
    let merged: CrdtItemIndex<T> = this;
    const servers = new Set([...this.shards, ...other.shards].map(([server]) => server));
    for (const server of servers) {
      const ours = this.shard(server);
      const theirs = other.shard(server);
      const ourCount = vectorCountOf(clock, server);
      const theirCount = vectorCountOf(otherClock, server);
      const shard =
        ourCount >= theirCount ? applyRemovals(ours, theirs, theirCount) : applyRemovals(theirs, ours, ourCount);
      merged = merged.withShard(server, shard);
    }
    return merged;
  }

  private shard(server: number): Shard<T> {
    for (const [id, shard] of this.shards) if (id === server) return shard;
    return SortedMap.EMPTY;
  }

  private withShard(server: number, shard: Shard<T>): CrdtItemIndex<T> {
    if (shard === this.shard(server)) return this;
    const others = this.shards.filter(([id]) => id !== server);
    if (shard.size === 0) return new CrdtItemIndex(others);
    return new CrdtItemIndex(insertSorted(others, [server, shard], ([a], [b]) => a - b));
  }
}

function removeItem<T extends Indexed>(shard: Shard<T>, item: T): Shard<T> {
  const rest = shard.get(item.path)?.filter((other) => other !== item) ?? [];
  return rest.length === 0 ? shard.without(item.path) : shard.with(item.path, rest);
}

/**
 * Drops from `newer` the items that `older` has removed. `older` has seen the server's first `olderCount` updates, so
 * it has removed any of their items that it lacks.
 */
function applyRemovals<T extends Indexed>(newer: Shard<T>, older: Shard<T>, olderCount: number): Shard<T> {
  // Fast path: if `older` still has one item per update that it has seen, it has removed nothing.
  if (older.size === olderCount) return newer;

  // Only the paths at which the two shards differ can show a removal.
  const seenByOlder: T[] = [];
  for (const items of newer.valuesNotIn(older))
    for (const item of items) if (item.dot.count <= olderCount) seenByOlder.push(item);
  if (seenByOlder.length === 0) return newer;

  const keptByOlder = new Set(older.valuesNotIn(newer).flatMap((items) => items.map(({ dot }) => dot.count)));
  const removed = seenByOlder.filter(({ dot }) => !keptByOlder.has(dot.count));
  return removed.reduce(removeItem, newer);
}
