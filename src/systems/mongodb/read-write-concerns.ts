import { NO_OP, type OpId } from '../../core/ids.ts';
import type { Outcome } from '../../sim/process.ts';
import { dataAsOf } from './copies.ts';
import { errors } from './errors.ts';
import {
  appendToOplog,
  isLinearizableRead,
  oplogShipping,
  opTime,
  recomputeCommitPoint,
  replyToClient,
  requiredAcks,
} from './oplog.ts';
import { rules } from './rules.ts';
import {
  type CommandResult,
  type FindCommand,
  isOpTimeBefore,
  isUnknownMode,
  type MemberState,
  type MongoEffects,
  type MongoEnv,
  mongodTimers,
  type PendingReply,
  type UpdateCommand,
  type WireCommand,
  type WriteConcern,
} from './types.ts';

// Write and read concerns (Schultz, Avitabile and Cabral, *Tunable Consistency in MongoDB*, VLDB 2019).
//
// The primary applies a write at once; its concern only decides when it is acknowledged. With `w=2 j=true`, the reply
// stays in `pendingReplies` until the primary's journal has the entry (`onJournaled`), and then until one secondary has
// flushed it too (`awaitReplication`). `oplogShipping` sends the reply.
//
// A read concern decides which oplog position a read sees: the last entry (`local`) or the commit point (`majority`).
// Such reads go through `pendingReads`. A `linearizable` read instead waits like a majority write.

/** How often the journal is flushed to disk (MongoDB's `storage.journal.commitIntervalMs`). */
const JOURNAL_INTERVAL_US = 100_000;
const MAJORITY: WriteConcern = { w: 'majority', j: true, wtimeoutUs: 0 };
const OK: Outcome = { status: 'ok' };
/**
 * The result of a compare-and-set whose filter matches nothing. It is no evidence of the current
 * value (`compared` is unset): nothing is written, so a deposed primary may answer from stale data.
 */
const NO_MATCH: Outcome = { status: 'fail', error: 'matchedCount: 0' };

function rejectNotPrimary(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  what: string,
  result: CommandResult,
): void {
  effects.because?.(rules.notPrimary, { node: env.self, what });
  replyToClient(member, effects, call, result);
}

export function onUpdate(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  update: WireCommand<UpdateCommand>,
): void {
  if (member.role !== 'primary' || member.pendingStepDown !== undefined) {
    rejectNotPrimary(env, member, effects, call, 'accept writes', errors.notPrimary);
    return;
  }

  // The write takes effect even if its concern is invalid.
  const outcome = executeUpdate(env, member, effects, update);
  const { concern } = update;
  const { w } = concern;
  const count = env.config.dataNodes.length;
  if (isUnknownMode(w)) {
    effects.because?.(rules.unknownWriteConcern, { node: env.self, w });
    replyToClient(member, effects, call, errors.unknownConcern(String(w)));
  } else if (requiredAcks(concern, env.config) > count) {
    effects.because?.(rules.unsatisfiableWriteConcern, { node: env.self, w, count });
    replyToClient(member, effects, call, errors.unsatisfiable);
  } else awaitWriteConcern(env, member, effects, call, concern, outcome);

  if (concern.j) oplogShipping.flush(env, member, effects);
  else scheduleJournalFlush(member, effects);
}

function scheduleJournalFlush(member: MemberState, effects: MongoEffects): void {
  if (member.journalDue) return;
  member.journalDue = true;
  effects.serving(NO_OP);
  effects.timer(mongodTimers.journal, 0, JOURNAL_INTERVAL_US, JOURNAL_INTERVAL_US);
}

function executeUpdate(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  { key, value, expected, id }: WireCommand<UpdateCommand>,
): Outcome {
  if (member.executed.has(id)) {
    effects.because?.(rules.retryDeduplicated, { node: env.self });
    return OK;
  }

  const old = member.documents.get(key) ?? null;
  const next = typeof value === 'number' ? Number(old) + value : value;
  const matchesFilter = expected === undefined || expected === (old === null ? null : String(old));
  const incrementsText = Number.isNaN(next);
  if (!matchesFilter || incrementsText) {
    effects.read?.(effects.op);
    effects.because?.(rules.noMatch, { node: env.self, key, value: old ?? 'none' });
    if (matchesFilter) return errors.notNumeric.outcome;
    const isInsert = expected === null;
    return isInsert ? errors.duplicateKey(key).outcome : NO_MATCH;
  }

  if (next === old) {
    effects.because?.(rules.unchanged, { node: env.self, key });
    if (effects.wrote !== undefined) {
      // In explanations, this write shares the fate of the entry that gave the key its value.
      const earlier = member.log.items.findLast(({ change }) => 'key' in change && change.key === key);
      if (earlier !== undefined) effects.wrote(effects.op, earlier.op);
    }
    return { status: 'ok', note: next === null ? 'deletedCount: 0' : 'modifiedCount: 0' };
  }

  effects.wrote?.(effects.op, effects.op);
  appendToOplog(env, member, effects, { key, value: next, id });
  return OK;
}

/**
 * Defers the reply until the last oplog entry meets the write concern. An operation that changed
 * nothing waits too, since it may have read that entry.
 */
function awaitWriteConcern(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  concern: WriteConcern,
  outcome: Outcome,
): void {
  const pending: PendingReply = { at: member.log.length, concern, outcome, journaling: concern.j };
  member.pendingReplies.set(call, pending);
  if (concern.wtimeoutUs > 0 && requiredAcks(concern, env.config) > 1)
    effects.timer(mongodTimers.wtimeout, call, concern.wtimeoutUs, concern.wtimeoutUs);
  if (!concern.j) awaitReplication(env, member, effects, call, pending);
}

function awaitReplication(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  pending: PendingReply,
): void {
  pending.journaling = false;
  effects.serving(call);
  oplogShipping.waitForReplicas(env, member, effects, pending.at, `w=${pending.concern.w}`, call);
  const isStillWaiting = member.pendingReplies.has(call);
  if (isLinearizableRead(pending) && isStillWaiting) effects.because?.(rules.noopWritten, { node: env.self });
}

/** Handles a completed journal flush, which has made the first `length` entries durable. */
export function onJournaled(env: MongoEnv, member: MemberState, effects: MongoEffects, length: number): void {
  oplogShipping.onLogged(env, member, effects, length);
  recomputeCommitPoint(env, member, effects);
  for (const [call, pending] of member.pendingReplies)
    if (pending.journaling && pending.at <= member.flushed) awaitReplication(env, member, effects, call, pending);
}

export function onFind(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  find: WireCommand<FindCommand>,
): void {
  if (member.role !== 'primary' && !find.secondaryOk) {
    rejectNotPrimary(env, member, effects, call, 'serve reads with readPreference=primary', errors.noSecondaryOk);
    return;
  }
  if (member.role === 'arbiter') {
    effects.because?.(rules.arbiter, { node: env.self });
    replyToClient(member, effects, call, errors.notPrimaryOrSecondary);
    return;
  }
  if (find.level === 'linearizable') {
    startLinearizableRead(env, member, effects, call, find.key);
    return;
  }

  // The server calls `servePendingReads` next, which answers the read unless it must wait.
  member.pendingReads.set(call, find);
  const what = unmetReadCondition(member, find);
  if (what === undefined) return;
  effects.because?.(rules.behind, { node: env.self, what });
  effects.awaits?.(call, { need: 1, of: [env.self], have: [], what });
}

/** Reads the value now, and replies once a majority has a no-op, which proves that this was still the primary. */
function startLinearizableRead(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  key: string,
): void {
  if (member.role !== 'primary' || member.pendingStepDown !== undefined) {
    rejectNotPrimary(env, member, effects, call, 'serve reads with readConcern=linearizable', errors.notLinearizable);
    return;
  }

  effects.read?.(call);
  appendToOplog(env, member, effects, { noop: 'linearizable read' });
  awaitWriteConcern(env, member, effects, call, MAJORITY, { status: 'ok', value: member.documents.get(key) ?? null });
  oplogShipping.flush(env, member, effects);
}

const readPosition = (member: MemberState, { level }: FindCommand): number =>
  level === 'majority' ? member.commit : member.log.length;

/** Describes the condition that a read must wait for, or returns undefined if it can be served. */
function unmetReadCondition(member: MemberState, find: WireCommand<FindCommand>): string | undefined {
  if (find.level === 'majority' && member.commit === 0) return 'the majority commit point';
  if (find.afterClusterTime === undefined) return undefined;
  // A primary, even a deposed one, simply advances its clock to the session's. This is why causal
  // sessions need majority concerns.
  if (find.level === 'local' && member.role === 'primary') return undefined;
  return isOpTimeBefore(opTime(member, readPosition(member, find)), find.afterClusterTime)
    ? 'the writes that this session has already seen'
    : undefined;
}

export function servePendingReads(env: MongoEnv, member: MemberState, effects: MongoEffects): void {
  for (const [call, find] of member.pendingReads.map) {
    if (unmetReadCondition(member, find) !== undefined) continue;
    const isLocal = find.level === 'local';
    const value = (isLocal ? member.documents : member.snapshot).get(find.key) ?? null;
    const at = readPosition(member, find);

    effects.serving(call);
    effects.read?.(call, dataAsOf(member, find.key, at));
    const bypassesPrimary = find.isDirect === true && member.role !== 'primary';
    if (bypassesPrimary) effects.because?.(rules.directRead, { node: env.self });
    effects.because?.(isLocal ? rules.localRead : rules.snapshot, { node: env.self, at });
    if (effects.because !== undefined && !isLocal) explainCommitPoint(env, member, effects, find.key);

    const outcome: Outcome = bypassesPrimary
      ? { status: 'ok', value, remark: 'direct connection to a secondary' }
      : { status: 'ok', value };
    replyToClient(member, effects, call, { kind: 'result', outcome, operationTime: opTime(member, at) });
  }
}

/** Records which members keep a primary's commit point behind its latest write to a key. */
function explainCommitPoint(
  { self, config, size }: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  key: string,
): void {
  const position = member.log.items.findLastIndex(({ change }) => 'key' in change && change.key === key) + 1;
  if (member.role !== 'primary' || position <= member.commit) return;
  const unreachable = config.dataNodes.filter(
    (node) => node !== self && (member.positions.get(node)?.flushed ?? 0) < position,
  );
  const arbiter = config.dataNodes.length < size ? ', and an arbiter stores no data' : '';
  if (unreachable.length > 0) effects.because?.(rules.commitPointBehind, { node: self, unreachable, arbiter });
}

/** Fails a waiting operation when `wtimeout` or `maxTimeMS` expires. */
export function onTimeLimitExpired(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  call: OpId,
  limit: 'wtimeout' | 'maxTimeMS',
): void {
  if (!member.pendingReplies.has(call) && !member.pendingReads.has(call)) return;
  effects.because?.(rules.concernTimedOut, { node: env.self, limit });
  replyToClient(member, effects, call, limit === 'wtimeout' ? errors.wtimeout : errors.maxTime);
}
