import { SharedMap } from '../../core/copy.ts';
import { NO_OP, type OpId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { createLogShippingState, LogShipping, type ReplicationLogEntry } from '../../protocols/log-shipping/index.ts';
import { rules } from './rules.ts';
import {
  type CommandResult,
  type MemberState,
  type MongoConfig,
  type MongoEffects,
  type MongoEnv,
  type MongoMessage,
  mongodTimers,
  type OplogOperation,
  type OpTime,
  type ReplicationPosition,
  type WriteConcern,
} from './types.ts';

/**
 * Oplog replication and the majority commit point (Zhou and Mu, *Fault-Tolerant Replication with
 * Pull-Based Consensus in MongoDB*, NSDI 2021).
 */

const ROLLBACK = 'rollback';

/** Since 4.4 secondaries get an entry before the primary's own journal has it. */
export const oplogShipping = new LogShipping<OplogOperation, MemberState, MongoConfig, MongoMessage>({
  server: 'mongod',
  callTimeouts: ({ electionTimeoutUs }) => ({ silenceUs: electionTimeoutUs }),
  reconnectDelayUs: [1_000_000, 1_000_000],
  eager: true,
  flushes: () => false,
  formatPosition: (at) => `entry ${at}`,
  describeFailoverCondition: ({ electionTimeoutUs }, hasCrashed) =>
    hasCrashed
      ? `an election starts only after ${formatDuration(electionTimeoutUs)} without a primary (electionTimeoutMillis)`
      : undefined,
  knownProgress: ({ positions }) => positions.map.values(),
  quorum({ config, self }, { pendingReplies }, { op }) {
    const { concern, outcome } = assertDefined(pendingReplies.get(op), 'a waiting operation has a pending reply');
    // A write that changed nothing has an error, or a note that says so.
    const isLogged = outcome.status === 'ok' && outcome.note === undefined;
    return {
      need: requiredAcks(concern, config) - 1,
      of: config.dataNodes.filter((node) => node !== self),
      stage: concern.j ? 'flushed' : 'applied',
      isMajority: concern.w === 'majority',
      policy: outcome.value === undefined ? `write concern w=${concern.w}` : 'read concern linearizable',
      subject: outcome.value !== undefined ? "the read's no-op" : isLogged ? 'the write' : 'its last oplog entry',
    };
  },
  onReplicated({ config, self }, member, effects, { op }) {
    const { at, concern, outcome } = assertDefined(
      member.pendingReplies.get(op),
      'a waiting operation has a pending reply',
    );
    if (outcome.value !== undefined) effects.because?.(rules.noopCommitted, { node: self });
    else if (requiredAcks(concern, config) <= 1 && outcome.status === 'ok')
      effects.because?.(rules.acknowledgedLocally, { node: self, w: concern.w });
    replyToClient(member, effects, op, { kind: 'result', outcome, operationTime: opTime(member, at) });
  },
  apply({ documents, executed }, { change }) {
    if ('noop' in change) return;
    documents.set(change.key, change.value);
    executed.set(change.id, true);
  },
  resetAppliedState(member) {
    member.documents = new SharedMap();
    member.executed = new SharedMap();
  },
  onTruncated({ disk, self }, _member, effects, entries) {
    const removed = entries.flatMap(({ op, change }) => {
      if ('noop' in change) return [];
      const write = change.value === null ? `the deletion of ${change.key}` : `${change.key} = ${change.value}`;
      effects.withOp(op, () => effects.because?.(rules.rolledBack, { node: self, key: change.key, write }));
      return [change];
    });
    disk.save(ROLLBACK, [...readRollbackFile(disk), ...removed]);
  },
});

/** The writes saved in MongoDB's `rollback` directory. */
export function readRollbackFile(disk: MongoEnv['disk']): readonly OplogOperation[] {
  return disk.read<readonly OplogOperation[]>(ROLLBACK) ?? [];
}

/** Builds a member's initial state from the data on its disk. */
export function recoverMember(
  log: readonly ReplicationLogEntry<OplogOperation>[],
  source: number,
  term: number,
): MemberState {
  return {
    ...createLogShippingState(log, source, Math.max(term, log.at(-1)?.term ?? 0)),
    role: 'secondary',
    documents: new SharedMap(),
    snapshot: new SharedMap(),
    commit: 0,
    executed: new SharedMap(),
    lastHeartbeats: new SharedMap(),
    lastContactUs: [],
    positions: new SharedMap(),
    election: undefined,
    randomizedTimeoutUs: 0,
    electionOverdue: false,
    frozenUntilUs: 0,
    pendingStepDown: undefined,
    pendingReplies: new Map(),
    pendingReads: new SharedMap(),
    journalDue: false,
  };
}

export function requiredAcks({ w }: WriteConcern, { writeMajority }: MongoConfig): number {
  return typeof w === 'number' ? w : writeMajority;
}

export function opTime({ log }: MemberState, at = log.length): OpTime {
  return { term: log.at(at - 1)?.term ?? 0, at };
}

/** Appends an entry on the primary and applies it at once, so that local reads see it. */
export function appendToOplog(env: MongoEnv, member: MemberState, effects: MongoEffects, change: OplogOperation): void {
  oplogShipping.append(env, member, effects, change);
  oplogShipping.applyAll(member);
}

/** Removes a call's pending read or reply and cancels its timers. */
export function clearPendingCall(member: MemberState, effects: MongoEffects, call: OpId): void {
  member.pendingReplies.delete(call);
  member.pendingReads.delete(call);
  oplogShipping.stopWaiting(member, call);
  effects.cancel(mongodTimers.wtimeout, call);
  effects.cancel(mongodTimers.maxTime, call);
}

export function replyToClient(member: MemberState, effects: MongoEffects, call: OpId, result: CommandResult): void {
  clearPendingCall(member, effects, call);
  effects.reply(call, result);
}

/**
 * Handles `replSetUpdatePosition`. A secondary forwards it once its own oplog is known to be a
 * prefix of its sync source's.
 */
export function onUpdatePosition(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  position: ReplicationPosition,
): void {
  member.positions.set(position.at, position);
  if (member.stream !== NO_OP && !member.rewinds) effects.sendOnCall(member.stream, { kind: 'position', position });
  recomputeCommitPoint(env, member, effects);
  oplogShipping.releaseWaiters(env, member, effects);
}

/** As in Raft, only an entry from the primary's own term is committed by counting replicas. */
export function recomputeCommitPoint({ config, self }: MongoEnv, member: MemberState, effects: MongoEffects): void {
  if (member.role !== 'primary') return;
  const durable = config.dataNodes.map((node) =>
    node === self ? member.flushed : (member.positions.get(node)?.flushed ?? 0),
  );
  const commit = opTime(member, durable.sort((a, b) => b - a)[config.writeMajority - 1]);
  if (commit.term === member.term) advanceCommitPoint(member, effects, commit);
}

/**
 * Adopts a commit point only if it is on the same branch of history as the local oplog, which equal
 * terms guarantee.
 */
export function advanceCommitPoint(member: MemberState, effects: MongoEffects, commit: OpTime): void {
  const at = Math.min(commit.at, member.log.length);
  if (at <= member.commit || opTime(member, at).term !== commit.term) return;
  for (const { change } of member.log.slice(member.commit, at))
    if ('key' in change) member.snapshot.set(change.key, change.value);
  member.commit = at;
  for (const call of member.replicas.keys()) effects.sendOnCall(call, { kind: 'committed', commit });
}
