import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { entryAt, lastTerm } from '../raft/log.ts';
import { isMemberChange } from '../raft/membership.ts';
import { readLog, type StoredLog } from '../raft/trace.ts';
import type { RaftEntry, RaftRecord } from '../raft/types.ts';
import { applyToStore, createEtcdStore, restoreStore } from './store.ts';
import type { EtcdConfig, EtcdState, EtcdStore, EtcdWriteCommand } from './types.ts';

/** What is known about a log entry. It is kept because compaction removes the entry from the logs. */
interface EntryOutcome {
  /** The key's revision once the entry is applied, or undefined if its comparison fails. */
  readonly revision: number | undefined;
  isCommitted: boolean;
  /** The terms whose leaders had the entry, so that any log that continues in one of them has it too. */
  readonly terms: Set<number>;
}

type InitialKeys = EtcdConfig['restored'];

const outcomes = new WeakMap<RaftEntry, EntryOutcome>();
/** Each node's data after the last entry whose outcome was predicted from its log. */
const predictions = new WeakMap<Disk<RaftRecord>, { readonly entry: RaftEntry; readonly store: EtcdStore }>();
const recoveredStores = new WeakMap<StoredLog, EtcdStore>();

/** A write's version is its log entry. */
export function probeCopy(
  machine: Machine,
  key: string,
  version: unknown,
  config: object,
): 'stored' | 'visible' | 'superseded' | undefined {
  const entry = version as RaftEntry;
  const { restored } = config as EtcdConfig;
  const process = machine.process('etcd');
  const [memory, disk] = [process.memory as EtcdState | undefined, process.disk as Disk<RaftRecord>];
  const stored = memory?.raft ?? readLog(disk);
  const { log, commit } = stored;
  const isCompacted = entry.index <= log.base;
  if (!isCompacted && entryAt(log, entry.index)?.op !== entry.op) return undefined;
  const outcome = outcomes.get(entry) ?? predictOutcome(disk, log, entry, key, restored);
  if (!isCompacted) outcome?.terms.add(lastTerm(log));
  if (entry.index > commit) return 'stored';
  if (outcome?.revision === undefined || (isCompacted && !outcome.isCommitted && !outcome.terms.has(log.baseTerm)))
    return undefined;
  outcome.isCommitted = true;
  return revisionOf(memory?.store ?? recoverStore(readLog(disk), restored), key) === outcome.revision
    ? 'visible'
    : 'superseded';
}

/** The entries before an entry are the same in every log, so any log that has it gives its outcome. */
function predictOutcome(
  disk: Disk<RaftRecord>,
  log: StoredLog['log'],
  entry: RaftEntry,
  key: string,
  restored: InitialKeys,
): EntryOutcome | undefined {
  const last = predictions.get(disk);
  const continues =
    last !== undefined &&
    last.entry.index > log.base &&
    last.entry.index < entry.index &&
    entryAt(log, last.entry.index) === last.entry;
  if (!continues && entry.index <= readLog(disk).log.base) return undefined;
  const store = continues
    ? applyEntries(last.store, log, last.entry.index, entry.index - 1)
    : storeAt(readLog(disk), entry.index - 1, restored);
  predictions.set(disk, { entry, store });
  const succeeds = applyToStore(store, entry.command as EtcdWriteCommand) >= 0;
  const outcome = {
    revision: succeeds ? revisionOf(store, key) : undefined,
    isCommitted: false,
    terms: new Set([entry.term]),
  };
  outcomes.set(entry, outcome);
  return outcome;
}

/** The revision that a probed entry gives its key. */
export function revisionWrittenBy(entry: RaftEntry): number | undefined {
  return outcomes.get(entry)?.revision;
}

function revisionOf({ keys, tombstones }: EtcdStore, key: string): number {
  return keys.get(key)?.mod ?? tombstones.get(key) ?? 0;
}

/** The data with which a member restarts: it applies only the entries that it knows to be committed. */
export function recoverStore(stored: StoredLog, restored?: InitialKeys): EtcdStore {
  const store = recoveredStores.get(stored) ?? storeAt(stored, stored.commit, restored);
  recoveredStores.set(stored, store);
  return store;
}

function storeAt({ snapshot, log }: StoredLog, lastApplied: number, restored: InitialKeys): EtcdStore {
  const store = snapshot === undefined ? createEtcdStore(restored) : restoreStore(snapshot.state);
  return applyEntries(store, log, log.base, lastApplied);
}

/** Applies the entries after the index `after`, up to and including `last`. */
function applyEntries(store: EtcdStore, log: StoredLog['log'], after: number, last: number): EtcdStore {
  for (const { command } of log.entries.slice(after - log.base, last - log.base))
    if (command !== null && !isMemberChange(command)) applyToStore(store, command as EtcdWriteCommand);
  return store;
}
