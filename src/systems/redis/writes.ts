import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { connectedReplicas, logShipping, NO_WAIT, redisTimers, WAIT_LEVEL_PREFIX } from './replication.ts';
import { rules } from './rules.ts';
import type { RedisCommand, RedisEffects, RedisEnv, RedisState, ReplicatedWrite } from './types.ts';

/** Redis 7's error messages. */
const READ_ONLY = "READONLY You can't write against a read only replica.";
const NO_REPLICAS = 'NOREPLICAS Not enough good replicas to write.';
const NOT_AN_INTEGER = 'ERR value is not an integer or out of range';

/** Redis computes replica lag once a second, in whole seconds. */
const ROUNDING_US = 500_000;

export function executeWrite(
  env: RedisEnv,
  state: RedisState,
  effects: RedisEffects,
  call: OpId,
  query: Extract<RedisCommand, { kind: 'set' | 'incrby' }>,
): void {
  const refusal = writeRejection(env, state, effects);
  if (refusal !== undefined) {
    effects.reply(call, { kind: 'result', status: 'fail', error: refusal });
    return;
  }
  const change =
    query.kind === 'set'
      ? { key: query.key, value: query.value, isCounter: false }
      : incrementValue(state, query.key, query.delta);
  if (change === undefined) {
    effects.because?.(rules.notNumber, { key: query.key, value: state.keys.get(query.key)?.value ?? '' });
    effects.reply(call, { kind: 'result', status: 'fail', error: NOT_AN_INTEGER });
    return;
  }
  const isNoOp = change.value === null && (state.keys.get(change.key)?.value ?? null) === null;
  effects.wrote?.(call, call);
  logShipping.append(env, state, effects, isNoOp ? { ...change, isNoOp } : change, call);
  logShipping.applyAll(state);
  const { wait } = query;
  if (wait !== undefined && wait.timeoutUs > 0)
    effects.timer(redisTimers.waitTimeout, call, wait.timeoutUs, wait.timeoutUs);
  const level = wait === undefined ? NO_WAIT : `${WAIT_LEVEL_PREFIX}${wait.replicas}`;
  logShipping.waitForReplicas(env, state, effects, replicationOffset(state), level, call);
}

/** The position that WAIT waits for, which is that of the last write that changed the data. */
function replicationOffset({ log }: RedisState): number {
  let offset = log.length;
  while (offset > 0 && log.at(offset - 1)?.change.isNoOp === true) offset--;
  return offset;
}

/** Returns the error with which this server currently rejects writes, if any. */
function writeRejection(env: RedisEnv, state: RedisState, effects: RedisEffects): string | undefined {
  const { source } = state;
  const { minReplicas, maxLagUs } = env.config;
  if (source !== env.self) {
    const readOnly = state.stream === NO_OP ? rules.readOnlyWithoutMaster : rules.readOnly;
    effects.because?.(source === NO_MACHINE ? rules.replicaOfItself : readOnly, { node: env.self, master: source });
    return READ_ONLY;
  }
  if (minReplicas === 0 || maxLagUs === 0) return undefined;
  const good = connectedReplicas(env, state).filter(
    ({ lastReportUs }) => env.activeUs() - lastReportUs <= maxLagUs + ROUNDING_US,
  );
  if (good.length >= minReplicas) return undefined;
  const unreachable = env.peers.filter((peer) => peer !== env.self && good.every(({ at }) => at !== peer));
  effects.because?.(rules.tooFewReplicas, {
    node: env.self,
    have: good.length,
    need: minReplicas,
    lag: maxLagUs,
    unreachable,
  });
  return NO_REPLICAS;
}

function incrementValue({ keys }: RedisState, key: string, by: number): ReplicatedWrite | undefined {
  const sum = Number(keys.get(key)?.value ?? '0') + by;
  return Number.isSafeInteger(sum) ? { key, value: String(sum), isCounter: true } : undefined;
}
