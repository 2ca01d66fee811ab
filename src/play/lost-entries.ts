import type { ReplicatedLog } from '../core/replicated-log.ts';
import type { ClusterOverview, NodeOverview } from '../view/view-model.ts';

// A simulated node forgets the log entries that it discards, but the steps go on showing them. If a deposed leader's
// log ends with entries 5 and 6, and the new leader replaces entry 5, the node gets its old log and `from: 5`.

/** Sets the nodes' `lostEntries` in each step. A node keeps them in later steps, until it discards others. */
export function markLostEntries<S extends { readonly cluster: ClusterOverview }>(
  before: ClusterOverview,
  steps: readonly S[],
): readonly S[] {
  let previous = before.nodes;
  return steps.map((step) => {
    const nodes = step.cluster.nodes.map((node, i) => {
      const old = previous[i] ?? node;
      const lostEntries = findLostEntries(old.log, node.log) ?? old.lostEntries;
      return lostEntries === undefined ? node : { ...node, lostEntries };
    });
    previous = nodes;
    return { ...step, cluster: { ...step.cluster, nodes } };
  });
}

/** The end of `old` that `log` has replaced or lacks. Compacted entries are not lost. */
function findLostEntries(old: ReplicatedLog | undefined, log: ReplicatedLog | undefined): NodeOverview['lostEntries'] {
  if (old === undefined || log === undefined) return undefined;
  const firstReplaced = old.findConflict(log);
  const firstMissing = log.last + 1;
  const from = Math.max(old.first, Math.min(firstReplaced, firstMissing));
  return from <= old.last ? { log: old, from } : undefined;
}
