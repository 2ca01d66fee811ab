import { type Experiment, type ExperimentCase, mean, quasiRandom, sampleExponential } from './experiment.ts';
import { measureLatencyMs, openSession } from './run-commands.ts';

/**
 * A write that waits for the fastest k of n replicas takes as long as the k-th fastest round trip.
 * For exponential round trips with mean 1, the expected latency is 1/n + 1/(n-1) + … with k terms
 * (Rényi, 1953).
 */
const CASES: readonly (readonly [label: string, use: string, replicas: string, expected: number])[] = [
  ['PostgreSQL, ANY 1 (b, c)', 'postgresql synchronous_standby_names="ANY 1 (b, c)"', 'bc', 0.5],
  ['PostgreSQL, FIRST 2 (b, c)', 'postgresql synchronous_standby_names="FIRST 2 (b, c)"', 'bc', 1.5],
  ['PostgreSQL, ANY 1 of 4', 'postgresql nodes=5 synchronous_standby_names="ANY 1 (b, c, d, e)"', 'bcde', 0.25],
  ['etcd, 5 servers', 'etcd a b c d e', 'bcde', 0.583],
  ['etcd, 7 servers', 'etcd a b c d e f g', 'bcdefg', 0.617],
  ['Cassandra, QUORUM of 5', 'cassandra a b c d e rf=5 level=QUORUM', 'bcde', 0.583],
  ['Cassandra, ALL of 5', 'cassandra a b c d e rf=5 level=ALL', 'bcde', 2.083],
];

/** Long enough to make disk and CPU time negligible. */
const ROUND_TRIP_MS = 100;
const WRITES = 200;

function sampleWriteLatencies(use: string, replicas: string): number[] {
  const session = openSession({});
  measureLatencyMs(session, [`use ${use}`]);
  return Array.from({ length: WRITES }, (_, i) => {
    const delays = [...replicas].map(
      (replica, k) => `delay a ${replica} ${sampleExponential(quasiRandom(i, k), ROUND_TRIP_MS).toFixed(3)}ms`,
    );
    // Wait for in-flight messages, which keep their old delay and cannot be overtaken.
    return measureLatencyMs(session, [...delays, 'settle', 'wait 2s', 'set x 1']) / ROUND_TRIP_MS;
  });
}

export const quorumLatencyExperiment: Experiment = {
  name: 'latency',
  question: 'How much latency does waiting for more replicas add?',
  source: 'Rényi, On the Theory of Order Statistics, 1953',
  method:
    'Latency is in units of the mean round trip to one replica. Measured on the simulated systems, with ' +
    'different network delays for each write.',
  columns: ['configuration', 'a write'],
  *cases(): Generator<ExperimentCase> {
    for (const [label, use, replicas, expected] of CASES) {
      yield {
        label,
        figures: [
          { published: expected, ours: mean(sampleWriteLatencies(use, replicas)), tolerance: { relative: 0.05 } },
        ],
      };
    }
  },
};
