import type { InconclusiveReason } from './random-fault-schedule.ts';
import type { HuntCounterexample, TrialResult } from './run-trials.ts';
import type { HuntLimits } from './search-limits.ts';

export interface HuntTotals {
  runs: number;
  events: number;
  us: number;
  operations: number;
  faults: number;
  /** The number of runs without a verdict. */
  readonly inconclusive: Record<InconclusiveReason, number>;
}

/** A run that ended with an internal error. */
interface RunError {
  readonly error: string;
}

export type RunOrError = TrialResult | RunError;

/** The reason a hunt ended. `at` is the 1-based run number. */
export type HuntTermination =
  | { readonly kind: 'found'; readonly at: number; readonly found: HuntCounterexample }
  | { readonly kind: 'broken'; readonly at: number; readonly error: string }
  | { readonly kind: 'none'; readonly because: 'runs' | 'events' | 'stopped' };

/**
 * Accepts results in any order but counts them in run order, so that the outcome does not depend on
 * the number of workers.
 */
export class RunResultCollector {
  readonly tally: HuntTotals = {
    runs: 0,
    events: 0,
    us: 0,
    operations: 0,
    faults: 0,
    inconclusive: { 'budget-exhausted': 0, refused: 0, unchecked: 0 },
  };
  end: HuntTermination | undefined;
  private readonly bounds: HuntLimits;
  private readonly pending = new Map<number, readonly RunOrError[]>();

  constructor(bounds: HuntLimits) {
    this.bounds = bounds;
  }

  /** Adds the results of consecutive runs, starting at the 0-based run number `from`. */
  add(from: number, results: readonly RunOrError[]): void {
    this.pending.set(from, results);
    for (;;) {
      const at = this.tally.runs;
      const block = this.pending.get(at);
      if (block === undefined || this.end !== undefined) return;
      this.pending.delete(at);
      for (const result of block) if (this.end === undefined) this.count(result);
    }
  }

  private count(result: RunOrError): void {
    const { tally } = this;
    const at = ++tally.runs;
    if ('error' in result) {
      this.end = { kind: 'broken', at, error: result.error };
      return;
    }
    tally.events += result.events;
    tally.us += result.us;
    tally.operations += result.operations;
    tally.faults += result.faults;
    if (result.inconclusive !== undefined) tally.inconclusive[result.inconclusive]++;
    if (result.found !== undefined) this.end = { kind: 'found', at, found: result.found };
    else if (tally.events >= this.bounds.events) this.end = { kind: 'none', because: 'events' };
    else if (at >= this.bounds.runs) this.end = { kind: 'none', because: 'runs' };
  }
}
