import type { CopyState } from '../../sim/copy-state.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { entryAt, lastTerm } from '../raft/log.ts';
import { readLog } from '../raft/trace.ts';
import type { RaftEntry, RaftLog, RaftRecord } from '../raft/types.ts';
import { type InitialKeys, recoverStore, replayThrough } from './log-replay.ts';
import type { EtcdConfig, EtcdState, EtcdStore } from './types.ts';

export { recoverStore };

// Tells `why` and the pictures what one member has of a write (`System.probeCopy`). Suppose that `set x 1` is entry 5
// of the Raft log, and gives x the revision 2. A member's copy of that write is:
//
//   undefined   while its log has no entry 5, or a different one
//   stored      once it has the entry, but does not know it to be committed
//   visible     once it knows that, and its x has revision 2
//   superseded  once its x has another revision
//
// An entry does not say which revision it produces, and compaction eventually removes it from the log. The first probe
// that finds an entry therefore starts an `EntryHistory`, which later probes of any member add to and rely on. If b has
// compacted its log up to entry 9, only that history can show that its entry 5 was this write.

interface EntryHistory {
  /** The key's revision once the entry is applied, or undefined if it is a conditional write that fails. */
  readonly revision: number | undefined;
  /** True once a probe has found that some member committed the entry. */
  isCommitted: boolean;
  /** The terms whose leaders are known to have had the entry. */
  readonly leaderTerms: Set<number>;
}

/**
 * Written by `probeCopy`, and kept outside the members' state so that probing cannot affect a run. Members share their
 * entry objects, and so share one history. This is more than a cache: while an entry has no history, a member whose
 * snapshot already includes it is reported to have no copy.
 */
const histories = new WeakMap<RaftEntry, EntryHistory>();

/** `version` is the write's log entry. A member that is down has what a restart would find on its disk. */
export function probeCopy(machine: Machine, key: string, version: unknown, config: object): CopyState | undefined {
  const entry = version as RaftEntry;
  const { restored } = config as EtcdConfig;
  const process = machine.process('etcd');
  const memory = process.memory as EtcdState | undefined;
  const disk = process.disk as Disk<RaftRecord>;
  const { log, commit } = memory?.raft ?? readLog(disk);

  const isCompacted = entry.index <= log.base;
  if (!isCompacted && entryAt(log, entry.index)?.op !== entry.op) return undefined;

  const history = histories.get(entry) ?? startHistory(entry, key, disk, log, restored);
  if (history !== undefined) updateHistory(history, entry, log, commit);
  if (entry.index > commit) return 'stored';

  // A compacted index may have held a different entry, and a failed conditional write leaves nothing behind.
  if (history === undefined || !history.isCommitted || history.revision === undefined) return undefined;

  const store = memory?.store ?? recoverStore(readLog(disk), restored);
  return revisionOf(store, key) === history.revision ? 'visible' : 'superseded';
}

/**
 * Finds the entry's revision by replaying one member's log. Any log that has the entry will do, since all of them agree
 * on the entries before it. Undefined if compaction has made the replay impossible.
 */
function startHistory(
  entry: RaftEntry,
  key: string,
  disk: Disk<RaftRecord>,
  log: RaftLog,
  restored: InitialKeys,
): EntryHistory | undefined {
  const replay = replayThrough(disk, log, entry, restored);
  if (replay === undefined) return undefined;

  const revision = replay.result === 'comparison-failed' ? undefined : revisionOf(replay.store, key);
  const history = { revision, isCommitted: false, leaderTerms: new Set([entry.term]) };
  histories.set(entry, history);
  return history;
}

/** Adds what one member shows. Its log either has the entry, or has been compacted past the entry's index. */
function updateHistory(history: EntryHistory, entry: RaftEntry, log: RaftLog, commit: number): void {
  const isInLog = entry.index > log.base;
  // A log is a prefix of the log of the leader that wrote its last entry, so that leader had this entry too.
  if (isInLog) history.leaderTerms.add(lastTerm(log));

  // By the same rule, the compacted part of a log includes the entry if it ends in the term of such a leader.
  const hasEntry = isInLog || history.leaderTerms.has(log.baseTerm);
  if (hasEntry && entry.index <= commit) history.isCommitted = true;
}

/** The revision that an entry gives its key. Undefined if it fails its comparison, or if no probe has found it yet. */
export function revisionWrittenBy(entry: RaftEntry): number | undefined {
  return histories.get(entry)?.revision;
}

/** The revision at which the key was last written or deleted, or 0 if it never was. */
function revisionOf({ keys, tombstones }: EtcdStore, key: string): number {
  return keys.get(key)?.mod ?? tombstones.get(key) ?? 0;
}
