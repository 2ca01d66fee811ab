import type { MachineId, OpId } from '../../core/ids.ts';
import { TRACE_INVOKED } from '../../sim/trace.ts';
import { sourcesOf } from '../facts/reading.ts';
import { findDiscardReasons } from '../facts/replication.ts';
import {
  findFaultsBetween,
  findLocalWait,
  findLockWait,
  findUnfinishedOperation,
  periodBetween,
} from '../facts/waits.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause } from '../text/clause.ts';
import { formatInlineValue } from '../text/format.ts';
import { isSlowOperation, type OperationToExplain } from '../types.ts';
import { findLockHolders } from './other-operations.ts';

// Sentences about two kinds of lock: the row lock of a SQL transaction, and a key that a client takes with `cas`,
// usually with a TTL. Neither needs a fault to surprise its user.

const clientOf = ({ index }: IndexedRun, op: OpId): number =>
  index.trace.machine(index.lastRowOfKind(op, TRACE_INVOKED));

/** True if, at `row`, the holder of the lock that `op` waits for is another client, which nothing keeps from its server. */
function isFreeToGoOn(run: IndexedRun, op: OpId, holder: MachineId, row: number): boolean {
  if (holder === clientOf(run, op) || findUnfinishedOperation(run, holder, row) !== undefined) return false;
  const server = findLocalWait(run, op)?.proc;
  return server !== undefined && findFaultsBetween(run, server, holder, periodBetween(run, row, row), op).length === 0;
}

/** For a pending statement: how its wait ends, if the lock's holder is another client that is free to go on. */
export function describeLockRelease({ whole }: IndexedRun, op: OpId): readonly Clause[] {
  if (findLockWait(whole, op)?.isOver !== false) return [];
  const holder = whole.context.facts.blockedOps?.get(op);
  if (holder === undefined || !isFreeToGoOn(whole, op, holder, whole.index.lastRow)) return [];
  const template =
    "the statement continues when the lock's holder commits or rolls back, and {wait:code} then shows its result";
  return [clause(template, { wait: 'wait' })];
}

/** For a statement that timed out in the foreground, so that the user could not tell the lock's idle holder to finish. */
export function describeForegroundWait(run: IndexedRun, input: OperationToExplain): readonly Clause[] {
  const { op, returnUs, facts } = input;
  const [holder] = findLockHolders(run, op);
  if (holder === undefined || !isFreeToGoOn(run, op, holder, run.index.lastRowOfKind(op, TRACE_INVOKED))) return [];
  if (returnUs === undefined || returnUs > facts.after.atUs || !isSlowOperation(input)) return [];
  const template =
    'no other command could run meanwhile; with {ampersand:code} after the statement, {holder:node} could have gone on';
  return [clause(template, { holder, ampersand: '&' })];
}

/** For a `cas` that found a lock taken for good, although it or an earlier write to its key asked for a TTL. */
export function describeMissingTtl({ reading, hasTtl, facts }: OperationToExplain): readonly Clause[] {
  const source = sourcesOf(reading).at(-1)?.write;
  if (source === undefined || !source.isOverwrite || source.value === null || source.hasTtl) return [];
  const isLease = hasTtl === true || facts.writes.some(({ write }) => write.key === source.key && write.hasTtl);
  return isLease ? [clause('{op:quote} set no TTL, so that value never expires', { op: source.op })] : [];
}

/** For a write without a condition that has replaced `previous`, if that was another client's lock. */
export function describeBrokenLock(run: IndexedRun, life: WriteLife, previous: WriteLife): readonly Clause[] {
  const { op, value, expected, isOverwrite } = life.write;
  const lock = previous.write;
  // A key that was created without a TTL may be ordinary data, so only its deletion is reported.
  const isLock = lock.hasTtl || (lock.expected === null && value === null);
  if (!isLock || lock.value === null || expected !== undefined || !isOverwrite) return [];
  // A node may delete an expired key just as the write arrives.
  const isExpiredBy = (row: number): boolean => run.index.handlerOf(row) <= (life.firstEffect?.row ?? 0);
  const hadExpired = findDiscardReasons(run, lock.op, undefined).some(isExpiredBy);
  const isTraced = [op, lock.op].every((each) => run.index.lastRowOfKind(each, TRACE_INVOKED) > 0);
  if (hadExpired || !isTraced || clientOf(run, op) === clientOf(run, lock.op)) return [];

  const template =
    '{op:quote} {verb} the value {value:value}, which another client had set with {lock:command}{expiry}';
  const verb = value === null ? 'deleted' : 'replaced';
  const expiry = lock.hasTtl ? ', and which had not expired' : '';
  return [clause(template, { op, verb, value: formatInlineValue(lock.value), lock: lock.op, expiry })];
}
