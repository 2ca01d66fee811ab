import { minOf } from '../../core/arrays.ts';
import { partitionPoint } from '../../core/order.ts';
import { textWidth } from '../../core/text-width.ts';
import { formatDuration, US_PER_S } from '../../core/units.ts';
import type { Line, TextStyle } from '../block.ts';
import { Canvas } from '../canvas.ts';
import { clipLine, clipToWidth } from '../line-layout.ts';
import { placeLabel } from './place-label.ts';

/** One client operation as an interval. */
export interface OperationInterval {
  readonly n: number;
  /** The client's label, such as `you` or `alice@c`. */
  readonly client: string;
  /** A short form of the operation, such as `W x=1` or `R x`. */
  readonly label: string;
  readonly callUs: number;
  /** `Infinity` if the operation is pending or its completion time is unknown. */
  readonly returnUs: number;
  /** If `returnUs` is infinite: when the client stopped waiting, or now if it still waits. */
  readonly waitedUntilUs?: number;
  readonly status: 'ok' | 'fail' | 'unknown';
  /** The returned value or error, such as `apple` or `timed out`; empty if there is none. */
  readonly result: string;
  readonly stale?: boolean;
  /** Set if the label has the value, and the operation succeeded like all the others. */
  readonly hidesOutcome?: true;
  /**
   * Set on the operations of a counterexample. One of them may carry the explanation; the others
   * have an empty string.
   */
  readonly mark?: string;
}

/** The period during which a fault was active. */
export interface FaultBand {
  readonly label: string;
  /** The command that caused the fault. Absent for faults in an imported history. */
  readonly verb?: string;
  readonly fromUs: number;
  /** `Infinity` if the fault is still active. */
  readonly toUs: number;
}

export interface TimelineData {
  /** Sorted by invocation time. */
  readonly operations: readonly OperationInterval[];
  readonly faults: readonly FaultBand[];
  readonly nowUs: number;
  /** Only this many of the latest operations are drawn. Defaults to 200. */
  readonly maxRows?: number;
  /** True if the time fields are only positions in an order, so no scale is drawn. */
  readonly ordered?: boolean;
}

/** Maps times to columns of the plot. */
export interface Axis {
  column(us: number): number;
  readonly ticks: readonly number[];
  readonly toScale: boolean;
}

/**
 * Draws client operations as intervals on a time axis, with faults as bands below. The axis is to
 * scale if every operation is then wide enough to see. Otherwise it only keeps times in order, with
 * more room for slow operations, and a note says so.
 */
export function drawTimeline(data: TimelineData, width: number): readonly Line[] {
  if (data.operations.length === 0) return [clipLine([{ text: 'no client operations yet', style: 'dim' }], width)];
  const shown = visibleOperations(data);
  const hidden = data.operations.length - shown.length;
  const nameWidth = Math.min(
    16,
    shown.reduce((max, op) => Math.max(max, textWidth(op.client) + String(op.n).length + 1), 5),
  );
  const left = nameWidth + 2;
  // Reserve a third of the width for the results to the right of the bars.
  const right = Math.max(left + 8, width - Math.floor(width / 3));
  const axis = axisOf(shown, data, left, right);
  const canvas = new Canvas(width);
  if (data.ordered !== true) drawTicks(canvas, axis, right);
  let row = data.ordered === true ? 0 : 1;
  if (hidden > 0) canvas.put(row++, 0, `… ${hidden} earlier operations`, 'dim');
  for (const op of shown) row += drawOperation(canvas, row, op, axis, left, right);
  for (const band of data.faults) {
    const from = axis.column(Math.max(band.fromUs, shown[0]?.callUs ?? 0));
    const to = Math.max(from + 1, axis.column(Math.min(band.toUs, data.nowUs)));
    if (band.toUs < (shown[0]?.callUs ?? 0)) continue;
    canvas.put(row, 0, 'fault', 'fault');
    canvas.fill(row, left, right, '·', 'dim');
    canvas.fill(row, from, to + 1, '░', 'fault');
    canvas.put(row++, right + 1, clipToWidth(band.label, width - right - 1), 'fault');
  }
  if (!axis.toScale) canvas.put(row++, 0, clipToWidth('in time order, not to scale', width), 'dim');
  const marks = shown.filter((op) => op.mark !== undefined && op.mark !== '');
  for (const op of marks) canvas.put(row++, 0, clipToWidth(`! ${op.n}: ${op.mark}`, width), 'stale');
  return canvas.lines();
}

export const visibleOperations = ({ operations, maxRows = 200 }: TimelineData): readonly OperationInterval[] =>
  operations.slice(-maxRows);

/** Fits the axis between two positions. A character is `charWidth` positions wide. */
export function axisOf(
  shown: readonly OperationInterval[],
  data: TimelineData,
  left: number,
  right: number,
  charWidth: number = 1,
): Axis {
  const times = new Set<number>();
  for (const op of shown) {
    times.add(op.callUs);
    if (endOf(op) !== Number.POSITIVE_INFINITY) times.add(endOf(op));
  }
  const first = minOf([...times], data.nowUs);
  for (const band of data.faults)
    for (const us of [band.fromUs, band.toUs]) if (us > first && us <= data.nowUs) times.add(us);
  const sorted = [...times].sort((a, b) => a - b);
  const last = Math.max(sorted.at(-1) ?? first + 1, first + 1);
  const columns = right - left - 1;
  const perUs = columns / (last - first);
  const shortest = shown.reduce((min, op) => Math.min(min, Math.min(endOf(op), last) - op.callUs), last - first);
  const linear = data.ordered !== true && (shortest * perUs >= 2 * charWidth || shown.length < 2);
  const offsets = data.ordered === true ? sorted.map((_, i) => i) : spaceTicks(sorted, shown);
  const steps = Math.max(1, offsets.at(-1) ?? 0);
  const position = (us: number): number => {
    if (linear) return (us - first) * perUs;
    // A time between two ticks is placed at the earlier one.
    const i = Math.max(0, partitionPoint(0, sorted.length, (k) => (sorted[k] as number) <= us) - 1);
    return ((offsets[i] ?? 0) * columns) / steps;
  };
  const column = (us: number): number => left + Math.max(0, Math.min(columns, Math.floor(position(us))));
  return { column, ticks: linear ? roundTicks(first, last, columns / charWidth) : sorted, toScale: linear };
}

/** The end of the time for which a client waited. */
export const endOf = ({ waitedUntilUs, returnUs }: OperationInterval): number => waitedUntilUs ?? returnUs;

/**
 * The position of each time on an axis that is not to scale. Neighbours are one unit apart. If a
 * client waited between them, they get another unit for each factor of ten by which that wait
 * exceeds the fastest operation, or a millisecond.
 */
function spaceTicks(times: readonly number[], operations: readonly OperationInterval[]): readonly number[] {
  const ended = operations.filter((op) => Number.isFinite(endOf(op)));
  const unitUs = Math.max(1000, minOf(ended.map((op) => endOf(op) - op.callUs)));
  let offset = 0;
  return times.map((us, i) => {
    const fromUs = times[i - 1];
    if (fromUs === undefined) return 0;
    const isWaiting = ended.some((op) => op.callUs <= fromUs && endOf(op) >= us);
    offset += isWaiting ? String(Math.floor((us - fromUs) / unitUs)).length : 1;
    return offset;
  });
}

/** The time that a client spent on an operation with no known result, such as ` after 7 s`. */
export const describeTimeWaited = ({ waitedUntilUs, callUs }: OperationInterval): string =>
  waitedUntilUs === undefined || waitedUntilUs === callUs ? '' : ` after ${formatDuration(waitedUntilUs - callUs)}`;

/** Returns ticks at round intervals from `first`, at least 14 columns apart. */
function roundTicks(first: number, last: number, columns: number): readonly number[] {
  const step = roundStep(((last - first) * 14) / columns);
  const out: number[] = [];
  for (let us = first; us <= last; us += step) out.push(us);
  return out;
}

const DAY_US = 86_400 * US_PER_S;
/** Tick intervals from 30 seconds to 12 hours. */
const LONG_STEPS = [30, 60, 120, 300, 600, 1800, 3600, 7200, 21_600, 43_200].map((seconds) => seconds * US_PER_S);

/**
 * Rounds an interval up to 1, 2, 5, 10, 20, 50 … microseconds or, above 20 seconds, to a round
 * clock interval.
 */
function roundStep(min: number): number {
  if (min > 20 * US_PER_S) return LONG_STEPS.find((step) => step >= min) ?? Math.ceil(min / DAY_US) * DAY_US;
  let step = 1;
  while (step < min) step *= String(step).startsWith('2') ? 2.5 : 2;
  return step;
}

/**
 * Labels the first tick with its time and the others with offsets. An axis that is not to scale
 * gets absolute times.
 */
export function formatTick({ ticks: [first = 0], toScale }: Axis, us: number): string {
  return toScale && first > 0 && us > first ? `+${formatDuration(us - first)}` : formatDuration(us);
}

function drawTicks(canvas: Canvas, axis: Axis, right: number): void {
  let nextFreeColumn = 0;
  let previous = '';
  for (const us of axis.ticks) {
    const text = formatTick(axis, us);
    const at = axis.column(us);
    if (text === previous || at < nextFreeColumn || at + text.length > Math.max(right + 8, at)) continue;
    nextFreeColumn = canvas.put(0, at, text, 'dim') + 3;
    previous = text;
  }
}

export const STATUS_SYMBOLS: Readonly<Record<OperationInterval['status'], string>> = {
  ok: '✓',
  fail: '✗',
  unknown: '?',
};

/** Returns the number of rows used. */
function drawOperation(
  canvas: Canvas,
  row: number,
  op: OperationInterval,
  axis: Axis,
  left: number,
  right: number,
): number {
  const open = op.returnUs === Number.POSITIVE_INFINITY;
  const marked = op.mark !== undefined;
  // A write made by the system itself has no command number.
  const number = op.n === 0 ? '·' : String(op.n);
  canvas.put(row, 0, number, 'dim');
  canvas.put(row, number.length + 1, clipToWidth(op.client, left - number.length - 2), 'node');
  if (marked) canvas.put(row, left - 1, '!', 'stale');
  const from = axis.column(op.callUs);
  const to = open ? right : Math.max(from + 1, axis.column(op.returnUs));
  const style: TextStyle = marked ? 'stale' : op.status;
  canvas.fill(row, from, to + 1, open ? '╌' : '─', style);
  if (op.waitedUntilUs !== undefined) canvas.fill(row, from, axis.column(op.waitedUntilUs), '─', style);
  canvas.put(row, from, '├', style);
  canvas.put(row, to, open ? '▶' : '┤', style);
  const inside = to - from - 1;
  const fits = textWidth(op.label) <= inside;
  if (fits) canvas.put(row, from + 1, op.label);
  const outcome = `${STATUS_SYMBOLS[op.status]} ${op.status}${describeTimeWaited(op)}${op.result === '' ? '' : ` ${op.result}`}`;
  const suffix = [
    ...(fits ? [] : [op.label, ' ']),
    ...(op.hidesOutcome === true ? [] : [{ text: outcome, style: op.status }]),
    ...(op.stale === true ? ['  ', { text: 'STALE', style: 'stale' as const }] : []),
  ];
  if (suffix.length === 0) return 1;
  const { column, lines } = placeLabel(suffix, [from, to], [left, canvas.width - 1]);
  for (const [i, line] of lines.entries()) canvas.put(row + i, column, line);
  return lines.length;
}
