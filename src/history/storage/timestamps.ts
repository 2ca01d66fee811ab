import { copyInto } from '../../core/arrays.ts';
import { NEVER } from '../columns.ts';
import { type EventRanking, radixArgsort, rankBySorting, tryDenseRanking } from './rank-events-by-time.ts';

/**
 * The call and return timestamps supplied with each row. They are stored as 32-bit integers while
 * possible, which halves the memory and often lets them serve as ranks directly.
 */
export class OperationTimestamps {
  private call = new Int32Array(0);
  /** Each operation's return timestamp, or `NEVER` if it never returned. */
  private ret = new Int32Array(0);
  /**
   * Floating-point timestamp arrays, which replace the integer arrays once a timestamp does not fit
   * in 32 bits.
   */
  private calls: Float64Array<ArrayBufferLike> | undefined;
  private returns: Float64Array<ArrayBufferLike> = new Float64Array(0);
  /**
   * The precision lost by rounding each row's call and return timestamps to doubles, interleaved.
   * Empty if none was lost.
   */
  private remainders = new Float64Array(0);

  /**
   * Appends row `i`. `ret` is `Infinity` if it never returned, and `capacity` is the expected
   * number of rows.
   */
  put(i: number, call: number, ret: number, capacity: number): void {
    if (this.calls === undefined && call === (call | 0) && (ret === (ret | 0) ? ret < NEVER : ret === Number.POSITIVE_INFINITY)) {
      if (i >= this.call.length) {
        this.call = copyInto(this.call, new Int32Array(capacity));
        this.ret = copyInto(this.ret, new Int32Array(capacity));
      }
      this.call[i] = call;
      this.ret[i] = ret === Number.POSITIVE_INFINITY ? NEVER : ret;
      return;
    }
    if (this.calls === undefined || i >= this.calls.length) {
      const [calls, returns] = this.toArrays(i);
      this.calls = copyInto(calls, new Float64Array(capacity));
      this.returns = copyInto(returns, new Float64Array(capacity));
    }
    this.calls[i] = call;
    this.returns[i] = ret;
  }

  putRemainders(i: number, call: number, ret: number, capacity: number): void {
    if (call === 0 && ret === 0) return;
    if (2 * i >= this.remainders.length) this.remainders = copyInto(this.remainders, new Float64Array(2 * capacity));
    this.remainders[2 * i] = call;
    this.remainders[2 * i + 1] = ret;
  }

  copyRemainders(from: number, to: number, capacity: number): void {
    this.putRemainders(to, this.remainders[2 * from] ?? 0, this.remainders[2 * from + 1] ?? 0, capacity);
  }

  /**
   * Replaces the timestamps with small integers in the same order, using the stored rounding errors
   * to break ties between rounded values.
   */
  private exactNumbers(count: number): readonly [Float64Array, Float64Array] {
    const rounded = this.toArrays(count);
    const remainders = copyInto(this.remainders.subarray(0, 2 * count), new Float64Array(2 * count));
    const events = radixArgsort(remainders);
    const times = new Float64Array(events).map((event) => rounded[event & 1][event >> 1]);
    const exact = [new Float64Array(count), new Float64Array(count)] as const;
    let rank = 0;
    let previous = -1;
    for (const i of radixArgsort(times)) {
      const event = events[i];
      if (previous < 0 || times[i] !== times[previous] || remainders[event] !== remainders[events[previous]]) rank++;
      exact[event & 1][event >> 1] = Number.isFinite(times[i]) ? rank : times[i];
      previous = i;
    }
    return exact;
  }

  /** The call and return timestamps of the first `count` rows. */
  toArrays(count: number): readonly [Float64Array, Float64Array] {
    if (this.calls !== undefined) return [this.calls.subarray(0, count), this.returns.subarray(0, count)];
    const returns = Float64Array.from(this.ret.subarray(0, count), (ret) => (ret === NEVER ? Number.POSITIVE_INFINITY : ret));
    return [Float64Array.from(this.call.subarray(0, count)), returns];
  }

  /** The ranks of the first `count` rows. */
  toRanking(count: number): EventRanking {
    if (this.remainders.length > 0) return rankBySorting(...this.exactNumbers(count));
    const dense = this.calls === undefined ? tryDenseRanking(this.call.subarray(0, count), this.ret.subarray(0, count)) : undefined;
    return dense ?? rankBySorting(...this.toArrays(count));
  }
}
