import { assertDefined } from '../../../src/core/unreachable.ts';
import { Trace } from '../../../src/sim/trace.ts';
import type { System } from '../../../src/systems/index.ts';
import { systems } from '../../harness/systems.ts';
import { timeBaselineLoop, timeHeapOnlyLoop } from '../baseline.ts';
import { BenchmarkCluster } from '../cluster.ts';
import { type Benchmark, formatNumber, type Metric, measureCpuNs, median, ratios, runInterleaved } from '../measure.ts';

/** About 50 ms of work, because the operating system counts CPU time in steps of up to 4 ms. */
const EVENTS_PER_ROUND = 80_000;
const ROUNDS = 15;
const WARMUP_ROUNDS = 5;

/** The options each system is measured with. Unlisted systems use their defaults. */
export const BENCHMARK_SYSTEM_OPTIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  cassandra: { level: 'QUORUM', rf: '3' },
};

/**
 * Returns a function that runs one round on a loaded cluster and reports nanoseconds per event. If
 * `traced`, each round records a new trace.
 */
function createLoadTimer(system: System, traced: boolean): () => number {
  const cluster = new BenchmarkCluster(system, 5, 8, BENCHMARK_SYSTEM_OPTIONS[system.name]);
  return () => {
    if (traced) cluster.world.trace = new Trace();
    let events = 0;
    const ns = measureCpuNs(() => {
      events = cluster.run(EVENTS_PER_ROUND);
    });
    return ns / events;
  };
}

/** Returns the mean queue depth and the events per operation. Both are deterministic. */
function profileLoad(system: System): { readonly pending: number; readonly perOp: number } {
  const cluster = new BenchmarkCluster(system, 5, 8, BENCHMARK_SYSTEM_OPTIONS[system.name]);
  const events = cluster.run(50_000);
  return { pending: cluster.meanPendingEvents, perOp: events / cluster.successfulOps };
}

function measureSystem(system: System): readonly Metric[] {
  const { pending, perOp } = profileLoad(system);
  const depth = Math.max(2, Math.round(pending));
  const baseline = (): number => timeBaselineLoop(depth, 4 * EVENTS_PER_ROUND);
  // The traced cluster is measured separately, because collecting its garbage would slow the
  // untraced one.
  const ns = runInterleaved(
    ROUNDS,
    { heap: () => timeHeapOnlyLoop(depth, 4 * EVENTS_PER_ROUND), baseline, plain: createLoadTimer(system, false) },
    WARMUP_ROUNDS,
  );
  const tracedNs = runInterleaved(ROUNDS, { baseline, traced: createLoadTimer(system, true) }, WARMUP_ROUNDS);
  const rate = (times: readonly number[]): string => `${formatNumber(1e9 / median(times))} events/s`;
  return [
    {
      label: `${system.name}: baseline loop / heap-only loop`,
      samples: ratios(ns.heap, ns.baseline),
      unit: 'x',
      target: { atLeast: 0.6 },
      note: `${rate(ns.baseline)}, queue depth ${depth}`,
    },
    {
      label: `${system.name}: trace off / baseline loop`,
      samples: ratios(ns.baseline, ns.plain),
      unit: 'x',
      note: `${rate(ns.plain)}, ${formatNumber(perOp)} events per operation`,
    },
    {
      label: `${system.name}: trace on / baseline loop`,
      samples: ratios(tracedNs.baseline, tracedNs.traced),
      unit: 'x',
      note: rate(tracedNs.traced),
    },
  ];
}

/**
 * The cost of an event on the stores that keep version vectors, relative to Cassandra, which keeps
 * only timestamps.
 */
function measureLeaderlessStores(): readonly Metric[] {
  const loadOf = (name: string): (() => number) =>
    createLoadTimer(
      assertDefined(
        systems.find((system) => system.name === name),
        `${name} is in the catalogue`,
      ),
      false,
    );
  const ns = runInterleaved(
    ROUNDS,
    { cassandra: loadOf('cassandra'), dynamo: loadOf('dynamo'), riak: loadOf('riak') },
    WARMUP_ROUNDS,
  );
  return (['dynamo', 'riak'] as const).map((name) => ({
    label: `${name}: time per event / cassandra`,
    samples: ratios(ns[name], ns.cassandra),
    unit: 'x',
    target: { atMost: 2 },
    note: `${formatNumber(median(ns[name]))} ns against ${formatNumber(median(ns.cassandra))} ns`,
  }));
}

function measureAgainstBaseline(): readonly Metric[] {
  return systems.filter(({ name }) => name === 'etcd' || name === 'cassandra').flatMap(measureSystem);
}

export const eventThroughputBenchmark: Benchmark = {
  name: 'events',
  title: 'Events per second: five nodes, eight closed-loop clients, half reads, half writes',
  run: () => [...measureAgainstBaseline(), ...measureLeaderlessStores()],
  headline: measureAgainstBaseline,
};
