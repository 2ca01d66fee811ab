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

// Log replication: first the leader's side, then the follower's. `p` is always the leader's `FollowerProgress` for one
// node; follower-progress.ts explains its states (probe, replicate and snapshot).
//
// An append names the entry before its own (`prev`), and a follower accepts it only if it has that entry. If the
// leader's five entries have the terms 1 1 3 3 4, and a follower's have 1 1 2 2 2:
//
//   append    prev 4 (term 3), entry 5
//   mismatch  hint 4 (term 2)                   The leader skips back past its own entries of terms above 2.
//   append    prev 2 (term 1), entries 3 to 5   The follower replaces its entries 3 to 5.
//   appended  index 5                           The leader commits entry 5 once a majority has it.
//
// `p.match` is the last index known to be durable on the node, and `p.next` the next to send. Entries up to `log.base`
// have been compacted into a snapshot. `termAt` still knows the term at `log.base`, but gives -1 before it, and past
// the end of the log.

const AWAITED_WRITE = 'acknowledgement of the write';

type Append = Extract<RaftMessage, { kind: 'append' }>;

/**
 * Appends an entry to the leader's log and sends it to the followers. It is persisted at the end of
 * the handler. A null proposal makes the empty entry with which a leader begins its term.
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
  let lastSent: Append | undefined;
  for (const to of raft.voters) {
    if (to === env.self) continue;
    lastSent = sendAppend(raft, effects, to, 'even-if-empty', lastSent) ?? lastSent;
  }
}

/**
 * Sends a follower its next entries, and returns the message, if one was sent. An append without entries still carries
 * the commit index and tests `prev`. To save an allocation, `reusable` is sent if it is the right message.
 */
export function sendAppend(
  raft: RaftState,
  effects: RaftEffects,
  to: MachineId,
  when: 'even-if-empty' | 'only-with-entries',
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

  // Entries that have been sent but not acknowledged. Only the replicate state advances `next` when it sends.
  const inFlight = p.state === 'replicate' ? prev - p.match : 0;
  const capacity = MAX_INFLIGHT - inFlight;
  const canReuse = reusable !== undefined && holdsAllAfter(reusable, prev, raft) && reusable.entries.length <= capacity;
  const message = canReuse ? reusable : buildAppend(raft, p, prevTerm, capacity);
  const { entries } = message;
  if (entries.length === 0 && when === 'only-with-entries') return undefined;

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

/** True if the message has exactly the entries of the log that follow `prev`. */
function holdsAllAfter(message: Append, prev: number, { log }: RaftState): boolean {
  return message.prev === prev && prev + message.entries.length === lastIndex(log);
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

/** Records the commit of each client's entry after the index `before`. */
function traceCommitted(env: RaftEnv, raft: RaftState, effects: RaftEffects, before: number): void {
  for (let i = before + 1; i <= raft.commit; i++) {
    const entry = entryAt(raft.log, i);
    if (entry === undefined || entry.op === NO_OP) continue;
    // A command marked `preliminary` only prepares for its operation's write, as the grant of a lease does.
    const isPreliminary = entry.command !== null && 'preliminary' in entry.command;
    traceForOp(effects, entry.op, isPreliminary ? rules.preliminaryCommitted : rules.committed, {
      leader: env.self,
      index: i,
      have: nodesWithEntry(raft, i),
      need: majoritySize(raft.voters.length),
    });
  }
}

/** Handles the news that the log of `from` is durable up to `index`. After its own flush, `from` is the leader. */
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
  // An index that is already known is stale, unless it answers a probe.
  const answersProbe = p.state === 'probe' && p.match === index;
  if (!advanced && !answersProbe) return;

  // The follower has installed the snapshot, or caught up through earlier appends.
  const hasCaughtUp = p.state === 'snapshot' && p.match >= raft.log.base;
  if (p.state === 'probe' || hasCaughtUp) becomeReplicate(p);
  if (effects.because !== undefined) traceUncommitted(env, raft, effects);
  const hasBroadcastCommit = maybeCommit(env, raft, effects);
  if (from === env.self) return;

  // A follower can commit only entries that it has been sent.
  const canRaiseItsCommit = p.sentCommit < Math.min(raft.commit, p.next - 1);
  if (!hasBroadcastCommit && canRaiseItsCommit) sendAppend(raft, effects, from, 'even-if-empty');
  sendBacklog(raft, effects, from);
}

/** Sends a follower the entries that were held back, as far as the limit on entries in flight allows. */
function sendBacklog(raft: RaftState, effects: RaftEffects, to: MachineId): void {
  let sent: Append | undefined;
  do sent = sendAppend(raft, effects, to, 'only-with-entries');
  while (sent !== undefined);
}

/** Records the acknowledgements so far for each operation that waits for a commit. */
function traceUncommitted(env: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  const last = lastIndex(raft.log);
  for (let i = raft.commit + 1; i <= last; i++) {
    const entry = entryAt(raft.log, i);
    if (entry !== undefined && entry.op !== NO_OP) traceCommitWait(env, raft, effects, entry.op, i, AWAITED_WRITE);
  }
  tracePostponedReads(env, raft, effects);
}

/** Moves the follower's `next` back and probes from there. */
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

  // Improve the follower's hint with the leader's own log. A `hintTerm` of 0 means that it has no known term.
  let { hint } = m;
  if (m.hintTerm > 0) hint = findConflictByTerm(raft.log, Math.min(hint, lastIndex(raft.log)), m.hintTerm);
  if (!decrementNextIndex(p, m.index, hint)) return;
  if (p.state === 'replicate') becomeProbe(p);
  effects.because?.(rules.backedUp, { leader: env.self, follower: from, next: p.next });
  sendAppend(raft, effects, from, 'even-if-empty');
}

/** Handles AppendEntries from the current leader. */
export function onAppend(env: RaftEnv, raft: RaftState, effects: RaftEffects, from: MachineId, m: Append): void {
  if (m.prev < raft.commit) {
    // The append starts below the local commit index. Report that index, so that the leader can
    // continue from it.
    acknowledge(raft, from, raft.commit);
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
  const lacksSomeEntries = conflict > 0;
  if (lacksSomeEntries) overwriteFrom(env, raft, effects, from, entries, conflict);
  const last = m.prev + entries.length;
  // Entries after `last` may differ from the leader's, so they must not be committed.
  const commit = Math.min(m.commit, last);
  if (commit > raft.commit) raft.commit = commit;
  if (entries.length > 0) effects.because?.(rules.stored, { node: env.self, index: last });
  acknowledge(raft, from, last);
}

/** Tells the leader, after the next flush, that the log matches its own up to `index`. */
function acknowledge(raft: RaftState, leader: MachineId, index: number): void {
  sendAfterPersist(raft, leader, { kind: 'appended', term: raft.term, index });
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

  const firstNew = conflict - (entries[0] as RaftEntry).index;
  for (let i = firstNew; i < entries.length; i++) raft.log.entries.push(entries[i] as RaftEntry);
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
    acknowledge(raft, from, raft.commit);
    return;
  }
  // If the log already has the snapshot's last entry, it is enough to commit that.
  if (termAt(raft.log, snapshot.index) === snapshot.term) {
    raft.commit = snapshot.index;
    acknowledge(raft, from, raft.commit);
    return;
  }

  raft.log.base = snapshot.index;
  raft.log.baseTerm = snapshot.term;
  raft.log.entries.truncate(0);
  raft.commit = snapshot.index;
  raft.incoming = snapshot;
  effects.because?.(rules.snapshotInstalled, { node: env.self, index: snapshot.index, term: snapshot.term });
  acknowledge(raft, from, snapshot.index);
}
