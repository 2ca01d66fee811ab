import { NO_OP, type OpId } from '../../core/ids.ts';
import { type AppliedWrites, createLogReplayer } from '../../protocols/applied-writes.ts';
import {
  applyTxn,
  clientOfSession,
  type DataTree,
  emptyDataTree,
  NO_SESSION,
} from '../../protocols/zookeeper/data-tree.ts';
import type { LoggedWrite, ZkTxn } from '../../protocols/zookeeper/transaction.ts';
import type { ZkState } from '../../protocols/zookeeper/types.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import type { EnsembleConfig } from './options.ts';

/**
 * A write's version is its place in the log. A request for a lock is `stored` while it is queued, and `visible` while
 * it holds the lock.
 */
export function probeCopy(
  machine: Machine,
  key: string,
  version: unknown,
  config: object,
  isCommitted: boolean,
): CopyState | undefined {
  if (machine.self >= (config as EnsembleConfig).servers) return undefined;
  const { position, op } = version as LoggedWrite;
  const { memory, disk } = machine.process('zookeeper');
  const log = disk.records as readonly ZkTxn[];
  if (log[position - 1]?.op !== op) return undefined;

  // A node that is not serving has loaded its whole log, including proposals that were never committed.
  const zk = memory as ZkState | undefined;
  const applied = zk?.applied ?? log.length;
  const hasTakenEffect = position <= applied && (zk?.serving === true || isCommitted);
  if (!hasTakenEffect) return 'stored';

  const { state, writes } = replayLog(disk, log, applied);
  const isQueued = state.lockQueues.get(key)?.some(({ call }) => call === op) === true;
  return isQueued ? 'stored' : writes.stateOf(op);
}

/** A `set` supersedes the value of an ephemeral znode, but leaves its owner. */
export function hasLostLock(machine: Machine, key: string, version: unknown, config: object): boolean {
  if (probeCopy(machine, key, version, config, true) !== 'superseded') return false;
  const { memory, disk } = machine.process('zookeeper');
  const log = disk.records as readonly ZkTxn[];
  const { change } = log[(version as LoggedWrite).position - 1] as ZkTxn;
  const isEphemeral = change.kind === 'lock' || (change.kind === 'create' && change.ephemeral);
  if (!isEphemeral) return false;

  const { state } = replayLog(disk, log, (memory as ZkState | undefined)?.applied ?? log.length);
  return clientOfSession(state.nodes.get(key)?.owner ?? NO_SESSION) !== clientOfSession(change.session);
}

const replayLog = createLogReplayer<ZkTxn, DataTree>(emptyDataTree, (tree, writes, txn, position) => {
  const { op, change } = txn;
  const { error, queued, deletedEphemerals, grantedCalls } = applyTxn(tree, txn, position);
  if (error !== undefined || queued === true) return;

  // The end of a session, or a cancelled lock request, deletes znodes without being a client's write.
  if (change.kind === 'close' || change.kind === 'leave') {
    for (const key of deletedEphemerals) {
      writes.replace(key, NO_OP);
      recordLockHandover(tree, writes, key, grantedCalls);
    }
    return;
  }

  // A lock request that is not queued either creates the znode or is a retry that finds its own.
  const isLockRetry = change.kind === 'lock' && tree.nodes.get(change.key)?.logPosition !== position;
  if (isLockRetry) writes.extend(change.key, op);
  else writes.replace(change.key, op);
  recordLockHandover(tree, writes, change.key, grantedCalls);
});

/** If a transaction has passed this key's lock to a waiter, the waiter's request is the write that is visible. */
function recordLockHandover(tree: DataTree, writes: AppliedWrites, key: string, grantedCalls: readonly OpId[]): void {
  const holder = tree.nodes.get(key)?.call;
  if (holder !== undefined && grantedCalls.includes(holder)) writes.replace(key, holder);
}
