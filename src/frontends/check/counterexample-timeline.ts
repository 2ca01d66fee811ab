import { formatOperationLabel, formatOperationResult } from '../../commands/inspect/operation-labels.ts';
import { type HistoryColumns, NEVER, operationAt } from '../../history/columns.ts';
import type { Operation } from '../../history/operation.ts';
import type { Line } from '../../view/block.ts';
import { drawTimeline } from '../../view/diagram/timeline.ts';
import { clipToWidth } from '../../view/line-layout.ts';
import type { VerdictPart } from './verdict-by-key.ts';

/** Limits on the operations and faults drawn in one timeline. */
const MAX_OPERATIONS = 40;
const MAX_FAULTS = 6;

/** Formats a value from a recorded history, in which strings are already quoted. */
function formatRecordedValue(value: Operation['value'], columns = 40): string {
  return value === null ? 'none' : clipToWidth(value === 'none' ? '"none"' : String(value), columns);
}

/**
 * Draws a counterexample as a timeline with the concurrent nemesis faults, and marks the operations
 * that fit no legal order.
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
  const positionOf = (rank: number): number => (Number.isFinite(rank) ? ranks.indexOf(rank) : Number.POSITIVE_INFINITY);
  const hasSeveralKeys = new Set(operations.map(({ key }) => key)).size > 1;
  const misplaced = unplaced.filter((row) => witness.includes(row));
  const marked = misplaced.length > 0 ? misplaced : witness.slice(-1);
  // A fault begins and ends between two events of the counterexample.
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
      result: op.compared === true ? 'mismatch' : formatOperationResult(op, 40, formatRecordedValue),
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
