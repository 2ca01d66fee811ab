import type { Copyable } from '../core/copy.ts';
import { lowerBound } from '../core/order.ts';

/** Upper bounds of the histogram buckets, growing by 20% from 1 µs to over a minute. */
const BOUNDS: readonly number[] = (() => {
  const out = [1];
  for (let last = 1; last < 60_000_000; ) {
    last = Math.max(last + 1, Math.round(last * 1.2));
    out.push(last);
  }
  return out;
})();

/**
 * Estimates latency percentiles in microseconds. Old samples decay: each `read` halves their
 * weight.
 */
export class LatencyHistogram implements Copyable {
  readonly counts: Uint32Array;
  total: number;

  constructor(counts = new Uint32Array(BOUNDS.length), total = 0) {
    this.counts = counts;
    this.total = total;
  }

  add(latencyUs: number): void {
    const bucket = Math.min(lowerBound(BOUNDS, latencyUs), BOUNDS.length - 1);
    this.counts[bucket] = (this.counts[bucket] as number) + 1;
    this.total++;
  }

  /**
   * The upper bound of the bucket that contains `quantile` (0 to 1), or undefined without samples.
   */
  read(quantile: number): number | undefined {
    if (this.total === 0) return undefined;
    const wanted = this.total * quantile;
    let seen = 0;
    let bound = 0;
    let left = 0;
    for (let i = 0; i < BOUNDS.length; i++) {
      const count = this.counts[i] as number;
      if (seen < wanted) bound = BOUNDS[i] as number;
      seen += count;
      this.counts[i] = count >> 1;
      left += count >> 1;
    }
    this.total = left;
    return bound;
  }

  copy(): this {
    return new LatencyHistogram(this.counts.slice(), this.total) as this;
  }
}
