import { describe, expect, it } from 'vitest';
import { NO_MACHINE, NO_OP } from '../../../src/core/ids.ts';
import { crashMachine, pauseMachine, powerOffMachine, restartMachine } from '../../../src/sim/faults.ts';
import { skipIdleTime } from '../../../src/sim/idle-skip.ts';
import { LATENCIES } from '../../../src/sim/network/network.ts';
import type { Outcome } from '../../../src/sim/process.ts';
import { World } from '../../../src/sim/world.ts';
import { leaseProgram } from './lease-program.ts';

// Tests a cluster in which each kind of process runs on only some machines.

const SECOND_US = 1_000_000;

function startCluster(): {
  world: World;
  queryHolders: (at?: number, pinned?: boolean) => Outcome;
  wait: (us: number) => void;
} {
  const config = { leaseUs: 30 * SECOND_US };
  const world = World.start(leaseProgram, {
    size: 3,
    seed: 1,
    latency: LATENCIES.lan,
    config,
    start: { leader: NO_MACHINE, cold: false },
  });
  const client = world.addClient(0);
  let op = 0;
  const wait = (us: number): void => void world.run(world.nowUs + us, NO_OP, Number.POSITIVE_INFINITY);
  const queryHolders = (at = 0, pinned = false): Outcome => {
    world.call(++op, client, {}, at, pinned);
    world.run(world.nowUs + 60 * SECOND_US, op, Number.POSITIVE_INFINITY);
    return (world.finished.at(-1) ?? { outcome: { status: 'unknown' } }).outcome;
  };
  return { world, queryHolders, wait };
}

describe('processes', () => {
  it('run on their assigned machines and call each other by name', () => {
    const { queryHolders, wait } = startCluster();
    wait(15 * SECOND_US);
    expect(queryHolders()).toMatchObject({ status: 'ok', value: '1 2', node: 0 });
  });

  it('refuse connections on machines that do not run them', () => {
    const { queryHolders } = startCluster();
    expect(queryHolders(1, true)).toMatchObject({ status: 'fail', error: 'refused', node: 1 });
  });

  it('can crash individually and restart with their machine', () => {
    const { world, queryHolders, wait } = startCluster();
    wait(15 * SECOND_US);
    crashMachine(world, 1, 1, 'worker');
    wait(40 * SECOND_US);
    expect(queryHolders().value).toBe('2');
    restartMachine(world, 1, 2);
    wait(15 * SECOND_US);
    expect(queryHolders().value).toBe('1 2');
  });

  it('stop sending when their machine is paused or loses power', () => {
    const { world, queryHolders, wait } = startCluster();
    wait(15 * SECOND_US);
    pauseMachine(world, 1, undefined, 1);
    powerOffMachine(world, 2, 2);
    wait(40 * SECOND_US);
    expect(queryHolders().value).toBe('');
  });

  it('keep their leases across an hour of skipped idle time', () => {
    const { world, queryHolders, wait } = startCluster();
    wait(15 * SECOND_US);
    const before = world.events;
    const untilUs = world.nowUs + 3600 * SECOND_US;
    while (world.nowUs < untilUs)
      if (skipIdleTime(world, untilUs) === 0) wait(Math.min(SECOND_US, untilUs - world.nowUs));
    expect(world.events - before).toBeLessThan(200);
    expect(queryHolders().value).toBe('1 2');
  });
});
