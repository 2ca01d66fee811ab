import fc from 'fast-check';
import type { MachineId, OpId } from '../../../src/core/ids.ts';
import * as faults from '../../../src/sim/faults.ts';
import { addMachine } from '../../../src/sim/membership.ts';
import { RaftSafetyMonitor } from './safety-monitor.ts';
import { RaftTestCluster } from './test-cluster.ts';

/** An operation or a fault. `node` is taken modulo the cluster size. */
export type ScheduleStep =
  | { readonly do: 'set' | 'read' | 'crash' | 'powerloss' | 'restart' | 'resume'; readonly node: number }
  | { readonly do: 'join'; readonly node: number }
  | { readonly do: 'leave'; readonly node: number }
  | { readonly do: 'pause'; readonly node: number; readonly ms: number }
  | { readonly do: 'slow'; readonly node: number; readonly ms: number }
  | { readonly do: 'drift'; readonly node: number; readonly rate: number }
  | { readonly do: 'partition'; readonly groups: readonly number[] }
  | { readonly do: 'loss'; readonly node: number; readonly share: number }
  | { readonly do: 'heal' }
  | { readonly do: 'wait'; readonly ms: number };

export interface Schedule {
  readonly size: number;
  readonly seed: number;
  readonly options: Record<string, string>;
  readonly steps: readonly ScheduleStep[];
}

const node = fc.nat(4);

export const anyStep: fc.Arbitrary<ScheduleStep> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ do: fc.constantFrom('set', 'read'), node }) as fc.Arbitrary<ScheduleStep> },
  {
    weight: 5,
    arbitrary: fc.record({
      do: fc.constant('wait'),
      ms: fc.oneof(fc.integer({ min: 1, max: 40 }), fc.integer({ min: 100, max: 4000 })),
    }) as fc.Arbitrary<ScheduleStep>,
  },
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constantFrom('crash', 'powerloss', 'restart', 'restart', 'resume'),
      node,
    }) as fc.Arbitrary<ScheduleStep>,
  },
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constant('partition'),
      groups: fc.array(fc.nat(1), { minLength: 5, maxLength: 5 }),
    }) as fc.Arbitrary<ScheduleStep>,
  },
  { weight: 1, arbitrary: fc.constant<ScheduleStep>({ do: 'heal' }) },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant('pause'),
      node,
      ms: fc.integer({ min: 10, max: 6000 }),
    }) as fc.Arbitrary<ScheduleStep>,
  },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant('slow'),
      node,
      ms: fc.constantFrom(0, 5, 300, 900),
    }) as fc.Arbitrary<ScheduleStep>,
  },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant('drift'),
      node,
      rate: fc.constantFrom(0.25, 0.9, 1, 1.5, 4),
    }) as fc.Arbitrary<ScheduleStep>,
  },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant('loss'),
      node,
      share: fc.constantFrom(0, 0.1, 0.5),
    }) as fc.Arbitrary<ScheduleStep>,
  },
);

/** Removed members keep running until they learn that they were removed. */
export const anyMemberChange: fc.Arbitrary<ScheduleStep> = fc.record({
  do: fc.constantFrom('join', 'leave'),
  node,
}) as fc.Arbitrary<ScheduleStep>;

export const anySchedule = (options: Record<string, string>, stepArbitrary = anyStep): fc.Arbitrary<Schedule> =>
  fc.record({
    size: fc.constantFrom(3, 3, 5),
    seed: fc.nat(1_000_000),
    options: fc.constant(options),
    steps: fc.array(stepArbitrary, { minLength: 5, maxLength: 45 }),
  });

/** The safety violations and stale reads found in one run. */
export interface ScheduleResult {
  readonly violations: readonly string[];
  readonly stale: readonly OpId[];
  readonly cluster: RaftTestCluster;
}

/** Runs a schedule and then heals the cluster, checking safety throughout. */
export function runSchedule(s: Schedule): ScheduleResult {
  const cluster = new RaftTestCluster(s.size, s.options, { seed: s.seed });
  const monitor = new RaftSafetyMonitor();
  const writes = new Map<string, OpId>();
  const reads: OpId[] = [];
  for (const action of s.steps) {
    perform(cluster, monitor, action, writes, reads);
    advance(cluster, monitor, 2);
  }
  cluster.heal();
  for (let i = 0; i < s.size; i++) perform(cluster, monitor, { do: 'resume', node: i }, writes, reads);
  for (let i = 0; i < s.size; i++) perform(cluster, monitor, { do: 'restart', node: i }, writes, reads);
  advance(cluster, monitor, 5000);
  perform(cluster, monitor, { do: 'read', node: 0 }, writes, reads);
  advance(cluster, monitor, 15_000);
  return { violations: monitor.violations, stale: staleReads(cluster, writes, reads), cluster };
}

function advance(cluster: RaftTestCluster, monitor: RaftSafetyMonitor, ms: number): void {
  // Elections and commits take about a millisecond, so short waits are sampled finely.
  const sliceUs = ms > 200 ? 5000 : 500;
  for (let us = 0; us < ms * 1000; us += sliceUs) {
    cluster.wait(sliceUs);
    monitor.check(cluster);
  }
}

function perform(
  cluster: RaftTestCluster,
  monitor: RaftSafetyMonitor,
  action: ScheduleStep,
  writes: Map<string, OpId>,
  reads: OpId[],
): void {
  const { world } = cluster;
  if (action.do === 'wait') advance(cluster, monitor, action.ms);
  else if (action.do === 'heal') cluster.heal();
  else if (action.do === 'partition') cluster.partition(action.groups.slice(0, world.size));
  else if (action.do === 'join' || action.do === 'leave') changeMembers(cluster, action);
  else performAt(cluster, action, writes, reads);
}

function changeMembers(cluster: RaftTestCluster, { do: change, node }: MemberStep): void {
  const { world } = cluster;
  if (change === 'leave') cluster.member('remove', node % world.size, (node + 1) % world.size);
  else if (world.size < 8) {
    const machineId = addMachine(world);
    cluster.member('add', machineId, node % machineId);
    faults.restartMachine(world, machineId, cluster.nextCommand());
  }
}

type MemberStep = Extract<ScheduleStep, { readonly do: 'join' | 'leave' }>;
type NodeStep = Exclude<Extract<ScheduleStep, { readonly node: number }>, MemberStep>;

/** Performs a step on one node, unless it does not apply in the node's current state. */
function performAt(cluster: RaftTestCluster, action: NodeStep, writes: Map<string, OpId>, reads: OpId[]): void {
  const { world } = cluster;
  const machineId: MachineId = action.node % world.size;
  const target = world.machines[machineId];
  if (target === undefined) return;
  switch (action.do) {
    case 'set': {
      const value = `v${writes.size + 1}`;
      writes.set(value, cluster.call('set', { key: 'x', value }, machineId));
      return;
    }
    case 'read':
      reads.push(cluster.call('read', { key: 'x' }, machineId));
      return;
    case 'crash':
      if (target.up) faults.crashMachine(world, machineId, cluster.nextCommand());
      return;
    case 'powerloss':
      if (target.up) faults.powerOffMachine(world, machineId, cluster.nextCommand());
      return;
    case 'restart':
      if (!target.up) faults.restartMachine(world, machineId, cluster.nextCommand());
      return;
    case 'pause':
      if (target.up && !target.paused) faults.pauseMachine(world, machineId, action.ms * 1000, cluster.nextCommand());
      return;
    case 'resume':
      if (target.up && target.paused) faults.resumeMachine(world, machineId, cluster.nextCommand());
      return;
    case 'slow':
      faults.setProcessingDelay(world, machineId, action.ms * 1000, cluster.nextCommand());
      return;
    case 'drift':
      faults.setClockDrift(world, machineId, action.rate, cluster.nextCommand());
      return;
    case 'loss': {
      const command = cluster.nextCommand();
      const rules = Array.from({ length: world.size }, (_, to) => ({
        command,
        kind: 'loss' as const,
        from: machineId,
        to,
        share: action.share,
      })).filter((r) => r.to !== machineId);
      cluster.setRules([...rules, ...cluster.rules]);
      return;
    }
  }
}

/**
 * A read is stale if its value had been overwritten by a write that was acknowledged before the
 * read began.
 */
function staleReads(cluster: RaftTestCluster, writes: ReadonlyMap<string, OpId>, reads: readonly OpId[]): OpId[] {
  const done = new Map(cluster.world.finished.map((f) => [f.op, f]));
  return reads.filter((op) => {
    const read = done.get(op);
    if (read?.outcome.status !== 'ok') return false;
    const source = typeof read.outcome.value === 'string' ? writes.get(read.outcome.value) : 0;
    const sourceDone = source === undefined || source === 0 ? undefined : done.get(source);
    const returnedAt =
      source === 0 ? 0 : sourceDone?.outcome.status === 'ok' ? sourceDone.returnRank : Number.POSITIVE_INFINITY;
    return [...writes.values()].some((w) => {
      const write = done.get(w);
      return write?.outcome.status === 'ok' && write.returnRank < read.callRank && returnedAt < write.callRank;
    });
  });
}
