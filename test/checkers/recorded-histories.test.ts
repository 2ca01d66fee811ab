import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { dataTypes, fitsDataType } from '../../src/checkers/data-types.ts';
import { linearizable } from '../../src/checkers/linearizable.ts';
import { combineValidity, type KeyFinding } from '../../src/checkers/model.ts';
import { checkZones } from '../../src/checkers/registers/gibbons-korach-zones.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { HistoryColumns } from '../../src/history/columns.ts';
import { readHistory } from '../../src/history/read.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { operationsOf } from '../history/helpers.ts';
import { inferType } from './helpers/data-types.ts';
import { allRows, checkBySearch, checkByZones, dropRemovable, searchRows } from './helpers/linearizability.ts';
import { anyStringHistory, stringOracle } from './helpers/string-histories.ts';

function read(text: string | Uint8Array): HistoryColumns {
  const columns = readHistory(typeof text === 'string' ? new TextEncoder().encode(text) : text, 'h');
  if (isProblem(columns)) throw new Error(String(columns));
  return columns;
}

function verdicts(columns: HistoryColumns, steps = 20_000_000): readonly KeyFinding[] {
  const type = inferType(columns);
  if (type === undefined) throw new Error('no type fits');
  return runToCompletion(linearizable.check({ columns, types: columns.keys.map(() => type) }, { steps })).keys ?? [];
}

describe('recorded histories', () => {
  const folder = fileURLToPath(new URL('../histories/', import.meta.url));
  const known = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as Record<string, boolean>;
  const names = listProjectFiles(PROJECT_ROOT, 'test/histories').filter((name) => /\.(log|txt)$/.test(name));

  it.each(names)('%s gets its known verdict', (name) => {
    expect(combineValidity(verdicts(read(readFileSync(join(folder, name)))))).toBe(known[name]);
  });

  // Each limit is twice the measured cost. Without inferring the positions of appends, c10-bad.txt
  // takes millions of steps.
  it.each(
    Object.entries({
      ...{ 'c01-bad.txt': 40, 'c01-ok.txt': 66, 'c10-bad.txt': 186, 'c10-ok.txt': 418 },
      ...{ 'etcd_000.log': 102, 'etcd_002.log': 66, 'etcd_005.log': 44, 'etcd_007.log': 52, 'etcd_010.log': 20 },
      ...{ 'etcd_016.log': 20, 'etcd_018.log': 56, 'etcd_026.log': 34, 'etcd_040.log': 22, 'etcd_045.log': 56 },
    }),
  )('%s takes few steps', (name, maxSteps) => {
    const columns = read(readFileSync(join(folder, name)));
    let steps = 0;
    columns.keys.forEach((_, key) => {
      const rows = allRows(columns).filter((row) => columns.key[row] === key);
      steps += searchRows(columns, rows).steps;
    });
    expect(steps).toBeGreaterThan(0);
    expect(steps).toBeLessThanOrEqual(maxSteps);
  });
});

describe('long histories', () => {
  const lines = (count: number, line: (i: number) => string): string =>
    Array.from({ length: count }, (_, i) => line(i)).join('\n');
  // In each round, even clients write concurrently and each odd client reads its neighbour's value.
  const rounds = (clients: number, value: (of: number, i: number) => string): HistoryColumns =>
    read(
      lines(8000, (i) => {
        const [round, client] = [Math.floor(i / clients), i % clients];
        const at = 1 + round * 200 + client;
        const [f, of] = client % 2 === 0 ? ['w', i] : ['r', i - 1];
        return `{"p":${client},"k":1,"f":"${f}","v":${value(of, i)},"c":${at},"r":${at + 100}}`;
      }),
    );

  it('with repeated values take few steps per operation, even at high concurrency', () => {
    // Each value recurs every ten rounds, and each round has twenty concurrent writes.
    const columns = rounds(40, (of) => String(of % 400));
    const { valid, steps } = searchRows(columns, allRows(columns));
    expect(valid).toBe(true);
    expect(steps).toBeLessThan(8000);
  });

  it('with one violation get a small witness', () => {
    const columns = rounds(4, (of, i) => (i === 4001 ? '300' : String(of % 400)));
    const [finding] = verdicts(columns, 100_000);
    expect(finding).toMatchObject({ valid: false, unplaced: [4001] });
    expect(finding?.witness?.length).toBeLessThan(4);
  });
});

describe('string appends', () => {
  it.each([
    ['ab', 'any'],
    ['<1>', 'marked'],
  ] as const)('agree with the definition on small histories (%s: %s strings)', (_, kind) => {
    const seen = new Set<unknown>();
    fc.assert(
      fc.property(anyStringHistory(6, kind), (history) => {
        const verdict = checkBySearch(history);
        seen.add(verdict);
        expect(verdict).toBe(stringOracle(history));
      }),
      propertyRuns(1500),
    );
    expect(seen).toEqual(new Set([true, false]));
  });
});

it('an unacknowledged cas may observe an unacknowledged append', () => {
  const rows = [
    '{"process":0,"f":"append","key":"x","value":"<1","call":1}',
    '{"process":1,"f":"cas","key":"x","expected":"<1","value":"<2","call":2}',
    '{"process":2,"f":"read","key":"x","value":"<2","call":3,"return":4}',
  ];
  expect(combineValidity(verdicts(read(rows.join('\n'))))).toBe(true);
  expect(combineValidity(verdicts(read(rows.slice(1).join('\n'))))).toBe(false);
});

/**
 * Generates JSON Lines histories of two registers with unique written values. To cover every lookup
 * strategy, values are unique globally or per key, dense or sparse, and numeric or mixed with
 * strings.
 */
const anyUniqueValueHistory = fc
  .tuple(
    fc.array(
      fc.record({
        write: fc.boolean(),
        key: fc.nat({ max: 1 }),
        pick: fc.nat({ max: 4 }),
        status: fc.constantFrom('ok', 'ok', 'ok', 'unknown', 'fail'),
        gap: fc.nat({ max: 2 }),
        length: fc.integer({ min: 1, max: 8 }),
      }),
      { minLength: 1, maxLength: 9 },
    ),
    fc.boolean(),
    fc.constantFrom(1, 100_000_000),
    fc.boolean(),
  )
  .map(([list, shared, spacing, texts]) => {
    const toValue = (n: number): number | string => (texts && n % 2 === 0 ? `v${n}` : n * spacing);
    let now = 1;
    const written = [0, 0];
    return list
      .map(({ write, key, pick, status, gap, length }, i) => {
        now += gap;
        if (write) written[key] = (written[key] as number) + 1;
        const value = write ? toValue(shared ? (written[key] as number) : i + 1) : pick === 0 ? null : toValue(pick);
        return JSON.stringify({
          process: i,
          f: write ? 'write' : 'read',
          key: `k${key}`,
          value,
          call: now,
          return: now + length,
          status,
        });
      })
      .join('\n');
  });

describe('the zone algorithm on several keys', () => {
  it('agrees with the search on each key and returns invalid witnesses', () => {
    const seen = new Set<unknown>();
    fc.assert(
      fc.property(anyUniqueValueHistory, (text) => {
        const columns = read(text);
        const zones = runToCompletion(checkZones(columns));
        const operations = operationsOf(columns);
        columns.keys.forEach((key, k) => {
          const part = operations.filter((op) => op.key === key);
          const broken = zones.violations.get(k);
          seen.add(broken?.length);
          expect(zones.undecided[k]).toBe(0);
          expect(broken === undefined).toBe(checkBySearch(part));
          if (broken !== undefined) expect(checkByZones(operationsOf(columns, new Set(broken)))).toBe(false);
        });
      }),
      propertyRuns(2000),
    );
    expect(seen.size).toBeGreaterThan(2);
  });

  it('defers to the search for repeated values, compare-and-sets and deletes', () => {
    const open = (...lines: string[]): number | undefined =>
      runToCompletion(checkZones(read(lines.join('\n')))).undecided[0];
    const firstWrite = '{"process":0,"f":"write","key":"x","value":1,"call":1,"return":2}';
    expect(open(firstWrite, firstWrite.replace('"call":1', '"call":3').replace('"return":2', '"return":4'))).toBe(1);
    expect(open(firstWrite, '{"process":0,"f":"cas","key":"x","value":[1,2],"call":3,"return":4}')).toBe(1);
    expect(open(firstWrite, '{"process":0,"f":"write","key":"x","value":null,"call":3,"return":4}')).toBe(1);
    expect(open(firstWrite)).toBe(0);
  });

  it('finds a thin-air read even if another key needs the search', () => {
    const firstWrite = '{"process":0,"f":"write","key":"x","value":1,"call":1,"return":2}';
    const secondWrite = '{"process":0,"f":"write","key":"x","value":1,"call":5,"return":6}';
    const zones = runToCompletion(
      checkZones(
        read([firstWrite, '{"process":1,"f":"read","key":"y","value":7,"call":3,"return":4}', secondWrite].join('\n')),
      ),
    );
    expect([...zones.undecided]).toEqual([1, 0]);
    expect([...zones.violations]).toEqual([[1, [1]]]);
  });

  it('handles long, highly concurrent histories without searching', () => {
    // Fifty clients make 40,000 writes, some of which are read. The second history adds a very
    // stale read.
    const lines: string[] = [];
    for (let i = 0; i < 40_000; i++) {
      const at = 200 * Math.floor(i / 50) + (i % 50);
      lines.push(
        `{"p":${i % 50},"k":1,"f":"w","v":${i},"c":${at},"r":${at + 50}}`,
        `{"p":${50 + (i % 50)},"k":1,"f":"r","v":${i},"c":${at + 100},"r":${at + 150 + (i % 50)}}`,
      );
      if (i % 50 !== 49) lines.pop();
    }
    expect(verdicts(read(lines.join('\n')), 1)).toMatchObject([{ valid: true, operations: 40_800 }]);
    const stale = verdicts(read([...lines, '{"p":0,"k":1,"f":"r","v":5000,"c":9000000,"r":9000001}'].join('\n')), 1);
    expect(stale).toMatchObject([{ valid: false, reason: expect.stringContaining('#40801') }]);
    expect(stale[0]?.witness?.length).toBeLessThanOrEqual(6);
  });
});

describe('a counterexample with string appends', () => {
  it('is shrunk only by removals that preserve linearizability', () => {
    let smaller = 0;
    fc.assert(
      fc.property(anyStringHistory(6, 'any'), fc.nat({ max: 5 }), fc.nat({ max: 5 }), (history, from, size) => {
        fc.pre(stringOracle(history));
        const part = dropRemovable(history, from, Math.min(history.length, from + size));
        if (part.length < history.length) smaller++;
        expect(stringOracle(part)).toBe(true);
      }),
      propertyRuns(1500),
    );
    expect(smaller).toBeGreaterThan(30);
  });

  it('names the append that a read is missing', () => {
    const event = (process: number, type: string, f: string, value: string): string =>
      `{:process ${process} :type :${type} :f :${f} :key 1 :value ${value}}`;
    const done = (process: number, f: string, value: string): string[] => [
      event(process, 'invoke', f, f === 'get' ? 'nil' : value),
      event(process, 'ok', f, value),
    ];
    const reason = (...events: readonly string[][]): unknown => verdicts(read(events.flat().join('\n')))[0]?.reason;
    expect(reason(done(0, 'append', '"a"'), done(0, 'append', '"b"'), done(1, 'get', '"b"'))).toBe(
      '#3 read a string without a, which #1 had appended before #3 began',
    );
    const open = [event(0, 'invoke', 'append', '"a"')];
    expect(reason(open, done(1, 'get', '"a"'), done(2, 'get', '""'))).toBe(
      '#3 read a string that does not extend the one #2 had read before #3 began',
    );
    expect(reason(done(0, 'put', '"a"'), done(1, 'get', '"ab"'))).toMatch(/#\d/);
  });
});

describe('data type inference', () => {
  const typesOf = (...fs: readonly string[]): unknown => {
    const columns = read(fs.map((f, i) => `{:process ${i} :type :invoke :f :${f} :key 1 :value [1 2]}`).join('\n'));
    return [inferType(columns)?.name, dataTypes.filter((type) => fitsDataType(type, columns)).map(({ name }) => name)];
  };

  it('picks the simplest type that supports all operations', () => {
    expect(typesOf('read', 'write')).toEqual(['register', ['register', 'cas-register', 'kv']]);
    expect(typesOf('read', 'cas')).toEqual(['cas-register', ['cas-register', 'kv']]);
    expect(typesOf('get', 'put')).toEqual(['kv', ['register', 'cas-register', 'kv']]);
    expect(typesOf('read', 'append')).toEqual(['kv', ['kv', 'list']]);
    expect(typesOf('write', 'append')).toEqual(['kv', ['kv']]);
    expect(typesOf('read', 'add', 'cas')).toEqual([undefined, []]);
  });

  it('treats "" as no value only for the kv type', () => {
    const history = (put: string, get: string): HistoryColumns =>
      read(
        `{:process 0 :type :invoke :f :${get} :key 1}{:process 0 :type :ok :f :${get} :key 1 :value ""}{:process 0 :type :invoke :f :${put} :key 1 :value "a"}`,
      );
    expect(combineValidity(verdicts(history('put', 'get')))).toBe(true);
    expect(combineValidity(verdicts(history('write', 'read')))).toBe(false);
  });
});

it('a violation on an easy key is found even if another key exhausts the budget', () => {
  const hard: string[] = [];
  // Concurrent compare-and-sets between all pairs of five values, plus two on unreachable values.
  const pairs = [0, 1, 2, 3, 4].flatMap((from) =>
    [0, 1, 2, 3, 4].filter((to) => to !== from).map((to) => `[${from},${to}]`),
  );
  hard.push('{"p":0,"k":1,"f":"w","v":0,"c":1,"r":2}');
  for (const [i, pair] of [...pairs, '[8,9]', '[9,8]'].entries())
    hard.push(`{"p":${i},"k":1,"f":"cas","v":${pair},"c":${i + 3},"r":${100 + i}}`);
  const easy = [
    '{"p":30,"k":2,"f":"w","v":1,"c":500,"r":501}',
    '{"p":30,"k":2,"f":"w","v":1,"c":502,"r":503}',
    '{"p":30,"k":2,"f":"r","v":null,"c":504,"r":505}',
  ];
  const columns = read([...hard, ...easy].join('\n'));
  const [first, second] = verdicts(columns, 10_000);
  expect([first?.valid, second?.valid]).toEqual(['undecided', false]);
  expect(second?.witness?.map((row) => columns.effect[row])).toContain(0);
});
