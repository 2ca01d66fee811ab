import type { Copyable } from '../core/copy.ts';
import { lowerBound } from '../core/order.ts';

const BUCKET_GROWTH = 1.2;
const MINUTE_US = 60_000_000;

/** The upper bound of each bucket, from 1 µs to over a minute. They grow by about 20%, and by at least 1 µs. */
const BOUNDS: readonly number[] = createBounds();

function createBounds(): number[] {
  let bound = 1;
  const bounds = [bound];
  while (bound < MINUTE_US) {
    bound = Math.max(bound + 1, Math.round(bound * BUCKET_GROWTH));
    bounds.push(bound);
  }
  return bounds;
}

/**
 * Estimates latency percentiles in microseconds, from which Cassandra decides when to retry a read speculatively. Old
 * samples decay: each `read` halves the counts, rounding down, so a bucket with 5 samples keeps 2.
 */
export class LatencyHistogram implements Copyable {
  /** The number of samples in each bucket, and their sum. The last bucket also takes anything slower. */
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

  /** The latency at `quantile` (0 to 1), or undefined without samples. Also decays the samples. */
  read(quantile: number): number | undefined {
    if (this.total === 0) return undefined;
    const latencyUs = this.boundAt(quantile);
    this.decay();
    return latencyUs;
  }

  /** The upper bound of the bucket that contains the quantile, or 0 for the quantile 0. */
  private boundAt(quantile: number): number {
    const wanted = this.total * quantile;
    let seen = 0;
    let bound = 0;
    for (let i = 0; i < BOUNDS.length && seen < wanted; i++) {
      bound = BOUNDS[i] as number;
      seen += this.counts[i] as number;
    }
    return bound;
  }

  private decay(): void {
    this.total = 0;
    for (let i = 0; i < BOUNDS.length; i++) {
      const halved = (this.counts[i] as number) >> 1;
      this.counts[i] = halved;
      this.total += halved;
    }
  }

  copy(): this {
    return new LatencyHistogram(this.counts.slice(), this.total) as this;
  }
}
