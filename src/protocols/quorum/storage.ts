import type { MachineId } from '../../core/ids.ts';
import { actorId, nodeOfActor, type VersionVector, vectorCountOf } from '../version-vector.ts';
import { quorumRules as rule } from './rules.ts';
import type {
  HandoffHint,
  QuorumClientMessage,
  QuorumDataModel,
  QuorumEffects,
  QuorumEnv,
  QuorumLogRecord,
  QuorumState,
  TrackedWrite,
} from './types.ts';

/** The log length that triggers the first compaction. */
export const MIN_COMPACTION_RECORDS = 1024;

/** The part of a node's state that its disk restores. */
export type StoredState<K> = Pick<QuorumState<K>, 'data' | 'hints' | 'hintHomes' | 'dotCounters'>;

function hintKey(home: MachineId, key: string): string {
  return `${home} ${key}`;
}

/** This node's value for a key, merged with any hints that it holds for the key. */
export function readWithHints<K, W>(store: QuorumDataModel<K, W>, state: StoredState<K>, key: string): K {
  let copy = state.data.get(key) ?? store.empty;
  if (state.hints.size === 0) return copy;
  for (const home of state.hintHomes.get(key) ?? [])
    copy = store.merge(copy, (state.hints.get(hintKey(home, key)) as HandoffHint<K>).copy);
  return copy;
}

function setHint<K>(state: StoredState<K>, hint: HandoffHint<K>): void {
  const { home, key } = hint;
  state.hints.set(hintKey(home, key), hint);
  const homes = state.hintHomes.get(key) ?? [];
  if (!homes.includes(home)) state.hintHomes.set(key, [...homes, home]);
}

function deleteHint<K>(state: StoredState<K>, home: MachineId, key: string): void {
  state.hints.delete(hintKey(home, key));
  const homes = state.hintHomes.get(key)?.filter((other) => other !== home) ?? [];
  if (homes.length === 0) state.hintHomes.delete(key);
  else state.hintHomes.set(key, homes);
}

/**
 * Applies a client's update with a dot that this node has never used, even if it has since handed
 * off the key's data.
 */
export function applyClientUpdate<K, W, C>(
  env: QuorumEnv<K, C>,
  store: QuorumDataModel<K, W>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  { key, change, by, cart }: Extract<QuorumClientMessage<W>, { kind: 'put' }>,
  existing: K,
): K {
  const vector = store.vectorOf(existing);
  const last = state.dotCounters.get(key) ?? 0;
  const server = store.usesActorEpochs === true ? currentActor(env.self, vector, last) : env.self;
  const count = Math.max(last, vectorCountOf(vector, server)) + 1;
  const dot = { server, count, atUs: env.clockUs() };
  const updated = store.write(existing, change, dot, by);
  if (effects.wrote !== undefined) {
    const write = store.track(existing, change, dot, by);
    if (write !== undefined) effects.wrote(by, { write, cart } satisfies TrackedWrite);
  }
  // A removal from a set uses no dot. Counting it would look like a forgotten update later.
  if (store.usesActorEpochs !== true || vectorCountOf(store.vectorOf(updated), server) >= count)
    state.dotCounters.set(key, count);
  return updated;
}

/**
 * The actor of this node's next update. If the node no longer has its last update, it starts a new
 * epoch, numbered after that update: a higher count for the old actor would mark the forgotten
 * updates as removed (maybe_new_key_epoch in riak_kv_vnode.erl).
 */
function currentActor(self: MachineId, vector: VersionVector, lastCount: number): MachineId {
  return (
    vector.find(({ server, count }) => nodeOfActor(server) === self && count >= lastCount)?.server ??
    actorId(self, lastCount)
  );
}

/**
 * Stores a value for each node in `homes`: as local data for this node, and as a hint for any
 * other. Returns true if the local data changed.
 */
export function storeReplica<K, W, C>(
  env: QuorumEnv<K, C>,
  store: QuorumDataModel<K, W>,
  state: QuorumState<K>,
  key: string,
  copy: K,
  homes: readonly MachineId[],
): boolean {
  let changed = false;
  const count = state.dotCounters.get(key) ?? 0;
  for (const home of homes) {
    if (home !== env.self) {
      storeHint(env, store, state, { home, key, copy });
      continue;
    }
    const existing = state.data.get(key);
    const merged = existing === undefined ? copy : store.merge(existing, copy);
    if (merged === existing) continue;
    changed = true;
    state.data.set(key, merged);
    env.disk.write({ kind: 'copy', key, copy: merged, count });
  }
  if (env.disk.length > state.compactAt) compact(env, state);
  return changed;
}

function storeHint<K, W, C>(
  env: QuorumEnv<K, C>,
  store: QuorumDataModel<K, W>,
  state: QuorumState<K>,
  { home, key, copy }: HandoffHint<K>,
): void {
  const name = hintKey(home, key);
  const existing = state.hints.get(name);
  const merged = existing === undefined ? copy : store.merge(existing.copy, copy);
  if (merged === existing?.copy) return;
  setHint(state, { home, key, copy: merged });
  env.disk.write({ kind: 'hint', home, key, copy: merged, count: state.dotCounters.get(key) ?? 0 });
}

/** Sends stored hints to the nodes that are up again. */
export function sendHintedHandoffs<K, W, C>(
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  isUp: (home: MachineId) => boolean,
): void {
  for (const { home, key, copy } of state.hints.map.values()) {
    if (!isUp(home)) continue;
    effects.because?.(rule.hintedHandoff, { at: env.self, key, home });
    effects.send(home, { kind: 'handoff', key, copy });
  }
}

/**
 * Deletes a delivered hint. A hint that has changed since it was sent is kept for the next handoff.
 */
export function onHandoffAck<K, C>(
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  from: MachineId,
  key: string,
  copy: K,
): void {
  const name = hintKey(from, key);
  if (state.hints.get(name)?.copy !== copy) return;
  deleteHint(state, from, key);
  env.disk.write({ kind: 'handed-off', home: from, key });
}

/** Replays the on-disk log after a crash. */
export function restoreFromDisk<K>(state: StoredState<K>, records: readonly QuorumLogRecord<K>[]): void {
  for (const record of records) {
    if (record.kind === 'handed-off') {
      deleteHint(state, record.home, record.key);
      continue;
    }
    const { key, count } = record;
    state.dotCounters.set(key, Math.max(state.dotCounters.get(key) ?? 0, count));
    if (record.kind === 'copy') state.data.set(key, record.copy);
    else if (record.kind === 'reaped') state.data.delete(key);
    else if (record.kind === 'hint') setHint(state, { home: record.home, key, copy: record.copy });
  }
}

function compact<K, C>(env: QuorumEnv<K, C>, state: QuorumState<K>): void {
  const records: QuorumLogRecord<K>[] = [...state.dotCounters.map].map(([key, count]) => ({
    kind: 'count',
    key,
    count,
  }));
  for (const [key, copy] of state.data.map)
    records.push({ kind: 'copy', key, copy, count: state.dotCounters.get(key) ?? 0 });
  for (const hint of state.hints.map.values())
    records.push({ kind: 'hint', ...hint, count: state.dotCounters.get(hint.key) ?? 0 });
  env.disk.rewrite(records);
  state.compactAt = MIN_COMPACTION_RECORDS + 2 * records.length;
}
