import { joinWithAnd } from '../core/text.ts';
import { FAIL, type HistoryColumns } from '../history/columns.ts';
import { isEasilyLinearizable } from './linearizable-fallback.ts';
import type { CheckerOptions, CheckProgress, ConsistencyModel, TypedHistory, Verdict } from './model.ts';
import { type KeyUse, type Period, type SplitHistory, splitIntoPeriods } from './periods.ts';
import { describeValue } from './shared/format.ts';
import { sortedUniqueRows } from './shared/rows.ts';

// A model that ignores real time may move an old write to any place. In `set x 1; partition c; ana: set x 2;
// ana: read x@c`, Ana's read of 1 would be fine if `set x 1` came after her write. But the simulator has recorded that
// every replica held 1 before she began, so 1 is the initial value for what follows (periods.ts).
//
// Real time alone would not do: on COPS, an acknowledged write that is still on its way can win against a later one.

/** By history, since several models check the same one. Undefined if no second check is needed. */
const splitHistories = new WeakMap<HistoryColumns, SplitHistory | undefined>();

/**
 * Makes a model that ignores real time respect agreed values. The recorded history is checked too, because the split
 * one does not link a read of an initial value to the write that it saw.
 */
export function withAgreedValues(model: ConsistencyModel): ConsistencyModel {
  return {
    ...model,
    *check(recorded, options) {
      const verdict = yield* model.check(recorded, options);
      const { agreed, initial } = recorded.columns;
      if (verdict.valid === false || agreed === undefined || initial !== undefined) return verdict;

      const { order } = verdict;
      const split =
        order === undefined ? yield* splitUnlessLinearizable(recorded, options) : splitIntoPeriods(recorded);
      if (split === undefined || (order !== undefined && keepsPeriods(split, order))) return verdict;

      const stricter = yield* model.check(split.recorded, options);
      if (stricter.valid === false) return citeAgreedValues(recorded.columns, split, stricter);
      if (verdict.valid !== true) return verdict;
      const { order: splitOrder, ...withoutOrder } = stricter;
      return splitOrder !== undefined && keepsPeriods(split, splitOrder) ? stricter : withoutOrder;
    },
  };
}

/** An order that matches real time already has each period after the one before. */
function* splitUnlessLinearizable(
  recorded: TypedHistory,
  options: CheckerOptions,
): Generator<CheckProgress, SplitHistory | undefined> {
  const { columns } = recorded;
  if (!splitHistories.has(columns))
    splitHistories.set(
      columns,
      (yield* isEasilyLinearizable(recorded, options)) ? undefined : splitIntoPeriods(recorded),
    );
  return splitHistories.get(columns);
}

/** True if the order has each key's periods one after another, and each starts with its initial value. */
function keepsPeriods({ periods }: SplitHistory, order: readonly number[]): boolean {
  const positions = new Map(order.map((row, position) => [row, position]));
  const positionOf = ({ row }: KeyUse): number => positions.get(row) ?? -1;
  const inOrder = ({ uses }: Period): readonly KeyUse[] =>
    uses.filter((use) => positionOf(use) >= 0).sort((a, b) => positionOf(a) - positionOf(b));

  return periods.every((ofKey) =>
    ofKey.slice(1).every((period, i) => {
      const [earlier, later] = [inOrder(ofKey[i]), inOrder(period)];
      const [last, first] = [earlier.at(-1), later.at(0)];
      const overlaps = last !== undefined && first !== undefined && positionOf(last) > positionOf(first);
      return !overlaps && (earlier.flatMap(({ writes }) => writes).at(-1) ?? ofKey[i].initial) === period.initial;
    }),
  );
}

/** Adds the agreed values that the counterexample read to its reason, and the writes of those values to its witness. */
function citeAgreedValues(columns: HistoryColumns, { periods }: SplitHistory, verdict: Verdict): Verdict {
  const { witness, reason } = verdict;
  if (witness === undefined || reason === undefined) return verdict;

  const cited = new Set(witness);
  const facts: string[] = [];
  const sources: number[] = [];
  for (const [k, ofKey] of periods.entries()) {
    for (const [i, { initial, uses }] of ofKey.entries()) {
      // A failed comparison has neither a read nor a write.
      const mayHaveSeen = ({ reads, writes }: KeyUse): boolean =>
        reads.includes(initial) || reads.length + writes.length === 0;
      if (i === 0 || !uses.some((use) => cited.has(use.row) && mayHaveSeen(use))) continue;
      const value = describeValue(columns, k, initial);
      facts.push(`${columns.keys[k]} was ${value ?? 'deleted'}`);
      const source = ofKey[i - 1].uses.findLast(
        ({ row, writes }) => columns.status[row] !== FAIL && writes.at(-1) === initial,
      );
      if (source !== undefined) sources.push(source.row);
    }
  }
  if (facts.length === 0) return verdict;
  return {
    ...verdict,
    witness: sortedUniqueRows([...witness, ...sources]),
    reason: `${reason}; before that, ${joinWithAnd(facts)} on every replica`,
  };
}
