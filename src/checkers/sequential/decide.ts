import type { CheckProgress } from '../model.ts';
import { type StepBudget, withMemoryLimit } from '../shared/search-limits.ts';
import type { SequentialObject, SequentialProblem } from './checker-input.ts';
import { addCounterOrderEdges, addListOrderEdges, addSetOrderEdges } from './collection-and-counter-edges.ts';
import {
  addReadsFromEdges,
  type ImpossibleReads,
  type RegisterReads,
  RegisterSaturation,
} from './infer-register-order.ts';
import { PrecedenceGraph } from './precedence-graph.ts';
import { searchSequentialOrder } from './search.ts';

/** The result of checking sequential consistency. */
export interface SequentialResult {
  /** Undefined if the search gave up. */
  readonly valid: boolean | undefined;
  /** If valid: the operations in an order that explains the observed results. */
  readonly order?: readonly number[];
  /**
   * If invalid: operations that form a dependency cycle, or whose results are impossible in any
   * order.
   */
  readonly proof?: readonly number[];
}

/**
 * Saturation, which adds the edges that other edges imply, is skipped if its vector clocks need more entries than this.
 */
const MAX_CLOCK_ENTRIES = 1 << 26;
const MAX_SATURATION_ROUNDS = 40;
/** The budget for the first search, in which updates keep their real-time order. */
const LOG_ORDER_STEPS_PER_OPERATION = 30;
/** Limits the paths traced for a proof, since each one costs a pass over all edges. */
const MAX_PROOF_PATHS = 200;

/**
 * Decides sequential consistency (Lamport 1979): whether some total order of all operations
 * respects program order and explains every result.
 *
 * The orderings that reads force are collected in a graph, in which a cycle proves a violation. For example, if each of
 * two processes writes its own key and then reads nil from the other's, each read precedes the other process's write,
 * which closes a cycle with program order. An acyclic graph guides two searches:
 *
 * 1. Most sequentially consistent systems put all updates in one log and serve reads from a prefix of it, so updates
 *    respect real time and reads do not (ordered sequential consistency, Lev-Ari et al. 2017). The first search,
 *    limited to `logSteps` per operation, finds such an order quickly. Its failure proves nothing.
 * 2. The second search is complete. Saturating the graph beforehand narrows it, and may reveal a cycle.
 */
export function decideSequential(
  problem: SequentialProblem,
  budget: StepBudget,
  logSteps: number = LOG_ORDER_STEPS_PER_OPERATION,
): Generator<CheckProgress, SequentialResult> {
  // The graph can have an edge for every pair of a read and a process, so it needs a limit too.
  return withMemoryLimit<SequentialResult>(budget, { valid: undefined }, (memory) =>
    decideWithGraph(new PrecedenceGraph(problem, memory), budget, logSteps),
  );
}

function* decideWithGraph(
  graph: PrecedenceGraph,
  budget: StepBudget,
  logSteps: number,
): Generator<CheckProgress, SequentialResult> {
  const { problem } = graph;
  const registers: RegisterReads[] = [];
  for (const [n, object] of problem.objects.entries()) {
    yield { done: n, of: problem.objects.length };
    const reads = addObjectEdges(graph, object);
    if (reads === undefined) continue;
    if ('ops' in reads) return { valid: false, proof: reads.ops };
    registers.push(reads);
  }
  const cyclic = cycleResult(graph, yield* graph.sortTopologically({ withClocks: false }));
  if (cyclic !== undefined) return cyclic;

  const limit = Math.min(budget.steps, logSteps * problem.count);
  const logBudget: StepBudget = { steps: limit };
  const logOrder = yield* searchSequentialOrder(problem, graph.successorsWithRealTime(), logBudget);
  if (logOrder.valid === true) return logOrder;
  budget.steps -= limit - logBudget.steps;

  if (registers.length > 0 && graph.nodeCount * problem.chains.length <= MAX_CLOCK_ENTRIES) {
    const violation = yield* saturate(graph, new RegisterSaturation(graph, registers));
    if (violation !== undefined) return violation;
  }
  return yield* searchSequentialOrder(problem, graph.successors(), budget);
}

/** Adds implied edges until it reaches a fixed point, a cycle or the round limit. */
function* saturate(
  graph: PrecedenceGraph,
  rules: RegisterSaturation,
): Generator<CheckProgress, SequentialResult | undefined> {
  for (let round = 0; ; round++) {
    const violation = cycleResult(graph, yield* graph.sortTopologically({ withClocks: true }));
    if (violation !== undefined || round === MAX_SATURATION_ROUNDS) return violation;
    const hasNewEdges = yield* rules.round();
    if (!hasNewEdges) return undefined;
  }
}

function cycleResult(graph: PrecedenceGraph, cycle: readonly number[] | undefined): SequentialResult | undefined {
  if (cycle === undefined) return undefined;
  const proof = graph.explain(cycle, MAX_PROOF_PATHS);
  return proof === undefined ? { valid: false } : { valid: false, proof };
}

/**
 * Adds the edges that one object's reads force. For a register, returns its reads for later
 * saturation.
 */
function addObjectEdges(graph: PrecedenceGraph, object: SequentialObject): RegisterReads | ImpossibleReads | undefined {
  switch (object.type.name) {
    case 'list':
      return addListOrderEdges(graph, object);
    case 'set':
      return addSetOrderEdges(graph, object);
    case 'counter':
      return addCounterOrderEdges(graph, object);
    case 'queue':
      return undefined;
    default:
      return addReadsFromEdges(graph, object);
  }
}
