import type { ReplicatedLog } from '../core/replicated-log.ts';
import type { ClusterOverview, NodeOverview } from '../view/view-model.ts';

/** Adds to each node the log entries that it has discarded since `before`. */
export function markLostEntries<S extends { readonly cluster: ClusterOverview }>(
  before: ClusterOverview,
  steps: readonly S[],
): readonly S[] {
  let previous = before.nodes;
  return steps.map((step) => {
    const nodes = step.cluster.nodes.map((node, i) => {
      const old = previous[i] ?? node;
      const lostEntries = (old.log && node.log && findLostEntries(old.log, node.log)) ?? old.lostEntries;
      return lostEntries === undefined ? node : { ...node, lostEntries };
    });
    previous = nodes;
    return { ...step, cluster: { ...step.cluster, nodes } };
  });
}

/** The end of `old` that `log` has replaced or lacks. Compacted entries are not lost. */
function findLostEntries(old: ReplicatedLog, log: ReplicatedLog): NodeOverview['lostEntries'] {
  const from = Math.max(old.first, Math.min(old.findConflict(log), log.last + 1));
  return from <= old.last ? { log: old, from } : undefined;
}
