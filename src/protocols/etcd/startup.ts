import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { requestReadIndex } from '../raft/read-index.ts';
import { etcdErrors } from './errors.ts';
import { NO_CONFIRMATION, traceWaitForQuorum } from './reads.ts';
import { etcdRules as rules } from './rules.ts';
import { type EtcdEffects, type EtcdEnv, type EtcdRequest, type EtcdState, etcdTimers, type Startup } from './types.ts';

// A starting member serves no client until it has published its name and URLs through Raft
// (publishV3, and ReadyNotify in embed/serve.go). A ReadIndex round stands in for that log entry:
// both need a quorum, and both end once the member has caught up.

/** Asks the leader to confirm this member's start. Called on every tick and for each new leader. */
export function announceMember(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  if (memory.startup === undefined || memory.startup.index !== undefined || memory.raft.lead === NO_MACHINE) return;
  effects.withOp(NO_OP, requestReadIndex, env, memory.raft, effects, env.self, memory.nextId++, []);
}

/**
 * True once a quorum has confirmed the announcement and the member has applied the log up to it. Takes any new
 * confirmation from `raft.confirmed`, so it must be called after each Raft step during start-up.
 */
export function isAnnounced({ raft }: EtcdState, startup: Startup): boolean {
  if (raft.confirmed.id >= startup.firstId) startup.index ??= raft.confirmed.index;
  raft.confirmed = NO_CONFIRMATION;
  return startup.index !== undefined && raft.applied >= startup.index;
}

export function holdRequest(
  env: EtcdEnv,
  memory: EtcdState,
  startup: Startup,
  effects: EtcdEffects,
  op: OpId,
  request: EtcdRequest,
): void {
  startup.held.set(op, request);
  effects.timer(etcdTimers.heldRequest, op, env.config.requestTimeoutUs, env.config.requestTimeoutUs);
  effects.because?.(rules.stillStarting, { node: env.self });
  if (effects.because !== undefined) traceWaitForQuorum(env, memory, effects, op);
}

/**
 * Ends a request that was held for the request timeout. A real member never replies, so the error is
 * the one that its client reports.
 */
export function onHeldRequestTimeout(env: EtcdEnv, { startup }: EtcdState, effects: EtcdEffects, op: OpId): void {
  if (startup?.held.delete(op) !== true) return;
  effects.serving(op);
  effects.because?.(rules.neverReady, { node: env.self, limit: env.config.requestTimeoutUs });
  effects.reply(op, { kind: 'error', text: etcdErrors.deadline, definite: false });
}
