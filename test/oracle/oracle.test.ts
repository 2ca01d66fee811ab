import { describe, expect, it } from 'vitest';
import type { ConsistencyModel, Verdict } from '../../src/checkers/model.ts';
import { memoize } from '../harness/memoize.ts';
import { isThoroughMode } from '../harness/run-counts.ts';
import { type CheckersUnderTest, referenceVerdict } from './cross-check.ts';
import { findReferenceDefinition, referenceDefinitions } from './definitions/index.ts';
import { generateValidHistory } from './generate/history.ts';
import { RequestGenerator } from './generate/requests.ts';
import { toJsonLines } from './history.ts';
import { Random } from './random.ts';
import { realCheckers } from './real-checkers.ts';
import { crossCheckBatch, EMPTY_TALLY, formatMismatch, mergeTallies, type VerdictTally } from './tally.ts';
import { crossCheckAt, listOracleTargets, type OracleTarget } from './test-cases.ts';

/** Runs a smaller sample of `npm run oracle`, with a different seed. */
const HISTORIES = isThoroughMode ? 14_000 : 7_000;
const SEED = 11;

const targets = listOracleTargets(realCheckers);
const historiesPerTarget = Math.ceil(HISTORIES / targets.length);
const tallyOfTarget = memoize((target: OracleTarget) =>
  crossCheckBatch(realCheckers, target, SEED, 0, historiesPerTarget),
);

describe('every checker agrees with its reference definition', () => {
  it.each(targets)('$model on $type', (target) => {
    expect(tallyOfTarget(target).mismatches.map(formatMismatch)).toEqual([]);
  });
});

describe('the oracle detects a broken checker', () => {
  const constantChecker = (model: ConsistencyModel, verdict: Verdict): CheckersUnderTest => ({
    models: [
      {
        ...model,
        *check() {
          yield { done: 0, of: 1 };
          return verdict;
        },
      },
    ],
    impliedModels: () => [],
  });
  const evidenceFor = (valid: boolean): Partial<Verdict> => (valid ? {} : { witness: [0], reason: 'it is so' });

  it.each(realCheckers.models.map((model) => [model.name, model] as const))(
    'rejects a %s checker that always returns the same verdict',
    (name, model) => {
      const [target] = targets.filter((candidate) => candidate.model === name);
      if (target === undefined) throw new Error(`${name} supports no data type`);
      for (const valid of [true, false]) {
        const outcomes = Array.from({ length: 60 }, (_, i) =>
          crossCheckAt(constantChecker(model, { valid, ...evidenceFor(valid) }), target, SEED, i),
        );
        expect(outcomes.some(({ mismatch }) => mismatch !== undefined && /by definition it is/.test(mismatch))).toBe(
          true,
        );
      }
    },
  );
});

describe('generated histories and reference definitions', () => {
  const tallyOf = (model: string): VerdictTally =>
    targets
      .filter((target) => target.model === model)
      .reduce((total, target) => mergeTallies(total, tallyOfTarget(target)), EMPTY_TALLY);

  it.each([...new Set(targets.map(({ model }) => model))])(
    'valid and invalid histories are both common for %s, and undecided ones are rare',
    (model) => {
      const { histories, valid, invalid, undecided } = tallyOf(model);
      expect(valid / histories).toBeGreaterThan(0.1);
      expect(invalid / histories).toBeGreaterThan(0.1);
      // An exact definition specifies which histories are undecided, so their frequency is not the
      // checker's fault.
      if (findReferenceDefinition(model)?.exact !== true) expect(undecided / histories).toBeLessThan(0.03);
    },
  );

  it.each([...new Set(targets.map(({ type }) => type))])('a correct %s satisfies every definition', (type) => {
    const mismatch = Array.from({ length: 60 }, (_, i) => {
      const random = new Random(SEED, 1, i);
      const size = { operations: 6, processes: 3, keys: 2, appends: false };
      const history = generateValidHistory(type, random, size, new RequestGenerator(type, random, 2, false));
      const names = targets.filter((target) => target.type === type).map(({ model }) => model);
      return referenceDefinitions
        .filter((candidate) => names.includes(candidate.name) && referenceVerdict(candidate, history) === false)
        .map(({ name }) => `${name}\n${toJsonLines(history)}`);
    });
    expect(mismatch.flat()).toEqual([]);
  });

  it('every model has exactly one reference definition', () => {
    expect(
      realCheckers.models.map(({ name }) => name).filter((name) => findReferenceDefinition(name) === undefined),
    ).toEqual([]);
    expect(new Set(referenceDefinitions.map(({ name }) => name)).size).toBe(referenceDefinitions.length);
  });
});
