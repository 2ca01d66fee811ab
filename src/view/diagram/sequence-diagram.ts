import { maxOf, sum } from '../../core/arrays.ts';
import { formatCount } from '../../core/text.ts';
import { textWidth } from '../../core/text-width.ts';
import type { Line, TextStyle } from '../block.ts';
import { Canvas } from '../canvas.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';
import { type PlacedLabel, placeLabel } from './place-label.ts';

// Draws the sequence diagram of one operation, for `diagram compact`. Each participant has a vertical lifeline, and
// each row is an arrow or a mark. Rows refer to participants by `id`.
//
//     you           a (leader)         b             c
//     ├── put x 2 ─▶│                  │             │
//     │             ├─ AppendEntries ─▶│             │
//     │             ├─ AppendEntries ───────────────✗│ lost
//     │             ●                  ● on disk     │
//     │             │◀──── ack 6 ──────┤             │
//     │◀─── ok ─────┤                  │             │ 1.5 ms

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

/** A diagram with at most `FEW_PARTICIPANTS` is no wider than this. */
const PREFERRED_WIDTH = 72;
const FEW_PARTICIPANTS = 6;
/** Above this many rows, identical messages are merged into one row. */
const PREFERRED_ROWS = 9;
/** If the diagram exceeds this many rows after merging, its middle is omitted. */
const MAX_ROWS = 12;
/** A gap is the distance from a lifeline to the next. A long label widens it up to `MAX_GAP`. */
const MIN_GAP = 4;
const DEFAULT_GAP = 14;
const MAX_GAP = 30;
/** Columns of a gap that a label cannot use: the lifeline, and on each side a space and one column of the arrow. */
const ARROW_PADDING = 5;

export function drawSequenceDiagram(
  { participants, rows, ending }: SequenceDiagram,
  available: number,
): readonly Line[] {
  const width = participants.length <= FEW_PARTICIPANTS ? Math.min(available, PREFERRED_WIDTH) : available;
  const condensed = condenseRows(rows);
  const shown = fitParticipants(participants, condensed, width);
  const visible = condensed.flatMap((row) => restrictToParticipants(row, shown));
  // The notice of an omission takes a row itself.
  const omitted = visible.length > MAX_ROWS ? visible.length - MAX_ROWS + 1 : 0;
  visible.splice(MAX_ROWS / 2, omitted);
  const columns = placeLifelines(shown, visible, width);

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
  const merged = mergeRows(rows, { mergesArrows: false });
  return merged.length > PREFERRED_ROWS ? mergeRows(merged, { mergesArrows: true }) : merged;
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
function mergeRows(
  rows: readonly SequenceRow[],
  { mergesArrows }: { readonly mergesArrows: boolean },
): readonly SequenceRow[] {
  const out: SequenceRow[] = [];
  for (const row of rows) {
    const index = row.kind === 'mark' || mergesArrows ? findMergeTarget(out, row) : -1;
    const target = out[index];
    const merged = target && combine(target, row);
    if (merged === undefined) out.push(row);
    else out[index] = merged;
  }
  return out;
}

/**
 * The index of the row that `row` might join, or -1. It must not move above the last row that involves one of its
 * participants. An arrow can join only that very row, since they must share an end. A mark can join any row below it.
 */
function findMergeTarget(above: readonly SequenceRow[], row: SequenceRow): number {
  const lastRelated = above.findLastIndex((other) => idsOf(other).some((id) => idsOf(row).includes(id)));
  if (row.kind === 'arrow') return lastRelated;
  return above.findIndex((other, i) => i > lastRelated && combine(other, row) !== undefined);
}

/** One row for both, if they are equal marks, or equal arrows with the same sender or the same receiver. */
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
  const fits = (subset: readonly Participant[]): boolean => {
    // Besides the headings, there must be room for two ordinary gaps or, with few participants, for one.
    const roomForLabels = subset.length <= FEW_PARTICIPANTS ? DEFAULT_GAP : 2 * DEFAULT_GAP;
    return sum(subset.map(minGap)) + roomForLabels <= width;
  };
  const byFirstAppearance = [...new Set([...rows.flatMap(idsOf), ...all.map(({ id }) => id)])];
  let remaining = all;
  while (remaining.length > 2 && !fits(remaining)) {
    const last = byFirstAppearance.pop();
    remaining = remaining.filter(({ id }) => id !== last);
  }
  return remaining;
}

/** The row without the participants that are not shown. Empty if too little of it remains. */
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
  // The hub is the shared end: the sender of a broadcast, or the receiver of several replies. A tie goes to the right.
  const [hub = 0, ...others] = (from.length === 1 ? [...from, ...to] : [...to, ...from]).map(position);
  const [nearest = hub] = others.sort((a, b) => Math.abs(a - hub) - Math.abs(b - hub) || b - a);
  return [Math.min(hub, nearest), Math.max(hub, nearest)];
}

/** The space to the right of a participant's lifeline. */
interface Gap {
  readonly id: number;
  /** The width that the participant's heading needs. */
  readonly min: number;
  /** The width that the heading and the labels of the arrows need. */
  wanted: number;
  width: number;
}

/** The column of each lifeline. If the diagram is too wide, gaps shrink first where no label needs the room. */
function placeLifelines(
  shown: readonly Participant[],
  rows: readonly SequenceRow[],
  width: number,
): ReadonlyMap<number, number> {
  const gaps = measureGaps(shown, rows);
  const innerGaps = gaps.slice(0, -1);
  // Each gap starts with a column to spare, and the loop below takes the excess back one column at a time.
  for (const gap of innerGaps) gap.width = Math.max(DEFAULT_GAP, gap.wanted + 1);

  // After the last lifeline come its heading, the labels of marks and the notes of arrows. The last two start two
  // columns from it.
  const textWidths = rows.map((row) => (row.kind === 'mark' ? lineWidth([row.label]) : row.note.length) + 2);
  const rightMargin = maxOf(textWidths, gaps.at(-1)?.min ?? 0);
  const totalWidth = (some: readonly Gap[]): number => sum(some.map((gap) => gap.width));
  for (let excess = totalWidth(innerGaps) + rightMargin - width; excess > 0; excess--) {
    const widestFirst = innerGaps.toSorted((a, b) => b.width - a.width);
    const shrinkable =
      widestFirst.find((gap) => gap.width > gap.wanted) ?? widestFirst.find((gap) => gap.width > gap.min);
    if (shrinkable !== undefined) shrinkable.width--;
  }
  return new Map(gaps.map(({ id }, i) => [id, totalWidth(gaps.slice(0, i))]));
}

/** If the gaps that a label spans are too narrow for it, the first of them wants the rest. */
function measureGaps(shown: readonly Participant[], rows: readonly SequenceRow[]): readonly Gap[] {
  const gaps = shown.map((each): Gap => ({ id: each.id, min: minGap(each), wanted: minGap(each), width: 0 }));
  const indexOf = (id: number): number => gaps.findIndex((gap) => gap.id === id);
  for (const row of rows) {
    if (row.kind === 'mark') continue;
    const spanned = gaps.slice(...labelSpan(row, indexOf));
    const needed = Math.min(MAX_GAP, lineWidth([row.label]) + ARROW_PADDING);
    const missing = needed - sum(spanned.map(({ wanted }) => wanted));
    if (spanned[0] !== undefined && missing > 0) spanned[0].wanted += missing;
  }
  return gaps;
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
  const isLost = arrow.delivery === 'lost';
  const style: TextStyle | undefined = isLost ? 'lost' : undefined;
  const tailAt = (x: number): string => {
    if (x === left) return '├';
    return x === right ? '┤' : '┼';
  };

  canvas.fill(y, left + 1, right, arrow.delivery === 'pending' ? '╌' : '─', style ?? 'dim');
  for (const x of from) canvas.put(y, x, tailAt(x), style ?? 'dim');
  const [rightHead, leftHead] = isLost ? ['✗', '✗'] : ['▶', '◀'];
  // A receiver gets a head on each side on which it has a sender.
  for (const x of to) {
    canvas.put(y, x, '│', 'dim');
    if (Math.min(...from) < x) canvas.put(y, x - 1, rightHead, style);
    if (Math.max(...from) > x) canvas.put(y, x + 1, leftHead, style);
  }

  const [start, end] = labelSpan(arrow, column);
  const size = lineWidth([arrow.label]);
  const fits = size <= end - start - ARROW_PADDING;
  if (fits) {
    // The label is centred between the first two lifelines. A longer one runs on to the right.
    const firstGap = Math.min(...[...columns.values()].filter((x) => x > start)) - start;
    canvas.put(y, start + Math.max(2, Math.floor((firstGap - size - 1) / 2)), ` ${arrow.label} `, style);
  }

  const text = [fits ? '' : arrow.label, arrow.note].filter((part) => part !== '').join(', ');
  if (text === '') return { column: 0, lines: [[]] };
  // A label stays next to its arrow, whereas a note alone is lined up after the last lifeline.
  const last = fits ? Math.max(...columns.values()) : right;
  // The text goes beside the first range of columns, within the second.
  return placeLabel([{ text, style: style ?? 'dim' }], [left, last], [1, canvas.width - 1]);
}

function drawMark(canvas: Canvas, y: number, mark: EventMark, columns: ReadonlyMap<number, number>): PlacedLabel {
  const xs = mark.at.map((id) => columns.get(id) as number);
  for (const x of xs) canvas.put(y, x, '●', 'accent');
  return placeLabel([{ text: mark.label, style: 'accent' }], [Math.min(...xs), Math.max(...xs)], [1, canvas.width - 1]);
}
