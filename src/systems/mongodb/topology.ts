import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import type { DetectorEnv } from '../helpers.ts';
import { oplogShipping, opTime } from './oplog.ts';
import {
  HEARTBEAT_INTERVAL_US,
  type Heartbeat,
  isOpTimeBefore,
  type MemberState,
  type MongoConfig,
  type MongoEffects,
  type MongoEnv,
  type Topology,
} from './types.ts';

// A member's view of the replica set, and its choice of sync source: the member whose oplog it fetches. The view comes
// from its peers' last heartbeats, so it can be out of date. After a partition or power loss, a peer still counts as
// up until it has been silent for an election timeout. A process that dies is noticed sooner, because it resets the
// connection.

export const isPrimaryOrElected = ({ role }: MemberState | Heartbeat): boolean =>
  role === 'primary' || role === 'elected';

export function timeSinceContactUs(
  env: DetectorEnv<MongoConfig>,
  { lastContactUs }: MemberState,
  peer: MachineId,
): number {
  return peer === env.self ? 0 : env.activeUs() - (lastContactUs[peer] ?? Number.NEGATIVE_INFINITY);
}

export function isPeerUp(env: DetectorEnv<MongoConfig>, member: MemberState, peer: MachineId): boolean {
  return timeSinceContactUs(env, member, peer) < env.config.electionTimeoutUs && env.connected(peer);
}

export function unreachablePeers(env: MongoEnv, member: MemberState): readonly MachineId[] {
  return env.peers.filter((peer) => !isPeerUp(env, member, peer));
}

export function seesMajority(env: MongoEnv, member: MemberState): boolean {
  return env.peers.filter((peer) => isPeerUp(env, member, peer)).length >= env.config.majority;
}

/** Returns the first live peer whose last heartbeat matches, or NO_MACHINE. */
export function findPeerByHeartbeat(
  env: MongoEnv,
  member: MemberState,
  matches: (heartbeat: Heartbeat, peer: MachineId) => boolean,
): MachineId {
  for (const peer of env.peers) {
    const heartbeat = member.lastHeartbeats.get(peer);
    if (heartbeat !== undefined && matches(heartbeat, peer) && isPeerUp(env, member, peer)) return peer;
  }
  return NO_MACHINE;
}

/** The primary of this member's term, even if it is only `elected` so far, or NO_MACHINE. */
export function knownPrimary(env: MongoEnv, member: MemberState): MachineId {
  return isPrimaryOrElected(member)
    ? env.self
    : findPeerByHeartbeat(env, member, (heartbeat) => isPrimaryOrElected(heartbeat) && heartbeat.term === member.term);
}

/** At least four heartbeats fit into an election timeout, however short that is. */
export function heartbeatIntervalUs({ config }: MongoEnv): number {
  return Math.min(HEARTBEAT_INTERVAL_US, Math.floor(config.electionTimeoutUs / 4));
}

/** True if this member has missed at most one of the primary's heartbeats. */
export function hasPrimaryContact(env: MongoEnv, member: MemberState): boolean {
  const primary = knownPrimary(env, member);
  return primary !== NO_MACHINE && timeSinceContactUs(env, member, primary) < 2 * heartbeatIntervalUs(env);
}

export function isElectable(env: MongoEnv, { role, frozenUntilUs }: MemberState): boolean {
  return role === 'secondary' && env.monotonicUs() >= frozenUntilUs;
}

export function buildHeartbeat(env: MongoEnv, member: MemberState, wantsReply = false): Heartbeat {
  return {
    kind: 'heartbeat',
    term: member.term,
    role: member.role,
    last: opTime(member),
    commit: opTime(member, member.commit),
    hasPrimaryContact: hasPrimaryContact(env, member),
    electable: isElectable(env, member),
    wantsReply,
  };
}

/** Announces a role change without waiting for the next periodic heartbeat. */
export function broadcastHeartbeat(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  const heartbeat = buildHeartbeat(env, member, true);
  for (const peer of env.peers) if (peer !== env.self) effects.send(peer, heartbeat);
}

export function findPeerAhead(env: MongoEnv, member: MemberState): MachineId {
  const ownOpTime = opTime(member);
  return findPeerByHeartbeat(env, member, ({ last }) => isOpTimeBefore(ownOpTime, last));
}

/**
 * The member to fetch the oplog from, or NO_MACHINE. A primary is its own source. A secondary prefers the primary;
 * fetching from another secondary is called chained replication.
 */
export function bestSyncSource(env: MongoEnv, member: MemberState): MachineId {
  const fetchesOplog = member.role === 'secondary' || member.role === 'elected';
  if (!fetchesOplog) return member.source;

  const primary = knownPrimary(env, member);
  const hasPrimaryCaughtUp = member.lastHeartbeats.get(primary)?.role === 'primary';
  if (hasPrimaryCaughtUp) return primary;

  const ahead = findPeerAhead(env, member);
  if (ahead !== NO_MACHINE) return ahead;

  // No peer is known to have more. Keep the current source, or wait for the election's winner to catch up.
  if (member.source !== NO_MACHINE || primary !== NO_MACHINE) return member.source;

  // A secondary that is in contact with the primary will receive its next entries.
  return findPeerByHeartbeat(
    env,
    member,
    (heartbeat) => heartbeat.role === 'secondary' && heartbeat.hasPrimaryContact && heartbeat.term === member.term,
  );
}

export function updateSyncSource(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  const source = bestSyncSource(env, member);
  if (source !== member.source) oplogShipping.follow(env, member, effects, source);
}

/** The reply to `hello`. A primary does not list itself while it is waiting to step down. */
export function topologyOf(env: MongoEnv, member: MemberState): Topology {
  const roleOf = (peer: MachineId) => (peer === env.self ? member : member.lastHeartbeats.get(peer))?.role;
  const primary = knownPrimary(env, member);
  const nearestFirst = [env.self, ...env.peers.filter((peer) => peer !== env.self)];
  return {
    kind: 'topology',
    primary: roleOf(primary) === 'primary' && member.pendingStepDown === undefined ? primary : NO_MACHINE,
    secondaries: nearestFirst.filter((peer) => roleOf(peer) === 'secondary' && isPeerUp(env, member, peer)),
  };
}
