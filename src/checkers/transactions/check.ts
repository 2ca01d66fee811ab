import type { CheckerOptions, CheckProgress, TypedHistory, Verdict } from '../model.ts';
import { prefixExplanation } from '../shared/explanation.ts';
import { limitOf, type StepBudget, undecidedAt } from '../shared/search-limits.ts';
import { analyzeTransactions, collectDependencyEdges, type TransactionAnalysis } from './analysis.ts';
import { AnomalyCollector } from './anomalies.ts';
import { type ExplanationClause, formatRowId } from './explain/format.ts';
import { type SubhistoryChecker, shrinkTransactions } from './explain/shrink.ts';
import { findLongestValidPrefix } from './explain/valid-prefix.ts';
import { findAnomalyCycles } from './graph/cycles.ts';
import { buildDependencyGraph, type DependencyGraph, REAL_TIME_EDGE } from './graph/dependency-graph.ts';
import type { Dependency } from './graph/shortest-paths.ts';
import { topologicalSort } from './graph/topological-sort.ts';
import { explainListDependency } from './lists/explain.ts';
import { explainRealTimeDependency, explainRegisterDependency } from './registers/explain.ts';
import { InferenceExplainer } from './registers/inferred-version-orders.ts';
import { findSerialization } from './search/find-order.ts';
import { extractTransactions, type TransactionSubhistory, wholeHistory } from './subhistory.ts';
import type { TransactionHistory } from './transaction-history.ts';

/** When this budget runs out, the smallest counterexample so far is reported. */
export const SHRINK_STEP_BUDGET = 1_000_000;

/**
 * Checks serializability, or strict serializability with `realTime`. Reads reveal dependencies
 * between transactions, and any contradiction among them is an anomaly. Without one, the verdict is
 * valid only after a serial order has been found and replayed. For lists with distinct elements,
 * any topological order works. Register reads leave the version order open, so it is inferred if
 * possible and otherwise searched for within the budget.
 *
 * The dependency graph is Elle's (Kingsbury & Alvaro, PVLDB 14(3), 2020). For example, if T reads
 * x = nil and writes y, and U reads y = nil and writes x, each missed the other's write and must
 * precede it. That cycle is the anomaly G2-item.
 */
export function* checkSerializability(
  recorded: TypedHistory,
  options: CheckerOptions,
  realTime: boolean,
): Generator<CheckProgress, Verdict> {
  const check: SubhistoryChecker = function* (part, steps) {
    return (yield* decide(part, { steps }, realTime)).verdict;
  };
  const { verdict, part } = yield* decide(recorded, options, realTime);
  if (verdict.valid !== false || options.verdictOnly === true) return verdict;

  const explained = part === undefined ? verdict : yield* shrinkVerdict(part, verdict, check, options.steps, realTime);
  if (!realTime) return explained;
  const validPrefix = yield* findLongestValidPrefix(recorded, explained.witness ?? [], check);
  return { ...explained, ...validPrefix };
}

/** Shrinks an invalid subhistory and returns the verdict for the result. */
function* shrinkVerdict(
  part: TransactionSubhistory,
  verdict: Verdict,
  check: SubhistoryChecker,
  steps: number,
  realTime: boolean,
): Generator<CheckProgress, Verdict> {
  const minimal = yield* shrinkTransactions(part, check, { steps: SHRINK_STEP_BUDGET }, realTime);
  const explained = yield* check(minimal.recorded, steps);
  if (explained.valid !== false) return verdict;
  return { ...explained, witness: minimal.rows };
}

/**
 * A verdict and, if the violation was found by inference or exhaustive search, an invalid
 * subhistory to shrink.
 */
interface Decision {
  readonly verdict: Verdict;
  readonly part?: TransactionSubhistory;
}

function* decide(
  recorded: TypedHistory,
  options: CheckerOptions,
  realTime: boolean,
): Generator<CheckProgress, Decision> {
  const anomalies = new AnomalyCollector();
  const analysis = yield* analyzeTransactions(recorded, anomalies);
  const { history } = analysis;
  const edges = yield* collectDependencyEdges(analysis, realTime);
  const graph = yield* buildDependencyGraph(edges);
  const order = yield* topologicalSort(graph);
  if (order === undefined) yield* reportCycles(analysis, graph, realTime, anomalies);
  if (!anomalies.isEmpty || order === undefined) return { verdict: invalidVerdict(anomalies) };

  const budget: StepBudget = { steps: options.steps };
  const result = yield* findSerialization(analysis, { edges, graph, order }, realTime, budget);
  switch (result.kind) {
    case 'order':
      return { verdict: validVerdict(history, result.order, options.order === true) };
    case 'open':
      return { verdict: undecidedAt(limitOf(budget), 'no anomaly or valid order was found') };
    case 'none':
      return { verdict: noOrderVerdict(history, anomalies), part: wholeHistory(recorded) };
    case 'cycle': {
      const supportingRows = (step: Dependency): readonly number[] => explainDependency(analysis, step, new Set()).rows;
      const explainer = new InferenceExplainer(analysis, result.graph, result.orders, supportingRows);
      yield* reportCycles(analysis, result.graph, realTime, anomalies, explainer);
      const verdict = invalidVerdict(anomalies);
      return { verdict, part: yield* extractTransactions(recorded, verdict.witness ?? [], realTime) };
    }
  }
}

/** `order` lists transactions, which the verdict gives as rows. */
export function validVerdict(history: TransactionHistory, order: Int32Array, includesOrder: boolean): Verdict {
  if (!includesOrder) return { valid: true };
  return { valid: true, order: Array.from(order, (t) => history.row[t]) };
}

function noOrderVerdict(history: TransactionHistory, anomalies: AnomalyCollector): Verdict {
  anomalies.add('no-order', () => ({
    rows: Array.from(history.row),
    reason: 'no serial order of these transactions explains all their reads',
  }));
  return invalidVerdict(anomalies);
}

/** Records an explained anomaly for each cycle found in the dependency graph. */
export function* reportCycles(
  analysis: TransactionAnalysis,
  graph: DependencyGraph,
  realTime: boolean,
  anomalies: AnomalyCollector,
  explainer?: InferenceExplainer,
): Generator<CheckProgress, void> {
  const { history } = analysis;
  for (const { name, steps } of yield* findAnomalyCycles(history, graph, realTime)) {
    anomalies.add(name, () => {
      const rows = steps.map(({ from }) => history.row[from]);
      const citedRows = new Set(rows);
      const clauses = steps.map((step) => explainer?.explain(step) ?? explainDependency(analysis, step, citedRows));
      return {
        rows: [...rows, ...clauses.flatMap((clause) => clause.rows)],
        reason: clauses.map(({ text }) => text).join('; '),
      };
    });
  }
}

/** Explains one edge of a dependency cycle. `citedRows` are already part of the witness. */
export function explainDependency(
  { history, lists, writers, registers, versions, spans }: TransactionAnalysis,
  step: Dependency,
  citedRows: ReadonlySet<number>,
): ExplanationClause {
  if (step.kind === REAL_TIME_EDGE)
    return {
      text: `${formatRowId(history, history.row[step.from])} had ended before ${formatRowId(history, history.row[step.to])} began`,
      rows: [],
    };
  const clause =
    explainListDependency(history, lists, writers, step, citedRows) ??
    explainRegisterDependency(history, registers, step) ??
    explainRealTimeDependency(history, registers, versions, spans, step);
  if (clause === undefined) throw new Error('an edge in the dependency graph has no explanation');
  return clause;
}

/** Explains the simplest anomaly found, and counts them all. There must be at least one. */
export function invalidVerdict(anomalies: AnomalyCollector): Verdict {
  const { first } = anomalies;
  if (first === undefined) throw new Error('no cycle was found in a cyclic graph');
  const witness = [...new Set(first.rows)].sort((a, b) => a - b);
  return { valid: false, witness, ...prefixExplanation(`${first.name}: `, first), figures: anomalies.figures };
}
