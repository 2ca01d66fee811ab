import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations } from '../../src/checkers/index.ts';
import { linearizable } from '../../src/checkers/linearizable.ts';
import type { Verdict } from '../../src/checkers/model.ts';
import type { Operation } from '../../src/history/operation.ts';
import { anyRegisterHistory, registerOracle } from './helpers/register-histories.ts';
import { anyStringHistory, stringOracle } from './helpers/string-histories.ts';

type Oracle = (history: readonly Operation[]) => boolean;

function checkSorted(history: readonly Operation[]): {
  readonly sorted: readonly Operation[];
  readonly verdict: Verdict;
} {
  const sorted = history.toSorted((a, b) => a.callRank - b.callRank);
  return { sorted, verdict: checkOperations(linearizable, sorted, { steps: 1_000_000, order: true }) };
}

/** The history up to a rank. Operations still open at that point get an unknown outcome. */
function prefixUpTo(history: readonly Operation[], rank: number): Operation[] {
  return history.flatMap((op) => {
    if (op.callRank > rank) return [];
    if (op.returnRank <= rank) return [op];
    const { compared, ...rest } = op;
    return [{ ...rest, status: 'unknown' as const, returnRank: Number.POSITIVE_INFINITY }];
  });
}

/**
 * Checks every verdict and its evidence, and that both valid and invalid histories were generated.
 */
function expectAgreesWithOracle(histories: fc.Arbitrary<readonly Operation[]>, oracle: Oracle, numRuns: number): void {
  const seen = new Set<boolean>();
  fc.assert(
    fc.property(histories, (history) => {
      const { sorted, verdict } = checkSorted(history);
      const valid = oracle(sorted);
      seen.add(valid);
      expect(verdict.valid).toBe(valid);
      if (valid) expectLegalOrder(sorted, verdict.order ?? []);
      else expectValidRefutation(sorted, verdict, oracle);
    }),
    { numRuns },
  );
  expect(seen.size).toBe(2);
}

/**
 * The order must contain every completed operation exactly once, respect real time and reproduce
 * every result.
 */
function expectLegalOrder(history: readonly Operation[], order: readonly number[]): void {
  expect(new Set(order).size).toBe(order.length);
  const required = history.flatMap((op, row) => (op.status === 'ok' || op.compared === true ? [row] : []));
  expect(order).toEqual(expect.arrayContaining(required));
  const hasAppends = history.some(({ effect }) => effect === 'append');
  const texts = new Map<string, string>();
  let latest = 0;
  for (const row of order) {
    const op = history[row] as Operation;
    expect(op.returnRank).toBeGreaterThan(latest);
    latest = Math.max(latest, op.callRank);
    const current = texts.get(op.key) ?? '';
    const value = String(op.value ?? '');
    if (op.effect === 'read') expect(current).toBe(value);
    else if (op.status === 'fail') expect(current).not.toBe(op.expected ?? '');
    else if (op.effect === 'cas') expect(current).toBe(op.expected ?? '');
    if (op.effect !== 'read' && op.status !== 'fail')
      texts.set(op.key, hasAppends && op.effect === 'append' ? current + value : value);
  }
}

/**
 * The reported prefix must be the longest valid one, the witness must be invalid, and the unplaced
 * operation must be unable to return next.
 */
function expectValidRefutation(history: readonly Operation[], verdict: Verdict, oracle: Oracle): void {
  const ranks = history
    .flatMap((op) => [op.callRank, op.returnRank])
    .filter((rank) => rank !== Number.POSITIVE_INFINITY);
  ranks.sort((a, b) => a - b);
  const { prefix = -1, witness = [], unplaced = [] } = verdict;
  const failingRank = ranks[prefix] as number;
  expect(oracle(prefixUpTo(history, failingRank - 0.5))).toBe(true);
  expect(oracle(prefixUpTo(history, failingRank))).toBe(false);
  expect(oracle(witness.map((row) => history[row] as Operation))).toBe(false);
  // Keys are checked independently, so only the failing key matters.
  const key = history.find((op) => op.returnRank === failingRank)?.key;
  const unplaceable = history.flatMap((op, row) => {
    if (op.key !== key || op.callRank > failingRank || op.returnRank < failingRank) return [];
    if (op.returnRank === failingRank) return [row];
    if (op.status !== 'ok' && op.compared !== true) return [];
    const returned = prefixUpTo(history, failingRank - 0.5).map((other) =>
      other.id === op.id ? { ...op, returnRank: failingRank } : other,
    );
    return oracle(returned) ? [] : [row];
  });
  expect(unplaced).toHaveLength(1);
  expect(unplaceable).toEqual(expect.arrayContaining([...unplaced]));
}

const splitAcrossTwoKeys = (
  histories: fc.Arbitrary<readonly Operation[]>,
  keys: fc.Arbitrary<readonly boolean[]>,
): fc.Arbitrary<readonly Operation[]> =>
  fc
    .tuple(histories, keys)
    .map(([history, other]) => history.map((op, i) => (other[i] === true ? { ...op, key: 'y' } : op)));
const byKey =
  (oracle: Oracle): Oracle =>
  (history) =>
    ['x', 'y'].every((key) => oracle(history.filter((op) => op.key === key)));

describe('the evidence for a linearizability verdict', () => {
  it('is a legal order, or a witness and the longest valid prefix', () => {
    expectAgreesWithOracle(anyRegisterHistory(7), registerOracle, 1000);
    expectAgreesWithOracle(anyRegisterHistory(7, ['ok', 'ok', 'unknown', 'fail']), registerOracle, 1000);
  });

  it('distinguishes identical operations with unknown outcomes', () => {
    const op = (
      id: number,
      effect: Operation['effect'],
      value: string,
      callRank: number,
      returnRank: number,
    ): Operation => ({
      ...{ id, process: `p${id}`, client: `p${id}`, node: 0, effect, key: 'x', value, callRank, returnRank },
      ...{ status: returnRank === Number.POSITIVE_INFINITY ? 'unknown' : 'ok', callUs: callRank, returnUs: returnRank },
    });
    const never = Number.POSITIVE_INFINITY;
    const history = [
      ...[op(1, 'write', 'a', 1, never), op(2, 'write', 'a', 2, never), op(3, 'read', 'a', 3, 4)],
      ...[op(4, 'write', 'b', 5, 6), op(5, 'read', 'b', 7, 8), op(6, 'read', 'a', 9, 10)],
    ];
    expect(checkSorted(history).verdict.valid).toBe(true);
    expectLegalOrder(history, checkSorted(history).verdict.order ?? []);
  });

  it('is correct when written values are unique', () => {
    const once = anyRegisterHistory(7).map((history) =>
      history.map((op) =>
        op.effect === 'read' ? op : { ...op, effect: 'write' as const, value: `${op.value}${op.id}`, compared: false },
      ),
    );
    const read = once.map((history) => {
      const values = [null, ...history.flatMap((op) => (op.effect === 'read' ? [] : [op.value]))];
      return history.map((op) =>
        op.effect === 'read' ? { ...op, value: values[(op.id * 7) % values.length] ?? null } : op,
      );
    });
    expectAgreesWithOracle(read, registerOracle, 1200);
  });

  it('is correct for two registers', () => {
    expectAgreesWithOracle(
      splitAcrossTwoKeys(anyRegisterHistory(7), fc.array(fc.boolean(), { minLength: 7, maxLength: 7 })),
      byKey(registerOracle),
      800,
    );
  });

  it('is correct for string appends', () => {
    const appending = (kind: 'any' | 'marked'): fc.Arbitrary<readonly Operation[]> =>
      anyStringHistory(6, kind).filter((history) => history.some(({ effect }) => effect === 'append'));
    expectAgreesWithOracle(appending('any'), stringOracle, 500);
    expectAgreesWithOracle(appending('marked'), stringOracle, 500);
  });
});
