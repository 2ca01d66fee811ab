import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assertDefined } from '../../src/core/unreachable.ts';
import type { Session } from '../../src/session/session.ts';
import { propertyRunsPerCase } from '../harness/run-counts.ts';
import {
  anyScript,
  anySeed,
  executeLine,
  formatReply,
  openSeededSession,
  supportsVerb,
} from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

// Checks that `why` can explain the results of every system. New systems are covered automatically.

/** Runs a random script, skipping the operations that this system does not support. */
function run(session: Session, lines: readonly string[]): void {
  const data = ['set', 'read', 'delete', 'cas'];
  for (const line of lines) {
    const verb = line.replace(/^\S+: /, '').split(' ')[0] as string;
    if (data.includes(verb) && !supportsVerb(session, verb)) continue;
    executeLine(session, line);
  }
}

describe.each(systems)('$title', ({ name, verbs, operations }) => {
  it('supports exactly the verbs listed in its catalogue entry', () => {
    expect(verbs).toEqual(operations.map(({ verb }) => verb));
  });

  it('explains both failed and successful operations', () => {
    let failures = 0;
    // Highly available systems rarely fail, so sample successes too.
    let successes = 0;
    fc.assert(
      fc.property(anySeed, anyScript, (seed, lines) => {
        const session = openSeededSession(name, seed);
        run(session, lines);
        for (const row of session.state.results.map.values()) {
          if (row.outcome === 'ok' ? ++successes > 10 : ++failures > 60) continue;
          const [reply] = executeLine(session.fork(), `why ${row.n}`);
          expect(reply?.problem).toBeUndefined();
          expect(reply?.blocks.length).toBeGreaterThan(0);
          expect(formatReply(assertDefined(reply, 'a command has a reply'))).not.toMatch(
            /undefined|NaN|\{\w+[:}]|has had no effect yet/,
          );
        }
      }),
      propertyRunsPerCase(120, systems.length, 20),
    );
    expect(failures + successes).toBeGreaterThan(20);
  });
});
