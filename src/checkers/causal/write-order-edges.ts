import { doubleCapacity } from '../../core/arrays.ts';
import { NONE } from './effective-operations.ts';

/**
 * An append-only list of orderings between writes: `from` must precede `to`, or the read `by` would
 * have returned another value.
 */
export class WriteOrderEdges {
  from = new Int32Array(64);
  to = new Int32Array(64);
  by = new Int32Array(64);
  count = 0;

  add(from: number, to: number, by: number): void {
    if (this.count === this.from.length) {
      this.from = doubleCapacity(this.from);
      this.to = doubleCapacity(this.to);
      this.by = doubleCapacity(this.by);
    }
    this.from[this.count] = from;
    this.to[this.count] = to;
    this.by[this.count] = by;
    this.count++;
  }

  /**
   * Groups edges by source or target (`ends`) into linked lists: each row's newest edge, and each
   * edge's next older one. Pass `newest` to reuse an array.
   */
  adjacencyLists(
    rows: number,
    ends: Int32Array,
    newest: Int32Array = new Int32Array(rows),
  ): { readonly newest: Int32Array; readonly older: Int32Array } {
    newest.fill(NONE);
    const older = new Int32Array(this.count);
    for (let e = 0; e < this.count; e++) {
      const row = ends[e];
      older[e] = newest[row];
      newest[row] = e;
    }
    return { newest, older };
  }
}
