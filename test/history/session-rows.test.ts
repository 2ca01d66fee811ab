import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isProblem } from '../../src/core/problem.ts';
import { formatJsonRow } from '../../src/frontends/run/jsonl.ts';
import { EFFECTS, FAIL, type HistoryColumns, NEVER, OK, TXN, UNKNOWN } from '../../src/history/columns.ts';
import type { Operation } from '../../src/history/operation.ts';
import { operationsToColumns } from '../../src/history/operations-to-columns.ts';
import { formatEdnHistory, formatJsonHistory } from '../../src/history/serialize.ts';
import type { Session } from '../../src/session/session.ts';
import {
  anyFaultLine,
  anyOperationLine,
  anySeed,
  anyWaitLine,
  executeLine,
  openSeededSession,
} from '../harness/session-scripts.ts';
import { formatProblem, readInChunks } from './helpers.ts';

function read(lines: readonly string[]): HistoryColumns {
  const columns = readInChunks(lines.join('\n'), 1 << 20);
  if (isProblem(columns)) throw new Error(`${formatProblem(columns)}\n${lines.join('\n')}`);
  return columns;
}

/** The output of `run --json` for a script. */
function rowsOf(session: Session, lines: readonly string[]): string[] {
  const replies = lines.flatMap((line) => executeLine(session, line));
  const job = session.close();
  for (;;) {
    const step = job.step(50_000);
    if (step.done)
      return [...replies, step.reply].flatMap((reply) => reply.rows.map((row) => formatJsonRow(row, undefined)));
  }
}

interface FormatOptions {
  /** Normalizers for formats that do not preserve process names or quoting. */
  readonly process?: (name: string) => string;
  readonly value?: (text: string) => string;
  readonly unequal?: boolean;
}

/** Formats every row for comparison, with ranks renumbered consecutively. */
function formatRows(columns: HistoryColumns, { process = identity, value = identity }: FormatOptions = {}): string[] {
  const { count, effect, status, call, ret, key, keys, dictionary, callUs, returnUs } = columns;
  const ranks = [...call, ...ret].filter((rank) => rank !== NEVER).sort((a, b) => a - b);
  const denseRanks = new Map(ranks.map((rank, i) => [rank, i]));
  const formatValue = (code: number): string => {
    const elements = dictionary.elements(code);
    const text = (element: number): string => value(dictionary.text(element) ?? 'nil');
    return elements === undefined ? text(code) : `[${Array.from(elements, text).join(' ')}]`;
  };
  return Array.from({ length: count }, (_, i) => {
    const end = ret[i] === NEVER ? '' : denseRanks.get(ret[i] as number);
    const times = callUs === undefined ? '' : `${callUs[i]}..${returnUs?.[i]}`;
    const of = process(dictionary.text(columns.process[i] as number) ?? 'nil');
    return `${of} ${EFFECTS[effect[i] as number]} ${keys[key[i] as number]} ${formatValue(columns.expected[i] as number)} ${formatValue(columns.value[i] as number)} ${status[i]} ${denseRanks.get(call[i] as number)}-${end} ${times}`;
  });
}

const identity = (text: string): string => text;
const withIds = (columns: HistoryColumns): string[] =>
  formatRows(columns).map((line, i) => `#${columns.id[i]} ${line}`);

const cassandraLine = fc.constantFrom(
  'add n 3',
  'add n -2',
  'read n',
  'append l v',
  'append l "a b" &',
  'read l',
  'remove l v',
  'read l@b',
  'set x 7',
  'read x@c',
);
const rewindLine = fc.oneof(
  fc.constantFrom('undo', 'undo', 'undo 2', 'redo'),
  fc.integer({ min: 0, max: 3000 }).map((ms) => `rewind ${ms}ms`),
);
const anyScript = (data: fc.Arbitrary<string>, rewindWeight: number): fc.Arbitrary<string[]> =>
  fc.array(
    fc.oneof(
      { weight: 6, arbitrary: data },
      { weight: 2, arbitrary: anyFaultLine },
      { weight: 1, arbitrary: anyWaitLine },
      { weight: 1, arbitrary: fc.constantFrom('as bob', 'as you', 'bob: read x', 'bob: set x 1 &') },
      { weight: rewindWeight, arbitrary: rewindLine },
    ),
    { minLength: 1, maxLength: 16 },
  );

/** True if the script runs `undo 2` when there is only one command to undo. */
function undoesPastStart(lines: readonly string[], seed: number): boolean {
  const session = openSeededSession('etcd', seed);
  for (const line of lines) {
    const { head } = session;
    if (line === 'undo 2' && head !== undefined && (head.undoTo ?? head.prev) === undefined) return true;
    executeLine(session, line);
  }
  return false;
}

describe('the history of a session', () => {
  it.each([
    ['etcd', anyOperationLine],
    ['cassandra', cassandraLine],
  ] as const)('round-trips through result rows, JSON Lines and EDN (%s)', (system, data) => {
    let operations = 0;
    fc.assert(
      fc.property(anyScript(data, 0), anySeed, (lines, seed) => {
        const session = openSeededSession(system, seed);
        const rows = rowsOf(session, lines);
        const done = session.operations();
        if (done.length === 0) return;
        operations += done.length;
        const columns = operationsToColumns(done);
        expect(withIds(read(rows))).toEqual(withIds(columns));
        expect(withIds(read(formatJsonHistory(done, () => 'a')))).toEqual(withIds(columns));
        const numbered = operationsToColumns(
          done.map((op, i) => ({ ...op, process: numberProcesses(done)[i] as string })),
        );
        const unquoted = { value: (text: string) => text.replace(/^"(.*)"$/, '$1') };
        expect(formatRows(read(formatEdnHistory(done)), unquoted)).toEqual(formatRows(numbered, unquoted));
      }),
      { numRuns: 60 },
    );
    expect(operations).toBeGreaterThan(150);
  });

  it.each([
    ['postgresql', 'ann: begin; ann: set x 1; ann: get x; ann: commit; get x', [OK, OK]],
    ['postgresql', 'ann: begin; ann: set x 1; ann: rollback; get x', [FAIL, OK]],
    ['postgresql', 'ann: begin; ann: set x 1; get x', [UNKNOWN, OK]],
    ['postgresql', 'ann: begin; ann: commit; ann: begin; ann: set x 1; ann: commit', [OK]],
    ['postgresql', 'ann: begin isolation=serializable; ann: get x; set x 1; ann: set x 2; ann: commit', [FAIL, OK]],
    ['mysql', 'ann: begin; ann: set x 1; ann: begin; ann: get x; ann: commit', [OK, OK]],
    ['postgresql', 'begin; set x 1 & commit; wait 1s; commit; get x', [OK, OK]],
    ['postgresql', 'begin; set x 1 & rollback; wait 1s; commit; get x', [OK, OK]],
    ['postgresql', 'begin; set x 1; partition you; begin timeout=1s; heal; begin; get x; commit', [FAIL, OK]],
    ['rdbms', 'begin; set x 1; crash a; restart a; begin; begin; set x 1; commit; get x', [FAIL, OK, OK]],
    ['rdbms', 'begin; set x 1; crash a; restart a; begin; begin; get x; commit', [FAIL, OK]],
    ['mysql', 'begin; set x 1 & begin; wait 1s; set y 1; rollback; get x', [FAIL, OK]],
  ])('groups statements into transactions as the session does: %s; %s', (system, script, statuses) => {
    const session = openSeededSession(system, 1);
    const columns = read(rowsOf(session, [script]));
    const summarize = ({ count, effect, status }: HistoryColumns) =>
      Array.from({ length: count }, (_, i) => [effect[i], status[i]]);
    expect(summarize(columns)).toEqual(statuses.map((status) => [TXN, status]));
    expect(summarize(columns)).toEqual(summarize(operationsToColumns(session.operations())));
  });

  it('refuses rows that do not say whether a failure aborted its transaction', () => {
    const row = (n: number, kind: string, fields: object): string =>
      JSON.stringify({ n, kind, outcome: 'ok', client: 'ann', call: 2 * n, return: 2 * n + 1, txn: 1, ...fields });
    const rows = [
      row(1, 'begin', {}),
      row(2, 'set', { key: 'x', value: '1' }),
      row(3, 'set', { key: 'y', value: '1', outcome: 'fail' }),
      row(4, 'begin', { txn: 4 }),
    ];
    expect(() => read(rows)).toThrow('the rows do not say whether this failure aborted its transaction');
  });

  it('excludes undone operations', () => {
    let rewinds = 0;
    fc.assert(
      fc.property(anyScript(anyOperationLine, 3), anySeed, (lines, seed) => {
        const session = openSeededSession('etcd', seed);
        // An undo is detected through reused ranks, so an operation must follow it.
        const rows = rowsOf(session, [...lines, 'read x']);
        const refusal = readInChunks(rows.join('\n'), 1 << 20);
        if (isProblem(refusal) && refusal.what.startsWith('this undoes a rewind after')) {
          expect(lines.join('; ')).toMatch(/rewind.*; (?!undo|redo|rewind).*; undo/);
          return;
        }
        if (undoesPastStart(lines, seed)) {
          expect(() => read(rows)).toThrow('this undoes more commands than were run');
          return;
        }
        const columns = read(rows);
        const done = session.operations();
        if (rows.some((row) => /"kind":"(undo|rewind)"/.test(row))) rewinds++;
        expect(withIds(columns)).toEqual(withIds(operationsToColumns(done)));
      }),
      { numRuns: 120 },
    );
    expect(rewinds).toBeGreaterThan(30);
  });

  it('reopens an operation whose return was undone, until it completes again', () => {
    const row = (n: number, call: number, ret: number): string =>
      `{"n":${n},"kind":"set","outcome":"ok","client":"c${n}","key":"x","value":"${n}","call":${call},"return":${ret}}`;
    const undo = '{"n":4,"kind":"undo","command":"undo","outcome":"done"}';
    const rows = [row(1, 1, 2), row(3, 4, 5), row(2, 3, 6), undo, row(5, 4, 5)];
    const of = (lines: readonly string[]): string[] =>
      withIds(read(lines)).map((line) => line.replace(/ [\d.NaN]*$/, ''));
    expect(of(rows)).toEqual(['#1 c1 write x nil 1 0 0-1', '#2 c2 write x nil 2 2 2-', '#5 c5 write x nil 5 0 3-4']);
    expect(of([...rows, row(2, 3, 7)])[1]).toBe('#2 c2 write x nil 2 0 2-5');
  });

  it('excludes a background operation that was undone while running', () => {
    const session = openSeededSession('etcd', 1);
    const columns = read(rowsOf(session, ['set x 1 &', 'undo', 'set x 2 &', 'partition a', 'undo', 'read x']));
    expect(withIds(columns)).toEqual(withIds(operationsToColumns(session.operations())));
    expect(columns.count).toBe(2);
    expect(columns.faults).toEqual([]);
  });

  it('lets undo skip the row of every read-only command', () => {
    const views = openSeededSession('etcd', 1).commandTable.filter(
      ({ changes, verb }) => changes === 'view' && verb !== 'load',
    );
    const command = (n: number, text: string): string =>
      JSON.stringify({ n, kind: text.split(' ')[0], command: text, outcome: 'done' });
    const write = '{"n":4,"kind":"set","outcome":"ok","key":"x","value":"1","call":1,"return":2}';
    const undone = views.filter(
      ({ verb }) => read([command(1, 'partition c'), command(2, verb), command(3, 'undo'), write]).faults.length === 0,
    );
    expect(views.length).toBeGreaterThan(15);
    expect(undone.map(({ verb }) => verb)).toEqual(views.map(({ verb }) => verb));
  });

  it('undoes a rewind, and not the command before it', () => {
    const columns = read(
      rowsOf(openSeededSession('etcd', 1), ['partition c', 'wait 1s', 'rewind 500ms', 'undo 2', 'read x']),
    );
    expect(columns.faults).toHaveLength(1);
    expect(read(rowsOf(openSeededSession('etcd', 1), ['rewind 0ms', 'undo', 'read x'])).count).toBe(1);
  });

  it('refuses to undo a rewind after operations have reused its ranks', () => {
    const rows = rowsOf(openSeededSession('etcd', 1), ['read x', 'rewind 0ms', 'set x 1', 'undo 2', 'read x']);
    expect(() => read(rows)).toThrow('this undoes a rewind after other operations have run');
  });

  it('detects a rewind from the rank at which an operation timed out', () => {
    const session = openSeededSession('etcd', 0);
    const columns = read(rowsOf(session, ['crash a', 'delete x@b &', 'delete x@a', 'rewind 0ms', 'wait', 'read x']));
    expect(withIds(columns)).toEqual(withIds(operationsToColumns(session.operations())));
    expect(columns.count).toBe(2);
  });

  it('counts a background operation for undo where it began, and only once', () => {
    const faultsOf = (lines: readonly string[]) =>
      read(rowsOf(openSeededSession('etcd', 1), [...lines, 'read x'])).faults;
    expect(faultsOf(['set x 1 &', 'partition c', 'wait 1s', 'undo 2'])).toEqual([]);
    expect(faultsOf(['partition c', 'set x 1 &', 'undo'])).toHaveLength(1);
    expect(() => faultsOf(['set x 1', 'set x 2 &', 'undo 2', 'wait 1ms', 'undo 2'])).toThrow(
      'this undoes more commands than were run',
    );
  });
});

it('EDN output does not reuse a process number after an unknown outcome', () => {
  const op = (id: number, call: number, ret: number, status: Operation['status']): Operation => ({
    ...{ id, process: 'p', client: 'p', node: 0, effect: 'cas', key: 'x', value: 'a b', expected: '7', status },
    ...{ callRank: call, returnRank: ret, callUs: call * 10, returnUs: ret * 10 },
  });
  expect(
    formatEdnHistory([
      op(1, 1, Number.POSITIVE_INFINITY, 'unknown'),
      op(2, 2, 3, 'ok'),
      { ...op(3, 4, 5, 'fail'), compared: true },
    ]),
  ).toEqual([
    '{:index 0, :time 10000, :type :invoke, :process 0, :f :cas, :value ["x" [7 "a b"]]}',
    '{:index 1, :time 20000, :type :invoke, :process 1, :f :cas, :value ["x" [7 "a b"]]}',
    '{:index 2, :time 30000, :type :ok, :process 1, :f :cas, :value ["x" [7 "a b"]]}',
    '{:index 3, :time 40000, :type :invoke, :process 1, :f :cas, :value ["x" [7 "a b"]]}',
    '{:index 4, :time 50000, :type :fail, :process 1, :f :cas, :value ["x" [7 "a b"]], :compared true}',
  ]);
});

/**
 * Numbers processes by first use. A process gets a new number after an operation that never
 * returned.
 */
function numberProcesses(done: ReturnType<Session['operations']>): string[] {
  const numbers = new Map<string, string>();
  let next = 0;
  return [...done]
    .sort((a, b) => a.callRank - b.callRank)
    .map(({ process, returnRank }) => {
      const number = numbers.get(process) ?? String(next++);
      if (Number.isFinite(returnRank)) numbers.set(process, number);
      else numbers.delete(process);
      return number;
    });
}

describe('client sessions', () => {
  const at = (id: number, process: string, key: string, callRank: number, returnRank: number): Operation => ({
    ...{ id, process, client: process.replace(/#\d+$/, ''), node: 0, effect: 'read', key, value: null },
    ...{
      status: Number.isFinite(returnRank) ? 'ok' : 'unknown',
      callRank,
      returnRank,
      callUs: callRank,
      returnUs: returnRank,
    },
  });

  it('span processes, extending an idle session and preferring one that used the same key', () => {
    const { session } = operationsToColumns([
      at(1, 'you', 'x', 1, Number.POSITIVE_INFINITY),
      at(2, 'you#2', 'x', 2, 3),
      at(3, 'bob', 'x', 4, 5),
      at(4, 'you#3', 'x', 6, 9),
      at(5, 'you#4', 'y', 7, 10),
      at(6, 'you#2', 'y', 8, 11),
      at(7, 'you#2', 'x', 12, 13),
      at(8, 'you#2', 'y', 14, 15),
      at(9, 'you#2', 'z', 16, 17),
    ]);
    // Operation 4 extends session 0, and 5 and 6 overlap it and start new ones. Later operations
    // follow their keys.
    expect([...(session ?? [])]).toEqual([0, 0, 1, 0, 2, 3, 0, 3, 3]);
  });
});
