import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { nodesThatVoted } from './follower-progress.ts';
import { lastIndex, lastTerm, termAt } from './log.ts';
import { raftRules as rules } from './rules.ts';
import { isLogUpToDate } from './safety-rules.ts';
import { GRANTED, type RaftEffects, type RaftEnv, type RaftState, type VoteRequest } from './types.ts';

// Records the reasons for the decisions of an election, such as "b rejected c's vote request, having already voted for
// a in term 3". These functions run only while tracing, and change no state. rules.ts has the sentences. Where two
// rules are recorded for one decision, the first is for `why` and the second supplies the caption for `play`.

/** A follower that may not campaign after this much silence is worth explaining. */
const OVERDUE_US = 1_000_000;

/** A leader sends a heartbeat on every tick, so a follower that has counted this many ticks has missed one. */
const MISSED_HEARTBEAT_TICKS = 2;

/** Records why the last election has not been won, or why none has started yet. Called on each tick. */
export function traceElectionTimer({ self: node, config }: RaftEnv, raft: RaftState, effects: RaftEffects): void {
  if (raft.role !== 'follower' && raft.elapsed >= raft.timeoutTicks) {
    effects.because?.(raft.role === 'candidate' ? rules.electionTimedOut : rules.preVoteFailed, {
      node,
      term: raft.term,
      count: nodesThatVoted(raft, GRANTED).length,
      need: majoritySize(raft.voters.length),
    });
    return;
  }

  const overdueTicks = Math.max(MISSED_HEARTBEAT_TICKS, Math.ceil(OVERDUE_US / config.tickUs));
  const hasJustBecomeOverdue = raft.lead !== NO_MACHINE && raft.elapsed === overdueTicks;
  if (hasJustBecomeOverdue && raft.elapsed < config.electionTicks) {
    const shortest = config.electionTicks * config.tickUs;
    const facts = { node, leader: raft.lead, waited: raft.elapsed * config.tickUs, shortest, longest: 2 * shortest };
    effects.because?.(rules.heartbeatsOverdue, facts);
  }
}

/** For a request that is ignored because the voter is the leader, or has recently heard from it. */
export function traceIgnoredVoteRequest(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  candidate: MachineId,
  pre: boolean,
): void {
  const facts = { voter: env.self, candidate, kind: pre ? 'pre-vote' : 'vote', leader: raft.lead };
  if (raft.role === 'leader') effects.because?.(rules.voteAtLeader, facts);
  else if (raft.elapsed >= MISSED_HEARTBEAT_TICKS) effects.because?.(rules.voteInLease, facts);
  else {
    effects.because?.(rules.voteWithLiveLeader, facts);
    effects.because?.(rules.disruptionIgnored, facts);
  }
}

export function traceGrantedVote(
  { self: voter, config: { bug } }: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  candidate: MachineId,
  m: VoteRequest,
): void {
  // `voted` and `ground` are phrases of the summary "b {voted} for c, {ground}".
  const hasEqualLog = m.lastIndex === lastIndex(raft.log) && m.lastTerm === termAt(raft.log, m.lastIndex);
  const mayVoteTwice = bug === 'vote-twice' || bug === 'forget-vote';
  const voted = hasEqualLog && !mayVoteTwice ? 'had not yet voted in that term, and voted' : 'voted';
  const ground = hasEqualLog ? 'which had an equal log' : 'whose log was more up to date';
  const facts = { voter, candidate, kind: m.pre ? 'pre-vote' : 'vote', term: m.term, voted, ground };

  // Compare the logs as a correct server would, since an injected bug may have skipped that.
  if (isLogUpToDate({ bug: 'none' }, raft, m.lastIndex, m.lastTerm)) effects.because?.(rules.voteGranted, facts);
  else {
    effects.because?.(rules.voteWithoutLogCheck, facts);
    effects.because?.(rules.staleCandidateAccepted, facts);
  }
}

/** `canVote` is true if the voter was free to vote for the candidate, so that only the candidate's log was at fault. */
export function traceRefusedVote(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  candidate: MachineId,
  m: VoteRequest,
  canVote: boolean,
): void {
  const facts = { voter: env.self, candidate, kind: m.pre ? 'pre-vote' : 'vote', term: raft.term };
  if (canVote) {
    effects.because?.(rules.voteLogBehind, {
      ...facts,
      term: lastTerm(raft.log),
      index: lastIndex(raft.log),
      theirIndex: m.lastIndex,
      theirTerm: m.lastTerm,
    });
  } else if (raft.vote !== NO_MACHINE) effects.because?.(rules.alreadyVoted, { ...facts, votedFor: raft.vote });
  else effects.because?.(rules.voteHasLeader, { ...facts, leader: raft.lead });
}
