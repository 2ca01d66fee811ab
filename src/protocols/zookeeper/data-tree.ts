import { SharedMap } from '../../core/copy.ts';
import { NO_OP, type OpId } from '../../core/ids.ts';
import { zkErrors } from './errors.ts';
import type { ZkTxn } from './transaction.ts';

interface Znode {
  readonly value: string;
  readonly version: number;
  /** The session that owns an ephemeral znode, or 0 for a persistent one. */
  readonly owner: number;
  /**
   * The 1-based log position of the creating transaction. It increases across epochs and serves as
   * the fencing token.
   */
  readonly logPosition: number;
  /** The call that acquired this znode as a lock. */
  readonly call: OpId;
  readonly guid?: OpId;
}

interface LockWaiter {
  readonly session: number;
  readonly value: string;
  readonly call: OpId;
  readonly guid: OpId;
}

export interface DataTree {
  readonly nodes: SharedMap<string, Znode>;
  /** The FIFO queue of waiters for each lock. Only existing znodes have one. */
  readonly lockQueues: SharedMap<string, readonly LockWaiter[]>;
  readonly expiredSessions: Set<number>;
}

export function emptyDataTree(): DataTree {
  return { nodes: new SharedMap(), lockQueues: new SharedMap(), expiredSessions: new Set() };
}

export interface TxnResult {
  readonly error?: string;
  /** The lock is held, so the request joined its queue. */
  readonly queued?: true;
  /** The fencing token of a newly created znode. */
  readonly fence: number;
  /** Ephemeral nodes deleted by a session's end or a cancelled lock request. */
  readonly deletedEphemerals: readonly string[];
  /** Waiting calls that acquired a lock through this transaction. */
  readonly grantedCalls: readonly OpId[];
}

const EMPTY_RESULT: TxnResult = { fence: 0, deletedEphemerals: [], grantedCalls: [] };

export function applyTxn(tree: DataTree, { op, change }: ZkTxn, logPosition: number): TxnResult {
  if (change.kind === 'close') return closeSession(tree, change.session, logPosition);
  if (change.kind === 'leave') return cancelLockWait(tree, change.key, change.call, logPosition);
  const { nodes, expiredSessions } = tree;
  const { key, session } = change;
  if (expiredSessions.has(session)) return { ...EMPTY_RESULT, error: zkErrors.expired };
  const old = nodes.get(key);
  switch (change.kind) {
    case 'cas':
      if (old === undefined) return { ...EMPTY_RESULT, error: zkErrors.noNode };
      if (old.value !== change.expected) return { ...EMPTY_RESULT, error: zkErrors.badVersion };
      nodes.set(key, { ...old, value: change.value, version: old.version + 1 });
      return EMPTY_RESULT;
    case 'set':
      if (old === undefined && change.mustExist === true) return { ...EMPTY_RESULT, error: zkErrors.noNode };
      if (old === undefined) nodes.set(key, { value: change.value, version: 0, owner: 0, logPosition, call: NO_OP });
      else nodes.set(key, { ...old, value: change.value, version: old.version + 1 });
      return EMPTY_RESULT;
    case 'create':
      if (old !== undefined) return { ...EMPTY_RESULT, error: zkErrors.nodeExists };
      nodes.set(key, {
        value: change.value,
        version: 0,
        owner: change.ephemeral ? session : 0,
        logPosition,
        call: NO_OP,
      });
      return { ...EMPTY_RESULT, fence: logPosition };
    case 'delete':
      if (old === undefined) return { ...EMPTY_RESULT, error: zkErrors.noNode };
      return { ...EMPTY_RESULT, grantedCalls: remove(tree, key, logPosition) };
    case 'lock':
      return lock(tree, key, { session, value: change.value, call: op, guid: change.guid }, logPosition);
    case 'unlock':
      if (old === undefined || old.owner === 0 || clientOfSession(old.owner) !== clientOfSession(session))
        return { ...EMPTY_RESULT, error: zkErrors.notOwner };
      return { ...EMPTY_RESULT, grantedCalls: remove(tree, key, logPosition) };
  }
}

/**
 * The 0-based index of a session's client, or -1 for session 0. A client has one session for each
 * machine that it has used.
 */
export function clientOfSession(session: number): number {
  return Math.floor(session / SESSIONS_PER_CLIENT) - 1;
}

export const SESSIONS_PER_CLIENT = 16_777_216;

function lock({ nodes, lockQueues }: DataTree, key: string, contender: LockWaiter, logPosition: number): TxnResult {
  const old = nodes.get(key);
  if (old === undefined) {
    createLockNode(nodes, key, contender, logPosition);
    return { ...EMPTY_RESULT, fence: logPosition };
  }
  if (old.guid === contender.guid) {
    nodes.set(key, { ...old, call: contender.call });
    return { ...EMPTY_RESULT, fence: old.logPosition };
  }
  // Waiting would never end if the znode is persistent or this session already holds it.
  if (old.owner === 0 || old.owner === contender.session) return { ...EMPTY_RESULT, error: zkErrors.nodeExists };
  // A session that reconnects keeps its position in the queue.
  const queue = lockQueues.get(key) ?? [];
  const isQueued = queue.some(({ session }) => session === contender.session);
  lockQueues.set(
    key,
    isQueued
      ? queue.map((waiter) => (waiter.session === contender.session ? contender : waiter))
      : [...queue, contender],
  );
  return { ...EMPTY_RESULT, queued: true };
}

function createLockNode(
  nodes: DataTree['nodes'],
  key: string,
  { value, session, call, guid }: LockWaiter,
  logPosition: number,
): void {
  nodes.set(key, { value, version: 0, owner: session, logPosition, call, guid });
}

/** Deletes a znode and passes the lock to the first waiter, whose call is returned. */
function remove({ nodes, lockQueues }: DataTree, key: string, logPosition: number): readonly OpId[] {
  nodes.delete(key);
  const [first, ...rest] = lockQueues.get(key) ?? [];
  if (first === undefined) return [];
  if (rest.length === 0) lockQueues.delete(key);
  else lockQueues.set(key, rest);
  createLockNode(nodes, key, first, logPosition);
  return [first.call];
}

/** Removes a waiter from the queue, or releases the lock if it was granted in the meantime. */
function cancelLockWait(tree: DataTree, key: string, call: OpId, logPosition: number): TxnResult {
  if (tree.nodes.get(key)?.call === call)
    return { ...EMPTY_RESULT, deletedEphemerals: [key], grantedCalls: remove(tree, key, logPosition) };
  const rest = (tree.lockQueues.get(key) ?? []).filter((waiter) => waiter.call !== call);
  if (rest.length === 0) tree.lockQueues.delete(key);
  else tree.lockQueues.set(key, rest);
  return EMPTY_RESULT;
}

function closeSession(tree: DataTree, session: number, logPosition: number): TxnResult {
  tree.expiredSessions.add(session);
  for (const [key, queue] of [...tree.lockQueues.map]) {
    const rest = queue.filter((waiter) => waiter.session !== session);
    if (rest.length === 0) tree.lockQueues.delete(key);
    else if (rest.length < queue.length) tree.lockQueues.set(key, rest);
  }
  const deletedEphemerals = ephemeralsOf(tree, session);
  return {
    ...EMPTY_RESULT,
    deletedEphemerals,
    grantedCalls: deletedEphemerals.flatMap((key) => remove(tree, key, logPosition)),
  };
}

export function ephemeralsOf({ nodes }: DataTree, session: number): readonly string[] {
  return [...nodes.map].flatMap(([key, { owner }]) => (owner === session ? [key] : []));
}

/** The sessions that own an ephemeral node or are waiting for a lock. */
export function ownerSessionsOf({ nodes, lockQueues }: DataTree): ReadonlySet<number> {
  const waiting = [...lockQueues.map.values()].flatMap((queue) => queue.map(({ session }) => session));
  return new Set([...[...nodes.map.values()].flatMap(({ owner }) => (owner === 0 ? [] : [owner])), ...waiting]);
}
