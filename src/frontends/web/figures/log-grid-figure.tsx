// biome-ignore-all lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll the grid
import { Fragment, type ReactElement, useLayoutEffect, useRef } from 'react';
import { maxOf } from '../../../core/arrays.ts';
import { textWidth } from '../../../core/text-width.ts';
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
} from '../../../view/cluster/log-grid.ts';
import { isDown } from '../../../view/view-model.ts';
import { useSize } from './use-size.ts';
import { useWidth } from './use-width.ts';
import '../styles/log-grid.css';

// The replicated logs as a table, with a row for each node and a column for each log position. A cell is one entry,
// coloured by its term. `grid.columns` has the most relevant first, so a narrow figure draws a prefix of them, sorted
// by position, with "…" where positions are left out. If room is short, nodes whose logs look alike share a row.

// These sizes are in em, and match log-grid.css.
const ROW_HEIGHT = 1.9;
const HEADER_HEIGHT = 1.5;
const CHARACTER_WIDTH = 0.61;
const GAP_WIDTH = 1.5;

// The room around the text of a cell and of a row's names, in characters.
const CELL_PADDING = 2.5;
const NAMES_PADDING = 1.5;

const MIN_FONT_PIXELS = 11;
const MAX_FONT_PIXELS = 18;
/** The text shrinks to make the figure this many em wide. */
const PREFERRED_WIDTH = 52;
/** Assumed until the enclosing figure has been measured. */
const DEFAULT_FIGURE_PIXELS = 400;
/** A row that is shared by more nodes than this shows their number instead of their names. */
const MAX_NAMED_NODES = 9;
const TERM_COLOURS = 5;
/** In a narrower figure, the cluster diagram needs the height, so rows are merged if there are more than a few. */
const NARROW_PIXELS = 480;
const MAX_NARROW_ROWS = 3;
const MAX_HEIGHT_SHARE = 0.3;
/** The text shrinks to give this many nodes a row each. */
const MAX_SEPARATE_ROWS = 5;

interface LogGridFigureProps {
  readonly grid: LogGrid;
  /** The grid before the player's step. What differs from it is highlighted. */
  readonly before: LogGrid | undefined;
  /** The grids of all steps, which share one size. */
  readonly steps: readonly LogGrid[];
}

/** The most relevant part of the logs, in at most a third of the height of the enclosing figure. */
export function LogGridFigure(props: LogGridFigureProps): ReactElement | null {
  const simplify = hideConstantTerm(props.steps);
  const grid = simplify(props.grid);
  const before = props.before && simplify(props.before);
  const steps = props.steps.map(simplify);

  // `figureRef` goes on an invisible element that covers the enclosing figure.
  const [figureRef, figure] = useSize();
  const [ref, width] = useWidth();
  const maxHeight = (figure?.height ?? DEFAULT_FIGURE_PIXELS) * MAX_HEIGHT_SHARE;
  const fontSize = fontSizeFor(width, maxHeight);

  // The rows. The one extra row leaves room for the key below the table.
  const heightOf = (rows: number): number => (HEADER_HEIGHT + rows * ROW_HEIGHT) * fontSize;
  const isTooHigh = heightOf(grid.rows.length + 1) > maxHeight;
  const merge = isTooHigh || (grid.rows.length > MAX_NARROW_ROWS && width < NARROW_PIXELS);
  const groups = steps.map((step) => groupRows(step, step.columns, merge));
  const height = heightOf(maxOf(groups.map(({ length }) => length)));

  // The columns: as many as fit, but at least one.
  const cells = steps.flatMap(({ columns }) => columns.flatMap((column) => column.cells));
  const cellWidth = (maxOf(cells.map(countCharacters)) + CELL_PADDING) * CHARACTER_WIDTH;
  const names = groups.flat().map((group) => textWidth(formatNames(grid, group)));
  const namesWidth = (maxOf(names, grid.positionLabel.length) + NAMES_PADDING) * CHARACTER_WIDTH;
  const fits = (columns: readonly LogColumn[]): boolean => {
    const gaps = columns.filter((_, i) => followsGap(columns, i)).length;
    return (namesWidth + columns.length * cellWidth + gaps * GAP_WIDTH) * fontSize <= width;
  };
  const count = grid.columns.findLastIndex((_, i) => fits(inLogOrder(grid.columns.slice(0, i + 1)))) + 1;
  const columns = inLogOrder(grid.columns.slice(0, Math.max(1, count)));

  const style = { fontSize, '--cell-width': `${cellWidth}em`, '--names-width': `${namesWidth}em` };
  return (
    <>
      <div ref={figureRef} className="log-grid-probe" />
      <div ref={ref} className="log-grid" style={style} hidden={cells.length === 0}>
        <section aria-label="Logs" tabIndex={0} style={{ height: Math.min(height, maxHeight) }}>
          <LogTable grid={grid} columns={columns} groups={groupRows(grid, grid.columns, merge)} before={before} />
        </section>
        {height + HEADER_HEIGHT * fontSize <= maxHeight && <LogKey grid={grid} columns={columns} />}
      </div>
    </>
  );
}

/**
 * The largest font, within the limits, at which the preferred width and the separate rows fit. All sizes are in pixels.
 */
function fontSizeFor(width: number, maxHeight: number): number {
  // The header, the rows, one more row for the key, and a little slack.
  const preferredHeight = HEADER_HEIGHT + (MAX_SEPARATE_ROWS + 1) * ROW_HEIGHT + 0.1;
  return Math.max(MIN_FONT_PIXELS, Math.min(MAX_FONT_PIXELS, width / PREFERRED_WIDTH, maxHeight / preferredHeight));
}

/** An entry that diverges from the reference node's log has one more character, the `≠`. */
const countCharacters = (cell: LogCell): number => textWidth(formatLogCell(cell)) + Number(cell.isDivergent);

/** The output of `log`: every column, scrolled to the end. */
export function LogListingFigure({ grid }: { readonly grid: LogGrid }): ReactElement {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    ref.current?.scrollTo({ left: ref.current.scrollWidth });
  }, []);
  return (
    <div className="log-grid log-listing">
      <div ref={ref} tabIndex={0}>
        <LogTable
          grid={grid}
          columns={inLogOrder(grid.columns)}
          groups={groupRows(grid, [], false)}
          before={undefined}
        />
      </div>
      <LogKey grid={grid} columns={grid.columns} />
    </div>
  );
}

const formatNames = ({ rows }: LogGrid, group: readonly number[]): string =>
  group.length > MAX_NAMED_NODES
    ? `${group.length} nodes`
    : group
        .flatMap((i) => rows[i] ?? [])
        .map((row) => row.name + (isDown(row) ? '✗' : ''))
        .join(' ');

const LogKey = ({ grid, columns }: Pick<LogTableProps, 'grid' | 'columns'>): ReactElement => (
  <p>
    {describeMarks(grid, columns).map((mark) => (
      <span key={mark}>{mark}</span>
    ))}
  </p>
);

interface LogTableProps extends Omit<LogGridFigureProps, 'steps'> {
  readonly columns: readonly LogColumn[];
  /** For each row of the table, the indexes in `grid.rows` of the nodes that share it. */
  readonly groups: ReturnType<typeof groupRows>;
}

function LogTable({ grid, columns, groups, before }: LogTableProps): ReactElement {
  const drawRow = (draw: (column: LogColumn, next: LogColumn | undefined) => ReactElement): readonly ReactElement[] =>
    columns.map((column, i) => (
      <Fragment key={column.position}>
        {followsGap(columns, i) && <td className="log-gap">…</td>}
        {draw(column, columns[i + 1])}
      </Fragment>
    ));
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">{grid.positionLabel}</th>
          {drawRow(({ label }) => (
            <th scope="col">{label}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {groups.map(([row = 0, ...others]) => (
          <tr key={row}>
            <th scope="row">{formatNames(grid, [row, ...others])}</th>
            {drawRow((column) => (
              <td data-changed={isChangedCell(column, row, before)}>{drawCell(column.cells[row] as LogCell)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Neighbouring terms get different colours. A zxid or GTID has the colour of its epoch or server. */
function colourOf(term: string): number {
  const isNumberOrEmpty = /^\d*$/.test(term);
  if (isNumberOrEmpty) return Number(term || 1) % TERM_COLOURS;

  // The first character decides, after the `0x` of a zxid.
  return (term.codePointAt(term.startsWith('0x') ? 2 : 0) ?? 0) % TERM_COLOURS;
}

function drawCell(cell: LogCell): ReactElement {
  const { kind, term, text, isDivergent } = cell;
  if (kind === 'lost')
    return (
      <span data-kind={kind}>
        <s>{formatLogCell({ ...cell, kind: 'committed' })}</s> lost
      </span>
    );
  if (kind !== 'committed' && kind !== 'uncommitted') return <span data-kind={kind}>{formatLogCell(cell)}</span>;
  return (
    <span data-kind={kind} data-divergent={isDivergent} data-colour={colourOf(term)}>
      {isDivergent && <strong>≠</strong>}
      {kind === 'uncommitted' && '('}
      {term !== '' && <b>{term} </b>}
      {text}
      {kind === 'uncommitted' && ')'}
    </span>
  );
}
