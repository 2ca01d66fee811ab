import fc from 'fast-check';
import { expect, it } from 'vitest';
import { isThoroughMode } from '../../harness/run-counts.ts';
import { Clients, type Workload } from './clients.ts';
import { Run } from './run.ts';
import { type Fault, repairAll, type Scenario } from './scenarios.ts';

// A law is a guarantee that must hold in every random run. Runs that never put the guarantee at risk prove nothing, so a
// law also fails if too few of them do.

/** The least share of its runs that must reach the situation that a law is about. */
const MIN_SHARE_REACHED = 0.25;

/**
 * Tests a law on random runs of a cluster, whose `setup` is what follows `use`. `check` plays one run, throws if the
 * run breaks the law, and returns whether it reached the situation that the law is about.
 */
export function assertLaw(setup: string, runs: number, check: (run: Run) => boolean): void {
  const numRuns = isThoroughMode ? 10 * runs : runs;
  let reached = 0;
  const property = fc.property(fc.gen(), fc.nat(100_000), (generate, seed) => {
    const run = new Run(generate);
    run.execute(`use ${setup} seed=${seed}`);
    if (check(run)) reached++;
  });
  // Without `unbiased`, many draws would be at the ends of their ranges. Nothing is shrunk, because changing one draw
  // changes the meaning of those after it.
  fc.assert(property, { numRuns, unbiased: true, endOnFailure: true, includeErrorInReport: true });
  expect(reached / numRuns, 'the share of runs that reached the situation').toBeGreaterThanOrEqual(MIN_SHARE_REACHED);
}

/** By system, with its default timeouts. */
const FAILOVER_MS: Readonly<Record<string, number>> = {
  etcd: 1500,
  kubernetes: 1500,
  dynamodb: 3000,
  zookeeper: 10_000,
  mongodb: 10_000,
  kafka: 10_000,
  hbase: 90_000,
};

const FAULTS: readonly Fault[] = ['partition', 'pause', 'crash', 'powerloss'];

export interface Conditions {
  /** What follows `use`. */
  readonly setup: string;
  readonly workloads: readonly Workload[];
  readonly scenarios: readonly Scenario[];
  /** The faults that void the guarantee. */
  readonly unless?: readonly Fault[];
  readonly stickyClients?: true;
}

/**
 * Declares a test for each scenario. After each run, every fault is repaired and the cluster settles. Then `judge`
 * fails the run if it broke the law, and otherwise returns whether it could decide.
 */
export function testInScenarios(conditions: Conditions, judge: (run: Run) => boolean): void {
  const { setup, workloads, scenarios, unless = [], stickyClients = false } = conditions;
  const faults = FAULTS.filter((fault) => !unless.includes(fault));
  for (const scenario of scenarios)
    it(scenario.name, () => {
      assertLaw(setup, 30, (run) => {
        const { servers } = run;
        const clients = new Clients(run, servers, run.pick(workloads), stickyClients);
        const failoverMs = FAILOVER_MS[run.session.system] ?? 1000;
        const isReached = scenario.play(run, clients, { servers, faults, failoverMs });
        repairAll(run);
        run.execute('wait; settle');
        return judge(run) && isReached;
      });
    });
}
