import { sum } from '../../core/arrays.ts';
import { displayValue } from '../operation-result.ts';
import type { ClusterOverview, NodeOverview } from '../view-model.ts';

// Facts that pictures and captions derive from a `ClusterOverview`: whether a leader can still commit, which nodes
// are not worth drawing, and how many pods a workload has. A side is a group of nodes that a partition leaves together.
// An auxiliary node is a machine outside the cluster, such as the bank that a lock protects. On Kubernetes, a node's
// `part` is `desired` in the control plane, and `running` on a worker.

/** Links with at least this round-trip time are labelled with it. */
export const SLOW_LINK_US = 10_000;

/** True if more than half of the voters are in `side`. */
export function hasMajority(side: readonly string[], nodes: readonly NodeOverview[]): boolean {
  const voters = nodes.filter(({ votes }) => votes === true);
  const members = new Set(side);
  return voters.filter(({ name }) => members.has(name)).length * 2 > voters.length;
}

/** True if the system needs a majority, and the node's side of the partition has none. */
const isMinorityLeader = ({ name }: NodeOverview, { nodes, sides }: ClusterOverview): boolean =>
  nodes.some(({ votes }) => votes === true) && !hasMajority(sides.find((side) => side.includes(name)) ?? [], nodes);

/** True if the node considers itself leader, but a running node leads a later term. */
export const isDeposedLeader = (node: NodeOverview, { nodes }: ClusterOverview): boolean =>
  node.leads && nodes.some((other) => other.condition === 'up' && (other.term ?? 0) > (node.term ?? 0));

/**
 * True if a leader cannot commit a write, as `a` cannot after `partition a` on etcd. A leader without a `commitQuorum`
 * needs the latest term and, if the system has voters, a majority. A `commitQuorum` says that `need` of the nodes in
 * `of` must acknowledge a write, as with PostgreSQL's synchronous standbys. A leader that reaches too few of them
 * counts as blocked only if it is in a minority or has a rival.
 */
export function isBlockedLeader(node: NodeOverview, overview: ClusterOverview): boolean {
  const { name, commitQuorum } = node;
  const { nodes, sides, cutLinks = [] } = overview;
  const isInMinority = isMinorityLeader(node, overview);
  if (commitQuorum === undefined) {
    // After `force-new-cluster`, an etcd member is a cluster of one, and needs no acknowledgements. It has taken no
    // votes from this leader, so its later term does not count.
    const peers = nodes.filter((other) => other.commitQuorum?.need !== 0);
    return isInMinority || isDeposedLeader(node, { ...overview, nodes: peers });
  }

  const hasRival = nodes.some((other) => other.leads && other.name !== name);
  const side = sides.find((names) => names.includes(name)) ?? [];
  const isCutOff = (peer: string): boolean =>
    cutLinks.some(({ from, to }) => (from === name && to === peer) || (from === peer && to === name));
  const reachable = commitQuorum.of.filter((peer) => side.includes(peer) && !isCutOff(peer));
  return (isInMinority || hasRival) && reachable.length < commitQuorum.need;
}

/**
 * Separates a collection's items with commas (`dinner, drink`) and unresolved siblings with bars
 * (`dinner | drink`). A sibling may itself be a collection.
 */
export function formatStoredValue({ value, siblings }: NodeOverview['values'][number], columns = 16): string {
  if (typeof value !== 'object' || value === null) return displayValue(value, columns);
  const items = value.map((item) =>
    typeof item === 'string' ? displayValue(item, columns) : item.join(', ') || 'empty',
  );
  return items.join(siblings === true ? ' | ' : ', ');
}

/**
 * The nodes that a picture leaves out: auxiliary ones to which nothing has been written, such as the bank. They appear
 * all the same if a fault singles them out, or once a client has a lock, which is there to protect them.
 */
export function findIdleNodes({ nodes, clients, sides, slowLinks, cutLinks = [] }: ClusterOverview): readonly string[] {
  if (clients.some(({ locks = [] }) => locks.length > 0)) return [];
  const hasFaultyLink = (name: string): boolean =>
    cutLinks.some(({ from, to }) => from === name || to === name) ||
    slowLinks.some(({ between }) => between.includes(name));
  const isWithMembers = (name: string): boolean =>
    sides.some((side) => side.includes(name) && nodes.some((node) => !node.auxiliary && side.includes(node.name)));
  const isUnaffected = ({ name, condition, clock }: NodeOverview): boolean =>
    condition === 'up' && clock === undefined && !hasFaultyLink(name) && isWithMembers(name);
  return nodes.filter((node) => node.isUnused && isUnaffected(node)).map(({ name }) => name);
}

/** The desired and running replica counts of a workload, across the whole cluster. */
export interface ReplicaCount {
  readonly key: string;
  readonly wanted: number;
  readonly running: number;
}

/** A node may be behind, as just after a partition, so the newest leader decides. Without one, the nodes must agree. */
function findDesiredState(members: readonly NodeOverview[]): NodeOverview['values'] {
  const [leader] = members.filter(({ leads }) => leads).sort((a, b) => (b.term ?? 0) - (a.term ?? 0));
  const isAgreed = (entry: NodeOverview['values'][number]): boolean =>
    members.every(({ values }) => values.some(({ key, value }) => key === entry.key && value === entry.value));
  return leader?.values ?? members[0]?.values.filter(isAgreed) ?? [];
}

/**
 * Counts replicas per workload. The desired count comes from the partition side with the most live
 * control-plane nodes; the running count is summed over all live workers.
 */
export function replicaCountsOf({ nodes, sides }: ClusterOverview): readonly ReplicaCount[] {
  const up = nodes.filter(({ condition }) => condition === 'up');
  const controlPlane = up.filter(({ part }) => part === 'desired');
  const controlPlaneCount = (side: readonly string[]): number =>
    controlPlane.filter(({ name }) => side.includes(name)).length;
  const side = sides.toSorted((a, b) => controlPlaneCount(b) - controlPlaneCount(a))[0] ?? [];
  const desired = findDesiredState(controlPlane.filter(({ name }) => side.includes(name)));

  // For each workload, a control-plane node stores the desired count, and a worker the number of its pods.
  const workers = up.filter(({ part }) => part === 'running');
  const podCountOn = (worker: NodeOverview, key: string): number =>
    Number(worker.values.find((entry) => entry.key === key)?.value ?? 0);
  return desired.map(({ key, value }) => ({
    key,
    wanted: Number.parseInt(String(value), 10),
    running: sum(workers.map((worker) => podCountOn(worker, key))),
  }));
}
