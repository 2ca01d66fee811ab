import { runToCompletion } from '../../core/run-to-completion.ts';
import { CAS, type HistoryColumns, READ, WRITE } from '../../history/columns.ts';
import type { DataType } from '../data-types.ts';
import type { CheckProgress } from '../model.ts';
import { isRegisterType, type ObjectTypeName } from '../objects/decide.ts';
import { minimizeRows, shrinkRulesFor } from '../objects/shrink.ts';
import type { StepBudget } from '../shared/search-limits.ts';
import type { ShrinkRules } from '../shrink-rules.ts';
import { buildSequentialProblem } from './checker-input.ts';
import { decideSequential } from './decide.ts';

/** The fixed cost of checking a subhistory, however short the search. */
const SETUP_STEPS_PER_OPERATION = 8;
/** A subhistory that takes longer than this to refute would not be a clear counterexample. */
const MAX_STEPS_PER_ATTEMPT = 20_000;

/**
 * Finds a small subset of `rows` that is still invalid, starting from the candidate `proof` if
 * possible. Removes only operations that a valid history does not depend on: reads, unobserved
 * updates and whole queue items.
 */
export function* shrinkSequentialWitness(
  columns: HistoryColumns,
  types: readonly DataType[],
  rows: readonly number[],
  proof: readonly number[],
  budget: StepBudget,
): Generator<CheckProgress, readonly number[]> {
  const isInvalid = (subset: readonly number[]): boolean => {
    budget.steps -= subset.length * SETUP_STEPS_PER_OPERATION;
    if (budget.steps <= 0) return false;
    const limit = Math.min(budget.steps, MAX_STEPS_PER_ATTEMPT);
    const attemptBudget: StepBudget = { steps: limit };
    const { valid } = runToCompletion(decideSequential(buildSequentialProblem(columns, types, subset), attemptBudget));
    budget.steps -= limit - attemptBudget.steps;
    return valid === false;
  };
  const rules = combinedShrinkRules(columns, types);
  const allRegisters = rows.every((row) => isRegisterType(types[columns.key[row]].name));
  const proofWithSources = withSources(columns, rows, proof);
  if (proof.length > 0 && isInvalid(proofWithSources))
    return allRegisters ? yield* minimizeRows(rules, proofWithSources, isInvalid, budget) : proofWithSources;
  return yield* minimizeRows(rules, rows, isInvalid, budget);
}

/** Adds to a proof all writes of the values that its register reads observed. A `cas` among those needs its sources too. */
function withSources(columns: HistoryColumns, rows: readonly number[], proof: readonly number[]): readonly number[] {
  const { effect, key, value, expected } = columns;
  const observed = new Set<string>();
  for (const row of proof) {
    if (effect[row] === READ) observed.add(`${key[row]} ${value[row]}`);
    if (effect[row] === CAS) observed.add(`${key[row]} ${expected[row]}`);
  }
  const inProof = new Set(proof);
  const extended = rows.filter(
    (row) =>
      inProof.has(row) || ((effect[row] === WRITE || effect[row] === CAS) && observed.has(`${key[row]} ${value[row]}`)),
  );
  return extended.some((row) => effect[row] === CAS && !inProof.has(row))
    ? withSources(columns, rows, extended)
    : extended;
}

function combinedShrinkRules(columns: HistoryColumns, types: readonly DataType[]): ShrinkRules {
  const rulesByKey = types.map((type): ShrinkRules => shrinkRulesFor(columns, type.name as ObjectTypeName, false));
  const split = (rows: readonly number[]): ReadonlyMap<number, number[]> => {
    const parts = new Map<number, number[]>();
    for (const row of rows) {
      const part = parts.get(columns.key[row]);
      if (part === undefined) parts.set(columns.key[row], [row]);
      else part.push(row);
    }
    return parts;
  };
  return {
    groups: (rows) =>
      [...split(rows)].flatMap(([key, part]) => rulesByKey[key].groups(part)).sort((a, b) => a[0] - b[0]),
    without: (rows, removed) =>
      [...split(rows)].flatMap(([key, part]) => [...rulesByKey[key].without(part, removed)]).sort((a, b) => a - b),
  };
}
