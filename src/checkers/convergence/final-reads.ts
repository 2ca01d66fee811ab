import { CAS_MISMATCH, FAIL, type HistoryColumns, OK, READ, UNKNOWN } from '../../history/columns.ts';
import { groupRowsByKey, type RowGroups } from '../shared/rows.ts';

/** A key's updates, and the reads made after they finished. */
export interface FinalKeyState {
  readonly key: number;
  readonly operations: number;
  /** The rows of the acknowledged updates, and of the updates with unknown outcome. */
  readonly acknowledged: readonly number[];
  readonly unknown: readonly number[];
  /**
   * The row of each process's last successful read, if it began after all acknowledged updates had
   * returned.
   */
  readonly reads: readonly number[];
}

export function finalKeyStates(columns: HistoryColumns): readonly FinalKeyState[] {
  const { from, rows }: RowGroups = groupRowsByKey(columns);
  return columns.keys.map((_, k) => finalKeyState(columns, k, rows.subarray(from[k], from[k + 1])));
}

function finalKeyState(columns: HistoryColumns, key: number, rows: Int32Array): FinalKeyState {
  const { effect, status, call, ret, process } = columns;
  const acknowledged: number[] = [];
  const unknown: number[] = [];
  let lastUpdateReturn = 0;
  for (const row of rows) {
    if (effect[row] === READ || status[row] === FAIL || status[row] === CAS_MISMATCH) continue;
    if (status[row] === UNKNOWN) unknown.push(row);
    else {
      acknowledged.push(row);
      lastUpdateReturn = Math.max(lastUpdateReturn, ret[row]);
    }
  }
  const last = new Map<number, number>();
  for (const row of rows)
    if (effect[row] === READ && status[row] === OK && call[row] > lastUpdateReturn) last.set(process[row], row);
  return { key, operations: rows.length, acknowledged, unknown, reads: [...last.values()].sort((a, b) => a - b) };
}
