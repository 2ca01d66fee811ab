import { CAS, CAS_MISMATCH, FAIL, OK, READ, TXN, UNKNOWN, WRITE } from '../columns.ts';
import { NO_VALUE } from '../value-dictionary.ts';
import type { MicroOperation, OperationRow, RowProblem } from './cli-output-types.ts';

export const USE_CHECK_COMMAND_HINT = 'put `check` in the script, or check the lines that `history --json` prints';

interface OpenTransaction {
  readonly begin: OperationRow;
  readonly statements: OperationRow[];
  /**
   * The latest statement, if it failed. Rows do not say whether a failure also aborted the
   * transaction.
   */
  failure: OperationRow | undefined;
}

/**
 * Groups the statements of a run into transactions, as the session does for its own `check`. A
 * statement outside a transaction becomes a transaction of its own.
 */
export function groupTransactions(rows: readonly OperationRow[]): readonly OperationRow[] | RowProblem {
  const opaque = rows.find(
    (row) => row.control === undefined && row.ops === undefined && ![READ, WRITE, CAS].includes(row.effect),
  );
  if (opaque !== undefined)
    return problem(opaque, 'the run has transactions, and this row does not say which values it read and wrote');
  const grouped: OperationRow[] = [];
  const open = new Map<number | undefined, OpenTransaction>();
  const latest = new Map<string, number | undefined>();
  const close = ({ begin, statements }: OpenTransaction, status: number, end?: OperationRow): void => {
    open.delete(begin.txn);
    const ret = end?.ret ?? Number.POSITIVE_INFINITY;
    // If an aborted transaction's end was not recorded, end it at its last statement. It has no
    // effect, so the choice does not matter.
    const last =
      status === FAIL && !Number.isFinite(ret) ? (statements.at(-1) ?? begin) : { ret, returnUs: end?.returnUs ?? ret };
    if (statements.length > 0)
      grouped.push({ ...asTransaction(begin, statements), status, ret: last.ret, returnUs: last.returnUs });
  };
  const ending = new Set(
    rows.filter(({ control }) => control === 'commit' || control === 'rollback').map(({ txn }) => txn),
  );
  for (const row of rows.slice().sort((a, b) => a.line - b.line)) {
    const previous = open.get(latest.get(row.client));
    if (
      previous !== undefined &&
      previous.begin.txn !== row.txn &&
      !ending.has(previous.begin.txn) &&
      row.call > previous.begin.ret
    ) {
      if (row.control !== 'begin') close(previous, FAIL, previous.failure);
      else if (previous.failure !== undefined && previous.statements.length > 0)
        return problem(previous.failure, AMBIGUOUS);
      // A new transaction commits the open one implicitly.
      else close(previous, row.status, row);
    }
    const current = open.get(row.txn);
    if (row.txn === undefined) {
      if (row.control === undefined) grouped.push(asTransaction(row, [row]));
    } else if (row.control === 'begin') {
      if (current !== undefined || row.status !== OK) continue;
      open.set(row.txn, { begin: row, statements: [], failure: undefined });
      latest.set(row.client, row.txn);
    } else if (current === undefined || row.pending === true) continue;
    else if (row.control === 'commit') close(current, row.status, row);
    else if (row.control === 'rollback' || row.status === UNKNOWN) close(current, FAIL, row);
    else {
      current.failure = row.status === FAIL ? row : undefined;
      if (row.status !== FAIL) current.statements.push(row);
    }
  }
  for (const transaction of open.values()) {
    if (transaction.failure !== undefined && wasObserved(transaction, rows))
      return problem(transaction.failure, AMBIGUOUS);
    close(transaction, UNKNOWN);
  }
  return grouped.sort((a, b) => a.call - b.call);
}

const AMBIGUOUS = 'the rows do not say whether this failure aborted its transaction';

function problem({ line }: OperationRow, what: string): RowProblem {
  return { line, what, remedy: USE_CHECK_COMMAND_HINT };
}

/** True if another transaction read a value that this one wrote. */
function wasObserved({ begin, statements }: OpenTransaction, rows: readonly OperationRow[]): boolean {
  const writes = statements.flatMap(microOperations).filter(({ f }) => f === WRITE);
  const observes = ({ f, key, value }: MicroOperation): boolean =>
    f === READ && writes.some((write) => write.key === key && write.value === value);
  return rows.some((row) => row.txn !== begin.txn && microOperations(row).some(observes));
}

function asTransaction(first: OperationRow, statements: readonly OperationRow[]): OperationRow {
  const status = first.status === CAS_MISMATCH ? FAIL : first.status;
  // Processes are assigned afresh, because a transaction that is committed implicitly overlaps the
  // next one.
  return {
    ...first,
    process: undefined,
    effect: TXN,
    value: NO_VALUE,
    expected: NO_VALUE,
    status,
    ops: statements.flatMap(microOperations),
  };
}

function microOperations({ ops, effect, key, value, expected, status }: OperationRow): readonly MicroOperation[] {
  if (ops !== undefined) return ops;
  if (effect !== CAS) return [{ f: effect, key, value }];
  if (status === FAIL || status === CAS_MISMATCH) return [];
  return [
    { f: READ, key, value: expected },
    { f: WRITE, key, value },
  ];
}
