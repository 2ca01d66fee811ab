import type { CheckProgress } from '../../model.ts';
import type { StepBudget } from '../../shared/search-limits.ts';
import { addTimeDerivedEdges, type TransactionAnalysis } from '../analysis.ts';
import type { DependencyGraph, EdgeList } from '../graph/dependency-graph.ts';
import { buildDependencyGraph } from '../graph/dependency-graph.ts';
import { dropCyclicTimeEdges } from '../graph/real-time-edges.ts';
import { topologicalSort } from '../graph/topological-sort.ts';
import type { InferredVersionOrders } from '../registers/inferred-version-orders.ts';
import { searchAllOrders } from './exhaustive.ts';
import { saturateVersionOrder } from './infer-version-order.ts';
import { verifySerialOrder } from './replay.ts';
import { committedTransactionsIn } from './scheduler.ts';
import { type SerialOrderResult, solveVersionOrder } from './version-order-solver.ts';

/**
 * The budget for the first attempt, which runs before saturation and succeeds only if the heuristic
 * order is nearly right.
 */
const QUICK_STEPS_PER_TRANSACTION = 64;
const QUICK_BASE_STEPS = 4_096;

/**
 * A valid order, a graph in which inferred edges close a cycle, `none` if no order exists, or
 * `open` if the budget ran out.
 */
export type SerializationResult =
  | { readonly kind: 'order'; readonly order: Int32Array }
  | { readonly kind: 'cycle'; readonly graph: DependencyGraph; readonly orders: InferredVersionOrders }
  | { readonly kind: 'none' }
  | { readonly kind: 'open' };

/** An acyclic graph, its edge list and a topological order. */
interface SortedGraph {
  readonly edges: EdgeList;
  readonly graph: DependencyGraph;
  readonly order: Int32Array;
}

/**
 * Finds a serial order for an acyclic dependency graph and verifies it by replay. For lists with
 * distinct elements, any topological order works. For registers, it infers what it can of the
 * version order (the order of each key's writes) and searches the rest within the budget. The
 * cheapest methods come first.
 */
export function* findSerialization(
  analysis: TransactionAnalysis,
  base: SortedGraph,
  realTime: boolean,
  budget: StepBudget,
): Generator<CheckProgress, SerializationResult> {
  const { history, isList, hasRepeatedValues } = analysis;
  const verify = function* (candidate: SerialOrderResult): Generator<CheckProgress, SerializationResult> {
    if (typeof candidate === 'string') return { kind: candidate };
    return (yield* verifySerialOrder(history, isList, candidate, realTime))
      ? { kind: 'order', order: candidate }
      : { kind: 'open' };
  };
  const trySolver = function* (sorted: SortedGraph, steps: number): Generator<CheckProgress, SerializationResult> {
    // The version order solver needs an unambiguous reads-from relation.
    if (hasRepeatedValues) return { kind: 'open' };
    const candidate = yield* withSubBudget(budget, steps, (subBudget) =>
      solvePreferringRealTime(analysis, sorted, realTime, subBudget),
    );
    return yield* verify(candidate);
  };

  // 1. The topological order as it is.
  const topological = yield* verify(yield* committedTransactionsIn(history, base.order));
  if (topological.kind === 'order') return topological;

  // 2. A short run of the solver. Even if it rules out every order, go on: step 3 may find a cycle that explains why.
  const quickSteps = QUICK_STEPS_PER_TRANSACTION * history.count + QUICK_BASE_STEPS;
  const quick = yield* trySolver(base, Math.min(Math.floor(budget.steps / 2), quickSteps));
  if (quick.kind === 'order') return quick;

  // 3. Saturation, which adds the edges that can be inferred to `base.edges`.
  const { graph, order, orders } = yield* saturateVersionOrder(analysis, base.edges, base.graph, base.order, budget);
  if (order === undefined) return { kind: 'cycle', graph, orders };

  // 4. The solver again, on the saturated graph.
  const saturated = yield* trySolver({ edges: base.edges, graph, order }, Math.floor(budget.steps / 2));
  if (saturated.kind !== 'open') return saturated;

  // 5. The solver without the optional real-time edges, if step 4 added them.
  if (!hasRepeatedValues && !realTime) {
    const untimed = yield* verify(yield* solveVersionOrder(analysis, graph, order, budget));
    if (untimed.kind !== 'open') return untimed;
  }

  // 6. Every topological order.
  return yield* verify(yield* searchAllOrders(history, isList, graph, budget));
}

/** Runs `spend` with `steps` taken from the budget, and refunds the unused steps. */
function* withSubBudget<T>(
  budget: StepBudget,
  steps: number,
  spend: (subBudget: StepBudget) => Generator<CheckProgress, T>,
): Generator<CheckProgress, T> {
  const subBudget = { steps };
  budget.steps -= steps;
  const result = yield* spend(subBudget);
  budget.steps += subBudget.steps;
  return result;
}

/**
 * Runs the version order solver. Even if real time is not required, it adds the real-time edges
 * that cause no cycle: most systems largely respect them, and they make the search much faster. A
 * failure under those extra edges is inconclusive.
 */
function* solvePreferringRealTime(
  analysis: TransactionAnalysis,
  { edges, graph, order }: SortedGraph,
  realTime: boolean,
  budget: StepBudget,
): Generator<CheckProgress, SerialOrderResult> {
  if (realTime) return yield* solveVersionOrder(analysis, graph, order, budget);

  // Add the real-time edges just long enough to build a graph with them.
  const { nodes, count } = edges;
  yield* addTimeDerivedEdges(analysis, edges);
  const timedGraph = yield* dropCyclicTimeEdges(yield* buildDependencyGraph(edges), nodes);
  edges.truncate(nodes, count);

  const timedOrder = yield* topologicalSort(timedGraph);
  if (timedOrder === undefined) throw new Error('the graph is still cyclic after dropping real-time edges');
  const candidate = yield* solveVersionOrder(analysis, timedGraph, timedOrder, budget);
  return candidate === 'none' ? 'open' : candidate;
}
