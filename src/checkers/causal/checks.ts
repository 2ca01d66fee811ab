import type { CheckProgress } from '../model.ts';
import { INITIAL_STATE, NOT_A_READ, THIN_AIR } from '../shared/reads-from.ts';
import { type StepBudget, vectorClockLimit } from '../shared/search-limits.ts';
import { type EffectiveHistory, NONE } from './effective-operations.ts';
import {
  type CausalGraph,
  collectProofRows,
  findBlockingCycle,
  findCausalPath,
  type Justification,
  NO_EDGES,
  type PathStep,
} from './explain.ts';
import { type CausalVariant, type MissedWrite, MissedWriteScan } from './missed-writes.ts';
import { type ConstrainedRows, ConstrainedSort, ProcessView, type ReadsFromScope } from './process-views.ts';
import type { TopologicalSort } from './topological-sort.ts';
import { VectorClocks } from './vector-clocks.ts';
import { WriteOrderEdges } from './write-order-edges.ts';

// Checks the causal models under one reads-from assignment, which gives each read its source: the write that it read
// from. Causal order is the transitive closure of program order and reads-from. A check looks for the bad patterns of
// Bouajjani, Enea, Guerraoui & Hamza (POPL 2017), whose names appear below.
//
// A read can require a further ordering, called an edge: if it has seen the writes x=1 and x=2 and returns 1, then x=2
// must come first. The checks sort the operations, add the edges that the order violates, and sort again, until no edge
// is added or there is a cycle. Causal convergence has one set of edges. Causal memory and PRAM have one for each
// process.
//
// `EffectiveHistory` (effective-operations.ts) holds the assignment, `source`, and arranges the operations in chains. A
// chain is one process's operations in program order. One with unknown outcome that its process did not wait for
// branches off as a chain of its own. A sort is `complete` unless a cycle blocked it. A view is one process's order of
// all writes and its own reads.

/** The kind of violation found, and the rows involved. */
export type CausalViolation =
  | { readonly kind: 'thin-air'; readonly read: number }
  /** A read causally precedes the write that it read from. */
  | { readonly kind: 'causal-cycle'; readonly read: number; readonly source: number }
  | ({ readonly kind: 'missed-write' } & MissedWrite)
  /** Edges form a cycle with causal or program order, in the view of `process` or, if that is undefined, globally. */
  | {
      readonly kind: 'ordering-cycle';
      readonly process: number | undefined;
      readonly orders: readonly RequiredOrdering[];
    }
  /** A read returned the initial value, but a write of its key precedes it in every view of its process. */
  | { readonly kind: 'stale-initial-read'; readonly read: number; readonly write: number };

/** `from` must precede `to`. `by` is the read that requires this, or `NONE` for program order and reads-from. */
export interface RequiredOrdering {
  readonly from: number;
  readonly to: number;
  readonly by: number;
}

/** A set of operations that violates the model under the current reads-from assignment. */
export interface Refutation {
  /** Lazy, because it takes a search for each write-order edge and many refutations are discarded. */
  collectRows(): readonly number[];
  readonly violation: CausalViolation;
}

/** A refutation, a success (with an explaining order if the model has one), or `gave-up` at a step or memory limit. */
export type CausalCheckResult = Refutation | { readonly order?: Int32Array } | 'gave-up';

export function isRefutation(result: CausalCheckResult): result is Refutation {
  return result !== 'gave-up' && 'violation' in result;
}

export type CausalCheck = (
  history: EffectiveHistory,
  budget: StepBudget,
) => Generator<CheckProgress, CausalCheckResult>;

const ROWS_PER_YIELD = 16_384;
const MIN_ROWS_PER_YIELD = 64;
/**
 * The number of vector clock entries merged between yields, and the most that may be stored (1 GB).
 */
const CLOCK_ENTRIES_PER_YIELD = 1_048_576;
const MAX_CLOCK_ENTRIES = 0x1000_0000;

const always = (): boolean => true;

/**
 * CC of Bouajjani, Enea, Guerraoui & Hamza (POPL 2017, section 3.1), by the bad patterns of its
 * table 2: ThinAirRead, CyclicCO, WriteCOInitRead, WriteCORead.
 */
export const checkWeakCausal: CausalCheck = (history, budget) => checkCausalPasts(history, 'weak', budget);

/**
 * CCv of Bouajjani et al. (POPL 2017): in addition to CC, causal order and the write orderings
 * required by reads must be acyclic (CyclicCF). An ordering is added only if the current
 * topological order violates it, and the next round respects it. Every round but the last adds a
 * new, necessary ordering, so a cycle proves a violation, and a round that adds none has found an
 * arbitration order. Causal pasts do not depend on the order and are computed once.
 */
export const checkCausalConvergence: CausalCheck = (history, budget) => checkCausalPasts(history, 'convergent', budget);

function* checkCausalPasts(
  history: EffectiveHistory,
  variant: CausalVariant,
  budget: StepBudget,
): Generator<CheckProgress, CausalCheckResult> {
  const thinAirRead = findThinAirRead(history);
  if (thinAirRead !== undefined) return thinAirRead;

  const clocks = yield* computeVectorClocks(history, budget);
  if (clocks === 'gave-up') return 'gave-up';
  const edges = new WriteOrderEdges();
  if (!clocks.complete) return refuteByCausalCycle({ history, edges, followsSource: always }, clocks);

  // A scan can add orderings between writes. Sort again with those, until a scan adds none.
  const graph: CausalGraph = { history, edges, indexInOrder: clocks.indexInOrder, followsSource: always };
  const scan = new MissedWriteScan(history, clocks, variant, edges);
  let sort: TopologicalSort = clocks;
  for (;;) {
    const edgesBefore = edges.count;
    scan.begin(sort);
    for (let ended = false; !ended; ) {
      const stepsBefore = scan.steps;
      ended = scan.advance(ROWS_PER_YIELD);
      budget.steps -= ROWS_PER_YIELD + scan.steps - stepsBefore;
      if (scan.missedWrite !== undefined) return refuteByMissedWrite(graph, scan.missedWrite);
      if (budget.steps < 0) return 'gave-up';
      yield { done: history.count, of: history.count };
    }
    if (edges.count === edgesBefore) return { order: sort.order };

    // The first order came with the clocks, which ignore the edges. All later rounds share one sort that respects them.
    if (sort instanceof ConstrainedSort) sort.restart();
    else sort = new ConstrainedSort(history, edges, undefined);
    while (!sort.advance(ROWS_PER_YIELD)) yield { done: history.count, of: history.count };
    budget.steps -= history.count;
    if (!sort.complete) return refuteByOrderingCycle(graph, sort, undefined, 'causality');
  }
}

/** The clocks are incomplete if causality has a cycle. */
function* computeVectorClocks(
  history: EffectiveHistory,
  budget: StepBudget,
): Generator<CheckProgress, VectorClocks | 'gave-up'> {
  const clocks = new VectorClocks(history);
  // Process fewer rows per chunk if the vector clocks are wide.
  const affordableRows = Math.floor(CLOCK_ENTRIES_PER_YIELD / Math.max(1, history.width));
  const chunk = Math.max(MIN_ROWS_PER_YIELD, Math.min(ROWS_PER_YIELD, affordableRows));
  for (let ended = false; !ended; ) {
    const workBefore = clocks.placedCount + clocks.steps;
    ended = clocks.advance(chunk);
    budget.steps -= clocks.placedCount + clocks.steps - workBefore;
    if (budget.steps < 0) return 'gave-up';
    if (clocks.entries.length > MAX_CLOCK_ENTRIES) {
      budget.limitMet = vectorClockLimit(MAX_CLOCK_ENTRIES);
      return 'gave-up';
    }
    yield { done: clocks.placedCount, of: history.count };
  }
  return clocks;
}

function refuteByMissedWrite(graph: CausalGraph, missedWrite: MissedWrite): Refutation {
  const { source, write, read } = missedWrite;
  const violation: CausalViolation = { kind: 'missed-write', ...missedWrite };
  if (source === INITIAL_STATE)
    return buildRefutation(graph, requirePath(graph, write, read, NO_EDGES), [read, write], violation);

  const steps = [...requirePath(graph, source, write, NO_EDGES), ...requirePath(graph, write, read, NO_EDGES)];
  return buildRefutation(graph, steps, [read, write, source], violation);
}

/**
 * Checks causal memory (Ahamad, Neiger, Burns, Kohli & Hutto 1995; CM of POPL 2017) or, with `own`,
 * PRAM (Lipton & Sandberg 1988), by building a view for each process: an order of all writes and
 * its own reads in which those reads return the latest write. A failed attempt adds
 * orderings that the next attempt respects. They hold in every valid view, so a cycle proves a
 * violation (CyclicHB, or WriteHBInitRead for a read of the initial value).
 */
export const createViewCheck = (scope: ReadsFromScope): CausalCheck =>
  function* (history, budget) {
    const thinAirRead = findThinAirRead(history);
    if (thinAirRead !== undefined) return thinAirRead;

    // In causal memory all views respect causal order, so one sort serves as the first attempt of each.
    let causalOrder: Int32Array | undefined;
    if (scope === 'all') {
      const edges = new WriteOrderEdges();
      const sort = new ConstrainedSort(history, edges, undefined);
      sort.advance(history.columns.count);
      budget.steps -= history.count;
      if (budget.steps < 0) return 'gave-up';
      if (!sort.complete) return refuteByCausalCycle({ history, edges, followsSource: always }, sort);
      causalOrder = sort.order;
    }

    const chainCount = history.first.length;
    for (let chain = 0; chain < chainCount; chain++) {
      const ownRows = observerRows(history, chain);
      if (ownRows === undefined) continue;

      // PRAM requires only the process's own reads to follow their sources. Undefined stands for all reads.
      const constrained = scope === 'own' ? flagRows(history, ownRows) : undefined;
      const result = yield* checkView(history, ownRows, constrained, causalOrder, budget);
      if (result !== undefined) return scope === 'all' ? yield* preferWeakRefutation(history, result, budget) : result;
      yield { done: chain + 1, of: chainCount };
    }
    return {};
  };

/**
 * A weak-causal violation holds in every view and involves fewer operations, which leaves fewer
 * reads-from assignments to try.
 */
function* preferWeakRefutation(
  history: EffectiveHistory,
  result: CausalCheckResult,
  budget: StepBudget,
): Generator<CheckProgress, CausalCheckResult> {
  if (result === 'gave-up') return result;
  const weak = yield* checkWeakCausal(history, budget);
  return isRefutation(weak) ? weak : result;
}

function flagRows({ columns }: EffectiveHistory, rows: Int32Array): Uint8Array {
  const flags = new Uint8Array(columns.count);
  for (const row of rows) flags[row] = 1;
  return flags;
}

/** Returns undefined if the process has a valid view. If `firstOrder` is given, the first attempt needs no sort. */
function* checkView(
  history: EffectiveHistory,
  ownRows: Int32Array,
  constrained: ConstrainedRows,
  firstOrder: Int32Array | undefined,
  budget: StepBudget,
): Generator<CheckProgress, CausalCheckResult | undefined> {
  const edges = new WriteOrderEdges();
  const graph: CausalGraph = {
    history,
    edges,
    followsSource: (row) => constrained === undefined || constrained[row] === 1,
  };
  const process = history.columns.process[ownRows[0]];

  let order = firstOrder;
  for (;;) {
    if (order === undefined) {
      const sort = new ConstrainedSort(history, edges, constrained);
      sort.advance(history.columns.count);
      budget.steps -= history.count;
      if (!sort.complete)
        return edges.count === 0
          ? refuteByCausalCycle(graph, sort)
          : refuteByOrderingCycle(graph, sort, process, 'edges');
      order = sort.order;
    }

    const edgesBefore = edges.count;
    const view = new ProcessView(history, ownRows, edges, constrained);
    const addedEdges = view.addRequiredEdges(order);
    budget.steps -= view.steps + history.count;
    if (view.staleInitialRead !== undefined) {
      const { read, write } = view.staleInitialRead;
      const path = requirePath(graph, write, read, edgesBefore);
      return buildRefutation(graph, path, [read, write], { kind: 'stale-initial-read', read, write });
    }
    if (budget.steps < 0) return 'gave-up';
    if (addedEdges === 0) return undefined;

    // The order violates the new edges.
    order = undefined;
    yield { done: 0, of: 1 };
  }
}

/**
 * The operations that one process's view must explain: a program-order chain, preceded by the
 * process's earlier operations if the chain branches off another. Undefined if the chain has no
 * reads.
 */
function observerRows({ first, next, predecessor, source }: EffectiveHistory, chain: number): Int32Array | undefined {
  let last = NONE;
  let hasRead = false;
  for (let row = first[chain]; row !== NONE; row = next[row]) {
    last = row;
    hasRead ||= source[row] !== NOT_A_READ;
  }
  if (!hasRead) return undefined;

  const rows: number[] = [];
  for (let row = last; row !== NONE; row = predecessor[row]) rows.push(row);
  return Int32Array.from(rows.reverse());
}

/** Finds a read of a value that was never written. */
function findThinAirRead({ source, chain, columns }: EffectiveHistory): Refutation | undefined {
  for (let i = 0; i < columns.count; i++) {
    if (source[i] === THIN_AIR && chain[i] !== NONE)
      return { collectRows: () => [i], violation: { kind: 'thin-air', read: i } };
  }
  return undefined;
}

/** Explains a cycle of program order and reads-from edges. */
function refuteByCausalCycle(graph: CausalGraph, sort: TopologicalSort): Refutation {
  const steps = findBlockingCycle(sort, graph.history);
  const step = steps.find(({ from, to }) => graph.history.source[to] === from);
  if (step === undefined) throw new Error('program order alone cannot form a cycle: the sequence lost an operation');
  return buildRefutation(graph, steps, [], { kind: 'causal-cycle', read: step.to, source: step.from });
}

function refuteByOrderingCycle(
  graph: CausalGraph,
  sort: TopologicalSort,
  process: number | undefined,
  justifyBy: Justification,
): Refutation {
  const steps = findBlockingCycle(sort, graph.history);
  const orders = steps.map(({ from, to, edge }) => ({ from, to, by: edge === NONE ? NONE : graph.edges.by[edge] }));
  return {
    collectRows: () => [...collectProofRows(graph, steps, justifyBy)],
    violation: { kind: 'ordering-cycle', process, orders },
  };
}

function buildRefutation(
  graph: CausalGraph,
  steps: readonly PathStep[],
  rows: readonly number[],
  violation: CausalViolation,
): Refutation {
  return { collectRows: () => [...new Set([...collectProofRows(graph, steps, 'edges'), ...rows])], violation };
}

/** Like `findCausalPath`, for a path that is known to exist. */
function requirePath(graph: CausalGraph, from: number, to: number, edgeLimit: number): readonly PathStep[] {
  const steps = findCausalPath(graph, from, to, edgeLimit);
  if (steps === undefined) throw new Error('no path from a causal predecessor: a vector clock is too high');
  return steps;
}
