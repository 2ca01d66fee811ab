import { FIRST_CLIENT_ID, NO_OP, type OpId } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import { formatDuration } from '../../core/units.ts';
import type { ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import { applyTxn, clientOfSession, emptyDataTree, ephemeralsOf, type TxnResult } from './data-tree.ts';
import { zkErrors } from './errors.ts';
import { zkRules } from './rules.ts';
import { formatZxid, type ZkTxn, type Zxid } from './transaction.ts';
import { lastAppliedZxid, type ZkEffects, type ZkEnv, type ZkState } from './types.ts';

/** Applies the log up to `zxid` and replies to the clients waiting on this server. */
export function applyUpTo(env: ZkEnv, zk: ZkState, effects: ZkEffects, zxid: Zxid): void {
  zk.committed = Math.max(zk.committed, zxid);
  effects.withOp(effects.op, applyAndReply, env, zk, effects, zxid);
}

function applyAndReply(env: ZkEnv, zk: ZkState, effects: ZkEffects, zxid: Zxid): void {
  for (let txn = zk.log.at(zk.applied); txn !== undefined && txn.zxid <= zxid; txn = zk.log.at(zk.applied)) {
    if (effects.because !== undefined && txn.change.kind === 'close')
      traceExpiredZnodes(env, zk, effects, txn.change.session);
    const applied = applyTxn(zk.tree, txn, ++zk.applied);
    // Only the leader records the deletion of ephemeral nodes, so that each appears in the history
    // once.
    if (zk.state === 'leading' && env.config.embedded !== true)
      for (const key of applied.deletedEphemerals) effects.recordSystemWrite(key, null);
    if (txn.change.kind === 'close') endSession(zk, effects, txn.change.session);
    for (const call of applied.grantedCalls) grantLock(env, zk, effects, call, txn);
    if (zk.waiting.has(txn.op)) replyToClient(env, zk, effects, txn, applied);
    if (zk.watching.size > 0) notifyWatchers(zk, effects, txn);
  }
}

/** Records, for the operations that created them, that the leader is deleting a session's znodes. */
function traceExpiredZnodes(
  { self, config }: ZkEnv,
  { state, tree, log }: ZkState,
  effects: ZkEffects,
  session: number,
): void {
  if (state !== 'leading' || config.embedded === true) return;
  for (const key of ephemeralsOf(tree, session)) {
    const { call = NO_OP, logPosition = 0 } = tree.nodes.get(key) ?? {};
    const [op, result] =
      call === NO_OP ? [log.at(logPosition - 1)?.op ?? NO_OP, 'deleted the znode'] : [call, 'released the lock'];
    effects.because?.(zkRules.ephemeralDeleted, { node: self, key, limit: config.sessionUs, op, result });
  }
}

/** Applies the log without sending replies, for use while no clients are connected. */
export function applyWholeLog(zk: ZkState): void {
  for (let txn = zk.log.at(zk.applied); txn !== undefined; txn = zk.log.at(zk.applied))
    applyTxn(zk.tree, txn, ++zk.applied);
}

function notifyWatchers({ watching, tree }: ZkState, effects: ZkEffects, { change }: ZkTxn): void {
  for (const [call, key] of watching) {
    if (tree.nodes.has(key)) continue;
    watching.delete(call);
    effects.serving(call);
    effects.reply(call, { kind: 'gone', cause: change.kind === 'close' ? 'expired' : 'deleted' });
  }
}

function replyToClient(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  { op, zxid, change }: ZkTxn,
  { error, queued, fence }: TxnResult,
): void {
  effects.serving(op);
  if (queued === true && change.kind === 'lock') {
    const holder = FIRST_CLIENT_ID + clientOfSession(zk.tree.nodes.get(change.key)?.owner ?? 0);
    effects.because?.(zkRules.lockQueued, { holder, key: change.key });
    effects.awaits?.(op, {
      need: 1,
      of: [env.self],
      have: [],
      what: 'the lock, held by {holder:node}',
      facts: { holder },
    });
    return;
  }
  zk.waiting.delete(op);
  if (error === undefined) {
    effects.because?.(zkRules.applied, {
      node: env.self,
      zxid: formatZxid(zxid),
      ...(change.kind === 'lock' ? expiryFactsOf(zk, change.key) : {}),
    });
    if (change.kind === 'lock' && fence !== undefined) effects.because?.(zkRules.lockTaken, { key: change.key, fence });
    effects.reply(op, { kind: 'done', zxid, fence });
    return;
  }
  if (error !== zkErrors.expired) effects.read?.(op);
  effects.because?.(zkRules.changedNothing, {
    node: env.self,
    zxid: formatZxid(zxid),
    error,
    ...(error === zkErrors.expired && 'session' in change ? { expiredSession: change.session } : {}),
    reason: REASONS[error] ?? 'the request was rejected',
    lifetime: error === zkErrors.nodeExists && 'key' in change ? describeLifetime(env, zk, change.key) : '',
  });
  effects.reply(op, error === zkErrors.expired ? { kind: 'expired' } : { kind: 'error', zxid, error });
}

/** Identifies the session whose expiry deleted a znode, if it is missing or was just recreated. */
export function expiryFactsOf({ tree, log, applied }: ZkState, key: string): RuleFacts {
  if (tree.expiredSessions.size === 0) return {};
  // Replay the log, because a logged transaction may have been rejected when it was applied.
  const replayed = emptyDataTree();
  let facts: RuleFacts = {};
  for (const [i, txn] of log.items.slice(0, applied).entries()) {
    const existed = replayed.nodes.has(key);
    applyTxn(replayed, txn, i + 1);
    if (existed && !replayed.nodes.has(key))
      facts = txn.change.kind === 'close' ? { expiredSession: txn.change.session } : {};
  }
  return facts;
}

/** Plain descriptions of the error codes. */
const REASONS: Readonly<Record<string, string>> = {
  [zkErrors.noNode]: 'the znode did not exist',
  [zkErrors.nodeExists]: 'the znode already existed',
  [zkErrors.badVersion]: 'the znode did not have the expected value',
  [zkErrors.notOwner]: 'this session did not hold the lock',
  [zkErrors.expired]: 'the session had expired',
};

/** For an ephemeral znode, a suffix that says how long it stays. */
function describeLifetime({ config }: ZkEnv, { tree }: ZkState, key: string): string {
  const owner = tree.nodes.get(key)?.owner ?? 0;
  if (owner === 0) return '';

  const client = nodeReference(FIRST_CLIENT_ID + clientOfSession(owner));
  return `: it is ephemeral, and stays until ${client}'s session is closed, or expires after ${formatDuration(config.sessionUs)} of silence`;
}

function grantLock(env: ZkEnv, zk: ZkState, effects: ZkEffects, call: OpId, { zxid, change }: ZkTxn): void {
  if (!zk.waiting.delete(call)) return;
  effects.serving(call);
  const how = change.kind === 'close' ? "the holder's session expired" : 'the holder released the lock';
  effects.because?.(zkRules.lockGranted, {
    node: env.self,
    zxid: formatZxid(zxid),
    fence: zk.applied,
    how,
    ...(change.kind === 'close' ? { expiredSession: change.session } : {}),
    unreachable: change.kind === 'close' ? [FIRST_CLIENT_ID + clientOfSession(change.session)] : [],
  });
  effects.reply(call, { kind: 'done', zxid, fence: zk.applied });
}

function endSession(zk: ZkState, effects: ZkEffects, session: number): void {
  for (const [call, attached] of zk.sessionCalls) {
    if (attached !== session) continue;
    zk.sessionCalls.delete(call);
    effects.reply(call, { kind: 'expired' });
  }
}

/** Disconnects all clients at the start of an election. Their pending requests get no reply. */
export function closeClientConnections(
  zk: ZkState,
  effects: ZkEffects,
  rule?: ExplanationRule,
  facts?: RuleFacts,
): void {
  for (const call of zk.waiting.keys()) {
    effects.serving(call);
    if (rule !== undefined) effects.because?.(rule, facts ?? {});
    effects.close(call);
  }
  for (const call of [...zk.sessionCalls.keys(), ...zk.watching.keys()]) effects.close(call);
  zk.waiting.clear();
  zk.sessionCalls.clear();
  zk.watching.clear();
  effects.serving(NO_OP);
}

/**
 * Completes a client's `sync`. This server has by now applied everything that the leader sent
 * before its reply.
 */
export function onSynced(env: ZkEnv, zk: ZkState, effects: ZkEffects, op: OpId, leader: number): void {
  if (!zk.waiting.delete(op)) return;
  effects.serving(op);
  effects.because?.(zkRules.synced, { node: env.self, leader, zxid: formatZxid(lastAppliedZxid(zk)) });
  effects.reply(op, { kind: 'done', zxid: lastAppliedZxid(zk), fence: 0 });
}
