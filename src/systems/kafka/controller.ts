import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { bootstrapRaft } from '../../protocols/raft/bootstrap.ts';
import { persistAndSend, restoreRaftState } from '../../protocols/raft/durability.ts';
import { setVoters } from '../../protocols/raft/follower-progress.ts';
import { entryAt, lastIndex } from '../../protocols/raft/log.ts';
import { propose, stepRaft, tickRaft } from '../../protocols/raft/message-dispatch.ts';
import { pendingRaftWork } from '../../protocols/raft/quiescence.ts';
import type { RaftMessage, RaftRecord, RaftState } from '../../protocols/raft/types.ts';
import type { Env, Process } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import { type ClusterMetadata, electLeader, fenceBroker, initialMetadata, unfenceBroker, withIsr } from './metadata.ts';
import { rules } from './rules.ts';
import { heartbeatTimeoutUs, type KafkaConfig, type KafkaEffects, type KafkaMessage } from './types.ts';

// The *ISR* is the set of in-sync replicas, and the eligible leader replicas (`elr`) are former members that still have
// every committed record. An *incarnation* is one run of a broker. metadata.ts has these fields and their transitions.

export const controllerTimers = timerKinds({ tick: 'background', brokerSession: 'once' });

interface Registration {
  readonly at: MachineId;
  readonly incarnation: number;
}

export interface ControllerState {
  readonly raft: RaftState;
  /** When each other controller was last heard from, for `pendingRaftWork`. */
  readonly lastContactUs: number[];
  /** True while this is the active controller. */
  active: boolean;
  /** The registered brokers, by connection. This and `disconnected` are empty on a standby. */
  readonly brokers: Map<OpId, Registration>;
  /** Disconnected brokers whose session timeout is running. */
  readonly disconnected: Set<MachineId>;
}

type ControllerEnv = Env<RaftRecord, KafkaConfig>;

/**
 * QuorumController: three nodes use Raft to agree on the partition's leader and ISR. Produced
 * records do not pass through them.
 *
 * The Raft leader is the active controller. Each broker keeps a call to it open, which stands for its heartbeats and
 * carries each committed version of the metadata. If the call ends and the broker does not register again within the
 * session timeout, the controller fences it: it drops the broker from the ISR, and elects another leader if necessary.
 */
export const controller: Process<ControllerState, RaftRecord, KafkaMessage, KafkaConfig> = {
  boot(env, effects, start) {
    const { peers, config } = env;
    // A new cluster's log starts with the metadata, in term 1. `start.leader` is the broker that leads the partition;
    // the Raft leader is the first controller, whose id follows those of the brokers.
    const raft =
      start === undefined
        ? restoreRaftState(env)
        : bootstrapRaft(
            env,
            effects,
            { ...start, leader: config.brokers },
            [initialMetadata(env.machinesRunning('broker'), start.leader)],
            1,
          );
    setVoters(raft, peers);
    raft.timeoutTicks = effects.randomInt(config.electionTicks, 2 * config.electionTicks - 1);
    const lastContactUs = raft.votes.map(() => env.activeUs());
    const state: ControllerState = { raft, lastContactUs, active: false, brokers: new Map(), disconnected: new Set() };
    effects.timer(controllerTimers.tick, 0, 1, config.tickUs);
    processReady(env, state, effects);
    return state;
  },

  onCall(env, state, effects, call, message) {
    effects.serving(NO_OP);
    const current = latestMetadata(state);
    if (!state.active) effects.close(call);
    else if (message.kind === 'register') {
      state.brokers.set(call, message);
      effects.sendOnCall(call, { kind: 'metadata', metadata: metadataAt(state.raft, state.raft.commit) });
      acceptRegistration(env, state, effects, message);
    } else if (message.kind === 'alter' && message.version === current.version)
      proposeMetadata(env, state, effects, withIsr(current, message.isr, env.config));
    processReady(env, state, effects);
  },

  onClose(env, state, effects, call, reason) {
    const broker = state.brokers.get(call);
    state.brokers.delete(call);
    // Start the broker's session timeout. If its connection timed out, count from when it went
    // silent, which was its last heartbeat.
    if (broker !== undefined)
      startSessionTimeout(env, state, effects, broker.at, reason === 'silent' ? heartbeatTimeoutUs(env.config) : 0);
  },

  onMessage(env, state, effects, from, message) {
    state.lastContactUs[from] = env.activeUs();
    stepRaft(env, state.raft, effects, from, message as RaftMessage);
    processReady(env, state, effects);
  },

  onTimer(env, state, effects, kind, broker) {
    if (kind === controllerTimers.tick) {
      effects.timer(kind, 0, env.config.tickUs, env.config.tickUs);
      tickRaft(env, state.raft, effects);
    } else onSessionExpired(env, state, effects, broker);
    processReady(env, state, effects);
  },

  onConfig(env, state, effects) {
    if (state.active) {
      // With a lower min.insync.replicas the high watermark advances again, so eligible leader replicas may fall behind
      // it. Even unchanged metadata is proposed, because the new settings may allow an election.
      const current = latestMetadata(state);
      const isWatermarkFree = current.isr.length >= env.config.minInSync;
      proposeMetadata(env, state, effects, isWatermarkFree ? { ...current, elr: [] } : current);
    }
    processReady(env, state, effects);
  },

  pendingWork(env, state, reach) {
    const connected = [...state.brokers.values()].map(({ at }) => at);
    const connectionsOutdated =
      state.active && env.machinesRunning('broker').some((broker) => reach(broker) !== connected.includes(broker));
    return connectionsOutdated || state.disconnected.size > 0
      ? 'a broker session timeout'
      : pendingRaftWork(env, state, reach);
  },
};

/**
 * The metadata as of `index`, skipping the empty entry that starts each term. The log's first entry
 * is never empty.
 */
export function metadataAt(raft: RaftState, index: number): ClusterMetadata {
  return (entryAt(raft.log, index)?.command as ClusterMetadata | null) ?? metadataAt(raft, index - 1);
}

/**
 * The active controller builds on its uncommitted proposals; brokers receive only committed
 * metadata.
 */
const latestMetadata = ({ raft }: ControllerState): ClusterMetadata => metadataAt(raft, lastIndex(raft.log));

/** Proposes `next` as the next version, after electing a leader if it needs one. */
function proposeMetadata(
  env: ControllerEnv,
  { raft }: ControllerState,
  effects: KafkaEffects,
  next: ClusterMetadata,
): void {
  propose(env, raft, effects, {
    op: NO_OP,
    from: NO_MACHINE,
    command: { ...electLeader(next, env.config), version: next.version + 1 },
  });
}

/** A restarted broker gets DUPLICATE_BROKER_REGISTRATION until its previous session expires. */
function acceptRegistration(
  env: ControllerEnv,
  state: ControllerState,
  effects: KafkaEffects,
  { at, incarnation }: Registration,
): void {
  const current = latestMetadata(state);
  const live = current.live.includes(at);
  if (live && current.incarnations[at] !== incarnation) return;
  state.disconnected.delete(at);
  effects.cancel(controllerTimers.brokerSession, at);
  if (!live) proposeMetadata(env, state, effects, unfenceBroker(current, at, incarnation));
}

/**
 * A closed connection does not prove a crash, so a broker is fenced only after a full session
 * timeout.
 */
function startSessionTimeout(
  env: ControllerEnv,
  state: ControllerState,
  effects: KafkaEffects,
  broker: MachineId,
  elapsedUs: number,
): void {
  const { live, isr, incarnations } = latestMetadata(state);
  const connected = [...state.brokers.values()].some(
    ({ at, incarnation }) => at === broker && incarnation === incarnations[at],
  );
  const isTimerRunning = state.disconnected.has(broker);
  // In a cold start, the brokers are in the ISR before they are live.
  const canBeFenced = live.includes(broker) || isr.includes(broker);
  if (connected || isTimerRunning || !canBeFenced) return;

  const remainingUs = env.config.sessionUs - elapsedUs;
  state.disconnected.add(broker);
  effects.serving(NO_OP);
  effects.timer(controllerTimers.brokerSession, broker, remainingUs, remainingUs);
}

function onSessionExpired(env: ControllerEnv, state: ControllerState, effects: KafkaEffects, broker: MachineId): void {
  // Deactivating the controller clears `disconnected`, but cancels no timers.
  if (!state.disconnected.delete(broker)) return;
  proposeMetadata(env, state, effects, fenceBroker(latestMetadata(state), broker, env.config));

  // A restarted broker may have been waiting for its old session to expire.
  for (const registration of state.brokers.values())
    if (registration.at === broker) acceptRegistration(env, state, effects, registration);
}

/**
 * Runs after every Raft step: activates or deactivates this controller, publishes committed
 * metadata to the brokers, then persists the Raft state.
 */
function processReady(env: ControllerEnv, state: ControllerState, effects: KafkaEffects): void {
  const { raft } = state;
  const isRaftLeader = raft.role === 'leader';
  if (isRaftLeader && !state.active) activate(env, state, effects);
  else if (!isRaftLeader && state.active) deactivate(state, effects);

  if (state.active) publishCommitted(env, state, effects);
  raft.applied = raft.commit;
  persistAndSend(env, raft, effects);
}

function activate(env: ControllerEnv, state: ControllerState, effects: KafkaEffects): void {
  state.active = true;
  effects.because?.(rules.controllerActivated, { node: env.self });
  // A standby has no registrations, so each broker gets a full session in which to find this controller.
  for (const broker of env.machinesRunning('broker')) startSessionTimeout(env, state, effects, broker, 0);

  const current = latestMetadata(state);
  const isElectionDue = electLeader(current, env.config) !== current;
  if (isElectionDue) proposeMetadata(env, state, effects, current);
}

function deactivate(state: ControllerState, effects: KafkaEffects): void {
  state.active = false;
  for (const call of state.brokers.keys()) effects.close(call);
  state.brokers.clear();
  state.disconnected.clear();
}

function publishCommitted(env: ControllerEnv, { raft, brokers }: ControllerState, effects: KafkaEffects): void {
  for (; raft.applied < raft.commit; raft.applied++) {
    const metadata = metadataAt(raft, raft.applied + 1);
    explainMetadataChange(env, effects, metadataAt(raft, raft.applied), metadata);
    for (const call of brokers.keys()) effects.sendOnCall(call, { kind: 'metadata', metadata });
  }
}

function explainMetadataChange(
  { config }: ControllerEnv,
  effects: KafkaEffects,
  old: ClusterMetadata,
  { live, isr, incarnations, leader, epoch, unclean }: ClusterMetadata,
): void {
  for (const broker of old.elr.filter((each) => incarnations[each] !== old.incarnations[each]))
    effects.because?.(rules.eligibilityLost, { broker, leaderlessEpoch: epoch });

  for (const broker of old.live) {
    const [wasInSync, isInSync] = [old.isr.includes(broker), isr.includes(broker)];
    if (!live.includes(broker))
      effects.because?.(rules.fenced, { broker, unreachable: broker, limit: config.sessionUs });
    else if (wasInSync && !isInSync) effects.because?.(rules.lagged, { broker, limit: config.maxLagUs });
    else if (!wasInSync && isInSync && broker !== leader) effects.because?.(rules.caughtUp, { broker });
  }

  if (leader === NO_MACHINE && live.length > 0) effects.because?.(rules.noEligibleLeader, { live });
  if (epoch !== old.epoch && leader !== NO_MACHINE)
    effects.because?.(unclean ? rules.unclean : rules.leaderElected, {
      leader,
      epoch,
      qualification: describeQualification(old, leader),
      unreachable: old.leader === NO_MACHINE ? old.lastLeader : old.leader,
    });
}

/** Why a broker could be elected leader. */
function describeQualification({ isr, elr }: ClusterMetadata, broker: MachineId): string {
  if (isr.includes(broker)) return 'an in-sync replica';
  if (elr.includes(broker)) return 'an eligible leader replica';
  return 'which had led last';
}
