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

// Draws a `LogGrid` as text: a table, and below it a legend of its marks. `layOutLogGrids` fits the most relevant
// columns into a picture, and `drawLogListing` draws all of them for the command `log`.
//
//     index  4        5      6
//     a      2 no-op  2 x=1  ≠(2 x=2)
//     b c    2 no-op  2 x=1  3 no-op
//     entries: term and change   ≠ conflicts with b   ( ) not known to be committed

/** For each line of a table, the indexes of the rows that it stands for. Above, b and c are one group. */
type RowGroups = ReturnType<typeof groupRows>;

interface TableWidths {
  /** The width of the first column, which has the nodes' names. */
  readonly names: number;
  readonly of: (column: LogColumn) => number;
}

const GAP = '  ';
const ELLIPSIS = `…${GAP}`;
const MAX_NAMES_WIDTH = 17;
/** In a listing of more nodes, rows that look alike are merged. */
const MAX_SEPARATE_ROWS = 9;
const HEADER_HEIGHT = 1;
const LEGEND_HEIGHT = 1;
const MARKS_IN_SHORT_LEGEND = 3;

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
    cells.map((cell) => textWidth(formatLogCell(cell)) + (cell.isDivergent ? '≠'.length : 0)),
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

/** Highlights the cells that differ from those in `before`, the grid of the previous step. */
function drawTable(
  grid: LogGrid,
  columns: readonly LogColumn[],
  groups: RowGroups,
  widths: TableWidths,
  before?: LogGrid,
): Line[] {
  const drawRow = (head: Line, cellOf: (column: LogColumn) => Line): Line => [
    ...fitLine(head, widths.names),
    ...columns.flatMap((column, i) => [
      GAP,
      styled(followsGap(columns, i) ? ELLIPSIS : '', 'dim'),
      ...fitLine(cellOf(column), widths.of(column)),
    ]),
  ];
  const drawGroup = (group: readonly number[]): Line =>
    drawRow(drawNames(grid, group), (column) => {
      const isChanged = group.some((row) => isChangedCell(column, row, before));
      return drawCell(column.cells[group[0] ?? 0], isChanged);
    });
  const header = drawRow([styled(grid.positionLabel, 'dim')], ({ label }) => [styled(label, 'dim')]);
  return [header, ...groups.map(drawGroup)];
}

const tableWidth = (columns: readonly LogColumn[], widths: TableWidths): number =>
  widths.names +
  sum(columns.map((column, i) => GAP.length + (followsGap(columns, i) ? ELLIPSIS.length : 0) + widths.of(column)));

const drawMarks = (marks: readonly string[]): Line => [styled(marks.join('   '), 'dim')];

/**
 * Gives the grids of a picture's steps the same column widths and number of lines, and returns a
 * function that draws one. To fit in `height`, it merges rows and then drops the legend. If that fails,
 * it draws no lines.
 */
export function layOutLogGrids(
  steps: readonly (LogGrid | undefined)[],
  width: number,
  height: number,
): (step: number) => readonly Line[] {
  const simplify = hideConstantTerm(steps.filter((grid) => grid !== undefined));
  const gridsByStep = steps.map((grid) => grid && simplify(grid));
  const grids = gridsByStep.filter((grid) => grid !== undefined);

  const merge = grids.some(({ rows }) => HEADER_HEIGHT + rows.length + LEGEND_HEIGHT > height);
  const groupsByGrid = new Map(grids.map((grid) => [grid, groupRows(grid, grid.columns, merge)]));
  const tableHeight = HEADER_HEIGHT + maxOf([...groupsByGrid.values()].map(({ length }) => length));
  if (tableHeight > height || grids.every(({ columns }) => columns.length === 0)) return () => [];

  const widths = sharedWidths(groupsByGrid);
  const drawStep = (step: number): readonly Line[] => {
    const grid = gridsByStep[step];
    if (grid === undefined) return [];
    const columns = columnsThatFit(grid, widths, width);
    const table = drawTable(grid, columns, groupsByGrid.get(grid) ?? [], widths, gridsByStep[step - 1]);
    return [...table, fitLegend(describeMarks(grid, columns), width)];
  };
  return (step) => {
    const lines = drawStep(step);
    const length = Math.min(height, tableHeight + LEGEND_HEIGHT);
    return Array.from({ length }, (_, i) => clipLine(lines[i] ?? [], width));
  };
}

/** Each position gets the width that it needs in any of the grids. */
function sharedWidths(groupsByGrid: ReadonlyMap<LogGrid, RowGroups>): TableWidths {
  const byPosition = new Map<number, number>();
  for (const { columns } of groupsByGrid.keys())
    for (const column of columns)
      byPosition.set(column.position, Math.max(columnWidth(column), byPosition.get(column.position) ?? 0));
  const names = maxOf([...groupsByGrid].map(([grid, groups]) => namesWidth(grid, groups)));
  return { names, of: ({ position }) => byPosition.get(position) ?? 0 };
}

/** Drops the least relevant columns until the table fits or has one left. */
function columnsThatFit({ columns }: LogGrid, widths: TableWidths, width: number): readonly LogColumn[] {
  let count = columns.length;
  while (count > 1 && tableWidth(inLogOrder(columns.slice(0, count)), widths) > width) count--;
  return inLogOrder(columns.slice(0, count));
}

/** A legend that is too long loses its last marks or, if that is not enough, its first instead. */
function fitLegend(marks: readonly string[], width: number): Line {
  const forms = [marks, marks.slice(0, MARKS_IN_SHORT_LEGEND)].map(drawMarks);
  return forms.find((line) => lineWidth(line) <= width) ?? drawMarks(marks.slice(1));
}

/** Draws all columns, in as many tables as the width requires. */
export function drawLogListing(grid: LogGrid, width: number): readonly Line[] {
  if (grid.columns.length === 0)
    return [[...drawNames(grid, [...grid.rows.keys()]), styled('  the log is empty', 'dim')]];

  // Merged names depend on the columns of each table, so they are assumed to be as wide as they can be.
  const hasManyRows = grid.rows.length > MAX_SEPARATE_ROWS;
  const names = hasManyRows ? MAX_NAMES_WIDTH : namesWidth(grid, groupRows(grid, [], false));
  const maxColumnWidth = Math.max(1, width - names - GAP.length);
  const columnWidths = new Map(grid.columns.map((column) => [column, Math.min(columnWidth(column), maxColumnWidth)]));
  const widths: TableWidths = { names, of: (column) => columnWidths.get(column) ?? 0 };

  const tables = splitIntoTables(inLogOrder(grid.columns), widths, width).flatMap((columns, i) => {
    // Entries that need a table each are not repeated for every node.
    const isOneWideEntry = columns.length === 1 && columns.every((column) => widths.of(column) > width / 2);
    const groups = groupRows(grid, columns, hasManyRows || isOneWideEntry);
    const table = drawTable(grid, columns, groups, { ...widths, names: namesWidth(grid, groups) });
    return i === 0 ? table : [[], ...table];
  });

  const marks = describeMarks(grid, grid.columns);
  const legendRows = lineWidth(drawMarks(marks)) > width ? [marks.slice(0, 1), marks.slice(1)] : [marks];
  return [...tables, ...legendRows.flatMap((row) => wrapLine(drawMarks(row), width))];
}

function splitIntoTables(columns: readonly LogColumn[], widths: TableWidths, width: number): readonly LogColumn[][] {
  const tables: LogColumn[][] = [];
  for (const column of columns) {
    const table = tables.at(-1);
    if (table !== undefined && tableWidth([...table, column], widths) <= width) table.push(column);
    else tables.push([column]);
  }
  return tables;
}
