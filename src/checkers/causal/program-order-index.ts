const NONE = -1;

/**
 * An index of operations by group (for example by key). Each group is split into runs: its
 * operations from one process's chain, in program order.
 */
export class ChainIndex {
  private readonly rows: Int32Array;
  /** Each group's first run, and each run's offset in `rows`. Both have a final sentinel entry. */
  private readonly runsFrom: Int32Array;
  private readonly rowsFrom: Int32Array;
  private readonly chains: Int32Array;

  /**
   * `groupOf` gives each operation's group, or -1 to omit it. `rowsByChain` lists all operations,
   * sorted by program-order chain.
   */
  constructor(groupOf: Int32Array, groups: number, rowsByChain: Int32Array, chain: Int32Array) {
    const from = new Int32Array(groups + 1);
    let total = 0;
    for (let i = 0; i < rowsByChain.length; i++) {
      const group = groupOf[rowsByChain[i]];
      if (group === NONE) continue;
      from[group + 1]++;
      total++;
    }
    for (let g = 0; g < groups; g++) from[g + 1] += from[g];
    this.rows = new Int32Array(total);
    const filled = from.slice();
    for (let i = 0; i < rowsByChain.length; i++) {
      const row = rowsByChain[i];
      const group = groupOf[row];
      if (group === NONE) continue;
      const index = filled[group];
      this.rows[index] = row;
      filled[group] = index + 1;
    }
    this.runsFrom = new Int32Array(groups + 1);
    this.rowsFrom = new Int32Array(total + 1);
    this.chains = new Int32Array(total);
    let runs = 0;
    for (let g = 0; g < groups; g++) {
      this.runsFrom[g] = runs;
      for (let index = from[g]; index < from[g + 1]; index++) {
        const rowChain = chain[this.rows[index]];
        if (index > from[g] && this.chains[runs - 1] === rowChain) continue;
        this.chains[runs] = rowChain;
        this.rowsFrom[runs++] = index;
      }
    }
    this.runsFrom[groups] = runs;
    this.rowsFrom[runs] = total;
  }

  begin(group: number): number {
    return this.runsFrom[group];
  }

  end(group: number): number {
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
