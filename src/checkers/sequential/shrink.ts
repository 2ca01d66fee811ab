import { groupBy } from '../../core/arrays.ts';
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
/** Each attempt to remove rows takes quadratic time in a chain of compare-and-sets. */
const MAX_CAS_ROWS = 200;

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
  const mayShrink =
    allRegisters && proofWithSources.filter((row) => columns.effect[row] === CAS).length <= MAX_CAS_ROWS;
  if (proof.length > 0 && isInvalid(proofWithSources))
    return mayShrink ? yield* minimizeRows(rules, proofWithSources, isInvalid, budget) : proofWithSources;
  return yield* minimizeRows(rules, rows, isInvalid, budget);
}

/** Adds to a proof all writes of the values that its register reads observed. A `cas` among those needs its sources too. */
function withSources(
  { effect, key, value, expected }: HistoryColumns,
  rows: readonly number[],
  proof: readonly number[],
): readonly number[] {
  const writes = rows.filter((row) => effect[row] === WRITE || effect[row] === CAS);
  const unusedWrites = new Map(groupBy(writes, (row) => `${key[row]} ${value[row]}`));
  // The loop also visits the rows that it adds.
  const needed = new Set(proof);
  for (const row of needed) {
    if (effect[row] !== READ && effect[row] !== CAS) continue;
    const observed = `${key[row]} ${effect[row] === CAS ? expected[row] : value[row]}`;
    for (const source of unusedWrites.get(observed) ?? []) needed.add(source);
    unusedWrites.delete(observed);
  }
  return rows.filter((row) => needed.has(row));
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
