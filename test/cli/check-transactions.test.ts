import fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { check } from '../../src/library/index.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { isReleaseRun } from '../harness/run-counts.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

const MODELS = ['strict-serializable', 'serializable', 'snapshot-isolation', 'read-committed'];
const verdicts = (history: string): unknown[] => check(history, { models: MODELS }).models.map(({ valid }) => valid);
const linesStartingWith = (text: string, start: string): string =>
  text
    .split('\n')
    .filter((line) => line.startsWith(start))
    .join('\n');

it.each(['postgresql', 'mysql', 'rdbms'])(
  'checks the rows and exports of %s transactions as the session does',
  (system) => {
    const statement = fc.constantFrom(
      'begin',
      'commit',
      'commit',
      'rollback',
      'read x',
      'read y',
      'set x V',
      'set y V',
      'cas x old V',
    );
    const steps = fc.array(fc.tuple(fc.constantFrom('ana', 'ben', 'cy'), statement), { minLength: 8, maxLength: 20 });
    const scripts = fc.sample(steps, { seed: 1, numRuns: isReleaseRun ? 30 : 8 }).map((script) => {
      const body = script.map(([client, text], i) => `${client}: ${text.replace('V', `v${i}`)}`).join('\n');
      return `use ${system}; set x old; ana: begin; ana: read x; ben: begin; ben: read y\n${body}\nana: commit; ben: commit; cy: commit; wait; check; history --json; history --edn\n`;
    });
    const files = scripts.map((script, i) => {
      workspace.writeFile(`${i}.cap`, script);
      return `${i}.cap`;
    });
    const runs = workspace.run(['run', '--json', ...files]).stdout.split(/^\{"summary".*\n/m);
    const exports = workspace
      .run(['run', ...files])
      .stdout.split(/^(?=\{"n":2,)/m)
      .slice(1);
    const seen = new Set<unknown>();
    scripts.forEach((script, i) => {
      const rows = runs[i] ?? '';
      const { models } = JSON.parse(/^.*"kind":"check".*$/m.exec(rows)?.[0] ?? rows);
      const expected = MODELS.map((model) => models[model].valid);
      seen.add(expected[0]);
      for (const history of [
        rows,
        linesStartingWith(exports[i] ?? '', '{"'),
        linesStartingWith(exports[i] ?? '', '{:'),
      ])
        expect(verdicts(history), script).toEqual(expected);
    });
    expect(seen).toEqual(new Set([true, false]));
  },
);

it('exports a transaction that the next begin commits', () => {
  const script = 'use mysql; begin; set x 1; begin; set x 2; rollback; read x; history --json; history --edn';
  const { stdout } = workspace.run(['run', '-'], script);
  for (const history of [
    workspace.run(['run', '--json', '-'], script).stdout,
    linesStartingWith(stdout, '{"'),
    linesStartingWith(stdout, '{:'),
  ])
    expect(check(history)).toMatchObject({ valid: true, operations: 3 });
});

it.each([
  ['begin &; begin', true],
  ['begin &; commit', true],
  ['begin &; rollback', true],
  ['begin &; set y 1', true],
  ['read y &; commit; wait; begin', true],
  ['read y &; rollback; wait; begin', true],
  ['read y &; rollback &; read x; wait; begin', true],
  ['read y &; commit; wait; rollback', false],
  ['crash a; read y &; rollback; wait; restart a; wait 1s; begin', false],
])('ignores the statement that a busy MySQL connection refuses in `%s`', (steps, commits) => {
  const script = `use mysql; set x 0; begin; set x 99; ${steps}; wait; ben: read x`;
  const rows = workspace.run(['run', '--json', '-'], script).stdout;
  expect(rows).toContain('Commands out of sync');
  expect(rows).toMatch(new RegExp(`"client":"ben".*"value":"${commits ? 99 : 0}"`));
  expect(verdicts(rows)).toEqual(MODELS.map(() => true));

  const withOtherValue = rows.replace(/("client":"ben".*"value":)"\d+"/, `$1"${commits ? 0 : 99}"`);
  expect(check(withOtherValue, { models: ['strict-serializable'] }).valid).toBe(false);
});

it('accepts an ambiguous failure after a `rollback` that was never sent', () => {
  const script = 'use postgresql; begin; set x 1; read y &; rollback; wait; crash a; set y 1; begin; ben: read x';
  const rows = workspace.run(['run', '--json', '-'], script).stdout;
  expect(rows).toContain('another command is already in progress');
  expect(verdicts(rows)).toEqual(MODELS.map(() => true));
});

it('refuses rows that omit the sum of an addition, and accepts the export that it suggests', () => {
  const script = 'use postgresql; add n 4; begin; add n 2; rollback; read n; history --json';
  expect(() => check(workspace.run(['run', '--json', '-'], script).stdout)).toThrow('history --json');
  expect(check(linesStartingWith(workspace.run(['run', '-'], script).stdout, '{'))).toMatchObject({
    valid: true,
    operations: 3,
    types: ['rw-register'],
  });
});

describe('rows on which 1.2.3 kept the `txn` after a nested `begin` had timed out', () => {
  // The rows of `set x 0; begin; set x 1; partition you; begin; heal`, without the fields that `check` ignores.
  const interrupted = [
    { kind: 'set', key: 'x', value: '0' },
    { kind: 'begin', txn: 3 },
    { kind: 'set', key: 'x', value: '1', txn: 3 },
    { kind: 'begin', outcome: 'unknown', txn: 3 },
  ];
  const set = (value) => ({ kind: 'set', key: 'x', value, process: 'you#2', txn: 3 });
  const control = (kind) => ({ kind, process: 'you#2', txn: 3 });
  const read = (value) => ({ kind: 'read', key: 'x', value, client: 'ben' });
  const format = (row, i) =>
    JSON.stringify({
      n: i + 2,
      command: row.kind,
      at: i,
      took: 0.5,
      outcome: 'ok',
      client: 'you',
      call: 2 * i + 1,
      return: 2 * i + 2,
      ...row,
    });

  it.each([
    ['a later write has committed by itself', [set('5'), read('5')], true],
    ['a `rollback` does not undo that write', [set('5'), control('rollback'), read('5')], true],
    ['a new transaction can commit', [set('5'), control('begin'), set('6'), control('commit'), read('6')], true],
    ['a new transaction can roll back', [control('begin'), set('6'), control('rollback'), read('6')], false],
    ['the interrupted transaction has not committed', [control('commit'), read('1')], false],
  ])('%s', (_, later, isValid) => {
    expect(verdicts([...interrupted, ...later].map(format).join('\n'))).toEqual(MODELS.map(() => isValid));
  });
});
