import { displayValue } from '../operation-result.ts';
import type { ClusterOverview, NodeOverview } from '../view-model.ts';

/** Links with at least this round-trip time are labelled with it. */
export const SLOW_LINK_US = 10_000;

/** True if more than half of the voters are in `side`. */
export function hasMajority(side: readonly string[], nodes: readonly NodeOverview[]): boolean {
  const voters = nodes.filter(({ votes }) => votes === true);
  return voters.filter(({ name }) => side.includes(name)).length * 2 > voters.length;
}

/** True if the system needs a majority, and the node's side of the partition has none. */
export const isMinorityLeader = ({ name }: NodeOverview, { nodes, sides }: ClusterOverview): boolean =>
  nodes.some(({ votes }) => votes === true) && !hasMajority(sides.find((side) => side.includes(name)) ?? [], nodes);

/** True if the node considers itself leader, but a running node leads a later term. */
export const isDeposedLeader = (node: NodeOverview, { nodes }: ClusterOverview): boolean =>
  node.leads && nodes.some((other) => other.condition === 'up' && (other.term ?? 0) > (node.term ?? 0));

/**
 * Separates a collection's items with commas (`dinner, drink`) and unresolved siblings with bars
 * (`dinner | drink`).
 */
export const formatStoredValue = ({ value, siblings }: NodeOverview['values'][number], columns = 16): string =>
  typeof value === 'object' && value !== null
    ? value
        .map((item) => (typeof item === 'string' ? displayValue(item, columns) : item.join(', ') || 'empty'))
        .join(siblings === true ? ' | ' : ', ')
    : displayValue(value, columns);
