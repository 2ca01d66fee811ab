import { type HistoryColumns, OK, READ, UNKNOWN } from '../../history/columns.ts';
import { type Explanation, explainUnsourcedRead } from '../shared/explanation.ts';
import { formatRowValue } from '../shared/format.ts';
import { computeReadsFrom, INITIAL_STATE, mayHaveWritten, type ReadsFrom, THIN_AIR } from '../shared/reads-from.ts';
import { groupRowsByKey, type RowGroups } from '../shared/rows.ts';

const NONE = -1;

/**
 * A history grouped by key, with its reads-from relation. A `cas` that may have taken effect counts
 * as a write of its new value.
 */
export interface IndexedHistory {
  readonly columns: HistoryColumns;
  readonly from: ReadsFrom;
  readonly rowsByKey: RowGroups;
  /**
   * For each key, 1 if it has string appends. Its reads then depend on the order of all its writes,
   * not on a single source.
   */
  readonly hasAppends: Uint8Array;
  /** For each key, a successful read that no write explains, or -1. */
  readonly thinAirRead: Int32Array;
  /** For each key, 1 if some successful read has more than one possible source. */
  readonly ambiguous: Uint8Array;
}

export function indexHistory(
  columns: HistoryColumns,
  hasAppends: Uint8Array = new Uint8Array(columns.keys.length),
): IndexedHistory {
  const from = computeReadsFrom(columns, { realTime: true, sessions: false });
  const thinAirRead = new Int32Array(columns.keys.length).fill(NONE);
  const ambiguous = hasAppends.slice();
  for (let i = columns.count - 1; i >= 0; i--)
    if (isOkRead(columns, i) && from.source[i] === THIN_AIR && hasAppends[columns.key[i]] === 0)
      thinAirRead[columns.key[i]] = i;
  for (const row of from.ambiguousReads) if (isOkRead(columns, row)) ambiguous[columns.key[row]] = 1;
  return { columns, from, rowsByKey: groupRowsByKey(columns), hasAppends, thinAirRead, ambiguous };
}

export function isOkRead({ effect, status }: HistoryColumns, row: number): boolean {
  return effect[row] === READ && status[row] === OK;
}

/** A key's successful reads and possible writes, in call order. */
export function relevantRowsOfKey({ columns, rowsByKey }: IndexedHistory, key: number): number[] {
  const rows: number[] = [];
  for (let at = rowsByKey.from[key]; at < rowsByKey.from[key + 1]; at++) {
    const row = rowsByKey.rows[at];
    if (isOkRead(columns, row) || mayHaveWritten(columns, row)) rows.push(row);
  }
  return rows;
}

/**
 * One key's operations grouped into clusters: a write and its successful reads. Cluster 0 is the
 * initial state, and the others follow in the call order of their writes. Unread writes with
 * unknown outcome are omitted, since they need not have happened.
 */
export interface ValueClusters {
  readonly size: number;
  /** The row of each cluster's write, or -1 for the initial state. */
  readonly write: Int32Array;
  /**
   * The cluster's first row to return, by which time the write had taken effect. -1 for the initial
   * state.
   */
  readonly firstReturn: Int32Array;
  /** The cluster's last-called read, or -1 if it has none. */
  readonly lastRead: Int32Array;
  /** The reads of each cluster, in call order. */
  readonly reads: RowGroups;
}

export function buildValueClusters({ columns, from }: IndexedHistory, rows: readonly number[]): ValueClusters {
  const { status, ret } = columns;
  const clusterIds = new Map<number, number>([[INITIAL_STATE, 0]]);
  const read = new Set<number>();
  for (const row of rows) if (isOkRead(columns, row)) read.add(from.source[row]);
  for (const row of rows)
    if (!isOkRead(columns, row) && (status[row] !== UNKNOWN || read.has(row))) clusterIds.set(row, clusterIds.size);
  const size = clusterIds.size;
  const write = Int32Array.from(clusterIds.keys());
  const firstReturn = Int32Array.from(write, (row) => (status[row] === OK ? row : NONE));
  const lastRead = new Int32Array(size).fill(NONE);
  const start = new Int32Array(size + 1);
  for (const row of rows) {
    if (!isOkRead(columns, row)) continue;
    const c = clusterIds.get(from.source[row]) as number;
    start[c + 1]++;
    // Rows are in call order, so the last read wins.
    lastRead[c] = row;
    if (c > 0 && (firstReturn[c] === NONE || ret[row] < ret[firstReturn[c]])) firstReturn[c] = row;
  }
  for (let c = 0; c < size; c++) start[c + 1] += start[c];
  const reads = new Int32Array(start[size]);
  const at = start.slice();
  for (const row of rows) {
    if (!isOkRead(columns, row)) continue;
    const c = clusterIds.get(from.source[row]) as number;
    reads[at[c]] = row;
    at[c]++;
  }
  return { size, write, firstReturn, lastRead, reads: { from: start, rows: reads } };
}

/**
 * Describes a read that no write explains, citing a write of its value that began too late if there
 * is one.
 */
export function describeThinAirRead(
  columns: HistoryColumns,
  row: number,
): Explanation & { readonly witness: readonly number[] } {
  const { id, key, value } = columns;
  let late = NONE;
  for (let i = 0; i < columns.count && late === NONE; i++)
    if (key[i] === key[row] && value[i] === value[row] && mayHaveWritten(columns, i)) late = i;
  const readText = `#${id[row]} read ${formatRowValue(columns, row)}`;
  if (late === NONE)
    return { witness: [row], ...explainUnsourcedRead(id[row], formatRowValue(columns, row), 'written') };
  return { witness: [row, late], reason: `${readText} before #${id[late]} began to write it` };
}
