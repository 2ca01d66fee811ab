import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { stepDown } from './election.ts';
import { errors } from './errors.ts';
import { replyToClient } from './oplog.ts';
import { rules } from './rules.ts';
import { findPeerByHeartbeat } from './topology.ts';
import { FREEZE_PERIOD_US, type MemberState, type MongoEffects, type MongoEnv, mongodTimers } from './types.ts';

/**
 * `rs.stepDown()` with its defaults: the primary stops accepting writes, waits for an electable
 * secondary to catch up, and tells it to start an election at once.
 */

const CATCH_UP_US = 10_000_000;

export function onStepDown(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  force: boolean,
): void {
  if (member.role !== 'primary') {
    effects.because?.(rules.notPrimary, { node: env.self, what: 'step down' });
    effects.reply(call, errors.cannotStepDown);
    return;
  }
  if (member.pendingStepDown !== undefined) {
    effects.because?.(rules.alreadySteppingDown, { node: env.self });
    effects.reply(call, errors.alreadySteppingDown);
    return;
  }
  // These are interrupted even if the step-down then fails.
  for (const waiting of [...member.pendingReplies.keys()]) {
    effects.serving(waiting);
    effects.because?.(rules.interruptedByStepDown, { node: env.self });
    replyToClient(member, effects, waiting, errors.interrupted);
  }
  effects.serving(call);
  member.pendingStepDown = { call, force };
  effects.timer(mongodTimers.stepDown, 0, CATCH_UP_US, CATCH_UP_US);
}

/** True if a majority that includes `peer` has applied the last entry. It need not be durable. */
function hasCaughtUp({ config, self }: MongoEnv, { log, positions }: MemberState, peer: MachineId): boolean {
  const upToDate = config.dataNodes.filter((node) => node === self || positions.get(node)?.applied === log.length);
  return upToDate.includes(peer) && upToDate.length >= config.writeMajority;
}

export function tryCompleteStepDown(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  const { pendingStepDown, term } = member;
  if (pendingStepDown === undefined) return;
  const successor = findPeerByHeartbeat(
    env,
    member,
    ({ electable }, peer) => electable && hasCaughtUp(env, member, peer),
  );
  if (successor === NO_MACHINE && !pendingStepDown.force) return;
  member.pendingStepDown = undefined;
  member.frozenUntilUs = env.monotonicUs() + FREEZE_PERIOD_US;
  effects.serving(pendingStepDown.call);
  effects.because?.(rules.handedOver, { node: env.self, frozen: FREEZE_PERIOD_US });
  effects.reply(pendingStepDown.call, { kind: 'result', outcome: { status: 'ok' } });
  effects.serving(NO_OP);
  if (!pendingStepDown.force) effects.send(successor, { kind: 'stepUp', term });
  stepDown(env, member, effects, 'it was asked to');
}

export function abortStepDown(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  if (member.pendingStepDown === undefined) return;
  const frozen = env.peers.filter((peer) => {
    const heartbeat = member.lastHeartbeats.get(peer);
    return heartbeat?.role === 'secondary' && !heartbeat.electable && hasCaughtUp(env, member, peer);
  });
  if (frozen.length === 0) effects.because?.(rules.noSuccessor, { node: env.self });
  else effects.because?.(rules.successorFrozen, { node: env.self, frozen, limit: FREEZE_PERIOD_US });
  effects.reply(member.pendingStepDown.call, errors.noSuccessor);
  member.pendingStepDown = undefined;
}
