import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations, findModel } from '../../../src/checkers/index.ts';
import { findFirstViolation } from '../../../src/commands/check/first-violation.ts';
import { assertDefined } from '../../../src/core/unreachable.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { anyOperationLine, anySeed, executeLine, openSeededSession } from '../../harness/session-scripts.ts';

/** The history as of `rank`. Operations that returned later are still pending. */
function historyAt(operations: readonly Operation[], rank: number): readonly Operation[] {
  return operations
    .filter((op) => op.callRank <= rank)
    .map((op) => (op.returnRank <= rank ? op : { ...op, status: 'unknown', returnRank: Number.POSITIVE_INFINITY }));
}

/** Reads at ONE expose anomalies that quorum reads hide. */
const weakReadScript = fc.array(
  fc.oneof(
    anyOperationLine,
    fc.constantFrom(
      'read x@a level=ONE',
      'read x@b level=ONE',
      'read y@c level=ONE',
      'partition a',
      'partition c',
      'heal',
      'undo',
      'wait 1s',
    ),
  ),
  { minLength: 4, maxLength: 12 },
);

describe('the operation reported as violating a model', () => {
  it('is the one whose completion makes the history invalid', () => {
    let violations = 0;
    fc.assert(
      fc.property(anySeed, weakReadScript, (seed, lines) => {
        const session = openSeededSession('cassandra', seed);
        for (const line of lines) executeLine(session, line);
        const operations = session.operations();
        for (const name of ['linearizable', 'sequential', 'causal', 'monotonic-reads']) {
          const model = assertDefined(findModel(name), 'these are models');
          const valid = (rank: number): unknown =>
            checkOperations(model, historyAt(operations, rank), { steps: 50_000 }).valid;
          if (valid(Number.POSITIVE_INFINITY) !== false) continue;
          const op = findFirstViolation(model, operations);
          const end = operations.find(({ id }) => id === op)?.returnRank as number;
          expect([name, valid(end - 1), valid(end)]).toEqual([name, true, false]);
          violations++;
        }
      }),
      // Few random scripts have a violation, and with some seeds none does.
      { numRuns: 60, examples: [[1, ['set x 1', 'partition c', 'set x 2', 'read x@c level=ONE']]] },
    );
    expect(violations).toBeGreaterThan(0);
  });
});
