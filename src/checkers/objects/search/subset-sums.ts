/** If the table would take more work than this, pruning is disabled. */
const MAX_TABLE_CELLS = 1 << 20;

/**
 * The subset sums of every suffix of a list of increments. For each sum, stores the last position
 * whose suffix can produce it. This is the subset-sum table (Bellman 1957) filled from the end, in
 * O(list length × range of sums).
 */
export class SuffixSubsetSums {
  private readonly amount: Float64Array;
  /** Each operation's position in the list. */
  private readonly position: Int32Array;
  /**
   * For each sum (offset by `min`), 1 + the start of the last suffix that can produce it, or 0 if
   * none can.
   */
  private from = new Int32Array(1024);
  private min = 0;
  private max = -1;

  constructor(amount: Float64Array) {
    this.amount = amount;
    this.position = new Int32Array(amount.length);
  }

  /**
   * Builds the table for reaching `target` with a subset of `updates`. Returns the number of cells
   * visited.
   */
  build(updates: readonly number[], target: number): number {
    let [min, max] = [0, 0];
    for (const i of updates) {
      const n = this.amount[i];
      if (n < 0) min += n;
      else max += n;
    }
    // If all amounts have the same sign, sums beyond the target are irrelevant.
    if (min === 0) max = Math.max(0, Math.min(max, target));
    if (max === 0) min = Math.min(0, Math.max(min, target));

    const width = max - min + 1;
    this.min = min;
    if (width * updates.length > MAX_TABLE_CELLS) {
      // An empty range turns pruning off.
      this.max = min - 1;
      return 0;
    }
    this.max = max;

    if (this.from.length < width) this.from = new Int32Array(width * 2);
    this.from.fill(0, 0, width);
    this.from[-min] = updates.length + 1;
    for (let at = updates.length - 1; at >= 0; at--) {
      this.position[updates[at]] = at;
      this.addIncrement(this.amount[updates[at]], at, width);
    }
    return width * updates.length;
  }

  /** Marks the sums that the increment at position `at` makes reachable. */
  private addIncrement(n: number, at: number, width: number): void {
    if (n === 0) return;
    const { from } = this;
    // Iterate in the direction that uses this increment at most once per sum.
    const step = n > 0 ? -1 : 1;
    const firstSum = n > 0 ? width - 1 : 0;
    for (let sum = firstSum; sum - n >= 0 && sum - n < width; sum += step) {
      if (from[sum] === 0 && from[sum - n] > 0) from[sum] = at + 1;
    }
  }

  /** True if a subset of the increments after operation `i` may add up to `sum`. */
  has(sum: number, i: number): boolean {
    if (this.max < this.min) return true;
    return sum >= this.min && sum <= this.max && this.from[sum - this.min] > this.position[i] + 1;
  }
}
