import { type MachineId, NO_MACHINE, type OpId } from '../../core/ids.ts';
import { US_PER_S } from '../../core/units.ts';
import type { Effects, Env } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import { rules } from './rules.ts';
import type { RedisConfig, RedisMessage, ReplicationInfo } from './types.ts';

export interface MonitoredServer {
  /** The connection to the server; NO_OP between attempts. */
  call: OpId;
  /** True once the connection is lost, which starts the countdown to marking the server down. */
  disconnected: boolean;
  /** True if the server is subjectively down (+sdown). */
  down: boolean;
  /**
   * True if the server has been marked down since it was last reconfigured, so that its history may
   * have diverged.
   */
  wasDown: boolean;
  /** Since when a partition, power loss or pause has kept the server from answering PINGs, by `monotonicUs`. */
  silentSinceUs: number | undefined;
  /** The server's latest INFO. Undefined if none has arrived since this Sentinel restarted. */
  info: ReplicationInfo | undefined;
}

export interface SentinelState {
  master: MachineId;
  /** The epoch in which the current master was chosen. */
  configEpoch: number;
  /** The highest epoch seen. */
  epoch: number;
  /** This Sentinel's most recent vote. */
  vote: { readonly epoch: number; readonly leader: MachineId };
  readonly servers: Map<MachineId, MonitoredServer>;
  /** The time at which each other Sentinel last reported the master down. */
  readonly downReports: Map<MachineId, number>;
  /** The Sentinels that voted for this one in its latest attempt to replace `master`, including itself. */
  votes: readonly MachineId[];
  /** For each Sentinel that voted for another in that attempt, its candidate. Only explanations use this. */
  rivalVotes: Map<MachineId, MachineId>;
  /** How far this Sentinel's own failover has got: it collects votes, and then promotes a replica. */
  stage: 'none' | 'votes' | 'promotion';
  /** In the promotion stage: the server that was told to become master, or NO_MACHINE until one is chosen. */
  chosen: MachineId;
  /** In the promotion stage: the epoch of this failover, and when the stage began. */
  promotion: { readonly epoch: number; readonly startUs: number };
  /** When this Sentinel last started or voted for a failover, or -Infinity if it has not for this master. */
  failoverStartUs: number;
  /** When this Sentinel last handled a timer or another Sentinel's message, by `activeUs`. At boot, `monotonicUs`. */
  lastActiveUs: number;
  /** The down-after-milliseconds value with which the current connections were opened. */
  downAfterUs: number;
  /** Until this time the Sentinel is in TILT mode: it monitors but takes no action. */
  tiltUntilUs: number;
}

export type SentinelMessage =
  | { readonly kind: 'master?' }
  | { readonly kind: 'failover' }
  | { readonly kind: 'hello'; readonly master: MachineId; readonly configEpoch: number; readonly epoch: number }
  /** SENTINEL is-master-down-by-addr, optionally with a vote request. */
  | { readonly kind: 'down?'; readonly master: MachineId; readonly epoch: number; readonly wantsVote: boolean }
  | { readonly kind: 'down'; readonly down: boolean; readonly leader: MachineId; readonly epoch: number };

export type SentinelReply =
  | { readonly kind: 'master'; readonly master: MachineId }
  | { readonly kind: 'result'; readonly status: 'ok' | 'fail'; readonly error?: string };

export type SentinelEnv = Env<never, RedisConfig>;
/** The commands that a Sentinel sends to the servers it monitors. */
type MonitorCommand = Extract<RedisMessage, { kind: 'info?' | 'replicaof' }>;
export type SentinelEffects = Effects<SentinelMessage | SentinelReply | MonitorCommand>;

/** How often a Sentinel announces its configuration (SENTINEL_PUBLISH_PERIOD in sentinel.c). */
export const HELLO_PERIOD_US = 2 * US_PER_S;
/** How often a Sentinel polls each server with INFO (SENTINEL_INFO_PERIOD in sentinel.c). */
const INFO_PERIOD_US = 10 * US_PER_S;
/** A server with the wrong role is reconfigured at the first INFO after four hello periods. */
const RECONFIGURE_DELAY_US = [10_000_000, 10_200_000] as const;

/**
 * `sdown`, `reconnect` and `reconfigure` concern one server, which is their tag. `tick`, `failoverRetry` and
 * `electionTimeout` drive a failover.
 */
export const sentinelTimers = timerKinds({
  hello: 'background',
  sdown: 'once',
  reconnect: 'background',
  tick: 'background',
  failoverRetry: 'once',
  reconfigure: 'once',
  electionTimeout: 'once',
});

export const SENTINEL_CONF_FILE = 'sentinel.conf';
export type PersistedSentinelState = Pick<SentinelState, 'master' | 'configEpoch' | 'epoch' | 'vote'>;

/** Persists the epochs and vote, so that a change is on disk before it is announced. */
export function saveSentinelConfig(
  env: SentinelEnv,
  { master, configEpoch, epoch, vote }: SentinelState,
  effects: SentinelEffects,
): void {
  env.disk.save(SENTINEL_CONF_FILE, { master, configEpoch, epoch, vote } satisfies PersistedSentinelState);
  effects.flush();
}

export function publishHello(
  env: SentinelEnv,
  { master, configEpoch, epoch }: SentinelState,
  effects: SentinelEffects,
): void {
  for (const peer of env.peers)
    if (peer !== env.self) effects.heartbeat(peer, { kind: 'hello', master, configEpoch, epoch });
}

/** +switch-master: adopts a new master and expects all other servers to replicate it. */
export function switchMaster(
  env: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  master: MachineId,
  configEpoch: number,
): void {
  effects.because?.(rules.switched, { node: env.self, old: state.master, new: master });
  Object.assign(state, {
    master,
    configEpoch,
    stage: 'none',
    votes: [],
    rivalVotes: new Map(),
    chosen: NO_MACHINE,
    failoverStartUs: Number.NEGATIVE_INFINITY,
  });
  state.downReports.clear();
  saveSentinelConfig(env, state, effects);
  for (const [server, instance] of state.servers) {
    // Clear the down flag of a connected server that only had the wrong role.
    instance.down &&= instance.disconnected;
    checkServerRole(env, state, effects, server);
  }
}

/**
 * True if a server's INFO contradicts this Sentinel's configuration. A master reports itself as its source, so every
 * server should report `master`.
 */
export function hasWrongRole({ master }: SentinelState, server: MachineId, info: ReplicationInfo | undefined): boolean {
  if (info === undefined) return false;
  const isRightfulMaster = server === master && info.isMaster;
  return info.source !== master && !isRightfulMaster;
}

/**
 * Schedules the reconfiguration of a server with an unexpected role. The delay gives a newer
 * configuration time to arrive.
 */
export function checkServerRole(
  { config }: SentinelEnv,
  state: SentinelState,
  effects: SentinelEffects,
  server: MachineId,
): void {
  const instance = state.servers.get(server);
  if (instance === undefined || instance.down || instance.disconnected) return;
  if (state.stage !== 'none' || !hasWrongRole(state, server, instance.info)) return;

  const { downAfterUs, failoverTimeoutUs } = config;
  if (server === state.master) {
    // A master that reports the replica role is marked down after two extra INFO periods
    // (sentinelCheckSubjectivelyDown).
    effects.timer(sentinelTimers.sdown, server, downAfterUs + 2 * INFO_PERIOD_US, downAfterUs + 3 * INFO_PERIOD_US);
  } else if (instance.info?.isMaster === true) {
    // +convert-to-slave: a second master, such as the old one after a failover.
    effects.timer(sentinelTimers.reconfigure, server, ...RECONFIGURE_DELAY_US);
  } else {
    // +fix-slave-config: wait for failover-timeout, since the failover's leader may still reconfigure this replica.
    effects.timer(sentinelTimers.reconfigure, server, failoverTimeoutUs, failoverTimeoutUs + INFO_PERIOD_US);
  }
}
