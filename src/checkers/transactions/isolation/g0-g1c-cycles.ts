import { NO_VALUE } from '../../../history/value-dictionary.ts';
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

/**
 * Reports a G0 cycle or, if reads must be `committed`, a G1c cycle; without one, returns a commit
 * order. Reads need not be repeatable at these levels, so every read adds a dependency, not only a
 * transaction's first of each key.
 */
export function* checkFlowCycles(
  analysis: TransactionAnalysis,
  orders: readonly AppendOrder[],
  committed: boolean,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, Int32Array | undefined> {
  const { history } = analysis;
  const sources = yield* findSources(analysis, orders);
  const edges = new EdgeList(history.count);
  for (let m = 0; m < sources.length; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: sources.length };
    if (sources[m] >= 0 && (committed || isUpdate(history, m)))
      edges.add(transactionOf(history, sources[m]), transactionOf(history, m), isUpdate(history, m) ? WW : WR);
  }
  const graph = yield* buildDependencyGraph(edges);
  const order = yield* topologicalSort(graph);
  if (order !== undefined) return order;
  const writeCycle = yield* findShortCycle(graph, WW);
  const steps = writeCycle ?? (yield* findShortCycle(graph, WW | WR)) ?? [];
  const clauses = steps.map((step) => explain(analysis, orders, sources, step));
  anomalies.add(writeCycle === undefined ? 'G1c' : 'G0', () => ({
    rows: [...steps.map(({ from }) => history.row[from]), ...clauses.flatMap(({ rows }) => rows)],
    reason: clauses.map(({ text }) => text).join('; '),
  }));
  return undefined;
}

/**
 * For each read, the write that it observed; for each write, a write that it follows. -1 if
 * unknown.
 */
function* findSources(
  { history, writers, registers, isList }: TransactionAnalysis,
  orders: readonly AppendOrder[],
): Generator<CheckProgress, Int32Array> {
  const sources = new Int32Array(history.txns.f.length).fill(-1);
  const writerOf = (key: number, code: number = NO_VALUE): number => writers.byValue.get(key, code);
  for (let m = 0; m < sources.length; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: sources.length };
    const key = history.txns.key[m];
    if (writers.distinct[key] === 0 || transactionOf(history, m) < 0) continue;

    if (isRead(history, m)) {
      const newest = isList[key] === 1 ? listElementsOf(history, m).at(-1) : history.txns.value[m];
      sources[m] = writerOf(key, newest);
    }

    // A transaction's write to a register follows the version that it read first.
    const overwrite = registers.overwrite[m];
    if (overwrite >= 0 && registers.source[m] >= 0) sources[overwrite] = registers.source[m];

    // An append that no read observed must follow the list's last observed append. The next loop
    // overwrites this default for observed appends.
    const isAppend = isList[key] === 1 && isUpdate(history, m);
    if (isAppend && orders[key].agreed) sources[m] = writerOf(key, orders[key].elements.at(-1));
  }

  for (const [key, { elements }] of orders.entries()) {
    if ((key & 0xff) === 0) yield { done: key, of: orders.length };
    if (writers.distinct[key] === 0) continue;
    for (let p = elements.length - 1; p >= 0; p--) sources[writerOf(key, elements[p])] = writerOf(key, elements[p - 1]);
  }
  return sources;
}

function explain(
  { history, isList }: TransactionAnalysis,
  orders: readonly AppendOrder[],
  sources: Int32Array,
  { from, to, kind }: Dependency,
): ExplanationClause {
  const m = [...microOpsOf(history, to)].find(
    (microOp) =>
      sources[microOp] >= 0 &&
      transactionOf(history, sources[microOp]) === from &&
      isUpdate(history, microOp) === (kind === WW),
  );
  if (m === undefined) throw new Error('an edge in the dependency graph has no explanation');
  const key = history.txns.key[m];
  const [writer, written] = [formatTxnId(history, sources[m]), formatMicroOpValue(history, sources[m])];
  if (isList[key] === 0) {
    const overwrite = kind === WW ? `, and overwrote it with ${formatMicroOpValue(history, m)}` : '';
    return {
      text: `${formatTxnId(history, m)} read ${written} from ${formatKey(history, m)}, which ${writer} wrote${overwrite}`,
      rows: [],
    };
  }
  if (kind === WR)
    return {
      text: `${formatTxnId(history, m)} read ${written} in ${formatKey(history, m)}, which ${writer} appended`,
      rows: [],
    };
  return {
    text: `${writer} appended ${written} to ${formatKey(history, m)} before ${formatTxnId(history, m)} appended ${formatMicroOpValue(history, m)}`,
    rows: [history.rowOf[orders[key].read]],
  };
}
