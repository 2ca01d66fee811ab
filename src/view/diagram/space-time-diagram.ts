import { maxOf } from '../../core/arrays.ts';
import { sanitizeForTerminal } from '../../core/text.ts';
import { textWidth } from '../../core/text-width.ts';
import { type Line, styled, type TextStyle } from '../block.ts';
import { Canvas } from '../canvas.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';
import type { FoldedDiagram, RepeatMarker } from './fold-repeats.ts';
import { placeLabel } from './place-label.ts';
import { createTimeFormatter, describeGap, formatPeriodicCount } from './step-labels.ts';
import type { DiagramStep, LaneState, SendEvent } from './steps.ts';

// Draws a space-time diagram (Lamport 1978), with time running down and one lane per client or node:
//
//              you             a ★             b
//         0 s  ● set x 1       │               │
//              ├─x=1──────────▶│               │
//      0.5 ms  │               ├╌WAL x=1╌╌╌╌╌╌╌│
//              │◀───────────ok─┤               │
//       11 ms  │               │╌╌╌╌╌╌╌WAL x=1▶│
//
// `steps.ts` decides whether a message takes one line or, like `WAL x=1`, two, so that crossings are visible and the
// order within each lane is exact. The space to the right of the last lane is the margin, which takes notes such as the
// cause of a loss.

const TIME_COLUMN_WIDTH = 13;
const MIN_LANE_WIDTH = 9;
const MAX_LANE_WIDTH = 16;
/** The distance from the last lane to the margin. */
const MARGIN_OFFSET = 3;
const LANE_GLYPHS: Readonly<Record<LaneState, readonly [string, TextStyle | undefined]>> = {
  up: ['│', 'dim'],
  cut: ['╎', 'fault'],
  paused: ['┊', 'fault'],
  down: [' ', undefined],
};

export function drawSpaceTimeDiagram(diagram: FoldedDiagram, width: number): readonly Line[] {
  const renderer = new DiagramRenderer(diagram, width);
  renderer.drawHeader();
  for (const step of diagram.steps) renderer.draw(step);
  return renderer.finish();
}

/** How many of the lanes fit in `width`, and how far apart they are. */
function fitLanes({ lanes }: FoldedDiagram, width: number): { readonly count: number; readonly spacing: number } {
  const longestName = maxOf(
    lanes.map(({ name }) => textWidth(name)),
    0,
  );
  const headingWidth = longestName + ' ★'.length;
  const minSpacing = Math.max(MIN_LANE_WIDTH, headingWidth + 1);
  // The width from the first lane to the last, whose heading extends into the margin.
  const span = width - TIME_COLUMN_WIDTH - Math.max(headingWidth, minMarginWidth(width));
  const count = Math.min(lanes.length, Math.max(1, Math.floor(span / minSpacing) + 1));
  const evenSpacing = Math.floor(span / Math.max(1, count - 1));
  return { count, spacing: Math.max(minSpacing, Math.min(MAX_LANE_WIDTH, evenSpacing)) };
}

function minMarginWidth(screenWidth: number): number {
  if (screenWidth >= 100) return 24;
  return screenWidth >= 60 ? 12 : 4;
}

type MessageStep = Extract<DiagramStep, { readonly send: SendEvent }>;

/** The columns of an arrow between its two lanes. */
interface Shaft {
  readonly first: number;
  readonly last: number;
  readonly pointsRight: boolean;
}

/** Draws from top to bottom. Call `drawHeader`, then `draw` for each step in order, and then `finish`. */
class DiagramRenderer {
  private readonly canvas: Canvas;
  private readonly diagram: FoldedDiagram;
  /** Lanes from this index on do not fit, and are not drawn. */
  private readonly laneCount: number;
  private readonly laneWidth: number;
  private readonly marginColumn: number;
  /** The next free row, and the state of each lane there. */
  private row = 0;
  private readonly states: LaneState[];
  /** The cause last given for each kind of loss. */
  private readonly lossCauses = new Map<string, string>();
  private readonly formatTime = createTimeFormatter();

  constructor(diagram: FoldedDiagram, width: number) {
    const { count, spacing } = fitLanes(diagram, width);
    this.diagram = diagram;
    this.canvas = new Canvas(width);
    this.laneCount = count;
    this.laneWidth = spacing;
    this.marginColumn = this.laneColumn(count - 1) + MARGIN_OFFSET;
    this.states = [...diagram.states];
  }

  private laneColumn(lane: number): number {
    return TIME_COLUMN_WIDTH + lane * this.laneWidth;
  }

  drawHeader(): void {
    this.diagram.lanes.slice(0, this.laneCount).forEach((lane, i) => {
      this.canvas.put(0, this.laneColumn(i), [
        { text: lane.name, style: lane.kind === 'node' ? 'node' : 'strong' },
        ...(lane.leads === true ? [{ text: ' ★', style: 'leader' as const }] : []),
      ]);
    });
    this.row = 1;
    if (this.diagram.earlier > 0) this.drawRemark(`… ${this.diagram.earlier} earlier lines are not shown`);
  }

  draw(step: DiagramStep | RepeatMarker): void {
    switch (step.kind) {
      case 'quiet':
      case 'again':
        this.drawRemark(`  … ${describeGap(step)} …`);
        return;
      case 'other':
        this.drawNonMessage(step.row);
        return;
      default:
        this.drawMessage(step);
    }
  }

  private drawRemark(text: string): void {
    for (const line of wrapLine([styled(text, 'dim')], this.canvas.width, 2)) this.canvas.put(this.row++, 0, line);
  }

  private drawNonMessage(event: Extract<DiagramStep, { kind: 'other' }>['row']): void {
    if (event.kind === 'state') {
      this.states[event.lane] = event.state;
    } else if (event.kind === 'fault') {
      this.drawFault(event.atUs, event.label);
    } else if (event.lane < this.laneCount) {
      this.startRow(event.atUs);
      const column = this.laneColumn(event.lane);
      this.canvas.put(this.row, column, event.sign ?? '●', event.style);
      this.drawNote(event.label, event.style, column, column);
    }
  }

  /** Draws a dashed rule that extends one column beyond the outer lanes: `╌╌ 2  delay a b 20ms ╌╌╌╌╌╌`. */
  private drawFault(atUs: number, label: string): void {
    this.drawTime(atUs);
    const [first, last] = [this.laneColumn(0) - 1, this.laneColumn(this.laneCount - 1) + 1];
    const prefix = '╌╌ ';
    const text = styled(prefix + sanitizeForTerminal(label), 'fault');
    for (const line of wrapLine([text], Math.max(2, this.canvas.width - first), prefix.length)) {
      const textEnd = this.canvas.put(this.row, first, [...line, ' ']);
      this.canvas.fill(this.row++, textEnd, last + 1, '╌', 'fault');
    }
  }

  /** Labels what the current row has between two columns, and moves on to the next free row. */
  private drawNote(text: string, style: TextStyle | undefined, from: number, to: number): void {
    const label = [style === undefined ? text : styled(text, style)];
    const { column, lines } = placeLabel(label, [from, to], [TIME_COLUMN_WIDTH + 1, this.canvas.width - 1]);
    lines.forEach((line, i) => {
      if (i > 0) this.drawLanes();
      if (line.length > 0) this.canvas.put(this.row, column - 1, [' ', ...line, ' ']);
      this.row += 1;
    });
  }

  private drawMessage(step: MessageStep): void {
    const { send } = step;
    if (Math.min(send.from, send.to) >= this.laneCount) return;
    this.startRow(step.atUs);

    // An arrow to a lane that is not drawn runs into the margin.
    const from = Math.min(this.laneColumn(send.from), this.marginColumn);
    const to = Math.min(this.laneColumn(send.to), this.marginColumn);
    const shaft = { first: Math.min(from, to) + 1, last: Math.max(from, to) - 1, pointsRight: to > from };
    const lost = step.kind === 'whole' ? step.lost : undefined;
    const style: TextStyle | undefined = lost === undefined ? undefined : 'lost';
    this.drawArrow(step, from, shaft, style);
    const isLabelOnArrow = this.drawLabel(step, shaft, style);

    const notes = isLabelOnArrow ? [] : [send.label];
    const farLane = Math.max(send.from, send.to);
    if (farLane >= this.laneCount)
      notes.push(`${shaft.pointsRight ? 'to' : 'from'} ${this.diagram.lanes[farLane]?.name}`);
    if (lost !== undefined) notes.push(this.abbreviateLoss(lost));
    const note = notes.join(', ');
    if (note === '') {
      this.row += 1;
      return;
    }

    // A note with the label stays next to its arrow. Any other goes into the margin, if it fits there. `drawNote`
    // starts two columns after `end`.
    const usesMargin = isLabelOnArrow && this.marginColumn + lineWidth([note]) <= this.canvas.width;
    const end = usesMargin ? Math.max(shaft.last + 1, this.marginColumn - 2) : shaft.last + 1;
    this.drawNote(note, isLabelOnArrow ? (style ?? 'dim') : style, shaft.first - 1, end);
  }

  /** A message that is split over two rows has its tail on the first, and its head on the second. */
  private drawArrow(
    { kind }: MessageStep,
    tail: number,
    { first, last, pointsRight }: Shaft,
    style: TextStyle | undefined,
  ): void {
    this.canvas.fill(this.row, first, last + 1, kind === 'whole' ? '─' : '╌', style ?? 'dim');
    if (kind !== 'arrive') this.canvas.put(this.row, tail, pointsRight ? '├' : '┤', style);

    const head = pointsRight ? last : first;
    if (style === 'lost') this.canvas.put(this.row, head, '✗', 'lost');
    else if (kind !== 'leave') this.canvas.put(this.row, head, pointsRight ? '▶' : '◀');
  }

  /** Puts the label near the sender or, for a delivery, near the receiver. False if it does not fit. */
  private drawLabel(
    { kind, send }: MessageStep,
    { first, last, pointsRight }: Shaft,
    style: TextStyle | undefined,
  ): boolean {
    const size = lineWidth([send.label]);
    // One column of arrow stays visible at each end.
    if (size > last - first - 1) return false;

    const isOnLeft = kind === 'arrive' ? !pointsRight : pointsRight;
    this.canvas.put(this.row, isOnLeft ? first + 1 : last - size, send.label, style);
    return true;
  }

  /** Leaves out the cause in `link cut (command 5)` if it has not changed. */
  private abbreviateLoss(text: string): string {
    const [kind = text] = text.split(' (');
    const isKnown = this.lossCauses.get(kind) === text;
    this.lossCauses.set(kind, text);
    return isKnown ? kind : text;
  }

  /** Draws a row's timestamp and lane lines, as the background for its content. */
  private startRow(atUs: number): void {
    this.drawTime(atUs);
    this.drawLanes();
  }

  private drawLanes(): void {
    for (let i = 0; i < this.laneCount; i++) {
      const [glyph, style] = LANE_GLYPHS[this.states[i] ?? 'up'];
      this.canvas.put(this.row, this.laneColumn(i), glyph, style);
    }
  }

  private drawTime(atUs: number): void {
    const text = this.formatTime(atUs);
    if (text !== '') this.canvas.put(this.row, TIME_COLUMN_WIDTH - 2 - text.length, text, 'dim');
  }

  finish(): readonly Line[] {
    const { lanes, undrawn } = this.diagram;
    const hidden = lanes.slice(this.laneCount).map(({ name }) => name);
    const footnotes: string[] = [];
    if (hidden.length > 0) footnotes.push(`not drawn (terminal too narrow): ${hidden.join(' ')}`);
    if (undrawn > 0) footnotes.push(`not drawn: ${formatPeriodicCount(undrawn)}`);
    return [...this.canvas.lines(), ...footnotes.flatMap((text) => wrapLine([styled(text, 'dim')], this.canvas.width))];
  }
}
