import { type MachineId, NO_MACHINE, NO_OP } from '../../core/ids.ts';
import { unreachable } from '../../core/unreachable.ts';
import { sendAfterPersist } from './durability.ts';
import {
  becomeFollower,
  isInLeaderLease,
  onVoteRequest,
  onVoteResponse,
  tickElection,
  tickLeader,
} from './election.ts';
import { traceIgnoredVoteRequest } from './election-trace.ts';
import { lastIndex } from './log.ts';
import { isMemberChange, isMemberChangeBlocked } from './membership.ts';
import { confirmRead, requestReadIndex } from './read-index.ts';
import {
  appendEntry,
  onAppend,
  onAppendAccepted,
  onAppendRejected,
  onInstallSnapshot,
  sendAppend,
} from './replication.ts';
import { raftRules as rules } from './rules.ts';
import { traceForOp } from './trace.ts';
import type { RaftEffects, RaftEnv, RaftMessage, RaftProposal, RaftState } from './types.ts';

// The three inputs of Raft: the host (the process that embeds it) calls `stepRaft` for a message, `tickRaft` for a
// tick of its clock, and `propose` for a client's command.
//
// A message that has a term goes through `checkTerm` and then `dispatch`. If a leader of term 2 receives a heartbeat of
// term 3, for example, `checkTerm` makes it a follower in term 3, and `dispatch` answers the heartbeat. A heartbeat of
// term 1 gets no further than `checkTerm`.

type MessageWithTerm = Exclude<RaftMessage, { kind: 'propose' | 'read-index' | 'flushed' }>;

/**
 * Processes one message. As with etcd's Ready, the host must then apply committed entries, inspect
 * `lead`, `confirmed`, `incoming` and `snapshotsDue`, and call `persistAndSend`.
 */
export function stepRaft(env: RaftEnv, raft: RaftState, effects: RaftEffects, from: MachineId, m: RaftMessage): void {
  if (from !== env.self) raft.unansweredElections = 0;
  switch (m.kind) {
    case 'propose':
      propose(env, raft, effects, m.proposal);
      return;
    case 'read-index':
      requestReadIndex(env, raft, effects, m.requester, m.id, m.ops);
      return;
    case 'flushed':
      if (raft.role === 'leader' && raft.term === m.term) onAppendAccepted(env, raft, effects, env.self, m.index);
      return;
    default:
      if (checkTerm(env, raft, effects, from, m)) dispatch(env, raft, effects, from, m);
  }
}

export function tickRaft(env: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  if (raft.role === 'leader') tickLeader(env, raft, effects);
  else tickElection(env, raft, effects);
}

/**
 * Appends a proposal on the leader, or forwards it from a follower. Returns false if it is dropped
 * because no leader is known, or because it would be a second membership change in progress.
 */
export function propose(env: RaftEnv, raft: RaftState, effects: RaftEffects, proposal: RaftProposal): boolean {
  effects.serving(proposal.op);
  if (raft.role === 'leader') {
    if (isMemberChange(proposal.command) && isMemberChangeBlocked(raft)) {
      effects.because?.(rules.memberChangeDropped, { node: env.self });
      return false;
    }
    appendEntry(env, raft, effects, proposal);
    return true;
  }

  if (raft.lead === NO_MACHINE) {
    effects.because?.(rules.proposalDropped, { node: env.self });
    return false;
  }
  effects.send(raft.lead, { kind: 'propose', proposal });
  return true;
}

/**
 * Applies the term rules (figure 2 of the paper, "All Servers"). Returns false if the message needs
 * no further handling.
 */
function checkTerm(env: RaftEnv, raft: RaftState, effects: RaftEffects, from: MachineId, m: MessageWithTerm): boolean {
  if (m.term > raft.term) return onHigherTerm(env, raft, effects, from, m);
  if (m.term === raft.term) return true;

  if (m.kind === 'heartbeat' || m.kind === 'append') {
    // Tell the stale leader about the newer term. With check-quorum it would otherwise never learn
    // of it.
    effects.because?.(rules.oldLeader, { node: env.self, from, old: m.term, term: raft.term });
    sendAfterPersist(raft, from, { kind: 'appended', term: raft.term, index: 0 });
  } else if (m.kind === 'ask-vote' && m.pre) {
    // The refusal tells a stale pre-candidate the current term.
    effects.because?.(rules.voteOldTerm, {
      voter: env.self,
      candidate: from,
      kind: 'pre-vote',
      asked: m.term,
      term: raft.term,
    });
    sendAfterPersist(raft, from, { kind: 'vote', term: raft.term, pre: true, granted: false });
  }
  return false;
}

/** Becomes a follower in the message's term, with two exceptions for elections. Returns false to ignore the message. */
function onHigherTerm(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  from: MachineId,
  m: MessageWithTerm,
): boolean {
  if (m.kind === 'ask-vote' && isInLeaderLease(env, raft)) {
    if (effects.because !== undefined) traceIgnoredVoteRequest(env, raft, effects, from, m.pre);
    return false;
  }

  // A pre-vote request and a granted pre-vote name a term that has not begun, so they change nothing.
  if (m.kind === 'ask-vote' && m.pre) return true;
  if (m.kind === 'vote' && m.pre && m.granted) return true;

  // A step-down concerns every client, not just the one whose message revealed the newer term.
  if (raft.role !== 'follower' && effects.because !== undefined)
    traceForOp(effects, NO_OP, raft.role === 'leader' ? rules.deposed : rules.higherTerm, {
      node: env.self,
      title: env.leaderTitle,
      role: raft.role,
      old: raft.term,
      from,
      term: m.term,
    });
  const fromLeader = m.kind === 'append' || m.kind === 'heartbeat' || m.kind === 'install';
  becomeFollower(env, raft, effects, m.term, fromLeader ? from : NO_MACHINE);
  return true;
}

function dispatch(env: RaftEnv, raft: RaftState, effects: RaftEffects, from: MachineId, m: MessageWithTerm): void {
  switch (m.kind) {
    case 'append':
      acceptLeader(env, raft, effects, from);
      onAppend(env, raft, effects, from, m);
      return;
    case 'heartbeat':
      acceptLeader(env, raft, effects, from);
      if (m.commit > raft.commit) raft.commit = Math.min(m.commit, lastIndex(raft.log));
      sendAfterPersist(raft, from, { kind: 'alive', term: raft.term, read: m.read });
      return;
    case 'install':
      acceptLeader(env, raft, effects, from);
      onInstallSnapshot(env, raft, effects, from, m.snapshot);
      return;
    case 'appended':
      if (isLeaderOf(raft, from)) onAppendAccepted(env, raft, effects, from, m.index);
      return;
    case 'mismatch':
      if (isLeaderOf(raft, from)) onAppendRejected(env, raft, effects, from, m);
      return;
    case 'alive':
      if (isLeaderOf(raft, from)) onHeartbeatResponse(env, raft, effects, from, m.read);
      return;
    case 'ask-vote':
      onVoteRequest(env, raft, effects, from, m);
      return;
    case 'vote':
      onVoteResponse(env, raft, effects, from, m.pre, m.granted);
      return;
    case 'read-at':
      if (raft.role === 'follower') raft.confirmed = { id: m.id, index: m.index };
      return;
    default:
      unreachable(m);
  }
}

/** True if this node is the leader and `from` is still a voter. */
function isLeaderOf(raft: RaftState, from: MachineId): boolean {
  if (raft.role !== 'leader') return false;
  // The voters are usually 0, 1, 2 and so on, in which case the first test saves a search.
  return raft.voters[from] === from || raft.voters.includes(from);
}

/** Accepts the sender as the leader of the current term and resets the election timer. */
function acceptLeader(env: RaftEnv, raft: RaftState, effects: RaftEffects, from: MachineId): void {
  if (raft.role === 'leader') {
    // One term can have two leaders only after an injected bug, or after a wiped disk has made a node forget its vote.
    const isSafetyGuaranteed = env.config.bug === 'none' && env.diskLostBy() === 0;
    if (isSafetyGuaranteed)
      throw new Error(`servers ${env.self} and ${from} both lead term ${raft.term}: election safety is broken`);
    return;
  }

  if (raft.role !== 'follower') becomeFollower(env, raft, effects, raft.term, from);
  raft.elapsed = 0;
  if (raft.lead !== from) {
    raft.lead = from;
    effects.because?.(rules.follows, { node: env.self, leader: from, term: raft.term });
  }
}

/** Marks the follower as active and resends any entries that it may have missed. `readSeq` may confirm a read. */
function onHeartbeatResponse(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  from: MachineId,
  readSeq: number,
): void {
  const p = raft.progress[from];
  if (p === undefined) return;
  p.active = true;
  // The last probe may have been lost, so allow another.
  if (p.state !== 'snapshot') p.paused = false;
  if (p.match < lastIndex(raft.log) || p.state === 'probe') sendAppend(raft, effects, from, 'even-if-empty');
  if (readSeq !== 0) confirmRead(env, raft, effects, from, readSeq);
}
