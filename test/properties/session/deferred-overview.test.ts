import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Session } from '../../../src/session/session.ts';
import { propertyRunsPerCase } from '../../harness/run-counts.ts';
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
      for (const { captured, expected } of [...steps, ...steps.toReversed()]) expect(JSON.stringify(captured)).toBe(expected);
    }),
    propertyRunsPerCase(100, systems.length, 2),
  );
  expect(deferred).toBeGreaterThan(0);
});
