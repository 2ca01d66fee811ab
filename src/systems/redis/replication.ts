import type { MachineId } from '../../core/ids.ts';
import { formatCount } from '../../core/text.ts';
import { formatDuration, US_PER_S } from '../../core/units.ts';
import { LogShipping } from '../../protocols/log-shipping/index.ts';
import type { CommitWaiter } from '../../protocols/log-shipping/types.ts';
import { timerKinds } from '../../sim/program.ts';
import type { DetectorEnv } from '../helpers.ts';
import { shardOfNode } from './hash-slots.ts';
import { rules } from './rules.ts';
import type { CommandResult, RedisConfig, RedisMessage, RedisState, ReplicaReport, ReplicatedWrite } from './types.ts';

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

/**
 * Each write's reply goes through `logShipping.waitForReplicas`, with a level that says what it waits for: `wait=2` for
 * `WAIT 2`, or `NO_WAIT` for no replica.
 */
export const NO_WAIT = '';
export const WAIT_LEVEL_PREFIX = 'wait=';

export const redisTimers = timerKinds({
  replicaReconnect: 'background',
  serverCron: 'background',
  fsync: 'background',
  waitTimeout: 'once',
  failoverRetry: 'once',
  expireCycle: 'background',
  nextDeadline: 'once',
});

/** Redis replication. `ReplicationHooks` in protocols/log-shipping/types.ts defines the hooks. */
export const logShipping = new LogShipping<ReplicatedWrite, RedisState, RedisConfig, RedisMessage>({
  server: 'redis',
  // A change of role does not sync the append-only file (replication.c).
  savesSourceAlone: true,
  callTimeouts: ({ sentinel }) => ({
    dialUs: REPL_TIMEOUT_US,
    idleUs: US_PER_S,
    silenceUs: REPL_TIMEOUT_US,
    // How often each end sends: the replica its ACK, and the master its pings or the hellos of three Sentinels.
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
  failoverDelayUs: ({ sentinel, cluster, downAfterUs, nodeTimeoutUs }) =>
    cluster ? nodeTimeoutUs : sentinel ? downAfterUs : Number.POSITIVE_INFINITY,
  quorum({ peers, self, config }, _state, { level }) {
    if (level === NO_WAIT) return undefined;
    const need = Number(level.slice(WAIT_LEVEL_PREFIX.length));
    const of = peers.filter((peer) => peer !== self && (!config.cluster || shardOfNode(peer) === shardOfNode(self)));
    return {
      need,
      of,
      stage: 'received',
      requirement: level,
      ...(need > of.length ? { lacking: `${formatCount(need, 'replica')}, but the cluster has ${of.length}` } : {}),
    };
  },
  onReplicated(env, state, effects, wait) {
    const { op, at, level } = wait;
    effects.cancel(redisTimers.waitTimeout, op);
    if (level !== NO_WAIT) {
      effects.reply(op, waitResult(state, wait, countAcknowledgements(state, at)));
      return;
    }
    effects.reply(op, writeResult(state, wait));
    const how = env.config.fsync === 'always' ? 'after flushing to disk' : 'from memory';
    const usedOldCount = state.stall !== undefined && env.config.minReplicas > 0 && env.config.maxLagUs > 0;
    const rule = usedOldCount ? rules.wroteAfterStall : rules.wrote;
    effects.because?.(env.size === 1 ? rules.wroteAlone : rule, { node: env.self, how });
  },
  apply({ keys, expiringKeys }, { change }) {
    if (change.value === null) keys.delete(change.key);
    else keys.set(change.key, change);
    if (change.value !== null && change.expiry !== undefined) expiringKeys.set(change.key, change);
    else if (expiringKeys.size > 0) expiringKeys.delete(change.key);
  },
  resetAppliedState: ({ keys, expiringKeys }) => {
    for (const table of [keys, expiringKeys]) for (const key of [...table.map.keys()]) table.delete(key);
  },
  /**
   * A replica whose history the master recognises gets a partial resync (PSYNC); any other gets a
   * full resync.
   */
  resyncDelayUs({ self }, { replicationIds, source }, common, { length, termStarts, needsFullResync }) {
    // A log entry's term is the replication id under which it was written. `length` is that of the replica's log, and
    // `common` that of the prefix which it shares with this server's.
    const lastId = termStarts.at(-1)?.term;
    const isPrefixOfOwnLog = common === length;
    // A replica that serves another replica does not check the id.
    const acceptsId = lastId === undefined || source !== self || replicationIds.includes(lastId);
    const canResume = !needsFullResync && isPrefixOfOwnLog && acceptsId;
    return canResume ? undefined : DISKLESS_SYNC_DELAY_US;
  },
  needsFullResync: ({ needsFullResync }) => needsFullResync,
});

/** The replicas that a master lists in `INFO replication`. */
export function connectedReplicas(
  env: DetectorEnv<RedisConfig>,
  { replicas, initialReplicas }: RedisState,
): readonly ReplicaReport[] {
  // A new cluster counts as replicating from time 0. `initialReplicas` are those whose first PSYNC has yet to arrive,
  // and they time out like any other.
  const initial = env.activeUs() < REPL_TIMEOUT_US ? initialReplicas.filter((at) => env.connected(at)) : [];
  return [...replicas.values(), ...initial.map((at) => ({ at, received: 0, lastReportUs: 0 }))];
}

/** The number of connected replicas that have received the log up to `offset`. */
export function countAcknowledgements({ replicas }: RedisState, offset: number): number {
  return [...replicas.values()].filter(({ received }) => received >= offset).length;
}

/** The reply to a write that has been applied. INCRBY returns the new number. */
export function writeResult({ log }: RedisState, { op, at }: CommitWaiter): CommandResult {
  const entry = log.at(at - 1);
  if (entry?.op !== op || !entry.change.isCounter) return { kind: 'result', status: 'ok' };
  return { kind: 'result', status: 'ok', sum: Number(entry.change.value) };
}

export function waitResult(state: RedisState, wait: CommitWaiter, acks: number): CommandResult {
  return { ...writeResult(state, wait), acks, note: `WAIT: (integer) ${acks}` };
}

export function replicationInfo(self: MachineId, { source, log, runId, needsFullResync }: RedisState): RedisMessage {
  // A replica that is waiting for a full resync reports offset 0.
  return { kind: 'info', isMaster: source === self, source, offset: needsFullResync ? 0 : log.length, runId };
}
