import { maxOf } from '../../core/arrays.ts';
import type { ClusterOverview, NodeOverview, PlayMessage } from '../view-model.ts';

/** A client that the picture shows, because it is paused or has obtained a lock. */
export interface StageClient {
  readonly name: string;
  readonly isPaused: boolean;
  /** Such as `holds job, token 3`, or `paused, token 1` once the lock has expired. */
  readonly state: string;
}

/** `isMasked` leaves out who holds a lock, which an open question may ask. */
export function listStageClients({ clients, nodes }: ClusterOverview, isMasked: boolean): readonly StageClient[] {
  // A client's own locks may have expired. It still holds one if the leader stores its name under the lock's key.
  const stored = isMasked ? [] : (findNewestLeader(nodes)?.values ?? []);
  return clients.flatMap(({ name, isPaused = false, locks = [] }) => {
    const held = locks.filter((lock) => stored.some(({ key, value }) => key === lock.key && value === name));
    const lastLock = locks.at(-1);

    const facts = isPaused ? ['paused'] : [];
    for (const { key, token } of held) facts.push(`holds ${key}, token ${token}`);
    if (held.length === 0 && lastLock !== undefined) facts.push(`token ${lastLock.token}`);
    return facts.length === 0 ? [] : [{ name, isPaused, state: facts.join(', ') }];
  });
}

/** The running leader with the latest term. */
function findNewestLeader(nodes: readonly NodeOverview[]): NodeOverview | undefined {
  const leaders = nodes.filter(({ leads, condition }) => leads && condition === 'up');
  const terms = leaders.map(({ term = 0 }) => term);
  return leaders[terms.indexOf(maxOf(terms, 0))];
}

/**
 * The sides on which a client is drawn, as indexes into `sides`. A client that the partition does not name can reach
 * all of them. It stands with the nodes that it talks to in the first of `exchanges` that involves it, or else with its
 * home node. An exchange is the messages of one step of a play.
 */
export function findClientSides(
  name: string,
  { sides, clients }: ClusterOverview,
  exchanges: readonly (readonly PlayMessage[])[],
): readonly number[] {
  const sideOf = (member: string | undefined): number =>
    sides.findIndex((side) => side.some((other) => other === member));
  const ownSide = sideOf(name);
  if (ownSide >= 0) return [ownSide];

  const peersIn = (messages: readonly PlayMessage[]): readonly string[] =>
    messages.filter(({ from, to }) => from === name || to === name).map(({ from, to }) => (from === name ? to : from));
  const home = clients.find((client) => client.name === name)?.home;
  const peers = exchanges.map(peersIn).find(({ length }) => length > 0) ?? [home];
  // A peer that is on no side counts as on the first.
  return [...new Set(peers.map((peer) => Math.max(0, sideOf(peer))))];
}
