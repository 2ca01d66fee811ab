import { doubleCapacity } from '../../core/arrays.ts';
import type { CheckProgress, Finding, SearchLimit } from '../model.ts';

/** Allows a search of about a minute. */
export const DEFAULT_STEP_BUDGET = 20_000_000;

const MEGABYTE = 2 ** 20;
/** The memory limit at the default step budget, and at any smaller one. */
const DEFAULT_MEMORY_MB = 900;
/** A `VisitedSet` cannot address more than 8 GB. */
const MAX_MEMORY_MB = 8_000;

const MORE_STEPS = 'raise the budget with --steps';
const EASIER_HISTORY = 'a shorter history, fewer processes or unique values make the search easier';

export const STEP_LIMIT: SearchLimit = {
  description: 'the step budget ran out',
  remedies: [MORE_STEPS, EASIER_HISTORY],
};

/** The remaining search budget. Each search defines its own step. */
export interface StepBudget {
  steps: number;
  /** Set by a search that gave up with steps left. */
  limitMet?: SearchLimit | undefined;
}

/** The limit at which a search with this budget gave up. */
export function limitOf({ steps, limitMet }: StepBudget): SearchLimit {
  return steps > 0 && limitMet !== undefined ? limitMet : STEP_LIMIT;
}

/** The finding of a search that gave up. `known` is a clause that says what it had established. */
export function undecidedAt(limit: SearchLimit, known?: string): Finding {
  const reason = known === undefined ? limit.description : `${known}, and ${limit.description}`;
  return { valid: 'undecided', reason, limit };
}

export function vectorClockLimit(entries: number): SearchLimit {
  const limitMb = (entries * Int32Array.BYTES_PER_ELEMENT) / MEGABYTE;
  return {
    description: `the vector clocks need more than their memory limit (${limitMb} MB)`,
    remedies: ['check a shorter history, or one with fewer processes'],
  };
}

/** The limit grows with the step budget, so that one option raises both. */
export function memoryLimitMb(steps: number): number {
  const scaled = Math.round((DEFAULT_MEMORY_MB * steps) / DEFAULT_STEP_BUDGET);
  return Math.min(MAX_MEMORY_MB, Math.max(DEFAULT_MEMORY_MB, scaled));
}

class MemoryLimitError extends Error {}

/**
 * Counts the bytes that the tables of one search store. It never measures real memory, so a verdict
 * is reproducible. Tables use typed arrays, which are compact and outside the JavaScript heap.
 */
export class SearchMemory {
  private bytesLeft: number;

  constructor(limitMb: number) {
    this.bytesLeft = limitMb * MEGABYTE;
  }

  /** Call before allocating. Past the limit, it throws an error that `withMemoryLimit` catches. */
  reserve(bytes: number): void {
    this.bytesLeft -= bytes;
    if (this.bytesLeft < 0) throw new MemoryLimitError('a search reached its memory limit');
  }

  /** Returns a copy of `array` with twice the length. */
  double(array: Int32Array): Int32Array<ArrayBuffer> {
    this.reserve(array.byteLength);
    return doubleCapacity(array);
  }
}

/** Runs a search. If its tables outgrow the limit, notes that in `budget` and returns `undecided`. */
export function* withMemoryLimit<T>(
  budget: StepBudget,
  undecided: T,
  search: (memory: SearchMemory) => Generator<CheckProgress, T>,
): Generator<CheckProgress, T> {
  const limitMb = memoryLimitMb(budget.steps);
  try {
    return yield* search(new SearchMemory(limitMb));
  } catch (error) {
    if (!(error instanceof MemoryLimitError)) throw error;
    const canGrow = limitMb < MAX_MEMORY_MB;
    budget.limitMet = {
      description: `the search reached its memory limit (${limitMb} MB${canGrow ? ' at this step budget' : ''})`,
      remedies: canGrow ? [MORE_STEPS, EASIER_HISTORY] : [EASIER_HISTORY],
    };
    return undecided;
  }
}
