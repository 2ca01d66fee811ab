import { SharedMap } from '../../core/copy.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import {
  createLogShippingState,
  type ReplicationLogEntry,
  traceForEachOp,
} from '../../protocols/log-shipping/index.ts';
import { WRITE_BACK_US } from '../../sim/disk.ts';
import type { CloseReason, Process } from '../../sim/process.ts';
import {
  failPendingProduce,
  onClientRequest,
  onFollowerDisconnected,
  onIsrChange,
  sendAlterPartition,
  updateWatermarkAndIsr,
} from './leader.ts';
import { type ClusterMetadata, initialMetadata } from './metadata.ts';
import { advanceHighWatermark, logShipping } from './replication.ts';
import { rules } from './rules.ts';
import {
  type BrokerEnv,
  type BrokerState,
  brokerTimers,
  errors,
  heartbeatTimeoutUs,
  type KafkaConfig,
  type KafkaEffects,
  type KafkaMessage,
  type ProducedRecord,
} from './types.ts';

const CHECKPOINT = 'replication-offset-checkpoint';
const REGISTRATION_RETRY_US = 200_000;

/**
 * A broker stores one replica of the partition, and leads or follows according to the controllers'
 * latest metadata. It never steps down on its own.
 */
export const broker: Process<BrokerState, ReplicationLogEntry<ProducedRecord>, KafkaMessage, KafkaConfig> = {
  boot(env, effects, start) {
    const { disk } = env;
    const state: BrokerState = {
      ...createLogShippingState(disk.records, NO_MACHINE, 0),
      incarnation: start === undefined ? effects.randomInt(1, 1_000_000_000) : 0,
      metadata: undefined,
      controller: env.config.brokers,
      session: NO_OP,
      failedRegistrations: 0,
      wasRejected: false,
      watermark: checkpointedWatermark(disk),
      visible: new SharedMap(),
      dirty: false,
      checkpointDue: false,
      leaderState: undefined,
    };
    logShipping.applyAll(state);
    register(env, state, effects);
    // Log recovery ends with a flush.
    if (start === undefined) effects.flush();
    else applyMetadata(env, state, effects, initialMetadata(env.peers, start.leader));
    return state;
  },

  onCall(env, state, effects, call, message) {
    if (message.kind === 'owner?') replyWithLeader(env, state, effects, call);
    else if (message.kind === 'query') {
      onClientRequest(env, state, effects, call, message.id, message.query);
      scheduleWriteBack(env, state, effects);
    }
    // FENCED_LEADER_EPOCH: a follower that truncated its log to match a former leader could lose
    // acknowledged records (KIP-320).
    else if (message.kind === 'follow' && (state.leaderState === undefined || message.term !== state.term))
      effects.close(call);
    else if (message.kind === 'follow' || message.kind === 'progress') {
      logShipping.onCall(env, state, effects, call, message);
      if (message.kind === 'follow') effects.sendOnCall(call, { kind: 'watermark', at: state.watermark });
      updateWatermarkAndIsr(env, state, effects);
    }
  },

  onResponse(env, state, effects, call, response) {
    const message = response as KafkaMessage;
    if (message.kind === 'metadata') {
      if (state.failedRegistrations > 0 || state.metadata === undefined)
        effects.because?.(rules.controllerFound, { node: env.self });
      state.failedRegistrations = 0;
      state.wasRejected = false;
      applyMetadata(env, state, effects, message.metadata);
    } else if (message.kind === 'watermark' && call === state.stream) advanceHighWatermark(state, effects, message.at);
    else if (message.kind === 'entries') {
      logShipping.onResponse(env, state, effects, call, message);
      scheduleWriteBack(env, state, effects);
    }
  },

  onClose(env, state, effects, call, reason) {
    if (effects.because !== undefined) explainStaleMetadata(env, state, effects, call, reason);
    onFollowerDisconnected(env, state, effects, call, reason);
    if (logShipping.onClose(env, state, effects, call, reason) || call !== state.session) return;
    const controllers = env.machinesRunning('controller');
    state.failedRegistrations++;
    state.wasRejected ||= !isTimeout(reason);
    if (state.failedRegistrations === controllers.length)
      effects.because?.(rules.noController, { node: env.self, unreachable: controllers });
    state.session = NO_OP;
    state.controller = controllers[(controllers.indexOf(state.controller) + 1) % controllers.length] as MachineId;
    effects.timer(brokerTimers.registerAgain, 0, REGISTRATION_RETRY_US, REGISTRATION_RETRY_US);
  },

  onMessage(env, state, effects, _from, message) {
    if (message.kind === 'logged') logShipping.onLogged(env, state, effects, message.length);
    updateWatermarkAndIsr(env, state, effects);
  },

  onTimer(env, state, effects, kind, tag) {
    if (kind === brokerTimers.registerAgain) register(env, state, effects);
    else if (kind === brokerTimers.requestTimeout) failPendingProduce(state, effects, tag, errors.timedOut);
    else if (kind === brokerTimers.replicaLag) {
      state.leaderState?.lagging.add(tag);
      updateWatermarkAndIsr(env, state, effects);
    } else if (kind === brokerTimers.checkpoint) {
      state.checkpointDue = false;
      env.disk.save(CHECKPOINT, { at: state.watermark });
    } else if (kind === brokerTimers.writeBack) {
      state.dirty = false;
      effects.flush();
    } else logShipping.onTimer(env, state, effects, kind, tag);
  },

  onConfig: onIsrChange,

  pendingWork(env, state, reach) {
    // If the leader or this follower cannot reach the controllers, their epochs may differ
    // indefinitely.
    const reachesController = (replica: MachineId): boolean => reach(state.controller, replica);
    return logShipping.pendingWork(
      env,
      state,
      (leader) => reach(leader) && reachesController(leader) && reachesController(env.self),
    );
  },

  scheduledWork: (_env, { leaderState }) =>
    leaderState !== undefined && leaderState.catchUpTargets.size > leaderState.lagging.size
      ? "a follower's lag timeout"
      : undefined,
};

/** The high watermark with which a broker starts. */
export function checkpointedWatermark(disk: BrokerEnv['disk']): number {
  return Math.min(disk.length, disk.read<{ at: number }>(CHECKPOINT)?.at ?? 0);
}

function register(env: BrokerEnv, state: BrokerState, effects: KafkaEffects): void {
  const registration: KafkaMessage = { kind: 'register', at: env.self, incarnation: state.incarnation };
  state.session = effects.call('controller', state.controller, registration, {
    silenceUs: heartbeatTimeoutUs(env.config),
  });
  sendAlterPartition(state, effects);
}

/**
 * Records that a broker without a controller is stuck with its metadata. For a follower, this
 * matters once its leader fails. If all its calls time out, it may just be isolated, and then newer
 * metadata would not help its clients.
 */
function explainStaleMetadata(
  env: BrokerEnv,
  state: BrokerState,
  effects: KafkaEffects,
  call: OpId,
  reason: CloseReason,
): void {
  const controllers = env.machinesRunning('controller');
  if (state.failedRegistrations + Number(call === state.session) < controllers.length) return;
  if (call !== state.session && call !== state.stream) return;
  const facts = { node: env.self, unreachable: controllers };
  if (state.leaderState !== undefined) effects.because?.(rules.leaderWithoutController, facts);
  else if (call === state.stream && (state.wasRejected || !isTimeout(reason)))
    effects.because?.(rules.followerWithoutController, facts);
}

const isTimeout = (reason: CloseReason): boolean => reason === 'silent' || reason === 'unreachable';

/** A broker serves no clients until the controllers have accepted its registration. */
function replyWithLeader(env: BrokerEnv, { metadata }: BrokerState, effects: KafkaEffects, call: OpId): void {
  if (metadata === undefined) {
    effects.close(call);
    return;
  }
  const { leader, epoch, elr, lastLeader } = metadata;
  if (leader === NO_MACHINE) {
    const eligible = elr.length > 0 ? elr : [lastLeader];
    effects.because?.(rules.leaderless, { eligible, unreachable: eligible, leaderlessEpoch: epoch });
    effects.awaits?.(call, { need: 1, of: eligible, have: [], what: 'a replica that is eligible to lead' });
  }
  if (leader !== NO_MACHINE && metadata.live.length < env.peers.length)
    effects.because?.(rules.brokersFenced, {
      node: env.self,
      unreachable: env.peers.filter((peer) => !metadata.live.includes(peer)),
    });
  effects.reply(call, { kind: 'owner', at: leader, epoch });
}

function scheduleWriteBack({ disk }: BrokerEnv, state: BrokerState, effects: KafkaEffects): void {
  if (state.dirty || !disk.dirty) return;
  state.dirty = true;
  effects.timer(brokerTimers.writeBack, 0, WRITE_BACK_US, WRITE_BACK_US);
}

function applyMetadata(env: BrokerEnv, state: BrokerState, effects: KafkaEffects, metadata: ClusterMetadata): void {
  const { metadata: old, leaderState, replicas } = state;
  const admitted = metadata.incarnations[env.self] === state.incarnation && metadata.live.includes(env.self);
  if (old === undefined ? !admitted : metadata.version <= old.version) return;
  state.metadata = metadata;
  if (metadata.epoch !== state.term) beginEpoch(env, state, effects, metadata);
  else if (leaderState !== undefined) leaderState.proposedIsr = undefined;
  for (const [call, { at }] of replicas) {
    // Progress that a replica reported before it left the ISR or restarted must not get it
    // readmitted (KIP-903).
    const removedFromIsr = old?.isr.includes(at) === true && !metadata.isr.includes(at);
    if (!removedFromIsr && old?.incarnations[at] === metadata.incarnations[at]) continue;
    replicas.delete(call);
    effects.close(call);
  }
  const removed = old?.isr.filter((replica) => !metadata.isr.includes(replica)) ?? [];
  if (removed.length > 0)
    traceForEachOp(effects, state.waiting, rules.noLongerAwaited, { leader: env.self, unreachable: removed });
  const isLeader = state.leaderState !== undefined;
  if (isLeader !== (leaderState !== undefined))
    effects.because?.(isLeader ? rules.leadershipTaken : rules.leadershipLost, { node: env.self });
  else if (old === undefined) effects.because?.(rules.followerStarted, { node: env.self });
  onIsrChange(env, state, effects);
}

function beginEpoch(
  env: BrokerEnv,
  state: BrokerState,
  effects: KafkaEffects,
  { leader, epoch }: ClusterMetadata,
): void {
  const { leaderState, waiting, log } = state;
  for (const { op } of [...(leaderState?.stalled ?? []), ...waiting])
    failPendingProduce(state, effects, op, errors.notLeader);
  for (const follower of leaderState?.catchUpTargets.keys() ?? []) effects.cancel(brokerTimers.replicaLag, follower);
  state.leaderState = undefined;
  state.term = epoch;
  // Even a re-elected leader starts without followers, since another broker may have led in
  // between.
  logShipping.follow(env, state, effects, leader === env.self ? NO_MACHINE : leader);
  if (leader !== env.self) return;
  logShipping.becomePrimary(env, state, effects, epoch);
  effects.announce?.('failover', `${nodeReference(leader)} became the partition leader for epoch ${epoch}`);
  const highestRecordId = log.items.reduce((most, { change }) => Math.max(most, change.id), NO_OP);
  state.leaderState = {
    epochStartOffset: log.length,
    highestRecordId,
    proposedIsr: undefined,
    catchUpTargets: new Map(),
    lastCaughtUpUs: new Map(env.peers.map((peer) => [peer, env.monotonicUs()])),
    lagging: new Set(),
    stalled: [],
  };
}
