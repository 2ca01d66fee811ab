import { deepEqual, type SharedList } from '../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import type { Json } from '../core/json-value-type.ts';
import { majoritySize } from '../core/majority.ts';
import { sortedByKey } from '../core/order.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { nodeReference } from '../core/references.ts';
import { type LogDescription, type LogEntry, ReplicatedLog } from '../core/replicated-log.ts';
import type { ResultMessageFormat, ResultMessageInput } from '../core/result-message-types.ts';
import { clipInput, formatCount } from '../core/text.ts';
import { parseDuration, US_PER_MS } from '../core/units.ts';
import type { LogShippingState } from '../protocols/log-shipping/index.ts';
import type { SqlStatement } from '../protocols/mvcc/sql-statement.ts';
import type { HandoffHint, QuorumLogRecord, QuorumState } from '../protocols/quorum/types.ts';
import type { RaftConfig, RaftEntry, RaftState } from '../protocols/raft/types.ts';
import type { Disk } from '../sim/disk.ts';
import type { Machine, ProcessInstance } from '../sim/entities.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import type { Env, Outcome, Value } from '../sim/process.ts';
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
  OptionSpec,
  Options,
  ProbedReason,
  StoredEntry,
  ToolForm,
  ToolTarget,
} from './system.ts';

// Parts that several systems share in implementing `System` (system.ts). They come in six groups: options,
// operations, `why`, inspecting any node, inspecting a quorum store, and real tools.

// Options.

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

/** Makes a read of an SQL server a locking read. */
export const forUpdateOption: OptionSpec = {
  name: 'for',
  on: ['read'],
  values: ['update'],
  isData: true,
  remedy: 'only for=update is simulated',
  help: 'lock the row until the transaction ends (SELECT … FOR UPDATE)',
};

/** The `checkEffect` of an SQL server's `isolation`. Where `begin` stays in an open transaction, it changes nothing. */
export function checkIsolationEffect(
  beginsAnew: boolean,
  { verb }: OperationCall,
  inTransaction: boolean,
): Problem | undefined {
  if (!inTransaction || (beginsAnew && verb === 'begin')) return undefined;
  return new Problem(
    'isolation has no effect inside a transaction, which keeps the level that it began with',
    'leave it out, or roll back and give it to begin: begin isolation=LEVEL',
  );
}

// Operations.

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

/** A `cas` that deletes its key if the new value is `none`. */
export const casOrDelete = { ...standardOperations.cas, params: ['key', 'expected|none', 'value|none'] } as const;

/** The `checkEffect` of a `ttl` option. */
export const refuseTtlOnDeletion = ({ value }: OperationCall): Problem | undefined =>
  value === undefined
    ? new Problem(
        'ttl has no effect on a cas that deletes its key',
        'leave it out, or renew with cas KEY OLD OLD ttl=10s',
      )
    : undefined;

/** Up to 15 digits, which a `number` holds exactly. */
export const SAFE_INTEGER = /^[+-]?\d{1,15}$/;

/**
 * The row operations of an SQL server, with that server's help texts. Each operation passes `requestFor` the function
 * that turns its call into a statement, and gets back its `buildRequest`.
 */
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
      buildRequest: requestFor(({ key = '', options }) =>
        options['for'] === 'update' ? { kind: 'select', key, forUpdate: true } : { kind: 'select', key },
      ),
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
        SAFE_INTEGER.test(value)
          ? { kind: 'add', key, value: Number(value) }
          : new Problem(texts.noInteger(value), 'use an integer, such as add KEY 3'),
      ),
      mayBlock: hasNoTimeout,
    },
  ];
}

function describeBegin({ transaction, hasCommitted }: ResultMessageInput): string {
  if (transaction === 'open') return 'a transaction was already in progress';
  return hasCommitted ? 'committed, and a new transaction started' : 'transaction started';
}

/** Outside a transaction, `commit` and `rollback` succeed without doing anything. */
const describeEnd =
  (ending: string) =>
  ({ transaction }: ResultMessageInput): string =>
    transaction === undefined ? 'no transaction was in progress' : ending;

/** The `begin`, `commit` and `rollback` operations. With `begins anew`, `begin` first commits an open transaction. */
export function transactionOperations(
  requestFor: (kind: 'begin' | 'commit' | 'rollback') => OperationSpec['buildRequest'],
  begins: 'begins' | 'begins anew' = 'begins',
): readonly OperationSpec[] {
  const verb = (kind: 'begin' | 'commit' | 'rollback') =>
    ({ verb: kind, kind: 'admin', params: [], buildRequest: requestFor(kind) }) as const;
  return [
    {
      ...verb('begin'),
      wording: { text: describeBegin, style: 'dim' },
      help: 'start a transaction: its statements take effect together or not at all',
      example: 'begin isolation=serializable',
      transaction: begins,
    },
    {
      ...verb('commit'),
      wording: { text: describeEnd('committed') },
      help: 'commit the transaction, making its changes permanent',
      example: 'commit',
      mayBlock: hasNoTimeout,
      transaction: 'ends',
    },
    {
      ...verb('rollback'),
      wording: { text: describeEnd('rolled back'), style: 'dim' },
      help: 'abort the transaction, discarding its changes',
      example: 'rollback',
      transaction: 'ends',
    },
  ];
}

export const promoteResultWording: ResultMessageFormat = { text: ({ args }) => `${args[0] ?? 'it'} promoted` };
export const followResultWording: ResultMessageFormat = {
  text: ({ args }) => `${args[0]} follows ${args[1]}`,
  style: 'dim',
};

// Remedies and reasons for `why`.

/** Suggests the same operation on each of the other nodes. */
export function alternativesOnOtherNodes(
  _call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  return nodes.flatMap((node, id) => (id === outcome.node ? [] : [{ node }]));
}

/** A `probeDecision` that adds `sentence` to these refusals, where replicas never take over by themselves. */
export function probeManualFailover(
  refusals: readonly ExplanationRule[],
  sentence: string,
): (decision: TracedReason) => ProbedReason | undefined {
  return ({ rule }) =>
    refusals.includes(rule) ? { template: sentence, facts: {}, explains: ['leader down'] } : undefined;
}

// Inspecting a node: the parts of a `NodeState`.

/** The running nodes that are set to replicate from `leader`. */
export function followersOf(leader: Machine, all: readonly Machine[], probe: LeaderProbe): readonly MachineId[] {
  const others = all.filter(({ self, up }) => up && self !== leader.self);
  return others.filter((other) => probe.upstream?.(other)?.source === leader.self).map(({ self }) => self);
}

/** The part of a handler's environment that a failure detector reads. */
export type DetectorEnv<C> = Pick<Env<unknown, C>, 'self' | 'config' | 'monotonicUs' | 'activeUs' | 'connected'>;

/**
 * Lets `inspect` ask a process's failure detector. It cannot see the network, so a crash always resets a connection.
 */
export function createDetectorEnv<C>(
  machine: Machine,
  process: string,
  config: C,
  all: readonly Machine[],
  nowUs: number,
): DetectorEnv<C> {
  return {
    self: machine.self,
    config,
    monotonicUs: () => machine.monotonicUs(nowUs),
    activeUs: () => machine.monotonicUs(nowUs) - machine.skippedUs,
    connected: (peer) => all[peer]?.power === false || all[peer]?.process(process).up === true,
  };
}

/** The peers that a failure detector has marked down. `downSinceUs` is -1 for the others. */
export function listDown({ downSinceUs }: { readonly downSinceUs: Float64Array }): readonly MachineId[] {
  const peers: MachineId[] = [];
  for (let peer = 0; peer < downSinceUs.length; peer++) if (downSinceUs[peer] !== -1) peers.push(peer);
  return peers;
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

/** A node's election timer and votes. Undefined for a leader or a non-voter. */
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

const RAFT_ROLES: readonly RaftState['role'][] = ['follower', 'pre-candidate', 'candidate', 'leader'];
/** More than the number of different votes: one for each member, and NO_MACHINE, which is -1. */
const VOTE_VALUES = 1024;

/** Packs the term, role and vote into one number for a `LeaderProbe`, as its digits in a mixed radix. */
export function raftFingerprintOf({ term, role, vote }: RaftState): number {
  return (term * RAFT_ROLES.length + RAFT_ROLES.indexOf(role)) * VOTE_VALUES + vote + 1;
}

const SHOWN_VERSIONS = 2;

/** A timestamp in microseconds as a clock reading. It is not rounded, because one microsecond can decide a conflict. */
export const formatTimestamp = (us: number): string =>
  us !== 0 && Math.abs(us) < 1e6 ? `${us / 1e3} ms` : `${us / 1e6} s`;

/**
 * Lines for the versions of a node's first keys, such as `revision 2-fb46`. They name their keys if there are several.
 * `topic` is the glossary term that the book must have introduced before it shows them.
 */
export function describeVersions(
  topic: string,
  label: string,
  versions: readonly Pick<StoredEntry, 'key' | 'version'>[],
): NonNullable<NodeState['internals']> {
  const hasOneKey = versions.every(({ key }) => key === versions[0]?.key);
  const lines = versions.slice(0, SHOWN_VERSIONS).map(({ key, version = '' }) => {
    // A version such as `@1002` is a timestamp.
    const text = version.replace(/^@(-?\d+)$/, (_, us) => formatTimestamp(Number(us)));
    return hasOneKey ? `${label} ${text}` : `${key}: ${label} ${text}`;
  });
  return { topic, lines };
}

/** The protocol lines of a leaderless node: whom its hints are for, and whom it has marked down. */
export function formatPeerLines(hintTargets: readonly MachineId[], down: readonly MachineId[]): readonly string[] {
  const lines: string[] = [];
  if (hintTargets.length > 0)
    lines.push(`${formatCount(hintTargets.length, 'hint')} for ${formatNodeList([...new Set(hintTargets)])}`);
  if (down.length > 0) lines.push(`marked ${formatNodeList(down)} down`);
  return lines;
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
  if (behind > 0) return `${behind} behind ${nodeReference(source)}`;
  return `${behind < 0 ? 'ahead of' : 'caught up with'} ${nodeReference(source)}`;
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
  const isRunningReplica = up && source !== self;
  let committed = isRunningReplica ? applied : log.length;
  // A commit is logged before it completes, so the last entries may belong to commits that are still waiting.
  while (committed > 0 && committing.has(log.at(committed - 1)?.op ?? NO_OP)) committed--;

  const unflushed =
    flushed < log.length ? [`${formatCount(log.length - flushed, 'entry', 'entries')} not on disk yet`] : [];
  return { committed, uncommittedLabel: 'not yet visible to reads', note: [...notes, ...unflushed].join('; ') };
}

/** True if a flush in progress takes longer than on a healthy disk, even if the disk has since been repaired. */
export function isFlushSlow({ machine, flushDoneUs }: ProcessInstance, nowUs: number): boolean {
  return machine.slowDiskUs > 0 || flushDoneUs - nowUs > US_PER_MS;
}

/**
 * The entries of a key whose `latest` value awaits a flush: the `flushed` one, if any, and the latest as pending. Use
 * it only for a slow flush, or `play` would tell of every write twice.
 */
export function listUnflushedEntries(flushed: StoredEntry | undefined, latest: StoredEntry): readonly StoredEntry[] {
  const entries = flushed === undefined ? [] : [flushed];
  const isNewValue = !deepEqual(latest.value, flushed?.value ?? null);
  return isNewValue ? [...entries, { ...latest, hidden: true, notYetVisible: true }] : entries;
}

/** The state shown for a node that exposes no data while it is down. */
export const DOWN_NODE_STATE: NodeState = {
  role: 'down',
  stats: [],
  entries: [],
  details: [['role', 'down']],
  json: { role: 'down' },
};

const MAX_LISTED_NODES = 4;

export function formatNodeList(nodes: readonly MachineId[]): string {
  return nodes.length > MAX_LISTED_NODES ? `${nodes.length} nodes` : nodes.map((node) => nodeReference(node)).join(' ');
}

/** Formats a value as detail rows, drawing concurrent versions as the branches of a tree. */
export function formatSiblingRows(
  name: string,
  { branches, heading }: Pick<ReplicaValueView, 'branches' | 'heading'>,
): (readonly [string, string])[] {
  if (branches.length <= 1) return branches.map(([value, version]) => [name, `${value}  ${version}`]);

  const width = Math.max(...branches.map(([value]) => value.length));
  const rows = branches.map(([value, version], i): [string, string] => {
    const corner = i === branches.length - 1 ? '└' : '├';
    return ['', `${corner}─ ${value.padEnd(width)}  ${version}`];
  });
  return [[name, heading], ...rows];
}

// Inspecting a node of a quorum store (Dynamo and Riak). A *copy*, of type `K`, is one replica's state of a key. A
// *hint* is a copy that the node keeps for a replica that was unreachable, the hint's `home`.

/** Display form of a copy. */
export interface ReplicaValueView {
  readonly value: Value;
  readonly siblings?: boolean;
  readonly version: string;
  /** One entry per concurrent version. If there are several, they are drawn below `heading`. */
  readonly branches: readonly (readonly [value: string, version: string])[];
  readonly heading: string;
}

type KeyView = ReplicaValueView & { readonly key: string };

/** Describes a node's own data and the hints that it stores. If it is down, they are read from its disk. */
export function inspectQuorumNode<K>(
  machine: Machine,
  process: string,
  nowUs: number,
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
  const hintHomes = hints.map(({ home }) => home);
  const down = state === undefined ? [] : listDown(state.detector);
  const role = state === undefined ? 'down' : 'replica';

  const stats: NodeState['stats'][number][] = [];
  if (hints.length > 0) stats.push(['hints', String(hints.length)]);
  if (down.length > 0) stats.push(['down', formatNodeList(down), 'marked down:']);

  const details: NodeState['details'][number][] = [
    ['role', role],
    ...keys.flatMap((copy) => formatSiblingRows(`key ${copy.key}`, copy)),
    ...hintViews.flatMap((hint) => formatSiblingRows(`hint for ${nodeReference(hint.home)}: ${hint.key}`, hint)),
  ];
  if (down.length > 0) details.push(['peers marked down', formatNodeList(down)]);

  const showsPending = isFlushSlow(machine.process(process), nowUs);
  const entries = keys.map(toStoredEntry).flatMap((entry) => {
    const { key } = entry;
    const oldestUnflushed = state?.unflushedKeys.indexOf(key) ?? -1;
    if (!showsPending || oldestUnflushed < 0) return [entry];
    const flushed = state?.copiesBeforeWrite.at(oldestUnflushed);
    return listUnflushedEntries(flushed === undefined ? undefined : toStoredEntry({ key, ...view(flushed) }), entry);
  });
  const firstVersions = keys
    .slice(0, SHOWN_VERSIONS)
    .flatMap(({ key, branches }) => branches.map(([, version]) => ({ key, version })));
  return {
    role,
    stats,
    entries,
    internals: describeVersions('version vector', 'version', firstVersions),
    protocolLines: formatPeerLines(hintHomes, down),
    hints: hintViews.map(({ key, value, siblings = false }) => ({ key, value, siblings })),
    details,
    json: {
      role,
      keys: Object.fromEntries(keys.map(toJsonEntry)),
      hints: hintViews.map(({ home, key, value }) => ({ for: home, key, value: value as Json })),
      down,
    },
    log: () => buildLogTable(log, view),
  };
}

function toStoredEntry({ key, value, siblings = false, version }: KeyView): StoredEntry {
  const entry = { key, value, siblings, version };
  return value === null ? { ...entry, hidden: true } : entry;
}

function toJsonEntry({ key, value, branches }: KeyView): [string, Json] {
  return [key, { value: value as Json, versions: branches.map(([, version]) => version) }];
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
  const formatCopy = (copy: K): string => {
    const { branches } = view(copy);
    return branches.map(([value, version]) => `${value} ${version}`).join(', ');
  };
  const rows: (readonly string[])[] = [];
  for (const record of records) {
    if (record.kind === 'copy') rows.push([record.key, 'write', formatCopy(record.copy)]);
    else if (record.kind === 'reaped') rows.push([record.key, 'tombstone removed', '']);
    else if (record.kind === 'hint')
      rows.push([record.key, `hint for ${nodeReference(record.home)}`, formatCopy(record.copy)]);
    else if (record.kind === 'handed-off') rows.push([record.key, `handed off to ${nodeReference(record.home)}`, '']);
  }
  return {
    columns: ['key', 'record', 'value'].map((title) => ({ title, kind: 'text' })),
    rows,
    note: `${durable} of ${records.length} records would survive a power loss`,
  };
}

// Real tools. A *form* (`ToolForm`) is one command of a tool such as psql, with its translation into ours.

export const CLUSTER_WIDE_NOTE = 'In the simulator, a setting applies to every node.';
export const STATE_VIEW_NOTE = "This is the simulator's view, not the tool's output.";

/** The role of the node that a tool's command runs on, which is `down` for a stopped server. */
export const roleOfTarget = ({ inspect, values }: ToolTarget): string | undefined => inspect(values['node'])?.role;

/**
 * Refuses a form such as `SET GLOBAL <name> = <setting>` if the real server would, because `config` accepts more names
 * and values. `syntax` maps the real server's lower-case names to the syntax of their values.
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

/** Quotes a value if the command parser would otherwise misread it. */
function quoteValue(value: string): string {
  return /^[A-Za-z0-9_./-]+$/.test(value) && value !== 'none' ? value : JSON.stringify(value);
}

const LOCKING_READ_REMEDY =
  'the only locking read is a plain FOR UPDATE, which waits for an exclusive lock: read <key> @<host> for=update';
const UNSUPPORTED_LOCKING_CLAUSES: readonly string[] = [
  'FOR UPDATE NOWAIT',
  'FOR UPDATE SKIP LOCKED',
  'FOR UPDATE OF',
  'FOR NO KEY UPDATE',
  'FOR SHARE',
  'FOR KEY SHARE',
  'LOCK IN SHARE MODE',
];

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
  { typed: 'SELECT v|* FROM kv WHERE k = <key> FOR UPDATE', runs: 'read <key> @<host> for=update' },
  ...UNSUPPORTED_LOCKING_CLAUSES.map((clause) => ({
    typed: `SELECT v|* FROM kv WHERE k = <key> ${clause} ...`,
    remedy: LOCKING_READ_REMEDY,
    note: `${clause} is not simulated`,
  })),
  {
    typed: 'SELECT v|* FROM kv WHERE k = <key> FOR ...',
    remedy: LOCKING_READ_REMEDY,
    note: 'this locking clause is not simulated',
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
    typed: 'UPDATE <table> SET <column> = <column> ...',
    remedy: 'add KEY -1 changes a number atomically, but has no condition, and creates a missing row',
    note: 'expressions are not simulated',
  },
  {
    typed: 'INSERT|UPDATE ...',
    remedy:
      'set KEY VALUE always overwrites and never expires; for a conditional write, use cas KEY OLD NEW; to change a number, add KEY N',
    note: 'only fixed statements on the table kv (k, v) are simulated',
  },
  { typed: 'DELETE FROM <table> ...', remedy: 'delete KEY deletes one row, without a condition' },
  {
    typed: 'CREATE|DROP|TRUNCATE TABLE|DATABASE|KEYSPACE|INDEX ...',
    nearest: 'set KEY VALUE',
    note: 'the only table is kv (k, v), which always exists',
  },
];
