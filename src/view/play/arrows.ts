import { type Line, styled, type TextStyle } from '../block.ts';
import type { Canvas } from '../canvas.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';
import type { PlayMessage } from '../view-model.ts';
import { type Lane, laneOf } from './lanes.ts';

/** Messages with one label, from one sender or to one receiver. Places are columns. */
export interface Arrow {
  readonly label: string;
  readonly hops: readonly Hop[];
}

interface Hop {
  readonly from: number;
  /** The receiver's lane, or the place at which the link dropped the message. */
  readonly to: number;
  readonly receiver: number;
  readonly isLost: boolean;
}

/** Makes one arrow of each message or, with `merge`, of each broadcast and each set of replies. Lost messages never share one with delivered ones. */
export function toArrows(
  messages: readonly PlayMessage[],
  lanes: readonly Lane[],
  dividers: readonly number[],
  merge: boolean,
): readonly Arrow[] {
  const arrows: { readonly label: string; readonly hops: Hop[] }[] = [];
  for (const { from, to, label, lostAt } of messages) {
    const [sender, receiver] = [laneOf(lanes, from), laneOf(lanes, to)];
    if (sender === undefined || receiver === undefined || sender === receiver) continue;
    const end = lostAt === 'link' ? lossColumn(sender.column, receiver, dividers) : receiver.column;
    const hop = { from: sender.column, to: end, receiver: receiver.column, isLost: lostAt !== undefined };
    const shares = (hops: readonly Hop[]): boolean =>
      hops[0]?.isLost === hop.isLost &&
      (hops.every((other) => other.from === hop.from) || hops.every((other) => other.to === hop.to));
    const joins = merge || sender.kind === 'others' || receiver.kind === 'others';
    const earlier = joins ? arrows.findLast((arrow) => arrow.label === label && shares(arrow.hops)) : undefined;
    if (earlier === undefined) arrows.push({ label, hops: [hop] });
    else earlier.hops.push(hop);
  }
  return arrows;
}

/** A dropped message stops at the partition, or else short of its receiver. */
function lossColumn(from: number, { column, width }: Lane, dividers: readonly number[]): number {
  const crossed = dividers.filter((divider) => divider > Math.min(from, column) && divider < Math.max(from, column));
  return (
    (from < column ? crossed.at(-1) : crossed[0]) ??
    column - Math.sign(column - from) * Math.min(4, Math.floor(width / 2))
  );
}

/** A label is never cut. It goes inside its arrow, else beside it, else on rows above it. */
function placeLabel(
  { label, hops }: Arrow,
  width: number,
): { readonly column: number; readonly above: readonly Line[] } {
  const size = lineWidth([label]) + 2;
  const marks = [...new Set(hops.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
  const [first = 0, last = 0, sender = 0] = [marks[0], marks.at(-1), hops[0]?.from];
  const inside = marks.slice(1).flatMap((right, i) => {
    const left = marks[i] ?? 0;
    const spare = right - left - 3 - size;
    const margin = Math.min(4, Math.floor(spare / 2));
    return spare < 0 ? [] : [right <= sender ? right - 1 - margin - size : left + 2 + margin];
  });
  inside.sort((a, b) => Math.abs(a - sender) - Math.abs(b - sender));
  const beside = [last + 1, first - size].filter((column) => column >= NUMBER_WIDTH && column + size <= width + 1);
  const column = inside[0] ?? (sender === first ? beside.at(0) : beside.at(-1));
  if (column !== undefined) return { column, above: [] };
  return {
    column: Math.max(NUMBER_WIDTH, Math.min(first, width - size)),
    above: wrapLine([label], Math.max(2, width - NUMBER_WIDTH - 2)),
  };
}

/** The columns on the left that are kept for step numbers. */
export const NUMBER_WIDTH = 2;

export const arrowHeight = (arrow: Arrow, width: number): number => placeLabel(arrow, width).above.length + 1;

/** The arrows of the current step are heavy, so that they stand out without colour. */
export function drawArrow(canvas: Canvas, top: number, arrow: Arrow, isCurrent: boolean): void {
  const { column, above } = placeLabel(arrow, canvas.width);
  const row = top + above.length;
  const styleOf = (isLost: boolean): TextStyle => (!isCurrent ? 'dim' : isLost ? 'lost' : 'accent');
  // A dotted line shows where a dropped message was going.
  for (const { to, receiver } of arrow.hops)
    canvas.fill(row, Math.min(to, receiver) + 1, Math.max(to, receiver), '┈', 'dim');
  const { hops } = arrow;
  for (const { from, to, isLost } of hops)
    canvas.fill(row, Math.min(from, to) + 1, Math.max(from, to), isCurrent ? '━' : '─', styleOf(isLost));
  for (const { from, to, isLost } of hops) {
    canvas.put(row, from, '●', styleOf(false));
    canvas.put(row, to - Math.sign(to - from), to > from ? '▶' : '◀', styleOf(isLost));
    canvas.put(row, to, isLost ? '✗' : '│', isLost ? styleOf(true) : 'dim');
  }
  for (const [i, line] of above.entries()) canvas.put(top + i, column, [' ', ...line, ' ']);
  if (above.length === 0) canvas.put(row, column, [styled(` ${arrow.label} `, isCurrent ? 'strong' : 'dim')]);
}
