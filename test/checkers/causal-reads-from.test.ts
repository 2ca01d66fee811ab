import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  computeReadsFrom,
  computeSessionOrder,
  enumerateReadsFrom,
  INITIAL_STATE,
  NOT_A_READ,
  type ReadsFrom,
  THIN_AIR,
} from '../../src/checkers/shared/reads-from.ts';
import type { Operation } from '../../src/history/operation.ts';
import { operationsToColumns } from '../../src/history/operations-to-columns.ts';
import { anySessionHistory } from './helpers/causal-histories.ts';

/**
 * The reference definition: every write of the value read, plus the initial state if the read was
 * empty.
 */
function sourcesOf(
  history: readonly Operation[],
  row: number,
  rules: { realTime: boolean; sessions: boolean },
): number[] | undefined {
  const read = history[row] as Operation;
  const unread = read.effect === 'read' && read.status !== 'ok';
  if (read.effect === 'write' || read.status === 'fail' || unread) return undefined;
  const found = read.effect === 'cas' ? (read.expected ?? null) : read.value;
  const writes = history.flatMap((op, i) => {
    if (op.effect === 'read' || op.status === 'fail' || op.value !== found || op.key !== read.key || op === read)
      return [];
    if (rules.realTime && op.callRank > read.returnRank) return [];
    const later = op.process === read.process && op.callRank > read.callRank && read.status === 'ok';
    return rules.sessions && later ? [] : [i];
  });
  return found === null ? [...writes, INITIAL_STATE] : writes;
}

function candidates(from: ReadsFrom, row: number): number[] {
  const all: number[] = [];
  for (let at = from.source[row] as number; at !== THIN_AIR && at !== NOT_A_READ; at = from.next(row, at)) all.push(at);
  return all;
}

const rules = fc.record({ realTime: fc.boolean(), sessions: fc.boolean() });

describe('reads-from candidates', () => {
  it('include each source that the definition allows exactly once', () => {
    fc.assert(
      fc.property(anySessionHistory({ maxOperations: 9 }), rules, (history, rule) => {
        const from = computeReadsFrom(operationsToColumns(history), rule);
        for (const row of history.keys()) {
          const expected = sourcesOf(history, row, rule);
          if (expected === undefined) expect(from.source[row]).toBe(NOT_A_READ);
          else expect(candidates(from, row).toSorted((a, b) => a - b)).toEqual(expected.toSorted((a, b) => a - b));
          expect(from.ambiguousReads.includes(row)).toBe((expected?.length ?? 0) > 1);
        }
      }),
      { numRuns: 1000 },
    );
  });

  it('start with the last write invoked before the read returned', () => {
    fc.assert(
      fc.property(anySessionHistory({ maxOperations: 9 }), (history) => {
        const rule = { realTime: false, sessions: false };
        const from = computeReadsFrom(operationsToColumns(history), rule);
        for (const row of from.ambiguousReads) {
          const read = history[row] as Operation;
          const until = read.status === 'ok' ? read.returnRank : read.callRank;
          const before = (sourcesOf(history, row, rule) ?? []).filter(
            (at) => at >= 0 && (history[at] as Operation).callRank < until,
          );
          if (before.length > 0) expect(from.source[row]).toBe(Math.max(...before));
        }
      }),
      { numRuns: 1000 },
    );
  });
});

describe('the search for a reads-from mapping', () => {
  /** Each nogood is a combination of read sources that cannot all hold. */
  const nogoods = fc.array(fc.array(fc.tuple(fc.nat({ max: 9 }), fc.nat({ max: 3 })), { minLength: 1, maxLength: 3 }), {
    maxLength: 25,
  });

  it('finds a mapping that avoids every nogood if and only if one exists', () => {
    let [found, refuted] = [0, 0];
    fc.assert(
      fc.property(anySessionHistory({ maxOperations: 9, readsOften: true }), nogoods, (history, picked) => {
        const from = computeReadsFrom(operationsToColumns(history), { realTime: false, sessions: false });
        const choices = from.ambiguousReads.map((row) => candidates(from, row));
        fc.pre(choices.length > 0);
        const sets = picked.map((set) =>
          set.map(([at, nth]) => {
            const options = choices[at % choices.length] as number[];
            return [
              from.ambiguousReads[at % choices.length] as number,
              options[nth % options.length] as number,
            ] as const;
          }),
        );
        const refutes = (source: ArrayLike<number>): readonly number[] | undefined =>
          sets.find((set) => set.every(([row, at]) => source[row] === at))?.map(([row]) => row);
        const existsMapping = (at: number, source: number[]): boolean =>
          at === choices.length
            ? refutes(source) === undefined
            : (choices[at] as number[]).some((choice) =>
                existsMapping(at + 1, Object.assign([...source], { [from.ambiguousReads[at] as number]: choice })),
              );
        let possible = false;
        const search = enumerateReadsFrom(from, { steps: 1_000_000 });
        for (let step = search.next(); step.done !== true; ) {
          const because = refutes(step.value);
          possible = because === undefined;
          if (possible) break;
          step = search.next(because);
        }
        expect(possible).toBe(existsMapping(0, []));
        if (possible) found++;
        else refuted++;
      }),
      { numRuns: 800 },
    );
    expect(Math.min(found, refuted)).toBeGreaterThan(20);
  });

  it('enumerates each mapping once without feedback, and stops at the step budget', () => {
    const write = (id: number, value: string): Operation => op(id, 'a', 'write', value);
    const history = [
      write(1, 'x'),
      write(2, 'x'),
      op(3, 'b', 'read', 'x'),
      op(4, 'b', 'read', 'x'),
      op(5, 'c', 'read', 'x'),
    ];
    const from = computeReadsFrom(operationsToColumns(history), { realTime: false, sessions: false });
    const all = [...enumerateReadsFrom(from, { steps: 100 }, [2, 3])].length;
    expect(all).toBe(4);
    // The same array is updated in place.
    expect(new Set([...enumerateReadsFrom(from, { steps: 100 })].map(String)).size).toBe(1);
    let count = 0;
    for (const source of enumerateReadsFrom(from, { steps: 3 })) count += source.length > 0 ? 1 : 0;
    expect(count).toBe(3); // The third mapping costs two steps because it backtracks.
  });
});

it('numbers sessions by first appearance, whatever the outcomes', () => {
  const unknown = { ...op(2, 'a', 'write', 'y'), status: 'unknown' as const, returnRank: Number.POSITIVE_INFINITY };
  const failed = { ...op(4, 'a', 'write', 'w'), status: 'fail' as const };
  const history = [
    op(1, 'a', 'write', 'x'),
    unknown,
    op(3, 'b', 'read', 'x'),
    failed,
    op(5, 'a', 'read', 'x'),
    op(6, 'b', 'read', 'x'),
  ];
  const sessions = computeSessionOrder(operationsToColumns(history));
  expect([...sessions.sessionOf]).toEqual([0, 0, 1, 0, 0, 1]);
});

function op(id: number, process: string, effect: Operation['effect'], value: Operation['value']): Operation {
  const [callRank, returnRank] = [2 * id, 2 * id + 1];
  const times = { callRank, returnRank, callUs: callRank, returnUs: returnRank };
  return { id, process, client: process, node: 0, effect, key: 'k', value, status: 'ok', ...times };
}
