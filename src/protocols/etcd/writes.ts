import { SharedList } from '../../core/copy.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { formatValueOrNone } from '../../core/text.ts';
import { applyMemberChange, isMemberChange, type MemberChange } from '../raft/membership.ts';
import { propose } from '../raft/message-dispatch.ts';
import type { RaftEntry, RaftProposal } from '../raft/types.ts';
import { etcdErrors } from './errors.ts';
import { grantLease, traceRevocation } from './leases.ts';
import { isConnected } from './peer-connections.ts';
import { traceWaitForQuorum } from './reads.ts';
import { etcdRules as rules } from './rules.ts';
import { applyToStore } from './store.ts';
import {
  type EtcdEffects,
  type EtcdEnv,
  type EtcdMemberChange,
  type EtcdReply,
  type EtcdState,
  type EtcdWriteCommand,
  etcdTimers,
} from './types.ts';

export function onWrite(
  env: EtcdEnv,
  memory: EtcdState,
  effects: EtcdEffects,
  op: OpId,
  command: EtcdWriteCommand,
): void {
  const limit = env.config.maxRequestBytes;
  const bytes = sizeOf(command, limit);
  if (bytes > limit) {
    effects.because?.(rules.tooLarge, { node: env.self, bytes, limit });
    effects.reply(op, { kind: 'error', text: etcdErrors.tooLarge, definite: true });
    return;
  }
  trackPendingWrite(env, memory, effects, op);
  submitProposal(env, memory, effects, { op, from: env.self, command });
}

/** Registers a request that waits until its entry is applied or it times out. */
export function trackPendingWrite(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, op: OpId): void {
  memory.pendingWrites.set(op, env.activeUs());
  if (!memory.deadlineArmed) armWriteTimer(memory, effects, env.config.requestTimeoutUs);
}

/** Passes a proposal to Raft, or queues it while there is no leader, as etcd's Raft node does. */
export function submitProposal(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, proposal: RaftProposal): void {
  const { raft } = memory;
  if (effects.because !== undefined && isMemberChange(proposal.command)) {
    const size = raft.voters.length;
    effects.because(rules.memberChangeProposed, { need: majoritySize(size), size, memberRequest: proposal.op });
  }
  if (raft.lead === NO_MACHINE) {
    memory.blocked.push(proposal);
    if (effects.because !== undefined) {
      effects.because?.(rules.noLeaderWrite, { node: env.self });
      traceWaitForQuorum(env, memory, effects, proposal.op);
    }
    return;
  }
  if (effects.because !== undefined && raft.lead !== env.self) {
    effects.because?.(rules.forwarded, { node: env.self, leader: raft.lead });
    effects.awaits?.(proposal.op, {
      need: 1,
      of: [raft.lead],
      have: [],
      what: 'confirmation that the write was committed',
    });
  }
  propose(env, raft, effects, proposal);
}

/**
 * Submits the proposals that were waiting for a leader, oldest first, except those cancelled or
 * timed out.
 */
export function submitBlockedProposals(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  if (memory.blocked.length === 0) return;
  const { items } = memory.blocked;
  memory.blocked = new SharedList<RaftProposal>();
  for (const proposal of items)
    if (memory.pendingWrites.has(proposal.op))
      effects.withOp(proposal.op, submitProposal, env, memory, effects, proposal);
}

/** Applies a committed command, and replies if its client is connected to this server. */
export function applyCommand(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, entry: RaftEntry): void {
  // Commands are opaque to Raft; all of them come from `submitProposal`.
  const command = entry.command as EtcdWriteCommand | MemberChange;
  const { store, raft } = memory;
  const hadLease = effects.because !== undefined && !isMemberChange(command) && store.leases.has(command.key);
  const count = isMemberChange(command) ? applyMembership(env, memory, effects, command) : applyToStore(store, command);
  if (hadLease && raft.role === 'leader' && !store.leases.has(command.key))
    effects.because?.(rules.leaseDetached, { key: command.key });
  if (command.kind === 'put' && command.ttlUs !== undefined)
    grantLease(env, memory, effects, entry, command.key, command.ttlUs);
  else if (command.kind === 'revoke' && count > 0) {
    effects.recordSystemWrite(command.key, null, `${entry.term} ${entry.index} ${command.key}`);
    if (effects.because !== undefined && raft.role === 'leader') traceRevocation(env, memory, effects, command.key);
  }
  if (memory.watches.size > 0 && count > 0 && !isMemberChange(command)) memory.changedKeys.push(command.key);
  if (entry.from !== env.self || !memory.pendingWrites.delete(entry.op)) return;
  effects.withOp(entry.op, replyToWrite, env, memory, effects, entry, count);
}

function replyToWrite(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, entry: RaftEntry, count: number): void {
  const command = entry.command as EtcdWriteCommand | MemberChange;
  const { store } = memory;
  if (effects.because !== undefined) {
    const facts = { node: env.self, index: entry.index, rev: store.rev };
    if (count < 0) effects.read?.(entry.op);
    if (count < 0 && command.kind === 'cas')
      effects.because?.(rules.compareFailed, {
        ...facts,
        expected: formatValueOrNone(command.expected),
        actual: formatValueOrNone(store.keys.get(command.key)?.value),
      });
    else if (count < 0 && command.kind === 'txn')
      effects.because?.(rules.modifiedConcurrently, { ...facts, key: command.key });
    else if (isMemberChange(command))
      effects.because?.(rules.membersChanged, { ...facts, members: memory.raft.voters, need: majoritySize(count) });
    else effects.because?.(command.kind === 'grant' ? rules.leaseGranted : rules.applied, facts);
  }
  if (count < 0 && command.kind === 'txn')
    effects.reply(entry.op, { kind: 'differs', now: store.keys.get(command.key) ?? null });
  else effects.reply(entry.op, { kind: 'written', rev: store.rev, count: Math.max(0, count), succeeded: count >= 0 });
}

function applyMembership(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, change: EtcdMemberChange): number {
  const { kind, member, recovery, command } = change;
  if (recovery !== undefined) memory.store.recovery = recovery;
  memory.lastContactUs[member] = env.activeUs();
  if (kind === 'remove-member' && command !== undefined)
    memory.store.removals = [...memory.store.removals, { member, command }];
  return applyMemberChange(env, memory.raft, effects, change);
}

function armWriteTimer(memory: EtcdState, effects: EtcdEffects, dueUs: number): void {
  effects.withOp(NO_OP, () => effects.timer(etcdTimers.writeDeadline, 0, dueUs, dueUs));
  memory.deadlineArmed = true;
}

/** Fails the writes that have timed out. They expire in arrival order, so one timer is enough. */
export function onWriteTimer(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  memory.deadlineArmed = false;
  const nowUs = env.activeUs();
  for (const [op, startUs] of memory.pendingWrites) {
    if (startUs === null) continue;
    const leftUs = startUs + env.config.requestTimeoutUs - nowUs;
    if (leftUs > 0) {
      armWriteTimer(memory, effects, leftUs);
      return;
    }
    memory.pendingWrites.delete(op);
    // Without a leader, the Raft node accepts no proposals (`propc` is nil) and node.Propose
    // returns the context's error. EtcdServer.processInternalRaftRequestOnce returns it without
    // calling parseProposeCtxErr, and togRPCError leaves it unchanged.
    const neverProposed = memory.blocked.items.some((proposal) => proposal.op === op);
    const [text, why] = neverProposed ? [etcdErrors.deadline, undefined] : timeoutText(env, memory, startUs, nowUs);
    effects.serving(op);
    const facts = { node: env.self, limit: env.config.requestTimeoutUs };
    if (why === undefined) effects.because?.(rules.writeNeverProposed, facts);
    else if (why !== undefined) effects.because?.(rules.writeTimedOut, { ...facts, why });
    const reply: EtcdReply = { kind: 'error', text, definite: false };
    effects.reply(op, reply);
  }
}

/**
 * Chooses among etcd's three timeout errors for a proposal that Raft accepted (parseProposeCtxErr),
 * and explains the choice.
 */
function timeoutText(
  env: EtcdEnv,
  memory: EtcdState,
  startUs: number,
  nowUs: number,
): readonly [text: string, why: string] {
  const lostUs = memory.electedUs - 2 * env.config.electionTicks * env.config.tickUs;
  if (startUs > lostUs && startUs < memory.electedUs)
    return [etcdErrors.timeoutLeaderFail, 'it was elected leader shortly after the request arrived'];
  const { lead } = memory.raft;
  if (lead === NO_MACHINE) return [etcdErrors.timeout, 'it has no leader'];
  const stayedConnected = (peer: MachineId): boolean => isConnected(env, memory, peer, nowUs - startUs);
  if (lead !== env.self) {
    return stayedConnected(lead)
      ? [etcdErrors.timeout, 'the leader did not report a commit']
      : [etcdErrors.timeoutConnectionLost, 'it lost its connection to the leader'];
  }
  let connected = 0;
  for (const peer of memory.raft.voters) if (stayedConnected(peer)) connected++;
  return connected >= majoritySize(memory.raft.voters.length)
    ? [etcdErrors.timeout, 'it is the leader, but has not committed the entry']
    : [etcdErrors.timeoutConnectionLost, 'it is the leader, but was not continuously connected to a majority'];
}

/** The approximate wire size of a request: keys and values in UTF-8, plus framing. */
function sizeOf(command: EtcdWriteCommand, limit: number): number {
  const value = 'value' in command ? (command.value ?? '') : '';
  const expected = command.kind === 'cas' ? (command.expected ?? '') : '';
  const units = command.key.length + value.length + expected.length;
  // A UTF-16 unit needs at most three bytes, so short requests cannot exceed the limit and need no
  // exact count.
  return units * 3 < limit - 64 ? units : utf8Bytes(command.key) + utf8Bytes(value) + utf8Bytes(expected) + 64;
}

function utf8Bytes(text: string): number {
  let bytes = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    // A surrogate is half of a character of four bytes.
    const isSurrogate = unit >= 0xd800 && unit < 0xe000;
    bytes += unit < 0x80 ? 1 : unit < 0x800 || isSurrogate ? 2 : 3;
  }
  return bytes;
}
