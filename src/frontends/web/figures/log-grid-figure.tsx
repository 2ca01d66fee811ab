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

// These sizes are in em, and match log-grid.css.
const ROW_HEIGHT = 1.9;
const HEADER_HEIGHT = 1.5;
const CHARACTER_WIDTH = 0.61;
const TERM_COLOURS = 5;
/** In a narrower figure, the graph of a larger cluster needs the height. */
const NARROW_PIXELS = 480;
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
  const [grid, before, steps] = [
    simplify(props.grid),
    props.before && simplify(props.before),
    props.steps.map(simplify),
  ];
  const [figureRef, figure] = useSize();
  const [ref, width] = useWidth();
  const maxHeight = (figure?.height ?? 400) * MAX_HEIGHT_SHARE;
  const fontSize = Math.max(
    11,
    Math.min(18, width / 52, maxHeight / (HEADER_HEIGHT + (MAX_SEPARATE_ROWS + 1) * ROW_HEIGHT + 0.1)),
  );
  const heightOf = (rows: number): number => (HEADER_HEIGHT + rows * ROW_HEIGHT) * fontSize;
  const merge = heightOf(grid.rows.length + 1) > maxHeight || (grid.rows.length > 3 && width < NARROW_PIXELS);
  const groups = steps.map((step) => groupRows(step, step.columns, merge));
  const height = heightOf(maxOf(groups.map(({ length }) => length)));
  const cells = steps.flatMap(({ columns }) => columns.flatMap((column) => column.cells));
  const cellWidth =
    (maxOf(cells.map((cell) => textWidth(formatLogCell(cell)) + Number(cell.isDivergent))) + 2.5) * CHARACTER_WIDTH;
  const names = groups.flat().map((group) => textWidth(formatNames(grid, group)));
  const namesWidth = (maxOf(names, grid.positionLabel.length) + 1.5) * CHARACTER_WIDTH;
  const fits = (columns: readonly LogColumn[]): boolean =>
    (namesWidth + columns.length * cellWidth + columns.filter((_, i) => followsGap(columns, i)).length * 1.5) *
      fontSize <=
    width;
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
  group.length > 9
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
const colourOf = (term: string): number =>
  (/^\d*$/.test(term) ? Number(term || 1) : (term.codePointAt(term.startsWith('0x') ? 2 : 0) ?? 0)) % TERM_COLOURS;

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
