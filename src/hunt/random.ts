import { randomStream, sampleStream, scaleToRange } from '../core/random.ts';

/** Separates the hunt's random stream from those of the simulator. */
const HUNT_STREAM = 71;

/** The random source of one run, determined solely by the hunt's seed and the run number. */
export class RunRandom {
  private readonly stream: number;
  private counter = 0;

  constructor(seed: number, run: number) {
    this.stream = randomStream(seed, HUNT_STREAM, run, 0);
  }

  uint32(): number {
    return sampleStream(this.stream, this.counter++);
  }

  /** A random integer from `lo` to `hi`, inclusive. */
  int(lo: number, hi: number): number {
    return scaleToRange(this.uint32(), lo, hi);
  }

  /** Returns true with the given probability. */
  chance(probability: number): boolean {
    return this.uint32() < probability * 4294967296;
  }

  /** Picks an element of a non-empty list. */
  pick<T>(list: readonly T[]): T {
    return list[this.int(0, list.length - 1)] as T;
  }

  /** Keeps each element with the given probability, preserving order. */
  subset<T>(list: readonly T[], probability: number): T[] {
    return list.filter(() => this.chance(probability));
  }

  /** Picks an index in proportion to its weight. At least one weight must be positive. */
  weightedIndex(weights: readonly number[]): number {
    let remaining = (this.uint32() / 4294967296) * weights.reduce((sum, weight) => sum + weight, 0);
    for (let i = 0; i < weights.length; i++) {
      remaining -= weights[i] as number;
      if (remaining < 0) return i;
    }
    return weights.length - 1;
  }

  /** A random integer in `[lo, hi]`, with every order of magnitude equally likely. */
  logUniform(lo: number, hi: number): number {
    let doublings = 0;
    for (let top = lo; top * 2 <= hi && doublings < 40; top *= 2) doublings++;
    let base = lo;
    for (let i = this.int(0, doublings); i > 0; i--) base *= 2;
    return Math.min(hi, this.int(base, 2 * base - 1));
  }
}
