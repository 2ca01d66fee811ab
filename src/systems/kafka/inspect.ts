import { SharedMap } from '../../core/copy.ts';
import { type MachineId, NO_MACHINE, type OpId } from '../../core/ids.ts';
import { compareCodeUnits } from '../../core/order.ts';
import { ReplicatedLog } from '../../core/replicated-log.ts';
import { createCopyLookup } from '../../protocols/log-shipping/copies.ts';
import { upstreamOf } from '../../protocols/log-shipping/types.ts';
import { describeOwnerReply } from '../../protocols/owner-routing-client.ts';
import { describeRaftMessage as describeRaft } from '../../protocols/raft/message-labels.ts';
import type { RaftMessage } from '../../protocols/raft/types.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import { DOWN_NODE_STATE, followersOf, formatNodeList } from '../helpers.ts';
import type { CommitQuorum, KeyFilter, LeaderProbe, NodeState } from '../system.ts';
import { checkpointedWatermark } from './broker.ts';
import { consumedValue, consumeRecord } from './consumer.ts';
import { type ControllerState, metadataAt } from './controller.ts';
import type { ClusterMetadata } from './metadata.ts';
import type {
  BrokerEnv,
  BrokerState,
  ConsumerTable,
  KafkaConfig,
  KafkaMessage,
  KafkaQuery,
  ProducedRecord,
} from './types.ts';

const brokerOf = (machine: Machine): BrokerState | undefined =>
  machine.process('broker').memory as BrokerState | undefined;
const formatBrokers = (nodes: readonly MachineId[]): string => formatNodeList(nodes) || 'none';

/**
 * Describes a broker or controller. A broker shows its whole log, including records above the high
 * watermark.
 */
export function inspect(
  machine: Machine,
  config: object,
  all: readonly Machine[],
  _nowUs: number,
  filter: KeyFilter,
): NodeState {
  const kafkaConfig = config as KafkaConfig;
  if (machine.self >= kafkaConfig.brokers) return inspectController(machine);
  return inspectBroker(machine, kafkaConfig, all, filter);
}

function inspectBroker(machine: Machine, config: KafkaConfig, all: readonly Machine[], filter: KeyFilter): NodeState {
  const broker = brokerOf(machine);
  const disk = machine.process('broker').disk as BrokerEnv['disk'];
  const table: ConsumerTable = new SharedMap();
  for (const { change } of disk.records) consumeRecord(table, change);

  // The description starts with what the disk shows, and grows with what the broker knows.
  const role = roleOf(broker);
  const end = disk.records.length;
  const stored: NodeState = {
    role,
    stats: [['records', String(end)]],
    entries: [...filter(table.map).keys()]
      .sort(compareCodeUnits)
      .map((key) => ({ key, value: consumedValue(table, key) })),
    protocolLines: [],
    details: [
      ['role', role],
      ['log end offset', String(end)],
    ],
    json: { role, end },
    logTopic: 'log',
    log: logViewOf(disk, broker?.watermark),
  };
  if (broker?.metadata === undefined) return stored;

  const { metadata, watermark } = broker;
  const registered: NodeState = {
    ...stored,
    details: [...stored.details, ['high watermark', String(watermark)], ...metadataDetails(metadata)],
    json: { role, end, watermark, epoch: metadata.epoch, isr: metadata.isr },
  };
  if (role === 'follower') return { ...registered, protocolLines: [formatLeader(metadata)] };

  return {
    ...registered,
    leaderTerm: metadata.epoch,
    commitQuorum: commitQuorumOf(machine, all, metadata, config),
    stats: [...stored.stats, ['in sync', formatBrokers(metadata.isr)]],
    protocolLines: [`in sync ${formatBrokers(metadata.isr)}`],
  };
}

function roleOf(broker: BrokerState | undefined): 'down' | 'starting' | 'follower' | 'leader' {
  if (broker === undefined) return 'down';
  if (broker.metadata === undefined) return 'starting';
  return broker.leaderState === undefined ? 'follower' : 'leader';
}

/** The log as the `log` command shows it. `watermark` is undefined if the broker is down. */
function logViewOf(disk: BrokerEnv['disk'], watermark: number | undefined): NonNullable<NodeState['log']> {
  const { records } = disk;
  const watermarkNote = watermark === undefined ? '' : `high watermark ${watermark}; `;
  return (isDetailed) =>
    ReplicatedLog.of(
      records,
      {
        labels: ['offset', 'epoch'],
        first: 0,
        committed: (watermark ?? checkpointedWatermark(disk)) - 1,
        uncommittedLabel: 'beyond the high watermark',
        note: `${watermarkNote}${disk.durable} of ${records.length} would survive a power loss`,
      },
      ({ term, change }) => ({
        id: term,
        term,
        text: isDetailed || change.verb !== 'set' ? formatRecord(change) : `${change.key}=${change.value}`,
      }),
    );
}

const formatLeader = ({ leader, epoch }: ClusterMetadata): string =>
  `${leader === NO_MACHINE ? 'no leader' : `leader ${formatBrokers([leader])}`}, epoch ${epoch}`;

function metadataDetails({ leader, epoch, isr, elr }: ClusterMetadata): NodeState['details'] {
  return [
    ['leader', `${formatBrokers(leader === NO_MACHINE ? [] : [leader])}, epoch ${epoch}`],
    ['in-sync replicas', formatBrokers(isr)],
    ...(elr.length === 0 ? [] : [['eligible leaders', formatBrokers(elr)] as const]),
  ];
}

/** A record is committed once every in-sync replica has it, and only if there are enough of them. */
function commitQuorumOf(
  leader: Machine,
  all: readonly Machine[],
  { isr }: ClusterMetadata,
  config: KafkaConfig,
): CommitQuorum {
  const inSync = all.filter(({ self }) => isr.includes(self));
  return { need: Math.max(isr.length, config.minInSync) - 1, of: followersOf(leader, inSync, leaderProbe) };
}

/** True if the latest leader has too few in-sync replicas to advance its high watermark. */
export function isWatermarkHeld(machines: readonly Machine[], { brokers, minInSync }: KafkaConfig): boolean {
  const [latest] = machines
    .slice(0, brokers)
    .map(brokerOf)
    .flatMap((broker) => (broker?.leaderState === undefined ? [] : (broker.metadata ?? [])))
    .sort((a, b) => b.version - a.version);
  return latest !== undefined && latest.isr.length < minInSync;
}

function inspectController(machine: Machine): NodeState {
  const state = machine.process('controller').memory as ControllerState | undefined;
  if (state === undefined) return DOWN_NODE_STATE;
  const role = state.active ? 'controller' : 'standby';
  const metadata = metadataAt(state.raft, state.raft.commit);
  const { epoch, isr, elr } = metadata;
  return {
    role,
    stats: [],
    entries: [],
    protocolLines: [formatLeader(metadata), `in sync ${formatBrokers(isr)}`],
    details: [['role', role], ...metadataDetails(metadata)],
    json: { role, epoch, isr, elr },
  };
}

export const leaderProbe: LeaderProbe = {
  leaderTerm: (machine) => {
    const broker = brokerOf(machine);
    return broker?.leaderState === undefined ? 0 : broker.term;
  },
  fingerprint: (machine) => brokerOf(machine)?.metadata?.version ?? -1,
  upstream: (machine) => upstreamOf(brokerOf(machine)),
};

const formatRecord = (query: KafkaQuery | ProducedRecord): string =>
  `${query.verb} ${query.key} ${'value' in query ? query.value : ''}`.trim();

const findCopy = createCopyLookup<ProducedRecord>(({ verb, key }) => [{ key, accumulates: verb === 'append' }]);

export function probeCopy(machine: Machine, key: string, version: OpId): CopyState | undefined {
  const broker = brokerOf(machine);
  const disk = machine.process('broker').disk as BrokerEnv['disk'];
  const watermark = broker?.watermark ?? checkpointedWatermark(disk);
  return findCopy(broker?.log.items ?? disk.records, key, version, ({ at }) => at <= watermark);
}

/** Returns a short message label for diagrams and logs. */
export function describeMessage(message: KafkaMessage): string {
  switch (message.kind) {
    case 'owner?':
      return 'Metadata';
    case 'query':
      return `${message.query.verb === 'read' ? 'Fetch' : 'Produce'} ${message.query.key}`;
    case 'owner':
    case 'outcome':
    case 'retryable-error':
      return describeOwnerReply(message);
    case 'entries':
      return message.entries.map(({ change }) => formatRecord(change)).join(', ') || 'no records';
    case 'follow':
      return `Fetch from ${message.length}`;
    case 'progress':
      return `Fetch from ${message.received}`;
    case 'watermark':
      return `watermark ${message.at}`;
    case 'alter':
      return `AlterPartition, ${message.isr.length} in sync`;
    case 'metadata':
      return `epoch ${message.metadata.epoch}, ${message.metadata.isr.length} in sync`;
    case 'register':
      return 'BrokerRegistration';
    case 'logged':
      return message.kind;
    default:
      return describeRaft(message as RaftMessage);
  }
}
