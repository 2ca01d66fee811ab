import { READ } from '../../history/columns.ts';
import type { LinearizabilityResult, ObjectHistory } from './object-history.ts';

// Sometimes the results alone sort an object's operations into numbered blocks, which must take effect one after
// another. If a and b are appended to a list and a read returns [a], the blocks are:
//
//   1: append a    2: read [a]    3: append b
//
// That history is not linearizable if the append of b returned before the read was called. Lists and sets give their
// reads the even blocks, and their updates the odd ones.

// The values of `placement`. A new array is all `IN_BLOCK`.

/** Marks an operation that must be linearized in its own block. */
export const IN_BLOCK = 0;
/** Marks an operation that may be linearized in its own block or in any later one. */
export const IN_OR_AFTER_BLOCK = 1;
/** Marks an operation that is left out of the linearization. */
export const EXCLUDED = 2;

/**
 * Checks linearizability, given each operation's block and placement. Any order is legal within a block, so the history
 * is invalid exactly if an operation of a later block returned before one of an earlier block was called: every cycle
 * of block order and real-time order needs such an edge. The proof is that pair, with the earlier block first. Blocks
 * are numbered from 0. Takes linear time and space.
 */
export function checkBlockOrder(
  history: ObjectHistory,
  block: Int32Array,
  placement: Uint8Array,
  wantOrder: boolean,
): LinearizabilityResult {
  const sorted = countingSortIndices(block);
  /** For each operation, the earliest rank at which it can take effect. */
  const point = new Float64Array(block.length);
  // The latest call among the `IN_BLOCK` operations so far, and its operation.
  let latestCall = 0;
  let latestOp = -1;
  for (let at = 0; at < sorted.length; ) {
    // A block cannot start before the latest call of the earlier blocks.
    const blockIndex = block[sorted[at]];
    const earliestStart = latestCall;
    const startOp = latestOp;
    for (; at < sorted.length && block[sorted[at]] === blockIndex; at++) {
      const i = sorted[at];
      if (placement[i] === EXCLUDED) continue;
      if (history.ret[i] < earliestStart) return { valid: false, proof: [startOp, i] };

      const called = history.call[i];
      point[i] = Math.max(called, earliestStart);
      if (placement[i] === IN_BLOCK && called >= latestCall) {
        latestCall = called;
        latestOp = i;
      }
    }
  }
  return wantOrder ? { valid: true, order: linearize(sorted, point, block, placement) } : { valid: true };
}

/**
 * Extends a counterexample of two misordered updates with a read that is ordered between them,
 * which proves their required order.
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

  /** For each value, the place in the result of its next occurrence. */
  const place = new Int32Array(max + 2);
  for (const n of numbers) place[n + 1]++;
  for (let n = 0; n < max; n++) place[n + 1] += place[n];

  const sorted = new Int32Array(numbers.length);
  for (let i = 0; i < numbers.length; i++) {
    const n = numbers[i];
    sorted[place[n]] = i;
    place[n]++;
  }
  return sorted;
}
