import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { US_PER_S } from '../../core/units.ts';
import type { CloseReason, Process } from '../../sim/process.ts';
import { rules } from './rules.ts';
import {
  abandonElection,
  advanceFailover,
  explainBlockedFailover,
  explainMissingFailover,
  forceFailover,
  hasRetryDelayPassed,
  isMasterDown,
  noteSilentServers,
  onIsMasterDownReply,
  onIsMasterDownRequest,
} from './sentinel-failover.ts';
import {
  checkServerRole,
  HELLO_PERIOD_US,
  hasWrongRole,
  type MonitoredServer,
  type PersistedSentinelState,
  publishHello,
  SENTINEL_CONF_FILE,
  type SentinelEffects,
  type SentinelEnv,
  type SentinelMessage,
  type SentinelReply,
  type SentinelState,
  saveSentinelConfig,
  sentinelTimers,
  switchMaster,
} from './sentinel-state.ts';
import type { RedisConfig, ReplicationInfo } from './types.ts';

// `state.servers` (sentinel-state.ts) has an `instance` for each monitored server. It is `disconnected` as soon as its
// connection is lost, and `down` (+sdown) when the `sdown` timer fires. `wasDown` lasts until it is reconfigured, and
// makes a former master resynchronise in full. `state.stage` is `none` unless this Sentinel is running a failover.

/**
 * The extra delay before a Sentinel reports a server down: it pings once a second and checks ten
 * times a second.
 */
const DETECTION_DELAY_US = [50_000, 600_000] as const;
/** After a 2 s stall, a Sentinel enters TILT mode and distrusts its own timing for 30 s. */
const TILT_TRIGGER_US = 2 * US_PER_S;
const TILT_US = 30 * US_PER_S;
/** The pause before reconnecting after a timeout. After any other failure, it is a second. */
const IMMEDIATE_RECONNECT_US = 1000;

/**
 * A Redis 7 Sentinel (sentinel.c). It monitors the servers, asks other Sentinels about an unresponsive master, and
 * promotes a replica with a majority's votes. Timings were measured on 7.0.15.
 *
 * PING and periodic INFO are not simulated. Instead, a Sentinel keeps a `watch` call open to each server. The server
 * sends its INFO on it at once and whenever its source changes, and the end of the call stands for unanswered PINGs.
 */
export const sentinel: Process<SentinelState, never, SentinelMessage | SentinelReply, RedisConfig> = {
  boot(env, effects, start) {
    const initial: PersistedSentinelState = {
      master: Math.max(0, start?.leader ?? 0),
      configEpoch: 0,
      epoch: 0,
      vote: { epoch: 0, leader: NO_MACHINE },
    };
    const state: SentinelState = {
      ...(env.disk.read<PersistedSentinelState>(SENTINEL_CONF_FILE) ?? initial),
      servers: new Map(),
      downReports: new Map(),
      votes: [],
      rivalVotes: new Map(),
      stage: 'none',
      chosen: NO_MACHINE,
      promotion: { epoch: 0, startUs: 0 },
      failoverStartUs: Number.NEGATIVE_INFINITY,
      lastActiveUs: env.monotonicUs(),
      tiltUntilUs: 0,
      downAfterUs: env.config.downAfterUs,
    };
    if (start !== undefined) saveSentinelConfig(env, state, effects);
    for (const server of env.machinesRunning('redis')) {
      // At the start of a simulation, Sentinels already know each server's role.
      const known = {
        kind: 'info',
        isMaster: server === initial.master,
        source: initial.master,
        offset: 0,
        runId: server,
      } as const;
      state.servers.set(server, {
        call: NO_OP,
        disconnected: false,
        down: false,
        wasDown: false,
        silentSinceUs: undefined,
        info: start === undefined ? undefined : known,
      });
      connectToServer(env, state, effects, server);
    }
    effects.timer(sentinelTimers.hello, 0, HELLO_PERIOD_US, HELLO_PERIOD_US);
    return state;
  },

  onCall(env, state, effects, call, message) {
    if (message.kind === 'master?') {
      effects.because?.(rules.located, { node: env.self, master: state.master });
      explainMissingFailover(env, state, effects);
      effects.reply(call, { kind: 'master', master: state.master });
    } else if (message.kind === 'failover') forceFailover(env, state, effects, call);
  },

  onResponse(env, state, effects, call, message) {
    const found = findServerByCall(state, call);
    if (found !== undefined) onInfo(env, state, effects, found, message as ReplicationInfo);
  },

  onClose(env, state, effects, call, reason) {
    const found = findServerByCall(state, call);
    if (found !== undefined) onConnectionLost(env, effects, found, reason);
  },

  onMessage(env, state, effects, from, message) {
    checkTiltCondition(env, state);
    switch (message.kind) {
      case 'hello':
        onHello(env, state, effects, message);
        return;
      case 'down?':
        onIsMasterDownRequest(env, state, effects, from, message);
        return;
      case 'down':
        onIsMasterDownReply(env, state, effects, from, message);
        return;
      default:
    }
  },

  onTimer(env, state, effects, kind, tag) {
    checkTiltCondition(env, state);
    switch (kind) {
      case sentinelTimers.hello:
        noteSilentServers(env, state);
        publishHello(env, state, effects);
        effects.timer(sentinelTimers.hello, 0, HELLO_PERIOD_US, HELLO_PERIOD_US);
        return;
      case sentinelTimers.reconnect:
        connectToServer(env, state, effects, tag);
        return;
      case sentinelTimers.sdown:
        markSubjectivelyDown(env, state, effects, tag);
        return;
      case sentinelTimers.reconfigure:
        reconfigureServer(env, state, effects, tag);
        return;
      case sentinelTimers.tick:
      case sentinelTimers.failoverRetry:
      case sentinelTimers.electionTimeout:
        explainBlockedFailover(env, state, effects);
        if (kind === sentinelTimers.electionTimeout) abandonElection(env, state, effects);
        advanceFailover(env, state, effects);
    }
  },

  onConfig(env, state, effects) {
    // down-after-milliseconds is the timeout of the calls, so a new value needs new calls.
    if (state.downAfterUs === env.config.downAfterUs) return;
    state.downAfterUs = env.config.downAfterUs;
    for (const [server, { call }] of state.servers) {
      if (call === NO_OP) continue;
      effects.close(call);
      connectToServer(env, state, effects, server);
    }
  },

  pendingWork(env, state, reach) {
    if (state.stage !== 'none') return 'a failover';

    // `reach` is the true state of the network. A failover is pending if it can win a vote, and either the master is
    // out of reach but not marked down yet, or it is marked down and another attempt is allowed.
    const reachableCount = env.peers.filter((peer) => peer !== env.self && reach(peer)).length + 1;
    const reachesMajority = reachableCount * 2 > env.peers.length;
    const isFailoverDue = isMasterDown(state) ? hasRetryDelayPassed(env, state) : !reach(state.master);
    if (reachesMajority && isFailoverDue) return 'failure detection of the master';

    // `reconfigureServer` acts only while the master works.
    if (!reach(state.master)) return undefined;
    const isReconfigurationDue = [...state.servers].some(
      ([server, { info, disconnected }]) => reach(server) && !disconnected && hasWrongRole(state, server, info),
    );
    return isReconfigurationDue ? 'a server in the wrong role' : undefined;
  },
};

type ServerEntry = readonly [server: MachineId, instance: MonitoredServer];

function findServerByCall({ servers }: SentinelState, call: OpId): ServerEntry | undefined {
  for (const [server, instance] of servers) if (instance.call === call) return [server, instance];
  return undefined;
}

/** Any INFO shows that the server is up. */
function onInfo(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  [server, instance]: ServerEntry,
  info: ReplicationInfo,
): void {
  // For `why`: a master that is back, with a new run id, before it is marked down keeps its role.
  const hasRestarted = instance.disconnected && instance.info !== undefined && instance.info.runId !== info.runId;
  const isStillMaster = server === state.master && info.isMaster && !instance.down;
  if (hasRestarted && isStillMaster)
    effects.because?.(rules.restartedInTime, { node: env.self, master: server, limit: env.config.downAfterUs });

  effects.cancel(sentinelTimers.sdown, server);
  instance.down = false;
  instance.disconnected = false;
  instance.info = info;
  if (server !== state.master) {
    checkServerRole(env, state, effects, server);
    return;
  }

  state.downReports.clear();
  // Servers are not reconfigured while the master is down, so recheck all of them when it responds.
  for (const node of state.servers.keys()) checkServerRole(env, state, effects, node);
}

function connectToServer(
  env: SentinelEnv,
  { servers }: SentinelState,
  effects: SentinelEffects,
  server: MachineId,
): void {
  const instance = servers.get(server);
  const { downAfterUs } = env.config;
  effects.serving(NO_OP);
  if (instance !== undefined)
    instance.call = effects.call(
      'redis',
      server,
      { kind: 'watch' },
      { dialUs: downAfterUs, idleUs: US_PER_S, silenceUs: downAfterUs },
    );
}

/**
 * A timed-out connection has already been silent for down-after-milliseconds. After a crash that
 * period starts now, and the server may return within it.
 */
function onConnectionLost(
  { config }: SentinelEnv,
  effects: SentinelEffects,
  [server, instance]: ServerEntry,
  reason: CloseReason,
): void {
  const hasTimedOut = reason === 'silent' || reason === 'unreachable';
  const [fromUs, toUs] = DETECTION_DELAY_US;
  const waitUs = hasTimedOut ? 0 : config.downAfterUs;
  if (!instance.down && !instance.disconnected)
    effects.timer(sentinelTimers.sdown, server, waitUs + fromUs, waitUs + toUs);

  instance.call = NO_OP;
  instance.disconnected = true;
  const pauseUs = hasTimedOut ? IMMEDIATE_RECONNECT_US : US_PER_S;
  effects.timer(sentinelTimers.reconnect, server, pauseUs, pauseUs);
}

function markSubjectivelyDown(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  server: MachineId,
): void {
  const instance = state.servers.get(server);
  if (instance === undefined || instance.down) return;
  // The master can be marked down while it is connected, if it still reports the replica role (`checkServerRole`).
  const isDemotedMaster = server === state.master && instance.info?.isMaster === false;
  if (!instance.disconnected && !isDemotedMaster) return;

  instance.down = true;
  instance.wasDown = true;
  effects.because?.(rules.sdown, { node: env.self, server, limit: env.config.downAfterUs });
  if (server === state.master) advanceFailover(env, state, effects);
}

/**
 * Enters TILT mode if this process was paused, because its failure detection is then unreliable.
 */
function checkTiltCondition(env: SentinelEnv, state: SentinelState): void {
  // The hello timer fires every 2 s, not counting idle time that the simulator skipped.
  const gapUs = env.activeUs() - state.lastActiveUs;
  if (gapUs > HELLO_PERIOD_US + TILT_TRIGGER_US) state.tiltUntilUs = env.monotonicUs() + TILT_US;
  state.lastActiveUs = env.activeUs();
}

/** Adopts another Sentinel's master if it was chosen in a later epoch. */
function onHello(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  message: Extract<SentinelMessage, { kind: 'hello' }>,
): void {
  const { master, configEpoch, epoch } = message;
  if (epoch > state.epoch) state.epoch = epoch;
  if (configEpoch <= state.configEpoch) return;
  switchMaster(env, state, effects, master, configEpoch);
}

/** Points a server at the master, if it still has the wrong role after the delay that `checkServerRole` set. */
function reconfigureServer(env: SentinelEnv, state: SentinelState, effects: SentinelEffects, server: MachineId): void {
  const { master, servers } = state;
  const instance = servers.get(server);
  if (instance === undefined || instance.call === NO_OP || instance.down) return;
  if (server === master || !hasWrongRole(state, server, instance.info)) return;
  const isMasterWorking = servers.get(master)?.down === false && servers.get(master)?.info?.isMaster === true;
  if (!isMasterWorking) return;

  effects.because?.(rules.convertedToReplica, { node: env.self, server, master });
  effects.sendOnCall(instance.call, { kind: 'replicaof', source: master, wasDown: instance.wasDown });
  instance.wasDown = false;
}
