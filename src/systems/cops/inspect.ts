import { compareCodeUnits } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import type { Machine } from '../../sim/entities.ts';
import type { KeyFilter, LogTable, NodeState, StoredEntry } from '../system.ts';
import { recoverState } from './server.ts';
import { type CopsMessage, type CopsState, type CopsWrite, lamportTimeOf, originNodeOf, SERVER } from './types.ts';

const MAX_KEYS_IN_PROTOCOL_LINE = 3;

/**
 * Describes a data centre's visible and pending writes, recovered from disk if it is down. A *pending* write has arrived
 * from another data centre, but is held back until its dependencies have been applied.
 */
export function inspect(
  machine: Machine,
  _config: object,
  _all: readonly Machine[],
  _nowUs: number,
  filter: KeyFilter,
): NodeState {
  const { memory, disk } = machine.process(SERVER);
  const records = disk.records as readonly CopsWrite[];
  const state = (memory as CopsState | undefined) ?? recoverState(machine.self, records);
  const role = memory === undefined ? 'down' : 'data centre';
  const visible = [...filter(state.visible.map).values()].sort((a, b) => compareCodeUnits(a.key, b.key));
  const { pending, time } = state;

  const stats: NodeState['stats'][number][] = [['time', String(time), 'Lamport time']];
  const protocolLines: string[] = [];
  if (pending.length > 0) {
    const pendingKeys = pending.map(({ key }) => key);
    stats.push(['holds back', pendingKeys.join(' ')]);
    protocolLines.push(`holds back ${pendingKeys.slice(0, MAX_KEYS_IN_PROTOCOL_LINE).join(' ')}`);
  }

  const details: NodeState['details'][number][] = [
    ['role', role],
    ['Lamport time', String(time)],
  ];
  for (const write of visible) details.push([`key ${write.key}`, formatWrite(write)]);
  for (const write of pending)
    details.push([`not yet visible: ${write.key}`, `${formatWrite(write)}, depends on ${formatDependencies(write)}`]);

  return {
    role,
    stats,
    entries: visible.map(toStoredEntry),
    internals: { topic: 'logical clock', lines: [`Lamport time ${time}`] },
    protocolLines,
    details,
    json: {
      role,
      time,
      keys: Object.fromEntries(visible.map(toJsonEntry)),
      held: Object.fromEntries(pending.map(toJsonEntry)),
    },
    log: () => buildLogTable(records),
  };
}

function toStoredEntry({ key, value, version }: CopsWrite): StoredEntry {
  const entry = { key, value, version: `@${lamportTimeOf(version)}` };
  const isDeletion = value === null;
  return isDeletion ? { ...entry, hidden: true } : entry;
}

function buildLogTable(records: readonly CopsWrite[]): LogTable {
  return {
    columns: [
      { title: 'time', kind: 'number' },
      { title: 'from', kind: 'text' },
      { title: 'write', kind: 'text' },
      { title: 'depends on', kind: 'text' },
    ],
    rows: records.map((write) => [
      String(lamportTimeOf(write.version)),
      nodeReference(originNodeOf(write.version)),
      `${write.key}=${write.value ?? 'none'}`,
      formatDependencies(write),
    ]),
  };
}

function formatWrite({ value, version }: CopsWrite): string {
  return `${value ?? 'none'} (time ${lamportTimeOf(version)}, from ${nodeReference(originNodeOf(version))})`;
}

function formatDependencies({ dependencies }: CopsWrite): string {
  return dependencies.length === 0
    ? 'nothing'
    : dependencies.map(({ key, version }) => `${key} (time ${lamportTimeOf(version)})`).join(', ');
}

function toJsonEntry({ key, value, version }: CopsWrite): [string, { value: string | null; time: number }] {
  return [key, { value, time: lamportTimeOf(version) }];
}

/** Returns a short message label for diagrams and logs. */
export function describeMessage(message: CopsMessage): string {
  switch (message.kind) {
    case 'get':
      return `read ${message.key}`;
    case 'put':
      return `set ${message.key} ${message.value ?? 'none'}`;
    case 'got':
      return message.value ?? 'no value';
    case 'put done':
      return 'ok';
    case 'follow':
      return 'request writes';
    default:
      return `${message.write.key}=${message.write.value ?? 'none'}`;
  }
}
