import { type MachineId, NO_OP } from '../../core/ids.ts';
import {
  connectSession,
  SESSION_RECONNECT_US,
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
  sessionReconnect: 'background',
  sessionExpiry: 'once',
  pauseCheck: 'background',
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
  /** When the client last heard from a server, if `contact` is `lost`. */
  lostUs: number;
}

/** A client notices that it was paused from the gap between these checks. */
const PAUSE_CHECK_US = 500_000;

export function onConnected(env: ClientEnv, effects: ZkClientEffects, keepalive: SessionKeepalive): void {
  keepalive.contact = 'connected';
  keepalive.checkedUs = [env.monotonicUs(), env.monotonicUs()];
  checkForPause(env, effects, keepalive);
}

export function onDisconnected(env: ClientEnv, effects: ZkClientEffects, keepalive: SessionKeepalive, reason: CloseReason): void {
  if (keepalive.contact === 'connected') startExpiryTimer(env, effects, keepalive, reason);
  switchToNextServer(env, keepalive);
  effects.timer(zkClientTimers.sessionReconnect, keepalive.home, SESSION_RECONNECT_US, SESSION_RECONNECT_US);
}

export function checkForPause(env: ClientEnv, effects: ZkClientEffects, keepalive: SessionKeepalive): void {
  keepalive.checkedUs = [keepalive.checkedUs[1], env.monotonicUs()];
  effects.timer(zkClientTimers.pauseCheck, keepalive.home, PAUSE_CHECK_US, PAUSE_CHECK_US);
}

/** Times a lost connection from the last contact, which a timeout or a pause has put in the past. */
function startExpiryTimer(env: ClientEnv, effects: ZkClientEffects, keepalive: SessionKeepalive, reason: CloseReason): void {
  const silentUs = Math.max(timeWithoutContactUs(env, keepalive), reason === 'silent' ? clientReadTimeoutUs(env.config) : 0);
  keepalive.contact = 'lost';
  keepalive.lostUs = env.monotonicUs() - silentUs;
  const leftUs = Math.max(0, clientExpirationTimeoutUs(env.config) - silentUs);
  effects.timer(zkClientTimers.sessionExpiry, keepalive.home, leftUs, leftUs);
}

export function timeWithoutContactUs(env: ClientEnv, { contact, checkedUs, lostUs }: SessionKeepalive): number {
  if (contact === 'new') return 0;
  return Math.max(0, env.monotonicUs() - (contact === 'lost' ? lostUs : checkedUs[0] + 2 * PAUSE_CHECK_US));
}

/** A server that does not accept the session within the connect timeout, as when paused, is skipped. */
export function reconnect(env: ClientEnv, effects: ZkClientEffects, keepalive: SessionKeepalive): void {
  if (keepalive.call !== NO_OP) {
    effects.close(keepalive.call);
    switchToNextServer(env, keepalive);
  }
  connectSession(env, effects as Effects<never>, keepalive, env.config);
  const { dialUs = 0 } = zkCallTimeouts(env.config, env.config.servers);
  effects.timer(zkClientTimers.sessionReconnect, keepalive.home, dialUs, dialUs);
}
