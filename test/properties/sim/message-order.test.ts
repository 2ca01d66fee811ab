import fc from 'fast-check';
import { expect, it } from 'vitest';
import { NO_MACHINE, NO_OP } from '../../../src/core/ids.ts';
import { pauseMachine, resumeMachine, setNetworkRules, setProcessingDelay } from '../../../src/sim/faults.ts';
import { LATENCIES, type NetworkFaultRule, roundTripDelayRules } from '../../../src/sim/network/network.ts';
import type { Process } from '../../../src/sim/process.ts';
import { timerKinds } from '../../../src/sim/program.ts';
import { World } from '../../../src/sim/world.ts';
import { propertyRuns } from '../../harness/run-counts.ts';
import { leaseProgram } from './lease-program.ts';

const timers = timerKinds({ next: 'once' });
const COUNT = 150;

/** Machine 0 sends consecutive numbers, and machine 1 records them. */
const counter: Process<number[], never, number, object> = {
  boot(env, effects) {
    if (env.self === 0) effects.timer(timers.next, 0, 1, 1);
    return [];
  },
  onTimer(_env, _received, effects, _kind, n) {
    effects.send(1, n);
    if (n + 1 < COUNT) effects.timer(timers.next, n + 1, 100, 900);
  },
  onMessage: (_env, received, _effects, _from, n) => void received.push(n),
  onCall() {},
};

const setRules = (world: World, ...rules: readonly NetworkFaultRule[]): void =>
  setNetworkRules(world, rules, 1, [0, 1]);

const faults = {
  cut: (world: World) => setRules(world, { kind: 'cut', from: 0, to: 1, command: 1 }),
  loss: (world: World) => setRules(world, { kind: 'loss', from: 0, to: 1, share: 0.3, command: 1 }),
  delay: (world: World) => setRules(world, ...roundTripDelayRules([0, 1], 9000, 1)),
  far: (world: World) => setRules(world, ...roundTripDelayRules([0, 1], 100_000, 1)),
  heal: (world: World) => setRules(world),
  pause: (world: World) => pauseMachine(world, 1, undefined, 1),
  resume: (world: World) => resumeMachine(world, 1, 1),
  slow: (world: World) => setProcessingDelay(world, 1, 5000, 1),
  quick: (world: World) => setProcessingDelay(world, 1, 0, 1),
};
const step = fc.tuple(
  fc.constantFrom(...(Object.keys(faults) as (keyof typeof faults)[])),
  fc.constantFrom(0, 200, 1000, 6000, 50_000),
);

it('an open connection delivers every message exactly once and in order, despite faults', () => {
  const program = { ...leaseProgram, processes: [{ name: 'counter', process: counter, timers }] };
  fc.assert(
    fc.property(fc.nat(99), fc.array(step), (seed, steps) => {
      const world = World.start(program, {
        size: 2,
        seed,
        latency: LATENCIES.lan,
        config: {},
        start: { leader: NO_MACHINE, cold: false },
      });
      for (const [fault, us] of [...steps, ['heal', 0] as const, ['resume', 10_000_000] as const]) {
        faults[fault](world);
        world.run(world.nowUs + us, NO_OP, Number.POSITIVE_INFINITY);
      }
      expect(world.machines[1]?.process('counter').memory).toEqual(Array.from({ length: COUNT }, (_, n) => n));
    }),
    propertyRuns(4000),
  );
});
