import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { otherVoters } from '../raft/follower-progress.ts';
import { requestReadIndex, traceConfirmationWait } from '../raft/read-index.ts';
import { needsReadIndex } from '../raft/safety-rules.ts';
import { traceElectionWait } from '../raft/trace.ts';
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

/** The interval between ReadIndex retries (etcd: readIndexRetryTime). */
const READ_INDEX_RETRY_US = 500_000;

const LEADER_CHANGED: EtcdReply = { kind: 'error', text: etcdErrors.leaderChanged, definite: false };
const TIMED_OUT: EtcdReply = { kind: 'error', text: etcdErrors.timeout, definite: false };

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
  if (request.serializable || !needsReadIndex(env.config)) {
    effects.because?.(request.serializable ? rules.serializable : rules.readIndexSkipped, {
      node: env.self,
      rev: memory.store.rev,
    });
    replyRead(env, memory, effects, { op, key: request.key, prefix: request.prefix === true });
    return;
  }
  const { reads } = memory;
  reads.next.push({ op, key: request.key, prefix: request.prefix === true });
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

function replyRead(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, { op, key, prefix }: WaitingRead): void {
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
  effects.withOp(ops[0] ?? NO_OP, requestReadIndex, env, raft, effects, env.self, id, ops);
}

function traceReadIndexRequest(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  const { raft, reads } = memory;
  if (raft.role === 'leader') return;
  // No client made the read with which a new member checks its peers.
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

function forEachRead(effects: EtcdEffects, batch: readonly WaitingRead[], callback: (op: OpId) => void): void {
  for (const { op } of batch) effects.withOp(op, callback, op);
}

function armReadTimer(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, nowUs: number): void {
  const { reads } = memory;
  const dueUs = Math.max(0, Math.min(reads.retryUs, reads.startUs + env.config.requestTimeoutUs) - nowUs);
  effects.withOp(NO_OP, () => effects.timer(etcdTimers.readIndexRetry, 0, dueUs, dueUs));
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
  if (nowUs >= reads.startUs + env.config.requestTimeoutUs) {
    if (effects.because !== undefined) {
      const facts = {
        node: env.self,
        times: reads.ids.length,
        every: READ_INDEX_RETRY_US,
        limit: env.config.requestTimeoutUs,
      };
      forEachRead(effects, reads.batch, () => effects.because?.(rules.readTimedOut, facts));
    }
    failRound(env, memory, effects, TIMED_OUT);
    return;
  }
  if (nowUs >= reads.retryUs) {
    if (effects.because !== undefined)
      forEachRead(effects, reads.batch, () =>
        effects.because?.(rules.readRetried, {
          node: env.self,
          every: READ_INDEX_RETRY_US,
          times: reads.ids.length + 1,
        }),
      );
    sendReadIndex(env, memory, effects, nowUs);
  }
  armReadTimer(env, memory, effects, nowUs);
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
 * Fails the pending ReadIndex round, because the old leader's confirmation is no longer valid.
 * Called only once a new leader is known.
 */
export function onLeaderChanged(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  if (memory.reads.stage !== 'confirming') return;
  if (effects.because !== undefined)
    forEachRead(effects, memory.reads.batch, () =>
      effects.because?.(rules.readLeaderChanged, { node: env.self, leader: memory.lead }),
    );
  failRound(env, memory, effects, LEADER_CHANGED);
}

/**
 * A leader can confirm reads once the first entry of its term is committed, so resend the request
 * immediately.
 */
export function onFirstCommit(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, term: number): void {
  if (memory.reads.stage !== 'confirming') return;
  if (effects.because !== undefined)
    forEachRead(effects, memory.reads.batch, () => effects.because?.(rules.readResent, { node: env.self, term }));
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
    if (raft.confirmed.id !== 0) {
      const { id, index } = raft.confirmed;
      raft.confirmed = NO_CONFIRMATION;
      if (reads.stage === 'confirming' && reads.ids.includes(id)) {
        reads.stage = 'applying';
        reads.index = index;
        if (effects.because !== undefined && raft.applied < index) traceWaitForApply(env, memory, effects);
      }
    }
    if (reads.stage !== 'applying' || raft.applied < reads.index) return;
    answerRound(env, memory, effects);
  }
}

export const NO_CONFIRMATION = { id: 0, index: 0 } as const;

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
  const rule = env.config.leaseReads && memory.raft.voters.length > 1 ? rules.leaseReadAnswered : rules.readAnswered;
  const asksMajority = memory.raft.role === 'leader' && memory.raft.voters.length > 1;
  const source = memory.raft.role === 'leader' ? '' : 'with the leader ';
  const check = asksMajority ? 'with a majority that it was still the leader' : `${source}that its data was up to date`;
  effects.because?.(rule, {
    node: env.self,
    check,
    rev: memory.store.rev,
    applied: memory.raft.applied,
    index: memory.reads.index,
  });
  replyRead(env, memory, effects, read);
}
