import { describe, expect, it } from 'vitest';
import { linearizable } from '../../src/checkers/linearizable.ts';
import type { Verdict } from '../../src/checkers/model.ts';
import { decideBySearch } from '../../src/checkers/objects/decide.ts';
import { objectHistoryOf } from '../../src/checkers/objects/object-history.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { Operation } from '../../src/history/operation.ts';
import { findDataType } from './helpers/data-types.ts';
import {
  columnsOfHistory,
  generateObjectHistory,
  hasLegalOrder,
  isLegalOrder,
  OBJECT_TYPES,
  type ObjectHistoryOptions,
  precedesInRealTime,
  SeededRandom,
} from './helpers/object-histories.ts';

function check(type: string, operations: readonly Operation[], steps = 1_000_000): Verdict {
  const columns = columnsOfHistory(operations);
  const dataType = findDataType(type);
  if (dataType === undefined) throw new Error(`no type ${type}`);
  return runToCompletion(
    linearizable.check({ columns, types: columns.keys.map(() => dataType) }, { steps, order: true }),
  );
}

const SHAPES: readonly ObjectHistoryOptions[] = [
  { operations: 6, processes: 3, keys: 1, unknown: 0, mutated: 60, values: 0 },
  { operations: 7, processes: 3, keys: 1, unknown: 20, mutated: 50, values: 0 },
  { operations: 6, processes: 4, keys: 1, unknown: 30, mutated: 50, values: 2 },
  { operations: 7, processes: 3, keys: 1, unknown: 10, mutated: 50, values: 3 },
];
const RUNS = 350;

describe.each(OBJECT_TYPES)('linearizability of a %s', (type) => {
  it.each(SHAPES)('matches the oracle: %o', (shape) => {
    const seen = { valid: 0, invalid: 0 };
    for (let seed = 1; seed <= RUNS; seed++) {
      const operations = generateObjectHistory([type], new SeededRandom(seed), shape);
      const verdict = check(type, operations);
      const valid = hasLegalOrder(() => type, operations, precedesInRealTime);
      const context = JSON.stringify({
        seed,
        operations: operations.map((op) => [
          op.id,
          op.process,
          op.effect,
          op.value,
          op.status,
          op.callRank,
          op.returnRank,
        ]),
      });
      expect(verdict.valid, context).toBe(valid);
      if (valid) {
        seen.valid++;
        const [order = []] = (verdict.keys ?? []).map((finding) => finding.order ?? []);
        expect(
          isLegalOrder(() => type, operations, order, precedesInRealTime),
          `${context} ${order.join(' ')}`,
        ).toBe(true);
      } else {
        seen.invalid++;
        const { witness = [], prefix = -1 } = verdict;
        const part = operations.filter((_, row) => witness.includes(row));
        expect(
          hasLegalOrder(() => type, part, precedesInRealTime),
          `${context} ${witness.join(' ')}`,
        ).toBe(false);
        expect(
          hasLegalOrder(() => type, prefixUpTo(operations, prefix), precedesInRealTime),
          `${context} ${prefix}`,
        ).toBe(true);
        expect(
          hasLegalOrder(() => type, prefixUpTo(operations, prefix + 1), precedesInRealTime),
          `${context} ${prefix}`,
        ).toBe(false);
      }
    }
    expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(RUNS / 20);
  });
});

/**
 * Parses lines of the form `process effect value call return`. A missing return means an unknown
 * outcome, and lists are in brackets.
 */
function parseOperations(...lines: readonly string[]): Operation[] {
  return lines.map((line, i) => {
    const [process = '', effect = '', value = '', call = '', ret = ''] = line.split(' ');
    const returnRank = ret === '' ? Number.POSITIVE_INFINITY : Number(ret);
    return {
      ...{
        id: (i + 1) as Operation['id'],
        process,
        client: process,
        node: 0 as Operation['node'],
        effect: effect as Operation['effect'],
        key: 'k0',
      },
      value: value === '-' ? null : value.startsWith('[') ? value.slice(1, -1).split(',').filter(Boolean) : value,
      status: ret === '' ? 'unknown' : 'ok',
      ...{ callRank: Number(call), returnRank, callUs: Number(call), returnUs: returnRank },
    };
  });
}

describe('the object checker', () => {
  it.each([
    ['counter', ['a add 2 1 2', 'b read 5 3 4'], '#2 read 5, but the increments made by then total at most 2'],
    [
      'counter',
      ['a add 2 1 2', 'a add 3 3 4', 'b read 2 5 6'],
      '#3 read 2, but the increments completed before it began total at least 5',
    ],
    [
      'counter',
      ['a add 2 1 9', 'b read 2 2 3', 'b read - 4 5'],
      '#3 read nothing after #2 had read 2, but no operation had decremented the counter',
    ],
    ['set', ['a add x 1 2', 'b read [] 3 4'], '#2 read a set without x, which #1 had added before #2 began'],
    ['set', ['b read [x] 1 2'], '#1 read x, which had not been added'],
    ['set', ['b read [x] 1 2', 'a add x 3 4'], '#1 read x before #2 began to add it'],
    ['set', ['a add x 1 9', 'b read [x,x] 3 4'], '#2 read x twice'],
    [
      'set',
      ['a add x 1 9', 'b add y 2 10', 'c read [x] 3 4', 'd read [y] 5 6'],
      '#3 read x and not y, #4 read y and not x, but neither had been removed',
    ],
    [
      'list',
      ['a append x 1 2', 'a append y 3 4', 'b read [y,x] 5 6'],
      '#3 read y before x, although #1 had appended x before #2 began to append y',
    ],
    [
      'list',
      ['a append x 1 9', 'b read [x] 2 3', 'b read [] 4 5'],
      '#3 read a list of length 0 after #2 had read one of length 1',
    ],
    [
      'queue',
      ['a enqueue x 1 2', 'a enqueue y 3 4', 'b dequeue y 5 6'],
      '#3 dequeued y although x, which #1 had enqueued before #2 began to enqueue y, was still there',
    ],
    [
      'queue',
      ['a enqueue x 1 2', 'b dequeue - 3 4'],
      '#2 found the queue empty although x, which #1 had enqueued, was in it throughout',
    ],
    [
      'queue',
      ['a enqueue x 1 9', 'b dequeue x 3 4', 'c dequeue x 5 6'],
      '#2 and #3 both dequeued x, which had been enqueued once',
    ],
    [
      'queue',
      ['a enqueue x 1 2', 'a enqueue x 3 4', 'b dequeue x 5 6', 'b dequeue x 7 8', 'b dequeue x 9 10'],
      '#3, #4 and #5 all dequeued x, which had been enqueued twice',
    ],
    ['lock', ['a acquire - 1 2', 'b acquire - 3 4'], '#2 acquired the lock while #1 held it'],
    ['lock', ['a acquire - 1 2', 'b release - 3 4'], '#2 released a lock that its process did not hold'],
    [
      'lock',
      ['a acquire 7 1 2', 'a release 7 3 4', 'b acquire 6 5 6'],
      '#1 and #3 acquired the lock with tokens 7 and 6, but fencing tokens must increase',
    ],
    [
      'lock',
      ['a acquire x 1 2', 'a release - 3 4', 'b acquire x 5 6'],
      '#1 and #3 acquired the lock with tokens x and x, but fencing tokens must increase',
    ],
    [
      'lock',
      ['a acquire 7 1 2', 'a release 6 3 4'],
      '#2 released the lock with token 6, but #1 had acquired it with token 7',
    ],
  ])('explains a violation in a %s: %o', (type, lines, reason) => {
    expect(check(type, parseOperations(...lines))).toMatchObject({ valid: false, reason });
  });

  it('allows for the effects of operations with unknown outcomes', () => {
    expect(
      check('queue', parseOperations('a enqueue x 1 2', 'a enqueue y 3 4', 'c dequeue - 5', 'b dequeue y 6 7')).valid,
    ).toBe(true);
    expect(
      check('queue', parseOperations('a enqueue x 1 2', 'a enqueue y 3 4', 'b dequeue y 6 7', 'c dequeue - 8')).valid,
    ).toBe(false);
    expect(check('lock', parseOperations('a acquire - 1 2', 'a release - 3', 'b acquire - 4 5')).valid).toBe(true);
    for (const token of ['y', '7'])
      expect(check('lock', parseOperations(`a acquire ${token} 1 2`, 'a release - 3 4', 'b acquire x 5 6')).valid).toBe(
        true,
      );
    expect(check('counter', parseOperations('a add -3 1', 'b read -3 2 3', 'b read - 4 5')).valid).toBe(false);
    expect(check('set', parseOperations('a add x 1', 'b read [] 2 3', 'b read [x] 4 5')).valid).toBe(true);
  });

  it('compares a fencing token with earlier ones across an acquire without a token', () => {
    const lines = ['a acquire 7 1 2', 'a release - 3 4', 'b acquire - 5 6', 'b release - 7 8', 'a acquire 6 9 10'];
    expect(check('lock', parseOperations(...lines)).valid).toBe(false);
  });

  it('reports the longest valid prefix and the first failing operation', () => {
    const verdict = check('list', parseOperations('a append x 1 2', 'b read [] 3 4', 'a append y 5 6'));
    expect(verdict).toMatchObject({ valid: false, prefix: 3, witness: [0, 1], unplaced: [1] });
  });

  it('is undecided if increments cannot be summed exactly', () => {
    expect(check('counter', parseOperations('a add 0.5 1 2', 'b read 1 3 4'))).toMatchObject({
      valid: 'undecided',
      reason: expect.stringContaining('#1 adds'),
    });
    const max = Number.MAX_SAFE_INTEGER;
    expect(check('counter', parseOperations(`a add ${max} 1 2`, `b read ${max} 3 4`, 'a add 0 5 6')).valid).toBe(true);
    expect(check('counter', parseOperations(`a add -${max} 1 2`, 'b read 0 3 4', 'a add 1 5 6'))).toMatchObject({
      valid: 'undecided',
      reason: expect.stringContaining('#3 adds'),
    });
  });
});

describe('long histories', () => {
  it.each(['list', 'set', 'queue', 'lock', 'counter'])('of a %s need no search if they are unambiguous', (type) => {
    const shape = {
      operations: 3000,
      processes: 12,
      keys: 1,
      unknown: 2,
      mutated: 0,
      values: 0,
      reading: 5,
      plain: true,
    };
    const operations = generateObjectHistory([type], new SeededRandom(5), shape);
    expect(check(type, operations, 1).valid).toBe(true);
  });

  it('are undecided when the budget runs out', () => {
    const operations = generateObjectHistory(['queue'], new SeededRandom(5), {
      operations: 60,
      processes: 4,
      keys: 1,
      unknown: 5,
      mutated: 0,
      values: 2,
    });
    expect(check('queue', operations, 20)).toMatchObject({ valid: 'undecided', reason: 'the step budget ran out' });
    expect(check('queue', operations, 100_000).valid).toBe(true);
  });
});

describe('highly concurrent histories with repeated values', () => {
  const DENSE = { operations: 600, processes: 50, keys: 1, unknown: 0, mutated: 0, values: 5 };
  const shapes: readonly (readonly [string, ObjectHistoryOptions])[] = [
    ['set', { ...DENSE, processes: 12 }],
    ['set', { ...DENSE, processes: 12, values: 50, unknown: 1 }],
    ['counter', { ...DENSE, values: 2 }],
    ['counter', { ...DENSE, values: 2, unknown: 1 }],
  ];
  it.each(shapes)('of a %s are decided within 200 steps per operation: %o', (type, shape) => {
    for (let seed = 1; seed <= 2; seed++) {
      const operations = generateObjectHistory([type], new SeededRandom(seed), shape);
      const { valid, keys } = check(type, operations, 200 * shape.operations);
      expect(valid).toBe(true);
      const order = keys?.[0]?.order ?? [];
      expect(isLegalOrder(() => type, operations, order, precedesInRealTime)).toBe(true);
    }
  });
});

describe('search memoization', () => {
  const HARD: readonly ObjectHistoryOptions[] = [
    { operations: 16, processes: 8, keys: 1, unknown: 0, mutated: 0, values: 2 },
    { operations: 24, processes: 12, keys: 1, unknown: 15, mutated: 0, values: 2 },
  ];
  it.each(['queue', 'set', 'counter', 'lock'] as const)('never rejects a valid %s history', (type) => {
    for (const [n, shape] of HARD.entries()) {
      for (let seed = 1; seed <= (n === 0 ? 150 : 60); seed++) {
        const columns = columnsOfHistory(generateObjectHistory([type], new SeededRandom(seed), shape));
        const part = objectHistoryOf(columns, Array.from(columns.call.keys()));
        expect(runToCompletion(decideBySearch(part, type, { steps: 20_000 })).valid, `${type} ${n} ${seed}`).not.toBe(
          false,
        );
      }
    }
  });
});

function prefixUpTo(operations: readonly Operation[], rank: number): readonly Operation[] {
  return operations
    .filter((op) => op.callRank <= rank)
    .map((op) =>
      op.returnRank <= rank ? op : { ...op, status: 'unknown' as const, returnRank: Number.POSITIVE_INFINITY },
    );
}
