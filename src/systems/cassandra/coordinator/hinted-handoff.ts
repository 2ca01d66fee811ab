import type { MachineId } from '../../../core/ids.ts';
import { formatDuration } from '../../../core/units.ts';
import { type LwwRow, newestTimestamp } from '../../../protocols/last-write-wins.ts';
import type { Hint } from '../messages.ts';
import { rules } from '../rules.ts';
import {
  type CassandraEffects,
  type CassandraEnv,
  type CassandraState,
  cassandraTimers,
  HINT_DISPATCH_INTERVAL_US,
  type WriteTask,
} from '../state.ts';

// Hinted handoff (hints/HintsService). A *hint* is a write that a coordinator keeps for a replica that missed it, the
// hint's `target`. If c misses `set x 1 @a`:
//
//   storeHint      a keeps the hint in memory, where a crash would lose it.
//   onHintsTimer   Within 10 s, a writes it to disk. Every 10 s, a sends it to c, unless c is marked down.
//   onHintAck      c has applied the write, so a deletes the hint.
//
// Hint ids increase, and the hints up to `state.lastFlushedHintId` have been written to disk.

/** Returns whether a hint was stored. `why` completes the explanation "a stored a hint for c, which …". */
export function storeHint(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  target: MachineId,
  key: string,
  row: LwwRow,
  { op, gcGraceUs }: WriteTask,
  why: string,
): boolean {
  const skipReason = reasonToSkipHint(env, state, target);
  if (skipReason !== undefined) {
    effects.because?.(rules.hintRefused, { coordinator: env.self, target, key, why: skipReason });
    return false;
  }

  const id = state.nextHintId++;
  state.hints.set(id, { id, target, key, row, storedAtUs: env.clockUs(), gcGraceUs, op });
  effects.because?.(rules.hintStored, {
    coordinator: env.self,
    target,
    key,
    why,
    state: state.peers.isUp(target) ? 'had not acknowledged it in time' : 'was marked down',
  });
  return true;
}

function reasonToSkipHint(env: CassandraEnv, state: CassandraState, target: MachineId): string | undefined {
  const { hints: isEnabled, maxHintWindowUs } = env.config;
  if (!isEnabled) return 'hinted_handoff_enabled=false';

  const limit = (): string => `max_hint_window (${formatDuration(maxHintWindowUs)})`;
  const downSinceUs = state.peers.downSinceUs[target] as number;
  if (!state.peers.isUp(target) && env.monotonicUs() - downSinceUs > maxHintWindowUs)
    return `it had been marked down for longer than ${limit()}`;

  // hint_window_persistent_enabled (StorageProxy.shouldHint).
  const oldest = findOldestHint(state, target);
  if (oldest !== undefined && env.clockUs() - oldest.storedAtUs > maxHintWindowUs)
    return `the oldest undelivered hint for it was older than ${limit()}`;
  return undefined;
}

function findOldestHint(state: CassandraState, target: MachineId): Hint | undefined {
  // Hints are kept oldest first.
  for (const hint of state.hints.map.values()) if (hint.target === target) return hint;
  return undefined;
}

/**
 * Every 10 s, writes buffered hints to disk and sends hints to live peers. Unacknowledged hints are
 * resent the next time.
 */
export function onHintsTimer(env: CassandraEnv, state: CassandraState, effects: CassandraEffects): void {
  effects.timer(cassandraTimers.hints, 0, HINT_DISPATCH_INTERVAL_US, HINT_DISPATCH_INTERVAL_US);
  if (state.hints.size === 0) return;

  const clockUs = env.clockUs();
  for (const hint of [...state.hints.map.values()]) {
    if (hint.id > state.lastFlushedHintId) env.disk.write({ kind: 'hint stored', hint });
    if (!state.peers.isUp(hint.target)) continue;

    effects.serving(hint.op);
    // A hint older than gc_grace_seconds could resurrect a value whose tombstones have been purged (Hint.isLive).
    const ageUs = clockUs - hint.storedAtUs;
    const isExpired = ageUs > Math.min(hint.gcGraceUs, env.config.gcGraceUs);
    if (isExpired) expireHint(env, state, effects, hint, ageUs);
    else sendHint(env, effects, hint);
  }
  state.lastFlushedHintId = state.nextHintId - 1;
}

function expireHint(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  { id, key, target }: Hint,
  ageUs: number,
): void {
  const limit = ageUs > env.config.gcGraceUs ? 'gc_grace_seconds' : 'the gc_grace_seconds in force at the write';
  effects.because?.(rules.hintExpired, { key, target, age: ageUs, limit });
  deleteHint(env, state, id);
}

function sendHint(env: CassandraEnv, effects: CassandraEffects, hint: Hint): void {
  effects.because?.(rules.hintSent, {
    coordinator: env.self,
    target: hint.target,
    key: hint.key,
    ts: newestTimestamp(hint.row),
  });
  effects.send(hint.target, { kind: 'hint', id: hint.id, key: hint.key, row: hint.row });
}

export function onHintAck(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  from: MachineId,
  id: number,
): void {
  const hint = state.hints.get(id);
  if (hint === undefined) return;
  effects.because?.(rules.hintDelivered, { coordinator: env.self, target: from, key: hint.key });
  deleteHint(env, state, id);
}

function deleteHint(env: CassandraEnv, state: CassandraState, id: number): void {
  state.hints.delete(id);
  if (id <= state.lastFlushedHintId) env.disk.write({ kind: 'hint gone', id });
}
