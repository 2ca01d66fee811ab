import fc from 'fast-check';
import { expect, it } from 'vitest';
import { check } from '../../src/library/index.ts';
import { propertyRuns } from '../harness/run-counts.ts';

// Redis and HBase answer an increment with the new sum. The judge here tries every order, and shares no code with the
// checkers.

const anyStep = fc.record({
  client: fc.constantFrom('ana', 'bo', 'cy'),
  kind: fc.constantFrom('add', 'add', 'add', 'read'),
  amount: fc.constantFrom(1, 1, 2, -1),
  error: fc.constantFrom(0, 0, 0, 0, 1, -1),
  length: fc.integer({ min: 0, max: 3 }),
  isUnknown: fc.constantFrom(false, false, false, false, true),
});

/** Rows whose results are nearly those of one counter. Each client's operations follow each other. */
function toRows(steps) {
  let sum = 0;
  return steps.map(({ client, kind, amount, error, length, isUnknown }, i) => {
    const next = steps.findIndex((step, j) => j > i && step.client === client);
    const end = 10 * Math.min(i + length, next < 0 ? i + length : next - 1) + 1 + i;
    const row = { n: i + 1, kind, client, key: 'n', call: 10 * i, return: end, outcome: 'ok' };
    if (kind === 'read') return { ...row, value: sum + error };
    sum += amount;
    if (isUnknown && next < 0) return { ...row, value: amount, outcome: 'unknown', return: undefined };
    return { ...row, value: amount, sum: sum + error };
  });
}

function hasOrder(rows, precedes, sum = 0) {
  if (rows.every(({ outcome }) => outcome === 'unknown')) return true;
  return rows.some((row) => {
    const others = rows.filter((other) => other !== row);
    const after = row.kind === 'add' ? sum + row.value : sum;
    const result = row.kind === 'add' ? (row.sum ?? after) : row.value;
    return result === after && !others.some((other) => precedes(other, row)) && hasOrder(others, precedes, after);
  });
}

it.each([
  ['linearizable', (a, b) => a.return < b.call],
  ['sequential', (a, b) => a.client === b.client && a.n < b.n],
])('%s checks the sums that increments returned', (model, precedes) => {
  const verdicts = new Set();
  fc.assert(
    fc.property(fc.array(anyStep, { minLength: 2, maxLength: 7 }), (steps) => {
      fc.pre(steps.some(({ kind }) => kind === 'add'));
      const rows = toRows(steps);
      const { valid } = check(rows, { models: model });
      expect(valid).toBe(hasOrder(rows, precedes));
      verdicts.add(valid);
    }),
    propertyRuns(6000),
  );
  expect(verdicts).toEqual(new Set([true, false]));
});
