import type { CheckProgress, TypedHistory, Verdict } from '../../model.ts';
import { extractTransactions, type TransactionSubhistory } from '../subhistory.ts';

/** Checks a subhistory within a step budget. */
export type SubhistoryChecker = (part: TypedHistory, steps: number) => Generator<CheckProgress, Verdict>;

// What an attempt is charged to the budget for shrinking, by the size of the history that it starts from.
const BASE_COST = 256;
const COST_PER_ROW = 16;

// The separate budget of an attempt's own check, by the size of the history that it checks.
const BASE_STEPS = 2_000;
const STEPS_PER_ROW = 256;
const MAX_STEPS_PER_ATTEMPT = 200_000;

/**
 * Delta debugging: removes ever smaller runs of transactions while the history stays invalid, until
 * no single one can be removed or the budget runs out.
 */
export function* shrinkTransactions(
  whole: TransactionSubhistory,
  check: SubhistoryChecker,
  budget: { steps: number },
  realTime: boolean,
): Generator<CheckProgress, TransactionSubhistory> {
  let part = whole;
  for (let size = Math.max(1, part.rows.length >> 1); budget.steps > 0; ) {
    let dropped = false;
    for (let end = part.rows.length; end > 0 && budget.steps > 0; end -= size) {
      const remaining = Array.from(part.rows.keys()).filter((i) => i < end - size || i >= end);
      const { recorded, rows } = yield* extractTransactions(part.recorded, remaining, realTime);
      budget.steps -= BASE_COST + COST_PER_ROW * part.rows.length;
      const steps = Math.min(MAX_STEPS_PER_ATTEMPT, BASE_STEPS + STEPS_PER_ROW * remaining.length);
      const { valid } = yield* check(recorded, steps);
      if (valid !== false) continue;

      // `rows` refers to the previous part, so map it back to the original history.
      part = { recorded, rows: rows.map((row) => part.rows[row]) };
      dropped = true;
    }
    if (size === 1 && !dropped) break;
    size = Math.max(1, size >> 1);
  }
  return part;
}
