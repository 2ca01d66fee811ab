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
      for (let before = -1; dropping.size !== before; ) {
        before = dropping.size;
        const remaining = rows.filter((row) => !dropping.has(row));
        const observers = hasAppends
          ? new StringObservers(columns, remaining)
          : new ValueObservers(columns, remaining, inRealTime);
        for (const row of dropping)
          if (mayHaveWritten(columns, row) && observers.mayHaveObserved(row)) dropping.delete(row);
        if (dropping.size === before) for (const row of observers.sourcesToKeep(dropping)) dropping.delete(row);
      }
      return rows.filter((row) => !dropping.has(row));
    },
  };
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
  readonly latest: number[];
}

/** Determines which writes the remaining operations may have observed. */
class ValueObservers {
  private readonly columns: HistoryColumns;
  private readonly inRealTime: boolean;
  private readonly readsByValue = new Map<number, ReadIntervals>();
  private readonly written = new Set<number>();
  /**
   * Acknowledged writes from last to first: their negated call ranks, and the running minimum of
   * their returns.
   */
  private readonly calls: number[] = [];
  private readonly returns: number[] = [];

  constructor(columns: HistoryColumns, remaining: readonly number[], inRealTime: boolean) {
    const { call, ret, status, value, effect } = columns;
    this.columns = columns;
    this.inRealTime = inRealTime;
    for (const row of remaining) {
      if (mayHaveIntroduced(columns, row)) this.written.add(value[row]);
      const observed = observedBy(columns, row);
      if (observed === undefined) continue;
      const known = this.readsByValue.get(observed) ?? { calls: [], latest: [] };
      this.readsByValue.set(observed, known);
      known.calls.push(call[row]);
      known.latest.push(Math.max(known.latest.at(-1) ?? 0, status[row] === UNKNOWN ? NEVER : ret[row]));
    }
    for (const row of remaining.toReversed()) {
      if (status[row] !== OK || (effect[row] !== WRITE && effect[row] !== CAS)) continue;
      this.calls.push(-call[row]);
      this.returns.push(Math.min(this.returns.at(-1) ?? NEVER, ret[row]));
    }
  }

  mayHaveObserved(write: number): boolean {
    const { call, value } = this.columns;
    const overwrittenAt = this.overwrittenAt(write);
    return [value[write], ANY_OTHER_VALUE].some((observed) => {
      const known = this.readsByValue.get(observed);
      if (known === undefined || !this.inRealTime) return known !== undefined;
      const begun = lowerBound(known.calls, overwrittenAt);
      return begun > 0 && known.latest[begun - 1] > call[write];
    });
  }

  /**
   * The earliest return of a write that began after `write` returned. Reads that begin later cannot
   * observe `write`.
   */
  private overwrittenAt(write: number): number {
    const { status, ret } = this.columns;
    const later = status[write] === OK ? lowerBound(this.calls, -ret[write]) : 0;
    return later === 0 ? NEVER : this.returns[later - 1];
  }

  /**
   * Picks one write to keep for each observed value that would otherwise appear never to have been
   * written. Prefers the last one that began before a reader returned.
   */
  sourcesToKeep(dropping: ReadonlySet<number>): Iterable<number> {
    const { call, value } = this.columns;
    const sources = new Map<number, number>();
    for (const row of [...dropping].reverse()) {
      const latest = this.readsByValue.get(value[row])?.latest.at(-1);
      if (latest === undefined || this.written.has(value[row]) || !mayHaveIntroduced(this.columns, row)) continue;
      const known = sources.get(value[row]);
      if (known === undefined || call[known] > latest) sources.set(value[row], row);
    }
    return sources.values();
  }
}

/**
 * Like `ValueObservers`, for strings with appends: a write may have been observed if it is a
 * substring of a result.
 */
class StringObservers {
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
