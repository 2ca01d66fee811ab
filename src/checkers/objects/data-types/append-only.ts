import { NEVER } from '../../../history/columns.ts';
import { type LinearizabilityResult, type ObjectHistory, operationOfEvent } from '../object-history.ts';

/** The `length` of an append. */
export const APPEND_LENGTH = -1;
/**
 * The `length` of an operation that neither appends nor reads, and so fits anywhere in the order.
 */
export const NO_OP_LENGTH = -2;

/**
 * The operations of an append-only object, encoded as appends of symbols and reads of prefixes. Symbols number the
 * distinct values from 0. For `append a`, `append b` and `read [b]`, `length` is [-1, -1, 1], `symbol` starts with
 * [0, 1], and `sequence` is [1].
 */
export interface AppendOnlyHistory {
  /** For each operation: the length that a read returned, `APPEND_LENGTH` or `NO_OP_LENGTH`. */
  readonly length: Int32Array;
  /** For each append, the symbol that it appends. */
  readonly symbol: Int32Array;
  /** The symbols of the longest read, in order. */
  readonly sequence: Int32Array;
  readonly symbolCount: number;
}

/**
 * Checks linearizability of an append-only object whose longest read fixes the order of symbols: a
 * list, or a counter with equal increments.
 *
 * Sweeps the events in order and linearizes each append as late as possible, which is safe because
 * an append stays available until a return or a read forces it. If several appends could supply the
 * next symbol, it takes the first to return; any order that uses another can swap the two. The
 * result is exact even with repeated symbols, in O(events × concurrent appends of one symbol).
 */
export function checkAppendOnly(
  history: ObjectHistory,
  appends: AppendOnlyHistory,
  wantOrder: boolean,
): LinearizabilityResult {
  return new AppendOnlyChecker(history, appends).check(wantOrder);
}

class AppendOnlyChecker {
  private readonly history: ObjectHistory;
  private readonly appends: AppendOnlyHistory;
  private readonly order: number[] = [];
  private readonly placed: Uint8Array;
  // The operations that have been called but not linearized are kept in linked lists. The next three
  // arrays hold the heads of the lists. A head or link is an operation + 1, or 0 at the end.
  /** For each symbol, its appends that will return. */
  private readonly openAppends: Int32Array;
  /** For each symbol, its appends with unknown outcome. */
  private readonly unknownAppends: Int32Array;
  /** For each length, the reads that wait for the object to reach it. */
  private readonly waitingReads: Int32Array;
  /** For each operation, the next one in its list. */
  private readonly link: Int32Array;
  /**
   * Each symbol's next position in the sequence, and for each position the next one with the same
   * symbol. Positions count from 1, and 0 means none.
   */
  private readonly nextPosition: Int32Array;
  private readonly nextOccurrence: Int32Array;
  /**
   * The number of symbols linearized, or the sequence length + 1 once an unobserved append has
   * followed them.
   */
  private size = 0;

  constructor(history: ObjectHistory, appends: AppendOnlyHistory) {
    const { sequence, symbolCount } = appends;
    this.history = history;
    this.appends = appends;
    this.placed = new Uint8Array(history.count);
    this.openAppends = new Int32Array(symbolCount);
    this.unknownAppends = new Int32Array(symbolCount);
    this.waitingReads = new Int32Array(sequence.length + 1);
    this.link = new Int32Array(history.count);
    this.nextPosition = new Int32Array(symbolCount);
    this.nextOccurrence = new Int32Array(sequence.length + 1);
    for (let at = sequence.length; at > 0; at--) {
      const symbol = sequence[at - 1];
      this.nextOccurrence[at] = this.nextPosition[symbol];
      this.nextPosition[symbol] = at;
    }
  }

  check(wantOrder: boolean): LinearizabilityResult {
    const { events } = this.history;
    for (let rank = 1; rank < events.length; rank++) {
      const event = events[rank];
      const i = operationOfEvent(event);
      if (event > 0) this.onCall(i);
      else if (this.placed[i] === 0 && !this.onReturn(i)) return { valid: false };
    }
    return wantOrder ? { valid: true, order: this.order } : { valid: true };
  }

  private onCall(i: number): void {
    const length = this.appends.length[i];
    if (length === this.size || length === NO_OP_LENGTH) this.linearize(i);
    else if (length >= 0) this.push(this.waitingReads, length, i);
    else if (this.history.ret[i] === NEVER) this.push(this.unknownAppends, this.appends.symbol[i], i);
    else this.push(this.openAppends, this.appends.symbol[i], i);
  }

  /** Linearizes an operation that is returning. False if that is impossible. */
  private onReturn(i: number): boolean {
    const length = this.appends.length[i];
    const { sequence } = this.appends;
    // A waiting read can no longer succeed once the object has grown past its length.
    if (length >= 0) return length > this.size && this.growTo(length);

    // No pending append of this symbol returns earlier, so this one supplies its next occurrence.
    const position = this.nextPosition[this.appends.symbol[i]];
    if (position > 0) return this.growTo(position);

    // No read observed this append, so it follows the whole sequence.
    if (this.size < sequence.length && !this.growTo(sequence.length)) return false;
    this.size = sequence.length + 1;
    this.linearize(i);
    return true;
  }

  /**
   * Linearizes appends until the object has length `to`. False if a needed append has not been
   * called.
   */
  private growTo(to: number): boolean {
    const { sequence } = this.appends;
    while (this.size < to) {
      const symbol = sequence[this.size];
      const i = this.takeFirstToReturn(symbol);
      if (i < 0) return false;
      this.nextPosition[symbol] = this.nextOccurrence[++this.size];
      this.linearize(i);
      for (let read = this.waitingReads[this.size] - 1; read >= 0; read = this.link[read] - 1) this.linearize(read);
    }
    return true;
  }

  /**
   * Takes the pending append of `symbol` that returns first, or -1. Appends with unknown outcome
   * come last because they have no deadline.
   */
  private takeFirstToReturn(symbol: number): number {
    const { ret } = this.history;
    let best = this.openAppends[symbol] - 1;
    if (best < 0) {
      const i = this.unknownAppends[symbol] - 1;
      if (i >= 0) this.unknownAppends[symbol] = this.link[i];
      return i;
    }
    for (let i = this.link[best] - 1; i >= 0; i = this.link[i] - 1) {
      if (ret[i] < ret[best]) best = i;
    }
    this.unlinkOpenAppend(symbol, best);
    return best;
  }

  private unlinkOpenAppend(symbol: number, removed: number): void {
    let i = this.openAppends[symbol] - 1;
    if (i === removed) {
      this.openAppends[symbol] = this.link[removed];
      return;
    }
    while (this.link[i] !== removed + 1) i = this.link[i] - 1;
    this.link[i] = this.link[removed];
  }

  private push(heads: Int32Array, at: number, i: number): void {
    this.link[i] = heads[at];
    heads[at] = i + 1;
  }

  private linearize(i: number): void {
    this.placed[i] = 1;
    this.order.push(i);
  }
}
