import { deepEqual } from '../core/copy.ts';
import { compareCodeUnits } from '../core/order.ts';
import { joinWithAnd } from '../core/text.ts';
import type { Value } from '../sim/process.ts';
import type { NodeState } from '../systems/index.ts';
import { inspectNode } from './cluster-overview.ts';
import type { SessionState } from './state.ts';

// Decides whether a cluster has converged, for both `expect converged` and `check convergence`.

export interface Replica {
  readonly name: string;
  readonly value: Value;
}

export type ReplicaComparison =
  /** `areDown` is a clause such as "b and c are down", if any node is. */
  | { readonly kind: 'converged'; readonly areDown: string | undefined }
  | { readonly kind: 'diverged'; readonly key: string; readonly replicas: readonly [Replica, Replica] }
  | { readonly kind: 'incomparable'; readonly reason: string };

/**
 * Checks that all running nodes hold the same visible keys and values. With partial replication, only each key's
 * replicas are compared. They are incomparable if stopped nodes leave nothing to compare.
 */
export function compareReplicas(state: SessionState): ReplicaComparison {
  const { servers, system, world } = state;
  const running = servers.flatMap((name, machineId) =>
    world.machines[machineId]?.up === true
      ? [{ name, machineId, values: visibleValues(inspectNode(state, machineId)) }]
      : [],
  );
  const stopped = servers.filter((_, machineId) => {
    const machine = world.machines[machineId];
    return machine?.up === false && !machine.removed;
  });
  const keys = new Set(running.flatMap(({ values }) => [...values.keys()]));

  let hasCompared = keys.size === 0 && running.length > 1;
  for (const key of [...keys].sort(compareCodeUnits)) {
    const owners = system.owners?.(key, world.config as object, state.nodes.length);
    const [first, ...others] = running
      .filter(({ machineId }) => owners === undefined || owners.includes(machineId))
      .map(({ name, values }) => ({ name, value: values.get(key) ?? null }));
    if (first === undefined) continue;
    hasCompared ||= others.length > 0;
    const divergent = others.find(({ value }) => !deepEqual(value, first.value));
    if (divergent !== undefined) return { kind: 'diverged', key, replicas: [first, divergent] };
  }

  if (stopped.length === 0) return { kind: 'converged', areDown: undefined };
  const areDown = `${joinWithAnd(stopped)} ${stopped.length === 1 ? 'is' : 'are'} down`;
  if (hasCompared) return { kind: 'converged', areDown };
  return { kind: 'incomparable', reason: `${areDown}, so no two replicas can be compared` };
}

/** Each of the node's keys with the value that a read sees, which is null if all its entries are hidden. */
export function visibleValues({ entries }: NodeState): ReadonlyMap<string, Value> {
  const values = new Map<string, Value>();
  for (const { key, value, hidden } of entries) values.set(key, values.get(key) ?? (hidden === true ? null : value));
  return values;
}
