import type { Line, StyledSpan, TableColumn } from './block.ts';
import { clipLine, lineWidth, wrapLine } from './line-layout.ts';

const GAP = 2;
const MIN_COLUMN_WIDTH = 6;

/**
 * Fits a table into `width` columns. Shrinkable columns are truncated first, starting with the
 * widest; then the widest text columns wrap; any remaining overflow is clipped.
 */
export function layOutTable(
  columns: readonly TableColumn[],
  rows: readonly (readonly Line[])[],
  width: number,
): readonly Line[] {
  const titles = columns.map((column): Line => [{ text: column.title, style: 'dim' }]);
  const allRows = columns.some((column) => column.title !== '') ? [titles, ...rows] : rows;
  const sizes = allRows.map((row) => columns.map((_, i) => lineWidth(row[i] ?? [])));
  const natural = columns.map((_, i) => sizes.reduce((max, row) => Math.max(max, row[i] ?? 0), 0));
  const widths = [...natural];
  shrinkColumns(widths, width, (i) => columns[i]?.shrink === true);
  const clipped = [...widths];
  shrinkColumns(widths, width, (i) => columns[i]?.align === 'left');
  // Fast path: most tables fit without wrapping or truncation.
  if (natural.every((size, i) => size === widths[i]) && totalWidth(widths) <= width)
    return allRows.map((row, r) => joinRow(row, sizes[r] ?? [], columns, widths));
  const out: Line[] = [];
  for (const row of allRows) {
    const parts = columns.map((_, i) => {
      const cell = clipLine(row[i] ?? [], clipped[i] ?? 0);
      return lineWidth(cell) <= (widths[i] ?? 0) ? [cell] : wrapLine(cell, widths[i] ?? 1);
    });
    const height = Math.max(1, ...parts.map((lines) => lines.length));
    for (let n = 0; n < height; n++) {
      const cells = parts.map((lines, i) => clipLine(lines[n] ?? [], widths[i] ?? 0));
      out.push(joinRow(cells, cells.map(lineWidth), columns, widths));
    }
  }
  return out.map((line) => clipLine(line, width));
}

function totalWidth(widths: readonly number[]): number {
  return widths.reduce((sum, w) => sum + w + GAP, -GAP);
}

/**
 * Narrows eligible columns, widest first and leftmost on ties, until the table fits or all are at
 * the minimum width.
 */
function shrinkColumns(widths: number[], width: number, canShrink: (index: number) => boolean): void {
  let excess = totalWidth(widths) - width;
  while (excess > 0) {
    let widest = -1;
    for (let i = 0; i < widths.length; i++) {
      const widthToExceed = widths[widest] ?? MIN_COLUMN_WIDTH;
      if (canShrink(i) && (widths[i] ?? 0) > widthToExceed) widest = i;
    }
    if (widest < 0) return;
    // Shrink to the next widest column in one step, so that a long value does not cost one
    // iteration per character.
    const next = Math.max(
      MIN_COLUMN_WIDTH,
      ...widths.filter((_, i) => i !== widest && canShrink(i)).map((w) => Math.min(w, (widths[widest] ?? 0) - 1)),
    );
    const step = Math.min(excess, (widths[widest] ?? 0) - next);
    widths[widest] = (widths[widest] ?? 0) - step;
    excess -= step;
  }
}

function joinRow(
  cells: readonly Line[],
  sizes: readonly number[],
  columns: readonly TableColumn[],
  widths: readonly number[],
): Line {
  const out: (string | StyledSpan)[] = [];
  columns.forEach(({ align }, i) => {
    const space = ' '.repeat((widths[i] ?? 0) - (sizes[i] ?? 0));
    const gap = i === 0 ? '' : ' '.repeat(GAP);
    if (align === 'left') out.push(gap, ...(cells[i] ?? []), space);
    else out.push(gap + space, ...(cells[i] ?? []));
  });
  return out;
}
