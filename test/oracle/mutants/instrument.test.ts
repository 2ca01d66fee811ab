import { describe, expect, it } from 'vitest';
import { parseSource } from '../../harness/architecture/source-files.ts';
import {
  coverageSiteAt,
  emitWithCoverage,
  emitWithLoopGuards,
  INSTRUMENTATION_GLOBALS,
  type InstrumentedFile,
  instrumentFile,
} from './instrument.ts';

const CODE = [
  'function f(a, b = 3) {',
  '  if (a < 3) return b;',
  '  else if (a > 9) a++;',
  '  for (let i = 0; i < a; i++) if (i & 1) continue;',
  '  const g = (x) => x ? a && b : (() => ({ a }))();',
  '  switch (a) { case 4: { a++; break; } case 5: return g(0).a; default: a--; }',
  '  do a--; while (a > 0);',
  '  return g(1);',
  '}',
  'const K = 7;',
  'class A { x = () => { return 1; }; *g() { for (const x of [1, 2]) yield x; } }',
].join('\n');

const file = (code = CODE): InstrumentedFile => instrumentFile(parseSource('a.js', code), 100);

/**
 * Evaluates an expression after `text`, and returns its result, the coverage and the remaining loop
 * budget.
 */
function evaluate(
  text: string,
  expression: string,
  maxIterations = 1000,
): { readonly result: unknown; readonly seen: Uint8Array; readonly left: number } {
  const seen = new Uint8Array(200);
  const work = {
    left: maxIterations,
    stop() {
      throw new Error('loop budget exceeded');
    },
  };
  const result: unknown = new Function(...INSTRUMENTATION_GLOBALS, `${text}\nreturn ${expression};`)(seen, work);
  return { result, seen, left: work.left };
}

/** Whether evaluating `expression` executes the given snippet of CODE. */
const isCovered = (expression: string, snippet: string): boolean => {
  const start = CODE.indexOf(snippet);
  const site = coverageSiteAt(file(), start, start + snippet.length);
  return site === undefined || evaluate(emitWithCoverage(file()), expression).seen[100 + site] === 1;
};

describe('coverage instrumentation', () => {
  it.each(['f(1)', 'f(4)', 'f(5)', 'f(10)', 'f(12)', 'f(7, 2)', '[...new A().g(), new A().x()]'])(
    'preserves the result of %s',
    (expression) => {
      const { result } = evaluate(CODE, expression);
      expect(evaluate(emitWithCoverage(file()), expression).result).toEqual(result);
      expect(evaluate(emitWithLoopGuards(file()), expression).result).toEqual(result);
    },
  );

  it.each([
    ['f(1)', 'return b', true],
    ['f(1)', 'a > 9', false],
    ['f(1)', 'b = 3', true],
    ['f(4)', 'a > 9', true],
    ['f(4)', 'a++', false],
    ['f(10)', 'a++', true],
    ['f(4)', 'continue', true],
    ['f(4)', 'break', true],
    ['f(5)', 'break', false],
    ['f(5)', '({ a })', true],
    ['f(6)', '({ a })', false],
    ['f(6)', 'a && b', true],
    ['f(5)', 'a && b', false],
    ['f(6)', 'a--; }', true],
    ['1', 'a < 3', false],
    ['1', '7', true],
    ['new A()', 'return 1', false],
    ['new A().x()', 'return 1', true],
  ])('records whether %s executes `%s`: %s', (expression, snippet, expected) => {
    expect(isCovered(expression, snippet)).toBe(expected);
  });
});

describe('loop guards', () => {
  const mutate = (code: string, from: string, to: string): string => {
    const start = code.indexOf(from);
    return emitWithLoopGuards(file(code), { start, end: start + from.length, to });
  };

  it.each([
    ['for (;;) { if (b) break; }', '(b)', '(false)'],
    ['for (let i = 0; i < 9; i++) a++;', 'i++', 'i--'],
    ['while (b) { a++; b = a < 9; }', 'b = a < 9;', ';'],
    ['do b = a++ < 9; while (b)', 'a++', 'a--'],
    ['for (const x of c) { if (c.length < 9) c.push(x); }', 'c.length < 9', 'true'],
    ['for (const x of c) for (;;) { if (x) break; }', 'x) break', '0) break'],
  ])('stop %s after the mutation %s -> %s', (loop, from, to) => {
    const code = `let a = 0, b = true; const c = [1];\n${loop}`;
    expect(() => evaluate(mutate(code, from, to), 'a')).toThrow('loop budget exceeded');
  });

  it('count loop iterations', () => {
    expect(
      evaluate(emitWithLoopGuards(file('let n = 0;\nfor (let i = 0; i < 9; i++) while (n < 5) n++;')), 'n').left,
    ).toBe(1000 - 9 - 5);
  });

  it('allow mutations inside and next to guarded loop bodies', () => {
    const code = 'let n = 0;\nfor (let i = 0; i < 9; i++) n += i;\nfor (const x of [1]) { n++; }';
    expect(evaluate(mutate(code, 'n += i;', ';'), 'n').result).toBe(1);
    expect(evaluate(mutate(code, 'n++;', ';'), 'n').result).toBe(36);
    expect(evaluate(mutate(code, '9', '3'), 'n').result).toBe(4);
  });
});
