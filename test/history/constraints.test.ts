import { describe, expect, it } from 'vitest';
import { findModel } from '../../src/checkers/index.ts';
import { withInitialValues } from '../../src/checkers/initial-values.ts';
import { checkRequestedModel, resolveDataTypes } from '../../src/checkers/model-selection.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { readHistory } from '../../src/history/read.ts';
import { check } from '../../src/library/index.ts';

// A transaction's `constraints` mean the same in every format. Each transaction here is its reads and writes, and then
// its constraints, if it has any.

const toEdn = (value) => (Array.isArray(value) ? `[${value.map(toEdn).join(' ')}]` : toEdnScalar(value));
function toEdnScalar(value) {
  if (['r', 'w', 'append', 'is', 'is-not', 'add'].includes(value)) return `:${value}`;
  return value === null ? 'nil' : JSON.stringify(value);
}

const FORMATS = {
  'EDN events': ([ops, constraints = null]) => [
    `{:process 0, :type :invoke, :f :txn, :value ${toEdn(ops)}}`,
    `{:process 0, :type :ok, :f :txn, :value ${toEdn(ops)}, :constraints ${toEdn(constraints)}}`,
  ],
  'JSON events': ([value, constraints]) => [
    JSON.stringify({ process: 0, type: 'invoke', f: 'txn', value }),
    JSON.stringify({ process: 0, type: 'ok', f: 'txn', value, constraints }),
  ],
  'JSON operations': ([value, constraints], i) => [
    JSON.stringify({ process: 0, f: 'txn', value, call: 2 * i + 1, return: 2 * i + 2, constraints }),
  ],
  rows: ([ops, constraints], i) => [
    JSON.stringify({
      n: i + 1,
      kind: 'txn',
      outcome: 'ok',
      key: '',
      value: '',
      call: 2 * i + 1,
      return: 2 * i + 2,
      ops,
      constraints,
    }),
  ],
};

function checkWithInitial(text, initial) {
  const typed = resolveDataTypes(readHistory(new TextEncoder().encode(text), 'h'), undefined, 'h');
  const requested = { model: findModel('strict-serializable') };
  return runToCompletion(checkRequestedModel(requested, withInitialValues(typed, initial), { steps: 1000 })).valid;
}

const WRITE_Y = [['w', 'y', 1]];

describe.each(Object.entries(FORMATS))('constraints in %s', (_, format) => {
  const historyOf = (...transactions) => transactions.flatMap(format).join('\n');

  it.each([
    ['is-not', null, undefined, false],
    ['is-not', null, '0', true],
    ['is-not', null, 'x=0', true],
    ['is-not', null, 'y=0', false],
    ['is-not', 0, undefined, true],
    ['is-not', 0, '0', false],
    ['is', 7, undefined, false],
    ['is', 7, 'x=7', true],
  ])('on a key that nothing else names: x %s %s with --initial %s is %s', (f, value, initial, valid) => {
    expect(checkWithInitial(historyOf([WRITE_Y, [[0, f, 'x', value]]]), initial)).toBe(valid);
  });

  it('count in a history without a write', () => {
    const readY = [['r', 'y', null]];
    expect(check(historyOf([readY, [[1, 'is-not', 'x', null]]]))).toMatchObject({ valid: false, keys: ['y', 'x'] });
    expect(check(historyOf([readY, [[1, 'is-not', 'x', 5]]])).valid).toBe(true);
  });

  it('count after many records of the same layout', () => {
    const other = Array.from({ length: 50 }, () => [WRITE_Y, [[1, 'is-not', 'y', 2]]]);
    expect(check(historyOf(...other)).valid).toBe(true);
    expect(check(historyOf(...other, [WRITE_Y, [[1, 'is-not', 'y', 1]]])).valid).toBe(false);
  });

  it('do not give their value to a write of another key', () => {
    const history = historyOf([WRITE_Y, [[1, 'is', 'x', null]]], [[['r', 'y', 1]], [[1, 'is', 'y', 1]]]);
    expect(check(history).valid).toBe(true);
  });

  it('leave a history of lists undecided', () => {
    expect(check(historyOf([[['append', 'y', 1]], [[0, 'is-not', 'x', null]]])).models).toMatchObject([
      { valid: 'unknown', reason: expect.stringContaining('only on registers') },
    ]);
  });

  it.each([
    ['[[0,"is-not","x",null]]', 'is not a list'],
    ["[[1, 'is', 'y', '1']]", 'is not a list'],
    ['0,is-not,x,', 'is not a list'],
    ['System.Object[]', 'is not a list'],
    [[0, 'is-not', 'x', null], 'is not a list'],
    [[[0, 'is-not', 'x']], 'is not a list'],
    [[[0, 'isnot', 'x', null]], 'is not a list'],
    [[[0, 'is-not', 'x', 1], 7], 'is not a list'],
    ...[2, -1, 0.5, 'first', null].map((position) => [[[position, 'is-not', 'x', null]], 'from 0 to 1']),
  ])('are refused if they are damaged: %j', (constraints, cause) => {
    const history = historyOf([WRITE_Y], [WRITE_Y, constraints]);
    expect(() => check(history)).toThrow(
      expect.objectContaining({ line: history.split('\n').length, message: expect.stringContaining(cause) }),
    );
  });

  it.each([[['unique', [1, 2, 3, 4]]], ['y is unique'], [[]], [''], [3]])(
    "are ignored if they are another tool's: %j",
    (constraints) => {
      expect(check(historyOf([WRITE_Y, constraints]))).toMatchObject({ valid: true, keys: ['y'] });
    },
  );
});

it('refuses constraints outside a transaction', () => {
  const read = { process: 0, f: 'read', key: 'x', value: null, call: 1, return: 2, constraints: [[0, 'is', 'x', 1]] };
  expect(() => check([read])).toThrow('is not a transaction');
});

it('lets an unknown increment start from the initial value', () => {
  const history = (read) => `{:process 0, :type :invoke, :f :txn, :value [], :constraints [[0 :add "x" 1]]}
    ${FORMATS['EDN events']([[['r', 'x', read]]])
      .join('\n')
      .replaceAll(':process 0', ':process 1')}`;
  expect([1, 5, 6].map((read) => checkWithInitial(history(read), '5'))).toEqual([false, true, true]);
});
