import { copyInto } from '../../core/arrays.ts';
import { NEVER } from '../columns.ts';
import { type EventRanking, radixArgsort, rankBySorting, tryDenseRanking } from './rank-events-by-time.ts';

/**
 * The call and return timestamps supplied with each row. They are stored as 32-bit integers while
 * possible, which halves the memory and often lets them serve as ranks directly.
 */
export class OperationTimestamps {
  private integerCalls = new Int32Array(0);
  /** Each operation's return timestamp, or `NEVER` if it never returned. */
  private integerReturns = new Int32Array(0);
  /**
   * Floating-point timestamp arrays, which replace the integer arrays once a timestamp does not fit
   * in 32 bits.
   */
  private floatCalls: Float64Array<ArrayBufferLike> | undefined;
  private floatReturns: Float64Array<ArrayBufferLike> = new Float64Array(0);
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
    const callFits = call === (call | 0);
    const returnFits = ret === Number.POSITIVE_INFINITY || (ret === (ret | 0) && ret < NEVER);
    if (this.floatCalls === undefined && callFits && returnFits) {
      if (i >= this.integerCalls.length) {
        this.integerCalls = copyInto(this.integerCalls, new Int32Array(capacity));
        this.integerReturns = copyInto(this.integerReturns, new Int32Array(capacity));
      }
      this.integerCalls[i] = call;
      this.integerReturns[i] = ret === Number.POSITIVE_INFINITY ? NEVER : ret;
      return;
    }
    if (this.floatCalls === undefined || i >= this.floatCalls.length) {
      const [calls, returns] = this.toArrays(i);
      this.floatCalls = copyInto(calls, new Float64Array(capacity));
      this.floatReturns = copyInto(returns, new Float64Array(capacity));
    }
    this.floatCalls[i] = call;
    this.floatReturns[i] = ret;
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
    const [roundedCalls, roundedReturns] = this.toArrays(count);
    // Event 2i is the call of row i, and event 2i + 1 its return.
    const timeOf = (event: number): number => (event % 2 === 0 ? roundedCalls : roundedReturns)[event >> 1];
    const remainders = copyInto(this.remainders.subarray(0, 2 * count), new Float64Array(2 * count));
    // The sort is stable, so sorting by remainder and then by time breaks ties by remainder.
    const byRemainder = radixArgsort(remainders);
    const byTime = radixArgsort(Float64Array.from(byRemainder, timeOf)).map((position) => byRemainder[position]);
    const [calls, returns] = [new Float64Array(count), new Float64Array(count)];
    let rank = 0;
    let previous = -1;
    for (const event of byTime) {
      const time = timeOf(event);
      const isTie = previous >= 0 && time === timeOf(previous) && remainders[event] === remainders[previous];
      if (!isTie) rank++;
      (event % 2 === 0 ? calls : returns)[event >> 1] = Number.isFinite(time) ? rank : time;
      previous = event;
    }
    return [calls, returns];
  }

  /** The call and return timestamps of the first `count` rows. */
  toArrays(count: number): readonly [Float64Array, Float64Array] {
    if (this.floatCalls !== undefined)
      return [this.floatCalls.subarray(0, count), this.floatReturns.subarray(0, count)];
    const returns = Float64Array.from(this.integerReturns.subarray(0, count), (ret) =>
      ret === NEVER ? Number.POSITIVE_INFINITY : ret,
    );
    return [Float64Array.from(this.integerCalls.subarray(0, count)), returns];
  }

  /** The ranks of the first `count` rows. */
  toRanking(count: number): EventRanking {
    if (this.remainders.length > 0) return rankBySorting(...this.exactNumbers(count));
    const dense =
      this.floatCalls === undefined
        ? tryDenseRanking(this.integerCalls.subarray(0, count), this.integerReturns.subarray(0, count))
        : undefined;
    return dense ?? rankBySorting(...this.toArrays(count));
  }
}
