import type { CheckProgress } from '../../model.ts';
import type { TransactionAnalysis } from '../analysis.ts';
import type { AnomalyCollector } from '../anomalies.ts';
import { type ExplanationClause, formatKey, formatMicroOpValue, formatTxnId, microOpsOf } from '../explain/format.ts';
import { buildDependencyGraph, EdgeList, WR, WW } from '../graph/dependency-graph.ts';
import { findShortCycle } from '../graph/short-cycle.ts';
import type { Dependency } from '../graph/shortest-paths.ts';
import { topologicalSort } from '../graph/topological-sort.ts';
import type { AppendOrder } from '../lists/append-orders.ts';
import { listElementsOf } from '../lists/versions.ts';
import { isRead, isUpdate, transactionOf } from '../transaction-history.ts';

// A transaction depends on another if it overwrote that one's write (ww) or read it (wr). G0 is a cycle of ww
// dependencies, and G1c a cycle that also has a wr dependency. For example, two transactions that read each other's
// writes form a G1c cycle. `m` is a micro-operation: one read, write or append of a transaction.
//
// `history.txns` holds the micro-operations, in columns. `orders` has an `AppendOrder` for each key: `elements` is its
// longest read, without those that were aborted or never appended, and `agreed` is true if no read conflicts with that.

/**
 * Reports a G0 cycle or, under read committed, a G1c cycle; without one, returns a commit order.
 * Under read committed, reads need not be repeatable, so every read adds a dependency, not only a
 * transaction's first of each key. Under read uncommitted, only writes add one.
 */
export function* checkFlowCycles(
  analysis: TransactionAnalysis,
  orders: readonly AppendOrder[],
  isReadCommitted: boolean,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, Int32Array | undefined> {
  const { history } = analysis;
  const priorWrites = yield* findPriorWrites(analysis, orders);
  const edges = new EdgeList(history.count);
  for (let m = 0; m < priorWrites.length; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: priorWrites.length };
    if (priorWrites[m] < 0) continue;
    const kind = isUpdate(history, m) ? WW : WR;
    if (isReadCommitted || kind === WW)
      edges.add(transactionOf(history, priorWrites[m]), transactionOf(history, m), kind);
  }

  const graph = yield* buildDependencyGraph(edges);
  const order = yield* topologicalSort(graph);
  if (order !== undefined) return order;

  const writeCycle = yield* findShortCycle(graph, WW);
  const steps = writeCycle ?? (yield* findShortCycle(graph, WW | WR)) ?? [];
  const clauses = steps.map((step) => explainStep(analysis, orders, priorWrites, step));
  anomalies.add(writeCycle === undefined ? 'G1c' : 'G0', () => ({
    rows: [...steps.map(({ from }) => history.row[from]), ...clauses.flatMap(({ rows }) => rows)],
    reason: clauses.map(({ text }) => text).join('; '),
  }));
  return undefined;
}

/**
 * For each read, the write that it observed; for each write, a write that it follows. -1 if unknown.
 *
 * If a key's values repeat (a write of nil repeats the initial one), a read does not identify its write, so that key is
 * left to the search in commit-order.ts.
 */
function* findPriorWrites(
  { history, writers, registers, isList }: TransactionAnalysis,
  orders: readonly AppendOrder[],
): Generator<CheckProgress, Int32Array> {
  const microOpCount = history.txns.f.length;
  const priorWrites = new Int32Array(microOpCount).fill(-1);
  // The non-aborted write of a value, or -1. An empty list has no last element, and so no writer.
  const writerOf = (key: number, code: number | undefined): number =>
    code === undefined ? -1 : writers.byValue.get(key, code);
  const hasRepeatedValues = (key: number): boolean => writers.distinct[key] === 0;

  for (let m = 0; m < priorWrites.length; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: priorWrites.length };
    const key = history.txns.key[m];
    const isAborted = transactionOf(history, m) < 0;
    if (hasRepeatedValues(key) || isAborted) continue;

    if (isRead(history, m)) {
      const newest = isList[key] === 1 ? listElementsOf(history, m).at(-1) : history.txns.value[m];
      priorWrites[m] = writerOf(key, newest);
    }

    // If a transaction's first access to a register is a read, its last write to it (`overwrite`) follows the write
    // that the read saw (`source`). Both are recorded under the read, `m`, and are negative if there is none.
    const overwrite = registers.overwrite[m];
    const source = registers.source[m];
    if (overwrite >= 0 && source >= 0) priorWrites[overwrite] = source;

    // An append that is missing from the longest read must follow all of it, unless a conflicting read may show
    // otherwise. The next loop replaces this default for the appends that are in it.
    const isAppend = isList[key] === 1 && isUpdate(history, m);
    if (isAppend && orders[key].agreed) priorWrites[m] = writerOf(key, orders[key].elements.at(-1));
  }

  for (const [key, { elements }] of orders.entries()) {
    if ((key & 0xff) === 0) yield { done: key, of: orders.length };
    if (hasRepeatedValues(key)) continue;
    // The longest read gives the order of its own elements even if other reads conflict with it. Each has a writer, and
    // follows the one before. Go backwards, so that the first position of a duplicated element wins.
    for (let p = elements.length - 1; p >= 0; p--)
      priorWrites[writerOf(key, elements[p])] = p === 0 ? -1 : writerOf(key, elements[p - 1]);
  }
  return priorWrites;
}

function explainStep(
  { history, isList }: TransactionAnalysis,
  orders: readonly AppendOrder[],
  priorWrites: Int32Array,
  { from, to, kind }: Dependency,
): ExplanationClause {
  const m = [...microOpsOf(history, to)].find(
    (microOp) =>
      priorWrites[microOp] >= 0 &&
      transactionOf(history, priorWrites[microOp]) === from &&
      isUpdate(history, microOp) === (kind === WW),
  );
  if (m === undefined) throw new Error('an edge in the dependency graph has no explanation');

  const key = history.txns.key[m];
  const keyName = formatKey(history, m);
  const earlier = formatTxnId(history, priorWrites[m]);
  const earlierValue = formatMicroOpValue(history, priorWrites[m]);
  const later = formatTxnId(history, m);

  if (isList[key] === 0) {
    const overwrite = kind === WW ? `, and overwrote it with ${formatMicroOpValue(history, m)}` : '';
    return { text: `${later} read ${earlierValue} from ${keyName}, which ${earlier} wrote${overwrite}`, rows: [] };
  }
  if (kind === WR) return { text: `${later} read ${earlierValue} in ${keyName}, which ${earlier} appended`, rows: [] };
  return {
    text: `${earlier} appended ${earlierValue} to ${keyName} before ${later} appended ${formatMicroOpValue(history, m)}`,
    rows: [history.rowOf[orders[key].read]],
  };
}
