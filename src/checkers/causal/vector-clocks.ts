import { doubleCapacity } from '../../core/arrays.ts';
import { type EffectiveHistory, NONE } from './effective-operations.ts';
import { TopologicalSort } from './topological-sort.ts';
import { WriteOrderEdges } from './write-order-edges.ts';

/** Merging 16 clock entries costs about as much as one step of other work. */
const LOG2_ENTRIES_PER_STEP = 4;

/**
 * The causal past of every operation, as a vector clock with an entry per chain. An operation's
 * past always includes its own chain's prefix, whatever its clock says, so chains that no other
 * chain reads from need no entry. A new clock is stored only when a chain reads a write that is not
 * yet in its past, or when it branches off another.
 *
 * An entry is the position of the chain's last operation in that past. If chain q starts with a read of the third
 * operation of chain p, the read's clock has 3 in p's column. q's later operations share that clock until q learns of
 * another write.
 */
export class VectorClocks extends TopologicalSort {
  /** Budget steps spent on merging clocks. */
  steps = 0;
  /** For each row, the offset of its clock in `entries`. */
  readonly clockOffset: Int32Array;
  /** All clocks, one after another, each with `width` entries. The first `used` entries are taken. */
  entries: Int32Array;
  private used: number;
  private readonly width: number;
  private readonly column: Int32Array;
  private readonly position: Int32Array;
  /** For each chain, the offset of its current clock and the position of its last placed row. */
  private readonly currentClock: Int32Array;
  private readonly lastPosition: Int32Array;

  constructor(history: EffectiveHistory) {
    super(history, new WriteOrderEdges());
    this.width = history.width;
    this.column = history.column;
    this.position = history.position;
    this.clockOffset = new Int32Array(history.columns.count);
    // Every chain starts with the zero clock at offset 0.
    this.currentClock = new Int32Array(history.first.length);
    this.lastPosition = new Int32Array(history.first.length);
    this.entries = new Int32Array(Math.max(1024, this.width * 64));
    this.used = this.width;
  }

  /** True if `write` is in the causal past of `row`. Both must already be placed, `write` first. */
  hasInPast(row: number, write: number): boolean {
    const chain = this.chain[write];
    if (chain === this.chain[row]) return true;
    const column = this.column[chain];
    return column !== NONE && this.entries[this.clockOffset[row] + column] >= this.position[write];
  }

  protected override followsSource(): boolean {
    return true;
  }

  protected override onPlaced(row: number, chain: number): void {
    const source = this.source[row];
    if (source >= 0 && this.chain[source] !== chain) this.mergeClock(chain, source);
    this.clockOffset[row] = this.currentClock[chain];
    this.lastPosition[chain] = this.position[row];
  }

  protected override onBranch(chain: number, parentChain: number): void {
    const parentColumn = this.column[parentChain];
    const inherited = this.copyClock(this.currentClock[parentChain]);
    if (parentColumn !== NONE) this.entries[inherited + parentColumn] = this.lastPosition[parentChain];
    this.currentClock[chain] = inherited;
  }

  /** Adds `source` and its past to the chain's clock. Earlier rows share that clock, so this changes a copy. */
  private mergeClock(chain: number, source: number): void {
    const { position } = this;
    const column = this.column[this.chain[source]];
    const current = this.currentClock[chain];
    const isInPast = this.entries[current + column] >= position[source];
    if (isInPast) return;

    const merged = this.copyClock(current);
    const { entries, width } = this;
    const sourceClock = this.clockOffset[source];
    for (let j = 0; j < width; j++) {
      const other = entries[sourceClock + j];
      if (other > entries[merged + j]) entries[merged + j] = other;
    }
    entries[merged + column] = position[source];
    this.currentClock[chain] = merged;
  }

  /** Returns the offset of the copy. May replace `entries`. */
  private copyClock(from: number): number {
    const at = this.used;
    this.used += this.width;
    if (this.used > this.entries.length) this.entries = doubleCapacity(this.entries);
    this.entries.copyWithin(at, from, from + this.width);
    this.steps += 1 + (this.width >> LOG2_ENTRIES_PER_STEP);
    return at;
  }
}
