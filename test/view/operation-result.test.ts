import { expect, it } from 'vitest';
import { toPlainText } from '../../src/view/block.ts';
import { displayValue, outcomeLine, summarizeOutcome } from '../../src/view/operation-result.ts';
import { resultToJson } from '../../src/view/result-json.ts';
import type { ResultRecord } from '../../src/view/view-model.ts';

const row = (parts: Partial<ResultRecord>): ResultRecord => ({
  n: 1,
  command: '',
  kind: 'read',
  atUs: 0,
  tookUs: 1620,
  outcome: 'ok',
  node: 'a',
  key: 'x',
  ...parts,
});
const line = (parts: Partial<ResultRecord>) => toPlainText(outcomeLine(row(parts)));

it('JSON keeps the released wording of notes', () => {
  const noteOf = (parts: Partial<ResultRecord>) => resultToJson(row(parts), undefined).note;
  expect([{}, { note: 'ts 7' }, { failedOverFrom: 'b' }, { failedOverFrom: 'b', note: 'fence 2' }].map(noteOf)).toEqual(
    [undefined, 'ts 7', 'via a', 'via a, fence 2'],
  );
});

it('a hidden note appears only in JSON', () => {
  const parts = { kind: 'append', note: '[(a,1)]', hidesNote: true } as const;
  expect(line(parts)).toBe('✓ ok  from a  1.6 ms');
  expect(resultToJson(row(parts), undefined)).toEqual(
    resultToJson(row({ kind: 'append', note: '[(a,1)]' }), undefined),
  );
});

it('a result line shows the outcome, value, node and latency', () => {
  expect(line({ kind: 'set', value: 'apple' })).toBe('✓ ok  from a  1.6 ms');
  expect(line({ answered: true, value: 'apple', failedOverFrom: 'b' })).toBe(
    '✓ ok  x=apple  from a  1.6 ms  (b is down)',
  );
  expect(
    ['ts 7', 'fence 2', '[(a,1)]', '[(a,1)] [(b,1)]', 'offset 3'].map((note) => line({ note }).split('  ').at(-1)),
  ).toEqual(['timestamp 7', 'fencing token 2', 'vector clock [(a,1)]', 'vector clocks [(a,1)] [(b,1)]', 'offset 3']);
  expect(line({ outcome: 'unknown', error: 'etcdserver: request timed out', node: 'c', tookUs: 7_000_000 })).toBe(
    '? unknown  etcdserver: request timed out  at c  7 s',
  );
  expect(line({ outcome: 'fail', error: 'refused', tookUs: 100 })).toBe('✗ fail  refused  at a  0.1 ms');
  expect(line({ answered: true, value: 'init', stale: true, latest: 'apple', staleAgoUs: 2_100_000 })).toBe(
    '✓ ok  x=init  STALE, apple was acknowledged 2.1 s ago  from a  1.6 ms',
  );
  expect(line({ answered: true, value: 'init', stale: true, latest: null, staleAgoUs: 2_100_000 })).toContain(
    'STALE, its deletion was acknowledged 2.1 s ago',
  );
});

it('ambiguous values are quoted and long values are truncated', () => {
  expect([null, 'none', '', 'a b', ' a', 'a\nb', 7, '7'].map((value) => displayValue(value))).toEqual([
    'none',
    '"none"',
    '""',
    'a b',
    '" a"',
    '"a\\nb"',
    '7',
    '7',
  ]);
  expect(displayValue(['apple', 'ba na'])).toBe('[apple, ba na]');
  expect(displayValue('x'.repeat(100))).toBe(`${'x'.repeat(39)}…`);
});

it('a summary tells siblings from the items of one value', () => {
  const summary = (parts: Partial<ResultRecord>) =>
    toPlainText(summarizeOutcome(row({ answered: true, value: ['dinner', 'drink'], ...parts })));
  expect([summary({}), summary({ siblings: true })]).toEqual(['dinner, drink', 'dinner | drink']);
  expect(resultToJson(row({ siblings: true }), undefined)).not.toHaveProperty('siblings');
});
