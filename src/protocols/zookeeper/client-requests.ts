import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import type { CloseReason } from '../../sim/process.ts';
import { expiryFactsOf } from './apply-transactions.ts';
import { ownerSessionsOf } from './data-tree.ts';
import { supporters } from './election.ts';
import { zkErrors } from './errors.ts';
import { onSync, propose } from './leader.ts';
import { zkRules } from './rules.ts';
import { attachSession, detachSession } from './session-tracker.ts';
import { formatZxid, type ZnodeChange } from './transaction.ts';
import {
  clientReadTimeoutUs,
  lastAppliedZxid,
  syncLimitUs,
  type ZkClientMessage,
  type ZkEffects,
  type ZkEnv,
  type ZkReply,
  type ZkState,
} from './types.ts';

/**
 * ZooKeeper's administrator's guide: a server without a leader becomes read-only after the longer
 * of 2 s and a tick.
 */
const READ_ONLY_AFTER_US = 2_000_000;

export function onClientRequest(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  call: OpId,
  message: ZkClientMessage,
): void {
  if (message.kind === 'ping') {
    effects.reply(call, { kind: 'pong' });
    return;
  }
  if (message.kind === 'attend') {
    acceptSession(env, zk, effects, call, message.session);
    return;
  }
  if (message.kind === 'watch') {
    watchForDeletion(zk, effects, call, message.key);
    return;
  }
  // A request sent before the election began was lost when the server closed its client
  // connections.
  if (zk.state === 'looking' && env.messageAgeUs() > env.activeUs() - zk.election.sinceUs) {
    traceNotServing(env, zk, effects);
    effects.close(call);
    return;
  }
  const refusal = validateRequest(env, zk, effects, message);
  if (refusal !== undefined) {
    effects.reply(call, refusal);
    return;
  }
  switch (message.kind) {
    case 'get':
      if (effects.because !== undefined) traceIsolatedLeader(env, zk, effects);
      if (!zk.serving) effects.because?.(zkRules.readOnlyRead, { node: env.self });
      effects.read?.(call);
      effects.because?.(zkRules.localRead, {
        node: env.self,
        zxid: formatZxid(lastAppliedZxid(zk)),
        ...(zk.tree.nodes.has(message.key) ? {} : expiryFactsOf(zk, message.key)),
      });
      effects.reply(call, {
        kind: 'data',
        zxid: lastAppliedZxid(zk),
        value: zk.tree.nodes.get(message.key)?.value ?? null,
        readOnly: !zk.serving,
      });
      return;
    case 'change':
      submit(env, zk, effects, call, message.change);
      return;
    case 'sync':
      zk.waiting.set(call, '');
      if (zk.leading !== undefined) onSync(env, zk, effects, zk.leading, call, NO_OP);
      else if (zk.following !== undefined) {
        const { leader } = zk.following;
        effects.awaits?.(call, {
          need: 1,
          of: [leader],
          have: [],
          what: 'the transactions that {leader:node} has committed',
          facts: { leader },
        });
        effects.sendOnCall(zk.following.call, { kind: 'sync?', op: call });
      }
  }
}

const canServeReadOnly = ({ config }: ZkEnv): boolean => config.readOnly && config.lacksLocalSessions !== true;

/** Records that the server has no leader and, during an election, how many votes its candidate has. */
function traceNotServing(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  rule: ExplanationRule = canServeReadOnly(env) ? zkRules.notYetReadOnly : zkRules.notServing,
): void {
  effects.because?.(rule, { node: env.self, unreachable: peersWithoutVote(env, zk) });
  if (zk.state !== 'looking') return;
  effects.awaits?.(effects.op, {
    need: majoritySize(env.size),
    of: env.peers,
    have: supporters(env, zk),
    what: 'votes',
    isElection: true,
  });
}

type Request = Exclude<ZkClientMessage, { kind: 'ping' | 'attend' | 'watch' }>;

/** Returns a rejection if this server cannot serve the request. */
function validateRequest(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  { kind, session, seen }: Request,
): ZkReply | undefined {
  const node = env.self;
  if (!zk.serving) {
    const waitedUs = env.activeUs() - zk.election.sinceUs;
    if (!env.config.readOnly || zk.state !== 'looking' || waitedUs < Math.max(READ_ONLY_AFTER_US, env.config.tickUs)) {
      traceNotServing(env, zk, effects);
      return { kind: 'looking' };
    }
    if (env.config.lacksLocalSessions === true) {
      traceNotServing(env, zk, effects, zkRules.noLocalSessions);
      return { kind: 'looking' };
    }
    if (ownerSessionsOf(zk.tree).has(session)) {
      effects.because?.(zkRules.globalSessionRefused, { node, unreachable: peersWithoutVote(env, zk) });
      return { kind: 'looking' };
    }
    if (kind !== 'get') {
      effects.because?.(zkRules.readOnly, { node, unreachable: peersWithoutVote(env, zk) });
      return { kind: 'error', zxid: lastAppliedZxid(zk), error: zkErrors.notReadOnly };
    }
  }
  if (zk.tree.expiredSessions.has(session)) {
    effects.because?.(zkRules.expiredSessionRejected, { node, session: formatZxid(session), expiredSession: session });
    return { kind: 'expired' };
  }
  if (seen <= lastAppliedZxid(zk)) return undefined;
  effects.because?.(zkRules.behind, { node, seen: formatZxid(seen), last: formatZxid(lastAppliedZxid(zk)) });
  return { kind: 'behind' };
}

/** Sends a write to the leader. The client gets its reply once this server has applied it. */
function submit(env: ZkEnv, zk: ZkState, effects: ZkEffects, call: OpId, change: ZnodeChange): void {
  if (change.kind !== 'leave') zk.waiting.set(call, change.kind === 'lock' ? change.key : '');
  if (zk.leading !== undefined) {
    propose(env, zk, effects, zk.leading, call, change);
    return;
  }
  if (zk.following === undefined) return;
  const { leader } = zk.following;
  effects.because?.(zkRules.forwarded, { node: env.self, leader });
  effects.awaits?.(call, { need: 1, of: [leader], have: [], what: 'confirmation that the write was committed' });
  effects.sendOnCall(zk.following.call, { kind: 'request', op: call, change });
}

function watchForDeletion(zk: ZkState, effects: ZkEffects, call: OpId, key: string): void {
  if (!zk.serving) effects.close(call);
  else if (zk.tree.nodes.has(key)) zk.watching.set(call, key);
  else effects.reply(call, { kind: 'gone', cause: 'missing' });
}

/** Registers the connection that keeps a session and its ephemeral nodes alive. */
function acceptSession(env: ZkEnv, zk: ZkState, effects: ZkEffects, call: OpId, session: number): void {
  if (!zk.serving) effects.close(call);
  else if (zk.tree.expiredSessions.has(session)) effects.reply(call, { kind: 'expired' });
  else {
    zk.sessionCalls.set(call, session);
    // Only a client that times its own session needs this. HBase's, from ZooKeeper 3.8, does not.
    if (env.config.embedded !== true) effects.sendOnCall(call, { kind: 'connected' });
    if (zk.leading !== undefined) attachSession(zk.leading, session, env.self);
    else if (zk.following !== undefined) effects.sendOnCall(zk.following.call, { kind: 'attended', session });
  }
}

export function onClientDisconnect(env: ZkEnv, zk: ZkState, effects: ZkEffects, call: OpId, reason: CloseReason): void {
  if (zk.watching.delete(call)) return;
  const session = zk.sessionCalls.get(call);
  if (session !== undefined) {
    zk.sessionCalls.delete(call);
    // After a timeout, the client's last heartbeat was one timeout period ago.
    const agoUs = reason === 'silent' ? clientReadTimeoutUs(env.config) : 0;
    if (zk.leading !== undefined) detachSession(zk.leading, session, env.self, env.activeUs() - agoUs);
    else if (zk.following !== undefined) effects.sendOnCall(zk.following.call, { kind: 'left', session, agoUs });
    return;
  }
  const key = zk.waiting.get(call);
  if (key === undefined) return;
  zk.waiting.delete(call);
  // A client that stops waiting for a lock leaves the lock's queue.
  if (key !== '' && reason === 'closed') submit(env, zk, effects, call, { kind: 'leave', key, call });
}

/** Records a read at a leader that has not heard from a quorum for more than a tick. */
function traceIsolatedLeader(env: ZkEnv, { leading }: ZkState, effects: ZkEffects): void {
  if (leading === undefined || env.activeUs() - leading.sinceUs <= env.config.tickUs) return;
  const responsive = [...leading.learners.values()].filter(
    ({ lastContactUs }) => env.activeUs() - lastContactUs <= env.config.tickUs,
  );
  if (responsive.length + 1 < majoritySize(env.size))
    effects.because?.(zkRules.isolatedLeaderRead, { node: env.self, limit: syncLimitUs(env.config) });
}

function peersWithoutVote({ peers }: ZkEnv, { election }: ZkState): readonly MachineId[] {
  return peers.filter((peer) => election.votes[peer] === undefined && election.outOfElection[peer] === undefined);
}
