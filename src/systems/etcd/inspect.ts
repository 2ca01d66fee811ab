import { NO_MACHINE, NO_OP } from '../../core/ids.ts';
import type { Json } from '../../core/json-value-type.ts';
import { majoritySize } from '../../core/majority.ts';
import { sortedByKey } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import type { ReplicatedLog } from '../../core/replicated-log.ts';
import { formatValueOrNone } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { recoverStore } from '../../protocols/etcd/copies.ts';
import { applyToStore, createEtcdStore } from '../../protocols/etcd/store.ts';
import type { EtcdConfig, EtcdState, EtcdStore, EtcdWriteCommand, KeyValue } from '../../protocols/etcd/types.ts';
import { replayWal } from '../../protocols/raft/durability.ts';
import { lastIndex, lastTerm } from '../../protocols/raft/log.ts';
import { isMemberChange, type MemberChange } from '../../protocols/raft/membership.ts';
import { readLog } from '../../protocols/raft/trace.ts';
import type { RaftEntry, RaftLog, RaftRecord, RaftState } from '../../protocols/raft/types.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { formatNodeList, inspectRaftElection, raftFingerprintOf, snapshotRaftLog } from '../helpers.ts';
import type { KeyFilter, LeaderProbe, NodeState, StoredEntry } from '../system.ts';

/**
 * Returns a member's state for display. If the member is down, this is the state a restart would
 * recover from disk.
 */
export function inspect(
  machine: Machine,
  config: object,
  _all: readonly Machine[],
  _nowUs: number,
  filter: KeyFilter,
): NodeState {
  const { memory, disk } = machine.process('etcd');
  // The process state is the value that `boot` returned, or undefined while the member is down.
  if (memory === undefined) return inspectDisk(disk as Disk<RaftRecord>);
  const election = inspectRaftElection((memory as EtcdState).raft, machine.self, config as EtcdConfig);
  return { election, ...inspectMemory(memory as EtcdState, disk, filter) };
}

function inspectMemory(memory: EtcdState, disk: Disk<unknown>, filter: KeyFilter): NodeState {
  const { raft, store } = memory;
  const keys = sortedByKey(filter(store.keys.map));
  const state: NodeState = {
    role: raft.lead === NO_MACHINE && raft.role !== 'candidate' ? 'no leader' : raft.role,
    stats: [
      ['term', String(raft.term)],
      ['rev', String(store.rev)],
    ],
    members: raft.voters,
    entries: [...storedValues(keys), ...unappliedWrites(memory, disk)],
    internals: { topic: 'term', lines: [describeTerm(raft)] },
    logTopic: 'log',
    log: (isDetailed) => snapshotLog(raft.log.entries, raft.log.base, raft.commit, formatLogSummary(raft), isDetailed),
    details: detailRows(memory, keys),
    json: toJson(memory, keys),
  };

  const quorum = majoritySize(raft.voters.length);
  return {
    ...state,
    ...(raft.role === 'leader' ? { leaderTerm: raft.term } : {}),
    // After `force-new-cluster`, a sole member commits whatever the old cluster does.
    ...(quorum === 1 ? { commitQuorum: { need: 0, of: [] } } : {}),
    // The old members are still drawn, and nothing else says that they no longer count.
    ...(store.recovery === undefined ? {} : { note: `members: ${formatNodeList(raft.voters)}` }),
    ...(isCampaigning(raft) ? { note: describeCampaign(raft, quorum) } : {}),
  };
}

const isCampaigning = ({ role }: RaftState): boolean => role === 'pre-candidate' || role === 'candidate';

/** The vote is shown while the member waits for the outcome of an election in which it is not campaigning. */
function describeTerm(raft: RaftState): string {
  const showsVote = raft.vote !== NO_MACHINE && raft.lead === NO_MACHINE && !isCampaigning(raft);
  return showsVote ? `term ${raft.term}, voted ${nodeReference(raft.vote)}` : `term ${raft.term}`;
}

/** The value of a granted vote in `RaftState.votes`. */
const GRANTED = 1;

function describeCampaign({ role, votes }: RaftState, quorum: number): string {
  const granted = votes.filter((vote) => vote === GRANTED).length;
  return `has ${granted} of ${quorum} ${role === 'pre-candidate' ? 'pre-votes' : 'votes'} needed`;
}

/** Detects changes of leader, term, role and vote without a full inspection. */
export const leaderProbe: LeaderProbe = {
  leaderTerm: (machine) => {
    const { raft } = machine.process('etcd').memory as EtcdState;
    return raft.role === 'leader' ? raft.term : 0;
  },
  fingerprint: (machine) => raftFingerprintOf((machine.process('etcd').memory as EtcdState).raft),
  upstream: (machine) => {
    const { lead } = (machine.process('etcd').memory as EtcdState).raft;
    return { source: lead, isConnected: lead !== NO_MACHINE };
  },
};

type SortedKeys = readonly (readonly [string, KeyValue])[];

function storedValues(keys: SortedKeys): StoredEntry[] {
  return keys.map(([key, kv]) => ({ key, value: kv.value, version: `rev ${kv.mod}` }));
}

/**
 * Returns the writes that are durable in the log but not yet applied. They cannot be read until a
 * quorum commits them.
 */
function unappliedWrites({ raft, store }: EtcdState, { durable, records }: Disk<unknown>): StoredEntry[] {
  if (raft.applied >= raft.savedIndex) return [];
  const unflushed = new Set(records.slice(durable));
  const entries = raft.log.entries.items.filter((entry) => entry.index > raft.applied && !unflushed.has(entry));
  return listPendingChanges(store, entries);
}

/** What the entries will change if they commit. A failed comparison changes nothing, and a deletion leaves null. */
function listPendingChanges(store: EtcdStore, entries: readonly RaftEntry[]): StoredEntry[] {
  const writes = entries.flatMap(({ command }) =>
    command === null || isMemberChange(command) ? [] : [command as EtcdWriteCommand],
  );

  // Copying the whole store would cost time for each of its keys.
  const scratch = { ...createEtcdStore(), rev: store.rev };
  for (const { key } of writes) {
    const stored = store.keys.get(key);
    if (stored !== undefined) scratch.keys.set(key, stored);
  }

  return writes.flatMap((write) => {
    if (applyToStore(scratch, write) !== 'changed') return [];
    return [{ key: write.key, value: scratch.keys.get(write.key)?.value ?? null, hidden: true, notYetVisible: true }];
  });
}

function detailRows(memory: EtcdState, keys: SortedKeys): NodeState['details'] {
  const { raft, store } = memory;
  const rows: [string, string][] = [
    ['role', raft.role],
    ['term', String(raft.term)],
    ['voted for', raft.vote === NO_MACHINE ? 'none' : nodeReference(raft.vote)],
    ['leader', raft.lead === NO_MACHINE ? 'none' : nodeReference(raft.lead)],
    ['commit index', String(raft.commit)],
    ['applied index', String(raft.applied)],
    ['last index', `${lastIndex(raft.log)} (term ${lastTerm(raft.log)})`],
    ['revision', String(store.rev)],
  ];
  if (raft.log.base > 0) rows.push(['compacted up to', String(raft.log.base)]);
  if (memory.pendingWrites.size > 0) rows.push(['writes waiting', String(memory.pendingWrites.size)]);
  const reads = memory.reads.batch.length + memory.reads.next.length;
  if (reads > 0) rows.push(['reads waiting', String(reads)]);
  for (const [key, kv] of keys) {
    const lease = store.leases.get(key);
    const ttl = lease === undefined ? '' : `, TTL ${formatDuration(lease.ttlUs)}`;
    rows.push([`key ${key}`, `${kv.value} (mod revision ${kv.mod}, version ${kv.version}${ttl})`]);
  }
  return rows;
}

function toJson(memory: EtcdState, sortedKeys: SortedKeys): Readonly<Record<string, Json>> {
  const { raft, store } = memory;
  const keys: Record<string, Json> = {};
  for (const [key, kv] of sortedKeys) {
    keys[key] = { value: kv.value, create_revision: kv.create, mod_revision: kv.mod, version: kv.version };
  }
  return {
    role: raft.role,
    term: raft.term,
    commit: raft.commit,
    applied: raft.applied,
    last: lastIndex(raft.log),
    revision: store.rev,
    keys,
  };
}

function inspectDisk(disk: Disk<RaftRecord>): NodeState {
  const { snapshot, entries, state } = replayWal(disk.records);
  const store = recoverStore(readLog(disk));
  const last = entries[entries.length - 1]?.index ?? snapshot?.index ?? 0;
  return {
    role: 'down',
    stats: [
      ['term', String(state.term)],
      ['rev', String(store.rev)],
    ],
    // A power loss can roll back the commit index, while the entries above it stay on the disk.
    entries: [
      ...storedValues(sortedByKey(store.keys.map)),
      ...listPendingChanges(
        store,
        entries.filter(({ index }) => index > state.commit),
      ),
    ],
    internals: { topic: 'term', lines: [`term ${state.term}`] },
    logTopic: 'log',
    log: (isDetailed) =>
      snapshotLog(entries, last - entries.length, state.commit, `commit index ${state.commit}`, isDetailed),
    details: [
      ['role', 'down'],
      ['term on disk', String(state.term)],
      ['commit index on disk', String(state.commit)],
      ['last index on disk', String(last)],
    ],
    json: { role: 'down', term: state.term, commit: state.commit, last, revision: store.rev },
  };
}

function formatLogSummary(raft: RaftState): string {
  const compacted = raft.log.base > 0 ? `, compacted up to ${raft.log.base}` : '';
  return `commit index ${raft.commit}, applied index ${raft.applied}${compacted}`;
}

/** `base` is the index before the first entry. `isDetailed` selects `put x 1` in place of the short form `x=1`. */
function snapshotLog(
  entries: RaftLog['entries'] | readonly RaftEntry[],
  base: number,
  committed: number,
  note: string,
  isDetailed: boolean,
): ReplicatedLog {
  return snapshotRaftLog(entries, { first: base + 1, committed, note }, (entry) => ({
    text: isDetailed ? formatEntry(entry) : summarizeEntry(entry),
    isRoutine: !isDetailed && isInitialMember(entry),
  }));
}

/** A new cluster's log begins with one `add-member` entry for each member, which no command caused. */
const isInitialMember = ({ command, op }: RaftEntry): boolean =>
  (command as MemberChange).kind === 'add-member' && op === NO_OP;

function summarizeEntry(entry: RaftEntry): string {
  const command = entry.command as EtcdWriteCommand | MemberChange;
  if (command.kind === 'put') return `${command.key}=${command.value}`;
  if (command.kind === 'cas') return `cas ${command.key}=${formatValueOrNone(command.value)}`;
  return isInitialMember(entry) ? 'member' : formatEntry(entry);
}

function formatEntry(entry: RaftEntry): string {
  const command = entry.command as EtcdWriteCommand | MemberChange;
  switch (command.kind) {
    case 'add-member':
      return entry.op === NO_OP ? 'add a member' : `add member ${nodeReference(command.member)}`;
    case 'remove-member':
      return `remove member ${nodeReference(command.member)}`;
    case 'put':
      return `put ${command.key} ${command.value}`;
    case 'grant':
      return `grant a lease for ${command.key}`;
    case 'revoke':
      return `revoke the lease on ${command.key}`;
    case 'delete':
      return `delete ${command.key}`;
    case 'cas':
      return `txn: if ${command.key} is ${formatValueOrNone(command.expected)} ${formatChange(command.value)}`;
    case 'txn':
      return `txn: if ${command.key} is unchanged ${formatChange(command.value)}`;
  }
}

const formatChange = (value: string | null): string => (value === null ? 'delete it' : `put ${value}`);
