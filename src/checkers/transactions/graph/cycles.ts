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
  const untimedKinds = realTime ? DATA_EDGES : DATA_EDGES | INFERRED_EDGE;
  const data = yield* findStrongComponents(graph, untimedKinds);
  const cycles: AnomalyCycle[] = yield* finder.findAll(data, untimedKinds, 0, new Set());
  if (!realTime) return cycles;
  const all = yield* findStrongComponents(graph, ALL_EDGES);
  const reported = new Set(cycles.map(({ steps }) => all.componentOf[steps[0].from]));
  return cycles.concat(yield* finder.findAll(all, ALL_EDGES, TIME_DERIVED_EDGES | INFERRED_EDGE, reported));
}

/**
 * A cycle to look for: a first edge of `firstKinds` but not `excludedKinds`, and a path back over
 * `returnKinds`. Unless `requiredKinds` is 0, at least one edge must match it.
 */
interface CycleQuery {
  readonly firstKinds: number;
  readonly excludedKinds: number;
  readonly returnKinds: number;
  readonly requiredKinds: number;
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

class CycleFinder {
  private readonly history: TransactionHistory;
  private readonly graph: DependencyGraph;
  private readonly paths: ShortestPathFinder;

  constructor(history: TransactionHistory, graph: DependencyGraph) {
    this.history = history;
    this.graph = graph;
    this.paths = new ShortestPathFinder(graph);
  }

  /**
   * Finds cycles over `kinds` that include one of `requiredKinds` (the real-time edges), unless
   * that is 0. `reported` holds the components that already have a cycle.
   */
  *findAll(
    components: StronglyConnectedComponents,
    kinds: number,
    requiredKinds: number,
    reported: Set<number>,
  ): Generator<CheckProgress, AnomalyCycle[]> {
    const cycles: AnomalyCycle[] = [];
    if (components.count === 0) return cycles;
    const nameOf = (name: CyclePattern['name'] | 'G2-item'): AnomalyName =>
      requiredKinds === 0 ? name : `${name}-realtime`;

    for (const pattern of CYCLE_PATTERNS) {
      const returnKinds = (pattern.returnKinds | REAL_TIME_EDGE) & kinds;
      const inner = yield* findStrongComponents(this.graph, returnKinds, components.nodes, components.componentOf);
      // A G-single cycle spans several ww/wr components, so search the whole enclosing component.
      const scope = pattern.firstKinds === ANTI_DEPENDENCIES ? components : inner;
      const firstKinds = pattern.firstKinds & kinds;
      const query = {
        firstKinds,
        excludedKinds: returnKinds & ~firstKinds,
        returnKinds,
        requiredKinds,
        finishOrder: inner.finishOrder,
      };
      for (let c = 0; c < scope.count; c++) {
        if ((c & 0xff) === 0) yield { done: c, of: scope.count };
        const steps = yield* this.shortest(scope, c, query);
        if (steps === undefined) continue;
        reported.add(components.componentOf[steps[0].from]);
        cycles.push({ name: nameOf(pattern.name), steps });
      }
    }

    // A component in which no pattern was found still has a cycle.
    for (let c = 0; c < components.count; c++) {
      if (reported.has(c)) continue;
      const steps = yield* this.shortest(components, c, {
        firstKinds: kinds & ~(WW | WR | REAL_TIME_EDGE),
        excludedKinds: WW | WR,
        returnKinds: kinds,
        requiredKinds,
      });
      if (steps !== undefined) cycles.push({ name: nameOf(classifyCycle(steps)), steps });
    }
    return cycles;
  }

  private *shortest(
    components: StronglyConnectedComponents,
    c: number,
    query: CycleQuery,
  ): Generator<CheckProgress, readonly Dependency[] | undefined> {
    const { firstKinds, returnKinds, requiredKinds } = query;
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
    const hasRequiredKind = (steps: readonly Dependency[]): boolean =>
      requiredKinds === 0 || steps.some(({ kind }) => (kind & requiredKinds) !== 0);
    let best: readonly Dependency[] | undefined;
    for (const [u, e] of this.startEdges(components, c, query)) {
      if ((++scanned & 0xff) === 0) yield { done: c, of: components.count };
      const path = yield* this.paths.find(this.graph.to[e], u, returnKinds, components.componentOf, budget);
      const steps = path === undefined ? [] : this.paths.toDependencies(u, [e, ...path], returnKinds | firstKinds);
      const isShorter = best === undefined || steps.length < best.length;
      if (steps.length > 0 && isShorter && hasRequiredKind(steps)) best = steps;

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
