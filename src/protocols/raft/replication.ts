import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { sendAfterPersist } from './durability.ts';
import {
  becomeProbe,
  becomeReplicate,
  becomeSnapshot,
  decrementNextIndex,
  isReplicationPaused,
  MAX_INFLIGHT,
  majorityIndex,
  nodesWithEntry,
  otherVoters,
  updateMatchIndex,
} from './follower-progress.ts';
import { entriesFrom, entryAt, findConflict, findConflictByTerm, lastIndex, termAt, truncateLog } from './log.ts';
import { startPostponedReads, tracePostponedReads } from './read-index.ts';
import { raftRules as rules } from './rules.ts';
import { mayCommitByCounting } from './safety-rules.ts';
import { traceCommitWait, traceForOp } from './trace.ts';
import type {
  FollowerProgress,
  RaftEffects,
  RaftEntry,
  RaftEnv,
  RaftMessage,
  RaftProposal,
  RaftSnapshot,
  RaftState,
} from './types.ts';

const AWAITED_WRITE = 'acknowledgement of the write';

type Append = Extract<RaftMessage, { kind: 'append' }>;

/**
 * Appends an entry to the leader's log and sends it to the followers. It is persisted at the end of
 * the handler.
 */
export function appendEntry(env: RaftEnv, raft: RaftState, effects: RaftEffects, proposal: RaftProposal | null): void {
  const index = lastIndex(raft.log) + 1;
  const op: OpId = proposal === null ? NO_OP : proposal.op;
  raft.log.entries.push({
    kind: 'entry',
    index,
    term: raft.term,
    op,
    from: proposal === null ? NO_MACHINE : proposal.from,
    command: proposal === null ? null : proposal.command,
  });
  if (effects.because !== undefined && op !== NO_OP) {
    const others = otherVoters(raft, env.self);
    effects.because?.(others.length > 0 ? rules.appended : rules.appendedAlone, {
      leader: env.self,
      index,
      term: raft.term,
      others,
    });
    traceCommitWait(env, raft, effects, op, index, AWAITED_WRITE);
  }
  broadcastAppend(env, raft, effects);
}

/**
 * Sends each follower its missing entries, or just the commit index. Followers at the same position
 * share one message.
 */
export function broadcastAppend(env: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  let last: Append | undefined;
  for (const to of raft.voters) if (to !== env.self) last = sendAppend(raft, effects, to, true, last) ?? last;
}

/**
 * Sends a follower its next entries, using `reusable` if it is the same message. Returns the
 * message sent, if any.
 */
export function sendAppend(
  raft: RaftState,
  effects: RaftEffects,
  to: MachineId,
  evenIfEmpty: boolean,
  reusable?: Append,
): Append | undefined {
  const p = raft.progress[to] as FollowerProgress;
  if (isReplicationPaused(p)) return undefined;
  const prev = p.next - 1;
  const prevTerm = termAt(raft.log, prev);
  if (prevTerm < 0) {
    // The missing entries were compacted. etcd sends snapshots only to recently active followers.
    if (p.active && !raft.snapshotsDue.includes(to)) raft.snapshotsDue.push(to);
    return undefined;
  }
  const capacity = p.state === 'replicate' ? MAX_INFLIGHT - (p.next - 1 - p.match) : MAX_INFLIGHT;
  const canReuse =
    reusable !== undefined &&
    reusable.prev === prev &&
    capacity >= reusable.entries.length &&
    prev + reusable.entries.length === lastIndex(raft.log);
  const message = canReuse ? reusable : buildAppend(raft, p, prevTerm, capacity);
  const { entries } = message;
  if (entries.length === 0 && !evenIfEmpty) return undefined;
  effects.send(to, message);
  p.sentCommit = raft.commit;
  if (entries.length > 0) {
    // In the replicate state, appends are pipelined. In the probe state, only one is outstanding at
    // a time.
    if (p.state === 'replicate') p.next += entries.length;
    else p.paused = true;
  }
  return message;
}

function buildAppend(raft: RaftState, p: FollowerProgress, prevTerm: number, capacity: number): Append {
  const entries = capacity > 0 ? entriesFrom(raft.log, p.next, capacity) : [];
  return { kind: 'append', term: raft.term, prev: p.next - 1, prevTerm, entries, commit: raft.commit };
}

/** Sends a snapshot that the state machine has made for a follower in `snapshotsDue`. */
export function sendSnapshot(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  to: MachineId,
  snapshot: RaftSnapshot,
): void {
  const p = raft.progress[to];
  if (raft.role !== 'leader' || p === undefined || isReplicationPaused(p)) return;
  effects.because?.(rules.snapshotSent, { leader: env.self, follower: to, index: snapshot.index, match: p.match });
  becomeSnapshot(p, snapshot.index);
  effects.send(to, { kind: 'install', term: raft.term, snapshot });
}

/**
 * Advances the leader's commit index to the majority's match index and broadcasts it. Returns true
 * if it advanced.
 */
export function maybeCommit(env: RaftEnv, raft: RaftState, effects: RaftEffects): boolean {
  const index = majorityIndex(raft, env.self, majoritySize(raft.voters.length));
  if (index <= raft.commit) return false;
  if (!mayCommitByCounting(env.config, raft, index)) {
    effects.because?.(rules.oldTermWaits, { leader: env.self, index, old: termAt(raft.log, index), term: raft.term });
    return false;
  }
  const before = raft.commit;
  raft.commit = index;
  broadcastAppend(env, raft, effects);
  if (effects.because !== undefined) traceCommitted(env, raft, effects, before);
  startPostponedReads(env, raft, effects);
  return true;
}

function traceCommitted(env: RaftEnv, raft: RaftState, effects: RaftEffects, before: number): void {
  for (let i = before + 1; i <= raft.commit; i++) {
    const entry = entryAt(raft.log, i);
    if (entry === undefined || entry.op === NO_OP) continue;
    // A command marked `preliminary` only prepares for its operation's write.
    const rule =
      entry.command !== null && 'preliminary' in entry.command ? rules.preliminaryCommitted : rules.committed;
    traceForOp(effects, entry.op, rule, {
      leader: env.self,
      index: i,
      have: nodesWithEntry(raft, i),
      need: majoritySize(raft.voters.length),
    });
  }
}

export function onAppendAccepted(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  from: MachineId,
  index: number,
): void {
  const p = raft.progress[from] as FollowerProgress;
  p.active = true;
  const advanced = updateMatchIndex(p, index);
  if (!advanced && !(p.match === index && p.state === 'probe')) return;
  if (p.state === 'probe') becomeReplicate(p);
  // The follower has installed the snapshot, or caught up through earlier appends.
  else if (p.state === 'snapshot' && p.match + 1 > raft.log.base) becomeReplicate(p);
  if (effects.because !== undefined) traceUncommitted(env, raft, effects);
  if (!maybeCommit(env, raft, effects) && from !== env.self && raft.commit > p.sentCommit && p.sentCommit < p.next - 1)
    sendAppend(raft, effects, from, true);
  if (from !== env.self) while (sendAppend(raft, effects, from, false) !== undefined);
}

function traceUncommitted(env: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  const last = lastIndex(raft.log);
  for (let i = raft.commit + 1; i <= last; i++) {
    const entry = entryAt(raft.log, i);
    if (entry !== undefined && entry.op !== NO_OP) traceCommitWait(env, raft, effects, entry.op, i, AWAITED_WRITE);
  }
  tracePostponedReads(env, raft, effects);
}

export function onAppendRejected(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  from: MachineId,
  m: Extract<RaftMessage, { kind: 'mismatch' }>,
): void {
  const p = raft.progress[from] as FollowerProgress;
  p.active = true;
  // After a disk loss, a follower can reject an entry that it has acknowledged. No probe can repair
  // that, so retry with the next heartbeat instead of at once.
  if (m.index <= p.match && env.diskLostBy() > 0) return;
  const hint =
    m.hintTerm > 0 ? findConflictByTerm(raft.log, Math.min(m.hint, lastIndex(raft.log)), m.hintTerm) : m.hint;
  if (!decrementNextIndex(p, m.index, hint)) return;
  if (p.state === 'replicate') becomeProbe(p);
  effects.because?.(rules.backedUp, { leader: env.self, follower: from, next: p.next });
  sendAppend(raft, effects, from, true);
}

/** Handles AppendEntries from the current leader. */
export function onAppend(env: RaftEnv, raft: RaftState, effects: RaftEffects, from: MachineId, m: Append): void {
  if (m.prev < raft.commit) {
    // The append starts below the local commit index. Report that index, so that the leader can
    // continue from it.
    sendAfterPersist(raft, from, { kind: 'appended', term: raft.term, index: raft.commit });
    return;
  }
  if (termAt(raft.log, m.prev) !== m.prevTerm) {
    const hint = findConflictByTerm(raft.log, Math.min(m.prev, lastIndex(raft.log)), m.prevTerm);
    effects.because?.(rules.mismatch, { node: env.self, index: m.prev, term: m.prevTerm });
    sendAfterPersist(raft, from, {
      kind: 'mismatch',
      term: raft.term,
      index: m.prev,
      hint,
      hintTerm: Math.max(0, termAt(raft.log, hint)),
    });
    return;
  }
  const { entries } = m;
  const conflict = findConflict(raft.log, entries);
  if (conflict > 0) overwriteFrom(env, raft, effects, from, entries, conflict);
  const last = m.prev + entries.length;
  const commit = Math.min(m.commit, last);
  if (commit > raft.commit) raft.commit = commit;
  if (entries.length > 0) effects.because?.(rules.stored, { node: env.self, index: last });
  sendAfterPersist(raft, from, { kind: 'appended', term: raft.term, index: last });
}

/**
 * Replaces the log from `conflict` on with the leader's entries. By leader completeness, the
 * discarded entries were never committed.
 */
function overwriteFrom(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  from: MachineId,
  entries: readonly RaftEntry[],
  conflict: number,
): void {
  if (conflict <= raft.commit && env.config.bug === 'none')
    throw new Error(
      `entry ${conflict} of server ${env.self} is committed and would be overwritten: log matching is broken`,
    );
  const last = lastIndex(raft.log);
  if (conflict <= last) {
    if (effects.because !== undefined) {
      for (let i = conflict; i <= last; i++) {
        const lost = entryAt(raft.log, i) as RaftEntry;
        traceForOp(effects, lost.op, rules.truncated, { node: env.self, index: i, term: lost.term, leader: from });
      }
    }
    truncateLog(raft.log, conflict);
    raft.savedIndex = Math.min(raft.savedIndex, conflict - 1);
    // Only an injected bug can truncate a committed entry. Carry on as the faulty server would.
    raft.commit = Math.min(raft.commit, conflict - 1);
  }
  for (let i = conflict - (entries[0] as RaftEntry).index; i < entries.length; i++)
    raft.log.entries.push(entries[i] as RaftEntry);
}

/**
 * Handles a snapshot from the current leader, passing it to the state machine through `incoming`.
 */
export function onInstallSnapshot(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  from: MachineId,
  snapshot: RaftSnapshot,
): void {
  if (snapshot.index <= raft.commit) {
    sendAfterPersist(raft, from, { kind: 'appended', term: raft.term, index: raft.commit });
    return;
  }
  if (termAt(raft.log, snapshot.index) === snapshot.term) {
    raft.commit = snapshot.index;
    sendAfterPersist(raft, from, { kind: 'appended', term: raft.term, index: raft.commit });
    return;
  }
  raft.log.base = snapshot.index;
  raft.log.baseTerm = snapshot.term;
  raft.log.entries.truncate(0);
  raft.commit = snapshot.index;
  raft.incoming = snapshot;
  effects.because?.(rules.snapshotInstalled, { node: env.self, index: snapshot.index, term: snapshot.term });
  sendAfterPersist(raft, from, { kind: 'appended', term: raft.term, index: snapshot.index });
}
