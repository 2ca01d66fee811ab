import { describe, expect, it } from 'vitest';
import { check } from '../../src/library/index.ts';

/**
 * Expands steps of the form `process f argument > result` to EDN events. A step with an event type
 * after its process is a single event.
 */
function history(steps: string): string {
  const events = steps.split('; ').flatMap((step) => {
    const [, process, type, f, argument, result] =
      /^(\S+) (?:(invoke|ok|fail|info) )?(\S+) ?(.*?)(?: ?> (.*))?$/.exec(step) ?? [];
    const event = (kind: string, value = ''): string =>
      `{:process ${process} :type :${kind} :f :${f} :value ${value || 'nil'} :time 1}`;
    return type === undefined ? [event('invoke', argument), event('ok', result ?? argument)] : [event(type, argument)];
  });
  return events.join('\n');
}

const verdict = (steps: string, model?: string): boolean | 'unknown' =>
  check(history(steps), model === undefined ? {} : { models: [model] }).valid;

describe('a drain', () => {
  const two = '0 enqueue 1; 0 enqueue 2';

  it.each([
    ['0 drain > [1 2]', true],
    ['0 drain > #{2 1}', true],
    ['0 dequeue > 1; 0 drain > [2]; 0 drain > []', true],
    ['0 drain > []', false],
    ['0 drain', false],
    ['0 drain > [1]', false],
    ['0 drain > #{1}', false],
    ['0 drain > [2 1]', false],
    ['0 drain > [1]; 0 dequeue > 2', false],
    ['0 enqueue 1; 0 drain > [1 2 1]', true],
    ['0 enqueue 1; 0 drain > [1 1 2]', false],
    ['0 enqueue 1; 0 drain > [1 2]', false],
    ['0 invoke drain; 0 fail drain', true],
    ['0 invoke drain; 0 fail drain; 0 drain > []', false],
    ['1 invoke drain; 0 drain > []', true],
    ['1 invoke drain; 0 dequeue > 3', false],
    ['1 invoke enqueue 3; 1 info enqueue 3; 0 drain > [1 2]', true],
    ['0 dequeue > 1; 0 dequeue > 2; 0 drain > :exhausted', true],
    ['0 dequeue > 1; 0 drain > :exhausted', false],
    ['0 invoke drain; 0 dequeue > 1; 0 dequeue > 2; 0 invoke dequeue; 0 fail dequeue; 0 ok drain :exhausted', true],
    ['0 invoke drain; 0 dequeue > 1; 0 invoke dequeue; 0 fail dequeue; 0 ok drain :exhausted', false],
    ['0 invoke drain; 0 ok dequeue 1; 0 invoke drain; 0 ok dequeue 2; 0 ok drain :exhausted', true],
    ['0 invoke drain; 0 ok dequeue 1; 0 ok drain :exhausted', false],
  ])('after two enqueues, %s is %s', (steps, valid) => {
    expect([verdict(`${two}; ${steps}`, 'linearizable'), verdict(`${two}; ${steps}`, 'sequential')]).toEqual([
      valid,
      valid,
    ]);
  });

  it('may miss the enqueue of another process only under sequential consistency', () => {
    expect([verdict(`${two}; 1 drain > [1]`), verdict(`${two}; 1 drain > [1]`, 'sequential')]).toEqual([false, true]);
  });

  it('may miss an enqueue that overlaps it', () => {
    expect(verdict('0 enqueue 1; 1 invoke drain; 0 enqueue 2; 1 ok drain [1]')).toBe(true);
  });

  it('empties only its own queue', () => {
    const { models } = check(
      history('0 enqueue [:a 1]; 0 enqueue [:b 2]; 0 enqueue [:b 3]; 0 drain [:b nil] > [:b [2]]'),
    );
    expect(models[0]?.keys?.map(({ valid, operations }) => [valid, operations])).toEqual([
      [true, 1],
      [false, 3],
    ]);
  });

  it('names the lost element', () => {
    expect(check(history(`${two}; 0 drain > [1]`)).models[0]).toMatchObject({
      reason: '#3 found the queue empty although 2, which #2 had enqueued, was in it throughout',
      witness: [{ id: 2 }, { id: 3 }],
    });
  });

  it('counts as one operation per element', () => {
    expect(check(history(`${two}; 0 drain > [1 2]`), { order: true })).toMatchObject({
      operations: 4,
      models: [{ order: [1, 2, 3, 4].map((id) => ({ id })) }],
    });
  });

  it('means the same in every format', () => {
    const operations = (value: readonly number[]): string =>
      [1, 2, value]
        .map((v, i) => JSON.stringify({ p: 0, f: v === value ? 'drain' : 'enqueue', v, c: 2 * i, r: 2 * i + 1 }))
        .join('\n');
    expect([check(operations([1, 2])).valid, check(operations([1])).valid]).toEqual([true, false]);
    const completions = '0 ok enqueue 1; 0 ok enqueue 2; 0 ok drain';
    expect([verdict(`${completions} [1 2]`), verdict(`${completions} [1]`)]).toEqual([true, false]);
    expect(check('0 :invoke :enqueue 7\n0 :ok :enqueue 7\n0 :invoke :drain nil\n0 :ok :drain []').valid).toBe(false);
  });
});

describe('the meaning of an operation', () => {
  it.each(['regular', 'k-staleness=1'])('%s checks the value that a cas found', (model) => {
    expect(verdict('0 write 1; 0 cas [1 2]; 0 cas [2 3]; 0 read > 3', model)).toBe(true);
    expect(verdict('0 write 1; 0 write 2; 0 cas [1 3]; 0 read > 3', model)).toBe(false);
  });

  it('a stale cas counts towards the staleness', () => {
    expect(check(history('0 write 1; 0 write 2; 0 cas [1 3]'), { models: ['k-staleness'] }).models[0]?.figures).toEqual(
      { k: 2 },
    );
    expect(verdict('0 write 1; 0 cas [5 6]', 't-staleness')).toBe(false);
  });

  it('a delete in a transaction writes no value', () => {
    const deleted = '0 txn [[:w :x 1]]; 0 txn [[:delete :x 1]]; 0 txn [[:r :x nil]] > ';
    expect([verdict(`${deleted}[[:r :x nil]]`), verdict(`${deleted}[[:r :x 1]]`)]).toEqual([true, false]);
  });

  it.each([
    ['0 incr > 7; 0 read > 1', '0 incr > 1; 0 read > 1'],
    ['0 write 1; 0 delete > false', '0 write 1; 0 delete > true'],
    ['0 write 1; :nemesis read > 5', '0 write 1; :nemesis add :n1'],
    ['0 acquire > false', '0 acquire > 1'],
    ['0 acquire; 0 release > false', '0 acquire; 0 release'],
    ['0 add', '0 add 0'],
    ['0 generate', '0 generate > 1'],
    ['0 inc; 0 inc; 0 read > [1]', '0 add 1; 0 add 1; 0 read > [1]'],
    ['0 broadcast 1; 0 broadcast 2; 0 read > 3', '0 broadcast 1; 0 broadcast 2; 0 read > [1 2]'],
    ['0 read > {0 5, 1 5}; 0 read', '0 read > {0 5, 1 5}'],
  ])('%s is undecided, unlike %s', (unclear, clear) => {
    expect(check(history(unclear)).models[0]).toMatchObject({
      valid: 'unknown',
      reason: expect.stringMatching(/on line \d.*; /),
    });
    expect(verdict(clear)).toBe(true);
  });

  it('a violation is reported although a result is not checked', () => {
    expect(verdict('0 incr > 7; 0 read > 5')).toBe(false);
  });

  it('a field of a cas is not ignored', () => {
    const validity = (fields: object): boolean | 'unknown' =>
      check(JSON.stringify({ process: 0, call: 1, return: 2, ...fields })).valid;
    expect([9, null, 0].map((expected) => validity({ f: 'write', value: 1, expected }))).toEqual([
      'unknown',
      true,
      true,
    ]);
    expect(validity({ f: 'cas', value: [null, 1], compared: true })).toBe('unknown');
  });

  it.each([
    ['0 add 1; 0 add 2; 0 remove 1', '[1 2]', '[2]'],
    ['0 add 1; 0 add 2; 0 remove 1; 0 add 1', '[2]', '[1 2]'],
    ['0 append 1; 0 append 1', '[1]', '[1 1]'],
  ])('after %s, an eventual model does not accept %s', (updates, wrong, right) => {
    for (const model of ['convergence', 'no-lost-write', 'set-full'])
      expect([wrong, right].map((read) => verdict(`${updates}; 0 read > ${read}`, model))).toEqual(['unknown', true]);
  });

  it('convergence ignores a stale read that a later update follows', () => {
    expect(verdict('0 add 1; 0 remove 1; 0 read > [1]; 0 add 2', 'convergence')).toBe(true);
  });

  it('convergence compares a string with its appends', () => {
    const updates = '0 append "z"; 0 put "x"; 0 append "a"; 0 append "b"';
    const verdicts = ['xab', 'xba', 'xa', 'ab', 'xabq'].map((text) =>
      verdict(`${updates}; 0 get > "${text}"`, 'convergence'),
    );
    expect(verdicts).toEqual([true, true, 'unknown', 'unknown', 'unknown']);
  });
});
