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
  type ProducedRecord,
  REQUEST_TIMEOUT_US,
} from './types.ts';

// The partition leader, modelled on Kafka's Partition.scala. It appends records, advances the high watermark to the end
// of the shortest log among the in-sync replicas (ISR), and proposes changes of the ISR to the controllers.
//
// A follower stays in the ISR by meeting targets. If the leader has 5 records and follower b has 3, b gets the target 5
// and a lag timer. If b reaches 5 in time, it gets a new target, or none if it has the whole log. If the timer fires
// first, b is `lagging`, and the leader proposes an ISR without it.
//
// `LeaderState` has the lag in three parts: `catchUpTargets`, `lagging`, and `lastCaughtUpUs`, the time from which the
// timer counts. A follower without an entry in the last is caught up now.
//
// While a proposal is pending, the leader waits for the replicas of both the current and the proposed ISR
// (`maximalIsr`).

/** The log end offset of a follower that is not connected. */
const NOT_FETCHING = -1;

/** `id` is the same for each attempt of a client's operation. */
export function onClientRequest(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  call: OpId,
  id: OpId,
  query: KafkaQuery,
): void {
  const { leaderState, metadata } = broker;
  if (leaderState === undefined || metadata === undefined) {
    effects.because?.(rules.notLeader, { node: env.self });
    effects.reply(call, { kind: 'retryable-error', error: errors.notLeader });
    return;
  }
  if (query.verb === 'read') {
    handleFetch(env, broker, effects, leaderState, metadata, query.key);
    return;
  }

  const record = { ...query, id };
  if (query.acks !== 'all') produceWithoutWaiting(env, broker, effects, metadata, call, record);
  else if (metadata.isr.length < env.config.minInSync) rejectForTooFewReplicas(env, effects, metadata, call);
  else produceAndWaitForIsr(env, broker, effects, leaderState, call, record);
}

/** Handles acks=0 and acks=1. Such a record is not deduplicated, and is accepted even below min.insync.replicas. */
function produceWithoutWaiting(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  { isr }: ClusterMetadata,
  call: OpId,
  record: ProducedRecord & { readonly acks: string },
): void {
  const { self: leader, config } = env;
  // The log entry is tagged with `call`, which is therefore also the version by which `probeCopy` finds the write.
  effects.wrote?.(call, call);
  const end = logShipping.appendInMemory(broker, record, call);
  const isHeld = isr.length < config.minInSync;
  effects.because?.(isHeld ? rules.watermarkHeld : rules.aboveHighWatermark, { leader, need: config.minInSync });
  effects.because?.(rules.acknowledgedByLeader, { leader, acks: record.acks });
  updateWatermarkAndIsr(env, broker, effects);
  logShipping.write(env, broker, effects);
  effects.reply(call, { kind: 'outcome', outcome: { status: 'ok', note: `offset ${end - 1}` } });
}

function rejectForTooFewReplicas(env: BrokerEnv, effects: KafkaEffects, { isr }: ClusterMetadata, call: OpId): void {
  const need = env.config.minInSync;
  effects.because?.(rules.notEnoughReplicas, { leader: env.self, isr, need });
  effects.awaits?.(call, { need, of: env.peers, have: isr, what: 'enough in-sync replicas' });
  effects.reply(call, { kind: 'retryable-error', error: errors.notEnoughReplicas });
}

/** Handles acks=all. A retry of a record that is already in the log waits for that copy instead of adding another. */
function produceAndWaitForIsr(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  leaderState: LeaderState,
  call: OpId,
  record: ProducedRecord,
): void {
  const storedOffset = findRecordOffset(broker, leaderState, record.id);
  if (storedOffset === undefined) effects.wrote?.(call, call);
  else effects.because?.(rules.duplicateIgnored, { leader: env.self, offset: storedOffset });
  leaderState.highestRecordId = Math.max(leaderState.highestRecordId, record.id);
  effects.timer(brokerTimers.requestTimeout, call, REQUEST_TIMEOUT_US, REQUEST_TIMEOUT_US);

  // Kafka's offsets start at 0, and the positions of log shipping at 1.
  const position = storedOffset === undefined ? logShipping.appendInMemory(broker, record, call) : storedOffset + 1;
  // This adds the current call to `broker.waiting`. `onReplicated` in replication.ts replies to it.
  logShipping.waitForReplicas(env, broker, effects, position, 'acks=all');
  updateWatermarkAndIsr(env, broker, effects);
  logShipping.write(env, broker, effects);
}

function findRecordOffset({ log }: BrokerState, { highestRecordId }: LeaderState, id: OpId): number | undefined {
  if (id > highestRecordId) return undefined;
  const offset = log.items.findLastIndex(({ change }) => change.id === id);
  return offset === -1 ? undefined : offset;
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

/** A replica's log end offset, which is the number of its records, or `NOT_FETCHING`. */
function logEndOffset(
  { self, config }: BrokerEnv,
  { replicas, log, flushed }: BrokerState,
  replica: MachineId,
): number {
  if (replica === self) return config.flushEachRecord ? flushed : log.length;
  let end = NOT_FETCHING;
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
  if (metadata.isr.length >= env.config.minInSync) {
    const shortestLog = Math.min(...maximalIsr(broker).map((replica) => logEndOffset(env, broker, replica)));
    advanceHighWatermark(broker, effects, shortestLog);
  }
  // An ISR change is not attributed to the operation that happened to trigger it.
  effects.withOp(NO_OP, updateIsr, env, broker, effects, leaderState, metadata);
}

function updateIsr(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  leaderState: LeaderState,
  metadata: ClusterMetadata,
): void {
  const isr: MachineId[] = [];
  for (const replica of env.peers) {
    if (replica === env.self) isr.push(replica);
    else if (metadata.isr.includes(replica)) {
      trackFollowerLag(env, broker, effects, leaderState, replica);
      if (!leaderState.lagging.has(replica)) isr.push(replica);
    } else {
      clearCatchUpTarget(effects, leaderState, replica);
      leaderState.lagging.delete(replica);
      const rejoinOffset = Math.max(broker.watermark, leaderState.epochStartOffset);
      if (metadata.live.includes(replica) && logEndOffset(env, broker, replica) >= rejoinOffset) isr.push(replica);
    }
  }

  // One proposal is pending at a time.
  if (leaderState.proposedIsr === undefined && !deepEqual(isr, metadata.isr)) {
    leaderState.proposedIsr = isr;
    sendAlterPartition(broker, effects);
  }
}

/**
 * Renews the target of an in-sync follower that has met it or has none. A follower is in sync if it has the leader's
 * whole log, or was last caught up within replica.lag.time.max.ms (ReplicaState.isCaughtUp).
 */
function trackFollowerLag(
  env: BrokerEnv,
  broker: BrokerState,
  effects: KafkaEffects,
  leaderState: LeaderState,
  follower: MachineId,
): void {
  const { catchUpTargets, lagging, lastCaughtUpUs } = leaderState;
  const fetched = logEndOffset(env, broker, follower);
  // An in-sync follower has the records below the high watermark, even while it is not fetching.
  const end = Math.max(fetched, broker.watermark);
  if (end < (catchUpTargets.get(follower) ?? 0)) return;

  lagging.delete(follower);
  // A connected follower counts as caught up now. For a disconnected one, the lag still counts from the earlier time.
  if (fetched !== NOT_FETCHING) lastCaughtUpUs.delete(follower);
  if (end >= broker.log.length) {
    clearCatchUpTarget(effects, leaderState, follower);
    return;
  }

  catchUpTargets.set(follower, broker.log.length);
  const sinceUs = lastCaughtUpUs.get(follower) ?? env.monotonicUs();
  lastCaughtUpUs.set(follower, sinceUs);
  scheduleLagCheck(env, effects, follower, sinceUs);
}

function clearCatchUpTarget(effects: KafkaEffects, { catchUpTargets }: LeaderState, follower: MachineId): void {
  if (catchUpTargets.delete(follower)) effects.cancel(brokerTimers.replicaLag, follower);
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
  // A connection that timed out has been silent for the whole timeout.
  const lastFetchUs = env.monotonicUs() - (reason === 'silent' ? fetchTimeoutUs(env.config) : 0);
  const knownUs = lastCaughtUpUs.get(follower);
  if (knownUs !== undefined && knownUs <= lastFetchUs) return;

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

  const hasTooFewInSync = metadata.isr.length < env.config.minInSync;
  // Log shipping acknowledges a write in `waiting` once the ISR has it. Below the minimum that must not happen, so the
  // writes are moved to `stalled`, and back when the ISR has grown.
  const pending = [...leaderState.stalled, ...broker.waiting];
  leaderState.stalled = hasTooFewInSync ? pending : [];
  broker.waiting = hasTooFewInSync ? [] : pending;
  if (effects.because !== undefined && hasTooFewInSync)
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
