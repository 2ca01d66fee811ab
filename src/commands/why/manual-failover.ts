import type { MachineId } from '../../core/ids.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionInternals } from '../../session/command.ts';
import { leaderTermOf, listLeadersOf, listRunningReplicas, listRunningServers } from '../../session/leaders.ts';
import { observePromotions } from '../../session/promotions.ts';
import type { SessionState } from '../../session/state.ts';
import { parseCommands } from './edit-statement.ts';

// Who leads a cluster, and which leaders an operator has replaced. Where failover is manual, as in PostgreSQL, nothing
// tells the other nodes of a promotion. After `promote b`, b is the *promoted* node. The *replaced* leader, a, still takes
// writes, and c is a *stray*, which still replicates from a until `follow c b` *reattaches* it.

/** The command that promotes a node. Undefined if failover is automatic. */
export function promotionOf({ system, world }: SessionState, node: string): string | undefined {
  return system.manualFailover?.(node, world.config as object);
}

export const isFailoverManual = (state: SessionState): boolean => promotionOf(state, state.name(0)) !== undefined;

/** The command that makes a node a replica of `leader`. Empty unless that is up to an operator. */
export function reattach(session: SessionInternals, node: string, leader: string): readonly Statement[] {
  const { state } = session;
  const verb = isFailoverManual(state) ? state.system.reattachVerb : undefined;
  return verb === undefined ? [] : parseCommands(session, `${verb} ${node} ${leader}`);
}

/** The node that should take writes after a manual failover: the one last promoted, if it still leads or is down. */
export function findPromoted({ state }: Pick<SessionInternals, 'state'>): MachineId | undefined {
  return listPromoted(state).at(-1);
}

/** All such nodes, with the latest last. One that has lost its disk counts only while a replica follows it. */
export function listPromoted(state: SessionState): readonly MachineId[] {
  const promoted = isFailoverManual(state) ? observePromotions(state).promoted : [];
  return promoted.filter(
    (node) => state.world.machines[node]?.isWiped !== true || listFollowers(state, node).length > 0,
  );
}

/** The running nodes that still lead although an operator has promoted another. */
export function listReplacedLeaders(session: SessionInternals): readonly MachineId[] {
  const { state } = session;
  const successor = findPromoted(session);
  if (successor === undefined) return [];
  return listRunningServers(state).filter((node) => node !== successor && leaderTermOf(state, node) > 0);
}

/** The node that takes writes where failover is manual. Undefined if it is down. */
export function findCurrentLeader(session: SessionInternals): MachineId | undefined {
  const { state } = session;
  const replaced = listReplacedLeaders(session);
  const running = isFailoverManual(state) ? listRunningServers(state) : [];
  return running.find((node) => leaderTermOf(state, node) > 0 && !replaced.includes(node));
}

/** The running nodes that replicate directly from `leader`, or try to. */
export function listFollowers(state: SessionState, leader: MachineId): readonly MachineId[] {
  return state.world.machines
    .filter((machine) => machine.up && machine.self !== leader)
    .filter((machine) => state.system.leaderProbe?.upstream?.(machine)?.source === leader)
    .map(({ self }) => self);
}

/** True if a running replica of the key leads, and another does not follow it. */
export function isLeaderDisputed(state: SessionState, key: string): boolean {
  const otherReplicas = listRunningReplicas(state, key).length - 1;
  return listLeadersOf(state, key).some((leader) => listFollowers(state, leader).length < otherReplicas);
}

/** Points the running replicas that follow another node at `leader`. */
export function reattachStrays(session: SessionInternals, leader: MachineId): readonly Statement[] {
  const { state } = session;
  const followers = listFollowers(state, leader);
  return listRunningServers(state)
    .filter((node) => leaderTermOf(state, node) === 0 && !followers.includes(node))
    .flatMap((node) => reattach(session, state.name(node), state.name(leader)));
}

/** Points a running replica that follows no node, because its log has diverged, at the current leader. */
export function reattachDiverged(session: SessionInternals, node: MachineId | undefined): readonly Statement[] {
  const { state } = session;
  const leader = findCurrentLeader(session);
  const machine = node === undefined ? undefined : state.world.machines[node];
  if (leader === undefined || machine?.up !== true || state.system.leaderProbe?.upstream?.(machine) !== undefined)
    return [];
  return reattach(session, state.name(machine.self), state.name(leader));
}

/** Makes the replaced leaders replicas of `leader`. */
export function demoteReplaced(session: SessionInternals, leader: MachineId): readonly Statement[] {
  const { state } = session;
  return listReplacedLeaders(session).flatMap((node) => reattach(session, state.name(node), state.name(leader)));
}
