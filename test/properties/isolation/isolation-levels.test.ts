import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { slowPropertyRuns } from '../../harness/run-counts.ts';
import { isSerializable, keepsLocks, obeysVisibility, SNAPSHOT_ISOLATION } from './judge.ts';
import {
  checkSerializable,
  type Level,
  mysqlRepeatableRead,
  mysqlSerializable,
  postgresRepeatableRead,
  postgresSerializable,
  readCommitted,
  readUncommitted,
  SITUATIONS,
  type Situation,
} from './levels.ts';
import { type History, overlaps, type Run, runSchedule, type Server } from './run-schedule.ts';
import { anySchedule, type Statement, type Transaction } from './schedule.ts';

// Every isolation level of the SQL systems keeps its guarantee on random schedules, aborts transactions only for its
// own reasons, and leaves no deadlock standing.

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

function findViolation(run: Run, level: Level): string | undefined {
  const { transactions } = run.history;
  for (const transaction of transactions) {
    const { error } = transaction;
    if (error === undefined) continue;
    if (!level.errors.some((pattern) => pattern.test(error))) return `An error that this level cannot cause: ${error}`;
    if (!transactions.some((other) => overlaps(transaction, other))) return `A transaction failed alone: ${error}`;
  }

  if (!keepsLocks(run.history)) return 'A row was written or locked while a locking read held it';
  if (!level.allows(run.history)) return `The results are not allowed at ${level.name}`;
  const mustPassCheck = level.name === 'serializable' && isSerializable(run.history);
  if (mustPassCheck && checkSerializable(run) !== true) return '`check` does not accept a serializable history';
  return undefined;
}

describe('isolation levels', () => {
  for (const [index, [server, level, maxRuns]] of CASES.entries()) {
    it(`${level.name} holds on ${server.system} ${server.options}`.trim(), () => {
      const situations: Situation[] = [
        'a begin during a commit',
        'a deadlock',
        'a wait for a locking read',
        ...level.situations,
      ];
      if (server.waitsForReplica) situations.push('a begin while a commit waits for a replica');
      const reached = new Map(situations.map((situation) => [situation, 0]));
      const { numRuns } = slowPropertyRuns(maxRuns);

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
