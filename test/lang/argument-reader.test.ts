import { describe, expect, it } from 'vitest';
import { isProblem, Problem } from '../../src/core/problem.ts';
import { ArgumentReader, findNode } from '../../src/lang/argument-reader.ts';
import { parseLine } from '../../src/lang/parse.ts';
import type { WordToken } from '../../src/lang/statement.ts';

function readerFor(line: string): ArgumentReader {
  const found = parseLine(line);
  if (isProblem(found) || found[0] === undefined) throw new Error(String(found));
  return new ArgumentReader(found[0], 'delay a b 50ms');
}

const errorSpan = (found: unknown): unknown => (isProblem(found) ? [found.at?.from, found.at?.to] : found);

describe('ArgumentReader', () => {
  it('reads each kind of argument', () => {
    const reader = readerFor('delay a -> b 50ms 3 20% 0.25x "ok"');
    expect(reader.value()).toBe('a');
    expect(reader.keyword('->')).toBe('->');
    expect(reader.value()).toBe('b');
    expect(reader.duration()).toBe(50_000);
    expect(reader.integer('n', 1, 9)).toBe(3);
    expect(reader.percent('a share')).toBe(20);
    expect(reader.factor('a rate')).toBe(0.25);
    expect(reader.keyword('ok')).toBeUndefined();
    expect(reader.value()).toBe('ok');
    expect(reader.expectEnd()).toBeUndefined();
  });

  it('consumes nothing if the argument has the wrong kind', () => {
    const reader = readerFor('delay z -> b');
    expect(errorSpan(reader.duration())).toEqual([6, 7]);
    expect(errorSpan(reader.integer('n', 1, 9))).toEqual([6, 7]);
    expect(reader.value()).toBe('z');
    expect(errorSpan(reader.value())).toEqual([8, 10]);
    expect(errorSpan(reader.expectEnd())).toEqual([8, 10]);
    expect(reader.remaining).toBe(2);
  });

  it('reports a missing argument at the end of the statement', () => {
    const reader = readerFor('delay a');
    reader.skip();
    expect(errorSpan(reader.duration())).toEqual([6, 7]);
  });

  it('reads comparisons with or without spaces', () => {
    for (const line of ['expect took < 50ms', 'expect took <50ms', 'expect took<50ms', 'expect took< 50ms']) {
      expect(readerFor(line).comparison('took')).toMatchObject({ operator: '<', operand: { text: '50ms' } });
    }
    expect(readerFor('expect took>=50ms').comparison('took')).toMatchObject({
      operator: '>=',
      operand: { text: '50ms', from: 13 },
    });
    expect(readerFor('expect tooks').comparison('took')).toBeUndefined();
    expect(readerFor('expect took').comparison('took')).toBeInstanceOf(Problem);
    expect(readerFor('expect took <').comparison('took')).toBeInstanceOf(Problem);
  });

  it('suggests corrections for options, nodes and quotes', () => {
    expect(String(readerFor('read x levle=one').rejectOptions(['level']))).toContain('did you mean level=?');
    const node = readerFor('crash node2').peek() as WordToken;
    expect(String(findNode(node, ['node1', 'n2']))).toContain('did you mean node1?');
    expect(errorSpan(findNode(node, ['a', 'b']))).toEqual([6, 11]);
    const reader = readerFor("set x 'a b");
    reader.skip();
    reader.skip();
    expect(String(reader.expectEnd())).toContain('use double quotes');
    expect(String(readerFor('heal @b').rejectNode())).toContain('remove @b');
  });
});
