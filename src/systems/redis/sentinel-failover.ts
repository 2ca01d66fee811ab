import { type MachineId, NO_MACHINE, NO_OP } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { nodeReference } from '../../core/references.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { rules } from './rules.ts';
import {
  type MonitoredServer,
  publishHello,
  type SentinelEffects,
  type SentinelEnv,
  type SentinelMessage,
  type SentinelState,
  saveSentinelConfig,
  sentinelTimers,
  switchMaster,
} from './sentinel-state.ts';

/**
 * Sentinel failover: agreeing that a master is down and electing a Sentinel to replace it
 * (sentinel.c, from `sentinelStartFailoverIfNeeded` on).
 */

/**
 * How often a Sentinel asks the others whether the master is down (SENTINEL_ASK_PERIOD). A reply
 * stays valid for five periods.
 */
const ASK_PERIOD_US = 1_000_000;
const REPORT_VALIDITY_US = 5 * ASK_PERIOD_US;
const ELECTION_TIMEOUT_US = 10_000_000;

/**
 * Runs every second while the master is down. Asks the other Sentinels whether they agree and, once
 * a failover has started, for their votes.
 */
export function advanceFailover(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  electionTimedOut: boolean,
): void {
  if (electionTimedOut && state.stage === 'votes') {
    effects.because?.(rules.notElected, { node: env.self, votes: state.votes });
    state.stage = 'none';
  }
  if (state.stage === 'promotion') {
    // Keep the timer running in case the promotion fails.
    effects.timer(sentinelTimers.tick, 0, ASK_PERIOD_US, ASK_PERIOD_US);
    advancePromotion(env, state, effects);
    return;
  }
  if (state.servers.get(state.master)?.down !== true) return;
  const agreeing = agreeingSentinels(env, state).length;
  if (agreeing >= env.config.quorum && mayStartFailover(env, state)) {
    effects.because?.(rules.odown, { node: env.self, server: state.master, have: agreeing, need: env.config.quorum });
    startFailover(env, state, effects, false);
  }
  askPeersIfMasterDown(env, state, effects);
  effects.timer(sentinelTimers.tick, 0, ASK_PERIOD_US, ASK_PERIOD_US);
}

const mayStartFailover = (env: SentinelEnv, { stage, failoverStartUs, tiltUntilUs }: SentinelState): boolean =>
  stage === 'none' &&
  env.monotonicUs() - failoverStartUs > 2 * env.config.failoverTimeoutUs &&
  env.monotonicUs() >= tiltUntilUs;

/** This Sentinel and those that recently reported the master down. */
function agreeingSentinels(env: SentinelEnv, { downReports }: SentinelState): readonly MachineId[] {
  const oldestUs = env.activeUs() - REPORT_VALIDITY_US;
  return env.peers.filter(
    (peer) => peer === env.self || (downReports.get(peer) ?? Number.NEGATIVE_INFINITY) >= oldestUs,
  );
}

/** Records why a Sentinel that considers the master down starts no failover. */
export function explainBlockedFailover(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  const { master, servers } = state;
  if (effects.because === undefined || servers.get(master)?.down !== true) return;
  const delay = findDelayRule(env, state);
  if (delay !== undefined)
    effects.because(delay, { node: env.self, limit: 2 * env.config.failoverTimeoutUs, unreachable: master });
  else if (mayStartFailover(env, state) && agreeingSentinels(env, state).length < env.config.quorum)
    effects.because(rules.quorumMissing, { node: env.self, master, need: env.config.quorum });
}

/** The rule for the timer that keeps this Sentinel from starting a failover, if one does. */
function findDelayRule(env: SentinelEnv, state: SentinelState): ExplanationRule | undefined {
  if (state.stage !== 'none' || mayStartFailover(env, state)) return undefined;
  if (env.monotonicUs() < state.tiltUntilUs) return rules.inTilt;
  const agreeing = agreeingSentinels(env, state).length;
  const couldSucceed =
    agreeing >= env.config.quorum && 2 * agreeing > env.size && selectBestReplica(state) !== NO_MACHINE;
  // Until the election times out, the Sentinel that this one voted for may still be at work.
  return couldSucceed && env.monotonicUs() - state.failoverStartUs > ELECTION_TIMEOUT_US
    ? rules.retryDelayed
    : undefined;
}

/** Records why this Sentinel still directs clients to a master that it cannot reach. */
export function explainMissingFailover(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  const { master, servers, votes } = state;
  const instance = servers.get(master);
  if (effects.because === undefined || instance?.disconnected !== true) return;
  const { self: node, peers, config } = env;
  const agreeing = agreeingSentinels(env, state);
  const unreachable = peers.filter((peer) => !agreeing.includes(peer) || servers.get(peer)?.disconnected === true);
  const delay = findDelayRule(env, state);
  if (!instance.down) effects.because(rules.notYetDown, { node, limit: config.downAfterUs, unreachable: master });
  else if (delay !== undefined)
    effects.because(delay, { node, limit: 2 * config.failoverTimeoutUs, unreachable: master });
  else if (agreeing.length < config.quorum)
    effects.because(rules.belowQuorum, { node, master, have: agreeing.length, need: config.quorum, unreachable });
  else if (2 * (votes.length || agreeing.length) <= peers.length)
    effects.because(rules.tooFewVotes, { node, need: majoritySize(peers.length), total: peers.length, unreachable });
  else if (selectBestReplica(state) === NO_MACHINE) effects.because(rules.noCandidate, { node, unreachable });
}

/**
 * Allows the next attempt after twice failover-timeout. The timer stops the simulator from skipping
 * that moment as idle time.
 */
function delayNextFailover(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  state.failoverStartUs = env.monotonicUs();
  effects.timer(
    sentinelTimers.failoverRetry,
    0,
    2 * env.config.failoverTimeoutUs + 1,
    2 * env.config.failoverTimeoutUs + ASK_PERIOD_US,
  );
}

function askPeersIfMasterDown(
  env: SentinelEnv,
  { master, epoch, stage }: SentinelState,
  effects: SentinelEffects,
): void {
  for (const peer of env.peers)
    if (peer !== env.self) effects.heartbeat(peer, { kind: 'down?', master, epoch, wantsVote: stage === 'votes' });
}

/** Starts a failover, or returns an error message. A forced failover needs no votes. */
export function startFailover(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  forced: boolean,
): string | undefined {
  if (state.stage !== 'none') return 'INPROG Failover already in progress';
  if (forced && selectBestReplica(state) === NO_MACHINE) return 'NOGOODSLAVE No suitable replica to promote';
  state.epoch++;
  state.vote = { epoch: state.epoch, leader: env.self };
  state.votes = [env.self];
  delayNextFailover(env, state, effects);
  state.stage = 'votes';
  saveSentinelConfig(env, state, effects);
  if (forced) startPromotion(state, effects);
  else {
    const limitUs = Math.min(ELECTION_TIMEOUT_US, env.config.failoverTimeoutUs);
    effects.timer(sentinelTimers.electionTimeout, 0, limitUs, limitUs);
    countVotes(env, state, effects);
  }
  return undefined;
}

/**
 * Tells another Sentinel whether the master is down. Grants one vote per epoch, to the first that
 * requests it.
 */
export function onIsMasterDownRequest(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  from: MachineId,
  { master, epoch, wantsVote }: Extract<SentinelMessage, { kind: 'down?' }>,
): void {
  if (wantsVote && epoch >= state.epoch && epoch > state.vote.epoch) {
    state.epoch = epoch;
    state.vote = { epoch, leader: from };
    // After voting for another Sentinel, give it time to complete the failover.
    delayNextFailover(env, state, effects);
    effects.because?.(rules.voted, { node: env.self, leader: from, epoch });
    saveSentinelConfig(env, state, effects);
  }
  const inTilt = env.monotonicUs() < state.tiltUntilUs;
  const down = !inTilt && master === state.master && state.servers.get(master)?.down === true;
  effects.heartbeat(from, { kind: 'down', down, leader: state.vote.leader, epoch: state.vote.epoch });
}

export function onIsMasterDownReply(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  from: MachineId,
  { down, leader, epoch }: Extract<SentinelMessage, { kind: 'down' }>,
): void {
  const before = state.downReports.size;
  if (down) state.downReports.set(from, env.activeUs());
  else state.downReports.delete(from);
  if (state.stage === 'votes') {
    if (leader === env.self && epoch === state.epoch && !state.votes.includes(from))
      state.votes = [...state.votes, from];
    countVotes(env, state, effects);
  } else if (state.downReports.size > before) advanceFailover(env, state, effects, false);
}

/**
 * A leader needs a majority of all known Sentinels, including dead ones, and at least the quorum.
 */
function countVotes(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  if (state.votes.length < Math.max(env.config.quorum, majoritySize(env.peers.length))) return;
  effects.because?.(rules.elected, { node: env.self, epoch: state.epoch, votes: state.votes });
  startPromotion(state, effects);
}

/**
 * Picks the live replica with the highest offset. The smaller run id breaks ties. A former master is
 * listed as a replica too, but reports no replica offset, so it comes last (sentinelSelectSlave).
 */
function selectBestReplica({ servers, master }: SentinelState): MachineId {
  const alive = [...servers].filter(
    ([server, { down, disconnected, info }]) => server !== master && !down && !disconnected && info !== undefined,
  );
  const offsetOf = ({ info }: MonitoredServer): number => (info?.master === false ? info.offset : -1);
  alive.sort(([, a], [, b]) => offsetOf(b) - offsetOf(a) || (a.info?.runId ?? 0) - (b.info?.runId ?? 0));
  return alive[0]?.[0] ?? NO_MACHINE;
}

function startPromotion(state: SentinelState, effects: SentinelEffects): void {
  effects.cancel(sentinelTimers.electionTimeout, 0);
  state.stage = 'promotion';
  state.chosen = NO_MACHINE;
  // Refresh the replicas' offsets with INFO before choosing one.
  for (const { call } of state.servers.values()) if (call !== NO_OP) effects.sendOnCall(call, { kind: 'info?' });
  effects.timer(sentinelTimers.tick, 0, 100_000, 200_000);
}

/**
 * Promotes the best replica. Once it reports the master role, reconfigures the other replicas and
 * notifies the Sentinels.
 */
function advancePromotion(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  const { servers, chosen } = state;
  if (chosen === NO_MACHINE) {
    const next = selectBestReplica(state);
    if (next === NO_MACHINE) {
      effects.because?.(rules.noCandidate, { node: env.self });
      state.stage = 'none';
      return;
    }
    state.chosen = next;
    const isFormerMaster = servers.get(next)?.info?.master === true;
    // Its role will not change, so the server has nothing to announce.
    if (isFormerMaster) effects.announce?.('failover', `${nodeReference(next)} was promoted to master`);
    effects.because?.(isFormerMaster ? rules.selectedFormerMaster : rules.selected, {
      node: env.self,
      server: next,
      unreachable: state.servers.get(state.master)?.down === true ? [state.master] : [],
    });
    const call = servers.get(next)?.call ?? NO_OP;
    if (call !== NO_OP) effects.sendOnCall(call, { kind: 'replicaof', source: next, wasDown: false });
    effects.timer(sentinelTimers.tick, 0, 500_000, 1_000_000);
    return;
  }
  if (servers.get(chosen)?.info?.master !== true) {
    // The replica was not promoted. Another failover may start after the retry delay.
    state.stage = 'none';
    return;
  }
  const others = [...servers].filter(
    ([server, { call, down }]) => server !== chosen && server !== state.master && !down && call !== NO_OP,
  );
  for (const [, { call }] of others) effects.sendOnCall(call, { kind: 'replicaof', source: chosen, wasDown: false });
  switchMaster(env, state, effects, chosen, state.epoch);
  publishHello(env, state, effects);
}
