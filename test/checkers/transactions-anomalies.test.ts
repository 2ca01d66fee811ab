import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../src/checkers/model.ts';
import { STEP_LIMIT } from '../../src/checkers/shared/search-limits.ts';
import {
  buildDependencyGraph,
  connectAllPairs,
  EdgeList,
  RW,
} from '../../src/checkers/transactions/graph/dependency-graph.ts';
import { isolationLevels } from '../../src/checkers/transactions/isolation/models.ts';
import { serializable, strictSerializable } from '../../src/checkers/transactions/serializable.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { type MicroOp, type Txn, toTransactionHistory } from './helpers/transaction-histories.ts';

type Type = 'list-append' | 'rw-register';

/**
 * Parses one transaction per line: `x+1` appends, `x=1` writes, `x[1 2]` and `x:1` read, and `x[]`
 * and `x:` are empty reads. The prefix `!` marks a failure and `?` an unknown outcome.
 */
function parseHistory(lines: readonly string[], concurrent: boolean): readonly Txn[] {
  return lines.map((line, i) => ({
    status: line.startsWith('!') ? 'fail' : line.startsWith('?') ? 'unknown' : 'ok',
    ops: line.replace(/^[!?]/, '').split(', ').map(parseMicroOp),
    call: concurrent ? i + 1 : 2 * i + 1,
    ret: concurrent ? lines.length + i + 1 : 2 * i + 2,
  }));
}

function parseMicroOp(text: string): MicroOp {
  const [, key = '', f, rest = ''] = /^(\w)([+=:[])([^\]]*)\]?$/.exec(text) ?? [];
  if (f === '+') return ['a', key, Number(rest)];
  if (f === '=') return ['w', key, Number(rest)];
  if (f === ':') return ['r', key, rest === '' ? null : Number(rest)];
  return ['r', key, rest === '' ? [] : rest.split(' ').map(Number)];
}

function check(type: Type, txns: readonly Txn[], realTime: boolean): Verdict {
  return runToCompletion(
    (realTime ? strictSerializable : serializable).check(toTransactionHistory(type, txns), { steps: 100_000 }),
  );
}

function formatAnomalies({ figures = [] }: Verdict): string {
  return figures.map(({ name, value }) => `${name} ${value}`).join(', ');
}

/** A history with a known anomaly, and the expected verdict. */
interface AnomalyCase {
  readonly type: Type;
  readonly lines: readonly string[];
  /** True if the history violates only strict serializability. */
  readonly realTime: boolean;
  readonly expected: {
    readonly valid: false;
    readonly anomalies: string;
    readonly witness: readonly number[];
    readonly reason: string;
  };
}

/** Each anomaly in `names` is expected once. The reason and witness belong to the first. */
function anomalyCase(
  type: Type,
  lines: readonly string[],
  names: string,
  witness: readonly number[],
  why: string,
  realTime = false,
): AnomalyCase {
  const each = names.split(', ');
  return {
    type,
    lines,
    realTime,
    expected: {
      valid: false,
      anomalies: each.map((name) => `${name} 1`).join(', '),
      witness,
      reason: `${each[0]}: ${why}`,
    },
  };
}

const realTimeCase = (...[type, lines, names, witness, why]: Parameters<typeof anomalyCase>): AnomalyCase =>
  anomalyCase(type, lines, names, witness, why, true);

const CASES: readonly AnomalyCase[] = [
  // Adya's H_wcycle: two transactions install their versions of two objects in opposite orders.
  anomalyCase(
    'list-append',
    ['x+1, y+1', 'x+2, y+2', 'x[1 2], y[2 1]'],
    'G0',
    [0, 1, 2],
    '#1 appended 1 to x before #2 appended 2; #2 appended 2 to y before #1 appended 1',
  ),
  // The same cycle with an unobserved element, which is ordered after all observed ones.
  anomalyCase(
    'list-append',
    ['x+1, y+1', 'x+2, y+2', 'x[1 2]', 'y[2]'],
    'G0, G-single',
    [0, 1, 2, 3],
    '#1 appended 1 to x before #2 appended 2; #2 appended 2 to y before #1 appended 1',
  ),
  anomalyCase(
    'list-append',
    ['!x+1', 'x[1]'],
    'G1a',
    [0, 1],
    '#2 read 1 in x, which the failed transaction #1 appended',
  ),
  anomalyCase('rw-register', ['!x=1', 'x:1'], 'G1a', [0, 1], '#2 read 1 from x, which the failed transaction #1 wrote'),
  // If the version order is known, an intermediate read also creates a cycle.
  anomalyCase(
    'list-append',
    ['x+1, x+2', 'x[1]'],
    'G1b, G-single',
    [0, 1],
    '#2 read x with 1 at its end, after which #1 itself appended 2',
  ),
  anomalyCase(
    'rw-register',
    ['x=1, x=2', 'x:1'],
    'G1b',
    [0, 1],
    '#2 read 1 from x, an intermediate value that #1 later overwrote with 2',
  ),
  anomalyCase(
    'list-append',
    ['x+1, y[1]', 'x+2, y+1', 'x[1 2]'],
    'G1c',
    [0, 1, 2],
    '#1 read 1 in y, which #2 appended; #1 appended 1 to x before #2 appended 2',
  ),
  anomalyCase(
    'rw-register',
    ['x=1, y:1', 'y=1, x:1'],
    'G1c',
    [0, 1],
    '#2 read 1 from x, which #1 wrote; #1 read 1 from y, which #2 wrote',
  ),
  // Each transaction reads and overwrites the other's write, which is reported only as G0.
  anomalyCase(
    'rw-register',
    ['x=1, y:2, y=3', 'y=2, x:1, x=4'],
    'G0',
    [0, 1],
    '#2 read 1 from x, which #1 wrote, and overwrote it with 4; #1 read 2 from y, which #2 wrote, and overwrote it with 3',
  ),
  // Read skew: the second transaction sees only half of the first.
  anomalyCase(
    'list-append',
    ['x+1, y+1', 'x[1], y[]'],
    'G-single',
    [0, 1],
    '#2 read [] from y, missing 1 appended by #1; #2 read 1 in x, which #1 appended',
  ),
  anomalyCase(
    'rw-register',
    ['x=1, y=1', 'x:1, y:'],
    'G-single',
    [0, 1],
    '#2 read nil from y, to which #1 wrote 1; #2 read 1 from x, which #1 wrote',
  ),
  // Write skew, and lost updates.
  anomalyCase(
    'list-append',
    ['x[], y+1', 'y[], x+1'],
    'G2-item',
    [0, 1],
    '#2 read [] from y, missing 1 appended by #1; #1 read [] from x, missing 1 appended by #2',
  ),
  anomalyCase(
    'rw-register',
    ['x=0', 'x:0, x=1', 'x:0, x=2'],
    'G2-item',
    [0, 1, 2],
    '#3 read 0 from x, which #2 overwrote with 1; #2 read 0 from x, which #3 overwrote with 2',
  ),
  // Real-time anomalies: a read must include every append that completed before it began.
  realTimeCase(
    'list-append',
    ['x+1', 'x+2', 'x[1]', 'x[1 2]'],
    'G-single-realtime',
    [1, 2],
    '#3 read [1] from x, missing 2 appended by #2; #2 had ended before #3 began',
  ),
  realTimeCase(
    'rw-register',
    ['x=1', 'x=2', 'x:1'],
    'G-single-realtime',
    [0, 1, 2],
    '#3 read 1 in x before #2 wrote 2, since #1 (wrote 1) had ended before #2 (wrote 2) began; #2 had ended before #3 began',
  ),
  realTimeCase(
    'list-append',
    ['x+2', 'x+1', 'x[1 2]'],
    'G0-realtime',
    [0, 1, 2],
    '#2 appended 1 to x before #1 appended 2; #1 had ended before #2 began',
  ),
  realTimeCase(
    'list-append',
    ['x[1]', 'x+1'],
    'G1c-realtime',
    [0, 1],
    '#1 read 1 in x, which #2 appended; #1 had ended before #2 began',
  ),
  // The source of the read is ambiguous, but neither candidate write had begun.
  realTimeCase(
    'rw-register',
    ['x=1', 'x:2', 'x=2', 'x=2'],
    'garbage-read',
    [1],
    '#2 read 2 from x, which had not been written',
  ),
  // Anomalies without a cycle.
  anomalyCase('list-append', ['x+1, x[]'], 'internal', [0], '#1 read [] from x, though it had appended to it before'),
  // Repeated values must not hide a read of a value that was never written.
  anomalyCase(
    'list-append',
    ['x+1', 'x+1', 'x[1 7]'],
    'garbage-read',
    [2],
    '#3 read 7 from x, which had not been appended',
  ),
  anomalyCase(
    'rw-register',
    ['x=1', 'x=1', 'x:7'],
    'garbage-read',
    [2],
    '#3 read 7 from x, which had not been written',
  ),
  anomalyCase(
    'list-append',
    ['x+1', 'x+1', '!x+7', 'x[1 7]'],
    'G1a',
    [2, 3],
    '#4 read 7 from x, which the failed transaction #3 appended',
  ),
  anomalyCase(
    'list-append',
    ['x[], x+1, x[]'],
    'internal',
    [0],
    '#1 read [] from x after it had read [] and had appended to it once',
  ),
  anomalyCase(
    'list-append',
    ['x[], x+1, x+2, x[1]'],
    'internal',
    [0],
    '#1 read [1] from x after it had read [] and had appended to it 2 times',
  ),
  anomalyCase(
    'list-append',
    ['x+1', 'x[1], x[]'],
    'internal, G-single',
    [1],
    '#2 read [] from x after it had read [1]',
  ),
  anomalyCase(
    'rw-register',
    ['x=1, x:'],
    'internal',
    [0],
    '#1 read nil from x, although it had previously read or written 1',
  ),
  anomalyCase('list-append', ['x[1], x+1'], 'future-read', [0], '#1 read 1 in x before it appended it'),
  anomalyCase('rw-register', ['x:1, x=1'], 'future-read', [0], '#1 read 1 from x before writing that value itself'),
  anomalyCase('list-append', ['x+1', 'x[1 7]'], 'garbage-read', [1], '#2 read 7 in x, which had not been appended'),
  anomalyCase('rw-register', ['x=1', 'x:7'], 'garbage-read', [1], '#2 read 7 from x, which had not been written'),
  anomalyCase(
    'list-append',
    ['!x+1', 'x+2', 'x[1 2]'],
    'G1a, dirty-update',
    [0, 2],
    '#3 read 1 in x, which the failed transaction #1 appended',
  ),
  anomalyCase(
    'list-append',
    ['x+1', 'x[1 1]'],
    'duplicate-elements',
    [0, 1],
    '#2 read 1 in x twice, but it was appended only once',
  ),
  anomalyCase(
    'list-append',
    ['x+1', 'x+2', 'x+3', 'x[1 2]', 'x[1 3 2]'],
    'incompatible-order',
    [3, 4],
    '#4 read [1 2] from x and #5 read [1 3 2]: neither is a prefix of the other',
  ),
  anomalyCase(
    'list-append',
    ['x+1, x+2', 'x[2]'],
    'incompatible-order, G-single',
    [0, 1],
    '#1 appended 1 to x before 2, but #2 read [2]',
  ),
];

describe('anomaly detection', () => {
  it.each(CASES)('$type $lines: $expected.reason', ({ type, lines, realTime, expected }) => {
    const { valid, witness, reason, ...rest } = check(type, parseHistory(lines, !realTime), realTime);
    expect({ valid, anomalies: formatAnomalies({ valid, ...rest }), witness, reason }).toEqual(expected);
    // A history with only a real-time anomaly is still serializable.
    if (realTime) expect(check(type, parseHistory(lines, false), false).valid).toBe(true);
  });

  it('accepts unusual but valid histories', () => {
    const validCases: readonly (readonly [Type, readonly string[]])[] = [
      // A transaction with an unknown outcome need not have committed unless observed, and its
      // reads are ignored.
      ['list-append', ['?x+2, y[]', 'x+1, y+1', 'x[1 2], y[1]']],
      ['rw-register', ['?x=2', 'x:']],
      ['rw-register', ['?x=2, y=1', 'y:1', 'x:2']],
      // A transaction sees its own writes, and these are not intermediate reads.
      ['list-append', ['x[], x+1, x[1], x+2, x[1 2]', 'x[1 2]']],
      ['rw-register', ['x:, x=1, x:1, x=2, x:2', 'x:2']],
      // Unobserved elements are ordered after observed ones.
      ['list-append', ['x+1', 'x[1]', 'x+2', 'x+3']],
      // With repeated values, any source that gives a legal order is acceptable.
      ['rw-register', ['x=1', 'x=2', 'x=1', 'x:1']],
      ['list-append', ['x+1', 'x+1', 'x[1 1]']],
    ];
    for (const [type, lines] of validCases)
      expect([lines, check(type, parseHistory(lines, false), true).valid]).toEqual([lines, true]);
  });

  it('accepts a read of an explicitly written nil', () => {
    const ops: readonly MicroOp[] = [
      ['w', 'x', 1],
      ['w', 'x', null],
      ['r', 'x', null],
    ];
    const txns = ops.map((microOp, i): Txn => ({ status: 'ok', ops: [microOp], call: 2 * i + 1, ret: 2 * i + 2 }));
    expect(check('rw-register', txns, true).valid).toBe(true);
    expect(check('rw-register', txns.toSpliced(1, 1), true).valid).toBe(false);
  });

  it('counts one anomaly per strongly connected component and one per invalid read', () => {
    const lines = ['x[], y+1', 'y[], x+1', 'z[], u+1', 'u[], z+1', 'v[9]', 'v[9]'];
    expect(formatAnomalies(check('list-append', parseHistory(lines, true), false))).toBe('garbage-read 2, G2-item 2');
  });

  it('is undecided when the budget runs out', () => {
    const lines = ['x=1', 'x=2', 'x=1', 'x:1', 'x:2', 'x:1', 'x:2'];
    const verdict = runToCompletion(
      serializable.check(toTransactionHistory('rw-register', parseHistory(lines, true)), { steps: 1 }),
    );
    expect(verdict).toEqual({
      valid: 'undecided',
      reason: 'no anomaly or valid order was found, and the step budget ran out',
      limit: STEP_LIMIT,
    });
  });
});

describe('compressed all-to-all edges', () => {
  const nodes = 30;
  const anySubset = fc.uniqueArray(fc.nat(nodes - 1), { maxLength: nodes });

  it('preserve reachability with a linear number of edges', () => {
    fc.assert(
      fc.property(anySubset, anySubset, (before, after) => {
        const edges = new EdgeList(nodes);
        connectAllPairs(edges, before, after, RW);
        expect(edges.count).toBeLessThanOrEqual(4 * (before.length + after.length) + 64);
        const pairs = new EdgeList(nodes);
        for (const u of before) for (const v of after) pairs.add(u, v, RW);
        expect(reachability(edges)).toEqual(reachability(pairs));
      }),
      { numRuns: 200 },
    );
  });
});

/** The transactions reachable from each transaction. */
function reachability(edges: EdgeList): readonly (readonly number[])[] {
  const building = buildDependencyGraph(edges);
  let built = building.next();
  while (built.done !== true) built = building.next();
  const { start, to, transactions } = built.value;
  return Array.from({ length: transactions }, (_, source) => {
    const visited = new Set<number>();
    const open = [source];
    for (let v = open.pop(); v !== undefined; v = open.pop()) {
      for (const w of to.subarray(start[v], start[v + 1])) {
        if (visited.has(w)) continue;
        visited.add(w);
        open.push(w);
      }
    }
    return [...visited].filter((v) => v < transactions).sort((a, b) => a - b);
  });
}

describe('isolation levels, on transactions of one session', () => {
  // Expected anomalies under read uncommitted, read committed, SI, strong session SI and strong
  // session serializability.
  it.each<[string, Type, string[], string]>([
    ['a missed own commit', 'list-append', ['x+1', 'x[]'], '- - - G-single-process G-single-process'],
    ['a write cycle', 'list-append', ['x+1, y+1', 'x+2, y+2', 'x[1 2], y[2 1]'], 'G0 G0 G0 G0 G0'],
    [
      'a write cycle around an aborted append',
      'list-append',
      ['x+1, y+1', '!x+3', 'x+2, y+2', 'x[1 3 2], y[2 1]'],
      'G0 G1a G1a G1a G1a',
    ],
    ['an aborted read', 'rw-register', ['!x=1', 'x:1'], '- G1a G1a G1a G1a'],
    ['an intermediate read', 'list-append', ['x+1, x+2', 'x[1]'], '- G1b G1b G1b G1b'],
    ['a non-repeatable read', 'rw-register', ['x=1', 'x:, x:1'], '- - internal internal internal'],
    [
      'circular flow through a second read',
      'rw-register',
      ['x=1, y:, y:1', 'y=1, x:1'],
      '- G1c internal internal internal',
    ],
    ['read skew', 'list-append', ['x+1, y+1', 'x[], y[1]'], '- - G-single G-single G-single'],
    ['a lost update', 'rw-register', ['x:, x=1', 'x:, x=2'], '- - lost-update lost-update G2-item'],
    ['a long fork', 'list-append', ['x+1', 'y+1', 'x[1], y[]', 'x[], y[1]'], '- - G-nonadjacent G-nonadjacent G2-item'],
    ['write skew', 'rw-register', ['x:, y=1', 'y:, x=1'], '- - - G-single-process G2-item'],
    [
      'write skew with a write conflict',
      'list-append',
      ['x[], y+1, z+1', 'y[], x+1, z+2'],
      '- - no-order G-single-process G2-item',
    ],
    ['a missed commit of unknown outcome', 'list-append', ['?x+1', 'x[]', 'x[1]'], '- - - - -'],
  ])('%s', (_, type, lines, expected) => {
    const input = toTransactionHistory(type, parseHistory(lines, false));
    input.columns.process.fill(0);
    const verdicts = isolationLevels
      .toReversed()
      .map((level) => runToCompletion(level.check(input, { steps: 100_000 })));
    expect(verdicts.map(({ valid, reason }) => (valid === true ? '-' : reason?.split(':')[0])).join(' ')).toBe(
      expected,
    );
  });
});
