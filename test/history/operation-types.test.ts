import { describe, expect, it } from 'vitest';
import { isProblem } from '../../src/core/problem.ts';
import { EFFECTS, type HistoryColumns } from '../../src/history/columns.ts';
import { inferType } from '../checkers/helpers/data-types.ts';
import { describeHistory, formatProblem, readInChunks } from './helpers.ts';

function read(text: string): HistoryColumns {
  const columns = readInChunks(text, 1 << 20);
  if (isProblem(columns)) throw new Error(formatProblem(columns));
  return columns;
}

/** An invocation and its successful completion, in EDN. */
const eventPair = (f: string, value: string, returned = value, process = 0): string =>
  `{:process ${process} :type :invoke :f ${f} :value ${value}}\n{:process ${process} :type :ok :f ${f} :value ${returned}}\n`;

/** The printed elements of each row's value, if it is a collection. */
const elements = ({ value, dictionary }: HistoryColumns): (string[] | undefined)[] =>
  Array.from(value, (code) => {
    const parts = dictionary.elements(code);
    return parts === undefined ? undefined : Array.from(parts, (part) => dictionary.text(part) ?? 'nil');
  });

/** The micro-operations of each row. */
function formatMicroOps({ transactions, keys, dictionary, count }: HistoryColumns): string[][] {
  if (transactions === undefined) throw new Error('there are no transactions');
  const { from, f, key, value } = transactions;
  return Array.from({ length: count }, (_, i) => {
    const formatted: string[] = [];
    for (let m = from[i] as number; m < (from[i + 1] as number); m++)
      formatted.push(`${EFFECTS[f[m] as number]} ${keys[key[m] as number]} ${dictionary.text(value[m] as number)}`);
    return formatted;
  });
}

describe('operations', () => {
  it.each([
    [
      'queue',
      eventPair(':enqueue', '3') + eventPair(':dequeue', 'nil', '3'),
      ['enqueue register 3', 'dequeue register 3'],
    ],
    [
      'lock',
      eventPair(':acquire', 'nil', '33') + eventPair(':release', '33'),
      ['acquire register 33', 'release register 33'],
    ],
    [
      'lock',
      eventPair(':lock', 'nil') + eventPair(':unlock', 'nil'),
      ['acquire register null', 'release register null'],
    ],
    [
      'lock',
      eventPair(':acquire', '[x nil]', '[x 1]') + eventPair(':release', '[x nil]', '[x 1]'),
      ["acquire 'x 1", "release 'x 1"],
    ],
    [
      'ids',
      eventPair(':generate', 'nil', '-33') + eventPair(':generate', 'nil', '"a b"'),
      ['generate register -33', 'generate register "a b"'],
    ],
    [
      'counter',
      eventPair(':inc', 'nil') +
        eventPair(':decrement', '5') +
        eventPair(':dec', '-7') +
        eventPair(':add', '-2') +
        eventPair(':read', 'nil', '-4'),
      ['add register 1', 'add register -5', 'add register 7', 'add register -2', 'read register -4'],
    ],
    [
      'set',
      eventPair(':add', '1') + eventPair(':remove', '1') + eventPair(':read', 'nil', '#{}'),
      ['add register 1', 'remove register 1', 'read register []'],
    ],
    [
      'list',
      eventPair(':append', '["x" 1]') + eventPair(':read', '["x" nil]', '["x" (1)]'),
      ['append x 1', 'read x [1]'],
    ],
  ])('of a %s are parsed and their type is inferred', (type, text, expected) => {
    expect(describeHistory(text)).toEqual(expected.map((op, i) => `#${i + 1} 0 ${op} ok ${2 * i + 1}-${2 * i + 2}`));
    expect(inferType(read(text))?.name).toBe(type);
  });

  it('have no result unless they succeeded', () => {
    const text =
      '{:process 0 :type :invoke :f :dequeue :value 1}{:process 0 :type :info :f :dequeue :value 2}{:process 1 :type :invoke :f :generate :value 3}{:process 1 :type :fail :f :generate :value 3}{:process 2 :type :invoke :f :acquire :value 4}';
    expect(describeHistory(text)).toEqual([
      '#1 0 dequeue register null unknown 1-',
      '#2 1 generate register null fail 2-3',
      '#3 2 acquire register null unknown 4-',
    ]);
  });
});

describe('collections', () => {
  it('keep their element order, except that sets are sorted by printed form', () => {
    const list = read(
      eventPair(':append', '2') + eventPair(':read', 'nil', '[3 1 2]') + eventPair(':read', 'nil', '(3 1 2)'),
    );
    expect(elements(list)).toEqual([undefined, ['3', '1', '2'], ['3', '1', '2']]);
    expect(list.value[1]).toBe(list.value[2]);
    expect(elements(read(eventPair(':add', '2') + eventPair(':read', 'nil', '#{b 30 "a" 4}')))[1]).toEqual([
      "'b",
      '30',
      '4',
      'a',
    ]);
    const json = read('{"p":0,"f":"add","v":2,"c":1,"r":2}\n{"p":0,"f":"read","v":[3,"a",[]],"c":3,"r":4}');
    expect(elements(json)).toEqual([undefined, ['3', 'a', '[]']]);
  });

  it('are treated as register values if they are written', () => {
    const text =
      eventPair(':write', '[0 (1 2)]') +
      eventPair(':read', '[0 nil]', '[0 (1 2)]') +
      eventPair(':read', '[0 nil]', '[0 [1 2]]');
    const columns = read(text);
    expect(inferType(columns)?.name).toBe('register');
    expect(columns.value[0]).toBe(columns.value[1]);
    expect(columns.value[0]).not.toBe(columns.value[2]);
    // In a history without keys, a pair is an ordinary value.
    expect(describeHistory(eventPair(':read', 'nil', 'nil') + eventPair(':write', '[1 2]'))).toEqual([
      '#1 0 read register null ok 1-2',
      '#2 0 write register [1 2] ok 3-4',
    ]);
  });
});

describe('transactions', () => {
  it('take read results from successful completions only', () => {
    const columns = read(
      `${eventPair(':txn', '[[:append 1 2] [:r 1 nil] (:r "x")]', '[[:append 1 2] [:r 1 [2N]] [:r "x" nil]]')}{:process 0 :type :invoke :f :txn :value [[:r 1 [7]] [:append 1 -3]]}{:process 0 :type :info :f :txn :value [[:r 1 [8]]]}
{:process 1 :type :invoke :f :txn :value [[:append -1 12345678901234567890N] [:read -1 nil]]}{:process 1 :type :fail :f :txn :value [[:r 1 [8]]]}{:process 2 :type :invoke :f :txn :value [[:r 1 nil]]}`,
    );
    expect(formatMicroOps(columns)).toEqual([
      ['append 1 2', 'read 1 [2]', 'read x null'],
      ['read 1 null', 'append 1 -3'],
      ['append -1 12345678901234567890', 'read -1 null'],
      ['read 1 null'],
    ]);
    expect(columns.keys).toEqual(['1', 'x', '-1']);
    expect(inferType(columns)?.name).toBe('list-append');
  });

  it('do not normalize written collections', () => {
    const columns = read(eventPair(':txn', '[[:w 1 (2)] [:r 1 nil]]', '[[:w 1 (2)] [:r 1 (2)]]'));
    const { value } = columns.transactions as NonNullable<HistoryColumns['transactions']>;
    expect(value[0]).toBe(value[1]);
    expect(inferType(columns)?.name).toBe('rw-register');
  });

  it('may omit the process, the function and the invocation', () => {
    const columns = read(
      '{:index 3, :type :ok, :value [[:append 1 2] [:r 1 (2)]]}\n{:type :ok :index 9 :value []}\n{:type :info :value [[:r 1 [2]]]}',
    );
    expect(formatMicroOps(columns)).toEqual([['append 1 2', 'read 1 [2]'], [], ['read 1 null']]);
    expect(new Set(columns.process).size).toBe(3);
    expect(inferType(columns)?.name).toBe('list-append');
  });

  it.each([
    [
      'events',
      '[{"type":"invoke","f":"txn","process":0,"value":[["w","x",1.5],["r","y",null]]},{"type":"ok","f":"txn","process":0,"value":[["w","x",1.5],["r","y",-1]]}]',
    ],
    ['whole', '{"p":0,"f":"txn","v":[["w","x",1.5],["r","y",-1]],"c":1,"r":2}'],
  ])('are parsed from JSON: %s', (_, text) => {
    const columns = read(text);
    expect(formatMicroOps(columns)).toEqual([['write x 1.5', 'read y -1']]);
    expect(inferType(columns)?.name).toBe('rw-register');
  });

  it.each([
    ['[[:w 1 2] [:r 2 nil] [:r 3 7]]', 'rw-register'],
    ['[[:w 1 [2]] [:r 2 [2]]]', 'rw-register'],
    ['[[:append 1 2] [:r 2 nil]]', 'list-append'],
    ['[[:r 1 nil] [:r 2 [1]]]', 'list-append'],
    ['[[:r 1 nil] [:r 2 1]]', 'rw-register'],
    ['[[:append 1 2] [:w 2 2]]', undefined],
    ['[[:append 1 2] [:r 2 2]]', undefined],
  ])('%s implies the type %s', (value, type) => {
    expect(inferType(read(eventPair(':txn', value)))?.name).toBe(type);
  });

  it.each([
    ['{:process 0 :type :invoke :f :txn :value [[:append 1 2] [:rx 1 nil]]}', '1:57: this is not a micro-operation'],
    ['{:process 0 :type :invoke :f :txn :value [[:w 1]]}', '1:43: this is not a micro-operation'],
    ['{:process 0 :type :invoke :f :txn :value [[:r 1 2 3]]}', '1:43: this is not a micro-operation'],
    ['{:process 0 :type :invoke :f :txn :value [7]}', '1:43: this is not a micro-operation'],
    ['{:process 0 :type :invoke :f :txn :value 7}', '1:42: this is not a transaction'],
    ['{:process 0 :type :invoke :value 7}', '1:1: an event has no :f'],
    [
      eventPair(':dequeue', '[1 nil]', '[2 3]'),
      'the completion of #1 contradicts its invocation: line 1 has key 1, but line 2 has key 2',
    ],
  ])('rejects %#: $1', (text, expected) => {
    expect(describeHistory(text)).toBe(expected);
  });
});
