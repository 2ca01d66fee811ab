import { type MachineId, NO_MACHINE, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { otherVoters, votersSelfFirst } from './follower-progress.ts';
import { findConflictByTerm, lastIndex, termAt } from './log.ts';
import { raftRules as rules } from './rules.ts';
import { beginsWithEmptyEntry } from './safety-rules.ts';
import { traceCommitWait, traceForOp } from './trace.ts';
import type { PendingRead, RaftEffects, RaftEnv, RaftState } from './types.ts';

// ReadIndex makes a read linearizable without a log entry (dissertation, section 6.4). For a read at follower b:
//
//   1. b sends `read-index` to the leader, a, with an `id` of its own choice.
//   2. a notes its commit index, say 7, as the read's `index`. It gives the read the next sequence number (`seq`), and
//      sends heartbeats that carry this number.
//   3. Once a majority has echoed the number, a knows that it still led in step 2, and answers with `read-at`.
//   4. b's host finds the id and the index in `raft.confirmed`, and serves the read once it has applied entry 7.
//
// One request can stand for several client reads, its `ops`. Raft uses them only for the trace.

/** Handles a request from the node `from`, which may be this node. */
export function requestReadIndex(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  from: MachineId,
  id: number,
  ops: readonly OpId[],
): void {
  if (raft.role === 'leader') {
    startOrPostponeRead(env, raft, effects, { id, from, ops, seq: 0, index: raft.commit, acks: [env.self] });
    return;
  }
  // A follower forwards the request. Without a known leader it is dropped, and the requester
  // retries.
  if (raft.role === 'follower' && raft.lead !== NO_MACHINE)
    effects.send(raft.lead, { kind: 'read-index', requester: from, id, ops });
}

/**
 * A new leader's commit index may be stale until it commits an entry of its own term. A leader that begins without one
 * waits only until it has committed all entries of earlier terms.
 */
function hasCurrentCommitIndex({ config }: RaftEnv, { log, commit, term }: RaftState): boolean {
  if (termAt(log, commit) === term) return true;
  return !beginsWithEmptyEntry(config) && (commit === lastIndex(log) || termAt(log, commit + 1) === term);
}

function startOrPostponeRead(env: RaftEnv, raft: RaftState, effects: RaftEffects, read: PendingRead): void {
  // This check applies to a single node too, because a power loss can roll back the unflushed
  // commit index. (etcd's raft skips it there, so a read can miss acknowledged entries until the
  // term's first entry is durable.)
  if (!hasCurrentCommitIndex(env, raft)) {
    raft.postponed.push(read);
    if (effects.because !== undefined) {
      for (const op of read.ops) traceForOp(effects, op, rules.readPostponed, { leader: env.self, term: raft.term });
      tracePostponedReads(env, raft, effects);
    }
    return;
  }
  startRead(env, raft, effects, { ...read, index: raft.commit });
}

/** Starts a round of heartbeats for the read. A sole voter, or a leader that trusts its lease, answers at once. */
function startRead(env: RaftEnv, raft: RaftState, effects: RaftEffects, request: PendingRead): void {
  if (raft.voters.length === 1) {
    answerRead(env, raft, effects, request.from, request.id, request.index);
    return;
  }
  if (env.config.leaseReads) {
    if (effects.because !== undefined)
      for (const op of request.ops) traceForOp(effects, op, rules.readByLease, { leader: env.self });
    answerRead(env, raft, effects, request.from, request.id, request.index);
    return;
  }

  const isDuplicate = raft.reads.some(({ id, from }) => id === request.id && from === request.from);
  if (isDuplicate) return;
  raft.readSeq++;
  const read: PendingRead = { ...request, seq: raft.readSeq };
  raft.reads.push(read);
  if (effects.because !== undefined) {
    const peers = otherVoters(raft, env.self);
    for (const op of read.ops) {
      traceForOp(effects, op, rules.readConfirmationRequested, { leader: env.self, others: peers, index: read.index });
      traceConfirmationWait(env, raft, effects, read.acks, op);
    }
  }
  broadcastHeartbeat(env, raft, effects, read.seq, 'for-read');
}

/**
 * Sends a heartbeat to all followers. `readSeq` is the newest read that their responses will confirm, or 0. Followers
 * with the same commit index share one message.
 */
export function broadcastHeartbeat(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  readSeq: number,
  purpose: 'periodic' | 'for-read',
): void {
  let heartbeat: { kind: 'heartbeat'; term: number; commit: number; read: number } | undefined;
  for (const to of raft.voters) {
    const p = raft.progress[to];
    if (to === env.self || p === undefined) continue;
    // Cap the commit index at the follower's match index, since the rest of its log may conflict.
    const commit = Math.min(p.match, raft.commit);
    if (heartbeat === undefined || heartbeat.commit !== commit)
      heartbeat = { kind: 'heartbeat', term: raft.term, commit, read: readSeq };
    if (purpose === 'for-read') effects.send(to, heartbeat);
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
  const position = findPendingRead(raft, seq);
  if (position < 0) return;
  const read = raft.reads[position] as PendingRead;
  if (!read.acks.includes(from)) read.acks = [...read.acks, from];
  const { acks } = read;
  if (acks.length < majoritySize(raft.voters.length)) {
    if (effects.because !== undefined) for (const op of read.ops) traceConfirmationWait(env, raft, effects, acks, op);
    return;
  }

  // These acknowledgements also confirm the reads that started earlier.
  const confirmed = raft.reads.splice(0, position + 1);
  if (effects.because !== undefined)
    for (const { ops } of confirmed) for (const op of ops) traceConfirmationWait(env, raft, effects, acks, op);
  for (const { ops, from: requester, id, index } of confirmed) {
    if (effects.because !== undefined)
      for (const op of ops)
        traceForOp(effects, op, rules.readConfirmed, { leader: env.self, have: acks.slice(), index });
    answerRead(env, raft, effects, requester, id, index);
  }
}

/** The position in `raft.reads` of the read with this sequence number, or -1. */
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
  if (raft.postponed.length === 0 || !hasCurrentCommitIndex(env, raft)) return;
  const reads = raft.postponed;
  raft.postponed = [];
  let { op } = effects;
  for (const read of reads) {
    // The messages are attributed to the read's first operation. A read that has none leaves the attribution as it is.
    op = read.ops[0] ?? op;
    effects.withOp(op, startRead, env, raft, effects, { ...read, index: raft.commit });
  }
}

export function tracePostponedReads(env: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  for (const { ops } of raft.postponed) for (const op of ops) traceFirstCommitWait(env, raft, effects, op);
}

/** Records that `op` waits for the leader to commit the first entry of its term. */
export function traceFirstCommitWait(env: RaftEnv, raft: RaftState, effects: RaftEffects, op: OpId): void {
  const lastOfEarlierTerms = findConflictByTerm(raft.log, lastIndex(raft.log), raft.term - 1);
  traceCommitWait(env, raft, effects, op, lastOfEarlierTerms + 1, 'acknowledgement of its first entry as leader');
}

/** Records that `op` waits for a majority to confirm the leader, as the nodes in `have` already did. */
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
