import { CAS, type HistoryColumns, isRecordedRun, OK, READ } from '../../history/columns.ts';
import { describeValue } from '../shared/format.ts';
import {
  computeReadsFrom,
  computeSessionOrder,
  isWrite,
  type ReadsFrom,
  type SessionOrder,
} from '../shared/reads-from.ts';
import { groupRows, type RowGroups } from '../shared/rows.ts';

const NONE = -1;

/**
 * The indexes over a history that all session guarantee checkers share. A session is one process. Operations are named
 * by their rows, so of two in one process, the smaller came first. A write is acknowledged if its status is `OK`.
 */
export interface SessionIndex {
  readonly columns: HistoryColumns;
  readonly readsFrom: ReadsFrom;
  readonly sessions: SessionOrder;
  /** The rows of each process, in program order. */
  readonly byProcess: RowGroups;
  /** For each write, its process's next acknowledged write of the same key, or -1. */
  readonly nextWrite: Int32Array;
  /** Each process's first acknowledged write of each key, grouped by key. */
  readonly firstWrites: RowGroups;
}

/** True for a successful read, or a successful `cas`, which reads its expected value. */
export function isSuccessfulRead({ effect, status }: HistoryColumns, row: number): boolean {
  return status[row] === OK && (effect[row] === READ || effect[row] === CAS);
}

/** The code of the value that a read or compare-and-set observed. */
export function codeRead({ effect, value, expected }: HistoryColumns, row: number): number {
  return effect[row] === CAS ? expected[row] : value[row];
}

export function formatReadValue(columns: HistoryColumns, row: number): string {
  return describeValue(columns, columns.key[row], codeRead(columns, row)) ?? 'no value';
}

/** Such as "#4 read 1 after #3 had read 2". */
export function describeReadAfter(columns: HistoryColumns, row: number, earlierRead: number): string {
  const { id } = columns;
  return `#${id[row]} read ${formatReadValue(columns, row)} after #${id[earlierRead]} had read ${formatReadValue(columns, earlierRead)}`;
}

/** A read never reads from a later write of its own process. */
export function buildSessionIndex(columns: HistoryColumns): SessionIndex {
  const readsFrom = computeReadsFrom(columns, { realTime: isRecordedRun(columns), sessions: true });
  const sessions = computeSessionOrder(columns);
  const byProcess = groupRows(sessions.sessionOf, sessions.count);
  return { columns, readsFrom, sessions, byProcess, ...linkWrites(columns, byProcess, sessions.count) };
}

function linkWrites(
  columns: HistoryColumns,
  { rows, from }: RowGroups,
  processCount: number,
): Pick<SessionIndex, 'nextWrite' | 'firstWrites'> {
  const nextWrite = new Int32Array(columns.count).fill(NONE);
  /** For a process's first acknowledged write of a key, that key. */
  const keyOfFirstWrite = new Int32Array(columns.count).fill(NONE);
  /** For each key, the earliest acknowledged write that the backward scan of one process has met. */
  const earliest = new Int32Array(columns.keys.length).fill(NONE);
  for (let p = 0; p < processCount; p++) {
    for (let at = from[p + 1] - 1; at >= from[p]; at--) {
      const row = rows[at];
      const k = columns.key[row];
      if (!isWrite(columns, row)) continue;
      nextWrite[row] = earliest[k];
      if (columns.status[row] === OK) earliest[k] = row;
    }

    // Collect the first writes, and reset `earliest` for the next process.
    for (let at = from[p]; at < from[p + 1]; at++) {
      const k = columns.key[rows[at]];
      if (earliest[k] !== NONE) keyOfFirstWrite[earliest[k]] = k;
      earliest[k] = NONE;
    }
  }
  return { nextWrite, firstWrites: groupRows(keyOfFirstWrite, columns.keys.length) };
}
