import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../src/checkers/model.ts';
import { checkSerializability } from '../../src/checkers/transactions/check.ts';
import { extractTransactions } from '../../src/checkers/transactions/subhistory.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import {
  anyTransactions,
  anyTransactionsWithRandomReads,
  type MicroOp,
  serializabilityOracle,
  simulateTransactions,
  type Txn,
  toTransactionHistory,
} from './helpers/transaction-histories.ts';

const STEPS = 1_000_000;

function check(type: 'list-append' | 'rw-register', txns: readonly Txn[], realTime: boolean): Verdict {
  return runToCompletion(
    checkSerializability(toTransactionHistory(type, txns), { steps: STEPS, order: true }, realTime),
  );
}

/**
 * Asserts that the verdict matches the oracle, that any order is legal, and that any witness is
 * itself invalid.
 */
function expectMatchesOracle(type: 'list-append' | 'rw-register', txns: readonly Txn[], realTime: boolean): void {
  const { valid, order, witness, reason, figures, prefix, unplaced } = check(type, txns, realTime);
  expect(valid).toBe(serializabilityOracle(txns, realTime));
  const rows = txns.toSorted((a, b) => a.call - b.call);
  if (valid === true) {
    const ordered = (order ?? []).map((row) => rows[row] as Txn);
    expect(ordered.filter(({ status }) => status === 'ok')).toHaveLength(
      txns.filter(({ status }) => status === 'ok').length,
    );
    // Sequential timestamps force the oracle to use exactly this order.
    expect(
      serializabilityOracle(
        ordered.map((txn, i) => ({ ...txn, status: 'ok' as const, ops: knownOps(txn), call: 2 * i, ret: 2 * i + 1 })),
        true,
      ),
    ).toBe(true);
    if (realTime)
      for (const [i, txn] of ordered.entries())
        for (const later of ordered.slice(i)) expect(later.status === 'ok' && later.ret < txn.call).toBe(false);
    return;
  }
  expect(figures?.length).toBeGreaterThan(0);
  expect(reason).not.toBe('');
  const witnessTxns = (witness ?? []).map((row) => rows[row] as Txn);
  expect(witnessTxns.length).toBeGreaterThan(0);
  expect(check(type, witnessTxns, realTime).valid).toBe(false);
  if (!realTime) return;
  // The first event after the longest valid prefix is the return of the unplaced row.
  const [last] = unplaced ?? [];
  expect(rows[last as number]?.ret).toBe((prefix as number) + 1);
  expect(serializabilityOracle(prefixUpTo(txns, prefix as number), true)).toBe(true);
  expect(serializabilityOracle(prefixUpTo(txns, (prefix as number) + 1), true)).toBe(false);
}

/** The history up to a rank. Transactions still open at that point get an unknown outcome. */
function prefixUpTo(txns: readonly Txn[], rank: number): readonly Txn[] {
  return txns.filter(({ call }) => call <= rank).map((txn) => (txn.ret <= rank ? txn : { ...txn, status: 'unknown' }));
}

/** Drops the reads of a transaction whose outcome is unknown. */
function knownOps({ ops, status }: Txn): Txn['ops'] {
  return status === 'ok' ? ops : ops.filter(([f]) => f !== 'r');
}

for (const type of ['list-append', 'rw-register'] as const) {
  describe(`transactions over a ${type}`, () => {
    for (const realTime of [false, true]) {
      for (const repeats of [false, true]) {
        it(`agree with the definition ${realTime ? 'in real time' : 'in any order'}${repeats ? ' with repeated values' : ''}`, () => {
          fc.assert(
            fc.property(anyTransactions({ type, maxTransactions: 5, repeats }), (txns) =>
              expectMatchesOracle(type, txns, realTime),
            ),
            { numRuns: 500 },
          );
        });
      }
    }
  });
}

describe('register transactions with random read results', () => {
  for (const realTime of [false, true]) {
    it(`agree with the definition ${realTime ? 'in real time' : 'in any order'}`, () => {
      fc.assert(
        fc.property(anyTransactionsWithRandomReads(6), (txns) => expectMatchesOracle('rw-register', txns, realTime)),
        { numRuns: 1000 },
      );
    });
  }
});

describe('a subhistory', () => {
  it('is valid if the whole history is', () => {
    const types = fc.constantFrom('list-append' as const, 'rw-register' as const);
    const anyCase = fc
      .tuple(types, fc.boolean())
      .chain(([type, repeats]) => fc.tuple(fc.constant(type), anyTransactions({ type, maxTransactions: 5, repeats })));
    fc.assert(
      fc.property(anyCase, fc.boolean(), fc.nat(31), ([type, txns], realTime, bits) => {
        fc.pre(serializabilityOracle(txns, realTime));
        const whole = toTransactionHistory(type, txns);
        const rows = txns.map((_, row) => row).filter((row) => ((bits >> row) & 1) === 1);
        expect(
          runToCompletion(
            checkSerializability(
              runToCompletion(extractTransactions(whole, rows, realTime)).recorded,
              { steps: STEPS },
              realTime,
            ),
          ).valid,
        ).toBe(true);
      }),
      { numRuns: 500 },
    );
  });
});

describe('a long history of registers', () => {
  it.each([1, 2, 3])('is ordered in a few steps per transaction, including backtracking (seed %i)', (seed) => {
    const history = toTransactionHistory('rw-register', simulateTransactions(1500, 12, seed));
    for (const realTime of [false, true]) {
      const { valid } = runToCompletion(checkSerializability(history, { steps: 1500 * 16 }, realTime));
      expect(valid).toBe(true);
    }
  });
});

describe('one stale read in a long history of registers', () => {
  it.each([2, 3])('can violate serializability, with a small witness (seed %i)', (seed) => {
    const txns = withStaleRead(simulateTransactions(1500, 12, seed));
    const {
      valid,
      witness = [],
      reason,
    } = runToCompletion(checkSerializability(toTransactionHistory('rw-register', txns), { steps: 1500 * 256 }, false));
    expect([valid, reason?.startsWith('G')]).toEqual([false, true]);
    expect(witness.length).toBeLessThan(40);
    const rows = txns.toSorted((a, b) => a.call - b.call);
    const witnessTxns = witness.map((row) => rows[row] as Txn);
    expect(check('rw-register', withoutExternalReads(witnessTxns), false).valid).toBe(false);
    // The witness is minimal.
    for (const removed of witnessTxns)
      expect(
        check('rw-register', withoutExternalReads(witnessTxns.filter((other) => other !== removed)), false).valid,
      ).toBe(true);
  });

  it('can violate only strict serializability', () => {
    const history = toTransactionHistory('rw-register', withStaleRead(simulateTransactions(1500, 12, 4)));
    expect(runToCompletion(checkSerializability(history, { steps: 1500 * 256 }, false)).valid).toBe(true);
    expect(runToCompletion(checkSerializability(history, { steps: 1500 * 256 }, true)).valid).toBe(false);
  });
});

/** Makes the first eligible read in the second half return the eighth-newest version. */
function withStaleRead(txns: readonly Txn[]): readonly Txn[] {
  const versions = new Map<string, MicroOp[2][]>();
  const rows = txns.toSorted((a, b) => a.call - b.call);
  let done = false;
  return rows.map((txn, row) => {
    const touched = new Set<string>();
    const ops = txn.ops.map(([f, key, value]): MicroOp => {
      const before = versions.get(key) ?? [];
      versions.set(key, before);
      if (f === 'w') before.push(value);
      const old = before.at(-8);
      const stale =
        !done && f === 'r' && row > rows.length / 2 && !touched.has(key) && txn.ops.length > 1 && old !== undefined;
      touched.add(key);
      if (!stale) return [f, key, value];
      done = true;
      return [f, key, old];
    });
    return { ...txn, ops };
  });
}

/** Removes reads of values that none of these transactions wrote. */
function withoutExternalReads(txns: readonly Txn[]): readonly Txn[] {
  const wrote = new Set(
    txns.flatMap(({ ops }) => ops.flatMap(([f, key, value]) => (f === 'w' ? [`${key} ${String(value)}`] : []))),
  );
  return txns.map((txn) => ({
    ...txn,
    ops: txn.ops.filter(([f, key, value]) => f === 'w' || value === null || wrote.has(`${key} ${String(value)}`)),
  }));
}
