import { clipInput } from '../../core/text.ts';
import { type HistoryColumns, READ } from '../../history/columns.ts';
import { formatOperationIds } from '../objects/describe-violation.ts';
import type { Explanation } from '../shared/explanation.ts';
import { formatRowValue } from '../shared/format.ts';

/**
 * Explains in one sentence why the witness has no valid order. `#n` refers to the operation with id
 * n.
 */
export function describeSequentialViolation(columns: HistoryColumns, witness: readonly number[]): Explanation {
  const [only, more] = witness;
  if (only !== undefined && more === undefined && columns.effect[only] === READ) {
    const id = columns.id[only];
    const value = clipInput(formatRowValue(columns, only), 24);
    const clause = `#${id} read ${value}`;
    return { reason: `${clause}, which was never written`, unsourcedRead: { id, value, clause, suggestsInitial: false } };
  }
  return {
    reason: `no order of ${formatOperationIds(columns, witness)} is consistent with both their results and the order of each process`,
  };
}
