import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import { assertDefined } from '../../core/unreachable.ts';
import type { Outcome } from '../../sim/process.ts';
import { applyEdits, evaluateMutation, regionFromEdits } from './region.ts';
import { rules } from './rules.ts';
import {
  type HBaseEffects,
  type HBaseMessage,
  type PendingMutation,
  RETRY_DELAY_US,
  type Region,
  type RegionServerState,
  RPC_TIMEOUTS,
  regionServerTimers,
  type ServerEnv,
  WAL_FILES_PER_EPOCH,
  type Wal,
  type WalEdit,
} from './types.ts';

// The region owner's write-ahead log (WAL) in HDFS. A new owner goes through five stages, and leaves each of the first
// four when no response is outstanding:
//
// 1. `lease`: it takes the lease from the NameNode, which names the last WAL file.
// 2. `recover`: it reads that file from its DataNodes, which cut off the previous owner.
// 3. `create`: it copies the edits to a new file, on the DataNodes that respond.
// 4. `register`: it tells the NameNode of the new file.
// 5. `write`: it opens the region, and logs mutations one batch at a time.
//
// It acts as the primary only from the last stage on, so the next owner finds every edit that was visible. If the
// connection to a DataNode breaks in `write`, the owner rolls the log: it goes through the stages again, without
// `recover`, and meanwhile keeps serving reads.
//
// The state is a `Wal` (types.ts). `online` is true once the region is open, so it tells a roll from a recovery.
// `calls` has the open HDFS connections, and `outstanding` those whose response is awaited. A mutation waits in
// `queue`, and moves to `batch` while it is written. `edits` are those not yet applied to the region: the batch's, or
// the recovered ones. The first `shipped` of the region's edits are available to the secondaries.

/**
 * replication.source.sleepforretries: how long the source that feeds the secondaries sleeps when it
 * finds nothing new in the log. The model always takes one whole interval, whereas HBase 2.6 sleeps
 * longer each time that it finds the log idle (ReplicationSourceWALReader).
 */
const LOG_POLL_US = 1_000_000;

export function newWal(epoch: number): Wal {
  return {
    epoch,
    stage: 'lease',
    online: false,
    syncTimerSet: false,
    file: epoch * WAL_FILES_PER_EPOCH,
    shipped: 0,
    calls: new Map(),
    outstanding: new Set(),
    secondaries: new Set(),
    edits: [],
    batch: [],
    queue: [],
  };
}

function openRegionOf({ region }: RegionServerState): Region {
  return assertDefined(region, 'an open region is in memory');
}

/** The mutations that have not been answered, oldest first. */
export function waitingMutations({ batch, queue }: Wal): readonly PendingMutation[] {
  return [...batch.map(({ pending }) => pending), ...queue];
}

/** Begins a stage by sending its request to each of the HDFS nodes. */
function enterStage(
  effects: HBaseEffects,
  wal: Wal,
  stage: Wal['stage'],
  nodes: readonly MachineId[],
  message: HBaseMessage,
): void {
  wal.stage = stage;
  effects.serving(NO_OP);
  for (const node of nodes) {
    const call = effects.call(message.kind === 'lease?' ? 'namenode' : 'datanode', node, message, RPC_TIMEOUTS);
    wal.calls.set(call, node);
    wal.outstanding.add(call);
  }
  recordWait(effects, wal);
}

/** Closes the HDFS connections and returns to the first stage. The waiting mutations and their edits are kept. */
export function closeWal(effects: HBaseEffects, wal: Wal): void {
  for (const call of wal.calls.keys()) effects.close(call);
  wal.calls.clear();
  wal.outstanding.clear();
  wal.stage = 'lease';
}

export function requestWalLease(env: ServerEnv, effects: HBaseEffects, wal: Wal): void {
  closeWal(effects, wal);
  enterStage(effects, wal, 'lease', env.machinesRunning('namenode'), { kind: 'lease?', epoch: wal.epoch });
}

/** In a warm start, the first WAL file is already registered with the NameNode. */
export function openInitialWal(env: ServerEnv, effects: HBaseEffects, wal: Wal): void {
  wal.online = true;
  enterStage(effects, wal, 'write', env.machinesRunning('datanode'), { kind: 'create', file: wal.file, edits: [] });
}

/** A new file starts with all earlier edits: those recovered or, in a roll, the region's and the current batch's. */
function createWalFile(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const edits = wal.online ? [...openRegionOf(server).edits.items, ...wal.edits] : wal.edits;
  closeWal(effects, wal);
  wal.file++;
  enterStage(effects, wal, 'create', env.machinesRunning('datanode'), { kind: 'create', file: wal.file, edits });
}

export function onWalResponse(
  env: ServerEnv,
  server: RegionServerState,
  effects: HBaseEffects,
  wal: Wal,
  call: OpId,
  message: HBaseMessage,
): void {
  wal.outstanding.delete(call);
  // The NameNode's reply ends its call. What remains in `calls` are DataNodes.
  if (message.kind === 'lease') wal.calls.delete(call);
  // Keep the longest replica: they differ only in edits that were never acknowledged or never
  // flushed.
  if (message.kind === 'edits' && message.edits.length > wal.edits.length) wal.edits = message.edits;

  // A new owner must read the old file. A roll has the edits in memory, and a reply in `register` only ends that stage.
  if (message.kind === 'lease' && wal.stage === 'lease' && !wal.online)
    enterStage(effects, wal, 'recover', message.file.nodes, { kind: 'recover', file: message.file.id });
  else advanceStage(env, server, effects, wal);
}

/**
 * Handles a closed HDFS connection. Returns false if the server must abort because its region is
 * open and no DataNode accepts a new file.
 */
export function onWalConnectionClosed(
  env: ServerEnv,
  server: RegionServerState,
  effects: HBaseEffects,
  wal: Wal,
  call: OpId,
): boolean {
  const { stage, calls } = wal;
  const node = calls.get(call) as MachineId;
  // A write needs every DataNode of its file, so the log must be rolled.
  if (stage === 'write') {
    effects.serving(wal.batch[0]?.pending.call ?? NO_OP);
    effects.because?.(rules.rolled, { server: env.self, node });
    requestWalLease(env, effects, wal);
    return true;
  }

  // Recovering or creating a file needs only one DataNode. In `register`, the NameNode has been sent the list of the
  // file's DataNodes, so the loss of any connection means starting again.
  calls.delete(call);
  wal.outstanding.delete(call);
  if (calls.size > 0 && stage !== 'register') {
    advanceStage(env, server, effects, wal);
    return true;
  }
  if (stage === 'create' && wal.online) return false;

  // Start again from the lease, after a delay.
  if (!wal.online) effects.because?.(rules.recoveryBlocked, { server: env.self, unreachable: [node] });
  closeWal(effects, wal);
  effects.timer(regionServerTimers.logRetry, 0, RETRY_DELAY_US, RETRY_DELAY_US);
  return true;
}

/** Takes the next step, unless a response is outstanding. */
function advanceStage(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  recordWait(effects, wal);
  if (wal.outstanding.size > 0) return;

  switch (wal.stage) {
    // Only a roll gets here from `lease`. For a new owner, `onWalResponse` enters `recover`.
    case 'lease':
    case 'recover':
      createWalFile(env, server, effects, wal);
      return;
    case 'create': {
      const file = { id: wal.file, nodes: [...wal.calls.values()] };
      enterStage(effects, wal, 'register', env.machinesRunning('namenode'), { kind: 'lease?', epoch: wal.epoch, file });
      return;
    }
    // HDFS has `wal.edits`: as part of the new file, or as an ordinary batch.
    case 'register':
    case 'write':
      if (!wal.online) openRegion(env, server, effects, wal);
      wal.stage = 'write';
      commitBatch(env, server, effects, wal);
      writeWalBatch(env, server, effects, wal);
  }
}

/**
 * Replaces this server's secondary replica with an empty region, to which `commitBatch` applies the recovered edits.
 */
function openRegion(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  effects.because?.(rules.opened, { server: env.self, edits: wal.edits.length });
  if (effects.because !== undefined) traceLostEdits(env, server, effects, wal);
  effects.announce?.('failover', `${nodeReference(env.self)} took over the region`);
  server.region = regionFromEdits([]);
  // The secondaries get the recovered edits in their first snapshot.
  wal.shipped = wal.edits.length;
  wal.online = true;
}

/** Records the edits that this server saw as a secondary but did not find in the recovered log. */
function traceLostEdits(env: ServerEnv, { region }: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const recovered = new Set(wal.edits.map(({ id }) => id));
  for (const { id } of region?.edits.items ?? [])
    if (!recovered.has(id)) effects.because?.(rules.editLost, { server: env.self, op: id });
}

/** Writes all queued mutations as one batch, to all DataNodes in parallel (AsyncFSWAL). */
export function writeWalBatch(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  if (wal.stage !== 'write' || wal.outstanding.size > 0 || wal.queue.length === 0) return;

  const region = openRegionOf(server);
  const edits: WalEdit[] = [];
  wal.batch = wal.queue.map((pending) => ({ pending, outcome: addToBatch(env, effects, region, edits, pending) }));
  wal.queue = [];
  wal.edits = edits;
  // Each mutation has failed or is a retry, so there is nothing to log.
  if (edits.length === 0) {
    commitBatch(env, server, effects, wal);
    return;
  }

  for (const call of wal.calls.keys()) {
    wal.outstanding.add(call);
    effects.sendOnCall(call, { kind: 'edits', edits });
  }
  recordWait(effects, wal);
}

/**
 * Decides a mutation's outcome, given the region and the batch's `edits` so far. If it succeeds, appends its edit to
 * `edits`. A retried request gets its earlier outcome and adds nothing.
 */
function addToBatch(
  env: ServerEnv,
  effects: HBaseEffects,
  { rows, outcomes }: Region,
  edits: WalEdit[],
  { id, mutation, call }: PendingMutation,
): Outcome {
  const previousOutcome = outcomes.get(id);
  if (previousOutcome !== undefined) return previousOutcome;

  const { key } = mutation;
  const earlierEdit = edits.findLast((edit) => edit.key === key);
  const old = earlierEdit === undefined ? (rows.get(key) ?? null) : earlierEdit.value;
  const [outcome, value] = evaluateMutation(old, mutation);
  outcomes.set(id, outcome);
  effects.serving(call);
  if (outcome.status === 'ok') {
    edits.push({ id, key, value });
    return outcome;
  }

  // A failed condition counts as a read of the region, for `why`. That is left out if it saw an earlier edit of this
  // batch, which is not in the region yet, because `why` would name the wrong write.
  if (outcome.compared === true && earlierEdit === undefined) effects.read?.(call);
  const rule = mutation.verb === 'put' ? rules.checkFailed : rules.notNumber;
  effects.because?.(rule, { server: env.self, key, value: old ?? 'no value' });
  return outcome;
}

/** Records which HDFS nodes the current batch, and the writes queued behind it, are waiting for. */
export function recordWait(effects: HBaseEffects, wal: Wal): void {
  const { stage, batch, calls, outstanding } = wal;
  if (effects.awaits === undefined || (outstanding.size === 0 && batch.length === 0)) return;

  // In `register`, the calls to the DataNodes are still open, but only the NameNode has been asked.
  const asked = [...calls].filter(([call]) => stage !== 'register' || outstanding.has(call));
  const have = asked.flatMap(([call, node]) => (outstanding.has(call) ? [] : [node]));
  const what = stage === 'write' ? 'acknowledgement of the write-ahead log entry' : 'a new write-ahead log file';
  for (const { call } of waitingMutations(wal))
    effects.awaits(call, { need: asked.length, of: asked.map(([, node]) => node), have, what });
}

/** Once HDFS has the edits, makes them visible and answers the batch's clients. */
function commitBatch(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const { edits, batch } = wal;
  const region = openRegionOf(server);
  // If earlier edits are unshipped, the poll timer is already running.
  const isFirstUnshipped = edits.length > 0 && region.edits.length === wal.shipped;
  applyEdits(region, edits);
  if (isFirstUnshipped) effects.timer(regionServerTimers.logPoll, 0, LOG_POLL_US, LOG_POLL_US);

  for (const { pending, outcome } of batch) {
    const { call } = pending;
    effects.serving(call);
    const where = env.config.hsync ? 'on disk' : 'in memory';
    if (outcome.status === 'ok')
      effects.because?.(rules.walAppended, { server: env.self, nodes: [...wal.calls.values()], where });
    effects.reply(call, { kind: 'outcome', outcome });
  }
  if (batch.length > 0) effects.because?.(rules.regionUpdated, { server: env.self });
  wal.edits = [];
  wal.batch = [];
}

/** Sends the secondaries every edit that was logged since the last poll. */
export function shipEdits(server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const edits = openRegionOf(server).edits.items.slice(wal.shipped);
  wal.shipped += edits.length;
  for (const call of wal.secondaries) effects.sendOnCall(call, { kind: 'edits', edits });
}
