import type { MachineId, OpId } from '../../../core/ids.ts';
import { formatCount } from '../../../core/text.ts';
import { type LwwRow, newestTimestamp } from '../../../protocols/last-write-wins.ts';
import {
  blockFor,
  type ConsistencyLevel,
  countedReplicas,
  decidingDataCentre,
  localQuorum,
  nameLocalDataCentre,
} from '../consistency-levels.ts';
import { OK_RESULT, writeTimeoutError } from '../errors.ts';
import type { MutationMessage, PaxosCommit, QueryResult } from '../messages.ts';
import { applyCommit } from '../replica/paxos-acceptor.ts';
import { acknowledgeWrite, applyMutation } from '../replica/storage.ts';
import { rules } from '../rules.ts';
import {
  type CassandraEffects,
  type CassandraEnv,
  type CassandraState,
  cassandraTimers,
  type WriteReplyTarget,
  type WriteTask,
} from '../state.ts';
import { dataCentreName } from '../topology.ts';
import { liveReplicas, meetsLevel, rejectAsUnavailable } from './availability.ts';
import { storeHint } from './hinted-handoff.ts';

// The coordinator's side of a write. For `set x 1 level=quorum` on a, with the replicas a, b and c, it sends the
// mutation to b and c and applies it locally. The second acknowledgement meets the level, so the client gets its reply.
// The task remains until the third arrives. If it times out instead, a stores a *hint*: a copy of the write to deliver
// later. A replica that is marked down is not contacted, and its hint is stored at once.
//
// Counter updates and Paxos commits use `startWrite` too. `task.replyTo` says who receives the result: the client, the
// coordinator that forwarded a counter update, a lightweight transaction (`task`), or `nobody`, for the commit of an
// earlier transaction. With commitlog_sync=batch, a replica shows and acknowledges a write only after an fsync.

/** What a write waits for, in the words of `why`. */
const ACK = 'acknowledgement of the write';

const TO_CLIENT: WriteReplyTarget = { to: 'client' };

/**
 * Sends a client's write to every live replica. The consistency level only sets how many
 * acknowledgements to wait for.
 */
export function onWrite(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  op: OpId,
  key: string,
  row: LwwRow,
  level: ConsistencyLevel,
): void {
  const live = liveReplicas(env, state, key);
  const required = blockFor(level, env.config.ring);
  // ANY needs no live replica, because a hint is enough.
  if (!meetsLevel(env, level, live) && level !== 'ANY') {
    effects.reply(op, rejectAsUnavailable(env, state, effects, key, level));
    return;
  }

  const message: MutationMessage = { kind: 'mutate', id: state.nextTaskId++, key, row, purpose: 'write' };
  effects.wrote?.(op, row);
  if (live.length > 1)
    effects.because?.(rules.coordinatorStored, {
      node: env.self,
      ts: newestTimestamp(row),
      count: formatCount(required, 'replica'),
      level,
    });
  startWrite(env, state, effects, { op, message, level, live, required, replyTo: TO_CLIENT });
}

interface WriteParams extends Pick<WriteTask, 'op' | 'message' | 'level' | 'required' | 'replyTo'> {
  readonly live: readonly MachineId[];
  /** The part of the timeout that earlier phases of the request have used. */
  readonly elapsedUs?: number;
}

/**
 * Sends a mutation with a fresh id to `live` and waits for the required acknowledgements. The
 * caller must have checked that the level can be met.
 */
export function startWrite(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  { op, message, level, live, required, replyTo, elapsedUs = 0 }: WriteParams,
): void {
  const { id } = message;
  const task: WriteTask = {
    kind: 'write',
    id,
    op,
    message,
    level,
    required,
    contacted: live,
    responded: [],
    gcGraceUs: env.config.gcGraceUs,
    hints: 0,
    replied: false,
    replyTo,
  };

  const row = mutationRow(message);
  if (live.length > 0 && replyTo.to !== 'nobody')
    effects.because?.(rules.writeSent, {
      coordinator: env.self,
      key: message.key,
      ts: newestTimestamp(row),
      asked: live,
      level,
      need: required,
    });

  // A local write is acknowledged within this handler, unless it must wait for an fsync.
  const isReplica = live.includes(env.self);
  const awaitsPeers = !isReplica || live.length > 1;
  const awaitsFsync = isReplica && env.config.commitlogSync === 'batch';
  if (awaitsPeers || awaitsFsync) state.tasks.set(id, task);
  if (awaitsPeers) {
    const timeoutUs = Math.max(0, timeoutOf(env, message) - elapsedUs);
    effects.timer(cassandraTimers.writeTimer, id, timeoutUs, timeoutUs);
  }

  // A counter's leader applies the update before it replicates it. With `batch`, the messages wait for that fsync.
  if (isCounterUpdate(message)) applyMutation(env, state, effects, message);
  for (let i = 0; i < live.length; i++) if (live[i] !== env.self) effects.send(live[i] as MachineId, message);
  if (state.peers.downCount > 0 && !replicatesAfterFsync(env, task))
    storeHintsForDownReplicas(env, state, effects, task, (replica) => !state.peers.isUp(replica));

  // An immediate local acknowledgement records the wait itself.
  if (!isReplica || awaitsFsync) recordWait(env, effects, task);
  if (isReplica) writeLocally(env, state, effects, task);
  else checkWriteProgress(env, state, effects, task);
}

/** Records the acknowledgements that the level still depends on, if a request is waiting for them. */
function recordWait({ config: { ring }, self }: CassandraEnv, effects: CassandraEffects, task: WriteTask): void {
  if (effects.awaits === undefined || task.replyTo.to === 'nobody' || task.contacted.length === 0) return;
  const { op, level, required, contacted, responded } = task;
  const dc = decidingDataCentre(level, ring, self, responded);
  if (dc === undefined) {
    effects.awaits(op, { need: required, of: contacted, have: responded.slice(), what: ACK });
    return;
  }

  // The level counts data centres separately, so only the one that decides is recorded. It needs one response at
  // LOCAL_ONE, and otherwise its own majority, which at EACH_QUORUM is less than `required`.
  const need = Math.min(required, localQuorum(ring));
  effects.awaits(op, { need, of: ring.inDataCentre(dc, contacted), have: ring.inDataCentre(dc, responded), what: ACK });
}

function writeLocally(env: CassandraEnv, state: CassandraState, effects: CassandraEffects, task: WriteTask): void {
  const { message } = task;
  if (message.kind === 'commit') applyCommit(env, state, effects, message.key, message.proposal);
  else if (message.purpose !== 'counter') applyMutation(env, state, effects, message);
  if (env.config.commitlogSync === 'batch') acknowledgeWrite(env, effects, env.self, { kind: 'acked', id: task.id });
  else onWriteAcked(env, state, effects, task, env.self);
}

function storeHintsForDownReplicas(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  task: WriteTask,
  isDown: (replica: MachineId) => boolean,
): void {
  const { key } = task.message;
  const row = mutationRow(task.message);
  for (const replica of env.config.ring.replicas(key).filter(isDown))
    if (storeHint(env, state, effects, replica, key, row, task, 'is marked down')) task.hints++;
}

function isCounterUpdate(message: MutationMessage | PaxosCommit): message is MutationMessage & { purpose: 'counter' } {
  return message.kind === 'mutate' && message.purpose === 'counter';
}

/**
 * True if no other node may get the update, even as a hint, before this one has synced it. After a power loss, a
 * counter's leader would give the same logical clock to another update.
 */
function replicatesAfterFsync({ config }: CassandraEnv, { message }: WriteTask): boolean {
  return config.commitlogSync === 'batch' && isCounterUpdate(message);
}

function mutationRow(message: MutationMessage | PaxosCommit): LwwRow {
  return message.kind === 'commit' ? message.proposal.row : message.row;
}

function timeoutOf(env: CassandraEnv, message: MutationMessage | PaxosCommit): number {
  return isCounterUpdate(message) ? env.config.counterTimeoutUs : env.config.writeTimeoutUs;
}

export function onWriteAcked(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  task: WriteTask,
  from: MachineId,
): void {
  task.responded.push(from);
  if (from === env.self && replicatesAfterFsync(env, task))
    storeHintsForDownReplicas(env, state, effects, task, (replica) => !task.contacted.includes(replica));
  if (!task.replied) recordWait(env, effects, task);
  checkWriteProgress(env, state, effects, task);
}

/** Delivers the result as soon as it is known, and drops the task once the level is met and all have responded. */
function checkWriteProgress(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  task: WriteTask,
): void {
  const counted = countedReplicas(task.level, env.config.ring, env.self, task.responded);
  const hasEnough = counted.length >= task.required;
  const allResponded = task.responded.length === task.contacted.length;
  const isMetByHint = task.level === 'ANY' && task.hints > 0;
  if (allResponded && (hasEnough || isMetByHint)) {
    state.tasks.delete(task.id);
    effects.cancel(cassandraTimers.writeTimer, task.id);
  }
  if (task.replied) return;

  if (hasEnough) {
    if (task.replyTo.to !== 'nobody')
      effects.because?.(rules.levelReached, {
        level: task.level,
        dc: nameLocalDataCentre(task.level, env.config.ring, env.self),
        have: counted.slice(),
        replicas: env.config.ring.replicas(task.message.key),
        ts: newestTimestamp(mutationRow(task.message)),
      });
    finishWrite(env, state, effects, task, OK_RESULT);
    return;
  }

  if (isMetByHint) {
    effects.because?.(rules.anyByHint, { key: task.message.key });
    finishWrite(env, state, effects, task, OK_RESULT);
  }
}

/**
 * On timeout, stores a hint for each replica that has not responded, even if the consistency level
 * was met.
 */
export function onWriteTimer(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  task: WriteTask,
): void {
  state.tasks.delete(task.id);
  const missing = task.contacted.filter((peer) => !task.responded.includes(peer));
  const row = mutationRow(task.message);
  const { key } = task.message;
  if (!task.replied && task.replyTo.to !== 'nobody' && missing.length > 0) explainTimeout(env, effects, task, missing);
  const isUnsent = replicatesAfterFsync(env, task) && missing.includes(env.self);
  for (const replica of isUnsent ? [] : missing)
    if (storeHint(env, state, effects, replica, key, row, task, 'did not acknowledge in time')) task.hints++;
  if (task.replied) return;

  // ANY never reports a timeout, even if no hint could be stored (StorageProxy.mutate).
  if (task.level === 'ANY') {
    effects.because?.(task.hints > 0 ? rules.anyByHint : rules.anyWithoutHint, { key });
    finishWrite(env, state, effects, task, OK_RESULT);
    return;
  }
  finishWrite(env, state, effects, task, writeTimeoutError(countReportedAcks(env, task)));
}

function explainTimeout(
  env: CassandraEnv,
  effects: CassandraEffects,
  { level, required, responded, message }: WriteTask,
  missing: readonly MachineId[],
): void {
  const { ring } = env.config;
  const dc = decidingDataCentre(level, ring, env.self, responded);
  if (dc !== undefined && responded.length > 0) {
    effects.because?.(rules.dataCentreTimedOut, {
      level,
      dc: dataCentreName(dc),
      need: Math.min(required, localQuorum(ring)),
      received: ring.inDataCentre(dc, responded).length,
      missing: ring.inDataCentre(dc, missing),
      have: responded.slice(),
    });
    return;
  }

  effects.because?.(responded.length === 0 ? rules.writeUnanswered : rules.writeTimedOut, {
    level,
    need: required,
    received: responded.length,
    timeout: timeoutOf(env, message),
    missing,
    have: responded.slice(),
  });
}

/**
 * The number of responses in a timeout error. EACH_QUORUM includes a data centre's surplus
 * (DatacenterSyncWriteResponseHandler.ackCount), but the number always stays below the required one
 * (AbstractWriteResponseHandler.throwTimeout).
 */
function countReportedAcks(env: CassandraEnv, { level, responded, required }: WriteTask): number {
  if (level === 'EACH_QUORUM') return Math.min(responded.length, required - 1);
  return countedReplicas(level, env.config.ring, env.self, responded).length;
}

function finishWrite(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  task: WriteTask,
  result: QueryResult,
): void {
  task.replied = true;
  switch (task.replyTo.to) {
    case 'client':
      effects.reply(task.op, result);
      break;
    case 'coordinator':
      effects.send(task.replyTo.peer, { kind: 'counted', id: task.replyTo.id, result });
      break;
    case 'task':
      task.replyTo.callback.onResult(env, state, effects, task.replyTo.callback.id, result);
      break;
    case 'nobody':
      break;
  }
}
