import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { formatValueOrNone } from '../../core/text.ts';
import { lookUpKey, scheduleExpiry, traceExpiry, traceRead } from './expiry.ts';
import { connectedReplicas, logShipping, NO_WAIT, redisTimers, WAIT_LEVEL_PREFIX } from './replication.ts';
import { rules } from './rules.ts';
import {
  isScript,
  type RedisCommand,
  type RedisEffects,
  type RedisEnv,
  type RedisState,
  type ReplicaReport,
  type ReplicatedWrite,
} from './types.ts';

/** Redis 7's error messages. */
const READ_ONLY = "READONLY You can't write against a read only replica.";
const NO_REPLICAS = 'NOREPLICAS Not enough good replicas to write.';
const NOT_AN_INTEGER = 'ERR value is not an integer or out of range';
/** How redis-cli shows the replies to a SET NX whose key exists, and to a script that finds another value. */
const NOT_SET = '(nil)';
const NO_MATCH = '(integer) 0';

/** Redis computes replica lag once a second, in whole seconds. */
const ROUNDING_US = 500_000;

type WriteCommand = Extract<RedisCommand, { kind: 'set' | 'incrby' }>;

export function executeWrite(
  env: RedisEnv,
  state: RedisState,
  effects: RedisEffects,
  call: OpId,
  query: WriteCommand,
): void {
  // A script is refused only when it comes to write, so even a replica answers one whose comparison fails.
  if (isScript(query) && failsComparison(env, state, effects, call, query)) return;
  const refusal = writeRejection(env, state, effects);
  if (refusal !== undefined) {
    effects.reply(call, { kind: 'result', status: 'fail', error: refusal });
    return;
  }
  if (!isScript(query) && failsComparison(env, state, effects, call, query)) return;

  const { key } = query;
  const current = lookUpKey(env, state, effects, key);
  const change = query.kind === 'set' ? newValue(env, call, query) : incrementValue(current, key, query.delta);
  if (change === undefined) {
    effects.because?.(rules.notNumber, { key, value: current?.value ?? '' });
    effects.reply(call, { kind: 'result', status: 'fail', error: NOT_AN_INTEGER });
    return;
  }
  const isNoOp = change.value === null && current === undefined;
  effects.wrote?.(call, call);
  logShipping.append(env, state, effects, isNoOp ? { ...change, isNoOp } : change, call);
  logShipping.applyAll(state);
  // An increment leaves the key's expiry as it is.
  if (change.expiry === undefined || change.expiry.op === call) effects.recordDeadline(key, change.expiry?.deadlineUs);
  if (change.expiry !== undefined) scheduleExpiry(env, state, effects);

  const { wait } = query;
  if (wait !== undefined && wait.timeoutUs > 0)
    effects.timer(redisTimers.waitTimeout, call, wait.timeoutUs, wait.timeoutUs);
  const level = wait === undefined ? NO_WAIT : `${WAIT_LEVEL_PREFIX}${wait.replicas}`;
  logShipping.waitForReplicas(env, state, effects, replicationOffset(state), level, call);
}

/** Replies, and returns true, if the write expects another value than the key has. */
function failsComparison(
  env: RedisEnv,
  state: RedisState,
  effects: RedisEffects,
  call: OpId,
  query: WriteCommand,
): boolean {
  if (query.kind !== 'set' || query.expected === undefined) return false;
  const { key, expected } = query;
  const found = lookUpKey(env, state, effects, key)?.value ?? null;
  const matches = found === expected;
  // The time that was left of a TTL says nothing about a write that replaces it.
  if (!matches || found === null) traceExpiry(env, state, effects, call, key);
  if (matches) return false;

  traceRead(env, state, effects, call, key);
  effects.because?.(isScript(query) ? rules.valueDiffers : rules.keyExists, {
    node: env.self,
    key,
    value: formatValueOrNone(found),
    expected: formatValueOrNone(expected),
  });
  effects.reply(call, { kind: 'result', status: 'fail', compared: true, error: isScript(query) ? NO_MATCH : NOT_SET });
  return true;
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
  const good = goodReplicas(env, state);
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

/**
 * The replicas that count towards min-replicas-to-write. Redis caches their number, and counts again once a second and
 * when one disconnects (refreshGoodSlavesCount). A master that resumes therefore goes by their lag before the stall,
 * and runs the commands that were waiting before it notices that its replicas have left.
 */
function goodReplicas(env: RedisEnv, state: RedisState): readonly ReplicaReport[] {
  const { stall } = state;
  const countedAtUs = stall?.startUs ?? env.activeUs();
  const wasCommandWaiting = stall !== undefined && env.activeUs() - env.messageAgeUs() <= stall.endUs;
  const replicas = wasCommandWaiting ? stall.replicas : connectedReplicas(env, state);
  return replicas.filter(({ lastReportUs }) => countedAtUs - lastReportUs <= env.config.maxLagUs + ROUNDING_US);
}

function newValue(
  env: RedisEnv,
  op: OpId,
  { key, value, ttlUs }: Extract<RedisCommand, { kind: 'set' }>,
): ReplicatedWrite {
  const write = { key, value, isCounter: false };
  return ttlUs === undefined ? write : { ...write, expiry: { deadlineUs: env.clockUs() + ttlUs, ttlUs, op } };
}

function incrementValue(current: ReplicatedWrite | undefined, key: string, by: number): ReplicatedWrite | undefined {
  const sum = Number(current?.value ?? '0') + by;
  return Number.isSafeInteger(sum) ? { ...current, key, value: String(sum), isCounter: true } : undefined;
}
