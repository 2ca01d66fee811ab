import type { HistoryColumns } from '../../history/columns.ts';
import type { Finding, SearchLimit } from '../model.ts';
import { formatRowValue } from '../shared/format.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import type { FinalKeyState } from './final-reads.ts';

/** Beyond this many possible sums, any value between the minimum and the maximum is accepted. */
const MAX_DISTINCT_SUMS = 4096;
const SUM_LIMIT: SearchLimit = {
  description: `the search reached its size limit (${MAX_DISTINCT_SUMS} possible sums)`,
  remedies: ['for an exact check, use a history with fewer unknown outcomes'],
};
export const VALID_WITHIN_BOUNDS: Finding = {
  valid: true,
  reason: `${SUM_LIMIT.description}, so final reads were compared only with the lowest and highest sum`,
  limit: SUM_LIMIT,
};

/**
 * Every final read must equal the sum of all acknowledged increments and a subset of those with
 * unknown outcome.
 */
export function checkCounterConvergence(
  columns: HistoryColumns,
  { acknowledged, unknown, reads }: FinalKeyState,
): Finding {
  const { id } = columns;
  const amountOf = (row: number): number => Number(columns.dictionary.text(columns.value[row]) ?? 0);
  const sum = acknowledged.reduce((total, row) => total + amountOf(row), 0);
  if (unknown.length === 0) {
    const [base] = reads;
    const other = reads.find((read) => amountOf(read) !== amountOf(base as number));
    if (base !== undefined && other !== undefined) {
      const reason = `#${id[base]} read ${formatRowValue(columns, base)} and #${id[other]} read ${formatRowValue(columns, other)}, although all increments had ended`;
      return { valid: false, witness: [base, other], reason };
    }
  }
  let low = sum;
  let high = sum;
  let sums: Set<number> | undefined = new Set([sum]);
  for (const row of unknown) {
    const amount = amountOf(row);
    low += Math.min(0, amount);
    high += Math.max(0, amount);
    if (sums === undefined) continue;
    for (const base of [...sums]) sums.add(base + amount);
    if (sums.size > MAX_DISTINCT_SUMS) sums = undefined;
  }
  const isPossible = (read: number): boolean =>
    sums === undefined ? amountOf(read) >= low && amountOf(read) <= high : sums.has(amountOf(read));
  const invalidRead = reads.find((read) => !isPossible(read));
  if (invalidRead === undefined) return sums === undefined ? VALID_WITHIN_BOUNDS : { valid: true };
  const suffix = unknown.length === 0 ? '' : ', and increments with unknown outcomes cannot explain the difference';
  const reason = `#${id[invalidRead]} read ${formatRowValue(columns, invalidRead)} although the acknowledged increments total ${sum}${suffix}`;
  return { valid: false, witness: sortedUniqueRows([...acknowledged, ...unknown, invalidRead]), reason };
}
