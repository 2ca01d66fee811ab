import { NEVER, READ } from '../../../history/columns.ts';
import { type CounterAmounts, counterReadBounds } from '../data-types/counters.ts';
import type { ObjectHistory } from '../object-history.ts';

/**
 * Prunes the counter search by tracking how far each read's result is from its bounds. An update
 * that returned before a read began always precedes it. Taking an update earlier than real time
 * requires raises the read's lower bound (an increment) or lowers its upper bound (a decrement). If
 * a bound passes the result, no linearization can follow.
 *
 * For example, a read of 3 overlaps the increments 2, 2 and 1, so its bounds are 0 and 5. Taking one 2 before the read
 * raises the lower bound to 2. That leaves a slack of 1, which rules out the other 2.
 *
 * The search calls `onTake` for each operation that it linearizes, and `onUndo` in reverse order.
 */
export class CounterSlack {
  private readonly history: ObjectHistory;
  private readonly amount: Float64Array;
  /** The reads in call order, and the number called before each rank. */
  private readonly reads: Int32Array;
  private readonly readsBefore: Int32Array;
  /** For each read in call order, the distance from its result to its lower and upper bounds. */
  private readonly slackBelow: Float64Array;
  private readonly slackAbove: Float64Array;
  /** For each read in call order, 1 if it is linearized. */
  private readonly taken: Uint8Array;
  /** The index of the first read that is not yet linearized. */
  private oldest = 0;

  constructor(history: ObjectHistory, amounts: CounterAmounts) {
    const { count, effect, events } = history;
    const { amount } = amounts;
    const { min, max } = counterReadBounds(history, amounts);
    this.history = history;
    this.amount = amount;

    this.reads = Int32Array.from({ length: count }, (_, i) => i).filter((i) => effect[i] === READ);
    this.readsBefore = new Int32Array(events.length + 1);
    let reads = 0;
    for (let rank = 1; rank < events.length; rank++) {
      this.readsBefore[rank] = reads;
      const event = events[rank];
      if (event > 0 && effect[event - 1] === READ) reads++;
    }

    this.slackBelow = Float64Array.from(this.reads, (i) => amount[i] - min[i]);
    this.slackAbove = Float64Array.from(this.reads, (i) => max[i] - amount[i]);
    this.taken = new Uint8Array(reads);
  }

  /** True if linearizing update `i` next keeps the result of every remaining read reachable. */
  allows(i: number): boolean {
    const n = this.amount[i];
    const slack = n > 0 ? this.slackBelow : this.slackAbove;
    for (let at = this.oldest, end = this.readsBeforeReturn(i); at < end; at++) {
      if (this.taken[at] === 0 && slack[at] < Math.abs(n)) return false;
    }
    return true;
  }

  onTake(i: number): void {
    if (this.history.effect[i] !== READ) {
      this.adjustSlack(i, -1);
      return;
    }
    this.taken[this.readsBefore[this.history.call[i]]] = 1;
    while (this.taken[this.oldest] === 1) this.oldest++;
  }

  onUndo(i: number): void {
    if (this.history.effect[i] !== READ) {
      this.adjustSlack(i, 1);
      return;
    }
    const at = this.readsBefore[this.history.call[i]];
    this.taken[at] = 0;
    this.oldest = Math.min(this.oldest, at);
  }

  /** Uses up (-1) or gives back (1) the slack of the reads that update `i` need not precede. */
  private adjustSlack(i: number, sign: 1 | -1): void {
    const n = this.amount[i];
    const slack = n > 0 ? this.slackBelow : this.slackAbove;
    for (let at = this.oldest, end = this.readsBeforeReturn(i); at < end; at++) slack[at] += sign * Math.abs(n);
  }

  /** The number of reads called before update `i` returns. */
  private readsBeforeReturn(i: number): number {
    const ret = this.history.ret[i];
    return ret === NEVER ? this.reads.length : this.readsBefore[ret];
  }
}
