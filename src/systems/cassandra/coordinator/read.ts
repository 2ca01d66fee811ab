import type { MachineId, OpId } from '../../../core/ids.ts';
import { areLwwRowsEqual, EMPTY_LWW_ROW, type LwwRow } from '../../../protocols/last-write-wins.ts';
import { blockFor, type ConsistencyLevel, countedReplicas } from '../consistency-levels.ts';
import { readTimeoutError } from '../errors.ts';
import type { QueryResult, ReplicaReadResponse } from '../messages.ts';
import { rowValue } from '../row-values.ts';
import { rules } from '../rules.ts';
import {
  type CassandraEffects,
  type CassandraEnv,
  type CassandraState,
  cassandraTimers,
  type ReadTask,
  readLocalRow,
} from '../state.ts';
import { rejectAsUnavailable } from './availability.ts';
import { startReadRepair } from './read-repair.ts';
import { explainReadResult, finishRead, recordRead, startNextReadRound } from './read-rounds.ts';

export function onRead(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  op: OpId,
  key: string,
  level: ConsistencyLevel,
): void {
  const failure = startRead(env, state, effects, op, key, level, undefined);
  if (failure !== undefined) effects.reply(op, failure);
}

/**
 * Queries as many replicas as the level requires: the nearest for the row, the others for digests.
 * Returns an Unavailable error if too few are up. Any other result goes to the callback or, without
 * one, to the client.
 */
export function startRead(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  op: OpId,
  key: string,
  level: ConsistencyLevel,
  callback: ReadTask['callback'],
): QueryResult | undefined {
  const replicas = countedReplicas(level, env.config.ring, env.self, liveReplicasByProximity(env, state, key));
  const required = blockFor(level, env.config.ring);
  if (replicas.length < required) return rejectAsUnavailable(env, state, effects, key, level);
  const needsOnlySelf = required === 1 && replicas[0] === env.self && env.config.speculativeRetry !== 'ALWAYS';
  if (needsOnlySelf && callback === undefined) {
    const row = readLocalRow(env, state, effects, key);
    if (effects.because !== undefined) explainReadResult(effects, [env.self], level, key, row);
    recordRead(effects, [env.self], row);
    effects.because?.(rules.localRead, { node: env.self, level });
    effects.reply(op, { kind: 'result', status: 'ok', value: rowValue(row) });
    return undefined;
  }
  const contactedCount = env.config.speculativeRetry === 'ALWAYS' ? Math.min(required + 1, replicas.length) : required;
  const task: ReadTask = {
    kind: 'read',
    id: state.nextTaskId++,
    op,
    key,
    level,
    required,
    replicas,
    contactedCount,
    round: 'digests',
    speculated: contactedCount > required || contactedCount === replicas.length,
    startUs: env.monotonicUs(),
    responded: [],
    rows: [],
    fullRowIndex: -1,
    merged: EMPTY_LWW_ROW,
    callback,
  };
  state.tasks.set(task.id, task);
  startReadTimer(env, state, effects, task);
  effects.because?.(rules.readSent, {
    coordinator: env.self,
    full: replicas[0] as MachineId,
    digests: replicas.slice(1, contactedCount),
    level,
    need: required,
  });
  if (contactedCount === 1)
    effects.because?.(rules.rowRequested, { node: env.self, full: replicas[0] as MachineId, level });
  else if (replicas[0] === env.self)
    effects.because?.(rules.digestsRequested, {
      node: env.self,
      digests: replicas.slice(1, contactedCount),
      level,
      need: required,
    });
  for (let i = 0; i < contactedCount; i++)
    if (replicas[i] !== env.self)
      effects.send(replicas[i] as MachineId, { kind: 'fetch', id: task.id, key, digest: i > 0 });
  // Handle the local response last: it either completes the read or records which responses are
  // outstanding.
  const selfIndex = replicas.indexOf(env.self);
  if (effects.because !== undefined && (selfIndex < 0 || selfIndex >= contactedCount)) recordWait(effects, task);
  if (selfIndex >= 0 && selfIndex < contactedCount)
    collectResponse(env, state, effects, task, env.self, readLocalRow(env, state, effects, key), selfIndex > 0);
  return undefined;
}

/**
 * Orders replicas like GossipingPropertyFileSnitch: this node, its data centre, then the rest.
 * Within each group, replicas with no latency score since they came back up precede ring order.
 */
function liveReplicasByProximity(env: CassandraEnv, state: CassandraState, key: string): readonly MachineId[] {
  const { ring } = env.config;
  const near = ring.replicasLocalFirst(key, env.self);
  if (state.peers.downCount === 0 && state.unscored.size === 0 && ring.dataCentreCount === 1) return near;
  const live = near.filter((peer) => state.peers.isUp(peer));
  const rank = (peer: MachineId): number =>
    peer === env.self
      ? 0
      : (state.unscored.has(peer) ? 1 : 2) + (ring.dataCentreOf(peer) === ring.dataCentreOf(env.self) ? 0 : 2);
  return live
    .map((peer, i) => ({ p: peer, at: rank(peer) * live.length + i }))
    .sort((a, b) => a.at - b.at)
    .map((x) => x.p);
}

/**
 * One timer fires first for the speculative retry, and is then reset for the rest of the read
 * timeout.
 */
function startReadTimer(env: CassandraEnv, state: CassandraState, effects: CassandraEffects, task: ReadTask): void {
  const { readTimeoutUs, speculativeRetry } = env.config;
  let waitUs = readTimeoutUs;
  if (speculativeRetry === '99p' && !task.speculated) {
    // The percentile is recomputed once per read_request_timeout.
    if (task.startUs - state.speculateSetUs >= readTimeoutUs) {
      state.speculateSetUs = task.startUs;
      state.speculateUs = state.latency.read(0.99) ?? state.speculateUs;
    }
    waitUs = Math.min(state.speculateUs, readTimeoutUs);
  }
  if (waitUs >= readTimeoutUs) task.speculated = true;
  effects.timer(cassandraTimers.readTimer, task.id, waitUs, waitUs);
}

function recordWait(effects: CassandraEffects, task: ReadTask): void {
  const what = task.round === 'digests' ? 'responses to the read' : 'full rows';
  // Digests alone cannot answer a read.
  const need = Math.max(
    task.required,
    task.round === 'digests' && task.fullRowIndex < 0 ? task.responded.length + 1 : 0,
  );
  effects.awaits?.(task.op, {
    need,
    of: task.replicas.slice(0, task.contactedCount),
    have: task.responded.slice(),
    what,
  });
}

export function onReadTimer(env: CassandraEnv, state: CassandraState, effects: CassandraEffects, task: ReadTask): void {
  if (task.round === 'digests' && !task.speculated) {
    speculate(env, effects, task);
    return;
  }
  state.tasks.delete(task.id);
  const { readTimeoutUs } = env.config;
  if (task.round === 'repair') {
    const missing = task.replicas.slice(0, task.contactedCount).filter((peer) => !task.responded.includes(peer));
    effects.because?.(rules.repairTimedOut, { missing, timeout: readTimeoutUs });
    finishRead(env, state, effects, task, readTimeoutError(task.required - 1));
    return;
  }
  if (effects.because !== undefined) {
    const missing = task.replicas.slice(0, task.contactedCount).filter((peer) => !task.responded.includes(peer));
    effects.because?.(rules.readTimedOut, {
      level: task.level,
      need: task.required,
      received: task.responded.length,
      timeout: readTimeoutUs,
      missing,
    });
  }
  finishRead(env, state, effects, task, readTimeoutError(task.responded.length));
}

/**
 * speculative_retry: queries one more replica because a response is late. Requests the full row if
 * none has arrived yet.
 */
function speculate(env: CassandraEnv, effects: CassandraEffects, task: ReadTask): void {
  task.speculated = true;
  const peer = task.replicas[task.contactedCount] as MachineId;
  task.contactedCount++;
  const afterUs = env.monotonicUs() - task.startUs;
  const remainingUs = Math.max(0, env.config.readTimeoutUs - afterUs);
  effects.timer(cassandraTimers.readTimer, task.id, remainingUs, remainingUs);
  if (effects.because !== undefined) {
    const unreachable = task.replicas
      .slice(0, task.contactedCount - 1)
      .filter((replica) => !task.responded.includes(replica));
    effects.because(rules.speculated, { after: afterUs, peer, unreachable });
    recordWait(effects, task);
  }
  effects.send(peer, { kind: 'fetch', id: task.id, key: task.key, digest: task.fullRowIndex >= 0 });
}

export function onReplicaReadResponse(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  from: MachineId,
  message: ReplicaReadResponse,
): void {
  if (state.unscored.size > 0) state.unscored.delete(from);
  const task = state.tasks.get(message.id);
  if (task !== undefined && task.kind === 'read')
    collectResponse(env, state, effects, task, from, message.row, message.digest);
}

function collectResponse(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  task: ReadTask,
  from: MachineId,
  row: LwwRow,
  digest: boolean,
): void {
  task.responded.push(from);
  task.rows.push(row);
  if (!digest && task.fullRowIndex < 0) task.fullRowIndex = task.rows.length - 1;
  if (effects.because !== undefined) recordWait(effects, task);
  if (task.rows.length < task.required || (task.fullRowIndex < 0 && task.round === 'digests')) return;
  if (task.round === 'rows') {
    startReadRepair(env, state, effects, task);
    return;
  }
  const first = task.rows[0] as LwwRow;
  for (let i = 1; i < task.rows.length; i++) {
    if (areLwwRowsEqual(first, task.rows[i] as LwwRow)) continue;
    fetchRows(env, state, effects, task);
    return;
  }
  state.tasks.delete(task.id);
  effects.cancel(cassandraTimers.readTimer, task.id);
  // A purely local read says nothing about the latency of other replicas.
  if (task.contactedCount > 1 || from !== env.self) state.latency.add(env.monotonicUs() - task.startUs);
  if (effects.because !== undefined) explainReadResult(effects, task.responded.slice(), task.level, task.key, first);
  finishRead(env, state, effects, task, task.rows[task.fullRowIndex] as LwwRow);
}

/** After a digest mismatch, requests the full row from every replica contacted so far. */
function fetchRows(env: CassandraEnv, state: CassandraState, effects: CassandraEffects, task: ReadTask): void {
  effects.because?.(rules.digestMismatch, { from: task.responded.slice() });
  startNextReadRound(env, state, effects, task, 'rows');
  task.responded = [];
  task.rows = [];
  for (let i = 0; i < task.contactedCount; i++) {
    if (task.replicas[i] !== env.self)
      effects.send(task.replicas[i] as MachineId, { kind: 'fetch', id: task.id, key: task.key, digest: false });
  }
  if (effects.because !== undefined) recordWait(effects, task);
  if (task.replicas.indexOf(env.self) >= 0 && task.replicas.indexOf(env.self) < task.contactedCount)
    collectResponse(env, state, effects, task, env.self, readLocalRow(env, state, effects, task.key), false);
}
