import { mapProgress } from '../../core/map-progress.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import { type HistoryColumns, OK, UNKNOWN } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import { computeSessionOrder, enumerateReadsFrom } from '../shared/reads-from.ts';
import type { StepBudget } from '../shared/search-limits.ts';
import { type CausalCheck, type CausalCheckResult, isRefutation, type Refutation } from './checks.ts';
import { buildEffectiveHistory, computeCausalReadsFrom, type EffectiveHistory, NONE } from './effective-operations.ts';

const REFUTATIONS_PER_YIELD = 256;

export interface ReadsFromSearchResult {
  /** The result for the first assignment that was not refuted, or undefined if all were refuted. */
  readonly outcome: Exclude<CausalCheckResult, Refutation> | undefined;
  /**
   * The rows used in any refutation. Together they are invalid under every reads-from assignment.
   */
  readonly conflictRows: ReadonlySet<number>;
  /** The number of refuted assignments, and the last refutation. */
  readonly refuted: number;
  readonly last: Refutation | undefined;
}

/**
 * Searches for a reads-from assignment that passes `check`. A refutation rules out every assignment
 * that gives its reads the same sources.
 */
export function* searchReadsFrom(
  columns: HistoryColumns,
  check: CausalCheck,
  budget: StepBudget,
): Generator<CheckProgress, ReadsFromSearchResult> {
  const relation = computeCausalReadsFrom(columns);
  const sessions = computeSessionOrder(columns);
  const conflictRows = new Set<number>();
  const assignments = enumerateReadsFrom(relation, budget);
  let last: Refutation | undefined;
  let refuted = 0;
  const limit = budget.steps;
  for (let mapping = assignments.next(); mapping.done !== true; ) {
    const history = buildEffectiveHistory(columns, mapping.value, sessions);
    // The progress of a check starts again for each assignment, so later ones report the budget.
    const result = yield* mapProgress(check(history, budget), (progress) =>
      refuted === 0 ? progress : { done: limit - budget.steps, of: limit },
    );
    if (!isRefutation(result)) return { outcome: result, conflictRows, refuted, last };
    const rows = withConfirmingReads(history, result.collectRows());
    for (const row of rows) conflictRows.add(row);
    last = result;
    if (++refuted % REFUTATIONS_PER_YIELD === 0) yield { done: limit - budget.steps, of: limit };
    mapping = assignments.next(rows);
  }
  return { outcome: budget.steps < 0 ? 'gave-up' : undefined, conflictRows, refuted, last };
}

/** Runs the search to completion without yielding. `left` is the unused step budget. */
export function searchReadsFromSync(
  columns: HistoryColumns,
  check: CausalCheck,
  steps: number,
): ReadsFromSearchResult & { readonly left: number } {
  const budget = { steps };
  const result = runToCompletion(searchReadsFrom(columns, check, budget));
  return { ...result, left: budget.steps };
}

/**
 * For each operation with unknown outcome, adds a reader that proves it took effect, repeating
 * until it reaches a successful one.
 */
function withConfirmingReads({ columns, source }: EffectiveHistory, refuted: readonly number[]): readonly number[] {
  const { status, count } = columns;
  if (!refuted.some((row) => status[row] === UNKNOWN)) return refuted;
  const confirmedBy = new Int32Array(count).fill(NONE);
  for (let i = 0; i < count; i++) {
    if (status[i] !== OK) continue;
    let by = i;
    for (let at = source[i]; at >= 0 && status[at] === UNKNOWN && confirmedBy[at] === NONE; at = source[at]) {
      confirmedBy[at] = by;
      by = at;
    }
  }
  const rows = new Set(refuted);
  for (const row of refuted) {
    for (let at = row; status[at] === UNKNOWN; at = confirmedBy[at]) rows.add(confirmedBy[at]);
  }
  return [...rows];
}
