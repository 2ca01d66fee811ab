import { groupBy, maxOf, minOf } from '../../core/arrays.ts';
import { expandNodeReferences } from '../../core/references.ts';
import type { LogEntry, ReplicatedLog } from '../../core/replicated-log.ts';
import { sanitizeForTerminal } from '../../core/text.ts';
import { clipToWidth } from '../line-layout.ts';
import type { NodeOverview } from '../view-model.ts';

// The nodes' logs, aligned by position, as plain data without any layout. A row is a node, a column is
// a position, and a cell has an entry's term and text. `log-grid-lines.ts` draws a grid like this:
//
//     index  4        5      6
//     a      2 no-op  2 x=1  ≠(2 x=2)     uncommitted, and in conflict with the reference log
//     b      2 no-op  2 x=1  3 no-op      the reference log
//     c      2 no-op  2 x=1  –            missing
//
// A node's `ReplicatedLog` has the positions from `first` to `last`; earlier ones are compacted. A routine entry, such
// as a lease renewal, is not worth a column of its own.
//
// During `play`, a node also remembers the entries that it has discarded: `lostEntries` has its earlier log, of which
// those `from` a position on are gone. They are shown as lost. If a drops `2 x=2` above, the lost entry stays in a's
// row until a receives `3 no-op` for that position, and then moves to a second row for a.

export interface LogCell {
  /** A `missing` entry is on another node but not on this one. A `blank` position is still unused. */
  readonly kind: 'committed' | 'uncommitted' | 'missing' | 'compacted' | 'blank' | 'lost';
  readonly term: string;
  readonly text: string;
  /** The text before it was shortened to fit a column. */
  readonly wholeText: string;
  /** True from the first position at which the log conflicts with the reference log. */
  readonly isDivergent: boolean;
}

export interface LogColumn {
  readonly position: number;
  readonly label: string;
  /** One for each row. */
  readonly cells: readonly LogCell[];
}

export interface LogGrid {
  readonly positionLabel: string;
  readonly termLabel: string;
  readonly uncommittedLabel: string;
  /** True if the nodes show their terms too. */
  readonly nodesShowTerm: boolean;
  /** A node has a second row for lost entries, if others have taken their place. */
  readonly rows: readonly Pick<NodeOverview, 'name' | 'condition'>[];
  /** The node whose log the others are compared with: the latest leader, or else the most up to date. */
  readonly reference: string;
  /** The most relevant first. A picture draws as many as fit, in the order of their positions. */
  readonly columns: readonly LogColumn[];
}

export interface LogSelection {
  /** Lists these nodes only, with whole entries: the last `count` of each. */
  readonly listing?: { readonly names: readonly string[]; readonly count: number };
  /** The last position in any step of a play. If it is near, columns are kept free for it, so that no entry moves. */
  readonly logEnd?: number;
}

type LogHolder = NodeOverview & { readonly log: ReplicatedLog };

const MAX_COLUMNS = 16;
const MAX_FREE_COLUMNS = 3;
const MAX_TEXT_WIDTH = 18;

export const hasLog = (node: NodeOverview): node is LogHolder => node.log !== undefined;

/** The last position in any log. */
export const logEndOf = (nodes: readonly NodeOverview[]): number => maxOf(nodes.map(({ log }) => log?.last ?? -1));

/** The entry that the node has lost at a position, unless it is routine or the node has received it again. */
function lostEntryAt({ log, lostEntries }: LogHolder, position: number): LogEntry | undefined {
  if (lostEntries === undefined || position < lostEntries.from || position < log.first) return undefined;
  const entry = lostEntries.log.at(position);
  const isBack = entry?.text === log.at(position)?.text;
  return entry?.isRoutine || isBack ? undefined : entry;
}

/** Compares the logs of all nodes that have one. Only the entries in the columns are read. */
export function buildLogGrid(nodes: readonly NodeOverview[], selection: LogSelection = {}): LogGrid | undefined {
  const { listing } = selection;
  const holders = nodes.filter(hasLog);
  const reference = holders.toSorted(compareAuthority)[0];
  if (reference === undefined) return undefined;

  const rows = holders.filter(({ name }) => listing?.names.includes(name) ?? true);
  // For each row, the first position at which it differs from the reference log, or infinity.
  const conflicts = rows.map(({ log }) => log.findConflict(reference.log));
  const end = logEndOf(holders);
  const positions = choosePositions(rows, conflicts, end, selection);
  // A lost entry is shown in the node's own row, unless one of them has been overwritten.
  const withSecondRow = rows.filter((row) =>
    positions.some((position) => position <= row.log.last && lostEntryAt(row, position)),
  );

  const cellOf = (kind: LogCell['kind'], entry?: LogEntry, isDivergent = false): LogCell => {
    const text = sanitizeForTerminal(expandNodeReferences(entry?.text ?? '', (node) => nodes[node]?.name ?? '?'));
    const shortText = listing === undefined ? clipToWidth(text, MAX_TEXT_WIDTH) : text;
    return { kind, term: String(entry?.term ?? ''), text: shortText, wholeText: text, isDivergent };
  };
  const cellAt = (row: LogHolder, conflict: number, position: number): LogCell => {
    const { log } = row;
    const entry = log.at(position);
    // A log without a commit point counts every entry as committed.
    const isCommitted = position <= (log.description.committed ?? end);
    if (entry !== undefined) return cellOf(isCommitted ? 'committed' : 'uncommitted', entry, position >= conflict);
    const lost = withSecondRow.includes(row) ? undefined : lostEntryAt(row, position);
    if (lost !== undefined) return cellOf('lost', lost);
    if (position < log.first) return cellOf('compacted');
    return cellOf(position > end ? 'blank' : 'missing');
  };
  const secondRowCellAt = (row: LogHolder, position: number): LogCell => {
    const lost = lostEntryAt(row, position);
    return lost === undefined ? cellOf('blank') : cellOf('lost', lost);
  };

  const { labels, uncommittedLabel = 'not known to be committed', formatPosition = String } = reference.log.description;
  const [positionLabel, termLabel] = labels;
  return {
    positionLabel,
    termLabel,
    uncommittedLabel,
    nodesShowTerm: reference.internals !== undefined,
    rows: [...rows, ...withSecondRow].map(({ name, condition }) => ({ name, condition })),
    reference: reference.name,
    columns: positions.map((position) => ({
      position,
      label: formatPosition(position),
      cells: [
        ...rows.map((row, i) => cellAt(row, conflicts[i] ?? 0, position)),
        ...withSecondRow.map((row) => secondRowCellAt(row, position)),
      ],
    })),
  };
}

/** The positions of the columns. A picture has the lost entries first. `end` is the last position in any log. */
function choosePositions(
  rows: readonly LogHolder[],
  conflicts: readonly number[],
  end: number,
  { listing, logEnd = -1 }: LogSelection,
): readonly number[] {
  const logs = rows.map(({ log }) => log);
  if (listing !== undefined) return [...new Set(logs.flatMap((log) => listPositions(log).slice(-listing.count)))];

  const keepsColumnsFree = logEnd > end && logEnd - end <= MAX_FREE_COLUMNS;
  const ranked = rankPositions(logs, conflicts, end, keepsColumnsFree ? logEnd : end);
  return [...new Set([...rows.flatMap(findLostPositions), ...ranked])];
}

/** A few positions that stand for what a node has lost: the last, the first beyond its present log, and the first. */
function findLostPositions(node: LogHolder): readonly number[] {
  if (node.lostEntries === undefined) return [];
  const { log: oldLog, from } = node.lostEntries;
  return [oldLog.last, Math.max(from, node.log.last + 1), from].filter((position) => lostEntryAt(node, position));
}

/** Returns a function that drops the terms from a grid, if no node shows one and these grids have at most one. */
export function hideConstantTerm(grids: readonly LogGrid[]): (grid: LogGrid) => LogGrid {
  const cells = grids.flatMap(({ columns }) => columns).flatMap((column) => column.cells);
  const terms = new Set(cells.map(({ term }) => term).filter((term) => term !== ''));
  if (terms.size > 1 || grids.some(({ nodesShowTerm }) => nodesShowTerm)) return (grid) => grid;
  const strip = (column: LogColumn): LogColumn => ({
    ...column,
    cells: column.cells.map((cell) => ({ ...cell, term: '' })),
  });
  return (grid) => ({ ...grid, termLabel: '', columns: grid.columns.map(strip) });
}

/**
 * Sorts the reference log first: that of the leader with the highest term (only a leader has a `term`), then the one
 * whose last entry has the highest id, and then the longest.
 */
function compareAuthority(a: LogHolder, b: LogHolder): number {
  const lastId = ({ log }: LogHolder): number => log.at(log.last)?.id ?? -1;
  return (b.term ?? -1) - (a.term ?? -1) || lastId(b) - lastId(a) || b.log.last - a.log.last;
}

const listPositions = (log: ReplicatedLog): readonly number[] =>
  Array.from({ length: log.last - log.first + 1 }, (_, i) => log.first + i).filter(
    (position) => log.at(position)?.isRoutine !== true,
  );

/**
 * The positions up to `lastColumn` that are worth a column, most relevant first. Those that show how the logs differ
 * come before the latest entries, so that a narrow picture keeps them. A log without a conflict has infinity in
 * `conflicts`, which the last filter drops.
 */
function rankPositions(
  logs: readonly ReplicatedLog[],
  conflicts: readonly number[],
  end: number,
  lastColumn: number,
): readonly number[] {
  // The highest position that some node both has and knows to be committed.
  const commit = maxOf(logs.map(({ description, last }) => Math.min(last, description.committed ?? last)));
  // The first position that each shorter log lacks, and the last position before each difference.
  const firstMissing = logs.map(({ last }) => last + 1).filter((position) => position <= end);
  const lastShared = [...conflicts, ...firstMissing].map((position) => position - 1);
  const tail = Array.from({ length: MAX_COLUMNS }, (_, i) => lastColumn - i).filter(
    (position) => !logs.some((log) => log.at(position)?.isRoutine),
  );
  const ranked = [...conflicts, end, commit, ...firstMissing, ...lastShared, commit + 1, ...tail];
  const first = minOf(logs.map((log) => log.first));
  return [...new Set(ranked)].filter((position) => position >= first && position <= lastColumn).slice(0, MAX_COLUMNS);
}

export const inLogOrder = (columns: readonly LogColumn[]): readonly LogColumn[] =>
  columns.toSorted((a, b) => a.position - b.position);

/** True if positions are left out before the column at `index`. */
export const followsGap = (columns: readonly LogColumn[], index: number): boolean =>
  index > 0 && columns[index - 1]?.position !== (columns[index]?.position ?? 0) - 1;

/** The indexes of the rows. If `merge` is set, rows that look alike in these columns form one group. */
export const groupRows = (
  { rows }: LogGrid,
  columns: readonly LogColumn[],
  merge: boolean,
): readonly (readonly number[])[] => [
  ...groupBy(rows.keys(), (row) => (merge ? JSON.stringify(columns.map(({ cells }) => cells[row])) : row)).values(),
];

/** True if the cell was different in the grid of the step before. */
export function isChangedCell({ position, cells }: LogColumn, row: number, before: LogGrid | undefined): boolean {
  const [now, old] = [cells[row], before?.columns.find((column) => column.position === position)?.cells[row]];
  return now !== undefined && old !== undefined && now.text !== '' && formatLogCell(now) !== formatLogCell(old);
}

/**
 * For a picture without room for the grid, such as `b lacks a's log entry x=2`. Empty if no logs conflict.
 * It skips an entry that reads like one in the reference log, where it would seem untrue.
 */
export function describeConflict(grid: LogGrid | undefined): readonly string[] {
  if (grid === undefined) return [];
  const referenceRow = grid.rows.findIndex(({ name }) => name === grid.reference);
  const referenceTexts = grid.columns.map(({ cells }) => cells[referenceRow]?.text);
  const isLacking = ({ isDivergent, text }: LogCell): boolean => isDivergent && !referenceTexts.includes(text);
  const cells = inLogOrder(grid.columns).find((column) => column.cells.some(isLacking))?.cells ?? [];
  const row = cells.findIndex(isLacking);
  return row < 0 ? [] : [`${grid.reference} lacks ${grid.rows[row]?.name}'s log entry ${cells[row]?.text}`];
}

export const withWholeEntries = (grid: LogGrid): LogGrid => ({
  ...grid,
  columns: grid.columns.map((column) => ({
    ...column,
    cells: column.cells.map((cell) => ({ ...cell, text: cell.wholeText })),
  })),
});

/** Explains an entry, and the marks that occur in these columns. */
export function describeMarks(
  { termLabel, uncommittedLabel, reference }: LogGrid,
  columns: readonly LogColumn[],
): readonly string[] {
  const cells = columns.flatMap((column) => column.cells);
  const has = (wanted: LogCell['kind']): boolean => cells.some(({ kind }) => kind === wanted);
  return [
    termLabel !== '' && `entries: ${termLabel} and change`,
    cells.some(({ isDivergent }) => isDivergent) && `≠ conflicts with ${reference}`,
    has('uncommitted') && `( ) ${uncommittedLabel}`,
    has('missing') && '– missing',
    has('compacted') && '░ compacted',
  ].filter((mark) => mark !== false);
}

/** A cell without its mark of divergence, such as `(2 x=1)`. */
export function formatLogCell({ kind, term, text }: LogCell): string {
  const entry = term === '' ? text : `${term} ${text}`;
  return {
    committed: entry,
    uncommitted: `(${entry})`,
    lost: `${entry} (lost)`,
    missing: '–',
    compacted: '░',
    blank: '',
  }[kind];
}

/** True if some node lacks an entry or has another. */
export const logsDiffer = (grid: LogGrid | undefined): boolean =>
  grid?.columns.some(({ cells }) => cells.some(({ kind, isDivergent }) => isDivergent || kind === 'missing')) === true;
