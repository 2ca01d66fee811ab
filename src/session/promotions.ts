import type { MachineId } from '../core/ids.ts';
import type { World } from '../sim/world.ts';
import type { System } from '../systems/index.ts';

/** Who has taken over from whom. Terms cannot tell, because an operator can promote two nodes into the same one. */
export interface Promotions {
  /** The nodes that went from replica to leader, and have not been seen as replicas since. The latest is last. */
  readonly promoted: readonly MachineId[];
  /** The running replicas. A node that leads when it restarts is not among them, so it does not count as promoted. */
  readonly replicas: readonly MachineId[];
}

export const NO_PROMOTIONS: Promotions = { promoted: [], replicas: [] };

interface ObservedCluster {
  readonly system: System;
  readonly world: World;
  readonly promotions: Promotions;
}

/** Compares the nodes' roles with those at the last call. Only systems with manual failover are followed. */
export function observePromotions({ system, world, promotions }: ObservedCluster): Promotions {
  const { leaderProbe } = system;
  if (leaderProbe === undefined || system.manualFailover === undefined) return promotions;

  const leaders: MachineId[] = [];
  const replicas: MachineId[] = [];
  for (const machine of world.machines)
    if (machine.up) (leaderProbe.leaderTerm(machine) > 0 ? leaders : replicas).push(machine.self);

  const earlier = promotions.promoted.filter((node) => !replicas.includes(node));
  return { promoted: [...earlier, ...leaders.filter((node) => promotions.replicas.includes(node))], replicas };
}
