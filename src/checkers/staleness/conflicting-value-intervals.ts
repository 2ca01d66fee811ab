import { partitionPoint } from '../../core/order.ts';
import type { ClusterZones } from './value-intervals.ts';

/**
 * Finds two clusters that cannot be ordered because each has an operation that precedes one of the
 * other: `from[a] < until[b]` and `from[b] < until[a]`. If each read has one source, a key is
 * atomic if and only if there is no such pair (Gibbons & Korach 1997): no two forward zones
 * (`from < until`) overlap, and no forward zone contains a backward zone.
 */
export function findZoneConflict({ order, from, until }: ClusterZones): readonly [number, number] | undefined {
  const forward = new Int32Array(order.length);
  let size = 0;
  for (const c of order) {
    if (from[c] >= until[c]) continue;
    const before = forward[size - 1];
    if (before !== undefined && from[c] < until[before]) return [before, c];
    forward[size++] = c;
  }
  // Forward zones are disjoint, so only the last one to start before a backward zone's `until` can
  // contain it.
  for (const c of order) {
    if (from[c] < until[c]) continue;
    const started = partitionPoint(0, size, (i) => from[forward[i]] < until[c]);
    const enclosing = forward[started - 1];
    if (enclosing !== undefined && from[c] < until[enclosing]) return [enclosing, c];
  }
  return undefined;
}
