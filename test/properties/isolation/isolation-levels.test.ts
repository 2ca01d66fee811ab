import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { propertyRuns } from '../../harness/run-counts.ts';
import { executeVerbatim } from '../../harness/session-scripts.ts';
import {
  isSerializable,
  isWrite,
  obeysVisibility,
  READ_COMMITTED,
  READ_UNCOMMITTED,
  SNAPSHOT_ISOLATION,
  SNAPSHOT_READS,
} from './judge.ts';
import {
  type History,
  type ObservedStatement,
  type ObservedTransaction,
  type Run,
  runSchedule,
  type Server,
} from './run-schedule.ts';
import {
  anySchedule,
  DEADLOCK_PATTERNS,
  DEPENDENCY_PATTERNS,
  type Pattern,
  type Statement,
  type Transaction,
  VISIBILITY_PATTERNS,
} from './schedule.ts';

// Every isolation level of the SQL systems keeps its guarantee on random schedules, aborts transactions only for its
// own reasons, and leaves no deadlock standing.

// Real PostgreSQL shares these two exemptions, and chapters/reference/systems.md has an example of each.

/** A failed `cas k none v` is INSERT … ON CONFLICT DO NOTHING, which serializable does not track as a read. */
const isUntrackedFailedInsert = (statement: ObservedStatement): boolean =>
  statement.verb === 'cas' && statement.expected === null && !statement.matched;
/** A transaction may recreate a row that another has deleted since its snapshot. */
const SNAPSHOT_ISOLATION_WITH_RECREATED_ROWS = { ...SNAPSHOT_ISOLATION, allowsRecreatedRows: true } as const;

const DEADLOCK = /deadlock/i;
const CONCURRENT_UPDATE = /due to concurrent (update|delete)/;
const DEPENDENCIES = /due to read\/write dependencies/;

const countErrors = ({ transactions }: History, pattern: RegExp): number =>
  transactions.filter(({ error }) => error !== undefined && pattern.test(error)).length;

function beganDuringCommit({ transactions }: History, afterUs: number): boolean {
  const commits = transactions.filter(({ committed, statements }) => committed && statements.some(isWrite));
  return commits.some(({ last }) => transactions.some(({ start }) => last.start + afterUs < start && start < last.end));
}

/** The servers and the serializability checker were written independently, so each tests the other. */
function checkSerializable({ session }: Run): boolean | 'unknown' | undefined {
  return executeVerbatim(session, 'check serializable')[0].rows[0]?.models?.['serializable']?.valid;
}

/** What the schedules must reach often enough for a test to mean something. */
const SITUATIONS = {
  'a begin during a commit': ({ history }) => beganDuringCommit(history, 0),
  // A flush takes less than 1 ms.
  'a begin while a commit waits for a replica': ({ history }) => beganDuringCommit(history, 1000),
  'a deadlock': ({ history }) => countErrors(history, DEADLOCK) > 0,
  'several deadlocks': ({ history }) => countErrors(history, DEADLOCK) > 1,
  'an abort for a concurrent update': ({ history }) => countErrors(history, CONCURRENT_UPDATE) > 0,
  'an abort for dependencies': ({ history }) => countErrors(history, DEPENDENCIES) > 0,
  'a dirty read': ({ history }) => !obeysVisibility(history, READ_COMMITTED),
  'a read of a later commit': ({ history }) => !obeysVisibility(history, SNAPSHOT_READS),
  'a read of an old snapshot': ({ history }) => !obeysVisibility(history, READ_COMMITTED),
  'a history that is not serializable': (run) => !isSerializable(run.history) && checkSerializable(run) === false,
} satisfies Record<string, (run: Run) => boolean>;
type Situation = keyof typeof SITUATIONS;

interface Level {
  readonly name: string;
  readonly allows: (history: History) => boolean;
  /** The errors with which it may abort a transaction. */
  readonly errors: readonly RegExp[];
  readonly patterns: readonly Pattern[];
  readonly situations: readonly Situation[];
}

const ALL_PATTERNS = [...VISIBILITY_PATTERNS, ...DEPENDENCY_PATTERNS, ...DEADLOCK_PATTERNS];

const readUncommitted: Level = {
  name: 'read-uncommitted',
  allows: (history) => obeysVisibility(history, READ_UNCOMMITTED),
  errors: [DEADLOCK],
  patterns: ALL_PATTERNS,
  situations: ['a dirty read'],
};

const readCommitted: Level = {
  ...readUncommitted,
  name: 'read-committed',
  allows: (history) => obeysVisibility(history, READ_COMMITTED),
  situations: ['a read of a later commit', 'a history that is not serializable'],
};

const mysqlRepeatableRead: Level = {
  ...readUncommitted,
  name: 'repeatable-read',
  allows: (history) => obeysVisibility(history, SNAPSHOT_READS),
  situations: ['a read of an old snapshot', 'a history that is not serializable'],
};

const postgresRepeatableRead: Level = {
  ...mysqlRepeatableRead,
  allows: (history) => obeysVisibility(history, SNAPSHOT_ISOLATION_WITH_RECREATED_ROWS),
  errors: [DEADLOCK, CONCURRENT_UPDATE],
  patterns: [...DEPENDENCY_PATTERNS, ...ALL_PATTERNS],
  situations: [...mysqlRepeatableRead.situations, 'an abort for a concurrent update'],
};

const mysqlSerializable: Level = {
  name: 'serializable',
  allows: (history) => readCommitted.allows(history) && isSerializable(history),
  errors: [DEADLOCK],
  patterns: [...DEADLOCK_PATTERNS, ...ALL_PATTERNS],
  situations: ['several deadlocks'],
};

const postgresSerializable: Level = {
  name: 'serializable',
  allows: (history) => postgresRepeatableRead.allows(history) && isSerializable(history, isUntrackedFailedInsert),
  errors: [DEADLOCK, CONCURRENT_UPDATE, DEPENDENCIES],
  // Its anomalies need the rarest interleavings.
  patterns: [...DEPENDENCY_PATTERNS, ...DEPENDENCY_PATTERNS, ...DEPENDENCY_PATTERNS, ...ALL_PATTERNS],
  situations: ['an abort for dependencies', 'an abort for a concurrent update'],
};

const rdbms: Server = { system: 'rdbms', options: '', waitsForReplica: false };
const postgresql: Server = { system: 'postgresql', options: 'a b synchronous_standby_names=b', waitsForReplica: true };
const mysql: Server = { system: 'mysql', options: 'a b rpl_semi_sync_source_enabled=true', waitsForReplica: true };
const singleMysql: Server = { system: 'mysql', options: 'a', waitsForReplica: false };

/** The numbers are the runs in thorough mode. */
const CASES: readonly (readonly [Server, Level, number])[] = [
  [rdbms, readCommitted, 1200],
  [rdbms, postgresRepeatableRead, 1200],
  [rdbms, postgresSerializable, 6400],
  [postgresql, readCommitted, 1200],
  [postgresql, postgresRepeatableRead, 1200],
  [postgresql, postgresSerializable, 6400],
  [singleMysql, readUncommitted, 1200],
  [mysql, readCommitted, 1200],
  [mysql, mysqlRepeatableRead, 1200],
  [mysql, mysqlSerializable, 1200],
  [singleMysql, mysqlSerializable, 1200],
];

/** Each situation must occur in this share of the runs. */
const MIN_SHARE = 0.005;

/** With the same seed, the servers would all run the same schedules. */
function seedOfCase(index: number): { readonly seed?: number } {
  const { seed } = fc.readConfigureGlobal();
  return seed === undefined ? {} : { seed: seed * CASES.length + index };
}

function overlaps(a: ObservedTransaction, b: ObservedTransaction): boolean {
  return a !== b && a.start <= b.last.end && b.start <= a.last.end;
}

function findViolation(run: Run, level: Level): string | undefined {
  const { transactions } = run.history;
  for (const transaction of transactions) {
    const { error } = transaction;
    if (error === undefined) continue;
    if (!level.errors.some((pattern) => pattern.test(error))) return `An error that this level cannot cause: ${error}`;
    if (!transactions.some((other) => overlaps(transaction, other))) return `A transaction failed alone: ${error}`;
  }

  if (!level.allows(run.history)) return `The results are not allowed at ${level.name}`;
  const mustPassCheck = level.name === 'serializable' && isSerializable(run.history);
  if (mustPassCheck && checkSerializable(run) !== true) return '`check` does not accept a serializable history';
  return undefined;
}

describe('isolation levels', () => {
  for (const [index, [server, level, maxRuns]] of CASES.entries()) {
    it(`${level.name} holds on ${server.system} ${server.options}`.trim(), () => {
      const situations: Situation[] = ['a begin during a commit', 'a deadlock', ...level.situations];
      if (server.waitsForReplica) situations.push('a begin while a commit waits for a replica');
      const reached = new Map(situations.map((situation) => [situation, 0]));
      const { numRuns } = propertyRuns(maxRuns);

      const property = fc.property(anySchedule(level.patterns), (schedule) => {
        const run = runSchedule(schedule, server, level.name);
        const violation = findViolation(run, level);
        if (violation !== undefined) throw new Error(`${violation}:\n${run.session.script()}`);
        for (const [situation, count] of reached) if (SITUATIONS[situation](run)) reached.set(situation, count + 1);
      });
      // A bias towards small numbers would give many turns the same time.
      fc.assert(property, { numRuns, unbiased: true, ...seedOfCase(index) });

      expect([...reached].filter(([, count]) => count < MIN_SHARE * numRuns)).toEqual([]);
    });
  }
});

describe('the exemptions', () => {
  /** Runs two transactions on x=0 and y=0. */
  function runPair(level: Level, statements: readonly (readonly Statement[])[], turns: readonly number[]): History {
    const transactions = ['ana', 'bo'].map(
      (client, i): Transaction => ({
        client,
        statements: statements[i],
        ending: 'commit',
        overlapsCommit: false,
        synchronousCommit: 'on',
      }),
    );
    const schedule = { seed: 1, initial: { x: 0, y: 0, z: null }, transactions, turns, replicaDelay: '1ms' };
    return runSchedule(schedule, rdbms, level.name).history;
  }

  it('are needed for a failed insert at serializable', () => {
    const ana: Statement[] = [
      { verb: 'read', key: 'y' },
      { verb: 'delete', key: 'x' },
    ];
    const bo: Statement[] = [
      { verb: 'cas', key: 'x', expected: null, value: 5 },
      { verb: 'set', key: 'y', value: 1 },
    ];
    const history = runPair(postgresSerializable, [ana, bo], [0, 1, 0, 0, 1, 1]);
    expect(isSerializable(history)).toBe(false);
    expect(postgresSerializable.allows(history)).toBe(true);
  });

  it('are needed for a recreated row at repeatable read', () => {
    const ana: Statement[] = [
      { verb: 'read', key: 'x' },
      { verb: 'set', key: 'x', value: 1 },
    ];
    const history = runPair(postgresRepeatableRead, [ana, [{ verb: 'delete', key: 'x' }]], [0, 1, 1, 0, 0]);
    expect(obeysVisibility(history, SNAPSHOT_ISOLATION)).toBe(false);
    expect(postgresRepeatableRead.allows(history)).toBe(true);
  });
});
