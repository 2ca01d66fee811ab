import { CLUSTER_WIDE_NOTE, SQL_STATEMENT_FORMS, STATE_VIEW_NOTE, UNSUPPORTED_STATEMENT_FORMS } from '../helpers.ts';
import type { Tool } from '../system.ts';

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
      '-h --host': 'host',
      '-P --port': 'hostPort',
      '-e --execute': 'query',
      '-u --user -p --password -D --database MYSQL_PWD': 'ignored',
    },
    harmless: '-p --password -N -B -s -t -E --batch --vertical',
    otherwise: 'set, read, delete, config, promote, follow, replica_status',
    forms: [
      { typed: 'SHOW REPLICA|SLAVE STATUS', runs: 'replica_status <node>' },
      { typed: 'START REPLICA|SLAVE [<thread>]', runs: 'start_replica <node> <thread>' },
      { typed: 'STOP REPLICA|SLAVE [<thread>]', runs: 'stop_replica <node> <thread>' },
      {
        typed: '[STOP REPLICA|SLAVE;] RESET REPLICA|SLAVE ALL',
        runs: 'promote <node>',
        note: 'This also stops replication and makes the node writable.',
      },
      {
        typed:
          'CHANGE REPLICATION SOURCE TO SOURCE_HOST = <source> [, SOURCE_PORT = <port>] [, SOURCE_USER = <user>] [, SOURCE_PASSWORD = <password>] [, SOURCE_AUTO_POSITION = 1]',
        runs: 'follow <node> <source>',
        note: 'This also starts replication.',
      },
      {
        typed: 'CHANGE MASTER TO MASTER_HOST = <source> [, MASTER_AUTO_POSITION = 1]',
        runs: 'follow <node> <source>',
        note: 'This also starts replication.',
      },
      {
        typed: 'SET GLOBAL|PERSIST read_only|super_read_only = <setting>',
        runs: 'config super_read_only=<setting>',
        note: 'In the simulator, this applies to every replica and never to a source.',
      },
      { typed: 'SET GLOBAL|PERSIST <name> = <setting>', runs: 'config <name>=<setting>', note: CLUSTER_WIDE_NOTE },
      { typed: 'SHOW [GLOBAL] VARIABLES LIKE <name>', runs: 'config show <name>' },
      { typed: 'SHOW BINARY LOG STATUS', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'SHOW MASTER STATUS', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'REPLACE INTO kv [(k, v)] VALUES (<key>, <value>)', runs: 'set <key> <value> @<host>' },
      { typed: 'INSERT INTO kv [(k, v)] VALUES (<key>, <value>) ON DUPLICATE KEY UPDATE v = <value>', runs: 'set <key> <value> @<host>' },
      ...SQL_STATEMENT_FORMS,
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
