import { NO_MACHINE } from '../../core/ids.ts';
import { sortedByKey } from '../../core/order.ts';
import { describeOwnerReply } from '../../protocols/owner-routing-client.ts';
import { describeZkMessage as describeZooKeeper } from '../../protocols/zookeeper/message-labels.ts';
import type { ZkMessage, ZkState } from '../../protocols/zookeeper/types.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { DOWN_NODE_STATE, formatNodeList } from '../helpers.ts';
import type { KeyFilter, LeaderProbe, NodeState } from '../system.ts';
import { editsInFile, type WalLease, type WalPacket } from './hdfs.ts';
import { processNameOn } from './options.ts';
import { regionFromEdits } from './region.ts';
import type { HBaseMessage, Region, RegionAssignment, RegionServerState, WalEdit } from './types.ts';

const serverOf = (machine: Machine): RegionServerState | undefined =>
  machine.process('regionserver').memory as RegionServerState | undefined;

export function inspect(
  machine: Machine,
  config: object,
  _all: readonly Machine[],
  _nowUs: number,
  filter: KeyFilter,
): NodeState {
  const process = processNameOn(machine.self, config);
  const { memory, disk, up } = machine.process(process);
  // Only a DataNode shows its data while it is down.
  if (process === 'datanode') return inspectDataNode(disk as Disk<WalPacket>, up, filter);
  if (!up) return DOWN_NODE_STATE;

  switch (process) {
    case 'zookeeper':
      return buildNodeState(process, { 'region server znodes': String((memory as ZkState).tree.nodes.size) });
    case 'namenode': {
      const { file } = disk.records.at(-1) as WalLease;
      return buildNodeState(process, { 'WAL stored on': formatNodeList(file.nodes) });
    }
    case 'master': {
      const assignment = disk.records[0] as RegionAssignment;
      return { ...buildNodeState(process, assignmentDetails(assignment)), protocolLines: [formatOwner(assignment)] };
    }
    default:
      return inspectRegionServer(memory as RegionServerState, filter);
  }
}

/** Shows the rows that a replay of the node's newest WAL file would give. */
function inspectDataNode({ records, length, durable }: Disk<WalPacket>, up: boolean, filter: KeyFilter): NodeState {
  const newestFile = records.at(-1)?.file ?? 0;
  const region = regionFromEdits(editsInFile(records, newestFile));
  const facts = { 'packets not flushed': String(length - durable) };
  return buildRegionState(up ? 'datanode' : 'down', facts, filter, region);
}

function inspectRegionServer(server: RegionServerState, filter: KeyFilter): NodeState {
  const { wal, region, assignment } = server;
  const facts = assignment === undefined ? {} : assignmentDetails(assignment);
  return {
    ...buildRegionState(roleOf(server), facts, filter, region),
    protocolLines: assignment === undefined ? [] : [formatOwner(assignment)],
    ...(wal?.online === true ? { leaderTerm: wal.epoch } : {}),
  };
}

function roleOf({ wal, region }: RegionServerState): string {
  if (wal !== undefined) return wal.online ? 'primary' : 'opening';
  return region === undefined ? 'empty' : 'secondary';
}

const formatOwner = ({ at }: RegionAssignment): string =>
  at === NO_MACHINE ? 'region unassigned' : `region on ${formatNodeList([at])}`;

const assignmentDetails = ({ at }: RegionAssignment): Record<string, string> => ({
  'region assigned to': at === NO_MACHINE ? 'no server' : formatNodeList([at]),
});

function buildNodeState(role: string, facts: Record<string, string>): NodeState {
  return { role, stats: [], entries: [], details: Object.entries({ role, ...facts }), json: { role } };
}

function buildRegionState(
  role: string,
  facts: Record<string, string>,
  filter: KeyFilter,
  region: Region | undefined,
): NodeState {
  const state = buildNodeState(role, facts);
  if (region === undefined) return state;
  const { edits, rows } = region;
  return {
    ...state,
    stats: [['edits', String(edits.length)]],
    entries: sortedByKey(filter(rows.map)).map(([key, value]) => ({ key, value })),
    json: { role, edits: edits.length },
    log: () => ({
      columns: [
        { title: 'sequence', kind: 'number' },
        { title: 'edit', kind: 'text' },
      ],
      rows: edits.items.map((edit, i) => [String(i + 1), formatEdit(edit)]),
    }),
  };
}

const formatEdit = ({ key, value }: Omit<WalEdit, 'id'>): string =>
  value === null ? `delete ${key}` : `put ${key} ${value}`;

export const leaderProbe: LeaderProbe = {
  leaderTerm: (machine) => {
    const wal = serverOf(machine)?.wal;
    return wal?.online === true ? wal.epoch : 0;
  },
  fingerprint: (machine) => {
    const epoch = serverOf(machine)?.assignment?.epoch ?? 0;
    const isPrimary = leaderProbe.leaderTerm(machine) > 0;
    return epoch * 2 + (isPrimary ? 1 : 0);
  },
};

/** Returns a short message label for diagrams and logs. */
export function describeMessage(message: HBaseMessage): string {
  switch (message.kind) {
    case 'owner?':
      return 'locate region';
    case 'query':
      return message.query.verb === 'put' ? formatEdit(message.query) : `${message.query.verb} ${message.query.key}`;
    case 'owner':
    case 'outcome':
    case 'retryable-error':
      return describeOwnerReply(message);
    case 'edits':
      return message.edits.length === 1 ? formatEdit(message.edits[0] as WalEdit) : `${message.edits.length} edits`;
    default:
      // ZooKeeper's formatter labels unknown messages by their kind, which suits the remaining
      // HBase messages.
      return describeZooKeeper(message as unknown as ZkMessage);
  }
}
