import { CLUSTER_WIDE_NOTE, checkRealSetting, STATE_VIEW_NOTE } from '../helpers.ts';
import type { Options, Respelling, Tool, ToolForm, ToolTarget } from '../system.ts';

// Translates redis-cli commands: `redis-cli -h b GET x` runs `read x @b`. The forms accept some commands that the real
// tool would reject, and then add a note that says so. `Tool` and `ToolForm` in ../system.ts define the fields.

const SENTINEL_PORT = 26379;
const MASTER_NAME = 'mymaster';
const COUNT = /^(?:0|[1-9]\d*)$/;
const POSITIVE = /^[1-9]\d*$/;

/** The names and values that the real CONFIG SET and SENTINEL SET accept, of those that are simulated. */
const SERVER_SETTINGS = {
  'min-replicas-to-write': COUNT,
  'min-slaves-to-write': COUNT,
  'min-replicas-max-lag': COUNT,
  'min-slaves-max-lag': COUNT,
  appendonly: /^(?:yes|no)$/i,
  appendfsync: /./,
  'cluster-node-timeout': COUNT,
  'cluster-require-full-coverage': /^(?:yes|no)$/i,
  'cluster-replica-validity-factor': COUNT,
  'cluster-slave-validity-factor': COUNT,
};
const SENTINEL_SETTINGS = { quorum: POSITIVE, 'down-after-milliseconds': POSITIVE, 'failover-timeout': POSITIVE };

const CONFIG_SET_NOTE = `${CLUSTER_WIDE_NOTE} It also survives a restart, for which real Redis needs CONFIG REWRITE.`;
const LOCK_FORM = 'SET KEY VALUE NX PX 30000';
const SET_NX = 'cas <key> none <value> @<host>';

/** Says why Redis would reject a command that runs here, if it would. */
type Objection = (target: ToolTarget) => string | undefined;

const needsSentinel: Objection = ({ settings, values }) => {
  if (settings['sentinel'] !== 'true') return 'The real command needs Sentinels: use redis sentinel=true.';
  return values['master'] === MASTER_NAME
    ? undefined
    : `A real Sentinel needs the master's name, which is ${MASTER_NAME} here.`;
};

const needsCluster: Objection = ({ settings }) =>
  settings['cluster-enabled'] === 'true'
    ? undefined
    : 'The real command needs a Redis Cluster: use redis cluster-enabled=yes nodes=6.';

const needsPlainInteger: Objection = ({ values: { value, n } }) =>
  /^(?:0|-?[1-9]\d*)$/.test(value ?? n ?? '')
    ? undefined
    : 'Redis accepts only an integer without a plus sign or leading zeros.';

const needsSettingOf =
  (syntax: Readonly<Record<string, RegExp>>): Objection =>
  (target) =>
    checkRealSetting(syntax, target) === undefined ? undefined : 'The real command does not accept this name or value.';

/** Makes a form's note from a fixed text, which may be empty, and the objections that apply. */
const withNote = (fixed: string, ...objections: readonly Objection[]): Pick<ToolForm, 'variant'> => ({
  variant: (target) => {
    const note = [fixed, ...objections.flatMap((objection) => objection(target) ?? [])].join(' ').trim();
    return note === '' ? undefined : { note };
  },
});

const withObjections = (...objections: readonly Objection[]): Pick<ToolForm, 'variant'> => withNote('', ...objections);

const expiringSetForms = (option: string, unit: string): readonly ToolForm[] =>
  [`NX ${option} <n>`, `${option} <n> NX`].map((options) => ({
    typed: `SET <key> <value> ${options}`,
    runs: `${SET_NX} ttl=<n>${unit}`,
    ...withObjections(({ values: { n = '' } }) =>
      COUNT.test(n) ? undefined : 'Redis accepts only an integer without leading zeros.',
    ),
  }));

/** With Sentinels or in a Redis Cluster, our client looks up the master. redis-cli does not. */
const findsMaster = (settings: Options): boolean =>
  settings['sentinel'] === 'true' || settings['cluster-enabled'] === 'true';

/**
 * Captures a line up to `redis-cli` and as few of its flags, each with any value, as possible: `redis-cli -c -h b `.
 */
const LEADING_FLAGS = /^([^"']*?redis-cli +(?:-\S+ +(?:[^-\s]\S* +)?)*?)/;

/** Replaces `from` among the flags of redis-cli or straight after them. In `to`, its groups start at `$2`. */
const respellFlag = (from: RegExp, to: string, note: string): Respelling => ({
  from: new RegExp(LEADING_FLAGS.source + from.source, 'i'),
  to: `$1${to}`,
  note,
});

export const tools: readonly Tool[] = [
  {
    programs: ['redis-cli'],
    syntax: 'shell',
    interactive: true,
    flagsFirst: true,
    separateValues: true,
    ports: [6379, SENTINEL_PORT],
    // `replicaof no one` and `replicaof a 6379` are Redis's syntax, although our own verb has the same name.
    precedes: /(?:^|: *)replicaof +(?:no +one|\S+ +\d+)(?: +@\S+)?$/i,
    flags: {
      '-h': 'hostName',
      '-u': 'host',
      '-p': 'hostPort',
      '-a --user --pass --cacert --cert --key REDISCLI_AUTH': 'ignored',
      '-n -r -i -t': 'unsupported',
    },
    flagLimits: { '-u': { value: /^rediss?:\/\// } },
    respellings: [
      respellFlag(/(-[hpua]|--user|--pass)=/, '$2 ', 'redis-cli needs a space between a flag and its value.'),
      respellFlag(/-h (?=rediss?:)/, '-u ', 'redis-cli takes a URL with -u, not -h.'),
      respellFlag(/-h ([\w.-]+):(?=\d)/, '-h $2 -p ', 'redis-cli takes the port with -p.'),
      respellFlag(/-u (?!\S*:\/\/)/, '-u redis://', 'redis-cli needs redis:// before the address.'),
      respellFlag(/(?=SENTINEL )/, `-p ${SENTINEL_PORT} `, `A real Sentinel needs -p ${SENTINEL_PORT}.`),
      respellFlag(/-p 26379(?!.* SENTINEL )/, '-p 6379', "This used the node's Redis server, not its Sentinel."),
    ],
    defaults: { wait: '0' },
    staysLocal: findsMaster,
    redirects: { flag: '-c', setting: 'cluster-enabled' },
    harmless: '-c -n=0 --raw --no-raw --tls --no-auth-warning',
    otherwise: 'set, read, delete, cas, add, replicaof, failover, config, state',
    forms: [
      {
        typed: '',
        when: findsMaster,
        runs: 'as <client> @<node>',
        note: 'Unlike redis-cli, the simulated client finds the master itself. To stay on a node, end a command with @NODE.',
      },
      { typed: 'SET <key> <value>', runs: 'set <key> <value> @<host>' },
      { typed: 'SET <key> <value> NX', runs: SET_NX },
      ...expiringSetForms('EX', 's'),
      ...expiringSetForms('PX', 'ms'),
      { typed: 'GET <key>', runs: 'read <key> @<host>' },
      { typed: 'DEL|UNLINK <key>', runs: 'delete <key> @<host>' },
      { typed: 'INCR <key>', runs: 'add <key> 1 @<host>' },
      { typed: 'DECR <key>', runs: 'add <key> -1 @<host>' },
      { typed: 'INCRBY <key> <value>', runs: 'add <key> <value> @<host>', ...withObjections(needsPlainInteger) },
      { typed: 'DECRBY <key> <n>', runs: 'add <key> -<n> @<host>', ...withObjections(needsPlainInteger) },
      { typed: 'REPLICAOF|SLAVEOF NO ONE', runs: 'replicaof <node> no one' },
      { typed: 'REPLICAOF|SLAVEOF <source> <port>', runs: 'replicaof <node> <source>' },
      { typed: 'FAILOVER', when: (settings) => settings['sentinel'] === 'true', runs: 'failover @<node> direct=true' },
      { typed: 'FAILOVER', runs: 'failover @<host>' },
      {
        typed: 'SENTINEL FAILOVER <master>',
        when: (settings) => settings['sentinel'] !== 'true',
        port: SENTINEL_PORT,
        runs: 'failover @<host>',
        ...withNote('This ran FAILOVER.', needsSentinel),
      },
      {
        typed: 'SENTINEL FAILOVER <master>',
        port: SENTINEL_PORT,
        runs: 'failover @<host>',
        ...withObjections(needsSentinel),
      },
      { typed: 'CLUSTER FAILOVER TAKEOVER', runs: 'failover @<node> takeover=true' },
      {
        // Unlike ours, the real setting does not turn the append-only file on.
        typed: 'CONFIG SET appendfsync <setting>',
        when: (settings) => (settings['appendonly'] ?? settings['appendfsync']) === undefined,
        runs: 'config appendfsync=<setting> appendonly=no',
        note: CONFIG_SET_NOTE,
      },
      {
        typed: 'CONFIG SET <name> <setting>',
        runs: 'config <name>=<setting>',
        ...withNote(CONFIG_SET_NOTE, needsSettingOf(SERVER_SETTINGS)),
      },
      {
        typed: 'SENTINEL SET <master> <name> <setting>',
        port: SENTINEL_PORT,
        runs: 'config <name>=<setting>',
        ...withNote(CLUSTER_WIDE_NOTE, needsSentinel, needsSettingOf(SENTINEL_SETTINGS)),
      },
      { typed: 'CONFIG GET <name>', runs: 'config show <name>', ...withObjections(needsSettingOf(SERVER_SETTINGS)) },
      { typed: 'INFO [replication]', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'ROLE', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'ROLE replication', runs: 'state <node>', note: `${STATE_VIEW_NOTE} The real ROLE takes no argument.` },
      { typed: 'CLUSTER INFO|NODES', runs: 'state <node>', ...withNote(STATE_VIEW_NOTE, needsCluster) },
      {
        typed: 'SENTINEL get-master-addr-by-name <master>',
        port: SENTINEL_PORT,
        runs: 'state <node>',
        ...withNote(STATE_VIEW_NOTE, needsSentinel),
      },
      {
        typed: 'DEBUG SLEEP <n>',
        runs: 'pause <node> <n>s',
        note: 'This pauses every process on the node. A real server needs enable-debug-command.',
      },

      // The remaining forms do not run. They name the nearest command, or a remedy.
      {
        typed: 'CLUSTER FAILOVER ...',
        remedy: 'failover @<node> takeover=true can lose acknowledged writes, so stop writing and settle first',
        note: 'only the TAKEOVER form, which neither holds a vote nor waits for the replica, is simulated',
      },
      { typed: 'FAILOVER ABORT', remedy: 'resume or reconnect the replica, so that the failover can finish' },
      { typed: 'FAILOVER TO|TIMEOUT ...', nearest: 'failover' },
      {
        typed: 'WAIT <n> <ms>',
        remedy: 'add wait=<n> timeout=DURATION to that write',
        note: 'WAIT is an option of the write that it follows',
      },
      ...['XX', 'GET', 'KEEPTTL', 'EXAT', 'PXAT'].map((option) => ({
        typed: `SET <key> <value> [NX] [EX|PX <ms>] [NX] ${option} ...`,
        remedy: `SET takes only NX, alone or with EX or PX: ${LOCK_FORM}`,
        note: `the option ${option} of SET is not simulated`,
      })),
      {
        typed: 'SET <key> <value> EX|PX <n>',
        remedy: `set <key> <value> @<host> never expires; for a key that does, add NX: ${LOCK_FORM}`,
        note: 'EX and PX are not simulated without NX',
      },
      {
        typed: 'SET <key> <value> NX|EX|PX ...',
        remedy: `write, for example, ${LOCK_FORM}`,
        note: 'SET takes NX, and one of EX and PX with a positive integer',
      },
      { typed: 'SETNX <key> ...', nearest: 'cas <key> none VALUE @<host>' },
      { typed: 'MSETNX|HSETNX <key> ...', remedy: 'cas <key> none VALUE @<host> sets only one key, to a string' },
      {
        typed: 'SETEX|PSETEX|GETEX|EXPIRE|PEXPIRE|EXPIREAT|TTL|PTTL <key> ...',
        remedy: `a key gets its expiry from ${LOCK_FORM}, and a new one from cas KEY OLD OLD ttl=30s; state NODE shows the time left`,
      },
      {
        typed: 'MSET|GETSET|GETDEL <key> ...',
        remedy: 'use separate read, set and delete commands, which are not atomic together',
      },
      {
        typed: 'HSET|LPUSH|RPUSH|SADD <key> ...',
        remedy: 'there are only strings here; set <key> VALUE @<host> replaces the whole value',
      },
      { typed: 'MGET|EXISTS|HGET|HGETALL <key> ...', nearest: 'read <key> @<host>' },
      { typed: 'INCRBY|DECRBY|INCRBYFLOAT <key> ...', nearest: 'add <key> INTEGER @<host>' },
      { typed: 'DEL <key> ...', nearest: 'delete <key> @<host>' },
      { typed: 'SHUTDOWN ...', nearest: 'crash <node>', note: 'a clean shutdown is not simulated' },
      { typed: 'BGSAVE|BGREWRITEAOF ...', nearest: 'config appendonly=yes' },
      {
        typed: 'CONFIG REWRITE',
        remedy: 'settings survive a restart anyway; a role set by REPLICAOF or FAILOVER does not, so set it again',
      },
      { typed: 'CONFIG GET|SET ...', nearest: 'config NAME=VALUE, or config to list the settings' },
      { typed: 'FLUSHALL|FLUSHDB ...', nearest: 'reset' },
      {
        typed: 'MULTI|EXEC|WATCH|EVAL ...',
        remedy: 'the only atomic read-modify-writes here are add KEY N and cas KEY OLD NEW, where none means no value',
      },
      { typed: 'PING|KEYS|SCAN|DBSIZE|INFO|ROLE|CLUSTER|SENTINEL ...', nearest: 'state <node>' },
    ],
  },
];
