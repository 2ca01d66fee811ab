import type { MachineId } from '../../core/ids.ts';
import type { Json } from '../../core/json-value-type.ts';
import { sortedByKey } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import { formatCount } from '../../core/text.ts';
import {
  isEmptyRow,
  type LwwCell,
  type LwwRow,
  NO_TIMESTAMP,
  newestTimestamp,
} from '../../protocols/last-write-wins.ts';
import type { Acceptor } from '../../protocols/paxos.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { describeVersions, formatNodeList, formatPeerLines, listDown } from '../helpers.ts';
import type { KeyFilter, LogTable, NodeState, StoredEntry } from '../system.ts';
import type { Hint } from './messages.ts';
import type { CassandraConfig } from './options.ts';
import { cellNameOf, isCounterShard, rowValue } from './row-values.ts';
import { type CassandraState, type CommitLogRecord, recoverState } from './state.ts';
import { dataCentreName } from './topology.ts';

// Describes a node for `show`, `state` and `log`. A *row* is the stored data of one key (see row-values.ts). `state`
// prints *details*, which are pairs of a name and a text, such as `key n` and `shard of a: 3, shard of b: 2`.

/** Describes a node's state or, if it is down, the data that a restart would recover. */
export function inspect(
  machine: Machine,
  config: object,
  _all: readonly Machine[],
  _nowUs: number,
  filter: KeyFilter,
): NodeState {
  const { memory, disk } = machine.process('cassandra');
  const log = disk as Disk<CommitLogRecord>;
  const state =
    memory === undefined ? inspectDown(log) : inspectUp(memory as CassandraState, log, machine.self, filter);
  const { ring } = config as CassandraConfig;
  const located =
    ring.dataCentreCount === 1 ? state : withDataCentre(state, dataCentreName(ring.dataCentreOf(machine.self)));
  return { ...located, log: () => buildLogTable(log) };
}

function withDataCentre(state: NodeState, dc: string): NodeState {
  return {
    ...state,
    stats: [['in', dc], ...state.stats],
    details: [['data centre', dc], ...state.details],
    json: { ...state.json, dc },
  };
}

function inspectUp(state: CassandraState, disk: Disk<CommitLogRecord>, self: MachineId, filter: KeyFilter): NodeState {
  const table = filter(state.table.map);
  const hints = [...state.hints.map.values()];
  const down = listDown(state.peers).filter((peer) => peer !== self);

  const stats: NodeState['stats'][number][] = [];
  if (hints.length > 0) stats.push(['hints', String(hints.length)]);
  if (down.length > 0) stats.push(['down', formatNodeList(down), 'marked down:']);

  const entries = storedEntries(table);
  const tasks = state.tasks.values();
  const note = tasks.length === 0 ? undefined : `${formatCount(tasks.length, 'request')} pending`;
  return {
    role: 'replica',
    stats,
    entries,
    internals: describeVersions('timestamp', 'timestamp', entries),
    protocolLines: formatPeerLines(
      hints.map(({ target }) => target),
      down,
    ),
    ...(note === undefined ? {} : { note }),
    details: [...keyDetails(table), ...protocolDetails(state, disk, hints, down)],
    json: {
      keys: keysToJson(table),
      hints: hints.map((hint) => ({ for: hint.target, key: hint.key, ts: newestTimestamp(hint.row) })),
      down,
      commitlog: disk.length,
      durable: disk.durable,
    },
  };
}

function inspectDown(disk: Disk<CommitLogRecord>): NodeState {
  const table = recoverState(disk.records).table.map;
  return {
    role: 'down',
    stats: [],
    entries: storedEntries(table),
    details: [['role', 'down'], ['records on disk', String(disk.length)], ...keyDetails(table)],
    json: { role: 'down', keys: keysToJson(table), commitlog: disk.length, durable: disk.durable },
  };
}

function storedEntries(table: ReadonlyMap<string, LwwRow>): StoredEntry[] {
  return sortedRows(table).map(([key, row]) => {
    const value = rowValue(row);
    return { key, value, version: `@${newestTimestamp(row)}`, ...(value === null ? { hidden: true } : {}) };
  });
}

function sortedRows(table: ReadonlyMap<string, LwwRow>): (readonly [string, LwwRow])[] {
  return sortedByKey([...table].filter(([, row]) => !isEmptyRow(row)));
}

function keysToJson(table: ReadonlyMap<string, LwwRow>): Json {
  const out: Record<string, Json> = {};
  for (const [key, row] of sortedRows(table)) {
    const value = rowValue(row);
    out[key] = {
      value: typeof value === 'object' && value !== null ? [...value] : value,
      ts: newestTimestamp(row),
      ...(row.deletedTs === NO_TIMESTAMP ? {} : { deleted: row.deletedTs }),
    };
  }
  return out;
}

/** The details on Paxos, hints, the failure detector and the commit log. */
function protocolDetails(
  state: CassandraState,
  disk: Disk<CommitLogRecord>,
  hints: readonly Hint[],
  down: readonly MachineId[],
): NodeState['details'] {
  const details: [string, string][] = [];
  for (const [key, acceptor] of state.paxos.map) details.push([`paxos ${key}`, describeAcceptor(acceptor)]);
  for (const { id, target, key, row } of hints) {
    const buffered = id > state.lastFlushedHintId ? ', not yet flushed' : '';
    details.push([`hint for ${nodeReference(target)}`, `${withTimestamp(key, newestTimestamp(row))}${buffered}`]);
  }
  details.push(['peers marked down', down.length === 0 ? 'none' : formatNodeList(down)]);
  const flushed = disk.durable === disk.length ? 'all' : disk.durable;
  details.push(['commit log', `${formatCount(disk.length, 'record')}, ${flushed} flushed to disk`]);
  return details;
}

function describeAcceptor({ promised, accepted, committed }: Acceptor): string {
  const parts = [`promised ballot ${promised.ts}`];
  const hasUncommittedUpdate = accepted.ballot.ts > committed.ballot.ts && !isEmptyRow(accepted.row);
  if (hasUncommittedUpdate) parts.push(`accepted ${accepted.ballot.ts}`);
  if (committed.ballot.ts !== NO_TIMESTAMP) parts.push(`committed ${committed.ballot.ts}`);
  return parts.join(', ');
}

function keyDetails(table: ReadonlyMap<string, LwwRow>): [string, string][] {
  return sortedRows(table).map(([key, row]) => [`key ${key}`, describeRow(row)]);
}

const withTimestamp = (content: string | number, ts: number): string => `${content} (timestamp ${ts})`;

function describeRow(row: LwwRow): string {
  const parts: string[] = [];
  if (row.value !== null) parts.push(withTimestamp(row.value, row.ts));
  for (const cell of row.cells.values()) parts.push(describeCell(cell));
  if (row.deletedTs !== NO_TIMESTAMP) parts.push(withTimestamp('tombstone', row.deletedTs));
  return parts.join(', ');
}

function describeCell(cell: LwwCell): string {
  const name = isCounterShard(cell) ? `shard of ${nodeReference(Number(cellNameOf(cell)))}` : cellNameOf(cell);
  if (cell.value === null) return withTimestamp(`${name} removed`, cell.ts);
  return isCounterShard(cell) ? `${name}: ${cell.value}` : withTimestamp(name, cell.ts);
}

/** Lists the commit log and SSTable records, oldest first. */
function buildLogTable({ records, durable }: Disk<CommitLogRecord>): LogTable {
  return {
    columns: [
      { title: 'record', kind: 'text' },
      { title: 'key', kind: 'text' },
      { title: 'content', kind: 'text' },
      { title: 'on disk', kind: 'text' },
    ],
    rows: records.map((record, i) => [...recordColumns(record), i < durable ? 'yes' : 'not yet']),
    note: `${durable} of ${records.length} would survive a power loss`,
  };
}

function recordColumns(record: CommitLogRecord): [record: string, key: string, content: string] {
  switch (record.kind) {
    case 'mutate':
      return ['mutation', record.key, describeRow(record.row)];
    case 'hint':
      return ['replayed hint', record.key, describeRow(record.row)];
    case 'row':
      return ['SSTable row', record.key, describeRow(record.row)];
    case 'paxos':
      return ['paxos', record.key, `promised ballot ${record.state.promised.ts}`];
    case 'hint stored':
      return ['hint', record.hint.key, `for ${nodeReference(record.hint.target)}: ${describeRow(record.hint.row)}`];
    case 'hint gone':
      return ['hint', '', 'delivered or expired'];
  }
}
