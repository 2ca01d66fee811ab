import type { MachineId } from '../../core/ids.ts';
import { compareBytes, type LwwCell, type LwwRow } from '../../protocols/last-write-wins.ts';
import type { Value } from '../../sim/process.ts';

// How a row stores the value of a key. A register is in `row.value`. Sets and counters are in `row.cells`, by path:
//
//   append s milk   path `emilk`, value ''    One cell for each element. `remove` writes the value null.
//   add n 3 @b      path `c0001`, value '3'   One cell, or *shard*, for each node that has led an update (b is node 1).

export const SET_ELEMENT_PREFIX = 'e';
const COUNTER_SHARD_PREFIX = 'c';

/** The number is padded, so that the shards sort in node order. */
export function shardPathOf(node: MachineId): string {
  return `${COUNTER_SHARD_PREFIX}${String(node).padStart(4, '0')}`;
}

export function isCounterShard({ path }: Pick<LwwCell, 'path'>): boolean {
  return path.startsWith(COUNTER_SHARD_PREFIX);
}

/** A cell's path without the prefix: the element, or the number of the shard's node. */
export function cellNameOf({ path }: LwwCell): string {
  return path.slice(1);
}

/**
 * The value that a client sees: the register if set, otherwise the counter or the set. A key is
 * used in only one of these ways; CQL would need a table for each.
 */
export function rowValue(row: LwwRow): Value {
  if (row.cells.size === 0 || row.value !== null) return row.value;
  const live = row.cells.values().filter((cell) => cell.value !== null);
  const first = live[0];
  if (first === undefined) return null;
  if (isCounterShard(first)) return live.reduce((sum, cell) => sum + Number(cell.value), 0);
  return live.map(cellNameOf).sort(compareBytes);
}
