import { partitionPoint } from '../../core/order.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import type { StepBudget } from '../shared/search-limits.ts';
import { findZoneConflict } from './conflicting-value-intervals.ts';
import {
  buildValueClusters,
  INITIAL_CLUSTER,
  type IndexedHistory,
  relevantRowsOfKey,
  type ValueClusters,
} from './group-reads-by-write.ts';
import { isKAtomic } from './k-atomic-search.ts';
import { toSearchOperations } from './k-atomic-search-input.ts';
import { INFINITELY_STALE, type StalenessBounds } from './measure-keys.ts';
import { isTwoAtomic } from './two-atomic.ts';
import { type ClusterZones, computeClusterZones } from './value-intervals.ts';

// A key is k-atomic if its operations have an order that respects real time and in which each read returns one of the k
// newest values. A cluster is a write and its reads. Its zone runs `from` the time by which the write had taken effect
// `until` the last call in the cluster.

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
): Generator<CheckProgress, StalenessBounds> {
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
    // If the budget ran out before k = 2 was decided, it remains possible.
    const smallestPossible = twoAtomic === undefined ? 2 : 3;
    min = Math.max(smallestPossible, lowerBoundOnK(columns, clusters, zones).versions);
  }
  if (min === max) return { min, max };

  const hasAppends = history.hasAppends[key] === 1;
  const { ops, values } = toSearchOperations(columns, rows, hasAppends);
  if (hasAppends) {
    // Try the largest k first: if no order of the appends produces a string that was read, the key
    // is not k-atomic for any k.
    const found = yield* isKAtomic(ops, max, budget, values);
    if (found === false) return INFINITELY_STALE;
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
  for (let position = 0; position < order.length; position++) {
    // The cluster's last read has to follow the writes in effect before its call. Count those from its own write on.
    const lastCall = until[order[position]];
    const inEffect = partitionPoint(0, order.length, (i) => from[order[i]] < lastCall);
    max = Math.max(max, inEffect - position);
  }
  return max;
}

/** A cluster, and the number of versions that every order places from its write to its last read. */
export interface LaggingCluster {
  readonly versions: number;
  readonly cluster: number;
}

/**
 * Finds the cluster that lags most. Counts its own write, and those that began after it took effect and took effect
 * before its last read began. In `write 1, write 2, write 3, read 1`, one after another, that makes 3 versions.
 */
export function lowerBoundOnK(
  columns: HistoryColumns,
  { size, write }: ValueClusters,
  { order, from, until }: ClusterZones,
): LaggingCluster {
  const byLastCall = Int32Array.from(order).sort((a, b) => until[a] - until[b] || a - b);
  // The clusters whose writes had taken effect by the last call of `c`. They are a prefix of `order`.
  const inEffect = new CountingSet(size);
  let worst: LaggingCluster = { versions: 1, cluster: INITIAL_CLUSTER };
  for (const c of byLastCall) {
    while (inEffect.size < size && from[order[inEffect.size]] < until[c]) inEffect.add(order[inEffect.size]);

    // Clusters are numbered in call order, so the writes from `firstNewer` on began after `c` took effect.
    const firstNewer = partitionPoint(INITIAL_CLUSTER + 1, size, (i) => columns.call[write[i]] < from[c]);
    const versions = 1 + inEffect.size - inEffect.countBelow(firstNewer);
    if (versions > worst.versions) worst = { versions, cluster: c };
  }
  return worst;
}

/** A set of integers from 0 up to a capacity, which counts ranges in logarithmic time: a Fenwick tree (1994). */
class CountingSet {
  size = 0;
  /** Entry i counts the members in a range that ends just below i. Its length is the lowest set bit of i, `i & -i`. */
  private readonly tree: Int32Array;

  constructor(capacity: number) {
    this.tree = new Int32Array(capacity + 1);
  }

  add(member: number): void {
    this.size++;
    for (let i = member + 1; i < this.tree.length; i += i & -i) this.tree[i]++;
  }

  countBelow(limit: number): number {
    let count = 0;
    for (let i = limit; i > 0; i -= i & -i) count += this.tree[i];
    return count;
  }
}
