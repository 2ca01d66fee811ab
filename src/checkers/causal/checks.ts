import type { CheckProgress } from '../model.ts';
import { THIN_AIR } from '../shared/reads-from.ts';
import { type StepBudget, vectorClockLimit } from '../shared/search-limits.ts';
import { type EffectiveHistory, NONE } from './effective-operations.ts';
import { type CausalGraph, collectProofRows, findBlockingCycle, findCausalPath, type PathStep } from './explain.ts';
import { type CausalVariant, type MissedWrite, MissedWriteScan } from './missed-writes.ts';
import { ConstrainedSort, ProcessView, type ReadsFromScope } from './process-views.ts';
import type { TopologicalSort } from './topological-sort.ts';
import { VectorClocks } from './vector-clocks.ts';
import { WriteOrderEdges } from './write-order-edges.ts';

/** The kind of violation found, and the rows involved. */
export type CausalViolation =
  | { readonly kind: 'thin-air'; readonly read: number }
  /** A read causally precedes the write that it read from. */
  | { readonly kind: 'circle'; readonly read: number; readonly source: number }
  | ({ readonly kind: 'overlooked' } & MissedWrite)
  /**
   * Orderings required by reads (`by`) form a cycle with causal or program order (`by` is `NONE`),
   * in one process's view or globally.
   */
  | { readonly kind: 'orders'; readonly process: number | undefined; readonly orders: readonly RequiredOrdering[] }
  /**
   * A read returned the initial value, but a write of its key precedes it in every view of its
   * process.
   */
  | { readonly kind: 'beginning'; readonly read: number; readonly write: number };

export interface RequiredOrdering {
  readonly from: number;
  readonly to: number;
  readonly by: number;
}

/** A set of operations that violates the model under the current reads-from assignment. */
interface Refutation {
  /** Lazy, because it takes a search for each write-order edge and many refutations are discarded. */
  collectRows(): readonly number[];
  readonly because: CausalViolation;
}

/**
 * A refutation, a success (with an explaining order if the model has one), or `out` if the step
 * budget ran out.
 */
export type CausalCheckResult = Refutation | { readonly order?: Int32Array } | 'out';

export type CausalCheck = (
  history: EffectiveHistory,
  budget: StepBudget,
) => Generator<CheckProgress, CausalCheckResult>;

const ROWS_PER_YIELD = 16_384;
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
  if (clocks === 'out') return 'out';
  const edges = new WriteOrderEdges();
  if (!clocks.complete) return refuteByCausalCycle({ history, edges, followsSource: always }, clocks);

  // A scan can add orderings between writes. Sort again with those, until a scan adds none.
  const graph: CausalGraph = { history, edges, at: clocks.at, followsSource: always };
  const scan = new MissedWriteScan(history, clocks, variant, edges);
  let sequence: TopologicalSort = clocks;
  for (;;) {
    const edgesBefore = edges.count;
    scan.begin(sequence);
    for (let ended = false; !ended; ) {
      const { steps } = scan;
      ended = scan.advance(ROWS_PER_YIELD);
      budget.steps -= ROWS_PER_YIELD + scan.steps - steps;
      if (scan.missedWrite !== undefined) return refuteByMissedWrite(graph, scan.missedWrite);
      if (budget.steps < 0) return 'out';
      yield { done: history.count, of: history.count };
    }
    if (edges.count === edgesBefore) return { order: sequence.order };

    if (sequence instanceof ConstrainedSort) sequence.restart();
    else sequence = new ConstrainedSort(history, edges, undefined);
    while (!sequence.advance(ROWS_PER_YIELD)) yield { done: history.count, of: history.count };
    budget.steps -= history.count;
    if (!sequence.complete) return refuteByOrderingCycle(graph, sequence, undefined, 'causality');
  }
}

/** The clocks are incomplete if causality has a cycle. */
function* computeVectorClocks(
  history: EffectiveHistory,
  budget: StepBudget,
): Generator<CheckProgress, VectorClocks | 'out'> {
  const clocks = new VectorClocks(history);
  // Process fewer rows per chunk if the vector clocks are wide.
  const affordableRows = Math.floor(CLOCK_ENTRIES_PER_YIELD / Math.max(1, history.width));
  const chunk = Math.max(64, Math.min(ROWS_PER_YIELD, affordableRows));
  for (let ended = false; !ended; ) {
    const { placedCount, steps } = clocks;
    ended = clocks.advance(chunk);
    budget.steps -= clocks.placedCount - placedCount + clocks.steps - steps;
    if (budget.steps < 0) return 'out';
    if (clocks.entries.length > MAX_CLOCK_ENTRIES) {
      budget.limitMet = vectorClockLimit(MAX_CLOCK_ENTRIES);
      return 'out';
    }
    yield { done: clocks.placedCount, of: history.count };
  }
  return clocks;
}

function refuteByMissedWrite(graph: CausalGraph, missedWrite: MissedWrite): Refutation {
  const { source, write, read } = missedWrite;
  const steps = [...(source < 0 ? [] : requirePath(graph, source, write, 0)), ...requirePath(graph, write, read, 0)];
  return buildRefutation(graph, steps, [read, write, ...(source < 0 ? [] : [source])], {
    kind: 'overlooked',
    ...missedWrite,
  });
}

/**
 * Checks causal memory (Ahamad, Neiger, Burns, Kohli & Hutto 1995; CM of POPL 2017) or, with `own`,
 * PRAM (Lipton & Sandberg 1988), by building a view for each process. A failed attempt adds
 * orderings that the next attempt respects. They hold in every valid view, so a cycle proves a
 * violation (CyclicHB, or WriteHBInitRead for a read of the initial value).
 */
export const createViewCheck = (scope: ReadsFromScope): CausalCheck =>
  function* (history, budget) {
    const thinAirRead = findThinAirRead(history);
    if (thinAirRead !== undefined) return thinAirRead;

    const noEdges = new WriteOrderEdges();
    const causal = scope === 'all' ? new ConstrainedSort(history, noEdges, undefined) : undefined;
    if (causal !== undefined) {
      causal.advance(history.columns.count);
      budget.steps -= history.count;
      if (budget.steps < 0) return 'out';
      if (!causal.complete) return refuteByCausalCycle({ history, edges: noEdges, followsSource: always }, causal);
    }

    const chainCount = history.first.length;
    for (let chain = 0; chain < chainCount; chain++) {
      const ownRows = observerRows(history, chain);
      if (ownRows === undefined) continue;
      const result = yield* checkView(history, ownRows, causal?.order, budget);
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
  if (result === 'out') return result;
  const weak = yield* checkWeakCausal(history, budget);
  return weak !== 'out' && 'because' in weak ? weak : result;
}

function* checkView(
  history: EffectiveHistory,
  ownRows: Int32Array,
  causal: Int32Array | undefined,
  budget: StepBudget,
): Generator<CheckProgress, CausalCheckResult | undefined> {
  const edges = new WriteOrderEdges();
  let constrained: Uint8Array | undefined;
  if (causal === undefined) {
    constrained = new Uint8Array(history.columns.count);
    for (const row of ownRows) constrained[row] = 1;
  }
  const graph: CausalGraph = {
    history,
    edges,
    followsSource: (row) => constrained === undefined || constrained[row] === 1,
  };
  const process = history.columns.process[ownRows[0]];
  for (let order = causal; ; order = undefined) {
    if (order === undefined) {
      const sequence = new ConstrainedSort(history, edges, constrained);
      sequence.advance(history.columns.count);
      budget.steps -= history.count;
      if (!sequence.complete)
        return edges.count === 0
          ? refuteByCausalCycle(graph, sequence)
          : refuteByOrderingCycle(graph, sequence, process, 'edges');
      order = sequence.order;
    }
    const edgeLimit = edges.count;
    const view = new ProcessView(history, ownRows, edges, constrained);
    const addedEdges = view.addRequiredEdges(order);
    budget.steps -= view.steps + history.count;
    if (view.staleInitialRead !== undefined) {
      const { read, write } = view.staleInitialRead;
      return buildRefutation(graph, requirePath(graph, write, read, edgeLimit), [read, write], {
        kind: 'beginning',
        read,
        write,
      });
    }
    if (budget.steps < 0) return 'out';
    if (addedEdges === 0) return undefined;
    yield { done: 0, of: 1 };
  }
}

/**
 * The operations that one process's view must explain: a program-order chain, preceded by the
 * process's earlier operations if the chain branches off another. Undefined if the chain has no
 * reads.
 */
function observerRows({ first, next, predecessor, source }: EffectiveHistory, chain: number): Int32Array | undefined {
  let last = first[chain];
  if (last === NONE) return undefined;
  let reads = source[last] >= THIN_AIR;
  for (let row = next[last]; row !== NONE; row = next[row]) {
    last = row;
    reads ||= source[row] >= THIN_AIR;
  }
  if (!reads) return undefined;
  const rows: number[] = [];
  for (let row = last; row !== NONE; row = predecessor[row]) rows.push(row);
  return Int32Array.from(rows.reverse());
}

/** Finds a read of a value that was never written. */
function findThinAirRead({ source, chain, columns }: EffectiveHistory): Refutation | undefined {
  for (let i = 0; i < columns.count; i++) {
    if (source[i] === THIN_AIR && chain[i] !== NONE)
      return { collectRows: () => [i], because: { kind: 'thin-air', read: i } };
  }
  return undefined;
}

/** Explains a cycle of program order and reads-from edges. */
function refuteByCausalCycle(graph: CausalGraph, sequence: TopologicalSort): Refutation {
  const steps = findBlockingCycle(sequence, graph.history);
  const step = steps.find(({ from, to }) => graph.history.source[to] === from);
  if (step === undefined) throw new Error('program order alone cannot form a cycle: the sequence lost an operation');
  return buildRefutation(graph, steps, [], { kind: 'circle', read: step.to, source: step.from });
}

function refuteByOrderingCycle(
  graph: CausalGraph,
  sequence: TopologicalSort,
  process: number | undefined,
  justifyBy: 'edges' | 'causality',
): Refutation {
  const steps = findBlockingCycle(sequence, graph.history);
  const orders = steps.map(({ from, to, edge }) => ({ from, to, by: edge === NONE ? NONE : graph.edges.by[edge] }));
  return {
    collectRows: () => [...collectProofRows(graph, steps, justifyBy)],
    because: { kind: 'orders', process, orders },
  };
}

function buildRefutation(
  graph: CausalGraph,
  steps: readonly PathStep[],
  rows: readonly number[],
  violation: CausalViolation,
): Refutation {
  return { collectRows: () => [...new Set([...collectProofRows(graph, steps, 'edges'), ...rows])], because: violation };
}

function requirePath(graph: CausalGraph, from: number, to: number, edgeLimit: number): readonly PathStep[] {
  const steps = findCausalPath(graph, from, to, edgeLimit);
  if (steps === undefined) throw new Error('no path from a causal predecessor: a vector clock is too high');
  return steps;
}
