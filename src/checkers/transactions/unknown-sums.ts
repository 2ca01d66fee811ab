import { groupBy, listSubsetSums } from '../../core/arrays.ts';
import { FAIL, type HistoryColumns, OK, READ, UNKNOWN, WRITE } from '../../history/columns.ts';
import { type Constraint, decodeConstraints, encodeConstraints } from '../../history/constraints.ts';
import { encodeValue } from '../../history/operations-to-columns.ts';
import { MicroOperationBuffer } from '../../history/storage/micro-operations.ts';
import { NO_VALUE, ValueDictionary } from '../../history/value-dictionary.ts';
import { swapInitialValue } from '../initial-values.ts';
import type { CheckProgress, ConsistencyModel, SearchLimit, Verdict } from '../model.ts';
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

interface Increment {
  readonly row: number;
  readonly key: string;
  readonly amount: number;
}

/** The base of each increment that is no longer open, by its row. Undefined if it had no effect. */
type Guesses = ReadonlyMap<number, number | undefined>;

/** A transaction's read, write or constraint. */
type Step = readonly [f: 'r' | 'w' | Constraint[1], key: string, value: number];

/** A key with open increments, which are in call order. */
interface Counter {
  readonly open: readonly Increment[];
  readonly totals: readonly number[] | undefined;
  readonly written: Set<number>;
  /** The counts of the reads that are left out. */
  readonly unexplained: Set<number>;
  /** True if a failed comparison is left out, which any sum may explain. */
  isCompared: boolean;
}

/** Makes a checker of transactions respect their `add` constraints, which `check` never sees. */
export function withUnknownSums(check: ConsistencyModel['check']): ConsistencyModel['check'] {
  return function* (recorded, options) {
    const { columns } = recorded;
    const increments = listIncrements(columns);
    if (increments.length === 0) return yield* check(recorded, options);

    const unknown = increments.filter(
      ({ row }) => columns.status[row] === UNKNOWN && countAccesses(columns, row) === 0,
    );
    const steps = listSteps(columns);
    let firstInvalid: Guesses | undefined;
    let guessesLeft = Math.min(MAX_GUESSES, options.steps / (columns.count + steps.flat().length));

    function* search(guesses: Guesses): Generator<CheckProgress, Verdict> {
      const [guessed, counter] = applyGuesses(columns, steps, unknown, guesses);
      const wanted = guesses.size === 0 ? options : { ...options, verdictOnly: true };
      const verdict = yield* check({ ...recorded, columns: guessed }, wanted);
      if (verdict.valid === false) firstInvalid ??= guesses;
      if (verdict.valid !== true || counter === undefined) return verdict;
      if (counter.totals === undefined) return undecidedAt(GUESS_LIMIT);
      if (![...counter.written, ...counter.unexplained].every(Number.isSafeInteger))
        return describeInexactSum(columns, counter.open[0]);

      const [{ row }] = counter.open;
      for (const base of listBases(counter)) {
        if (--guessesLeft < 0) return undecidedAt(GUESS_LIMIT);
        const result = yield* search(new Map(guesses).set(row, base));
        if (result.valid !== false) return result;
      }
      return { valid: false };
    }

    const verdict = yield* search(new Map());
    const inexact = increments.find((increment) => !unknown.includes(increment));
    if (verdict.valid === true && inexact !== undefined) return describeInexactSum(columns, inexact);
    if (verdict.valid !== false || firstInvalid === undefined || firstInvalid.size === 0) return verdict;

    const [likeliest] = applyGuesses(columns, steps, unknown, firstInvalid);
    const { reason, witness = [], figures = [] } = yield* check({ ...recorded, columns: likeliest }, options);
    const cited = sortedUniqueRows([...witness, ...firstInvalid.keys()]);
    return { valid: false, witness: cited, reason: `${reason}; ${ASSUMPTION}`, figures };
  };
}

function describeInexactSum({ id }: HistoryColumns, { row }: Increment): Verdict {
  return { valid: 'undecided', reason: `the sum of #${id[row]} is not exact: only integers below 2^53 are supported` };
}

function countAccesses({ transactions }: HistoryColumns, row: number): number {
  return transactions === undefined ? 0 : transactions.from[row + 1] - transactions.from[row];
}

function listIncrements({ dictionary, expected, status }: HistoryColumns): readonly Increment[] {
  return Array.from(expected).flatMap((code, row) =>
    decodeConstraints(dictionary, code)
      .filter(([, f]) => f === 'add' && status[row] !== FAIL)
      .map(([, , key, amount]) => ({ row, key, amount: Number(dictionary.text(amount)) })),
  );
}

/** For each row, its reads and writes, with its constraints other than `add` in their places. */
function listSteps({ expected, dictionary, keys, transactions }: HistoryColumns): readonly (readonly Step[])[] {
  if (transactions === undefined) return [];
  const { from, f, key, value } = transactions;
  return Array.from(expected, (code, row) => {
    const steps: Step[][] = [[]];
    for (let m = from[row]; m < from[row + 1]; m++) steps.push([[f[m] === READ ? 'r' : 'w', keys[key[m]], value[m]]]);
    for (const [position, ...step] of decodeConstraints(dictionary, code)) steps[position].push(step);
    return steps.flat().filter(([kind]) => kind !== 'add');
  });
}

/** Also returns a counter of which something was left out, if there is one. */
function applyGuesses(
  columns: HistoryColumns,
  recordedSteps: readonly (readonly Step[])[],
  increments: readonly Increment[],
  guesses: Guesses,
): readonly [HistoryColumns, Counter | undefined] {
  const { dictionary, call, ret, initial } = columns;
  const status = columns.status.slice();
  const stepsByRow = recordedSteps.slice();
  for (const { row, key, amount } of increments) {
    const base = guesses.get(row);
    if (base === undefined) continue;
    const encode = (count: number): number => swapInitialValue(columns, key, encodeValue(dictionary, count || null));
    const zero: readonly Step[] = base + amount === 0 ? [['is', key, ValueDictionary.ofInt(0)]] : [];
    stepsByRow[row] = [['r', key, encode(base)], ['w', key, encode(base + amount)], ...zero];
    status[row] = OK;
  }

  function countOf(key: string, code: number): number {
    const text = dictionary.text(code === NO_VALUE ? (initial?.get(key) ?? code) : code);
    return text === 'nil' ? 0 : Number(text);
  }
  const counters = new Map<string, Counter>();
  const openIncrements = increments.filter(({ row }) => !guesses.has(row));
  for (const [key, open] of groupBy(openIncrements, ({ key }) => key)) {
    const written = new Set([countOf(key, NO_VALUE)]);
    counters.set(key, { open, totals: listTotals(open), written, unexplained: new Set(), isCompared: false });
  }
  for (const [f, key, value] of stepsByRow.flat())
    if (f === 'w' && counters.has(key) && Number.isFinite(countOf(key, value)))
      counters.get(key)?.written.add(countOf(key, value));

  /** Notes in the counter what it leaves out. */
  function leaveOut(row: number, [f, key, value]: Step): boolean {
    const counter = counters.get(key);
    if (counter === undefined || ret[row] < call[counter.open[0].row]) return false;
    if (f === 'is-not') return (counter.isCompared = true);

    const count = countOf(key, value);
    if (f !== 'r' || status[row] !== OK || !Number.isFinite(count)) return false;
    const mayBeSum = counter.totals?.some((total) => counter.written.has(count - total)) ?? true;
    if (!mayBeSum && Number.isSafeInteger(count)) return false;
    counter.unexplained.add(count);
    return true;
  }

  const micro = new MicroOperationBuffer();
  const indexOfKey = new Map(columns.keys.map((name, k) => [name, k]));
  const expected = Int32Array.from(stepsByRow, (steps, row) => {
    const start = micro.count;
    const constraints: Constraint[] = [];
    let isLeftOut = false;
    for (const step of steps) {
      const [f, key, value] = step;
      // An `is` gives the exact value of the step before it.
      if (f !== 'is') isLeftOut = leaveOut(row, step);
      if (isLeftOut) continue;
      if (f === 'r' || f === 'w') micro.push(f === 'r' ? READ : WRITE, indexOfKey.get(key) as number, value);
      else constraints.push([micro.count - start, f, key, value]);
    }
    micro.assign(row, start);
    return encodeConstraints(dictionary, constraints);
  });
  const doubtful = [...counters.values()].find(({ unexplained, isCompared }) => unexplained.size > 0 || isCompared);
  return [{ ...columns, status, expected, transactions: micro.toColumns(columns.count, undefined) }, doubtful];
}

function listTotals(increments: readonly Increment[]): readonly number[] | undefined {
  const amounts = increments.map(({ amount }) => amount);
  return listSubsetSums(0, amounts, MAX_TOTALS);
}

/**
 * The guesses for a counter's first open increment, the likeliest first. The other open increments may lead from a
 * written count to its base, and from its sum to a count that was read.
 */
function listBases({ open, written, unexplained, isCompared }: Counter): ReadonlySet<number | undefined> {
  const [{ amount }, ...others] = open;
  const gaps = [0, ...(listTotals(others) ?? [])];
  const reachable = new Set(gaps.flatMap((gap) => Array.from(written, (count) => count + gap)));
  const useful = [...reachable].filter(
    (base) => isCompared || gaps.some((gap) => unexplained.has(base + amount + gap)),
  );
  const needed = [...unexplained].filter((count) => !written.has(count)).map((count) => count - amount);
  return new Set([...needed.filter((base) => reachable.has(base)), undefined, ...useful]);
}
