import { describe, expect, it } from 'vitest';
import { isProblem } from '../../src/core/problem.ts';
import { readHistory } from '../../src/history/read.ts';
import { formatProblem, operationsOf, readInChunks } from './helpers.ts';

/** A value longer than the largest chunk, with a distinctive last character. */
const long = `${'a'.repeat((1 << 20) + 7)}b`;

const event = (process: number, type: string, f: string, value: string): string =>
  `{:process ${process} :type :${type} :f :${f} :value ${value}}`;
const json = (process: number, type: string, f: string, value: string | null): string =>
  JSON.stringify({ process, type, f, value });
const logLine = (process: number, type: string, f: string, value: string): string =>
  `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${value}`;
const writeThenRead = <Value>(
  line: (process: number, type: string, f: string, value: Value) => string,
  a: Value,
  b: Value,
  none: Value,
): string[] => [
  line(0, 'invoke', 'write', a),
  line(0, 'ok', 'write', none),
  line(1, 'invoke', 'read', none),
  line(1, 'ok', 'read', b),
];

const formats = (a: string, b: string): readonly (readonly [string, string])[] => [
  ['EDN', writeThenRead(event, `"${a}"`, `"${b}"`, 'nil').join('\n')],
  ['an EDN vector', `[${writeThenRead(event, `"${a}"`, `"${b}"`, 'nil').join('\n')}]`],
  ['events in JSON', writeThenRead(json, a, b, null).join('\n')],
  ['a JSON list', `[${writeThenRead(json, a, b, null).join(',')}]`],
  [
    'whole operations',
    [
      { process: 0, f: 'write', key: 'x', call: 1, return: 2, value: a },
      { process: 1, f: 'read', key: 'x', call: 3, return: 4, value: b },
    ]
      .map((row) => JSON.stringify(row))
      .join('\n'),
  ],
  [
    'the rows of a run',
    ['set', 'read']
      .map((kind, i) =>
        JSON.stringify({
          n: i + 1,
          kind,
          outcome: 'ok',
          client: 'you',
          key: 'x',
          value: i === 0 ? a : b,
          call: 2 * i + 1,
          return: 2 * i + 2,
        }),
      )
      .join('\n'),
  ],
  ['a Jepsen log', writeThenRead(logLine, `"${a}"`, `"${b}"`, 'nil').join('\n')],
];

describe('reading chunks from a reused buffer', () => {
  it.each([
    ['short', 'ab', 'ba', [1, 100, 65_536, 1 << 20]],
    ['longer than a chunk', long, 'ba', [1 << 20]],
  ] as const)('matches reading the whole input, for values that are %s', (_, a, b, sizes) => {
    for (const [format, text] of formats(a, b)) {
      const whole = readHistory(new TextEncoder().encode(text), 'h');
      if (isProblem(whole)) throw new Error(`${format}: ${formatProblem(whole)}`);
      const expected = operationsOf(whole).map(({ value }) => value);
      expect(expected).toHaveLength(2);
      for (const size of sizes) {
        const read = readInChunks(text, size);
        const values = isProblem(read) ? formatProblem(read) : operationsOf(read).map(({ value }) => value);
        // Not `toEqual`, which would print megabytes.
        expect(JSON.stringify(values) === JSON.stringify(expected), `${format} in chunks of ${size}`).toBe(true);
      }
    }
  });
});
