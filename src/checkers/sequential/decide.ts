import type { CheckProgress } from '../model.ts';
import { type StepBudget, withMemoryLimit } from '../shared/search-limits.ts';
import type { SequentialObject, SequentialProblem } from './checker-input.ts';
import { addCounterOrderEdges, addListOrderEdges, addSetOrderEdges } from './collection-and-counter-edges.ts';
import { addReadsFromEdges, type ImpossibleReads, RegisterSaturation } from './infer-register-order.ts';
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

/** Saturation is skipped if the vector clocks would need more entries than this. */
const MAX_CLOCK_ENTRIES = 0x4000000;
const MAX_SATURATION_ROUNDS = 40;
/** The budget for the first search, in which updates keep their real-time order. */
const LOG_ORDER_STEPS_PER_OPERATION = 30;
/** Limits the paths traced for a proof, since each one costs a pass over all edges. */
const MAX_PROOF_PATHS = 200;

/**
 * Decides sequential consistency (Lamport 1979): whether some total order of all operations
 * respects program order and explains every result.
 *
 * Most such systems put all updates in one log and serve reads from a prefix of it, so updates
 * respect real time and reads do not (ordered sequential consistency, Lev-Ari et al. 2017). A first
 * search, limited to `logSteps` per operation, finds such an order quickly. Otherwise the orderings
 * forced by reads are collected in a graph: a cycle proves a violation, and an acyclic graph guides
 * a complete search.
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
  const registers: Exclude<ReturnType<typeof addReadsFromEdges>, ImpossibleReads | undefined>[] = [];
  for (const [n, object] of problem.objects.entries()) {
    yield { done: n, of: problem.objects.length };
    const found = addObjectEdges(graph, object);
    if (found === undefined) continue;
    if ('ops' in found) return { valid: false, proof: found.ops };
    registers.push(found);
  }
  const cyclic = cycleResult(graph, yield* graph.sortTopologically(false));
  if (cyclic !== undefined) return cyclic;
  const limit = Math.min(budget.steps, logSteps * problem.count);
  const logBudget: StepBudget = { steps: limit };
  const found = yield* searchSequentialOrder(problem, graph.successorsWithRealTime(), logBudget);
  if (found.valid === true) return found;
  budget.steps -= limit - logBudget.steps;
  if (registers.length > 0 && graph.nodes * problem.chains.length <= MAX_CLOCK_ENTRIES) {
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
    const violation = cycleResult(graph, yield* graph.sortTopologically(true));
    if (violation !== undefined || round === MAX_SATURATION_ROUNDS || !(yield* rules.round())) return violation;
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
function addObjectEdges(graph: PrecedenceGraph, object: SequentialObject): ReturnType<typeof addReadsFromEdges> {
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
