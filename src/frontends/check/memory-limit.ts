import { getHeapStatistics } from 'node:v8';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';

const MB = 1024 * 1024;
/**
 * The usable fraction of the heap limit. V8 aborts when garbage collection cannot get below 80% of
 * it.
 */
const USABLE_HEAP = 0.75;
/** The reported limit includes the young generation, which cannot hold a history. */
const YOUNG_GENERATION = 48 * MB;

/**
 * Refuses a history if the heap has no room for `reserve` more bytes, the estimated need of work
 * that cannot be interrupted.
 */
export function checkHistoryFitsInMemory(path: string, reserve = 0): Problem | undefined {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  const capacity = Math.max(limit - YOUNG_GENERATION, limit / 2);
  if (used + reserve <= USABLE_HEAP * capacity) return undefined;
  const megabytes = Math.round(capacity / MB);
  return new Problem(
    `${clipInput(path, 200)}: the history is too large for the memory limit of ${megabytes} MB`,
    `set NODE_OPTIONS=--max-old-space-size=${4 * megabytes}, or record a shorter history`,
  );
}
