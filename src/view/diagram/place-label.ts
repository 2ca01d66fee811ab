import { maxOf } from '../../core/arrays.ts';
import { type Line, toPlainText } from '../block.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';

/** Text is not wrapped into fewer columns than this, if there is another place for it. */
const MIN_WRAP_WIDTH = 12;
/** The columns between an object and a label beside it. */
const GAP = 1;

/** A range of columns, with both ends included. */
type Columns = readonly [first: number, last: number];

export interface PlacedLabel {
  readonly column: number;
  /** The first line goes on the row of the labelled object, and is empty if there is no room. */
  readonly lines: readonly Line[];
}

/**
 * Places a label in an area without cutting it: to the right or left of an object if it fits, else
 * wrapped on the wider side, else below.
 */
export function placeLabel(
  label: Line,
  [objectFirst, objectLast]: Columns,
  [areaFirst, areaLast]: Columns,
): PlacedLabel {
  const roomOnRight = areaLast - objectLast - GAP;
  const roomOnLeft = objectFirst - areaFirst - GAP;
  const isOnRight = lineWidth(label) <= roomOnRight || roomOnRight >= roomOnLeft;
  const room = isOnRight ? roomOnRight : roomOnLeft;

  const words = toPlainText(label).split(' ');
  const narrowestWrap = maxOf(
    words.map((word) => lineWidth([word])),
    MIN_WRAP_WIDTH,
  );
  const isBeside = lineWidth(label) <= room || narrowestWrap <= room;
  const lines = wrapLine(label, Math.max(2, isBeside ? room : areaLast - areaFirst + 1));
  const width = maxOf(lines.map(lineWidth), 0);
  if (isBeside) return { column: isOnRight ? objectLast + 1 + GAP : objectFirst - GAP - width, lines };

  // Below the object, the label starts where the object does, or as far to the left as it must to fit.
  return { column: Math.max(areaFirst, Math.min(objectFirst, areaLast + 1 - width)), lines: [[], ...lines] };
}
