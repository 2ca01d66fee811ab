import { CAS, type HistoryColumns, OK, READ } from '../../history/columns.ts';
import {
  computeReadsFrom,
  computeSessionOrder,
  isWrite,
  type ReadsFrom,
  type SessionOrder,
} from '../shared/reads-from.ts';
import { groupRows, type RowGroups } from '../shared/rows.ts';

const NONE = -1;

/** The indexes over a history that all session guarantee checkers share. */
export interface SessionIndex {
  readonly columns: HistoryColumns;
  readonly readsFrom: ReadsFrom;
  readonly sessions: SessionOrder;
  /** The rows of each process, in program order. */
  readonly rows: RowGroups;
  /** For each write, its process's next acknowledged write of the same key, or -1. */
  readonly nextWrite: Int32Array;
  /** Each process's first acknowledged write of each key, grouped by key. */
  readonly firstWrites: RowGroups;
}

/** True for a successful read, or a successful `cas`, which reads its expected value. */
export function isSuccessfulRead({ effect, status }: HistoryColumns, row: number): boolean {
  return status[row] === OK && (effect[row] === READ || effect[row] === CAS);
}

/**
 * Session guarantees ignore real time, but a read never reads from a later write of its own
 * process.
 */
export function buildSessionIndex(columns: HistoryColumns): SessionIndex {
  const readsFrom = computeReadsFrom(columns, { realTime: false, sessions: true });
  const sessions = computeSessionOrder(columns);
  const nextWrite = new Int32Array(columns.count).fill(NONE);
  const firstOf = new Int32Array(columns.count).fill(NONE);
  const { rows, from: start } = groupRows(sessions.sessionOf, sessions.count);
  const seen = new Int32Array(columns.keys.length).fill(NONE);
  for (let p = 0; p < sessions.count; p++) {
    // Scan backwards to find each write's successor. The second loop resets `seen` for the next
    // process.
    for (let at = start[p + 1] - 1; at >= start[p]; at--) {
      const row = rows[at];
      const k = columns.key[row];
      if (!isWrite(columns, row)) continue;
      nextWrite[row] = seen[k];
      if (columns.status[row] === OK) seen[k] = row;
    }
    for (let at = start[p]; at < start[p + 1]; at++) {
      const k = columns.key[rows[at]];
      if (seen[k] !== NONE) firstOf[seen[k]] = k;
      seen[k] = NONE;
    }
  }
  return {
    columns,
    readsFrom,
    sessions,
    rows: { from: start, rows },
    nextWrite,
    firstWrites: groupRows(firstOf, columns.keys.length),
  };
}
