import type { ChartRow, LaneChart } from '../../../view/diagram/lane-chart.ts';
import { LINE_HEIGHT, labelWidth, wrapLabel } from './text-fit.ts';

// A lane chart has one vertical lane for each process, and rows in time order. A row is one of these kinds:
//
//   arrow        a message, with its label above it
//   arrival      the end of an arrow that slopes down from an earlier row; it has no label here
//   mark         a local event: a dot on each lane in `at`, with the label beside the dots
//   fault, gap   a band across all lanes, with the label in its middle
//   state        a lane changes its state, for example to down; it takes no height
//
// All sizes are in pixels.

export const HEADER_HEIGHT = 26;
const MIN_LANE_WIDTH = 46;
const MAX_LANE_WIDTH = 170;
const LABEL_GAP = 9;

/** The space below the lane names. It is larger if a lane starts with the note "down" or "paused". */
const TOP_GAP = { plain: 6, withNote: 20 };
const BOTTOM_GAP = 6;
/** The height of a row beyond that of its label. */
const ROW_PADDING = { mark: 8, other: 13 };
/** From the top of a row down to the baseline of its label. */
const BASELINE = { arrow: 13, other: 16 };
const ARROW_ABOVE_BOTTOM = 7;
const DOT_BELOW_TOP = 12;

interface RowLabel {
  readonly lines: readonly string[];
  readonly x: number;
  readonly anchor: 'start' | 'middle' | 'end';
}

export interface PlacedRow extends RowLabel {
  readonly row: ChartRow;
  /** The position of the row's arrow or dot. */
  readonly y: number;
  /** The baseline of the label's first line. */
  readonly labelY: number;
}

interface Columns {
  /** The width of the timestamp column. */
  readonly left: number;
  readonly width: number;
  readonly laneWidth: number;
  readonly laneX: (lane: number) => number;
}

export interface LaneLayout extends Columns {
  readonly height: number;
  readonly rows: readonly PlacedRow[];
}

/** Spreads the lanes over the available width, and makes each row as tall as its label. */
export function layOutLanes({ lanes, rows }: LaneChart, available: number): LaneLayout {
  const left = Math.ceil(Math.max(0, ...rows.map(({ time = '' }) => labelWidth(time))));
  const laneWidth = Math.max(MIN_LANE_WIDTH, Math.min(MAX_LANE_WIDTH, Math.floor((available - left) / lanes.length)));
  const width = Math.max(available, left + laneWidth * lanes.length);
  // The lanes are centred in the room to the right of the timestamps.
  const lanesLeft = (left + width - laneWidth * lanes.length) / 2;
  const columns: Columns = { left, width, laneWidth, laneX: (lane) => lanesLeft + (lane + 0.5) * laneWidth };

  const hasNote = lanes.some(({ state }) => state === 'down' || state === 'paused');
  let bottom = HEADER_HEIGHT + (hasNote ? TOP_GAP.withNote : TOP_GAP.plain);
  const placed = rows.map((row): PlacedRow => {
    const label = placeLabel(row, columns);
    const top = bottom;
    if (row.kind === 'state') return { ...label, row, y: top, labelY: top };
    bottom += label.lines.length * LINE_HEIGHT + (row.kind === 'mark' ? ROW_PADDING.mark : ROW_PADDING.other);
    return {
      ...label,
      row,
      y: row.kind === 'arrow' || row.kind === 'arrival' ? bottom - ARROW_ABOVE_BOTTOM : top + DOT_BELOW_TOP,
      labelY: top + (row.kind === 'arrow' ? BASELINE.arrow : BASELINE.other),
    };
  });
  return { ...columns, rows: placed, height: bottom + BOTTOM_GAP };
}

function placeLabel(row: ChartRow, { left, width, laneX }: Columns): RowLabel {
  if (row.kind === 'state' || row.kind === 'arrival') return { lines: [], x: 0, anchor: 'start' };
  const room = width - left - 2 * LABEL_GAP;
  if (row.kind === 'mark') {
    const [before, after] = [laneX(Math.min(...row.at)) - LABEL_GAP, laneX(Math.max(...row.at)) + LABEL_GAP];
    // The label goes to the right of the dots if it fits there, or if the left has no more room.
    const goesRight = width - after >= Math.min(labelWidth(row.label), before - left);
    return goesRight
      ? { lines: wrapLabel(row.label, width - after), x: after, anchor: 'start' }
      : { lines: wrapLabel(row.label, before - left), x: before, anchor: 'end' };
  }
  if (row.kind !== 'arrow') return { lines: wrapLabel(row.label, room), x: (left + width) / 2, anchor: 'middle' };

  // An arrow's label starts at the sender and runs towards the receiver. It is moved back if it would overflow.
  const lines = wrapLabel([row.label, row.note].filter(Boolean).join(' · '), room);
  const size = Math.max(...lines.map(labelWidth));
  const [from, to] = [laneX(row.from[0] ?? 0), laneX(row.to[0] ?? 0)];
  return from <= to
    ? { lines, x: Math.min(from + LABEL_GAP, width - size), anchor: 'start' }
    : { lines, x: Math.max(from - LABEL_GAP, left + LABEL_GAP + size), anchor: 'end' };
}
