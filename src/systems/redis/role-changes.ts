import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import { connectedReplicas, logShipping, replicationInfo } from './replication.ts';
import { rules } from './rules.ts';
import { makeReplicationId, type RedisEffects, type RedisEnv, type RedisState, replicationIdEpoch } from './types.ts';

/**
 * REPLICAOF: makes this server a replica of `source`, or a master if `source` is the server itself.
 */
export function setReplicationSource(
  env: RedisEnv,
  state: RedisState,
  effects: RedisEffects,
  source: MachineId,
  wasDown: boolean,
): void {
  if (source === state.source) return;
  const { self } = env;
  if (source === self) {
    effects.because?.(rules.promoted, { node: self });
    const { term, log } = state;
    const last = log.items.at(-1)?.term ?? term;
    logShipping.becomePrimary(
      env,
      state,
      effects,
      makeReplicationId(replicationIdEpoch(Math.max(term, last)) + 1, state.runId),
    );
    effects.announce?.('failover', `${nodeReference(self)} was promoted to master`);
    state.needsFullResync = false;
    // Keep the old replication id (replid2), so that the old master's replicas can resync
    // partially.
    state.replicationIds = [...state.replicationIds, last, term, state.term];
  } else {
    effects.because?.(rules.demoted, { node: self, master: source === NO_MACHINE ? self : source });
    unblockWaitingClients(state, effects);
    state.initialReplicas = [];
    // An isolated master's pings advanced its offset beyond the new master's history, so it needs a
    // full resync.
    if (wasDown && state.source === self) state.needsFullResync = true;
    logShipping.follow(env, state, effects, source);
  }
  for (const watcher of state.watchers) effects.sendOnCall(watcher, replicationInfo(self, state));
}

function unblockWaitingClients(state: RedisState, effects: RedisEffects): void {
  for (const { op, level } of state.waiting) {
    effects.serving(op);
    const note =
      level === ''
        ? undefined
        : 'UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)';
    effects.reply(op, { kind: 'result', status: 'ok', ...(note === undefined ? {} : { note }) });
  }
  state.waiting = [];
}

/** FAILOVER: pauses writes until the most up-to-date replica has caught up and taken over. */
export function onFailover(env: RedisEnv, state: RedisState, effects: RedisEffects, call: OpId): void {
  const reply = (error?: string): void => {
    if (call !== NO_OP)
      effects.reply(
        call,
        error === undefined ? { kind: 'result', status: 'ok' } : { kind: 'result', status: 'fail', error },
      );
  };
  if (state.source !== env.self) {
    effects.because?.(rules.readOnly, {
      node: env.self,
      master: state.source === NO_MACHINE ? env.self : state.source,
    });
    reply('ERR FAILOVER is not valid when server is a replica.');
    return;
  }
  if (call !== NO_OP && state.successor !== NO_MACHINE) {
    effects.because?.(rules.failoverInProgress, { node: env.self });
    reply('ERR FAILOVER already in progress.');
    return;
  }
  const best = connectedReplicas(env, state).toSorted((a, b) => b.received - a.received || a.at - b.at)[0];
  if (best === undefined && state.successor === NO_MACHINE) {
    effects.because?.(rules.noFailoverTarget, { node: env.self });
    reply('ERR FAILOVER requires connected replicas.');
    return;
  }
  if (state.successor === NO_MACHINE && best !== undefined) state.successor = best.at;
  if (call !== NO_OP) effects.because?.(rules.handedOver, { node: env.self, to: state.successor });
  reply();
  effects.serving(NO_OP);
  state.failoverCall = effects.call(
    'redis',
    state.successor,
    { kind: 'takeover', length: state.log.length },
    { dialUs: 10_000_000, silenceUs: 60_000_000 },
  );
}

export function onTakeover(env: RedisEnv, state: RedisState, effects: RedisEffects, call: OpId, length: number): void {
  // The latest writes may still be in flight. Closing the call makes the master retry.
  if (state.log.length < length) {
    effects.close(call);
    return;
  }
  setReplicationSource(env, state, effects, env.self, false);
  effects.reply(call, { kind: 'result', status: 'ok' });
}

/** Ends a FAILOVER after the replica has taken over or died, and resumes the paused commands. */
export function finishFailover(env: RedisEnv, state: RedisState, effects: RedisEffects, done: boolean): void {
  const to = state.successor;
  state.successor = NO_MACHINE;
  state.failoverCall = NO_OP;
  if (done) setReplicationSource(env, state, effects, to, false);
  effects.send(env.self, { kind: 'logged', length: state.flushed });
}
