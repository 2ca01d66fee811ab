import { describe, expect, it } from 'vitest';
import type { ConsistencyModel } from '../../src/checkers/model.ts';
import { findZoneConflict } from '../../src/checkers/staleness/conflicting-value-intervals.ts';
import {
  buildValueClusters,
  indexHistory,
  relevantRowsOfKey,
} from '../../src/checkers/staleness/group-reads-by-write.ts';
import { isKAtomic } from '../../src/checkers/staleness/k-atomic-search.ts';
import { type SearchOperation, toSearchOperations } from '../../src/checkers/staleness/k-atomic-search-input.ts';
import { lowerBoundOnK, measureKAtomicity } from '../../src/checkers/staleness/k-atomicity-bounds.ts';
import { kStaleness } from '../../src/checkers/staleness/k-staleness.ts';
import { regularRegister } from '../../src/checkers/staleness/regular-register.ts';
import { tStaleness } from '../../src/checkers/staleness/t-staleness.ts';
import { isTwoAtomic } from '../../src/checkers/staleness/two-atomic.ts';
import { computeClusterZones } from '../../src/checkers/staleness/value-intervals.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { HistoryColumns } from '../../src/history/columns.ts';
import { selectRows } from '../../src/history/columns.ts';
import {
  buildColumns,
  checkModel,
  parseOperations,
  seededIntegers,
  type TestOperation,
} from './helpers/history-notation.ts';

const measureK = (...texts: readonly string[]): unknown =>
  checkModel(kStaleness, parseOperations(...texts)).figures?.[0]?.value;
const measureStalenessUs = (...texts: readonly string[]): unknown =>
  checkModel(tStaleness, parseOperations(...texts)).figures?.[0]?.value;

describe('regular', () => {
  const valid = (...texts: readonly string[]): unknown =>
    checkModel(regularRegister, parseOperations(...texts), { type: 'register' }).valid;

  it('allows the old and the new value in any order during a write', () => {
    expect(valid('p w x 1', 'q w x 2 @10-20', 'r r x 2 @11-12', 'r r x 1 @13-14', 'r r x 2 @21-22')).toBe(true);
    expect(valid('p w x 1', 'q w x 2 @10-20', 'r r x 1 @21-22')).toBe(false);
    expect(valid('p w x 1 @1-20', 'q r x nil @2-3', 'q r x 1 @4-5', 'q r x nil @6-7')).toBe(true);
    expect(valid('p w x 1', 'q r x nil')).toBe(false);
    // The write of 3 overwrites 2, but not the long concurrent write of 1.
    expect(valid('p w x 1 @1-10', 'q w x 2 @2-3', 'q w x 3 @4-5', 'r r x 2 @11-12')).toBe(false);
    expect(valid('p w x 1 @1-10', 'q w x 2 @2-3', 'q w x 3 @4-5', 'r r x 1 @11-12')).toBe(true);
  });

  it('allows either of two concurrent writes, and an unacknowledged write indefinitely', () => {
    expect(valid('p w x 1 @1-10', 'q w x 2 @2-9', 'r r x 1 @11-12', 'r r x 2 @13-14', 'r r x 1 @15-16')).toBe(true);
    expect(valid('p w x 1?', 'q w x 2', 'r r x 2', 'r r x 1', 'r r x 2')).toBe(true);
    expect(valid('p w x 1!', 'r r x 1')).toBe(false);
    expect(valid('r r x 1 @1-2', 'p w x 1 @3-4')).toBe(false);
    expect(valid('r r x 1 @1-4', 'p w x 1 @3-5')).toBe(true);
  });

  it('accepts any write of a value as the source of a read', () => {
    expect(valid('p w x 1', 'q r x 7!', 'q r x 1')).toBe(true);
    expect(valid('p w x 1', 'p w x 2', 'p w x 1', 'q r x 1')).toBe(true);
    expect(valid('p w x 1', 'p w x 2', 'p w x nil', 'q r x nil')).toBe(true);
    expect(valid('p w x 1', 'p w x nil', 'q r x 1')).toBe(false);
  });

  it('names the intervening write', () => {
    const summarize = (...texts: readonly string[]): unknown => {
      const { reason, witness } = checkModel(regularRegister, parseOperations(...texts), { type: 'register' });
      return [reason, witness];
    };
    expect(summarize('p w x 1', 'q r x 7')).toEqual(['#2 read 7, which had not been written', [1]]);
    expect(summarize('q r x 1', 'p w x 1', 'p w x 1')).toEqual(['#1 read 1 before #2 began to write it', [0, 1]]);
    expect(summarize('q r x nil @5-6', 'p w x 1 @1-2', 'p w x nil @7-8')).toEqual([
      '#2 read no value although #1 had written 1 before #2 began',
      [0, 1],
    ]);
    expect(summarize('p w x 1', 'p w x 1', 'p w x nil', 'q r x 1', 'p w x 1')).toEqual([
      '#4 read 1 although #3 had deleted it, after #2 had ended and before #4 began',
      [1, 2, 3],
    ]);
    expect(checkModel(regularRegister, parseOperations('p w x 1', 'p w x 2', 'q r x 2', 'q r x 1'))).toMatchObject({
      witness: [0, 1, 3],
      reason: '#4 read 1 although #2 had written 2, after #1 had ended and before #4 began',
    });
  });
});

describe('k-staleness', () => {
  it('counts how many versions a read is behind', () => {
    expect(measureK('p w x 1', 'q r x 1')).toBe(1);
    expect(measureK('p w x 1', 'p w x 2', 'q r x 1')).toBe(2);
    expect(measureK('p w x 1', 'p w x 2', 'p w x 3', 'q r x 1')).toBe(3);
    expect(measureK('p w x 1', 'p w x 2', 'p w x 3', 'q r x nil')).toBe(4);
    expect(measureK('p w x 1', 'p w y 1', 'p w y 2', 'q r y 1', 'q r x 1')).toBe(2);
    expect(measureK('q r x 1', 'p w x 1')).toBe(Number.POSITIVE_INFINITY);
    expect(measureK('p w x 1', 'p w x 1', 'p w x "1"', 'q r x 1')).toBe(2);
    // The expected value of a cas does not count as a read.
    expect(measureK('p w x 1', 'p w x 2', 'p c x 1 3', 'q r x 3')).toBe(1);
    // Each read could be fresh alone, but not both.
    expect(measureK('p w x 1 @1-10', 'q w x 2 @2-9', 'r r x 1 @11-12', 'r r x 2 @13-14', 'r r x 1 @15-16')).toBe(2);
    // A write with an unknown outcome may take effect at any later time.
    expect(measureK('p w x 1?', 'p w x 2', 'q r x 2', 'q r x 1')).toBe(1);
    expect(measureK('p w x 1?', 'p w x 2', 'q r x 1', 'q r x 2')).toBe(2);
  });

  it('reports the worst case', () => {
    const summarize = (...texts: readonly string[]): unknown => {
      const { valid, reason, figures } = checkModel(kStaleness, parseOperations(...texts), { type: 'register' });
      return [valid, reason, figures];
    };
    const k = (value: number): unknown => [{ name: 'k', value, unit: 'versions' }];
    expect(summarize('p w x 1', 'q r x 1')).toEqual([true, undefined, k(1)]);
    expect(
      summarize(
        'p w y 1',
        'p w y 2',
        'q r y 2',
        'p w x 1',
        'p w x 2',
        'p w x 3',
        'q r x 1',
        'p w z 1',
        'p w z 2',
        'q r z 1',
      ),
    ).toEqual([true, 'worst case: #7 read 1, which had been overwritten 2 times before it began, last by #6', k(3)]);
    expect(summarize('p w x 1 @1-10', 'q w x 2 @2-9', 'r r x 1 @11-12', 'r r x 2 @13-14', 'r r x 1 @15-16')).toEqual([
      true,
      'worst case: no order of #1, #2, #4 and #5 lets every read return the newest value',
      k(2),
    ]);
    expect(summarize('p w x 1', 'q r x 7', 'p w x 2')).toEqual([
      false,
      '#2 read 7, which had not been written',
      k(Number.POSITIVE_INFINITY),
    ]);
    expect(summarize('q r x 1', 'p w x 1')).toEqual([
      false,
      '#1 read 1 before #2 began to write it',
      k(Number.POSITIVE_INFINITY),
    ]);
  });

  it('checks a bound and returns a witness if it is exceeded', () => {
    const history = parseOperations('p w x 1', 'p w x 2', 'p w x 3', 'r r x 3', 'p w x 4', 'q r x 1', 'q r x 4');
    expect(checkModel(kStaleness, history)).toMatchObject({
      valid: true,
      figures: [{ name: 'k', value: 4, unit: 'versions' }],
    });
    expect(checkModel(kStaleness, history, { bound: 4 }).valid).toBe(true);
    expect(checkModel(kStaleness, history, { bound: 3 })).toMatchObject({
      valid: false,
      witness: [0, 1, 2, 4, 5],
      reason: '#6 read 1, which had been overwritten 3 times before it began, last by #5',
    });
    expect(
      checkModel(kStaleness, parseOperations('p w x 1', 'p w x 1', 'p w x 2', 'q r x 1'), { bound: 1 }).reason,
    ).toBe('no order of #1, #2, #3 and #4 lets every read return one of the 1 newest values');
    const two = checkModel(kStaleness, history, { bound: 2 });
    expect(two.witness).toHaveLength(4);
    expect(checkModel(kStaleness, selectRows(buildColumns(history), two.witness as number[]), { bound: 2 }).valid).toBe(
      false,
    );
  });

  it('reports a range if the budget runs out', () => {
    // Forty concurrent writes of twenty values, and reads that cycle through them.
    const history: TestOperation[] = Array.from({ length: 40 }, (_, i) => writeAt(i, String(i % 20), 1 + i, 100 + i));
    for (let i = 0; i < 60; i++) history.push(readAt(String((i * 7) % 20), 200 + 2 * i, 201 + 2 * i));
    const { valid, reason, figures } = checkModel(kStaleness, history, { steps: 2000 });
    expect(valid).toBe(true);
    expect(figures?.map(({ name }) => name)).toEqual(['k', 'k-at-most']);
    expect(figures?.[1]?.value).toBeGreaterThan(figures?.[0]?.value as number);
    expect(reason).toContain('at least');
    const least = figures?.[0]?.value as number;
    expect(checkModel(kStaleness, history, { steps: 2000, bound: least }).valid).toBe('undecided');
    expect(checkModel(kStaleness, history, { steps: 2000, bound: 3 })).toMatchObject({
      valid: 'undecided',
      reason: expect.stringContaining('at least'),
    });
  });
});

describe('the k-atomicity search', () => {
  it('takes no extra steps for duplicate writes with unknown outcomes', () => {
    const steps = (unknown: number): number => {
      const duplicates = Array.from({ length: unknown }, (_, i) => searchWrite(1, 3 + i, Number.POSITIVE_INFINITY));
      const reads = [2, 3, 2, 1].map((value, i) => ({ ...searchWrite(value, 70 + 2 * i, 71 + 2 * i), read: true }));
      const remaining = { steps: 10_000 };
      expect(
        runToCompletion(
          isKAtomic(
            [searchWrite(1, 1, 2), ...duplicates, searchWrite(2, 50, 60), searchWrite(3, 51, 61), ...reads],
            1,
            remaining,
          ),
        ),
      ).toBe(false);
      return 10_000 - remaining.steps;
    };
    expect(steps(16)).toBe(steps(1));
  });
});

describe('string appends', () => {
  const kv = { type: 'kv' };
  const measure = (model: ConsistencyModel, ...texts: readonly string[]): unknown => {
    const { valid, reason, figures } = checkModel(model, parseOperations(...texts), kv);
    return valid === true ? (figures?.[0]?.value ?? true) : [valid, reason];
  };

  it('create a new version by extending the previous one', () => {
    const both = ['p w x a', 'p + x b'];
    expect(measure(kStaleness, ...both, 'q r x ab')).toBe(1);
    expect(measure(kStaleness, ...both, 'q r x a')).toBe(2);
    expect(measure(kStaleness, ...both, 'q r x nil')).toBe(3);
    expect(measure(kStaleness, ...both, 'q r x ba')).toEqual([
      false,
      'no order of #1, #2 and #3 lets every read return a value that the key once held',
    ]);
    expect(measure(tStaleness, 'p w x a @1-2', 'p + x b @3-4', 'q r x a @24-25')).toBe(20);
    expect(measure(tStaleness, ...both, 'q r x ba')).toEqual([
      false,
      'no order of #1, #2 and #3 explains the values read, however much staleness is allowed',
    ]);
    expect(measure(regularRegister, 'p w x a @1-2', 'p + x b @3-9', 'q r x ab @4-5', 'q r x a @6-7')).toBe(true);
    expect(measure(regularRegister, ...both, 'q r x a')).toEqual([
      false,
      '#3 read "a", which no order of #1 and #2 produces',
    ]);
    expect(measure(regularRegister, ...both, 'q r x c')).toEqual([false, '#3 read "c", which had not been written']);
  });

  it('with unknown outcomes may or may not be visible', () => {
    for (const found of ['a', 'ab', 'abc', 'ac'])
      expect(measure(kStaleness, 'p w x a', 'p + x b?', 'q + x c?', `r r x ${found}`)).toBe(1);
    expect(measure(kStaleness, 'p w x a', 'p + x b?', 'q + x c?', 'r r x ac', 'r r x acb', 'r r x ac')).toBe(2);
  });

  it('appear in the witness', () => {
    const history = parseOperations('p w x a', 'p + x b', 'p w y c', 'p + x d', 'q r x abd', 'q r x a');
    expect(checkModel(kStaleness, history, { ...kv, bound: 1 }).witness).toEqual([0, 1, 5]);
    expect(checkModel(kStaleness, history, { ...kv, bound: 2 }).witness).toEqual([0, 1, 3, 5]);
    expect(checkModel(regularRegister, history, kv).witness).toEqual([0, 3, 5]);
  });

  it('exclude a key from measurement if there are more than 100', () => {
    const many = Array.from({ length: 101 }, () => 'p + x a');
    for (const model of [kStaleness, tStaleness, regularRegister])
      expect(checkModel(model, parseOperations(...many), kv)).toMatchObject({
        valid: 'undecided',
        reason: expect.stringContaining('100 operations on a string with appends'),
      });
    expect(checkModel(kStaleness, parseOperations(...many.slice(1)), kv).valid).toBe(true);
    expect(checkModel(kStaleness, parseOperations('p w y a', 'p w y b', 'q r y a', ...many), kv)).toMatchObject({
      figures: [{ name: 'k', value: 2 }],
    });
  });
});

describe('t-staleness', () => {
  it('measures from the return of the newer write to the call of the read', () => {
    expect(measureStalenessUs('p w x 1 @0-10', 'p w x 2 @20-30', 'q r x 1 @40-50')).toBe(10);
    expect(measureStalenessUs('p w x 1 @0-10', 'p w x 2 @20-30', 'q r x 1 @30-50')).toBe(0);
    expect(measureStalenessUs('p w x 1 @0-10', 'p w x 2 @20-30', 'q r x nil @1040-1050')).toBe(1030);
    expect(measureStalenessUs('p w x 1 @0-10', 'p w x 2 @20-90', 'r r x 2 @25-35', 'q r x 1 @40-50')).toBe(5);
    expect(measureStalenessUs('q r x 1 @0-10', 'p w x 1 @20-30')).toBe(Number.POSITIVE_INFINITY);
    // The resolution is one microsecond, and only the read is shifted.
    expect(measureStalenessUs('p w x 1 @0-10', 'p w x 2 @20-30', 'q r x 1 @31-50')).toBe(1);
    expect(measureStalenessUs('p w x 1 @0-10', 'p w x 2 @11-20', 'p w x 2 @21-22', 'q r x 1 @30-31')).toBe(10);
    // Touching intervals are concurrent.
    expect(measureStalenessUs('q r x 1 @0-10', 'p w x 1 @10-20')).toBe(0);
  });

  it('checks a bound', () => {
    const history = parseOperations('p w x 1 @0-10', 'p w x 2 @20-30', 'q r x 1 @1040-1050', 'q r x 2 @1060-1070');
    expect(checkModel(tStaleness, history, { bound: 1010 }).valid).toBe(true);
    expect(checkModel(tStaleness, history, { bound: 1009 })).toMatchObject({
      valid: false,
      witness: [0, 1, 2],
      reason:
        '#3 read 1, 1 ms after #2 had written 2; reversing the order of the writes would not reduce the staleness',
      figures: [{ name: 'staleness', value: 1010, unit: 'us' }],
    });
  });

  it('reports the worst case', () => {
    const summarize = (...texts: readonly string[]): unknown => {
      const { valid, reason, figures } = checkModel(tStaleness, parseOperations(...texts), { type: 'register' });
      return [valid, reason, figures];
    };
    const staleness = (value: number): unknown => [{ name: 'staleness', value, unit: 'us' }];
    expect(summarize('p w x 1 @0-10', 'q r x 1 @20-30')).toEqual([true, undefined, staleness(0)]);
    const y = ['p w y 1 @0-10', 'p w y 2 @20-30', 'q r y 1 @33-35'];
    const x = ['p w x 1 @40-50', 'p w x 2 @60-70', 'q r x 1 @80-90'];
    expect(summarize(...y, ...x)).toEqual([
      true,
      'worst case: #6 read 1, 0.01 ms after #5 had written 2; reversing the order of the writes would not reduce the staleness',
      staleness(10),
    ]);
    expect(
      summarize('p w x 1 @0-10', 'p w x 2 @20-90', 'r r x 2 @25-35', 'q r x 1 @40-50', 'r r x nil @95-99'),
    ).toEqual([
      true,
      'worst case: #5 read no value, 0.085 ms after #1 had written 1; reversing the order of the writes would not reduce the staleness',
      staleness(85),
    ]);
    expect(summarize('p w x 1 @0-10', 'p w x 2 @20-90', 'r r x 2 @25-35', 'q r x 1 @40-50')).toEqual([
      true,
      'worst case: #4 read 1, 0.005 ms after #3 had read 2; reversing the order of the writes would not reduce the staleness',
      staleness(5),
    ]);
  });

  it('reports a range if the budget runs out', () => {
    const history: TestOperation[] = Array.from({ length: 40 }, (_, i) => writeAt(i, String(i % 20), 1 + i, 100 + i));
    for (let i = 0; i < 60; i++) history.push(readAt(String((i * 7) % 20), 200 + 2 * i, 201 + 2 * i));
    const { valid, figures } = checkModel(tStaleness, history, { steps: 20_000 });
    expect([valid, figures?.map(({ name }) => name)]).toEqual([true, ['staleness', 'staleness-at-most']]);
    expect(checkModel(tStaleness, history, { steps: 2000, bound: 1 })).toMatchObject({
      valid: 'undecided',
      reason: 'reads are at least 0 s stale, and the step budget ran out',
    });
    expect(checkModel(tStaleness, history, { steps: 20_000, bound: figures?.[0]?.value as number }).valid).toBe(
      'undecided',
    );
  });

  it('requires consistent timestamps', () => {
    const { callUs: _, returnUs: __, ...columns } = buildColumns(parseOperations('p w x 1', 'q r x 1'));
    expect(checkModel(tStaleness, columns)).toMatchObject({
      valid: 'undecided',
      reason: expect.stringContaining('has no timestamps'),
    });
    // The return time of an operation with an unknown outcome is ignored.
    const open = buildColumns(parseOperations('p w x 1?', 'p w x 2', 'q r x 2', 'q r x 1'));
    expect(
      checkModel(tStaleness, { ...open, returnUs: (open.returnUs as Float64Array).with(0, 2) }).figures?.[0]?.value,
    ).toBe(0);
    const reversed = { ...columns, callUs: Float64Array.of(9, 3), returnUs: Float64Array.of(10, 4) };
    expect(checkModel(tStaleness, reversed)).toMatchObject({
      valid: 'undecided',
      reason: expect.stringContaining('contradict'),
    });
  });
});

/** A write in the input format of the k-atomicity search. */
function searchWrite(value: number, call: number, end: number): SearchOperation {
  return { read: false, appends: false, value, call, end };
}

function writeAt(process: number, value: string, call: number, end: number): TestOperation {
  return { process: `p${process}`, effect: 'write', key: 'x', value, status: 'ok', call, return: end };
}

function readAt(value: string | null, call: number, end: number): TestOperation {
  return { process: 'reader', effect: 'read', key: 'x', value, status: 'ok', call, return: end };
}

/**
 * Generates overlapping writes of distinct values, a few with unknown outcomes, and reads of one of
 * the last `depth` values.
 */
function randomHistory(
  next: (below: number) => number,
  operations: number,
  width: number,
  depth: number,
): HistoryColumns {
  const written: (string | null)[] = [null];
  return buildColumns(
    Array.from({ length: operations }, (_, i): TestOperation => {
      const call = 10 * i + next(9);
      const write = next(2) === 0;
      const value = write ? String(i) : (written[Math.max(0, written.length - 1 - next(depth))] as string | null);
      if (write) written.push(value);
      const status = write && next(12) === 0 ? 'unknown' : 'ok';
      const compared =
        write && next(6) === 0 ? ({ effect: 'cas', expected: written[next(written.length)] ?? 'nil' } as const) : {};
      const effect = write ? 'write' : 'read';
      return {
        process: `p${i}`,
        effect,
        key: 'x',
        value,
        status,
        call,
        return: call + 1 + next(10 * width),
        ...compared,
      };
    }),
  );
}

describe('on longer histories with distinct values', () => {
  const next = seededIntegers(5);
  const histories = Array.from({ length: 260 }, (_, i) => randomHistory(next, 10 + next(50), 1 + (i % 4), 1 + (i % 5)));
  const budget = () => ({ steps: 200_000 });

  it('zones, limited backtracking and the search agree', () => {
    const seen = new Map<string, number>();
    const count = (label: string): unknown => seen.set(label, (seen.get(label) ?? 0) + 1);
    for (const columns of histories) {
      const history = indexHistory(columns);
      if (history.thinAirRead[0] !== -1) continue;
      const rows = relevantRowsOfKey(history, 0);
      const clusters = buildValueClusters(history, rows);
      const searched = [1, 2, 3].map((bound) =>
        runToCompletion(isKAtomic(toSearchOperations(columns, rows, false).ops, bound, budget())),
      );
      const zones = computeClusterZones(columns, clusters);
      expect(findZoneConflict(zones) === undefined).toBe(searched[0]);
      expect(runToCompletion(isTwoAtomic(columns, clusters, budget()))).toBe(searched[1]);
      const { min, max } = runToCompletion(measureKAtomicity(history, 0, budget()));
      expect(min).toBe(max);
      for (const steps of [1, 8, 30]) {
        const lowBudget = runToCompletion(measureKAtomicity(history, 0, { steps }));
        expect(lowBudget.min).toBeLessThanOrEqual(min);
        expect(lowBudget.max).toBeGreaterThanOrEqual(min);
      }
      expect(min <= 3).toBe(searched[2]);
      expect(lowerBoundOnK(columns, clusters, zones).versions).toBeLessThanOrEqual(min);
      count(`k ${Math.min(min, 4)}`);
    }
    expect([...seen.keys()].sort()).toEqual(['k 1', 'k 2', 'k 3', 'k 4']);
    expect(Math.min(...seen.values())).toBeGreaterThan(10);
  });

  it('each witness is itself invalid', () => {
    let found = 0;
    for (const columns of histories.slice(0, 120)) {
      for (const model of [kStaleness, tStaleness, regularRegister]) {
        const figure = checkModel(model, columns, { type: 'cas-register' }).figures?.[0]?.value ?? 0;
        const bound = figure - 1;
        if (bound < 0 && model !== regularRegister) continue;
        const { valid, witness } = checkModel(model, columns, { type: 'cas-register', bound });
        if (model !== regularRegister && figure > 1) expect(valid).toBe(false);
        if (witness === undefined) continue;
        found++;
        expect(checkModel(model, selectRows(columns, witness), { type: 'cas-register', bound }).valid).toBe(false);
      }
    }
    expect(found).toBeGreaterThan(150);
  });

  it('the 2-atomicity check takes a roughly linear number of steps', () => {
    const steps = (length: number): number => {
      const columns = randomHistory(seededIntegers(9), length, 1, 2);
      const history = indexHistory(columns);
      const remaining = { steps: 10_000_000 };
      expect(
        runToCompletion(isTwoAtomic(columns, buildValueClusters(history, relevantRowsOfKey(history, 0)), remaining)),
      ).toBeDefined();
      return 10_000_000 - remaining.steps;
    };
    expect(steps(8_000)).toBeLessThan(6 * steps(2_000));
  });
});
