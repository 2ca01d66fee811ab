import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isProblem } from '../../src/core/problem.ts';
import { readInChunks } from './helpers.ts';

/** Typical values and edge cases. */
const EDN_VALUES = [
  ...[
    'nil',
    '0',
    '1',
    '7',
    '1073741823',
    '1073741824',
    '12345678901234567890',
    '-3',
    '007',
    '1.5',
    '3N',
    ':a',
    ':a/b',
    ':a#b',
    'true',
    'x',
  ],
  ...[
    '"a"',
    '"a b"',
    '"nil"',
    '"false"',
    'false',
    '"1"',
    '"é"',
    '"a\\nb"',
    '""',
    '"\u{1f600}"',
    '#{1 2}',
    '{1 2}',
    '(1)',
    '\\a',
    '#x 1',
    '#_1 2',
    '"x 1 0 y"',
  ],
] as const;
const JSON_VALUES = [
  ...[
    'null',
    '0',
    '1',
    '7',
    '1073741823',
    '1073741824',
    '12345678901234567890',
    '-3',
    '007',
    '1.5',
    '1e3',
    'true',
    'nul',
    '-0',
  ],
  ...[
    '"a"',
    '"a b"',
    '"null"',
    '"false"',
    'false',
    '"1"',
    '"é"',
    '"a\\nb"',
    '""',
    '"\u{1f600}"',
    '"\\ud800"',
    '{"a":1}',
    '"x 1 0 y"',
    '"nemesis"',
  ],
] as const;
const edn = fc.constantFrom(...EDN_VALUES);
const json = fc.constantFrom(...JSON_VALUES);
const vector = (value: fc.Arbitrary<string>, comma: string): fc.Arbitrary<string> =>
  fc.oneof(
    { weight: 4, arbitrary: value },
    { weight: 2, arbitrary: fc.tuple(value, value).map(([a, b]) => `[${a}${comma}${b}]`) },
    { weight: 1, arbitrary: fc.tuple(value, value, value).map(([a, b, c]) => `[${a}${comma}[${b}${comma}${c}]]`) },
    { weight: 1, arbitrary: value.map((a) => `[${a}]`) },
    { weight: 1, arbitrary: fc.tuple(value, value, value).map((parts) => `[${parts.join(comma)}]`) },
  );

/** The source text of each field of an event or operation. */
interface Line {
  readonly process: string;
  readonly type: string;
  readonly f: string;
  readonly key: string;
  readonly value: string;
  readonly call: string;
  readonly ret: string;
  readonly time: string;
  /** Selects the field layout. */
  readonly shape: number;
}

const common = fc.constantFrom('0', '1', '2', '3');

/** Generates mostly uniform lines, a few of which have an edge case in one field. */
function anyLines(value: fc.Arbitrary<string>, comma: string, word: (w: string) => string): fc.Arbitrary<Line[]> {
  const rare = fc.oneof({ weight: 3, arbitrary: value }, { weight: 2, arbitrary: vector(value, comma) });
  const scalars = common;
  const pairs = fc.tuple(common, common).map((two) => `[${two.join(comma)}]`);
  const changes = fc.tuple(common, common, common).map(([a, b, c]) => `[${a}${comma}[${b}${comma}${c}]]`);
  const profile = fc.record({
    words: fc.subarray(
      ['read', 'write', 'write', 'append', 'dequeue', 'acquire', 'release', 'cas', 'txn', 'dec', 'delete', 'frob'],
      {
        minLength: 1,
        maxLength: 3,
      },
    ),
    values: fc.constantFrom(scalars, scalars, pairs, pairs, fc.oneof(pairs, changes), fc.oneof(scalars, pairs)),
    shapes: fc.constantFrom([0], [1], [2], [0, 1], [0, 1, 2]),
  });
  return profile.chain(({ words, values, shapes }) => {
    const line = fc.record({
      process: common,
      type: fc.constantFrom('invoke', 'ok', 'ok', 'ok', 'fail', 'info').map(word),
      f: fc.constantFrom(...words).map(word),
      key: common,
      value: values,
      call: fc.nat(40).map(String),
      ret: fc.nat(40).map((n) => String(n + 30)),
      time: fc.nat(1e9).map(String),
      shape: fc.constantFrom(...shapes),
    });
    const field = fc.constantFrom('process', 'type', 'f', 'key', 'value', 'value', 'value', 'call', 'ret', 'time');
    const unusual = fc.oneof(
      {
        weight: 5,
        arbitrary: fc.tuple(line, field, rare).map(([usual, name, edgeCase]) => ({ ...usual, [name]: edgeCase })),
      },
      // A nemesis event differs from a client event only in its process name.
      {
        weight: 1,
        arbitrary: fc
          .tuple(line, fc.constantFrom('invoke', 'info'))
          .map(([usual, type]) => ({ ...usual, process: word('nemesis'), type: word(type) })),
      },
    );
    // Parsing stops at the first error, so edge cases come after the templates have been learned.
    return fc
      .tuple(
        fc.array(line, { minLength: 1, maxLength: 40 }),
        fc.array(unusual, { maxLength: 3 }),
        fc.array(line, { maxLength: 4 }),
      )
      .map((parts) => parts.flat());
  });
}

/** Fields with an empty value are omitted. */
const hasValue = (field: string): boolean => !/[: ]$/.test(field);

type LineFormatter = (line: Line, extra: string) => string;
const eventFormatter =
  (open: string, name: (n: string) => string, sep: string): LineFormatter =>
  ({ process, type, f, key, value, time, shape }, extra) => {
    const fields = [
      [name('process') + process, name('type') + type, name('f') + f, name('value') + value],
      [name('type') + type, name('f') + f, name('value') + value, name('process') + process, name('time') + time],
      [
        name('index') + time,
        name('process') + process,
        name('type') + type,
        name('f') + f,
        name('key') + key,
        name('value') + value,
      ],
    ][shape] as string[];
    return `${open}${[...fields.filter(hasValue), ...(extra === '' ? [] : [`${name(extra)}0`])].join(sep)}}`;
  };
const formatOperation: LineFormatter = ({ process, f, key, value, call, ret, shape }, extra) => {
  const fields = [
    [`"p":${process}`, `"k":${key}`, `"f":${f}`, `"v":${value}`, `"c":${call}`, `"r":${ret}`],
    [`"f":${f}`, `"v":${value}`, `"call":${call}`, `"return":${ret}`, `"process":${process}`],
    [`"p":${process}`, `"key":${key}`, `"f":${f}`, `"v":${value}`, `"status":"ok"`, `"c":${call}`, `"r":${ret}`],
  ][shape] as string[];
  return `{${[...fields.filter(hasValue), ...(extra === '' ? [] : [`"${extra}":0`])].join(',')}}`;
};

function parseToSnapshot(text: string, size: number): string {
  const columns = readInChunks(text, size);
  if (isProblem(columns)) return `${columns.at?.line}: ${columns.what.replace(/ \(ignored: .*\)$/, '')}`;
  const {
    id,
    line,
    process,
    effect,
    status,
    key,
    value,
    expected,
    call,
    ret,
    keys,
    dictionary,
    callUs,
    returnUs,
    transactions,
    faults,
    ...rest
  } = columns;
  const formatValues = (codes: Int32Array): string[] =>
    Array.from(codes, (code) => `${dictionary.text(code)}${dictionary.elements(code)?.length ?? ''}`);
  return JSON.stringify([
    [id, line, effect, status, key, call, ret, callUs ?? [], returnUs ?? []].map((column) => Array.from(column)),
    [formatValues(process), formatValues(value), formatValues(expected), keys, faults],
    transactions === undefined
      ? []
      : [Array.from(transactions.from), Array.from(transactions.f), formatValues(transactions.value)],
    [rest.count, rest.ranks, rest.keyed, rest.collections, rest.notes, rest.contradiction, [...rest.operationNames]],
  ]);
}

/** An ignored field with a unique name forces its line onto the slow path. */
const uniqueFieldName = (i: number): string => `trace${i}`;

describe('the fast path on random histories', () => {
  it.each([
    ['events in EDN', eventFormatter('{', (n) => `:${n} `, ', '), anyLines(edn, ' ', (w) => `:${w}`)],
    [
      'records in EDN',
      eventFormatter('#jepsen.history.Op{', (n) => `:${n} `, ' '),
      anyLines(edn, ', ', (w) => `:${w}`),
    ],
    ['events in JSON', eventFormatter('{', (n) => `"${n}":`, ','), anyLines(json, ',', (w) => `"${w}"`)],
    ['whole operations', formatOperation, anyLines(json, ',', (w) => `"${w}"`)],
  ] as const)('matches the slow path: %s', (_, write, arbitrary) => {
    let accepted = 0;
    fc.assert(
      fc.property(arbitrary, fc.boolean(), (lines, trailingNewline) => {
        // Without this step, most random histories would be rejected for unmatched completions.
        const wellFormed = makeWellFormed(lines);
        const text = (extra: (i: number) => string): string =>
          wellFormed.map((line, i) => write(line, extra(i))).join('\n') + (trailingNewline ? '\n' : '');
        const fastResult = parseToSnapshot(
          text(() => ''),
          1 << 20,
        );
        if (fastResult.startsWith('[')) accepted++;
        expect(fastResult).toBe(parseToSnapshot(text(uniqueFieldName), 1 << 20));
      }),
      { numRuns: 200 },
    );
    expect(accepted).toBeGreaterThan(20);
  });
});

it('a multi-line record is attributed to its first line', () => {
  const pair = '{:process 0,\n :type :invoke, :f :read}\n\n{:process 0,\n :type :ok, :f :read, :value nil}\n';
  const columns = readInChunks(pair.repeat(4), 1 << 20);
  expect(isProblem(columns) ? columns.what : [...columns.line]).toEqual([1, 6, 11, 16]);
});

describe('the fast path with an edge case in one field', () => {
  it.each([
    [
      'events in EDN',
      eventFormatter('{', (n) => `:${n} `, ', '),
      [...historiesWithEdgeCase(EDN_VALUES, ' ', (w) => `:${w}`)],
    ],
    [
      'records in EDN',
      eventFormatter('#jepsen.history.Op{', (n) => `:${n} `, ' '),
      [...historiesWithEdgeCase(EDN_VALUES, ', ', (w) => `:${w}`)],
    ],
    [
      'events in JSON',
      eventFormatter('{', (n) => `"${n}":`, ','),
      [...historiesWithEdgeCase(JSON_VALUES, ',', (w) => `"${w}"`)],
    ],
    ['whole operations', formatOperation, [...historiesWithEdgeCase(JSON_VALUES, ',', (w) => `"${w}"`, false)]],
  ] as const)('matches the slow path: %s', (_, write, histories) => {
    let accepted = 0;
    for (const lines of histories) {
      const text = (extra: (i: number) => string): string =>
        `${lines.map((line, i) => write(line, extra(i))).join('\n')}\n`;
      const fastResult = parseToSnapshot(
        text(() => ''),
        1 << 20,
      );
      if (fastResult.startsWith('[')) accepted++;
      if (fastResult !== parseToSnapshot(text(uniqueFieldName), 1 << 20))
        expect(`${fastResult}\n${text(() => '')}`).toBe(parseToSnapshot(text(uniqueFieldName), 1 << 20));
    }
    expect(accepted).toBeGreaterThan(100);
  });
});

type Unnumbered = Omit<Line, 'call' | 'ret'> & Partial<Line>;

/** For each field and edge case, yields uniform lines followed by a line with that edge case. */
function* historiesWithEdgeCase(
  values: readonly string[],
  comma: string,
  word: (w: string) => string,
  lenient = true,
): Generator<Line[]> {
  const usual = { key: '1', time: '5', f: word('write') };
  const places = [
    ['process', 0],
    ['type', 1],
    ['f', 2],
    ['key', 2],
    ['value', 0],
    ['call', 0],
    ['ret', 1],
    ['time', 1],
  ] as const;
  const numbered = (lines: readonly Unnumbered[]): Line[] =>
    lines.map((line, i) => ({ ...line, call: line.call ?? String(2 * i + 1), ret: line.ret ?? String(2 * i + 2) }));
  for (const [field, shape] of places) {
    for (const value of field === 'value' ? ['3', `[3${comma}4]`] : ['3']) {
      const begin = (process: string): Unnumbered => ({ ...usual, shape, value, process, type: word('invoke') });
      const end = (process: string): Unnumbered => ({ ...begin(process), type: word('ok') });
      // Templates are also learned from lines with omitted fields.
      const part = { ...end('0'), f: '' };
      const nemesis = {
        ...begin(word('nemesis')),
        type: word('x').startsWith(':') ? '' : word('info'),
        f: word('kill'),
      };
      const warmUp = [
        begin('0'),
        end('0'),
        ...(lenient ? [begin('0'), part, begin('0'), part, nemesis] : [{ ...begin('4'), ret: '' }]),
        begin('0'),
        end('0'),
      ];
      for (const edgeCase of [
        ...values,
        `[3${comma}9]`,
        `[3${comma}[1${comma}2]]`,
        word('nemesis'),
        word('read'),
        word('info'),
        '',
      ]) {
        for (const f of field === 'value' ? ['write', 'read', 'cas', 'acquire'].map(word) : [usual.f]) {
          yield numbered([
            ...warmUp,
            { ...begin('1'), f },
            { ...end('1'), f },
            { ...begin('1'), f, [field]: edgeCase },
            begin('2'),
            end('2'),
          ]);
          yield numbered([
            ...warmUp,
            { ...begin('1'), f },
            { ...end('1'), f },
            { ...begin('1'), f },
            { ...end('1'), f, [field]: edgeCase },
          ]);
        }
      }
    }
  }
}

/** Drops events so that invocations and completions alternate for each ordinary process. */
function makeWellFormed(lines: readonly Line[]): Line[] {
  const open = new Map<string, Line>();
  const lost = new Set<string>();
  return lines.flatMap((line) => {
    const type = line.type.replace(/[:"]/g, '');
    const before = open.get(line.process);
    if (!['invoke', 'ok', 'fail', 'info'].includes(type) || !/^\d$/.test(line.process)) return [line];
    if (lost.has(line.process)) return [];
    if (type === 'invoke') {
      if (before !== undefined) return [];
      open.set(line.process, line);
      return [line];
    }
    if (before === undefined) return [];
    open.delete(line.process);
    if (type === 'info') lost.add(line.process);
    // Most completions repeat the arguments of their invocation; the others may contradict it.
    const { key, value } = Number(line.time) % 4 === 0 ? line : before;
    return [{ ...line, key, value, f: before.f, shape: before.shape }];
  });
}
