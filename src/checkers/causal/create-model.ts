import { APPEND, FAIL, type HistoryColumns } from '../../history/columns.ts';
import type { CheckerOptions, CheckProgress, ConsistencyModel, TypedHistory, Verdict } from '../model.ts';
import { withEmptyStringAsNil } from '../shared/reads-from.ts';
import { limitOf, type StepBudget, undecidedAt } from '../shared/search-limits.ts';
import type { CausalCheck } from './checks.ts';
import { describeCausalViolation } from './describe.ts';
import { searchReadsFrom, searchReadsFromSync } from './reads-from-search.ts';
import { shrinkCausalWitness, withSourceWrites } from './shrink.ts';

/**
 * The total step budget for shrinking. When it runs out, the smallest counterexample so far is
 * reported.
 */
const SHRINK_STEPS = 2_000_000;
const STEPS_PER_SHRINK_ATTEMPT = 20_000;

/**
 * Builds a causal model from its check. All causal models apply to registers, check all keys
 * together and ignore real time.
 */
export function createCausalModel(
  info: Omit<ConsistencyModel, 'dataTypes' | 'check'>,
  check: CausalCheck,
): ConsistencyModel {
  return {
    ...info,
    dataTypes: ['register', 'cas-register', 'kv'],
    *check(
      { columns, types }: TypedHistory,
      { steps, order, verdictOnly }: CheckerOptions,
    ): Generator<CheckProgress, Verdict> {
      if (columns.effect.some((effect, row) => effect === APPEND && columns.status[row] !== FAIL))
        return {
          valid: 'undecided',
          reason: `${info.name} does not support string appends: a read cannot be matched to a single write`,
        };
      const normalized = withEmptyStringAsNil(columns, types);
      const budget: StepBudget = { steps };
      const { outcome, conflictRows } = yield* searchReadsFrom(normalized, check, budget);
      if (outcome === 'gave-up') return undecidedAt(limitOf(budget));
      if (outcome !== undefined) {
        const hasOrder = order === true && 'order' in outcome && outcome.order !== undefined;
        return { valid: true, ...(hasOrder ? { order: Array.from(outcome.order) } : {}) };
      }
      if (verdictOnly === true) return { valid: false };
      const witness = shrinkWithinBudget(normalized, withSourceWrites(normalized, [...conflictRows]), check);
      return { valid: false, witness, ...describeCausalViolation(normalized, witness, check) };
    },
  };
}

function shrinkWithinBudget(columns: HistoryColumns, rows: readonly number[], check: CausalCheck): readonly number[] {
  let left = SHRINK_STEPS;
  return shrinkCausalWitness(columns, rows, (part) => {
    if (left <= 0) return false;
    const { outcome, left: unused } = searchReadsFromSync(part, check, Math.min(left, STEPS_PER_SHRINK_ATTEMPT));
    // Charge each shrinking attempt at least one step per operation, even if it finds a violation
    // immediately.
    left -= part.count + Math.min(left, STEPS_PER_SHRINK_ATTEMPT) - Math.max(0, unused);
    return outcome === undefined;
  });
}
