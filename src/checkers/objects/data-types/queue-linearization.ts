import { lowerBound } from '../../../core/order.ts';
import { NEVER } from '../../../history/columns.ts';
import { MinHeap } from '../../shared/min-heap.ts';

/**
 * Builds a linearization of a valid queue history. Empty dequeues split it into blocks, and each
 * item goes into the earliest possible block. Within a block, the next item is one that no
 * remaining item must precede, by enqueue or by dequeue. Each operation then gets its earliest
 * possible linearization point.
 */
export function linearizeQueue(items: QueueItems, empty: readonly number[], gaps: Int32Array): readonly number[] {
  const cuts = [...new Set(gaps)].sort((a, b) => a - b);
  const blocks: number[][] = Array.from({ length: cuts.length + 1 }, () => []);
  for (let n = 0; n < items.count; n++) blocks[lowerBound(cuts, items.dequeueCall[n])]?.push(n);
  const points: LinearizationPoint[] = [];
  blocks.forEach((block, at) => {
    const begins = cuts[at - 1] ?? 0;
    let enqueuedAt = begins;
    let dequeuedAt = begins;
    orderItems(items, block).forEach((n, nth) => {
      enqueuedAt = Math.max(enqueuedAt, items.enqueueCall[n]);
      points.push({ i: items.enqueue[n], rank: enqueuedAt, block: 2 * at, kind: 0, nth });
      if (items.dequeue[n] === -1) return;
      dequeuedAt = Math.max(dequeuedAt, enqueuedAt, items.dequeueCall[n]);
      points.push({ i: items.dequeue[n], rank: dequeuedAt, block: 2 * at, kind: 1, nth });
    });
  });
  for (const [e, i] of empty.entries()) {
    const gap = gaps[e];
    points.push({ i, rank: gap, block: 2 * lowerBound(cuts, gap + 1) - 1, kind: 0, nth: 0 });
  }
  points.sort((a, b) => a.rank - b.rank || a.block - b.block || a.kind - b.kind || a.nth - b.nth);
  return points.map(({ i }) => i);
}

interface LinearizationPoint {
  readonly i: number;
  readonly rank: number;
  readonly block: number;
  /** 0 for an enqueue and 1 for a dequeue, so that enqueues sort first on ties. */
  readonly kind: number;
  readonly nth: number;
}

/**
 * A total order of items that respects the real-time order of both their enqueues and their
 * dequeues. The two must not conflict.
 */
function orderItems(items: QueueItems, block: readonly number[]): readonly number[] {
  const sortBy = (ranks: readonly number[]): number[] => [...block].sort((a, b) => ranks[a] - ranks[b]);
  const [calls, returns, dequeueReturns] = [
    sortBy(items.enqueueCall),
    sortBy(items.enqueueReturn),
    sortBy(items.dequeueReturn),
  ];
  const removed = new Set<number>();
  const waiting = new MinHeap((a, b) => items.dequeueCall[a] < items.dequeueCall[b]);
  const order: number[] = [];
  let [call, ret, nextDequeue] = [0, 0, 0];
  while (order.length < block.length) {
    while (removed.has(returns[ret])) ret++;
    while (removed.has(dequeueReturns[nextDequeue])) nextDequeue++;
    const enqueuedAt = items.enqueueReturn[returns[ret]];
    while (call < calls.length && items.enqueueCall[calls[call]] < enqueuedAt) waiting.push(calls[call++]);
    const end = items.dequeueReturn[dequeueReturns[nextDequeue]];
    const n = waiting.pop();
    if (n < 0 || (items.dequeueCall[n] >= end && end !== NEVER))
      throw new Error('a queue passed the violation patterns but has no valid order');
    order.push(n);
    removed.add(n);
  }
  return order;
}

/**
 * For each queue item, its enqueue and dequeue operations and their tightened call and return
 * ranks.
 */
export interface QueueItems {
  readonly count: number;
  readonly enqueue: readonly number[];
  /** The operation that dequeued each item, or -1. */
  readonly dequeue: number[];
  readonly enqueueCall: readonly number[];
  readonly enqueueReturn: readonly number[];
  readonly dequeueCall: number[];
  readonly dequeueReturn: number[];
}
