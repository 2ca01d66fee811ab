import { type HistoryColumns, NEVER, selectRows } from './columns.ts';
import { findOverlappingOperations } from './find-overlapping-operations.ts';

// A history of events is ordered by its lines, although the events may have times too. These functions deal with one
// whose times disagree with that order.

/** The timestamp of the event with each rank; NaN where there is none. */
export function timesByRank({ count, ranks, call, ret, callUs, returnUs }: HistoryColumns): Float64Array {
  if (callUs === undefined || returnUs === undefined) return new Float64Array(0);
  const times = new Float64Array(ranks + 1).fill(Number.NaN);
  for (let row = 0; row < count; row++) {
    times[call[row]] = callUs[row];
    if (ret[row] !== NEVER) times[ret[row]] = returnUs[row];
  }
  return times;
}

/**
 * The invocation line of the first operation with a timestamp earlier than that of a preceding
 * event.
 */
export function firstUnsortedLine(columns: HistoryColumns): number | undefined {
  const times = timesByRank(columns);
  let latest = Number.NEGATIVE_INFINITY;
  for (let rank = 0; rank < times.length; rank++) {
    if (times[rank] < latest) return columns.line[rowOfEvent(columns, rank)];
    if (times[rank] > latest) latest = times[rank];
  }
  return undefined;
}

function rowOfEvent({ call, ret }: HistoryColumns, rank: number): number {
  const row = call.indexOf(rank);
  return row >= 0 ? row : ret.indexOf(rank);
}

/**
 * The history with its events sorted by timestamp, or undefined if the result is not a well-formed
 * history.
 */
export function sortByTime(columns: HistoryColumns): HistoryColumns | undefined {
  const times = timesByRank(columns);

  // The events that have a time exchange their ranks: the earliest gets the lowest of them, and so on.
  const ranks = Int32Array.from(times.keys()).filter((rank) => !Number.isNaN(times[rank]));
  const byTime = ranks.slice().sort((a, b) => times[a] - times[b] || a - b);
  const newRankOf = new Int32Array(times.length);
  for (let i = 0; i < ranks.length; i++) newRankOf[byTime[i]] = ranks[i];

  const call = columns.call.map((rank) => newRankOf[rank]);
  const ret = columns.ret.map((rank) => (rank === NEVER ? NEVER : newRankOf[rank]));
  if (call.some((rank, row) => rank > ret[row])) return undefined;

  const order = call.map((_, row) => row).sort((a, b) => call[a] - call[b]);
  const sorted = selectRows({ ...columns, call, ret }, order);
  return findOverlappingOperations(sorted) === undefined ? sorted : undefined;
}
