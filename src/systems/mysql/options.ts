import { isProblem, type Problem } from '../../core/problem.ts';
import { US_PER_S } from '../../core/units.ts';
import { checkIsolationEffect, forUpdateOption, parseDurationOption } from '../helpers.ts';
import type { OptionSpec, Options } from '../system.ts';
import type { IsolationLevel, MysqlConfig } from './types.ts';

const ISOLATION_LEVELS: readonly IsolationLevel[] = [
  'read-uncommitted',
  'read-committed',
  'repeatable-read',
  'serializable',
];

/**
 * Defines a server variable, with the master/slave spelling of MariaDB and MySQL before 8.0.26 as
 * an alias.
 */
function defineVariable(name: string, rest: Omit<OptionSpec, 'name' | 'on'>): OptionSpec {
  const legacyName = name.replace('source', 'master').replace('replica', 'slave');
  return { name, ...(legacyName === name ? {} : { aliases: [legacyName] }), on: ['use', 'config'], ...rest };
}

export const options: readonly OptionSpec[] = [
  defineVariable('rpl_semi_sync_source_enabled', {
    values: 'boolean',
    default: 'false',
    help: 'semi-synchronous replication: a commit waits for a replica to acknowledge receipt',
  }),
  defineVariable('rpl_semi_sync_source_timeout', {
    values: 'text',
    default: '10000',
    help: 'how long a commit waits (in ms, or with a unit) before the source falls back to asynchronous replication until a replica catches up; a number of ms beyond a hundred years means never',
  }),
  defineVariable('rpl_semi_sync_source_wait_point', {
    values: ['AFTER_SYNC', 'AFTER_COMMIT'],
    default: 'AFTER_SYNC',
    help: 'whether a commit becomes visible after a replica acknowledges it (AFTER_SYNC) or before (AFTER_COMMIT)',
  }),
  defineVariable('rpl_semi_sync_source_wait_for_replica_count', {
    values: 'integer',
    range: [1, 65_535],
    default: '1',
    help: 'number of replica acknowledgements that a commit waits for',
  }),
  {
    ...defineVariable('super_read_only', {
      values: 'boolean',
      default: 'false',
      help: 'make replicas reject client writes; by default they accept them',
    }),
    aliases: ['read_only'],
  },
  defineVariable('replica_net_timeout', {
    values: 'integer',
    range: [1, 31_536_000],
    default: '60',
    isTimeLimit: true,
    help: 'seconds without data from the source before a replica reconnects',
  }),
  defineVariable('source_retry_count', {
    values: 'integer',
    range: [0, 86_400],
    default: '10',
    help: 'failed connection attempts, 60 s apart, after which a replica stops until start_replica; 0 for no limit',
  }),
  defineVariable('innodb_lock_wait_timeout', {
    values: 'integer',
    range: [1, 1_073_741_824],
    default: '50',
    isTimeLimit: true,
    help: 'seconds that a statement waits for a row lock',
  }),
  {
    name: 'isolation',
    aliases: ['transaction_isolation', 'tx_isolation'],
    on: ['use', 'config', 'begin', 'read', 'set', 'delete', 'cas', 'add'],
    values: ISOLATION_LEVELS,
    valueAliases: Object.fromEntries(
      ISOLATION_LEVELS.flatMap((name) => [
        [name.replace('-', ' '), name],
        [name.replace('-', '_'), name],
      ]),
    ),
    default: 'repeatable-read',
    protectiveErrors: /Deadlock found|Lock wait timeout/,
    checkEffect: (call, inTransaction) => checkIsolationEffect(true, call, inTransaction),
    help: 'transaction isolation level',
  },
  forUpdateOption,
  {
    name: 'relay_log',
    on: ['promote'],
    values: ['apply', 'discard'],
    default: 'apply',
    help: 'what becomes of transactions that are received but not yet applied: a running SQL thread first applies them, or they are lost, as when STOP REPLICA does not wait for it',
  },
  {
    name: 'timeout',
    on: [
      'use',
      'read',
      'set',
      'delete',
      'cas',
      'add',
      'begin',
      'commit',
      'rollback',
      'promote',
      'follow',
      'clone',
      'stop_replica',
      'start_replica',
      'replica_status',
    ],
    values: 'duration',
    help: 'client timeout',
  },
];

export function configure(settings: Options, names: readonly string[]): MysqlConfig | Problem {
  const semiSyncTimeoutUs = parseSemiSyncTimeout(settings['rpl_semi_sync_source_timeout'] ?? '10000');
  if (isProblem(semiSyncTimeoutUs)) return semiSyncTimeoutUs;
  return {
    requiredAcks:
      settings['rpl_semi_sync_source_enabled'] === 'true'
        ? Number(settings['rpl_semi_sync_source_wait_for_replica_count'] ?? '1')
        : 0,
    semiSyncTimeoutUs,
    waitAfterCommit: settings['rpl_semi_sync_source_wait_point'] === 'AFTER_COMMIT',
    readOnly: settings['super_read_only'] === 'true',
    netTimeoutUs: Number(settings['replica_net_timeout'] ?? '60') * US_PER_S,
    retryCount: Number(settings['source_retry_count'] ?? '10'),
    lockWaitTimeoutUs: Number(settings['innodb_lock_wait_timeout'] ?? '50') * US_PER_S,
    names,
  };
}

/**
 * MySQL has no value for "never", so configurations use a huge number of milliseconds. One that is
 * too long to simulate gives Infinity.
 */
function parseSemiSyncTimeout(text: string): number | Problem {
  const us = parseDurationOption('rpl_semi_sync_source_timeout', text, 'ms');
  return isProblem(us) && /^\d+$/.test(text) ? Number.POSITIVE_INFINITY : us;
}
