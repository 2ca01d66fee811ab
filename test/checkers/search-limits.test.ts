import { afterEach, describe, expect, it, vi } from 'vitest';
import { findModel, inferTypedHistory } from '../../src/checkers/index.ts';
import type { ConsistencyModel, TypedHistory, Verdict } from '../../src/checkers/model.ts';
import { SequenceInterner } from '../../src/checkers/objects/search/sequence-interner.ts';
import { DEFAULT_STEP_BUDGET, memoryLimitMb, SearchMemory } from '../../src/checkers/shared/search-limits.ts';
import { VisitedSet } from '../../src/checkers/shared/visited-set.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { HistoryColumns } from '../../src/history/columns.ts';
import { readHistory } from '../../src/history/read.ts';
import { cluster } from '../../src/library/index.ts';

const MEMORY_LIMIT = 'the search reached its memory limit (900 MB at this step budget)';

const times = <T>(count: number, create: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => create(i));

/** An operation on key x. Its outcome is unknown if `end` is null. */
function op(process: number, f: string, value: unknown, call: number, end: number | null): object {
  const timing = end === null ? { at: call } : { at: call, took: end - call };
  return { process, f, value, call, return: end, ...timing, ...(f === 'txn' ? {} : { key: 'x' }) };
}

/** Operations that all overlap, each in its own process. */
const concurrent = (count: number, f: (i: number) => string, value: (i: number) => unknown): object[] =>
  times(count, (i) => op(i, f(i), value(i), i, 1000 + i));

/** Operations of one process, which begin after the concurrent ones have ended. */
const afterwards = (f: string, values: readonly unknown[]): object[] =>
  values.map((value, i) => op(999, f, value, 2000 + 2 * i, 2001 + 2 * i));

function check(model: string, operations: readonly object[], steps: number = DEFAULT_STEP_BUDGET): Verdict {
  const text = operations.map((operation) => JSON.stringify(operation)).join('\n');
  const recorded = inferTypedHistory(
    readHistory(new TextEncoder().encode(text), 'hard.jsonl') as HistoryColumns,
  ) as TypedHistory;
  return runToCompletion((findModel(model) as ConsistencyModel).check(recorded, { steps }));
}

/** Charges every byte 4,000 times, so that a search meets its limit after about 230 kB. */
function inflateMemoryUse(): void {
  const { reserve } = SearchMemory.prototype;
  vi.spyOn(SearchMemory.prototype, 'reserve').mockImplementation(function (this: SearchMemory, bytes: number) {
    reserve.call(this, 4000 * bytes);
  });
}

afterEach(() => vi.restoreAllMocks());

const queue = [
  ...concurrent(
    28,
    () => 'enqueue',
    (i) => i % 7,
  ),
  ...afterwards(
    'dequeue',
    times(28, (i) => 6 - Math.floor(i / 4)),
  ),
];
const register = [
  ...concurrent(
    40,
    () => 'write',
    (i) => i % 20,
  ),
  ...afterwards(
    'read',
    times(60, (i) => i % 20),
  ),
];
const counter = [
  ...concurrent(
    30,
    () => 'add',
    (i) => 2 * (-3) ** i,
  ),
  op(999, 'read', 1, 50, 51),
];
const set = [
  ...concurrent(
    80,
    (i) => (i % 2 === 0 ? 'add' : 'remove'),
    (i) => i >> 1,
  ),
  ...afterwards('read', [[1], [2]]),
];
const strings = [
  ...concurrent(
    30,
    (i) => (i === 29 ? 'put' : 'append'),
    (i) => `s${i}`,
  ),
  ...afterwards('get', ['other']),
];
const registerTransactions = [
  ...concurrent(
    30,
    () => 'txn',
    (i) => ['x', 'y'].map((key) => ['w', key, i % 3]),
  ),
  ...afterwards('txn', [['x', 'y'].map((key, k) => ['r', key, k])]),
];
const listTransactions = [
  ...concurrent(
    20,
    () => 'txn',
    (i) => times(2, () => ['append', 'x', i % 10]),
  ),
  ...afterwards('txn', [[['r', 'x', [1, 2, 1]]]]),
];

describe('the memory limit of a search', () => {
  it.each([
    ['linearizable', 'a queue', queue],
    ['linearizable', 'a register', register],
    ['linearizable', 'a counter', counter],
    ['linearizable', 'a set', set],
    ['linearizable', 'a string', strings],
    ['sequential', 'a queue', queue],
    ['sequential', 'a register', register],
    ['sequential', 'a counter', counter],
    ['sequential', 'a string', strings],
    ['regular', 'a string', strings],
    ['k-staleness', 'a string', strings],
    ['t-staleness', 'a string', strings],
    ['serializable', 'register transactions', registerTransactions],
    ['serializable', 'list transactions', listTransactions],
    ['snapshot-isolation', 'register transactions', registerTransactions],
  ])('leaves %s undecided on %s, and is named in the reason', (model, _, operations) => {
    inflateMemoryUse();
    expect(check(model, operations, 2_000_000)).toMatchObject({
      valid: 'undecided',
      reason: expect.stringContaining(MEMORY_LIMIT),
    });
  });

  it('is not blamed if the steps run out first', () => {
    expect(check('linearizable', queue, 100)).toMatchObject({ valid: 'undecided', reason: 'the step budget ran out' });
  });

  it('does not keep other keys from being decided', () => {
    inflateMemoryUse();
    const { keys } = check('linearizable', [...queue, { ...op(999, 'dequeue', 1, 3000, 3001), key: 'y' }]);
    expect(keys).toMatchObject([{ valid: 'undecided', reason: MEMORY_LIMIT }, { valid: false }]);
  });

  it('grows with a step budget above the default', () => {
    expect([1, 20e6, 40e6, 1e9].map(memoryLimitMb)).toEqual([900, 900, 1800, 8000]);
  });
});

it('names the size limit of the search over all orders of transactions', () => {
  const filler = times(4000, (i) => op(998, 'txn', [['w', 'z', i]], 3000 + 2 * i, 3001 + 2 * i));
  const { valid, reason } = check('serializable', [...registerTransactions, ...filler]);
  expect([valid, reason]).toEqual([
    'undecided',
    expect.stringContaining('the search reached its size limit (4000 transactions'),
  ]);
});

it.each(['regular', 'k-staleness', 't-staleness'])('names the size limit of %s on a string with appends', (model) => {
  const appends = (count: number): object[] => [
    ...afterwards(
      'append',
      times(count, () => 'a'),
    ),
    op(1, 'get', 'a'.repeat(count), 5000, 5001),
  ];
  expect(check(model, appends(99)).valid).toBe(true);
  expect(check(model, appends(100))).toMatchObject({
    valid: 'undecided',
    reason: 'the search reached its size limit (100 operations on a string with appends)',
    limit: { remedies: [expect.stringContaining('--model linearizable')] },
  });
  expect(check('linearizable', appends(100)).valid).toBe(true);
});

it('names the limit on vector clocks, which more steps do not raise', () => {
  const staleReads = times(7000, (i) => op(1 + i, 'read', null, 10 + 2 * i, 11 + 2 * i));
  expect(check('writes-follow-reads', [op(0, 'write', 1, 0, 1), ...staleReads])).toMatchObject({
    valid: 'undecided',
    reason: 'the vector clocks need more than their memory limit (512 MB)',
    limit: { remedies: ['check a shorter history, or one with fewer processes'] },
  });
});

it('is undecided if a counter has too many possible sums for an exact check of convergence', () => {
  const oddRead = (count: number): object[] => [
    ...times(count, (i) => op(i, 'add', 2 << i, i, null)),
    ...afterwards('read', [1]),
  ];
  expect(check('convergence', oddRead(12)).valid).toBe(false);
  expect(check('convergence', oddRead(13))).toMatchObject({
    valid: 'undecided',
    reason: expect.stringContaining('(4096 possible sums)'),
  });
});

it.each([
  ['even amounts', times(13, (i) => 2 << i), 7, 'undecided'],
  ['even amounts', times(13, (i) => 2 << i), 6, true],
  ['even amounts', times(13, (i) => 2 << i), 20_000, false],
  ['both signs', times(14, (i) => (-2) ** i), -77, true],
  ['small amounts', times(2000, (i) => 1 + (i % 5)), 4321, true],
])('accepts only a sum that it has found, beyond that limit: %s, case %#', (_, amounts, sum, valid) => {
  const increments = amounts.map((amount, i) => op(1000 + i, 'add', amount, 0, null));
  expect(check('convergence', [...increments, ...afterwards('read', [sum])]).valid).toBe(valid);
});

it('gives a session the exact verdict beyond that limit', async () => {
  const increments = Array.from({ length: 13 }, (_, i) => `add n ${2 << i} @a`).join('; ');
  const { text } = (await cluster()).run(`use cassandra; cut a -> you; ${increments}; heal; read n; check all`);
  expect(text.replace(/\s+/g, ' ')).toMatch(/✓ valid [^✓✗?]*convergence[^✓✗?;]*: 14 operations$/);
});

it.each([DEFAULT_STEP_BUDGET, 3e9, 2 ** 32])('finds a version order with a budget of %i steps', (steps) => {
  const write = (value: number): unknown[] => [['w', 'x', value]];
  const filler = times(4000, (i) => op(998, 'txn', [['w', 'z', i]], 3000 + 2 * i, 3001 + 2 * i));
  const reads = times(3, (i) => op(10 + i, 'txn', [['r', 'x', i]], 10 + i, 1100 + i));
  expect(check('strict-serializable', [...concurrent(3, () => 'txn', write), ...reads, ...filler], steps).valid).toBe(
    true,
  );
});

describe('reads of the initial state among many writers', () => {
  const writes = (count: number): object[] => times(count, (i) => op(1000 + i, 'write', i, i, i + 1));
  const nilReads = (count: number): object[] => times(count, (i) => op(0, 'read', null, 5000 + 2 * i, 5001 + 2 * i));

  it('do not need an edge for each pair', () => {
    inflateMemoryUse();
    expect(check('sequential', [...writes(200), ...nilReads(200)]).valid).toBe(true);
  });

  it('still precede every write', () => {
    const { valid, witness } = check('sequential', [...writes(100), op(0, 'read', 7, 200, 201), ...nilReads(1)]);
    expect([valid, witness]).toEqual([false, [7, 100, 101]]);
  });
});

describe('the tables of a search', () => {
  it('finds visited rows of any length after growing', () => {
    const visited = new VisitedSet(new SearchMemory(100));
    const rows = times(20_000, (i) => Int32Array.from({ length: 1 + (i % 300) }, (_, at) => (at === 0 ? i : -at)));
    expect(rows.every((row) => visited.add(row))).toBe(true);
    expect(rows.some((row) => visited.add(row))).toBe(false);
  });

  it('tells apart sequences whose hashes collide', () => {
    const sequences = new SequenceInterner(new SearchMemory(1));
    const intern = (...codes: number[]): number => codes.reduce((state, code) => sequences.push(state, code), 0);
    const [first, second] = [intern(2, 1), intern(1, 0x01000193 + 1)];
    expect(second).not.toBe(first);
    expect(sequences.shift(intern(7, 1, 0x01000193 + 1))).toBe(second);
  });
});
