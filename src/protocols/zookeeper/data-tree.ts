import { SharedMap } from '../../core/copy.ts';
import { NO_OP, type OpId } from '../../core/ids.ts';
import { zkErrors } from './errors.ts';
import type { ZkTxn } from './transaction.ts';

// The state that the transaction log replicates: the znodes, by key. Every server applies the same transactions in the
// same order, and so gets the same tree and the same results. A write's conditions, such as that the znode exists,
// are checked when it is applied, so a logged transaction can still fail.
//
// A lock is an ephemeral znode with a queue of waiters, which stands for the sequential znodes of the real lock recipe:
//
//   session 1: lock x     creates the znode x, owned by session 1
//   session 2: lock x     joins the queue of x
//   session 1: unlock x   deletes x, and at once creates it again for session 2, as would the expiry of session 1

/** The owner of a persistent znode. */
export const NO_SESSION = 0;

/** Each client numbers its sessions within a range of this size. The first client's range starts at this number. */
export const SESSIONS_PER_CLIENT = 16_777_216;

interface Znode {
  readonly value: string;
  readonly version: number;
  /** The session that owns an ephemeral znode, or NO_SESSION for a persistent one. */
  readonly owner: number;
  /**
   * The 1-based log position of the creating transaction. It increases across epochs and serves as
   * the fencing token.
   */
  readonly logPosition: number;
  /** The call that acquired this znode as a lock, or NO_OP. */
  readonly call: OpId;
  /** Identifies the lock request that created it. A retry comes on a new call, but has the same `guid`. */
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
  /** The fencing token of an acquired lock or of a znode from `create`, and otherwise 0. */
  readonly fence: number;
  /** Ephemeral nodes deleted by a session's end or a cancelled lock request. */
  readonly deletedEphemerals: readonly string[];
  /** Waiting calls that acquired a lock through this transaction. */
  readonly grantedCalls: readonly OpId[];
}

const EMPTY_RESULT: TxnResult = { fence: 0, deletedEphemerals: [], grantedCalls: [] };

function failure(error: string): TxnResult {
  return { ...EMPTY_RESULT, error };
}

/** `logPosition` is the transaction's position in the log, from 1. */
export function applyTxn(tree: DataTree, { op, change }: ZkTxn, logPosition: number): TxnResult {
  if (change.kind === 'close') return closeSession(tree, change.session, logPosition);
  if (change.kind === 'leave') return cancelLockWait(tree, change.key, change.call, logPosition);

  const { nodes, expiredSessions } = tree;
  const { key, session } = change;
  if (expiredSessions.has(session)) return failure(zkErrors.expired);

  const old = nodes.get(key);
  switch (change.kind) {
    case 'cas':
      if (old === undefined) return failure(zkErrors.noNode);
      if (old.value !== change.expected) return failure(zkErrors.badVersion);
      nodes.set(key, { ...old, value: change.value, version: old.version + 1 });
      return EMPTY_RESULT;
    case 'set':
      if (old === undefined && change.mustExist === true) return failure(zkErrors.noNode);
      if (old === undefined)
        nodes.set(key, { value: change.value, version: 0, owner: NO_SESSION, logPosition, call: NO_OP });
      else nodes.set(key, { ...old, value: change.value, version: old.version + 1 });
      return EMPTY_RESULT;
    case 'create':
      if (old !== undefined) return failure(zkErrors.nodeExists);
      nodes.set(key, {
        value: change.value,
        version: 0,
        owner: change.ephemeral ? session : NO_SESSION,
        logPosition,
        call: NO_OP,
      });
      return { ...EMPTY_RESULT, fence: logPosition };
    case 'delete':
      if (old === undefined) return failure(zkErrors.noNode);
      return { ...EMPTY_RESULT, grantedCalls: remove(tree, key, logPosition) };
    case 'lock':
      return lock(tree, key, { session, value: change.value, call: op, guid: change.guid }, logPosition);
    case 'unlock':
      if (!isHeldByClientOf(old, session)) return failure(zkErrors.notOwner);
      return { ...EMPTY_RESULT, grantedCalls: remove(tree, key, logPosition) };
  }
}

/** A client may release its lock through any of its sessions. */
function isHeldByClientOf(znode: Znode | undefined, session: number): boolean {
  if (znode === undefined || znode.owner === NO_SESSION) return false;
  return clientOfSession(znode.owner) === clientOfSession(session);
}

/**
 * The 0-based index of a session's client, or -1 for NO_SESSION. A client has one session for each
 * machine that it has used.
 */
export function clientOfSession(session: number): number {
  return Math.floor(session / SESSIONS_PER_CLIENT) - 1;
}

function lock({ nodes, lockQueues }: DataTree, key: string, contender: LockWaiter, logPosition: number): TxnResult {
  const old = nodes.get(key);
  if (old === undefined) {
    createLockNode(nodes, key, contender, logPosition);
    return { ...EMPTY_RESULT, fence: logPosition };
  }

  // The request is a retry of the one that already holds the lock.
  if (old.guid === contender.guid) {
    nodes.set(key, { ...old, call: contender.call });
    return { ...EMPTY_RESULT, fence: old.logPosition };
  }

  // Waiting would never end if the znode is persistent or this session already holds it.
  if (old.owner === NO_SESSION || old.owner === contender.session) return failure(zkErrors.nodeExists);

  // A session that reconnects keeps its position in the queue.
  const queue = lockQueues.get(key) ?? [];
  const place = queue.findIndex(({ session }) => session === contender.session);
  lockQueues.set(key, place < 0 ? [...queue, contender] : queue.with(place, contender));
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
  const sessions = new Set<number>();
  for (const { owner } of nodes.map.values()) if (owner !== NO_SESSION) sessions.add(owner);
  for (const queue of lockQueues.map.values()) for (const { session } of queue) sessions.add(session);
  return sessions;
}
