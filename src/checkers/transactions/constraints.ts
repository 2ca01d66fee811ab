import { addToGroup, groupBy } from '../../core/arrays.ts';
import { lowerBound } from '../../core/order.ts';
import { FAIL, type HistoryColumns, OK, READ, type TransactionColumns, WRITE } from '../../history/columns.ts';
import { decodeConstraints, type Step } from '../../history/constraints.ts';
import { MicroOperationBuffer } from '../../history/storage/micro-operations.ts';
import { NO_VALUE, ValueDictionary } from '../../history/value-dictionary.ts';
import { swapInitialValue } from '../initial-values.ts';
import type { CheckerOptions, CheckProgress, ConsistencyModel, SearchLimit, TypedHistory, Verdict } from '../model.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import { undecidedAt } from '../shared/search-limits.ts';
import { formatRegisterValue } from './explain/format.ts';
import { checkWithUnknownSums } from './unknown-sums.ts';

// The checkers know only reads and writes, so each constraint becomes a read of a private key. Every write of the real
// key also writes its private keys, which therefore have the same versions. For "x is not 5":
//
//     recorded             checked
//     write x 5            write x 5, write (x is 5) true
//     write x 7            write x 7, write (x is 5) false
//     x is not 5           read (x is 5) false
//
// The `is` constraints of a key share one private key, which holds its exact value.
//
// The values of a private key repeat, which only the slowest search can handle. So the first attempt replaces "x is not
// 5" by a read of the likeliest other value, such as 7. If that history is valid, so is the recorded one.

const MAX_MICRO_OPS = 2_000_000;
const SIZE_LIMIT: SearchLimit = {
  description: 'the history has too many writes and failed compare-and-sets to check them against each other',
  remedies: ['check a shorter history'],
};
const MAX_CITED_CONSTRAINTS = 5;

type Access = readonly [key: number, value: number];

/** A way to express constraints as reads. */
interface Translation {
  /** The names of the keys, with any that it adds. */
  readonly keys: readonly string[];
  /** Undefined if it has none for this constraint, which is one of the steps of `transaction`. */
  readFor(constraint: Step, transaction: readonly Step[]): Access | undefined;
  /** The further writes that go with one of this exact value. */
  writesFor(key: number, value: number): readonly Access[];
}

const isAccess = ({ f }: Step): boolean => f === 'r' || f === 'w';

/** Makes a checker of transactions respect their constraints. Its verdicts never show a private key. */
export function withConstraints(check: ConsistencyModel['check']): ConsistencyModel['check'] {
  return function* (recorded, options) {
    const { columns, types } = recorded;
    const { transactions, expected } = columns;
    if (transactions === undefined || expected.every((code) => code === NO_VALUE))
      return yield* check(recorded, options);
    if (types[0].name === 'rw-register') {
      const steps = listSteps(columns, transactions);
      return yield* checkWithUnknownSums(columns, steps, options, checkSteps.bind(undefined, check, recorded));
    }

    const verdict = yield* check(recorded, options);
    if (verdict.valid !== true) return verdict;
    return { valid: 'undecided', reason: '"constraints" are checked only on registers, and these keys are lists' };
  };
}

function* checkSteps(
  check: ConsistencyModel['check'],
  recorded: TypedHistory,
  steps: readonly Step[],
  options: CheckerOptions,
): Generator<CheckProgress, Verdict> {
  const { columns } = recorded;
  const checkAccesses = (): Generator<CheckProgress, Verdict> =>
    check(translate(recorded, steps.filter(isAccess), toPrivateKeys(columns, [])) as TypedHistory, options);
  if (steps.every(isAccess)) return yield* checkAccesses();

  const guessed = translate(recorded, steps, toLikelyReads(columns, steps));
  const attempt = guessed && (yield* check(guessed, { ...options, verdictOnly: true }));
  if (attempt?.valid === true) return attempt;

  const extended = translate(recorded, steps, toPrivateKeys(columns, steps));
  const exact = extended === undefined ? undecidedAt(SIZE_LIMIT) : yield* check(extended, options);
  if (exact.valid === true) return exact;

  // A violation that needs no constraint has the better explanation, but the valid prefix may be shorter.
  const { valid, prefix, unplaced } = exact;
  const validPrefix = prefix === undefined || unplaced === undefined ? {} : { prefix, unplaced };
  const plain = yield* checkAccesses();
  if (plain.valid === false) return { ...plain, ...validPrefix };
  if (valid === 'undecided') return exact;
  const witness = withWritersFound(columns, steps, exact.witness ?? []);
  const figures = [{ name: 'no-order', value: 1 }];
  return { valid, witness, reason: explain(columns, steps, witness), figures, ...validPrefix };
}

/** A transaction that finds two exact values of a key is a counterexample by itself. This adds their writers. */
function withWritersFound(
  { status, ret }: HistoryColumns,
  steps: readonly Step[],
  witness: readonly number[],
): readonly number[] {
  const found = witness.length === 1 ? steps.filter(({ row, f }) => row === witness[0] && f === 'is') : [];
  const findWriter = ({ row: reader, key, value }: Step): Step | undefined =>
    steps.findLast(
      (step) =>
        step.f === 'w' &&
        step.key === key &&
        step.value === value &&
        status[step.row] === OK &&
        ret[step.row] < ret[reader],
    );
  return sortedUniqueRows([...witness, ...found.flatMap((step) => findWriter(step)?.row ?? [])]);
}

const withExactInitial = (columns: HistoryColumns): HistoryColumns =>
  columns.exactInitial === undefined ? columns : { ...columns, initial: columns.exactInitial };

/** In order of row and position. */
function listSteps(columns: HistoryColumns, { from, f, key, value }: TransactionColumns): readonly Step[] {
  // The periods of a key have its name, and follow the recorded keys, so the first index of each name is kept.
  const indexOfKey = new Map(columns.keys.map((name, k) => [name, k] as const).reverse());
  const steps: Step[] = [];
  const exact = withExactInitial(columns);
  for (const [row, code] of columns.expected.entries()) {
    for (let m = from[row]; m < from[row + 1]; m++)
      steps.push({ row, position: m - from[row] + 1, f: f[m] === READ ? 'r' : 'w', key: key[m], value: value[m] });
    for (const [position, kind, name, stated] of decodeConstraints(columns.dictionary, code)) {
      const named = indexOfKey.get(name) as number;
      const k = columns.periodKey?.(row, named) ?? named;
      if (kind === 'add' && columns.status[row] === FAIL) continue;
      steps.push({
        row,
        position,
        f: kind,
        key: k,
        value: swapInitialValue(kind === 'add' ? columns : exact, k, stated),
      });
    }
  }
  return steps.sort((a, b) => a.row - b.row || a.position - b.position);
}

function givesValueOf(constraint: Step, { row, position, key }: Step): boolean {
  return constraint.f === 'is' && constraint.row === row && constraint.position === position && constraint.key === key;
}

/** Undefined if a constraint has no read, or the result would be too large. */
function translate(
  { columns, types }: TypedHistory,
  steps: readonly Step[],
  { keys, readFor, writesFor }: Translation,
): TypedHistory | undefined {
  const { from } = columns.transactions as TransactionColumns;
  const micro = new MicroOperationBuffer();
  const status = columns.status.slice();
  for (const [row, transaction] of groupBy(steps, (step) => step.row)) {
    const start = micro.count;
    const constraints = transaction.filter((step) => !isAccess(step));
    for (const step of transaction) {
      const access = isAccess(step) ? ([step.key, step.value] as const) : readFor(step, transaction);
      if (access === undefined || micro.count > steps.length + MAX_MICRO_OPS) return undefined;
      micro.push(step.f === 'w' ? WRITE : READ, ...access);
      if (step.f !== 'w') continue;
      const exact = constraints.find((constraint) => givesValueOf(constraint, step)) ?? step;
      for (const write of writesFor(step.key, exact.value)) micro.push(WRITE, ...write);
    }
    micro.assign(row, start);

    // A `cas` that failed outside a transaction has still seen the key, and so has an increment whose sum is guessed.
    if (from[row] === from[row + 1] && (status[row] === FAIL || transaction.some(isAccess))) status[row] = OK;
  }
  const transactions = micro.toColumns(columns.count, undefined);
  return { columns: { ...columns, keys, status, transactions }, types: keys.map(() => types[0]) };
}

/** Prefers the transaction's own last value of the key, then that at its start, and then that at its end. */
function toLikelyReads({ status, call, ret, keys }: HistoryColumns, steps: readonly Step[]): Translation {
  const returnsByKey = new Map<number, number[]>();
  const valuesByKey = new Map<number, number[]>();
  const committed = steps.filter(({ f, row }) => f === 'w' && status[row] === OK);
  for (const { row, key, value } of committed.sort((a, b) => ret[a.row] - ret[b.row])) {
    addToGroup(returnsByKey, key, ret[row]);
    addToGroup(valuesByKey, key, value);
  }

  function readFor({ row, position, f, key, value: excluded }: Step, transaction: readonly Step[]): Access | undefined {
    if (f === 'is') return undefined;
    const valueAt = (rank: number): number =>
      valuesByKey.get(key)?.[lowerBound(returnsByKey.get(key) ?? [], rank) - 1] ?? NO_VALUE;
    const own = transaction.findLast((step) => isAccess(step) && step.key === key && step.position <= position);
    const candidates = [...(own === undefined ? [] : [own.value]), valueAt(call[row]), valueAt(ret[row])];
    const found = candidates.find((code) => code !== excluded);
    return found === undefined ? undefined : [key, found];
  }
  return { keys, readFor, writesFor: () => [] };
}

function toPrivateKeys(columns: HistoryColumns, steps: readonly Step[]): Translation {
  /** Stands for an excluded value in the private key of `is`. No value has this code. */
  const NOTHING = -1;
  const excludedBy = ({ f, value }: Step): number => (f === 'is' ? NOTHING : value);
  /** A private key's value, given the real key's. Both start with no value. */
  function project(value: number, excluded: number): number {
    if (excluded === NOTHING) return value;
    const isAsInitially = (value === excluded) === (NO_VALUE === excluded);
    return isAsInitially ? NO_VALUE : ValueDictionary.ofInt(1);
  }

  const keys = [...columns.keys];
  // By the real key, and then by the excluded value.
  const indexes = new Map<number, Map<number, number>>();
  function indexOf(constraint: Step): number {
    const ofKey = indexes.get(constraint.key) ?? new Map<number, number>();
    const index = ofKey.get(excludedBy(constraint)) ?? keys.push(keys[constraint.key]) - 1;
    indexes.set(constraint.key, ofKey.set(excludedBy(constraint), index));
    return index;
  }
  for (const step of steps) if (!isAccess(step)) indexOf(step);

  return {
    keys,
    readFor: (step) => [indexOf(step), step.f === 'is' ? step.value : project(NOTHING, step.value)],
    writesFor: (key, value) =>
      Array.from(indexes.get(key) ?? [], ([excluded, index]) => [index, project(value, excluded)]),
  };
}

function explain(columns: HistoryColumns, steps: readonly Step[], witness: readonly number[]): string {
  const { id, keys } = columns;
  const rows = new Set(witness);
  const involved = steps.filter(({ row }) => rows.has(row));
  function describe(constraint: Step): string {
    const { row, f, key } = constraint;
    const value = formatRegisterValue(withExactInitial(columns), key, constraint.value);
    if (f === 'is-not')
      return `#${id[row]} found that ${keys[key]} ${value === 'no value' ? 'had a value' : `was not ${value}`}`;
    const isWrite = involved.some((step) => step.f === 'w' && givesValueOf(constraint, step));
    return isWrite ? `#${id[row]} wrote ${value} to ${keys[key]}` : `#${id[row]} found ${value} in ${keys[key]}`;
  }

  const facts = involved.filter((step) => !isAccess(step)).map(describe);
  const cited = [...new Set(facts)].slice(0, MAX_CITED_CONSTRAINTS);
  const ids = witness.map((row) => `#${id[row]}`).join(', ');
  return [`no-order: no permitted order explains the results of ${ids}`, ...cited].join('; ');
}
