import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { runRandomTrial } from '../../../src/hunt/run-trials.ts';
import { createHunt } from '../../hunt/helpers.ts';
import { type Benchmark, formatNumber, type Metric, measureWallNs, median } from '../measure.ts';

const ROUNDS = 5;
const RUNS = 300;
const SEEDS = [1, 2, 3, 4, 5];

// Benchmarks run from the repository root, regardless of where the bundle is.
const bin = join(process.cwd(), 'bin/cap-tutor.js');

/** Measures runs per second on one thread, using different random schedules in each round. */
function measureThroughput(property: string, cluster: string): Metric {
  const hunt = createHunt(property, cluster);
  const samples: number[] = [];
  let events = 0;
  for (let round = 0; round <= ROUNDS; round++) {
    const ns = measureWallNs(() => {
      for (let run = round * RUNS; run < (round + 1) * RUNS; run++) {
        const result = runRandomTrial(hunt, run);
        if (round > 0) events += result.events;
      }
    });
    if (round > 0) samples.push((RUNS / ns) * 1e9);
  }
  const eventsPerRun = events / ROUNDS / RUNS;
  return {
    label: `${property} on ${cluster}`,
    samples,
    unit: ' runs/s',
    note: `one thread; ${formatNumber(eventsPerRun)} events per run, ${formatNumber((median(samples) * eventsPerRun) / 1e6)} million per second`,
  };
}

/**
 * Measures the seconds from process start until a violation is found and shrunk, on two threads and
 * with a different seed in each round.
 */
function measureTimeToFind(property: string, cluster: string, extra: readonly string[] = []): Metric {
  const runs: number[] = [];
  const samples = SEEDS.map((seed) => {
    let out = { status: null as number | null, stdout: '' };
    const args = [
      'hunt',
      property,
      '--system',
      cluster,
      '--seed',
      String(seed),
      '--jobs',
      '2',
      '--runs',
      '100000',
      '--json',
      ...extra,
    ];
    const ns = measureWallNs(() => {
      out = spawnSync(process.execPath, [bin, ...args], { encoding: 'utf8' });
    });
    if (out.status !== 1) throw new Error(`cap-tutor ${args.join(' ')} exited with ${String(out.status)}`);
    runs.push((JSON.parse(out.stdout) as { readonly run: number }).run);
    return ns / 1e9;
  });
  const faults = extra.length === 0 ? '' : `, ${extra[1]}`;
  return {
    label: `time to find: ${property} on ${cluster}${faults}`,
    samples,
    unit: ' s',
    target: { atMost: 20 },
    note: `found in runs ${runs.join(', ')}`,
  };
}

export const huntBenchmark: Benchmark = {
  name: 'hunt',
  title: 'Hunts: runs per second, and time to find known anomalies with seeds 1 to 5',
  run: () => [
    measureThroughput('not linearizable', 'etcd'),
    measureThroughput('two leaders', 'etcd'),
    measureThroughput('diverged', 'etcd'),
    measureThroughput('not linearizable', 'cassandra level=QUORUM'),
    measureTimeToFind('not linearizable', 'etcd read=lease'),
    measureTimeToFind('not linearizable', 'etcd read=lease', ['--faults', 'partition,drift']),
    measureTimeToFind('not linearizable', 'cassandra level=QUORUM read_repair=NONE'),
    measureTimeToFind('not linearizable', 'cassandra level=QUORUM read_repair=NONE', ['--faults', 'network']),
    measureTimeToFind('two leaders', 'etcd bug=vote-twice'),
    measureTimeToFind('two leaders', 'etcd bug=forget-vote'),
    measureTimeToFind('diverged', 'etcd bug=commit-old-term'),
    measureTimeToFind('not linearizable', 'etcd bug=skip-log-check'),
    measureTimeToFind('stale read', 'etcd bug=local-read'),
  ],
};
