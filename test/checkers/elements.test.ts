import { describe, expect, it } from 'vitest';
import { convergence } from '../../src/checkers/convergence.ts';
import { setFullModel } from '../../src/checkers/elements/jepsen-set-full.ts';
import { noLostWrite } from '../../src/checkers/elements/no-lost-write.ts';
import { uniqueIds } from '../../src/checkers/elements/unique-ids.ts';
import type { ConsistencyModel } from '../../src/checkers/model.ts';
import { selectRows } from '../../src/history/columns.ts';
import {
  buildColumns,
  checkModel,
  parseOperations,
  seededIntegers,
  type TestOperation,
} from './helpers/history-notation.ts';

const witnessOf = (model: ConsistencyModel, type: string, ...texts: readonly string[]): unknown =>
  checkModel(model, parseOperations(...texts), { type }).witness;

const summarize = (model: ConsistencyModel, type: string, ...texts: readonly string[]): unknown => {
  const columns = buildColumns(parseOperations(...texts));
  const { valid, witness, reason } = checkModel(model, columns, { type });
  if (witness !== undefined) expect(checkModel(model, selectRows(columns, witness), { type }).valid).toBe(false);
  return valid === true ? true : [valid, reason];
};

describe('set-full', () => {
  const figures = (...texts: readonly string[]): unknown =>
    Object.fromEntries(
      (checkModel(setFullModel, parseOperations(...texts), { type: 'set' }).figures ?? []).map(({ name, value }) => [
        name,
        value,
      ]),
    );

  it('classifies each element', () => {
    const none = { lost: 0, stale: 0, 'never-read': 0, stable: 0, duplicated: 0, unexpected: 0 };
    expect(figures('p a x 1', 'q r x [1]')).toEqual({ ...none, stable: 1 });
    expect(figures('p a x 1', 'q r x []', 'q r x [1]')).toEqual({ ...none, stable: 1, stale: 1 });
    expect(figures('p a x 1', 'q r x [1]', 'q r x []')).toEqual({ ...none, lost: 1 });
    expect(figures('p a x 1?', 'q r x []')).toEqual({ ...none, 'never-read': 1 });
    expect(figures('p a x 1?', 'q r x [1]', 'q r x []')).toEqual({ ...none, lost: 1 });
    expect(figures('p a x 1', 'p a x 2', 'q r x [1,1,2,3]', 'p a x 3')).toEqual({
      ...none,
      stable: 3,
      duplicated: 1,
      unexpected: 1,
    });
    expect(figures('p a x 1', 'p - x 1', 'q r x []')).toEqual(none);
    // A read may miss an element if it began before the add was acknowledged or observed.
    expect(figures('p a x 1 @1-10', 'r r x [1] @3-4', 'q r x [] @2-20')).toEqual({ ...none, stable: 1 });
    expect(figures('p a x 1 @1-10', 'r r x [1] @3-4', 'q r x [] @5-20')).toEqual({ ...none, lost: 1 });
  });

  it('names the read that shows the violation', () => {
    expect(summarize(setFullModel, 'set', 'p a x 1', 'q r x []')).toEqual([
      false,
      '#2 does not show 1, which #1 had added before #2 began, and no later read shows it',
    ]);
    expect(summarize(setFullModel, 'set', 'p a x 1?', 'q r x [1]', 'q r x []')).toEqual([
      false,
      '#3 does not show 1, which #2 had read before #3 began, and no later read shows it',
    ]);
    expect(summarize(setFullModel, 'set', 'q r x [4]', 'p a x 4')).toEqual([
      false,
      '#1 read 4 before #2 began to add it',
    ]);
    expect(summarize(setFullModel, 'set', 'q r x [4]', 'p a x 4!')).toEqual([
      false,
      '#1 read 4, which had not been added',
    ]);
    expect(summarize(setFullModel, 'set', 'p a x 1', 'q r x [1,1]')).toEqual([false, '#2 read 1 more than once']);
    expect(summarize(setFullModel, 'set', 'p a x 1?')).toEqual([
      'undecided',
      'no read returned any element, but none was required to',
    ]);
    expect(summarize(setFullModel, 'set', 'q r x []')).toBe(true);
  });

  it('allows a list element to appear as often as it was appended', () => {
    expect(summarize(setFullModel, 'list', 'p + x 1', 'q r x []')).toEqual([
      false,
      '#2 does not show 1, which #1 had appended before #2 began, and no later read shows it',
    ]);
    expect(summarize(setFullModel, 'list', 'p + x 1', 'p + x 1', 'q r x [1,1]')).toBe(true);
    expect(summarize(setFullModel, 'list', 'p + x 1', 'p + x 1', 'q r x [1,1,1]')).toEqual([
      false,
      '#3 read 1 more than the 2 times it was appended',
    ]);
  });

  it('ignores failed reads and accepts elements of any type', () => {
    expect(summarize(setFullModel, 'set', 'p a x 1', 'q r x [9]!', 'q r x [1]')).toBe(true);
    // An added collection is an element, not a read result.
    expect(summarize(setFullModel, 'set', 'p a x [7,7]', 'q r x [8]', 'p a x 8')).toEqual([
      false,
      '#2 read 8 before #3 began to add it',
    ]);
    // Removing an element does not count as adding it.
    expect(summarize(setFullModel, 'set', 'p - x 1', 'q r x [1]', 'p a x 1')).toEqual([
      false,
      '#2 read 1 before #3 began to add it',
    ]);
  });

  it('returns a minimal witness', () => {
    expect(witnessOf(setFullModel, 'set', 'p a x 1', 'p a x 1', 'q r x []')).toEqual([0, 2]);
    expect(witnessOf(setFullModel, 'set', 'p a x 1?', 'q r x [1]', 'q r x []')).toEqual([0, 1, 2]);
    expect(witnessOf(setFullModel, 'set', 'p a x 1', 'p a x 2', 'p a x 1', 'q r x [1,1]')).toEqual([0, 3]);
    const repeated = ['p + x 1', 'p + x 2', 'p + x 1', 'p + x 1!', 'p + y 1', 'q r x [1,1,1]'];
    expect(witnessOf(setFullModel, 'list', ...repeated)).toEqual([0, 2, 5]);
  });

  it('agrees with its definition on longer histories', () => {
    const next = seededIntegers(4);
    const seen = { lost: 0, stale: 0, neverRead: 0, stable: 0 };
    for (let i = 0; i < 100; i++) {
      const history = randomSetHistory(next, 30);
      const reads = history.filter((op) => op.effect === 'read');
      const shows = (read: TestOperation, element: string): boolean =>
        (read.value as readonly string[]).includes(element);
      const expected = { lost: 0, stale: 0, neverRead: 0, stable: 0 };
      for (const { value, status, return: end } of history.filter((op) => op.effect === 'add')) {
        const element = value as string;
        const known = Math.min(
          ...reads.filter((read) => shows(read, element)).map((read) => read.return),
          status === 'ok' ? end : 1e9,
        );
        const missed = Math.max(
          -1,
          ...reads.filter((read) => read.call > known && !shows(read, element)).map((read) => read.call),
        );
        const last = Math.max(-1, ...reads.filter((read) => shows(read, element)).map((read) => read.call));
        if (missed > last) expected.lost++;
        else if (last < 0) expected.neverRead++;
        else expected.stable++;
        if (missed >= 0 && missed < last) expected.stale++;
      }
      const { figures: measured } = checkModel(setFullModel, history, { type: 'set' });
      expect(measured?.slice(0, 4).map(({ value }) => value)).toEqual([
        expected.lost,
        expected.stale,
        expected.neverRead,
        expected.stable,
      ]);
      for (const fate of ['lost', 'stale', 'neverRead', 'stable'] as const) seen[fate] += expected[fate];
    }
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(50);
  });
});

/**
 * Generates adds of distinct elements, and overlapping reads that return most of the elements added
 * so far.
 */
function randomSetHistory(next: (below: number) => number, operations: number): TestOperation[] {
  const begun: string[] = [];
  return Array.from({ length: operations }, (_, i): TestOperation => {
    const call = 10 * i + next(9) + 0.1;
    const add = next(2) === 0;
    const value = add ? String(i) : begun.filter(() => next(5) > 0);
    if (add) begun.push(String(i));
    const status = add && next(5) === 0 ? 'unknown' : 'ok';
    return {
      process: `p${i}`,
      effect: add ? 'add' : 'read',
      key: 'x',
      value,
      status,
      call,
      return: call + 1 + next(40) + i / 1000,
    };
  });
}

describe('unique-ids', () => {
  it('rejects a duplicate id', () => {
    expect(summarize(uniqueIds, 'ids', 'p g x 1', 'q g x 2', 'p g x 3')).toBe(true);
    expect(summarize(uniqueIds, 'ids', 'p g x 1', 'q g y 1')).toEqual([false, '#1 and #2 were both given the id 1']);
    expect(summarize(uniqueIds, 'ids', 'p g x 1', 'q g y 1?', 'r g y 1!')).toBe(true);
    expect(checkModel(uniqueIds, parseOperations('p g x 1', 'q g x 1', 'r g x 1')).figures).toEqual([
      { name: 'duplicated', value: 2 },
    ]);
  });
});

describe('no-lost-write', () => {
  it('reports a write that all final reads miss', () => {
    const register = (...texts: readonly string[]): unknown => summarize(noLostWrite, 'register', ...texts);
    expect(register('p w x 1', 'q w x 2', 'r r x 1')).toEqual([
      false,
      '#3, the last read, found 1 although #2 had written 2 earlier; no final read reflects that write or a later one',
    ]);
    expect(register('p w x 1', 'r r x nil', 'r r x 1')).toBe(true);
    expect(register('p w x 1', 'r r x 1', 'r r x nil')).not.toBe(true);
    // A concurrent or later write may have overwritten it.
    expect(register('p w x 1 @1-10', 'q w x 2 @2-9', 'r r x 2 @11-12')).toBe(true);
    expect(register('p w x 1', 'q w x 2?', 'r r x 2')).toBe(true);
    expect(register('p w x 2?', 'q w x 1', 'r r x 2')).toBe(true);
    expect(register('p w x 1', 'q w x 2!', 'r r x 1')).toBe(true);
    expect(register('p w x 1', 'q w x nil', 'r r x nil')).toBe(true);
    expect(register('q w x nil', 'p w x 1', 'r r x nil')).not.toBe(true);
    // A read concurrent with the last read also counts as final.
    expect(register('p w x 1', 'r r x 1 @10-20', 's r x nil @11-12')).toBe(true);
    expect(register('p w x 1', 'r r x 1 @10-20', 's r x nil @21-22')).not.toBe(true);
    expect(register('r r x 2 @1-9', 'p w x 1 @2-3', 'p w x 2 @4-5', 's r x 1 @6-7')).toBe(true);
    // No read began after the write completed.
    expect(register('r r x nil', 'p w x 1')).toBe(true);
    expect(register('p w x 1 @1-10', 'r r x nil @9-20')).toBe(true);
  });

  it('describes the lost operation', () => {
    expect(summarize(noLostWrite, 'register', 'q w x nil', 'p w x 1', 'r r x nil')).toEqual([
      false,
      '#3, the last read, found no value although #2 had written 1 earlier; no final read reflects that write or a later one',
    ]);
    expect(summarize(noLostWrite, 'register', 'q w x 1', 'p w x nil', 'r r x 1')).toEqual([
      false,
      '#3, the last read, found 1 although #2 had deleted it earlier; no final read reflects that write or a later one',
    ]);
    expect(summarize(noLostWrite, 'set', 'p a x 1', 'q r x []')).toEqual([
      false,
      '#1 had added 1 before #2 began, and neither that read nor a later one shows it',
    ]);
    expect(summarize(noLostWrite, 'list', 'p + x 1', 'q r x []')).toEqual([
      false,
      '#1 had appended 1 before #2 began, and neither that read nor a later one shows it',
    ]);
  });

  it('checks each key according to its data type', () => {
    const { valid, figures, keys } = checkModel(
      noLostWrite,
      parseOperations('p w x 1', 'p a y 1', 'q r x nil', 'q r y [2]', 'q r y [1]'),
    );
    expect(valid).toBe(false);
    expect(keys?.map((finding) => finding.valid)).toEqual([false, true]);
    expect(figures).toEqual([{ name: 'lost', value: 1, unit: 'operations' }]);
    // Strings with appends are not checked.
    expect(
      checkModel(noLostWrite, parseOperations('p w x a', 'p + x b', 'p w x c', 'q r x a'), { type: 'kv' }),
    ).toMatchObject({
      valid: 'undecided',
      figures: [{ name: 'lost', value: 0, unit: 'operations' }],
    });
  });

  it('counts lost writes and elements', () => {
    const lost = (type: string, ...texts: readonly string[]): unknown =>
      checkModel(noLostWrite, parseOperations(...texts), { type }).figures;
    expect(lost('register', 'p w x 1', 'p w x 2', 'p w x 3', 'q r x 1')).toEqual([
      { name: 'lost', value: 2, unit: 'operations' },
    ]);
    expect(lost('set', 'p a x 1', 'p a x 2', 'p a x 3', 'q r x [1]', 'q r x [2]')).toEqual([
      { name: 'lost', value: 2, unit: 'elements' },
    ]);
    expect(lost('list', 'p + x 1', 'q r x []', 'q r x [1]')).toEqual([{ name: 'lost', value: 0, unit: 'elements' }]);
    expect(lost('set', 'p a x 1?', 'q r x [1]', 'q r x []')).toEqual([{ name: 'lost', value: 0, unit: 'elements' }]);
  });
});

describe('convergence', () => {
  it('requires final register reads to agree on the last write or a concurrent one', () => {
    const register = (...texts: readonly string[]): unknown => summarize(convergence, 'register', ...texts);
    const both = ['p w x 1 @1-4', 'q w x 2 @2-5'];
    expect(register(...both, 'r r x 2 @6-7', 's r x 2 @8-9')).toBe(true);
    expect(register(...both, 'r r x 1 @6-7', 's r x 1 @8-9')).toBe(true);
    expect(register(...both, 'r r x 2 @6-7', 's r x 1 @8-9')).toEqual([
      false,
      '#3 read 2 and #4 read 1, although all writes had ended',
    ]);
    // Only the last read of each process counts, and only after the last write.
    expect(register(...both, 'r r x 2 @6-7', 'r r x 1 @8-9', 's r x 1 @10-11')).toBe(true);
    expect(register(...both, 'r r x 2 @4-7', 's r x 1 @8-9')).toBe(true);
    expect(register('p w x 1', 'p w x 2', 'q r x 1')).toEqual([
      false,
      '#3 read 1 although #2 had written 2 between #1 and that read, and all writes had ended',
    ]);
    expect(register('p w x 1', 'q r x nil')).not.toBe(true);
    expect(register('p w x 1', 'q w x 2?', 'r r x 1', 's r x 2', 't r x 1')).toBe(true);
    expect(register('p w x 1?', 'r r x 1', 's r x nil')).toBe(true);
    expect(register('r r x 7')).toEqual([false, '#1 read 7, which had not been written']);
  });

  it('requires a counter to equal the sum of its increments', () => {
    const counter = (...texts: readonly string[]): unknown => summarize(convergence, 'counter', ...texts);
    expect(counter('p a x 2', 'p a x 3', 'q r x 5', 'r r x 5')).toBe(true);
    expect(counter('p a x 2', 'p a x 3', 'q r x 5', 'r r x 2')).toEqual([
      false,
      '#3 read 5 and #4 read 2, although all increments had ended',
    ]);
    expect(counter('p a x 2', 'p a x 3', 'q r x 3', 'r r x 3')).toEqual([
      false,
      '#3 read 3 although the acknowledged increments total 5',
    ]);
    expect(counter('p a x 2', 'p a x -3?', 'q r x -1', 'r r x 2')).toBe(true);
    expect(counter('p a x 2', 'p a x 3?', 'q r x 4')).toEqual([
      false,
      '#3 read 4 although the acknowledged increments total 2, and increments with unknown outcomes cannot explain the difference',
    ]);
  });

  it('checks exact sums for up to 12 increments with unknown outcomes, and accepts no impossible one beyond that', () => {
    const twelve = Array.from({ length: 12 }, (_, i) => `p a x ${2 ** (i + 1)}?`);
    const counter = (found: number, ...more: readonly string[]): unknown =>
      summarize(convergence, 'counter', 'p a x 1', ...twelve, ...more, `q r x ${found}`);
    for (const sum of [1, 3, 8191]) expect(counter(sum)).toBe(true);
    for (const none of [0, 2, 4000, 8193]) expect(counter(none)).not.toBe(true);
    for (const sum of [-9, 3999, 8191]) expect(counter(sum, 'p a x -4?', 'p a x -6?')).toBe(true);
    for (const none of [-10, 4000, 8192]) expect(counter(none, 'p a x -4?', 'p a x -6?')).not.toBe(true);
  });

  it('requires sets and lists to agree and to contain every acknowledged element', () => {
    const set = (...texts: readonly string[]): unknown => summarize(convergence, 'set', ...texts);
    const list = (...texts: readonly string[]): unknown => summarize(convergence, 'list', ...texts);
    expect(set('p a x 1', 'p a x 2', 'q r x [1,2]', 'r r x [2,1]')).toBe(true);
    expect(set('p a x 1', 'p a x 2', 'q r x [1]')).toEqual([
      false,
      '#3 is missing 2, which #2 had added, although all writes had ended',
    ]);
    expect(set('p a x 1', 'p - x 1', 'q r x [1]', 'r r x []')).toEqual([
      false,
      '#3 and #4 disagree about 1, although all writes had ended',
    ]);
    expect(set('p a x 1?', 'q r x [1]', 'r r x []')).toBe(true);
    expect(set('q r x [1]')).toEqual([false, '#1 read 1, which had not been added']);
    expect(list('p + x 1', 'p + x 2', 'q r x [1,2]', 'r r x [2,1]')).toEqual([
      false,
      '#3 and #4 show 1 and 2 in different orders, although all writes had ended',
    ]);
    expect(list('p + x 1', 'p + x 2?', 'q r x [1,2]', 'r r x [2,1]')).toBe(true);
    // With repeated elements, lists may differ only at the start or only at the end.
    const thrice = ['p + x 1', 'p + x 1', 'p + x 2'];
    expect(list(...thrice, 'q r x [1,1,2]', 'r r x [2,1,2]')).toEqual([
      false,
      '#4 and #5 show 1 and 2 in different orders, although all writes had ended',
    ]);
    expect(list(...thrice, 'q r x [1,2]', 'r r x [1,2,1]')).toEqual([
      false,
      '#4 and #5 disagree about 1, although all writes had ended',
    ]);
    expect(witnessOf(convergence, 'list', ...thrice, 'q r x [1,2,1]', 'r r x [1,2]')).toEqual([0, 1, 3, 4]);
  });

  it('includes the observed writes in the witness', () => {
    const both = ['p w x 1 @1-4', 'q w x 2 @2-5'];
    expect(witnessOf(convergence, 'register', ...both, 'r r x 2 @6-7', 's r x 1 @8-9')).toEqual([0, 1, 2, 3]);
    expect(summarize(convergence, 'register', 'p w x 1', 'p w x nil', 'q r x 1')).toEqual([
      false,
      '#3 read 1 although #2 had deleted it between #1 and that read, and all writes had ended',
    ]);
  });

  it('reports when there are no final reads to compare', () => {
    expect(checkModel(convergence, parseOperations('q r x nil', 'p w x 1'))).toMatchObject({
      valid: true,
      reason: 'there is nothing to compare: no read began after all writes had ended',
    });
    expect(checkModel(convergence, parseOperations('p w x 1', 'q r x 1')).reason).toBeUndefined();
    const verdict = checkModel(convergence, parseOperations('p w x 1', 'q r x 1', 'q r y nil', 'p w y 1'));
    expect(verdict.keys?.map(({ reason }) => reason)).toEqual([
      undefined,
      expect.stringContaining('nothing to compare'),
    ]);
    expect(verdict).toMatchObject({ valid: true });
    expect(verdict.reason).toBeUndefined();
    const invalid = checkModel(convergence, parseOperations('q r x nil', 'p w x 1', 'q r y 7'));
    expect([invalid.valid, invalid.reason]).toEqual([false, '#3 read 7, which had not been written']);
  });
});

describe('eventual guarantees', () => {
  it.each([
    [convergence, 'register', ['p w x 1', 'p w x 2', 'q r x 1', 'q r x 2']],
    [noLostWrite, 'register', ['p w x 1', 'p w x 2', 'q r x 1', 'q r x 2']],
    [setFullModel, 'set', ['p a x 1', 'q r x []', 'q r x [1]']],
  ] as const)('a later read can clear a violation of $0.name', (model, type, texts) => {
    expect(model.eventual).toBe(true);
    expect(summarize(model, type, ...texts.slice(0, -1))).not.toBe(true);
    expect(summarize(model, type, ...texts)).toBe(true);
  });
});
