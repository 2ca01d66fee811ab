/**
 * A counter-based random number generator. Each sample is a hash of (seed, purpose, a, b, counter),
 * so an extra sample in one stream affects no other, and the counters are the generator's entire
 * state. The mixer is the MurmurHash3 finalizer (fmix32), applied once per word.
 */
export function hash32(seed: number, purpose: number, a: number, b: number, counter: number): number {
  return sampleStream(randomStream(seed, purpose, a, b), counter);
}

/** The partial hash shared by all samples of one stream. Hot paths cache it. */
export function randomStream(seed: number, purpose: number, a: number, b: number): number {
  let h = (seed | 0) ^ 0x9e3779b9;
  h = mix(h ^ Math.imul(purpose + 1, 0x85ebca6b));
  h = mix(h ^ Math.imul(a + 1, 0xc2b2ae35));
  return mix(h ^ Math.imul(b + 1, 0x27d4eb2f));
}

/** Returns the stream's 32-bit sample at position `counter`. */
export function sampleStream(streamHash: number, counter: number): number {
  return mix(streamHash ^ Math.imul(counter + 1, 0x165667b1)) >>> 0;
}

/** The number of different samples, 2^32. */
export const SAMPLE_RANGE = 4294967296;

function mix(h: number): number {
  h ^= h >>> 16;
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/**
 * Maps a 32-bit sample to an integer in `[lo, hi]`, inclusive. The result is the same on every
 * JavaScript engine.
 */
export function scaleToRange(sample: number, lo: number, hi: number): number {
  return lo + Math.floor((sample / SAMPLE_RANGE) * (hi - lo + 1));
}

/** Keeps each purpose's random stream apart from the others and from those of the simulator. */
const STREAMS = { hunt: 71, question: 72, round: 73, review: 74, lab: 75 } as const;

/** A sequence of random choices, determined solely by a seed, a purpose and an index. */
export class SeededRandom {
  private readonly stream: number;
  private counter = 0;

  constructor(seed: number, purpose: keyof typeof STREAMS, index: number = 0) {
    this.stream = randomStream(seed, STREAMS[purpose], index, 0);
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
    return this.uint32() < probability * SAMPLE_RANGE;
  }

  /** Picks an element of a non-empty list. */
  pick<T>(list: readonly T[]): T {
    return list[this.int(0, list.length - 1)] as T;
  }

  /** Returns the elements in a random order. */
  shuffle<T>(list: readonly T[]): T[] {
    const shuffled = [...list];
    for (let i = shuffled.length - 1; i > 0; i--) {
      const k = this.int(0, i);
      [shuffled[i], shuffled[k]] = [shuffled[k] as T, shuffled[i] as T];
    }
    return shuffled;
  }

  /** Keeps each element with the given probability, preserving order. */
  subset<T>(list: readonly T[], probability: number): T[] {
    return list.filter(() => this.chance(probability));
  }

  /** Picks an index in proportion to its weight. At least one weight must be positive. */
  weightedIndex(weights: readonly number[]): number {
    let remaining = (this.uint32() / SAMPLE_RANGE) * weights.reduce((sum, weight) => sum + weight, 0);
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

/** A seed that depends only on the text, such as an exercise's slug. */
export const seedOf = (text: string): number =>
  [...text].reduce((sum, character, i) => hash32(sum, 0, character.codePointAt(0) ?? 0, 0, i), 0);
