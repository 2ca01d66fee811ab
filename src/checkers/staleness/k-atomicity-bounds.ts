import { partitionPoint } from '../../core/order.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import type { StepBudget } from '../shared/search-limits.ts';
import { findZoneConflict } from './conflicting-value-intervals.ts';
import {
  buildValueClusters,
  type IndexedHistory,
  relevantRowsOfKey,
  type ValueClusters,
} from './group-reads-by-write.ts';
import { isKAtomic } from './k-atomic-search.ts';
import { toSearchOperations } from './k-atomic-search-input.ts';
import { isTwoAtomic } from './two-atomic.ts';
import { type ClusterZones, computeClusterZones } from './value-intervals.ts';

/** Bounds on the smallest k for which a key is k-atomic. */
export interface KAtomicityBounds {
  readonly min: number;
  readonly max: number;
}

/**
 * Finds the smallest k for which a key is k-atomic, or bounds on it if the budget runs out. If each
 * read has one source, k = 1 is decided by zones and k = 2 by limited backtracking; a larger k is
 * bracketed by `lowerBoundOnK` and `upperBoundOnK`. A search covers the range between them, and
 * keys with repeated values or string appends.
 */
export function* measureKAtomicity(
  history: IndexedHistory,
  key: number,
  budget: StepBudget,
): Generator<CheckProgress, KAtomicityBounds> {
  const { columns } = history;
  const rows = relevantRowsOfKey(history, key);
  let min = 1;
  let max = rows.length + 1;
  if (history.ambiguous[key] === 0) {
    const clusters = buildValueClusters(history, rows);
    const zones = computeClusterZones(columns, clusters);
    if (findZoneConflict(zones) === undefined) return { min: 1, max: 1 };
    max = upperBoundOnK(zones);
    const twoAtomic = max > 2 ? yield* isTwoAtomic(columns, clusters, budget) : true;
    if (twoAtomic === true) return { min: 2, max: 2 };
    min = Math.max(twoAtomic === undefined ? 2 : 3, lowerBoundOnK(columns, clusters, zones).versions);
  }
  if (min === max) return { min, max };
  const hasAppends = history.hasAppends[key] === 1;
  const { ops, values } = toSearchOperations(columns, rows, hasAppends);
  if (hasAppends) {
    // Try the largest k first: if no order of the appends produces a string that was read, the key
    // is not k-atomic for any k.
    const found = yield* isKAtomic(ops, max, budget, values);
    if (found === false) return { min: Number.POSITIVE_INFINITY, max: Number.POSITIVE_INFINITY };
    if (found === undefined) return { min, max: Number.POSITIVE_INFINITY };
  }
  for (; min < max; min++) {
    const found = yield* isKAtomic(ops, min, budget, values);
    if (found === true) return { min, max: min };
    if (found === undefined) break;
  }
  return { min, max };
}

/**
 * The k obtained by ordering writes by when they had certainly taken effect, which respects real
 * time.
 */
function upperBoundOnK({ order, from, until }: ClusterZones): number {
  let max = 1;
  for (let at = 0; at < order.length; at++) {
    const passed = partitionPoint(0, order.length, (i) => from[order[i]] < until[order[at]]);
    max = Math.max(max, passed - at);
  }
  return max;
}

/**
 * The largest number of versions that every order must place from a write to its last read, and
 * that write's cluster. Counts the write itself and those that began after it took effect and took
 * effect before the read began. Sweeps clusters by their last call, with a Fenwick tree (1994) of
 * the writes in effect by then.
 */
export function lowerBoundOnK(
  columns: HistoryColumns,
  { size, write }: ValueClusters,
  { order, from, until }: ClusterZones,
): { readonly versions: number; readonly cluster: number } {
  const tree = new Int32Array(size + 1);
  const byLastCall = Int32Array.from(order).sort((a, b) => until[a] - until[b] || a - b);
  let inserted = 0;
  let worst = { versions: 1, cluster: 0 };
  for (const c of byLastCall) {
    for (; inserted < size && from[order[inserted]] < until[c]; inserted++)
      for (let at = order[inserted] + 1; at <= size; at += at & -at) tree[at]++;
    // Clusters are numbered in call order, so those below `older`, including the initial state,
    // began before `c` took effect.
    const older = Math.max(
      1,
      partitionPoint(0, size, (i) => columns.call[write[i]] < from[c]),
    );
    let olderCount = 0;
    for (let at = older; at > 0; at -= at & -at) olderCount += tree[at];
    if (1 + inserted - olderCount > worst.versions) worst = { versions: 1 + inserted - olderCount, cluster: c };
  }
  return worst;
}
