import { type MachineId, NO_MACHINE, NO_OP } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import { formatDuration, US_PER_S } from '../../core/units.ts';
import { errors } from './errors.ts';
import { advanceCommitPoint, appendToOplog, oplogShipping, opTime, replyToClient } from './oplog.ts';
import { rules } from './rules.ts';
import {
  broadcastHeartbeat,
  buildHeartbeat,
  findPeerAhead,
  hasPrimaryContact,
  isElectable,
  isPrimaryOrElected,
  knownPrimary,
  seesMajority,
  timeSinceContactUs,
  unreachablePeers,
  updateSyncSource,
} from './topology.ts';
import {
  type ElectionMessage,
  FREEZE_PERIOD_US,
  type Heartbeat,
  isOpTimeBefore,
  type MemberState,
  type MongoEffects,
  type MongoEnv,
  type MongoMessage,
  mongodTimers,
} from './types.ts';

// Terms, votes and stepping down in protocol version 1 (src/mongo/db/repl/README.md, "Elections").
//
// Suppose that a, the primary of term 1, crashes. When b's election timer expires, b holds a dry run: it asks for votes
// without leaving term 1, so that a candidate that cannot win does not disrupt the replica set. With a majority, b
// holds the real election, in term 2. Winning that makes it `elected`. It fetches any entries that a reachable member
// has and it lacks, and then becomes `primary`.

/** A `handover` is a real election at the request of a primary that is stepping down. No dry run precedes it. */
type ElectionKind = 'dry run' | 'real' | 'handover';

type VoteRequest = Extract<ElectionMessage, { kind: 'vote?' }>;

/** The name under which the term of the member's last vote is saved on disk. */
const LAST_VOTE = 'replset.election';

/**
 * The election timeout plus up to 15%. Each member samples a separate part of that range, so that a
 * lesson can predict the next candidate.
 */
export function randomElectionTimeoutUs({ config, self, size }: MongoEnv, effects: MongoEffects): number {
  const slotUs = Math.floor((config.electionTimeoutUs * 0.15) / size);
  return config.electionTimeoutUs + self * slotUs + effects.randomInt(0, slotUs >> 1);
}

/** The time left until a primary has had no contact with a majority for an election timeout. */
function timeUntilStepDownUs(env: MongoEnv, member: MemberState): number {
  const silences = env.peers.map((peer) => timeSinceContactUs(env, member, peer)).sort((a, b) => a - b);
  // The most recently heard members, starting with this one, form a majority. Take the longest silence among them.
  const majoritySilenceUs = silences[env.config.majority - 1] ?? 0;
  return Math.max(0, env.config.electionTimeoutUs - majoritySilenceUs);
}

/**
 * One timer covers both a primary's contact with the majority and a secondary's contact with the
 * primary.
 */
export function resetElectionTimer(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  const us = isPrimaryOrElected(member) ? timeUntilStepDownUs(env, member) + 1 : member.randomizedTimeoutUs;
  member.electionOverdue = false;
  effects.timer(mongodTimers.electionTimeout, 0, us, us);
}

export function onElectionTimeout(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  if (isPrimaryOrElected(member)) {
    stepDownIfIsolated(env, member, effects);
    return;
  }
  if (!seesMajority(env, member)) {
    // The timer is left off. `onHeartbeat` resumes it once a majority is reachable.
    member.electionOverdue = true;
    explainMissingPrimary(env, member, effects);
    return;
  }

  resetElectionTimer(env, member, effects);
  if (!isElectable(env, member)) return;
  effects.because?.(rules.dryRun, { node: env.self, waited: member.randomizedTimeoutUs });
  startElection(env, member, effects, 'dry run');
}

function stepDownIfIsolated(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  if (timeUntilStepDownUs(env, member) > 0) {
    resetElectionTimer(env, member, effects);
    return;
  }

  const waited = env.config.electionTimeoutUs;
  effects.because?.(rules.noMajority, { node: env.self, waited, unreachable: unreachablePeers(env, member) });
  const why = `it had not heard from a majority for ${formatDuration(waited)} (electionTimeoutMillis)`;
  stepDown(env, member, effects, why);
}

/** If this member knows of no primary, records why. `request` is the driver's message that it is handling, if any. */
export function explainMissingPrimary(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  request?: MongoMessage,
): void {
  if (effects.because === undefined || knownPrimary(env, member) !== NO_MACHINE) return;
  const hasMajority = seesMajority(env, member);
  const isHello = request?.kind === 'hello';
  const isSecondaryRead = request?.kind === 'find' && request.secondaryOk;

  // A read that a secondary may serve needs no election, so missing voters do not explain its result.
  const blamesVoters = !hasMajority && !isSecondaryRead;
  // The two rules have the same text, but only the answer to `hello` has a caption in `play`.
  const noPrimary = isHello ? rules.noPrimaryKnown : rules.commandWithoutPrimary;
  const unreachable = unreachablePeers(env, member);
  effects.because(blamesVoters ? rules.tooFewVoters : noPrimary, {
    node: env.self,
    have: env.size - unreachable.length,
    need: env.config.majority,
    unreachable,
  });

  // After `stepdown`, a member is frozen: it does not stand for election for a while, even with a majority.
  const { frozenUntilUs } = member;
  if (isHello && hasMajority && env.monotonicUs() < frozenUntilUs)
    effects.because(rules.stillFrozen, { node: env.self, frozenUntilUs, seconds: FREEZE_PERIOD_US / US_PER_S });
}

export function onHeartbeat(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  from: MachineId,
  heartbeat: Heartbeat,
): void {
  member.lastHeartbeats.set(from, heartbeat);
  updateTerm(env, member, effects, heartbeat.term);
  advanceCommitPoint(member, effects, heartbeat.commit);

  // A secondary postpones its election when it hears from the primary, or from a sync source (the member whose oplog it
  // fetches) that does. On any heartbeat, a primary recomputes when it will have to step down.
  const isFromSourceWithPrimary = from === member.source && heartbeat.hasPrimaryContact;
  const showsLivePrimary = heartbeat.term === member.term && (isPrimaryOrElected(heartbeat) || isFromSourceWithPrimary);
  if (showsLivePrimary || isPrimaryOrElected(member)) resetElectionTimer(env, member, effects);
  else if (member.electionOverdue && seesMajority(env, member)) {
    // MongoDB's election timer would have kept restarting while no majority was reachable, so
    // resume it at a random point.
    member.electionOverdue = false;
    effects.timer(mongodTimers.electionTimeout, 0, 1, member.randomizedTimeoutUs);
  }

  if (heartbeat.wantsReply) effects.heartbeat(from, buildHeartbeat(env, member));
  updateSyncSource(env, member, effects);
}

/**
 * Adopts a higher term and drops the sync source. Oplogs replicate only within a term, so an old
 * primary cannot count a member that has voted for a new one.
 */
export function updateTerm(env: MongoEnv, member: MemberState, effects: MongoEffects, term: number): void {
  if (term <= member.term) return;
  member.term = term;
  member.election = undefined;
  if (isPrimaryOrElected(member)) {
    effects.because?.(rules.laterTerm, { node: env.self, term });
    stepDown(env, member, effects, 'a later term had begun');
  } else oplogShipping.follow(env, member, effects, NO_MACHINE);
}

/**
 * Makes the primary a secondary, and fails the calls that wait on it: those waiting for a write concern
 * (`pendingReplies`) and any unfinished `stepdown` command. `why` completes "stepped down because" in explanations.
 */
export function stepDown(env: MongoEnv, member: MemberState, effects: MongoEffects, why: string): void {
  member.role = 'secondary';
  const interrupted = [...member.pendingReplies.keys()];
  if (member.pendingStepDown !== undefined) interrupted.push(member.pendingStepDown.call);
  for (const call of interrupted) {
    effects.withOp(call, () => {
      const isHandover = call === member.pendingStepDown?.call;
      effects.because?.(isHandover ? rules.handOverInterrupted : rules.interrupted, { node: env.self, why });
      replyToClient(member, effects, call, isHandover ? errors.steppedDownMeanwhile : errors.interrupted);
    });
  }

  member.pendingStepDown = undefined;
  effects.cancel(mongodTimers.stepDown, 0);
  resetElectionTimer(env, member, effects);
  broadcastHeartbeat(env, member, effects);
  oplogShipping.follow(env, member, effects, NO_MACHINE);
}

export function startElection(env: MongoEnv, member: MemberState, effects: MongoEffects, kind: ElectionKind): void {
  const dryRun = kind === 'dry run';
  if (!dryRun) {
    updateTerm(env, member, effects, member.term + 1);
    persistVote(env, member, effects);
    effects.because?.(rules.candidacy, { node: env.self, term: member.term });
  }

  member.election = { dryRun, isHandover: kind === 'handover', votes: [] };
  const { term } = member;
  // Like any other vote, the candidate's own counts only once it is on disk. It is therefore sent as a message, which
  // waits for the flush in `persistVote`.
  for (const peer of env.peers)
    effects.send(
      peer,
      peer === env.self ? { kind: 'vote', term, dryRun } : { kind: 'vote?', term, dryRun, last: opTime(member) },
    );
}

function persistVote({ disk }: MongoEnv, { term }: MemberState, effects: MongoEffects): void {
  disk.save(LAST_VOTE, { term });
  effects.flush();
}

export function onElectionMessage(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  from: MachineId,
  message: ElectionMessage,
): void {
  updateTerm(env, member, effects, message.term);
  if (message.term < member.term) return;
  switch (message.kind) {
    case 'vote?':
      onVoteRequest(env, member, effects, from, message);
      return;
    case 'vote':
      countVote(env, member, effects, from, message.dryRun);
      return;
    case 'stepUp':
      if (isElectable(env, member)) startElection(env, member, effects, 'handover');
  }
}

/** A member that denies its vote sends no reply. */
function onVoteRequest(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  candidate: MachineId,
  request: VoteRequest,
): void {
  const denial = reasonToDenyVote(env, member, request);
  if (denial !== undefined) {
    effects.because?.(rules.voteDenied, { node: env.self, candidate, ...denial });
    return;
  }

  const { term, dryRun } = request;
  effects.because?.(rules.voteGranted, {
    node: env.self,
    candidate,
    election: dryRun ? 'the dry run' : `term ${term}`,
  });
  if (!dryRun) persistVote(env, member, effects);
  effects.send(candidate, { kind: 'vote', term, dryRun });
}

/** The facts for `rules.voteDenied`: each reason in MongoDB's words (`why`) and in plain ones (`reason`). */
const VOTE_DENIALS = {
  stale: {
    why: "candidate's data is staler than mine",
    reason: 'a member votes only for a candidate whose oplog is at least as recent as its own',
  },
  hasPrimary: { why: 'can see a healthy primary', reason: 'a member that still hears from a primary refuses its vote' },
  hasVoted: { why: 'already voted for another candidate this term', reason: 'a member votes only once in each term' },
} as const;

function reasonToDenyVote(
  env: MongoEnv,
  member: MemberState,
  { term, dryRun, last }: VoteRequest,
): (typeof VOTE_DENIALS)[keyof typeof VOTE_DENIALS] | undefined {
  if (isOpTimeBefore(last, opTime(member))) return VOTE_DENIALS.stale;
  // A real primary writes a no-op every 10 s, which makes any candidate that misses it stale. This
  // check replaces those no-ops.
  if (dryRun) return hasPrimaryContact(env, member) ? VOTE_DENIALS.hasPrimary : undefined;
  return env.disk.read<{ term: number }>(LAST_VOTE)?.term === term ? VOTE_DENIALS.hasVoted : undefined;
}

function countVote(env: MongoEnv, member: MemberState, effects: MongoEffects, from: MachineId, dryRun: boolean): void {
  const { election } = member;
  if (election?.dryRun !== dryRun || election.votes.includes(from)) return;
  election.votes.push(from);
  if (election.votes.length < env.config.majority) return;

  member.election = undefined;
  if (dryRun) startElection(env, member, effects, 'real');
  else becomeElected(env, member, effects, election);
}

function becomeElected(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  election: NonNullable<MemberState['election']>,
): void {
  const amongPeers = election.isHandover ? rules.succeeded : rules.elected;
  effects.because?.(env.size === 1 ? rules.electedAlone : amongPeers, {
    node: env.self,
    term: member.term,
    votes: election.votes.toSorted(compareNumbers),
    unreachable: unreachablePeers(env, member),
  });
  member.role = 'elected';
  effects.announce?.('election', `${nodeReference(env.self)} was elected primary for term ${member.term}`);
  resetElectionTimer(env, member, effects);
  if (findPeerAhead(env, member) === NO_MACHINE) becomePrimaryIfCaughtUp(env, member, effects);
  else broadcastHeartbeat(env, member, effects);
}

/**
 * An election winner first catches up with any reachable member that is ahead, to minimise
 * rollbacks.
 */
export function becomePrimaryIfCaughtUp(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  if (member.role !== 'elected' || findPeerAhead(env, member) !== NO_MACHINE) return;
  effects.serving(NO_OP);
  effects.because?.(rules.writable, { node: env.self });
  member.role = 'primary';
  member.positions.clear();
  appendToOplog(env, member, effects, { noop: 'new primary' });
  broadcastHeartbeat(env, member, effects);
  oplogShipping.becomePrimary(env, member, effects, member.term);
  oplogShipping.flush(env, member, effects);
}
