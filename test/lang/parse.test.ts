import { describe, expect, it } from 'vitest';
import { isProblem, type Problem } from '../../src/core/problem.ts';
import { parseLine } from '../../src/lang/parse.ts';
import type { Statement } from '../../src/lang/statement.ts';

function parseAll(line: string): readonly Statement[] {
  const parsed = parseLine(line);
  if (isProblem(parsed)) throw new Error(`${parsed} at ${JSON.stringify(parsed.at)}`);
  return parsed;
}

function parseOne(line: string): Statement {
  const parsed = parseAll(line);
  expect(parsed.length).toBe(1);
  const first = parsed[0];
  if (first === undefined) throw new Error('no statement');
  return first;
}

function parseError(line: string): Problem {
  const parsed = parseLine(line);
  if (!isProblem(parsed)) throw new Error(`expected a parse error: ${line}`);
  return parsed;
}

const words = (line: string): string[] => parseOne(line).words.map((word) => word.text);
const options = (line: string): string[] =>
  parseOne(line).options.map((option) => `${option.name.text}:${option.value.text}`);

describe('parseLine', () => {
  it('returns no statements for an empty line or a comment', () => {
    for (const line of ['', '   ', '\t', '# set x 1', '  # ; &', ';', ' ; ; ', '\ufeff', '\ufeff# note', '\r'])
      expect(parseAll(line)).toEqual([]);
  });

  it('parses a verb and its arguments', () => {
    const set = parseOne('  SET x Apple  # a note');
    expect([set.verb, set.text, set.background]).toEqual(['set', 'SET x Apple', false]);
    expect(words('set x Apple')).toEqual(['x', 'Apple']);
    expect(set.place).toEqual({ from: 2, to: 13 });
    expect(set.words[1]).toEqual({ text: 'Apple', quoted: false, from: 8, to: 13 });
  });

  it('splits commands at ; and &', () => {
    expect(parseAll('set x 1 & set x 2 &').map((s) => [s.text, s.background])).toEqual([
      ['set x 1', true],
      ['set x 2', true],
    ]);
    expect(parseAll('set x 1;set y 2 ; ; show # all').map((s) => s.text)).toEqual(['set x 1', 'set y 2', 'show']);
    expect(parseAll('set x "a;b & c"; show').map((s) => s.text)).toEqual(['set x "a;b & c"', 'show']);
    expect(parseError('& set x 1').at).toEqual({ from: 0, to: 1 });
    expect(parseError('set x 1 && set x 2').at).toEqual({ from: 9, to: 10 });
  });

  it('treats # as a comment only at the start of a token', () => {
    expect(words('set x a#b')).toEqual(['x', 'a#b']);
    expect(words('set x "#b" #c')).toEqual(['x', '#b']);
    expect(words('set x #b')).toEqual(['x']);
    expect(parseAll('show;#x')).toHaveLength(1);
  });

  it('recognizes operators with or without surrounding spaces', () => {
    for (const line of ['cut a -> b', 'cut a->b', 'cut a ->b', 'cut a-> b'])
      expect(words(line)).toEqual(['a', '->', 'b']);
    for (const line of ['partition a | b c', 'partition a|b c']) expect(words(line)).toEqual(['a', '|', 'b', 'c']);
    expect(words('set x -5')).toEqual(['x', '-5']);
    expect(words('delay a-b.c 20ms')).toEqual(['a-b.c', '20ms']);
    expect(words('expect took <= 50ms')).toEqual(['took', '<=', '50ms']);
    expect(words('expect took < 50ms')).toEqual(['took', '<', '50ms']);
    expect(words('set x <b>')).toEqual(['x', '<b>']);
  });

  it('parses options with or without spaces and leading dashes', () => {
    for (const line of [
      'read x level=Quorum',
      'read x LEVEL = Quorum',
      'read x --level=Quorum',
      'read level=Quorum x',
    ]) {
      expect([options(line), words(line)]).toEqual([['level:Quorum'], ['x']]);
    }
    expect(options('use etcd pre-vote=false seed=3 nodes=a,b,c')).toEqual(['pre-vote:false', 'seed:3', 'nodes:a,b,c']);
    expect(options('use postgres synchronous_standby_names="FIRST 1 (b, c)"')).toEqual([
      'synchronous_standby_names:FIRST 1 (b, c)',
    ]);
    expect(options('use x filter=a=b|c->d')).toEqual(['filter:a=b|c->d']);
    expect(options('use x name=""')).toEqual(['name:']);
    expect(parseError('read x level=').toString()).toContain('level= has no value');
    expect(parseError('read x level=a level=b').at).toEqual({ from: 15, to: 20 });
  });

  it('treats = after @node as an operator', () => {
    for (const line of ['expect x@c = apple', 'expect x@c=apple', 'expect x @c = apple']) {
      const parsed = parseOne(line);
      expect([parsed.words.map((w) => w.text), parsed.at?.text, parsed.options]).toEqual([
        ['x', '=', 'apple'],
        'c',
        [],
      ]);
    }
    expect(parseError('x = 1').toString()).toContain('set x apple');
  });

  it('accepts @node anywhere after the verb', () => {
    for (const line of ['set x@b apple', 'set x apple @b', 'set x @b apple', 'set @b x apple', 'set x apple@b']) {
      expect([words(line), parseOne(line).at?.text]).toEqual([['x', 'apple'], 'b']);
    }
    expect(parseOne('set x "a@b"').at).toBeUndefined();
    expect(parseOne('set x "a"@b').at?.text).toBe('b');
    expect(parseError('read x@').at).toEqual({ from: 6, to: 7 });
    expect(parseError('read x @ b').at).toEqual({ from: 7, to: 8 });
    expect(parseError('read x@b@c').at).toEqual({ from: 9, to: 10 });
    expect(parseError('set x bob@-').toString()).toContain('needs quotes');
  });

  it('parses the client prefix', () => {
    expect(parseOne('alice: read x').client).toMatchObject({ name: { text: 'alice' } });
    expect(parseOne('alice@b:read x').client).toMatchObject({ name: { text: 'alice' }, home: { text: 'b' } });
    expect([parseOne('alice@b: read x').verb, parseOne('alice@b: read x').at]).toEqual(['read', undefined]);
    expect(words('set x 12:30')).toEqual(['x', '12:30']);
    expect(parseError('alice:').toString()).toContain('a command is missing after "alice:"');
    expect(parseError('a1_: read x').at).toEqual({ from: 0, to: 3 });
  });
});

describe('values', () => {
  it('can be quoted with JSON escapes', () => {
    expect(words('set x "a \\"b\\" \\u00e4\\n\\\\ \\/ ü 日本"')).toEqual(['x', 'a "b" ä\n\\ / ü 日本']);
    expect(parseOne('expect "ok"').words[0]).toMatchObject({ text: 'ok', quoted: true });
    expect(words('set x ""')).toEqual(['x', '']);
    expect(words('set x 日本 é 🍎')).toEqual(['x', '日本', 'é', '🍎']);
  });

  it('report the position of a quoting error', () => {
    expect(parseError('set x "abc').at).toEqual({ from: 6, to: 10 });
    expect(parseError('set x "a\\"').at).toEqual({ from: 6, to: 10 });
    expect(parseError('set x "a\\q"').at).toEqual({ from: 8, to: 10 });
    expect(parseError('set x "\\u12"').at).toEqual({ from: 7, to: 9 });
    expect(parseError('set x "\\ud800"').at).toEqual({ from: 6, to: 14 });
    expect(parseError('set x a"b"').at).toEqual({ from: 7, to: 8 });
    expect(parseError('set x "a"b').at).toEqual({ from: 9, to: 10 });
  });

  it('cannot contain control characters or lone surrogates', () => {
    for (const bad of ['\u0000', '\u001b', '\u007f', '\u009b', '\ud800', '\udc00', '\r', '\u000b']) {
      expect(parseError(`set x a${bad}b`).at).toEqual({ from: 7, to: 8 });
    }
  });

  it('can be long, up to the line length limit', () => {
    expect(parseError(`set x ${'a'.repeat(1_000_000)}`).what).toContain('limit');
    expect(parseError(`set x "${'\\'.repeat(65_000)}`).what).toContain('not closed');
    expect(words(`set x ${'a '.repeat(30_000)}`)).toHaveLength(30_001);
  });
});

it('records the file and line number, ignoring a byte order mark and carriage return', () => {
  const parsed = parseLine('\ufeffset x 1; read x\r', { file: 'a.cap', line: 4 });
  if (isProblem(parsed)) throw new Error(parsed.what);
  expect(parsed.map((s) => [s.text, s.place.line, s.place.file])).toEqual([
    ['set x 1', 4, 'a.cap'],
    ['read x', 4, 'a.cap'],
  ]);
});
