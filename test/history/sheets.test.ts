import { describe, expect, it } from 'vitest';
import { findModel } from '../../src/checkers/index.ts';
import { labelOperation } from '../../src/checkers/sheet-reasons.ts';
import { judgeSheet, parseSheet } from '../../src/checkers/sheets.ts';
import { judgeSheetModels, renderSheetReport } from '../../src/commands/check/sheet-report.ts';
import { isProblem } from '../../src/core/problem.ts';
import { SeededRandom } from '../../src/core/random.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { joinPastedSheet, looksLikeSheet } from '../../src/core/sheet-shape.ts';
import { readHistory } from '../../src/history/read.ts';
import { findSheetWord, parseLine } from '../../src/lang/parse.ts';
import { render } from '../../src/view/render.ts';

function sheetOf(text) {
  const sheet = parseSheet(text);
  if (isProblem(sheet)) throw new Error(`${sheet.toString()}\n${text}`);
  return sheet;
}

/** The operations as they were understood, as in `A W(x)1`. */
function understood(text) {
  const { columns } = sheetOf(text);
  return Array.from(
    columns.id,
    (_, row) => `${columns.dictionary.text(columns.process[row])} ${labelOperation(columns, row)}`,
  ).join(', ');
}

const verdictOf = (name, text) => runToCompletion(judgeSheet({ model: findModel(name) }, sheetOf(text)));
const validities = (text) => runToCompletion(judgeSheetModels(sheetOf(text), [])).map(({ valid }) => valid);

describe('a sheet', () => {
  it.each([
    'P1: W(x)1; P2: R(x)1',
    'P1:W(x)1\nP2:      R(x)1',
    'W1(x)1 R₂(x)1',
    'P1: Wx1\r\nP2: Rx1',
    'P1: w(x,1); P2: r(x, 1)',
    'process P1: write(x=1)\nprocess P2: read(x) -> 1  # a remark',
    'P1: put(x, "1"); P2: get(x)=1',
    'P1: |--Wx1--|\nP2:     |--Rx1--|',
    'P1: [-- write(x,1) --]\nP2:     [-- read(x) -> 1 --]',
    'P1: W(x)1[1,4]; P2: R(x)1[2,3]',
    'P1: |–Wx1–|\nP2:   |—Rx1—|',
    'P1: w(x,“1”); P2: r(x) –> ‘1’',
    'initially z=0; P1: W(x)1; P2: R(x)1',
  ])('is read in the notation %j', (text) => {
    expect(understood(text)).toBe('P1 W(x)1, P2 R(x)1');
  });

  it.each([
    ['A: R(x)1W(x)2; B: W(x)1', 'A R(x)1, A W(x)2, B W(x)1'],
    ['A: W(k)1 … W(k)2…W(k)3; B: R(k)2', 'A W(k)1, A W(k)2, A W(k)3, B R(k)2'],
    ['A: R(x)NIL R(y)⊥', 'A R(x)nil, A R(y)nil'],
    ['initially x=007; A: R(x)007 W(x)7', 'A R(x)007, A W(x)7'],
    ['Zoë: W(é)grün; 小明：R(e\u0301)grün', 'Zoë W(é)grün, 小明 R(é)grün'],
    ['A: W(x)-1 W(x)1.5; B: R(x)−1 Rx1.5', 'A W(x)-1, A W(x)1.5, B R(x)-1, B R(x)1.5'],
    ['A: W(1); B: R(0) R(1)', 'A W(1), B R(0), B R(1)'],
    ...['-1', '+1', '1.50', '-0.5', 'grün', '1é', '红'].map((value) => [
      `initially é=${value}; A: R(é)${value}`,
      `A R(é)${value}`,
    ]),
    ['initially 1a; A: R(x)1a', 'A R(x)1a'],
  ])('keeps the values of %j', (text, operations) => {
    expect(understood(text)).toBe(operations);
    expect(verdictOf('sequential', text).valid).toBe(true);
  });

  it.each([
    ['A: W(x)1\nB: R(x)2', 2, /nothing writes 2/],
    ['A: W(x)0\nB: R(x)0', 2, /written one or the initial value/],
    ['A: write(x)->ok', 1, /may be the reply/],
    ['w1(x)c1', 1, /may end a transaction/],
    ['A: W(x)1.5.2', 1, /one word or number/],
    ['A: W(x)1,5', 1, /comma/],
    ['A: W(x R(x)1', 1, /not closed/],
    ['A: W(x) R(x)1', 1, /a value/],
    ['A: W(1) R(x)1', 1, /only some/],
    ['A: W(1)5', 1, /needs a key/],
    ['A: write 7 @1-3', 1, /needs brackets/],
    ['A: W(x)1[1.5,2]', 1, /whole numbers/],
    ['A: cas(x,1,2)', 1, /only reads and writes/],
    ['Mary Ann: W(x)1', 1, /name must be one word/],
    ['小明: |-Wx1-|\nB: |-Rx1-|', 2, /wide/],
    ['𝐴: |-Wx1-|\nB: |-Rx1-|', 2, /wide/],
    ['initially x=1; A: R(1)', 1, /have none/],
    ['A: W(k)1; B: R(k)7', 1, /no model allows/],
    ['A: W(x)1 (timed out)', 1, /expected a read or write/],
    ['A: W(x)1\nB: R(x)?', 2, /not a value/],
    ['A: W(x)1\n   R(x)1', 2, /has no name/],
    ['A: W(x)1\nB: R(x)1\nA: R(x)1', 3, /two rows/],
    ['T1: W(x)1', 1, /a transaction/],
    ['A: |-Wx1-|\nB:\t|-Rx1-|', 2, /tab/],
    ['A: |-Wx1-|; B: |-Rx1-|', 1, /no common columns/],
    ['A: |-Wx1-|\nB: Rx1', 2, /not timed like the first/],
    ['A: W(x)1 R(X)1', 1, /differ only in case/],
    [`A: W(x)1\nB: ${'R(x)1 '.repeat(40)}`, 2, /at most 40 operations/],
    [`A: W(x)1\n${'B: R(x)1 # a long remark\n'.repeat(5000)}`, 3, /two rows/],
    ['| A | W(x)1 |', 1, /expected a read or write/],
  ])('is refused with its line and a remedy: %j', (text, line, what) => {
    const columns = readHistory(new TextEncoder().encode(text), 'sheet.txt');
    const problem = isProblem(columns) ? columns : columns.sheet.initial;
    expect(problem).toMatchObject({ what: expect.stringMatching(what), remedy: expect.any(String), at: { line } });
  });

  it.each(['> check S', '`check S`', 'set x 1; check S', 'check k-staleness=2 S', "check 'S'", '$ check causal “S”'])(
    'is found in %s',
    (line) => {
      for (const sheet of ['Zoë: W(x)1; B: R(x)1', 'A: Wx1; B: Rx1', 'A: write 7'])
        expect(findSheetWord(parseLine(line.replace('S', sheet)).at(-1)).text).toBe(sheet);
    },
  );

  it('is not read in part if the file is long', () => {
    const text = `A: W(x)1\n${'# a remark\n'.repeat(7000)}B: R(x)nil`;
    expect(readHistory(new TextEncoder().encode(text), 'sheet.txt').what).toMatch(/too long for a sheet/);
  });

  it.each(['rs0:PRIMARY> db.kv.find()', 'rw1: set x 1', 'ana: read x', 'write x 1', 'w: 1'])(
    'is not mistaken for %j',
    (line) => {
      expect(looksLikeSheet(line)).toBe(false);
      expect(joinPastedSheet(`${line}\n${line}`)).toBeUndefined();
    },
  );

  it('keeps its columns and tabs in a paste', () => {
    expect(joinPastedSheet('A: |-Wx1-|\r\nB:\t  |-Rx1-|\r\n')).toBe(
      `check ${JSON.stringify('A: |-Wx1-|\nB:\t  |-Rx1-|')}`,
    );
  });
});

describe('the verdict on a sheet', () => {
  it('never rests on the order of untimed rows', () => {
    expect(verdictOf('linearizable', 'A: W(x)1\nB:        R(x)nil').valid).toBe('undecided');
    expect(verdictOf('regular', 'A: W(x)1\nB:        R(x)nil').valid).toBe('undecided');
    expect(verdictOf('linearizable', 'time ->\nA: W(x)1\nB:        R(x)nil').valid).toBe(false);
    expect(verdictOf('linearizable', 'A: W(x)1 R(x)nil; B: R(x)1').valid).toBe(false);
  });

  it.each([
    'A: W(x)a; B: W(x)b; C: R(x)b R(x)a; D: R(x)a R(x)b',
    'A: W(x)1 R(x)2; B: W(x)2 R(x)1',
    'A: W(x)1; B: W(y)1; C: R(x)1 R(y)0; D: R(y)1 R(x)0',
    'A: W(x)1 R(y)0; B: W(y)1 R(x)0',
  ])('names the opposite orders in %s', (text) => {
    expect(verdictOf('sequential', text).reason).toMatch(/^two clients see A's W\S+ and B's W\S+ in opposite orders/);
    expect(verdictOf('causal', text).reason).toMatch(/^A's W\S+ and B's W\S+ are concurrent/);
  });

  it('gives the reason of a weaker model, and each reader its own order', () => {
    const text = 'A: W(x)a; B: R(x)a W(x)b; C: R(x)b R(x)a';
    expect(verdictOf('sequential', text).reason).toContain("A's W(x)a → B's R(x)a → B's W(x)b → C's R(x)b → C's R(x)a");
    expect(verdictOf('pram', text).reason).toContain('C: #3 W(x)b, #4 R(x)b, #1 W(x)a, #5 R(x)a');
  });
});

describe('random sheets', () => {
  /** Four clients with eight operations in all. Values may repeat. Each operation has an interval. */
  function drawOperations(random) {
    const free = [0, 0, 0, 0];
    const operations = Array.from({ length: 8 }, (_, i) => {
      const client = i < 4 ? i : random.pick([0, 1, 2, 3]);
      const start = free[client] + random.pick([0, 1, 2, 3]);
      const end = start + random.pick([0, 1, 2]);
      free[client] = end + 1;
      return {
        client,
        start,
        end,
        key: random.pick(['x', 'x', 'y']),
        isWrite: random.pick([true, false]),
        value: random.pick([1, 2, 3, 4]),
      };
    });
    const written = (key) => operations.filter((other) => other.isWrite && other.key === key).map(({ value }) => value);
    return operations.map((op) =>
      op.isWrite ? op : { ...op, value: random.pick(['nil', ...written(op.key), ...written(op.key)]) },
    );
  }

  const short = ({ isWrite, key, value }) => `${isWrite ? 'W' : 'R'}(${key})${value}`;
  const long = ({ isWrite, key, value }) => (isWrite ? `write(${key}, ${value})` : `read(${key}) -> ${value}`);
  const rowsOf = (operations, clients, write) =>
    clients.map((c) => `P${c + 1}: ${write(operations.filter(({ client }) => client === c))}`);
  const bars = (own) =>
    own.reduce(
      (row, op) => `${row.padEnd(14 * op.start)}${`|-${short(op)}`.padEnd(14 * (op.end - op.start) + 11, '-')}|`,
      '',
    );
  const intervals = (own) => own.map((op) => `${long(op)} [${op.start},${op.end}]`).join(', ');

  // Fewer sheets would miss one of the four combinations of verdicts.
  const cases = Array.from({ length: 600 }, (_, seed) => {
    const random = new SeededRandom(seed, 'question');
    const operations = drawOperations(random);
    const shuffled = random.shuffle([0, 1, 2, 3]);
    const spaced = (own) => own.map((op) => `${' '.repeat(random.pick([1, 5, 20]))}${short(op)}`).join('');
    return {
      operations,
      untimed: [
        rowsOf(operations, [0, 1, 2, 3], spaced).join('\n'),
        rowsOf(operations, shuffled, (own) => own.map(long).join('; ')).join('; '),
      ],
      timed: [rowsOf(operations, [0, 1, 2, 3], bars).join('\n'), rowsOf(operations, shuffled, intervals).join('; ')],
    };
  });

  it('have the same verdicts in every layout, and times matter only to linearizability', () => {
    const seen = new Set();
    for (const { untimed, timed } of cases) {
      const [plain, withTimes] = [validities(untimed[0]), validities(timed[0])];
      expect(validities(untimed[1]), untimed[1]).toEqual(plain);
      expect(validities(timed[1]), timed[1]).toEqual(withTimes);
      expect(withTimes.slice(1), timed[0]).toEqual(plain.slice(1));
      expect(plain[0], untimed[0]).toBe(plain[1] ? 'undecided' : false);
      seen.add(withTimes.slice(0, 3).join());
    }
    expect(seen.size).toBe(4);
  });

  it('get orders in which every read returns the latest write, and each client keeps its own order', () => {
    let orders = 0;
    for (const text of cases.map(({ timed }) => timed[0])) {
      const { columns } = sheetOf(text);
      for (const { model, valid, reason } of runToCompletion(judgeSheetModels(sheetOf(text), []))) {
        if (valid !== true || !reason.includes('legal order')) continue;
        for (const order of reason.split(';').map((part) => [...part.matchAll(/#(\d+)/g)].map(([, n]) => n - 1))) {
          const values = new Map();
          for (const [i, row] of order.entries()) {
            const [, verb, key, value] = /^(.)\((.)\)(.*)$/.exec(labelOperation(columns, row));
            if (verb === 'W') values.set(key, value);
            expect(values.get(key) ?? 'nil', `${model.name}\n${text}`).toBe(value);
            const mustPrecede = (other) =>
              columns.ret[other] < columns.call[row] &&
              (model.name === 'linearizable' || columns.process[other] === columns.process[row]);
            expect(order.slice(i + 1).filter(mustPrecede), `${model.name}\n${text}`).toEqual([]);
          }
          orders++;
        }
      }
    }
    expect(orders).toBeGreaterThan(300);
  });

  it('fit a terminal of 80x24 with the command and the next prompt', () => {
    for (const text of cases.flatMap(({ untimed, timed }) => [untimed[0], timed[0]])) {
      const sheet = sheetOf(text);
      const rows = render(renderSheetReport(sheet, runToCompletion(judgeSheetModels(sheet, []))), {
        width: 80,
        colour: false,
        ascii: false,
      });
      expect(rows.length, rows.join('\n')).toBeLessThanOrEqual(22);
    }
  });
});
