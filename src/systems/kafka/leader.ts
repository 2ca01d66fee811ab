import { deepEqual } from '../../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { traceForEachOp } from '../../protocols/log-shipping/index.ts';
import type { CloseReason } from '../../sim/process.ts';
import { consumedValue } from './consumer.ts';
import type { ClusterMetadata } from './metadata.ts';
import { advanceHighWatermark, logShipping, maximalIsr } from './replication.ts';
import { rules } from './rules.ts';
import {
  type BrokerEnv,
  type BrokerState,
  brokerTimers,
  errors,
  fetchTimeoutUs,
  type KafkaEffects,
  type KafkaQuery,
  type LeaderState,
  REQUEST_TIMEOUT_US,
} from './types.ts';

/** The partition leader's logic, modelled on Kafka's Partition.scala. */
export function onClientRequest(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  call: OpId,
  id: OpId,
  query: KafkaQuery,
): void {
  const { leaderState, metadata } = broker;
  const leader = env.self;
  if (leaderState === undefined || metadata === undefined) {
    effects.because?.(rules.notLeader, { node: env.self });
    effects.reply(call, { kind: 'retryable-error', error: errors.notLeader });
  } else if (query.verb === 'read') handleFetch(env, broker, effects, leaderState, metadata, query.key);
  else if (query.acks !== 'all') {
    effects.wrote?.(call, call);
    const at = logShipping.appendInMemory(broker, { ...query, id }, call);
    const isHeld = metadata.isr.length < env.config.minInSync;
    effects.because?.(isHeld ? rules.watermarkHeld : rules.aboveHighWatermark, { leader, need: env.config.minInSync });
    effects.because?.(rules.acknowledgedByLeader, { leader, acks: query.acks });
    updateWatermarkAndIsr(env, broker, effects);
    logShipping.write(env, broker, effects);
    effects.reply(call, { kind: 'outcome', outcome: { status: 'ok', note: `offset ${at - 1}` } });
  } else if (metadata.isr.length < env.config.minInSync) {
    effects.because?.(rules.notEnoughReplicas, { leader, isr: metadata.isr, need: env.config.minInSync });
    effects.awaits?.(call, {
      need: env.config.minInSync,
      of: env.peers,
      have: metadata.isr,
      what: 'enough in-sync replicas',
    });
    effects.reply(call, { kind: 'retryable-error', error: errors.notEnoughReplicas });
  } else {
    const duplicateAt =
      id > leaderState.highestRecordId ? 0 : broker.log.items.findLastIndex(({ change }) => change.id === id) + 1;
    if (duplicateAt > 0) effects.because?.(rules.duplicateIgnored, { leader, offset: duplicateAt - 1 });
    else effects.wrote?.(call, call);
    leaderState.highestRecordId = Math.max(leaderState.highestRecordId, id);
    effects.timer(brokerTimers.requestTimeout, call, REQUEST_TIMEOUT_US, REQUEST_TIMEOUT_US);
    logShipping.waitForReplicas(
      env,
      broker,
      effects,
      duplicateAt > 0 ? duplicateAt : logShipping.appendInMemory(broker, { ...query, id }, call),
      'acks=all',
    );
    updateWatermarkAndIsr(env, broker, effects);
    logShipping.write(env, broker, effects);
  }
}

/**
 * Serves a consumer up to the high watermark. A new leader refuses until its watermark reaches the
 * start of its epoch, which bounds the old leader's watermark (KIP-207).
 */
function handleFetch(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  { epochStartOffset }: LeaderState,
  { leader, epoch, unclean, isr }: ClusterMetadata,
  key: string,
): void {
  const { watermark, visible, log } = broker;
  if (watermark < epochStartOffset) {
    effects.because?.(rules.offsetNotAvailable, { leader });
    effects.reply(effects.op, { kind: 'retryable-error', error: errors.offsetNotAvailable });
    return;
  }
  effects.read?.(effects.op);
  if (unclean) effects.because?.(rules.unclean, { leader, epoch });
  if (effects.because !== undefined) {
    const isPartial = log.slice(watermark).some(({ change }) => change.key === key);
    const behind = isr.filter((replica) => logEndOffset(env, broker, replica) <= watermark);
    const partial = behind.length > 0 ? rules.fetchedBehindFollowers : rules.fetchedInPart;
    effects.because(isPartial ? partial : rules.fetched, { leader, watermark, key, behind });
  }
  effects.reply(effects.op, { kind: 'outcome', outcome: { status: 'ok', value: consumedValue(visible, key) } });
}

/** A replica's log end offset, or -1 if it is not fetching. */
function logEndOffset(
  { self, config }: BrokerEnv,
  { replicas, log, flushed }: BrokerState,
  replica: MachineId,
): number {
  if (replica === self) return config.flushEachRecord ? flushed : log.length;
  let end = -1;
  for (const copy of replicas.values())
    if (copy.at === replica) end = Math.max(end, config.flushEachRecord ? copy.flushed : copy.received);
  return end;
}

/**
 * Advances the high watermark and proposes any ISR change. Called whenever a log grows or the ISR
 * changes.
 */
export function updateWatermarkAndIsr(env: BrokerEnv, broker: BrokerState, effects: KafkaEffects): void {
  const { leaderState, metadata } = broker;
  if (leaderState === undefined || metadata === undefined) return;
  if (metadata.isr.length >= env.config.minInSync)
    advanceHighWatermark(
      broker,
      effects,
      Math.min(...maximalIsr(broker).map((replica) => logEndOffset(env, broker, replica))),
    );
  effects.withOp(NO_OP, updateIsr, env, broker, effects, leaderState, metadata);
}

function updateIsr(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  leaderState: LeaderState,
  metadata: ClusterMetadata,
): void {
  const isr = env.peers.filter((replica) => {
    if (replica === env.self) return true;
    if (metadata.isr.includes(replica)) return checkFollowerInSync(env, broker, effects, leaderState, replica);
    if (leaderState.catchUpTargets.delete(replica)) effects.cancel(brokerTimers.replicaLag, replica);
    leaderState.lagging.delete(replica);
    return (
      metadata.live.includes(replica) &&
      logEndOffset(env, broker, replica) >= Math.max(broker.watermark, leaderState.epochStartOffset)
    );
  });
  if (leaderState.proposedIsr === undefined && !deepEqual(isr, metadata.isr)) {
    leaderState.proposedIsr = isr;
    sendAlterPartition(broker, effects);
  }
}

/**
 * A follower is in sync if it has the leader's whole log, or was last caught up within
 * replica.lag.time.max.ms (ReplicaState.isCaughtUp).
 */
function checkFollowerInSync(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  { catchUpTargets, lagging, lastCaughtUpUs }: LeaderState,
  follower: MachineId,
): boolean {
  const fetched = logEndOffset(env, broker, follower);
  const end = Math.max(fetched, broker.watermark);
  if (end < (catchUpTargets.get(follower) ?? 0)) return !lagging.has(follower);
  lagging.delete(follower);
  if (fetched >= 0) lastCaughtUpUs.delete(follower);
  if (end < broker.log.length) {
    catchUpTargets.set(follower, broker.log.length);
    const sinceUs = lastCaughtUpUs.get(follower) ?? env.monotonicUs();
    lastCaughtUpUs.set(follower, sinceUs);
    scheduleLagCheck(env, effects, follower, sinceUs);
  } else if (catchUpTargets.delete(follower)) effects.cancel(brokerTimers.replicaLag, follower);
  return true;
}

/** The leader looks for lagging followers at intervals of half the lag limit. */
function scheduleLagCheck(env: BrokerEnv, effects: KafkaEffects, follower: MachineId, caughtUpUs: number): void {
  const { maxLagUs } = env.config;
  const remainingUs = Math.max(1, caughtUpUs + maxLagUs - env.monotonicUs());
  effects.timer(brokerTimers.replicaLag, follower, remainingUs, remainingUs + Math.floor(maxLagUs / 2));
}

/** Counts a follower's lag from its last fetch, even if no record has been produced since. */
export function onFollowerDisconnected(
  env: BrokerEnv,
  { leaderState, replicas }: BrokerState,
  effects: KafkaEffects,
  call: OpId,
  reason: CloseReason,
): void {
  const follower = replicas.get(call)?.at;
  if (leaderState === undefined || follower === undefined) return;
  const { lastCaughtUpUs, catchUpTargets, lagging } = leaderState;
  const lastFetchUs = env.monotonicUs() - (reason === 'silent' ? fetchTimeoutUs(env.config) : 0);
  if (lastFetchUs >= (lastCaughtUpUs.get(follower) ?? Number.POSITIVE_INFINITY)) return;
  lastCaughtUpUs.set(follower, lastFetchUs);
  if (catchUpTargets.has(follower) && !lagging.has(follower)) scheduleLagCheck(env, effects, follower, lastFetchUs);
}

export function sendAlterPartition({ session, metadata, leaderState }: BrokerState, effects: KafkaEffects): void {
  if (session === NO_OP || metadata === undefined || leaderState?.proposedIsr === undefined) return;
  effects.sendOnCall(session, { kind: 'alter', version: metadata.version, isr: leaderState.proposedIsr });
}

/**
 * Handles a change to the ISR or min.insync.replicas. Below the minimum, the high watermark stops
 * and pending writes keep waiting (KIP-966).
 */
export function onIsrChange(env: BrokerEnv, broker: BrokerState, effects: KafkaEffects): void {
  const { leaderState, metadata } = broker;
  if (leaderState === undefined || metadata === undefined) return;
  const all = [...leaderState.stalled, ...broker.waiting];
  [leaderState.stalled, broker.waiting] = metadata.isr.length < env.config.minInSync ? [all, []] : [[], all];
  if (effects.because !== undefined && metadata.isr.length < env.config.minInSync)
    traceForEachOp(effects, broker.log.slice(broker.watermark), rules.watermarkHeld, {
      leader: env.self,
      need: env.config.minInSync,
    });
  logShipping.releaseWaiters(env, broker, effects);
  updateWatermarkAndIsr(env, broker, effects);
}

/** Fails a produce request that is waiting for followers. Its record stays in the log. */
export function failPendingProduce(broker: BrokerState, effects: KafkaEffects, call: OpId, error: string): void {
  const { leaderState } = broker;
  logShipping.stopWaiting(broker, call);
  if (leaderState !== undefined) leaderState.stalled = leaderState.stalled.filter(({ op }) => op !== call);
  effects.cancel(brokerTimers.requestTimeout, call);
  effects.reply(call, { kind: 'retryable-error', error, indeterminate: true });
}
