import { joinWithAnd } from '../core/text.ts';
import { assignClientSessions } from '../history/client-sessions.ts';
import { FAIL, type HistoryColumns, isRecordedRun, truncateAt } from '../history/columns.ts';
import { isEasilyLinearizable } from './linearizable-fallback.ts';
import type { CheckerOptions, CheckProgress, ConsistencyModel, TypedHistory, Verdict } from './model.ts';
import { type DividedHistory, divideIntoPeriods, type KeyUse, type Period, type SplitHistory } from './periods.ts';
import { describeValue } from './shared/format.ts';
import { sortedUniqueRows } from './shared/rows.ts';

// A model that ignores real time may move an old write to any place. In `set x 1; partition c; ana: set x 2;
// ana: read x@c`, Ana's read of 1 would be fine if `set x 1` came after her write. But the simulator has recorded that
// every replica held 1 before she began, so 1 is the initial value for what follows (periods.ts).
//
// Real time alone would not do: on COPS, an acknowledged write that is still on its way can win against a later one.
//
// Later operations can also blur what the history shows. After that read, `set x 1` would give it a second possible
// source. So the history is checked up to each such operation too, as it would have been if `check` had been typed then.

/** The earlier states of a history are checked, oldest first, until they have this many operations in all. */
const MAX_PREFIX_ROWS = 10_000;
const STEPS_PER_PREFIX = 20_000;

/** A history, or an earlier state of it, with its periods. Several models check the same one, so it is cached. */
interface Division extends DividedHistory {
  readonly recorded: TypedHistory;
}

const divisions = new WeakMap<HistoryColumns, readonly Division[]>();

/**
 * Makes a model that ignores real time respect what is known of a simulated run. The recorded history is checked too,
 * because the split one does not link a read of an initial value to the write that it saw.
 */
export function withAgreedValues(model: ConsistencyModel): ConsistencyModel {
  return {
    ...model,
    *check(recorded, options) {
      const verdict = yield* model.check(recorded, options);
      const { columns } = recorded;
      const isRun = isRecordedRun(columns) || columns.agreed !== undefined;
      const hasSetup = isRun && columns.initial === undefined && options.ignoresSetup !== true;
      if (verdict.valid === false || !hasSetup) return verdict;

      const [whole, ...prefixes] = yield* listDivisions(recorded, options);
      // Even if the history is linearizable, the order that the verdict shows must keep the periods.
      const split = (whole ?? (verdict.order && divideIntoPeriods(recorded)))?.split;
      const stricter = yield* checkPeriods(model, columns, split, verdict, options);
      if (stricter.valid === false) return stricter;

      const prefixOptions = { ...options, order: false, steps: Math.min(options.steps, STEPS_PER_PREFIX) };
      for (const prefix of prefixes) {
        const plain = yield* model.check(prefix.recorded, prefixOptions);
        const earlier = yield* checkPeriods(model, columns, prefix.split, plain, prefixOptions);
        if (earlier.valid === false) return earlier;
      }
      return stricter;
    },
  };
}

/** The history, and then its earlier states. None is needed if it is linearizable, since real time keeps the periods. */
function* listDivisions(
  recorded: TypedHistory,
  options: CheckerOptions,
): Generator<CheckProgress, readonly Division[]> {
  const { columns, types } = recorded;
  const known = divisions.get(columns);
  if (known !== undefined) return known;

  const list: Division[] = [];
  if (!(yield* isEasilyLinearizable(recorded, options))) list.push({ recorded, ...divideIntoPeriods(recorded) });
  let rows = 0;
  for (const rank of list[0]?.blurringRanks ?? []) {
    const truncated = truncateAt(columns, rank - 1);
    rows += truncated.count;
    if (rows > MAX_PREFIX_ROWS) break;
    const prefix = {
      columns: { ...truncated, ...(truncated.session && { session: assignClientSessions(truncated) }) },
      types,
    };
    if (!(yield* isEasilyLinearizable(prefix, options))) list.push({ recorded: prefix, ...divideIntoPeriods(prefix) });
  }
  divisions.set(columns, list);
  return list;
}

/** Combines the `verdict` on a history with that on its periods. */
function* checkPeriods(
  model: ConsistencyModel,
  columns: HistoryColumns,
  split: SplitHistory | undefined,
  verdict: Verdict,
  options: CheckerOptions,
): Generator<CheckProgress, Verdict> {
  const { valid, order } = verdict;
  if (valid === false || split === undefined) return verdict;

  const stricter = yield* model.check(split.recorded, options);
  if (stricter.valid === false) return citeAgreedValues(columns, split, stricter);
  if (valid !== true || (order !== undefined && keepsPeriods(split, order))) return verdict;
  const { order: splitOrder, ...withoutOrder } = stricter;
  return splitOrder !== undefined && keepsPeriods(split, splitOrder) ? stricter : withoutOrder;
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
  let areAllAgreed = true;
  for (const [k, ofKey] of periods.entries()) {
    for (const [i, { initial, exactInitial, isAgreed, uses }] of ofKey.entries()) {
      // A failed comparison has neither a read nor a write.
      const mayHaveSeen = ({ reads, writes }: KeyUse): boolean =>
        reads.includes(initial) || reads.length + writes.length === 0;
      if (i === 0 || !uses.some((use) => cited.has(use.row) && mayHaveSeen(use))) continue;
      const value = describeValue(columns, k, exactInitial);
      areAllAgreed &&= isAgreed;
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
    reason: `${reason}; before that, ${joinWithAnd(facts)}${areAllAgreed ? ' on every replica' : ''}`,
  };
}
