import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { applyEdit, explainRead, mergeReplicatedDocs, readWinningRevision, withBaseRevision } from './database.ts';
import type { RevId } from './revision-tree.ts';
import { EMPTY_TREE, mergeTrees, type RevisionTree, revisionStatus, winningRevision } from './revision-tree.ts';
import { rules } from './rules.ts';
import {
  type CoordinatorJob,
  type CouchConfig,
  type CouchEffects,
  type CouchEnv,
  type CouchResponse,
  type CouchState,
  couchTimers,
  type DocumentEdit,
  type DocumentEntry,
} from './types.ts';

/**
 * Cluster mode (CouchDB's fabric and mem3). Any node can coordinate, and it contacts all replicas
 * of the document's shard. A write is accepted even if fewer than w replicas store it; internal
 * replication updates the others later.
 */

/** How long a coordinator waits for replicas (CouchDB's `[fabric] request_timeout`). */
const REQUEST_TIMEOUT_US = 60_000_000;
/** A quarter of Erlang's net_ticktime. A node that is silent for four ticks is considered down. */
export const NET_TICK_INTERVAL_US = 15_000_000;
export const NET_TICKTIME_US = 60_000_000;
/** The delay before changes are pushed to the other replicas (CouchDB's `[mem3] sync_delay`). */
const SYNC_DELAY_US = 5_000_000;

/**
 * mem3_util:create_partition_map: the key's hash selects a shard, and shard replicas are assigned
 * to nodes round-robin.
 */
export function replicasOf(key: string, { q, n }: CouchConfig, size: number): readonly MachineId[] {
  const shard = Math.min(q - 1, Math.floor(crc32(key) / Math.ceil(0x1_0000_0000 / q)));
  return Array.from({ length: Math.min(n, size) }, (_, i) => (shard * Math.min(n, size) + i) % size).sort(
    (a, b) => a - b,
  );
}

function isPeerUp(env: CouchEnv, { lastContactUs }: CouchState, peer: MachineId): boolean {
  return (
    peer === env.self ||
    (env.connected(peer) && env.activeUs() - (lastContactUs[peer] ?? Number.NEGATIVE_INFINITY) < NET_TICKTIME_US)
  );
}

/** Coordinates a client request: a write if `edit` is given, otherwise a read. */
export function coordinateRequest(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  op: OpId,
  key: string,
  need: number,
  edit?: DocumentEdit,
): void {
  const { n } = env.config;
  const read = { op, key, edit: undefined, nextWrite: undefined };
  // r is capped at n, but w is not: such a write always ends with 202 Accepted.
  if (edit === undefined) startJob(env, state, effects, { ...read, quorum: Math.min(need, n) });
  else if (edit.kind === 'resolve' || edit.value === null) {
    // DELETE first checks that the document exists, always at the default quorum (chttpd_db).
    // `resolve` first reads the conflicts, from no more replicas than its write needs.
    const quorum = edit.kind === 'resolve' ? Math.min(need, env.config.r, n) : majoritySize(n);
    startJob(env, state, effects, { ...read, quorum, nextWrite: { edit, w: need } });
  } else {
    const isReplica = replicasOf(key, env.config, env.size).includes(env.self);
    const update = isReplica
      ? withBaseRevision(state.docs.get(key) ?? EMPTY_TREE, edit)
      : { ...edit, rev: edit.rev ?? edit.lastSeen };
    startJob(env, state, effects, { op, key, edit: update, quorum: need, nextWrite: undefined });
  }
}

function startJob(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  { op, key, edit, quorum, nextWrite }: Pick<CoordinatorJob, 'op' | 'key' | 'edit' | 'quorum' | 'nextWrite'>,
): void {
  const replicas = replicasOf(key, env.config, env.size);
  const live = replicas.filter((replica) => isPeerUp(env, state, replica));
  effects.because?.(rules.coordinated, { node: env.self, key, copies: replicas, need: quorum });
  const job: CoordinatorJob = {
    op,
    key,
    edit,
    nextWrite,
    quorum,
    replicas,
    calls: new Map(),
    results: [],
    trees: [],
  };
  state.jobs.set(op, job);
  const request = edit === undefined ? { kind: 'open', key } : { kind: 'edit', edit };
  for (const replica of live) {
    const call = effects.call('couchdb', replica, request, { silenceUs: NET_TICKTIME_US });
    job.calls.set(call, replica);
    state.workers.set(call, replica);
  }
  effects.timer(couchTimers.requestTimeout, op, REQUEST_TIMEOUT_US, REQUEST_TIMEOUT_US);
  tryFinish(env, state, effects, job);
}

export function onWorkerResponse(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  job: CoordinatorJob,
  call: OpId,
  response: CouchResponse | { kind: 'opened'; tree: RevisionTree },
): void {
  const from = job.calls.get(call);
  if (from === undefined) return;
  job.calls.delete(call);
  if (isPeerUp(env, state, from)) state.lastContactUs[from] = env.activeUs();
  if (response.kind === 'opened') job.trees.push([from, response.tree]);
  else job.results.push([from, response]);
  tryFinish(env, state, effects, job);
}

/** Stops waiting for a replica that has failed (CouchDB's rexi_DOWN message). */
export function onWorkerDown(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  job: CoordinatorJob,
  call: OpId,
): void {
  if (job.calls.delete(call)) tryFinish(env, state, effects, job);
}

export function onRequestTimeout(env: CouchEnv, state: CouchState, effects: CouchEffects, op: OpId): void {
  const job = state.jobs.get(op);
  if (job === undefined) return;
  effects.serving(op);
  explainSilence(env, effects, [...job.calls.values()]);
  const timedOut = job.edit === undefined || job.results.length === 0;
  if (timedOut) effects.because?.(rules.replicasTimedOut, { node: env.self, key: job.key, limit: REQUEST_TIMEOUT_US });
  finishJob(state, effects, job, timedOut ? timeoutError(job) : resultWithoutQuorum(env, effects, job));
}

function explainSilence(env: CouchEnv, effects: CouchEffects, awaited: readonly MachineId[]): void {
  const peers = awaited.filter((peer) => peer !== env.self);
  if (peers.length > 0) effects.because?.(rules.failureUndetected, { node: env.self, peers, limit: NET_TICKTIME_US });
}

/** fabric_doc_open reports a timeout, whereas fabric_doc_update reports only that no replica replied. */
function timeoutError({ edit }: CoordinatorJob): CouchResponse {
  return {
    kind: 'error',
    status: 500,
    error: 'error',
    reason: edit === undefined ? 'timeout' : 'internal_server_error',
  };
}

function tryFinish(env: CouchEnv, state: CouchState, effects: CouchEffects, job: CoordinatorJob): void {
  if (job.edit === undefined) tryFinishRead(env, state, effects, job);
  else tryFinishWrite(env, state, effects, job);
}

/**
 * fabric_doc_update: finishes when w replicas report the same revision, or when no response is
 * outstanding.
 */
function tryFinishWrite(env: CouchEnv, state: CouchState, effects: CouchEffects, job: CoordinatorJob): void {
  const agreeing = largestGroup(
    job.results.filter(([, { kind }]) => kind === 'written'),
    ([, result]) => ('rev' in result ? result.rev : undefined),
  );
  recordWait(effects, job, job.results, agreeing.length);
  const [first] = agreeing;
  if (first !== undefined && agreeing.length >= job.quorum) {
    effects.because?.(rules.written, { have: agreeing.map(([from]) => from), need: job.quorum });
    finishJob(state, effects, job, first[1]);
  } else if (job.calls.size === 0) finishJob(state, effects, job, resultWithoutQuorum(env, effects, job));
}

/** The most responses that report the same revision. */
function largestGroup<T>(responses: readonly T[], revOf: (response: T) => string | undefined): readonly T[] {
  return responses.reduce<readonly T[]>((largest, response) => {
    const group = responses.filter((other) => revOf(other) === revOf(response));
    return group.length > largest.length ? group : largest;
  }, []);
}

function resultWithoutQuorum(env: CouchEnv, effects: CouchEffects, job: CoordinatorJob): CouchResponse {
  const written = job.results.filter(([, { kind }]) => kind === 'written');
  const [first] = written;
  if (first?.[1].kind === 'written') {
    const have = written.map(([from]) => from);
    const missing = job.replicas.filter((replica) => !have.includes(replica));
    effects.because?.(missing.length === 0 ? rules.quorumExceedsReplicas : rules.accepted, {
      have,
      need: job.quorum,
      missing,
    });
    return { ...first[1], status: 202 };
  }
  if (job.results.length === 0) explainNoReplica(env, effects, job);
  return (
    job.results[0]?.[1] ?? {
      kind: 'error',
      status: 500,
      error: 'internal_server_error',
      reason: 'No DB shards could be opened.',
    }
  );
}

/**
 * fabric_doc_open: finishes when r replicas report the same revision, or when no response is
 * outstanding. Replies with the winner of the merged trees and repairs stale replicas.
 */
function tryFinishRead(env: CouchEnv, state: CouchState, effects: CouchEffects, job: CoordinatorJob): void {
  const agreeing = largestGroup(job.trees, ([, tree]) => winningRevision(tree)?.id);
  recordWait(effects, job, job.trees, agreeing.length);
  if (agreeing.length < job.quorum && job.calls.size > 0) return;
  const have = job.trees.map(([from]) => from);
  if (have.length === 0) {
    explainNoReplica(env, effects, job);
    finishJob(state, effects, job, { kind: 'error', status: 500, error: 'error', reason: 'read_failure' });
    return;
  }
  const merged = job.trees.reduce((all, [, tree]) => mergeTrees(all, tree), EMPTY_TREE);
  const result = readWinningRevision(merged);
  const { op, key, nextWrite } = job;
  if (job.trees.some(([, tree]) => tree.length < merged.length)) repairReplicas(env, state, effects, job, merged);
  if (nextWrite !== undefined && result.kind === 'document') {
    startJob(env, state, effects, {
      op,
      key,
      edit: withBaseRevision(merged, nextWrite.edit),
      quorum: nextWrite.w,
      nextWrite: undefined,
    });
    return;
  }
  effects.because?.(have.length < job.quorum ? rules.readQuorumMissed : rules.read, {
    node: env.self,
    have,
    need: job.quorum,
  });
  effects.read?.(op, { replicas: have, stateOf: (id: RevId) => revisionStatus(merged, id) });
  if (nextWrite === undefined) explainRead(env, effects, key, merged);
  else effects.because?.(rules.absent, { node: have[0] as MachineId, key });
  finishJob(state, effects, job, result);
}

/** Read repair covers every live replica that may be stale, including the coordinator's own. */
function repairReplicas(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  job: CoordinatorJob,
  merged: RevisionTree,
): void {
  const docs: readonly DocumentEntry[] = [[job.key, merged]];
  for (const replica of job.replicas) {
    if (job.trees.some(([from, tree]) => from === replica && tree.length === merged.length)) continue;
    if (isPeerUp(env, state, replica)) effects.send(replica, { kind: 'push', docs });
  }
}

function explainNoReplica(env: CouchEnv, effects: CouchEffects, job: CoordinatorJob): void {
  effects.because?.(rules.noReplica, { node: env.self, key: job.key, down: job.replicas });
}

/** Only the `agreeing` responses count towards the quorum, so a disagreement prolongs the wait. */
function recordWait(
  effects: CouchEffects,
  job: CoordinatorJob,
  responses: readonly (readonly [MachineId, unknown])[],
  agreeing: number,
): void {
  effects.awaits?.(job.op, {
    need: Math.min(job.replicas.length, responses.length + job.quorum - agreeing),
    of: job.replicas,
    isMajority: false,
    have: responses.map(([from]) => from),
    what: job.edit === undefined ? 'responses to the read' : 'responses to the write',
  });
}

/**
 * Replies to the client. Outstanding replicas still do their work, but their responses are ignored.
 */
function finishJob(state: CouchState, effects: CouchEffects, job: CoordinatorJob, result: CouchResponse): void {
  state.jobs.delete(job.op);
  effects.cancel(couchTimers.requestTimeout, job.op);
  effects.reply(job.op, result);
}

/** Handles a coordinator's request on a replica. */
export function onWorkerRequest(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  call: OpId,
  message: { kind: 'edit'; edit: DocumentEdit } | { kind: 'open'; key: string },
): void {
  if (message.kind === 'open') {
    effects.reply(call, { kind: 'opened', tree: state.docs.get(message.key) ?? EMPTY_TREE });
    return;
  }
  const result = applyEdit(env, state, effects, message.edit);
  effects.reply(call, result);
  if (result.kind === 'written') scheduleSync(env, state, effects, [message.edit.key]);
}

/** mem3_sync: schedules pushing the changed documents to their other replicas. */
function scheduleSync(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  keys: readonly string[],
  to?: MachineId,
): void {
  for (const key of keys) {
    for (const replica of replicasOf(key, env.config, env.size)) {
      if (replica === env.self || (to !== undefined && replica !== to)) continue;
      const unsynced = state.unsyncedKeys.get(replica) ?? [];
      if (!unsynced.includes(key)) state.unsyncedKeys.set(replica, [...unsynced, key]);
    }
  }
  if (state.unsyncedKeys.size === 0) return;
  effects.serving(NO_OP);
  effects.timer(couchTimers.internalReplication, 0, SYNC_DELAY_US, SYNC_DELAY_US);
}

/** A restarted node considers all peers down until they answer its hello. */
export function announceRestart(env: CouchEnv, state: CouchState, effects: CouchEffects): void {
  state.down = env.peers.filter((peer) => peer !== env.self);
  for (const peer of state.down) effects.heartbeat(peer, { kind: 'hello' });
}

export function onInternalReplication(env: CouchEnv, state: CouchState, effects: CouchEffects): void {
  for (const [peer, keys] of state.unsyncedKeys) {
    if (!isPeerUp(env, state, peer)) continue;
    const docs = keys.map((key): DocumentEntry => [key, state.docs.get(key) ?? EMPTY_TREE]);
    effects.because?.(rules.pushed, { node: env.self, peer, keys: keys.join(', ') });
    effects.send(peer, { kind: 'push', docs });
  }
}

export function onDocsPush(
  env: CouchEnv,
  state: CouchState,
  effects: CouchEffects,
  from: MachineId,
  docs: readonly DocumentEntry[],
): void {
  const changed = mergeReplicatedDocs(env, state, effects, docs);
  effects.send(from, { kind: 'pushed', docs });
  scheduleSync(
    env,
    state,
    effects,
    changed.map(([key]) => key),
  );
}

/** Documents that changed after the push stay queued for the next one. */
export function onDocsPushAck(
  state: CouchState,
  effects: CouchEffects,
  from: MachineId,
  docs: readonly DocumentEntry[],
): void {
  const done = new Set(docs.filter(([key, tree]) => state.docs.get(key) === tree).map(([key]) => key));
  const remaining = (state.unsyncedKeys.get(from) ?? []).filter((key) => !done.has(key));
  if (remaining.length === 0) state.unsyncedKeys.delete(from);
  else {
    state.unsyncedKeys.set(from, remaining);
    effects.timer(couchTimers.internalReplication, 0, SYNC_DELAY_US, SYNC_DELAY_US);
  }
}

/** Sends heartbeats and marks silent peers down, every quarter of net_ticktime. */
export function onTick(env: CouchEnv, state: CouchState, effects: CouchEffects): void {
  effects.timer(couchTimers.tick, 0, NET_TICK_INTERVAL_US, NET_TICK_INTERVAL_US);
  for (const peer of env.peers) if (peer !== env.self) effects.heartbeat(peer, { kind: 'tick' });

  if (effects.because !== undefined) {
    for (const job of state.jobs.values()) {
      const silent = [...job.calls.values()].filter((peer) => !isPeerUp(env, state, peer));
      effects.serving(job.op);
      explainSilence(env, effects, silent);
    }
    effects.serving(NO_OP);
  }

  for (const peer of env.peers) {
    if (!isPeerUp(env, state, peer) && !state.down.includes(peer)) markPeerDown(env, state, effects, peer);
  }
}

function markPeerDown(env: CouchEnv, state: CouchState, effects: CouchEffects, peer: MachineId): void {
  state.down = [...state.down, peer];
  const silentUs = env.activeUs() - (state.lastContactUs[peer] ?? 0);
  effects.because?.(rules.nodeDown, { node: env.self, peer, limit: NET_TICKTIME_US, for: silentUs });

  // Erlang drops the connection, and with it every request that has not arrived.
  for (const [call, at] of state.workers) {
    if (at !== peer) continue;
    effects.reset(call);
    state.workers.delete(call);
  }

  for (const job of [...state.jobs.values()]) {
    for (const [call, at] of [...job.calls]) {
      if (at !== peer) continue;
      effects.serving(job.op);
      onWorkerDown(env, state, effects, job, call);
    }
  }
  effects.serving(NO_OP);
}

/**
 * Records contact with a peer. If its connection had ended, schedules a full sync
 * (mem3_sync:initial_sync).
 */
export function markPeerAlive(env: CouchEnv, state: CouchState, effects: CouchEffects, from: MachineId): void {
  const wasConnected = isPeerUp(env, state, from) && !state.down.includes(from);
  state.lastContactUs[from] = env.activeUs();
  if (wasConnected) return;
  state.down = state.down.filter((peer) => peer !== from);
  scheduleSync(env, state, effects, [...state.docs.map.keys()], from);
}

/** CRC-32 as computed by `erlang:crc32`, which CouchDB uses to choose a document's shard. */
function crc32(text: string): number {
  let crc = 0xffffffff;
  for (const byte of new TextEncoder().encode(text)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ ((crc & 1) === 0 ? 0 : 0xedb88320);
  }
  return (crc ^ 0xffffffff) >>> 0;
}
