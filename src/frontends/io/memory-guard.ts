import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Problem } from '../../core/problem.ts';
import { formatErrorMessage } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';

const MB = 1024 * 1024;
const CHECK_INTERVAL_MS = 20;
/** The largest default size of the young generation. It is smaller on a machine with little memory. */
const MAX_YOUNG_GENERATION = (Number.parseInt(process.versions.node, 10) <= 22 ? 48 : 192) * MB;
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

/** The value of a numeric option of Node.js, or 0. The last one wins, and V8 also accepts underscores. */
function readNodeOption(name: string): number {
  const options = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' ').replaceAll('_', '-');
  return Number([...options.matchAll(new RegExp(`-${name}[= ]"?([\\d.]+)`, 'g'))].at(-1)?.[1] ?? 0);
}

/**
 * The main thread's room for long-lived data, which is the old generation. V8 reports only its sum
 * with the young generation, whose size depends on the version and the machine.
 */
function findHeapLimit(): number {
  const total = getHeapStatistics().heap_size_limit;
  const semiSpace = readNodeOption('max-semi-space-size') * MB;
  // V8 rounds a semi-space up to a power of two, and the young generation has the size of three.
  if (semiSpace > 0) return total - 3 * 2 ** Math.ceil(Math.log2(semiSpace));

  // Without that option the young generation's size is unknown. Assume the largest, but leave a quarter of the total.
  if (readNodeOption('max-old-space-size-percentage') > 0) return Math.max(total - MAX_YOUNG_GENERATION, total / 4);

  const oldSpace = readNodeOption('max-old-space-size') * MB;
  if (oldSpace > 0) return oldSpace;

  // By default, the young generation shrinks with the machine's memory. Assume at most a quarter of the total.
  return total - Math.min(MAX_YOUNG_GENERATION, total / 4);
}

const HEAP_LIMIT = findHeapLimit();
export const heapLimit = (): number => HEAP_LIMIT;

/** V8's heap options would override the `resourceLimits` of new workers. Existing heaps keep their size. */
export function clearHeapOptions(): void {
  if (readNodeOption('max-old-space-size') > 0 || readNodeOption('max-old-space-size-percentage') > 0)
    setFlagsFromString('--max-old-space-size=0');
  if (readNodeOption('max-semi-space-size') > 0) setFlagsFromString('--max-semi-space-size=0');
}

/**
 * Forces a garbage collection, which is slow, and returns the heap in use. Only a new context sees the exposed `gc`.
 */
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

  /** Cheap enough to poll, since it measures at most once per `CHECK_INTERVAL_MS`. Once true, it stays true. */
  isFull(): boolean {
    const nowMs = performance.now();
    if (this.problem === undefined && nowMs - this.checkedMs >= CHECK_INTERVAL_MS) {
      this.checkedMs = nowMs;
      const limit = heapLimit();
      if (
        getHeapStatistics().used_heap_size > (MEASURE_SHARE - this.margin) * limit &&
        liveBytes() > (USABLE_SHARE - this.margin) * limit
      )
        this.problem = new Problem(
          `the memory limit of ${limitMb()} MB is nearly reached`,
          `${this.advice} ${higherLimitSetting()}`,
        );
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
