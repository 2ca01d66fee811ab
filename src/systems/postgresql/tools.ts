import { Problem } from '../../core/problem.ts';
import {
  CLUSTER_WIDE_NOTE,
  checkRealSetting,
  roleOfTarget,
  SQL_STATEMENT_FORMS,
  STATE_VIEW_NOTE,
  UNSUPPORTED_STATEMENT_FORMS,
} from '../helpers.ts';
import type { Tool, ToolForm, ToolTarget } from '../system.ts';

const DURATION = /^[\d.]+ ?(?:us|ms|s|min|h|d)?$/;
const SETTINGS = {
  synchronous_commit: /./,
  synchronous_standby_names: /.*/,
  wal_sender_timeout: DURATION,
  wal_receiver_timeout: DURATION,
  default_transaction_isolation: /^[a-z ]+$/i,
};

function checkAlterSystem(target: ToolTarget): Problem | undefined {
  if (!target.inTransaction) return checkRealSetting(SETTINGS, target);
  return new Problem('ALTER SYSTEM is not simulated in a transaction, where PostgreSQL rejects it', 'commit or roll back first');
}

function checkShow(target: ToolTarget): Problem | undefined {
  if (target.values['name']?.toLowerCase() !== 'transaction_isolation') return checkRealSetting(SETTINGS, target);
  return target.inTransaction
    ? new Problem("showing a transaction's level is not simulated", 'for the default level, type config show isolation')
    : undefined;
}

function checkQueries(queries: readonly string[], isAtPrompt: boolean): Problem | undefined {
  const texts = queries.map((query) => query.replace(/'[^']*'/g, "''"));
  // The server runs the statements of one -c as one transaction.
  if (texts.some((text) => /\bALTER\s+SYSTEM\b/i.test(text) && text.split(';').filter((part) => part.trim() !== '').length > 1))
    return new Problem(
      'ALTER SYSTEM cannot run in a transaction, so it is not simulated with other statements in one -c',
      'give each statement its own -c',
    );
  if (texts.some((text) => (isAtPrompt ? /\\G/ : /\\g/i).test(text)))
    return new Problem('this backslash command is not simulated', 'end the statement with a semicolon');
  if (texts.some((text) => /\bkv\b.*(?:=\s*|\bVALUES\b.*)"/i.test(text)))
    return new Problem('double quotes name a column, which is not simulated', "put strings in single quotes: 'x'");
  return undefined;
}

function checkRunning(target: ToolTarget): Problem | undefined {
  const { node } = target.values;
  return roleOfTarget(target) === 'down'
    ? new Problem(`${node} is down`, `name another node's data directory, or restart ${node}`)
    : undefined;
}

function checkPromote(target: ToolTarget): Problem | undefined {
  if (roleOfTarget(target) !== 'primary') return checkRunning(target);
  return new Problem(
    `${target.values['node']} is not a standby, so pg_ctl promote is not simulated`,
    'name a standby: pg_ctl promote -D /data/NODE',
  );
}

function checkStart(target: ToolTarget): Problem | undefined {
  if (roleOfTarget(target) !== 'down' || Object.keys(target.stagedSettings).length === 0) return undefined;
  return new Problem(
    'a start that applies ALTER SYSTEM is not simulated',
    `nearest equivalent: restart ${target.values['node']}; config reload`,
  );
}

function checkRewind(target: ToolTarget): Problem | undefined {
  const { node, source } = target.values;
  if (roleOfTarget(target) !== 'down')
    return new Problem(
      `pg_rewind needs a stopped server, so it is not simulated while ${node} runs`,
      `nearest equivalent: follow ${node} ${source}`,
    );
  return target.inspect(source)?.role === 'down'
    ? new Problem(`${source} is down`, `name another source, or restart ${source}`)
    : undefined;
}

const STAGED = { note: 'SELECT pg_reload_conf() applies it.', check: checkAlterSystem };

const BEGIN_FORMS = ['READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'].flatMap((level) =>
  ['BEGIN [TRANSACTION]', 'START TRANSACTION'].map(
    (begin): ToolForm => ({
      typed: `${begin} ISOLATION LEVEL ${level}`,
      runs: `begin @<host> isolation=${level.toLowerCase().replace(' ', '-')}`,
    }),
  ),
);

export const tools: readonly Tool[] = [
  {
    programs: ['psql'],
    syntax: 'query',
    interactive: true,
    attachedValues: true,
    ports: [5432],
    positionals: ['database', 'user'],
    flags: {
      '-h --host PGHOST': 'hostName',
      '-p --port PGPORT': 'hostPort',
      '-c --command -Atc -tAc -tc -xc': 'query',
      '-d --dbname': 'database',
      '-U --username PGUSER PGPASSWORD': 'ignored',
    },
    checkQueries,
    harmless: '-A -t -At -tA -x -X -q -w -W',
    otherwise: 'set, read, delete, config, promote, follow, state',
    forms: [
      { typed: 'ALTER SYSTEM SET primary_conninfo ...', nearest: 'follow <node> PRIMARY' },
      { typed: 'ALTER SYSTEM SET <name> TO DEFAULT', runs: 'config stage <name>', ...STAGED },
      { typed: 'ALTER SYSTEM SET <name> = DEFAULT', runs: 'config stage <name>', ...STAGED },
      { typed: 'ALTER SYSTEM SET <name> = <setting>', runs: 'config stage <name>=<setting>', ...STAGED },
      { typed: 'ALTER SYSTEM SET <name> TO <setting>', runs: 'config stage <name>=<setting>', ...STAGED },
      { typed: 'ALTER SYSTEM RESET <name>', runs: 'config stage <name>', ...STAGED },
      { typed: 'SELECT pg_reload_conf()', runs: 'config reload', note: CLUSTER_WIDE_NOTE },
      {
        typed: 'ALTER SYSTEM SET <name> = <setting>; SELECT pg_reload_conf()',
        runs: 'config reload <name>=<setting>',
        note: CLUSTER_WIDE_NOTE,
        check: checkAlterSystem,
      },
      { typed: 'SET [SESSION] synchronous_commit = <setting>', runs: 'config session synchronous_commit=<setting>' },
      { typed: 'SET [SESSION] synchronous_commit TO <setting>', runs: 'config session synchronous_commit=<setting>' },
      { typed: 'SHOW ALL', runs: 'config' },
      { typed: 'SHOW <name>', runs: 'config show <name>', check: checkShow },
      { typed: 'SELECT pg_promote([true])', runs: 'promote <node>' },
      { typed: 'SELECT pg_wal_replay_pause()', runs: 'pg_wal_replay_pause <node>' },
      { typed: 'SELECT pg_wal_replay_resume()', runs: 'pg_wal_replay_resume <node>' },
      { typed: 'SELECT pg_is_in_recovery()', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'SELECT * FROM pg_stat_replication', runs: 'state <running>', note: STATE_VIEW_NOTE },
      {
        typed: 'INSERT INTO kv [(k, v)] VALUES (<key>, <value>) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v',
        runs: 'set <key> <value> @<host>',
      },
      { typed: 'INSERT INTO kv [(k, v)] VALUES (<key>, <value>) ON CONFLICT [(k)] DO NOTHING', runs: 'cas <key> none <value> @<host>' },
      { typed: 'INSERT INTO kv [(k, v)] VALUES (<key>, <value>)', runs: 'cas <key> none <value> @<host> on_conflict=error' },
      ...SQL_STATEMENT_FORMS,
      { typed: 'BEGIN TRANSACTION', runs: 'begin @<host>' },
      ...BEGIN_FORMS,
      { typed: 'START ISOLATION|TRANSACTION ...', nearest: 'begin isolation=LEVEL' },
      { typed: 'SELECT pg_current_wal_lsn|pg_last_wal_replay_lsn|pg_last_wal_receive_lsn ...', nearest: 'state <node>' },
      { typed: 'SELECT * FROM pg_stat_wal_receiver|pg_stat_activity|pg_replication_slots ...', nearest: 'state <node>' },
      { typed: 'SELECT pg_cancel_backend|pg_terminate_backend ...', nearest: 'cancel N, with the number of the waiting command' },
      { typed: 'SET LOCAL synchronous_commit ...', nearest: 'commit synchronous_commit=LEVEL' },
      { typed: 'SET TRANSACTION ISOLATION ...', nearest: 'begin isolation=serializable' },
      { typed: 'ALTER ...', nearest: 'config NAME=VALUE' },
      { typed: 'CHECKPOINT|VACUUM ...', nearest: 'settle' },
      {
        typed: 'SELECT ...',
        nearest: "read KEY, or SELECT v FROM kv WHERE k = 'x'; for replication, state <node>",
        note: 'only fixed queries on the table kv (k, v) are simulated',
      },
      ...UNSUPPORTED_STATEMENT_FORMS,
    ],
  },
  {
    programs: ['pg_ctl'],
    syntax: 'shell',
    flags: { '-D --pgdata PGDATA': 'directory', '-l --log': 'ignored' },
    harmless: '-w --wait -s --silent',
    otherwise: 'promote, restart, crash, config reload',
    forms: [
      { typed: 'promote', runs: 'promote <node>', check: checkPromote },
      { typed: 'reload', runs: 'config reload', note: CLUSTER_WIDE_NOTE, check: checkRunning },
      {
        typed: 'start',
        runs: 'restart <node>',
        variant: (target) =>
          roleOfTarget(target) === 'down'
            ? undefined
            : { runs: 'state <node>', note: 'The server is already running, so nothing was started.' },
        check: checkStart,
      },
      { typed: 'status', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'stop -m immediate', runs: 'crash <node>' },
      { typed: 'stop ...', nearest: 'settle; crash <node>', note: 'a clean shutdown is not simulated' },
      { typed: 'restart ...', nearest: 'settle; crash <node>; restart <node>; config reload', note: 'a clean shutdown is not simulated' },
    ],
  },
  {
    programs: ['pg_rewind'],
    syntax: 'shell',
    ports: [5432],
    flags: { '-D --target-pgdata': 'directory', '--source-server': 'source' },
    harmless: '-P --progress',
    otherwise: 'follow a b',
    forms: [
      {
        typed: '-R|--write-recovery-conf',
        runs: 'follow <node> <source>',
        note: 'The rewound node is also started as a standby.',
        check: checkRewind,
      },
      { typed: '', nearest: 'follow <node> <source>', note: 'without -R, the node would not become a standby, which is not simulated' },
    ],
  },
  {
    programs: ['pg_basebackup'],
    syntax: 'shell',
    otherwise: 'follow a b',
    forms: [{ typed: '...', nearest: 'follow STANDBY PRIMARY' }],
  },
];
