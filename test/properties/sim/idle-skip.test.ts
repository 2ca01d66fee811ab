import fc from 'fast-check';
import { expect, it } from 'vitest';
import { NO_OP } from '../../../src/core/ids.ts';
import type { Session } from '../../../src/session/session.ts';
import { memoize } from '../../harness/memoize.ts';
import { propertyRunsPerCase } from '../../harness/run-counts.ts';
import {
  anyForegroundOperation,
  anyScript,
  anySeed,
  executeLine,
  executeVerbatim,
  formatReply,
  openSeededSession,
  runToTranscript,
} from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';

const LONG_US = 400_000_000;

/**
 * The results from command `first` on, and the state of every node. Times are omitted, because
 * heartbeat latencies differ.
 */
function observableState(session: Session, first: number): string {
  const rows = [...session.state.results.map.values()].filter(({ n }) => n >= first);
  const results = rows.map(({ n, outcome, value, error, node }) => ({ n, outcome, value, error, node }));
  const nodes = session
    .overview()
    .nodes.map(({ name, role, leads, condition, values }) => ({ name, role, leads, condition, holds: values }));
  return JSON.stringify([results, nodes], null, 1);
}

/** Checks the property for one system, and returns the number of runs that skipped any event. */
const expectSameAsStepping = memoize((system: string): number => {
  let runsWithSkips = 0;
  fc.assert(
    fc.property(
      anySeed,
      anyScript,
      fc.array(anyForegroundOperation, { minLength: 2, maxLength: 6 }),
      (seed, before, after) => {
        const skipping = openSeededSession(system, seed);
        const stepping = openSeededSession(system, seed);
        for (const line of before) expect(runToTranscript(skipping, [line])).toBe(runToTranscript(stepping, [line]));
        const first = skipping.commands + 1;
        executeLine(skipping, `wait ${LONG_US}us`);
        const { world } = stepping.state;
        world.run(world.nowUs + LONG_US, NO_OP, Number.POSITIVE_INFINITY);
        // Keeps the command numbers aligned and collects the operations that finished meanwhile.
        executeLine(stepping, 'wait 0s');
        if (skipping.state.world.events < world.events) runsWithSkips++;
        // Run operations sequentially, because the microsecond differences could decide a race.
        for (const line of after) {
          const offsetUs = skipping.nowUs - stepping.nowUs;
          executeLine(skipping, line);
          executeLine(stepping, line);
          expect(observableState(skipping, first)).toBe(observableState(stepping, first));
          // A message can queue behind a heartbeat, so timings may differ slightly, but never by as
          // much as a timeout.
          expect(Math.abs(skipping.nowUs - stepping.nowUs - offsetUs)).toBeLessThan(10_000);
        }
      },
    ),
    propertyRunsPerCase(60, systems.length, 5),
  );
  return runsWithSkips;
});

it.each(systems)('$name: skipping idle time gives the same results as simulating every event', ({ name }) => {
  expectSameAsStepping(name);
});

it('skips idle time in enough runs for the comparison to be meaningful', () => {
  const runsWithSkips = systems.reduce((sum, { name }) => sum + expectSameAsStepping(name), 0);
  expect(runsWithSkips).toBeGreaterThan(systems.length);
});

it.each(['partition n1', 'partition cp1 n1', 'partition n2; crash cp3'])(
  'kubernetes: skipping the idle side of "%s" changes no result and no latency',
  (fault) => {
    const [skipping, stepping] = [openSeededSession('kubernetes', 3), openSeededSession('kubernetes', 3)];
    for (const session of [skipping, stepping]) executeVerbatim(session, `apply web replicas=3; wait 10s; ${fault}`);
    executeVerbatim(skipping, 'wait 100s');
    const { world } = stepping.state;
    world.run(world.nowUs + 100_000_000, NO_OP, Number.POSITIVE_INFINITY);
    executeVerbatim(stepping, 'wait 0s');
    expect(skipping.state.world.events).toBeLessThan(world.events);
    const after = 'get nodes; apply web replicas=4; heal; wait 15s; get pods; settle; curl web@n1; show';
    const [skipped, stepped] = [skipping, stepping].map((session) =>
      executeVerbatim(session, after).map(({ rows }) => rows),
    );
    expect(skipped).toEqual(stepped);
  },
);

it('kubernetes: simulates less than a third of the seven minutes in which an isolated worker loses its pods', () => {
  const session = openSeededSession('kubernetes', 1);
  executeVerbatim(session, 'apply web replicas=3; settle; partition n1');
  const stepped = session.fork().state.world;
  stepped.run(stepped.nowUs + 420_000_000, NO_OP, Number.POSITIVE_INFINITY);
  expect(executeVerbatim(session, 'wait 7m').map(formatReply)[0]).toContain('after 6 min: 2 pods were evicted from n1');
  expect(session.state.world.events).toBeLessThan(stepped.events / 3);
});
