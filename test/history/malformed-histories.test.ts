import { describe, expect, it } from 'vitest';
import { resolveDataTypes } from '../../src/checkers/model-selection.ts';
import { isProblem } from '../../src/core/problem.ts';
import { describeHistory, readInChunks } from './helpers.ts';

describe('history validation', () => {
  it.each([
    [
      'overlapping operations of one process',
      '{"p":0,"k":1,"f":"w","v":1,"c":1,"r":3}\n{"p":0,"k":1,"f":"w","v":2,"c":2,"r":4}',
      '2:1: process 0 invokes an operation while the one on line 1 is still open',
    ],
    [
      'overlapping operations listed out of order',
      '{"p":0,"k":1,"f":"w","v":2,"c":5,"r":6}\n{"p":1,"k":1,"f":"r","v":2,"c":1,"r":9}\n{"p":0,"k":1,"f":"w","v":1,"c":1.5,"r":5.5}',
      '3:1: process 0 invokes an operation while the one on line 1 is still open',
    ],
    [
      'overlapping result rows of one process',
      '{"n":1,"kind":"set","outcome":"ok","client":"you","key":"x","value":"1","call":1,"return":3,"process":"p"}\n{"n":2,"kind":"set","outcome":"ok","client":"you","key":"x","value":"1","call":2,"return":4,"process":"p"}',
      '2:1: process p invokes an operation while the one on line 1 is still open',
    ],
    [
      'two completions',
      '{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read}\n{:process 0 :type :ok :f :read}',
      '3:1: process 0 completes an operation that it never invoked',
    ],
    [
      'a completion after an unknown outcome',
      '{:process 0 :type :invoke :f :read}\n{:process 0 :type :info :f :read}\n{:process 0 :type :ok :f :read}',
      '3:1: process 0 completes an operation that it never invoked',
    ],
    [
      'a mix of operations with and without keys',
      '{"p":0,"k":1,"f":"w","v":1,"c":1,"r":3}\n{"p":0,"f":"w","v":2,"c":4,"r":5}',
      '2:1: this operation names no key, but earlier ones do',
    ],
  ])('rejects %s', (_, text, expected) => {
    expect(describeHistory(text)).toBe(expected);
  });

  it('allows overlap after an unknown outcome, or between operations without a process', () => {
    expect(
      describeHistory('{"p":0,"k":1,"f":"w","v":1,"c":1,"r":null}\n{"p":0,"k":1,"f":"w","v":2,"c":2,"r":4}'),
    ).toHaveLength(2);
    expect(describeHistory('{"k":1,"f":"w","v":1,"c":1,"r":3}\n{"k":1,"f":"w","v":2,"c":2,"r":4}')).toHaveLength(2);
  });
});

describe('conflicting data types', () => {
  const describeTypes = (text: string): string => {
    const columns = readInChunks(text, 1 << 20);
    if (isProblem(columns)) return columns.what;
    const found = resolveDataTypes(columns, undefined, 'h');
    return isProblem(found) ? found.what : found.types.map(({ name }) => name).join();
  };
  const rows = (...ops: string[]): string =>
    ops.map((op, i) => `{"p":0,${op},"c":${2 * i},"r":${2 * i + 1}}`).join('\n');

  it.each([
    [
      rows('"k":"y","f":"add","v":1', '"k":"x","f":"w","v":1', '"k":"x","f":"r","v":1', '"k":"x","f":"enqueue","v":1'),
      'h:4: no data type supports both this enqueue of x and the write on line 2',
    ],
    [
      rows('"k":"x","f":"add","v":1', '"k":"x","f":"r","v":1', '"k":"x","f":"r","v":[1]'),
      'h:3: no data type supports both this read of x and the read on line 2',
    ],
    [
      rows('"k":"x","f":"w","v":1', '"k":"y","f":"frob"'),
      'h: no data type supports all of these operations: w (line 1), frob (line 2)',
    ],
    [
      rows('"f":"txn","v":[["append","x",1]]', '"f":"txn","v":[["r","x",[1]],["r","y",1]]'),
      'h:2: other transactions append to lists, but this one read 1, which is not a list',
    ],
    [rows('"k":"x","f":"w","v":[1]', '"k":"x","f":"r","v":1', '"k":"x","f":"r","v":[1]'), 'register'],
    [rows('"k":"x","f":"w","v":1', '"k":"y","f":"acquire"'), 'register,lock'],
  ])('%#: $1', (text, expected) => {
    expect(describeTypes(text)).toBe(expected);
  });
});
