import { addToGroup } from '../../core/arrays.ts';
import { lowerBound } from '../../core/order.ts';
import { FAIL, type HistoryColumns, OK, READ, type TransactionColumns, WRITE } from '../../history/columns.ts';
import { type Constraint, decodeConstraints } from '../../history/constraints.ts';
import { MicroOperationBuffer } from '../../history/storage/micro-operations.ts';
import { NO_VALUE, ValueDictionary } from '../../history/value-dictionary.ts';
import { swapInitialValue } from '../initial-values.ts';
import type { ConsistencyModel, SearchLimit, TypedHistory } from '../model.ts';
import { undecidedAt } from '../shared/search-limits.ts';
import { withUnknownSums } from './unknown-sums.ts';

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
  /** Undefined if it has none for this constraint. */
  readFor(constraint: Constraint, row: number): Access | undefined;
  /** The further writes that go with one of this exact value. */
  writesFor(key: string, value: number): readonly Access[];
}

/** Makes a checker of transactions respect their constraints. Its verdicts never show a private key. */
export function withConstraints(check: ConsistencyModel['check']): ConsistencyModel['check'] {
  const checkRegisters = withUnknownSums(withValueConstraints(check));
  return function* (recorded, options) {
    if (!hasConstraints(recorded.columns)) return yield* check(recorded, options);
    if (recorded.types[0].name === 'rw-register') return yield* checkRegisters(recorded, options);

    const verdict = yield* check(recorded, options);
    if (verdict.valid !== true) return verdict;
    return { valid: 'undecided', reason: '"constraints" are checked only on registers, and these keys are lists' };
  };
}

const hasConstraints = ({ expected }: HistoryColumns): boolean => expected.some((code) => code !== NO_VALUE);

function withValueConstraints(check: ConsistencyModel['check']): ConsistencyModel['check'] {
  return function* (recorded, options) {
    const { columns } = recorded;
    const { transactions } = columns;
    if (transactions === undefined || !hasConstraints(columns)) return yield* check(recorded, options);

    const constraints = Array.from(columns.expected, (code) => listConstraints(columns, code));
    const guessed = translate(recorded, transactions, constraints, toLikelyReads(columns, transactions));
    const attempt = guessed && (yield* check(guessed, { ...options, verdictOnly: true }));
    if (attempt?.valid === true) return attempt;

    const extended = translate(recorded, transactions, constraints, toPrivateKeys(columns, constraints.flat()));
    const exact = extended === undefined ? undecidedAt(SIZE_LIMIT) : yield* check(extended, options);
    if (exact.valid === true) return exact;

    // A violation that needs no constraint has the better explanation, but the valid prefix may be shorter.
    const { valid, witness = [], prefix, unplaced } = exact;
    const validPrefix = prefix === undefined || unplaced === undefined ? {} : { prefix, unplaced };
    const plain = yield* check(recorded, options);
    if (plain.valid === false) return { ...plain, ...validPrefix };
    if (valid === 'undecided') return exact;
    const figures = [{ name: 'no-order', value: 1 }];
    return { valid, witness, reason: explain(columns, witness), figures, ...validPrefix };
  };
}

function listConstraints(columns: HistoryColumns, code: number): readonly Constraint[] {
  const constraints = decodeConstraints(columns.dictionary, code);
  return constraints.map(([position, f, key, value]) => [position, f, key, swapInitialValue(columns, key, value)]);
}

/** Undefined if a constraint has no read, or the result would be too large. */
function translate(
  { columns, types }: TypedHistory,
  { from, f, key, value }: TransactionColumns,
  constraintsByRow: readonly (readonly Constraint[])[],
  { keys, readFor, writesFor }: Translation,
): TypedHistory | undefined {
  const micro = new MicroOperationBuffer();
  const status = columns.status.slice();
  for (const [row, constraints] of constraintsByRow.entries()) {
    const start = micro.count;
    const length = from[row + 1] - from[row];
    for (let position = 0; position <= length; position++) {
      const following = constraints.filter(([at]) => at === position);
      const m = from[row] + position - 1;
      if (position > 0) micro.push(f[m], key[m], value[m]);
      if (position > 0 && f[m] === WRITE) {
        const exact =
          following.find(([, relation, name]) => relation === 'is' && name === keys[key[m]])?.[3] ?? value[m];
        for (const write of writesFor(keys[key[m]], exact)) micro.push(WRITE, ...write);
      }
      for (const read of following.map((constraint) => readFor(constraint, row))) {
        if (read === undefined) return undefined;
        micro.push(READ, ...read);
      }
      if (micro.count > f.length + MAX_MICRO_OPS) return undefined;
    }
    micro.assign(row, start);

    // A `cas` that failed outside a transaction has still seen the key, like a successful read.
    if (status[row] === FAIL && length === 0 && constraints.length > 0) status[row] = OK;
  }
  const transactions = micro.toColumns(columns.count, undefined);
  return { columns: { ...columns, keys, status, transactions }, types: keys.map(() => types[0]) };
}

/** Prefers the transaction's own last value of the key, then that at its start, and then that at its end. */
function toLikelyReads(columns: HistoryColumns, { from, f, key, value }: TransactionColumns): Translation {
  const { status, call, ret, keys } = columns;
  const indexOfKey = new Map(keys.map((name, k) => [name, k]));
  const returnsByKey = new Map<number, number[]>();
  const valuesByKey = new Map<number, number[]>();
  const committed = [...status.keys()].filter((row) => status[row] === OK).sort((a, b) => ret[a] - ret[b]);
  for (const row of committed)
    for (let m = from[row]; m < from[row + 1]; m++) {
      if (f[m] !== WRITE) continue;
      addToGroup(returnsByKey, key[m], ret[row]);
      addToGroup(valuesByKey, key[m], value[m]);
    }

  function readFor([position, relation, name, excluded]: Constraint, row: number): Access | undefined {
    if (relation === 'is') return undefined;
    const k = indexOfKey.get(name) as number;
    const valueAt = (rank: number): number =>
      valuesByKey.get(k)?.[lowerBound(returnsByKey.get(k) ?? [], rank) - 1] ?? NO_VALUE;
    const own = key.subarray(from[row], from[row] + position).lastIndexOf(k);
    const candidates = [...(own < 0 ? [] : [value[from[row] + own]]), valueAt(call[row]), valueAt(ret[row])];
    const found = candidates.find((code) => code !== excluded);
    return found === undefined ? undefined : [k, found];
  }
  return { keys, readFor, writesFor: () => [] };
}

function toPrivateKeys(columns: HistoryColumns, constraints: readonly Constraint[]): Translation {
  /** Stands for an excluded value in the private key of `is`. No value has this code. */
  const NOTHING = -1;
  const excludedBy = ([, relation, , value]: Constraint): number => (relation === 'is' ? NOTHING : value);
  /** A private key's value, given the real key's. Both start with no value. */
  function project(value: number, excluded: number): number {
    if (excluded === NOTHING) return value;
    const isAsInitially = (value === excluded) === (NO_VALUE === excluded);
    return isAsInitially ? NO_VALUE : ValueDictionary.ofInt(1);
  }

  const keys = [...columns.keys];
  // By the real key's name, and then by the excluded value.
  const indexes = new Map<string, Map<number, number>>();
  function indexOf(constraint: Constraint): number {
    const [, , name] = constraint;
    const ofKey = indexes.get(name) ?? new Map<number, number>();
    const index = ofKey.get(excludedBy(constraint)) ?? keys.push(name) - 1;
    indexes.set(name, ofKey.set(excludedBy(constraint), index));
    return index;
  }
  for (const constraint of constraints) indexOf(constraint);

  return {
    keys,
    readFor: (constraint) => [
      indexOf(constraint),
      constraint[1] === 'is' ? constraint[3] : project(NOTHING, constraint[3]),
    ],
    writesFor: (name, value) =>
      Array.from(indexes.get(name) ?? [], ([excluded, index]) => [index, project(value, excluded)]),
  };
}

function explain({ id, expected, dictionary, keys, transactions }: HistoryColumns, witness: readonly number[]): string {
  function describe(row: number, [position, relation, key, code]: Constraint): string {
    const value = dictionary.text(code) ?? 'nil';
    if (relation === 'is-not') return `#${id[row]} found that ${key} was not ${value}`;
    const m = (transactions?.from[row] ?? 0) + position - 1;
    const isWrite = position > 0 && transactions?.f[m] === WRITE && keys[transactions.key[m]] === key;
    return isWrite ? `#${id[row]} wrote ${value} to ${key}` : `#${id[row]} read ${value} from ${key}`;
  }

  const facts = witness.flatMap((row) =>
    decodeConstraints(dictionary, expected[row]).map((each) => describe(row, each)),
  );
  const cited = [...new Set(facts)].slice(0, MAX_CITED_CONSTRAINTS);
  const ids = witness.map((row) => `#${id[row]}`).join(', ');
  return [`no-order: no permitted order explains the results of ${ids}`, ...cited].join('; ');
}
