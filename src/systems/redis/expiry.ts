import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { logShipping, redisTimers } from './replication.ts';
import { rules } from './rules.ts';
import type { RedisEffects, RedisEnv, RedisState, ReplicatedWrite } from './types.ts';

// Key expiry (expire.c, and expireIfNeeded in db.c). `SET x 1 NX PX 30000` is logged and replicated with a deadline: the
// master's wall clock plus 30 s. Each server compares that deadline with its own wall clock. A failover or a restart
// therefore leaves it as it is, but a server whose clock is 20 s ahead ends it after 10 s.
//
// Only a master deletes an expired key, and it replicates that as DEL. A replica just hides the key from its clients.

/** How often a master looks for expired keys (hz 10). */
const EXPIRE_CYCLE_US = 100_000;

export const hasExpired = ({ expiry }: ReplicatedWrite, clockUs: number): boolean =>
  expiry !== undefined && expiry.deadlineUs <= clockUs;

/** A FAILOVER pauses all writes, even those of the master itself. */
const mayDelete = ({ self }: RedisEnv, { source, successor }: RedisState): boolean =>
  source === self && successor === NO_MACHINE;

/** The value that a command finds, unless it has expired. A master then deletes it. */
export function lookUpKey(
  env: RedisEnv,
  state: RedisState,
  effects: RedisEffects,
  key: string,
): ReplicatedWrite | undefined {
  const stored = state.keys.get(key);
  if (stored !== undefined && !hasExpired(stored, env.clockUs())) return stored;
  if (stored !== undefined && mayDelete(env, state)) deleteExpired(env, state, effects, stored);
  effects.recordExpiry(key);
  return undefined;
}

function deleteExpired(env: RedisEnv, state: RedisState, effects: RedisEffects, write: ReplicatedWrite): void {
  const { key, expiry } = write;
  if (expiry === undefined) return;
  effects.withOp(NO_OP, () => {
    effects.recordExpiry(key, expiry.op);
    effects.because?.(rules.expiredKeyDeleted, { node: env.self, key, ttl: expiry.ttlUs, op: expiry.op });
    logShipping.append(env, state, effects, { key, value: null, isCounter: false, expiry });
    logShipping.applyAll(state);
  });
}

/** Handles both expiry timers. */
export function runExpireCycle(env: RedisEnv, state: RedisState, effects: RedisEffects): void {
  const expired = [...state.expiringKeys.map.values()].filter((write) => hasExpired(write, env.clockUs()));
  if (mayDelete(env, state)) for (const write of expired) deleteExpired(env, state, effects, write);
  scheduleExpiry(env, state, effects);
}

/** `nextDeadline` ends a skip of idle time, and `expireCycle` notices that the clock has jumped. */
export function scheduleExpiry(env: RedisEnv, state: RedisState, effects: RedisEffects): void {
  if (state.source !== env.self || state.expiringKeys.size === 0) return;
  let deadlineUs = Number.POSITIVE_INFINITY;
  for (const { expiry } of state.expiringKeys.map.values())
    deadlineUs = Math.min(deadlineUs, expiry?.deadlineUs ?? deadlineUs);

  const leftUs = Math.ceil(deadlineUs - env.clockUs());
  effects.withOp(NO_OP, () => {
    if (leftUs > 0) effects.timer(redisTimers.nextDeadline, 0, leftUs, leftUs);
    effects.timer(redisTimers.expireCycle, 0, EXPIRE_CYCLE_US, EXPIRE_CYCLE_US);
  });
}

/** Records what a GET or a failed comparison has read. */
export function traceRead(env: RedisEnv, state: RedisState, effects: RedisEffects, call: OpId, key: string): void {
  if (effects.read === undefined) return;
  const stored = state.keys.get(key);
  const isHidden = stored !== undefined && hasExpired(stored, env.clockUs());
  effects.read(call, isHidden ? { stateOf: (_version, current) => current && 'superseded' } : undefined);
}

/** Records what the key's deadline, if it has or had one, means for a GET or a comparison. */
export function traceExpiry(env: RedisEnv, state: RedisState, effects: RedisEffects, call: OpId, key: string): void {
  if (effects.because === undefined) return;
  const latest = state.keys.get(key) ?? state.log.items.findLast(({ change }) => change.key === key)?.change;
  if (latest?.expiry === undefined) return;

  const left = latest.expiry.deadlineUs - env.clockUs();
  const facts = { node: env.self, key, ttl: latest.expiry.ttlUs, left, call, timedWrite: latest.expiry.op };
  if (latest.value === null) effects.because(rules.keyExpired, facts);
  else effects.because(left > 0 ? rules.keyNotExpired : rules.expiredKeyHidden, facts);
}
