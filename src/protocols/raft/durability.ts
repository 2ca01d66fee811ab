import { SharedList } from '../../core/copy.ts';
import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import type { Disk } from '../../sim/disk.ts';
import { setVoters } from './follower-progress.ts';
import { emptyLog, entryAt, lastIndex } from './log.ts';
import { voteOnDisk } from './safety-rules.ts';
import type {
  HardState,
  RaftEffects,
  RaftEntry,
  RaftEnv,
  RaftMessage,
  RaftRecord,
  RaftSnapshot,
  RaftState,
} from './types.ts';

// Writes Raft's state to the write-ahead log (WAL), and reads it back after a crash.
//
// A node must not promise what a power loss could make it forget. To grant a vote, for example, a handler sets
// `raft.vote` and queues the reply with `sendAfterPersist`. Then `persistAndSend` writes the vote, requests a flush and
// sends the reply, which the simulator holds back until the flush completes. The `saved…` fields of the state say what
// has been written so far.

/** Queues a message that must not be sent until the current state is durable. */
export function sendAfterPersist(raft: RaftState, to: MachineId, message: RaftMessage): void {
  raft.outboxTargets.push(to);
  raft.outbox.push(message);
}

/**
 * Ends every handler: writes new state to disk and sends the queued messages. Entries, term and
 * vote are flushed first. As in etcd, the commit index is written without a flush, since it can be
 * relearnt. A leader has already sent its entries, so it writes in parallel with its followers.
 */
export function persistAndSend(env: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  const { disk } = env;
  const wroteSnapshot = writeIncomingSnapshot(disk, raft);
  const wroteEntries = writeNewEntries(disk, raft);
  const changedTermOrVote = writeHardState(env, raft);
  const mustFlush = wroteSnapshot || wroteEntries || changedTermOrVote;
  if (!mustFlush && raft.outbox.length === 0) return;

  if (mustFlush) raft.syncAt = disk.length;
  // Even with nothing new to flush, the outbox waits for the unfinished flush of an earlier handler.
  if (disk.durable < raft.syncAt) effects.flush();
  // The leader counts its own copy of the entries once this message arrives, which is after the flush.
  if (wroteEntries && raft.role === 'leader')
    effects.send(env.self, { kind: 'flushed', term: raft.term, index: raft.savedIndex });
  if (raft.outbox.length > 0) drainOutbox(raft, effects);
}

/** Returns true if there was a snapshot to write. */
function writeIncomingSnapshot(disk: Disk<RaftRecord>, raft: RaftState): boolean {
  if (raft.incoming === null) return false;
  disk.write(raft.incoming);
  raft.savedIndex = raft.incoming.index;
  return true;
}

/** Returns true if there were entries to write. */
function writeNewEntries(disk: Disk<RaftRecord>, raft: RaftState): boolean {
  const first = raft.savedIndex + 1;
  const last = lastIndex(raft.log);
  for (let i = first; i <= last; i++) disk.write(entryAt(raft.log, i) as RaftEntry);
  raft.savedIndex = last;
  return first <= last;
}

/** Writes the term, vote and commit index if any has changed. Returns true if the term or the vote has. */
function writeHardState({ config, disk }: RaftEnv, raft: RaftState): boolean {
  const vote = voteOnDisk(config, raft);
  const changedTermOrVote = raft.term !== raft.savedTerm || vote !== raft.savedVote;
  if (!changedTermOrVote && raft.commit === raft.savedCommit) return false;

  disk.write({ kind: 'state', term: raft.term, vote, commit: raft.commit });
  raft.savedTerm = raft.term;
  raft.savedVote = vote;
  raft.savedCommit = raft.commit;
  return changedTermOrVote;
}

function drainOutbox(raft: RaftState, effects: RaftEffects): void {
  for (let i = 0; i < raft.outbox.length; i++) {
    const message = raft.outbox[i] as RaftMessage;
    const to = raft.outboxTargets[i] as MachineId;
    // A reply to a heartbeat is background traffic, unless it confirms a read.
    if (message.kind === 'alive' && message.read === 0) effects.heartbeat(to, message);
    else effects.send(to, message);
  }
  // Pop instead of setting `length = 0`, which would free capacity that nearly every event needs.
  while (raft.outbox.pop() !== undefined) raft.outboxTargets.pop();
}

export interface WalContents {
  readonly snapshot: RaftSnapshot | undefined;
  readonly entries: readonly RaftEntry[];
  readonly state: HardState;
}

/** Reads the write-ahead log as a restart does. */
export function replayWal(records: readonly RaftRecord[]): WalContents {
  let snapshot: RaftSnapshot | undefined;
  let entries: RaftEntry[] = [];
  let state: HardState = { kind: 'state', term: 0, vote: NO_MACHINE, commit: 0 };
  for (const record of records) {
    switch (record.kind) {
      case 'snapshot':
        snapshot = record;
        entries = [];
        break;
      case 'state':
        state = record;
        break;
      case 'entry': {
        // An entry replaces the earlier ones from its index on. This is how a truncation reaches the disk.
        const firstIndex = (snapshot?.index ?? 0) + 1;
        const position = Math.max(0, record.index - firstIndex);
        if (position < entries.length) entries.length = position;
        entries.push(record);
        break;
      }
    }
  }
  return { snapshot, entries, state };
}

/**
 * Recovers Raft state from disk. The caller rebuilds the state machine and voters by applying the
 * committed entries.
 */
export function restoreRaftState(env: RaftEnv): RaftState {
  const { snapshot, entries, state } = replayWal(env.disk.records);
  const snapshotIndex = snapshot?.index ?? 0;
  const raft = createRaftState();
  setVoters(raft, snapshot?.voters ?? []);
  raft.log = emptyLog(snapshotIndex, snapshot?.term ?? 0);
  raft.log.entries = new SharedList(entries.slice());
  raft.term = state.term;
  raft.vote = state.vote;
  raft.commit = Math.max(snapshotIndex, Math.min(state.commit, lastIndex(raft.log)));
  raft.applied = snapshotIndex;

  raft.savedIndex = lastIndex(raft.log);
  raft.savedTerm = state.term;
  raft.savedVote = state.vote;
  raft.savedCommit = state.commit;
  raft.syncAt = env.disk.length;
  return raft;
}

export function createRaftState(): RaftState {
  return {
    role: 'follower',
    term: 0,
    vote: NO_MACHINE,
    lead: NO_MACHINE,
    voters: [],
    log: emptyLog(),
    commit: 0,
    applied: 0,
    elapsed: 0,
    timeoutTicks: 0,
    votes: [],
    unansweredElections: 0,
    progress: [],
    reads: [],
    postponed: [],
    readSeq: 0,
    confirmed: { id: 0, index: 0 },
    snapshotsDue: [],
    incoming: null,
    savedIndex: 0,
    savedTerm: 0,
    savedVote: NO_MACHINE,
    savedCommit: 0,
    syncAt: 0,
    outbox: [],
    outboxTargets: [],
  };
}

/**
 * Replaces the on-disk log up to `snapshot` with the snapshot, as when etcd releases old WAL
 * segments.
 */
export function compactDisk(disk: Disk<RaftRecord>, raft: RaftState, snapshot: RaftSnapshot): void {
  const records: RaftRecord[] = [snapshot];
  for (let i = Math.max(snapshot.index, raft.log.base) + 1; i <= raft.savedIndex; i++)
    records.push(entryAt(raft.log, i) as RaftEntry);
  records.push({ kind: 'state', term: raft.savedTerm, vote: raft.savedVote, commit: raft.savedCommit });
  disk.rewrite(records);
  raft.syncAt = disk.length;
}

export function sortNodeIds(nodes: readonly MachineId[]): MachineId[] {
  return nodes.slice().sort(compareNumbers);
}
