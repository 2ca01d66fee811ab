import { SharedMap } from '../../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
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
  type PendingReply,
  type ReplicationPosition,
  type WriteConcern,
} from './types.ts';

// Oplog replication and the majority commit point (Zhou and Mu, *Fault-Tolerant Replication with Pull-Based Consensus
// in MongoDB*, NSDI 2021).
//
// The oplog is the replicated log. Each secondary fetches it from its sync source, which is the primary or another
// secondary. The commit point is the last entry that a majority has made durable; no entry up to it can be rolled back.
// If three members have flushed 7, 5 and 2 entries, it is entry 5, provided that entry is from the primary's term.
//
// `oplogShipping` does the fetching; `ReplicationHooks` in protocols/log-shipping/types.ts defines its hooks. A
// position (`at`) counts entries from 1. `member.documents` is the data as of the last entry, and `member.snapshot` as
// of the commit point. `member.positions` has how far each other member has got.

const ROLLBACK = 'rollback';

export const oplogShipping = new LogShipping<OplogOperation, MemberState, MongoConfig, MongoMessage>({
  server: 'mongod',
  callTimeouts: ({ electionTimeoutUs }) => ({ silenceUs: electionTimeoutUs }),
  reconnectDelayUs: [1_000_000, 1_000_000],
  // Since 4.4, secondaries get an entry before the primary's own journal has it.
  eager: true,
  // A primary flushes its journal within 100 ms of a write, or on demand (read-write-concerns.ts). A secondary flushes
  // after each batch that it fetches (server.ts).
  flushes: () => false,
  formatPosition: (at) => `entry ${at}`,
  describeFailoverCondition: ({ electionTimeoutUs }, hasCrashed) =>
    hasCrashed
      ? `an election starts only after ${formatDuration(electionTimeoutUs)} without a primary (electionTimeoutMillis)`
      : undefined,
  failoverDelayUs: ({ electionTimeoutUs }) => electionTimeoutUs,
  knownProgress: ({ positions }) => positions.map.values(),
  quorum({ config, self }, member, { op }) {
    const pending = pendingReplyOf(member, op);
    const { concern } = pending;
    return {
      // The primary is one of the required members.
      need: requiredAcks(concern, config) - 1,
      of: config.dataNodes.filter((node) => node !== self),
      stage: concern.j ? 'flushed' : 'applied',
      isMajority: concern.w === 'majority',
      policy: isLinearizableRead(pending) ? 'read concern linearizable' : `write concern w=${concern.w}`,
      subject: describeAwaitedEntry(pending),
    };
  },
  onReplicated({ config, self }, member, effects, { op }) {
    const pending = pendingReplyOf(member, op);
    const { at, concern, outcome } = pending;
    if (isLinearizableRead(pending)) effects.because?.(rules.noopCommitted, { node: self });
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

function pendingReplyOf({ pendingReplies }: MemberState, call: OpId): PendingReply {
  return assertDefined(pendingReplies.get(call), 'a waiting operation has a pending reply');
}

/** A pending reply is for a write or a linearizable read, and only the read has a value. */
export function isLinearizableRead({ outcome }: PendingReply): boolean {
  return outcome.value !== undefined;
}

function describeAwaitedEntry(pending: PendingReply): string {
  if (isLinearizableRead(pending)) return "the read's no-op";
  // A write that changed nothing has an error, or a note that says so.
  const isLogged = pending.outcome.status === 'ok' && pending.outcome.note === undefined;
  return isLogged ? 'the write' : 'its last oplog entry';
}

/** The writes saved in MongoDB's `rollback` directory. */
export function readRollbackFile(disk: MongoEnv['disk']): readonly OplogOperation[] {
  return disk.read<readonly OplogOperation[]>(ROLLBACK) ?? [];
}

/** Builds a member's initial state from the data on its disk. */
export function recoverMember(
  log: readonly ReplicationLogEntry<OplogOperation>[],
  source: MachineId,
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

/** The number of members, including the primary, that must have a write. */
export function requiredAcks({ w }: WriteConcern, { writeMajority }: MongoConfig): number {
  return typeof w === 'number' ? w : writeMajority;
}

/** Identifies the entry at a position, by default the last one. Position 0 has term 0. */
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
 * Handles `replSetUpdatePosition`, the progress of a member that replicates from this one, directly or in a chain. A
 * secondary forwards it once its own oplog is known to be a prefix of its sync source's.
 */
export function onUpdatePosition(
  env: MongoEnv,
  member: MemberState,
  effects: MongoEffects,
  position: ReplicationPosition,
): void {
  member.positions.set(position.at, position);
  // `stream` is the connection to the sync source. `rewinds` holds until the source has said where the oplogs diverge.
  const matchesSource = member.stream !== NO_OP && !member.rewinds;
  if (matchesSource) effects.sendOnCall(member.stream, { kind: 'position', position });
  recomputeCommitPoint(env, member, effects);
  oplogShipping.releaseWaiters(env, member, effects);
}

/** As in Raft, only an entry from the primary's own term is committed by counting replicas. */
export function recomputeCommitPoint({ config, self }: MongoEnv, member: MemberState, effects: MongoEffects): void {
  if (member.role !== 'primary') return;
  const durable = config.dataNodes.map((node) =>
    node === self ? member.flushed : (member.positions.get(node)?.flushed ?? 0),
  );
  const furthestFirst = durable.sort((a, b) => b - a);
  const commit = opTime(member, furthestFirst[config.writeMajority - 1]);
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
