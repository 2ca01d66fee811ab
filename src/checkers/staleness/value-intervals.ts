import type { HistoryColumns } from '../../history/columns.ts';
import type { ValueClusters } from './group-reads-by-write.ts';

/**
 * The interval in which the register must hold each cluster's value: from the first return to the
 * last call of its operations. `order` lists the clusters sorted by `from`.
 */
export interface ClusterZones {
  readonly order: Int32Array;
  readonly from: Float64Array;
  readonly until: Float64Array;
}

/**
 * For each written value, computes its zone: the interval of event ranks in which the register must
 * hold it.
 */
export function computeClusterZones(
  { call, ret }: HistoryColumns,
  { size, write, firstReturn, lastRead }: ValueClusters,
): ClusterZones {
  const from = new Float64Array(size).fill(Number.NEGATIVE_INFINITY);
  const until = new Float64Array(size).fill(Number.NEGATIVE_INFINITY);
  for (let c = 0; c < size; c++) {
    if (c > 0) {
      from[c] = ret[firstReturn[c]];
      until[c] = call[write[c]];
    }
    if (lastRead[c] !== -1) until[c] = Math.max(until[c], call[lastRead[c]]);
  }
  return { order: sortIndicesByTime(from), from, until };
}

export function sortIndicesByTime(times: Float64Array): Int32Array {
  // Subtracting equal infinities gives NaN, which falls through to the index comparison.
  return Int32Array.from(times.keys()).sort((a, b) => times[a] - times[b] || a - b);
}
