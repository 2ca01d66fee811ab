import { NEVER } from '../../../history/columns.ts';
import type { ObjectHistory } from '../object-history.ts';

/**
 * The calls and returns of operations not yet linearized, as a doubly linked list in rank order
 * with head 0 (Lowe 2017, section 4). Taking an operation unlinks its events, so the next
 * candidates are the calls before the first return. Operations must be restored in reverse order.
 */
export class PendingEventList {
  /** The successor of each entry, indexed by event rank. `end` follows the last entry. */
  readonly next: Int32Array;
  readonly end: number;
  private readonly prev: Int32Array;
  private readonly history: ObjectHistory;

  constructor(history: ObjectHistory, includes: (i: number) => boolean) {
    const { events } = history;
    this.history = history;
    this.end = events.length;
    this.next = new Int32Array(this.end + 1);
    this.prev = new Int32Array(this.end + 1);
    let before = 0;
    for (let rank = 1; rank <= this.end; rank++) {
      if (rank < this.end && !includes(Math.abs(events[rank]) - 1)) continue;
      this.next[before] = rank;
      this.prev[rank] = before;
      before = rank;
    }
  }

  get isEmpty(): boolean {
    return this.next[0] === this.end;
  }

  /** The first remaining return, or `end`. */
  firstReturn(): number {
    const { events } = this.history;
    let entry = this.next[0];
    while (entry < this.end && events[entry] > 0) entry = this.next[entry];
    return entry;
  }

  take(i: number): void {
    this.unlink(this.history.call[i]);
    const end = this.history.ret[i];
    if (end !== NEVER) this.unlink(end);
  }

  /**
   * Restores the last operation taken. Its unlinked entries still point to their old neighbours.
   */
  undo(i: number): void {
    const end = this.history.ret[i];
    if (end !== NEVER) this.relink(end);
    this.relink(this.history.call[i]);
  }

  private unlink(at: number): void {
    this.next[this.prev[at]] = this.next[at];
    this.prev[this.next[at]] = this.prev[at];
  }

  private relink(at: number): void {
    this.next[this.prev[at]] = at;
    this.prev[this.next[at]] = at;
  }
}

/**
 * Colours the interval graph, giving concurrent operations different slots while using as few as
 * possible.
 */
export function assignConcurrencySlots({ events, count, ret }: ObjectHistory): Int32Array {
  const slot = new Int32Array(count);
  const free: number[] = [];
  let used = 0;
  for (let rank = 1; rank < events.length; rank++) {
    const event = events[rank];
    if (event < 0) free.push(slot[-event - 1]);
    else if (ret[event - 1] !== NEVER) slot[event - 1] = free.pop() ?? used++;
  }
  return slot;
}
