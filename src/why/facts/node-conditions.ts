import type { MachineId, OpId } from '../../core/ids.ts';
import { NO_MACHINE } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { compareNumbers } from '../../core/order.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { collectQuorumWaits, isQuorumMet, lastRowOfWait } from '../trace/quorum-waits.ts';
import type { Fault, FaultTimeline } from './fault-timeline.ts';
import { leadersOf } from './leaders.ts';
import type { LeaderPeriod, Leadership } from './leadership.ts';
import { involvedServers } from './waits.ts';

// Finds states of running nodes that explain a result where a fault alone does not. For example, after `promote b`, c
// may still replicate from a, and so misses b's writes although no fault separates it from b. The diagnosis chooses
// which conditions to look for, and conclusion/node-conditions.ts words them.
//
// An outage is a fault that stops a node or cuts a link. It lasts from its `row` until just before its `endRow`. A
// follower's source is the node from which it replicates, and its upstream is that source and whether it is connected.
// `adminCommands` are an operator's commands, such as `promote b`.

/** A state of a running node that can decide a result, as it was at a trace row. */
export type NodeCondition = { readonly node: MachineId; readonly row: number } & NodeConditionDetail;

type NodeConditionDetail =
  /** It replicates from another node than the leader. */
  | { readonly kind: 'follows'; readonly source: MachineId; readonly leader: MachineId; readonly isConnected: boolean }
  /** An operator promoted `leader` after it, or it after `leader`, so it follows nobody. */
  | { readonly kind: 'old leader' | 'new leader'; readonly leader: MachineId }
  /** The faults that kept `peers` from it are over, but it still acts without them. */
  | {
      readonly kind: 'unaware';
      readonly peers: readonly MachineId[];
      readonly faults: readonly Fault[];
      readonly isElecting: boolean;
    }
  /** No fault separates it from the leader, but it is not connected to it. `ended` is the last fault that did. */
  | { readonly kind: 'not rejoined'; readonly leader: MachineId; readonly ended: Fault | undefined }
  /** Despite the faults, it could reach `side`, which is a majority of `replicas`. */
  | {
      readonly kind: 'majority';
      readonly side: readonly MachineId[];
      readonly replicas: readonly MachineId[];
      readonly faults: readonly Fault[];
      /** The leader, if it took over since the faults began. */
      readonly elected: MachineId | undefined;
    }
  /** It leads, and the faults only separate its followers from each other. */
  | { readonly kind: 'bypassed'; readonly faults: readonly Fault[] }
  | { readonly kind: 'clock'; readonly fault: Fault };

/** Finds those of the nodes to which a leader's writes had no path, other than because of a fault. */
export function findDetached(
  run: IndexedRun,
  nodes: readonly MachineId[],
  leader: MachineId | undefined,
  row: number,
): readonly NodeCondition[] {
  const period = run.context.facts.leadership.periodOf(leader, row);
  if (leader === undefined || period === undefined) return [];
  return nodes.flatMap(
    (node) => findOtherLeader(run, node, period, row) ?? findStrayFollower(run, node, leader, row) ?? [],
  );
}

/** A node that is a leader itself because of a promotion stays detached after any fault has ended. */
function findOtherLeader(
  run: IndexedRun,
  node: MachineId,
  leader: LeaderPeriod,
  row: number,
): NodeCondition | undefined {
  const { leadership, adminCommands } = run.context.facts;
  // The node's own period as leader, if it has followed nobody since.
  const own = node === leader.node ? undefined : leadership.findUnendedRole(node, row);
  if (own === undefined) return undefined;

  const laterTakeoverRow = Math.max(own.takeoverRow, leader.takeoverRow);
  if (!adminCommands.includes(run.index.trace.op(laterTakeoverRow))) return undefined;
  return { kind: own.takeoverRow < leader.takeoverRow ? 'old leader' : 'new leader', node, row, leader: leader.node };
}

/** Finds that a follower has another source than the leader, or has not connected to the leader. */
function findStrayFollower(
  run: IndexedRun,
  node: MachineId,
  leader: MachineId,
  row: number,
): NodeCondition | undefined {
  const { leadership } = run.context.facts;
  const upstream = leadership.upstreamAt(node, row);
  if (upstream === undefined || upstream.source === node || isFedBy(leadership, node, leader, row)) return undefined;

  const { source, isConnected } = upstream;
  const outage = findLastOutage(run.faults, node, leader, row);
  const isStillCutOff = outage !== undefined && outage.endRow > row;
  const hasOtherSource = source !== leader && source !== NO_MACHINE;
  // After a manual failover, the end of the fault would not change a replica's source.
  const isSourceLasting = !isStillCutOff || leadership.promotedAt(row) !== undefined;
  if (hasOtherSource && isSourceLasting) return { kind: 'follows', node, row, source, leader, isConnected };
  if (isStillCutOff) return undefined;

  // The outage is no longer the reason if the node has connected since.
  const ended = outage !== undefined && !leadership.wasConnected(node, outage.endRow, row) ? outage : undefined;
  return { kind: 'not rejoined', node, row, leader, ended };
}

/**
 * Finds that a node did without some peers from `row` on, although the faults that had separated them were over, as
 * when a failure detector has not yet noticed a `heal`. `isElecting` is true if the node was without a leader.
 */
export function findUnaware(
  { faults, index }: IndexedRun,
  node: MachineId,
  peers: readonly MachineId[],
  row: number,
  isElecting: boolean,
): readonly NodeCondition[] {
  const lastOutages = peers.flatMap((peer) => findLastOutage(faults, peer, node, index.lastRow) ?? []);
  const haveEnded = lastOutages.length > 0 && lastOutages.every(({ endRow }) => endRow <= row);
  // For an election, it is enough that some of the peers had been separated. Otherwise all must have been.
  const coversPeers = isElecting || lastOutages.length === peers.length;
  return haveEnded && coversPeers ? [{ kind: 'unaware', node, row, peers, faults: lastOutages, isElecting }] : [];
}

/** Of the outages of either node or of their link that had begun by a row, the one that ends last. */
function findLastOutage(faults: FaultTimeline, first: MachineId, second: MachineId, row: number): Fault | undefined {
  const outages = [...faults.outages(first, second, 0, row), ...faults.outages(second, first, 0, row)];
  return outages.sort((x, y) => compareNumbers(x.endRow, y.endRow)).at(-1);
}

/** True if a chain of connected replicas leads from the node to the leader. */
export function isFedBy(leadership: Leadership, node: MachineId, leader: MachineId, row: number): boolean {
  const seen = new Set<MachineId>();
  for (let at = node; at !== leader; ) {
    const upstream = leadership.upstreamAt(at, row);
    if (upstream?.isConnected !== true || seen.has(at)) return false;
    seen.add(at);
    at = upstream.source;
  }
  return true;
}

/** Finds the node that got the majority which an operation needed, if some replicas were out of its reach. */
export function findMajority(run: IndexedRun, op: OpId, key: string): readonly NodeCondition[] {
  const wait = collectQuorumWaits(run, run.index.rowsOfOperation(op)).findLast(
    (each) => isQuorumMet(each) && each.need.of.length > 1,
  );
  if (wait === undefined) return [];

  // `need` has the nodes that responded (`have`), and how many had to (`need`).
  const { proc: node, need } = wait;
  const replicas = run.context.facts.replicasOf(key);
  const majority = majoritySize(replicas.length);
  const needsMajority = need.isMajority ?? need.need === majority;
  if (!needsMajority || need.have.some((peer) => !replicas.includes(peer))) return [];

  // A peer that responded was within reach, whatever its faults. The crash of a single process does not count.
  const row = lastRowOfWait(wait);
  const faultsOf = (peer: MachineId): readonly Fault[] => {
    if (peer === node || need.have.includes(peer)) return [];
    return run.faults.outages(peer, node, row, row).filter(({ process }) => process === undefined);
  };
  const side = replicas.filter((peer) => faultsOf(peer).length === 0);
  const faults = replicas.flatMap(faultsOf);
  // After `crash b c; restart b`, "despite `crash b c`, a and b still formed a majority" would mislead.
  const hasAffectedSide = ({ command }: Fault): boolean =>
    side.some((peer) => run.faults.outages(peer, node, 0, row).some((fault) => fault.command === command));
  if (faults.length === 0 || side.length < majority || faults.some(hasAffectedSide)) return [];

  // Row 0 marks a fault that precedes the trace, so its order relative to a takeover is unknown.
  const followsFaults = ({ takeoverRow }: LeaderPeriod): boolean =>
    faults.every((fault) => fault.row > 0 && fault.row < takeoverRow);
  const elected = leadersOf(run, key, row).findLast(
    (leader) => side.includes(leader.node) && followsFaults(leader),
  )?.node;
  return [{ kind: 'majority', node, row, side, replicas, faults, elected }];
}

/** Finds the broken links between followers, if an operation went through a leader that could reach every replica. */
export function findBypassedCuts(run: IndexedRun, op: OpId, key: string): readonly NodeCondition[] {
  const { faults, index } = run;
  const row = index.lastRow;
  if (!faults.hasNetworkFault(row)) return [];
  const [leader, rival] = leadersOf(run, key, row).map(({ node }) => node);
  if (leader === undefined || rival !== undefined || !involvedServers(run, op).has(leader)) return [];

  // Each follower must get its writes straight from the leader.
  const followers = run.context.facts.replicasOf(key).filter((node) => node !== leader);
  if (followers.some((node) => faults.outages(node, leader, row, row).length > 0)) return [];
  const isIndirect = (node: MachineId): boolean => {
    const upstream = run.context.facts.leadership.upstreamAt(node, row);
    return upstream !== undefined && (upstream.source !== leader || !upstream.isConnected);
  };
  if (followers.some(isIndirect)) return [];

  const cuts = followers.flatMap((node, i) =>
    followers.slice(i + 1).flatMap((peer) => faults.outages(node, peer, row, row)),
  );
  return cuts.length === 0 ? [] : [{ kind: 'bypassed', node: leader, row, faults: cuts }];
}

/** Finds the wrong clocks that replays have confirmed as causes, and that of the node whose timer fired in `timerRow`. */
export function findWrongClocks(
  { faults, index, context }: IndexedRun,
  timerRow: number | undefined,
): readonly NodeCondition[] {
  const ofTimer = timerRow === undefined ? undefined : faults.on(index.trace.machine(timerRow), ['drift'], timerRow);
  const isConfirmedClock = ({ kind, command }: Fault): boolean =>
    (kind === 'skew' || kind === 'drift') && context.findings?.causes.includes(command) === true;
  return faults.nodeFaults
    .filter((fault) => fault === ofTimer || isConfirmedClock(fault))
    .map((fault) => ({ kind: 'clock', node: fault.nodes[0] as MachineId, row: fault.row, fault }));
}
