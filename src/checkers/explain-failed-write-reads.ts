import { addToGroup } from '../core/arrays.ts';
import { clipInput } from '../core/text.ts';
import { requiresValueArgument } from '../history/classify-operations.ts';
import { CAS, CAS_MISMATCH, EFFECTS, FAIL, type HistoryColumns, REMOVE, TXN } from '../history/columns.ts';
import type { Finding, Verdict } from './model.ts';

/**
 * Checkers disregard failed operations, so they report a read of a failed write as a value without
 * a source. This adds the failed write to the reason and to the counterexample.
 */
export function explainFailedWriteReads(columns: HistoryColumns, verdict: Verdict): Verdict {
  if (verdict.valid !== false) return verdict;
  let failed: ReadonlyMap<number, readonly number[]> | undefined;
  const explain = <F extends Finding>(finding: F): F => {
    const { unsourcedRead, witness = [] } = finding;
    if (unsourcedRead === undefined) return finding;
    const { id, value: shown, clause } = unsourcedRead;
    const read = witness.find((row) => columns.id[row] === id);
    if (read === undefined) return finding;
    failed ??= failedWritesByKey(columns);
    const write = failed.get(columns.key[read])?.findLast((row) => isSource(columns, row, read, shown));
    if (write === undefined) return finding;
    const source = `the ${EFFECTS[columns.effect[write]]} of that value (#${columns.id[write]})`;
    return {
      ...finding,
      unsourcedRead: undefined,
      reason: `${clause} although ${source} failed`,
      witness: [...new Set([...witness, write])].sort((a, b) => a - b),
      unplaced: finding.unplaced ?? [read],
    };
  };
  return { ...explain(verdict), ...(verdict.keys === undefined ? {} : { keys: verdict.keys.map(explain) }) };
}

function failedWritesByKey({ count, effect, status, key }: HistoryColumns): ReadonlyMap<number, readonly number[]> {
  const failed = new Map<number, number[]>();
  for (let row = 0; row < count; row++) {
    if (status[row] !== FAIL && status[row] !== CAS_MISMATCH) continue;
    if (!requiresValueArgument(effect[row]) || effect[row] === REMOVE || effect[row] === TXN) continue;
    addToGroup(failed, key[row], row);
  }
  return failed;
}

/**
 * True if `write` began before `read` returned and wrote its whole result, or the element printed
 * as `shown`.
 */
function isSource(
  { effect, value, expected, call, ret, dictionary }: HistoryColumns,
  write: number,
  read: number,
  shown: string,
): boolean {
  if (call[write] > ret[read]) return false;
  const seen = effect[read] === CAS ? expected[read] : value[read];
  if (seen === value[write]) return true;
  const text = dictionary.text(value[write]) ?? '';
  return dictionary.isCollection(seen) && (text === shown || clipInput(text, 24) === shown);
}
