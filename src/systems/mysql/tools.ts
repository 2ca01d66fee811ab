import { Problem } from '../../core/problem.ts';
import { checkRealSetting, roleOfTarget, SQL_STATEMENT_FORMS, STATE_VIEW_NOTE, UNSUPPORTED_STATEMENT_FORMS } from '../helpers.ts';
import type { Tool, ToolTarget } from '../system.ts';

const COUNT = /^\d+$/;
const SWITCH = /^(?:on|off|true|false|0|1)$/i;
const ISOLATION = /^[a-z-]+$/i;
const CURRENT_VARIABLES = {
  rpl_semi_sync_source_enabled: SWITCH,
  rpl_semi_sync_source_timeout: COUNT,
  rpl_semi_sync_source_wait_point: /./,
  rpl_semi_sync_source_wait_for_replica_count: COUNT,
  read_only: SWITCH,
  super_read_only: SWITCH,
  replica_net_timeout: COUNT,
  innodb_lock_wait_timeout: COUNT,
  transaction_isolation: ISOLATION,
};
/** The variables under both their current and their older names. */
const VARIABLES = Object.fromEntries(
  Object.entries(CURRENT_VARIABLES).flatMap(([name, syntax]) => [
    [name, syntax],
    [name.replace('source', 'master').replace('replica', 'slave').replace('transaction', 'tx'), syntax],
  ]),
);

function checkQueries(queries: readonly string[]): Problem | undefined {
  if (queries.slice(0, -1).some((query) => !/(?:;|\\g)\s*$/i.test(query)))
    return new Problem('mysql joins the text of several -e flags, which is not simulated', 'end each statement with a semicolon');
  // The shared tokenizer follows standard SQL, where a backslash is an ordinary character.
  if (queries.some((query) => query.match(/"(?:[^"\\]|\\.)*"|'[^']*'/g)?.some((text) => /^'.*\\/.test(text))))
    return new Problem('a backslash in single quotes is not simulated', 'put the string in double quotes');
  return undefined;
}

/** Refuses a statement that MySQL rejects while one of these replication threads is running. */
function checkStopped({ inspect, values: { node } }: ToolTarget, threads: readonly string[]): Problem | undefined {
  const status = new Map(inspect(node)?.details);
  if (threads.every((thread) => (status.get(`Replica_${thread}_Running`) ?? 'No') === 'No')) return undefined;
  return new Problem(`this is not simulated while ${node} is replicating, because MySQL rejects it`, `first type STOP REPLICA @${node}`);
}

function checkChangeSource(target: ToolTarget): Problem | undefined {
  // A replica keeps its earlier SOURCE_AUTO_POSITION, whereas a source starts with the default.
  const { n: autoPosition, node, source } = target.values;
  if (autoPosition === undefined ? roleOfTarget(target) === 'source' : autoPosition !== '1')
    return new Problem(
      'replication from a binlog position is not simulated',
      `set SOURCE_AUTO_POSITION = 1; nearest equivalent: follow ${node} ${source}`,
    );
  return checkStopped(target, autoPosition === undefined ? ['IO'] : ['IO', 'SQL']);
}

function checkThread({ values: { thread } }: ToolTarget): Problem | undefined {
  if (thread === undefined || /_thread$/i.test(thread)) return undefined;
  return new Problem(`the thread "${thread}" is not simulated`, 'use SQL_THREAD or IO_THREAD');
}

const isReadOnlyOfSource = (target: ToolTarget): boolean =>
  /read_only$/i.test(target.values['name'] ?? '') && roleOfTarget(target) === 'source';
const turnsOff = ({ values }: ToolTarget): boolean => /^(?:off|false|0)$/i.test(values['setting'] ?? '');

function checkSetVariable(target: ToolTarget): Problem | undefined {
  if (!isReadOnlyOfSource(target) || turnsOff(target)) return checkRealSetting(VARIABLES, target);
  return new Problem(
    'a read-only source is not simulated',
    `to fence it, type crash ${target.values['node']}; for the replicas, config super_read_only=true`,
  );
}

/** A simulated source ignores `super_read_only`, so the setting says nothing about it. */
const WRITABLE_SOURCE = { runs: 'state <node>', note: 'A simulated source is always writable.' };

export const tools: readonly Tool[] = [
  {
    programs: ['mysql'],
    syntax: 'query',
    interactive: true,
    attachedValues: true,
    precedes: /(?:^|: *)stop +(?:replica|slave)(?: +(?:sql|io)_thread)?(?: +@\S+)?$/i,
    ports: [3306],
    positionals: ['database'],
    flags: {
      '-h --host': 'hostName',
      '-P --port': 'hostPort',
      '-e --execute': 'query',
      '-u --user -p --password -D --database MYSQL_PWD': 'ignored',
    },
    checkQueries,
    harmless: '-p --password -N -B -s -t -E --batch --vertical',
    otherwise: 'set, read, delete, config, promote, follow, replica_status',
    forms: [
      { typed: 'SHOW REPLICA|SLAVE STATUS', runs: 'replica_status <node>' },
      { typed: 'START REPLICA|SLAVE [<thread>]', runs: 'start_replica <node> <thread>', check: checkThread },
      { typed: 'STOP REPLICA|SLAVE [<thread>]', runs: 'stop_replica <node> <thread>', check: checkThread },
      { typed: 'STOP REPLICA|SLAVE; RESET REPLICA|SLAVE ALL', runs: 'promote <node>', note: 'This also makes the node writable.' },
      {
        typed: 'RESET REPLICA|SLAVE ALL',
        runs: 'promote <node>',
        note: 'This also makes the node writable.',
        check: (target) => checkStopped(target, ['IO', 'SQL']),
      },
      {
        typed:
          'CHANGE REPLICATION SOURCE TO SOURCE_HOST = <source> [, SOURCE_PORT = <port>] [, SOURCE_USER = <user>] [, SOURCE_PASSWORD = <password>] [, SOURCE_AUTO_POSITION = <n>]',
        runs: 'follow <node> <source>',
        note: 'This also starts replication.',
        check: checkChangeSource,
      },
      {
        typed: 'CHANGE MASTER TO MASTER_HOST = <source> [, MASTER_AUTO_POSITION = <n>]',
        runs: 'follow <node> <source>',
        note: 'This also starts replication.',
        check: checkChangeSource,
      },
      {
        typed: 'SET GLOBAL|PERSIST <name> = <setting>',
        runs: 'config <name>=<setting>',
        note: 'In the simulator, a setting applies to every node and connection, and survives a restart.',
        variant: (target) => (isReadOnlyOfSource(target) ? WRITABLE_SOURCE : undefined),
        check: checkSetVariable,
      },
      {
        typed: 'SHOW [GLOBAL] VARIABLES LIKE <name>',
        runs: 'config show <name>',
        variant: (target) => (isReadOnlyOfSource(target) && target.settings['super_read_only'] === 'true' ? WRITABLE_SOURCE : undefined),
        check: (target) => checkRealSetting(VARIABLES, target),
      },
      { typed: 'SHOW BINARY LOG STATUS', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'SHOW MASTER STATUS', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'REPLACE INTO kv [(k, v)] VALUES (<key>, <value>)', runs: 'set <key> <value> @<host>' },
      { typed: 'INSERT INTO kv [(k, v)] VALUES (<key>, <value>) ON DUPLICATE KEY UPDATE v = <value>', runs: 'set <key> <value> @<host>' },
      { typed: 'INSERT INTO kv [(k, v)] VALUES (<key>, <value>)', runs: 'cas <key> none <value> @<host>' },
      ...SQL_STATEMENT_FORMS,
      {
        typed: 'BEGIN TRANSACTION',
        nearest: 'begin @<host>',
        note: 'BEGIN TRANSACTION is not simulated, because MySQL does not accept it',
      },
      { typed: 'SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED', runs: 'config session isolation=read-committed' },
      { typed: 'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ', runs: 'config session isolation=repeatable-read' },
      { typed: 'SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE', runs: 'config session isolation=serializable' },
      { typed: 'SET [GLOBAL|SESSION] TRANSACTION ISOLATION ...', nearest: 'begin isolation=LEVEL' },
      { typed: 'SET @@global.* ...', nearest: 'SET GLOBAL name = value' },
      { typed: 'CHANGE ...', nearest: 'follow <node> SOURCE' },
      { typed: 'CLONE INSTANCE FROM ...', nearest: 'clone <node> DONOR' },
      { typed: 'START REPLICA|SLAVE ...', nearest: 'start_replica <node>' },
      { typed: 'STOP|RESET REPLICA|SLAVE ...', nearest: 'stop_replica <node>' },
      { typed: 'SHOW [GLOBAL] VARIABLES ...', nearest: 'config' },
      { typed: 'SHOW BINLOG|BINARY|RELAYLOG ...', nearest: 'log <node>' },
      { typed: 'SHOW REPLICAS|REPLICA|SLAVE|STATUS|GLOBAL|PROCESSLIST ...', nearest: 'state <node>' },
      {
        typed: 'SELECT ...',
        nearest: "read KEY, or SELECT v FROM kv WHERE k = 'x'; for variables, config; for replication, state <node>",
        note: 'only fixed queries on the table kv (k, v) are simulated',
      },
      ...UNSUPPORTED_STATEMENT_FORMS,
    ],
  },
];
