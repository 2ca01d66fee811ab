import type { MachineId, OpId } from '../../core/ids.ts';
import { inspectNode } from '../../session/cluster-overview.ts';
import type { SessionInternals } from '../../session/command.ts';
import { createLossCheck } from '../../session/lost-writes.ts';
import type { FollowedWrite, SessionState } from '../../session/state.ts';
import { classifyWrite, copyOn, hasLiveCopy, replicasOf, statusOf } from '../../session/write-fate.ts';
import type { CopyState } from '../../sim/copy-state.ts';

// What a remedy risks: its own write, or those that were acknowledged before it.

/** Checks whether a write since command `after` went to an isolated node or to one of two leaders. */
export function findWriteRisk(branch: SessionInternals, after: number): string | undefined {
  const { state } = branch;
  const write = branch
    .path()
    .flatMap(({ n }) => (n > after ? (state.results.get(n) ?? []) : []))
    .findLast(({ kind }) =>
      state.system.operations.some((spec) => spec.verb === kind && spec.kind !== 'read' && spec.kind !== 'admin'),
    );
  if (write?.node === undefined || !state.servers.includes(write.node)) return undefined;
  const node = state.nodeId(write.node);
  const running = listRunningServers(state);
  const { network } = state.world;
  const reachable = running.filter((id) => id === node || network.areConnected(node, id));
  const term = leaderTermOf(state, node);
  // Where an operator attaches the replicas, they forward no writes.
  if (term === 0 && state.system.verbs.includes('follow'))
    return `${write.node} is a replica; its source misses the write`;
  // Other nodes, such as Kubernetes workers or the leaders of other shards, are neither rivals nor part of a majority.
  const replicas = state.system.owners?.(write.key ?? '', state.world.config as object, state.servers.length);
  const isReplica = (id: MachineId): boolean => replicas?.includes(id) ?? true;
  const rival =
    term === 0 ? undefined : running.filter(isReplica).find((id) => id !== node && leaderTermOf(state, id) >= term);
  if (rival !== undefined) return `may be lost: ${state.name(rival)} also takes writes`;
  const reached = reachable.filter(isReplica);
  if (reachable.length === running.length || reached.length * 2 > (replicas ?? state.servers).length) return undefined;
  return term === 0 ? `${write.node} is cut off; reads elsewhere miss it` : `may be lost: ${write.node} is cut off`;
}

/** Zero if the node does not believe that it is the leader. */
export function leaderTermOf(state: SessionState, node: MachineId): number {
  return state.system.hasLeader ? (inspectNode(state, node).leaderTerm ?? 0) : 0;
}

export function listRunningServers({ servers, world }: SessionState): readonly MachineId[] {
  return [...servers.keys()].filter((node) => world.machines[node]?.up === true);
}

function listSurvivingWrites(state: SessionState): readonly FollowedWrite[] {
  return state.followedWrites.filter((write) => statusOf(state, write.op) === 'ok' && hasLiveCopy(state, write));
}

/** The acknowledged writes that a replica lacks, although another node has them. */
export function listWritesMissingOn(state: SessionState, node: MachineId): readonly FollowedWrite[] {
  return listSurvivingWrites(state).filter((write) => lacksWrite(state, node, write));
}

const lacksWrite = (state: SessionState, node: MachineId, write: FollowedWrite): boolean =>
  replicasOf(state, write.operation.key).includes(node) && copyOn(state, write, node) === undefined;

/** True if a leader lacks an acknowledged write, which the other nodes may discard once they follow it. */
export function isLeaderBehind(state: SessionState): boolean {
  const surviving = listSurvivingWrites(state);
  const isBehind = (node: MachineId): boolean => surviving.some((write) => lacksWrite(state, node, write));
  return listRunningServers(state).some((node) => isBehind(node) && leaderTermOf(state, node) > 0);
}

/** What each running leader of a write's key has of that write. */
function listLeadersCopies(state: SessionState, write: FollowedWrite): readonly (CopyState | undefined)[] {
  const replicas = replicasOf(state, write.operation.key);
  const leaders = listRunningServers(state).filter((node) => replicas.includes(node) && leaderTermOf(state, node) > 0);
  return leaders.map((node) => copyOn(state, write, node));
}

/** True if the cluster goes on without a write, even if a crashed or partitioned node still has it. */
function isLeftBehind(state: SessionState, write: FollowedWrite): boolean {
  const copies = listLeadersCopies(state, write);
  return copies.length > 0 && copies.every((copy) => copy === undefined);
}

/** True if the write of command `op` is one that the cluster goes on without. */
export const wasLeftBehind = (state: SessionState, op: OpId): boolean =>
  state.followedWrites.some((write) => write.op === op && isLeftBehind(state, write));

/** The acknowledged writes that a node has in one state, and that are lost or left behind in a later one. */
export function listNewLosses(before: SessionState, after: SessionState): readonly OpId[] {
  const surviving = new Map(listSurvivingWrites(before).map((write) => [write.operation.id, write]));
  const isLost = createLossCheck(after);
  const isNewLoss = (write: FollowedWrite): boolean => {
    const earlier = surviving.get(write.operation.id);
    if (earlier === undefined) return false;
    if (isLost(write.operation)) return true;
    return isLeftBehind(after, write) && !isLeftBehind(before, earlier) && classifyWrite(after, write) === 'kept';
  };
  return after.followedWrites.filter(isNewLoss).map(({ operation }) => operation.id);
}

/** True if a running node's reads return the write of command `op`, and so do those of every leader. */
export function hasTakenEffect(state: SessionState, op: OpId): boolean {
  const write = state.followedWrites.find((followed) => followed.op === op);
  if (write === undefined) return false;
  const isVisible = listRunningServers(state).some((node) => copyOn(state, write, node) === 'visible');
  return isVisible && listLeadersCopies(state, write).every((copy) => copy === 'visible');
}

/** After a manual failover, nothing stops the old leader from leading again when it restarts. */
export function findNewRival(before: SessionState, after: SessionState): string | undefined {
  const running = listRunningServers(after);
  const restarted = running.find((node) => before.world.machines[node]?.up === false && leaderTermOf(after, node) > 0);
  if (
    restarted === undefined ||
    after.system.manualFailover?.(after.name(restarted), after.world.config as object) === undefined
  )
    return undefined;
  const hasRival = running.some((node) => node !== restarted && leaderTermOf(after, node) > 0);
  return hasRival ? `${after.name(restarted)} returns as a second ${after.system.leaderTitle}` : undefined;
}
