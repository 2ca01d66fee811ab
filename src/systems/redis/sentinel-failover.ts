import { groupBy } from '../../core/arrays.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { nodeReference } from '../../core/references.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { rules } from './rules.ts';
import {
  checkServerRole,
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

// Sentinel failover (sentinel.c, from `sentinelStartFailoverIfNeeded` on). A Sentinel that considers the master down
// (+sdown) goes through the values of `stage`:
//
// - `none`: it asks the other Sentinels every second whether they agree. Once `quorum` do, counting itself (+odown), it
//   starts an epoch.
// - `votes`: the same question also asks for their votes. It returns to `none` if the election times out.
// - `promotion`: having won, it sends REPLICAOF NO ONE to the best replica at one tick, and checks the result at
//   each later one. It returns to `none` after failover-timeout.
//
// SENTINEL FAILOVER goes straight to `promotion`. The `explain…` functions record reasons for `why`, and change no
// state.
//
// `state.servers` (sentinel-state.ts) has this Sentinel's view of each server: its connection (`call`) and its last
// INFO. A server is `disconnected` as soon as the connection is lost, and `down` once it has been silent for
// down-after-milliseconds. Each node runs one server and one Sentinel, so they share its id.

/**
 * How often a Sentinel asks the others whether the master is down (SENTINEL_ASK_PERIOD). A reply
 * stays valid for five periods.
 */
const ASK_PERIOD_US = 1_000_000;
const REPORT_VALIDITY_US = 5 * ASK_PERIOD_US;
/** A random delay of up to this keeps Sentinels from splitting the vote again (SENTINEL_MAX_DESYNC). */
const MAX_DESYNC_US = 1_000_000;
const ELECTION_TIMEOUT_US = 10_000_000;
/** A replica is not promoted after 5 s without a reply. `noteSilentServers` notices that about a second late. */
const MAX_SILENCE_US = 4_000_000;
/** The time that the servers get to answer INFO before one is chosen, and until the first check on the chosen one. */
const INFO_WAIT_US = [100_000, 200_000] as const;
const PROMOTION_WAIT_US = [500_000, 1_000_000] as const;

/**
 * Takes the next step of the current stage. Runs when the master is marked down, when another Sentinel first agrees,
 * and on the failover's timers. It renews `tick` while the master is down or a promotion is under way.
 */
export function advanceFailover(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  if (state.stage === 'promotion') {
    // Keep the timer running in case the promotion fails.
    effects.timer(sentinelTimers.tick, 0, ASK_PERIOD_US, ASK_PERIOD_US);
    if (state.chosen === NO_MACHINE) promoteBestReplica(env, state, effects);
    else finishPromotion(env, state, effects);
    return;
  }
  if (!isMasterDown(state)) return;

  const agreeing = agreeingSentinels(env, state).length;
  if (agreeing >= env.config.quorum && mayStartFailover(env, state)) {
    effects.because?.(rules.odown, { node: env.self, server: state.master, have: agreeing, need: env.config.quorum });
    startElection(env, state, effects);
  }
  askPeersIfMasterDown(env, state, effects);
  effects.timer(sentinelTimers.tick, 0, ASK_PERIOD_US, ASK_PERIOD_US);
}

export function abandonElection(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  if (state.stage !== 'votes') return;
  effects.because?.(rules.notElected, { node: env.self, votes: state.votes });
  const need = Math.max(env.config.quorum, majoritySize(env.size));
  if (isVoteSplit(state, need)) effects.because?.(rules.voteSplit, { need, limit: retryDelayUs(env) });
  state.stage = 'none';
}

/** True if enough Sentinels voted in this one's latest attempt to elect a leader, but not for the same one. */
export function isVoteSplit({ votes, rivalVotes }: SentinelState, need: number): boolean {
  const rivals = groupBy([...rivalVotes.values()], (leader) => leader);
  return votes.length + rivalVotes.size >= need && [votes, ...rivals.values()].every(({ length }) => length < need);
}

/** True if this Sentinel has marked the master as subjectively down. */
export const isMasterDown = ({ servers, master }: SentinelState): boolean => servers.get(master)?.down === true;

/** How long a Sentinel waits after starting or voting for a failover before it starts another. */
const retryDelayUs = ({ config }: SentinelEnv): number => 2 * config.failoverTimeoutUs;

export const hasRetryDelayPassed = (env: SentinelEnv, { failoverStartUs }: SentinelState): boolean =>
  env.monotonicUs() - failoverStartUs > retryDelayUs(env);

/** A Sentinel that has been paused distrusts its own timing for 30 s (TILT mode; see sentinel.ts). */
const isInTilt = (env: SentinelEnv, { tiltUntilUs }: SentinelState): boolean => env.monotonicUs() < tiltUntilUs;

const mayStartFailover = (env: SentinelEnv, state: SentinelState): boolean =>
  state.stage === 'none' && hasRetryDelayPassed(env, state) && !isInTilt(env, state);

/** This Sentinel and those that recently reported the master down. */
function agreeingSentinels(env: SentinelEnv, { downReports }: SentinelState): readonly MachineId[] {
  const oldestUs = env.activeUs() - REPORT_VALIDITY_US;
  return env.peers.filter(
    (peer) => peer === env.self || (downReports.get(peer) ?? Number.NEGATIVE_INFINITY) >= oldestUs,
  );
}

/** Records why a Sentinel that considers the master down starts no failover. Called on the failover's timers. */
export function explainBlockedFailover(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  const { master } = state;
  if (effects.because === undefined || !isMasterDown(state)) return;
  const delay = findDelayRule(env, state);
  if (delay !== undefined) effects.because(delay, { node: env.self, limit: retryDelayUs(env), unreachable: master });
  else if (mayStartFailover(env, state) && agreeingSentinels(env, state).length < env.config.quorum)
    effects.because(rules.quorumMissing, { node: env.self, master, need: env.config.quorum });
}

/** The rule for the timer that keeps this Sentinel from starting a failover, if one does. */
function findDelayRule(env: SentinelEnv, state: SentinelState): ExplanationRule | undefined {
  if (state.stage !== 'none' || mayStartFailover(env, state)) return undefined;
  if (isInTilt(env, state)) return rules.inTilt;

  // The retry delay is to blame only if nothing else would stop a failover.
  const agreeing = agreeingSentinels(env, state).length;
  const couldSucceed =
    agreeing >= env.config.quorum && 2 * agreeing > env.size && selectBestReplica(env, state) !== NO_MACHINE;
  // Until the election times out, the Sentinel that this one voted for may still be at work.
  return couldSucceed && env.monotonicUs() - state.failoverStartUs > ELECTION_TIMEOUT_US
    ? rules.retryDelayed
    : undefined;
}

/**
 * Records why this Sentinel still directs clients to a master that it cannot reach. Called when a client asks for the
 * master. It names the first unmet condition, in the order in which a failover needs them.
 */
export function explainMissingFailover(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  const { master, servers, votes } = state;
  const instance = servers.get(master);
  if (effects.because === undefined || instance?.disconnected !== true) return;
  const { self: node, peers, config } = env;
  const agreeing = agreeingSentinels(env, state);
  // The nodes whose faults `why` gives as the cause.
  const unreachable = peers.filter((peer) => !agreeing.includes(peer) || servers.get(peer)?.disconnected === true);
  const delay = findDelayRule(env, state);
  // Before any election, the Sentinels that agree are the votes that this one can expect.
  const supporters = votes.length > 0 ? votes : agreeing;

  if (!instance.down) effects.because(rules.notYetDown, { node, limit: config.downAfterUs, unreachable: master });
  else if (delay !== undefined) effects.because(delay, { node, limit: retryDelayUs(env), unreachable: master });
  else if (agreeing.length < config.quorum)
    effects.because(rules.belowQuorum, { node, master, have: agreeing.length, need: config.quorum, unreachable });
  else if (supporters.length < majoritySize(peers.length))
    effects.because(rules.tooFewVotes, { node, need: majoritySize(peers.length), total: peers.length, unreachable });
  else if (selectBestReplica(env, state) === NO_MACHINE) effects.because(rules.noCandidate, { node, unreachable });
}

/**
 * Allows the next attempt after twice failover-timeout and a random delay. The timer stops the simulator from skipping
 * that moment as idle time.
 */
function delayNextFailover(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  const desyncUs = effects.randomInt(0, MAX_DESYNC_US);
  state.failoverStartUs = env.monotonicUs() + desyncUs;
  const delayUs = desyncUs + retryDelayUs(env) + 1;
  effects.timer(sentinelTimers.failoverRetry, 0, delayUs, delayUs);
}

function askPeersIfMasterDown(
  env: SentinelEnv,
  { master, epoch, stage }: SentinelState,
  effects: SentinelEffects,
): void {
  for (const peer of env.peers)
    if (peer !== env.self) effects.heartbeat(peer, { kind: 'down?', master, epoch, wantsVote: stage === 'votes' });
}

/** Starts a new epoch, in which this Sentinel votes for itself. */
function beginFailoverEpoch(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  state.epoch++;
  state.vote = { epoch: state.epoch, leader: env.self };
  state.votes = [env.self];
  state.rivalVotes = new Map();
  delayNextFailover(env, state, effects);
  state.stage = 'votes';
  saveSentinelConfig(env, state, effects);
}

function startElection(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  beginFailoverEpoch(env, state, effects);
  const limitUs = Math.min(ELECTION_TIMEOUT_US, env.config.failoverTimeoutUs);
  effects.timer(sentinelTimers.electionTimeout, 0, limitUs, limitUs);
  // A lone Sentinel wins with its own vote.
  countVotes(env, state, effects);
}

/** SENTINEL FAILOVER: starts a failover without a vote, and replies before any replica is promoted. */
export function forceFailover(env: SentinelEnv, state: SentinelState, effects: SentinelEffects, call: OpId): void {
  if (state.stage !== 'none') {
    effects.because?.(rules.failoverInProgress, { node: env.self });
    effects.reply(call, { kind: 'result', status: 'fail', error: 'INPROG Failover already in progress' });
    return;
  }
  if (selectBestReplica(env, state) === NO_MACHINE) {
    effects.because?.(rules.noReplica, { node: env.self });
    effects.reply(call, { kind: 'result', status: 'fail', error: 'NOGOODSLAVE No suitable replica to promote' });
    return;
  }
  beginFailoverEpoch(env, state, effects);
  startPromotion(env, state, effects);
  effects.because?.(rules.failoverForced, { node: env.self });
  effects.reply(call, { kind: 'result', status: 'ok' });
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
  const down = !isInTilt(env, state) && master === state.master && isMasterDown(state);
  effects.heartbeat(from, { kind: 'down', down, leader: state.vote.leader, epoch: state.vote.epoch });
}

export function onIsMasterDownReply(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  from: MachineId,
  { down, leader, epoch }: Extract<SentinelMessage, { kind: 'down' }>,
): void {
  const isNewReport = down && !state.downReports.has(from);
  if (down) state.downReports.set(from, env.activeUs());
  else state.downReports.delete(from);
  if (state.stage === 'votes') {
    if (leader === env.self && epoch === state.epoch && !state.votes.includes(from))
      state.votes = [...state.votes, from];
    if (leader !== env.self && epoch === state.epoch) state.rivalVotes.set(from, leader);
    countVotes(env, state, effects);
  } else if (isNewReport) advanceFailover(env, state, effects);
}

/**
 * A leader needs a majority of all known Sentinels, including dead ones, and at least the quorum.
 */
function countVotes(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  if (state.votes.length < Math.max(env.config.quorum, majoritySize(env.peers.length))) return;
  effects.because?.(rules.elected, { node: env.self, epoch: state.epoch, votes: state.votes });
  startPromotion(env, state, effects);
}

/** Stands for an unanswered PING. A crash is left out, because it resets the connection. */
const isSilent = (env: SentinelEnv, server: MachineId): boolean => env.connected(server) && !env.areHealthy([server]);

/** Runs with each hello. */
export function noteSilentServers(env: SentinelEnv, { servers }: SentinelState): void {
  for (const [server, instance] of servers)
    instance.silentSinceUs = isSilent(env, server) ? (instance.silentSinceUs ?? env.monotonicUs()) : undefined;
}

function isResponsive(env: SentinelEnv, server: MachineId, instance: MonitoredServer): boolean {
  const { down, disconnected, info, silentSinceUs } = instance;
  if (down || disconnected || info === undefined) return false;
  return silentSinceUs === undefined || env.monotonicUs() - silentSinceUs <= MAX_SILENCE_US || !isSilent(env, server);
}

/**
 * Picks the live replica with the highest offset. The smaller run id breaks ties. A former master is
 * listed as a replica too, but reports no replica offset, so it comes last (sentinelSelectSlave).
 */
function selectBestReplica(env: SentinelEnv, { servers, master }: SentinelState): MachineId {
  const alive = [...servers].filter(([server, instance]) => server !== master && isResponsive(env, server, instance));
  const offsetOf = ({ info }: MonitoredServer): number => (info?.isMaster === false ? info.offset : -1);
  alive.sort(([, a], [, b]) => offsetOf(b) - offsetOf(a) || (a.info?.runId ?? 0) - (b.info?.runId ?? 0));
  return alive[0]?.[0] ?? NO_MACHINE;
}

function startPromotion(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  effects.cancel(sentinelTimers.electionTimeout, 0);
  state.stage = 'promotion';
  state.chosen = NO_MACHINE;
  state.promotion = { epoch: state.epoch, startUs: env.monotonicUs() };
  // Refresh the replicas' offsets with INFO before choosing one.
  for (const { call } of state.servers.values()) if (call !== NO_OP) effects.sendOnCall(call, { kind: 'info?' });
  effects.timer(sentinelTimers.tick, 0, ...INFO_WAIT_US);
}

function promoteBestReplica(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  const best = selectBestReplica(env, state);
  if (best === NO_MACHINE) {
    effects.because?.(rules.noCandidate, { node: env.self });
    abandonPromotion(env, state, effects);
    return;
  }

  state.chosen = best;
  const { info, call } = state.servers.get(best) as MonitoredServer;
  const isFormerMaster = info?.isMaster === true;
  // Its role will not change, so the server has nothing to announce.
  if (isFormerMaster) effects.announce?.('failover', `${nodeReference(best)} was promoted to master`);
  effects.because?.(isFormerMaster ? rules.selectedFormerMaster : rules.selected, {
    node: env.self,
    server: best,
    unreachable: isMasterDown(state) ? [state.master] : [],
  });
  if (call !== NO_OP) effects.sendOnCall(call, { kind: 'replicaof', source: best, wasDown: false });
  effects.timer(sentinelTimers.tick, 0, ...PROMOTION_WAIT_US);
}

/** Another failover may start after the retry delay. One that an operator asked for must not end unnoticed. */
function abandonPromotion(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  state.stage = 'none';
  if (!isMasterDown(state))
    effects.announce?.('failover', `the Sentinel on ${nodeReference(env.self)} gave up the failover`);
  // Roles are not checked during a failover.
  for (const server of state.servers.keys()) checkServerRole(env, state, effects, server);
}

/** If the chosen server reports the master role, reconfigures the other replicas and notifies the Sentinels. */
function finishPromotion(env: SentinelEnv, state: SentinelState, effects: SentinelEffects): void {
  const { servers, chosen, promotion } = state;
  if (servers.get(chosen)?.info?.isMaster !== true) {
    if (env.monotonicUs() - promotion.startUs > env.config.failoverTimeoutUs) abandonPromotion(env, state, effects);
    return;
  }

  const others = [...servers].filter(
    ([server, { call, down }]) => server !== chosen && server !== state.master && !down && call !== NO_OP,
  );
  for (const [, { call }] of others) effects.sendOnCall(call, { kind: 'replicaof', source: chosen, wasDown: false });
  switchMaster(env, state, effects, chosen, promotion.epoch);
  publishHello(env, state, effects);
}
