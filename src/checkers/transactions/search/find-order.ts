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
 * version order and searches the rest within the budget.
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
  const first = yield* verify(yield* committedTransactionsIn(history, base.order));
  if (first.kind === 'order') return first;
  // The version order solver needs an unambiguous reads-from relation.
  const attempt = function* (sorted: SortedGraph, steps: number): Generator<CheckProgress, SerializationResult> {
    return hasRepeatedValues
      ? { kind: 'open' }
      : yield* verify(
          yield* withSubBudget(budget, steps, (subBudget) =>
            solvePreferringRealTime(analysis, sorted, realTime, subBudget),
          ),
        );
  };
  const quick = yield* attempt(
    base,
    Math.min(Math.floor(budget.steps / 2), QUICK_STEPS_PER_TRANSACTION * history.count + QUICK_BASE_STEPS),
  );
  if (quick.kind === 'order') return quick;
  const { graph, order, orders } = yield* saturateVersionOrder(analysis, base.edges, base.graph, base.order, budget);
  if (order === undefined) return { kind: 'cycle', graph, orders };
  const slow = yield* attempt({ edges: base.edges, graph, order }, Math.floor(budget.steps / 2));
  if (slow.kind !== 'open') return slow;
  const last = yield* verify(
    hasRepeatedValues || realTime ? 'open' : yield* solveVersionOrder(analysis, graph, order, budget),
  );
  if (last.kind !== 'open') return last;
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
  const { nodes, count } = edges;
  yield* addTimeDerivedEdges(analysis, edges);
  const timedGraph = yield* dropCyclicTimeEdges(yield* buildDependencyGraph(edges), nodes);
  edges.truncate(nodes, count);
  const sequence = yield* topologicalSort(timedGraph);
  if (sequence === undefined) throw new Error('the graph is still cyclic after dropping real-time edges');
  const candidate = yield* solveVersionOrder(analysis, timedGraph, sequence, budget);
  return candidate === 'none' ? 'open' : candidate;
}
