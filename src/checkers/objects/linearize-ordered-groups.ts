import { READ } from '../../history/columns.ts';
import type { LinearizabilityResult, ObjectHistory } from './object-history.ts';

/** Marks an operation that must be linearized in its own block, which is an ordered group of operations. */
export const IN_BLOCK = 0;
/** Marks an operation that may be linearized in its own block or in any later one. */
export const IN_OR_AFTER_BLOCK = 1;
/** Marks an operation that is left out of the linearization. */
export const EXCLUDED = 2;

/**
 * Checks linearizability when the observed results assign each operation to a block, and all
 * operations of a block must precede those of the next. Any order is legal within a block, so the
 * history is invalid exactly if an operation of a later block returned before one of an earlier
 * block was called: every cycle of block order and real-time order needs such an edge. Blocks are
 * numbered from 0. `placement` is `IN_BLOCK`, `IN_OR_AFTER_BLOCK` or `EXCLUDED`. Takes linear time and
 * space.
 */
export function checkBlockOrder(
  history: ObjectHistory,
  block: Int32Array,
  placement: Uint8Array,
  wantOrder: boolean,
): LinearizabilityResult {
  const sorted = countingSortIndices(block);
  const point = new Float64Array(block.length);
  // The last call in all earlier blocks, which is the earliest that this block can start.
  let earliestStart = 0;
  let startOp = -1;
  for (let from = 0; from < sorted.length; ) {
    const blockIndex = block[sorted[from]];
    let last = earliestStart;
    let lastCalledOp = startOp;
    let to = from;
    for (; to < sorted.length && block[sorted[to]] === blockIndex; to++) {
      const i = sorted[to];
      if (placement[i] === EXCLUDED) continue;
      if (history.ret[i] < earliestStart) return { valid: false, proof: [startOp, i] };
      const called = history.call[i];
      point[i] = Math.max(called, earliestStart);
      if (placement[i] === IN_OR_AFTER_BLOCK || called < last) continue;
      last = called;
      lastCalledOp = i;
    }
    earliestStart = last;
    startOp = lastCalledOp;
    from = to;
  }
  return wantOrder ? { valid: true, order: linearize(sorted, point, block, placement) } : { valid: true };
}

/**
 * Extends a counterexample of two misordered updates with a read that is ordered between them,
 * which proves their required order. Reads have even block numbers.
 */
export function addReadProvingOrder(
  { effect }: ObjectHistory,
  block: Int32Array,
  pair: readonly number[],
): readonly number[] {
  if (pair.some((i) => effect[i] === READ)) return pair;
  const [earlier, later] = pair.map((i) => block[i]) as [number, number];
  const reader = block.findIndex((blockIndex, i) => effect[i] === READ && blockIndex > earlier && blockIndex < later);
  return reader < 0 ? pair : [...pair, reader];
}

/**
 * Sorts operations by earliest linearization point, then by block. This respects real-time order.
 */
function linearize(
  sorted: Int32Array,
  point: Float64Array,
  block: Int32Array,
  placement: Uint8Array,
): readonly number[] {
  const retained = Array.from(sorted.filter((i) => placement[i] !== EXCLUDED));
  return retained.sort((a, b) => point[a] - point[b] || block[a] - block[b]);
}

/** Returns the indices of `numbers` sorted by value. Values must be small and non-negative. */
export function countingSortIndices(numbers: Int32Array): Int32Array {
  let max = 0;
  for (const n of numbers) if (n > max) max = n;
  const at = new Int32Array(max + 2);
  for (const n of numbers) at[n + 1]++;
  for (let n = 0; n < max; n++) at[n + 1] += at[n];
  const sorted = new Int32Array(numbers.length);
  for (let i = 0; i < numbers.length; i++) {
    const n = numbers[i];
    sorted[at[n]] = i;
    at[n]++;
  }
  return sorted;
}
