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

// The coordinator's side of a read. It has up to three rounds, which share one read_request_timeout. For a QUORUM read
// on a, with the replicas a, b and c:
//
//   digests   a reads its own row, and asks b for a *digest* (a hash of its row). If they match, the read returns.
//             If b is slow, a also asks c, which is called a *speculative retry*.
//   rows      After a mismatch, a asks the same replicas for their full rows.
//   repair    a merges those, and updates the stale replicas (read-repair.ts).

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

  const alwaysSpeculates = env.config.speculativeRetry === 'ALWAYS';
  const needsOnlySelf = required === 1 && replicas[0] === env.self && !alwaysSpeculates;
  if (needsOnlySelf && callback === undefined) {
    answerLocally(env, state, effects, op, key, level);
    return undefined;
  }

  const contactedCount = alwaysSpeculates ? Math.min(required + 1, replicas.length) : required;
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
    maySpeculate: contactedCount === required && contactedCount < replicas.length,
    startUs: env.monotonicUs(),
    responded: [],
    rows: [],
    fullRow: undefined,
    merged: EMPTY_LWW_ROW,
    callback,
  };
  state.tasks.set(task.id, task);
  startReadTimer(env, state, effects, task);
  if (effects.because !== undefined) explainRequests(env, effects, task);
  fetchRowAndDigests(env, state, effects, task);
  return undefined;
}

/** Answers a client from this node's replica alone, which needs no task. */
function answerLocally(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  op: OpId,
  key: string,
  level: ConsistencyLevel,
): void {
  const row = readLocalRow(env, state, effects, key);
  if (effects.because !== undefined) explainReadResult(env, effects, [env.self], level, key, row);
  recordRead(effects, [env.self], row);
  effects.because?.(rules.localRead, { node: env.self, level });
  effects.reply(op, { kind: 'result', status: 'ok', value: rowValue(row) });
}

function explainRequests({ self }: CassandraEnv, effects: CassandraEffects, task: ReadTask): void {
  const { level, required: need, replicas, contactedCount } = task;
  const full = replicas[0] as MachineId;
  const digests = replicas.slice(1, contactedCount);
  effects.because?.(rules.readSent, { coordinator: self, full, digests, level, need });
  if (contactedCount === 1) effects.because?.(rules.rowRequested, { node: self, full, level });
  else if (full === self) effects.because?.(rules.digestsRequested, { node: self, digests, level, need });
}

/** The first round: asks the nearest replica for the row, and the other contacted ones for digests. */
function fetchRowAndDigests(env: CassandraEnv, state: CassandraState, effects: CassandraEffects, task: ReadTask): void {
  const { id, key, replicas, contactedCount } = task;
  for (let i = 0; i < contactedCount; i++)
    if (replicas[i] !== env.self) effects.send(replicas[i] as MachineId, { kind: 'fetch', id, key, digest: i > 0 });

  // Handle the local response last: it either completes the read or records which responses are
  // outstanding.
  if (isContacted(task, env.self)) {
    const isDigest = replicas[0] !== env.self;
    collectResponse(env, state, effects, task, env.self, readLocalRow(env, state, effects, key), isDigest);
  } else if (effects.because !== undefined) recordWait(effects, task);
}

function isContacted({ replicas, contactedCount }: ReadTask, node: MachineId): boolean {
  const index = replicas.indexOf(node);
  return index >= 0 && index < contactedCount;
}

/** The replicas that were asked and have not responded. */
function missingReplicas({ replicas, contactedCount, responded }: ReadTask): readonly MachineId[] {
  return replicas.slice(0, contactedCount).filter((replica) => !responded.includes(replica));
}

/**
 * Orders replicas like GossipingPropertyFileSnitch: this node, its data centre, then the rest. Within each group, the
 * `unscored` replicas come first: they have not answered a read since they were marked down, so no latency counts
 * against them.
 */
function liveReplicasByProximity(env: CassandraEnv, state: CassandraState, key: string): readonly MachineId[] {
  const { ring } = env.config;
  const near = ring.replicasLocalFirst(key, env.self);
  if (state.peers.downCount === 0 && state.unscored.size === 0 && ring.dataCentreCount === 1) return near;

  const rank = (peer: MachineId): number => {
    if (peer === env.self) return 0;
    const isUnscored = state.unscored.has(peer);
    if (ring.dataCentreOf(peer) === ring.dataCentreOf(env.self)) return isUnscored ? 1 : 2;
    return isUnscored ? 3 : 4;
  };
  // The sort is stable, so replicas of equal rank stay in ring order.
  return near.filter((peer) => state.peers.isUp(peer)).sort((a, b) => rank(a) - rank(b));
}

/**
 * One timer fires first for the speculative retry, and is then reset for the rest of the read
 * timeout.
 */
function startReadTimer(env: CassandraEnv, state: CassandraState, effects: CassandraEffects, task: ReadTask): void {
  const { readTimeoutUs, speculativeRetry } = env.config;
  let waitUs = readTimeoutUs;
  // With `99p`, the retry is due after the 99th percentile of this node's read latencies.
  if (speculativeRetry === '99p' && task.maySpeculate) {
    // The percentile is recomputed once per read_request_timeout.
    if (task.startUs - state.speculateUpdatedUs >= readTimeoutUs) {
      state.speculateUpdatedUs = task.startUs;
      state.speculateAfterUs = state.latency.read(0.99) ?? state.speculateAfterUs;
    }
    waitUs = Math.min(state.speculateAfterUs, readTimeoutUs);
  }
  if (waitUs >= readTimeoutUs) task.maySpeculate = false;
  effects.timer(cassandraTimers.readTimer, task.id, waitUs, waitUs);
}

function recordWait(effects: CassandraEffects, task: ReadTask): void {
  const what = task.round === 'digests' ? 'responses to the read' : 'full rows';
  // Digests alone cannot answer a read.
  const lacksRow = task.round === 'digests' && task.fullRow === undefined;
  const need = lacksRow ? Math.max(task.required, task.responded.length + 1) : task.required;
  effects.awaits?.(task.op, {
    need,
    of: task.replicas.slice(0, task.contactedCount),
    have: task.responded.slice(),
    what,
  });
}

export function onReadTimer(env: CassandraEnv, state: CassandraState, effects: CassandraEffects, task: ReadTask): void {
  if (task.round === 'digests' && task.maySpeculate) {
    speculate(env, effects, task);
    return;
  }

  state.tasks.delete(task.id);
  const { readTimeoutUs } = env.config;
  if (task.round === 'repair') {
    effects.because?.(rules.repairTimedOut, { missing: missingReplicas(task), timeout: readTimeoutUs });
    // The error reports one response too few, however many replicas acknowledged the repair.
    finishRead(env, state, effects, task, readTimeoutError(task.required - 1));
    return;
  }

  effects.because?.(rules.readTimedOut, {
    level: task.level,
    need: task.required,
    received: task.responded.length,
    timeout: readTimeoutUs,
    missing: missingReplicas(task),
  });
  finishRead(env, state, effects, task, readTimeoutError(task.responded.length));
}

/**
 * speculative_retry: queries one more replica because a response is late. Requests the full row if
 * none has arrived yet.
 */
function speculate(env: CassandraEnv, effects: CassandraEffects, task: ReadTask): void {
  task.maySpeculate = false;
  const peer = task.replicas[task.contactedCount] as MachineId;
  task.contactedCount++;
  const afterUs = env.monotonicUs() - task.startUs;
  const remainingUs = Math.max(0, env.config.readTimeoutUs - afterUs);
  effects.timer(cassandraTimers.readTimer, task.id, remainingUs, remainingUs);
  if (effects.because !== undefined) {
    const unreachable = missingReplicas(task).filter((replica) => replica !== peer);
    effects.because(rules.speculated, { after: afterUs, peer, unreachable });
    recordWait(effects, task);
  }
  effects.send(peer, { kind: 'fetch', id: task.id, key: task.key, digest: task.fullRow !== undefined });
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

/** Adds a response to the `digests` or `rows` round, and ends that round if it has enough. */
function collectResponse(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  task: ReadTask,
  from: MachineId,
  row: LwwRow,
  isDigest: boolean,
): void {
  task.responded.push(from);
  task.rows.push(row);
  if (!isDigest) task.fullRow ??= row;
  if (effects.because !== undefined) recordWait(effects, task);
  if (task.rows.length < task.required) return;
  if (task.round === 'rows') {
    startReadRepair(env, state, effects, task);
    return;
  }

  // After a speculative retry, enough digests may arrive before the row itself.
  if (task.fullRow === undefined) return;
  if (!areAllEqual(task.rows)) {
    fetchRows(env, state, effects, task);
    return;
  }

  state.tasks.delete(task.id);
  effects.cancel(cassandraTimers.readTimer, task.id);
  // A purely local read says nothing about the latency of other replicas.
  if (task.contactedCount > 1 || from !== env.self) state.latency.add(env.monotonicUs() - task.startUs);
  if (effects.because !== undefined)
    explainReadResult(env, effects, task.responded.slice(), task.level, task.key, task.fullRow);
  finishRead(env, state, effects, task, task.fullRow);
}

function areAllEqual(rows: readonly LwwRow[]): boolean {
  for (let i = 1; i < rows.length; i++) if (!areLwwRowsEqual(rows[0] as LwwRow, rows[i] as LwwRow)) return false;
  return true;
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
  if (isContacted(task, env.self))
    collectResponse(env, state, effects, task, env.self, readLocalRow(env, state, effects, task.key), false);
}
