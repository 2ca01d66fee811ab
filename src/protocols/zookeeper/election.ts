import { type MachineId, NO_OP } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import type { ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import { applyWholeLog, closeClientConnections } from './apply-transactions.ts';
import { zkRules } from './rules.ts';
import { formatZxid } from './transaction.ts';
import {
  lastZxid,
  type Vote,
  type VoteNotification,
  type ZkEffects,
  type ZkEnv,
  type ZkState,
  zkTimers,
} from './types.ts';

/**
 * How long an election waits for a better vote before it ends (finalizeWait in
 * FastLeaderElection.java). The interval between vote notifications doubles between the two limits
 * below.
 */
const FINALIZE_US = 200_000;
const FIRST_PAUSE_US = 200_000;
const LONGEST_PAUSE_US = 60_000_000;

/**
 * Whether vote `a` beats `b`: by epoch, then zxid, then server id
 * (FastLeaderElection.totalOrderPredicate).
 */
function isBetter(a: Vote, b: Vote): boolean {
  if (a.epoch !== b.epoch) return a.epoch > b.epoch;
  return a.zxid !== b.zxid ? a.zxid > b.zxid : a.leader > b.leader;
}

/** The zxid of a server without a database. It neither votes nor counts the votes of others. */
const NO_DATABASE = -1;

function ownVote(env: ZkEnv, zk: ZkState): Vote {
  return { leader: env.self, epoch: zk.epochs.current, zxid: env.disk.wipedBy > 0 ? NO_DATABASE : lastZxid(zk) };
}

/**
 * Enters the LOOKING state: stops serving clients and starts an election. The whole log counts as
 * applied until a leader truncates it.
 */
export function lookForLeader(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  rule?: ExplanationRule,
  facts?: RuleFacts,
): void {
  // Except for a timeout, which delays the failover, `why` needs the reason only for the requests
  // that it interrupts.
  if (rule === zkRules.leaderTimedOut) effects.because?.(rule, facts ?? {});
  else if (env.disk.wipedBy === 0)
    effects.because?.({ ...(rule ?? zkRules.electionJoined), isCaptionOnly: true }, facts ?? { node: env.self });
  closeClientConnections(zk, effects, rule, facts);
  effects.serving(NO_OP);
  if (zk.following !== undefined && zk.following.call !== NO_OP) effects.close(zk.following.call);
  for (const call of zk.leading?.learners.keys() ?? []) effects.close(call);
  effects.cancel(zkTimers.reconnect, 0);
  zk.state = 'looking';
  zk.serving = false;
  zk.following = undefined;
  zk.leading = undefined;
  if (zk.applied < zk.log.length && rule !== undefined) effects.because?.(zkRules.logReloaded, { node: env.self });
  applyWholeLog(zk);
  const { election } = zk;
  election.round++;
  election.vote = ownVote(env, zk);
  election.votes = [];
  election.outOfElection = [];
  election.pauseUs = FIRST_PAUSE_US;
  election.sinceUs = env.activeUs();
  broadcastVote(env, zk, effects);
}

/**
 * Votes lost in a partition are not retransmitted, so recovery waits for the next notification.
 * This matches real servers, which rejoin 1.6 to 3.3 s after a 15 s partition.
 */
function broadcastVote(env: ZkEnv, zk: ZkState, effects: ZkEffects): void {
  const { election } = zk;
  election.votes[env.self] = election.vote;
  for (const peer of env.peers) if (peer !== env.self) effects.heartbeat(peer, buildNotification(env, zk));
  effects.timer(zkTimers.notification, 0, election.pauseUs, election.pauseUs);
  tallyVotes(env, zk, effects);
}

function buildNotification(env: ZkEnv, zk: ZkState): VoteNotification {
  const { state, election } = zk;
  const leader = state === 'leading' ? env.self : (zk.following?.leader ?? election.vote.leader);
  return {
    kind: 'vote',
    round: election.round,
    vote: state === 'looking' ? election.vote : { ...election.vote, leader },
    state,
  };
}

export function onNotificationTimer(env: ZkEnv, zk: ZkState, effects: ZkEffects): void {
  if (zk.state !== 'looking') return;
  zk.election.pauseUs = Math.min(2 * zk.election.pauseUs, LONGEST_PAUSE_US);
  broadcastVote(env, zk, effects);
}

/** Returns the leader if this notification determines one. */
export function onNotification(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  from: MachineId,
  received: VoteNotification,
): MachineId | undefined {
  if (zk.state !== 'looking') {
    if (received.state === 'looking') effects.heartbeat(from, buildNotification(env, zk));
    return undefined;
  }
  if (received.state !== 'looking') return findEstablishedLeader(env, zk, effects, from, received);
  const { election } = zk;
  if (election.vote.zxid === NO_DATABASE || received.vote.zxid === NO_DATABASE) return undefined;
  if (received.round < election.round) {
    effects.heartbeat(from, buildNotification(env, zk));
    return undefined;
  }
  const newRound = received.round > election.round;
  if (newRound) {
    election.round = received.round;
    election.votes = [];
    election.vote = ownVote(env, zk);
  }
  election.votes[from] = received.vote;
  const better = isBetter(received.vote, election.vote);
  if (better) {
    const isTie = received.vote.epoch === election.vote.epoch && received.vote.zxid === election.vote.zxid;
    const advantage = isTie ? 'an equally recent log and a higher server ID' : 'a more recent log';
    effects.because?.(zkRules.voteChanged, { node: env.self, candidate: received.vote.leader, advantage });
    election.vote = received.vote;
  }
  if (better || newRound) broadcastVote(env, zk, effects);
  else tallyVotes(env, zk, effects);
  return undefined;
}

/**
 * Joins an existing ensemble once a quorum, including the leader itself, reports the same leader.
 */
function findEstablishedLeader(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  from: MachineId,
  received: VoteNotification,
): MachineId | undefined {
  const { election } = zk;
  election.outOfElection[from] = received;
  const { leader } = received.vote;
  const agree = env.peers.filter((peer) => election.outOfElection[peer]?.vote.leader === leader);
  if (agree.length < majoritySize(env.size) || election.outOfElection[leader]?.state !== 'leading') return undefined;
  effects.because?.(zkRules.leaderFound, { node: env.self, leader });
  election.round = received.round;
  cancelElectionTimers(effects);
  return leader;
}

export function supporters(env: ZkEnv, { election }: ZkState): readonly MachineId[] {
  return env.peers.filter((peer) => {
    const vote = election.votes[peer];
    return (
      vote?.leader === election.vote.leader && vote.zxid === election.vote.zxid && vote.epoch === election.vote.epoch
    );
  });
}

/**
 * A better vote may still be in flight, so a quorum's choice becomes final only after 200 ms
 * without one.
 */
function tallyVotes(env: ZkEnv, zk: ZkState, effects: ZkEffects): void {
  if (zk.election.vote.zxid !== NO_DATABASE && supporters(env, zk).length >= majoritySize(env.size))
    effects.timer(zkTimers.endOfElection, 0, FINALIZE_US, FINALIZE_US);
  else effects.cancel(zkTimers.endOfElection, 0);
}

/** Returns the elected leader, which may be this server. */
export function onEndOfElection(env: ZkEnv, zk: ZkState, effects: ZkEffects): MachineId | undefined {
  if (zk.state !== 'looking') return undefined;
  const { leader, zxid } = zk.election.vote;
  if (leader === env.self)
    effects.because?.(zkRules.elected, { node: env.self, votes: supporters(env, zk), zxid: formatZxid(zxid) });
  else effects.because?.(zkRules.winnerFollowed, { node: env.self, leader });
  cancelElectionTimers(effects);
  return leader;
}

function cancelElectionTimers(effects: ZkEffects): void {
  effects.cancel(zkTimers.notification, 0);
  effects.cancel(zkTimers.endOfElection, 0);
}
