import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { CLUSTER_WIDE_NOTE, roleOfTarget, STATE_VIEW_NOTE, UNSUPPORTED_STATEMENT_FORMS } from '../helpers.ts';
import type { Tool, ToolForm, ToolTarget } from '../system.ts';

// The commands of cqlsh and nodetool that are accepted. Each *form* (`ToolForm` in system.ts) has a pattern, `typed`,
// and our command, `runs`: `nodetool -h b flush` becomes `flush b`. A form without `runs` is refused, with a
// suggestion.
//
// Just before a form runs, its `check` may refuse it, and its `variant` may add a note. Both receive a `ToolTarget`,
// whose `values` hold the placeholders, the `node`, and the `program`, which is absent for CQL typed directly at our
// prompt.

const MAX_INT = 2 ** 31 - 1;
const TABLE_OPTIONS = ['gc_grace_seconds', 'read_repair', 'speculative_retry'];

/** `system`, `system_auth` or `system.local`. */
const SYSTEM_NAME = /^system(?:$|[_.])/i;
/** `kv` or `ks.kv`. */
const KV_TABLE = /^(?:\w+\.)?kv$/i;

/** The one simulated keyspace may have any name, except that of a system keyspace. */
function checkSchema({ values: { keyspace = '', table = 'kv' } }: ToolTarget): Problem | undefined {
  if ([keyspace, table].some((name) => SYSTEM_NAME.test(name)))
    return new Problem('system keyspaces are not simulated', 'name another keyspace, such as ks');
  return KV_TABLE.test(table)
    ? undefined
    : new Problem(`the table "${clipInput(table)}" is not simulated`, 'name the table kv');
}

const checkAlter = (target: ToolTarget): Problem | undefined => checkSchema(target) ?? checkRunning(target);

function checkTableOption(target: ToolTarget): Problem | undefined {
  const { name = '' } = target.values;
  if (TABLE_OPTIONS.includes(name.toLowerCase())) return checkAlter(target);
  return new Problem(
    `${clipInput(name)} is not a simulated table option`,
    `use one of ${TABLE_OPTIONS.join(', ')}; config changes the other settings`,
  );
}

/** `rf` counts replicas in each data centre, whereas SimpleStrategy counts them in the whole ring. */
function checkSimpleStrategy(target: ToolTarget): Problem | undefined {
  const hasSeveralDataCentres = target.settings['dc']?.includes('|') === true;
  if (!hasSeveralDataCentres) return checkAlter(target);
  return new Problem(
    'SimpleStrategy is not simulated with several data centres',
    `nearest equivalent: config rf=${target.values['n']}, which is NetworkTopologyStrategy with that many replicas in each`,
  );
}

/** A setting is cluster-wide here, but the real program needs its own node to be running. */
function checkRunning(target: ToolTarget): Problem | undefined {
  const { node, program } = target.values;
  if (program === undefined || roleOfTarget(target) !== 'down') return undefined;
  return new Problem(`${node} is down`, `connect to another node, or restart ${node}`);
}

/** `CONSISTENCY` shows the level of a cqlsh session. Our prompt is such a session, but `cqlsh -e` starts a new one. */
function checkAtPrompt({ values: { program } }: ToolTarget): Problem | undefined {
  if (program === undefined) return undefined;
  return new Problem('every call of cqlsh starts at level ONE', "to see your client's level: config show level");
}

/** True for a double quote after `=` or `VALUES`, as in `k = "x"`, unless it is inside a single-quoted string. */
function hasDoubleQuotedValue(query: string): boolean {
  const withoutStrings = query.replace(/'[^']*'/g, "''");
  return /=\s*"|\bVALUES\b[^;]*"/i.test(withoutStrings);
}

function checkQuotes(queries: readonly string[]): Problem | undefined {
  if (!queries.some(hasDoubleQuotedValue)) return undefined;
  return new Problem('in CQL, double quotes enclose a name, not a string', "use single quotes: k = 'x'");
}

/** Notes a value that runs here but does not fit the Java `int` in which Cassandra keeps it. */
function noteOverflow(name: string, value: string | undefined): Pick<ToolForm, 'note'> | undefined {
  const isIntSetting = ['gc_grace_seconds', 'max_hint_window'].includes(name.toLowerCase());
  const overflows = isIntSetting && Number(value) > MAX_INT;
  return overflows ? { note: `A real Cassandra would refuse a value above ${MAX_INT}.` } : undefined;
}

/** Notes that nodetool could not have shown the state of a node that is down. */
function noteDownNode(target: ToolTarget): Pick<ToolForm, 'note'> | undefined {
  if (roleOfTarget(target) !== 'down') return undefined;
  return { note: `${STATE_VIEW_NOTE} nodetool would fail to connect, because ${target.values['node']} is down.` };
}

/** The forms of nodetool that change and show one setting of cassandra.yaml, in milliseconds. */
function durationForms(suffix: string, setting: string): readonly ToolForm[] {
  return [
    {
      typed: `set${suffix} <n>`,
      runs: `config ${setting}=<n>ms`,
      note: CLUSTER_WIDE_NOTE,
      variant: ({ values }) => noteOverflow(setting, values['n']),
      check: checkRunning,
    },
    { typed: `get${suffix}`, runs: `config show ${setting}`, check: checkRunning },
  ];
}

/** Limits a flag to keyspaces other than `system` and `system_…`. */
const NON_SYSTEM_KEYSPACE = { value: /^(?!system(?:$|_))/i };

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
    harmless: '--ssl --no-color -C --color',
    flagLimits: {
      '--request-timeout': { value: /^\d+$/ },
      '-k': NON_SYSTEM_KEYSPACE,
      '--keyspace': NON_SYSTEM_KEYSPACE,
    },
    flagRemedies: { '--request-timeout': 'give a whole number of seconds' },
    checkQueries: checkQuotes,
    otherwise: 'set, read, delete, cas, config',
    forms: [
      { typed: 'CONSISTENCY <level>', runs: 'config session level=<level> commit-level=<level>' },
      {
        typed: 'CONSISTENCY',
        runs: 'config show level',
        note: 'If no level has been set, CQL statements use ONE, as in cqlsh.',
        check: checkAtPrompt,
      },
      { typed: 'SELECT v|* FROM kv WHERE k = <key>', runs: 'read <key> @<host>' },
      { typed: 'DELETE FROM kv [USING TIMESTAMP <n>] WHERE k = <key>', runs: 'delete <key> @<host> ts=<n>' },
      {
        typed: 'INSERT INTO kv (k, v) VALUES (<key>, <value>) [USING TIMESTAMP <n>]',
        runs: 'set <key> <value> @<host> ts=<n>',
      },
      { typed: 'INSERT INTO kv (k, v) VALUES (<key>, <value>) IF NOT EXISTS', runs: 'cas <key> none <value> @<host>' },
      {
        typed: 'UPDATE kv [USING TIMESTAMP <n>] SET v = <value> WHERE k = <key>',
        runs: 'set <key> <value> @<host> ts=<n>',
      },
      { typed: 'UPDATE kv SET v = <value> WHERE k = <key> IF v = <old>', runs: 'cas <key> <old> <value> @<host>' },
      {
        typed: 'ALTER TABLE <table> WITH <name> = <value>',
        runs: 'config <name>=<value>',
        variant: ({ values }) => noteOverflow(values['name'] ?? '', values['value']),
        check: checkTableOption,
      },
      {
        typed: 'ALTER TABLE <table> WITH <name> = <word>',
        runs: 'config <name>=<word>',
        note: 'A real Cassandra would refuse this value without single quotes.',
        check: checkTableOption,
      },
      {
        typed: "ALTER KEYSPACE <keyspace> WITH replication = {'class': 'SimpleStrategy', 'replication_factor': <n>}",
        runs: 'config rf=<n>',
        check: checkSimpleStrategy,
      },
      {
        typed:
          "ALTER KEYSPACE <keyspace> WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': <n>}",
        runs: 'config rf=<n>',
        check: checkAlter,
      },
      { typed: 'ALTER KEYSPACE ...', nearest: 'config rf=N' },
      { typed: 'ALTER|DESCRIBE|DESC ...', nearest: 'config' },
      { typed: 'SERIAL CONSISTENCY [<level>]', nearest: 'cas KEY OLD NEW level=<level>' },
      { typed: 'TRUNCATE <table>', nearest: 'delete KEY level=ALL' },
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
      '-u --username -pw --password -pwf --password-file': 'ignored',
      '-dc --in-dc -hosts --in-hosts -st --start-token -et --end-token -j --job-threads': 'unsupported',
    },
    harmless: '-full --full',
    flagLimits: { '-full': { command: /^repair/ }, '--full': { command: /^repair/ } },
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
      {
        typed: 'status [<keyspace>]',
        runs: 'show',
        note: `${STATE_VIEW_NOTE} nodetool shows one node's opinion: see "peers marked down" in state NODE.`,
        variant: noteDownNode,
      },
      { typed: 'info|gossipinfo', runs: 'state <node>', note: STATE_VIEW_NOTE, variant: noteDownNode },
      {
        typed: 'disablehandoff',
        runs: 'config hinted_handoff_enabled=false',
        note: CLUSTER_WIDE_NOTE,
        check: checkRunning,
      },
      {
        typed: 'enablehandoff',
        runs: 'config hinted_handoff_enabled=true',
        note: CLUSTER_WIDE_NOTE,
        check: checkRunning,
      },
      { typed: 'statushandoff', runs: 'config show hinted_handoff_enabled', check: checkRunning },
      ...durationForms('maxhintwindow', 'max_hint_window'),
      ...durationForms('timeout read', 'read_request_timeout'),
      ...durationForms('timeout write', 'write_request_timeout'),
      ...durationForms('timeout counterwrite', 'counter_write_request_timeout'),
      ...durationForms('timeout cascontention', 'cas_contention_timeout'),
      { typed: 'pausehandoff|truncatehints ...', nearest: 'config hinted_handoff_enabled=false, before the writes' },
      { typed: 'drain|stopdaemon', nearest: 'flush <node>; crash <node>' },
      { typed: 'disablegossip', nearest: 'partition <node>' },
      { typed: 'enablegossip', nearest: 'heal <node>' },
      {
        typed: 'disablebinary|enablebinary',
        nearest: 'read KEY @NODE, which chooses the coordinator',
        note: 'a running node always accepts clients',
      },
      { typed: 'decommission ...', nearest: 'crash <node>', note: 'the ring has fixed members' },
      { typed: 'removenode|assassinate ...', remedy: 'leave the dead node down', note: 'the ring has fixed members' },
      { typed: 'rebuild ...', nearest: 'repair' },
      { typed: 'garbagecollect|cleanup|scrub ...', nearest: 'compact <node>' },
      { typed: 'ring|describecluster|getendpoints ...', nearest: 'show' },
    ],
  },
];
