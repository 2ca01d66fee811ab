import { unreachable } from '../../core/unreachable.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionInternals } from '../../session/command.ts';
import { leaderTermOf, listRunningServers } from '../../session/leaders.ts';
import type { SessionState } from '../../session/state.ts';
import type { Machine } from '../../sim/entities.ts';
import type { ServerStates } from '../../systems/index.ts';
import type { BlamedFault, NodeCondition } from '../../why/index.ts';
import { parseCommands } from './edit-statement.ts';
import {
  demoteReplaced,
  findCurrentLeader,
  findPromoted,
  listReplacedLeaders,
  reattach,
  reattachStrays,
} from './manual-failover.ts';

// The commands that end faults and their effects. Remedies are built from them.
//
// Where failover is manual, as in PostgreSQL, `promote b` leaves node a as a *replaced* leader, which still takes writes,
// and c as a *stray*, which replicates from a until `follow c b` *reattaches* it (manual-failover.ts). A node's
// `leaderTermOf` is 0 unless it believes that it leads.

export function listServerStates(state: SessionState): ServerStates {
  const up = listRunningServers(state).map((node) => state.name(node));
  const followers = up.filter((name) => leaderTermOf(state, state.nodeId(name)) === 0);
  const down = state.servers.filter((name) => !up.includes(name));
  const wiped = down.filter((name) => state.world.machines[state.nodeId(name)]?.isWiped === true);
  return { up, followers, down, wiped };
}

/** The servers that are down, except removed ones and wiped ones that must be replaced or restored from a backup. */
export function listRestartable(state: SessionState): readonly string[] {
  const { down, wiped } = listServerStates(state);
  const excluded = state.system.diskLoss?.startFailure === undefined ? [] : wiped;
  return down.filter((name) => !excluded.includes(name) && state.world.machines[state.nodeId(name)]?.removed !== true);
}

/** A bare `restart` would also start a wiped etcd member, which votes with an empty log if it reaches no peer. */
function restartCommandFor(state: SessionState): string | undefined {
  const names = listRestartable(state);
  const mustStayDown = ({ self, up, isWiped, removed }: Machine): boolean =>
    !up && isWiped && !removed && !names.includes(state.name(self));
  if (!state.world.machines.some(mustStayDown)) return 'restart';
  return names.length === 0 ? undefined : `restart ${names.join(' ')}`;
}

/** The commands that let these nodes reach each other again. */
export function listRepairsBetween(session: SessionInternals, names: readonly string[]): readonly Statement[] {
  const { network, machines } = session.state.world;
  const nodes = names.map((name) => session.state.nodeId(name));
  const isPartitioned = nodes.some((node) => nodes.some((peer) => peer !== node && !network.areConnected(node, peer)));
  const isAnyDown = nodes.some((node) => machines[node]?.up === false);
  const restart = isAnyDown ? restartCommandFor(session.state) : undefined;
  return [
    ...(isPartitioned ? parseCommands(session, 'heal') : []),
    ...(restart === undefined ? [] : parseCommands(session, restart)),
  ];
}

/** Resumes the promoted node if it is paused. A replaced leader stays paused, since it would take writes too. */
export function resumePromoted(session: SessionInternals): readonly Statement[] {
  const { state } = session;
  const node = findPromoted(session);
  if (node === undefined || state.world.machines[node]?.paused !== true) return [];
  return parseCommands(session, `resume ${state.name(node)}`);
}

export function listAntiEntropyCommands(session: SessionInternals): readonly Statement[] {
  return (session.state.system.repairCommands ?? []).flatMap((line) => parseCommands(session, line));
}

export function listRepairs(session: SessionInternals, faults: readonly BlamedFault[]): readonly Statement[] {
  const lines = new Set(faults.flatMap((fault) => repairCommandFor(session.state, fault) ?? []));
  return [...lines].flatMap((line) => parseCommands(session, line));
}

/** Points the nodes that do not follow the leader at it, where an operator has to do that. Each command comes with its risk. */
export function listReattachments(
  session: SessionInternals,
  conditions: readonly NodeCondition[],
): ReadonlyMap<Statement, string | undefined> {
  const { state } = session;
  const commands = new Map<Statement, string | undefined>();
  for (const condition of conditions) {
    // The node replicates from another node than `condition.leader`, or still leads although that was promoted after it.
    if (condition.kind !== 'follows' && condition.kind !== 'old leader') continue;
    if (listReplacedLeaders(session).includes(condition.leader)) continue;
    const node = state.name(condition.node);
    const fate = state.system.keepsErrantWrites
      ? `writes that only ${node} has stay there as errant transactions`
      : `can lose writes that only ${node} has`;
    const risk = condition.kind === 'old leader' ? fate : undefined;
    for (const command of reattach(session, node, state.name(condition.leader))) commands.set(command, risk);
  }
  return commands;
}

/** Attaches ever more nodes to the leader: the running replicas, the replaced leaders, and the nodes that are down. */
export function listRegroupings(session: SessionInternals): readonly (readonly Statement[])[] {
  const { state } = session;
  const leader = findCurrentLeader(session);
  if (leader === undefined) return [];

  // The strays move first, because they would acknowledge a replaced leader's writes once the network is healed.
  const strays = reattachStrays(session, leader);
  const heal = listRepairsBetween(session, state.servers).filter(({ verb }) => verb === 'heal');
  const running = [...strays, ...heal, ...demoteReplaced(session, leader)];
  const returns = listServerStates(state).down.flatMap((node) => reattach(session, node, state.name(leader)));
  return [strays, running, [...running, ...returns]];
}

/** The command that removes a blamed fault. */
function repairCommandFor(state: SessionState, { kind, nodes }: BlamedFault): string | undefined {
  const names = nodes.map((node) => state.name(node));
  switch (kind) {
    case 'cut':
    case 'loss':
    case 'delay':
      return 'heal';
    case 'down':
    case 'off':
      // A higher id is that of a client, which `restart` does not start.
      return nodes.some((node) => node >= state.nodes.length) ? undefined : restartCommandFor(state);
    case 'paused':
      return `resume ${names.join(' ')}`;
    case 'slow':
      return `slow ${names[0]} 0ms`;
    case 'slow disk':
      return `slow disk ${names[0]} 0ms`;
    case 'skew':
      return `skew ${names[0]} +0s`;
    case 'drift':
      return `drift ${names[0]} 1x`;

    default:
      return unreachable(kind);
  }
}

/** Restarts one crashed node, or all but one. Where an operator attaches the replicas, they are then pointed at the leader. */
export function listPartialRestarts(session: SessionInternals): readonly (readonly Statement[])[] {
  const { state } = session;
  const down = listRestartable(state);
  const leader = findCurrentLeader(session);
  // The first node leads at the start, so it is the one most likely to need leaving out.
  const singles = down.toReversed().map((name) => [name]);
  const allButOne = down.length > 2 ? down.map((omitted) => down.filter((name) => name !== omitted)) : [];
  // The choice of each kind that leaves it out comes first. If a, b and c are down: c, then b and c, then the others.
  return [...singles.slice(0, 1), ...allButOne.slice(0, 1), ...singles.slice(1), ...allButOne.slice(1)].map((names) => {
    const reattachments =
      leader === undefined ? [] : names.flatMap((name) => reattach(session, name, state.name(leader)));
    return [...parseCommands(session, `restart ${names.join(' ')}`), ...reattachments];
  });
}

/** Lets writes succeed without their replicas. Empty if the system has no such setting. */
export function releaseCommits(session: SessionInternals): readonly Statement[] {
  return (session.state.system.commitRelease?.commands ?? []).flatMap((line) => parseCommands(session, line));
}
