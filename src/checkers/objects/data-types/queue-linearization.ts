import { lowerBound } from '../../../core/order.ts';
import { NEVER } from '../../../history/columns.ts';
import { MinHeap } from '../../shared/min-heap.ts';

/**
 * The values that passed through a queue, as parallel arrays indexed by item. Ranks are tightened to what the order of
 * an item's two operations implies: its enqueue is over once its dequeue has returned, and its dequeue cannot start
 * before its enqueue is called.
 */
export interface QueueItems {
  readonly count: number;
  readonly enqueue: readonly number[];
  /** The operation that dequeued each item, or `NOT_DEQUEUED`, in which case both dequeue ranks are `NEVER`. */
  readonly dequeue: number[];
  readonly enqueueCall: readonly number[];
  readonly enqueueReturn: readonly number[];
  readonly dequeueCall: number[];
  readonly dequeueReturn: number[];
}

export const NOT_DEQUEUED = -1;

/** The moment at which an operation takes effect. The last four fields are its sort keys, in order. */
interface LinearizationPoint {
  readonly op: number;
  readonly rank: number;
  /** 2b for the items of batch b, and 2b + 1 for the empty dequeues that follow them. */
  readonly block: number;
  /** 0 for an enqueue and 1 for a dequeue, so that enqueues sort first on ties. */
  readonly kind: number;
  /** The item's position in its batch. */
  readonly nth: number;
}

/**
 * Builds a linearization of a valid queue history. The dequeue `emptyDequeues[e]` finds the queue empty just after the
 * event of rank `gaps[e]`. Those moments cut the history into batches, and each item goes into the earliest batch in
 * which it can be dequeued. With one cut at 6, an item whose dequeue is called at 4 is in batch 0, and one whose
 * dequeue is called at 9 is in batch 1. Each operation then gets its earliest possible linearization point.
 */
export function linearizeQueue(
  items: QueueItems,
  emptyDequeues: readonly number[],
  gaps: Int32Array,
): readonly number[] {
  const cuts = [...new Set(gaps)].sort((a, b) => a - b);
  const batches: number[][] = Array.from({ length: cuts.length + 1 }, () => []);
  for (let n = 0; n < items.count; n++) batches[lowerBound(cuts, items.dequeueCall[n])].push(n);

  const points: LinearizationPoint[] = [];
  batches.forEach((batch, at) => {
    const begins = cuts[at - 1] ?? 0;
    let enqueuedAt = begins;
    let dequeuedAt = begins;
    orderItems(items, batch).forEach((n, nth) => {
      enqueuedAt = Math.max(enqueuedAt, items.enqueueCall[n]);
      points.push({ op: items.enqueue[n], rank: enqueuedAt, block: 2 * at, kind: 0, nth });
      if (items.dequeue[n] === NOT_DEQUEUED) return;
      dequeuedAt = Math.max(dequeuedAt, enqueuedAt, items.dequeueCall[n]);
      points.push({ op: items.dequeue[n], rank: dequeuedAt, block: 2 * at, kind: 1, nth });
    });
  });
  for (const [e, op] of emptyDequeues.entries()) {
    const batchBefore = lowerBound(cuts, gaps[e]);
    points.push({ op, rank: gaps[e], block: 2 * batchBefore + 1, kind: 0, nth: 0 });
  }

  points.sort((a, b) => a.rank - b.rank || a.block - b.block || a.kind - b.kind || a.nth - b.nth);
  return points.map(({ op }) => op);
}

/**
 * A total order of items that respects the real-time order of both their enqueues and their dequeues. The two must not
 * conflict. Each turn takes an item that no remaining item must precede.
 */
function orderItems(items: QueueItems, batch: readonly number[]): readonly number[] {
  const sortBy = (ranks: readonly number[]): number[] => [...batch].sort((a, b) => ranks[a] - ranks[b]);
  const byEnqueueCall = sortBy(items.enqueueCall);
  const byEnqueueReturn = sortBy(items.enqueueReturn);
  const byDequeueReturn = sortBy(items.dequeueReturn);
  // The position that has been reached in each of those lists.
  let [nextCall, nextEnqueue, nextDequeue] = [0, 0, 0];

  const ordered = new Set<number>();
  /** The remaining items that no remaining enqueue precedes. */
  const candidates = new MinHeap((a, b) => items.dequeueCall[a] < items.dequeueCall[b]);
  const order: number[] = [];
  while (order.length < batch.length) {
    while (ordered.has(byEnqueueReturn[nextEnqueue])) nextEnqueue++;
    while (ordered.has(byDequeueReturn[nextDequeue])) nextDequeue++;
    const firstEnqueueReturn = items.enqueueReturn[byEnqueueReturn[nextEnqueue]];
    const firstDequeueReturn = items.dequeueReturn[byDequeueReturn[nextDequeue]];
    while (nextCall < batch.length && items.enqueueCall[byEnqueueCall[nextCall]] < firstEnqueueReturn)
      candidates.push(byEnqueueCall[nextCall++]);

    // If a remaining dequeue precedes the earliest one among the candidates, it precedes them all.
    const n = candidates.pop();
    if (n < 0 || (items.dequeueCall[n] >= firstDequeueReturn && firstDequeueReturn !== NEVER))
      throw new Error('a queue passed the violation patterns but has no valid order');
    order.push(n);
    ordered.add(n);
  }
  return order;
}
