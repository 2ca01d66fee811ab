import { describe, expect, it } from 'vitest';
import { withInitialValues } from '../../src/checkers/initial-values.ts';
import { resolveDataTypes } from '../../src/checkers/model-selection.ts';
import { isProblem } from '../../src/core/problem.ts';
import { readInChunks } from './helpers.ts';

const read = (...lines) => readInChunks(lines.join('\n'), 1 << 20);

/** Each writes one invocation. An empty value is left out. */
const FORMATS = {
  edn: (p, f, value) => `{:process ${p} :type :invoke :f :${f} ${value && `:value ${value}`}}`,
  log: (p, f, value) => `INFO  jepsen.util - ${p} :invoke :${f} ${value}`,
  json: (p, f, value) => `{"process":${p},"type":"invoke","f":"${f}"${value && `,"value":${value}`}}`,
  ednWithKeyField: (...args) => FORMATS.edn(...args).replace('{', '{:key 7 '),
  jsonWithKeyField: (...args) => FORMATS.json(...args).replace('{', '{"key":7,'),
};

/** A valid operation, and then a wrong one. Commas are white space in EDN. */
const MISTAKES = [
  ['write', '1', 'cas', '3'],
  ['write', '1', 'cas', '[1,2,3]'],
  ['write', '1', 'cas', ''],
  ['txn', '[["append",1,1]]', 'txn', '3'],
  ['txn', '[["w",1,1]]', 'txn', '[["w",1]]'],
];
const KEYED_MISTAKES = [
  ['write', '["x",1]', 'cas', '["x",1,2]'],
  ['write', '["x",1]', 'cas', '[1,2]'],
  ['write', '["x",1]', 'cas', ''],
  ['write', '[5,1]', 'write', '2'],
  ['write', '[5,1]', 'write', ''],
  ['add', '["x",1]', 'read', ''],
  ['enqueue', '["x",1]', 'dequeue', ''],
];

describe.each(Object.entries(FORMATS))('the example in an error about %s', (name, format) => {
  const mistakes = name.endsWith('KeyField') ? MISTAKES : [...MISTAKES, ...KEYED_MISTAKES];

  it.each(mistakes)('is valid after %s %s, in place of %s %s', (firstF, firstValue, f, wrong) => {
    const readWith = (value) => read(format(0, firstF, firstValue), format(1, f, value));
    const [, example] = readWith(wrong).remedy.split('for example ');
    expect(example).toBeDefined();
    const columns = readWith(example);
    expect(columns.count).toBe(2);
    expect(isProblem(resolveDataTypes(columns, undefined, 'h'))).toBe(false);
  });
});

describe('the advice in an error', () => {
  it('has a key if the first operation is a cas with three items', () => {
    expect(read(FORMATS.edn(0, 'cas', '["x" 1 2]')).remedy).toContain('["x" [1 2]]');
  });

  it.each(['edn', 'json'])('spells event types as %s does', (name) => {
    const line = FORMATS[name](0, 'write', '1');
    const [, type] = /expected (.*?),/.exec(read(line.replace('invoke', 'begin')).remedy);
    expect(read(line.replace(/:invoke|"invoke"/, type)).count).toBe(1);
  });

  it('offers no pair where the key is a field', () => {
    const { what, remedy } = read('{"p":0,"f":"w","k":"x","v":1,"c":1,"r":2}', '{"p":0,"f":"w","v":1,"c":3,"r":4}');
    expect(what).not.toContain('[');
    expect(remedy).toMatch(/add "key"$/);
  });

  it.each(['1', '[:seat 1]'])('gives --initial a key of the history that writes %s', (value) => {
    const history = resolveDataTypes(read(FORMATS.edn(0, 'write', value)), undefined, 'h');
    const example = withInitialValues(history, 'seat=').remedy.split('--initial ').at(-1);
    expect(isProblem(withInitialValues(history, example))).toBe(false);
  });
});

it('refuses the fields of a JSON operation in EDN', () => {
  expect(read('{:process 0 :f :read :value 1 :call 1 :return 2}').what).toBe(':call and :return are not read in EDN');
});
