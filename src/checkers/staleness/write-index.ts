import { partitionPoint } from '../../core/order.ts';
import { type HistoryColumns, OK, READ } from '../../history/columns.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { mayHaveWritten } from '../shared/reads-from.ts';
import { groupRows, type RowGroups } from '../shared/rows.ts';

/** Indexes writes by key and value, in call order. */
export class WriteIndex {
  private readonly columns: HistoryColumns;
  private readonly pairs = new PairInterner();
  private readonly groups: RowGroups;
  /**
   * For each index of `groups.rows`, the last-returning row of its group up to that index. `NEVER`
   * counts as last.
   */
  private readonly latest: Int32Array;

  constructor(columns: HistoryColumns) {
    this.columns = columns;
    const { count, key, value, ret } = columns;
    const groupOf = new Int32Array(count).fill(-1);
    for (let i = 0; i < count; i++) if (mayHaveWritten(columns, i)) groupOf[i] = this.pairs.add(key[i], value[i]);
    this.groups = groupRows(groupOf, this.pairs.size);
    const { from, rows } = this.groups;
    this.latest = new Int32Array(rows.length);
    for (let g = 0; g < this.pairs.size; g++) {
      let best = rows[from[g]];
      for (let at = from[g]; at < from[g + 1]; at++) {
        if (ret[rows[at]] > ret[best]) best = rows[at];
        this.latest[at] = best;
      }
    }
  }

  /**
   * Among the writes of a value that began before `rank`, the one that returned last (or never), or
   * -1.
   */
  latestBefore(key: number, code: number, rank: number): number {
    const g = this.pairs.find(key, code);
    if (g < 0) return -1;
    const { call } = this.columns;
    const { from, rows } = this.groups;
    const end = partitionPoint(from[g], from[g + 1], (i) => call[rows[i]] < rank);
    return end > from[g] ? this.latest[end - 1] : -1;
  }

  /** All writes of a value to a key, in call order. */
  writesOf(key: number, code: number): Int32Array {
    const g = this.pairs.find(key, code);
    return g < 0 ? new Int32Array(0) : this.groups.rows.subarray(this.groups.from[g], this.groups.from[g + 1]);
  }
}

/**
 * For each successful read, the last-called acknowledged write of its key that returned before the
 * read began, or -1. Takes one pass over the events.
 */
export function lastWriteBeforeEachRead(columns: HistoryColumns): Int32Array {
  const { count, ranks, call, ret, key, effect, status, keys } = columns;

  // The events that matter are the calls of successful reads and the returns of acknowledged writes.
  const rowAtRank = new Int32Array(ranks + 1).fill(-1);
  for (let row = 0; row < count; row++) {
    if (status[row] !== OK) continue;
    const rank = effect[row] === READ ? call[row] : ret[row];
    rowAtRank[rank] = row;
  }

  const lastWriteOfKey = new Int32Array(keys.length).fill(-1);
  const lastWriteBefore = new Int32Array(count);
  for (let rank = 1; rank <= ranks; rank++) {
    const row = rowAtRank[rank];
    if (row < 0) continue;
    const k = key[row];
    if (effect[row] === READ) lastWriteBefore[row] = lastWriteOfKey[k];
    // A higher row means a later call.
    else if (row > lastWriteOfKey[k]) lastWriteOfKey[k] = row;
  }
  return lastWriteBefore;
}
