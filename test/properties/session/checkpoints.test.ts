import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  anyFaultLine,
  anyOperationLine,
  anySeed,
  anySystem,
  anyWaitLine,
  executeLine,
  openSeededSession,
  sessionFingerprint,
} from '../../harness/session-scripts.ts';

// Long enough for checkpoints to be created, pruned and consumed.
const longScript = fc.array(
  fc.oneof(
    { weight: 8, arbitrary: anyOperationLine },
    { weight: 3, arbitrary: anyFaultLine },
    { weight: 1, arbitrary: anyWaitLine },
  ),
  { minLength: 110, maxLength: 140, size: 'max' },
);
/** The number of commands in each undo or redo. */
const jumpSizes = fc.array(fc.integer({ min: 1, max: 25 }), { minLength: 12, maxLength: 12 });

it('undo and redo restore earlier states of a long session exactly', () => {
  let checkpoints = 0;
  fc.assert(
    fc.property(anySystem, anySeed, longScript, jumpSizes, (system, seed, lines, steps) => {
      const session = openSeededSession(system, seed);
      const states = [sessionFingerprint(session)];
      for (const line of lines) {
        const head = session.head;
        executeLine(session, line);
        if (session.head !== head) states.push(sessionFingerprint(session));
      }
      for (let at = session.head; at !== undefined; at = at.prev) if (at.checkpoint !== undefined) checkpoints++;
      let now = states.length - 1;
      const goTo = (to: number): void => {
        if (to !== now) executeLine(session, to < now ? `undo ${now - to}` : `redo ${to - now}`);
        now = to;
        expect(sessionFingerprint(session)).toBe(states[to]);
      };
      // Step back through the most recent checkpoints, then jump backwards twice for each jump
      // forwards.
      for (let i = 0; i < 15; i++) goTo(now - 1);
      for (const [i, by] of steps.entries())
        goTo(i % 3 === 2 ? Math.min(states.length - 1, now + by) : Math.max(0, now - by));
      goTo(0);
      goTo(states.length - 1);
      // Running and undoing other commands must not affect earlier states.
      for (const by of steps) {
        goTo(Math.max(0, now - by));
        executeLine(session, 'as you; set x detour; wait 1s; undo 3');
        goTo(now);
      }
    }),
    // Shrinking a hundred lines would take minutes; the seed is printed.
    { numRuns: 2, endOnFailure: true },
  );
  expect(checkpoints).toBeGreaterThan(10);
});
