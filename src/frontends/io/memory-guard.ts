import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Problem } from '../../core/problem.ts';
import { formatErrorMessage } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';

const MB = 1024 * 1024;
const CHECK_INTERVAL_MS = 20;
/** V8's reported limit includes the young generation, which cannot hold long-lived data. */
const YOUNG_GENERATION = 48 * MB;
/**
 * V8 aborts when garbage collection cannot get below 80% of the limit, and cancelling a command
 * needs some room too.
 */
export const USABLE_SHARE = 0.75;
/**
 * Above this share the guard collects garbage to measure live data. The gap to `USABLE_SHARE` keeps
 * collections rare.
 */
const MEASURE_SHARE = 0.8;

export function heapLimit(): number {
  const limit = getHeapStatistics().heap_size_limit;
  return Math.max(limit - YOUNG_GENERATION, limit / 4);
}

export function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return getHeapStatistics().used_heap_size;
}

export const limitMb = (): number => Math.round(heapLimit() / MB);
export const higherLimitSetting = (): string => `NODE_OPTIONS=--max-old-space-size=${4 * limitMb()}`;

/**
 * Detects a nearly full heap, so that a command can be cancelled with a message and a complete
 * report.
 */
export class MemoryGuard {
  /** Set once the heap has been found nearly full. */
  problem: Problem | undefined;
  private checkedMs = 0;
  private readonly advice: string;
  private readonly margin: number;

  /**
   * `advice` is the first suggestion in the out-of-memory error, before the setting that raises the
   * heap limit. With a `margin`, a share of the heap, this guard trips before the others.
   */
  constructor(advice = 'split the script, or set', margin = 0) {
    this.advice = advice;
    this.margin = margin;
  }

  isFull(): boolean {
    const nowMs = performance.now();
    if (this.problem === undefined && nowMs - this.checkedMs >= CHECK_INTERVAL_MS) {
      this.checkedMs = nowMs;
      const limit = heapLimit();
      if (getHeapStatistics().used_heap_size > (MEASURE_SHARE - this.margin) * limit && liveBytes() > (USABLE_SHARE - this.margin) * limit)
        this.problem = new Problem(`the memory limit of ${limitMb()} MB is nearly reached`, `${this.advice} ${higherLimitSetting()}`);
    }
    return this.problem !== undefined;
  }
}

/** Ends the program, for work that cannot be cancelled alone, such as a lesson's own commands. */
export function exitAtMemoryLimit(problem: Problem): never {
  // This listener is the last, so a full screen has closed by the time that it prints.
  process.once('exit', () => process.stderr.write(formatErrorMessage(problem)));
  process.exit(EXIT_CODE.usage);
}

const lessonGuard = new MemoryGuard('split the lesson, or set');

export function exitIfMemoryIsFull(): void {
  if (lessonGuard.isFull() && lessonGuard.problem !== undefined) exitAtMemoryLimit(lessonGuard.problem);
}
