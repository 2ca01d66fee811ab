import { checkOperations } from '../../checkers/index.ts';
import type { ConsistencyModel } from '../../checkers/model.ts';
import type { Operation } from '../../history/operation.ts';

/** The consistency checker's search budget, enough for a history of hundreds of operations. */
const MAX_CHECKER_STEPS = 50_000;

/**
 * Finds the command whose completion first made the history violate the model. All shorter prefixes
 * are valid and all longer ones invalid, so binary search applies.
 */
export function findFirstViolation(model: ConsistencyModel, operations: readonly Operation[]): number | undefined {
  const completed = operations
    .filter((op) => Number.isFinite(op.returnRank))
    .sort((a, b) => a.returnRank - b.returnRank);
  let lo = 0;
  let hi = completed.length - 1;
  while (lo < hi) {
    const middle = (lo + hi) >> 1;
    const { valid } = checkOperations(model, historyPrefix(operations, (completed[middle] as Operation).returnRank), {
      steps: MAX_CHECKER_STEPS,
    });
    if (valid === 'undecided') return undefined;
    if (valid) lo = middle + 1;
    else hi = middle;
  }
  return completed[lo]?.id;
}

/**
 * The history just after the event with the given rank. Operations that returned later become
 * pending.
 */
function historyPrefix(operations: readonly Operation[], rank: number): readonly Operation[] {
  return operations
    .filter((op) => op.callRank <= rank)
    .map((op) =>
      op.returnRank <= rank
        ? op
        : { ...op, status: 'unknown', returnRank: Number.POSITIVE_INFINITY, returnUs: Number.POSITIVE_INFINITY },
    );
}
