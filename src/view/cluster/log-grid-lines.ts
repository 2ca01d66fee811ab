import { maxOf, sum } from '../../core/arrays.ts';
import { textWidth } from '../../core/text-width.ts';
import { type Line, styled } from '../block.ts';
import { clipLine, fitLine, joinLines, lineWidth, wrapLine } from '../line-layout.ts';
import { isDown } from '../view-model.ts';
import {
  describeMarks,
  followsGap,
  formatLogCell,
  groupRows,
  hideConstantTerm,
  inLogOrder,
  isChangedCell,
  type LogCell,
  type LogColumn,
  type LogGrid,
} from './log-grid.ts';

// The log grid as text:
//
//     index  4        5      6
//     a      2 no-op  2 x=1  ≠(2 x=2)
//     b c    2 no-op  2 x=1  3 no-op

type RowGroups = ReturnType<typeof groupRows>;

const GAP = '  ';
const ELLIPSIS = `…${GAP}`;
const MAX_NAMES_WIDTH = 17;
/** In a listing of more nodes, rows that look alike are merged. */
const MAX_SEPARATE_ROWS = 9;

function drawCell(cell: LogCell | undefined, isChanged = false): Line {
  if (cell === undefined) return [];
  const text = formatLogCell(cell);
  if (cell.isDivergent) return [styled(`≠${text}`, 'fail')];
  if (cell.kind === 'lost')
    return [styled(formatLogCell({ ...cell, kind: 'committed' }), 'struck'), styled(' (lost)', 'lost')];
  if (isChanged) return [styled(text, 'accent')];
  return cell.kind === 'committed'
    ? [styled(cell.term, 'key'), text.slice(cell.term.length)]
    : [styled(text, cell.kind === 'uncommitted' ? 'unknown' : 'dim')];
}

const columnWidth = ({ label, cells }: LogColumn): number =>
  maxOf(
    cells.map((cell) => textWidth(formatLogCell(cell)) + Number(cell.isDivergent)),
    label.length,
  );

function drawNames({ rows }: LogGrid, group: readonly number[]): Line {
  const nodes = group.flatMap((row) => rows[row] ?? []);
  const names = joinLines(
    nodes.map((node) => [styled(node.name, 'node'), isDown(node) ? styled('✗', 'fault') : '']),
    ' ',
  );
  return lineWidth(names) <= MAX_NAMES_WIDTH || nodes.length === 1
    ? clipLine(names, MAX_NAMES_WIDTH)
    : [`${nodes.length} nodes`];
}

const namesWidth = (grid: LogGrid, groups: RowGroups): number =>
  maxOf(
    groups.map((group) => lineWidth(drawNames(grid, group))),
    grid.positionLabel.length,
  );

function drawTable(
  grid: LogGrid,
  columns: readonly LogColumn[],
  groups: RowGroups,
  left: number,
  widthOf: typeof columnWidth,
  before?: LogGrid,
): Line[] {
  const widths = columns.map(widthOf);
  const drawRow = (head: Line, cellOf: (column: LogColumn) => Line): Line => [
    ...fitLine(head, left),
    ...columns.flatMap((column, i) => [
      GAP,
      styled(followsGap(columns, i) ? ELLIPSIS : '', 'dim'),
      ...fitLine(cellOf(column), widths[i] ?? 0),
    ]),
  ];
  return [
    drawRow([styled(grid.positionLabel, 'dim')], ({ label }) => [styled(label, 'dim')]),
    ...groups.map((group) =>
      drawRow(drawNames(grid, group), (column) =>
        drawCell(
          column.cells[group[0] ?? 0],
          group.some((row) => isChangedCell(column, row, before)),
        ),
      ),
    ),
  ];
}

const tableWidth = (columns: readonly LogColumn[], left: number, widthOf: typeof columnWidth): number =>
  left + sum(columns.map((column, i) => GAP.length + (followsGap(columns, i) ? ELLIPSIS.length : 0) + widthOf(column)));

const drawMarks = (marks: readonly string[]): Line => [styled(marks.join('   '), 'dim')];

/**
 * Gives the grids of a picture's steps the same column widths and number of lines, and returns a
 * function that draws one. To fit in `height`, it merges rows and then drops the key. If that fails,
 * it draws no lines.
 */
export function layOutLogGrids(
  steps: readonly (LogGrid | undefined)[],
  width: number,
  height: number,
): (step: number) => readonly Line[] {
  const simplify = hideConstantTerm(steps.filter((grid) => grid !== undefined));
  const grids = steps.map((grid) => grid && simplify(grid));
  const drawn = grids.filter((grid) => grid !== undefined);
  const widths = new Map<number, number>();
  for (const column of drawn.flatMap(({ columns }) => columns))
    widths.set(column.position, Math.max(columnWidth(column), widths.get(column.position) ?? 0));
  const widthOf = ({ position }: LogColumn): number => widths.get(position) ?? 0;
  const merge = drawn.some(({ rows }) => rows.length + 2 > height);
  const groups = new Map(drawn.map((grid) => [grid, groupRows(grid, grid.columns, merge)]));
  const left = maxOf([...groups].map(([grid, rows]) => namesWidth(grid, rows)));
  const needed = 1 + maxOf([...groups.values()].map(({ length }) => length));
  const draw = (grid: LogGrid, before: LogGrid | undefined): readonly Line[] => {
    let count = grid.columns.length;
    while (count > 1 && tableWidth(inLogOrder(grid.columns.slice(0, count)), left, widthOf) > width) count--;
    const columns = inLogOrder(grid.columns.slice(0, count));
    const marks = describeMarks(grid, columns);
    const key =
      [marks, marks.slice(0, 3)].map(drawMarks).find((line) => lineWidth(line) <= width) ?? drawMarks(marks.slice(1));
    return [...drawTable(grid, columns, groups.get(grid) ?? [], left, widthOf, before), key];
  };
  return (step) => {
    if (widths.size === 0 || needed > height) return [];
    const grid = grids[step];
    const lines = grid === undefined ? [] : draw(grid, grids[step - 1]);
    return Array.from({ length: Math.min(height, needed + 1) }, (_, i) => clipLine(lines[i] ?? [], width));
  };
}

/** Draws all columns, in as many tables as the width requires. */
export function drawLogListing(grid: LogGrid, width: number): readonly Line[] {
  const merge = grid.rows.length > MAX_SEPARATE_ROWS;
  const left = merge ? MAX_NAMES_WIDTH : namesWidth(grid, groupRows(grid, [], false));
  const bands: LogColumn[][] = [];
  const widths = new Map(
    grid.columns.map((column) => [column, Math.min(columnWidth(column), Math.max(1, width - left - GAP.length))]),
  );
  const widthOf = (column: LogColumn): number => widths.get(column) ?? 0;
  for (const column of inLogOrder(grid.columns)) {
    const band = bands.at(-1);
    if (band !== undefined && tableWidth([...band, column], left, widthOf) <= width) band.push(column);
    else bands.push([column]);
  }
  if (bands.length === 0) return [[...drawNames(grid, [...grid.rows.keys()]), styled('  the log is empty', 'dim')]];
  // Entries that need a table each are not repeated for every node.
  const isMerged = (band: readonly LogColumn[]): boolean =>
    merge || (band.length === 1 && sum(band.map(widthOf)) > width / 2);
  const tables = bands.flatMap((band, i) => {
    const groups = groupRows(grid, band, isMerged(band));
    return [...(i === 0 ? [] : [[]]), ...drawTable(grid, band, groups, namesWidth(grid, groups), widthOf)];
  });
  const marks = describeMarks(grid, grid.columns);
  const key = lineWidth(drawMarks(marks)) > width ? [marks.slice(0, 1), marks.slice(1)] : [marks];
  return [...tables, ...key.flatMap((part) => wrapLine(drawMarks(part), width))];
}
