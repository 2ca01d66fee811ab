import type { MachineId, OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { US_PER_S } from '../../core/units.ts';
import type { DetectorEnv } from '../helpers.ts';
import { keyHashSlot, SHARD_COUNT, shardForKey, shardOfNode } from './hash-slots.ts';
import { PING_PERIOD_US } from './replication.ts';
import { setReplicationSource } from './role-changes.ts';
import { rules } from './rules.ts';
import {
  type ClusterBusMessage,
  type ClusterState,
  REDIS_CONF_FILE,
  type RedisConfig,
  type RedisEffects,
  type RedisEnv,
  type RedisState,
  type ShardOwner,
} from './types.ts';

// Redis Cluster failover (cluster.c; "Failure detection" and "Replica election and promotion" in the specification).
// Writes never wait for this protocol. A shard is a third of the hash slots, with its master and any replica. If the
// master a crashes:
//
// 1. After cluster-node-timeout, each other node suspects a (PFAIL), and says so in its gossip.
// 2. A node marks a as failed (FAIL) once a majority of the masters suspect it, and then serves no keys.
// 3. a's replica d starts a new epoch and asks the masters for their votes. With a majority, it owns the shard.
// 4. Gossip spreads the new owner. The owner with the higher epoch wins, so a becomes d's replica when it returns.
//
// In a node's `ClusterState` (types.ts), `owners` has the master of each shard, and `failed` the time from which each
// FAIL mark is cleared if that master is back. `peers` has each other node's last gossip, in which `silent` lists the
// nodes that it suspects. Contact is timed by `activeUs`, which leaves out skipped idle time; other deadlines use
// `monotonicUs`.

type ClusterEnv = DetectorEnv<RedisConfig>;

const NODES_CONF = 'nodes.conf';
export const MAJORITY = majoritySize(SHARD_COUNT);
/**
 * CLUSTER_WRITABLE_DELAY and CLUSTER_MAX_REJOIN_DELAY: a returning master waits before serving, in
 * case it has been replaced.
 */
const WRITABLE_DELAY_US = 2 * US_PER_S;
const MAX_REJOIN_DELAY_US = 5 * US_PER_S;

/** A `linkDownSinceUs` that makes a replica's data count as too old, unless the limit is disabled. */
const NEVER_SYNCHRONISED = Number.NEGATIVE_INFINITY;

/** `isNewCluster` is true at the start of the simulation, and false after a restart. */
export function initClusterState(env: RedisEnv, isNewCluster: boolean): ClusterState {
  const initial = { owners: env.peers.slice(0, SHARD_COUNT).map((node) => ({ node, epoch: 0 })), epoch: 0, voted: 0 };
  const saved = env.disk.read<Pick<ClusterState, 'owners' | 'epoch' | 'voted'>>(NODES_CONF) ?? initial;
  const report = { lastContactUs: env.activeUs(), owners: saved.owners, silent: [], outdated: false };
  const others = env.peers.filter((peer) => peer !== env.self);
  return {
    ...saved,
    peers: new Map(others.map((peer) => [peer, report])),
    linkDownSinceUs: isNewCluster ? undefined : NEVER_SYNCHRONISED,
    failed: new Map(),
    election: undefined,
    writableAtUs: isNewCluster ? 0 : env.monotonicUs() + WRITABLE_DELAY_US,
  };
}

function saveClusterConfig(env: RedisEnv, { owners, epoch, voted }: ClusterState): void {
  env.disk.saveAndSync(NODES_CONF, { owners, epoch, voted });
}

const shardMaster = ({ owners }: ClusterState, shard: number): MachineId => (owners[shard] as ShardOwner).node;

/** The master of the shard to which `node` belongs. It may be `node` itself. */
const masterOf = (cluster: ClusterState, node: MachineId): MachineId => shardMaster(cluster, shardOfNode(node));

/**
 * PFAIL: the oldest unanswered PING is older than cluster-node-timeout. Gossip is sent every second, so that PING
 * counts as sent a second after the last contact. A node never suspects itself.
 */
function isSuspected(env: ClusterEnv, { peers }: ClusterState, node: MachineId): boolean {
  const peer = peers.get(node);
  return peer !== undefined && env.activeUs() - peer.lastContactUs > env.config.nodeTimeoutUs + US_PER_S;
}

const reachableMasters = (env: ClusterEnv, cluster: ClusterState): readonly ShardOwner[] =>
  cluster.owners.filter(({ node }) => !isSuspected(env, cluster, node));

const isInMinority = (env: ClusterEnv, cluster: ClusterState): boolean =>
  reachableMasters(env, cluster).length < MAJORITY;

/** FAIL: a majority of the masters report the node as PFAIL. */
function hasFailed(env: RedisEnv, cluster: ClusterState, node: MachineId): boolean {
  // `peers` has no entry for this node, which uses its own view instead of gossip.
  const reportsFailure = ({ node: master }: ShardOwner): boolean =>
    cluster.peers.get(master)?.silent.includes(node) ?? isSuspected(env, cluster, node);
  return reachableMasters(env, cluster).filter(reportsFailure).length >= MAJORITY;
}

/** Models Redis's clusterCron: once a second, detects failures, gossips and starts any election. */
export function runClusterCron(env: RedisEnv, cluster: ClusterState, effects: RedisEffects): void {
  const nowUs = env.monotonicUs();
  // Each run in a minority renews the delay, so it counts from the moment at which the node rejoins.
  if (isInMinority(env, cluster)) {
    // A node that hears from no other is isolated or was paused, which says more.
    const hasPeer = [...cluster.peers.keys()].some((peer) => !isSuspected(env, cluster, peer));
    if (hasPeer && cluster.writableAtUs < nowUs) effects.because?.(rules.majorityLost, { node: env.self });
    cluster.writableAtUs = nowUs + Math.min(MAX_REJOIN_DELAY_US, env.config.nodeTimeoutUs);
  }
  updateFailedMasters(env, cluster);
  sendGossip(env, cluster, effects);
  const mayRetry = nowUs >= (cluster.election?.retryAtUs ?? 0);
  if (shouldStartElection(env, cluster) && mayRetry) startElection(env, cluster, effects);
}

/** clearNodeFailureIfNeeded: a failed master's replica gets twice cluster-node-timeout to take over. */
function updateFailedMasters(env: RedisEnv, cluster: ClusterState): void {
  const nowUs = env.monotonicUs();
  for (const { node } of cluster.owners) {
    const untilUs = cluster.failed.get(node) ?? nowUs + 2 * env.config.nodeTimeoutUs;
    if (node !== env.self && hasFailed(env, cluster, node)) cluster.failed.set(node, untilUs);
    else if (nowUs >= untilUs) cluster.failed.delete(node);
  }
}

function sendGossip(env: RedisEnv, cluster: ClusterState, effects: RedisEffects): void {
  const silent = env.peers.filter((peer) => isSuspected(env, cluster, peer));
  const outdated = isOutdated(env, cluster);
  for (const peer of cluster.peers.keys())
    effects.heartbeat(peer, { kind: 'gossip', owners: cluster.owners, epoch: cluster.epoch, silent, outdated });
}

function startElection(env: RedisEnv, cluster: ClusterState, effects: RedisEffects): void {
  cluster.epoch++;
  // As in Redis (auth_retry_time), an election that fails is repeated after four node timeouts.
  cluster.election = { epoch: cluster.epoch, votes: 0, retryAtUs: env.monotonicUs() + 4 * env.config.nodeTimeoutUs };
  saveClusterConfig(env, cluster);
  for (const { node } of cluster.owners)
    effects.heartbeat(node, { kind: 'vote?', epoch: cluster.epoch, master: masterOf(cluster, env.self) });
}

function shouldStartElection(env: RedisEnv, cluster: ClusterState): boolean {
  const master = masterOf(cluster, env.self);
  return master !== env.self && hasFailed(env, cluster, master) && !isOutdated(env, cluster);
}

/** clusterHandleSlaveFailover allows one extra node timeout, which failure detection takes. */
function maxDataAgeUs({ config }: RedisEnv): number {
  return PING_PERIOD_US + (config.replicaValidityFactor + 1) * config.nodeTimeoutUs;
}

/** True if this replica has been out of contact with its master for too long to replace it. */
function isOutdated(env: RedisEnv, cluster: ClusterState): boolean {
  const master = cluster.peers.get(masterOf(cluster, env.self));
  if (master === undefined || env.config.replicaValidityFactor === 0) return false;
  // A crash of the master breaks the replication link at once. In a partition the link stays open for a while, and the
  // last gossip gives the age of the data.
  const { linkDownSinceUs } = cluster;
  const ageUs =
    linkDownSinceUs === undefined ? env.activeUs() - master.lastContactUs : env.monotonicUs() - linkDownSinceUs;
  return ageUs > maxDataAgeUs(env);
}

/** CLUSTER FAILOVER TAKEOVER: claims the slots in a new epoch, whatever the age of the data. */
export function takeOverShard(
  env: RedisEnv,
  state: RedisState,
  cluster: ClusterState,
  effects: RedisEffects,
  call: OpId,
  causedBy: OpId,
): void {
  const master = masterOf(cluster, env.self);
  if (master === env.self) {
    effects.because?.(rules.takeoverOnMaster, { node: env.self });
    effects.reply(call, { kind: 'result', status: 'fail', error: 'ERR You should send CLUSTER FAILOVER to a replica' });
    return;
  }
  cluster.epoch++;
  updateShardOwner(env, state, cluster, effects, { node: env.self, epoch: cluster.epoch });
  effects.because?.(rules.tookOver, { node: env.self, master, causedBy });
  runClusterCron(env, cluster, effects);
  effects.reply(call, { kind: 'result', status: 'ok' });
}

export function onClusterMessage(
  env: RedisEnv,
  state: RedisState,
  cluster: ClusterState,
  effects: RedisEffects,
  from: MachineId,
  message: ClusterBusMessage,
): void {
  cluster.epoch = Math.max(cluster.epoch, message.epoch);
  switch (message.kind) {
    case 'gossip': {
      const { owners: known } = cluster;
      const { owners, silent, outdated } = message;
      cluster.peers.set(from, { lastContactUs: env.activeUs(), owners, silent, outdated });
      for (const [shard, owner] of owners.entries())
        if (owner.epoch > (known[shard] as ShardOwner).epoch) updateShardOwner(env, state, cluster, effects, owner);
      return;
    }
    case 'vote?':
      onVoteRequest(env, cluster, effects, from, message);
      return;
    case 'vote':
      onVote(env, state, cluster, effects, message.epoch);
  }
}

/** A master votes at most once per epoch, and only to replace the candidate's current master if that has failed. */
function onVoteRequest(
  env: RedisEnv,
  cluster: ClusterState,
  effects: RedisEffects,
  candidate: MachineId,
  { epoch, master }: Extract<ClusterBusMessage, { kind: 'vote?' }>,
): void {
  if (epoch <= cluster.voted) return;
  if (master !== masterOf(cluster, candidate) || !hasFailed(env, cluster, master)) return;
  cluster.voted = epoch;
  saveClusterConfig(env, cluster);
  effects.heartbeat(candidate, { kind: 'vote', epoch });
}

function onVote(env: RedisEnv, state: RedisState, cluster: ClusterState, effects: RedisEffects, epoch: number): void {
  const { election } = cluster;
  if (election?.epoch !== epoch) return;
  election.votes++;
  // Only the vote that completes the majority has an effect.
  if (election.votes !== MAJORITY) return;

  effects.because?.(rules.replicaElected, { node: env.self, unreachable: masterOf(cluster, env.self) });
  updateShardOwner(env, state, cluster, effects, { node: env.self, epoch });
  // Gossip the result at once.
  runClusterCron(env, cluster, effects);
}

/** The last failover wins: the previous owner of the slots becomes a replica of the new master. */
function updateShardOwner(
  env: RedisEnv,
  state: RedisState,
  cluster: ClusterState,
  effects: RedisEffects,
  owner: ShardOwner,
): void {
  cluster.failed.delete(masterOf(cluster, owner.node));
  cluster.owners = cluster.owners.with(shardOfNode(owner.node), owner);
  if (shardOfNode(owner.node) === shardOfNode(env.self)) {
    cluster.election = undefined;
    cluster.linkDownSinceUs = NEVER_SYNCHRONISED;
    env.disk.saveAndSync(REDIS_CONF_FILE, owner.node);
    setReplicationSource(env, state, effects, owner.node, true);
  }
  saveClusterConfig(env, cluster);
}

/**
 * The node to which a client should send a key's command. While the cluster is down that is this
 * node, which answers CLUSTERDOWN instead of redirecting the client to a failed master.
 */
export function routeKey(env: RedisEnv, cluster: ClusterState, key: string): MachineId {
  const master = shardMaster(cluster, shardForKey(key));
  const isDown = cluster.failed.has(master) || isInMinority(env, cluster);
  return isDown && isSuspected(env, cluster, master) ? env.self : master;
}

const findFailedMaster = ({ owners, failed }: ClusterState): MachineId | undefined =>
  owners.find(({ node }) => failed.has(node))?.node;

/** `cluster_state:fail`. With cluster-require-full-coverage, one failed master makes all keys unavailable. */
export function isClusterDown(env: ClusterEnv, cluster: ClusterState): boolean {
  const isRejoining = masterOf(cluster, env.self) === env.self && env.monotonicUs() < cluster.writableAtUs;
  return findFailedMaster(cluster) !== undefined || isRejoining || isInMinority(env, cluster);
}

/** The nodes that CLUSTER NODES flags as `fail` or `fail?`. */
export function listFailingNodes(env: ClusterEnv, cluster: ClusterState): readonly MachineId[] {
  return [...cluster.peers.keys()].filter((node) => cluster.failed.has(node) || isSuspected(env, cluster, node));
}

/** getNodeByQuery: returns the CLUSTERDOWN or MOVED error for a key, if any. */
export function clusterRedirectError(
  env: RedisEnv,
  cluster: ClusterState,
  effects: RedisEffects,
  key: string,
): string | undefined {
  if (isClusterDown(env, cluster)) {
    if (effects.because !== undefined) explainClusterDown(env, cluster, effects, findFailedMaster(cluster));
    return 'CLUSTERDOWN The cluster is down';
  }
  const master = shardMaster(cluster, shardForKey(key));
  if (master === env.self) return undefined;
  effects.because?.(rules.moved, { key, master });
  return `MOVED ${keyHashSlot(key)} ${env.config.names[master]}:6379`;
}

/**
 * Records the reason for CLUSTERDOWN. Either this node is in a minority or has just left one, or the master `failed`
 * has not been replaced, perhaps because its replica's data is too old.
 */
function explainClusterDown(
  env: RedisEnv,
  cluster: ClusterState,
  effects: RedisEffects,
  failed: MachineId | undefined,
): void {
  if (failed === undefined || isInMinority(env, cluster)) {
    const unreachable = cluster.owners.map(({ node }) => node).filter((node) => isSuspected(env, cluster, node));
    effects.because?.(unreachable.length >= MAJORITY ? rules.minority : rules.rejoining, {
      node: env.self,
      unreachable,
    });
    return;
  }
  const shard = env.peers.filter((node) => shardOfNode(node) === shardOfNode(failed));
  const replica = shard.find((node) => node !== failed && !isSuspected(env, cluster, node));
  // `peers` has no entry if this node is that replica.
  if (replica !== undefined && (cluster.peers.get(replica)?.outdated ?? isOutdated(env, cluster)))
    effects.because?.(rules.replicaOutdated, { node: failed, replica, limit: maxDataAgeUs(env), unreachable: failed });
  else effects.because?.(rules.slotsUncovered, { node: failed, unreachable: replica === undefined ? shard : failed });
}

export function pendingClusterWork(
  env: RedisEnv,
  cluster: ClusterState,
  reach: (peer: MachineId) => boolean,
): string | undefined {
  const nowUs = env.activeUs();
  // Allow time to detect the failure and gossip it to the other nodes.
  const detectionUs = env.config.nodeTimeoutUs + 3 * US_PER_S;
  if ([...cluster.peers].some(([peer, { lastContactUs }]) => !reach(peer) && nowUs - lastContactUs < detectionUs))
    return 'failure detection of an unreachable node';

  // A FAIL mark is cleared by the first run of the cron after it expires, up to a second later.
  const awaitsFailMark = [...cluster.failed.values()].some((untilUs) => env.monotonicUs() < untilUs + US_PER_S);
  if (shouldStartElection(env, cluster) || awaitsFailMark) return 'a failover';

  const isOld = ({ epoch }: ShardOwner, shard: number): boolean => epoch < (cluster.owners[shard] as ShardOwner).epoch;
  if ([...cluster.peers].some(([peer, { owners }]) => reach(peer) && owners.some(isOld))) return 'a failover';

  const isRejoining = env.monotonicUs() < cluster.writableAtUs && !isInMinority(env, cluster);
  return isRejoining ? 'a rejoining master' : undefined;
}
