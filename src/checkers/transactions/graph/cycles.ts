import type { CheckProgress } from '../../model.ts';
import type { AnomalyName } from '../anomalies.ts';
import type { TransactionHistory } from '../transaction-history.ts';
import {
  DATA_EDGES,
  type DependencyGraph,
  INFERRED_EDGE,
  REAL_TIME_EDGE,
  RW,
  RW_REAL_TIME,
  TIME_DERIVED_EDGES,
  WR,
  WW,
  WW_REAL_TIME,
} from './dependency-graph.ts';
import { endedBefore } from './real-time-edges.ts';
import { type Dependency, type NodeBudget, ShortestPathFinder } from './shortest-paths.ts';
import { findStrongComponents, type StronglyConnectedComponents } from './strongly-connected-components.ts';

// Every cycle lies within one strongly connected component. A cycle of a given type is found by taking an edge u -> v
// that the type requires, and searching the component for a shortest path from v back to u. For G-single, that is an rw
// edge and a path of ww and wr edges, as in T -rw-> U -wr-> T. Sets of edge kinds are bit masks.
//
// The kinds are in dependency-graph.ts. U overwrote a version that T wrote (ww) or read (rw, an anti-dependency), read
// what T wrote (wr), or began after T ended (`REAL_TIME_EDGE`). `DATA_EDGES` are the first three. `TIME_DERIVED_EDGES`
// hold only if real time must be respected, and an `INFERRED_EDGE` was deduced from other edges. Nodes from
// `graph.transactions` on are auxiliary, and only pass on edges.

export interface AnomalyCycle {
  readonly name: AnomalyName;
  readonly steps: readonly Dependency[];
}

/**
 * Defines a cycle anomaly: one edge of `firstKinds`, and a path back over edges of `returnKinds`.
 */
interface CyclePattern {
  readonly name: 'G0' | 'G1c' | 'G-single';
  readonly firstKinds: number;
  readonly returnKinds: number;
}

const WRITE_DEPENDENCIES = WW | WW_REAL_TIME;
const ANTI_DEPENDENCIES = RW | RW_REAL_TIME;
const ALL_EDGES = DATA_EDGES | TIME_DERIVED_EDGES | INFERRED_EDGE;

/**
 * A version order derived from real time assumes strict serializability, so it never counts towards
 * G0 or G1c.
 */
const CYCLE_PATTERNS: readonly CyclePattern[] = [
  { name: 'G0', firstKinds: WW, returnKinds: WW },
  { name: 'G1c', firstKinds: WR, returnKinds: WW | WR },
  { name: 'G-single', firstKinds: ANTI_DEPENDENCIES, returnKinds: WRITE_DEPENDENCIES | WR },
];

/**
 * The cycle search in a component may visit this many nodes, plus a multiple of the component's
 * size.
 */
const BASE_NODE_BUDGET = 100_000;
const BUDGET_PER_NODE = 16;

/**
 * Finds a shortest cycle of each type in each strongly connected component. G0 has only ww edges,
 * G1c also at least one wr edge, G-single exactly one rw edge, and G2 two or more. G2 is reported
 * only if the component has no simpler cycle. A cycle with inferred edges counts as G2. Each type
 * has a `-realtime` variant that needs a real-time edge.
 */
export function* findAnomalyCycles(
  history: TransactionHistory,
  graph: DependencyGraph,
  realTime: boolean,
): Generator<CheckProgress, readonly AnomalyCycle[]> {
  const finder = new CycleFinder(history, graph);

  // With `realTime`, an inferred edge may rest on real-time order, so it waits for the second pass.
  const untimedKinds = realTime ? DATA_EDGES : DATA_EDGES | INFERRED_EDGE;
  const untimed = yield* findStrongComponents(graph, untimedKinds);
  const cycles = yield* finder.findAll({ components: untimed, kinds: untimedKinds, needsRealTime: false }, new Set());
  if (!realTime) return cycles;

  const all = yield* findStrongComponents(graph, ALL_EDGES);
  // The second pass adds the real-time edges. Its components contain those of the first, and inherit their cycles.
  const reported = new Set(cycles.map(({ steps }) => all.componentOf[steps[0].from]));
  return cycles.concat(yield* finder.findAll({ components: all, kinds: ALL_EDGES, needsRealTime: true }, reported));
}

/** One pass over the graph: the edge kinds that it follows, and the components that they form. */
interface Pass {
  readonly components: StronglyConnectedComponents;
  readonly kinds: number;
  /** True if a cycle counts only with an edge that is derived from real time or inferred. */
  readonly needsRealTime: boolean;
}

/** A cycle to look for: a first edge of `firstKinds`, and a path back over `returnKinds`. */
interface CycleQuery {
  readonly firstKinds: number;
  /** Kinds that the first edge must not also have. An edge that is both ww and rw counts as ww, for example. */
  readonly excludedKinds: number;
  readonly returnKinds: number;
  readonly needsRealTime: boolean;
  /**
   * The component finish order over `returnKinds`. A node that finished earlier cannot lead back.
   */
  readonly finishOrder?: Int32Array;
}

/**
 * Inferred edges assume that anti-dependencies form no cycle, so they imply G2. A cycle can still
 * be G-single here if the search for that type ran out of budget.
 */
function classifyCycle(steps: readonly Dependency[]): 'G-single' | 'G2-item' {
  const inferred = steps.some(({ kind }) => kind === INFERRED_EDGE);
  return inferred || steps.filter(({ kind }) => (kind & ANTI_DEPENDENCIES) !== 0).length > 1 ? 'G2-item' : 'G-single';
}

function anomalyName(type: CyclePattern['name'] | 'G2-item', { needsRealTime }: Pass): AnomalyName {
  return needsRealTime ? `${type}-realtime` : type;
}

function usesRealTime(steps: readonly Dependency[]): boolean {
  return steps.some(({ kind }) => (kind & (TIME_DERIVED_EDGES | INFERRED_EDGE)) !== 0);
}

class CycleFinder {
  private readonly history: TransactionHistory;
  private readonly graph: DependencyGraph;
  private readonly paths: ShortestPathFinder;

  constructor(history: TransactionHistory, graph: DependencyGraph) {
    this.history = history;
    this.graph = graph;
    this.paths = new ShortestPathFinder(graph);
  }

  /** `reported` holds the components that already have a cycle. Those in which a pattern is found are added. */
  *findAll(pass: Pass, reported: Set<number>): Generator<CheckProgress, AnomalyCycle[]> {
    const { components, kinds, needsRealTime } = pass;
    const cycles: AnomalyCycle[] = [];
    if (components.count === 0) return cycles;

    for (const pattern of CYCLE_PATTERNS) {
      for (const steps of yield* this.findPattern(pass, pattern)) {
        reported.add(components.componentOf[steps[0].from]);
        cycles.push({ name: anomalyName(pattern.name, pass), steps });
      }
    }

    // A component in which no pattern was found still has a cycle.
    const anyCycle: CycleQuery = {
      firstKinds: kinds & ~(WW | WR | REAL_TIME_EDGE),
      excludedKinds: WW | WR,
      returnKinds: kinds,
      needsRealTime,
    };
    for (let c = 0; c < components.count; c++) {
      if (reported.has(c)) continue;
      const steps = yield* this.shortest(components, c, anyCycle);
      if (steps !== undefined) cycles.push({ name: anomalyName(classifyCycle(steps), pass), steps });
    }
    return cycles;
  }

  private *findPattern(
    { components, kinds, needsRealTime }: Pass,
    pattern: CyclePattern,
  ): Generator<CheckProgress, (readonly Dependency[])[]> {
    const firstKinds = pattern.firstKinds & kinds;
    const returnKinds = (pattern.returnKinds | REAL_TIME_EDGE) & kinds;
    // Split the components again, by the edges that may lead back.
    const subcomponents = yield* findStrongComponents(
      this.graph,
      returnKinds,
      components.nodes,
      components.componentOf,
    );
    const query: CycleQuery = {
      firstKinds,
      excludedKinds: returnKinds & ~firstKinds,
      returnKinds,
      needsRealTime,
      finishOrder: subcomponents.finishOrder,
    };

    // A G0 or G1c cycle has only return kinds, so it lies within a subcomponent. A G-single cycle may span several.
    const scope = pattern.name === 'G-single' ? components : subcomponents;
    const cycles: (readonly Dependency[])[] = [];
    for (let c = 0; c < scope.count; c++) {
      if ((c & 0xff) === 0) yield { done: c, of: scope.count };
      const steps = yield* this.shortest(scope, c, query);
      if (steps !== undefined) cycles.push(steps);
    }
    return cycles;
  }

  /** The shortest cycle in component `c` that matches the query, among those found within the budget. */
  private *shortest(
    components: StronglyConnectedComponents,
    c: number,
    query: CycleQuery,
  ): Generator<CheckProgress, readonly Dependency[] | undefined> {
    const { firstKinds, returnKinds, needsRealTime } = query;
    let scanned = 0;
    // First try cycles that one real-time edge closes, which need no search.
    if ((returnKinds & REAL_TIME_EDGE) !== 0) {
      for (const [u, e] of this.startEdges(components, c, query)) {
        if ((++scanned & 0x3fff) === 0) yield { done: c, of: components.count };
        const v = this.graph.to[e];
        if (v >= this.graph.transactions || !endedBefore(this.history, v, u)) continue;
        return [...this.paths.toDependencies(u, [e], firstKinds), { from: v, to: u, kind: REAL_TIME_EDGE }];
      }
    }

    const size = components.start[c + 1] - components.start[c];
    const budget: NodeBudget = { left: BASE_NODE_BUDGET + BUDGET_PER_NODE * size };
    let best: readonly Dependency[] | undefined;
    for (const [u, e] of this.startEdges(components, c, query)) {
      if ((++scanned & 0xff) === 0) yield { done: c, of: components.count };
      const path = yield* this.paths.find(this.graph.to[e], u, returnKinds, components.componentOf, budget);
      if (path !== undefined) {
        const steps = this.paths.toDependencies(u, [e, ...path], returnKinds | firstKinds);
        const isShorter = best === undefined || steps.length < best.length;
        if (isShorter && (!needsRealTime || usesRealTime(steps))) best = steps;
      }

      // No cycle is shorter than two steps.
      if (best?.length === 2 || budget.left <= 0) break;
    }
    return best;
  }

  /**
   * Yields the component's edges that can start a matching cycle, as [source transaction, edge].
   */
  private *startEdges(
    { start, nodes, componentOf }: StronglyConnectedComponents,
    c: number,
    { firstKinds, excludedKinds, finishOrder }: CycleQuery,
  ): Generator<readonly [number, number]> {
    const { graph } = this;
    for (let i = start[c]; i < start[c + 1]; i++) {
      const u = nodes[i];
      if (u >= graph.transactions) continue;
      for (let e = graph.start[u]; e < graph.start[u + 1]; e++) {
        const v = graph.to[e];
        const kinds = graph.kind[e];
        if ((kinds & firstKinds) === 0 || (kinds & excludedKinds) !== 0 || componentOf[v] !== c) continue;
        if (finishOrder === undefined || finishOrder[v] >= finishOrder[u]) yield [u, e];
      }
    }
  }
}
