import { sanitizeForTerminal } from '../../core/text.ts';
import type { Line, TextStyle } from '../block.ts';
import { Canvas } from '../canvas.ts';
import { clipLine, clipToWidth, lineWidth, wrapLine } from '../line-layout.ts';
import { textWidth } from '../text-width.ts';
import type { FoldedDiagram, RepeatMarker } from './fold-repeats.ts';
import { createTimeFormatter, describeGap, formatPeriodicCount } from './step-labels.ts';
import type { DiagramEvent, DiagramStep, LaneState, SendEvent } from './steps.ts';

const TIME_COLUMN_WIDTH = 13;
const MIN_LANE_WIDTH = 9;
const MAX_LANE_WIDTH = 16;
/** With fewer columns than this, a note is truncated instead of wrapped. */
const MIN_WRAP_WIDTH = 12;
const LANE_GLYPHS: Readonly<Record<LaneState, readonly [string, TextStyle | undefined]>> = {
  up: ['│', 'dim'],
  cut: ['╎', 'cut'],
  paused: ['┊', 'down'],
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

class DiagramRenderer {
  private readonly canvas: Canvas;
  private readonly diagram: FoldedDiagram;
  private readonly laneCount: number;
  private readonly laneWidth: number;
  private readonly margin: number;
  private readonly states: LaneState[];
  private readonly footnotes: Line[] = [];
  private row = 0;
  private readonly formatTime = createTimeFormatter();

  constructor(diagram: FoldedDiagram, width: number) {
    const { lanes, undrawn } = diagram;
    this.diagram = diagram;
    this.canvas = new Canvas(width);
    const noteWidth = width >= 100 ? 24 : width >= 60 ? 12 : 4;
    const fitting = Math.max(1, Math.floor((width - TIME_COLUMN_WIDTH - noteWidth) / MIN_LANE_WIDTH) + 1);
    this.laneCount = Math.min(lanes.length, fitting);
    this.laneWidth = Math.max(
      MIN_LANE_WIDTH,
      Math.min(MAX_LANE_WIDTH, Math.floor((width - TIME_COLUMN_WIDTH - noteWidth) / Math.max(1, this.laneCount - 1))),
    );
    this.margin = this.laneColumn(this.laneCount - 1) + 3;
    this.states = [...diagram.states];
    const hidden = lanes.slice(this.laneCount);
    if (hidden.length > 0)
      this.footnotes.push([{ text: `not drawn (terminal too narrow): ${hidden.map((lane) => lane.name).join(' ')}`, style: 'dim' }]);
    if (undrawn > 0) this.footnotes.push([{ text: `not drawn: ${formatPeriodicCount(undrawn)}`, style: 'dim' }]);
  }

  private laneColumn(lane: number): number {
    return TIME_COLUMN_WIDTH + lane * this.laneWidth;
  }

  drawHeader(): void {
    this.diagram.lanes.slice(0, this.laneCount).forEach((lane, i) => {
      const name = clipToWidth(lane.name, this.laneWidth - 3);
      this.canvas.put(0, this.laneColumn(i), [
        { text: name, style: lane.kind === 'node' ? 'node' : 'strong' },
        ...(lane.leads === true ? [{ text: ' ★', style: 'leader' as const }] : []),
      ]);
    });
    this.row = 1;
    if (this.diagram.earlier > 0) this.canvas.put(this.row++, 0, `… ${this.diagram.earlier} earlier lines are not shown`, 'dim');
  }

  draw(step: DiagramStep | RepeatMarker): void {
    switch (step.kind) {
      case 'quiet':
      case 'again':
        this.canvas.put(this.row++, 2, `… ${describeGap(step)} …`, 'dim');
        return;
      case 'other':
        this.drawNonMessage(step.row);
        return;
      default:
        this.drawMessage(step);
    }
  }

  private drawNonMessage(row: Extract<DiagramStep, { kind: 'other' }>['row']): void {
    if (row.kind === 'state') this.states[row.lane] = row.state;
    else if (row.kind === 'fault') {
      this.drawTime(row.atUs);
      const end = this.canvas.put(this.row, TIME_COLUMN_WIDTH - 1, `╌╌ ${sanitizeForTerminal(row.label)} `, 'cut');
      this.canvas.fill(this.row, end, this.laneColumn(this.laneCount - 1) + 2, '╌', 'cut');
      this.row += 1;
    } else if (row.kind === 'event' && row.lane < this.laneCount) this.drawEvent(row);
  }

  private drawEvent(row: Extract<DiagramEvent, { kind: 'event' }>): void {
    this.startRow(row.atUs);
    const x = this.laneColumn(row.lane);
    this.canvas.put(this.row, x, row.sign ?? '●', row.style);
    const available = this.canvas.width - x - 2;
    // Near the right edge, put the label to the left of its lane if there is more space there.
    const left = textWidth(sanitizeForTerminal(row.label)) > available && x - TIME_COLUMN_WIDTH - 2 > available;
    const text = wrapNote(row.label, left ? x - TIME_COLUMN_WIDTH - 2 : available, row.style);
    const from = left ? x - 1 - Math.max(...text.map(lineWidth)) : x + 2;
    this.drawNote(from, text);
  }

  /** Draws lines of text from the current row down, with one column of padding on each side. */
  private drawNote(from: number, text: readonly Line[]): void {
    text.forEach((line, i) => {
      if (i > 0) this.drawLanes();
      this.canvas.put(this.row, from - 1, [' ', ...line, ' ']);
      this.row += 1;
    });
  }

  private drawMessage(step: Extract<DiagramStep, { readonly send: SendEvent }>): void {
    const { send } = step;
    if (Math.min(send.from, send.to) >= this.laneCount) return;
    this.startRow(step.atUs);
    // An arrow to a lane that is not drawn runs into the margin.
    const from = Math.min(this.laneColumn(send.from), this.margin);
    const to = Math.min(this.laneColumn(send.to), this.margin);
    const lost = step.kind === 'whole' ? step.lost : undefined;
    const whole = step.kind === 'whole';
    const right = to > from;
    const [lo, hi] = right ? [from + 1, to - 1] : [to + 1, from - 1];
    const style: TextStyle | undefined = lost === undefined ? undefined : 'lost';
    this.canvas.fill(this.row, lo, hi + 1, whole ? '─' : '╌', style ?? 'dim');
    if (step.kind !== 'arrive') this.canvas.put(this.row, from, right ? '├' : '┤', style);
    if (lost !== undefined) this.canvas.put(this.row, right ? hi : lo, '✗', 'lost');
    else if (step.kind !== 'leave') this.canvas.put(this.row, right ? hi : lo, right ? '▶' : '◀');
    const clipped = this.drawLabel(send, lo, hi, right, step.kind === 'arrive', style);
    const noteColumn = this.margin + (this.laneCount < this.diagram.lanes.length ? 1 : 0);
    const notes = [
      ...(lost === undefined ? [] : [lost]),
      ...(clipped ? [send.label] : []),
      ...(send.to >= this.laneCount || send.from >= this.laneCount
        ? [`${right ? 'to' : 'from'} ${this.diagram.lanes[right ? send.to : send.from]?.name}`]
        : []),
    ];
    const available = this.canvas.width - noteColumn;
    if (notes.length > 0 && available >= 4) this.drawNote(noteColumn, wrapNote(notes.join(', '), available, style ?? 'dim'));
    else this.row += 1;
  }

  /**
   * Draws a label on its arrow, near the sender or, for a delivery, near the receiver. Returns true
   * if it did not fit.
   */
  private drawLabel(send: SendEvent, lo: number, hi: number, right: boolean, arriving: boolean, style: TextStyle | undefined): boolean {
    const available = hi - lo - 1;
    const label = clipToWidth(send.label, available);
    const size = textWidth(label);
    if (available < 2) return true;
    const nearLeft = right !== arriving;
    // One column of arrow stays visible at each end.
    this.canvas.put(this.row, nearLeft ? lo + 1 : hi - size, label, style);
    return textWidth(sanitizeForTerminal(send.label)) > available;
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
    return [...this.canvas.lines(), ...this.footnotes.map((line) => clipLine(line, this.canvas.width))];
  }
}

/** Wraps a note if there is enough space, because truncation would lose part of the explanation. */
function wrapNote(text: string, available: number, style: TextStyle | undefined): readonly Line[] {
  const line: Line = style === undefined ? [text] : [{ text, style }];
  return available < MIN_WRAP_WIDTH ? [clipLine(line, Math.max(1, available))] : wrapLine(line, available);
}
