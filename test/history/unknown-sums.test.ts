import fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkOperations, findModel } from '../../src/checkers/index.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';
import { anyScript, hasSerialOrder, misread } from './unknown-sums-judge.ts';

/** The judge does not put the setup first. */
const verdictOf = (name, operations, ignoresSetup = true) =>
  checkOperations(findModel(name), operations, { steps: 2_000_000, ignoresSetup }).valid;

it('agrees with a brute-force judge on SQL scripts with unknown increments', () => {
  const counts = { valid: 0, invalid: 0 };
  fc.assert(
    fc.property(anyScript, fc.nat(100), (script, choice) => {
      const session = openSeededSession('rdbms', 1);
      executeVerbatim(session, script);
      expect(verdictOf('serializable', session.operations(), false)).toBe(true);
      for (const operations of [session.operations(), misread(session.operations(), choice)]) {
        const isStrict = hasSerialOrder(operations, { realTime: true });
        expect(verdictOf('strict-serializable', operations)).toBe(isStrict);
        if (operations.some(({ status }) => status === 'unknown')) counts[isStrict ? 'valid' : 'invalid']++;

        // Either verdict is right if the only serial order has a read that sees a later increment.
        const allowed = [false, true].map((seesFuture) => hasSerialOrder(operations, { seesFuture }));
        expect(allowed).toContain(verdictOf('serializable', operations));
      }
    }),
    propertyRuns(400),
  );
  expect(Math.min(counts.valid, counts.invalid)).toBeGreaterThan(20);
});
