import { SharedMap } from '../../core/copy.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { bootstrapRaft } from '../../protocols/raft/bootstrap.ts';
import { persistAndSend, restoreRaftState } from '../../protocols/raft/durability.ts';
import { setVoters } from '../../protocols/raft/follower-progress.ts';
import { entryAt, lastIndex, termAt } from '../../protocols/raft/log.ts';
import { propose, stepRaft, tickRaft } from '../../protocols/raft/message-dispatch.ts';
import { isRaftBusy, pendingRaftWork } from '../../protocols/raft/quiescence.ts';
import { traceFirstCommitWait } from '../../protocols/raft/read-index.ts';
import { raftRules } from '../../protocols/raft/rules.ts';
import { traceAppendedWrites, traceElectionWait } from '../../protocols/raft/trace.ts';
import type { RaftEntry, RaftMessage, RaftRecord } from '../../protocols/raft/types.ts';
import type { CloseReason, Process } from '../../sim/process.ts';
import { errors } from './errors.ts';
import { hasLease, isVoteBlockedByLease, onLeaseMessage, requestLease } from './lease.ts';
import { evaluateMutation, isException } from './mutations.ts';
import { partitionForKey } from './partitions.ts';
import { rules } from './rules.ts';
import {
  type ClientMessage,
  type DdbConfig,
  type DdbEffects,
  type DdbMessage,
  type DdbReply,
  type ItemMutation,
  type ReplicaEnv,
  type ReplicaState,
  replicaTimers,
  requestKey,
} from './types.ts';

// Each zone runs a replica of the partition and a request router, which are one process here. The replicas share a
// leader-based log (Multi-Paxos in the paper, Raft here). With `global=MRSC` the nodes are regions instead of zones.
//
// Say that a leads, and a client sends requests to c:
//
// - c answers an eventually consistent read from its own replica.
// - c forwards a write to a, which proposes it, and replies when it applies the committed entry.
// - c forwards a strongly consistent read to a, which answers from its own replica while it holds a lease (lease.ts).
//
// `effects.op` is the incoming call that a handler serves. In the handlers of a forwarded call, it is the client's
// call, to which the router must reply.

/**
 * How long a request router waits for an unresponsive leader. Amazon does not publish this value.
 */
const ROUTER_TIMEOUT_US = 1_000_000;
/**
 * A paused leader keeps its connections open, so only a timer detects it. This is longer than the connection timeout,
 * so that a partition is reported as such.
 */
const PAUSED_LEADER_TIMEOUT_US = 1_500_000;
const INTERNAL_ERROR: DdbReply = { kind: 'exception', error: errors.internal, definite: false };

export const partitionReplica: Process<ReplicaState, RaftRecord, DdbMessage, DdbConfig> = {
  boot(env, effects, start) {
    const isRestart = start === undefined;
    const raft = isRestart ? restoreRaftState(env) : bootstrapRaft(env, effects, start, [], 0);
    setVoters(raft, env.peers);

    // A cluster that starts with a leader has just granted it a lease. A restarted replica may have granted one too.
    const leaseUntilUs = env.activeUs() + env.config.leaseUs;
    const state: ReplicaState = {
      raft,
      store: new SharedMap(),
      pendingWrites: new Set(),
      pendingReads: [],
      routedTo: new Map(),
      leaseUntilUs: raft.role === 'leader' ? leaseUntilUs : 0,
      lastContactUs: env.peers.map(() => env.activeUs()),
      promisedUntilUs: start?.cold === true ? 0 : leaseUntilUs,
    };

    // A restored Raft state has no election timeout yet.
    if (isRestart) raft.timeoutTicks = effects.randomInt(env.config.electionTicks, 2 * env.config.electionTicks - 1);
    processReady(env, state, effects);
    effects.timer(replicaTimers.tick, 0, 1, env.config.tickUs);
    return state;
  },

  onCall(env, state, effects, call, message) {
    if (message.kind === 'forwarded') handleAsLeader(env, state, effects, call, message.request, message.from);
    else if (message.kind === 'get' && !message.consistent) {
      effects.read?.(call);
      effects.because?.(rules.localRead, { node: env.self });
      effects.reply(call, { kind: 'item', value: state.store.get(message.key) ?? null });
    } else route(env, state, effects, call, message as ClientMessage);
    processReady(env, state, effects);
  },

  /** Relays the leader's reply to a forwarded request. */
  onResponse(_env, { routedTo }, effects, call, reply) {
    routedTo.delete(call);
    effects.cancel(replicaTimers.leaderSilent, call);
    effects.reply(effects.op, reply as DdbReply);
  },

  onClose(env, state, effects, call, reason) {
    const isIncomingCall = call === effects.op;
    // The caller has left. Its write stays in the log, but gets no reply.
    if (isIncomingCall) {
      state.pendingWrites.delete(call);
      return;
    }

    // This router's call to the leader has ended without a reply.
    effects.cancel(replicaTimers.leaderSilent, call);
    failForwardedRequest(env, state, effects, call, reason);
  },

  onMessage(env, state, effects, from, message) {
    if (message.kind === 'lease?' || message.kind === 'lease') onLeaseMessage(env, state, effects, from, message);
    else if (!isVoteBlockedByLease(env, state, effects, from, message as RaftMessage))
      stepRaft(env, state.raft, effects, from, message as RaftMessage);
    processReady(env, state, effects);
  },

  onTimer(env, state, effects, kind, call) {
    if (kind === replicaTimers.leaderSilent) {
      effects.close(call as OpId);
      failForwardedRequest(env, state, effects, call, 'silent');
      return;
    }
    effects.timer(replicaTimers.tick, 0, env.config.tickUs, env.config.tickUs);
    // Nothing flushes the commit index, but applied items reach the disk in the background.
    if (env.disk.durable >= state.raft.syncAt) env.disk.syncInBackground();
    tickRaft(env, state.raft, effects);
    requestLease(env, state, effects);
    processReady(env, state, effects);
  },

  pendingWork: pendingRaftWork,
  busy: isRaftBusy,
};

const CLOSE_REASON_TEXTS: Readonly<Record<CloseReason, string>> = {
  refused: 'is down',
  unreachable: 'did not respond',
  silent: 'did not respond',
  reset: 'crashed during the request',
  closed: 'closed the connection',
};

function route(env: ReplicaEnv, state: ReplicaState, effects: DdbEffects, call: OpId, request: ClientMessage): void {
  const { lead, role } = state.raft;
  if (role === 'leader') {
    handleAsLeader(env, state, effects, call, request, env.self);
    return;
  }
  if (lead === NO_MACHINE) {
    effects.because?.(rules.noLeader, { node: env.self });
    traceElectionWait(state.raft, effects, effects.op);
    effects.reply(call, INTERNAL_ERROR);
    return;
  }
  effects.because?.(rules.routed, { node: env.self, leader: lead });
  const limits = { dialUs: ROUTER_TIMEOUT_US, silenceUs: ROUTER_TIMEOUT_US };
  const forwarded = effects.call(
    partitionForKey(requestKey(request), env.config),
    lead,
    { kind: 'forwarded', from: env.self, request },
    limits,
  );
  state.routedTo.set(forwarded, lead);
  effects.timer(replicaTimers.leaderSilent, forwarded, PAUSED_LEADER_TIMEOUT_US, PAUSED_LEADER_TIMEOUT_US);
  effects.awaits?.(call, { need: 1, of: [lead], have: [], what: 'a response from the leader' });
}

function failForwardedRequest(
  { self }: ReplicaEnv,
  { raft, routedTo }: ReplicaState,
  effects: DdbEffects,
  call: OpId,
  reason: CloseReason,
): void {
  const leader = routedTo.get(call) ?? raft.lead;
  routedTo.delete(call);
  const rule = reason === 'refused' ? rules.leaderDown : rules.leaderUnresponsive;
  effects.because?.(rule, { node: self, leader, unreachable: leader, why: CLOSE_REASON_TEXTS[reason] });
  effects.reply(effects.op, INTERNAL_ERROR);
}

/** Queues a read or proposes a write; `processReady` replies to it. `region` is the node that the client contacted. */
function handleAsLeader(
  env: ReplicaEnv,
  state: ReplicaState,
  effects: DdbEffects,
  call: OpId,
  request: ClientMessage,
  region: MachineId,
): void {
  const { raft } = state;
  if (raft.role !== 'leader') {
    effects.because?.(rules.notLeader, { node: env.self });
    effects.reply(call, INTERNAL_ERROR);
    return;
  }
  if (request.kind === 'get') {
    state.pendingReads = [...state.pendingReads, [call, request.key]];
    if (effects.because !== undefined && !canServeConsistentRead(env, state))
      traceDelayedRead(env, state, effects, call);
    return;
  }

  const { change } = request;
  const conflictingRegion = env.config.global === 'MRSC' ? findConflictingRegion(state, change.key, region) : undefined;
  if (conflictingRegion !== undefined) {
    effects.because?.(rules.beingModified, { leader: env.self, key: change.key, region: conflictingRegion });
    effects.reply(call, { kind: 'exception', error: errors.conflict, definite: true });
    return;
  }
  state.pendingWrites.add(call);
  propose(env, raft, effects, { op: call, from: env.self, command: { ...change, region } });
}

/** Returns another region that has an uncommitted write to the same item, if any. */
function findConflictingRegion({ raft }: ReplicaState, key: string, region: MachineId): MachineId | undefined {
  for (let i = raft.applied + 1; i <= lastIndex(raft.log); i++) {
    const change = entryAt(raft.log, i)?.command as ItemMutation | null | undefined;
    if (change?.key === key && change.region !== region) return change.region;
  }
  return undefined;
}

/**
 * True if the leader holds a lease and has applied every committed entry, including those of
 * earlier terms.
 */
function canServeConsistentRead(env: ReplicaEnv, state: ReplicaState): boolean {
  const { raft } = state;
  return hasLease(env, state) && termAt(raft.log, raft.commit) === raft.term && raft.applied === raft.commit;
}

function traceDelayedRead(env: ReplicaEnv, state: ReplicaState, effects: DdbEffects, call: OpId): void {
  const { raft, lastContactUs } = state;
  if (hasLease(env, state)) {
    effects.because?.(raftRules.readPostponed, { leader: env.self, term: raft.term });
    traceFirstCommitWait(env, raft, effects, call);
    return;
  }
  effects.because?.(rules.leaseExpired, { leader: env.self, lease: env.config.leaseUs });
  const have = raft.voters.filter(
    (peer) => peer === env.self || env.activeUs() < (lastContactUs[peer] ?? 0) + env.config.leaseUs,
  );
  effects.awaits?.(call, {
    need: majoritySize(raft.voters.length),
    of: raft.voters,
    have,
    what: 'renewal of its leader lease',
  });
}

/**
 * Runs after every Raft step: applies committed entries, replies to waiting requests, then persists
 * the Raft state.
 */
function processReady(env: ReplicaEnv, state: ReplicaState, effects: DdbEffects): void {
  const { raft } = state;
  // Each reply switches `effects.op` to its own call, and `withOp` restores it afterwards.
  effects.withOp(effects.op, applyAndReply, env, state, effects);
  // Every command in this log is a client's write.
  if (effects.wrote !== undefined) traceAppendedWrites(raft, effects, () => true);
  persistAndSend(env, raft, effects);
}

function applyAndReply(env: ReplicaEnv, state: ReplicaState, effects: DdbEffects): void {
  const { raft } = state;
  while (raft.applied < raft.commit) {
    const entry = entryAt(raft.log, raft.applied + 1) as RaftEntry;
    raft.applied++;
    if (entry.command !== null) applyEntry(env, state, effects, entry);
  }
  if (raft.role !== 'leader') failPendingRequests(env, state, effects);
  else if (state.pendingReads.length > 0 && canServeConsistentRead(env, state)) answerPendingReads(env, state, effects);
}

function answerPendingReads(env: ReplicaEnv, state: ReplicaState, effects: DdbEffects): void {
  for (const [call, key] of state.pendingReads) {
    effects.serving(call);
    effects.read?.(call);
    effects.because?.(rules.leaseRead, { leader: env.self, left: state.leaseUntilUs - env.activeUs() });
    effects.reply(call, { kind: 'item', value: state.store.get(key) ?? null });
  }
  state.pendingReads = [];
}

/** Every replica evaluates the write's condition as it applies the entry. The one that proposed it also replies. */
function applyEntry(
  env: ReplicaEnv,
  { store, pendingWrites }: ReplicaState,
  effects: DdbEffects,
  { op, index, from: proposer, command }: RaftEntry,
): void {
  // Commands are opaque to Raft; all of them were proposed by `handleAsLeader`.
  const change = command as ItemMutation;
  const old = store.get(change.key) ?? null;
  const result = evaluateMutation(old, change);
  if (result === null) store.delete(change.key);
  else if (!isException(result)) store.set(change.key, result);

  if (proposer !== env.self) {
    effects.because?.(rules.commitLearned, { node: env.self });
    return;
  }
  const isCallerWaiting = pendingWrites.delete(op);
  if (!isCallerWaiting) return;

  effects.serving(op);
  if (isException(result)) {
    // A failed condition counts as a read, and `why` asks which writes it saw. `current` is a write's state on this
    // replica. A later entry may be committed already, but the condition did not see it, so it counts as only `stored`.
    effects.read?.(op, {
      stateOf: (write: RaftEntry, current) => (current && write.index > index ? 'stored' : current),
    });
    effects.because?.(rules.refused, { node: env.self, index, error: result.error, found: old ?? 'no value' });
    effects.reply(op, result);
  } else {
    effects.because?.(rules.applied, { node: env.self, index });
    effects.reply(op, { kind: 'changed' });
  }
}

/** After losing leadership, ends all waiting requests with an unknown outcome. */
function failPendingRequests(env: ReplicaEnv, state: ReplicaState, effects: DdbEffects): void {
  if (state.pendingWrites.size === 0 && state.pendingReads.length === 0) return;
  for (const call of [...state.pendingWrites, ...state.pendingReads.map(([read]) => read)]) {
    effects.serving(call);
    effects.because?.(rules.leadershipLost, { node: env.self });
    effects.reply(call, INTERNAL_ERROR);
  }
  state.pendingWrites.clear();
  state.pendingReads = [];
  effects.serving(NO_OP);
}
