import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import type { ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import { otherVoters } from '../raft/follower-progress.ts';
import { requestReadIndex, traceConfirmationWait } from '../raft/read-index.ts';
import { needsReadIndex } from '../raft/safety-rules.ts';
import { traceElectionWait, traceForOp } from '../raft/trace.ts';
import type { RaftState } from '../raft/types.ts';
import { etcdErrors } from './errors.ts';
import { traceRecovery } from './forced-recovery.ts';
import { traceLease } from './leases.ts';
import { entriesWithPrefix } from './prefix-index.ts';
import { etcdRules as rules } from './rules.ts';
import {
  DOWNGRADE_KEY,
  type EtcdEffects,
  type EtcdEnv,
  type EtcdReply,
  type EtcdRequest,
  type EtcdState,
  etcdTimers,
  type ReadLoop,
  type WaitingRead,
} from './types.ts';

// Serves reads. A serializable read is answered at once from the member's own data. Linearizable reads are served in
// *rounds*, one at a time, and all the reads of a round (`memory.reads.batch`) share its ReadIndex request:
//
//   idle        A read arrives, and `startRound` asks Raft for a read index (../raft/read-index.ts).
//   confirming  The request is resent every 500 ms. The round fails at the request timeout, or with a new leader.
//   applying    Raft has confirmed an index, say 7. Once the member has applied entry 7, it answers the batch.
//
// A read that arrives during a round must not use that round's index, which may predate a write that has since been
// acknowledged. It waits in `memory.reads.next` for the following round.

/** The interval between ReadIndex retries (etcd: readIndexRetryTime). */
const READ_INDEX_RETRY_US = 500_000;

const LEADER_CHANGED: EtcdReply = { kind: 'error', text: etcdErrors.leaderChanged, definite: false };
const TIMED_OUT: EtcdReply = { kind: 'error', text: etcdErrors.timeout, definite: false };

/** The value of `raft.confirmed` once the server has taken the confirmation from it. */
export const NO_CONFIRMATION = { id: 0, index: 0 } as const;

export function createReadLoop(): ReadLoop {
  return { stage: 'idle', batch: [], next: [], ids: [], startUs: 0, retryUs: 0, index: 0, armed: false };
}

/**
 * Serves a serializable read from local state, or queues a linearizable read for the next ReadIndex
 * round.
 */
export function onRange(
  env: EtcdEnv,
  memory: EtcdState,
  effects: EtcdEffects,
  op: OpId,
  request: Extract<EtcdRequest, { kind: 'range' }>,
): void {
  const read: WaitingRead = { op, key: request.key, prefix: request.prefix === true };
  if (request.serializable || !needsReadIndex(env.config)) {
    effects.because?.(request.serializable ? rules.serializable : rules.readIndexSkipped, {
      node: env.self,
      rev: memory.store.rev,
    });
    replyFromStore(env, memory, effects, read);
    return;
  }

  const { reads } = memory;
  reads.next.push(read);
  if (reads.stage === 'idle') startRound(env, memory, effects);
  else if (effects.because !== undefined) {
    effects.because?.(rules.readQueued, { node: env.self });
    traceWaitForQuorum(env, memory, effects, op);
  }
}

/** Drops a pending read whose client has disconnected. */
export function cancelRead(memory: EtcdState, op: OpId): void {
  const { reads } = memory;
  if (reads.next.some((read) => read.op === op)) reads.next = reads.next.filter((read) => read.op !== op);
  if (reads.batch.some((read) => read.op === op)) reads.batch = reads.batch.filter((read) => read.op !== op);
}

function replyFromStore(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, { op, key, prefix }: WaitingRead): void {
  const { store } = memory;
  const { rev } = store;
  if (effects.because !== undefined) {
    if (store.recovery !== undefined) traceRecovery(effects, store.recovery);
    traceLease(env.self, memory, effects, key);
  }
  effects.read?.(op);
  if (prefix) effects.reply(op, { kind: 'listed', items: entriesWithPrefix(store, key), rev });
  else effects.reply(op, { kind: 'found', value: store.keys.get(key)?.value ?? null, rev });
}

function startRound(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  const { reads } = memory;
  reads.batch = reads.next;
  reads.next = [];
  reads.stage = 'confirming';
  reads.ids = [];
  reads.startUs = env.activeUs();
  sendReadIndex(env, memory, effects, reads.startUs);
  if (!reads.armed) armReadTimer(env, memory, effects, reads.startUs);
}

/** Sends or resends the round's ReadIndex request with a fresh id. */
function sendReadIndex(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, nowUs: number): void {
  const { reads, raft } = memory;
  const id = memory.nextId++;
  reads.ids.push(id);
  reads.retryUs = nowUs + READ_INDEX_RETRY_US;
  const ops = reads.batch.map((read) => read.op);
  if (effects.because !== undefined) traceReadIndexRequest(env, memory, effects);
  // A message is attributed to a single operation, so the batch's first read stands for all.
  // `withOp(op, f, ...args)` calls `f(...args)` on behalf of `op`.
  effects.withOp(ops[0] ?? NO_OP, requestReadIndex, env, raft, effects, env.self, id, ops);
}

function traceReadIndexRequest(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  const { raft, reads } = memory;
  // On the leader, Raft itself records the request.
  if (raft.role === 'leader') return;
  // Before a new member starts, it reads DOWNGRADE_KEY from its peers (joining.ts). No client made that read.
  const ofClients = reads.batch.filter(({ key }) => key !== DOWNGRADE_KEY);
  forEachRead(effects, ofClients, (op) => {
    if (raft.lead === NO_MACHINE) effects.because?.(rules.readNoLeader, { node: env.self });
    else effects.because?.(rules.readIndexSent, { node: env.self, leader: raft.lead });
    traceWaitForQuorum(env, memory, effects, op);
  });
}

/** Records whom this member needs to hear from, in its current role, before it can reach a quorum. */
export function traceWaitForQuorum(env: EtcdEnv, { raft }: EtcdState, effects: EtcdEffects, op: OpId): void {
  const { role, lead } = raft;
  if (role === 'leader') traceConfirmationWait(env, raft, effects, raft.reads.at(-1)?.acks ?? [env.self], op);
  else if (lead !== NO_MACHINE)
    effects.awaits?.(op, { need: 1, of: [lead], have: [], what: 'confirmation from the leader' });
  else if (role === 'follower')
    effects.awaits?.(op, { need: 1, of: otherVoters(raft, env.self), have: [], what: 'a leader' });
  else traceElectionWait(raft, effects, op);
}

/** Runs `callback` for each read, with its effects attributed to that read. */
function forEachRead(effects: EtcdEffects, batch: readonly WaitingRead[], callback: (op: OpId) => void): void {
  for (const { op } of batch) effects.withOp(op, callback, op);
}

/** Sets the timer for the round's next retry or its timeout, whichever comes first. */
function armReadTimer(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, nowUs: number): void {
  const { reads } = memory;
  const deadlineUs = reads.startUs + env.config.requestTimeoutUs;
  const delayUs = Math.max(0, Math.min(reads.retryUs, deadlineUs) - nowUs);
  effects.withOp(NO_OP, () => effects.timer(etcdTimers.readIndexRetry, 0, delayUs, delayUs));
  reads.armed = true;
}

/**
 * Retries the ReadIndex request or times out the round. The timer may have been set by an earlier
 * round.
 */
export function onReadTimer(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  const { reads } = memory;
  reads.armed = false;
  if (reads.stage !== 'confirming') return;

  const nowUs = env.activeUs();
  const limit = env.config.requestTimeoutUs;
  const every = READ_INDEX_RETRY_US;
  const attempts = reads.ids.length;
  if (nowUs >= reads.startUs + limit) {
    if (effects.because !== undefined)
      traceBatch(memory, effects, rules.readTimedOut, { node: env.self, times: attempts, every, limit });
    failRound(env, memory, effects, TIMED_OUT);
    return;
  }

  if (nowUs >= reads.retryUs) {
    if (effects.because !== undefined)
      traceBatch(memory, effects, rules.readRetried, { node: env.self, every, times: attempts + 1 });
    sendReadIndex(env, memory, effects, nowUs);
  }
  armReadTimer(env, memory, effects, nowUs);
}

/** Records a reason for each read of the current round. */
function traceBatch({ reads }: EtcdState, effects: EtcdEffects, rule: ExplanationRule, facts: RuleFacts): void {
  for (const { op } of reads.batch) traceForOp(effects, op, rule, facts);
}

function failRound(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, reply: EtcdReply): void {
  forEachRead(effects, memory.reads.batch, (op) => effects.reply(op, reply));
  endRound(env, memory, effects);
}

function endRound(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  const { reads } = memory;
  reads.stage = 'idle';
  reads.batch = [];
  if (reads.next.length > 0) startRound(env, memory, effects);
}

/**
 * Fails the pending ReadIndex round, because the old leader's confirmation is no longer valid. Called only once a new
 * leader is known and the server has copied it from `raft.lead` to `memory.lead`.
 */
export function onLeaderChanged(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  if (memory.reads.stage !== 'confirming') return;
  if (effects.because !== undefined)
    traceBatch(memory, effects, rules.readLeaderChanged, { node: env.self, leader: memory.lead });
  failRound(env, memory, effects, LEADER_CHANGED);
}

/**
 * A leader can confirm reads once the first entry of its term is committed, so resend the request
 * immediately.
 */
export function onFirstCommit(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, term: number): void {
  if (memory.reads.stage !== 'confirming') return;
  if (effects.because !== undefined) traceBatch(memory, effects, rules.readResent, { node: env.self, term });
  sendReadIndex(env, memory, effects, env.activeUs());
}

/**
 * Answers the current batch once Raft has confirmed its read index and that index has been applied.
 */
export function serveConfirmedReads(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  const { reads, raft } = memory;
  // Loop, because the next ReadIndex round may be confirmed immediately (on a single node, or with
  // lease reads).
  for (;;) {
    if (raft.confirmed.id !== 0) takeConfirmation(env, memory, effects);
    if (reads.stage !== 'applying' || raft.applied < reads.index) return;
    answerRound(env, memory, effects);
  }
}

/** Takes the read index that Raft has confirmed. It is dropped unless the current round is waiting for it. */
function takeConfirmation(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  const { reads, raft } = memory;
  const { id, index } = raft.confirmed;
  raft.confirmed = NO_CONFIRMATION;
  if (reads.stage !== 'confirming' || !reads.ids.includes(id)) return;

  reads.stage = 'applying';
  reads.index = index;
  if (effects.because !== undefined && raft.applied < index) traceWaitForApply(env, memory, effects);
}

function traceWaitForApply(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  const { index } = memory.reads;
  forEachRead(effects, memory.reads.batch, (op) => {
    effects.because?.(rules.readWaitsApply, { node: env.self, index, applied: memory.raft.applied });
    effects.awaits?.(op, { need: 1, of: [memory.raft.lead], have: [], what: 'the log entries that it lacked' });
  });
}

function answerRound(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  for (const read of memory.reads.batch) effects.withOp(read.op, answerRead, env, memory, effects, read);
  endRound(env, memory, effects);
}

function answerRead(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, read: WaitingRead): void {
  // A sole member needs neither a lease nor a majority.
  const usedLease = env.config.leaseReads && memory.raft.voters.length > 1;
  effects.because?.(usedLease ? rules.leaseReadAnswered : rules.readAnswered, {
    node: env.self,
    check: describeCheck(memory.raft),
    rev: memory.store.rev,
    applied: memory.raft.applied,
    index: memory.reads.index,
  });
  replyFromStore(env, memory, effects, read);
}

/** Completes the sentence "node b confirmed … before serving the read". */
function describeCheck({ role, voters }: RaftState): string {
  if (role !== 'leader') return 'with the leader that its data was up to date';
  return voters.length > 1 ? 'with a majority that it was still the leader' : 'that its data was up to date';
}
