import { getHeapStatistics } from 'node:v8';
import { createContext, runInContext, Script } from 'node:vm';
import { isMainThread } from 'node:worker_threads';
import type { Sandbox } from '../../labs/runtime/types.ts';
import { heapLimit, liveBytes } from '../io/memory-guard.ts';
import { prepareRealm } from './realm.ts';
import { prepareClock } from './realm-clock.ts';

/** The processor time that one step may take. */
export const MAX_STEP_MS = 2000;
/** How much the heap may grow once the code is loaded, unless that is more than a quarter of its limit. */
const MAX_GROWTH_BYTES = 500 * 1024 * 1024;
const CHECK_INTERVAL_MS = 5;
/** No longer interval counts in full, so that one stall of the machine cannot use up a step's time. */
const MAX_INTERVAL_MS = 400;

export function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function usedBytes(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

/** A context keeps honest code deterministic. It is not a security boundary. */
export function createSandbox(): Sandbox {
  const context = createContext(
    {},
    { microtaskMode: 'afterEvaluate', codeGeneration: { strings: false, wasm: false } },
  );
  // With `afterEvaluate`, the context runs its microtasks after any script, even an empty one.
  const nothing = new Script('');
  const evaluate = (expression: string, filename: string): unknown => runInContext(expression, context, { filename });
  return {
    prepare(host) {
      (evaluate(`(${prepareClock})`, 'cap-tutor') as typeof prepareClock)(host);
      return (evaluate(`(${prepareRealm})`, 'cap-tutor') as typeof prepareRealm)(host);
    },
    evaluate,
    endStep(mayHaveMicrotasks) {
      if (mayHaveMicrotasks) nothing.runInContext(context);
    },
    checkResources: watchResources(),
  };
}

/**
 * Catches what counting a step's loops misses: a few iterations that each take long, or allocate much.
 * The engine calls the result often, with the number of the running step (one handler of the learner's
 * code). `stepMs` adds up the intervals between the samples that fall in that same step.
 */
function watchResources(): Sandbox['checkResources'] {
  const maxGrowthBytes = Math.min(
    MAX_GROWTH_BYTES,
    (isMainThread ? heapLimit() : getHeapStatistics().heap_size_limit) / 4,
  );
  let last = { step: 0, atMs: 0, cpuMs: 0 };
  let stepMs = 0;
  const startBytes = usedBytes();
  return (step) => {
    const atMs = performance.now();
    if (atMs - last.atMs < CHECK_INTERVAL_MS) return undefined;
    const cpuMs = cpuTimeMs();
    // The processor time includes other threads, and the wall time other programs.
    stepMs = step === last.step ? stepMs + Math.min(atMs - last.atMs, cpuMs - last.cpuMs, MAX_INTERVAL_MS) : 0;
    last = { step, atMs, cpuMs };
    if (stepMs > MAX_STEP_MS) return 'time';
    if (usedBytes() - startBytes <= maxGrowthBytes) return undefined;
    // Much of it may be garbage. The margin keeps collections rare.
    return liveBytes() + getHeapStatistics().external_memory - startBytes > maxGrowthBytes * 0.8 ? 'memory' : undefined;
  };
}
