import type { Line, TextStyle } from './block.ts';
import { BLANK_CELL, cellsToLine, type StyledCell, toStyledCells } from './line-layout.ts';

/**
 * A grid of character cells with zero-based coordinates. Rows are added on demand, and text outside
 * the width is clipped.
 */
export class Canvas {
  readonly width: number;
  // A wide character fills its second column with `undefined`.
  private readonly rows: (StyledCell | undefined)[][] = [];

  constructor(width: number) {
    this.width = width;
  }

  /** Writes text over the existing cells and returns the column after it. */
  put(row: number, column: number, line: Line | string, style?: TextStyle): number {
    const lineCells = toStyledCells(
      typeof line === 'string' ? [style === undefined ? line : { text: line, style }] : line,
    );
    let at = column;
    for (const cell of lineCells) {
      if (at >= 0 && at + cell.columns <= this.width) this.set(row, at, cell);
      at += cell.columns;
    }
    return at;
  }

  /** Fills the columns from `from` (inclusive) to `to` (exclusive) with a single-width glyph. */
  fill(row: number, from: number, to: number, glyph: string, style?: TextStyle): void {
    const cell: StyledCell = { text: glyph, columns: 1, style };
    for (let at = Math.max(0, from); at < Math.min(to, this.width); at++) this.set(row, at, cell);
  }

  lines(): Line[] {
    return this.rows.map((row) => cellsToLine(row.filter((cell) => cell !== undefined)));
  }

  private set(row: number, column: number, cell: StyledCell): void {
    while (this.rows.length <= row) this.rows.push([]);
    const cells = this.rows[row];
    if (cells === undefined) return;
    while (cells.length < column) cells.push(BLANK_CELL);

    // Overwriting half of a wide character turns its other half into a space.
    const after = column + cell.columns;
    if (isSecondHalf(cells, column)) cells[column - 1] = BLANK_CELL;
    if (after < cells.length && isSecondHalf(cells, after)) cells[after] = BLANK_CELL;

    cells[column] = cell;
    if (cell.columns === 2) cells[column + 1] = undefined;
  }
}

/** True if a wide character starts in the column before this one. */
function isSecondHalf(cells: readonly (StyledCell | undefined)[], column: number): boolean {
  return cells[column] === undefined && cells[column - 1]?.columns === 2;
}
