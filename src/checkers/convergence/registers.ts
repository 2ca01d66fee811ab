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
 *
 * A write with unknown outcome may take effect at any time, so reads of its value are exempt. For example, after
 * "write 1, write 2" and a write of 3 that timed out, final reads of 2 and 3 are valid, but one of 1 is stale.
 */
export function checkRegisterConvergence(
  columns: HistoryColumns,
  { acknowledged, unknown, reads }: FinalKeyState,
  hasAppends: boolean,
): Finding {
  const { value, id } = columns;
  // An append with unknown outcome may still reach any replica, which makes any value possible.
  if (hasAppends && unknown.length > 0) return { valid: true };

  const pendingValues = new Set(unknown.map((row) => value[row]));
  const checkedReads = reads.filter((read) => !pendingValues.has(value[read]));
  if (!hasAppends) {
    const settled = settledValues(columns, acknowledged);
    // If every replica has the value, they have converged, even if a later write has lost a conflict with it.
    const isAgreed = (read: number): boolean =>
      columns.agreed?.[read]?.some(([, code]) => code === value[read]) === true;
    const staleRead = checkedReads.find((read) => !settled.has(value[read]) && !isAgreed(read));
    if (staleRead !== undefined) return staleReadFinding(columns, acknowledged, staleRead);
  }

  const [first] = checkedReads;
  const other = checkedReads.find((read) => value[read] !== value[first]);
  if (other === undefined) return { valid: true };

  const sources = acknowledged.filter((row) => value[row] === value[first] || value[row] === value[other]);
  const reason = `#${id[first]} read ${formatRowValue(columns, first)} and #${id[other]} read ${formatRowValue(columns, other)}, although all writes had ended`;
  return { valid: false, witness: sortedUniqueRows([...sources, first, other]), reason };
}

/** The values of the acknowledged writes that no other follows in real time, or nil if there are none. */
function settledValues({ value, call, ret }: HistoryColumns, acknowledged: readonly number[]): ReadonlySet<number> {
  // Rows are in call order.
  const lastCalled = acknowledged.at(-1);
  if (lastCalled === undefined) return new Set([NO_VALUE]);
  const lastWrites = acknowledged.filter((row) => ret[row] > call[lastCalled]);
  return new Set(lastWrites.map((row) => value[row]));
}

/**
 * Reports a final read of a value that was never written, or that a strictly later write overwrote.
 */
function staleReadFinding(columns: HistoryColumns, acknowledged: readonly number[], read: number): Finding {
  const { id, value } = columns;
  const sources = acknowledged.filter((row) => value[row] === value[read]);
  const newest = acknowledged.at(-1);
  const readText = `#${id[read]} read ${formatRowValue(columns, read)}`;
  const wasNeverWritten = sources.length === 0 && value[read] !== NO_VALUE;
  if (newest === undefined || wasNeverWritten)
    return {
      valid: false,
      witness: [read],
      ...explainUnsourcedRead(id[read], formatRowValue(columns, read), 'written'),
    };
  const when = sources.length === 0 ? 'earlier' : `between #${id[sources[sources.length - 1]]} and that read,`;
  return {
    valid: false,
    witness: sortedUniqueRows([...sources, newest, read]),
    reason: `${readText} although #${id[newest]} had ${describePastWrite(columns, newest)} ${when} and all writes had ended`,
  };
}
