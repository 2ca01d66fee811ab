import { NO_OP } from '../../../src/core/ids.ts';
import type { System } from '../../../src/systems/index.ts';
import { systems } from '../../harness/systems.ts';
import { BenchmarkCluster } from '../cluster.ts';
import { type Benchmark, formatNumber, type Metric, measureCpuNs, runInterleaved } from '../measure.ts';

/**
 * Long enough to include every kind of periodic work, and to exceed the resolution of the CPU
 * clock.
 */
const SECONDS_PER_ROUND = 1_200;
const ROUNDS = 9;

function measureSystem(system: System): readonly Metric[] {
  const { world } = new BenchmarkCluster(system, 5 + (system.auxiliaryNodes?.length ?? 0), 0);
  world.run(world.nowUs + SECONDS_PER_ROUND * 1e6, NO_OP, Number.POSITIVE_INFINITY);
  const eventsAtStart = world.events;
  const { ratio } = runInterleaved(
    ROUNDS,
    {
      ratio: () =>
        (SECONDS_PER_ROUND * 1e9) /
        measureCpuNs(() => world.run(world.nowUs + SECONDS_PER_ROUND * 1e6, NO_OP, Number.POSITIVE_INFINITY)),
    },
    3,
  );
  // A system without background activity has nothing to time.
  if (world.events === eventsAtStart) return [];
  const note = `${formatNumber(world.events / (world.nowUs / 1e6))} events per virtual second`;
  return [
    {
      label: system.name,
      samples: ratio,
      unit: ' : 1',
      note,
      ...(system.name === 'etcd' ? { target: { atLeast: 10_000 } } : {}),
    },
  ];
}

/**
 * Measures virtual time per unit of CPU time on idle clusters. Every event is simulated, because
 * idle time is skipped by `wait`, not by the kernel.
 */
export const idleClusterBenchmark: Benchmark = {
  name: 'idle',
  title: 'Virtual time : CPU time on five idle nodes, simulating every event',
  run: () => systems.filter(({ nodes }) => nodes === undefined).flatMap(measureSystem),
  headline: () => systems.filter(({ name }) => name === 'etcd').flatMap(measureSystem),
};
