import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  analyzeTransactions,
  collectDependencyEdges,
  type TransactionAnalysis,
} from '../../src/checkers/transactions/analysis.ts';
import { AnomalyCollector } from '../../src/checkers/transactions/anomalies.ts';
import { buildDependencyGraph, type DependencyGraph } from '../../src/checkers/transactions/graph/dependency-graph.ts';
import { topologicalSort } from '../../src/checkers/transactions/graph/topological-sort.ts';
import {
  type SaturatedGraph,
  saturateVersionOrder,
} from '../../src/checkers/transactions/search/infer-version-order.ts';
import { transactionOf } from '../../src/checkers/transactions/transaction-history.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import {
  anyTransactionsWithRandomReads,
  serializabilityOracle,
  simulateTransactions,
  type Txn,
  toTransactionHistory,
} from './helpers/transaction-histories.ts';

/** Saturates the dependency graph. Returns undefined if it has a cycle before saturation. */
function inferOrder(
  txns: readonly Txn[],
  windows?: readonly number[],
): { readonly known: TransactionAnalysis; readonly found: SaturatedGraph } | undefined {
  const known = runToCompletion(analyzeTransactions(toTransactionHistory('rw-register', txns), new AnomalyCollector()));
  const edges = runToCompletion(collectDependencyEdges(known, false));
  const graph = runToCompletion(buildDependencyGraph(edges));
  const order = runToCompletion(topologicalSort(graph));
  return order === undefined
    ? undefined
    : { known, found: runToCompletion(saturateVersionOrder(known, edges, graph, order, { steps: 1e9 }, windows)) };
}

/** The set of nodes reachable from each node. */
function closure({ nodes, start, to }: DependencyGraph, order: Int32Array): readonly Set<number>[] {
  const after = Array.from({ length: nodes }, () => new Set<number>());
  for (const v of order.toReversed()) {
    for (const w of to.subarray(start[v], start[v + 1]))
      for (const descendant of [w, ...(after[w] as Set<number>)]) after[v]?.add(descendant);
  }
  return after;
}

/**
 * The writer and readers of each version, by key. Omits versions that may not have been committed.
 */
function versionsOf({
  history,
  versions,
}: TransactionAnalysis): readonly (readonly { readonly writer: number; readonly readers: readonly number[] }[])[] {
  const chain = (first: number, next: Int32Array): number[] => {
    const found: number[] = [];
    for (let m = first; m >= 0; m = next[m] as number) found.push(m);
    return found;
  };
  return Array.from(versions.firstVersion, (last) =>
    chain(last, versions.nextVersion)
      .filter((v) => history.committed[transactionOf(history, v)] === 1)
      .map((v) => ({
        writer: transactionOf(history, v),
        readers: chain(versions.firstRead[v] as number, versions.nextRead).map((m) => transactionOf(history, m)),
      })),
  );
}

/**
 * True if, whenever one version precedes another, its writer and readers all precede the other's
 * writer.
 */
function isComplete(known: TransactionAnalysis, graph: DependencyGraph, order: Int32Array): boolean {
  const after = closure(graph, order);
  const reaches = (a: number, b: number): boolean => a === b || after[a]?.has(b) === true;
  return versionsOf(known).every((versions) =>
    versions.every((u) =>
      versions.every((v) => {
        if (u === v || ![v.writer, ...v.readers].some((t) => t !== u.writer && reaches(u.writer, t))) return true;
        return [u.writer, ...u.readers].every((t) => reaches(t, v.writer));
      }),
    ),
  );
}

describe('version order inference', () => {
  it('finds a cycle only if the history is not serializable', () => {
    fc.assert(
      fc.property(anyTransactionsWithRandomReads(6), (txns) => {
        if (inferOrder(txns)?.found.order === undefined) expect(serializabilityOracle(txns, false)).toBe(false);
      }),
      { numRuns: 150 },
    );
  });

  it('reaches a fixed point', () => {
    fc.assert(
      fc.property(anyTransactionsWithRandomReads(9), (txns) => {
        const { known, found } = inferOrder(txns) ?? {};
        if (known !== undefined && found?.order !== undefined)
          expect(isComplete(known, found.graph, found.order)).toBe(true);
      }),
      { numRuns: 300 },
    );
  });

  it.each([1, 2])('reaches a fixed point without a cycle on a long valid history (seed %i)', (seed) => {
    const { known, found } = inferOrder(simulateTransactions(150, 6, seed)) as NonNullable<
      ReturnType<typeof inferOrder>
    >;
    expect(found.orders.earlier.length).toBeGreaterThan(50);
    expect(isComplete(known, found.graph, found.order as Int32Array)).toBe(true);
  });

  it.each([32, 64])('infers a subset of the full result with a window of %i', (window) => {
    const txns = simulateTransactions(200, 6, 1);
    const whole = inferOrder(txns) as NonNullable<ReturnType<typeof inferOrder>>;
    const part = inferOrder(txns, [window]) as NonNullable<ReturnType<typeof inferOrder>>;
    const after = closure(whole.found.graph, whole.found.order as Int32Array);
    const { earlier, later } = part.found.orders;
    expect(earlier.length).toBeGreaterThan(100);
    for (const [i, u] of earlier.entries())
      expect(
        after[transactionOf(part.known.history, u)]?.has(transactionOf(part.known.history, later[i] as number)),
      ).toBe(true);
  });
});
