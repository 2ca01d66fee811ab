import { joinWithAnd } from '../../core/text.ts';
import { clientOfProcess } from '../../history/client-sessions.ts';
import { formatColumnValue, type HistoryColumns, isSimulatedRun } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';

export const describeProgress = (model: string, { done, of }: CheckProgress): string =>
  of > 0 ? `${model}: ${Math.floor((Math.min(done, of) / of) * 100)} %` : model;

/** A typed value such as `on` could pass for a word of the sentence, so any but a number gets quotes. */
export const quoteTypedValue = (text: string): string => (/^-?\d+(\.\d+)?$/.test(text) ? text : JSON.stringify(text));

/** Formats a value for a reason. Returns `null` for no value. */
export function describeValue(columns: HistoryColumns, key: number, code: number): string | null {
  const text = formatColumnValue(columns, key, code);
  if (!isSimulatedRun(columns) || columns.dictionary.isCollection(code)) return text;
  // Where `NO_VALUE` stands for an initial value, no value is printed as nil.
  const hasInitialValue = (columns.initial?.[key] ?? NO_VALUE) !== NO_VALUE;
  const isEmpty = text === null || (hasInitialValue && code !== NO_VALUE && text === 'nil');
  return isEmpty ? (columns.emptyCounts?.get(columns.keys[key]) ?? null) : quoteTypedValue(text);
}

/** The client or process of an operation, such as `ana` or `process 3`. */
export function describeClient(columns: HistoryColumns, row: number): string {
  const process = columns.processOfSession?.(columns.process[row]) ?? columns.process[row];
  const name = columns.dictionary.text(process) ?? 'nil';
  return columns.session === undefined ? `process ${name}` : clientOfProcess(name);
}

/** Formats the value that an operation read or wrote. */
export function formatRowValue(columns: HistoryColumns, row: number): string {
  return describeValue(columns, columns.key[row], columns.value[row]) ?? 'no value';
}

/** Completes the phrase "#n had ..." with "written 5" or "deleted it". */
export function describePastWrite(columns: HistoryColumns, row: number): string {
  return describeValue(columns, columns.key[row], columns.value[row]) === null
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
