import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import type { LogShippingMessage, ReplicationLogEntry } from '../../protocols/log-shipping/index.ts';
import type { Process, Reachability } from '../../sim/process.ts';
import {
  becomePrimaryIfCaughtUp,
  explainMissingPrimary,
  onElectionMessage,
  onElectionTimeout,
  onHeartbeat,
  randomElectionTimeoutUs,
  resetElectionTimer,
  startElection,
  updateTerm,
} from './election.ts';
import {
  advanceCommitPoint,
  clearPendingCall,
  onUpdatePosition,
  oplogShipping,
  opTime,
  recoverMember,
} from './oplog.ts';
import { onFind, onJournaled, onTimeLimitExpired, onUpdate, servePendingReads } from './read-write-concerns.ts';
import { rules } from './rules.ts';
import { abortStepDown, onStepDown, tryCompleteStepDown } from './step-down.ts';
import {
  bestSyncSource,
  broadcastHeartbeat,
  buildHeartbeat,
  findPeerByHeartbeat,
  hasPrimaryContact,
  heartbeatIntervalUs,
  isPeerUp,
  isPrimaryOrElected,
  seesMajority,
  timeSinceContactUs,
  topologyOf,
} from './topology.ts';
import {
  type ElectionMessage,
  isOpTimeBefore,
  type MemberRole,
  type MemberState,
  type MongoConfig,
  type MongoEffects,
  type MongoEnv,
  type MongoMessage,
  mongodTimers,
  type OplogOperation,
  type WireCommand,
} from './types.ts';

// The event handlers of one member of a replica set. Messages reach it in three ways:
//
// - `onCall`: a driver sends `hello` or a command, or a secondary that fetches this member's oplog reports to it.
// - `onResponse`: its sync source, the member whose oplog it fetches, sends entries or a commit point.
// - `onMessage`: a peer sends a heartbeat or an election message, or the member's own journal flush completes.
//
// Any of these can be what a read or a step-down is waiting for, so all three call `resumeWaitingOperations`.

const INITIAL_ENTRY: ReplicationLogEntry<OplogOperation> = { term: 1, op: NO_OP, change: { noop: 'initiating set' } };

/** A reachable peer's heartbeat is overdue after this many heartbeat intervals. */
const OVERDUE_INTERVALS = 1.5;

export const mongod: Process<MemberState, ReplicationLogEntry<OplogOperation>, MongoMessage, MongoConfig> = {
  boot(env, effects, start) {
    const { arbiters } = env.config;
    const isArbiter = arbiters.includes(env.self);
    // `start` names the first primary when the cluster is created. After a restart, the member knows of no primary
    // (NO_MACHINE), and so has no sync source, until heartbeats arrive.
    const isRestart = start === undefined;
    if (!isRestart && !isArbiter) env.disk.rewrite([INITIAL_ENTRY]);
    // WiredTiger ends its recovery with a checkpoint, so what it has found in the journal is durable.
    env.disk.syncAll();

    const { term } = oplogShipping.loadSource(env, { source: NO_MACHINE, term: 1 });
    const primary = isRestart || arbiters.includes(start.leader) ? NO_MACHINE : start.leader;
    const member: MemberState = {
      ...recoverMember(env.disk.records, isArbiter ? NO_MACHINE : primary, term),
      role: initialRole(env, env.self, primary),
      lastContactUs: env.peers.map(() => (primary === NO_MACHINE ? Number.NEGATIVE_INFINITY : 0)),
      randomizedTimeoutUs: randomElectionTimeoutUs(env, effects),
    };
    oplogShipping.start(env, member, effects);
    // The first periodic heartbeat comes at a random point of the interval. The timer's tag, 0, is unused.
    effects.timer(mongodTimers.heartbeat, 0, 1, heartbeatIntervalUs(env));
    resetElectionTimer(env, member, effects);

    if (primary !== NO_MACHINE) seedHeartbeats(env, member, primary);
    else if (env.size === 1) startElection(env, member, effects, 'real');
    else broadcastHeartbeat(env, member, effects);
    return member;
  },

  onCall(env, member, effects, call, message) {
    switch (message.kind) {
      case 'hello':
        explainMissingPrimary(env, member, effects, message);
        effects.reply(call, topologyOf(env, member));
        break;
      case 'update':
      case 'find':
      case 'stepDown':
        explainMissingPrimary(env, member, effects, message);
        onCommand(env, member, effects, call, message);
        break;
      case 'position':
        if (member.replicas.has(call)) onUpdatePosition(env, member, effects, message.position);
        break;
      default:
        onOplogRequest(env, member, effects, call, message as LogShippingMessage<OplogOperation>);
    }
    resumeWaitingOperations(env, member, effects);
  },

  onResponse(env, member, effects, call, response) {
    if (call !== member.stream) return;
    const message = response as MongoMessage;
    member.lastContactUs[member.source] = env.activeUs();
    if (message.kind === 'committed') advanceCommitPoint(member, effects, message.commit);
    if (message.kind === 'entries') {
      const sourceHasPrimary = member.lastHeartbeats.get(member.source)?.hasPrimaryContact === true;
      if (sourceHasPrimary) resetElectionTimer(env, member, effects);
      oplogShipping.onResponse(env, member, effects, call, message);
      becomePrimaryIfCaughtUp(env, member, effects);
    }
    resumeWaitingOperations(env, member, effects);
    // The flush comes last, because effects that follow it wait for the disk.
    if (message.kind === 'entries' && env.disk.dirty) oplogShipping.flush(env, member, effects);
  },

  onClose(env, member, effects, call, reason) {
    const wasSyncSource = call === member.stream;
    const wasReplication = oplogShipping.onClose(env, member, effects, call, reason);
    if (!wasReplication) clearPendingCall(member, effects, call);
    // The next heartbeat selects a new sync source.
    if (wasSyncSource) oplogShipping.follow(env, member, effects, NO_MACHINE);
  },

  onMessage(env, member, effects, from, message) {
    recordContact(env, member, effects, from, message);
    if (message.kind === 'logged') onJournaled(env, member, effects, message.length);
    else if (message.kind === 'heartbeat') onHeartbeat(env, member, effects, from, message);
    else onElectionMessage(env, member, effects, from, message as ElectionMessage);
    resumeWaitingOperations(env, member, effects);
  },

  onTimer(env, member, effects, kind, call) {
    if (kind === mongodTimers.heartbeat) sendHeartbeats(env, member, effects);
    else if (kind === mongodTimers.electionTimeout) onElectionTimeout(env, member, effects);
    else if (kind === mongodTimers.stepDown) abortStepDown(env, member, effects);
    else if (kind === mongodTimers.journal) {
      member.journalDue = false;
      oplogShipping.flush(env, member, effects);
    } else onTimeLimitExpired(env, member, effects, call, kind === mongodTimers.wtimeout ? 'wtimeout' : 'maxTimeMS');
  },

  pendingWork,

  scheduledWork: (_env, { journalDue }) => (journalDue ? 'a journal flush' : undefined),
};

function initialRole({ config }: MongoEnv, node: MachineId, primary: MachineId): MemberRole {
  if (config.arbiters.includes(node)) return 'arbiter';
  return node === primary ? 'primary' : 'secondary';
}

/** If the cluster starts with a primary, every member has just received a heartbeat from every other. */
function seedHeartbeats(env: MongoEnv, member: MemberState, primary: MachineId): void {
  member.commit = member.log.length;
  const ownHeartbeat = buildHeartbeat(env, member);
  for (const peer of env.peers) {
    const role = initialRole(env, peer, primary);
    if (peer !== env.self)
      member.lastHeartbeats.set(peer, {
        ...ownHeartbeat,
        role,
        hasPrimaryContact: true,
        electable: role === 'secondary',
      });
  }
}

/** A member without a sync source sends heartbeats four times as often. */
function sendHeartbeats(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  const needsSource = member.source === NO_MACHINE && member.role !== 'arbiter';
  const us = needsSource ? Math.floor(heartbeatIntervalUs(env) / 4) : heartbeatIntervalUs(env);
  const heartbeat = buildHeartbeat(env, member, needsSource);
  for (const peer of env.peers) if (peer !== env.self) effects.heartbeat(peer, heartbeat);
  effects.timer(mongodTimers.heartbeat, 0, us, us);
  becomePrimaryIfCaughtUp(env, member, effects);
}

/** Notes that a peer is alive. If that may have restored this member's majority, it is recorded for `why`. */
function recordContact(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  from: MachineId,
  message: MongoMessage,
): void {
  const isTracing = effects.because !== undefined;
  // A peer's crash can cost this member its majority at once. If the peer restarts within an election timeout, it
  // counts as up again before any message arrives, so `seesMajority` shows no change here. Its first heartbeat asks for
  // a reply.
  const mayHaveRestarted = message.kind === 'heartbeat' && message.wantsReply;
  const mayRegainMajority = isTracing && (!seesMajority(env, member) || mayHaveRestarted);
  member.lastContactUs[from] = env.activeUs();
  if (mayRegainMajority && seesMajority(env, member)) effects.because?.(rules.majorityReachable, { node: env.self });
}

function onCommand(env: MongoEnv, member: MemberState, effects: MongoEffects, call: OpId, command: WireCommand): void {
  if (command.maxTimeUs > 0) effects.timer(mongodTimers.maxTime, call, command.maxTimeUs, command.maxTimeUs);
  if (command.kind === 'update') onUpdate(env, member, effects, call, command);
  else if (command.kind === 'find') onFind(env, member, effects, call, command);
  else onStepDown(env, member, effects, call, command.force);
}

/**
 * Serves a secondary that is fetching the oplog. It is rejected if it is in another term, or if it is ahead, since it
 * would then roll back entries that may be committed.
 */
function onOplogRequest(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  message: LogShippingMessage<OplogOperation>,
): void {
  if (message.kind === 'follow') {
    const last = { term: message.termStarts.at(-1)?.term ?? 0, at: message.length };
    if (message.term !== member.term || isOpTimeBefore(opTime(member), last)) {
      effects.close(call);
      updateTerm(env, member, effects, message.term);
      return;
    }
  }
  oplogShipping.onCall(env, member, effects, call, message);
  const follower = member.replicas.get(call);
  if (follower === undefined) return;
  if (message.kind === 'follow') effects.sendOnCall(call, { kind: 'committed', commit: opTime(member, member.commit) });
  member.lastContactUs[follower.at] = env.activeUs();
  onUpdatePosition(env, member, effects, follower);
}

/** Resumes reads and step-downs that are waiting for the oplog or the commit point to advance. */
function resumeWaitingOperations(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  servePendingReads(env, member, effects);
  tryCompleteStepDown(env, member, effects);
}

/** Names what must still happen before this member is quiescent. `canReach` knows the real state of the network. */
function pendingWork(env: MongoEnv, member: MemberState, canReach: Reachability): string | undefined {
  const others = env.peers.filter((peer) => peer !== env.self);
  // First, this member must have heard from each peer that it can reach, and have given up on the others.
  const hasOutdatedViewOf = (peer: MachineId): boolean =>
    canReach(peer)
      ? timeSinceContactUs(env, member, peer) > OVERDUE_INTERVALS * heartbeatIntervalUs(env)
      : isPeerUp(env, member, peer);
  if (others.some(hasOutdatedViewOf)) return 'a heartbeat';
  if (member.role === 'elected' || bestSyncSource(env, member) !== member.source) return 'replication';

  // A primary without a majority will step down. An arbiter, or a secondary that has a primary, has nothing to do.
  const reachesMajority = others.filter((peer) => canReach(peer)).length + 1 >= env.config.majority;
  if (isPrimaryOrElected(member)) return reachesMajority ? undefined : 'step-down';
  if (member.role === 'arbiter' || hasPrimaryContact(env, member)) return undefined;

  // This secondary has no primary, so it will call an election, with two exceptions. In a minority, it can only wait
  // once its timeout has expired (`electionOverdue`). And if only its link to the primary is cut, it replicates through
  // a peer.
  const awaitsMajority = member.electionOverdue && !reachesMajority;
  return awaitsMajority || hasPrimaryThroughPeer(env, member, others) ? undefined : 'election';
}

/** For a secondary without contact with a primary: true if a peer reports such contact, and can be believed. */
function hasPrimaryThroughPeer(env: MongoEnv, member: MemberState, others: readonly MachineId[]): boolean {
  const reporter = findPeerByHeartbeat(
    env,
    member,
    (heartbeat) => heartbeat.hasPrimaryContact && heartbeat.term === member.term && !isPrimaryOrElected(heartbeat),
  );
  // If this member has only just lost the primary, that primary may have died since the report.
  const lostPrimaryRecently = others.some(
    (peer) =>
      member.lastHeartbeats.get(peer)?.role === 'primary' &&
      timeSinceContactUs(env, member, peer) < env.config.electionTimeoutUs,
  );
  return reporter !== NO_MACHINE && !lostPrimaryRecently;
}
