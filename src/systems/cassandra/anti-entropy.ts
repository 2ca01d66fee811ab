import type { MachineId, OpId } from '../../core/ids.ts';
import { formatCount } from '../../core/text.ts';
import { isEmptyRow, type LwwRow, purgeTombstones } from '../../protocols/last-write-wins.ts';
import { hashRow, MerkleTree, merkleLeafOf } from '../../protocols/merkle-tree.ts';
import type { ClientMessage, RepairStream } from './messages.ts';
import { applyMutation } from './replica/storage.ts';
import { rules } from './rules.ts';
import {
  type CassandraEffects,
  type CassandraEnv,
  type CassandraState,
  cassandraTimers,
  flushMemtables,
  type RepairTask,
} from './state.ts';

// Anti-entropy (`nodetool repair --full`). A *range* is the part of the token ring that one node owns, and has that
// node's number. A Merkle tree hashes the rows of a range in groups, its *leaves*. A *sync* is an exchange of rows
// between two replicas whose trees differ. If a coordinates a repair, and b and c differ:
//
//   a to each node   validate   onValidationRequest   The node builds a tree for each range that it shares.
//   each node to a   trees      onMerkleTrees         With all the trees, a compares them pair by pair.
//   a to b           sync       onSyncRequest         b collects its rows under the leaves that differ.
//   b to c           stream     onRepairStream        c replies with its own rows, and applies those of b.
//   c to b           stream     onRepairStream        b applies the rows of c.
//   b to a           synced     onSyncComplete        After the last sync, a answers the client.

/** Unanswered requests are resent at this interval. */
const RETRY_US = 2_000_000;
/** How long the replicas have to answer the first request (request_timeout, in prepareForRepair). */
const PREPARE_TIMEOUT_US = 10_000_000;
/** How long a repair runs before an unfinished exchange of rows counts as a failed stream. */
const SYNC_TIMEOUT_US = 30_000_000;
/** How long to wait for a replica that is marked down: gossip may not have noticed its return yet. */
const RETURN_GRACE_US = 6_000_000;

/** Starts a repair of `nodes`, with this node as the coordinator. `localRanges` limits it to the ranges stored here. */
export function onRepair(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  op: OpId,
  { nodes, localRanges }: Extract<ClientMessage, { kind: 'repair' }>,
): void {
  const { ring } = env.config;
  const ranges = Array.from({ length: ring.size }, (_, range) => range).filter(
    (range) => !localRanges || ring.replicasOfRange(range).includes(env.self),
  );
  if (!ranges.some((range) => ring.replicasOfRange(range).filter((node) => nodes.includes(node)).length > 1)) {
    endWithoutComparing(env, effects, op, nodes);
    return;
  }

  const task: RepairTask = {
    kind: 'repair',
    id: state.nextTaskId++,
    op,
    nodes: nodes.filter((node) => ranges.some((range) => ring.replicasOfRange(range).includes(node))),
    ranges,
    trees: new Map(),
    syncs: [],
    pendingSyncs: 0,
    rowsStreamed: 0,
    elapsedUs: 0,
  };
  state.tasks.set(task.id, task);
  effects.because?.(rules.treesRequested, { node: env.self, nodes: task.nodes });
  sendPendingRequests(state, effects, task);
}

/** Ends a repair whose `nodes` share no range. That is an error unless no key has a second replica (`getNeighbors`). */
function endWithoutComparing(
  { config: { names, ring } }: CassandraEnv,
  effects: CassandraEffects,
  op: OpId,
  nodes: readonly MachineId[],
): void {
  if (ring.replicasOfRange(0).length === 1) {
    effects.reply(op, { kind: 'result', status: 'ok', note: 'Replication factor is 1. No repair is needed' });
    return;
  }
  const hosts = nodes.map((node) => names[node]);
  const error = `Specified hosts [${hosts.join(', ')}] do not share range needed for repair`;
  const note = `to include all nodes, type repair, or repair @${hosts[0]} to run it on ${hosts[0]}`;
  effects.because?.(rules.nothingToCompare, { nodes });
  effects.reply(op, { kind: 'result', status: 'fail', error, note });
}

/**
 * Sets the retry timer, and sends or resends every request that has no response yet. It sends nothing while one of the
 * nodes is marked down: `onRepairTimer` then retries or gives up.
 */
function sendPendingRequests(state: CassandraState, effects: CassandraEffects, task: RepairTask): void {
  effects.timer(cassandraTimers.repairTimer, task.id, RETRY_US, RETRY_US);
  if (task.nodes.some((peer) => !state.peers.isUp(peer))) return;

  for (const node of task.nodes)
    if (!task.trees.has(node)) effects.send(node, { kind: 'validate', id: task.id, nodes: task.nodes });
  task.syncs.forEach((sync, syncIndex) => {
    if (!sync.done)
      effects.send(sync.a, {
        kind: 'sync',
        id: task.id,
        syncIndex,
        peer: sync.b,
        range: sync.range,
        leaves: sync.leaves,
      });
  });
  recordWait(effects, task);
}

/** Whether a node has sent its Merkle trees and has no exchange of rows outstanding. */
function hasFinished({ trees, syncs }: RepairTask, node: MachineId): boolean {
  return trees.has(node) && syncs.every(({ a, b, done }) => done || (a !== node && b !== node));
}

function recordWait(effects: CassandraEffects, task: RepairTask): void {
  effects.awaits?.(task.op, {
    need: task.nodes.length,
    of: task.nodes,
    have: task.nodes.filter((node) => hasFinished(task, node)),
    what: task.syncs.length === 0 ? 'Merkle trees' : 'the exchange of the differing rows',
  });
}

/** Runs every `RETRY_US`. Fails the repair if it has waited too long, and otherwise retries. */
export function onRepairTimer(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  task: RepairTask,
): void {
  task.elapsedUs += RETRY_US;
  const { names } = env.config;
  const dead = task.nodes.filter((peer) => !state.peers.isUp(peer));
  const unfinished = task.nodes.filter((peer) => !hasFinished(task, peer));
  // There is no sync until all the trees have arrived.
  const sync = task.syncs.find(({ done }) => !done);

  if (dead[0] !== undefined && task.elapsedUs >= RETURN_GRACE_US) {
    const error = sync === undefined ? `Endpoint not alive: ${names[dead[0]]}` : `Endpoint ${names[dead[0]]} died`;
    fail(state, effects, task, dead, 'had been marked down', error);
    return;
  }
  if (sync === undefined && task.elapsedUs >= PREPARE_TIMEOUT_US) {
    fail(state, effects, task, unfinished, 'did not respond in time', 'Did not get replies from all endpoints.');
    return;
  }
  if (sync !== undefined && task.elapsedUs >= SYNC_TIMEOUT_US) {
    const error = `Sync failed between ${names[sync.a]} and ${names[sync.b]}`;
    fail(state, effects, task, unfinished, 'did not finish in time', error);
    return;
  }
  sendPendingRequests(state, effects, task);
}

/** A replica's restart ends the repair (RepairSession.onRestart). Rows already streamed stay. */
export function onUnknownRepair(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  from: MachineId,
  id: number,
): void {
  const task = state.tasks.get(id);
  if (task?.kind !== 'repair') return;
  const error = `Endpoint ${env.config.names[from]} died`;
  fail(state, effects, task, [from], 'had restarted while it still had rows to exchange', error);
}

/** `why` completes the explanation "the repair needs b, which …", and `error` is nodetool's message. */
function fail(
  state: CassandraState,
  effects: CassandraEffects,
  task: RepairTask,
  missing: readonly MachineId[],
  why: string,
  error: string,
): void {
  state.tasks.delete(task.id);
  effects.cancel(cassandraTimers.repairTimer, task.id);
  effects.because?.(rules.repairFailed, { missing, why, unreachable: missing });
  effects.reply(task.op, { kind: 'result', status: 'fail', error: `Repair failed: ${error}` });
}

/** Tells the coordinator, and returns true, if this node has restarted since it joined the repair. */
function rejectUnknownRepair(
  state: CassandraState,
  effects: CassandraEffects,
  coordinator: MachineId,
  id: number,
): boolean {
  if (state.joinedRepairs.has(`${coordinator}/${id}`)) return false;
  effects.send(coordinator, { kind: 'unknown repair', id });
  return true;
}

/**
 * Flushes the memtables and builds a Merkle tree for each range that this node shares with another
 * of `nodes`. Tombstones older than gc_grace_seconds are left out.
 */
export function onValidationRequest(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  from: MachineId,
  id: number,
  nodes: readonly MachineId[],
): void {
  state.joinedRepairs.add(`${from}/${id}`);
  flushMemtables(env, state);

  const { ring, gcGraceUs } = env.config;
  const purgeBeforeUs = env.clockUs() - gcGraceUs;
  const trees = new Map<number, MerkleTree>();
  for (let range = 0; range < ring.size; range++) {
    const replicas = ring.replicasOfRange(range);
    if (replicas.includes(env.self) && replicas.some((peer) => peer !== env.self && nodes.includes(peer)))
      trees.set(range, new MerkleTree());
  }

  for (const [key, row] of state.table.map) {
    const purged = purgeTombstones(row, purgeBeforeUs);
    if (!isEmptyRow(purged)) trees.get(ring.rangeOf(key))?.add(key, (seed) => hashRow(key, purged, seed));
  }
  for (const tree of trees.values()) tree.seal();
  effects.send(from, { kind: 'trees', id, trees });
}

export function onMerkleTrees(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  from: MachineId,
  id: number,
  trees: ReadonlyMap<number, MerkleTree>,
): void {
  const task = state.tasks.get(id);
  if (task === undefined || task.kind !== 'repair' || task.trees.has(from)) return;
  task.trees.set(from, trees);
  recordWait(effects, task);
  if (task.trees.size < task.nodes.length) return;

  for (const range of task.ranges) compareRange(env, effects, task, range);
  if (task.pendingSyncs === 0) finishRepair(state, effects, task);
  else sendPendingRequests(state, effects, task);
}

/** Adds a sync to the task for each pair of the range's replicas whose trees differ. */
function compareRange(env: CassandraEnv, effects: CassandraEffects, task: RepairTask, range: number): void {
  const replicas = env.config.ring.replicasOfRange(range).filter((peer) => task.nodes.includes(peer));
  for (let i = 0; i < replicas.length; i++) {
    for (let j = i + 1; j < replicas.length; j++) {
      const a = replicas[i] as MachineId;
      const b = replicas[j] as MachineId;
      const treeA = task.trees.get(a)?.get(range);
      const treeB = task.trees.get(b)?.get(range);
      if (treeA === undefined || treeB === undefined) continue;
      const leaves = treeA.differingLeaves(treeB);
      if (leaves.length === 0) continue;
      effects.because?.(rules.treesDiffer, { a, b, leaves: leaves.length });
      task.pendingSyncs++;
      task.syncs.push({ a, b, range, leaves, done: false });
    }
  }
}

/** Streams this node's rows under the mismatched leaves to the peer, which replies with its own. */
export function onSyncRequest(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  coordinator: MachineId,
  message: { id: number; syncIndex: number; peer: MachineId; range: number; leaves: readonly number[] },
): void {
  const { id, syncIndex, peer, range, leaves } = message;
  if (rejectUnknownRepair(state, effects, coordinator, id)) return;
  streamRows(env, state, effects, peer, {
    kind: 'stream',
    id,
    syncIndex,
    coordinator,
    range,
    leaves,
    rows: [],
    isReply: false,
    rowsSent: 0,
  });
}

/** Sends `stream`, filled with this node's rows under its leaves. Unlike the trees, they include expired tombstones. */
function streamRows(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  to: MachineId,
  stream: RepairStream,
): void {
  const rows: [string, LwwRow][] = [];
  for (const [key, row] of state.table.map) {
    if (env.config.ring.rangeOf(key) !== stream.range || !stream.leaves.includes(merkleLeafOf(key))) continue;
    if (!isEmptyRow(row)) rows.push([key, row]);
  }
  effects.because?.(rules.streamed, { from: env.self, rows: rows.length, to });
  effects.send(to, { ...stream, rows, rowsSent: stream.rowsSent + rows.length });
}

export function onRepairStream(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  from: MachineId,
  message: RepairStream,
): void {
  if (rejectUnknownRepair(state, effects, message.coordinator, message.id)) return;
  // Build the reply before applying the peer's rows, to avoid sending them back.
  if (!message.isReply) streamRows(env, state, effects, from, { ...message, isReply: true });

  effects.because?.(rules.streamApplied, { node: env.self, from });
  for (const [key, row] of message.rows) applyMutation(env, state, effects, { kind: 'row', key, row });
  // Streamed rows arrive as SSTables, so they do not depend on the commit log.
  if (message.rows.length > 0) flushMemtables(env, state);

  if (message.isReply)
    effects.send(message.coordinator, {
      kind: 'synced',
      id: message.id,
      syncIndex: message.syncIndex,
      rows: message.rowsSent,
    });
}

export function onSyncComplete(
  state: CassandraState,
  effects: CassandraEffects,
  message: { id: number; syncIndex: number; rows: number },
): void {
  const task = state.tasks.get(message.id);
  if (task === undefined || task.kind !== 'repair') return;
  const sync = task.syncs[message.syncIndex];
  if (sync === undefined || sync.done) return;
  sync.done = true;
  task.pendingSyncs--;
  task.rowsStreamed += message.rows;
  recordWait(effects, task);
  if (task.pendingSyncs === 0) finishRepair(state, effects, task);
}

function finishRepair(state: CassandraState, effects: CassandraEffects, task: RepairTask): void {
  state.tasks.delete(task.id);
  effects.cancel(cassandraTimers.repairTimer, task.id);
  if (task.syncs.length === 0) effects.because?.(rules.treesMatched, {});
  const note = task.syncs.length === 0 ? 'nothing differed' : `${formatCount(task.rowsStreamed, 'row')} streamed`;
  effects.reply(task.op, { kind: 'result', status: 'ok', note });
}
