import { describe, expect, it } from 'vitest';
import { models } from '../../src/checkers/index.ts';
import { checkRequestedModel, resolveDataTypes, resolveModels } from '../../src/checkers/model-selection.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { describeHistory, readInChunks } from './helpers.ts';

/** Expands lines of the form `process type f value` to EDN events. */
const events = (...lines: readonly string[]): string =>
  lines
    .map((line) =>
      line.replace(
        /^(\d) (\w+) ([\w-]+) ?(.*)$/,
        (_, p, type, f, v) => `{:process ${p} :type :${type} :f :${f} :value ${v || 'nil'}}`,
      ),
    )
    .join('\n');

/** Reports the inferred data type, the default model and its verdict. */
function summarize(text: string): string {
  const columns = readInChunks(text, 1 << 20);
  if (isProblem(columns)) return columns.what;
  const recorded = resolveDataTypes(columns, undefined, 'h');
  if (isProblem(recorded)) return recorded.what;
  const requests = resolveModels([], recorded, 'h');
  if (isProblem(requests)) return requests.what;
  const [request = { model: models[0] as (typeof models)[number] }] = requests;
  const { valid, reason } = runToCompletion(checkRequestedModel(request, recorded, { steps: 100_000 }));
  return `${recorded.types[0]?.name}, ${request.model.name}: ${valid === true ? 'valid' : reason}`;
}

describe('Jepsen workloads', () => {
  it('an operation with micro-operations is a transaction, regardless of its name', () => {
    const forked = events(
      '0 invoke write [[:w 0 1]]',
      '0 ok write [[:w 0 1]]',
      '1 invoke read [[:r 0 nil] [:r 1 nil]]',
      '1 ok read [[:r 0 1] [:r 1 nil]]',
      '0 invoke write [[:w 1 1]]',
      '0 ok write [[:w 1 1]]',
      '2 invoke read [[:r 0 nil] [:r 1 nil]]',
      '2 fail read',
    );
    expect(summarize(forked)).toBe('rw-register, strict-serializable: valid');
    expect(summarize(forked.replace('[[:r 0 1] [:r 1 nil]]', '[[:r 0 nil] [:r 1 nil]]'))).toMatch(
      /^rw-register, strict-serializable: G-single/,
    );
    // Other nested vectors are ordinary values.
    expect(
      summarize(
        events('0 invoke write [[1 2] [3 4] [5]]', '0 ok write', '0 invoke read', '0 ok read [[1 2] [3 4] [5]]'),
      ),
    ).toBe('register, linearizable: valid');
  });

  it('a map that is read but never written is not a register value', () => {
    expect(summarize(events('0 invoke read', '0 ok read {0 10, 1 10}'))).toBe('bank, no-debts: valid');
    expect(summarize(events('0 invoke add 1', '0 ok add', '0 invoke read', '0 ok read {0 10, 1 10}'))).toBe(
      'h:3: no data type supports both this read of register and the add on line 1',
    );
    expect(summarize(events('0 invoke write {:a 1}', '0 ok write', '0 invoke read', '0 ok read {:a 1}'))).toBe(
      'register, linearizable: valid',
    );
  });

  it('a bank must keep its total and have no negative balances', () => {
    const bank = (...balances: readonly string[]): string =>
      events(
        '0 invoke transfer {:from 0 :to 1 :amount 3}',
        '0 ok transfer',
        ...balances.flatMap((read) => ['1 invoke read', `1 ok read ${read}`]),
      );
    expect(summarize(bank('{0 10, 1 0}', '{1 3, 0 7}'))).toBe('bank, no-debts: valid');
    expect(summarize(bank('{0 10, 1 0}', '{0 7, 1 0}'))).toBe('bank, no-debts: #2 read a total of 10, but #3 read 7');
    expect(summarize(bank('{0 11, 1 -1}'))).toBe('bank, no-debts: #2 read a balance of -1');
    expect(summarize(bank('{0 1.5, 1 2}'))).toBe('bank, no-debts: a balance is not an integer');
  });

  it('broadcast messages are checked as set elements', () => {
    const lines = ['0 invoke broadcast 1', '0 ok broadcast 1', '1 invoke read', '1 ok read [1]'];
    expect(summarize(events(...lines))).toBe('set, linearizable: valid');
    expect(summarize(events(...lines.slice(0, 3), '1 ok read []'))).toMatch(/^set, linearizable: #2/);
  });

  it('a drain is one concurrent dequeue per element', () => {
    const drained = (first: string, second: string): string =>
      events(
        '0 invoke enqueue 1',
        '0 ok enqueue 1',
        '0 invoke enqueue 2',
        '0 ok enqueue 2',
        '0 invoke enqueue 3',
        '0 ok enqueue 3',
        '0 invoke drain',
        '1 invoke drain',
        `0 ok drain ${first}`,
        `1 ok drain ${second}`,
      );
    expect(describeHistory(drained('[1 3]', '[2]')).slice(3)).toEqual([
      '#4 0 dequeue register 1 ok 7-10',
      '#6 0, drain 1 dequeue register 3 ok 8-11',
      '#5 1 dequeue register 2 ok 9-12',
    ]);
    expect(summarize(drained('[1 3]', '[2]'))).toBe('queue, linearizable: valid');
    expect(summarize(drained('[1 2 3]', '[]'))).toBe('queue, linearizable: valid');
    expect(summarize(drained('[1 3]', '[4]'))).toMatch(/^queue, linearizable: #/);
    expect(summarize(events('0 invoke drain', '0 info drain'))).toBe(
      'a drain has an unknown outcome, so it may have removed any element',
    );
  });
});
