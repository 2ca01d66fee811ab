import type { SharedList } from '../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import type { Json } from '../core/json-value-type.ts';
import { majoritySize } from '../core/majority.ts';
import { sortedByKey } from '../core/order.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { nodeReference } from '../core/references.ts';
import { type LogDescription, type LogEntry, ReplicatedLog } from '../core/replicated-log.ts';
import type { ResultMessageFormat } from '../core/result-message-types.ts';
import { clipInput, formatCount } from '../core/text.ts';
import { parseDuration } from '../core/units.ts';
import type { LogShippingState } from '../protocols/log-shipping/index.ts';
import type { SqlStatement } from '../protocols/mvcc/sql-statement.ts';
import type { HandoffHint, QuorumLogRecord, QuorumState } from '../protocols/quorum/types.ts';
import type { RaftConfig, RaftEntry, RaftState } from '../protocols/raft/types.ts';
import type { Disk } from '../sim/disk.ts';
import type { Machine } from '../sim/entities.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import type { Outcome, Value } from '../sim/process.ts';
import type { TracedReason } from '../sim/trace.ts';
import type {
  AlternativeCommand,
  ElectionState,
  KeyFilter,
  LeaderProbe,
  LogTable,
  NodeState,
  OperationCall,
  OperationSpec,
  Options,
  ProbedReason,
  StoredEntry,
  ToolForm,
  ToolTarget,
} from './system.ts';

/** Helpers shared by the simulated systems. */

/** Parses the `timeout=` option into microseconds. Returns 0 if there is no timeout. */
export function parseTimeoutOption({ timeout }: Options): number | Problem {
  if (timeout === undefined) return 0;
  const us = parseDuration(timeout);
  return us === 0 ? new Problem('a timeout must be longer than 0', 'for example, timeout=2s') : us;
}

/** Parses a positive duration, `30000` (milliseconds) or `30s`, into microseconds. */
export function parseMillisOption(name: string, text: string): number | Problem {
  const us = parseDurationOption(name, text, 'ms');
  return us === 0 ? new Problem(`${name} must be greater than 0`, `for example, ${name}=5000`) : us;
}

/**
 * Parses a duration setting into microseconds. A bare number is in `unit`, as in the real system's
 * configuration file.
 */
export function parseDurationOption(name: string, text: string, unit: 'ms' | 's'): number | Problem {
  if (/^\d+$/.test(text)) {
    const us = parseDuration(`${text}${unit}`);
    return isProblem(us) ? new Problem(`${name} cannot be longer than a hundred years`, 'choose a shorter time') : us;
  }
  const us = parseDuration(text);
  const unitName = unit === 's' ? 'seconds' : 'milliseconds';
  return isProblem(us)
    ? new Problem(`${name} cannot be "${clipInput(text)}"`, `write ${unitName}: ${name}=${unit === 's' ? 5 : 5000}`)
    : us;
}

/** Quotes a value if the command parser would otherwise misread it. */
function quoteValue(value: string): string {
  return /^[A-Za-z0-9_./-]+$/.test(value) && value !== 'none' ? value : JSON.stringify(value);
}

/** Suggests the same operation on each of the other nodes. */
export function alternativesOnOtherNodes(
  _call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  return nodes.flatMap((node, id) => (id === outcome.node ? [] : [{ node }]));
}

/** The running nodes that are set to replicate from `leader`. */
export function followersOf(leader: Machine, all: readonly Machine[], probe: LeaderProbe): readonly MachineId[] {
  const others = all.filter(({ self, up }) => up && self !== leader.self);
  return others.filter((other) => probe.upstream?.(other)?.source === leader.self).map(({ self }) => self);
}

/** Without `timeout=`, the client waits indefinitely. */
export const hasNoTimeout = ({ options }: OperationCall): boolean => options['timeout'] === undefined;

/**
 * The usual syntax of the common operations. A system spreads one into its `OperationSpec`, and
 * adds the help text, the request builder and any better example.
 */
export const standardOperations = {
  set: { verb: 'set', kind: 'write', params: ['key', 'value'], example: 'set x apple' },
  read: { verb: 'read', kind: 'read', params: ['key'], example: 'read x' },
  delete: { verb: 'delete', kind: 'delete', params: ['key'], example: 'delete x' },
  cas: { verb: 'cas', kind: 'cas', params: ['key', 'expected|none', 'value'], example: 'cas x apple banana' },
  add: { verb: 'add', kind: 'add', params: ['key', 'value'], example: 'add x 3' },
  append: { verb: 'append', kind: 'insert', params: ['key', 'value'], example: 'append x milk' },
  remove: { verb: 'remove', kind: 'remove', params: ['key', 'value'], example: 'remove x milk' },
} as const satisfies Record<string, Partial<OperationSpec>>;

/** The row operations of an SQL server, using that server's request builder and help texts. */
export function sqlRowOperations(
  requestFor: (toStatement: (call: OperationCall) => SqlStatement | Problem) => OperationSpec['buildRequest'],
  texts: Readonly<Record<'set' | 'read' | 'cas' | 'add', string>> & { noInteger(value: string): string },
): readonly OperationSpec[] {
  return [
    {
      ...standardOperations.set,
      help: texts.set,
      buildRequest: requestFor(({ key = '', value = '' }) => ({ kind: 'upsert', key, value })),
      mayBlock: hasNoTimeout,
    },
    {
      ...standardOperations.read,
      help: texts.read,
      example: 'read x@b',
      buildRequest: requestFor(({ key = '' }) => ({ kind: 'select', key })),
      mayBlock: hasNoTimeout,
    },
    {
      ...standardOperations.delete,
      help: 'delete a row (DELETE)',
      buildRequest: requestFor(({ key = '' }) => ({ kind: 'delete', key })),
      mayBlock: hasNoTimeout,
    },
    {
      ...standardOperations.cas,
      help: texts.cas,
      buildRequest: requestFor(({ key = '', value = '', expected = null }) => ({ kind: 'cas', key, expected, value })),
      mayBlock: hasNoTimeout,
    },
    {
      ...standardOperations.add,
      help: texts.add,
      buildRequest: requestFor(({ key = '', value = '' }) =>
        /^[+-]?\d{1,15}$/.test(value)
          ? { kind: 'add', key, value: Number(value) }
          : new Problem(texts.noInteger(value), 'use an integer, such as add KEY 3'),
      ),
      mayBlock: hasNoTimeout,
    },
  ];
}

/** The `begin`, `commit` and `rollback` operations. */
export function transactionOperations(
  requestFor: (kind: 'begin' | 'commit' | 'rollback') => OperationSpec['buildRequest'],
  begins: 'begins' | 'begins anew' = 'begins',
): readonly OperationSpec[] {
  const verb = (kind: 'begin' | 'commit' | 'rollback') =>
    ({ verb: kind, kind: 'admin', params: [], buildRequest: requestFor(kind) }) as const;
  return [
    {
      ...verb('begin'),
      wording: { text: 'transaction started', style: 'dim' },
      help: 'start a transaction: its statements take effect together or not at all',
      example: 'begin isolation=serializable',
      transaction: begins,
    },
    {
      ...verb('commit'),
      wording: { text: 'committed' },
      help: 'commit the transaction, making its changes permanent',
      example: 'commit',
      mayBlock: hasNoTimeout,
      transaction: 'ends',
    },
    {
      ...verb('rollback'),
      wording: { text: 'rolled back', style: 'dim' },
      help: 'abort the transaction, discarding its changes',
      example: 'rollback',
      transaction: 'ends',
    },
  ];
}

/** Display form of one replica's value for a key, in a store whose replicas may diverge. */
export interface ReplicaValueView {
  readonly value: Value;
  readonly siblings?: boolean;
  readonly version: string;
  /** One entry per concurrent version. If there are several, they are drawn below `heading`. */
  readonly branches: readonly (readonly [value: string, version: string])[];
  readonly heading: string;
}

/**
 * Inspects a node of a leaderless quorum store: its own data and the hints that it stores for other
 * nodes.
 */
export function inspectQuorumNode<K>(
  machine: Machine,
  process: string,
  filter: KeyFilter,
  view: (copy: K) => ReplicaValueView,
): NodeState {
  const { memory, disk } = machine.process(process);
  const log = disk as Disk<QuorumLogRecord<K>>;
  // This is the state returned by `boot`, or undefined while the process is down.
  const state = memory as QuorumState<K> | undefined;
  const { valuesByKey, hints } =
    state === undefined ? recoverFromDisk(log) : { valuesByKey: state.data.map, hints: [...state.hints.map.values()] };
  const keys = sortedByKey(filter(valuesByKey)).map(([key, copy]) => ({ key, ...view(copy) }));
  const hintViews = hints.map(({ home, key, copy }) => ({ home, key, ...view(copy) }));
  const down = state === undefined ? [] : listDown(state.detector);
  const role = state === undefined ? 'down' : 'replica';
  return {
    role,
    stats: [
      ...(hintViews.length === 0 ? [] : [['hints', String(hintViews.length)] as const]),
      ...(down.length === 0 ? [] : [['down', formatNodeList(down), 'marked down:'] as const]),
    ],
    entries: keys.map(({ key, value, siblings = false, version }) => ({
      key,
      value,
      siblings,
      version,
      ...(value === null ? { hidden: true } : {}),
    })),
    internals: describeVersions(
      'version vector',
      'version',
      keys.slice(0, SHOWN_VERSIONS).flatMap(({ key, branches }) => branches.map(([, version]) => ({ key, version }))),
    ),
    protocolLines: formatPeerLines(
      hintViews.map(({ home }) => home),
      down,
    ),
    hints: hintViews.map(({ key, value, siblings = false }) => ({ key, value, siblings })),
    details: [
      ['role', role],
      ...keys.flatMap(({ key, ...copy }) => formatSiblingRows(`key ${key}`, copy)),
      ...hintViews.flatMap(({ home, key, ...copy }) =>
        formatSiblingRows(`hint for ${nodeReference(home)}: ${key}`, copy),
      ),
      ...(down.length === 0 ? [] : [['peers marked down', formatNodeList(down)] as const]),
    ],
    json: {
      role,
      keys: Object.fromEntries(
        keys.map(({ key, value, branches }) => [
          key,
          { value: value as Json, versions: branches.map(([, version]) => version) },
        ]),
      ),
      hints: hintViews.map(({ home, key, value }) => ({ for: home, key, value: value as Json })),
      down,
    },
    log: () => buildLogTable(log, view),
  };
}

/** A snapshot of a Raft log. `describe` is not asked about the no-op of a new leader. */
export function snapshotRaftLog(
  entries: SharedList<RaftEntry> | readonly RaftEntry[],
  description: Omit<LogDescription, 'labels'>,
  describe: (entry: RaftEntry) => Omit<LogEntry, 'id' | 'term'>,
): ReplicatedLog {
  return ReplicatedLog.of(entries, { labels: ['index', 'term'], ...description }, (entry) => ({
    id: entry.term,
    term: entry.term,
    ...(entry.command === null ? { text: 'no-op' } : describe(entry)),
  }));
}

export function inspectRaftElection(
  raft: RaftState,
  self: MachineId,
  { tickUs }: RaftConfig,
): ElectionState | undefined {
  const { role, votes, voters, timeoutTicks, elapsed } = raft;
  if (role === 'leader' || !voters.includes(self)) return undefined;
  const timer = { leftUs: Math.max(0, timeoutTicks - elapsed) * tickUs, timeoutUs: timeoutTicks * tickUs };
  if (role === 'follower') return { timer, votes: undefined };
  // A candidate has voted for itself, even if Raft counts that vote only once it is on disk.
  const granted = Math.max(1, votes.filter((vote) => vote === 1).length);
  return { timer, votes: { granted, needed: majoritySize(voters.length), isTrial: role === 'pre-candidate' } };
}

const SHOWN_VERSIONS = 2;

/** A timestamp in microseconds as a clock reading. It is not rounded, because one microsecond can decide a conflict. */
export const formatTimestamp = (us: number): string =>
  us !== 0 && Math.abs(us) < 1e6 ? `${us / 1e3} ms` : `${us / 1e6} s`;

/** The versions of a node's first keys, such as `revision 2-fb46`. They name their keys if there are several. */
export function describeVersions(
  topic: string,
  label: string,
  versions: readonly Pick<StoredEntry, 'key' | 'version'>[],
): NonNullable<NodeState['internals']> {
  const hasOneKey = versions.every(({ key }) => key === versions[0]?.key);
  const format = ({ key, version = '' }: (typeof versions)[number]): string =>
    `${hasOneKey ? '' : `${key}: `}${label} ${version.replace(/^@(-?\d+)$/, (_, us) => formatTimestamp(Number(us)))}`;
  return { topic, lines: versions.slice(0, SHOWN_VERSIONS).map(format) };
}

/** The protocol lines of a leaderless node: whom its hints are for, and whom it has marked down. */
export function formatPeerLines(hintTargets: readonly MachineId[], down: readonly MachineId[]): readonly string[] {
  return [
    ...(hintTargets.length === 0
      ? []
      : [`${formatCount(hintTargets.length, 'hint')} for ${formatNodeList([...new Set(hintTargets)])}`]),
    ...(down.length === 0 ? [] : [`marked ${formatNodeList(down)} down`]),
  ];
}

/** The protocol line of a replica: how many entries of its source's log it has not applied. */
export function formatReplicaLag(
  { source, applied }: LogShippingState<unknown>,
  all: readonly Machine[],
  process: string,
): string {
  const upstream = all[source]?.process(process).memory as LogShippingState<unknown> | undefined;
  if (upstream === undefined) return `${nodeReference(source)} is down`;
  const behind = upstream.log.length - applied;
  const relation = behind > 0 ? `${behind} behind` : behind < 0 ? 'ahead of' : 'caught up with';
  return `${relation} ${nodeReference(source)}`;
}

/** Tells which entries of an SQL server's log its reads reflect, and which are on disk. */
export function describeShippedLog(
  {
    log,
    source,
    applied,
    flushed,
    committing,
  }: LogShippingState<unknown> & { readonly committing: ReadonlyMap<OpId, unknown> },
  up: boolean,
  self: MachineId,
  ...notes: readonly string[]
): Omit<LogDescription, 'labels'> {
  let committed = up && source !== self ? applied : log.length;
  while (committed > 0 && committing.has(log.at(committed - 1)?.op ?? NO_OP)) committed--;
  const unflushed =
    flushed < log.length ? [`${formatCount(log.length - flushed, 'entry', 'entries')} not on disk yet`] : [];
  return { committed, uncommittedLabel: 'not yet visible to reads', note: [...notes, ...unflushed].join('; ') };
}

/** The state shown for a node that exposes no data while it is down. */
export const DOWN_NODE_STATE: NodeState = {
  role: 'down',
  stats: [],
  entries: [],
  details: [['role', 'down']],
  json: { role: 'down' },
};

export function formatNodeList(nodes: readonly MachineId[]): string {
  return nodes.length > 4 ? `${nodes.length} nodes` : nodes.map((node) => nodeReference(node)).join(' ');
}

/** Formats a value as detail rows, drawing concurrent versions as the branches of a tree. */
export function formatSiblingRows(
  name: string,
  { branches: forks, heading }: Pick<ReplicaValueView, 'branches' | 'heading'>,
): (readonly [string, string])[] {
  const [only] = forks;
  if (forks.length < 2) return only === undefined ? [] : [[name, only.join('  ')]];
  const width = Math.max(...forks.map(([value]) => value.length));
  const branches = forks.map(([value, version], i): [string, string] => [
    '',
    `${i === forks.length - 1 ? '└' : '├'}─ ${value.padEnd(width)}  ${version}`,
  ]);
  return [[name, heading], ...branches];
}

/** Rebuilds the data and hints that a restart would recover. */
function recoverFromDisk<K>({ records }: Disk<QuorumLogRecord<K>>): {
  readonly valuesByKey: ReadonlyMap<string, K>;
  readonly hints: readonly HandoffHint<K>[];
} {
  const valuesByKey = new Map<string, K>();
  const hints = new Map<string, HandoffHint<K>>();
  for (const record of records) {
    if (record.kind === 'copy') valuesByKey.set(record.key, record.copy);
    else if (record.kind === 'reaped') valuesByKey.delete(record.key);
    else if (record.kind === 'hint') hints.set(`${record.home} ${record.key}`, record);
    else if (record.kind === 'handed-off') hints.delete(`${record.home} ${record.key}`);
  }
  return { valuesByKey, hints: [...hints.values()] };
}

function buildLogTable<K>(
  { records, durable }: Disk<QuorumLogRecord<K>>,
  view: (copy: K) => ReplicaValueView,
): LogTable {
  const rows = records.flatMap((record): (readonly string[])[] => {
    if (record.kind === 'count') return [];
    if (record.kind === 'reaped') return [[record.key, 'tombstone removed', '']];
    const description =
      record.kind === 'copy'
        ? 'write'
        : record.kind === 'hint'
          ? `hint for ${nodeReference(record.home)}`
          : `handed off to ${nodeReference(record.home)}`;
    return [
      [
        record.key,
        description,
        record.kind === 'handed-off'
          ? ''
          : view(record.copy)
              .branches.map((fork) => fork.join(' '))
              .join(', '),
      ],
    ];
  });
  return {
    columns: ['key', 'record', 'value'].map((title) => ({ title, kind: 'text' })),
    rows,
    note: `${durable} of ${records.length} records would survive a power loss`,
  };
}

export const promoteResultWording: ResultMessageFormat = { text: ({ args }) => `${args[0] ?? 'it'} promoted` };
export const followResultWording: ResultMessageFormat = {
  text: ({ args }) => `${args[0]} follows ${args[1]}`,
  style: 'dim',
};

export const CLUSTER_WIDE_NOTE = 'In the simulator, a setting applies to every node.';
export const STATE_VIEW_NOTE = "This is the simulator's view, not the tool's output.";

/** The role of the node that a tool's command runs on, which is `down` for a stopped server. */
export const roleOfTarget = ({ inspect, values }: ToolTarget): string | undefined => inspect(values['node'])?.role;

/**
 * Checks a form's `<name>` and `<setting>` against the real server's lower-case names and the
 * syntax of their values, because `config` accepts more of both.
 */
export function checkRealSetting(
  syntax: Readonly<Record<string, RegExp>>,
  { values }: ToolTarget,
): Problem | undefined {
  const { name = '', setting } = values;
  const pattern = new Map(Object.entries(syntax)).get(name.toLowerCase());
  const nearest = setting === undefined ? `config show ${name}` : `config ${name}=${quoteValue(setting)}`;
  if (pattern === undefined)
    return new Problem(
      `${name} is not simulated here, because the real command does not accept it`,
      `nearest equivalent: ${nearest}`,
    );
  if (setting === undefined || pattern.test(setting)) return undefined;
  return new Problem(
    `"${clipInput(setting)}" is not simulated, because the real server does not accept it for ${name}`,
    `nearest equivalent: ${nearest}`,
  );
}

/** The statements on the table `kv` that the MySQL and PostgreSQL clients both accept. */
export const SQL_STATEMENT_FORMS: readonly ToolForm[] = [
  { typed: 'SELECT v|* FROM kv WHERE k = <key>', runs: 'read <key> @<host>' },
  { typed: 'DELETE FROM kv WHERE k = <key>', runs: 'delete <key> @<host>' },
  { typed: 'UPDATE kv SET v = <value> WHERE k = <key> AND v = <old>', runs: 'cas <key> <old> <value> @<host>' },
  {
    typed: 'UPDATE kv SET v = <value> WHERE k = <key>',
    remedy: 'to write whether or not the row exists: set <key> <value> @<host>',
    note: 'a simulated write also creates a missing row, which UPDATE does not',
  },
  {
    typed: 'SELECT v|* FROM kv WHERE k = <key> FOR ...',
    remedy: 'read KEY is a plain SELECT; to lock a row, write it in a transaction',
    note: 'locking clauses are not simulated',
  },
  { typed: 'START TRANSACTION', runs: 'begin @<host>' },
  { typed: 'BEGIN WORK', runs: 'begin @<host>' },
  { typed: 'COMMIT WORK', runs: 'commit @<host>' },
  { typed: 'ROLLBACK WORK', runs: 'rollback @<host>' },
  {
    typed: 'SAVEPOINT ...',
    remedy: 'commit, then begin, keeps the earlier writes, but as a separate transaction',
    note: 'savepoints are not simulated',
  },
  { typed: 'ROLLBACK TO ...', remedy: 'rollback undoes the whole transaction', note: 'savepoints are not simulated' },
];

/** Refusals for any other SQL or CQL write or schema change. They go after a tool's own forms. */
export const UNSUPPORTED_STATEMENT_FORMS: readonly ToolForm[] = [
  {
    typed: 'INSERT|UPDATE ...',
    remedy: 'set KEY VALUE always overwrites and never expires; for a conditional write, use cas KEY OLD NEW',
    note: 'only fixed statements on the table kv (k, v) are simulated',
  },
  { typed: 'DELETE FROM <table> ...', remedy: 'delete KEY deletes one row, without a condition' },
  {
    typed: 'CREATE|DROP|TRUNCATE TABLE|DATABASE|KEYSPACE|INDEX ...',
    nearest: 'set KEY VALUE',
    note: 'the only table is kv (k, v), which always exists',
  },
];

/** The peers that a failure detector has marked down. It has -1 for the others. */
export function listDown({ downSinceUs }: { readonly downSinceUs: Float64Array }): readonly MachineId[] {
  const peers: MachineId[] = [];
  for (let peer = 0; peer < downSinceUs.length; peer++) if (downSinceUs[peer] !== -1) peers.push(peer);
  return peers;
}

/** A `probeDecision` for a system whose replicas never take over by themselves. It adds `sentence` to these refusals. */
export function probeManualFailover(
  refusals: readonly ExplanationRule[],
  sentence: string,
): (decision: TracedReason) => ProbedReason | undefined {
  return ({ rule }) =>
    refusals.includes(rule) ? { template: sentence, facts: {}, explains: ['leader down'] } : undefined;
}
