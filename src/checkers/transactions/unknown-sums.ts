import { groupBy, listSubsetSums } from '../../core/arrays.ts';
import { formatColumnValue, type HistoryColumns, UNKNOWN } from '../../history/columns.ts';
import type { Step } from '../../history/constraints.ts';
import { encodeValue } from '../../history/operations-to-columns.ts';
import { NO_VALUE, ValueDictionary } from '../../history/value-dictionary.ts';
import { swapInitialValue } from '../initial-values.ts';
import type { CheckerOptions, CheckProgress, SearchLimit, Verdict } from '../model.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import { undecidedAt } from '../shared/search-limits.ts';

// An increment with an unknown outcome has no recorded read or write, so we guess its *base*, the count that it found, or
// that it had no effect. Until then it is *open*, and the reads that may have seen its sum are left out. That can only
// hide a violation, so an invalid history needs no further guess. A valid one counts only once no read is left out.
//
// For example, after `set x 5`, `set x 7` and an unknown `add x 1`, a read of 8 is left out, but one of 5 is not. The
// base 7 then explains that read.

/** With more possible totals of a key's open increments than this, every number counts as a possible sum. */
const MAX_TOTALS = 256;
const MAX_GUESSES = 1000;
const GUESS_LIMIT: SearchLimit = {
  description: 'the increments with unknown outcomes have too many possible sums to try',
  remedies: ['check a history with fewer unknown outcomes'],
};

const ASSUMPTION = 'this assumes one possible outcome of the unknown increments, and no other is valid either';

/** A key with open increments, which are in call order. */
interface Counter {
  readonly open: readonly Step[];
  readonly totals: readonly number[] | undefined;
  readonly written: ReadonlySet<number>;
  /** The reads that may have seen a sum, and the failed comparisons, which any sum may explain. */
  readonly leftOut: readonly Step[];
  /** The counts of those reads. */
  readonly read: ReadonlySet<number>;
}

/** Checks the steps of a history. `check` never sees an `add`. */
export function* checkWithUnknownSums(
  columns: HistoryColumns,
  recorded: readonly Step[],
  options: CheckerOptions,
  check: (steps: readonly Step[], options: CheckerOptions) => Generator<CheckProgress, Verdict>,
): Generator<CheckProgress, Verdict> {
  let firstInvalid: { readonly steps: readonly Step[]; readonly guessed: readonly number[] } | undefined;
  let guessesLeft = Math.min(MAX_GUESSES, options.steps / (columns.count + recorded.length));

  /** `guessed` has the rows of the increments that are no longer open. */
  function* search(steps: readonly Step[], guessed: readonly number[]): Generator<CheckProgress, Verdict> {
    const counters = listCounters(columns, steps);
    const leftOut = new Set(counters.flatMap((counter) => counter.leftOut));
    // An `is` gives the exact value of the step before it.
    const kept = steps.filter((step, i) => step.f !== 'add' && !leftOut.has(step.f === 'is' ? steps[i - 1] : step));
    const verdict = yield* check(kept, guessed.length === 0 ? options : { ...options, verdictOnly: true });
    if (verdict.valid === false && guessed.length > 0) firstInvalid ??= { steps: kept, guessed };

    const counter = counters.find((each) => each.leftOut.length > 0);
    if (verdict.valid !== true || counter === undefined) return verdict;
    if (counter.totals === undefined) return undecidedAt(GUESS_LIMIT);
    const [add] = counter.open;
    if (![...counter.written, ...counter.read].every(Number.isSafeInteger)) return describeInexactSum(columns, add);

    for (const base of listBases(columns, counter)) {
      if (--guessesLeft < 0) return undecidedAt(GUESS_LIMIT);
      const withGuess = steps.toSpliced(steps.indexOf(add), 1, ...guess(columns, add, base));
      const result = yield* search(withGuess, [...guessed, add.row]);
      if (result.valid !== false) return result;
    }
    return { valid: false };
  }

  const verdict = yield* search(recorded, []);
  const inexact = recorded.find((step) => step.f === 'add' && !isOpen(columns, step));
  if (verdict.valid === true && inexact !== undefined) return describeInexactSum(columns, inexact);
  if (verdict.valid !== false || firstInvalid === undefined) return verdict;

  const { reason, witness = [], figures = [] } = yield* check(firstInvalid.steps, options);
  const cited = sortedUniqueRows([...witness, ...firstInvalid.guessed]);
  return { valid: false, witness: cited, reason: `${reason}; ${ASSUMPTION}`, figures };
}

function describeInexactSum({ id }: HistoryColumns, { row }: Step): Verdict {
  return { valid: 'undecided', reason: `the sum of #${id[row]} is not exact: only integers below 2^53 are supported` };
}

/** Any other `add` has a sum that is not exact. */
function isOpen({ status, transactions }: HistoryColumns, { f, row }: Step): boolean {
  return f === 'add' && status[row] === UNKNOWN && transactions?.from[row] === transactions?.from[row + 1];
}

function countOf(columns: HistoryColumns, { key, value }: Pick<Step, 'key' | 'value'>): number {
  const text = formatColumnValue(columns, key, value);
  return text === 'nil' ? 0 : Number(text);
}

function listTotals(columns: HistoryColumns, increments: readonly Step[]): readonly number[] | undefined {
  const amounts = increments.map((add) => countOf(columns, add));
  return listSubsetSums(0, amounts, MAX_TOTALS);
}

function listCounters(columns: HistoryColumns, steps: readonly Step[]): readonly Counter[] {
  const increments = steps.filter((step) => isOpen(columns, step));
  if (increments.length === 0) return [];

  const stepsByKey = groupBy(steps, ({ key }) => key);
  return [...groupBy(increments, ({ key }) => key)].map(([key, open]) => {
    const ofKey = stepsByKey.get(key) ?? [];
    const totals = listTotals(columns, open);
    const writes = [{ key, value: NO_VALUE }, ...ofKey.filter(({ f }) => f === 'w')];
    const written = new Set(writes.map((write) => countOf(columns, write)).filter(Number.isFinite));

    function mayBeSum(count: number): boolean {
      if (!Number.isSafeInteger(count)) return Number.isFinite(count);
      return totals?.some((total) => written.has(count - total)) ?? true;
    }
    const later = ofKey.filter(({ row }) => columns.ret[row] >= columns.call[open[0].row]);
    const leftOut = later.filter((step) => step.f === 'is-not' || (step.f === 'r' && mayBeSum(countOf(columns, step))));
    const read = new Set(leftOut.filter(({ f }) => f === 'r').map((step) => countOf(columns, step)));
    return { open, totals, written, leftOut, read };
  });
}

/**
 * The guesses for a counter's first open increment, the likeliest first. Undefined stands for no effect. The other open
 * increments may lead from a written count to its base, and from its sum to a count that was read.
 */
function listBases(columns: HistoryColumns, { open, written, leftOut, read }: Counter): Set<number | undefined> {
  const amount = countOf(columns, open[0]);
  const gaps = [0, ...(listTotals(columns, open.slice(1)) ?? [])];
  const reachable = new Set(gaps.flatMap((gap) => Array.from(written, (count) => count + gap)));
  const isCompared = leftOut.some(({ f }) => f === 'is-not');
  const useful = [...reachable].filter((base) => isCompared || gaps.some((gap) => read.has(base + amount + gap)));
  const needed = [...read].filter((count) => !written.has(count)).map((count) => count - amount);
  return new Set([...needed.filter((base) => reachable.has(base)), undefined, ...useful]);
}

/** The steps of an increment that found `base`. */
function guess(columns: HistoryColumns, add: Step, base: number | undefined): readonly Step[] {
  if (base === undefined) return [];
  const sum = base + countOf(columns, add);
  const step = (f: Step['f'], code: number): Step => ({ ...add, f, value: swapInitialValue(columns, add.key, code) });
  const encode = (count: number): number => encodeValue(columns.dictionary, count || null);
  const accesses = [step('r', encode(base)), step('w', encode(sum))];
  return sum === 0 ? [...accesses, step('is', ValueDictionary.ofInt(0))] : accesses;
}
