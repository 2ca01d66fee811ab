import type { HistoryColumns } from '../../history/columns.ts';
import { INITIAL_CLUSTER, NONE, type ValueClusters } from './group-reads-by-write.ts';

/**
 * The zone of each cluster, which is a write and its reads (Gibbons & Korach 1997). `from` is the first return of the
 * cluster's operations, by which time the write had taken effect, and `until` is their last call.
 *
 * If a write runs from 1 to 2 and is read from 5 to 6, the register must hold its value from 2 until 5: a forward
 * zone. Without the read, `from` is 2 and `until` is 1: a backward zone, in which it must hold the value at some point.
 */
export interface ClusterZones {
  /** The clusters, sorted by `from`. */
  readonly order: Int32Array;
  readonly from: Float64Array;
  readonly until: Float64Array;
}

/** Computes the zones in event ranks. */
export function computeClusterZones(
  { call, ret }: HistoryColumns,
  { size, write, firstReturn, lastRead }: ValueClusters,
): ClusterZones {
  const from = new Float64Array(size);
  const until = new Float64Array(size);
  for (let c = 0; c < size; c++) {
    if (c === INITIAL_CLUSTER) {
      // The initial state acts as a write that began and returned before every event.
      from[c] = Number.NEGATIVE_INFINITY;
      until[c] = Number.NEGATIVE_INFINITY;
    } else {
      from[c] = ret[firstReturn[c]];
      until[c] = call[write[c]];
    }
    if (lastRead[c] !== NONE) until[c] = Math.max(until[c], call[lastRead[c]]);
  }
  return { order: sortIndicesByTime(from), from, until };
}

export function sortIndicesByTime(times: Float64Array): Int32Array {
  // Subtracting equal infinities gives NaN, which falls through to the index comparison.
  return Int32Array.from(times.keys()).sort((a, b) => times[a] - times[b] || a - b);
}
