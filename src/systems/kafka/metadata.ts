import { type MachineId, NO_MACHINE } from '../../core/ids.ts';

/**
 * The state that the controllers replicate: the brokers and the single partition. Each log entry is
 * a full snapshot.
 */
export interface ClusterMetadata {
  /** Grows by one with each snapshot that the controllers log. */
  readonly version: number;
  /**
   * The brokers that are not fenced. A broker is fenced when its session expires, and cannot then lead or be in sync.
   */
  readonly live: readonly MachineId[];
  /** The incarnation with which each broker last registered. */
  readonly incarnations: readonly number[];
  /** NO_MACHINE while the partition has no leader. */
  readonly leader: MachineId;
  /** The leader epoch, which grows whenever `leader` changes. */
  readonly epoch: number;
  /** The last known leader, used while the partition has none. */
  readonly lastLeader: MachineId;
  /** True if the leader was chosen in an unclean election. */
  readonly unclean: boolean;
  /** In-sync replicas: `acks=all` waits for each of them. */
  readonly isr: readonly MachineId[];
  /**
   * Eligible leader replicas (KIP-966): those that left the ISR while it was below
   * min.insync.replicas. The high watermark has not moved since, so they have every committed
   * record.
   */
  readonly elr: readonly MachineId[];
}

interface ElectionPolicy {
  readonly minInSync: number;
  readonly unclean: boolean;
}

/** The metadata of a new topic. If there is no leader, no broker has registered yet. */
export function initialMetadata(brokers: readonly MachineId[], leader: MachineId): ClusterMetadata {
  const live = leader === NO_MACHINE ? [] : brokers;
  return {
    version: 1,
    live,
    incarnations: brokers.map(() => 0),
    leader,
    epoch: 1,
    lastLeader: leader,
    unclean: false,
    isr: brokers,
    elr: [],
  };
}

const without = (list: readonly MachineId[], broker: MachineId): readonly MachineId[] =>
  list.filter((other) => other !== broker);

export function withIsr(
  old: ClusterMetadata,
  isr: readonly MachineId[],
  { minInSync }: ElectionPolicy,
): ClusterMetadata {
  return {
    ...old,
    isr,
    elr: isr.length >= minInSync ? [] : [...old.elr, ...old.isr].filter((broker) => !isr.includes(broker)),
  };
}

export function fenceBroker(old: ClusterMetadata, broker: MachineId, policy: ElectionPolicy): ClusterMetadata {
  return { ...withIsr(old, without(old.isr, broker), policy), live: without(old.live, broker) };
}

/**
 * Marks a broker as live. After an unclean restart it may have lost unflushed records, so it is no
 * longer an eligible leader.
 */
export function unfenceBroker(old: ClusterMetadata, broker: MachineId, incarnation: number): ClusterMetadata {
  const elr = old.incarnations[broker] === incarnation ? old.elr : without(old.elr, broker);
  return { ...old, elr, live: [...old.live, broker], incarnations: old.incarnations.with(broker, incarnation) };
}

/**
 * PartitionChangeBuilder.electAnyLeader: picks a leader from the ISR or the eligible replicas,
 * without votes or log comparisons. Returns `old` if nothing changes.
 */
export function electLeader(old: ClusterMetadata, policy: ElectionPolicy): ClusterMetadata {
  if (old.isr.includes(old.leader)) return old;

  const cleanLeader = lowestLive(old, cleanCandidates(old));
  if (cleanLeader !== undefined) {
    const next = withLeader(old, cleanLeader, false);
    return old.isr.includes(cleanLeader) ? next : withIsr(next, [cleanLeader], policy);
  }

  const uncleanLeader = policy.unclean ? lowestLive(old, old.live) : undefined;
  if (uncleanLeader !== undefined) return { ...withLeader(old, uncleanLeader, true), isr: [uncleanLeader], elr: [] };

  return old.leader === NO_MACHINE ? old : { ...old, leader: NO_MACHINE, epoch: old.epoch + 1 };
}

/** The brokers that may lead without an unclean election. */
function cleanCandidates({ isr, elr, lastLeader }: ClusterMetadata): readonly MachineId[] {
  if (isr.length > 0) return isr;
  return elr.length > 0 ? elr : [lastLeader];
}

function lowestLive({ live }: ClusterMetadata, brokers: readonly MachineId[]): MachineId | undefined {
  const candidates = brokers.filter((broker) => live.includes(broker));
  return candidates.length === 0 ? undefined : Math.min(...candidates);
}

function withLeader(old: ClusterMetadata, leader: MachineId, unclean: boolean): ClusterMetadata {
  return { ...old, leader, lastLeader: leader, epoch: old.epoch + 1, unclean };
}
