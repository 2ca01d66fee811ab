import { executeVerbatim } from '../../harness/session-scripts.ts';
import {
  isSerializable,
  isWrite,
  obeysVisibility,
  READ_COMMITTED,
  READ_UNCOMMITTED,
  SNAPSHOT_ISOLATION,
  SNAPSHOT_READS,
  waitsForLockingRead,
} from './judge.ts';
import type { History, ObservedStatement, Run } from './run-schedule.ts';
import {
  DEADLOCK_PATTERNS,
  DEPENDENCY_PATTERNS,
  LOCKING_PATTERNS,
  type Pattern,
  VISIBILITY_PATTERNS,
} from './schedule.ts';

// The isolation levels of the SQL systems: which histories each allows, and which schedules put it at risk.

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
export function checkSerializable({ session }: Run): boolean | 'unknown' | undefined {
  return executeVerbatim(session, 'check serializable')[0].rows[0]?.models?.['serializable']?.valid;
}

/** What the schedules must reach often enough for a test to mean something. */
export const SITUATIONS = {
  'a begin during a commit': ({ history }) => beganDuringCommit(history, 0),
  // A flush takes less than 1 ms.
  'a begin while a commit waits for a replica': ({ history }) => beganDuringCommit(history, 1000),
  'a wait for a locking read': ({ history }) => waitsForLockingRead(history),
  'a deadlock': ({ history }) => countErrors(history, DEADLOCK) > 0,
  'several deadlocks': ({ history }) => countErrors(history, DEADLOCK) > 1,
  'an abort for a concurrent update': ({ history }) => countErrors(history, CONCURRENT_UPDATE) > 0,
  'an abort for dependencies': ({ history }) => countErrors(history, DEPENDENCIES) > 0,
  'a dirty read': ({ history }) => !obeysVisibility(history, READ_COMMITTED),
  'a read of a later commit': ({ history }) => !obeysVisibility(history, SNAPSHOT_READS),
  'a read of an old snapshot': ({ history }) => !obeysVisibility(history, READ_COMMITTED),
  'a history that is not serializable': (run) => !isSerializable(run.history) && checkSerializable(run) === false,
} satisfies Record<string, (run: Run) => boolean>;
export type Situation = keyof typeof SITUATIONS;

export interface Level {
  readonly name: string;
  readonly allows: (history: History) => boolean;
  /** The errors with which it may abort a transaction. */
  readonly errors: readonly RegExp[];
  readonly patterns: readonly Pattern[];
  readonly situations: readonly Situation[];
}

const ALL_PATTERNS = [...VISIBILITY_PATTERNS, ...DEPENDENCY_PATTERNS, ...DEADLOCK_PATTERNS, ...LOCKING_PATTERNS];

export const readUncommitted: Level = {
  name: 'read-uncommitted',
  allows: (history) => obeysVisibility(history, READ_UNCOMMITTED),
  errors: [DEADLOCK],
  patterns: ALL_PATTERNS,
  situations: ['a dirty read'],
};

export const readCommitted: Level = {
  ...readUncommitted,
  name: 'read-committed',
  allows: (history) => obeysVisibility(history, READ_COMMITTED),
  situations: ['a read of a later commit', 'a history that is not serializable'],
};

export const mysqlRepeatableRead: Level = {
  ...readUncommitted,
  name: 'repeatable-read',
  allows: (history) => obeysVisibility(history, SNAPSHOT_READS),
  situations: ['a read of an old snapshot', 'a history that is not serializable'],
};

export const postgresRepeatableRead: Level = {
  ...mysqlRepeatableRead,
  allows: (history) => obeysVisibility(history, SNAPSHOT_ISOLATION_WITH_RECREATED_ROWS),
  errors: [DEADLOCK, CONCURRENT_UPDATE],
  patterns: [...DEPENDENCY_PATTERNS, ...ALL_PATTERNS],
  situations: [...mysqlRepeatableRead.situations, 'an abort for a concurrent update'],
};

export const mysqlSerializable: Level = {
  name: 'serializable',
  allows: (history) => readCommitted.allows(history) && isSerializable(history),
  errors: [DEADLOCK],
  patterns: [...DEADLOCK_PATTERNS, ...ALL_PATTERNS],
  situations: ['several deadlocks'],
};

export const postgresSerializable: Level = {
  name: 'serializable',
  allows: (history) => postgresRepeatableRead.allows(history) && isSerializable(history, isUntrackedFailedInsert),
  errors: [DEADLOCK, CONCURRENT_UPDATE, DEPENDENCIES],
  // Its anomalies need the rarest interleavings.
  patterns: [...DEPENDENCY_PATTERNS, ...DEPENDENCY_PATTERNS, ...DEPENDENCY_PATTERNS, ...ALL_PATTERNS],
  situations: ['an abort for dependencies', 'an abort for a concurrent update'],
};
