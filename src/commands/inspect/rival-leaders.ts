import type { MachineId } from '../../core/ids.ts';
import { buildBriefOverview, inspectNode } from '../../session/cluster-overview.ts';
import type { SessionState } from '../../session/state.ts';
import { isBlockedLeader } from '../../view/cluster/node-state.ts';

/** If several nodes consider themselves leader, those of them that cannot commit. */
export function listBlockedRivals(state: SessionState): readonly MachineId[] {
  const { leaderProbe } = state.system;
  const leaders = state.world.machines
    .slice(0, state.servers.length)
    .filter((machine) => machine.up && (leaderProbe?.leaderTerm(machine) ?? 0) > 0);
  if (leaders.length < 2) return [];
  const overview = buildBriefOverview(state, new Map(), []);
  return overview.nodes
    .filter((node) => node.leads && isBlockedLeader(node, overview))
    .map(({ name }) => state.nodeId(name));
}

/**
 * The picture of the cluster marks a leader that cannot commit with ☆ instead of ★. A diagram has no such mark, so of
 * several leaders it marks only those that can commit.
 */
export function isDrawnAsLeader(state: SessionState, machineId: MachineId): boolean {
  return inspectNode(state, machineId).leaderTerm !== undefined && !listBlockedRivals(state).includes(machineId);
}
