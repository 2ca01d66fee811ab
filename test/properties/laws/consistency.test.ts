import { describe } from 'vitest';
import { checkOperations, findModel } from '../../../src/checkers/index.ts';
import { compareAndSet, readsThenWrite, register } from './clients.ts';
import { type Conditions, testInScenarios } from './law.ts';
import type { Run } from './run.ts';
import {
  contention,
  laggingReplicas,
  leaderChange,
  movingPartition,
  outage,
  WITH_FAILOVER,
  WITHOUT_FAILOVER,
} from './scenarios.ts';

// Each configuration gives its consistency model. The checkers that judge this are themselves tested by the oracle.

function satisfies(model: string, run: Run): boolean {
  for (const server of run.servers) run.execute(`${server}-client: read x @${server}`);
  const { valid } = checkOperations(findModel(model), run.operations, { steps: 2_000_000 });
  if (valid === false) run.fail(`the history is not ${model}`);
  return valid === true;
}

const REGISTERS = [register, compareAndSet];

const LINEARIZABLE: readonly Conditions[] = [
  { setup: 'etcd', workloads: REGISTERS, scenarios: WITH_FAILOVER },
  { setup: 'etcd nodes=5', workloads: [register], scenarios: [leaderChange] },
  { setup: 'kubernetes', workloads: [register], scenarios: [laggingReplicas, leaderChange] },
  { setup: 'mongodb readConcern=linearizable', workloads: REGISTERS, scenarios: WITH_FAILOVER },
  { setup: 'mongodb nodes=5 readConcern=linearizable', workloads: [register], scenarios: [leaderChange] },
  { setup: 'dynamodb ConsistentRead=true', workloads: REGISTERS, scenarios: WITH_FAILOVER },
  { setup: 'dynamodb global=MRSC ConsistentRead=true', workloads: REGISTERS, scenarios: WITH_FAILOVER },
  {
    setup: 'hbase hbase.wal.hsync=true',
    workloads: REGISTERS,
    scenarios: [contention, outage, leaderChange],
    unless: ['partition', 'pause'],
  },
  // Lightweight transactions.
  { setup: 'cassandra level=SERIAL commitlog_sync=batch', workloads: [compareAndSet], scenarios: WITHOUT_FAILOVER },
  // Quorums with blocking read repair, as long as the clocks agree.
  { setup: 'cassandra level=QUORUM commitlog_sync=batch', workloads: [register], scenarios: WITHOUT_FAILOVER },
];

for (const conditions of LINEARIZABLE)
  describe(`${conditions.setup} is linearizable`, () =>
    testInScenarios(conditions, (run) => satisfies('linearizable', run)));

const STICKY = { workloads: [readsThenWrite], stickyClients: true } as const;

const SEQUENTIAL: readonly Conditions[] = [
  { setup: 'zookeeper', ...STICKY, scenarios: WITH_FAILOVER },
  { setup: 'redis appendfsync=always', ...STICKY, scenarios: [laggingReplicas, movingPartition, outage] },
  ...['postgresql', 'mysql super_read_only=ON'].map((setup) => ({
    setup,
    ...STICKY,
    scenarios: [laggingReplicas, movingPartition],
    unless: ['crash', 'powerloss'] as const,
  })),
];

for (const conditions of SEQUENTIAL)
  describe(`${conditions.setup} is sequentially consistent`, () =>
    testInScenarios(conditions, (run) => satisfies('sequential', run)));

const CAUSAL: readonly Conditions[] = [
  { setup: 'cops', ...STICKY, scenarios: WITHOUT_FAILOVER },
  {
    setup: 'mongodb causalConsistency=true readConcern=majority readPreference=nearest',
    workloads: [readsThenWrite],
    scenarios: WITH_FAILOVER,
  },
];

for (const conditions of CAUSAL)
  describe(`${conditions.setup} is causally consistent`, () =>
    testInScenarios(conditions, (run) => satisfies('causal', run)));
