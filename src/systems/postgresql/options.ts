import { isProblem, Problem } from '../../core/problem.ts';
import { checkIsolationEffect, forUpdateOption, parseDurationOption } from '../helpers.ts';
import type { OperationCall, OptionSpec, Options } from '../system.ts';
import { parseStandbyNames } from './server/synchronous-standbys.ts';
import type { IsolationLevel, PgConfig, SynchronousCommitLevel } from './server/types.ts';

const SYNCHRONOUS_COMMIT_LEVELS: readonly SynchronousCommitLevel[] = [
  'off',
  'local',
  'remote_write',
  'on',
  'remote_apply',
];
const ISOLATION_LEVELS: readonly IsolationLevel[] = ['read-committed', 'repeatable-read', 'serializable'];
const WRITE_VERBS = ['set', 'delete', 'cas', 'add'];

const DEFAULT_WAL_TIMEOUT = '60s';

export const isolationOption: OptionSpec = {
  name: 'isolation',
  aliases: ['default_transaction_isolation', 'transaction_isolation'],
  on: ['use', 'config', 'begin', ...WRITE_VERBS, 'read'],
  values: ISOLATION_LEVELS,
  valueAliases: {
    'read committed': 'read-committed',
    'read uncommitted': 'read-committed',
    'read-uncommitted': 'read-committed',
    'repeatable read': 'repeatable-read',
    read_committed: 'read-committed',
    repeatable_read: 'repeatable-read',
  },
  default: 'read-committed',
  protectiveErrors: /could not serialize|transaction is aborted|^ROLLBACK$/,
  checkEffect: (call, inTransaction) => checkIsolationEffect(false, call, inTransaction),
  help: 'isolation level: read-committed takes a snapshot per statement, the others one per transaction',
};

export const timeoutOption: OptionSpec = {
  name: 'timeout',
  on: [
    'use',
    ...WRITE_VERBS,
    'commit',
    'read',
    'begin',
    'rollback',
    'promote',
    'follow',
    'pg_wal_replay_pause',
    'pg_wal_replay_resume',
  ],
  values: 'duration',
  help: 'client timeout; the server itself waits indefinitely',
};

export const onConflictOption: OptionSpec = {
  name: 'on_conflict',
  on: ['cas'],
  values: ['nothing', 'error'],
  checkEffect: ({ expected }) =>
    expected === undefined
      ? undefined
      : new Problem('on_conflict has no effect on an update', 'leave it out, or insert with cas KEY none VALUE'),
  help: 'if cas expects none but the row exists: do nothing (the default), or raise an error that aborts the transaction, like a plain INSERT',
};

/** Only a statement that commits can wait. A locking read writes WAL, so its commit waits too. */
function checkCommitLevelEffect({ verb, options }: OperationCall, inTransaction: boolean): Problem | undefined {
  if (verb === 'read' && options['for'] === undefined)
    return new Problem('synchronous_commit has no effect on a plain read', 'give it to the write');
  if (inTransaction === (verb === 'commit')) return undefined;
  return inTransaction
    ? new Problem(
        'synchronous_commit has no effect on a statement inside a transaction',
        `give it to commit: commit synchronous_commit=${options['synchronous_commit']}`,
      )
    : new Problem('synchronous_commit has no effect here, because no transaction is open', 'begin one first');
}

export const options: readonly OptionSpec[] = [
  {
    name: 'synchronous_commit',
    aliases: ['level'],
    on: ['use', 'config', ...WRITE_VERBS, 'commit', 'read'],
    values: SYNCHRONOUS_COMMIT_LEVELS,
    valueAliases: { true: 'on', yes: 'on', '1': 'on', false: 'off', no: 'off', '0': 'off' },
    default: 'on',
    checkEffect: checkCommitLevelEffect,
    help: 'what a commit waits for: nothing (off), the local flush (local), or also for synchronous standbys to receive (remote_write), flush (on) or replay it (remote_apply)',
  },
  {
    name: 'synchronous_standby_names',
    on: ['use', 'config'],
    values: 'text',
    default: '',
    suggestForUnknownNode(value, nodes) {
      const standbys = parseStandbyNames(value, nodes);
      if (isProblem(standbys) || standbys.unknown.length === 0 || standbys.members.length > 0) return undefined;
      const count = /^all$/i.test(value) ? nodes.length - 1 : Number(value) || 1;
      return /^(none|off|0)$/i.test(value) || count === 0 ? '' : `ANY ${count} (*)`;
    },
    help: 'the standbys that a commit waits for: "FIRST 1 (b, c)", "ANY 2 (b, c)", "b, c" (the same as FIRST 1), or "" for none',
  },
  {
    name: 'wal_sender_timeout',
    aliases: ['wal_receiver_timeout'],
    on: ['use', 'config'],
    values: 'text',
    default: DEFAULT_WAL_TIMEOUT,
    isTimeLimit: true,
    help: 'time after which an unresponsive replication connection is closed; 0s disables the timeout',
  },
  onConflictOption,
  isolationOption,
  forUpdateOption,
  timeoutOption,
];

function parseWalTimeout(text = DEFAULT_WAL_TIMEOUT): number | Problem {
  return parseDurationOption('wal_sender_timeout', text, 'ms');
}

export function configure(settings: Options, names: readonly string[]): PgConfig | Problem {
  const standbys = parseStandbyNames(settings['synchronous_standby_names'] ?? '', names);
  if (isProblem(standbys)) return standbys;
  const walTimeoutUs = parseWalTimeout(settings['wal_sender_timeout']);
  return isProblem(walTimeoutUs)
    ? walTimeoutUs
    : { standbys, walTimeoutUs, defaultIsolation: settings['isolation'], names };
}
