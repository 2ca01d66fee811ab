import { formatCount, sanitizeForTerminal } from '../../core/text.ts';
import { textWidth } from '../../core/text-width.ts';
import type { Line, TextStyle } from '../block.ts';
import { Canvas } from '../canvas.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';
import { type PlacedLabel, placeLabel } from './place-label.ts';

export interface Participant {
  readonly id: number;
  readonly name: string;
  /** The participant's state when the operation began. */
  readonly role: 'leader' | 'down' | 'paused' | undefined;
}

/** One message, or equal messages that share a sender or a receiver. */
export interface MessageArrow {
  readonly kind: 'arrow';
  readonly from: readonly number[];
  readonly to: readonly number[];
  readonly label: string;
  readonly delivery: 'delivered' | 'lost' | 'pending';
  readonly note: string;
}

/** A local event, such as a disk flush or a crash. */
interface EventMark {
  readonly kind: 'mark';
  readonly at: readonly number[];
  readonly label: string;
}

export type SequenceRow = MessageArrow | EventMark;

export interface SequenceDiagram {
  /** The diagram's participants, with the client first. */
  readonly participants: readonly Participant[];
  readonly rows: readonly SequenceRow[];
  /** Shown below the diagram unless the operation succeeded with a reply. */
  readonly ending: Line | undefined;
}

const PREFERRED_WIDTH = 72;
/** Above this many rows, identical messages are merged into one row. */
const PREFERRED_ROWS = 9;
/** If the diagram exceeds this many rows after merging, its middle is omitted. */
const MAX_ROWS = 12;
const MIN_GAP = 4;
const DEFAULT_GAP = 14;
const MAX_GAP = 30;
/** Columns between two lifelines that an arrow's label cannot use. */
const ARROW_PADDING = 5;

/** Draws the sequence diagram of one operation. */
export function drawSequenceDiagram(
  { participants, rows, ending }: SequenceDiagram,
  available: number,
): readonly Line[] {
  const width = participants.length <= 6 ? Math.min(available, PREFERRED_WIDTH) : available;
  const all = condenseRows(rows);
  const shown = fitParticipants(participants, all, width);
  const visible = all.flatMap((row) => restrictToParticipants(row, shown));
  const omitted = visible.length > MAX_ROWS ? visible.splice(MAX_ROWS / 2, visible.length - MAX_ROWS + 1).length : 0;
  const columns = layOut(shown, visible, width);

  const canvas = new Canvas(width);
  for (const [i, participant] of shown.entries()) {
    const usualStyle = i === 0 ? 'strong' : 'node';
    canvas.put(
      0,
      columns.get(participant.id) as number,
      heading(participant),
      participant.role === 'leader' ? 'leader' : usualStyle,
    );
  }

  const dimLines = (text: string): readonly Line[] => wrapLine([{ text, style: 'dim' }], width);
  let y = 1;
  for (const [i, row] of visible.entries()) {
    if (omitted > 0 && i === MAX_ROWS / 2) {
      for (const line of dimLines(`… ${omitted} rows omitted …`)) canvas.put(y++, 0, line);
    }
    y += drawRow(canvas, y, row, columns);
  }

  const hidden = participants.length - shown.length;
  return [
    ...canvas.lines(),
    ...(ending === undefined ? [] : wrapLine(ending, width)),
    ...(hidden === 0 ? [] : dimLines(`${formatCount(hidden, 'more node')} not shown`)),
  ];
}

/** Merges equal local events and, in a long diagram, equal messages. */
export function condenseRows(rows: readonly SequenceRow[]): readonly SequenceRow[] {
  const merged = mergeRows(rows, false);
  return merged.length > PREFERRED_ROWS ? mergeRows(merged, true) : merged;
}

function heading({ name, role }: Participant): string {
  return name + (role === undefined ? '' : ` (${role})`);
}

function idsOf(row: SequenceRow): readonly number[] {
  return row.kind === 'mark' ? row.at : [...row.from, ...row.to];
}

/**
 * Merges each row into an equal earlier row, provided that this preserves the order of events at
 * each participant.
 */
function mergeRows(rows: readonly SequenceRow[], arrows: boolean): readonly SequenceRow[] {
  const out: SequenceRow[] = [];
  for (const row of rows) {
    const blocker = out.findLastIndex((above) => idsOf(above).some((id) => idsOf(row).includes(id)));
    const at =
      row.kind === 'arrow' ? blocker : out.findIndex((above, i) => i > blocker && combine(above, row) !== undefined);
    const above = out[at];
    const both = above !== undefined && (arrows || row.kind === 'mark') ? combine(above, row) : undefined;
    if (both === undefined) out.push(row);
    else out[at] = both;
  }
  return out;
}

function combine(a: SequenceRow, b: SequenceRow): SequenceRow | undefined {
  if (a.label !== b.label) return undefined;
  if (a.kind === 'mark' && b.kind === 'mark') return { ...a, at: [...a.at, ...b.at] };
  if (a.kind === 'mark' || b.kind === 'mark' || a.delivery !== b.delivery || a.note !== b.note) return undefined;
  if (a.from.length === 1 && a.from[0] === b.from[0]) return { ...a, to: [...a.to, ...b.to] };
  return a.to.length === 1 && a.to[0] === b.to[0] ? { ...a, from: [...a.from, ...b.from] } : undefined;
}

function minGap(participant: Participant): number {
  return Math.max(MIN_GAP, textWidth(heading(participant)) + 1);
}

/** Keeps the participants that appear first when there is no room for all of them. */
function fitParticipants(
  all: readonly Participant[],
  rows: readonly SequenceRow[],
  width: number,
): readonly Participant[] {
  const order = [...new Set([...rows.flatMap(idsOf), ...all.map(({ id }) => id)])];
  const needed = (subset: readonly Participant[]): number =>
    subset.reduce((sum, participant) => sum + minGap(participant), 2 * DEFAULT_GAP);
  let remaining = all;
  while (remaining.length > 2 && needed(remaining) > Math.max(width, remaining.length <= 6 ? width + DEFAULT_GAP : 0)) {
    const last = order.pop();
    remaining = remaining.filter(({ id }) => id !== last);
  }
  return remaining;
}

function restrictToParticipants(row: SequenceRow, shown: readonly Participant[]): readonly SequenceRow[] {
  const keep = (ids: readonly number[]): readonly number[] =>
    ids.filter((id) => shown.some((participant) => participant.id === id));
  if (row.kind === 'mark') return keep(row.at).length === 0 ? [] : [{ ...row, at: keep(row.at) }];
  const [from, to] = [keep(row.from), keep(row.to)];
  return from.length === 0 || to.length === 0 ? [] : [{ ...row, from, to }];
}

/**
 * The two positions between which an arrow's label is written: its shared end and the nearest other
 * end.
 */
function labelSpan({ from, to }: MessageArrow, position: (id: number) => number): readonly [number, number] {
  const [hub = 0, ...others] = (from.length === 1 ? [...from, ...to] : [...to, ...from]).map(position);
  const [nearest = hub] = others.sort((a, b) => Math.abs(a - hub) - Math.abs(b - hub) || b - a);
  return [Math.min(hub, nearest), Math.max(hub, nearest)];
}

/** The column of each lifeline. Gaps shrink first where no label needs the room. */
function layOut(
  shown: readonly Participant[],
  rows: readonly SequenceRow[],
  width: number,
): ReadonlyMap<number, number> {
  const gaps = shown.map((participant) => ({
    id: participant.id,
    min: minGap(participant),
    wanted: minGap(participant),
    size: 0,
  }));
  const last = gaps.at(-1);
  let margin = last?.min ?? 0;
  for (const row of rows) {
    const size = textWidth(sanitizeForTerminal(row.label));
    if (row.kind === 'mark') {
      margin = Math.max(margin, size + 2);
      continue;
    }
    margin = Math.max(margin, row.note.length + 2);
    const spanned = gaps.slice(...labelSpan(row, (id) => gaps.findIndex((gap) => gap.id === id)));
    const missing = Math.min(MAX_GAP, size + ARROW_PADDING) - spanned.reduce((sum, gap) => sum + gap.wanted, 0);
    if (spanned[0] !== undefined && missing > 0) spanned[0].wanted += missing;
  }
  const inner = gaps.slice(0, -1);
  for (const gap of inner) gap.size = Math.max(DEFAULT_GAP, gap.wanted + 1);
  for (let excess = inner.reduce((sum, gap) => sum + gap.size, margin - width); excess > 0; excess--) {
    const widest = inner.toSorted((a, b) => b.size - a.size);
    const gap = widest.find(({ size, wanted }) => size > wanted) ?? widest.find(({ size, min }) => size > min);
    if (gap !== undefined) gap.size--;
  }
  return new Map(gaps.map(({ id }, i) => [id, gaps.slice(0, i).reduce((x, gap) => x + gap.size, 0)]));
}

/** Returns the height of the row, which is that of the text beside it. */
function drawRow(canvas: Canvas, y: number, row: SequenceRow, columns: ReadonlyMap<number, number>): number {
  const drawLifelines = (at: number): void => {
    for (const x of columns.values()) canvas.put(at, x, '│', 'dim');
  };

  drawLifelines(y);
  const note = row.kind === 'arrow' ? drawArrow(canvas, y, row, columns) : drawMark(canvas, y, row, columns);
  for (const [i, line] of note.lines.entries()) {
    if (i > 0) drawLifelines(y + i);
    if (line.length > 0) canvas.put(y + i, note.column - 1, [' ', ...line]);
  }
  return note.lines.length;
}

/** Returns the text that goes beside the arrow: its note, and its label if that is too long. */
function drawArrow(canvas: Canvas, y: number, arrow: MessageArrow, columns: ReadonlyMap<number, number>): PlacedLabel {
  const column = (id: number): number => columns.get(id) as number;
  const [from, to] = [arrow.from.map(column), arrow.to.map(column)];
  const [left, right] = [Math.min(...from, ...to), Math.max(...from, ...to)];
  const style: TextStyle | undefined = arrow.delivery === 'lost' ? 'lost' : undefined;

  canvas.fill(y, left + 1, right, arrow.delivery === 'pending' ? '╌' : '─', style ?? 'dim');
  for (const x of from) canvas.put(y, x, x === left ? '├' : x === right ? '┤' : '┼', style ?? 'dim');
  const [rightHead, leftHead] = style === undefined ? ['▶', '◀'] : ['✗', '✗'];
  for (const x of to) {
    canvas.put(y, x, '│', 'dim');
    if (Math.min(...from) < x) canvas.put(y, x - 1, rightHead, style);
    if (Math.max(...from) > x) canvas.put(y, x + 1, leftHead, style);
  }

  const [start, end] = labelSpan(arrow, column);
  const size = lineWidth([arrow.label]);
  const fits = size <= end - start - ARROW_PADDING;
  if (fits) {
    const firstGap = Math.min(...[...columns.values()].filter((x) => x > start)) - start;
    canvas.put(y, start + Math.max(2, Math.floor((firstGap - size - 1) / 2)), ` ${arrow.label} `, style);
  }

  const text = [fits ? '' : arrow.label, arrow.note].filter((part) => part !== '').join(', ');
  if (text === '') return { column: 0, lines: [[]] };
  return placeLabel(
    [{ text, style: style ?? 'dim' }],
    [left, fits ? Math.max(...columns.values()) : right],
    [1, canvas.width - 1],
  );
}

function drawMark(canvas: Canvas, y: number, mark: EventMark, columns: ReadonlyMap<number, number>): PlacedLabel {
  const xs = mark.at.map((id) => columns.get(id) as number);
  for (const x of xs) canvas.put(y, x, '●', 'accent');
  return placeLabel([{ text: mark.label, style: 'accent' }], [Math.min(...xs), Math.max(...xs)], [1, canvas.width - 1]);
}
