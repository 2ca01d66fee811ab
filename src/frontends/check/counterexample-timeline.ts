import { formatOperationLabel, formatOperationResult } from '../../commands/inspect/operation-labels.ts';
import { type HistoryColumns, NEVER, operationAt } from '../../history/columns.ts';
import type { Operation } from '../../history/operation.ts';
import type { Line } from '../../view/block.ts';
import { drawTimeline } from '../../view/diagram/timeline.ts';
import { clipToWidth } from '../../view/line-layout.ts';
import type { VerdictPart } from './verdict-by-key.ts';

// A counterexample is drawn in the order of its events, not to scale. A rank is the position of an invocation or a
// return in the whole history. If the counterexample's events have the ranks 3, 8, 40 and 41, they are drawn at the
// positions 0 to 3, which the timeline takes in place of times.

/** Limits on the operations and faults drawn in one timeline. */
const MAX_OPERATIONS = 40;
const MAX_FAULTS = 6;
const MAX_VALUE_WIDTH = 40;

/** Formats a value from a recorded history, in which strings are already quoted. */
function formatRecordedValue(value: Operation['value'], columns = MAX_VALUE_WIDTH): string {
  return value === null ? 'none' : clipToWidth(value === 'none' ? '"none"' : String(value), columns);
}

/**
 * Draws a counterexample as a timeline with the faults that were injected meanwhile. `witness` holds the rows of its
 * operations. Those that fit no legal order (`unplaced`) are marked or, if there are none, the last one.
 */
export function drawCounterexample(
  { witness = [], unplaced = [] }: VerdictPart,
  columns: HistoryColumns,
  width: number,
): readonly Line[] {
  const operations = witness.map((row) => operationAt(columns, row));
  const ranks = operations
    .flatMap((op) => [op.callRank, op.returnRank])
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  // An operation that never returned has an infinite return rank.
  const positionOf = (rank: number): number => (Number.isFinite(rank) ? ranks.indexOf(rank) : Number.POSITIVE_INFINITY);
  const hasSeveralKeys = new Set(operations.map(({ key }) => key)).size > 1;

  const misplaced = unplaced.filter((row) => witness.includes(row));
  const marked = misplaced.length > 0 ? misplaced : witness.slice(-1);

  // A fault begins and ends between two events of the counterexample, so it is drawn halfway between their positions.
  const faultPosition = (rank: number): number => ranks.filter((other) => other <= rank).length - 0.5;
  const first = ranks[0] ?? 0;
  const last = ranks.at(-1) ?? 0;
  const faults = columns.faults.filter(({ from, to }) => to > first && from < last).slice(0, MAX_FAULTS);

  const data = {
    operations: operations.map((op, i) => ({
      n: op.id,
      client: op.process,
      label: formatOperationLabel(op, hasSeveralKeys, formatRecordedValue),
      callUs: positionOf(op.callRank),
      returnUs: positionOf(op.returnRank),
      status: op.status,
      // `compared` marks a compare-and-set that failed because it found another value.
      result: op.compared === true ? 'mismatch' : formatOperationResult(op, MAX_VALUE_WIDTH, formatRecordedValue),
      // An empty mark highlights the operation without a caption.
      ...(marked.includes(witness[i] as number) ? { mark: '' } : {}),
    })),
    faults: faults.map(({ text, from, to }) => ({
      label: text,
      fromUs: faultPosition(from),
      toUs: to === NEVER ? Number.POSITIVE_INFINITY : faultPosition(to),
    })),
    nowUs: ranks.length,
    maxRows: MAX_OPERATIONS,
    ordered: true,
  };
  return drawTimeline(data, width);
}
