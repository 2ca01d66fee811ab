import type { History, Interval, ObservedStatement, ObservedTransaction } from './run-schedule.ts';
import { KEYS, type Key, type Rows, type RowValue } from './schedule.ts';

// Decides by brute force whether a history is allowed at an isolation level. It sees only what the clients observed,
// and imports nothing from `src`, so it cannot share a mistake with the servers or the checkers.
//
// `isSerializable` tries every serial order. `obeysVisibility` tries every order of the commits. Such an order defines
// the database's *versions*: version 0 is the initial rows, and version n the rows after the nth commit. Each statement
// must then have acted on a version that its level allows.

/** Which versions a level lets a statement see. By default, it sees one that was the latest while it ran. */
export interface Visibility {
  /** The statements that see the transaction's snapshot instead. The first of them takes it. */
  readonly usesSnapshot: (statement: ObservedStatement) => boolean;
  readonly allowsDirtyReads?: true;
  /** True if a statement that creates a row ignores the snapshot. */
  readonly allowsRecreatedRows?: true;
}

const isLockingRead = (statement: ObservedStatement): boolean => 'forUpdate' in statement;
const isPlainRead = (statement: ObservedStatement): boolean => statement.verb === 'read' && !isLockingRead(statement);

export const READ_COMMITTED: Visibility = { usesSnapshot: () => false };
export const READ_UNCOMMITTED: Visibility = { ...READ_COMMITTED, allowsDirtyReads: true };
/** InnoDB's repeatable read: writes and locking reads act on the latest version. */
export const SNAPSHOT_READS: Visibility = { usesSnapshot: isPlainRead };
/** PostgreSQL's repeatable read. A write acts on the snapshot too, so the first updater must win. */
export const SNAPSHOT_ISOLATION: Visibility = { usesSnapshot: () => true };

export const isWrite = ({ verb, matched }: ObservedStatement): boolean => verb !== 'read' && matched;

const locksRow = (statement: ObservedStatement): boolean =>
  isWrite(statement) || (isLockingRead(statement) && statement.returned !== null);

/** The pairs of statements of two transactions that lock one row, where the first is a locking read. */
function listLockRivals({ transactions }: History): readonly (readonly [held: Interval, rival: ObservedStatement])[] {
  return transactions.flatMap((holder) => {
    const others = transactions.flatMap((other) => (other === holder ? [] : other.statements.filter(locksRow)));
    return holder.statements
      .filter((read) => isLockingRead(read) && locksRow(read))
      .flatMap((read) => {
        const held = { start: read.end, end: holder.last.start };
        return others.filter(({ key }) => key === read.key).map((rival) => [held, rival] as const);
      });
  });
}

/** Whether no transaction wrote or locked a row while another's locking read held it. */
export const keepsLocks = (history: History): boolean =>
  listLockRivals(history).every(([held, rival]) => rival.start < held.start || rival.end > held.end);

export const waitsForLockingRead = (history: History): boolean =>
  listLockRivals(history).some(([held, rival]) => held.start < rival.start && rival.start < held.end);

function valueAfter(write: ObservedStatement, found: RowValue): RowValue {
  if (write.verb === 'add') return (found ?? 0) + write.value;
  return 'value' in write ? write.value : null;
}

/** Whether the statement has the result that it must have if it finds this value in its row. */
function fitsValue(statement: ObservedStatement, found: RowValue): boolean {
  switch (statement.verb) {
    case 'read':
      return statement.returned === found;
    case 'set':
    case 'add':
      return true;
    case 'cas':
      return statement.matched === (found === statement.expected);
    case 'delete':
      return statement.matched === (found !== null);
  }
}

function applyWrites(rows: Rows, statements: readonly ObservedStatement[]): Rows {
  const result = { ...rows };
  for (const write of statements.filter(isWrite)) result[write.key] = valueAfter(write, result[write.key]);
  return result;
}

const areEqual = (a: Rows, b: Rows): boolean => KEYS.every((key) => a[key] === b[key]);
const writesKey = ({ statements }: ObservedTransaction, key: Key): boolean =>
  statements.some((statement) => isWrite(statement) && statement.key === key);

/** Whether some serial order of the committed transactions gives the final rows and every result that counts. */
export function isSerializable(
  { initial, transactions, final }: History,
  isIgnored: (statement: ObservedStatement) => boolean = () => false,
): boolean {
  function canFinish(rows: Rows, remaining: readonly ObservedTransaction[]): boolean {
    if (remaining.length === 0) return areEqual(rows, final);
    return remaining.some(({ statements }, next) => {
      const fits = statements.every(
        (statement, i) =>
          isIgnored(statement) || fitsValue(statement, applyWrites(rows, statements.slice(0, i))[statement.key]),
      );
      return fits && canFinish(applyWrites(rows, statements), remaining.toSpliced(next, 1));
    });
  }

  const committed = transactions.filter((transaction) => transaction.committed);
  return canFinish(initial, committed);
}

/** The orders in which no commit comes after one that began after it had finished. */
function* commitOrders(transactions: readonly ObservedTransaction[]): Generator<readonly ObservedTransaction[]> {
  if (transactions.length === 0) yield [];
  for (const [i, first] of transactions.entries()) {
    if (transactions.some(({ last }) => last.end < first.last.start)) continue;
    for (const rest of commitOrders(transactions.toSpliced(i, 1))) yield [first, ...rest];
  }
}

/** One guess at what happened inside the server. */
interface Execution {
  readonly history: History;
  readonly commits: readonly ObservedTransaction[];
  readonly versions: readonly Rows[];
}

/** Whether some order of the commits gives the final rows and every result, also those of aborted transactions. */
export function obeysVisibility(history: History, visibility: Visibility): boolean {
  const writers = history.transactions.filter(({ committed, statements }) => committed && statements.some(isWrite));
  for (const commits of commitOrders(writers)) {
    const versions = [history.initial];
    for (const [i, { statements }] of commits.entries()) versions.push(applyWrites(versions[i], statements));
    if (!areEqual(versions[commits.length], history.final)) continue;

    const execution = { history, commits, versions };
    if (history.transactions.every((transaction) => fitsExecution(transaction, execution, visibility))) return true;
  }
  return false;
}

/** The versions that may have been the latest at some time in the interval. */
function versionsDuring({ start, end }: Interval, { commits, versions }: Execution): readonly number[] {
  return [...versions.keys()].filter((version) =>
    commits.every(({ last }, i) => (i < version ? last.start <= end : last.end >= start)),
  );
}

function fitsExecution(transaction: ObservedTransaction, execution: Execution, visibility: Visibility): boolean {
  const { commits, versions } = execution;
  const position = commits.indexOf(transaction);

  /**
   * A write must replace the value that it acted on, and a locking read must keep its row as it found it. So no other
   * write to the row may be committed in between.
   */
  function canCommitAfter(statement: ObservedStatement, version: number): boolean {
    if (position < 0) return true;
    if (version > position) return false;
    return !locksRow(statement) || !commits.slice(version, position).some((other) => writesKey(other, statement.key));
  }

  /** The values that a statement may find in a row that its transaction has not written. */
  function visibleValues(statement: ObservedStatement, snapshot: number): readonly RowValue[] {
    const valueIn = (version: number): RowValue => versions[version][statement.key];
    const latest = versionsDuring(statement, execution);
    const allowed = visibility.usesSnapshot(statement) ? [snapshot] : [...latest];
    if (visibility.allowsRecreatedRows && isWrite(statement))
      allowed.push(...latest.filter((version) => valueIn(version) === null));

    const committed = allowed.filter((version) => canCommitAfter(statement, version)).map(valueIn);
    const mayBeDirty = visibility.allowsDirtyReads && isPlainRead(statement);
    return mayBeDirty ? [...committed, ...uncommittedValues(statement, execution)] : committed;
  }

  function fitsFrom(index: number, snapshot: number, ownWrites: Partial<Rows>): boolean {
    const statement = transaction.statements.at(index);
    if (statement === undefined) return true;
    const ownWrite = ownWrites[statement.key];
    const candidates = ownWrite === undefined ? visibleValues(statement, snapshot) : [ownWrite];
    return candidates.some((found) => {
      const written = isWrite(statement) ? { [statement.key]: valueAfter(statement, found) } : {};
      return fitsValue(statement, found) && fitsFrom(index + 1, snapshot, { ...ownWrites, ...written });
    });
  }

  const snapshotTaker = transaction.statements.find(visibility.usesSnapshot);
  const snapshots = snapshotTaker === undefined ? [0] : versionsDuring(snapshotTaker, execution);
  return snapshots.some((snapshot) => fitsFrom(0, snapshot, {}));
}

/** The values that may have been an open transaction's latest write to the row while the read ran. */
function uncommittedValues(read: ObservedStatement, execution: Execution): readonly RowValue[] {
  const open = execution.history.transactions.filter(({ last }) => last.end >= read.start);
  return open.flatMap(({ statements }) => {
    const writes = statements.filter((other) => isWrite(other) && other.key === read.key && other.start <= read.end);
    return writes.flatMap((_, i) => {
      const isReplaced = writes.slice(i + 1).some(({ end }) => end < read.start);
      const bases = isReplaced ? [] : versionsDuring(writes[0], execution);
      return bases.map((version) => applyWrites(execution.versions[version], writes.slice(0, i + 1))[read.key]);
    });
  });
}
