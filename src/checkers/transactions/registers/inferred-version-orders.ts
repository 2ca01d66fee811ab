import { PairInterner } from '../../shared/pair-interner.ts';
import { type ExplanationClause, formatKey, formatMicroOpValue, formatRowId, microOpsOf } from '../explain/format.ts';
import { type DependencyGraph, INFERRED_EDGE, simplestKind } from '../graph/dependency-graph.ts';
import type { Dependency } from '../graph/shortest-paths.ts';
import { transactionOf } from '../transaction-history.ts';
import { installsVersion, type RegisterAnalysis } from './edges.ts';

// A version is a transaction's last write to a register. `saturateVersionOrder` infers that one version precedes
// another if the graph has a path from the first one's writer to a writer or reader of the second. It records that pair
// here, and adds edges to the second version's writer. Later paths may use those edges, so one pair can rest on earlier
// ones.

/**
 * Pairs of register versions whose order holds in every serialization, in the order they were
 * inferred.
 */
export class InferredVersionOrders {
  /**
   * For each pair: the earlier version, the later version, and a writer or reader of the later one
   * that is reachable from the earlier one's writer.
   */
  readonly earlier: number[] = [];
  readonly later: number[] = [];
  readonly reached: number[] = [];
  /**
   * For each version, the auxiliary node between its readers and the writers of later versions, and
   * the inverse map.
   */
  readonly auxNodeOf = new Map<number, number>();
  readonly versionOf = new Map<number, number>();
  private readonly pairs = new PairInterner();

  /** Records a pair. False if it was already known. */
  add(earlier: number, later: number, reached: number): boolean {
    if (this.pairs.add(earlier, later) < this.earlier.length) return false;
    this.earlier.push(earlier);
    this.later.push(later);
    this.reached.push(reached);
    return true;
  }

  /** The index of a pair, or -1. */
  find(earlier: number, later: number): number {
    return this.pairs.find(earlier, later);
  }
}

/**
 * A dependency and the index of the inferred version pair behind it, or -1 if it comes directly
 * from the history.
 */
interface Premise {
  readonly step: Dependency;
  readonly pair: number;
}

/**
 * Reconstructs the reasoning behind inferred version orders, as in "#3 read 1 in x before #2 wrote 2, since #1
 * (wrote 1) comes before #4 (read 2)".
 */
export class InferenceExplainer {
  private readonly analysis: RegisterAnalysis;
  private readonly graph: DependencyGraph;
  private readonly orders: InferredVersionOrders;
  private readonly rowsOf: (step: Dependency) => readonly number[];
  /** The search tree of `findPath`. All -1 between calls. */
  private readonly parent: Int32Array;

  /** `rowsOf` returns the rows that support a directly observed dependency. */
  constructor(
    analysis: RegisterAnalysis,
    graph: DependencyGraph,
    orders: InferredVersionOrders,
    rowsOf: (step: Dependency) => readonly number[],
  ) {
    this.analysis = analysis;
    this.graph = graph;
    this.orders = orders;
    this.rowsOf = rowsOf;
    this.parent = new Int32Array(graph.nodes).fill(-1);
  }

  /** Explains an inferred edge and lists all rows that it depends on. Undefined for other edges. */
  explain({ from, to, kind }: Dependency): ExplanationClause | undefined {
    if (kind !== INFERRED_EDGE) return undefined;
    const pair = this.pairBehindEdge(from, to, this.orders.earlier.length);
    if (pair < 0) return undefined;

    const { history } = this.analysis;
    const earlier = this.orders.earlier[pair];
    const later = this.orders.later[pair];
    const reached = this.orders.reached[pair];
    const writer = transactionOf(history, earlier);
    const name = (t: number): string => formatRowId(history, history.row[t]);
    const describeAccess = (t: number, version: number): string =>
      `${transactionOf(history, version) === t ? 'wrote' : 'read'} ${formatMicroOpValue(history, version)}`;

    const first = `${name(from)} ${describeAccess(from, earlier)} in ${formatKey(history, earlier)}`;
    const second = `${name(to)} wrote ${formatMicroOpValue(history, later)}`;
    const pathStart = writer === from ? 'it' : `${name(writer)} (${describeAccess(writer, earlier)})`;
    const pathEnd = reached === to ? 'it' : `${name(reached)} (${describeAccess(reached, later)})`;
    const text = `${first} before ${second}, since ${pathStart} comes before ${pathEnd}`;
    return { text, rows: this.supportingRows(pair) };
  }

  /** All rows needed to derive the order of a version pair. */
  private supportingRows(pair: number): readonly number[] {
    const { history } = this.analysis;
    const rows = new Set<number>();
    const seen = new Set([pair]);
    // The set doubles as a work list: iteration also visits the pairs added below.
    for (const current of seen) {
      const earlierWriter = transactionOf(history, this.orders.earlier[current]);
      const laterWriter = transactionOf(history, this.orders.later[current]);
      const reached = this.orders.reached[current];
      for (const t of [earlierWriter, laterWriter, reached]) rows.add(history.row[t]);

      for (const { step, pair: premisePair } of this.findPath(earlierWriter, reached, current)) {
        rows.add(history.row[step.to]);
        if (premisePair >= 0) seen.add(premisePair);
        else for (const row of this.rowsOf(step)) rows.add(row);
      }
    }
    return [...rows];
  }

  /** A shortest path over the edges that existed before `pair` was inferred. */
  private findPath(source: number, target: number, pair: number): readonly Premise[] {
    const { graph, parent } = this;
    const { start, to } = graph;
    const queue = [source];
    parent[source] = source;
    for (let i = 0; i < queue.length && parent[target] === -1; i++) {
      const v = queue[i];
      for (let e = start[v]; e < start[v + 1]; e++) {
        const w = to[e];
        if (parent[w] !== -1 || !this.existedBefore(v, e, pair)) continue;
        parent[w] = v;
        queue.push(w);
      }
    }

    const nodes: number[] = [];
    for (let v = target; v !== source; v = parent[v]) nodes.push(v);
    nodes.push(source);
    for (const v of queue) parent[v] = -1;
    return this.toPremises(nodes.reverse(), pair);
  }

  /** True if edge `e`, which leaves node `v`, existed before `pair` was inferred. */
  private existedBefore(v: number, e: number, pair: number): boolean {
    const { graph, orders } = this;
    const w = graph.to[e];
    // An edge out of a version's auxiliary node stands for one pair.
    const version = orders.versionOf.get(v);
    if (version !== undefined) return this.pairWithWriter(version, w, pair) >= 0;

    const isObserved = (graph.kind[e] & ~INFERRED_EDGE) !== 0;
    // An edge into such a node orders nothing by itself, so only the edge out of it is tested.
    const entersAuxNode = orders.versionOf.has(w);
    return isObserved || entersAuxNode || this.pairBehindEdge(v, w, pair) >= 0;
  }

  /** Converts a path of nodes into dependencies between transactions, citing only pairs with an index below `limit`. */
  private toPremises(nodes: readonly number[], limit: number): readonly Premise[] {
    const { graph } = this;
    const premises: Premise[] = [];
    let from = nodes[0];
    // The kinds of the edge that left `from`, other than inferred. Edges out of auxiliary nodes continue that edge.
    let observedKinds = 0;
    for (let i = 1; i < nodes.length; i++) {
      const v = nodes[i - 1];
      const w = nodes[i];
      if (v < graph.transactions) observedKinds = this.kindOf(v, w) & ~INFERRED_EDGE;
      if (w >= graph.transactions) continue;

      const pair = observedKinds === 0 ? this.pairBehindEdge(from, w, limit) : -1;
      const kind = pair < 0 ? simplestKind(observedKinds) : INFERRED_EDGE;
      premises.push({ step: { from, to: w, kind }, pair });
      from = w;
    }
    return premises;
  }

  private kindOf(v: number, w: number): number {
    const { start, to, kind } = this.graph;
    let e = start[v];
    while (to[e] !== w) e++;
    return kind[e];
  }

  /**
   * The index, below `limit`, of a pair whose earlier version `from` read or wrote and whose later
   * version `to` wrote, or -1.
   */
  private pairBehindEdge(from: number, to: number, limit: number): number {
    const { history, registers } = this.analysis;
    for (const m of microOpsOf(history, from)) {
      const version = installsVersion(this.analysis, m) ? m : registers.source[m];
      if (version < 0) continue;
      const pair = this.pairWithWriter(version, to, limit);
      if (pair >= 0) return pair;
    }
    return -1;
  }

  /** The index, below `limit`, of the pair of `version` and the version of the same key that `to` wrote, or -1. */
  private pairWithWriter(version: number, to: number, limit: number): number {
    const { history } = this.analysis;
    for (const m of microOpsOf(history, to)) {
      if (history.txns.key[m] !== history.txns.key[version] || !installsVersion(this.analysis, m)) continue;
      const pair = this.orders.find(version, m);
      return pair < limit ? pair : -1;
    }
    return -1;
  }
}
