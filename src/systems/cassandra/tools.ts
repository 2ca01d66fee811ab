import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { CLUSTER_WIDE_NOTE, STATE_VIEW_NOTE, UNSUPPORTED_STATEMENT_FORMS } from '../helpers.ts';
import type { Tool, ToolTarget } from '../system.ts';

const TABLE_OPTIONS = ['gc_grace_seconds', 'read_repair', 'speculative_retry'];

/** The one simulated keyspace may have any name, except that of a system keyspace. */
function checkSchema({ values: { keyspace = '', table = 'kv' } }: ToolTarget): Problem | undefined {
  if ([keyspace, table].some((name) => /^system(?:$|[_.])/i.test(name)))
    return new Problem('system keyspaces are not simulated', 'name another keyspace, such as ks');
  return /^(?:\w+\.)?kv$/i.test(table) ? undefined : new Problem(`the table "${clipInput(table)}" is not simulated`, 'name the table kv');
}

function checkTableOption(target: ToolTarget): Problem | undefined {
  const { name = '' } = target.values;
  if (TABLE_OPTIONS.includes(name.toLowerCase())) return checkSchema(target);
  return new Problem(
    `${clipInput(name)} is not a simulated table option`,
    `use one of ${TABLE_OPTIONS.join(', ')}; config changes the other settings`,
  );
}

/** `rf` counts replicas in each data centre, whereas SimpleStrategy counts them in the whole ring. */
function checkSimpleStrategy(target: ToolTarget): Problem | undefined {
  if (target.settings['dc']?.includes('|') !== true) return checkSchema(target);
  return new Problem(
    'SimpleStrategy is not simulated with several data centres',
    `nearest equivalent: config rf=${target.values['n']}, which is NetworkTopologyStrategy with that many replicas in each`,
  );
}

export const tools: readonly Tool[] = [
  {
    programs: ['cqlsh'],
    syntax: 'query',
    interactive: true,
    ports: [9042],
    defaults: { level: 'ONE', 'commit-level': 'ONE' },
    defaultsAtPrompt: true,
    staysLocal: () => true,
    positionals: ['host', 'hostPort'],
    flags: {
      '-e --execute': 'query',
      CQLSH_HOST: 'hostName',
      CQLSH_PORT: 'hostPort',
      '--request-timeout': 'timeout=<value>s',
      '-u --username -p --password -k --keyspace': 'ignored',
    },
    harmless: '--ssl --no-color',
    otherwise: 'set, read, delete, cas, config',
    forms: [
      { typed: 'CONSISTENCY <level>', runs: 'config session level=<level> commit-level=<level>' },
      { typed: 'CONSISTENCY', runs: 'config show level', note: 'If no level has been set, CQL statements use ONE, as in cqlsh.' },
      { typed: 'SELECT v|* FROM kv WHERE k = <key>', runs: 'read <key> @<host>' },
      { typed: 'DELETE FROM kv WHERE k = <key>', runs: 'delete <key> @<host>' },
      { typed: 'INSERT INTO kv (k, v) VALUES (<key>, <value>) [USING TIMESTAMP <n>]', runs: 'set <key> <value> @<host> ts=<n>' },
      { typed: 'INSERT INTO kv (k, v) VALUES (<key>, <value>) IF NOT EXISTS', runs: 'cas <key> none <value> @<host>' },
      { typed: 'UPDATE kv [USING TIMESTAMP <n>] SET v = <value> WHERE k = <key>', runs: 'set <key> <value> @<host> ts=<n>' },
      { typed: 'UPDATE kv SET v = <value> WHERE k = <key> IF v = <old>', runs: 'cas <key> <old> <value> @<host>' },
      { typed: 'ALTER TABLE <table> WITH <name> = <setting>', runs: 'config <name>=<setting>', check: checkTableOption },
      {
        typed: "ALTER KEYSPACE <keyspace> WITH replication = {'class': 'SimpleStrategy', 'replication_factor': <n>}",
        runs: 'config rf=<n>',
        check: checkSimpleStrategy,
      },
      {
        typed: "ALTER KEYSPACE <keyspace> WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': <n>}",
        runs: 'config rf=<n>',
        check: checkSchema,
      },
      { typed: 'ALTER KEYSPACE ...', nearest: 'config rf=3' },
      { typed: 'ALTER|DESCRIBE|DESC ...', nearest: 'config' },
      { typed: 'SERIAL CONSISTENCY [<level>]', nearest: 'cas KEY OLD NEW level=<level>' },
      { typed: 'TRACING ...', nearest: 'diagram, after the operation' },
      {
        typed: 'SELECT ...',
        nearest: "read KEY, or SELECT v FROM kv WHERE k = 'x'",
        note: 'only fixed queries on the table kv (k, v) are simulated',
      },
      ...UNSUPPORTED_STATEMENT_FORMS,
    ],
  },
  {
    programs: ['nodetool'],
    syntax: 'shell',
    ports: [7199],
    staysLocal: () => true,
    flags: {
      '-h --host': 'hostName',
      '-p --port': 'hostPort',
      '-u --username -pw --password': 'ignored',
      '-dc --in-dc -hosts --in-hosts -st -et': 'unsupported',
    },
    harmless: '-full --full',
    otherwise: 'repair, compact, flush, config, state',
    forms: [
      {
        typed: 'repair [<keyspace> [<table>]]',
        runs: 'repair @<host> ranges=local',
        note: 'A simulated repair is always a full repair.',
        check: checkSchema,
      },
      { typed: 'compact [<keyspace> [<table>]]', runs: 'compact <node>', check: checkSchema },
      { typed: 'flush [<keyspace> [<table>]]', runs: 'flush <node>', check: checkSchema },
      { typed: 'status [<keyspace>]', runs: 'show', note: STATE_VIEW_NOTE },
      { typed: 'info|gossipinfo [<keyspace>]', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'disablehandoff', runs: 'config hinted_handoff_enabled=false', note: CLUSTER_WIDE_NOTE },
      { typed: 'enablehandoff', runs: 'config hinted_handoff_enabled=true', note: CLUSTER_WIDE_NOTE },
      { typed: 'statushandoff', runs: 'config show hinted_handoff_enabled' },
      { typed: 'setmaxhintwindow <n>', runs: 'config max_hint_window=<n>ms', note: CLUSTER_WIDE_NOTE },
      { typed: 'getmaxhintwindow', runs: 'config show max_hint_window' },
      { typed: 'settimeout read <n>', runs: 'config read_request_timeout=<n>ms', note: CLUSTER_WIDE_NOTE },
      { typed: 'settimeout write <n>', runs: 'config write_request_timeout=<n>ms', note: CLUSTER_WIDE_NOTE },
      { typed: 'drain|stopdaemon', nearest: 'flush <node>; crash <node>' },
      { typed: 'disablegossip|disablebinary', nearest: 'partition <node>' },
      { typed: 'enablegossip|enablebinary', nearest: 'heal <node>' },
      { typed: 'decommission|removenode|assassinate ...', nearest: 'crash <node>', note: 'the ring has fixed members' },
      { typed: 'rebuild ...', nearest: 'repair' },
      { typed: 'garbagecollect|cleanup|scrub ...', nearest: 'compact <node>' },
      { typed: 'ring|describecluster|getendpoints ...', nearest: 'show' },
    ],
  },
];
