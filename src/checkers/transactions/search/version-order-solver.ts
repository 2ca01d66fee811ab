import type { CheckProgress } from '../../model.ts';
import type { DependencyGraph } from '../graph/dependency-graph.ts';
import { reverseGraph } from '../graph/reverse.ts';
import type { RegisterAnalysis } from '../registers/edges.ts';
import { transactionOf } from '../transaction-history.ts';
import { type BlockedWrite, computeDeadlines, NOT_PLACED, SerialScheduler } from './scheduler.ts';

// A version is a transaction's last write to a register. The scheduler (scheduler.ts) places transactions in a
// topological order, and holds back a writer that would overwrite a version with unplaced readers. Such a pair is a
// block (`BlockedWrite`). `scheduler.placed` gives each node's position in the order, from 1, or `NOT_PLACED`.

/**
 * An order of the transactions, `none` if no valid order exists, or `open` if the search was
 * inconclusive.
 */
export type SerialOrderResult = Int32Array | 'none' | 'open';

/** The guess that a blocked transaction precedes the writer of the version that blocks it. */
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
  const deadlines = yield* computeDeadlines(analysis.history, graph, order);
  const scheduler = yield* SerialScheduler.create(analysis, graph, reversed, deadlines);
  const solver = new VersionOrderSolver(analysis, scheduler, budget);
  while (budget.steps > 0) {
    yield { done: scheduler.placedCount, of: graph.nodes };
    const hasStopped = scheduler.run(NODES_PER_YIELD, budget);
    if (!hasStopped) continue;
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
    // The block to guess about: the one whose version was placed last, which needs the shortest rollback.
    let undecided: BlockedWrite | undefined;
    for (const block of blocks) {
      const outcome = yield* this.infer(block);
      if (outcome === 'contradiction') return this.backtrack();
      if (outcome === 'concluded') return true;
      if (undecided === undefined || this.placedAt(block) > this.placedAt(undecided)) undecided = block;
    }
    // The path searches may have been cut short, so conclude nothing. The caller stops.
    if (this.budget.steps <= 0) return true;
    // The scheduler is stalled, yet there is no block to resolve, so the edges added so far allow no order.
    if (undecided === undefined) return this.backtrack();

    this.assumptions.push({ block: undecided, edgeCount: this.scheduler.addedEdgeCount });
    this.scheduler.addEdge(undecided.txn, transactionOf(this.analysis.history, undecided.version));
    return true;
  }

  private placedAt({ version }: BlockedWrite): number {
    return this.scheduler.placed[transactionOf(this.analysis.history, version)];
  }

  /** Applies the two rules of `solveVersionOrder`, with `txn` as T. If both apply, T is trapped between W and R. */
  private *infer({ txn, version }: BlockedWrite): Generator<CheckProgress, 'contradiction' | 'concluded' | 'nothing'> {
    const { scheduler, analysis } = this;
    const writer = transactionOf(analysis.history, version);
    const readers = scheduler.readersLeft(version, txn);
    const followsWriter = yield* this.reaches(writer, txn);

    for (const reader of readers) {
      const precedesReader = yield* this.reaches(txn, reader);
      if (!precedesReader) continue;
      if (followsWriter) return 'contradiction';
      scheduler.addEdge(txn, writer);
      return 'concluded';
    }

    if (!followsWriter) return 'nothing';
    for (const reader of readers) scheduler.addEdge(reader, txn);
    return 'concluded';
  }

  /**
   * Replaces the last assumption with its opposite. False if there is none. If T does not precede W, it follows W and
   * all its readers.
   */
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
   * True if `source` reaches `target`; false if it does not, or the budget runs out. Searches backwards from `target`,
   * skipping nodes that cannot be on the path. An unplaced source leads only to unplaced nodes. For a placed source,
   * all predecessors of `target` must be placed, so the path runs through nodes that were placed after the source.
   */
  private *reaches(source: number, target: number): Generator<CheckProgress, boolean> {
    const { visitedIn, queue, budget, scheduler } = this;
    const { start, from } = scheduler.reversed;
    const sourcePosition = scheduler.placed[source];
    const searchId = ++this.searchId;
    let size = 0;
    const visit = (v: number): void => {
      const position = scheduler.placed[v];
      const mayBeOnPath = sourcePosition === NOT_PLACED ? position === NOT_PLACED : position >= sourcePosition;
      if (visitedIn[v] === searchId || !mayBeOnPath) return;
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
