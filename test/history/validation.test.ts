import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { check } from '../../src/library/index.ts';

const stale = [
  { process: 0, f: 'write', key: 'x', value: 'apple', call: 1, return: 2 },
  { process: 1, f: 'read', key: 'x', value: 'apple', call: 3, return: 4 },
  { process: 0, f: 'write', key: 'x', value: 'pear', call: 5, return: 6 },
  { process: 1, f: 'read', key: 'x', value: 'apple', call: 7, return: 8 },
] as const;
const events = stale.flatMap(({ process, f, key, value }) =>
  ['invoke', 'ok'].map((type) => ({ process, type, f, key, value })),
);
const jsonl = (records: readonly object[]): string => records.map((record) => `${JSON.stringify(record)}\n`).join('');
const edn = (records: readonly object[]): string =>
  jsonl(records)
    .replace(/"(\w+)":/g, ':$1 ')
    .replace(/:(type|f) "(\w+)"/g, ':$1 :$2');
const table = (...rows: readonly string[]): string => `${rows.join('\n')}\n`;
const maps = (text: string): string =>
  text.replace(/^(\S+) (\S+) (\S+) (.*)$/gm, '{:process $1 :type $2 :f $3 :value $4}');
const log = (text: string): string => text.replace(/^(?=.)/gm, 'INFO  jepsen.util - ');

function rename(records: readonly object[], from: string, to: string, only?: number): object[] {
  return records.map((record, i) =>
    Object.fromEntries(
      Object.entries(record).map(([name, value]) => [name === from && (only ?? i) === i ? to : name, value]),
    ),
  );
}

describe('fields', () => {
  it.each([
    'return end',
    'return t1',
    'return retrun',
    'value val',
    'value fruit',
    'key Key',
    'key register',
    'process client',
    'call start',
    'f op',
  ])('refuses a misnamed field on all lines or on any one: %s', (names) => {
    const [from = '', to = ''] = names.split(' ');
    for (const only of [undefined, 0, 1, 2, 3])
      expect(() => check(jsonl(rename(stale, from, to, only)))).toThrow(`"${to}"`);
  });

  it('refuses misnamed fields in events and in result rows', () => {
    for (const write of [jsonl, edn]) {
      for (const only of [undefined, 4, 7])
        expect(() => check(write(rename(events, 'value', 'result', only)))).toThrow(/value.*[":]result/);
      expect(() => check(write(rename(events, 'process', 'thread')))).toThrow('thread');
    }
    const rows = stale.map(({ f, ...rest }) => ({ kind: f, outcome: 'ok', ...rest }));
    for (const field of ['call', 'key', 'value'])
      expect(() => check(jsonl(rename(rows, field, 'other', 3)))).toThrow(`no "${field}"`);
  });

  it.each([
    [{ value: undefined }, 'no "value"'],
    [{ process: undefined }, 'no "process"'],
    [{ return: undefined, status: 'ok' }, 'no "return"'],
    [{ outcome: 'fail' }, 'no "status"'],
    [{ ok: false }, 'no "status"'],
    [{ status: false }, 'must be ok, fail or unknown'],
    [{ v: 1 }, 'repeats the field "value"'],
  ])('refuses a write with %o', (change, message) => {
    expect(() => check(jsonl([stale[0], stale[1], { ...stale[2], ...change }, stale[3]]))).toThrow(message);
  });

  it('refuses a history that would pass because information is missing', () => {
    const changed = (change: object): string => jsonl(stale.map((operation) => ({ ...operation, ...change })));
    expect(() => check(changed({ return: undefined }))).toThrow('no operation has a "return"');
    expect(() => check(changed({ type: 'ok' }))).toThrow('rename "type" to "status"');
    expect(() => check(changed({ value: null, result: 1 }))).toThrow('"result"');
    expect(() => check(changed({ process: undefined }), { models: 'sequential' })).toThrow('"process"');
    expect(() => check(jsonl([{ Op: 'read', Value: 9 }, stale[0]]))).toThrow('"Op"');
    expect(() => check([{ ...stale[0], return: Number.NaN }])).toThrow('"return" is not a number');
    expect(() => check(stale, { model: 'causal' } as object)).toThrow('did you mean models?');
  });

  it('accepts extra fields and open operations', () => {
    const annotated = stale.map((operation) => ({ ...operation, shard: 99, ok: true }));
    expect(check(annotated).valid).toBe(false);
    const open = annotated.map((record, i) =>
      i === 2 ? { ...record, return: undefined, error: 'timeout', retries: 9 } : record,
    );
    expect(check(jsonl(open))).toMatchObject({ valid: true, notes: [] });
    expect(check([{ process: 0, f: 'read', call: 1, return: 2 }]).valid).toBe(true);
  });

  it.each(['account', 'path', 'id'])('refuses a key in the unknown field %s', (name) => {
    const moved = (records: readonly object[], last: number): object[] =>
      rename(
        records.map((record, i) => (i < last ? record : { ...record, key: 'y' })),
        'key',
        name,
      );
    for (const text of [jsonl(moved(stale, 3)), jsonl(moved(events, 6)), edn(moved(events, 6))])
      expect(() => check(text)).toThrow(new RegExp(`rename .${name}.? to .key`));
  });

  it('accepts constant fields and annotations in a history without keys', () => {
    const history = stale.map(({ key, ...rest }, i) => ({ ...rest, table: key, id: i, node: i % 2, latency_ms: i }));
    expect(check(history)).toMatchObject({ valid: false, notes: [expect.stringContaining('"table"')] });
  });

  it('refuses a JSON read without a value, and treats it as nil in EDN', () => {
    const omitted = [...events.slice(0, 7), { ...events[7], value: undefined }];
    expect(() => check(jsonl(omitted))).toThrow('this result has no "value"');
    expect(check(edn(omitted))).toMatchObject({ valid: false, notes: [expect.stringContaining('line 8')] });
  });

  it('accepts omissions and repeats that have only one meaning', () => {
    const write = { process: 0, f: 'write', key: 'x', call: 5 };
    expect(check(jsonl([{ ...write, value: 1 }]))).toMatchObject({
      valid: true,
      notes: [expect.stringContaining('unknown'), expect.stringContaining('no operation succeeded')],
    });
    expect(check([stale[0], { ...write, return: 6 }, stale[3]]).models[0]?.reason).toContain('deleted');
    expect(check([{ ...write, value: 'apple', status: 'fail' }, stale[3]]).models[0]?.reason).toContain('failed');
    expect(check(jsonl(stale.map((record) => ({ v: 1, ...record, k: record.key }))))).toEqual(check(stale));
    const annotated = { ...write, f: 'read', return: 6, node: 'a' };
    expect(check([annotated]).valid).toBe(true);
  });

  it('does not mistake a client named by a keyword for a nemesis', () => {
    expect(check(maps(table(':ana :invoke :read nil', ':ana :ok :read 1'))).valid).toBe(false);
  });
});

describe('completions', () => {
  it.each([
    [':write 1', ':ok :read 1'],
    [':write 1', ':ok :write 2'],
    [':write 1', ':fail :write 2'],
    [':write [1 1]', ':ok :write [2 1]'],
    [':write [1 1]', ':info :write [1 2]'],
    [':read [1 nil]', ':ok :read [2 nil]'],
    [':cas [nil 1]', ':ok :cas [3 1]'],
    [':cas [7 [nil 1]]', ':ok :cas [7 [nil 2]]'],
    [':enqueue 1', ':ok :enqueue 2'],
    [':txn [[:r 7 nil]]', ':ok :txn [[:append 7 [4 5]]]'],
    [':txn [[:r 7 nil]]', ':ok :txn [[:r 8 nil]]'],
    [':txn [[:w 7 1]]', ':ok :txn [[:w 7 2]]'],
    [':txn [[:w 7 1]]', ':ok :txn []'],
  ])('%s is contradicted by %s', (invoked, completed) => {
    // The lines around the pair make the fast path read it.
    const text = table(
      `0 :invoke ${invoked}`,
      `0 :ok ${invoked}`,
      `0 :invoke ${invoked}`,
      `0 ${completed}`,
      `1 :invoke ${invoked}`,
    );
    for (const history of [text, maps(text), log(text)])
      expect(check(history).models).toMatchObject([
        { valid: false, reason: expect.stringMatching(/line 3 has .* line 4 has/) },
      ]);
  });

  it('compares the key field', () => {
    const moved = events.map((event, i) => (i === 5 ? { ...event, key: 'y' } : event));
    expect(check(jsonl(moved)).models[0]?.reason).toContain('line 5 has key x, but line 6 has key y');
  });

  it.each([':ok :write nil', ':ok :write :ok', ':info :write :timed-out', ':fail :write "no leader"'])(
    'accepts %s',
    (completed) => {
      expect(check(maps(table('0 :invoke :write 1', `0 ${completed}`))).valid).toBe(true);
    },
  );
});

describe('history.txt', () => {
  const rows = [
    '0\t:invoke\t:write\t5',
    ':nemesis\t:info\t:start\t"cut"',
    '0\t:ok\t:write\t5',
    '1  :invoke :cas [5 6]',
  ];

  it('reads nemesis rows and the error column', () => {
    expect(check(table(...rows, '1\t:fail\t:cas\t[5 6]\tno leader', '  Detail: try again'))).toMatchObject({
      valid: true,
      operations: 2,
    });
    expect(check(table(...rows, '1 :fail :cas [5 6]')).valid).toBe(false);
  });

  it.each(['1 :okay :cas [5 6]', '1 ok cas [5 6]', '2 :invoke :write x 1', '1 :ok'])('does not skip %s', (row) => {
    for (const text of [table(...rows, row), log(table(...rows)) + row])
      expect(() => check(text)).toThrow(expect.objectContaining({ line: 5 }));
  });
});

it.each([
  [':read :value nil', ':write :value 1'],
  [':txn :value [[:r 1 nil] [:r 2 nil]]', ':txn :value [[:w 1 1]]'],
])('refuses unsorted timestamps only if they change the verdict: %s', (read, write) => {
  const pair = (process: number, f: string, from: number, to: number): string =>
    table(
      `{:process ${process} :type :invoke :f ${f} :time ${from}}`,
      `{:process ${process} :type :ok :f ${f} :time ${to}}`,
    );
  expect(() => check(pair(0, read, 3, 4) + pair(1, write, 1, 2))).toThrow(
    'is valid in line order but invalid in time order',
  );
  expect(() => check(pair(0, write, 1, 3) + pair(1, read, 2, 4))).toThrow(
    'is invalid in line order but valid in time order',
  );
  expect(check(pair(0, read, 1, 3) + pair(1, write, 2, 4))).toMatchObject({
    valid: true,
    notes: [expect.stringContaining('line 3')],
  });
});

it('orders timestamps above 2^53 exactly', () => {
  fc.assert(
    fc.property(fc.bigInt(2n ** 53n - 4n, 2n ** 64n), fc.bigInt(0n, 2n), (start, gap) => {
      const history = [
        { process: 0, f: 'write', value: 1, call: 0, return: start },
        { process: 1, f: 'read', value: null, call: start + gap, return: start + gap + 1n },
      ];
      expect(check(history).valid).toBe(gap === 0n);
    }),
    { seed: 1, numRuns: 50 },
  );
  for (const time of ['170000000000000000$2', '"170000000000000000$2"', '1700000000.00000000$2'])
    expect(check(jsonl(stale).replace(/("call":|"return":)(\d)/g, `$1${time}`))).toEqual(check(stale));
});

it('reads histories as they are saved and pasted', () => {
  for (const text of [jsonl(stale), edn(events)]) {
    const utf16 = (): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');
    const variants = [utf16(), utf16().swap16(), text.replace(/"([^"]*)"/g, '“$1”'), text.replaceAll(',', ',\u00a0')];
    for (const variant of [...variants, `// run 1\n${text}`, `\`\`\`json\n${text}\`\`\``])
      expect(check(variant).models[0]?.reason).toBe(check(stale).models[0]?.reason);
    expect(check(text.replaceAll('pear', '“apple”')).valid).toBe(false);
    expect(() => check(Buffer.from(text.replaceAll('apple', 'é').replaceAll('pear', 'è'), 'latin1'))).toThrow(
      'not valid UTF-8',
    );
  }
});

it.each([
  '{“process”:0,“f”:“write”,“value”:1,“call”:1,“return”:?}',
  '{"process":0,\u00a0"f":"write",\u200b"value":1,"call":1,"return":?}',
  '{“process":0,"f":‘write’,"value":1,"call":1,"return":?}',
  '{:process 0,\u00a0:type :invoke, :f :write,\ufeff:value [“é” 1)}',
])('gives the column of an error as it was pasted: %s', (line) => {
  expect(() => check(line)).toThrow(expect.objectContaining({ line: 1, column: line.search(/[?)]/) + 1 }));
});

it.each([
  ['write', 'read', '6', 'linearizable,sequential,causal,read-your-writes,regular,k-staleness,convergence'],
  ['add', 'read', '[6]', 'linearizable,set-full,convergence'],
  ['enqueue', 'dequeue', '6', 'linearizable'],
])('names a failed %s whose value was observed', (write, read, result, models) => {
  const text = table(
    `0 :invoke :${write} 6`,
    `0 :fail :${write} 6`,
    `1 :invoke :${read} nil`,
    `1 :ok :${read} ${result}`,
  );
  for (const finding of check(text, { models }).models)
    expect(finding).toMatchObject({
      reason: expect.stringContaining('(#1) failed'),
      witness: [{ line: 1 }, { line: 3 }],
    });
});
