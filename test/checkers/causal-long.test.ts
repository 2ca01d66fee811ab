import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type CausalCheck,
  checkCausalConvergence,
  checkWeakCausal,
  createViewCheck,
} from '../../src/checkers/causal/checks.ts';
import { searchReadsFromSync } from '../../src/checkers/causal/reads-from-search.ts';
import { causal, causalConvergent, pram, weakCausal } from '../../src/checkers/causal.ts';
import { checkOperations } from '../../src/checkers/index.ts';
import type { Operation } from '../../src/history/operation.ts';
import { operationsToColumns } from '../../src/history/operations-to-columns.ts';
import { simulateCausalStore } from '../bench/causal-store.ts';
import {
  checkCausalModels,
  checkWithOrder,
  numberSequentially,
  readFactory,
  recordingToOperations,
  STEP_BUDGET,
  writeFactory,
} from './helpers/causal-operations.ts';

describe('causal checkers on long histories', () => {
  /**
   * Checks the bad patterns of causal convergence (CCv) over all pairs: overwritten reads and
   * ordering cycles. Requires unique written values.
   */
  function checkNaively(history: readonly Operation[]): { readonly weak: boolean; readonly convergent: boolean } {
    const n = history.length;
    const words = (n + 31) >> 5;
    const source = history.map((op) =>
      history.findIndex((other) => other.effect === 'write' && other.value === op.value && op.effect === 'read'),
    );
    const past = history.map(() => new Int32Array(words));
    const has = (set: Int32Array, i: number): boolean => (((set[i >> 5] as number) >> (i & 31)) & 1) === 1;
    // The history is already in causal order.
    for (const [i, op] of history.entries()) {
      const last = history.slice(0, i).findLastIndex(({ process }) => process === op.process);
      for (const before of [last, source[i] as number].filter((row) => row >= 0)) {
        for (let word = 0; word < words; word++)
          (past[i] as Int32Array)[word] =
            ((past[i] as Int32Array)[word] as number) | ((past[before] as Int32Array)[word] as number);
        (past[i] as Int32Array)[before >> 5] = ((past[i] as Int32Array)[before >> 5] as number) | (1 << (before & 31));
      }
    }
    const after = past.map((set) => history.flatMap((_, j) => (has(set, j) ? [j] : [])));
    let weak = true;
    for (const [i, op] of history.entries()) {
      if (op.effect !== 'read') continue;
      for (const [j, other] of history.entries()) {
        if (other.effect !== 'write' || other.key !== op.key || j === source[i] || !has(past[i] as Int32Array, j))
          continue;
        if ((source[i] as number) < 0 || has(past[j] as Int32Array, source[i] as number)) weak = false;
        else after[source[i] as number]?.push(j);
      }
    }
    const remaining = new Set(history.keys());
    for (let progressed = true; progressed; ) {
      progressed = false;
      for (const i of remaining) {
        if (after[i]?.some((j) => remaining.has(j))) continue;
        remaining.delete(i);
        progressed = true;
      }
    }
    return { weak, convergent: weak && remaining.size === 0 };
  }

  it('agree with a naive checker when reads lag far behind', () => {
    const seen = { true: 0, false: 0 };
    const shape = fc.record({
      seed: fc.nat(),
      sessions: fc.integer({ min: 2, max: 6 }),
      keys: fc.integer({ min: 1, max: 2 }),
      odd: fc.nat(),
      older: fc.nat(),
    });
    fc.assert(
      fc.property(shape, ({ seed, sessions, keys, odd: readIndex, older }) => {
        const history = recordingToOperations(simulateCausalStore(200, sessions, keys, 160, seed));
        const reads = history.filter(({ effect, value }) => effect === 'read' && value !== null);
        const read = reads[readIndex % reads.length];
        const writes = history.filter(
          (op) => op.effect === 'write' && op.key === read?.key && op.callRank < read.callRank,
        );
        const other = writes.at(-1 - (older % writes.length));
        const changed = history.map((op) => (op === read && other !== undefined ? { ...op, value: other.value } : op));
        const expected = checkNaively(changed);
        expect(checkWithOrder(weakCausal, changed).valid).toBe(expected.weak);
        expect(checkWithOrder(causalConvergent, changed).valid).toBe(expected.convergent);
        seen[`${expected.convergent}`]++;
      }),
      { numRuns: 40 },
    );
    expect(Math.min(seen.true, seen.false)).toBeGreaterThan(5);
  });

  it('find an old missed write behind many unobserved writes', () => {
    const [w, r] = [writeFactory(), readFactory()];
    const writeRange = (from: number, to: number): Operation[] =>
      Array.from({ length: to - from }, (_, i) => w('p', 'x', `p${from + i}`));
    const verdicts = (history: readonly Operation[]): unknown[] =>
      [weakCausal, causalConvergent].map((model) => checkWithOrder(model, numberSequentially(history)).valid);
    // Covers another process's write, the reader's own write, and a concurrent write that another
    // read orders.
    expect(verdicts([...writeRange(0, 100), r('q', 'x', 'p50'), r('q', 'x', 'p10')])).toEqual([false, false]);
    expect(verdicts([...writeRange(0, 100), r('q', 'x', 'p50'), r('q', 'x', 'p50')])).toEqual([true, true]);
    expect(
      verdicts([...writeRange(0, 5), r('q', 'x', 'p4'), w('q', 'x', 'q'), ...writeRange(5, 100), r('q', 'x', 'p4')]),
    ).toEqual([false, false]);
    expect(
      verdicts([...writeRange(0, 5), r('q', 'x', 'p4'), w('q', 'x', 'q'), ...writeRange(5, 100), r('q', 'x', 'q')]),
    ).toEqual([true, true]);
    expect(verdicts([w('q', 'x', 'q'), ...writeRange(0, 100), r('q', 'x', null)])).toEqual([false, false]);
    const diverged = [
      ...writeRange(0, 5),
      w('q', 'x', 'q'),
      r('s', 'x', 'q'),
      r('s', 'x', 'p4'),
      ...writeRange(5, 100),
      r('r', 'x', 'p4'),
    ];
    expect(verdicts([...diverged, r('r', 'x', 'q')])).toEqual([true, false]);
    expect(verdicts([...diverged, r('r', 'x', 'p4')])).toEqual([true, true]);
  });

  it('return an order that respects each session', () => {
    const history = recordingToOperations(simulateCausalStore(400, 5, 3, 100, 7));
    const { valid, order } = checkWithOrder(causalConvergent, history);
    expect(valid).toBe(true);
    expect([...(order ?? [])].sort((a, b) => a - b)).toEqual([...history.keys()]);
    const at = new Map((order ?? []).map((row, place) => [row, place]));
    for (const [row, op] of history.entries()) {
      const before = history.findLastIndex((other, j) => j < row && other.process === op.process);
      if (before >= 0) expect(at.get(before)).toBeLessThan(at.get(row) as number);
    }
  });

  it('take a roughly linear number of steps and do not overflow the stack', () => {
    const steps = (n: number, patterns: CausalCheck): number =>
      STEP_BUDGET -
      searchReadsFromSync(
        operationsToColumns(recordingToOperations(simulateCausalStore(n, 4, 10, 50, 7))),
        patterns,
        STEP_BUDGET,
      ).left;
    for (const patterns of [checkWeakCausal, checkCausalConvergence, createViewCheck('all'), createViewCheck('own')]) {
      expect(steps(1000, patterns)).toBeGreaterThan(1000);
      expect(steps(4000, patterns) / steps(1000, patterns)).toBeLessThan(6);
    }
    // A single causal chain through the whole history.
    const [w, r] = [writeFactory(), readFactory()];
    const chain = Array.from({ length: 9000 }, (_, i) => [
      w(`p${i % 7}`, 'x', `v${i}`),
      r(`p${(i + 1) % 7}`, 'x', `v${i}`),
    ]).flat();
    for (const [, { valid }] of checkCausalModels(chain)) expect(valid).toBe(true);
  });

  it('accept repeated values when there is no replication lag', () => {
    for (const seed of [1, 2]) {
      const history = recordingToOperations(simulateCausalStore(4000, 8, 4, 0, seed)).map((op) => ({
        ...op,
        value: toOneOfFourValues(op.value),
      }));
      for (const model of [weakCausal, causalConvergent, causal, pram])
        expect(checkWithOrder(model, history, 400_000).valid).toBe(true);
    }
  });

  it('explain a final read of the first write by the overwritten value alone', () => {
    const [w, r] = [writeFactory(), readFactory()];
    const relay = Array.from({ length: 20_000 }, (_, i) =>
      i % 2 === 0 ? w(`p${i % 5}`, 'x', `v${i}`) : r(`p${i % 5}`, 'x', `v${i - 1}`),
    );
    const history = numberSequentially([...relay, r('p4', 'x', 'v0')]);
    const verdict = checkWithOrder(causal, history, 20_000_000);
    expect(verdict).toMatchObject({
      valid: false,
      reason: expect.stringContaining('although it comes causally after'),
    });
    expect(verdict.witness).toEqual(checkWithOrder(weakCausal, history, 20_000_000).witness);
  });

  it('omit the evidence when a bare verdict is requested', () => {
    const thinAirRead = numberSequentially([readFactory()('p', 'x', 'air')]);
    for (const model of [weakCausal, causalConvergent, causal, pram])
      expect(checkOperations(model, thinAirRead, { steps: STEP_BUDGET, verdictOnly: true })).toEqual({ valid: false });
  });

  it('are undecided if the budget runs out or strings are appended to', () => {
    const [w, r] = [writeFactory(), readFactory()];
    for (const model of [weakCausal, causalConvergent, causal, pram]) {
      const short = checkWithOrder(model, numberSequentially([w('p', 'x', 'a'), r('q', 'x', 'a')]), 1);
      expect(short).toMatchObject({ valid: 'undecided', reason: 'the step budget ran out' });
    }
    const append: Operation = { ...w('p', 'x', 'a'), effect: 'append', value: 'a' };
    const text: Operation = { ...r('p', 'x', 'a'), value: 'a' };
    expect(checkWithOrder(pram, numberSequentially([append, text]))).toMatchObject({ valid: 'undecided' });
  });
});

const toOneOfFourValues = (value: Operation['value']): string | null =>
  value === null ? null : `v${Number(String(value).slice(1)) % 4}`;
