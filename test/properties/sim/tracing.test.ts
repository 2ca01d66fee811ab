import fc from 'fast-check';
import { expect, it } from 'vitest';
import { deepEqual } from '../../../src/core/copy.ts';
import { Trace } from '../../../src/sim/trace.ts';
import type { World } from '../../../src/sim/world.ts';
import { propertyRunsPerCase } from '../../harness/run-counts.ts';
import { anyScript, anySeed, executeLine, openSeededSession, runToTranscript } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';

/** All state that determines a world's future, excluding references to trace rows. */
function stateOf(world: World): unknown {
  const events = world.queue.heap.map(
    ({ at, seq, kind, to, from, op, a, b, incarnation, background, weight, body }) => {
      return { at, seq, kind, to: to.self, from: from.self, op, a, b, life: incarnation, background, weight, body };
    },
  );
  const machines = [...world.machines, ...world.clients].map(({ power, paused, inbox, processes }) => ({
    power,
    paused,
    inbox: inbox.length,
    processes: processes.map(({ memory, disk, up, incarnation, timers }) => {
      return {
        memory,
        records: disk.records,
        durable: disk.durable,
        up,
        life: incarnation,
        timers: timers.all().map(({ a, b }) => [a, b]),
      };
    }),
  }));
  const waiting = [...world.stalledChannels].map(([channel, { events: backlog, sinceUs }]) => [
    channel,
    backlog.length,
    sinceUs,
  ]);
  const { nowUs, pending, nextCall } = world;
  return {
    nowUs,
    events: world.events,
    pending,
    nextCall,
    open: [...world.open.values()],
    queue: events,
    machines,
    waiting,
  };
}

it.each(systems)('$name: state and output are the same with the trace on and off', ({ name: system }) => {
  let rows = 0;
  fc.assert(
    fc.property(anySeed, anyScript, (seed, lines) => {
      const plain = openSeededSession(system, seed);
      const traced = openSeededSession(system, seed);
      const trace = new Trace();
      traced.state.world.trace = trace;
      for (const line of lines) {
        expect(runToTranscript(traced, [line])).toBe(runToTranscript(plain, [line]));
        if (!deepEqual(stateOf(traced.state.world), stateOf(plain.state.world)))
          throw new Error(`the worlds differ after: ${line}`);
      }
      executeLine(plain, 'wait 20s');
      executeLine(traced, 'wait 20s');
      expect(deepEqual(stateOf(traced.state.world), stateOf(plain.state.world))).toBe(true);
      rows += trace.length;
    }),
    propertyRunsPerCase(100, systems.length, 5),
  );
  // Guard against passing vacuously on empty traces.
  expect(rows).toBeGreaterThan(50);
});
