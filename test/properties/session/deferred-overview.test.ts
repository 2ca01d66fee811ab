import fc from 'fast-check';
import { expect, it } from 'vitest';
import { openSession } from '../../../src/commands/index.ts';
import type { Session } from '../../../src/session/session.ts';
import { halveUnlessRelease, propertyRunsPerCase } from '../../harness/run-counts.ts';
import { anyScript, executeLine, openSeededSession, supportsVerb } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';

const isDeferred = (overview: object): boolean => Object.getOwnPropertyDescriptor(overview, 'nodes')?.get !== undefined;

function openLargeCluster(system: string): Session {
  const session = openSeededSession(system, 1);
  for (let i = 0; i < 600 && !isDeferred(session.captureOverview()); i++) executeLine(session, `set k${i} v`);
  return session;
}

const anyTravel = fc.constantFrom('undo', 'undo 2; redo', 'rewind 1ms', 'show', 'restart nobody', 'reset');

it.each(systems)('a captured overview of $title stays as it was, in whatever order it is read', ({ name }) => {
  const large = openLargeCluster(name);
  let deferred = 0;
  fc.assert(
    fc.property(anyScript, anyTravel, anyScript, (before, travel, after) => {
      const session = large.fork();
      const steps = ['set x v1', 'set y v2', ...before, travel, ...after].flatMap((line) => {
        const verb = line.replace(/^\S+: /, '').split(' ')[0] ?? '';
        if (['read', 'delete'].includes(verb) && !supportsVerb(session, verb)) return [];
        executeLine(session, line);
        return [{ captured: session.captureOverview(), expected: JSON.stringify(session.overview()) }];
      });
      deferred += steps.filter(({ captured }) => isDeferred(captured)).length;
      for (const { captured, expected } of [...steps, ...steps.toReversed()])
        expect(JSON.stringify(captured)).toBe(expected);
    }),
    propertyRunsPerCase(halveUnlessRelease(100), systems.length, 2),
  );
  expect(deferred).toBeGreaterThan(0);
});

// Kubernetes stores workloads, of which a cluster has few.
it.each(systems.filter(({ name }) => name !== 'kubernetes'))(
  'an overview of $title can list only the recent keys',
  ({ name }) => {
    const session = openSession({ system: name, listsRecentKeys: true });
    for (let i = 0; i < 600 && !isDeferred(session.captureOverview()); i++) executeLine(session, `set k${i} v`);
    executeLine(session, 'set k0 w; set last v');
    const { nodes, listedKeys } = session.captureOverview();
    expect([...listedKeys]).toEqual(['last', 'k0', expect.any(String), expect.any(String)]);
    expect(nodes.map(({ values }) => values)).toEqual(
      session.overview().nodes.map(({ values }) => values.filter(({ key }) => listedKeys.has(key))),
    );
  },
);
