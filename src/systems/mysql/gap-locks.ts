import type { OpId } from '../../core/ids.ts';
import { acquireLock, hasLockRequest, releaseLocks } from '../../protocols/mvcc/locks.ts';
import { latestRowVersion } from '../../protocols/mvcc/row-versions.ts';
import { mayCreateRow, type RowStatement } from '../../protocols/mvcc/sql-statement.ts';
import type { MysqlState, Txn } from './types.ts';

// InnoDB cannot lock a missing row. From REPEATABLE READ up, it locks the *gap* between the neighbouring keys instead.
// Gap locks never wait for each other, and block only inserts. With the rows b and m, `delete d` locks the keys between
// them, so another transaction's `set k 1` waits, but its `delete d` and `set x 1` do not.
//
// `Txn.gaps` has the missing keys. In the lock table, one entry stands for all the gaps of a transaction. An insert
// waits for that entry, so it is woken, timed out and checked for deadlocks like any other waiting statement.

/** No row has this key. */
const gapsOf = ({ id }: Txn): string => `\0gaps ${id}`;

export const isBelowRepeatableRead = ({ isolation }: Txn): boolean =>
  isolation === 'read-committed' || isolation === 'read-uncommitted';

/** True if the index has a record to lock: a committed row, or the write of an open transaction. */
export function hasIndexRecord({ rows, txns }: MysqlState, key: string): boolean {
  return latestRowVersion(rows, key).value !== null || [...txns.values()].some(({ writes }) => writes.has(key));
}

export function lockGap(state: MysqlState, txn: Txn, key: string): void {
  if (!txn.gaps.includes(key)) txn.gaps = [...txn.gaps, key];
  acquireLock(state.locks, gapsOf(txn), txn.id);
}

/** True if no record lies between the keys. The holder's own inserts do not count, because it keeps both halves. */
function shareGap({ rows, txns }: MysqlState, holder: Txn, a: string, b: string): boolean {
  const isBetween = (key: string): boolean => (a < key && key < b) || (b < key && key < a);
  for (const [key, { value }] of rows.map) if (value !== null && isBetween(key)) return false;
  return [...txns.values()].every((txn) => txn === holder || ![...txn.writes.map.keys()].some(isBetween));
}

/** If another transaction has locked the gap for a new row, makes `txn` wait for it. Returns the key that it had missed. */
export function waitForGap(state: MysqlState, txn: Txn, key: string): string | undefined {
  for (const holder of state.txns.values()) {
    const missed = holder === txn ? undefined : holder.gaps.find((gap) => shareGap(state, holder, gap, key));
    if (missed === undefined) continue;
    acquireLock(state.locks, gapsOf(holder), txn.id, true);
    return missed;
  }
  return undefined;
}

/**
 * A rollback removes the rows that it had inserted, and the requests for their locks become gap locks
 * (lock_rec_inherit_to_gap). So two inserts that were waiting then deadlock. Returns the transactions to wake.
 */
export function inheritGaps(state: MysqlState, rolledBack: Txn): readonly OpId[] {
  return state.blocked.flatMap(({ txn: id, query }) => {
    const statement = query.statement as RowStatement;
    const { key } = statement;
    const waiter = state.txns.get(id);
    const isRemoved = rolledBack.writes.has(key) && latestRowVersion(state.rows, key).value === null;
    if (waiter === undefined || !isRemoved || !hasLockRequest(state.locks, key, id)) return [];

    releaseLocks(state.locks, id, key);
    if (mayCreateRow(statement) || !isBelowRepeatableRead(waiter)) lockGap(state, waiter, key);
    return [id];
  });
}
