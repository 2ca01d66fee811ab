import { getHeapStatistics } from 'node:v8';
import type { TypedHistory } from '../../checkers/model.ts';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { heapLimit, higherLimitSetting, limitMb, USABLE_SHARE } from '../io/memory-guard.ts';

/**
 * Refuses a history if the heap has no room for `reserve` more bytes, the estimated need of work
 * that cannot be interrupted.
 */
export function checkHistoryFitsInMemory(path: string, reserve = 0): Problem | undefined {
  if (getHeapStatistics().used_heap_size + reserve <= USABLE_SHARE * heapLimit()) return undefined;
  return new Problem(
    `${clipInput(path, 200)}: the history is too large for the memory limit of ${limitMb()} MB`,
    `set ${higherLimitSetting()}, or record a shorter history`,
  );
}

/**
 * Measured heap bytes per operation, for the checkers that allocate them in one step, during which
 * the heap cannot be watched. The others use typed arrays, which are outside the heap, or yield often.
 */
function bytesPerOperation(model: string, type: string): number {
  if (model === 'sequential' && type !== 'set') return 300;
  if (type === 'queue') return 200;
  if (model === 'convergence') return type === 'register' ? 0 : 100;
  return /causal|staleness/.test(model) ? 100 : 0;
}

/** The heap that a check may need before it can first be stopped. */
export function estimateCheckBytes(model: string, { columns, types }: TypedHistory): number {
  const bytesByType = [...new Set(types)].map(({ name }) => bytesPerOperation(model, name));
  return columns.count * Math.max(0, ...bytesByType);
}
