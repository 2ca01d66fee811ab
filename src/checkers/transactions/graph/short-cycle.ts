import type { CheckProgress } from '../../model.ts';
import type { DependencyGraph } from './dependency-graph.ts';
import { type Dependency, ShortestPathFinder } from './shortest-paths.ts';
import { findStrongComponents } from './strongly-connected-components.ts';

/** Nodes that may be visited in search of a shorter cycle than the first. */
const EXTRA_NODE_BUDGET = 100_000;

/** A short cycle over edges of the given kinds, or undefined if there is no cycle. */
export function* findShortCycle(
  graph: DependencyGraph,
  kinds: number,
): Generator<CheckProgress, readonly Dependency[] | undefined> {
  const { nodes, componentOf } = yield* findStrongComponents(graph, kinds);
  const paths = new ShortestPathFinder(graph);
  const budget = { left: graph.nodes + EXTRA_NODE_BUDGET };
  let best: readonly Dependency[] | undefined;
  for (const u of nodes.filter((node) => node < graph.transactions).sort()) {
    for (let e = graph.start[u]; e < graph.start[u + 1]; e++) {
      if ((graph.kind[e] & kinds) === 0 || componentOf[graph.to[e]] !== componentOf[u]) continue;
      const back = yield* paths.find(graph.to[e], u, kinds, componentOf, budget);
      if (back === undefined) return best;
      const steps = paths.toDependencies(u, [e, ...back], kinds);
      if (best === undefined || steps.length < best.length) best = steps;
    }
  }
  return best;
}
