import type { MachineId } from '../../core/ids.ts';
import type { Json } from '../../core/json-value-type.ts';
import { sortedByKey } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import { formatCount } from '../../core/text.ts';
import { isEmptyRow, type LwwRow, NO_TIMESTAMP, newestTimestamp } from '../../protocols/last-write-wins.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { describeVersions, formatNodeList, formatPeerLines, listDown } from '../helpers.ts';
import type { KeyFilter, LogTable, NodeState, StoredEntry } from '../system.ts';
import type { Hint } from './messages.ts';
import type { CassandraConfig } from './options.ts';
import { rowValue } from './row-values.ts';
import { type CassandraState, type CommitLogRecord, recoverState } from './state.ts';
import { dataCentreName } from './topology.ts';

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
    details: [...keyRows(table), ...detailRows(state, disk, hints, down)],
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
    details: [['role', 'down'], ['records on disk', String(disk.length)], ...keyRows(table)],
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

function detailRows(
  state: CassandraState,
  disk: Disk<CommitLogRecord>,
  hints: readonly Hint[],
  down: readonly MachineId[],
): NodeState['details'] {
  const rows: [string, string][] = [];
  for (const [key, acceptor] of state.paxos.map) {
    const { promised, accepted, committed } = acceptor;
    const open =
      accepted.ballot.ts > committed.ballot.ts && !isEmptyRow(accepted.row) ? `, accepted ${accepted.ballot.ts}` : '';
    const done = committed.ballot.ts === NO_TIMESTAMP ? '' : `, committed ${committed.ballot.ts}`;
    rows.push([`paxos ${key}`, `promised ballot ${promised.ts}${open}${done}`]);
  }
  for (const hint of hints) {
    rows.push([
      `hint for ${nodeReference(hint.target)}`,
      `${withTimestamp(hint.key, newestTimestamp(hint.row))}${hint.id > state.lastFlushedHintId ? ', not yet flushed' : ''}`,
    ]);
  }
  rows.push(['peers marked down', down.length === 0 ? 'none' : formatNodeList(down)]);
  const unsynced = disk.length - disk.durable;
  rows.push([
    'commit log',
    `${formatCount(disk.length, 'record')}, ${unsynced === 0 ? 'all' : disk.durable} flushed to disk`,
  ]);
  return rows;
}

function keyRows(table: ReadonlyMap<string, LwwRow>): [string, string][] {
  return sortedRows(table).map(([key, row]) => [`key ${key}`, describeRow(row)]);
}

const withTimestamp = (content: string | number, ts: number): string => `${content} (timestamp ${ts})`;

function describeRow(row: LwwRow): string {
  const parts: string[] = [];
  if (row.value !== null) parts.push(withTimestamp(row.value, row.ts));
  for (const cell of row.cells.values()) {
    const name = cell.path.startsWith('c')
      ? `shard of ${nodeReference(Number(cell.path.slice(1)))}`
      : cell.path.slice(1);
    if (cell.value === null) parts.push(withTimestamp(`${name} removed`, cell.ts));
    else if (cell.path.startsWith('c')) parts.push(`${name}: ${cell.value}`);
    else parts.push(withTimestamp(name, cell.ts));
  }
  if (row.deletedTs !== NO_TIMESTAMP) parts.push(withTimestamp('tombstone', row.deletedTs));
  return parts.join(', ');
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
    rows: records.map((record, i) => [...recordRow(record), i < durable ? 'yes' : 'not yet']),
    note: `${durable} of ${records.length} would survive a power loss`,
  };
}

function recordRow(record: CommitLogRecord): [string, string, string] {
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
