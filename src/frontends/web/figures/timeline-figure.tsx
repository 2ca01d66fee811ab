// biome-ignore-all lint/suspicious/noArrayIndexKey: the listed elements have no state
import type { ReactElement } from 'react';
import { formatCount } from '../../../core/text.ts';
import { formatDuration } from '../../../core/units.ts';
import {
  type Axis,
  axisOf,
  describeTimeWaited,
  endOf,
  type FaultBand,
  formatTick,
  type OperationInterval,
  STATUS_SYMBOLS,
  type TimelineData,
  visibleOperations,
} from '../../../view/diagram/timeline.ts';
import { type Drawing, FigureFrame } from './figure-frame.tsx';
import { clipLabel, LINE_HEIGHT, labelWidth, nameWidth, wrapLabel } from './text-fit.ts';

// From top to bottom, the figure has the time axis, a row for each operation, and a row for each fault's label.
// An operation's row has its number and client on the left, then a bar for its duration, with its label above.
// In a counterexample, each operation has a `mark`, which is empty or explains the violation. Sizes are in pixels.

const AXIS_HEIGHT = 20;
const ROW_HEIGHT = 34;
const FAULT_HEIGHT = 24;
const MAX_NAME_WIDTH = 104;
/** Room to the right of the last tick for intervals that have not ended. */
const OPEN_END_WIDTH = 16;

const NAME_GAP = 14;
const MIN_TICK_GAP = 10;

/** The area to the right of the names. `axis.column` converts a time to an x coordinate, from `left` up to `width`. */
interface Plot {
  readonly axis: Axis;
  readonly left: number;
  readonly width: number;
}

/** Client operations as intervals on a time axis, with faults as bands behind them. */
export function TimelineFigure({ data }: { readonly data: TimelineData }): ReactElement {
  const operations = visibleOperations(data);
  // Leave out the faults that ended before the first operation shown.
  const faults = data.faults.filter(({ toUs }) => toUs >= (operations[0]?.callUs ?? 0));
  return (
    <FigureFrame
      title={`History of ${formatCount(operations.length, 'operation')}`}
      description={[
        ...operations.map((operation) => describeOperation(operation, data.ordered === true)),
        ...faults.map(({ label, fromUs, toUs }) => `${label}, ${describePeriod(fromUs, toUs)}`),
      ]}
      draw={(width) => drawHistory({ ...data, faults }, operations, width)}
    />
  );
}

const describePeriod = (fromUs: number, toUs: number): string =>
  `from ${formatDuration(fromUs)} ${Number.isFinite(toUs) ? `to ${formatDuration(toUs)}` : 'onwards'}`;

/** If `isOrdered`, the operation's times are only positions in an order. */
function describeOperation(operation: OperationInterval, isOrdered: boolean): string {
  const { client, label, status, result, stale, mark, callUs, returnUs, hidesOutcome } = operation;
  const end = Number.isFinite(returnUs) ? `to ${returnUs}` : 'onwards';
  const period = isOrdered ? `from position ${callUs} ${end}` : describePeriod(callUs, returnUs);
  return [`${client}: ${label}`, hidesOutcome !== true && status, result, stale && 'stale', mark, period]
    .filter(Boolean)
    .join(', ');
}

function drawHistory(data: TimelineData, operations: readonly OperationInterval[], width: number): Drawing {
  const widestName = Math.max(...operations.map(({ n, client }) => nameWidth(`${n} ${client}`)));
  const left = Math.min(MAX_NAME_WIDTH, widestName) + NAME_GAP;
  const axis = axisOf(operations, data, left, width - OPEN_END_WIDTH, labelWidth('0'));
  const plot = { axis, left, width };
  let bottom = AXIS_HEIGHT;
  const rows = operations.map((operation, i) => {
    const lines = labelLines(operation, width - left);
    bottom += ROW_HEIGHT + (lines.length - 1) * LINE_HEIGHT;
    return (
      <g key={i} transform={`translate(0 ${bottom - 8})`}>
        {drawOperation(operation, lines, plot)}
      </g>
    );
  });
  const earlier = data.operations.length - operations.length;
  return {
    width,
    height: bottom + data.faults.length * FAULT_HEIGHT + 2,
    content: (
      <>
        {data.ordered !== true && drawTicks(plot, bottom)}
        {data.faults.map((fault, i) => (
          <g key={i}>{drawFault(fault, plot, bottom + (i + 1) * FAULT_HEIGHT)}</g>
        ))}
        {rows}
      </>
    ),
    notes: [
      ...(earlier > 0 ? [`not drawn: ${formatCount(earlier, 'earlier operation')}`] : []),
      ...(axis.toScale ? [] : ['in time order, not to scale']),
    ],
  };
}

type LabelLine = readonly [request: string, outcome: string];

/** The request and its outcome share a line if they fit. */
function labelLines(operation: OperationInterval, width: number): readonly LabelLine[] {
  const { label, status, result, stale, mark, hidesOutcome } = operation;
  // The label already has the value, and the operation succeeded like all the others.
  if (hidesOutcome === true) return [[label, '']];
  const outcome = [`${STATUS_SYMBOLS[status]} ${result || status}${describeTimeWaited(operation)}`, stale && 'stale']
    .filter(Boolean)
    .join(' · ');
  const wrapOutcome = (text: string): readonly LabelLine[] => wrapLabel(text, width).map((line) => ['', line]);
  const violation = mark ? wrapOutcome(mark) : [];
  if (labelWidth(`${label} ${outcome}`) <= width) return [[`${label} `, outcome], ...violation];
  return [...wrapLabel(label, width).map((text): LabelLine => [text, '']), ...wrapOutcome(outcome), ...violation];
}

/** Starts a label at `x`, or aligns it with the right edge if it would overflow. */
function placeLabel(texts: readonly string[], x: number, { width }: Plot): { x: number; textAnchor: 'start' | 'end' } {
  return texts.every((text) => x + labelWidth(text) <= width)
    ? { x, textAnchor: 'start' }
    : { x: width - 4, textAnchor: 'end' };
}

/**
 * Draws a row around y = 0. The bar covers the time for which the client waited (`endOf`). If the operation is pending
 * or its outcome is unknown, it may still take effect, so a dashed arrow runs on to the right edge.
 */
function drawOperation(operation: OperationInterval, lines: readonly LabelLine[], plot: Plot): ReactElement {
  const { n, client, callUs, returnUs, status, stale, mark } = operation;
  const from = plot.axis.column(callUs);
  const place = placeLabel(
    lines.map((line) => line.join('')),
    from,
    plot,
  );
  return (
    <g data-tone={mark !== undefined || stale === true ? 'stale' : status}>
      <text y={4}>
        <tspan className="figure-muted">{n === 0 ? '·' : n}</tspan>{' '}
        {clipLabel(client, plot.left - labelWidth(`${n}  `))}
      </text>
      <path className="figure-grid" d={`M${plot.left} 0H${plot.width}`} />
      {Number.isFinite(endOf(operation)) && (
        <rect
          className="figure-fill"
          x={from}
          y={-4}
          width={Math.max(3, plot.axis.column(endOf(operation)) - from - 1)}
          height={8}
          rx={3}
        />
      )}
      {!Number.isFinite(returnUs) && (
        <>
          <path className="figure-stroke figure-dashed" d={`M${from} 0H${plot.width - 8}`} />
          <path className="figure-fill" d={`M${from} -4h3v8h-3zM${plot.width} 0l-8 -4v8z`} />
        </>
      )}
      {lines.map(([request, outcome], i) => (
        <text key={i} {...place} y={-9 - (lines.length - 1 - i) * LINE_HEIGHT}>
          {request}
          <tspan className="figure-fill">{outcome}</tspan>
        </text>
      ))}
    </g>
  );
}

function drawFault({ label, fromUs, toUs }: FaultBand, plot: Plot, bottom: number): ReactElement {
  const from = plot.axis.column(fromUs);
  const to = Math.max(from + 3, Number.isFinite(toUs) ? plot.axis.column(toUs) : plot.width);
  const text = clipLabel(label, plot.width - 8);
  return (
    <g data-tone="fail">
      <rect className="figure-band" x={from} y={AXIS_HEIGHT} width={to - from} height={bottom - AXIS_HEIGHT} />
      <path className="figure-stroke" d={`M${from} ${bottom}H${to}`} />
      <text className="figure-fill" {...placeLabel([text], from + 5, plot)} y={bottom - 6}>
        {text}
      </text>
    </g>
  );
}

/** Skips a tick whose label would repeat or crowd the last one drawn. */
function drawTicks({ axis, width }: Plot, bottom: number): readonly ReactElement[] {
  let freeFromX = 0;
  let previousText = '';
  return axis.ticks.flatMap((us) => {
    const [x, text] = [axis.column(us), formatTick(axis, us)];
    const half = labelWidth(text) / 2;
    const centre = Math.min(x, width - half);
    if (text === previousText || centre - half < freeFromX) return [];
    freeFromX = centre + half + MIN_TICK_GAP;
    previousText = text;
    return (
      <g key={us}>
        <text className="figure-muted" x={centre} y={11} textAnchor="middle">
          {text}
        </text>
        <path className="figure-grid" d={`M${x} ${AXIS_HEIGHT - 4}V${bottom}`} />
      </g>
    );
  });
}
