import type { Experiment, ExperimentCase } from './experiment.ts';
import { openSession, runCommands } from './run-commands.ts';

const HOURS_PER_YEAR = 8766;
const NODE_UPTIMES = [0.9, 0.99, 0.999];
/** Hours per year without a majority. Rows are cluster sizes from 1; columns are node uptimes. */
const DOWNTIME_HOURS: readonly (readonly number[])[] = [
  [877, 87.7, 8.77],
  [1666, 174, 17.5],
  [245, 2.61, 0.0263],
  [458, 5.19, 0.0525],
  [75, 0.0864, 8.75e-5],
  [139, 0.171, 0.000175],
  [23.9, 0.003, 3.06e-7],
];

/**
 * Finds how many nodes can crash, starting with the leader, while the cluster still accepts a
 * write.
 */
function measureToleratedFailures(size: number): number {
  const names = [...'abcdefg'].slice(0, size);
  for (let crashed = 1; crashed < size; crashed++) {
    const session = openSession({});
    const write = runCommands(session, [
      `use etcd ${names.join(' ')}`,
      `crash ${names.slice(0, crashed).join(' ')}`,
      'wait 10s',
      `set x 1 @${names[size - 1]}`,
    ]);
    if (write?.outcome !== 'ok') return crashed - 1;
  }
  return size - 1;
}

/** The probability that more than `tolerated` nodes are down at once. */
function outageProbability(size: number, tolerated: number, uptime: number): number {
  let sum = 0;
  let combinations = 1;
  for (let down = 0; down <= size; down++) {
    if (down > tolerated) sum += combinations * (1 - uptime) ** down * uptime ** (size - down);
    combinations = (combinations * (size - down)) / (down + 1);
  }
  return sum;
}

export const availabilityExperiment: Experiment = {
  name: 'majorities',
  alias: 'availability',
  question: 'Do more nodes improve availability?',
  source:
    'Computed for majorities of nodes that fail independently, after Gifford, Weighted Voting for Replicated Data, 1979',
  method:
    'Hours of downtime per year, by the uptime of each node. The number of failures that etcd tolerates is ' +
    'measured in the simulator; the rest is calculated.',
  columns: ['nodes', ...NODE_UPTIMES.map((uptime) => `${uptime * 100} % up`)],
  *cases(): Generator<ExperimentCase> {
    for (const [i, hours] of DOWNTIME_HOURS.entries()) {
      const size = i + 1;
      const tolerated = measureToleratedFailures(size);
      yield {
        label: `${size}`,
        figures: hours.map((published, k) => ({
          published,
          ours: HOURS_PER_YEAR * outageProbability(size, tolerated, NODE_UPTIMES[k] as number),
          tolerance: { relative: 0.01 },
        })),
      };
    }
  },
};
