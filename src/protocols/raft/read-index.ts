import { type MachineId, NO_MACHINE, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { otherVoters, votersSelfFirst } from './follower-progress.ts';
import { findConflictByTerm, lastIndex, termAt } from './log.ts';
import { raftRules as rules } from './rules.ts';
import { traceCommitWait, traceForOp } from './trace.ts';
import type { PendingRead, RaftEffects, RaftEnv, RaftState } from './types.ts';

/**
 * Starts a linearizable read without a log entry (dissertation, section 6.4). The leader records
 * its commit index and confirms its leadership with a round of heartbeats. The requester serves the
 * read once it has applied that index.
 */
export function requestReadIndex(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  from: MachineId,
  id: number,
  ops: readonly OpId[],
): void {
  if (raft.role === 'leader') {
    leaderReadIndex(env, raft, effects, { id, from, ops, seq: 0, index: raft.commit, acks: [env.self] });
    return;
  }
  // A follower forwards the request. Without a known leader it is dropped, and the requester
  // retries.
  if (raft.role === 'follower' && raft.lead !== NO_MACHINE) effects.send(raft.lead, { kind: 'read-index', id, ops });
}

function leaderReadIndex(env: RaftEnv, raft: RaftState, effects: RaftEffects, read: PendingRead): void {
  // This check applies to a single node too, because a power loss can roll back the unflushed
  // commit index. (etcd's raft skips it there, so a read can miss acknowledged entries until the
  // term's first entry is durable.)
  if (termAt(raft.log, raft.commit) !== raft.term) {
    // A new leader's commit index may be stale until it commits an entry of its own term.
    raft.postponed.push(read);
    if (effects.because !== undefined) {
      for (const op of read.ops) traceForOp(effects, op, rules.readPostponed, { leader: env.self, term: raft.term });
      tracePostponedReads(env, raft, effects);
    }
    return;
  }
  startRead(env, raft, effects, { ...read, index: raft.commit });
}

export function tracePostponedReads(env: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  for (const { ops } of raft.postponed) for (const op of ops) traceFirstCommitWait(env, raft, effects, op);
}

export function traceFirstCommitWait(env: RaftEnv, raft: RaftState, effects: RaftEffects, op: OpId): void {
  const firstOfTerm = findConflictByTerm(raft.log, lastIndex(raft.log), raft.term - 1) + 1;
  traceCommitWait(env, raft, effects, op, firstOfTerm, 'acknowledgement of its first entry as leader');
}

function startRead(env: RaftEnv, raft: RaftState, effects: RaftEffects, request: PendingRead): void {
  if (raft.voters.length === 1) {
    answerRead(env, raft, effects, request.from, request.id, request.index);
    return;
  }
  const read: PendingRead = { ...request, seq: raft.readSeq + 1 };
  if (env.config.leaseReads) {
    if (effects.because !== undefined) {
      for (const op of read.ops) {
        traceForOp(effects, op, rules.readByLease, { leader: env.self });
      }
    }
    answerRead(env, raft, effects, read.from, read.id, read.index);
    return;
  }
  if (raft.reads.some((r) => r.id === read.id && r.from === read.from)) return;
  raft.readSeq++;
  raft.reads.push(read);
  if (effects.because !== undefined) {
    const peers = otherVoters(raft, env.self);
    for (const op of read.ops) {
      traceForOp(effects, op, rules.readConfirmationRequested, { leader: env.self, others: peers, index: read.index });
      traceConfirmationWait(env, raft, effects, read.acks, op);
    }
  }
  broadcastHeartbeat(env, raft, effects, read.seq, true);
}

export function traceConfirmationWait(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  have: readonly MachineId[],
  op: OpId,
): void {
  effects.awaits?.(op, {
    need: majoritySize(raft.voters.length),
    of: votersSelfFirst(raft, env.self),
    have,
    what: 'confirmation of its leadership',
  });
}

/**
 * Sends a heartbeat to all followers, either periodically or for a ReadIndex round (`isForRead`).
 * Followers with the same commit index share one message.
 */
export function broadcastHeartbeat(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  read: number,
  isForRead: boolean,
): void {
  let heartbeat: { kind: 'heartbeat'; term: number; commit: number; read: number } | undefined;
  for (const to of raft.voters) {
    const p = raft.progress[to];
    if (to === env.self || p === undefined) continue;
    // Cap the commit index at the follower's match index, since the rest of its log may conflict.
    const commit = Math.min(p.match, raft.commit);
    if (heartbeat === undefined || heartbeat.commit !== commit)
      heartbeat = { kind: 'heartbeat', term: raft.term, commit, read };
    if (isForRead) effects.send(to, heartbeat);
    else effects.heartbeat(to, heartbeat);
    p.sentCommit = commit;
  }
}

/**
 * The sequence number of the newest pending read, or 0. Confirming it confirms all earlier reads.
 */
export function lastPendingReadSeq(raft: RaftState): number {
  return raft.reads.at(-1)?.seq ?? 0;
}

/**
 * Counts a follower's heartbeat acknowledgement towards a pending read, and releases reads once a
 * quorum has responded.
 */
export function confirmRead(env: RaftEnv, raft: RaftState, effects: RaftEffects, from: MachineId, seq: number): void {
  const at = findPendingRead(raft, seq);
  if (at < 0) return;
  const read = raft.reads[at] as PendingRead;
  if (!read.acks.includes(from)) read.acks = [...read.acks, from];
  const hasQuorum = read.acks.length >= majoritySize(raft.voters.length);
  if (effects.because !== undefined)
    for (const { ops } of hasQuorum ? raft.reads.slice(0, at + 1) : [read])
      for (const op of ops) traceConfirmationWait(env, raft, effects, read.acks, op);
  if (!hasQuorum) return;
  const done = at === raft.reads.length - 1 ? raft.reads : raft.reads.slice(0, at + 1);
  raft.reads = raft.reads.length === done.length ? [] : raft.reads.slice(at + 1);
  for (const r of done) {
    if (effects.because !== undefined) {
      for (const op of r.ops) {
        traceForOp(effects, op, rules.readConfirmed, { leader: env.self, have: read.acks.slice(), index: r.index });
      }
    }
    answerRead(env, raft, effects, r.from, r.id, r.index);
  }
}

/** The index in `raft.reads` of the read with this sequence number, or -1. */
function findPendingRead(raft: RaftState, seq: number): number {
  const { reads } = raft;
  for (let i = 0; i < reads.length; i++) if ((reads[i] as PendingRead).seq === seq) return i;
  return -1;
}

function answerRead(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  to: MachineId,
  id: number,
  index: number,
): void {
  if (to === env.self) raft.confirmed = { id, index };
  else effects.send(to, { kind: 'read-at', term: raft.term, id, index });
}

/** Starts the reads that were waiting for the leader's first commit in its term. */
export function startPostponedReads(env: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  if (raft.postponed.length === 0 || termAt(raft.log, raft.commit) !== raft.term) return;
  const reads = raft.postponed;
  raft.postponed = [];
  let { op } = effects;
  for (const read of reads) {
    op = read.ops[0] ?? op;
    effects.withOp(op, startRead, env, raft, effects, { ...read, index: raft.commit });
  }
}
