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
   * returned, and no client has read from its node since.
   */
  readonly reads: readonly number[];
}

export function finalKeyStates(columns: HistoryColumns): readonly FinalKeyState[] {
  const { from, rows }: RowGroups = groupRowsByKey(columns);
  return columns.keys.map((_, k) => finalKeyState(columns, k, rows.subarray(from[k], from[k + 1])));
}

function finalKeyState(columns: HistoryColumns, key: number, rows: Int32Array): FinalKeyState {
  const { effect, status, call, ret, process, node } = columns;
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
  const lastCallByNode = new Map<number | undefined, number>();
  for (const row of rows) {
    if (effect[row] !== READ || status[row] !== OK || call[row] <= lastUpdateReturn) continue;
    last.set(process[row], row);
    if (node !== undefined) lastCallByNode.set(node[row], call[row]);
  }
  const isRepeated = (read: number): boolean => (lastCallByNode.get(node?.[read]) ?? 0) > ret[read];
  const reads = [...last.values()].filter((read) => !isRepeated(read)).sort((a, b) => a - b);
  return { key, operations: rows.length, acknowledged, unknown, reads };
}
