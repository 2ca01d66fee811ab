import { linearizable } from './linearizable.ts';
import type { CheckerOptions, CheckProgress, ConsistencyModel, TypedHistory } from './model.ts';
import { strictSerializable } from './transactions/serializable.ts';

/** A small step budget, enough for histories that are linearizable without much backtracking. */
const STEPS_PER_OPERATION = 4;
const BASE_STEPS = 10_000;

/**
 * True if a short search shows the history to be linearizable, or its transactions to be strictly serializable. It
 * then satisfies every weaker model: a process runs one operation at a time, so real-time order includes program order.
 */
export function* isEasilyLinearizable(
  recorded: TypedHistory,
  { steps }: CheckerOptions,
): Generator<CheckProgress, boolean> {
  const model = recorded.columns.transactions === undefined ? linearizable : strictSerializable;
  const { valid } = yield* model.check(recorded, {
    verdictOnly: true,
    steps: Math.min(steps, STEPS_PER_OPERATION * recorded.columns.count + BASE_STEPS),
  });
  return valid === true;
}

/**
 * Wraps a model that linearizability implies, trying linearizability if the model is undecided.
 * Most long histories come from systems with a stronger guarantee than the one being checked.
 */
export function withLinearizableFallback(model: ConsistencyModel): ConsistencyModel {
  return {
    ...model,
    *check(recorded, options) {
      const verdict = yield* model.check(recorded, options);
      if (verdict.valid !== 'undecided') return verdict;
      return (yield* isEasilyLinearizable(recorded, options)) ? { valid: true } : verdict;
    },
  };
}
