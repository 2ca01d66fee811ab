import type { MachineId } from '../core/ids.ts';
import type { Operation } from '../history/operation.ts';
import { inspectNode } from './cluster-overview.ts';
import { observePromotions } from './promotions.ts';
import type { FollowedWrite, SessionState } from './state.ts';
import { copyOn, isLostWrite, replicasOf } from './write-fate.ts';

// Which nodes lead now, and which writes they go on without.

export function listRunningServers({ servers, world }: SessionState): readonly MachineId[] {
  return [...servers.keys()].filter((node) => world.machines[node]?.up === true);
}

export function listRunningReplicas(state: SessionState, key: string): readonly MachineId[] {
  const replicas = replicasOf(state, key);
  return listRunningServers(state).filter((node) => replicas.includes(node));
}

/** Zero if the node does not believe that it is the leader. */
export function leaderTermOf(state: SessionState, node: MachineId): number {
  return state.system.hasLeader ? (inspectNode(state, node).leaderTerm ?? 0) : 0;
}

/** The running leaders of a key. */
export function listLeadersOf(state: SessionState, key: string): readonly MachineId[] {
  return listRunningReplicas(state, key).filter((node) => leaderTermOf(state, node) > 0);
}

/** True if the cluster goes on without a write, even if a crashed or partitioned node still has it. */
export function isLeftBehind(state: SessionState, write: FollowedWrite): boolean {
  const leaders = listLeadersOf(state, write.operation.key);
  return leaders.length > 0 && leaders.every((node) => copyOn(state, write, node) === undefined);
}

/** A write that the last reads miss, and the operations that show it. Both are rows of a history. */
interface Miss {
  readonly row: number;
  readonly finding: { readonly witness?: readonly number[] };
}

/** True if no wait will bring a missed write back: it is lost, or a failover has left it behind. */
export function isBeyondRecovery(state: SessionState, missed: Miss, operations: readonly Operation[]): boolean {
  const write = state.followedWrites.find(({ operation }) => operation.id === operations[missed.row]?.id);
  if (write === undefined) return false;
  if (isLostWrite(state, write)) return true;

  const promoted = observePromotions(state).promoted.at(-1);
  // While the promoted node is down, the only leader may be the one that it has replaced.
  if (promoted !== undefined && copyOn(state, write, promoted) !== undefined) return false;
  // A replaced leader that still runs will not pass the write on to the promoted node.
  const isReadOnPromoted = (row: number): boolean =>
    operations[row]?.effect === 'read' && operations[row].node === promoted;
  return missed.finding.witness?.some(isReadOnPromoted) === true || isLeftBehind(state, write);
}
