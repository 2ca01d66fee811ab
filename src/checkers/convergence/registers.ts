import type { HistoryColumns } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { Finding } from '../model.ts';
import { explainUnsourcedRead } from '../shared/explanation.ts';
import { describePastWrite, formatRowValue } from '../shared/format.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import type { FinalKeyState } from './final-reads.ts';

/**
 * The final reads must agree on the value of the last write or of one concurrent with it. With
 * string appends no single write holds the final value, so only agreement is checked.
 */
export function checkRegisterConvergence(
  columns: HistoryColumns,
  { acknowledged, unknown, reads }: FinalKeyState,
  hasAppends: boolean,
): Finding {
  const { value, call, ret, id } = columns;
  // An append with unknown outcome may still reach any replica, which makes any value possible.
  if (hasAppends && unknown.length > 0) return { valid: true };
  const pendingValues = new Set(unknown.map((row) => value[row]));
  const newest = acknowledged.at(-1);
  // The writes that no other write follows in real time. Rows are in call order.
  const last = acknowledged.filter((row) => ret[row] > call[newest as number]);
  const settled = new Set(newest === undefined ? [NO_VALUE] : last.map((row) => value[row]));
  const settledReads = reads.filter((read) => !pendingValues.has(value[read]));
  const staleRead = hasAppends ? undefined : settledReads.find((read) => !settled.has(value[read]));
  if (staleRead !== undefined) return staleReadFinding(columns, acknowledged, staleRead);
  const [first] = settledReads;
  const other = settledReads.find((read) => value[read] !== value[first as number]);
  if (first === undefined || other === undefined) return { valid: true };
  const sources = acknowledged.filter((row) => value[row] === value[first] || value[row] === value[other]);
  const reason = `#${id[first]} read ${formatRowValue(columns, first)} and #${id[other]} read ${formatRowValue(columns, other)}, although all writes had ended`;
  return { valid: false, witness: sortedUniqueRows([...sources, first, other]), reason };
}

/**
 * Reports a final read of a value that was never written, or that a strictly later write overwrote.
 */
function staleReadFinding(columns: HistoryColumns, acknowledged: readonly number[], read: number): Finding {
  const { id, value } = columns;
  const sources = acknowledged.filter((row) => value[row] === value[read]);
  const newest = acknowledged.at(-1);
  const readText = `#${id[read]} read ${formatRowValue(columns, read)}`;
  if (newest === undefined || (sources.length === 0 && value[read] !== NO_VALUE))
    return {
      valid: false,
      witness: [read],
      ...explainUnsourcedRead(id[read], formatRowValue(columns, read), 'written'),
    };
  return {
    valid: false,
    witness: sortedUniqueRows([...sources, newest, read]),
    reason: `${readText} although #${id[newest]} had ${describePastWrite(columns, newest)} later and all writes had ended`,
  };
}
