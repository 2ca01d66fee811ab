import { causal, causalConvergent, pram, weakCausal } from '../../../src/checkers/causal.ts';
import { checkOperations } from '../../../src/checkers/index.ts';
import type { ConsistencyModel, Verdict } from '../../../src/checkers/model.ts';
import type { Operation } from '../../../src/history/operation.ts';
import type { simulateCausalStore } from '../../bench/causal-store.ts';

export const STEP_BUDGET = 10_000_000;

export function checkWithOrder(model: ConsistencyModel, history: readonly Operation[], steps = STEP_BUDGET): Verdict {
  return checkOperations(model, history, { steps, order: true });
}

/** Assigns ids and ranks so that the operations run one after another. */
export function numberSequentially(history: readonly Operation[]): readonly Operation[] {
  return history.map((op, i) => ({
    ...op,
    id: i + 1,
    callRank: 2 * i + 1,
    returnRank: op.status === 'unknown' ? Number.POSITIVE_INFINITY : 2 * i + 2,
  }));
}

export function makeOperation(
  process: string,
  effect: Operation['effect'],
  key: string,
  value: string | null,
): Operation {
  return {
    id: 0,
    process,
    client: process,
    node: -1,
    effect,
    key,
    value,
    status: 'ok',
    callRank: 0,
    returnRank: 0,
    callUs: 0,
    returnUs: 0,
  };
}

export function writeFactory(): (process: string, key: string, value: string) => Operation {
  return (process, key, value) => makeOperation(process, 'write', key, value);
}

export function readFactory(): (process: string, key: string, value: string | null) => Operation {
  return (process, key, value) => makeOperation(process, 'read', key, value);
}

export function recordingToOperations({
  count,
  process,
  key,
  write,
  value,
}: ReturnType<typeof simulateCausalStore>): readonly Operation[] {
  const all = Array.from({ length: count }, (_, i) =>
    makeOperation(
      `p${process[i]}`,
      write[i] === 1 ? 'write' : 'read',
      `k${key[i]}`,
      value[i] === 0 ? null : `v${value[i]}`,
    ),
  );
  return numberSequentially(all);
}

/** Returns the name and verdict of each causal model. */
export function checkCausalModels(history: readonly Operation[]): (readonly [string, Verdict])[] {
  return [causalConvergent, weakCausal, causal, pram].map(
    (model) => [model.name, checkWithOrder(model, numberSequentially(history))] as const,
  );
}
