import { type Line, styled, type TextStyle } from '../block.ts';
import type { Canvas } from '../canvas.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';
import type { PlayMessage } from '../view-model.ts';
import { type Lane, laneOf } from './lanes.ts';

// Draws the messages of a play as arrows between its lanes. Here a broadcast reached one node, and its other message
// was dropped at a partition:
//
//     ●─── AppendEntries ──▶│          ╳          │
//     ●───── AppendEntries ───────────▶✗┈┈┈┈┈┈┈┈┈┈│

/** Messages with one label, from one sender or to one receiver, which are drawn on one row. */
export interface Arrow {
  readonly label: string;
  readonly hops: readonly Hop[];
}

/** One message of an arrow. Its places are columns. */
interface Hop {
  readonly from: number;
  /** The receiver's lane, or the place at which the link dropped the message. */
  readonly to: number;
  readonly receiver: number;
  readonly isLost: boolean;
}

/** The columns on the left that are kept for step numbers. */
export const NUMBER_WIDTH = 2;
/** A message that is dropped away from any partition stops at most this far from its receiver. */
const MAX_LOSS_DISTANCE = 4;
/** A label inside a long arrow is at most this much further from the sender's end than it must be. */
const MAX_LABEL_MARGIN = 4;

/**
 * Makes one arrow of each message or, with `merge`, of each broadcast and each set of replies. Messages from or to the
 * `others` lane are merged in any case. `dividers` are the columns of the partition.
 */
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

    const mayMerge = merge || sender.kind === 'others' || receiver.kind === 'others';
    const earlier = mayMerge ? arrows.findLast((arrow) => arrow.label === label && canJoin(arrow, hop)) : undefined;
    if (earlier === undefined) arrows.push({ label, hops: [hop] });
    else earlier.hops.push(hop);
  }
  return arrows;
}

/** The hops of an arrow have one end in common, and are either all lost or all delivered. */
function canJoin({ hops }: Arrow, hop: Hop): boolean {
  if (hops[0]?.isLost !== hop.isLost) return false;
  return hops.every(({ from }) => from === hop.from) || hops.every(({ to }) => to === hop.to);
}

/** A dropped message stops at the last divider before its receiver, or else just short of the receiver. */
function lossColumn(from: number, receiver: Lane, dividers: readonly number[]): number {
  const to = receiver.column;
  const crossed = dividers.filter((divider) => divider > Math.min(from, to) && divider < Math.max(from, to));
  const lastCrossed = from < to ? crossed.at(-1) : crossed[0];
  const distance = Math.min(MAX_LOSS_DISTANCE, Math.floor(receiver.width / 2));
  return lastCrossed ?? to - Math.sign(to - from) * distance;
}

interface LabelPlace {
  readonly column: number;
  /** The label's lines, if it goes above the arrow. Empty if it is on the arrow's row. */
  readonly above: readonly Line[];
}

/** A label is never cut. It goes inside its arrow, else beside it, else on rows above it. */
function placeLabel({ label, hops }: Arrow, width: number): LabelPlace {
  // The label has a space on each side.
  const size = lineWidth([label]) + 2;
  const ends = [...new Set(hops.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
  const leftEnd = ends[0] ?? 0;
  const rightEnd = ends.at(-1) ?? 0;
  const sender = hops[0]?.from ?? 0;

  const inside = findColumnInside(ends, sender, size);
  if (inside !== undefined) return { column: inside, above: [] };

  // The side away from the sender is preferred. The space after the label may be off the screen.
  const [onLeft, onRight] = [leftEnd - size, rightEnd + 1];
  const sides = sender === leftEnd ? [onRight, onLeft] : [onLeft, onRight];
  const beside = sides.find((column) => column >= NUMBER_WIDTH && column + size <= width + 1);
  if (beside !== undefined) return { column: beside, above: [] };

  return {
    column: Math.max(NUMBER_WIDTH, Math.min(leftEnd, width - size)),
    above: wrapLine([label], Math.max(2, width - NUMBER_WIDTH - 2)),
  };
}

/** The column nearest to the sender at which a label fits between two neighbouring `ends` of hops. */
function findColumnInside(ends: readonly number[], sender: number, size: number): number | undefined {
  const columns = ends.slice(1).flatMap((right, i) => {
    // The column next to each end stays free for an arrowhead.
    const first = (ends[i] ?? 0) + 2;
    const last = right - 1 - size;
    if (last < first) return [];
    const margin = Math.min(MAX_LABEL_MARGIN, Math.floor((last - first) / 2));
    const isLeftOfSender = right <= sender;
    return [isLeftOfSender ? last - margin : first + margin];
  });
  return columns.sort((a, b) => Math.abs(a - sender) - Math.abs(b - sender))[0];
}

export const arrowHeight = (arrow: Arrow, width: number): number => placeLabel(arrow, width).above.length + 1;

/** The arrows of the current step are heavy, so that they stand out without colour. */
export function drawArrow(canvas: Canvas, top: number, arrow: Arrow, isCurrent: boolean): void {
  const { hops, label } = arrow;
  const { column, above } = placeLabel(arrow, canvas.width);
  const row = top + above.length;
  const usualStyle: TextStyle = isCurrent ? 'accent' : 'dim';
  const lostStyle: TextStyle = isCurrent ? 'lost' : 'dim';

  // Hops overlap, so all lines are drawn before any ends. A dotted line shows where a dropped message was going.
  for (const { to, receiver } of hops) canvas.fill(row, Math.min(to, receiver) + 1, Math.max(to, receiver), '┈', 'dim');
  for (const { from, to, isLost } of hops)
    canvas.fill(
      row,
      Math.min(from, to) + 1,
      Math.max(from, to),
      isCurrent ? '━' : '─',
      isLost ? lostStyle : usualStyle,
    );
  for (const { from, to, isLost } of hops) {
    canvas.put(row, from, '●', usualStyle);
    canvas.put(row, to - Math.sign(to - from), to > from ? '▶' : '◀', isLost ? lostStyle : usualStyle);
    canvas.put(row, to, isLost ? '✗' : '│', isLost ? lostStyle : 'dim');
  }

  for (const [i, line] of above.entries()) canvas.put(top + i, column, [' ', ...line, ' ']);
  if (above.length === 0) canvas.put(row, column, [styled(` ${label} `, isCurrent ? 'strong' : 'dim')]);
}
