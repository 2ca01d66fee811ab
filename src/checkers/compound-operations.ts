import { CAS, DEQUEUE, ENQUEUE, FAIL, type HistoryColumns, OK, READ, selectRows, UNKNOWN } from '../history/columns.ts';
import { NO_VALUE } from '../history/value-dictionary.ts';
import type { CheckerOptions, CheckProgress, ConsistencyModel, Finding, TypedHistory, Verdict } from './model.ts';
import { sortedUniqueRows } from './shared/rows.ts';

/** A history with a row for each step of an operation. `source` gives each row's original row. */
interface Expansion {
  readonly columns: HistoryColumns;
  readonly source: Int32Array;
}

/**
 * Checks a history in which an operation does more than its row says: a drain also finds the queue
 * empty, and a compare-and-set also reads. The extra steps get rows of their own in a second check.
 * Its verdict is used only if it differs, because its counts and order include those rows.
 */
export function* checkCompoundOperations(
  model: ConsistencyModel,
  recorded: TypedHistory,
  options: CheckerOptions,
): Generator<CheckProgress, Verdict> {
  const { columns, types } = recorded;
  const verdict = yield* model.check(recorded, options);
  const expansion = model.needsCasReads === true ? expandCas(columns, verdict) : expandDrains(columns, verdict);
  if (expansion === undefined) return verdict;
  const expanded = yield* model.check({ columns: expansion.columns, types }, { ...options, order: false });
  const outcome = ({ valid, keys, figures }: Verdict): string =>
    JSON.stringify([valid, keys?.map((key) => key.valid), figures]);
  if (outcome(expanded) === outcome(verdict)) return verdict;
  const restore = <F extends Finding>({
    witness,
    prefix,
    unplaced,
    ...rest
  }: F): Omit<F, 'witness' | 'prefix' | 'unplaced'> => ({
    ...rest,
    ...(witness && { witness: sortedUniqueRows(witness.map((row) => expansion.source[row])) }),
  });
  const keys = expanded.keys?.map((key, k) => ({
    ...restore(key),
    operations: verdict.keys?.[k].operations ?? key.operations,
  }));
  return { ...restore(expanded), ...(keys && { keys }) };
}

/** Precedes each successful compare-and-set with a concurrent read of the value that it expected. */
function expandCas(recorded: HistoryColumns, { valid }: Verdict): Expansion | undefined {
  const { effects, effect, status, expected } = recorded;
  if (valid !== true || (effects & (1 << CAS)) === 0) return undefined;
  const source = Int32Array.from(
    Array.from(effect.keys()).flatMap((row) => (effect[row] === CAS && status[row] === OK ? [row, row] : [row])),
  );
  const columns = selectRows(recorded, source);
  source.forEach((row, i) => {
    if (source[i + 1] !== row) return;
    columns.effect[i] = READ;
    columns.value[i] = expected[row];
  });
  // The checkers need distinct ranks.
  const isRead = (i: number): number => Number(source[i + 1] === source[i]);
  const call = columns.call.map((rank, i) => 2 * rank - isRead(i));
  const ret = columns.ret.map((rank, i) => (rank > columns.ranks ? rank : 2 * rank - isRead(i)));
  return { columns: { ...columns, call, ret, ranks: 2 * columns.ranks }, source };
}

/**
 * A successful drain becomes a sequence of dequeues in its process, the last of which finds the
 * queue empty. One that never returned may have removed any number of elements.
 */
function expandDrains(recorded: HistoryColumns, { valid }: Verdict): Expansion | undefined {
  const { drains, id, key, status, value, process } = recorded;
  if (drains === undefined) return undefined;
  const rowOf = new Map(Array.from(id, (number, row) => [number, row]));
  const drainAt = new Map(drains.map((drain) => [rowOf.get(drain.ids[0]) as number, drain]));
  const hasUnknownDrain = [...drainAt.keys()].some((row) => status[row] === UNKNOWN);
  if (valid !== true && !hasUnknownDrain) return undefined;

  // A drain was recorded as one row for each element. Its first row stands for the drain.
  const laterSteps = new Set(drains.flatMap(({ ids }) => ids.slice(1)));
  const leftOver = countUndequeued(recorded);
  const steps: { readonly row: number; readonly process: number; readonly value: number }[] = [];
  for (let row = 0; row < recorded.count; row++) {
    if (laterSteps.has(id[row])) continue;
    const drain = drainAt.get(row);
    if (drain === undefined) {
      steps.push({ row, process: process[row], value: value[row] });
      continue;
    }

    for (const stepId of drain.ids) {
      const step = rowOf.get(stepId) as number;
      steps.push({ row: step, process: process[drain.ordered ? row : step], value: value[step] });
    }
    const emptyDequeue = { row, process: process[row], value: NO_VALUE };
    if (value[row] !== NO_VALUE) steps.push(emptyDequeue);
    if (status[row] === UNKNOWN) {
      for (; leftOver[key[row]] > 1; leftOver[key[row]]--) steps.push(emptyDequeue);
    }
  }

  const source = Int32Array.from(steps, ({ row }) => row);
  const columns = {
    ...selectRows(recorded, source),
    process: Int32Array.from(steps, (step) => step.process),
    value: Int32Array.from(steps, (step) => step.value),
  };
  // All steps of a drain span the same events, so they share the ranks of its first.
  source.forEach((row, i) => {
    if (!laterSteps.has(id[row])) return;
    columns.call[i] = columns.call[i - 1];
    columns.ret[i] = columns.ret[i - 1];
  });
  return { columns, source };
}

/** For each key, the number of elements that may have been enqueued and that no dequeue returned. */
function countUndequeued({ count, keys, key, effect, status, value }: HistoryColumns): Int32Array {
  const counts = new Int32Array(keys.length);
  for (let row = 0; row < count; row++) {
    if (effect[row] === ENQUEUE && status[row] !== FAIL) counts[key[row]]++;
    if (effect[row] === DEQUEUE && status[row] === OK && value[row] !== NO_VALUE) counts[key[row]]--;
  }
  return counts;
}
