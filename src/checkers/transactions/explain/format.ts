import { APPEND, type HistoryColumns, isSimulatedRun } from '../../../history/columns.ts';
import { describeValue, quoteTypedValue } from '../../shared/format.ts';
import { endedBefore } from '../graph/real-time-edges.ts';
import { isRead, isUpdate, type TransactionHistory } from '../transaction-history.ts';

/** Formats a transaction's row as `#4`. */
export function formatRowId(history: TransactionHistory, row: number): string {
  return `#${history.columns.id[row]}`;
}

/** The key of micro-operation `m`, which is one read, write or append of a transaction. */
export function formatKey(history: TransactionHistory, m: number): string {
  return history.columns.keys[history.txns.key[m]];
}

/**
 * Longer lists are abbreviated to their first and last two elements, since explanations usually
 * concern the end.
 */
const MAX_LIST_WIDTH = 40;

export function formatValueCode(history: TransactionHistory, code: number): string {
  const { dictionary } = history.columns;
  const text = dictionary.text(code) ?? 'nil';
  const elements = dictionary.elements(code);
  if (elements === undefined && isSimulatedRun(history.columns)) return quoteTypedValue(text);
  if (text.length <= MAX_LIST_WIDTH || elements === undefined || elements.length < 4) return text;
  const [first, ...last] = [0, elements.length - 2, elements.length - 1].map(
    (i) => dictionary.text(elements[i]) ?? 'nil',
  );
  return `[${first} ... ${last.join(' ')}]`;
}

export function formatMicroOpValue(history: TransactionHistory, m: number): string {
  const code = history.txns.value[m];
  return history.columns.dictionary.isCollection(code)
    ? formatValueCode(history, code)
    : formatRegisterValue(history.columns, history.txns.key[m], code);
}

/** No value is nil, as in Elle, unless the history is that of a simulated run. */
export function formatRegisterValue(columns: HistoryColumns, key: number, code: number): string {
  return describeValue(columns, key, code) ?? (isSimulatedRun(columns) ? 'no value' : 'nil');
}

/** Formats the id of the transaction that contains micro-operation `m`. */
export function formatTxnId(history: TransactionHistory, m: number): string {
  return formatRowId(history, history.rowOf[m]);
}

/** The explanation of one dependency, and the rows that support it besides its two transactions. */
export interface ExplanationClause {
  readonly text: string;
  readonly rows: readonly number[];
}

/** The micro-operations of transaction `t`. */
export function* microOpsOf(history: TransactionHistory, t: number): Generator<number> {
  const row = history.row[t];
  const end = history.txns.from[row + 1];
  for (let m = history.txns.from[row]; m < end; m++) yield m;
}

const MAX_TRANSACTIONS = 6;
const MAX_ACTIONS = 5;

/** Summarizes the transactions: "#2 wrote 1 to x; #5 (after #2 in its session) read nil from x". */
export function describeTransactions(history: TransactionHistory, sessions: boolean): string {
  const shown = Array.from({ length: Math.min(history.count, MAX_TRANSACTIONS) }, (_, t) => t);
  const processOf = (t: number): number => history.columns.process[history.row[t]];
  const clauses = shown.map((t) => {
    const previous = shown.findLast((u) => sessions && processOf(u) === processOf(t) && endedBefore(history, u, t));
    const after =
      previous === undefined ? '' : ` (after ${formatRowId(history, history.row[previous])} in its session)`;
    return `${formatRowId(history, history.row[t])}${after} ${describeActions(history, t)}`;
  });
  if (history.count > shown.length) clauses.push(`and ${history.count - shown.length} more`);
  return clauses.join('; ');
}

function describeActions(history: TransactionHistory, t: number): string {
  // This leaves out the reads of a transaction with unknown outcome, which have no results.
  const microOps = [...microOpsOf(history, t)].filter((m) => isRead(history, m) || isUpdate(history, m));
  if (microOps.length === 0) return 'wrote nothing';
  const actions = microOps.slice(0, MAX_ACTIONS).map((m) => describeAction(history, m));
  if (microOps.length > MAX_ACTIONS) actions.push('...');
  return actions.join(', ');
}

function describeAction(history: TransactionHistory, m: number): string {
  if (isRead(history, m)) return `read ${formatMicroOpValue(history, m)} from ${formatKey(history, m)}`;
  return `${history.txns.f[m] === APPEND ? 'appended' : 'wrote'} ${formatMicroOpValue(history, m)} to ${formatKey(history, m)}`;
}
