import { Problem } from '../../core/problem.ts';
import {
  checkRealSetting,
  roleOfTarget,
  SQL_STATEMENT_FORMS,
  STATE_VIEW_NOTE,
  UNSUPPORTED_STATEMENT_FORMS,
} from '../helpers.ts';
import type { Tool, ToolForm, ToolTarget } from '../system.ts';

// The statements of the `mysql` client that the prompt accepts. A form translates one into our language: on node b,
// `STOP REPLICA SQL_THREAD` runs `stop_replica b SQL_THREAD`. A form without `runs` is refused, with a suggestion. A
// `check` refuses a statement that would not mean the same to a real server in the current state.

const COUNT = /^\d+$/;
const SWITCH = /^(?:on|off|true|false|0|1)$/i;
const ISOLATION = /^[a-z-]+$/i;
/** The simulated server variables, each with the syntax of its value. */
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

/** Values that MySQL accepts only with quotes, or only without, and how to write them. */
const QUOTING_MISTAKES: readonly (readonly [pattern: RegExp, example: string])[] = [
  // SET GLOBAL replica_net_timeout = '5'
  [/^\s*SET\s+\w+\s+\w+\s*=\s*["'](?:\d+|true|false)["']/i, 'SET GLOBAL replica_net_timeout = 5'],
  // SET GLOBAL transaction_isolation = READ-COMMITTED
  [/^\s*SET\s+(?:\w+\s+)?\w+_isolation\s*=\s*\w+-/i, "SET GLOBAL transaction_isolation = 'READ-COMMITTED'"],
  // SHOW VARIABLES LIKE read_only
  [/^\s*SHOW\s[^"']*\bLIKE\s+\w/i, "SHOW VARIABLES LIKE 'read_only'"],
  // CHANGE REPLICATION SOURCE TO SOURCE_HOST = b
  [/^\s*CHANGE\s.*\b(?:SOURCE|MASTER)_HOST\s*=\s*\w/i, "SOURCE_HOST = 'b'"],
];

/** A statement ends with `;`, `\g` or `\G`. */
const STATEMENT_END = /(?:;|\\g)\s*$/i;
const QUOTED_STRING = /"(?:[^"\\]|\\.)*"|'[^']*'/g;

function hasBackslashInSingleQuotes(query: string): boolean {
  const strings = query.match(QUOTED_STRING) ?? [];
  return strings.some((text) => /^'.*\\/.test(text));
}

function checkQueries(queries: readonly string[]): Problem | undefined {
  if (queries.slice(0, -1).some((query) => !STATEMENT_END.test(query)))
    return new Problem(
      'mysql joins the text of several -e flags, which is not simulated',
      'end each statement with a semicolon',
    );
  // The shared tokenizer follows standard SQL, where a backslash is an ordinary character.
  if (queries.some(hasBackslashInSingleQuotes))
    return new Problem('a backslash in single quotes is not simulated', 'put the string in double quotes');

  const mistake = QUOTING_MISTAKES.find(([pattern]) => queries.some((query) => pattern.test(query)));
  if (mistake === undefined) return undefined;
  const [, example] = mistake;
  return new Problem('this quoting is not simulated, because MySQL does not accept it', `for example: ${example}`);
}

/** Replication statements commit an open transaction, and setting `read_only` fails in one. */
function checkNoTransaction({ inTransaction, values }: ToolTarget): Problem | undefined {
  // A statement for a named host has a connection of its own.
  if (!inTransaction || 'host' in values) return undefined;
  return new Problem('this statement is not simulated in a transaction', 'commit or roll back first');
}

/** Refuses a statement that MySQL rejects while one of these replication threads is running. */
function checkStopped(target: ToolTarget, threads: readonly string[]): Problem | undefined {
  const { node } = target.values;
  const status = new Map(target.inspect(node)?.details);
  const isStopped = (thread: string): boolean => (status.get(`Replica_${thread}_Running`) ?? 'No') === 'No';
  if (threads.every(isStopped)) return checkNoTransaction(target);
  return new Problem(
    `this is not simulated while ${node} is replicating, because MySQL rejects it`,
    `first type STOP REPLICA @${node}`,
  );
}

function checkChangeSource(target: ToolTarget): Problem | undefined {
  const { n: autoPosition, node, source } = target.values;
  // A replica keeps its earlier SOURCE_AUTO_POSITION, whereas a source starts with the default.
  const usesBinlogPosition = autoPosition === undefined ? roleOfTarget(target) === 'source' : autoPosition !== '1';
  if (usesBinlogPosition)
    return new Problem(
      'replication from a binlog position is not simulated',
      `set SOURCE_AUTO_POSITION = 1; nearest equivalent: follow ${node} ${source}`,
    );
  return checkStopped(target, autoPosition === undefined ? ['IO'] : ['IO', 'SQL']);
}

function checkThread(target: ToolTarget): Problem | undefined {
  const { thread } = target.values;
  if (thread === undefined || /_thread$/i.test(thread)) return checkNoTransaction(target);
  return new Problem(`the thread "${thread}" is not simulated`, 'use SQL_THREAD or IO_THREAD');
}

/** True if the statement sets or shows `read_only` or `super_read_only`. */
const namesReadOnly = ({ values }: ToolTarget): boolean => /read_only$/i.test(values['name'] ?? '');
const namesReadOnlyOnSource = (target: ToolTarget): boolean =>
  namesReadOnly(target) && roleOfTarget(target) === 'source';
const turnsOff = ({ values }: ToolTarget): boolean => /^(?:off|false|0)$/i.test(values['setting'] ?? '');

function checkSetVariable(target: ToolTarget): Problem | undefined {
  if (namesReadOnlyOnSource(target) && !turnsOff(target))
    return new Problem(
      'a read-only source is not simulated',
      `to fence it, type crash ${target.values['node']}; for the replicas, config super_read_only=true`,
    );
  return checkRealSetting(VARIABLES, target) ?? (namesReadOnly(target) ? checkNoTransaction(target) : undefined);
}

/** A simulated source ignores `super_read_only`, so the setting says nothing about it. */
const WRITABLE_SOURCE = { runs: 'state <node>', note: 'A simulated source is always writable.' };

const GLOBAL_NOTE = 'In the simulator, a setting applies to every node and connection, and survives a restart.';
const READ_ONLY_REPLICAS = { note: `${GLOBAL_NOTE} read_only and super_read_only are one setting.` };

const SHOW_VARIABLE: Pick<ToolForm, 'variant' | 'check'> = {
  variant: (target) =>
    namesReadOnlyOnSource(target) && target.settings['super_read_only'] === 'true' ? WRITABLE_SOURCE : undefined,
  check: (target) => checkRealSetting(VARIABLES, target),
};

const OLD_SPELLING = 'The simulator accepts this old spelling, but a real MySQL 8.4 would refuse it';
const OLD_SPELLING_NOTE = `${OLD_SPELLING}: write REPLICA for SLAVE.`;

/** Adds the form with SLAVE for REPLICA, which earlier versions accept. */
function withOldSpelling(form: ToolForm): readonly ToolForm[] {
  const note = [form.note, OLD_SPELLING_NOTE].join(' ').trim();
  // Two statements may mix the spellings.
  const typed = form.typed.replaceAll('REPLICA', form.typed.includes(';') ? 'REPLICA|SLAVE' : 'SLAVE');
  return [form, { ...form, typed, note }];
}

const WRITABLE_NOTE = 'This also makes the node writable.';
const STARTED_NOTE = 'This also starts replication.';

const REPLICA_FORMS: readonly ToolForm[] = [
  { typed: 'SHOW REPLICA STATUS', runs: 'replica_status <node>' },
  { typed: 'START REPLICA [<thread>]', runs: 'start_replica <node> <thread>', check: checkThread },
  { typed: 'STOP REPLICA [<thread>]', runs: 'stop_replica <node> <thread>', check: checkThread },
  {
    typed: 'STOP REPLICA; RESET REPLICA ALL',
    runs: 'promote <node> relay_log=discard',
    successNote: WRITABLE_NOTE,
  },
  {
    typed: 'RESET REPLICA ALL',
    runs: 'promote <node>',
    successNote: WRITABLE_NOTE,
    check: (target) => checkStopped(target, ['IO', 'SQL']),
  },
];

export const tools: readonly Tool[] = [
  {
    programs: ['mysql'],
    syntax: 'query',
    interactive: true,
    attachedValues: true,
    // Our language would also parse `STOP REPLICA` and `SET autocommit = 0`, with or without a prefix such as `alice:`.
    precedes:
      /(?:^|: *)(?:stop +(?:replica|slave)(?:[ ,]+(?:sql|io)_thread)*(?: +@\S+)?$|set +(?:autocommit|sql_log_bin|gtid_next) *=)/i,
    ports: [3306],
    positionals: ['database'],
    positionalAddress: 'none',
    staysLocal: (_settings, isNodeUsable) => !isNodeUsable,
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
      ...REPLICA_FORMS.flatMap(withOldSpelling),
      {
        typed:
          'CHANGE REPLICATION SOURCE TO SOURCE_HOST = <source> [, SOURCE_PORT = <port>] [, SOURCE_USER = <user>] [, SOURCE_PASSWORD = <password>] [, SOURCE_AUTO_POSITION = <n>]',
        runs: 'follow <node> <source>',
        successNote: STARTED_NOTE,
        check: checkChangeSource,
      },
      {
        typed: 'CHANGE MASTER TO MASTER_HOST = <source> [, MASTER_AUTO_POSITION = <n>]',
        runs: 'follow <node> <source>',
        successNote: STARTED_NOTE,
        note: `${OLD_SPELLING}: write CHANGE REPLICATION SOURCE TO.`,
        check: checkChangeSource,
      },
      { typed: 'SET GLOBAL|PERSIST <name> = DEFAULT', nearest: 'SET GLOBAL <name> = VALUE' },
      {
        typed: 'SET GLOBAL|PERSIST <name> = <setting>',
        runs: 'config <name>=<setting>',
        note: GLOBAL_NOTE,
        variant(target) {
          if (namesReadOnlyOnSource(target)) return WRITABLE_SOURCE;
          return namesReadOnly(target) ? READ_ONLY_REPLICAS : undefined;
        },
        check: checkSetVariable,
      },
      { typed: 'SHOW [SESSION] VARIABLES LIKE <name>', runs: 'config show <name>', ...SHOW_VARIABLE },
      { typed: 'SHOW GLOBAL VARIABLES LIKE <name>', runs: 'config global <name>', ...SHOW_VARIABLE },
      { typed: 'SHOW BINARY LOG STATUS', runs: 'state <running>', note: STATE_VIEW_NOTE },
      {
        typed: 'SHOW MASTER STATUS',
        runs: 'state <running>',
        note: `${STATE_VIEW_NOTE} ${OLD_SPELLING}: write SHOW BINARY LOG STATUS.`,
      },
      { typed: 'REPLACE INTO kv [(k, v)] VALUES (<key>, <value>)', runs: 'set <key> <value> @<host>' },
      {
        typed: 'INSERT INTO kv [(k, v)] VALUES (<key>, <value>) ON DUPLICATE KEY UPDATE v = <value>',
        runs: 'set <key> <value> @<host>',
      },
      { typed: 'INSERT INTO kv [(k, v)] VALUES (<key>, <value>)', runs: 'cas <key> none <value> @<host>' },
      ...SQL_STATEMENT_FORMS,
      {
        typed: 'BEGIN TRANSACTION',
        nearest: 'begin @<host>',
        note: 'BEGIN TRANSACTION is not simulated, because MySQL does not accept it',
      },
      {
        typed: 'SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED',
        runs: 'config session isolation=read-uncommitted',
      },
      {
        typed: 'SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED',
        runs: 'config session isolation=read-committed',
      },
      {
        typed: 'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ',
        runs: 'config session isolation=repeatable-read',
      },
      { typed: 'SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE', runs: 'config session isolation=serializable' },
      { typed: 'SET [GLOBAL|SESSION] TRANSACTION ISOLATION ...', nearest: 'begin isolation=LEVEL' },
      {
        typed: 'SET [SESSION] transaction_isolation = ...',
        nearest: 'SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE',
      },
      { typed: 'SET [SESSION] innodb_lock_wait_timeout = <n>', nearest: 'SET GLOBAL innodb_lock_wait_timeout = <n>' },
      { typed: 'SET [SESSION] autocommit = ...', nearest: 'begin @<host>' },
      {
        typed: 'SET [SESSION] sql_log_bin|gtid_next = ...',
        nearest: 'set KEY VALUE',
        note: 'every simulated write goes to the binary log with a new GTID',
      },
      { typed: 'SET @@global.* ...', nearest: 'SET GLOBAL name = value' },
      { typed: 'SET GLOBAL|PERSIST|PERSIST_ONLY <name> = ...', nearest: 'SET GLOBAL <name> = VALUE' },
      { typed: 'START TRANSACTION ...', nearest: 'begin @<host>' },
      { typed: 'FLUSH TABLES ...', nearest: 'pause <node>', note: 'table locks are not simulated' },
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
