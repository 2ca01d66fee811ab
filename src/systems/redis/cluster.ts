import type { MachineId, OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { US_PER_S } from '../../core/units.ts';
import { keyHashSlot, SHARD_COUNT, shardForKey, shardOfNode } from './hash-slots.ts';
import { PING_PERIOD_US } from './replication.ts';
import { setReplicationSource } from './role-changes.ts';
import { rules } from './rules.ts';
import {
  type ClusterBusMessage,
  type ClusterState,
  REDIS_CONF_FILE,
  type RedisEffects,
  type RedisEnv,
  type RedisState,
  type ShardOwner,
} from './types.ts';

/**
 * Redis Cluster failover (cluster.c; "Failure detection" and "Replica election and promotion" in
 * the specification). The masters monitor each other, and a majority of them promotes the replica
 * of a failed master. Writes never wait for this protocol.
 */

const NODES_CONF = 'nodes.conf';
export const MAJORITY = majoritySize(SHARD_COUNT);
/**
 * CLUSTER_WRITABLE_DELAY and CLUSTER_MAX_REJOIN_DELAY: a returning master waits before serving, in
 * case it has been replaced.
 */
const WRITABLE_DELAY_US = 2 * US_PER_S;
const MAX_REJOIN_DELAY_US = 5 * US_PER_S;

export function initClusterState(env: RedisEnv, warm: boolean): ClusterState {
  const initial = { owners: env.peers.slice(0, SHARD_COUNT).map((node) => ({ node, epoch: 0 })), epoch: 0, voted: 0 };
  const nowUs = env.activeUs();
  return {
    ...(env.disk.read<Pick<ClusterState, 'owners' | 'epoch' | 'voted'>>(NODES_CONF) ?? initial),
    peers: new Map(
      env.peers.flatMap((peer) =>
        peer === env.self ? [] : [[peer, { lastContactUs: nowUs, silent: [], outdated: false }]],
      ),
    ),
    linkDownSinceUs: warm ? undefined : Number.NEGATIVE_INFINITY,
    failed: new Map(),
    election: undefined,
    writableAtUs: warm ? 0 : env.monotonicUs() + WRITABLE_DELAY_US,
  };
}

function saveClusterConfig(env: RedisEnv, { owners, epoch, voted }: ClusterState, effects: RedisEffects): void {
  env.disk.save(NODES_CONF, { owners, epoch, voted });
  effects.flush();
}

const shardMaster = ({ owners }: ClusterState, shard: number): MachineId => (owners[shard] as ShardOwner).node;

/** PFAIL: the oldest unanswered PING is older than cluster-node-timeout. */
function isSuspected(env: RedisEnv, { peers }: ClusterState, node: MachineId): boolean {
  const peer = peers.get(node);
  return peer !== undefined && env.activeUs() - peer.lastContactUs > env.config.nodeTimeoutUs + US_PER_S;
}

const reachableMasters = (env: RedisEnv, cluster: ClusterState): readonly ShardOwner[] =>
  cluster.owners.filter(({ node }) => !isSuspected(env, cluster, node));

/** FAIL: a majority of the masters report the node as PFAIL. */
function hasFailed(env: RedisEnv, cluster: ClusterState, node: MachineId): boolean {
  const reportsFailure = ({ node: master }: ShardOwner): boolean =>
    cluster.peers.get(master)?.silent.includes(node) ?? isSuspected(env, cluster, node);
  return reachableMasters(env, cluster).filter(reportsFailure).length >= MAJORITY;
}

/** Models Redis's clusterCron: once a second, detects failures, gossips and starts any election. */
export function runClusterCron(env: RedisEnv, cluster: ClusterState, effects: RedisEffects): void {
  const { self, config } = env;
  const nowUs = env.monotonicUs();
  if (reachableMasters(env, cluster).length < MAJORITY)
    cluster.writableAtUs = nowUs + Math.min(MAX_REJOIN_DELAY_US, config.nodeTimeoutUs);
  for (const { node } of cluster.owners) {
    // clearNodeFailureIfNeeded: a failed master's replica gets twice cluster-node-timeout to take
    // over.
    const untilUs = cluster.failed.get(node) ?? nowUs + 2 * config.nodeTimeoutUs;
    if (node !== self && hasFailed(env, cluster, node)) cluster.failed.set(node, untilUs);
    else if (nowUs >= untilUs) cluster.failed.delete(node);
  }
  const silent = env.peers.filter((peer) => isSuspected(env, cluster, peer));
  const outdated = isOutdated(env, cluster);
  for (const peer of cluster.peers.keys())
    effects.heartbeat(peer, { kind: 'gossip', owners: cluster.owners, epoch: cluster.epoch, silent, outdated });
  if (!shouldStartElection(env, cluster) || nowUs < (cluster.election?.retryAtUs ?? 0)) return;
  cluster.epoch++;
  cluster.election = { epoch: cluster.epoch, votes: 0, retryAtUs: nowUs + 4 * config.nodeTimeoutUs };
  saveClusterConfig(env, cluster, effects);
  for (const { node } of cluster.owners)
    effects.heartbeat(node, { kind: 'vote?', epoch: cluster.epoch, master: shardMaster(cluster, shardOfNode(self)) });
}

function shouldStartElection(env: RedisEnv, cluster: ClusterState): boolean {
  const master = shardMaster(cluster, shardOfNode(env.self));
  return master !== env.self && hasFailed(env, cluster, master) && !isOutdated(env, cluster);
}

/** clusterHandleSlaveFailover allows one extra node timeout, which failure detection takes. */
function maxDataAgeUs({ config }: RedisEnv): number {
  return PING_PERIOD_US + (config.replicaValidityFactor + 1) * config.nodeTimeoutUs;
}

/** True if this replica has been out of contact with its master for too long to replace it. */
function isOutdated(env: RedisEnv, cluster: ClusterState): boolean {
  const master = cluster.peers.get(shardMaster(cluster, shardOfNode(env.self)));
  if (master === undefined || env.config.replicaValidityFactor === 0) return false;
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
  const master = shardMaster(cluster, shardOfNode(env.self));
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
  const { epoch } = message;
  const { election, owners } = cluster;
  cluster.epoch = Math.max(cluster.epoch, epoch);
  if (message.kind === 'gossip') {
    cluster.peers.set(from, { lastContactUs: env.activeUs(), silent: message.silent, outdated: message.outdated });
    for (const [shard, owner] of message.owners.entries())
      if (owner.epoch > (owners[shard] as ShardOwner).epoch) updateShardOwner(env, state, cluster, effects, owner);
  } else if (message.kind === 'vote?') {
    if (
      epoch <= cluster.voted ||
      message.master !== shardMaster(cluster, shardOfNode(from)) ||
      !hasFailed(env, cluster, message.master)
    )
      return;
    cluster.voted = epoch;
    saveClusterConfig(env, cluster, effects);
    effects.heartbeat(from, { kind: 'vote', epoch });
  } else if (election?.epoch === epoch && ++election.votes === MAJORITY) {
    effects.because?.(rules.replicaElected, {
      node: env.self,
      unreachable: shardMaster(cluster, shardOfNode(env.self)),
    });
    updateShardOwner(env, state, cluster, effects, { node: env.self, epoch });
    runClusterCron(env, cluster, effects);
  }
}

/** The last failover wins: the previous owner of the slots becomes a replica of the new master. */
function updateShardOwner(
  env: RedisEnv,
  state: RedisState,
  cluster: ClusterState,
  effects: RedisEffects,
  owner: ShardOwner,
): void {
  cluster.failed.delete(shardMaster(cluster, shardOfNode(owner.node)));
  cluster.owners = cluster.owners.with(shardOfNode(owner.node), owner);
  if (shardOfNode(owner.node) === shardOfNode(env.self)) {
    cluster.election = undefined;
    cluster.linkDownSinceUs = Number.NEGATIVE_INFINITY;
    env.disk.save(REDIS_CONF_FILE, owner.node);
    setReplicationSource(env, state, effects, owner.node, true);
  }
  saveClusterConfig(env, cluster, effects);
}

/**
 * The node to which a client should send a key's command. While the cluster is down that is this
 * node, which answers CLUSTERDOWN instead of redirecting the client to a failed master.
 */
export function routeKey(env: RedisEnv, cluster: ClusterState, key: string): MachineId {
  const master = shardMaster(cluster, shardForKey(key));
  const isDown = cluster.failed.has(master) || reachableMasters(env, cluster).length < MAJORITY;
  return isDown && isSuspected(env, cluster, master) ? env.self : master;
}

/**
 * getNodeByQuery: returns the CLUSTERDOWN or MOVED error for a key, if any. With
 * cluster-require-full-coverage, one failed master makes all keys unavailable.
 */
export function clusterRedirectError(
  env: RedisEnv,
  cluster: ClusterState,
  effects: RedisEffects,
  key: string,
): string | undefined {
  const failed = cluster.owners.find(({ node }) => cluster.failed.has(node));
  const isRejoining =
    shardMaster(cluster, shardOfNode(env.self)) === env.self && env.monotonicUs() < cluster.writableAtUs;
  if (failed !== undefined || isRejoining || reachableMasters(env, cluster).length < MAJORITY) {
    if (effects.because !== undefined) explainClusterDown(env, cluster, effects, failed?.node);
    return 'CLUSTERDOWN The cluster is down';
  }
  const master = shardMaster(cluster, shardForKey(key));
  if (master === env.self) return undefined;
  effects.because?.(rules.moved, { key, master });
  return `MOVED ${keyHashSlot(key)} ${env.config.names[master]}:6379`;
}

function explainClusterDown(
  env: RedisEnv,
  cluster: ClusterState,
  effects: RedisEffects,
  failed: MachineId | undefined,
): void {
  if (failed === undefined || reachableMasters(env, cluster).length < MAJORITY) {
    const unreachable = cluster.owners.map(({ node }) => node).filter((node) => isSuspected(env, cluster, node));
    effects.because?.(unreachable.length >= MAJORITY ? rules.minority : rules.rejoining, {
      node: env.self,
      unreachable,
    });
    return;
  }
  const shard = env.peers.filter((node) => shardOfNode(node) === shardOfNode(failed));
  const replica = shard.find((node) => node !== failed && !isSuspected(env, cluster, node));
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
  if (
    shouldStartElection(env, cluster) ||
    [...cluster.failed.values()].some((untilUs) => env.monotonicUs() < untilUs + US_PER_S)
  )
    return 'a failover';
  return env.monotonicUs() < cluster.writableAtUs && reachableMasters(env, cluster).length >= MAJORITY
    ? 'a rejoining master'
    : undefined;
}
