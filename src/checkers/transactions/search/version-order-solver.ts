import type { CheckProgress } from '../../model.ts';
import type { DependencyGraph } from '../graph/dependency-graph.ts';
import { reverseGraph } from '../graph/reverse.ts';
import { transactionOf } from '../transaction-history.ts';
import { type BlockedWrite, computeDeadlines, type RegisterAnalysis, SerialScheduler } from './scheduler.ts';

/**
 * An order of the transactions, `none` if no valid order exists, or `open` if the search was
 * inconclusive.
 */
export type SerialOrderResult = Int32Array | 'none' | 'open';

/** An order of two versions, assumed until it leads to a contradiction. */
interface Assumption {
  readonly block: BlockedWrite;
  /** The number of edges added before this assumption. */
  readonly edgeCount: number;
}

const NODES_PER_YIELD = 4_096;

/**
 * Finds a serial order by inferring or guessing, on demand, the version orders that reads leave
 * open. Suppose R reads W's version of a register that T also writes. No write can come between W
 * and R, so if T precedes R it precedes W, and if T follows W it follows R (polygraphs:
 * Papadimitriou, J. ACM 26(4), 1979).
 *
 * The scheduler stalls when T waits for such an R. If neither rule applies, the solver assumes that
 * T precedes W, and on a contradiction backtracks to the opposite order. The search is complete but
 * usually explores few orders.
 */
export function* solveVersionOrder(
  analysis: RegisterAnalysis,
  graph: DependencyGraph,
  order: Int32Array,
  budget: { steps: number },
): Generator<CheckProgress, SerialOrderResult> {
  const reversed = yield* reverseGraph(graph);
  const scheduler = yield* SerialScheduler.create(
    analysis,
    graph,
    reversed,
    yield* computeDeadlines(analysis.history, graph, order),
  );
  const solver = new VersionOrderSolver(analysis, scheduler, budget);
  while (budget.steps > 0) {
    yield { done: scheduler.placedCount, of: graph.nodes };
    if (!scheduler.run(NODES_PER_YIELD, budget)) continue;
    if (scheduler.isComplete) return yield* scheduler.order();
    if (!(yield* solver.resolveStall())) return 'none';
  }
  return 'open';
}

class VersionOrderSolver {
  private readonly assumptions: Assumption[] = [];
  private readonly analysis: RegisterAnalysis;
  private readonly scheduler: SerialScheduler;
  private readonly budget: { steps: number };
  /** For each node, the id of the last reachability search that visited it. */
  private readonly visitedIn: Int32Array;
  private readonly queue: Int32Array;
  private searchId = 0;

  constructor(analysis: RegisterAnalysis, scheduler: SerialScheduler, budget: { steps: number }) {
    this.analysis = analysis;
    this.scheduler = scheduler;
    this.budget = budget;
    this.visitedIn = new Int32Array(scheduler.placed.length);
    this.queue = new Int32Array(scheduler.placed.length);
  }

  /** Adds edges to unblock the scheduler. False if all alternatives are exhausted. */
  *resolveStall(): Generator<CheckProgress, boolean> {
    const blocks = this.scheduler.blockedWrites();
    let undecided: BlockedWrite | undefined;
    for (const block of blocks) {
      const done = yield* this.infer(block);
      if (done === 'contradiction') return this.backtrack();
      if (done === 'concluded') return true;
      if (undecided === undefined || this.placedAt(block) > this.placedAt(undecided)) undecided = block;
    }
    if (this.budget.steps <= 0) return true;
    if (undecided === undefined) return this.backtrack();
    this.assumptions.push({ block: undecided, edgeCount: this.scheduler.addedEdgeCount });
    this.scheduler.addEdge(undecided.txn, transactionOf(this.analysis.history, undecided.version));
    return true;
  }

  private placedAt({ version }: BlockedWrite): number {
    return this.scheduler.placed[transactionOf(this.analysis.history, version)];
  }

  private *infer({ txn, version }: BlockedWrite): Generator<CheckProgress, 'contradiction' | 'concluded' | 'nothing'> {
    const { scheduler, analysis } = this;
    const writer = transactionOf(analysis.history, version);
    const readers = scheduler.readersLeft(analysis.versions, version, txn);
    const after = yield* this.reaches(writer, txn, scheduler.placed[writer]);
    for (const reader of readers) {
      if (!(yield* this.reaches(txn, reader, 0))) continue;
      if (after) return 'contradiction';
      scheduler.addEdge(txn, writer);
      return 'concluded';
    }
    if (!after) return 'nothing';
    for (const reader of readers) scheduler.addEdge(reader, txn);
    return 'concluded';
  }

  /** Replaces the last assumption with its opposite. False if there is none. */
  private backtrack(): boolean {
    const assumption = this.assumptions.pop();
    if (assumption === undefined) return false;
    const { history, versions } = this.analysis;
    const { txn, version } = assumption.block;
    this.scheduler.truncateEdges(assumption.edgeCount);
    this.scheduler.addEdge(transactionOf(history, version), txn);
    for (let r = versions.firstRead[version]; r >= 0; r = versions.nextRead[r]) {
      if (transactionOf(history, r) !== txn) this.scheduler.addEdge(transactionOf(history, r), txn);
    }
    return true;
  }

  /**
   * True if `source` reaches `target` through nodes placed at or after position `since` or, if
   * `since` is 0, through unplaced nodes.
   */
  private *reaches(source: number, target: number, since: number): Generator<CheckProgress, boolean> {
    const { visitedIn, queue, budget, scheduler } = this;
    const { start, from } = scheduler.reversed;
    const searchId = ++this.searchId;
    let size = 0;
    const visit = (v: number): void => {
      const placed = scheduler.placed[v];
      if (visitedIn[v] === searchId || (since === 0 ? placed !== 0 : placed < since)) return;
      visitedIn[v] = searchId;
      queue[size++] = v;
    };
    visitedIn[target] = searchId;
    queue[size++] = target;
    for (let i = 0; i < size; i++) {
      const w = queue[i];
      if (w === source) return true;
      if (--budget.steps <= 0) return false;
      if ((i & 0x1fff) === 0x1fff) yield { done: scheduler.placedCount, of: visitedIn.length };
      for (let e = start[w]; e < start[w + 1]; e++) visit(from[e]);
      scheduler.forEachAddedPredecessor(w, visit);
    }
    return false;
  }
}
