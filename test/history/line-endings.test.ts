import { expect, it } from 'vitest';
import { isProblem } from '../../src/core/problem.ts';
import { formatProblem, readInChunks } from './helpers.ts';

function lineNumbers(text: string): readonly number[] | string {
  const columns = readInChunks(text, 1000);
  return isProblem(columns) ? formatProblem(columns) : [...columns.line];
}

it.each([
  [
    'JSON Lines',
    '{"process":0,"type":"invoke","f":"write","value":1}\n\n{"process":0,"type":"ok","f":"write","value":1}\n',
  ],
  ['EDN', '{:process 0 :type :invoke :f :write :value 1} ; note\n{:process 0 :type :ok :f :write :value 1}\n\n'],
  ['a Jepsen log', 'INFO jepsen.util - 0 :invoke :write 1\n\nINFO jepsen.util - 0 :ok :write 1\n'],
])('%s has the same line numbers with every line ending', (_, operation) => {
  // Long enough to be parsed in several pieces.
  const text = operation.repeat(2000);
  const expected = Array.from({ length: 2000 }, (_, i) => 3 * i + 1);
  for (const ending of ['\n', '\r\n', '\r']) expect(lineNumbers(text.replaceAll('\n', ending))).toEqual(expected);
});

it('an error in a history with CR line endings has its line', () => {
  expect(lineNumbers('{"process":0,"type":"invoke","f":"read"}\r\r{"process":]\r')).toMatch(/^3:12: /);
});
