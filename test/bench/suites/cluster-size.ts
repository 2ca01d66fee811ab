import { openSession } from '../../../src/commands/index.ts';
import { assertDefined } from '../../../src/core/unreachable.ts';
import { executeVerbatim } from '../../harness/session-scripts.ts';
import '../../harness/systems.ts';
import { findSystem } from '../../../src/systems/index.ts';
import { timeBaselineLoop } from '../baseline.ts';
import { BenchmarkCluster } from '../cluster.ts';
import {
  type Benchmark,
  compareTimes,
  formatNumber,
  type Metric,
  measureCpuNs,
  median,
  ratios,
  runInterleaved,
} from '../measure.ts';
import { BENCHMARK_SYSTEM_OPTIONS } from './event-throughput.ts';
import { measureProgram } from './script-length.ts';

const SIZES = [3, 30, 300] as const;
const EVENTS_PER_ROUND = 60_000;
const ROUNDS = 9;
const WARMUP_ROUNDS = 3;

/** Leaderless stores, which are deployed on hundreds of nodes. */
const SYSTEMS = ['cassandra', 'dynamo', 'riak'];

function measureSystem(name: string): readonly Metric[] {
  const system = assertDefined(findSystem(name), 'the benchmarked system is in the catalogue');
  const costs = SIZES.map((size) => {
    const cluster = new BenchmarkCluster(system, size, 8, BENCHMARK_SYSTEM_OPTIONS[name]);
    // Warm up for one gossip round, so that the measurement sees a steady state.
    cluster.run(20_000 + 3 * size * size);
    const depth = Math.max(2, Math.round(cluster.meanPendingEvents));
    const ns = runInterleaved(
      ROUNDS,
      {
        bare: () => timeBaselineLoop(depth, 4 * EVENTS_PER_ROUND),
        world: () => {
          const before = cluster.world.events;
          return measureCpuNs(() => cluster.run(EVENTS_PER_ROUND)) / (cluster.world.events - before);
        },
      },
      WARMUP_ROUNDS,
    );
    return { size, depth, ratio: ratios(ns.world, ns.bare), ns: median(ns.world) };
  });
  const medians = costs.map(({ ratio }) => median(ratio));
  return [
    ...costs.map(({ size, depth, ratio, ns }) => ({
      label: `${name}: ${size} nodes`,
      samples: ratio,
      unit: 'x' as const,
      note: `${formatNumber(ns)} ns per event, queue depth ${depth}`,
    })),
    {
      label: `${name}: highest / lowest median`,
      samples: [Math.max(...medians) / Math.min(...medians)],
      unit: 'x',
      target: { atMost: 2 },
    },
  ];
}

/** Each client writes once. The times are those of whole processes. */
function measureClients(): Metric {
  const measureMs = (clients: number): number => {
    const writes = Array.from({ length: clients }, (_, i) => `c${i}: set x ${i}\n`);
    return 1000 * measureProgram(['run', '-'], `use etcd\n${writes.join('')}`).seconds;
  };
  const ms = runInterleaved(3, { many: () => measureMs(1000), few: () => measureMs(100) }, 0);
  return compareTimes('etcd: a script with 1,000 named clients / 100', ms.many, ms.few, 20);
}

/** Times `use` in this process, because start-up would hide the difference. */
function measureSites(): Metric {
  const listSite = (first: number): string => Array.from({ length: 250 }, (_, i) => `n${first + i}`).join(' ');
  const sites = `"${listSite(1)} | ${listSite(251)}"`;
  const measureNs = (net: string): number =>
    measureCpuNs(() => executeVerbatim(openSession(), `use cassandra nodes=500 net=${net}`));
  const ns = runInterleaved(ROUNDS, { sites: () => measureNs(sites), wan: () => measureNs('wan') }, WARMUP_ROUNDS);
  return {
    label: 'use with 500 nodes: two sites / net=wan',
    samples: ratios(ns.sites, ns.wan),
    unit: 'x',
    target: { atMost: 2 },
  };
}

/**
 * Checks that the cost per event is independent of cluster size, relative to a baseline loop with
 * the same queue depth.
 */
export const clusterSizeBenchmark: Benchmark = {
  name: 'scale',
  title: 'Time per event / baseline loop, by cluster size, with eight clients; time by number of clients',
  run: () => [...SYSTEMS.flatMap(measureSystem), measureClients(), measureSites()],
  headline: () => [...measureSystem('cassandra'), measureClients(), measureSites()],
};
