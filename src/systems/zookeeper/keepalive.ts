import { type MachineId, NO_OP } from '../../core/ids.ts';
import {
  connectSession,
  type SessionConnection,
  switchToNextServer,
  zkCallTimeouts,
} from '../../protocols/zookeeper/session-connection.ts';
import { clientExpirationTimeoutUs, clientReadTimeoutUs } from '../../protocols/zookeeper/types.ts';
import type { ClientInvocation, CloseReason, Effects, Env, Outcome } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import type { ZkRequest } from './operations.ts';
import type { EnsembleConfig } from './options.ts';

/**
 * The shared client library's timers must come first and in its order, because timer kinds are
 * numbered by position.
 */
export const zkClientTimers = timerKinds({
  clientTimeout: 'once',
  retry: 'once',
  sessionConnect: 'background',
  sessionExpiry: 'once',
  pauseCheck: 'background',
  sessionReconnect: 'once',
});

export type ClientEnv = Env<never, EnsembleConfig>;
export type ZkClientEffects = Effects<ClientInvocation<ZkRequest> | Outcome>;

/**
 * A connection that keeps alive a session with ephemeral znodes. `home` is the node where the
 * client opened the session.
 */
export interface SessionKeepalive extends SessionConnection {
  readonly home: MachineId;
  /** `lost` while the client reconnects. A session that is still `new` cannot time out. */
  contact: 'new' | 'connected' | 'lost';
  /** When the last two pause checks ran. After a pause, the later one may have run on resuming. */
  checkedUs: readonly [earlier: number, later: number];
  /** When a server last answered or accepted a TCP connection, if `contact` is `lost`. */
  lostUs: number;
  /** When the latest attempt to reconnect began. */
  dialledUs: number;
  /** The last server that served the session. */
  lastServer: MachineId;
}

/** A client notices that it was paused from the gap between these checks. */
const PAUSE_CHECK_US = 500_000;

/** A client waits up to 1 s before each attempt to reconnect, and new operations wait too (ClientCnxn). */
export const RECONNECT_DELAY_US = [0, 1_000_000] as const;

/** The extra wait after trying every server (StaticHostProvider.next). */
const ROUND_DELAY_US = 1_000_000;

/** Lets the network report an unreachable server before the handshake times out. */
const HANDSHAKE_MARGIN_US = 10_000;

export function onConnected(env: ClientEnv, effects: ZkClientEffects, keepalive: SessionKeepalive): void {
  keepalive.contact = 'connected';
  keepalive.lastServer = keepalive.at;
  keepalive.checkedUs = [env.monotonicUs(), env.monotonicUs()];
  checkForPause(env, effects, keepalive);
}

export function onDisconnected(
  env: ClientEnv,
  effects: ZkClientEffects,
  keepalive: SessionKeepalive,
  reason: CloseReason,
): void {
  if (keepalive.contact !== 'new') {
    keepalive.lostUs = lastContactUs(env, keepalive, reason);
    keepalive.contact = 'lost';
    const leftUs = Math.max(0, keepalive.lostUs + clientExpirationTimeoutUs(env.config) - env.monotonicUs());
    effects.timer(zkClientTimers.sessionExpiry, keepalive.home, leftUs, leftUs);
  }
  switchToNextServer(env, keepalive);
  const [minUs, maxUs] = RECONNECT_DELAY_US;
  const extraUs = keepalive.at === keepalive.lastServer ? ROUND_DELAY_US : 0;
  effects.timer(connectTimerOf(keepalive), keepalive.home, minUs + extraUs, maxUs + extraUs);
}

/** Attempts that can postpone an expiry must not be skipped as idle time. */
export function connectTimerOf({ contact }: SessionKeepalive): number {
  return contact === 'new' ? zkClientTimers.sessionConnect : zkClientTimers.sessionReconnect;
}

export function checkForPause(env: ClientEnv, effects: ZkClientEffects, keepalive: SessionKeepalive): void {
  keepalive.checkedUs = [keepalive.checkedUs[1], env.monotonicUs()];
  effects.timer(zkClientTimers.pauseCheck, keepalive.home, PAUSE_CHECK_US, PAUSE_CHECK_US);
}

/**
 * The time of the last contact, once a connection has ended. A completed TCP connect counts, even
 * if the server is paused or has no leader (ClientCnxnSocketNIO.doTransport).
 */
function lastContactUs(env: ClientEnv, keepalive: SessionKeepalive, reason: CloseReason): number {
  if (keepalive.contact === 'lost')
    return reason === 'refused' || reason === 'unreachable' ? keepalive.lostUs : keepalive.dialledUs;
  return (
    env.monotonicUs() -
    Math.max(timeWithoutContactUs(env, keepalive), reason === 'silent' ? clientReadTimeoutUs(env.config) : 0)
  );
}

/** An attempt to reconnect counts as contact until it fails, because it may have been accepted. */
function timeWithoutContactUs(
  env: ClientEnv,
  { contact, call, checkedUs, lostUs, dialledUs }: SessionKeepalive,
): number {
  if (contact === 'new') return 0;
  if (contact === 'lost') return env.monotonicUs() - (call === NO_OP ? lostUs : dialledUs);
  return Math.max(0, env.monotonicUs() - checkedUs[0] - 2 * PAUSE_CHECK_US);
}

export function hasTimedOut(env: ClientEnv, keepalive: SessionKeepalive): boolean {
  return timeWithoutContactUs(env, keepalive) >= clientExpirationTimeoutUs(env.config);
}

/** Tries the next server, or abandons one that accepted the connection but has not answered. */
export function reconnect(env: ClientEnv, effects: ZkClientEffects, keepalive: SessionKeepalive): void {
  if (keepalive.call !== NO_OP) {
    effects.close(keepalive.call);
    onDisconnected(env, effects, keepalive, 'silent');
    return;
  }
  keepalive.dialledUs = env.monotonicUs();
  const timeouts = zkCallTimeouts(env.config, env.config.servers);
  connectSession(effects as Effects<never>, keepalive, { ...timeouts, slowToBoot: true });
  const { dialUs = 0 } = timeouts;
  effects.timer(connectTimerOf(keepalive), keepalive.home, dialUs + HANDSHAKE_MARGIN_US, dialUs + HANDSHAKE_MARGIN_US);
}
