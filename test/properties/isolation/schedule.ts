import fc from 'fast-check';

// Generates schedules: a few small transactions, and the order in which their clients take turns.
//
// Unrelated random statements mostly block or abort each other, and rarely come close to an anomaly. So most schedules
// start from a pattern of reads and writes that can form a dependency cycle or a deadlock. The order of the statements,
// their verbs, the interleaving and an optional further transaction are random.

export const KEYS = ['x', 'y', 'z'] as const;
export type Key = (typeof KEYS)[number];
/** Null if the row does not exist. */
export type RowValue = number | null;
export type Rows = Readonly<Record<Key, RowValue>>;

export type Statement =
  | { readonly verb: 'read'; readonly key: Key; readonly forUpdate?: true }
  | { readonly verb: 'delete'; readonly key: Key }
  | { readonly verb: 'set' | 'add'; readonly key: Key; readonly value: number }
  | { readonly verb: 'cas'; readonly key: Key; readonly expected: RowValue; readonly value: number };

export interface Transaction {
  readonly client: string;
  readonly statements: readonly Statement[];
  /** With `autocommit`, there is one statement and no `begin`. */
  readonly ending: 'commit' | 'rollback' | 'autocommit';
  /** True if the other clients go on while the commit is being flushed. */
  readonly overlapsCommit: boolean;
  /** For `postgresql`. A commit that waits for less can overtake one that waits for more. */
  readonly synchronousCommit: 'on' | 'local' | 'off';
}

export interface Schedule {
  readonly seed: number;
  readonly initial: Rows;
  readonly transactions: readonly Transaction[];
  /** For each statement and each explicit ending, the index of its transaction. */
  readonly turns: readonly number[];
  /** The delay of the link to the replica that commits wait for, if there is one. */
  readonly replicaDelay: string;
}

/** What each transaction accesses: `rx wy` reads x and writes y. `lx` is a locking read. */
export type Pattern = readonly string[];

export const DEPENDENCY_PATTERNS: readonly Pattern[] = [
  // Write skew between two transactions, and between three.
  ['rx wy', 'ry wx'],
  ['rx wy', 'ry wz', 'rz wx'],
  // The read-only anomaly, and the same cycle with a reader that also writes.
  ['rx wy', 'wx', 'rx ry'],
  ['rx wy', 'wx', 'rx ry wz'],
  // A cycle that is closed by overwriting.
  ['rx wy', 'wx wz', 'ry wz'],
];

export const VISIBILITY_PATTERNS: readonly Pattern[] = [
  // A lost update, a non-repeatable read, read skew, and a read of an intermediate value.
  ['rx wx', 'rx wx'],
  ['rx rx', 'wx', 'wx'],
  ['rx ry', 'wx wy'],
  ['rx rx', 'wx wx rx'],
];

export const DEADLOCK_PATTERNS: readonly Pattern[] = [
  ['wx wy wz', 'wx wy wz', 'wx wy wz'],
  ['wx wy', 'wy wz', 'wz wx'],
  // Several transactions share a read lock, so one wait can close several cycles.
  ['wx wy wz', 'rx ry', 'rx ry', 'rx rz'],
  ['rx ry wx wy', 'rx wy', 'rx wy', 'ry wx'],
];

export const LOCKING_PATTERNS: readonly Pattern[] = [
  // The cures for a lost update and for write skew, and a locking read beside a plain one.
  ['lx wx', 'lx wx', 'wx'],
  ['lx wy', 'ly wx'],
  ['rx lx rx', 'wx', 'lx wy'],
];

const CLIENTS = ['ana', 'bo', 'cy', 'di', 'ed'];

const mostly = <T>(usual: T, ...others: readonly T[]): fc.Arbitrary<T> =>
  fc.oneof({ weight: 3, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));

const anyAccesses = fc
  .array(fc.constantFrom('rx', 'ry', 'rz', 'wx', 'wy', 'wz'), { minLength: 1, maxLength: 3 })
  .map((accesses) => accesses.join(' '));

/** `id` is unique in the schedule, so no two statements write the same value. */
function anyStatement(access: string, id: number, onlySets: boolean): fc.Arbitrary<Statement> {
  const key = access[1] as Key;
  if (access[0] === 'l') return fc.constant({ verb: 'read', key, forUpdate: true });
  if (access[0] === 'r') {
    const read: Statement = { verb: 'read', key };
    // A compare-and-set that fails has also read the row.
    const failedCas: Statement = { verb: 'cas', key, expected: -1, value: 1000 * id };
    return onlySets ? fc.constant(read) : mostly<Statement>(read, failedCas, { ...read, forUpdate: true });
  }

  const value = 1000 * id;
  if (onlySets) return fc.constant({ verb: 'set', key, value });
  return fc.constantFrom<Statement>(
    { verb: 'set', key, value },
    { verb: 'add', key, value: id },
    { verb: 'cas', key, expected: 0, value },
    { verb: 'cas', key, expected: null, value },
    { verb: 'delete', key },
  );
}

/** A transaction, and the ascending times of its turns. The times only decide the interleaving. */
interface TimedTransaction {
  readonly transaction: Transaction;
  readonly times: readonly number[];
}

function anyTransaction(accesses: string, index: number, onlySets: boolean): fc.Arbitrary<TimedTransaction> {
  const anyTime = fc.nat(99);
  const steps = accesses
    .split(' ')
    .map((access, i) => fc.record({ statement: anyStatement(access, 10 * index + i + 1, onlySets), time: anyTime }));
  return fc
    .record({
      steps: fc.tuple(...steps),
      ending: steps.length === 1 ? mostly('autocommit', 'commit') : mostly('commit', 'commit', 'commit', 'rollback'),
      endsAfter: fc.oneof(fc.constant(0), fc.nat(50)),
      overlapsCommit: fc.boolean(),
      synchronousCommit: fc.constantFrom('on', 'on', 'local', 'off'),
    })
    .map(({ steps, endsAfter, ...options }) => {
      const sorted = steps.toSorted((a, b) => a.time - b.time);
      const times = sorted.map(({ time }) => time);
      const statements = sorted.map(({ statement }) => statement);
      return {
        transaction: { client: CLIENTS[index], statements, ...options },
        times: options.ending === 'autocommit' ? times : [...times, Math.max(...times) + endsAfter],
      };
    });
}

function interleave(timed: readonly TimedTransaction[]): readonly number[] {
  return timed
    .flatMap(({ times }, index) => times.map((time) => ({ time, index })))
    .sort((a, b) => a.time - b.time)
    .map(({ index }) => index);
}

/** One schedule in six follows none of the patterns. */
export function anySchedule(patterns: readonly Pattern[]): fc.Arbitrary<Schedule> {
  const patterned = fc
    .tuple(fc.constantFrom(...patterns), fc.array(anyAccesses, { maxLength: 1 }))
    .map(([pattern, further]) => [...pattern, ...further]);
  const anyPattern = fc.oneof(
    { weight: 5, arbitrary: patterned },
    fc.array(anyAccesses, { minLength: 3, maxLength: 4 }),
  );

  return fc.tuple(anyPattern, fc.boolean()).chain(([pattern, onlySets]) => {
    const initialValue = mostly<RowValue>(0, null);
    return fc
      .record({
        seed: fc.integer({ min: 1, max: 1000 }),
        initial: fc.record({ x: initialValue, y: initialValue, z: initialValue }),
        timed: fc.tuple(...pattern.map((accesses, index) => anyTransaction(accesses, index, onlySets))),
        replicaDelay: fc.constantFrom('200us', '1ms', '4ms'),
      })
      .map(({ timed, ...rest }) => ({
        ...rest,
        transactions: timed.map(({ transaction }) => transaction),
        turns: interleave(timed),
      }));
  });
}
