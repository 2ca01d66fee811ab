/** If the table would take more work than this, pruning is disabled. */
const MAX_TABLE_CELLS = 1 << 20;

/**
 * The subset sums of every suffix of a list of increments. For each sum, stores the last position
 * whose suffix can produce it. This is the subset-sum table (Bellman 1957) filled from the end, in
 * O(list length × range of sums).
 *
 * For the list [2, 3], the sum 0 needs only the empty suffix at position 2, the sum 3 needs the suffix at 1, and the
 * sums 2 and 5 need the suffix at 0. `has` answers for the list of the latest `build`.
 */
export class SuffixSubsetSums {
  private readonly amount: Float64Array;
  /** Each operation's position in the list. */
  private readonly position: Int32Array;
  /**
   * For each sum (offset by `min`), 1 + the start of the last suffix that can produce it, or 0 if
   * none can.
   */
  private suffixStart = new Int32Array(1024);
  private min = 0;
  private max = 0;
  /** False if the table was too large to build, so that no sum can be ruled out. */
  private hasTable = false;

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
    const isTooLarge = width * updates.length > MAX_TABLE_CELLS;
    this.hasTable = !isTooLarge;
    if (isTooLarge) return 0;
    this.min = min;
    this.max = max;

    if (this.suffixStart.length < width) this.suffixStart = new Int32Array(width * 2);
    this.suffixStart.fill(0, 0, width);
    // The empty suffix produces the sum 0.
    this.suffixStart[-min] = updates.length + 1;
    for (let at = updates.length - 1; at >= 0; at--) {
      this.position[updates[at]] = at;
      this.addIncrement(this.amount[updates[at]], at, width);
    }
    return width * updates.length;
  }

  /** Marks the sums that the increment at position `at` makes reachable. */
  private addIncrement(n: number, at: number, width: number): void {
    if (n === 0) return;
    const { suffixStart } = this;
    // Iterate in the direction that uses this increment at most once per sum.
    const step = n > 0 ? -1 : 1;
    const firstCell = n > 0 ? width - 1 : 0;
    for (let cell = firstCell; cell - n >= 0 && cell - n < width; cell += step) {
      if (suffixStart[cell] === 0 && suffixStart[cell - n] > 0) suffixStart[cell] = at + 1;
    }
  }

  /** True if a subset of the increments after operation `i` may add up to `sum`. */
  has(sum: number, i: number): boolean {
    if (!this.hasTable) return true;
    return sum >= this.min && sum <= this.max && this.suffixStart[sum - this.min] > this.position[i] + 1;
  }
}
