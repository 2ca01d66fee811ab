import { type HistoryColumns, OK, READ, UNKNOWN } from '../../history/columns.ts';
import { type Explanation, explainUnsourcedRead } from '../shared/explanation.ts';
import { formatRowValue } from '../shared/format.ts';
import { computeReadsFrom, INITIAL_STATE, mayHaveWritten, type ReadsFrom, THIN_AIR } from '../shared/reads-from.ts';
import { groupRowsByKey, type RowGroups } from '../shared/rows.ts';

/** Stands for a missing row, cluster or index. */
export const NONE = -1;
/** The cluster of the initial state and its reads. */
export const INITIAL_CLUSTER = 0;

/**
 * A history grouped by key, with its reads-from relation, which gives each read's source: the write that it saw. A
 * `cas` that may have taken effect counts as a write of its new value.
 */
export interface IndexedHistory {
  readonly columns: HistoryColumns;
  readonly readsFrom: ReadsFrom;
  readonly rowsByKey: RowGroups;
  /**
   * For each key, 1 if it has string appends. Its reads then depend on the order of all its writes,
   * not on a single source.
   */
  readonly hasAppends: Uint8Array;
  /** For each key without appends, the first successful read that no write explains, or `NONE`. */
  readonly thinAirRead: Int32Array;
  /** For each key, 1 if it has appends or some successful read has more than one possible source. */
  readonly ambiguous: Uint8Array;
}

export function indexHistory(
  columns: HistoryColumns,
  hasAppends: Uint8Array = new Uint8Array(columns.keys.length),
): IndexedHistory {
  const readsFrom = computeReadsFrom(columns, { realTime: true, sessions: false });

  const thinAirRead = new Int32Array(columns.keys.length).fill(NONE);
  for (let row = columns.count - 1; row >= 0; row--) {
    const key = columns.key[row];
    if (isOkRead(columns, row) && readsFrom.source[row] === THIN_AIR && hasAppends[key] === 0) thinAirRead[key] = row;
  }

  const ambiguous = hasAppends.slice();
  for (const row of readsFrom.ambiguousReads) if (isOkRead(columns, row)) ambiguous[columns.key[row]] = 1;

  return { columns, readsFrom, rowsByKey: groupRowsByKey(columns), hasAppends, thinAirRead, ambiguous };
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
 * One key's operations grouped into clusters: a write and its successful reads. `INITIAL_CLUSTER` comes first, and the
 * others follow in the call order of their writes. Unread writes with unknown outcome are omitted, since they need not
 * have happened.
 *
 * For example, `read nil, write 7, write 8, read 7` has the clusters 0: {read nil}, 1: {write 7, read 7} and
 * 2: {write 8}.
 */
export interface ValueClusters {
  readonly size: number;
  /** The row of each cluster's write, or `INITIAL_STATE`. */
  readonly write: Int32Array;
  /** The cluster's first row to return, by which time the write had taken effect. `NONE` for the initial state. */
  readonly firstReturn: Int32Array;
  /** The cluster's last-called read, or `NONE` if it has none. */
  readonly lastRead: Int32Array;
  /** The reads of each cluster, in call order. */
  readonly reads: RowGroups;
}

/** `rows` are the `relevantRowsOfKey` of a key whose reads have one source each. */
export function buildValueClusters(history: IndexedHistory, rows: readonly number[]): ValueClusters {
  const { columns, readsFrom } = history;
  const { status, ret } = columns;
  const clusterOfWrite = numberWrites(history, rows);
  const clusterOfRead = (row: number): number => clusterOfWrite.get(readsFrom.source[row]) as number;
  const size = clusterOfWrite.size;
  const write = Int32Array.from(clusterOfWrite.keys());

  const firstReturn = Int32Array.from(write, (row) => (row !== INITIAL_STATE && status[row] === OK ? row : NONE));
  const lastRead = new Int32Array(size).fill(NONE);
  const start = new Int32Array(size + 1);
  for (const row of rows) {
    if (!isOkRead(columns, row)) continue;
    const c = clusterOfRead(row);
    start[c + 1]++;
    // Rows are in call order, so the last read wins.
    lastRead[c] = row;
    if (c === INITIAL_CLUSTER) continue;
    if (firstReturn[c] === NONE || ret[row] < ret[firstReturn[c]]) firstReturn[c] = row;
  }

  // Finish a counting sort of the reads by cluster. So far, `start[c + 1]` is the number of reads in cluster c.
  for (let c = 0; c < size; c++) start[c + 1] += start[c];
  const reads = new Int32Array(start[size]);
  const nextFree = start.slice();
  for (const row of rows) if (isOkRead(columns, row)) reads[nextFree[clusterOfRead(row)]++] = row;

  return { size, write, firstReturn, lastRead, reads: { from: start, rows: reads } };
}

/** Maps the initial state, and each write that is known to have happened, to its cluster. */
function numberWrites({ columns, readsFrom }: IndexedHistory, rows: readonly number[]): Map<number, number> {
  const observed = new Set<number>();
  for (const row of rows) if (isOkRead(columns, row)) observed.add(readsFrom.source[row]);

  const clusterOfWrite = new Map<number, number>([[INITIAL_STATE, INITIAL_CLUSTER]]);
  for (const row of rows) {
    if (isOkRead(columns, row)) continue;
    if (columns.status[row] !== UNKNOWN || observed.has(row)) clusterOfWrite.set(row, clusterOfWrite.size);
  }
  return clusterOfWrite;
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
