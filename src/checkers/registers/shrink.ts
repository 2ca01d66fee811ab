import { lowerBound } from '../../core/order.ts';
import {
  APPEND,
  CAS,
  CAS_MISMATCH,
  FAIL,
  type HistoryColumns,
  NEVER,
  OK,
  READ,
  UNKNOWN,
  WRITE,
} from '../../history/columns.ts';
import { unquoteText } from '../../history/value-dictionary.ts';
import { mayHaveWritten } from '../shared/reads-from.ts';
import type { ShrinkRules } from '../shrink-rules.ts';

/**
 * A valid register history stays valid without any read, or any write that no remaining operation
 * could have observed. `isString` allows appends. With `inRealTime`, a read cannot observe a value
 * overwritten before it began.
 *
 * For example, the counterexample "write 1, write 2, read 1" must keep the write of 1 for as long as it has the read.
 * Without that write it would still be invalid, but for a reason that the whole history does not have.
 */
export function registerShrinkRules(
  columns: HistoryColumns,
  { isString, inRealTime }: { readonly isString: boolean; readonly inRealTime: boolean },
): ShrinkRules {
  const { effect } = columns;
  return {
    groups: (rows) => rows.map((row) => [row]),
    without(rows, removed) {
      const dropping = new Set(rows.filter((row) => removed.has(row)));
      const hasAppends = isString && rows.some((row) => effect[row] === APPEND);
      // A retained `cas` needs its own source write, so iterate to a fixed point.
      let hasChanged = true;
      while (hasChanged) {
        const remaining = rows.filter((row) => !dropping.has(row));
        const observers: Observers = hasAppends
          ? new StringObservers(columns, remaining)
          : new ValueObservers(columns, remaining, inRealTime);
        hasChanged = retainNeededWrites(columns, observers, dropping);
      }
      return rows.filter((row) => !dropping.has(row));
    },
  };
}

/** What the operations that remain in a shrunk history need from those that are being dropped. */
interface Observers {
  mayHaveObserved(write: number): boolean;
  /** The writes to keep although they cannot have been observed, so that no value appears to be unwritten. */
  sourcesToKeep(dropping: ReadonlySet<number>): Iterable<number>;
}

/** Takes the writes that may have been observed out of `dropping`, or else `sourcesToKeep`. True if it took any. */
function retainNeededWrites(columns: HistoryColumns, observers: Observers, dropping: Set<number>): boolean {
  const sizeBefore = dropping.size;
  for (const row of dropping) if (mayHaveWritten(columns, row) && observers.mayHaveObserved(row)) dropping.delete(row);
  if (dropping.size < sizeBefore) return true;

  for (const row of observers.sourcesToKeep(dropping)) dropping.delete(row);
  return dropping.size < sizeBefore;
}

/** The observation of a failed comparison: any value except the expected one. */
const ANY_OTHER_VALUE = -1;

/** The value that an operation observed or may have observed. Undefined if it read nothing. */
function observedBy({ effect, status, value, expected }: HistoryColumns, row: number): number | undefined {
  if (status[row] === CAS_MISMATCH) return ANY_OTHER_VALUE;
  if (effect[row] === READ) return status[row] === OK ? value[row] : undefined;
  return effect[row] === CAS && status[row] !== FAIL ? expected[row] : undefined;
}

/** A `cas` that writes the value it expects cannot be the origin of that value. */
function mayHaveIntroduced(columns: HistoryColumns, row: number): boolean {
  return mayHaveWritten(columns, row) && observedBy(columns, row) !== columns.value[row];
}

/**
 * The call ranks of a value's readers in ascending order, and the running maximum of their returns.
 */
interface ReadIntervals {
  readonly calls: number[];
  readonly latestReturns: number[];
}

/** The observers of a register without appends, which see a write only by returning or comparing its value. */
class ValueObservers implements Observers {
  private readonly columns: HistoryColumns;
  private readonly inRealTime: boolean;
  private readonly readsByValue = new Map<number, ReadIntervals>();
  /** The values that a remaining operation may have introduced. */
  private readonly written = new Set<number>();
  /**
   * The remaining acknowledged writes from last to first: their call ranks, negated so that they ascend for the binary
   * search, and the running minimum of their returns.
   */
  private readonly negatedWriteCalls: number[] = [];
  private readonly earliestWriteReturns: number[] = [];

  constructor(columns: HistoryColumns, remaining: readonly number[], inRealTime: boolean) {
    const { call, ret, status, value, effect } = columns;
    this.columns = columns;
    this.inRealTime = inRealTime;
    for (const row of remaining) {
      if (mayHaveIntroduced(columns, row)) this.written.add(value[row]);
      const observed = observedBy(columns, row);
      if (observed === undefined) continue;
      const reads = this.readsByValue.get(observed) ?? { calls: [], latestReturns: [] };
      this.readsByValue.set(observed, reads);
      reads.calls.push(call[row]);
      reads.latestReturns.push(Math.max(reads.latestReturns.at(-1) ?? 0, status[row] === UNKNOWN ? NEVER : ret[row]));
    }

    for (const row of remaining.toReversed()) {
      if (status[row] !== OK || (effect[row] !== WRITE && effect[row] !== CAS)) continue;
      this.negatedWriteCalls.push(-call[row]);
      this.earliestWriteReturns.push(Math.min(this.earliestWriteReturns.at(-1) ?? NEVER, ret[row]));
    }
  }

  mayHaveObserved(write: number): boolean {
    const { call, value } = this.columns;
    const overwrittenAt = this.overwrittenAt(write);
    return [value[write], ANY_OTHER_VALUE].some((observed) => {
      const reads = this.readsByValue.get(observed);
      if (reads === undefined) return false;
      if (!this.inRealTime) return true;

      // Some read must have begun before the overwrite returned, and have returned after the write began.
      const begunCount = lowerBound(reads.calls, overwrittenAt);
      return begunCount > 0 && reads.latestReturns[begunCount - 1] > call[write];
    });
  }

  /**
   * The earliest return of a write that began after `write` returned. Reads that begin later cannot
   * observe `write`.
   */
  private overwrittenAt(write: number): number {
    const { status, ret } = this.columns;
    const laterCount = status[write] === OK ? lowerBound(this.negatedWriteCalls, -ret[write]) : 0;
    return laterCount === 0 ? NEVER : this.earliestWriteReturns[laterCount - 1];
  }

  /**
   * Picks one write to keep for each observed value that would otherwise appear never to have been
   * written. Prefers the last one that began before a reader returned.
   */
  sourcesToKeep(dropping: ReadonlySet<number>): Iterable<number> {
    const { call, value } = this.columns;
    const sources = new Map<number, number>();
    for (const row of [...dropping].reverse()) {
      const lastReadReturn = this.readsByValue.get(value[row])?.latestReturns.at(-1);
      if (lastReadReturn === undefined || this.written.has(value[row]) || !mayHaveIntroduced(this.columns, row))
        continue;
      const chosen = sources.get(value[row]);
      if (chosen === undefined || call[chosen] > lastReadReturn) sources.set(value[row], row);
    }
    return sources.values();
  }
}

/**
 * Like `ValueObservers`, for strings with appends: a write may have been observed if it is a
 * substring of a result.
 */
class StringObservers implements Observers {
  private readonly columns: HistoryColumns;
  /** The observed strings that are not a prefix of another. */
  private readonly observed: readonly string[];
  private readonly hasFailedCas: boolean;

  constructor(columns: HistoryColumns, remaining: readonly number[]) {
    this.columns = columns;
    const observed = new Set(remaining.map((row) => observedBy(columns, row)));
    this.hasFailedCas = observed.delete(ANY_OTHER_VALUE);
    observed.delete(undefined);
    const texts = Array.from(observed as Set<number>, (code) => this.text(code)).sort();
    this.observed = texts.filter((text, at) => texts[at + 1]?.startsWith(text) !== true);
  }

  mayHaveObserved(write: number): boolean {
    const text = this.text(this.columns.value[write]);
    return this.hasFailedCas || this.observed.some((result) => result.includes(text));
  }

  sourcesToKeep(): Iterable<number> {
    return [];
  }

  private text(code: number): string {
    return unquoteText(this.columns.dictionary.text(code) ?? '');
  }
}
