import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { applyEdits, evaluateMutation, regionFromEdits } from './region.ts';
import { rules } from './rules.ts';
import {
  type HBaseEffects,
  type HBaseMessage,
  RETRY_DELAY_US,
  type RegionServerState,
  RPC_TIMEOUTS,
  regionServerTimers,
  type ServerEnv,
  WAL_FILES_PER_EPOCH,
  type Wal,
  type WalEdit,
} from './types.ts';

/**
 * replication.source.sleepforretries: how long the source that feeds the secondaries sleeps when it
 * finds nothing new in the log. The model always takes one whole interval, whereas HBase 2.6 sleeps
 * longer each time that it finds the log idle (ReplicationSourceWALReader).
 */
const LOG_POLL_US = 1_000_000;

/**
 * The region owner's write-ahead log in HDFS. A new owner takes the lease (`lease`), recovers the
 * last file (`recover`), copies its edits to a new file (`create`) and registers that with the
 * NameNode (`name`). Only then does it serve requests (`write`), so the next owner finds every edit
 * that was visible. A log roll after a DataNode failure takes the same steps without recovery.
 */
export function newWal(epoch: number): Wal {
  const empty = {
    calls: new Map(),
    outstanding: new Set<OpId>(),
    secondaries: new Set<OpId>(),
    edits: [],
    batch: [],
    queue: [],
  };
  return {
    epoch,
    stage: 'lease',
    online: false,
    syncTimerSet: false,
    file: epoch * WAL_FILES_PER_EPOCH,
    shipped: 0,
    ...empty,
  };
}

function callAll(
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

export function closeWal(effects: HBaseEffects, wal: Wal): void {
  for (const call of wal.calls.keys()) effects.close(call);
  wal.calls.clear();
  wal.outstanding.clear();
  wal.stage = 'lease';
}

export function requestWalLease(env: ServerEnv, effects: HBaseEffects, wal: Wal): void {
  closeWal(effects, wal);
  callAll(effects, wal, 'lease', env.machinesRunning('namenode'), { kind: 'lease?', epoch: wal.epoch });
}

/** In a warm start, the first WAL file is already registered with the NameNode. */
export function openInitialWal(env: ServerEnv, effects: HBaseEffects, wal: Wal): void {
  wal.online = true;
  callAll(effects, wal, 'write', env.machinesRunning('datanode'), { kind: 'create', file: wal.file, edits: [] });
}

function createWalFile(env: ServerEnv, { region }: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const edits = wal.online
    ? [...assertDefined(region, 'an open region is in memory').edits.items, ...wal.edits]
    : wal.edits;
  closeWal(effects, wal);
  callAll(effects, wal, 'create', env.machinesRunning('datanode'), { kind: 'create', file: ++wal.file, edits });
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
  if (message.kind === 'lease') wal.calls.delete(call);
  // Keep the longest replica: they differ only in edits that were never acknowledged or never
  // flushed.
  if (message.kind === 'edits' && message.edits.length > wal.edits.length) wal.edits = message.edits;
  if (message.kind === 'lease' && wal.stage === 'lease' && !wal.online)
    callAll(effects, wal, 'recover', message.file.nodes, { kind: 'recover', file: message.file.id });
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
  if (stage === 'write') {
    effects.serving(wal.batch[0]?.[0].call ?? NO_OP);
    effects.because?.(rules.rolled, { server: env.self, node });
    requestWalLease(env, effects, wal);
    return true;
  }
  calls.delete(call);
  wal.outstanding.delete(call);
  if (calls.size > 0 && stage !== 'name') advanceStage(env, server, effects, wal);
  else if (stage === 'create' && wal.online) return false;
  else {
    if (!wal.online) effects.because?.(rules.recoveryBlocked, { server: env.self, unreachable: [node] });
    closeWal(effects, wal);
    effects.timer(regionServerTimers.logRetry, 0, RETRY_DELAY_US, RETRY_DELAY_US);
  }
  return true;
}

function advanceStage(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const { stage, epoch, file, calls } = wal;
  recordWait(effects, wal);
  if (wal.outstanding.size > 0) return;
  if (stage === 'lease' || stage === 'recover') createWalFile(env, server, effects, wal);
  else if (stage === 'create')
    callAll(effects, wal, 'name', env.machinesRunning('namenode'), {
      kind: 'lease?',
      epoch,
      file: { id: file, nodes: [...calls.values()] },
    });
  else {
    if (!wal.online) {
      effects.because?.(rules.opened, { server: env.self, edits: wal.edits.length });
      if (effects.because !== undefined) traceLostEdits(env, server, effects, wal);
      effects.announce?.('failover', `${nodeReference(env.self)} took over the region`);
      server.region = regionFromEdits([]);
      wal.shipped = wal.edits.length;
    }
    wal.online = true;
    wal.stage = 'write';
    commitBatch(env, server, effects, wal);
    writeWalBatch(env, server, effects, wal);
  }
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
  const { rows, outcomes } = assertDefined(server.region, 'an open region is in memory');
  const edits: WalEdit[] = [];
  wal.batch = wal.queue.map((pending) => {
    const { id, mutation, call } = pending;
    const { key } = mutation;
    const previousOutcome = outcomes.get(id);
    if (previousOutcome !== undefined) return [pending, previousOutcome];
    const { value: old } = edits.findLast((edit) => edit.key === key) ?? { value: rows.get(key) ?? null };
    const [outcome, value] = evaluateMutation(old, mutation);
    outcomes.set(id, outcome);
    effects.serving(call);
    // An earlier edit in the same batch is not in the region yet, so the region would name the wrong write.
    if (outcome.compared === true && !edits.some((edit) => edit.key === key)) effects.read?.(call);
    if (outcome.status === 'ok') edits.push({ id, key, value });
    else
      effects.because?.(mutation.verb === 'put' ? rules.checkFailed : rules.notNumber, {
        server: env.self,
        key,
        value: old ?? 'no value',
      });
    return [pending, outcome];
  });
  wal.queue = [];
  wal.edits = edits;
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

/** Records which HDFS nodes the current batch, and the writes queued behind it, are waiting for. */
export function recordWait(effects: HBaseEffects, { stage, batch, queue, calls, outstanding }: Wal): void {
  if (effects.awaits === undefined || (outstanding.size === 0 && batch.length === 0)) return;
  const asked = [...calls].filter(([call]) => stage !== 'name' || outstanding.has(call));
  const have = asked.flatMap(([call, node]) => (outstanding.has(call) ? [] : [node]));
  const what = stage === 'write' ? 'acknowledgement of the write-ahead log entry' : 'a new write-ahead log file';
  for (const { call } of [...batch.map(([pending]) => pending), ...queue])
    effects.awaits(call, { need: asked.length, of: asked.map(([, node]) => node), have, what });
}

function commitBatch(env: ServerEnv, { region }: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const { edits, batch } = wal;
  const open = assertDefined(region, 'an open region is in memory');
  const isFirstUnshipped = edits.length > 0 && open.edits.length === wal.shipped;
  applyEdits(open, edits);
  if (isFirstUnshipped) effects.timer(regionServerTimers.logPoll, 0, LOG_POLL_US, LOG_POLL_US);
  for (const [{ call }, outcome] of batch) {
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
export function shipEdits({ region }: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const edits = assertDefined(region, 'an open region is in memory').edits.items.slice(wal.shipped);
  wal.shipped += edits.length;
  for (const call of wal.secondaries) effects.sendOnCall(call, { kind: 'edits', edits });
}
