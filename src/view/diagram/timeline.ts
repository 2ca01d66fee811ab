import { maxOf, minOf } from '../../core/arrays.ts';
import { partitionPoint } from '../../core/order.ts';
import { textWidth } from '../../core/text-width.ts';
import { formatDuration, US_PER_MS, US_PER_S } from '../../core/units.ts';
import type { Line, TextStyle } from '../block.ts';
import { Canvas } from '../canvas.ts';
import { clipLine, clipToWidth } from '../line-layout.ts';
import { placeLabel } from './place-label.ts';

// Draws the timeline of `history` and of counterexamples: a bar for each client operation, and a band for each fault.
//
//              0 s        2.7 ms     5.1 ms                7 s
//     2 you@a  ├────┤ W x=1 ✓ ok
//     4 you@a             ├────┤ W x=2 ✓ ok
//     5 you@c                        ├R x──────────────────╌▶ ? unknown after 7 s
//     fault    ···········░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░ partition c
//     in time order, not to scale
//
// The plot is the part from column `left` to column `right`. The web page draws the same data with the same axis.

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
  /** The times that may be labelled. */
  readonly ticks: readonly number[];
  readonly toScale: boolean;
}

const MIN_NAME_WIDTH = 5;
const MAX_NAME_WIDTH = 16;
const MIN_PLOT_WIDTH = 8;
/** With several operations, an axis is to scale only if every bar is then this many characters wide. */
const MIN_BAR_WIDTH = 2;
/** The least distance between the ticks of an axis that is to scale, in characters. */
const MIN_TICK_DISTANCE = 14;
/** The labels of ticks stay this far apart, and may extend this far beyond the plot. */
const TICK_LABEL_GAP = 3;
const TICK_LABEL_OVERHANG = 8;

export function drawTimeline(data: TimelineData, width: number): readonly Line[] {
  if (data.operations.length === 0) return [clipLine([{ text: 'no client operations yet', style: 'dim' }], width)];
  const shown = visibleOperations(data);
  const hidden = data.operations.length - shown.length;
  const nameWidths = shown.map((op) => `${op.n} `.length + textWidth(op.client));
  const left = Math.min(MAX_NAME_WIDTH, maxOf(nameWidths, MIN_NAME_WIDTH)) + 2;
  // Reserve a third of the width for the results to the right of the bars.
  const right = Math.max(left + MIN_PLOT_WIDTH, width - Math.floor(width / 3));
  const axis = axisOf(shown, data, left, right);

  const canvas = new Canvas(width);
  if (data.ordered !== true) drawTicks(canvas, axis, right);
  let row = data.ordered === true ? 0 : 1;
  if (hidden > 0) canvas.put(row++, 0, `… ${hidden} earlier operations`, 'dim');
  for (const op of shown) row += drawOperation(canvas, row, op, axis, left, right);

  const startUs = shown[0]?.callUs ?? 0;
  for (const band of data.faults) {
    if (band.toUs < startUs) continue;
    const from = axis.column(Math.max(band.fromUs, startUs));
    const to = Math.max(from + 1, axis.column(Math.min(band.toUs, data.nowUs)));
    canvas.put(row, 0, 'fault', 'fault');
    canvas.fill(row, left, right, '·', 'dim');
    canvas.fill(row, from, to + 1, '░', 'fault');
    canvas.put(row++, right + 1, clipToWidth(band.label, width - right - 1), 'fault');
  }

  if (!axis.toScale) canvas.put(row++, 0, clipToWidth('in time order, not to scale', width), 'dim');
  const explained = shown.filter((op) => op.mark !== undefined && op.mark !== '');
  for (const op of explained) canvas.put(row++, 0, clipToWidth(`! ${op.n}: ${op.mark}`, width), 'stale');
  return canvas.lines();
}

export const visibleOperations = ({ operations, maxRows = 200 }: TimelineData): readonly OperationInterval[] =>
  operations.slice(-maxRows);

/**
 * Fits the axis between two columns. It is to scale if there is a single operation, or if each is then wide enough to
 * see. Otherwise it only keeps times in order, with more room for slow operations. `ordered` data is evenly spaced. On
 * the web page, a column is a pixel, and a character is `charWidth` of them.
 */
export function axisOf(
  shown: readonly OperationInterval[],
  data: TimelineData,
  left: number,
  right: number,
  charWidth: number = 1,
): Axis {
  const { times, firstUs } = collectTimes(shown, data);
  const lastUs = maxOf(times, firstUs + 1);
  const columns = right - left - 1;
  const toColumn = (offset: number): number => left + Math.max(0, Math.min(columns, Math.floor(offset)));

  const columnsPerUs = columns / (lastUs - firstUs);
  const durations = shown.map((op) => Math.min(endOf(op), lastUs) - op.callUs);
  const areBarsVisible = minOf(durations, lastUs - firstUs) * columnsPerUs >= MIN_BAR_WIDTH * charWidth;
  if (data.ordered !== true && (areBarsVisible || shown.length < 2)) {
    const ticks = roundTicks(firstUs, lastUs, columns / charWidth);
    return { column: (us) => toColumn((us - firstUs) * columnsPerUs), ticks, toScale: true };
  }

  const positions = data.ordered === true ? [...times.keys()] : spaceTicks(times, shown);
  const lastPosition = Math.max(1, positions.at(-1) ?? 0);
  const column = (us: number): number => {
    // A time between two ticks is placed at the earlier one.
    const tick = Math.max(0, partitionPoint(0, times.length, (i) => (times[i] as number) <= us) - 1);
    return toColumn(((positions[tick] ?? 0) * columns) / lastPosition);
  };
  return { column, ticks: times, toScale: false };
}

/** The distinct times, in order, at which bars and bands begin or end, and the time at which the axis starts. */
function collectTimes(
  shown: readonly OperationInterval[],
  { faults, nowUs }: TimelineData,
): { readonly times: readonly number[]; readonly firstUs: number } {
  const times = new Set<number>();
  for (const op of shown) {
    times.add(op.callUs);
    if (endOf(op) !== Number.POSITIVE_INFINITY) times.add(endOf(op));
  }
  const firstUs = minOf([...times], nowUs);
  for (const band of faults) for (const us of [band.fromUs, band.toUs]) if (us > firstUs && us <= nowUs) times.add(us);
  return { times: [...times].sort((a, b) => a - b), firstUs };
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
  const unitUs = Math.max(US_PER_MS, minOf(ended.map((op) => endOf(op) - op.callUs)));
  const countDigits = (n: number): number => String(Math.floor(n)).length;
  let position = 0;
  return times.map((us, i) => {
    const fromUs = times[i - 1];
    if (fromUs === undefined) return 0;
    const isWaiting = ended.some((op) => op.callUs <= fromUs && endOf(op) >= us);
    position += isWaiting ? countDigits((us - fromUs) / unitUs) : 1;
    return position;
  });
}

/** The time that a client spent on an operation with no known result, such as ` after 7 s`. */
export const describeTimeWaited = ({ waitedUntilUs, callUs }: OperationInterval): string =>
  waitedUntilUs === undefined || waitedUntilUs === callUs ? '' : ` after ${formatDuration(waitedUntilUs - callUs)}`;

/** Returns ticks at round intervals from `first`, for an axis that is `columns` characters wide. */
function roundTicks(first: number, last: number, columns: number): readonly number[] {
  const step = roundStep(((last - first) * MIN_TICK_DISTANCE) / columns);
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
    const fits = at >= nextFreeColumn && at + text.length <= right + TICK_LABEL_OVERHANG;
    if (text === previous || !fits) continue;
    nextFreeColumn = canvas.put(0, at, text, 'dim') + TICK_LABEL_GAP;
    previous = text;
  }
}

export const STATUS_SYMBOLS: Readonly<Record<OperationInterval['status'], string>> = {
  ok: '✓',
  fail: '✗',
  unknown: '?',
};

/** Draws an operation's client, bar and result. Returns the number of rows used. */
function drawOperation(
  canvas: Canvas,
  row: number,
  op: OperationInterval,
  axis: Axis,
  left: number,
  right: number,
): number {
  const isMarked = op.mark !== undefined;
  // A write made by the system itself has no command number.
  const number = op.n === 0 ? '·' : String(op.n);
  canvas.put(row, 0, number, 'dim');
  canvas.put(row, number.length + 1, clipToWidth(op.client, left - number.length - 2), 'node');
  if (isMarked) canvas.put(row, left - 1, '!', 'stale');

  // A bar without an end is solid while the client waited, and dashed from there to the edge.
  const isOpen = op.returnUs === Number.POSITIVE_INFINITY;
  const from = axis.column(op.callUs);
  const to = isOpen ? right : Math.max(from + 1, axis.column(op.returnUs));
  const style: TextStyle = isMarked ? 'stale' : op.status;
  canvas.fill(row, from, to + 1, isOpen ? '╌' : '─', style);
  if (op.waitedUntilUs !== undefined) canvas.fill(row, from, axis.column(op.waitedUntilUs), '─', style);
  canvas.put(row, from, '├', style);
  canvas.put(row, to, isOpen ? '▶' : '┤', style);

  const isLabelInside = textWidth(op.label) <= to - from - 1;
  if (isLabelInside) canvas.put(row, from + 1, op.label);
  const beside = isLabelInside ? resultLine(op) : [op.label, ' ', ...resultLine(op)];
  if (beside.length === 0) return 1;
  const { column, lines } = placeLabel(beside, [from, to], [left, canvas.width - 1]);
  for (const [i, line] of lines.entries()) canvas.put(row + i, column, line);
  return lines.length;
}

/** Such as `✓ ok apple  STALE`. */
function resultLine(op: OperationInterval): Line {
  const result = op.result === '' ? '' : ` ${op.result}`;
  const text = `${STATUS_SYMBOLS[op.status]} ${op.status}${describeTimeWaited(op)}${result}`;
  const outcome: Line = op.hidesOutcome === true ? [] : [{ text, style: op.status }];
  return op.stale === true ? [...outcome, '  ', { text: 'STALE', style: 'stale' }] : outcome;
}
