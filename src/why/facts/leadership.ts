import { addToGroup } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import type { Upstream } from '../../systems/system.ts';

// `Leadership` keeps three histories, each in order of trace rows. The replay appends to them through the `record…`
// methods, and the other methods query them afterwards.
//
//   periods     when each node considered itself the leader
//   upstreams   for each follower: its source, the node from which it replicates, and whether it was connected to it
//   promotions  which node should take the writes after a manual failover
//
// After `use postgresql; partition a; promote b`, a and b both have an open period, and b is the promoted node.

/** A period during which a running node considered itself the leader. */
export interface LeaderPeriod {
  readonly node: MachineId;
  readonly term: number;
  /** The handler in which the node took over. A primary that restarts continues its term. */
  readonly takeoverRow: number;
  /** The first row of the period. After such a restart, it is later than `takeoverRow`. */
  readonly row: number;
  /** The first row after the period; infinite while it lasts. */
  endRow: number;
}

/** Who led when, and whom the others followed. Periods overlap if an old leader has not learned of its successor. */
export class Leadership {
  readonly periods: LeaderPeriod[] = [];
  /** The periods that have not ended. */
  private readonly current = new Map<MachineId, LeaderPeriod>();
  private readonly upstreams = new Map<
    MachineId,
    { readonly row: number; readonly upstream: Upstream | undefined }[]
  >();
  private readonly promotions: { readonly row: number; readonly node: MachineId | undefined }[] = [];

  /** Notes which node should take writes after a manual failover. The caller decides that, as it does for the remedies. */
  recordPromoted(node: MachineId | undefined, row: number): void {
    if (node !== this.promotions.at(-1)?.node) this.promotions.push({ row, node });
  }

  /** The latest period of the node that is the promoted one at a row. That period has ended if the node is down. */
  promotedAt(row: number): LeaderPeriod | undefined {
    const node = this.promotions.findLast((promotion) => promotion.row <= row)?.node;
    return node === undefined ? undefined : this.periods.findLast((each) => each.node === node && each.row <= row);
  }

  /** The period in which a node leads after a row. The promoted node keeps its last one while it is down. */
  periodOf(node: MachineId | undefined, row: number): LeaderPeriod | undefined {
    return [...this.leadersAt(row), this.promotedAt(row)].find((period) => period?.node === node);
  }

  /** Notes a node's upstream after a row, if it has changed. A leader, or a node that is down, has none. */
  recordUpstream(node: MachineId, upstream: Upstream | undefined, row: number): void {
    const previous = this.upstreams.get(node)?.at(-1)?.upstream;
    const isSameLink = previous?.source === upstream?.source && previous?.isConnected === upstream?.isConnected;
    if (!isSameLink || previous?.retryUs !== upstream?.retryUs) addToGroup(this.upstreams, node, { row, upstream });
  }

  /** True if the node made a connection to a source in a range of rows. */
  wasConnected(node: MachineId, first: number, last: number): boolean {
    const changes = this.upstreams.get(node) ?? [];
    return changes.some(({ row, upstream }) => row > first && row <= last && upstream?.isConnected === true);
  }

  /** The last row before `row` in which a node lost or gave up a connection to `source`. */
  findDisconnection(node: MachineId, source: MachineId, row: number): number | undefined {
    const changes = this.upstreams.get(node)?.filter((change) => change.row < row) ?? [];
    const isLinked = changes.map(({ upstream }) => upstream?.source === source && upstream.isConnected);
    return changes.findLast((_, i) => isLinked[i - 1] === true && !isLinked[i])?.row;
  }

  /**
   * The node's last period as leader, if it has followed no node between that and a row. So a primary that has crashed
   * keeps its role until it comes back as a replica.
   */
  findUnendedRole(node: MachineId, row: number): LeaderPeriod | undefined {
    const period = this.periods.findLast((each) => each.node === node && each.row <= row);
    if (period === undefined) return undefined;

    const changesSince =
      this.upstreams.get(node)?.filter((change) => change.row > period.row && change.row <= row) ?? [];
    const hasFollowed = changesSince.some(({ upstream }) => upstream !== undefined && upstream.source !== node);
    return hasFollowed ? undefined : period;
  }

  upstreamAt(node: MachineId, row: number): Upstream | undefined {
    return this.upstreams.get(node)?.findLast((change) => change.row <= row)?.upstream;
  }

  /** A node that is down reports no source, so this is the last one that it did report. */
  lastSourceOf(node: MachineId, row: number): MachineId | undefined {
    return this.upstreams.get(node)?.findLast((change) => change.row <= row && change.upstream)?.upstream?.source;
  }

  /** True if the chain of a node's sources, connected or not, ends at another leader than `leader`. */
  belongsToOtherLeader(node: MachineId, leader: MachineId, row: number): boolean {
    const seen = new Set<MachineId>([leader]);
    let at: MachineId | undefined = node;
    while (at !== undefined && !seen.has(at)) {
      if (this.findUnendedRole(at, row) !== undefined) return true;
      seen.add(at);
      at = this.lastSourceOf(at, row);
    }
    return false;
  }

  /** Notes the term in which a node leads after a row, or 0 if it does not. */
  record(node: MachineId, term: number, row: number): void {
    const previous = this.current.get(node);
    if (term === (previous?.term ?? 0)) return;
    if (previous !== undefined) previous.endRow = row;
    this.current.delete(node);
    if (term === 0) return;

    const takeoverRow = this.periods.find((period) => period.node === node && period.term === term)?.row ?? row;
    const period = { node, term, takeoverRow, row, endRow: Number.POSITIVE_INFINITY };
    this.periods.push(period);
    this.current.set(node, period);
  }

  /** The nodes that lead after a row, with the latest to take over last. */
  leadersAt(row: number): readonly LeaderPeriod[] {
    return this.periods
      .filter((period) => period.row <= row && period.endRow > row)
      .sort((a, b) => a.takeoverRow - b.takeoverRow);
  }
}
