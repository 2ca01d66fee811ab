import { describe, expect, it } from 'vitest';
import { dataTypes } from '../../src/checkers/data-types.ts';
import { models } from '../../src/checkers/index.ts';
import { withInitialValues } from '../../src/checkers/initial-values.ts';
import type { TypedHistory } from '../../src/checkers/model.ts';
import { suggestInitialValues } from '../../src/checkers/suggest-initial-values.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { verdictBlocks } from '../../src/frontends/check/text-report.ts';
import { toModelVerdict } from '../../src/frontends/check/verdict-by-key.ts';
import { findReferenceDefinition } from '../oracle/definitions/index.ts';
import { generateHistory } from '../oracle/generate/history.ts';
import { type History, type Op, type OpValue, toColumns } from '../oracle/history.ts';
import { Random } from '../oracle/random.ts';

const size = { operations: 5, processes: 3, keys: 2, appends: false };
const toCheckerInput = (history: History): TypedHistory => {
  const columns = toColumns(history);
  return {
    columns,
    types: columns.keys.map(() => dataTypes.find(({ name }) => name === history.type) as (typeof dataTypes)[number]),
  };
};
const verdict = (name: string, history: TypedHistory): unknown =>
  runToCompletion(
    (models.find((model) => model.name === name) as (typeof models)[number]).check(history, { steps: 300_000 }),
  ).valid;

/** Applies `rename` to every written value, expected value and successful read result. */
function mapValues(history: History, rename: (value: OpValue) => OpValue): History {
  const isKnown = ({ effect, status }: Op): boolean => effect !== 0 || status === 0;
  const ops = history.ops.map((op) => ({
    ...op,
    value: isKnown(op) ? rename(op.value) : op.value,
    expected: op.effect === 2 ? rename(op.expected) : op.expected,
    micro: op.micro.map((microOp) =>
      microOp.f !== 0 || op.status === 0 ? { ...microOp, value: rename(microOp.value) } : microOp,
    ),
  }));
  return { ...history, ops };
}

describe('a history with an initial value', () => {
  it.each([
    ['register', ['linearizable', 'sequential', 'causal']],
    ['cas-register', ['linearizable', 'sequential']],
    ['rw-register', ['serializable', 'strict-serializable']],
  ] as const)('matches the oracle, even if that value is written again: %s', (type, names) => {
    const seen = new Set<unknown>();
    for (let i = 0; i < 400; i++) {
      // The oracle assumes an empty initial state, so map the initial value 1 to null.
      const history = generateHistory(type, new Random(7, 3, i), size);
      const fromEmpty = mapValues(history, (value) => (value === '1' ? null : value === null ? '123456789' : value));
      const withInitial = withInitialValues(toCheckerInput(history), '1');
      if (isProblem(withInitial)) throw new Error(String(withInitial));
      for (const name of names) {
        const definition = findReferenceDefinition(name);
        const keys = [...new Set(history.ops.map(({ key }) => key))];
        const parts =
          definition?.byKey === true
            ? keys.map((key) => ({ ...fromEmpty, ops: fromEmpty.ops.filter((op) => op.key === key) }))
            : [fromEmpty];
        const expected = parts.every((part) => definition?.valid(part) === true);
        const result = verdict(name, withInitial);
        seen.add(result);
        if (result !== 'undecided') expect([i, name, result]).toEqual([i, name, expected]);
      }
    }
    expect(seen.has(true) && seen.has(false)).toBe(true);
  });

  it('is rejected if --initial is invalid', () => {
    const history = generateHistory('register', new Random(1, 1, 1), size);
    const result = (type: string, text: string): unknown =>
      withInitialValues(toCheckerInput({ ...history, type }), text);
    expect(result('register', 'nowhere=0')).toMatchObject({ what: '--initial: there is no key "nowhere"' });
    expect(result('register', 'x=')).toMatchObject({ what: '--initial: "x=" is not in the form key=value' });
    expect(result('counter', '0')).toMatchObject({ what: '--initial: a counter always starts empty' });
  });
});

describe('the report on a generated history of transactions', () => {
  it.each(['rw-register', 'list-append'])('never has an internal error: %s', (type) => {
    const names = ['strict-serializable', 'serializable', 'snapshot-isolation', 'read-committed'];
    let invalid = 0;
    let suggestions = 0;
    for (let i = 0; i < 1000; i++) {
      const history = generateHistory(type, new Random(7, 3, i), { ...size, operations: 6, keys: 3 });
      // In every other history, the registers start as 1 without saying so, and 1 may also be written.
      const recorded = toCheckerInput(
        type === 'rw-register' && i % 2 === 1 ? mapValues(history, (value) => value ?? '1') : history,
      );
      for (const model of models.filter(({ name }) => names.includes(name))) {
        const result = toModelVerdict(model.name, recorded, runToCompletion(model.check(recorded, { steps: 20_000 })));
        if (result.valid !== false) continue;
        const parts = result.parts.map((part) => ({
          ...part,
          initialValues: suggestInitialValues({ model }, recorded, part.witness ?? []),
        }));
        expect(verdictBlocks({ ...result, parts }, 'history', recorded.columns)).not.toEqual([]);
        invalid++;
        if (parts.some(({ initialValues }) => initialValues !== undefined)) suggestions++;
      }
    }
    expect(invalid).toBeGreaterThan(500);
    if (type === 'rw-register') expect(suggestions).toBeGreaterThan(250);
  });
});
