import type { Experiment, ExperimentCase } from './experiment.ts';
import { measureLatencyMs, openSession } from './run-commands.ts';

const ROUND_TRIP_MS = 80;
const WRITE_WITH_SLOW_REPLICA = 'delay a c 400ms; set x 2';

const CASES: readonly (readonly [label: string, use: string, commands: string, trips: number])[] = [
  ['etcd, a read at a follower', 'etcd', 'read x@b', 2],
  ['etcd, a read at the leader', 'etcd', 'read x@a', 1],
  ['etcd, a serializable read', 'etcd', 'read x@b level=serializable', 0],
  ['Cassandra, a QUORUM write', 'cassandra level=quorum', 'set x 2', 1],
  ['Cassandra, compare and set', 'cassandra level=quorum', 'cas x 1 2', 4],
  ['c is slow: etcd, 5 servers', 'etcd nodes=5', WRITE_WITH_SLOW_REPLICA, 1],
  ["c is slow: PostgreSQL, 'b, c'", 'postgresql synchronous_standby_names="b, c"', WRITE_WITH_SLOW_REPLICA, 1],
  [
    'c is slow: PostgreSQL, FIRST 2',
    'postgresql synchronous_standby_names="FIRST 2 (b, c)"',
    WRITE_WITH_SLOW_REPLICA,
    5,
  ],
  ['c is slow: Kafka, acks=all', 'kafka', WRITE_WITH_SLOW_REPLICA, 5],
];

export const roundTripExperiment: Experiment = {
  name: 'trips',
  question: 'How many round trips does an operation take?',
  source: "Counted from the protocols described in each system's manual",
  method:
    'Measured on the simulated systems over a WAN. The "c is slow" rows time a write when a round trip to c takes five times as long.',
  columns: ['what', 'trips'],
  *cases(): Generator<ExperimentCase> {
    for (const [label, use, commands, published] of CASES) {
      const ours =
        measureLatencyMs(openSession({}), [`use ${use} net=wan`, 'set x 1', 'settle', commands]) / ROUND_TRIP_MS;
      yield { label, figures: [{ published, ours, tolerance: { absolute: 0.15 } }] };
    }
  },
};
