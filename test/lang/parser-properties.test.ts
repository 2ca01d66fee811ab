import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isProblem } from '../../src/core/problem.ts';
import { formatStatement, formatValue } from '../../src/lang/format.ts';
import { parseLine } from '../../src/lang/parse.ts';
import type { Statement } from '../../src/lang/statement.ts';

const PIECES = [
  'set',
  'x',
  'a',
  '@',
  '@b',
  ' ',
  ' ',
  ' ',
  '=',
  '->',
  '-',
  '>',
  '<',
  '!',
  '|',
  ';',
  '&',
  '"',
  '\\',
  '"a b"',
  '\\u0041',
  '#',
  ':',
  'alice:',
  'é',
  '日',
  '🍎',
  '\ud83c',
  '\u0000',
  '\t',
  '5ms',
  '--',
];
const arbitraryLine = fc
  .array(fc.oneof(fc.constantFrom(...PIECES), fc.string({ unit: 'binary', maxLength: 3 })), { maxLength: 24 })
  .map((parts) => parts.join(''));
const printableLine = fc
  .array(fc.constantFrom(...PIECES.filter((piece) => !/[\u0000\ud83c]$/.test(piece))), { maxLength: 24 })
  .map((parts) => parts.join(''));

function withoutPositions(s: Statement): unknown {
  return {
    verb: s.verb,
    words: s.words.map((w) => [w.text, w.quoted]),
    options: s.options.map((o) => [o.name.text, o.value.text, o.value.quoted]),
    at: s.at?.text,
    client: s.client && [s.client.name.text, s.client.home?.text],
    background: s.background,
  };
}

describe('for any line', () => {
  it('parsing terminates and every source span is within the line', () => {
    fc.assert(
      fc.property(arbitraryLine, (line) => {
        const parsed = parseLine(line);
        const places = isProblem(parsed)
          ? [parsed.at]
          : parsed.flatMap((s) => [s.place, s.verbAt, ...s.words, ...s.options.flatMap((o) => [o.name, o.value])]);
        for (const place of places) {
          if (place === undefined) throw new Error('a problem without a place');
          expect(place.from).toBeGreaterThanOrEqual(0);
          expect(place.from).toBeLessThan(place.to);
          expect(place.to).toBeLessThanOrEqual(line.length);
        }
      }),
      { numRuns: 3000 },
    );
  });

  it('the text of an unquoted token equals its source span', () => {
    fc.assert(
      fc.property(printableLine, (line) => {
        const parsed = parseLine(line);
        if (isProblem(parsed)) return;
        for (const s of parsed) {
          expect(line.slice(s.place.from, s.place.to)).toBe(s.text);
          for (const word of s.words) if (!word.quoted) expect(line.slice(word.from, word.to)).toBe(word.text);
        }
      }),
      { numRuns: 3000 },
    );
  });

  it('the canonical form parses to the same statement', () => {
    fc.assert(
      fc.property(printableLine, (line) => {
        const parsed = parseLine(line);
        if (isProblem(parsed)) return;
        for (const s of parsed) {
          const reparsed = parseLine(formatStatement(s));
          if (isProblem(reparsed)) throw new Error(`${formatStatement(s)}: ${reparsed}`);
          expect(reparsed.map(withoutPositions)).toEqual([withoutPositions(s)]);
        }
      }),
      { numRuns: 5000, examples: [['set|=set@b='], ['expect 1 = x@b = 2']] },
    );
  });
});

it('any value round-trips through formatValue and parseLine', () => {
  const value = fc.oneof(
    fc.string({ unit: 'grapheme' }),
    fc.string({ unit: 'binary' }).filter((s) => !/[\ud800-\udfff]/.test(s)),
    printableLine.filter((s) => !/\ud83c(?!\udf4e)/.test(s)),
  );
  fc.assert(
    fc.property(value, (text) => {
      const parsed = parseLine(`set x ${formatValue(text)}`);
      if (isProblem(parsed)) throw new Error(String(parsed));
      expect(parsed.map((s) => s.words.map((w) => w.text))).toEqual([['x', text]]);
    }),
    { numRuns: 3000 },
  );
});
