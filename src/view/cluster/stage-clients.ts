import { maxOf } from '../../core/arrays.ts';
import type { ClusterOverview, PlayMessage } from '../view-model.ts';

/** A client that the picture shows, because it is paused or has obtained a lock. */
export interface StageClient {
  readonly name: string;
  readonly isPaused: boolean;
  /** Such as `holds job, token 3`, or `paused, token 1` once the lock has expired. */
  readonly state: string;
}

/** `isMasked` leaves out who holds a lock, which an open question may ask. */
export function listStageClients({ clients, nodes }: ClusterOverview, isMasked: boolean): readonly StageClient[] {
  const leaders = nodes.filter(({ leads, condition }) => leads && condition === 'up');
  const latestTerm = maxOf(
    leaders.map(({ term = 0 }) => term),
    0,
  );
  const values = isMasked ? [] : (leaders.find(({ term = 0 }) => term === latestTerm)?.values ?? []);
  return clients.flatMap(({ name, isPaused = false, locks = [] }) => {
    const held = locks.filter((lock) => values.some(({ key, value }) => key === lock.key && value === name));
    const holdings = held.map(({ key, token }) => `holds ${key}, token ${token}`);
    const lastToken = locks.slice(-1).map(({ token }) => `token ${token}`);
    const facts = [...(isPaused ? ['paused'] : []), ...(held.length > 0 ? holdings : lastToken)];
    return facts.length === 0 ? [] : [{ name, isPaused, state: facts.join(', ') }];
  });
}

/**
 * The sides on which a client is drawn. One that no partition names can reach all of them. It stands
 * with the nodes that it talks to in the first of `exchanges` that involves it, or else with its home node.
 */
export function findClientSides(
  name: string,
  { sides, clients }: ClusterOverview,
  exchanges: readonly (readonly PlayMessage[])[],
): readonly number[] {
  const sideOf = (member: string | undefined): number =>
    sides.findIndex((side) => side.some((other) => other === member));
  if (sideOf(name) >= 0) return [sideOf(name)];
  const peersIn = (messages: readonly PlayMessage[]): readonly string[] =>
    messages.flatMap(({ from, to }) => (from === name ? [to] : to === name ? [from] : []));
  const home = clients.find((client) => client.name === name)?.home;
  const peers = exchanges.map(peersIn).find(({ length }) => length > 0) ?? [home];
  return [...new Set(peers.map((peer) => Math.max(0, sideOf(peer))))];
}
