import { CAS, DEQUEUE, ENQUEUE, FAIL, type HistoryColumns, OK, READ, selectRows, UNKNOWN } from '../history/columns.ts';
import { NO_VALUE } from '../history/value-dictionary.ts';
import type { CheckerOptions, CheckProgress, ConsistencyModel, Finding, TypedHistory, Verdict } from './model.ts';
import { sortedUniqueRows } from './shared/rows.ts';

// A drain dequeues until the queue is empty. `columns.drains` lists the ids of each one's rows, one for each element
// that it returned. A model that `needsCasReads`, such as `regular`, takes a compare-and-set for a plain write. No such
// model supports queues, so a history needs at most one of the two expansions.

/** A history with a row for each step of an operation. */
interface Expansion {
  readonly columns: HistoryColumns;
  /** For each row, the row of the recorded history from which it was copied. */
  readonly originalRow: Int32Array;
}

/** One row of a history in which the drains are expanded. It copies `row`, except for the process and the value. */
interface Step {
  readonly row: number;
  readonly process: number;
  readonly value: number;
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
  if (summarizeOutcome(expanded) === summarizeOutcome(verdict)) return verdict;

  const restored = withOriginalRows(expanded, expansion);
  if (expanded.keys === undefined) return restored;
  const keys = expanded.keys.map((finding, k) => ({
    ...withOriginalRows(finding, expansion),
    // Report the number of recorded operations, without the added rows.
    operations: verdict.keys?.[k].operations ?? finding.operations,
  }));
  return { ...restored, keys };
}

/** The parts of a verdict that the two checks are compared by. */
function summarizeOutcome({ valid, keys, figures }: Verdict): string {
  return JSON.stringify([valid, keys?.map((key) => key.valid), figures]);
}

/** Translates the witness to the recorded history. Drops `prefix` and `unplaced`, which refer to the expanded one. */
function withOriginalRows<F extends Finding>(
  { witness, prefix, unplaced, ...rest }: F,
  { originalRow }: Expansion,
): Omit<F, 'witness' | 'prefix' | 'unplaced'> {
  if (witness === undefined) return rest;
  return { ...rest, witness: sortedUniqueRows(witness.map((row) => originalRow[row])) };
}

/**
 * Precedes each successful compare-and-set with a concurrent read of the value that it expected. Undefined if there is
 * no need for a second check: more reads cannot make a history valid.
 */
function expandCas(recorded: HistoryColumns, { valid }: Verdict): Expansion | undefined {
  const { effects, effect, status, expected } = recorded;
  const mayHaveCas = (effects & (1 << CAS)) !== 0;
  if (valid !== true || !mayHaveCas) return undefined;

  // Give each successful compare-and-set two rows, and turn the first into the read.
  const originalRow = Int32Array.from(
    Array.from(effect.keys()).flatMap((row) => (effect[row] === CAS && status[row] === OK ? [row, row] : [row])),
  );
  const isAddedRead = (i: number): boolean => originalRow[i + 1] === originalRow[i];
  const columns = selectRows(recorded, originalRow);
  originalRow.forEach((row, i) => {
    if (!isAddedRead(i)) return;
    columns.effect[i] = READ;
    columns.value[i] = expected[row];
  });

  // The checkers need distinct ranks, so double them. A compare-and-set from 3 to 5 then runs from 6 to 10, and its
  // read from 5 to 9.
  const spreadRank = (rank: number, i: number): number => (isAddedRead(i) ? 2 * rank - 1 : 2 * rank);
  const neverReturned = (rank: number): boolean => rank > columns.ranks;
  const call = columns.call.map(spreadRank);
  const ret = columns.ret.map((rank, i) => (neverReturned(rank) ? rank : spreadRank(rank, i)));
  return { columns: { ...columns, call, ret, ranks: 2 * columns.ranks }, originalRow };
}

/**
 * A successful drain becomes a sequence of dequeues in its process, the last of which finds the queue empty: one that
 * returned [a, b] becomes dequeues of a, b and nil. One that never returned may have removed any number of elements.
 * Undefined if there is no need for a second check: only a drain of that second kind can make a history valid.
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
  const undequeued = countUndequeued(recorded);
  const steps: Step[] = [];
  for (let row = 0; row < recorded.count; row++) {
    if (laterSteps.has(id[row])) continue;
    const drain = drainAt.get(row);
    if (drain === undefined) {
      steps.push({ row, process: process[row], value: value[row] });
      continue;
    }

    // Each element was recorded in a different process. An unordered drain keeps those, so that program order does not
    // constrain its elements.
    for (const stepId of drain.ids) {
      const step = rowOf.get(stepId) as number;
      steps.push({ row: step, process: process[drain.ordered ? row : step], value: value[step] });
    }

    // If the drain returned no element, its own row already is a dequeue of nil.
    const nilDequeue: Step = { row, process: process[row], value: NO_VALUE };
    if (value[row] !== NO_VALUE) steps.push(nilDequeue);

    // A dequeue with unknown outcome may remove one element. Provide one for each element left, counting the drain's
    // row.
    if (status[row] === UNKNOWN) {
      for (; undequeued[key[row]] > 1; undequeued[key[row]]--) steps.push(nilDequeue);
    }
  }

  const originalRow = Int32Array.from(steps, ({ row }) => row);
  const columns = {
    ...selectRows(recorded, originalRow),
    process: Int32Array.from(steps, (step) => step.process),
    value: Int32Array.from(steps, (step) => step.value),
  };
  // All steps of a drain span the same events, so they share the ranks of its first.
  originalRow.forEach((row, i) => {
    if (!laterSteps.has(id[row])) return;
    columns.call[i] = columns.call[i - 1];
    columns.ret[i] = columns.ret[i - 1];
  });
  return { columns, originalRow };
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
