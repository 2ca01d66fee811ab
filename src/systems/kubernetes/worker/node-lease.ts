import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../../core/ids.ts';
import type { CloseReason } from '../../../sim/process.ts';
import { currentApiServer, type Informer } from '../client-go/informer.ts';
import { rules } from '../rules.ts';
import { type ApiReply, HTTP2_TIMEOUTS, type KubeEffects, type KubeEnv } from '../types.ts';

/** The node lease is renewed every quarter of its 40 s duration. */
export const HEARTBEAT_US = 10_000_000;

/** The connection counts as silent from the previous heartbeat's response, which came one period before this call. */
const SILENCE_US = HTTP2_TIMEOUTS.silenceUs - HEARTBEAT_US;
const RENEWAL_TIMEOUTS = { ...HTTP2_TIMEOUTS, dialUs: SILENCE_US, silenceUs: SILENCE_US } as const;

/**
 * A kubelet's heartbeats. They share one HTTP/2 connection with its watch, and an error or timeout
 * does not close that connection.
 *
 * At most two renewals are open. If the one sent at 0 s has no answer by 10 s, it becomes `overdue`
 * and another is sent. At 20 s, that second one is closed and replaced, while the first stays.
 */
export interface NodeLease {
  /** The latest renewal, or NO_OP once it has ended. */
  renewal: OpId;
  /** The oldest unanswered renewal. It stays open to detect a dead connection, as pings would. */
  overdue: OpId;
  /** When a renewal last succeeded. */
  renewedUs: number;
  /** The API server to which the last renewal was sent, and whether the last answer was an error. */
  server: MachineId;
  rejected: boolean;
  /** Reconnections since the last periodic heartbeat. */
  reconnections: number;
}

export function newNodeLease(nowUs: number): NodeLease {
  return { renewal: NO_OP, overdue: NO_OP, renewedUs: nowUs, server: NO_MACHINE, rejected: false, reconnections: 0 };
}

/** Called at boot, and every `HEARTBEAT_US`. */
export function sendHeartbeat(env: KubeEnv, effects: KubeEffects, lease: NodeLease, informer: Informer): void {
  if (lease.overdue === NO_OP) lease.overdue = lease.renewal;
  else if (lease.renewal !== NO_OP) effects.close(lease.renewal);
  lease.reconnections = 0;
  renew(env, effects, lease, informer);
}

function renew(env: KubeEnv, effects: KubeEffects, lease: NodeLease, informer: Informer): void {
  const key = `leases/${env.config.names[env.self]}`;
  effects.serving(NO_OP);
  lease.server = currentApiServer(informer);
  lease.renewal = effects.call('apiserver', lease.server, { verb: 'renew', key, holder: env.self }, RENEWAL_TIMEOUTS);
}

export function isRenewal({ renewal, overdue }: NodeLease, call: OpId): boolean {
  return call === renewal || call === overdue;
}

/** Called when either open renewal is answered or closed. */
export function finishRenewal(
  env: KubeEnv,
  effects: KubeEffects,
  lease: NodeLease,
  call: OpId,
  result: ApiReply['kind'] | CloseReason,
): void {
  if (result === 'written') {
    if (lease.rejected) effects.because?.(rules.heartbeatResumed, { node: env.self });
    lease.rejected = false;
    lease.renewedUs = env.activeUs();
  } else if (result === 'failed') {
    lease.rejected = true;
    effects.because?.(rules.heartbeatRejected, { node: env.self, unreachable: lease.server, notReady: env.self });
  }

  // The end of the latest renewal makes the overdue one redundant.
  if (call === lease.renewal) {
    lease.renewal = NO_OP;
    if (lease.overdue !== NO_OP) effects.close(lease.overdue);
  }
  lease.overdue = NO_OP;
}

/** Repeats the heartbeat on a new connection, at most once per API server and period. */
export function renewAfterReconnect(env: KubeEnv, effects: KubeEffects, lease: NodeLease, informer: Informer): void {
  for (const call of [lease.renewal, lease.overdue]) if (call !== NO_OP) effects.close(call);
  lease.renewal = NO_OP;
  lease.overdue = NO_OP;
  if (++lease.reconnections < informer.servers.length) renew(env, effects, lease, informer);
}
