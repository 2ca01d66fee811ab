import { NO_MACHINE } from '../../core/ids.ts';
import { compareCodeUnits, sortedByKey } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import { replayWal } from '../../protocols/raft/durability.ts';
import { lastIndex } from '../../protocols/raft/log.ts';
import { describeRaftMessage as describeLog } from '../../protocols/raft/message-labels.ts';
import type { RaftRecord } from '../../protocols/raft/types.ts';
import type { Machine } from '../../sim/entities.ts';
import { describeVersions, formatNodeList, inspectRaftElection, snapshotRaftLog } from '../helpers.ts';
import type { KeyFilter, LeaderProbe, NodeState } from '../system.ts';
import { replayLog } from './copies.ts';
import { PARTITION_PROCESSES } from './partitions.ts';
import type { DdbConfig, DdbMessage, ItemMutation, RegionState, ReplicaState, TimestampedItem } from './types.ts';

/** Describes the state of a zone or region, read from disk if it is down. */
export function inspect(
  machine: Machine,
  config: object,
  _all: readonly Machine[],
  _nowUs: number,
  filter: KeyFilter,
): NodeState {
  const { global, partitions } = config as DdbConfig;
  if (global === 'MREC') return inspectRegion(machine, filter);

  const replicas = PARTITION_PROCESSES.slice(0, partitions).map((name) =>
    inspectReplica(machine, name, config as DdbConfig, filter),
  );
  const first = replicas[0] as NodeState;
  if (partitions === 1) return first;

  // The role, statistics and log are those of the first partition.
  return {
    ...first,
    logTopic: undefined,
    entries: replicas.flatMap(({ entries }) => entries).sort((a, b) => compareCodeUnits(a.key, b.key)),
    details: replicas.flatMap(({ details }, i) =>
      details.map(([name, value]) => [`partition ${i + 1}: ${name}`, value] as const),
    ),
    json: { ...first.json, partitions: replicas.map(({ json }) => json) },
  };
}

function roleOf(replica: ReplicaState | undefined): string {
  if (replica === undefined) return 'down';
  if (replica.raft.role === 'leader') return 'leader';
  return replica.raft.lead === NO_MACHINE ? 'no leader' : 'replica';
}

function inspectReplica(machine: Machine, partition: string, config: DdbConfig, filter: KeyFilter): NodeState {
  const { memory, disk } = machine.process(partition);
  const replica = memory as ReplicaState | undefined;
  const { entries, state: persisted } = replayWal(disk.records as readonly RaftRecord[]);
  const store = replica?.store.map ?? replayLog(disk, entries, Math.min(persisted.commit, entries.length)).state;
  const items = sortedByKey(filter(store));

  const role = roleOf(replica);
  const { term, commit } = replica?.raft ?? persisted;
  const last = replica === undefined ? entries.length : lastIndex(replica.raft.log);
  return {
    role,
    ...(role === 'leader' ? { leaderTerm: term } : {}),
    stats: [
      ['term', String(term)],
      ['log', String(last)],
    ],
    entries: items.map(([key, value]) => ({ key, value })),
    internals: { topic: 'term', lines: [`term ${term}`] },
    election: replica && inspectRaftElection(replica.raft, machine.self, config),
    details: [
      ['role', role],
      ['term', String(term)],
      ['last entry', String(last)],
      ['committed', String(commit)],
      ...items.map(([key, value]) => [`item ${key}`, String(value)] as const),
    ],
    json: { role, term, last, commit, items: Object.fromEntries(items) },
    logTopic: 'log',
    log: () =>
      snapshotRaftLog(entries, { committed: commit }, ({ command }) => ({
        text: formatMutation(command as ItemMutation),
      })),
  };
}

function formatMutation({ kind, key, value, expected }: Omit<ItemMutation, 'region'>): string {
  const condition = expected === undefined ? '' : `, if it is ${expected ?? 'none'}`;
  return kind === 'delete' ? `delete ${key}` : `${kind} ${key} ${value}${condition}`;
}

function inspectRegion(machine: Machine, filter: KeyFilter): NodeState {
  const { memory, disk } = machine.process('region');
  const region = memory as RegionState | undefined;
  const records = disk.records as readonly TimestampedItem[];
  const itemsByKey = region?.items.map ?? new Map(records.map((item) => [item.key, item]));
  const items = sortedByKey(filter(itemsByKey)).map(([, item]) => item);

  const role = region === undefined ? 'down' : 'region';
  const unreplicated = [...(region?.unreplicatedKeys ?? [])];
  const laggingPeers = unreplicated.map(([peer]) => peer);
  const isReplicated = laggingPeers.length === 0;
  return {
    role,
    stats: isReplicated
      ? []
      : [['pending for', laggingPeers.map((peer) => nodeReference(peer)).join(' '), 'not yet sent to']],
    entries: items.map(({ key, value, ts }) => ({
      key,
      value,
      version: `@${ts}`,
      ...(value === null ? { hidden: true } : {}),
    })),
    internals: describeVersions(
      'timestamp',
      'timestamp',
      items.map(({ key, ts }) => ({ key, version: `@${ts}` })),
    ),
    protocolLines: isReplicated ? [] : [`not sent to ${formatNodeList(laggingPeers)}`],
    details: [
      ['role', role],
      ...items.map(
        ({ key, value, ts, region: from }) =>
          [`item ${key}`, `${value ?? 'deleted'} (timestamp ${ts}, from ${nodeReference(from)})`] as const,
      ),
      ...unreplicated.map(([peer, keys]) => [`not yet sent to ${nodeReference(peer)}`, keys.join(', ')] as const),
    ],
    json: { role, items: Object.fromEntries(items.map(({ key, value, ts }) => [key, { value, ts }])) },
  };
}

/** The room in a fingerprint for the vote: 0 for none, or else the node's id plus 1. */
const VOTE_VALUES = 1024;

/** Tracks the leadership of the first partition. */
export const leaderProbe: LeaderProbe = {
  leaderTerm: (machine) => {
    const replica = machine.process('dynamodb').memory as ReplicaState | undefined;
    return replica?.raft.role === 'leader' ? replica.raft.term : 0;
  },
  fingerprint: (machine) => {
    const raft = (machine.process('dynamodb').memory as ReplicaState | undefined)?.raft;
    if (raft === undefined) return -1;
    const termAndRole = raft.term * 4 + (raft.role === 'leader' ? 1 : 0);
    return termAndRole * VOTE_VALUES + raft.vote + 1;
  },
};

/** Returns a short message label for diagrams and logs. */
export function describeMessage(message: DdbMessage): string {
  switch (message.kind) {
    case 'get':
      return `GetItem ${message.key}`;
    case 'change':
      return formatMutation(message.change);
    case 'forwarded':
      return describeMessage(message.request);
    case 'item':
      return message.value === null ? 'no item' : String(message.value);
    case 'changed':
      return 'ok';
    case 'exception':
      return message.error.replace(/:.*/, '');
    case 'lease?':
      return 'renew lease';
    case 'lease':
      return 'lease granted';
    case 'stream':
      return message.items.map(({ key, value }) => `${key}=${value ?? 'deleted'}`).join(' ');
    case 'streamed':
      return 'ack';
    default:
      return describeLog(message);
  }
}
