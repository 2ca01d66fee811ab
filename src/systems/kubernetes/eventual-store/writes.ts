import { NO_OP } from '../../../core/ids.ts';
import type { KeyValue } from '../../../protocols/etcd/types.ts';
import {
  areLwwRowsEqual,
  createRegisterWrite,
  createRowTombstone,
  mergeLwwRows,
  newestTimestamp,
} from '../../../protocols/last-write-wins.ts';
import { advanceVector, descendsFrom, EMPTY_VECTOR, vectorCountOf } from '../../../protocols/version-vector.ts';
import type { AttributedTxn, ReplicaEnv, ReplicaState, StoreRecord, StoreWrite } from './types.ts';

// The writes of the last-write-wins store, and how two writes of a key are merged. In a `StoreWrite` (types.ts):
//
// - `current` is the object as etcd would report it, with the revisions of its creation (`create`) and last change
//   (`mod`), or null for a deletion.
// - `row` is the value or tombstone with a wall-clock timestamp. It decides conflicts, and `origin`, the replica that
//   accepted the write, breaks ties.
// - `seen` is a version vector of the key's writes that the origin knew, and `discarded` is the latest concurrent write
//   by a user that lost against this one. They let `why` tell a conflict from an overwrite.
// - `command` is the user's command, or NO_OP for a write by a Kubernetes component.

/** An object that every replica holds from the start. */
export function createInitialWrite(key: string, current: KeyValue): StoreWrite {
  return { key, current, row: createRegisterWrite(current.value, 0), origin: 0, command: NO_OP, seen: EMPTY_VECTOR };
}

/** Assigns a revision and a timestamp to a transaction whose comparison has succeeded. */
export function createLocalWrite(
  env: ReplicaEnv,
  { store, writes }: ReplicaState,
  { key, value, quiet, command = NO_OP }: AttributedTxn,
): StoreRecord {
  // A lease renewal is marked `quiet`, and does not advance the revision.
  const old = store.keys.get(key);
  const isRenewal = quiet && old !== undefined;
  const rev = isRenewal ? store.rev : nextRevision(env, store.rev);
  const mod = isRenewal ? old.mod : rev;
  const current = value === null ? null : { value, create: old?.create ?? rev, mod, version: (old?.version ?? 0) + 1 };

  // A write must supersede the one that it replaces, which may be a deletion, even if that came from a faster clock.
  const replaced = writes.get(key);
  const ts = Math.max(env.clockUs(), replaced === undefined ? 0 : newestTimestamp(replaced.row) + 1);
  const row = value === null ? createRowTombstone(ts, ts) : createRegisterWrite(value, ts);

  const seenBefore = replaced?.seen ?? EMPTY_VECTOR;
  // This replica's entry in the vector must grow, even for a renewal, which keeps its revision.
  const count = Math.max(rev, vectorCountOf(seenBefore, env.self) + 1);
  const seen = advanceVector(seenBefore, { server: env.self, count, atUs: ts });
  return { rev, write: { key, current, row, origin: env.self, command, seen } };
}

/**
 * A revision above `rev` that no other replica can choose, so that revisions and UIDs never collide. After revision 7,
 * three replicas would choose 9, 10 and 11.
 */
function nextRevision({ size, self }: ReplicaEnv, rev: number): number {
  return (Math.floor(rev / size) + 1) * size + self;
}

/**
 * A strict total order on the writes of a key: last write wins, then the higher origin. Of two
 * copies of one write, the one that knows of a later conflict wins, so that this spreads too.
 */
export function supersedes(a: StoreWrite | undefined, b: StoreWrite | undefined): boolean {
  if (a === undefined || b === undefined) return a !== undefined;
  if (areLwwRowsEqual(a.row, b.row))
    return a.origin === b.origin ? supersedes(a.discarded, b.discarded) : a.origin > b.origin;

  // `a` wins if merging the two gives its value and timestamp.
  const merged = mergeLwwRows(a.row, b.row);
  return merged.value === a.row.value && newestTimestamp(merged) === newestTimestamp(a.row);
}

/** Returns the winner, marked with the loser if that was a client's write that it had not seen. */
export function mergeWrites(held: StoreWrite | undefined, incoming: StoreWrite): StoreWrite {
  if (held === undefined) return incoming;
  const [winner, loser] = supersedes(incoming, held) ? [incoming, held] : [held, incoming];
  if (!isDiscardedBy(loser, winner)) return winner;
  const discarded = { ...loser, discarded: undefined };
  return supersedes(discarded, winner.discarded) ? { ...winner, discarded } : winner;
}

/** True if `write` is a client's change that `winner` replaces without having seen it. */
export function isDiscardedBy(write: StoreWrite, winner: StoreWrite): boolean {
  return write.command !== NO_OP && write.row.value !== winner.row.value && !descendsFrom(winner.seen, write.seen);
}
