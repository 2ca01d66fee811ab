import type { HistoryColumns } from '../../history/columns.ts';
import type { CheckerOptions, CheckProgress, Finding, KeyFinding } from '../model.ts';
import { toExplanation } from '../shared/explanation.ts';
import { groupRowsByKey } from '../shared/rows.ts';
import { limitOf, memoryLimitMb, STEP_LIMIT, type StepBudget, undecidedAt } from '../shared/search-limits.ts';
import { counterAmountsOf } from './data-types/counters.ts';
import { decideLinearizable, type ObjectTypeName } from './decide.ts';
import { describeObjectViolation } from './describe-violation.ts';
import { objectHistoryOf } from './object-history.ts';
import { findCounterexample } from './shrink.ts';

/**
 * Keys are checked in rounds. Each round gives every undecided key a share of the budget and checks it from the start.
 * The share starts small and grows, so a hard key cannot hide an easy violation on another key.
 */
const INITIAL_STEPS_PER_KEY = 2_000;
/** Added to a key's share, since even a search that never backtracks takes a step per update. */
const EXTRA_STEPS_PER_OPERATION = 2;
const BUDGET_GROWTH_FACTOR = 8;
/**
 * The step budget for shrinking. When it runs out, the smallest counterexample so far is reported.
 */
const SHRINK_STEPS_PER_OPERATION = 40;
const MIN_SHRINK_STEPS = 8_000_000;

/**
 * Checks linearizability of `keys`, which all have the given type, independently (Herlihy & Wing
 * 1990, theorem 1). Yields between keys. Findings are in the order of `keys`, and each `prefix`
 * counts events of the whole history.
 */
export function* checkObjects(
  columns: HistoryColumns,
  keys: readonly number[],
  type: ObjectTypeName,
  { steps, order = false, verdictOnly = false }: CheckerOptions,
): Generator<CheckProgress, readonly KeyFinding[]> {
  if (keys.length === 0) return [];
  const { rows, from } = groupRowsByKey(columns);
  const rowsOf = (key: number): Int32Array => rows.subarray(from[key], from[key + 1]);

  const findings = new Map<number, Finding>();
  const budget: StepBudget = { steps };
  let pending = keys;
  /** The finding for the keys that have none when the rounds end. */
  let fallback: Finding = undecidedAt(STEP_LIMIT);
  for (let share = INITIAL_STEPS_PER_KEY; pending.length > 0 && budget.steps > 0; share *= BUDGET_GROWTH_FACTOR) {
    const undecided: number[] = [];
    for (const key of pending) {
      yield { done: findings.size, of: keys.length };
      const keyShare = share + EXTRA_STEPS_PER_OPERATION * rowsOf(key).length;
      // The last pending key gets the whole remaining budget.
      const granted = pending.length === 1 ? budget.steps : Math.min(keyShare, budget.steps);
      const keyBudget: StepBudget = { steps: granted };
      const finding = yield* checkObject(columns, rowsOf(key), type, keyBudget, { order, verdictOnly });
      budget.steps -= granted - Math.max(0, keyBudget.steps);

      // The memory limit grows with the step budget (shared/search-limits.ts), so a key that met it is tried again only
      // if the remaining steps would raise it.
      const isHopeless = keyBudget.limitMet !== undefined && memoryLimitMb(granted) >= memoryLimitMb(budget.steps);
      if (finding !== undefined) findings.set(key, finding);
      else if (isHopeless) findings.set(key, undecidedAt(limitOf(keyBudget)));
      else undecided.push(key);

      // If only the verdict is needed, one invalid key is enough. Emptying the budget ends the rounds.
      if (verdictOnly && finding?.valid === false) {
        fallback = { valid: 'undecided', reason: 'not checked, because another key is already invalid' };
        budget.steps = 0;
        break;
      }
    }
    pending = undecided;
  }
  return keys.map((key) => ({ key, operations: rowsOf(key).length, ...(findings.get(key) ?? fallback) }));
}

interface DetailOptions {
  readonly order: boolean;
  readonly verdictOnly: boolean;
}

/** Checks the rows of one key. Returns undefined if the search gave up. */
function* checkObject(
  columns: HistoryColumns,
  rows: Int32Array,
  type: ObjectTypeName,
  budget: StepBudget,
  options: DetailOptions,
): Generator<CheckProgress, Finding | undefined> {
  const history = objectHistoryOf(columns, rows);
  if (type === 'counter') {
    const { inexactOp } = counterAmountsOf(history);
    if (inexactOp >= 0) {
      const id = columns.id[history.rows[inexactOp]];
      return {
        valid: 'undecided',
        reason: `#${id} adds a value that cannot be summed exactly: only integers below 2^53 are supported`,
      };
    }
  }

  const result = yield* decideLinearizable(history, type, budget, options.order);
  if (result.valid === undefined) return undefined;
  if (result.valid) {
    if (!options.order) return { valid: true };
    return { valid: true, order: (result.order ?? []).map((i) => history.rows[i]) };
  }
  if (options.verdictOnly) return { valid: false };

  const shrinkBudget = { steps: Math.max(MIN_SHRINK_STEPS, SHRINK_STEPS_PER_OPERATION * history.count) };
  const { witness, validPrefix } = yield* findCounterexample(columns, rows, type, result, shrinkBudget);
  const explanation = toExplanation(describeObjectViolation(columns, rows, witness, type));
  const finding: Finding = { valid: false, witness, ...explanation };
  if (validPrefix === undefined) return finding;
  // Add the length of the longest linearizable prefix, and the operation whose return ends it.
  return { ...finding, prefix: validPrefix.events, unplaced: [validPrefix.failingRow] };
}
