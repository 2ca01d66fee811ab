import type { MachineId } from '../../core/ids.ts';
import { formatCount } from '../../core/text.ts';
import { formatDuration, US_PER_S } from '../../core/units.ts';
import { type ConnectedReplica, LogShipping } from '../../protocols/log-shipping/index.ts';
import { timerKinds } from '../../sim/program.ts';
import { shardOfNode } from './hash-slots.ts';
import { rules } from './rules.ts';
import type { RedisConfig, RedisEnv, RedisMessage, RedisState, ReplicatedWrite } from './types.ts';

/** How long a replication link may be silent before it is dropped (Redis's repl-timeout). */
const REPL_TIMEOUT_US = 60_000_000;
/**
 * How often a master pings its replicas (repl-ping-replica-period). Sentinels add traffic: each
 * publishes a hello every 2 s, which the master replicates.
 */
export const PING_PERIOD_US = 10_000_000;
const HELLO_PERIOD_US = 2_000_000;
/** repl-diskless-sync-delay: the master waits in case more replicas need the same snapshot. */
const DISKLESS_SYNC_DELAY_US = [4_400_000, 5_400_000] as const;

export const redisTimers = timerKinds({
  replicaReconnect: 'background',
  serverCron: 'background',
  fsync: 'background',
  waitTimeout: 'once',
  failoverRetry: 'once',
});

export const logShipping = new LogShipping<ReplicatedWrite, RedisState, RedisConfig, RedisMessage>({
  server: 'redis',
  callTimeouts: ({ sentinel }) => ({
    dialUs: REPL_TIMEOUT_US,
    idleUs: US_PER_S,
    silenceUs: REPL_TIMEOUT_US,
    tcpBackoff: [US_PER_S, sentinel ? HELLO_PERIOD_US / 3 : PING_PERIOD_US],
  }),
  reconnectDelayUs: [0, US_PER_S],
  // With appendfsync=always, both replies and replication wait for the fsync (beforeSleep in
  // server.c).
  eager: ({ fsync }) => fsync !== 'always',
  flushes: ({ fsync }) => fsync === 'always',
  formatPosition: (at) => `offset ${at}`,
  describeFailoverCondition({ sentinel, cluster, downAfterUs, nodeTimeoutUs }, hasCrashed) {
    if (!sentinel && !cluster) return 'without Sentinel or Redis Cluster there is no automatic failover';
    if (!hasCrashed) return undefined;
    const [limitUs, option] = cluster
      ? [nodeTimeoutUs, 'cluster-node-timeout']
      : [downAfterUs, 'down-after-milliseconds'];
    return `a failover starts only after ${formatDuration(limitUs)} without a reply from the master (${option})`;
  },
  quorum({ peers, self, config }, _state, { level }) {
    if (level === '') return undefined;
    const need = Number(level.slice('wait='.length));
    const of = peers.filter((peer) => peer !== self && (!config.cluster || shardOfNode(peer) === shardOfNode(self)));
    return {
      need,
      of,
      stage: 'received',
      requirement: level,
      ...(need > of.length ? { lacking: `${formatCount(need, 'replica')}, but the cluster has ${of.length}` } : {}),
    };
  },
  onReplicated(env, state, effects, { op, at, level }) {
    effects.cancel(redisTimers.waitTimeout, op);
    const have = [...state.replicas.values()].filter(({ received }) => received >= at).length;
    const result: RedisMessage = { kind: 'result', status: 'ok', ...(level === '' ? {} : waitReply(have)) };
    effects.reply(op, result);
    const how = env.config.fsync === 'always' ? 'after flushing to disk' : 'from memory';
    if (level === '') effects.because?.(env.size === 1 ? rules.wroteAlone : rules.wrote, { node: env.self, how });
  },
  apply({ keys }, { change }) {
    if (change.value === null) keys.delete(change.key);
    else keys.set(change.key, change);
  },
  resetAppliedState: ({ keys }) => {
    for (const key of [...keys.map.keys()]) keys.delete(key);
  },
  /**
   * A replica whose history the master recognises gets a partial resync (PSYNC); any other gets a
   * full resync.
   */
  resyncDelayUs({ self }, { replicationIds, source }, common, { length, termStarts, needsFullResync }) {
    const last = termStarts.at(-1)?.term;
    const canResume =
      !needsFullResync && common === length && (last === undefined || source !== self || replicationIds.includes(last));
    return canResume ? undefined : DISKLESS_SYNC_DELAY_US;
  },
  needsFullResync: ({ needsFullResync }) => needsFullResync,
});

/** The replicas that a master lists in `INFO replication`. */
export function connectedReplicas(
  env: RedisEnv,
  { replicas, initialReplicas }: RedisState,
): readonly Pick<ConnectedReplica, 'at' | 'received' | 'lastReportUs'>[] {
  const initial = env.activeUs() < REPL_TIMEOUT_US ? initialReplicas.filter((at) => env.connected(at)) : [];
  return [...replicas.values(), ...initial.map((at) => ({ at, received: 0, lastReportUs: 0 }))];
}

export function waitReply(acks: number): { readonly acks: number; readonly note: string } {
  return { acks, note: `WAIT: (integer) ${acks}` };
}

export function replicationInfo(self: MachineId, { source, log, runId, needsFullResync }: RedisState): RedisMessage {
  // A replica that is waiting for a full resync reports offset 0.
  return { kind: 'info', master: source === self, source, offset: needsFullResync ? 0 : log.length, runId };
}
