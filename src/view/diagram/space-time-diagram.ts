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

const TIME_COLUMN_WIDTH = 13;
const MIN_LANE_WIDTH = 9;
const MAX_LANE_WIDTH = 16;
const LANE_GLYPHS: Readonly<Record<LaneState, readonly [string, TextStyle | undefined]>> = {
  up: ['│', 'dim'],
  cut: ['╎', 'fault'],
  paused: ['┊', 'fault'],
  down: [' ', undefined],
};

/**
 * Draws a space-time diagram (Lamport 1978), with time running down and one lane per process. A
 * message takes one line if its receiver had no event while it was in flight. Otherwise its send
 * and delivery are on separate lines, so that crossings are visible. The order within each lane is
 * always exact.
 */
export function drawSpaceTimeDiagram(diagram: FoldedDiagram, width: number): readonly Line[] {
  const renderer = new DiagramRenderer(diagram, width);
  renderer.drawHeader();
  for (const step of diagram.steps) renderer.draw(step);
  return renderer.finish();
}

type MessageStep = Extract<DiagramStep, { readonly send: SendEvent }>;

/** The columns of an arrow between its two lanes. */
interface Shaft {
  readonly first: number;
  readonly last: number;
  readonly pointsRight: boolean;
}

class DiagramRenderer {
  private readonly canvas: Canvas;
  private readonly diagram: FoldedDiagram;
  private readonly laneCount: number;
  private readonly laneWidth: number;
  private readonly margin: number;
  private readonly states: LaneState[];
  private readonly footnotes: Line[] = [];
  /** The cause last given for each kind of loss. */
  private readonly lossCauses = new Map<string, string>();
  private row = 0;
  private readonly formatTime = createTimeFormatter();

  constructor(diagram: FoldedDiagram, width: number) {
    const { lanes, undrawn } = diagram;
    this.diagram = diagram;
    this.canvas = new Canvas(width);
    // A heading needs room for a star and a space.
    const headingWidth =
      maxOf(
        lanes.map(({ name }) => textWidth(name)),
        0,
      ) + 3;
    const minLaneWidth = Math.max(MIN_LANE_WIDTH, headingWidth);
    const noteWidth = width >= 100 ? 24 : width >= 60 ? 12 : 4;
    const available = width - TIME_COLUMN_WIDTH - Math.max(headingWidth - 1, noteWidth);
    this.laneCount = Math.min(lanes.length, Math.max(1, Math.floor(available / minLaneWidth) + 1));
    this.laneWidth = Math.max(
      minLaneWidth,
      Math.min(MAX_LANE_WIDTH, Math.floor(available / Math.max(1, this.laneCount - 1))),
    );
    this.margin = this.laneColumn(this.laneCount - 1) + 3;
    this.states = [...diagram.states];
    const hidden = lanes.slice(this.laneCount);
    if (hidden.length > 0)
      this.footnotes.push([
        { text: `not drawn (terminal too narrow): ${hidden.map((lane) => lane.name).join(' ')}`, style: 'dim' },
      ]);
    if (undrawn > 0) this.footnotes.push([{ text: `not drawn: ${formatPeriodicCount(undrawn)}`, style: 'dim' }]);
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

  private drawNonMessage(row: Extract<DiagramStep, { kind: 'other' }>['row']): void {
    if (row.kind === 'state') this.states[row.lane] = row.state;
    else if (row.kind === 'fault') {
      this.drawTime(row.atUs);
      for (const line of wrapLine(
        [styled(`╌╌ ${sanitizeForTerminal(row.label)}`, 'fault')],
        Math.max(2, this.canvas.width - TIME_COLUMN_WIDTH + 1),
        3,
      )) {
        const end = this.canvas.put(this.row, TIME_COLUMN_WIDTH - 1, [...line, ' ']);
        this.canvas.fill(this.row++, end, this.laneColumn(this.laneCount - 1) + 2, '╌', 'fault');
      }
    } else if (row.lane < this.laneCount) {
      this.startRow(row.atUs);
      const x = this.laneColumn(row.lane);
      this.canvas.put(this.row, x, row.sign ?? '●', row.style);
      this.drawNote(row.label, row.style, x, x);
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
    const from = Math.min(this.laneColumn(send.from), this.margin);
    const to = Math.min(this.laneColumn(send.to), this.margin);
    const shaft = { first: Math.min(from, to) + 1, last: Math.max(from, to) - 1, pointsRight: to > from };
    const lost = step.kind === 'whole' ? step.lost : undefined;
    const style: TextStyle | undefined = lost === undefined ? undefined : 'lost';
    this.drawArrow(step, from, shaft, style);
    const hasLabel = this.drawLabel(step, shaft, style);

    const notes = hasLabel ? [] : [send.label];
    const farLane = Math.max(send.from, send.to);
    if (farLane >= this.laneCount)
      notes.push(`${shaft.pointsRight ? 'to' : 'from'} ${this.diagram.lanes[farLane]?.name}`);
    if (lost !== undefined) notes.push(this.abbreviateLoss(lost));
    const note = notes.join(', ');
    if (note === '') {
      this.row += 1;
      return;
    }

    // A label stays next to its arrow. Any other note goes into the margin, if it fits there.
    const usesMargin = hasLabel && this.margin + lineWidth([note]) <= this.canvas.width;
    const end = usesMargin ? Math.max(shaft.last + 1, this.margin - 2) : shaft.last + 1;
    this.drawNote(note, hasLabel ? (style ?? 'dim') : style, shaft.first - 1, end);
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
    return [...this.canvas.lines(), ...this.footnotes.flatMap((line) => wrapLine(line, this.canvas.width))];
  }
}
