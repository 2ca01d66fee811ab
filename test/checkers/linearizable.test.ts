import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations } from '../../src/checkers/index.ts';
import { linearizable } from '../../src/checkers/linearizable.ts';
import { isProblem } from '../../src/core/problem.ts';
import type { Operation } from '../../src/history/operation.ts';
import { readHistory } from '../../src/history/read.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { operationsOf } from '../history/helpers.ts';
import { checkBySearch, checkByZones, dropRemovable } from './helpers/linearizability.ts';
import { anyRegisterHistory, registerOracle } from './helpers/register-histories.ts';

const STEPS = 5_000_000;

/** Returns the verdict, with the witness as operation ids. */
function check(
  history: readonly Operation[],
  steps: number,
): { valid: unknown; witness?: readonly number[]; reason?: string | undefined } {
  const sorted = history.toSorted((a, b) => a.callRank - b.callRank);
  const { valid, witness, reason } = checkOperations(linearizable, sorted, { steps });
  return {
    valid,
    ...(witness === undefined ? {} : { witness: witness.map((row) => sorted[row]?.id as number) }),
    ...(reason === undefined ? {} : { reason }),
  };
}

describe('the linearizability search', () => {
  it('agrees with the definition on small histories', () => {
    fc.assert(
      fc.property(anyRegisterHistory(6), (history) => {
        expect(checkBySearch(history)).toBe(registerOracle(history));
      }),
      { numRuns: 3000 },
    );
  });

  it('agrees with the definition when no operation fails', () => {
    fc.assert(
      fc.property(anyRegisterHistory(7, ['ok', 'ok', 'unknown']), (history) => {
        expect(checkBySearch(history)).toBe(registerOracle(history));
      }),
      { numRuns: 3000 },
    );
  });

  it('agrees with the definition when many operations fail or have unknown outcomes', () => {
    fc.assert(
      fc.property(anyRegisterHistory(6, ['ok', 'unknown', 'unknown', 'fail']), (history) => {
        expect(checkBySearch(history)).toBe(registerOracle(history));
      }),
      { numRuns: 3000 },
    );
    // Only the unobserved write of b explains why the comparison with a failed.
    const failedCas: Operation = { ...op(3, 'cas', 'c', 5, 6), expected: 'a', status: 'fail', compared: true };
    const before = [op(1, 'write', 'a', 1, 2), op(2, 'write', 'b', 3, Number.POSITIVE_INFINITY)];
    expect(checkBySearch([...before, failedCas])).toBe(true);
    expect(checkBySearch([op(1, 'write', 'a', 1, 2), failedCas])).toBe(false);
  });

  it('uses each operation with an unknown outcome at most once', () => {
    const unknown = (id: number, effect: Operation['effect'], value: string) => ({
      ...op(id, effect, value, id, Number.POSITIVE_INFINITY),
      expected: 'a',
    });
    const reads = [op(4, 'read', 'b', 4, 5), op(5, 'read', 'a', 6, 7)];
    expect(checkBySearch([unknown(1, 'write', 'a'), unknown(2, 'write', 'b'), ...reads])).toBe(true);
    expect(checkBySearch([unknown(1, 'write', 'a'), unknown(2, 'cas', 'b'), unknown(3, 'write', 'b'), ...reads])).toBe(
      true,
    );
    expect(checkBySearch([unknown(1, 'write', 'a'), unknown(2, 'cas', 'b'), ...reads])).toBe(false);
    // A value may result from a chain of unacknowledged compare-and-sets, with alternatives for
    // each link.
    const link = (id: number, expected: string, value: string) => ({ ...unknown(id, 'cas', value), expected });
    const chain = [
      unknown(1, 'write', 'a'),
      link(2, 'a', 'b'),
      link(3, 'a', 'b'),
      link(4, 'b', 'c'),
      link(5, 'b', 'c'),
    ];
    expect(checkBySearch([...chain, op(6, 'read', 'c', 6, 7)])).toBe(true);
    expect(checkBySearch([...chain.slice(0, 1), ...chain.slice(3), op(6, 'read', 'c', 6, 7)])).toBe(false);
  });

  it('treats touching intervals as concurrent', () => {
    for (const decide of [checkByZones, (history: readonly Operation[]) => checkBySearch(history)]) {
      const [a, read, b] = [op(1, 'write', 'a', 1, 2), op(2, 'read', 'a', 4, 5), op(3, 'write', 'b', 3, 4)];
      expect(decide([a, b, read])).toBe(true);
      expect(decide([a, b, { ...read, callRank: 4.5 }])).toBe(false);
      expect(decide([a, { ...b, callRank: 2, returnRank: 3 }, read])).toBe(true);
    }
  });

  it('is tested on both valid and invalid histories', () => {
    const verdicts = fc
      .sample(anyRegisterHistory(6), { numRuns: 2000, seed: 1 })
      .map((history) => checkBySearch(history));
    expect(new Set(verdicts)).toEqual(new Set([true, false]));
  });

  it('is undecided when the budget runs out', () => {
    // Concurrent compare-and-sets between all pairs of five values, plus two on unreachable values.
    const pairs = ['a', 'b', 'c', 'd', 'e'].flatMap((from, _, all) =>
      all.filter((to) => to !== from).map((to) => [from, to] as const),
    );
    const history = [
      op(1, 'write', 'a', 1, 2),
      ...[...pairs, ['x', 'y'] as const, ['y', 'x'] as const].map(([expected, value], i) => ({
        ...op(i + 2, 'cas', value, i + 3, i + 100),
        expected,
      })),
    ];
    expect(check(history, 1000)).toMatchObject({ valid: 'undecided' });
  });
});

describe('the zone algorithm', () => {
  // Written values are unique, and there are no deletes.
  const unique = anyRegisterHistory(8, ['ok', 'ok', 'ok', 'unknown', 'fail']).map((history) => {
    const seen = new Set<unknown>([null]);
    return history.map((operation) => {
      if (operation.effect === 'read') return operation;
      const write: Operation = {
        ...operation,
        effect: 'write',
        value: seen.has(operation.value) ? `only ${operation.id}` : operation.value,
      };
      seen.add(operation.value);
      return write;
    });
  });

  it('agrees with the definition when written values are unique', () => {
    const verdicts = new Set<unknown>();
    fc.assert(
      fc.property(unique, (history) => {
        fc.pre(!history.some((operation) => operation.compared));
        const verdict = checkByZones(history);
        verdicts.add(verdict);
        expect(verdict).toBe(registerOracle(history));
      }),
      { numRuns: 3000 },
    );
    expect(verdicts).toEqual(new Set([true, false]));
  });

  it('defers to the search for repeated values, deletes and compare-and-sets', () => {
    const twice = [op(1, 'write', 'a', 1, 2), op(2, 'write', 'a', 3, 4)];
    expect([
      checkByZones(twice),
      checkByZones([op(1, 'write', null, 1, 2)]),
      checkByZones([{ ...op(1, 'cas', 'a', 1, 2), expected: 'b' }]),
    ]).toEqual([undefined, undefined, undefined]);
  });

  it('handles high concurrency without searching', () => {
    // Forty concurrent writes, each read once in sequence.
    const writes = Array.from({ length: 40 }, (_, i) => op(i + 1, 'write', `v${i}`, i, 1000 + i));
    const reads = writes.map((write, i) => op(100 + i, 'read', write.value, 100 + 2 * i, 101 + 2 * i));
    expect(check([...writes, ...reads], 1).valid).toBe(true);
    const staleRead = check([...writes, ...reads, op(200, 'read', 'v3', 300, 301)], 1);
    expect(staleRead).toMatchObject({ valid: false, reason: expect.stringContaining('no order of') });
  });
});

describe('a witness', () => {
  it('is shrunk only by removals that preserve linearizability', () => {
    fc.assert(
      fc.property(
        anyRegisterHistory(6, ['ok', 'ok', 'unknown', 'fail']),
        fc.nat({ max: 5 }),
        fc.nat({ max: 5 }),
        (history, from, size) => {
          fc.pre(registerOracle(history));
          expect(registerOracle(dropRemovable(history, from, Math.min(history.length, from + size)))).toBe(true);
        },
      ),
      { numRuns: 2000 },
    );
    const failedCas: Operation = { ...op(3, 'cas', 'c', 5, 6), expected: 'a', status: 'fail', compared: true };
    expect(registerOracle(dropRemovable([op(1, 'write', 'a', 1, 2), op(2, 'write', 'b', 3, 4), failedCas], 1, 2))).toBe(
      true,
    );
  });

  it('is itself invalid and has no redundant reads', () => {
    fc.assert(
      fc.property(anyRegisterHistory(7), (history) => {
        const verdict = check(history, STEPS);
        expect(verdict.valid).toBe(registerOracle(history));
        if (verdict.valid !== false) return;
        const part = history.filter((operation) => verdict.witness?.includes(operation.id));
        // The checker used the prefix up to the witness's last return, treating later completions
        // as open.
        expect(registerOracle(part)).toBe(false);
        expect(verdict.witness).toEqual(
          part.toSorted((a, b) => a.callRank - b.callRank).map((operation) => operation.id),
        );
        expect(verdict.reason).toMatch(/#\d/);
        for (const read of part.filter((operation) => operation.effect === 'read' && operation.status === 'ok')) {
          const rest = part.filter((operation) => operation !== read);
          if (!part.some((operation) => operation.compared)) expect(registerOracle(rest)).toBe(true);
        }
      }),
      { numRuns: 3000 },
    );
  });

  it('is explained in one sentence', () => {
    const reason = (...history: Operation[]): unknown => {
      const { valid, witness, reason: message } = check(history, STEPS);
      return [valid, witness, message];
    };
    const init = op(1, 'write', 'init', 1, 2);
    const apple = op(2, 'write', 'apple', 3, 4);
    expect(reason(init, apple, op(3, 'read', 'apple', 5, 6), op(4, 'read', 'init', 7, 8))).toEqual([
      false,
      [1, 2, 4],
      '#4 read "init" although #2 had written "apple" before #4 began',
    ]);
    expect(reason(init, op(3, 'read', 'pear', 5, 6))).toEqual([
      false,
      [3],
      '#3 read "pear", which had not been written',
    ]);
    expect(
      reason(
        init,
        op(2, 'write', 'apple', 3, Number.POSITIVE_INFINITY),
        op(3, 'read', 'apple', 5, 6),
        op(4, 'read', 'init', 7, 8),
      ),
    ).toEqual([false, [1, 2, 3, 4], '#4 read "init" after #3 had read "apple", which is newer']);
    expect(reason(init, op(2, 'write', null, 3, 4), op(3, 'read', 'init', 5, 6))).toEqual([
      false,
      [1, 2, 3],
      '#3 read "init" although #2 had deleted it before #3 began',
    ]);
    expect(reason(init, apple, op(3, 'read', 'apple', 5, 6))).toEqual([true, undefined, undefined]);
    const early = op(3, 'read', 'pear', 5, 6);
    const expected = [false, [3, 5], '#3 read "pear" before #5 began to write it'];
    expect(reason(init, early, op(5, 'write', 'pear', 7, 8))).toEqual(expected);
    // The witness may include an unacknowledged cas. An acknowledged one would be invalid without
    // the write that it observed.
    const cas = { ...op(5, 'cas', 'pear', 7, Number.POSITIVE_INFINITY), expected: 'init' };
    expect(reason(init, early, cas)).toEqual(expected);
    expect(reason(init, early, { ...op(5, 'cas', 'pear', 7, 8), expected: 'init' })).toEqual([
      false,
      [3],
      '#3 read "pear", which had not been written',
    ]);
  });

  it('stays small in a long history', () => {
    const history: Operation[] = [];
    for (let i = 0; i < 400; i++)
      history.push(
        op(2 * i + 1, 'write', `v${i}`, 4 * i + 1, 4 * i + 2),
        op(2 * i + 2, 'read', i === 200 ? 'v150' : `v${i}`, 4 * i + 3, 4 * i + 4),
      );
    expect(check(history, STEPS).witness).toHaveLength(3);
  });
});

it('keys are checked independently, and incompatible operations are undecided', () => {
  const y = { ...op(3, 'read', 'init', 5, 6), key: 'y' };
  expect(check([op(1, 'write', 'init', 1, 2), y], STEPS)).toMatchObject({ valid: false, witness: [3] });
  expect(check([op(1, 'add', '3', 1, 2), op(2, 'cas', 'a', 3, 4)], STEPS).valid).toBe('undecided');
});

describe('recorded histories', () => {
  const folder = fileURLToPath(new URL('../histories/', import.meta.url));
  const verdicts = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as Record<string, boolean>;
  const names = listProjectFiles(PROJECT_ROOT, 'test/histories').filter((name) => name.endsWith('.log'));

  it.each(names)('%s gets its known verdict', (name) => {
    const columns = readHistory(readFileSync(join(folder, name)), name);
    if (isProblem(columns)) throw new Error(String(columns));
    expect(columns.count).toBeGreaterThan(50);
    const verdict = check(operationsOf(columns), STEPS);
    expect(verdict.valid).toBe(verdicts[name]);
  });
});

function op(
  id: number,
  effect: Operation['effect'],
  value: Operation['value'],
  callRank: number,
  returnRank: number,
): Operation {
  const status = returnRank === Number.POSITIVE_INFINITY ? 'unknown' : 'ok';
  return {
    id,
    process: `p${id}`,
    client: 'you',
    node: 0,
    effect,
    key: 'x',
    value,
    status,
    callRank,
    returnRank,
    callUs: callRank,
    returnUs: returnRank,
  };
}
