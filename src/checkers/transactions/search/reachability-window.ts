const WORD_BITS = 32;

/**
 * Tracks which nodes of a graph reach which, during a backward pass over a topological order. Nodes are identified by
 * their position in that order. To bound memory, only a window of positions is tracked, which slides with the pass.
 *
 * Each position in the window has a bitset of the positions that it reaches. The bitsets and their bits are indexed by
 * position modulo the window's size. In a window of 64, position 70 has bitset 6, and is bit 6 of every bitset. When
 * the pass enters position 31, the window moves from 32–95 to 0–63, and position 6 takes the place of 70.
 */
export class ReachabilityWindow {
  readonly wordsPerSet: number;
  /** A power of two. */
  private readonly size: number;
  /** All the bitsets, one after another. */
  private readonly sets: Int32Array;
  /** A further bitset, for positions that the caller has dealt with. It must be cleared after the window slides. */
  private readonly covered: Int32Array;
  /** The first position in the window, a multiple of `WORD_BITS`. */
  private start: number;

  /** `maxSize` is a power of two. The window starts beyond the last position. */
  constructor(positions: number, maxSize: number) {
    let size = WORD_BITS;
    while (size < maxSize && size < positions) size *= 2;
    this.size = size;
    this.wordsPerSet = size / WORD_BITS;
    this.sets = new Int32Array(size * this.wordsPerSet);
    this.covered = new Int32Array(this.wordsPerSet);
    this.start = Math.ceil(positions / WORD_BITS) * WORD_BITS;
  }

  /** Moves on to a position, which so far reaches only itself. Call it for each position, last to first. */
  enter(position: number): void {
    if (position < this.start) this.slide();
    const set = this.setOf(position);
    this.sets.fill(0, set, set + this.wordsPerSet);
    this.sets[set + this.wordOf(position)] = bitOf(position);
  }

  /** False if the position is beyond the end of the window. */
  contains(position: number): boolean {
    return position - this.start < this.size;
  }

  /** Records that `from` reaches all that `to` reaches. Both must be in the window. */
  link(from: number, to: number): void {
    const { sets, wordsPerSet } = this;
    const fromSet = this.setOf(from);
    const toSet = this.setOf(to);
    for (let i = 0; i < wordsPerSet; i++) sets[fromSet + i] = sets[fromSet + i] | sets[toSet + i];
  }

  /** True if `from` is known to reach `to`, and `to` is a later position. */
  reaches(from: number, to: number): boolean {
    if (to <= from || !this.contains(to)) return false;
    return (this.sets[this.setOf(from) + this.wordOf(to)] & bitOf(to)) !== 0;
  }

  clearCovered(): void {
    this.covered.fill(0);
  }

  isCovered(position: number): boolean {
    return (this.covered[this.wordOf(position)] & bitOf(position)) !== 0;
  }

  /** Marks all that a position reaches as covered, except for that position itself. */
  coverDescendants(position: number): void {
    const { covered, sets, wordsPerSet } = this;
    const wasCovered = this.isCovered(position);
    const set = this.setOf(position);
    for (let i = 0; i < wordsPerSet; i++) covered[i] = covered[i] | sets[set + i];
    if (!wasCovered) covered[this.wordOf(position)] &= ~bitOf(position);
  }

  /** Moves the window back by one word of positions, and clears the bits that they reuse in every bitset. */
  private slide(): void {
    const { sets, wordsPerSet } = this;
    this.start -= WORD_BITS;
    for (let i = this.wordOf(this.start); i < sets.length; i += wordsPerSet) sets[i] = 0;
  }

  /** The index in `sets` at which a position's bitset starts. */
  private setOf(position: number): number {
    return (position & (this.size - 1)) * this.wordsPerSet;
  }

  /** The word of a bitset that holds a position's bit. */
  private wordOf(position: number): number {
    return (position & (this.size - 1)) >> 5;
  }
}

/** The mask of a position's bit within its word. */
function bitOf(position: number): number {
  return 1 << (position & (WORD_BITS - 1));
}
