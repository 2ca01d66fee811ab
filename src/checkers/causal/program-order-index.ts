import type { RowGroups } from '../shared/rows.ts';
import { NONE } from './effective-operations.ts';

/**
 * An index of operations by group (for example by key). Each group is split into runs: its
 * operations from one process's chain, in program order.
 *
 * For example, if group 0 has the rows 1 and 4 of chain 0 and row 2 of chain 1, and group 1 has row 3 of chain 0, then
 * `rows` is [1, 4, 2, 3], `runsFrom` is [0, 2, 3], `rowsFrom` starts with [0, 2, 3, 4], and `chains` with [0, 1, 0].
 */
export class ChainIndex {
  /** The rows, sorted by group, then by chain, then in program order. */
  private readonly rows: Int32Array;
  /** Each group's first run, and each run's offset in `rows`. Both have a final sentinel entry. */
  private readonly runsFrom: Int32Array;
  private readonly rowsFrom: Int32Array;
  /** Each run's chain. */
  private readonly chains: Int32Array;

  /**
   * `groupOf` gives each operation's group, or `NONE` to omit it. `rowsByChain` lists all operations,
   * sorted by program-order chain.
   */
  constructor(groupOf: Int32Array, groups: number, rowsByChain: Int32Array, chain: Int32Array) {
    const { rows, from } = sortByGroup(rowsByChain, groupOf, groups);
    this.rows = rows;
    this.runsFrom = new Int32Array(groups + 1);
    this.rowsFrom = new Int32Array(rows.length + 1);
    this.chains = new Int32Array(rows.length);

    let runs = 0;
    for (let g = 0; g < groups; g++) {
      this.runsFrom[g] = runs;
      for (let index = from[g]; index < from[g + 1]; index++) {
        const rowChain = chain[rows[index]];
        const continuesRun = index > from[g] && this.chains[runs - 1] === rowChain;
        if (continuesRun) continue;
        this.chains[runs] = rowChain;
        this.rowsFrom[runs++] = index;
      }
    }
    this.runsFrom[groups] = runs;
    this.rowsFrom[runs] = rows.length;
  }

  firstRun(group: number): number {
    return this.runsFrom[group];
  }

  /** One more than the group's last run. */
  endOfRuns(group: number): number {
    return this.runsFrom[group + 1];
  }

  chainOf(run: number): number {
    return this.chains[run];
  }

  /**
   * The last row of a run whose position is at most `limit`, or NONE. Without `positions`, row
   * numbers are compared.
   */
  lastAtMost(run: number, positions: Int32Array | undefined, limit: number): number {
    const index = this.upperBound(run, positions, limit);
    return index === this.rowsFrom[run] ? NONE : this.rows[index - 1];
  }

  private upperBound(run: number, positions: Int32Array | undefined, limit: number): number {
    let low = this.rowsFrom[run];
    let high = this.rowsFrom[run + 1];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const row = this.rows[middle];
      if ((positions === undefined ? row : positions[row]) <= limit) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** A stable counting sort, which omits the rows in group `NONE`. */
function sortByGroup(unsorted: Int32Array, groupOf: Int32Array, groups: number): RowGroups {
  const from = new Int32Array(groups + 1);
  for (let i = 0; i < unsorted.length; i++) {
    const group = groupOf[unsorted[i]];
    if (group !== NONE) from[group + 1]++;
  }
  for (let g = 0; g < groups; g++) from[g + 1] += from[g];

  const rows = new Int32Array(from[groups]);
  const nextIndex = from.slice();
  for (let i = 0; i < unsorted.length; i++) {
    const group = groupOf[unsorted[i]];
    if (group !== NONE) rows[nextIndex[group]++] = unsorted[i];
  }
  return { rows, from };
}
