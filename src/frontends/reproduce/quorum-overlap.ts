import type { Experiment, ExperimentCase } from './experiment.ts';
import { openSession, runCommands } from './run-commands.ts';

/** Each row is N, R, W and the probability of a stale read, C(N−W, R) / C(N, R), in percent. */
const CASES = [
  [2, 1, 1, 50],
  [3, 1, 1, 66.7],
  [3, 1, 2, 33.3],
  [3, 2, 1, 33.3],
  [3, 2, 2, 0],
  [5, 1, 1, 80],
  [5, 2, 2, 30],
  [5, 2, 3, 10],
] as const;
const LEVELS = ['any', 'one', 'two', 'three'];

function combinations(names: readonly string[], count: number): readonly (readonly string[])[] {
  return count === 0
    ? [[]]
    : names.flatMap((name, i) => combinations(names.slice(i + 1), count - 1).map((rest) => [name, ...rest]));
}

/**
 * Tries each read quorum in a separate fork of the session, because read repair changes the
 * replicas.
 */
function percentStale(n: number, r: number, w: number): number {
  const names = [...'abcde'].slice(0, n);
  const session = openSession({});
  const missing = names.slice(w).join(' ');
  runCommands(session, [
    `use cassandra nodes=${n} rf=${n} hinted_handoff_enabled=false`,
    `crash ${missing}`,
    `set x 1 level=${LEVELS[w]}`,
    'restart',
    'settle',
  ]);
  const reads = combinations(names, r).map((readSet) =>
    runCommands(session.fork(), [
      `partition ${readSet.join(' ')}`,
      'wait 30s',
      `read x@${readSet[0]} level=${LEVELS[r]}`,
    ]),
  );
  return (100 * reads.filter((row) => row?.stale !== false).length) / reads.length;
}

export const quorumOverlapExperiment: Experiment = {
  name: 'overlap',
  question: 'How often does a read miss a write that reached only W replicas?',
  source: 'The formula for probabilistic quorums in Bailis and others, 2012',
  method:
    'Measured on simulated Cassandra without hints: W of N replicas have the write, and each set of R replicas is read once.',
  columns: ['N R W', '% stale'],
  *cases(): Generator<ExperimentCase> {
    for (const [n, r, w, published] of CASES)
      yield {
        label: `${n} ${r} ${w}`,
        figures: [{ published, ours: percentStale(n, r, w), tolerance: { absolute: 0.1 } }],
      };
  },
};
