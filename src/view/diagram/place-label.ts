import { maxOf } from '../../core/arrays.ts';
import { type Line, toPlainText } from '../block.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';

/** Text is not wrapped into fewer columns than this, if there is another place for it. */
const MIN_WRAP_WIDTH = 12;

/** A range of columns, with both ends included. */
type Columns = readonly [first: number, last: number];

export interface PlacedLabel {
  readonly column: number;
  /** The first line goes on the row of the labelled object, and is empty if there is no room. */
  readonly lines: readonly Line[];
}

/**
 * Places a label in `area` without cutting it: to the right or left of `object` if it fits, else
 * wrapped on the wider side, else below.
 */
export function placeLabel(label: Line, object: Columns, area: Columns): PlacedLabel {
  const [right, left] = [area[1] - object[1] - 1, object[0] - area[0] - 1];
  const onRight = lineWidth(label) <= right || right >= left;
  const room = onRight ? right : left;
  const longestWord = maxOf(
    toPlainText(label)
      .split(' ')
      .map((word) => lineWidth([word])),
    MIN_WRAP_WIDTH,
  );
  const isBeside = Math.min(lineWidth(label), longestWord) <= room;
  const lines = wrapLine(label, Math.max(2, isBeside ? room : area[1] - area[0] + 1));
  const size = maxOf(lines.map(lineWidth), 0);
  if (isBeside) return { column: onRight ? object[1] + 2 : object[0] - 1 - size, lines };
  return { column: Math.max(area[0], Math.min(object[0], area[1] + 1 - size)), lines: [[], ...lines] };
}
