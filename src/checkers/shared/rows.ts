import type { HistoryColumns } from '../../history/columns.ts';

/** Rows partitioned into groups. Group g is `rows[from[g]]` up to, but excluding, `rows[from[g + 1]]`. */
export interface RowGroups {
  readonly from: Int32Array;
  readonly rows: Int32Array;
}

/** Groups rows with a counting sort, omitting those in group -1. Each group is in invocation order. */
export function groupRows(groupOf: Int32Array, groups: number): RowGroups {
  const from = new Int32Array(groups + 1);
  for (let i = 0; i < groupOf.length; i++) {
    const next = groupOf[i] + 1;
    if (next > 0) from[next]++;
  }
  for (let g = 0; g < groups; g++) from[g + 1] += from[g];
  const rows = new Int32Array(from[groups]);
  const at = from.slice();
  for (let i = 0; i < groupOf.length; i++) {
    const g = groupOf[i];
    if (g < 0) continue;
    rows[at[g]] = i;
    at[g]++;
  }
  return { from, rows };
}

export function groupRowsByKey({ key, keys }: HistoryColumns): RowGroups {
  return groupRows(key, keys.length);
}

/** Sorts and deduplicates rows, dropping negative sentinels. */
export function sortedUniqueRows(rows: Iterable<number>): number[] {
  return [...new Set(rows)].filter((row) => row >= 0).sort((a, b) => a - b);
}
