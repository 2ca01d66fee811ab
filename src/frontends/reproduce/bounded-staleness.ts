import {
  type Experiment,
  type ExperimentCase,
  quantile,
  quasiRandom,
  sampleExponential,
  samplePareto,
} from './experiment.ts';

/**
 * Bailis and others, "Probabilistically Bounded Staleness for Practical Partial Quorums" (VLDB
 * 2012), table 4. Each write request, acknowledgement, read request and response for each of three
 * replicas has an independent latency, sampled from distributions measured at LinkedIn and Yammer.
 * A read is fresh if any of the first R replicas to respond had received the write.
 */
const REPLICAS = 3;
const TRIALS = 300_000;

/** Maps a uniform number between 0 and 1 to a latency in milliseconds. */
type LatencyDistribution = (u: number) => number;

/**
 * A mixture of a Pareto distribution, with weight `paretoWeight`, and an exponential distribution.
 */
const paretoExponentialMixture =
  (paretoWeight: number, scale: number, shape: number, rate: number): LatencyDistribution =>
  (u) =>
    u < paretoWeight
      ? samplePareto(u / paretoWeight, scale, shape)
      : sampleExponential((u - paretoWeight) / (1 - paretoWeight), 1 / rate);

interface Deployment {
  readonly name: string;
  /** The latency of write requests; `other` applies to all other messages. */
  readonly write: LatencyDistribution;
  readonly other: LatencyDistribution;
  /** The extra one-way delay to the two remote replicas. */
  readonly wanDelayMs: number;
}

const ssd = paretoExponentialMixture(0.9122, 0.235, 10, 1.66);
const disk = paretoExponentialMixture(0.38, 1.05, 1.51, 0.183);
const DEPLOYMENTS = {
  ssd: { name: 'LinkedIn, SSDs', write: ssd, other: ssd, wanDelayMs: 0 },
  disk: { name: 'LinkedIn, disks', write: disk, other: ssd, wanDelayMs: 0 },
  // The paper prints 3.35 for the shape of the write distribution, but its authors' code uses 3.5,
  // which reproduces table 4.
  yammer: {
    name: 'Yammer',
    write: paretoExponentialMixture(0.939, 3, 3.5, 0.0028),
    other: paretoExponentialMixture(0.982, 1.5, 3.8, 0.0217),
    wanDelayMs: 0,
  },
  wan: { name: 'three cities', write: disk, other: ssd, wanDelayMs: 75 },
} satisfies Readonly<Record<string, Deployment>>;

/**
 * R, W, the 99.9th percentile of read latency, of write latency and of the time until reads are
 * fresh, and the percentage of reads that are fresh immediately.
 */
type PublishedRow = readonly [r: number, w: number, read: number, write: number, fresh: number, atOnce?: number];

const PUBLISHED_RESULTS: readonly (readonly [Deployment, readonly PublishedRow[]])[] = [
  [
    DEPLOYMENTS.ssd,
    [
      [1, 1, 0.66, 0.66, 1.85, 97.4],
      [1, 2, 0.66, 1.63, 1.79],
      [2, 1, 1.63, 0.65, 0],
      [2, 2, 1.62, 1.64, 0],
      [3, 1, 4.14, 0.65, 0],
      [1, 3, 0.65, 4.09, 0],
    ],
  ],
  [
    DEPLOYMENTS.disk,
    [
      [1, 1, 0.66, 10.99, 45.5, 43.9],
      [1, 2, 0.65, 20.97, 43.3],
      [2, 1, 1.63, 10.9, 13.6],
      [2, 2, 1.64, 20.96, 0],
      [3, 1, 4.12, 10.89, 0],
      [1, 3, 0.65, 112.65, 0],
    ],
  ],
  [
    DEPLOYMENTS.yammer,
    [
      [1, 1, 5.58, 10.83, 1364, 89.3],
      [1, 2, 5.61, 427, 1352],
      [2, 1, 32.6, 10.73, 202],
      [3, 1, 219.3, 10.79, 0],
      [1, 3, 5.63, 1871, 0],
    ],
  ],
  [
    DEPLOYMENTS.wan,
    [
      [1, 1, 3.4, 55.1, 113, 33],
      [1, 2, 3.4, 167.6, 0],
      [2, 1, 151.3, 56.4, 30.2],
      [3, 1, 153.9, 55.2, 0],
    ],
  ],
];

interface LatencySamples {
  /** `read[i]` and `write[i]` hold each trial's time until i + 1 replicas have responded. */
  readonly read: readonly Float64Array[];
  readonly write: readonly Float64Array[];
  /**
   * For each trial, the time from a write's acknowledgement by W replicas until a read of R
   * replicas sees it.
   */
  fresh(r: number, w: number): Float64Array;
}

/** Inserts a value among the first `count` elements, which are sorted, and returns its index. */
function insertSorted(sorted: number[], count: number, value: number): number {
  let at = count;
  for (; at > 0 && (sorted[at - 1] as number) > value; at--) sorted[at] = sorted[at - 1] as number;
  sorted[at] = value;
  return at;
}

/**
 * Each random variable has its own dimension of `quasiRandom`. A kind of message takes one for each
 * replica, starting at the number given here.
 */
const DIMENSION = { write: 0, ack: 3, read: 6, response: 9, writer: 12, reader: 13 } as const;

function simulate(deployment: Deployment): LatencySamples {
  const column = (): readonly Float64Array[] => Array.from({ length: REPLICAS }, () => new Float64Array(TRIALS));
  // `lag[r - 1]` is the minimum, over the first r responders, of write arrival minus read arrival,
  // if both operations start together.
  const [read, write, lag] = [column(), column(), column()];
  // Reused in each trial. The times are sorted, and `gaps[i]` is write arrival minus read arrival at the
  // replica of `responseTimes[i]`. A read that starts that much later than the write finds it there.
  const [ackTimes, responseTimes, gaps] = [
    [0, 0, 0],
    [0, 0, 0],
    [0, 0, 0],
  ];
  for (let trial = 0; trial < TRIALS; trial++) {
    // The writer's and the reader's data centres are chosen independently.
    const writer = Math.floor(quasiRandom(trial, DIMENSION.writer) * REPLICAS);
    const reader = Math.floor(quasiRandom(trial, DIMENSION.reader) * REPLICAS);
    for (let replica = 0; replica < REPLICAS; replica++) {
      const [writeDelay, readDelay] = [
        replica === writer ? 0 : deployment.wanDelayMs,
        replica === reader ? 0 : deployment.wanDelayMs,
      ];
      const writeArrival = deployment.write(quasiRandom(trial, DIMENSION.write + replica)) + writeDelay;
      insertSorted(
        ackTimes,
        replica,
        writeArrival + deployment.other(quasiRandom(trial, DIMENSION.ack + replica)) + writeDelay,
      );
      const readArrival = deployment.other(quasiRandom(trial, DIMENSION.read + replica)) + readDelay;
      const at = insertSorted(
        responseTimes,
        replica,
        readArrival + deployment.other(quasiRandom(trial, DIMENSION.response + replica)) + readDelay,
      );
      // Insert the gap at the same index as its response.
      gaps.copyWithin(at + 1, at, replica);
      gaps[at] = writeArrival - readArrival;
    }
    let minGap = Number.POSITIVE_INFINITY;
    for (let i = 0; i < REPLICAS; i++) {
      minGap = Math.min(minGap, gaps[i] as number);
      (write[i] as Float64Array)[trial] = ackTimes[i] as number;
      (read[i] as Float64Array)[trial] = responseTimes[i] as number;
      (lag[i] as Float64Array)[trial] = minGap;
    }
  }

  // The lag counts from the write's start, but the paper counts from its acknowledgement.
  const fresh = (r: number, w: number): Float64Array => {
    const committed = write[w - 1] as Float64Array;
    return (lag[r - 1] as Float64Array).map((ms, trial) => Math.max(0, ms - (committed[trial] as number)));
  };
  return { read, write, fresh };
}

const percentile999 = (samples: Float64Array): number => quantile(samples, 0.999);

const percentOfZeros = (samples: Float64Array): number =>
  (100 * samples.filter((ms) => ms === 0).length) / samples.length;

/**
 * The paper reports the first of a few sampled delays at which reads were fresh often enough, which
 * is slightly early.
 */
const FRESHNESS_TOLERANCE = 0.15;

export const stalenessExperiment: Experiment = {
  name: 'staleness',
  alias: 'pbs',
  question: 'How long does eventual consistency take?',
  source: 'Bailis and others, Probabilistically Bounded Staleness for Practical Partial Quorums, 2012, table 4',
  method:
    'Times are in milliseconds at the 99.9th percentile: read latency, write latency, and the time after a ' +
    'write until reads are fresh. Reads wait for R of three replicas and writes for W. Our figures sample the ' +
    "paper's message model and latency distributions; they do not use the simulated systems.",
  columns: ['setup, R W', 'read', 'write', 'fresh after', '% fresh at once'],
  *cases(): Generator<ExperimentCase> {
    for (const [deployment, rows] of PUBLISHED_RESULTS) {
      const times = simulate(deployment);
      const [reads, writes] = [times.read.map(percentile999), times.write.map(percentile999)];
      for (const [r, w, read, write, fresh, atOnce] of rows) {
        const lag = times.fresh(r, w);
        yield {
          label: `${deployment.name}, ${r} ${w}`,
          figures: [
            { published: read, ours: reads[r - 1] ?? 0, tolerance: { relative: 0.03 } },
            { published: write, ours: writes[w - 1] ?? 0, tolerance: { relative: 0.03 } },
            { published: fresh, ours: percentile999(lag), tolerance: { relative: FRESHNESS_TOLERANCE } },
            atOnce === undefined
              ? undefined
              : { published: atOnce, ours: percentOfZeros(lag), tolerance: { absolute: 1 } },
          ],
        };
      }
    }
  },
};
