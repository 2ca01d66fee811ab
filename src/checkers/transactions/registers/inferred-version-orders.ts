import { PairInterner } from '../../shared/pair-interner.ts';
import { type ExplanationClause, formatKey, formatMicroOpValue, formatRowId, microOpsOf } from '../explain/format.ts';
import { type DependencyGraph, INFERRED_EDGE } from '../graph/dependency-graph.ts';
import type { Dependency } from '../graph/shortest-paths.ts';
import type { RegisterAnalysis } from '../search/scheduler.ts';
import { isUpdate, transactionOf } from '../transaction-history.ts';

/** True if `m` is its transaction's last write to a register whose values are distinct. */
export function installsVersion({ history, registers, writers }: RegisterAnalysis, m: number): boolean {
  return registers.includesKey[history.txns.key[m]] === 1 && isUpdate(history, m) && writers.next[m] < 0;
}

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

/** Reconstructs the reasoning behind inferred version orders. */
export class InferenceExplainer {
  private readonly analysis: RegisterAnalysis;
  private readonly graph: DependencyGraph;
  private readonly orders: InferredVersionOrders;
  private readonly rowsOf: (step: Dependency) => readonly number[];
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
    const pair = kind === INFERRED_EDGE ? this.pairOf(from, to, this.orders.earlier.length) : -1;
    if (pair < 0) return undefined;
    const { history } = this.analysis;
    const [u, v, b] = [this.orders.earlier[pair], this.orders.later[pair], this.orders.reached[pair]];
    const writer = transactionOf(history, u);
    const name = (t: number): string => formatRowId(history, history.row[t]);
    const describeAccess = (t: number, version: number): string =>
      `${transactionOf(history, version) === t ? 'wrote' : 'read'} ${formatMicroOpValue(history, version)}`;
    const action = `${name(from)} ${describeAccess(from, u)} in ${formatKey(history, u)} before ${name(to)} wrote ${formatMicroOpValue(history, v)}`;
    const text = `${action}, since ${from === writer ? 'it' : `${name(writer)} (${describeAccess(writer, u)})`} comes before ${b === to ? 'it' : `${name(b)} (${describeAccess(b, v)})`}`;
    return { text, rows: this.supportingRows(pair) };
  }

  /** All rows needed to derive the order of a version pair. */
  private supportingRows(pair: number): readonly number[] {
    const { history } = this.analysis;
    const rows = new Set<number>();
    const seen = new Set([pair]);
    // The set doubles as a work list: iteration also visits the pairs added below.
    for (const current of seen) {
      const [u, v, b] = [this.orders.earlier[current], this.orders.later[current], this.orders.reached[current]];
      for (const t of [transactionOf(history, u), transactionOf(history, v), b]) rows.add(history.row[t]);
      for (const { step, pair: premisePair } of this.findPath(transactionOf(history, u), b, current)) {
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

  /** True if edge `e` existed before `pair` was inferred. */
  private existedBefore(v: number, e: number, pair: number): boolean {
    const { graph, orders } = this;
    const w = graph.to[e];
    const version = orders.versionOf.get(v);
    if (version !== undefined) return this.pairAt(version, w, pair) >= 0;
    return (graph.kind[e] & ~INFERRED_EDGE) !== 0 || orders.versionOf.has(w) || this.pairOf(v, w, pair) >= 0;
  }

  /** Converts a path of nodes into dependencies between transactions. */
  private toPremises(nodes: readonly number[], limit: number): readonly Premise[] {
    const { graph } = this;
    const premises: Premise[] = [];
    let from = nodes[0];
    let kind = 0;
    for (const [i, w] of nodes.entries()) {
      if (i === 0) continue;
      const v = nodes[i - 1];
      if (v < graph.transactions) kind = this.kindOf(v, w) & ~INFERRED_EDGE;
      if (w >= graph.transactions) continue;
      const pair = kind === 0 ? this.pairOf(from, w, limit) : -1;
      premises.push({ step: { from, to: w, kind: pair < 0 ? kind & -kind : INFERRED_EDGE }, pair });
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
  private pairOf(from: number, to: number, limit: number): number {
    const { history, registers } = this.analysis;
    for (const m of microOpsOf(history, from)) {
      const source = registers.source[m];
      const pair =
        source >= 0 || installsVersion(this.analysis, m) ? this.pairAt(source >= 0 ? source : m, to, limit) : -1;
      if (pair >= 0) return pair;
    }
    return -1;
  }

  private pairAt(version: number, to: number, limit: number): number {
    const { history } = this.analysis;
    for (const m of microOpsOf(history, to)) {
      if (history.txns.key[m] !== history.txns.key[version] || !installsVersion(this.analysis, m)) continue;
      const pair = this.orders.find(version, m);
      return pair < limit ? pair : -1;
    }
    return -1;
  }
}
