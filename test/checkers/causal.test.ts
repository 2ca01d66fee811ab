import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { causal, causalConvergent, pram, weakCausal } from '../../src/checkers/causal.ts';
import { impliedModels, models } from '../../src/checkers/index.ts';
import type { ConsistencyModel, Verdict } from '../../src/checkers/model.ts';
import type { Operation } from '../../src/history/operation.ts';
import { allTwoProcessHistories, anyReplicatedHistory, anySessionHistory } from './helpers/causal-histories.ts';
import {
  checkCausalModels,
  checkWithOrder,
  makeOperation,
  numberSequentially,
  readFactory,
  writeFactory,
} from './helpers/causal-operations.ts';
import * as oracle from './helpers/causal-oracle.ts';

const definitions: readonly (readonly [name: string, ConsistencyModel, oracle.ConsistencyPredicate])[] = [
  ['weak-causal', weakCausal, oracle.weakCausal],
  ['causal-convergent', causalConvergent, oracle.causalConvergence],
  ['causal', causal, oracle.causalMemory],
  ['pram', pram, oracle.pram],
];

/**
 * Asserts that the verdict matches the oracle and that any witness is itself invalid. Returns
 * whether the history is valid.
 */
function expectMatchesOracle(
  history: readonly Operation[],
  model: ConsistencyModel,
  definition: oracle.ConsistencyPredicate,
): boolean {
  const expected = oracle.someExecutionSatisfies(history, definition);
  const { valid, witness, reason } = checkWithOrder(model, history);
  expect(valid).toBe(expected);
  if (expected) return true;
  const rows = witness ?? [];
  const part = rows.map((row) => history[row] as Operation);
  expect(oracle.someExecutionSatisfies(part, definition)).toBe(false);
  expect(rows).toEqual([...rows].sort((a, b) => a - b));
  const mentionedIds = [...(reason ?? '').matchAll(/#(\d+)/g)].map(([, id]) => Number(id));
  expect(mentionedIds.length).toBeGreaterThan(0);
  expect(part.map(({ id }) => id)).toEqual(expect.arrayContaining(mentionedIds));
  return false;
}

describe.each(definitions)('%s', (_name, model, definition) => {
  it.each([
    ['one key', anySessionHistory({ maxOperations: 7, keys: 1, processes: 3 }), 200],
    ['two keys', anySessionHistory({ maxOperations: 7, keys: 2, processes: 3 }), 200],
    ['values written once', anySessionHistory({ maxOperations: 8, keys: 2, processes: 4, distinct: true }), 200],
    ['many reads', anySessionHistory({ maxOperations: 8, keys: 2, processes: 3, readsOften: true }), 200],
    ['two replicas', anyReplicatedHistory(9, 2, 2), 250],
    ['three replicas', anyReplicatedHistory(9, 3, 1), 1000],
  ])('agrees with its definition: %s', (_, histories, numRuns) => {
    let invalid = 0;
    fc.assert(
      fc.property(histories, (history) => {
        fc.pre(history.filter(({ status }) => status === 'unknown').length <= 3);
        if (!expectMatchesOracle(history, model, definition)) invalid++;
      }),
      { numRuns },
    );
    expect(invalid).toBeGreaterThan(2);
    expect(invalid).toBeLessThan(numRuns);
  });
});

describe('histories with two writers and one reader', () => {
  it('distinguish causal convergence from causal memory', () => {
    const classes = new Map<string, number>();
    for (const history of allTwoProcessHistories()) {
      const fits = definitions
        .map(([, model, definition]) => (expectMatchesOracle(history, model, definition) ? 1 : 0))
        .join('');
      classes.set(fits, (classes.get(fits) ?? 0) + 1);
    }
    // The digits are weak causal, convergent, causal and PRAM. With one reader, PRAM equals causal
    // memory.
    expect([...classes.keys()].sort()).toEqual(['0000', '1000', '1100', '1111']);
  });
});

describe('an operation with an unknown outcome', () => {
  const [w, r] = [writeFactory(), readFactory()];
  const asUnknown = (op: Operation): Operation => ({ ...op, status: 'unknown' });
  const verdicts = (...history: Operation[]): unknown[] => checkCausalModels(history).map(([, { valid }]) => valid);

  it('follows the earlier operations of its process', () => {
    const before = [w('p', 'x', 'a'), asUnknown(w('p', 'y', 'b')), r('p', 'x', 'a'), r('q', 'y', 'b')];
    expect(verdicts(...before, r('q', 'x', null))).toEqual([false, false, false, false]);
    expect(verdicts(...before, r('q', 'x', 'a'))).toEqual([true, true, true, true]);
  });

  it('does not precede the later operations of its process', () => {
    const after = [asUnknown(w('p', 'x', 'a')), w('p', 'y', 'b'), r('q', 'y', 'b'), r('q', 'x', null)];
    expect(verdicts(...after, r('q', 'x', 'a'))).toEqual([true, true, true, true]);
    expect(verdicts(...after, r('p', 'x', null))).toEqual([true, true, true, true]);
  });

  it('follows the earlier writes of its process in the arbitration order', () => {
    const [early, late] = [w('p', 'x', '1'), asUnknown(w('p', 'y', 's'))];
    const history = [early, w('e', 'y', 'e'), w('e', 'x', 'd'), late, w('p', 'z', '0'), w('c', 'y', 'c')];
    // The reads force c < s < e < d < 1, but program order has 1 < s.
    const reads = [r('r', 'y', 'c'), r('r', 'y', 's'), r('s', 'y', 's'), r('s', 'y', 'e'), r('t', 'x', 'd')];
    expect(checkWithOrder(causalConvergent, numberSequentially([...history, ...reads])).valid).toBe(true);
    expect(
      expectMatchesOracle(
        numberSequentially([...history, ...reads, r('t', 'x', '1')]),
        causalConvergent,
        oracle.causalConvergence,
      ),
    ).toBe(false);
  });

  it('is assumed to have taken effect only if its value was read', () => {
    const cas = asUnknown({ ...makeOperation('p', 'cas', 'x', 'b'), expected: 'air' });
    expect(verdicts(cas, r('q', 'x', null))).toEqual([true, true, true, true]);
    expect(verdicts(cas, r('q', 'x', 'b'))).toEqual([false, false, false, false]);
  });

  it('is not constrained by later reads of its process', () => {
    const cas = asUnknown({ ...makeOperation('p', 'cas', 'x', '2'), expected: '1' });
    expect(verdicts(w('q', 'x', '1'), w('q', 'x', '3'), cas, r('p', 'x', '3'), r('p', 'x', '2'))).toEqual([
      true,
      true,
      true,
      true,
    ]);
    expect(verdicts(w('q', 'x', '1'), w('q', 'x', '3'), r('p', 'x', '3'), cas, r('p', 'x', '2'))).toEqual([
      false,
      false,
      false,
      false,
    ]);
  });
});

describe('implications between models', () => {
  // Use the registered models, which check session guarantees first.
  const causalModels = models.filter((model) =>
    [causal, causalConvergent, weakCausal, pram].some(({ name }) => name === model.name),
  );

  it('no history satisfies a model and violates one that it implies', () => {
    const weakerModels = causalModels.flatMap((model) => impliedModels(model));
    const all = models.filter(
      (model) => causalModels.includes(model) || impliedModels(model).some((weaker) => causalModels.includes(weaker)),
    );
    let valid = 0;
    fc.assert(
      fc.property(
        fc.oneof(anySessionHistory({ maxOperations: 8, keys: 2 }), anyReplicatedHistory(10, 3, 2)),
        (history) => {
          for (const model of all) {
            if (checkWithOrder(model, history).valid !== true) continue;
            valid++;
            for (const weaker of impliedModels(model).filter(
              (candidate) => causalModels.includes(candidate) || weakerModels.includes(candidate),
            ))
              expect(`${model.name}, ${weaker.name}: ${checkWithOrder(weaker, history).valid}`).toMatch(/: true$/);
          }
        },
      ),
      { numRuns: 250 },
    );
    expect(valid).toBeGreaterThan(250);
  });

  it('PRAM allows causal cycles', () => {
    const history = numberSequentially([
      readFactory()('p', 'x', '1'),
      writeFactory()('p', 'y', '1'),
      readFactory()('q', 'y', '1'),
      writeFactory()('q', 'x', '1'),
    ]);
    expect(definitions.map(([, model, definition]) => expectMatchesOracle(history, model, definition))).toEqual([
      false,
      false,
      false,
      true,
    ]);
  });

  it('causal convergence does not imply PRAM', () => {
    const [w, r] = [writeFactory(), readFactory()];
    const history = [
      w('q', 'x', '2'),
      r('q', 'z', null),
      w('p', 'z', '1'),
      w('p', 'x', '1'),
      w('p', 'y', '1'),
      r('q', 'y', '1'),
      r('q', 'x', '2'),
    ];
    expect(checkCausalModels(history).map(([model, { valid }]) => [model, valid])).toEqual([
      ['causal-convergent', true],
      ['weak-causal', true],
      ['causal', false],
      ['pram', false],
    ]);
  });
});

describe('the explanation of a causal violation', () => {
  const summarize = (
    model: ConsistencyModel,
    ...history: Operation[]
  ): [Verdict['valid'], number[] | undefined, string | undefined] => {
    const { valid, witness, reason } = checkWithOrder(model, numberSequentially(history));
    return [valid, witness?.map((row) => row + 1), reason];
  };
  const [w, r] = [writeFactory(), readFactory()];

  it('names the read and the write that it missed', () => {
    const answered = [
      w('p', 'post', 'a'),
      r('q', 'post', 'a'),
      w('q', 'answer', 'b'),
      r('r', 'answer', 'b'),
      r('r', 'post', null),
    ];
    for (const model of [weakCausal, causalConvergent, causal])
      expect(summarize(model, ...answered)).toEqual([
        false,
        [1, 2, 3, 4, 5],
        '#5 read no value although it comes causally after #1, which wrote "a"',
      ]);
    expect(summarize(pram, w('p', 'x', 'a'), w('p', 'y', 'b'), r('q', 'y', 'b'), r('q', 'x', null))[2]).toBe(
      '#4 read no value although its process must already have seen #1, which wrote "a"',
    );
    expect(summarize(pram, ...answered)).toEqual([true, undefined, undefined]);
    expect(
      summarize(weakCausal, w('p', 'x', 'a'), w('p', 'x', 'b'), w('p', 'y', 'c'), r('q', 'y', 'c'), r('q', 'x', 'a')),
    ).toEqual([
      false,
      [1, 2, 3, 4, 5],
      '#5 read "a" from #1 although it comes causally after #2, which wrote "b" and follows #1',
    ]);
    expect(summarize(pram, w('p', 'x', 'a'), r('q', 'x', 'b'))).toEqual([
      false,
      [2],
      '#2 read "b", which had not been written',
    ]);
    expect(summarize(causal, r('p', 'x', 'a'), w('p', 'x', 'a'))).toEqual([
      false,
      [1, 2],
      '#1 read "a", which its own process wrote only later, in #2',
    ]);
    expect(summarize(causal, r('p', 'x', 'a'), w('p', 'y', 'b'), r('q', 'y', 'b'), w('q', 'x', 'a'))[2]).toMatch(
      /^#\d read "[ab]" from #\d, which itself comes causally after #\d$/,
    );
  });

  it('names the conflicting write orders', () => {
    const both = [
      w('p', 'x', 'a'),
      w('q', 'x', 'b'),
      r('r', 'x', 'a'),
      r('r', 'x', 'b'),
      r('s', 'x', 'b'),
      r('s', 'x', 'a'),
    ];
    expect(summarize(causalConvergent, ...both)).toEqual([
      false,
      [1, 2, 3, 4, 5, 6],
      'no single order of writes explains what all processes saw: #4 needs #1 before #2, and #6 needs #2 before #1',
    ]);
    expect(summarize(causal, ...both)[0]).toBe(true);
    expect(
      summarize(pram, w('p', 'x', 'a'), w('q', 'x', 'b'), r('r', 'x', 'a'), r('r', 'x', 'b'), r('r', 'x', 'a')),
    ).toEqual([
      false,
      [1, 2, 3, 4, 5],
      'no order of the writes explains what process r saw: #4 needs #1 before #2, and #5 needs #2 before #1',
    ]);
  });

  it('mentions when identical writes make the source of a read ambiguous', () => {
    const history = [
      w('p', 'x', 'a'),
      w('p', 'x', 'b'),
      w('q', 'x', 'a'),
      w('q', 'x', 'c'),
      w('q', 'y', 'd'),
      w('p', 'z', 'e'),
    ];
    const late = [r('r', 'y', 'd'), r('r', 'z', 'e'), r('r', 'x', 'a')];
    expect(summarize(weakCausal, ...history, ...late)).toEqual([
      false,
      [1, 2, 3, 4, 5, 6, 7, 8, 9],
      'no causal order is valid, whichever of the identical writes was read; in one case, #9 read "a" from #1 although it comes causally after #2, which wrote "b" and follows #1',
    ]);
  });
});
