import type { Line, StyledSpan, TableColumn } from './block.ts';
import { clipLine, lineWidth, wrapLine } from './line-layout.ts';

const GAP = 2;
const MIN_COLUMN_WIDTH = 6;

/**
 * Fits a table into `width` terminal columns. Columns with `shrink` are truncated first, starting with the widest;
 * then the widest left-aligned columns wrap; any remaining overflow is clipped.
 */
export function layOutTable(
  columns: readonly TableColumn[],
  rows: readonly (readonly Line[])[],
  width: number,
): readonly Line[] {
  const titles = columns.map((column): Line => [{ text: column.title, style: 'dim' }]);
  const allRows = columns.some((column) => column.title !== '') ? [titles, ...rows] : rows;
  const cellWidthsByRow = allRows.map((row) => columns.map((_, i) => lineWidth(row[i] ?? [])));
  const naturalWidths = columns.map((_, i) => cellWidthsByRow.reduce((max, row) => Math.max(max, row[i] ?? 0), 0));
  if (totalWidth(naturalWidths) <= width)
    return allRows.map((row, r) => joinRow(row, cellWidthsByRow[r] ?? [], columns, naturalWidths));

  const truncatedWidths = shrinkColumns(naturalWidths, width, (i) => columns[i]?.shrink === true);
  const wrappedWidths = shrinkColumns(truncatedWidths, width, (i) => columns[i]?.align === 'left');
  return allRows.flatMap((row) => {
    const cells = truncatedWidths.map((limit, i) => clipLine(row[i] ?? [], limit));
    return wrapRow(cells, columns, wrappedWidths).map((line) => clipLine(line, width));
  });
}

/** Draws a row on as many lines as its tallest cell needs. */
function wrapRow(cells: readonly Line[], columns: readonly TableColumn[], widths: readonly number[]): readonly Line[] {
  const linesByCell = cells.map((cell, i) => {
    const width = widths[i] ?? 0;
    return lineWidth(cell) <= width ? [cell] : wrapLine(cell, width);
  });
  const height = Math.max(1, ...linesByCell.map((lines) => lines.length));
  return Array.from({ length: height }, (_, n) => {
    const pieces = linesByCell.map((lines, i) => clipLine(lines[n] ?? [], widths[i] ?? 0));
    return joinRow(pieces, pieces.map(lineWidth), columns, widths);
  });
}

function totalWidth(widths: readonly number[]): number {
  return widths.reduce((sum, w) => sum + w + GAP, -GAP);
}

/**
 * Narrows eligible columns, widest first and leftmost on ties, until the table fits or all are at
 * the minimum width.
 */
function shrinkColumns(
  original: readonly number[],
  width: number,
  canShrink: (index: number) => boolean,
): readonly number[] {
  const widths = [...original];
  let excess = totalWidth(widths) - width;
  while (excess > 0) {
    let widest = -1;
    for (let i = 0; i < widths.length; i++) {
      const widthToExceed = widths[widest] ?? MIN_COLUMN_WIDTH;
      if (canShrink(i) && (widths[i] ?? 0) > widthToExceed) widest = i;
    }
    if (widest < 0) break;

    // Shrink to the next widest column in one step, so that a long value does not cost one iteration per character.
    const current = widths[widest] ?? 0;
    const nextWidest = Math.max(MIN_COLUMN_WIDTH, ...widths.filter((_, i) => i !== widest && canShrink(i)));
    const step = Math.min(excess, Math.max(1, current - nextWidest));
    widths[widest] = current - step;
    excess -= step;
  }
  return widths;
}

/** Pads each cell, which must be a single line, to the width of its column. */
function joinRow(
  cells: readonly Line[],
  cellWidths: readonly number[],
  columns: readonly TableColumn[],
  widths: readonly number[],
): Line {
  const out: (string | StyledSpan)[] = [];
  columns.forEach(({ align }, i) => {
    const space = ' '.repeat((widths[i] ?? 0) - (cellWidths[i] ?? 0));
    const gap = i === 0 ? '' : ' '.repeat(GAP);
    if (align === 'left') out.push(gap, ...(cells[i] ?? []), space);
    else out.push(gap + space, ...(cells[i] ?? []));
  });
  return out;
}
