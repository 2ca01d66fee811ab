import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../src/checkers/model.ts';
import { buildSequentialProblem } from '../../src/checkers/sequential/checker-input.ts';
import { decideSequential } from '../../src/checkers/sequential/decide.ts';
import { sequential } from '../../src/checkers/sequential.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { Operation } from '../../src/history/operation.ts';
import { check as checkHistory, cluster } from '../../src/library/index.ts';
import { findDataType } from './helpers/data-types.ts';
import { buildColumns, checkModel, parseOperations } from './helpers/history-notation.ts';
import {
  columnsOfHistory,
  generateObjectHistory,
  hasLegalOrder,
  isLegalOrder,
  type ObjectHistoryOptions,
  precedesInSession,
  SeededRandom,
} from './helpers/object-histories.ts';
import { generateReplicatedLogHistory } from './helpers/replicated-log-history.ts';

function check(
  typeOf: (key: string) => string,
  operations: readonly Operation[],
  order: boolean,
  steps = 1_000_000,
): Verdict {
  const columns = columnsOfHistory(operations);
  const types = columns.keys.map((key) => {
    const type = findDataType(typeOf(key));
    if (type === undefined) throw new Error(`no type for ${key}`);
    return type;
  });
  return runToCompletion(sequential.check({ columns, types }, { steps, order }));
}

const SHAPES: readonly ObjectHistoryOptions[] = [
  { operations: 7, processes: 3, keys: 2, unknown: 0, mutated: 70, values: 0, reordered: 60 },
  { operations: 6, processes: 3, keys: 2, unknown: 25, mutated: 50, values: 0, reordered: 60 },
  { operations: 7, processes: 2, keys: 1, unknown: 10, mutated: 50, values: 2, reordered: 60 },
  { operations: 6, processes: 3, keys: 3, unknown: 20, mutated: 50, values: 3, reordered: 80 },
];
const RUNS = 70;
const TYPES = [
  ['register', 'register', 'register'],
  ['cas-register', 'cas-register', 'register'],
  ['counter', 'counter', 'counter'],
  ['set', 'set', 'set'],
  ['list', 'list', 'list'],
  ['queue', 'queue', 'queue'],
  ['register', 'queue', 'set'],
  ['list', 'counter', 'cas-register'],
];

describe.each(TYPES.map((types) => ({ types })))('sequential consistency of $types', ({ types }) => {
  const typeOf = (key: string): string => types[Number(key.slice(1))] as string;

  it.each(SHAPES)('matches the oracle: %o', (shape) => {
    const seen = { valid: 0, invalid: 0 };
    for (let seed = 1; seed <= RUNS; seed++) {
      const operations = generateObjectHistory(types, new SeededRandom(seed), shape);
      const ordered = seed % 2 === 0;
      const verdict = check(typeOf, operations, ordered);
      const valid = hasLegalOrder(typeOf, operations, precedesInSession);
      const context = JSON.stringify({
        seed,
        operations: operations.map((op) => [
          op.id,
          op.process,
          op.effect,
          op.key,
          op.value,
          op.status,
          op.expected,
          op.callRank,
          op.returnRank,
        ]),
      });
      expect(verdict.valid, context).toBe(valid);
      if (valid) {
        seen.valid++;
        if (ordered)
          expect(
            isLegalOrder(typeOf, operations, verdict.order ?? [], precedesInSession),
            `${context} ${verdict.order?.join(' ')}`,
          ).toBe(true);
      } else {
        seen.invalid++;
        const part = operations.filter((_, row) => verdict.witness?.includes(row));
        expect(hasLegalOrder(typeOf, part, precedesInSession), `${context} ${verdict.witness?.join(' ')}`).toBe(false);
      }
    }
    expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(1);
  });
});

describe('ordering constraints inferred from reads', () => {
  it.each([['register'], ['cas-register']])('never exclude a legal order of a %s', (name) => {
    const dataType = findDataType(name);
    if (dataType === undefined) throw new Error(`no type ${name}`);
    const seen = { valid: 0, refused: 0 };
    for (let seed = 1; seed <= 900; seed++) {
      const operations = generateObjectHistory([name, name], new SeededRandom(seed), {
        ...(SHAPES[seed % 2] as ObjectHistoryOptions),
        mutated: 100,
        values: seed % 3 === 0 ? 4 : 0,
      });
      const columns = columnsOfHistory(operations);
      const types = columns.keys.map(() => dataType);
      const input = buildSequentialProblem(
        columns,
        types,
        operations.map((_, row) => row),
      );
      const { valid, proof } = runToCompletion(decideSequential(input, { steps: 100_000 }, 0));
      expect(valid, `seed ${seed}`).toBe(hasLegalOrder(() => name, operations, precedesInSession));
      if (valid === true) seen.valid++;
      else if (proof !== undefined && proof.length > 1) seen.refused++;
    }
    expect(Math.min(seen.valid, seen.refused)).toBeGreaterThan(5);
  });
});

describe('a long history of a replicated log with stale replicas', () => {
  it.each([
    { operations: 2000, values: 0, meanPollsToTimeout: 80 },
    { operations: 600, values: 5, meanPollsToTimeout: 300 },
  ])('is sequentially consistent: %o', (shape) => {
    for (let seed = 1; seed <= 5; seed++)
      expect(
        check(() => 'register', generateReplicatedLogHistory(shape, seed), false, 200_000).valid,
        `seed ${seed}`,
      ).toBe(true);
  });
});

describe('operations with unknown outcomes', () => {
  it('are ordered correctly when a cas and a write store the same value', () => {
    // Both store 1, but the cas must come first because it expects 0.
    const texts = ['z w x 0', 'a w x 1?', 'b c x 0 1?', 'c r x 1', 'c w x 2', 'c r x 1'];
    const columns = buildColumns(parseOperations(...texts));
    const types = [findDataType('cas-register')].filter((type) => type !== undefined);
    expect(runToCompletion(sequential.check({ columns, types }, { steps: 1000, order: true }))).toEqual({
      valid: true,
      order: [0, 2, 3, 4, 1, 5],
    });
  });

  it('can depend on each other', () => {
    const columns = buildColumns(parseOperations('p w x 1?', 'q c x 1 2?', 'r r x 2'));
    const types = [findDataType('cas-register')].filter((type) => type !== undefined);
    expect(runToCompletion(sequential.check({ columns, types }, { steps: 1000, order: true }))).toEqual({
      valid: true,
      order: [0, 1, 2],
    });
  });
});

describe('the sequential checker', () => {
  const summarize = (type: string, ...texts: readonly string[]): unknown => {
    const { valid, reason, witness } = checkModel(sequential, parseOperations(...texts), { type });
    return [valid, reason, witness];
  };

  it('names the operations that have no legal order', () => {
    expect(summarize('register', 'p w x 1', 'p w x 2', 'q r x 7')).toEqual([
      false,
      '#3 read 7, which was never written',
      [2],
    ]);
    expect(summarize('register', 'p w x 1', 'p w x 2', 'q w y 3', 'q r x 2', 'q r x 1')).toEqual([
      false,
      'no order of #1, #2, #4 and #5 is consistent with both their results and the order of each process',
      [0, 1, 3, 4],
    ]);
    expect(summarize('cas-register', 'p c x 5 1')).toEqual([
      false,
      'no order of #1 is consistent with both their results and the order of each process',
      [0],
    ]);
  });

  it('is undecided if increments cannot be summed exactly', () => {
    expect(summarize('counter', 'p a x 1', 'q r x 2')).toEqual([false, expect.any(String), [0, 1]]);
    for (const nonInteger of ['1.5', 'apple'])
      expect(summarize('counter', 'p a y 1', 'q r y 2', `p a x ${nonInteger}`, 'p a x 1')).toEqual([
        'undecided',
        '#3 adds a value that cannot be summed exactly: only integers below 2^53 are supported',
        undefined,
      ]);
    expect(summarize('counter', 'p a x apple', 'q r x 0')).toEqual([
      'undecided',
      expect.stringContaining('#1 adds'),
      undefined,
    ]);
    // Other data types accept non-numeric values.
    expect(summarize('set', 'p a x apple', 'q r x [apple]')).toEqual([true, undefined, undefined]);
  });
});

it('keeps the source of every compare-and-set in a counterexample', async () => {
  const session = await cluster();
  session.run('use couchdb a b; ana@a: set order soup; replicate a b; ben@b: read order');
  session.run('ben@b: set order salad; ben@b: set order pasta; ana@a: set order fish; replicate a b; replicate b a');
  session.run('cook@a: read order; cook@a: delete order');
  expect(session.run('check sequential').text).toMatch(/no order of #3, #6, (#7, )?#8/);
});

it('refutes a long chain of compare-and-sets', () => {
  const length = 12_000;
  const chain = Array.from({ length }, (_, i) => ({ process: 0, f: 'cas', expected: i, value: i + 1 }));
  const reads = [length, length - 1].map((value) => ({ process: 1, f: 'read', value }));
  const history = [{ process: 0, f: 'write', value: 0 }, ...chain, ...reads];
  const timed = history.map((operation, i) => ({ ...operation, call: 2 * i, return: 2 * i + 1 }));
  expect(checkHistory(timed, { models: 'sequential' }).valid).toBe(false);
});
