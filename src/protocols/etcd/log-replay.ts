import type { Disk } from '../../sim/disk.ts';
import { entryAt } from '../raft/log.ts';
import { isMemberChange } from '../raft/membership.ts';
import { readLog, type StoredLog } from '../raft/trace.ts';
import type { RaftEntry, RaftLog, RaftRecord } from '../raft/types.ts';
import { type ApplyResult, applyToStore, createEtcdStore, restoreStore } from './store.ts';
import type { EtcdConfig, EtcdStore, EtcdWriteCommand } from './types.ts';

// Applies a member's log to a scratch store, to answer two questions for explanations: what data would the member
// restart with (`recoverStore`), and what does one entry do (`replayThrough`)? No member's own store is touched.

/** The keys with which the cluster started, if it was restored from a backup. */
export type InitialKeys = EtcdConfig['restored'];

/** A scratch store to which a log has been applied up to and including `entry`, and the result of that entry. */
interface Replay {
  readonly entry: RaftEntry;
  readonly result: ApplyResult;
  readonly store: EtcdStore;
}

/** The data after the entries up to and including the index `last`. */
function storeAt({ snapshot, log }: StoredLog, last: number, restored: InitialKeys): EtcdStore {
  const store = snapshot === undefined ? createEtcdStore(restored) : restoreStore(snapshot.state);
  return applyEntries(store, log, log.base, last);
}

/** Applies the entries after the index `after`, up to and including `last`. Changes `store` and returns it. */
function applyEntries(store: EtcdStore, log: RaftLog, after: number, last: number): EtcdStore {
  for (const { command } of log.entries.slice(after - log.base, last - log.base))
    if (command !== null && !isMemberChange(command)) applyToStore(store, command as EtcdWriteCommand);
  return store;
}

const recoveredStoreCache = new WeakMap<StoredLog, EtcdStore>();

/** The data with which a member restarts: it applies only the entries that it knows to be committed. */
export function recoverStore(stored: StoredLog, restored?: InitialKeys): EtcdStore {
  const store = recoveredStoreCache.get(stored) ?? storeAt(stored, stored.commit, restored);
  recoveredStoreCache.set(stored, store);
  return store;
}

/** Each member's latest replay, by its disk. Continuing it avoids applying the whole log again for every write. */
const latestReplays = new WeakMap<Disk<RaftRecord>, Replay>();

/**
 * Replays a member's log up to and including the write `entry`. Undefined if the entries before it are gone. The next
 * call for the same member may change the returned store, so do not keep it.
 */
export function replayThrough(
  disk: Disk<RaftRecord>,
  log: RaftLog,
  entry: RaftEntry,
  restored: InitialKeys,
): Replay | undefined {
  const store = continueReplay(latestReplays.get(disk), log, entry) ?? replayFromDisk(disk, entry, restored);
  if (store === undefined) return undefined;

  const replay = { entry, result: applyToStore(store, entry.command as EtcdWriteCommand), store };
  latestReplays.set(disk, replay);
  return replay;
}

/** Advances an earlier replay to just before `entry`. Undefined unless it ended at an earlier entry of this log. */
function continueReplay(earlier: Replay | undefined, log: RaftLog, entry: RaftEntry): EtcdStore | undefined {
  if (earlier === undefined) return undefined;
  const { index } = earlier.entry;
  if (index >= entry.index || entryAt(log, index) !== earlier.entry) return undefined;
  return applyEntries(earlier.store, log, index, entry.index - 1);
}

/** The data just before `entry`. Undefined if the snapshot on disk already includes that entry. */
function replayFromDisk(disk: Disk<RaftRecord>, entry: RaftEntry, restored: InitialKeys): EtcdStore | undefined {
  const stored = readLog(disk);
  return entry.index <= stored.log.base ? undefined : storeAt(stored, entry.index - 1, restored);
}
