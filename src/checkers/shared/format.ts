import { joinWithAnd } from '../../core/text.ts';
import { formatColumnValue, type HistoryColumns } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';

export const describeProgress = (model: string, { done, of }: CheckProgress): string =>
  of > 0 ? `${model}: ${Math.floor((Math.min(done, of) / of) * 100)} %` : model;

/** Formats the value that an operation read or wrote. */
export function formatRowValue(columns: HistoryColumns, row: number): string {
  return formatColumnValue(columns, columns.key[row], columns.value[row]) ?? 'no value';
}

/** Completes the phrase "#n had ..." with "written 5" or "deleted it". */
export function describePastWrite(columns: HistoryColumns, row: number): string {
  return formatColumnValue(columns, columns.key[row], columns.value[row]) === null
    ? 'deleted it'
    : `written ${formatRowValue(columns, row)}`;
}

/** Formats rows as `#1, #2 and #3`, or as a count if there are many. */
export function formatRowIds({ id }: HistoryColumns, rows: readonly number[]): string {
  const ids = rows.map((row) => `#${id[row]}`);
  if (ids.length > 12) return `these ${ids.length} operations`;
  return joinWithAnd(ids);
}

/** Describes a read that is `versions` versions behind in every order. */
export function describeOverwrittenRead(
  columns: HistoryColumns,
  read: number,
  versions: number,
  overwrite: number,
): string {
  const times = versions === 1 ? 'once' : `${versions} times`;
  return `#${columns.id[read]} read ${formatRowValue(columns, read)}, which had been overwritten ${times} before it began, last by #${columns.id[overwrite]}`;
}
