import { READ } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import type { SearchMemory } from '../shared/search-limits.ts';
import type { SequentialProblem } from './checker-input.ts';
import type { SuccessorLists } from './search.ts';

// `problem` (checker-input.ts) numbers the operations in call order. `completed` is 0 if the outcome is unknown.
// `chains` lists the completed operations of each process, and `position` counts those that precede an operation.

/**
 * A `block` edge leads to or from an auxiliary node, and a `program-order` edge to a process's next completed
 * operation. Any other edge is a `dependency`.
 */
type EdgeKind = 'dependency' | 'program-order' | 'block';

const NONE = -1;
const CLOCK_ENTRIES_PER_YIELD = 1_000_000;

/**
 * The orderings that every valid total order must respect: program order plus added edges. Nodes are the operations,
 * followed by auxiliary nodes that separate blocks (groups) of operations. To put a and b before c and d, a and b get
 * an edge to one auxiliary node, which gets edges to c and d. Blocks of m and n operations then need m + n edges, not
 * m × n.
 *
 * Edges are numbered in the order of their addition, and `e` names one.
 */
export class PrecedenceGraph {
  readonly problem: SequentialProblem;
  nodeCount: number;
  private readonly memory: SearchMemory;
  private edgeFrom = new Int32Array(1024);
  private edgeTo = new Int32Array(1024);
  /** For an edge derived from a path, the endpoints of that path; otherwise `NONE`. */
  private pathFrom = new Int32Array(1024);
  private pathTo = new Int32Array(1024);
  edgeCount = 0;
  /** The number of program-order edges, which are stored first. */
  private readonly programOrderEdges: number;
  /**
   * A vector clock per node: entry `node * chains.length + p` is the number of completed operations of process p that
   * precede or equal the node. The clocks reflect the edges at the last `sortTopologically`, and are empty unless it
   * computed them.
   */
  clocks = new Int32Array(0);

  constructor(problem: SequentialProblem, memory: SearchMemory) {
    this.memory = memory;
    this.problem = problem;
    this.nodeCount = problem.count;
    // In program order, an operation with unknown outcome follows the previous completed one, but precedes nothing.
    for (const [i, completed] of problem.completed.entries()) {
      const before = problem.chains[problem.process[i]][problem.position[i] - 1];
      if (completed === 0 && before !== undefined) this.add(before, i);
    }
    for (const chain of problem.chains) for (let at = 1; at < chain.length; at++) this.add(chain[at - 1], chain[at]);
    this.programOrderEdges = this.edgeCount;
  }

  addAuxNode(): number {
    return this.nodeCount++;
  }

  /** Adds an edge. `pathFrom` and `pathTo` identify the existing path that implies it, if any. */
  add(from: number, to: number, pathFrom: number = NONE, pathTo: number = NONE): void {
    if (this.edgeCount === this.edgeFrom.length) this.grow();
    const e = this.edgeCount++;
    this.edgeFrom[e] = from;
    this.edgeTo[e] = to;
    this.pathFrom[e] = pathFrom;
    this.pathTo[e] = pathTo;
  }

  private grow(): void {
    this.edgeFrom = this.memory.double(this.edgeFrom);
    this.edgeTo = this.memory.double(this.edgeTo);
    this.pathFrom = this.memory.double(this.pathFrom);
    this.pathTo = this.memory.double(this.pathTo);
  }

  /** Builds the adjacency lists. */
  successors(): SuccessorLists {
    const { start, edges } = this.outgoingEdges();
    // Replace each edge with its target, in place.
    for (let k = 0; k < edges.length; k++) edges[k] = this.edgeTo[edges[k]];
    return { start, targets: edges };
  }

  /** A counting sort of the edges by source. Those of node i begin at `edges[start[i]]`. */
  private outgoingEdges(): { readonly start: Int32Array; readonly edges: Int32Array } {
    const start = new Int32Array(this.nodeCount + 1);
    for (let e = 0; e < this.edgeCount; e++) start[this.edgeFrom[e] + 1]++;
    for (let i = 0; i < this.nodeCount; i++) start[i + 1] += start[i];

    const nextFree = start.slice();
    const edges = new Int32Array(this.edgeCount);
    for (let e = 0; e < this.edgeCount; e++) {
      const source = this.edgeFrom[e];
      edges[nextFree[source]] = e;
      nextFree[source]++;
    }
    return { start, edges };
  }

  /**
   * Builds adjacency lists that also keep updates in real-time order. The extra edges are not
   * retained.
   */
  successorsWithRealTime(): SuccessorLists {
    const { nodeCount, edgeCount, problem } = this;
    const callOf = (i: number): number => problem.columns.call[problem.rows[i]];
    const returnOf = (i: number): number => problem.columns.ret[problem.rows[i]];
    const updates = Array.from(problem.rows.keys()).filter((i) => !this.isRead(i));
    const byReturn = updates.filter((i) => problem.completed[i] === 1).sort((a, b) => returnOf(a) - returnOf(b));

    // Chain one auxiliary node per return, so that each update follows all updates that returned before its call.
    let returned = 0;
    let lastAuxNode = NONE;
    for (const i of updates) {
      for (; returned < byReturn.length && returnOf(byReturn[returned]) < callOf(i); returned++) {
        const auxNode = this.addAuxNode();
        if (lastAuxNode !== NONE) this.add(lastAuxNode, auxNode);
        this.add(byReturn[returned], auxNode);
        lastAuxNode = auxNode;
      }
      if (lastAuxNode !== NONE) this.add(lastAuxNode, i);
    }

    const successors = this.successors();
    this.nodeCount = nodeCount;
    this.edgeCount = edgeCount;
    return successors;
  }

  /**
   * Visits the nodes in topological order (Kahn's algorithm) and optionally computes their vector clocks. Returns the
   * edges of a cycle if there is one.
   */
  *sortTopologically({ withClocks }: { withClocks: boolean }): Generator<CheckProgress, readonly number[] | undefined> {
    const successors = this.successors();
    const inDegree = new Int32Array(this.nodeCount);
    for (const to of successors.targets) inDegree[to]++;
    const order = new Int32Array(this.nodeCount);
    let ready = 0;
    for (let i = 0; i < this.nodeCount; i++) if (inDegree[i] === 0) order[ready++] = i;

    const width = withClocks ? this.problem.chains.length : 0;
    this.clocks = new Int32Array(this.nodeCount * width);
    const nodesPerYield = Math.ceil(CLOCK_ENTRIES_PER_YIELD / (width + 1));
    for (let done = 0; done < ready; done++) {
      if (done % nodesPerYield === nodesPerYield - 1) yield { done, of: this.nodeCount };
      const i = order[done];
      if (width > 0 && i < this.problem.count && this.problem.completed[i] === 1)
        this.clocks[i * width + this.problem.process[i]] = this.problem.position[i] + 1;
      for (let k = successors.start[i]; k < successors.start[i + 1]; k++) {
        const to = successors.targets[k];
        this.mergeClock(i * width, to * width, width);
        inDegree[to]--;
        if (inDegree[to] === 0) order[ready++] = to;
      }
    }
    return ready === this.nodeCount ? undefined : this.findCycle(inDegree);
  }

  private mergeClock(from: number, to: number, width: number): void {
    const { clocks } = this;
    for (let p = 0; p < width; p++) if (clocks[from + p] > clocks[to + p]) clocks[to + p] = clocks[from + p];
  }

  /**
   * Walks backwards through the unsorted nodes until one repeats, and returns the edges of that
   * cycle.
   */
  private findCycle(inDegree: Int32Array): readonly number[] {
    // A node is unsorted if its in-degree stayed above 0, so it has an edge from another unsorted node.
    const incomingEdge = new Int32Array(this.nodeCount).fill(NONE);
    for (let e = 0; e < this.edgeCount; e++) {
      const [from, to] = [this.edgeFrom[e], this.edgeTo[e]];
      if (inDegree[from] > 0 && inDegree[to] > 0) incomingEdge[to] = e;
    }

    const seen = new Uint8Array(this.nodeCount);
    let at = inDegree.findIndex((left) => left > 0);
    for (; seen[at] === 0; at = this.edgeFrom[incomingEdge[at]]) seen[at] = 1;

    const cycle: number[] = [];
    const first = at;
    do {
      cycle.push(incomingEdge[at]);
      at = this.edgeFrom[incomingEdge[at]];
    } while (at !== first);
    return cycle.reverse();
  }

  /**
   * The operations that justify a path or cycle: its turning points and, recursively, the paths of
   * older edges from which its edges were derived. Undefined if that takes more than `limit` paths.
   */
  explain(edges: readonly number[], limit: number): readonly number[] | undefined {
    const proofNodes = new Set<number>();
    this.collectEndpoints(edges, proofNodes);
    const pending = [...edges];
    const explained = new Set<number>(edges);
    let paths = 0;
    for (let e = pending.pop(); e !== undefined; e = pending.pop()) {
      if (this.pathFrom[e] === NONE) continue;
      if (paths++ === limit) return undefined;
      const path = this.shortestPath(this.pathFrom[e], this.pathTo[e], e);
      proofNodes.add(this.pathFrom[e]).add(this.pathTo[e]);
      proofNodes.add(this.edgeFrom[e]).add(this.edgeTo[e]);
      this.collectEndpoints(path, proofNodes);
      for (const step of path) {
        if (!explained.has(step)) pending.push(step);
        explained.add(step);
      }
    }
    return [...proofNodes].filter((i) => i < this.problem.count);
  }

  /**
   * Collects the endpoints of each run of program-order or block edges, plus one read inside each run of blocks.
   *
   * For a → b → c in program order and then a dependency c → d, those are a, c and d: a precedes c without b.
   */
  private collectEndpoints(edges: readonly number[], proofNodes: Set<number>): void {
    let runHasRead = false;
    for (const [n, e] of edges.entries()) {
      if (n === 0) proofNodes.add(this.edgeFrom[e]);
      const kind = this.kindOf(e);
      const next = edges[n + 1];
      const to = this.edgeTo[e];
      const endsRun = next === undefined || kind === 'dependency' || this.kindOf(next) !== kind;
      if (endsRun) {
        proofNodes.add(to);
        runHasRead = false;
      } else if (kind === 'block' && !runHasRead && to < this.problem.count && this.isRead(to)) {
        // The order of the blocks comes from the reads, so the proof needs one.
        proofNodes.add(to);
        runHasRead = true;
      }
    }
  }

  private isRead(i: number): boolean {
    return this.problem.columns.effect[this.problem.rows[i]] === READ;
  }

  private kindOf(e: number): EdgeKind {
    const { count, process, completed } = this.problem;
    const [from, to] = [this.edgeFrom[e], this.edgeTo[e]];
    if (from >= count || to >= count) return 'block';
    const isInChain = e < this.programOrderEdges && process[from] === process[to] && completed[to] === 1;
    return isInChain ? 'program-order' : 'dependency';
  }

  /** The edges of a shortest path that uses only edges with an index below `limit`. */
  private shortestPath(from: number, to: number, limit: number): readonly number[] {
    const { start, edges } = this.outgoingEdges();
    const incomingEdge = new Int32Array(this.nodeCount).fill(NONE);
    const queue = [from];
    for (let n = 0; n < queue.length && incomingEdge[to] === NONE; n++) {
      const i = queue[n];
      for (let k = start[i]; k < start[i + 1]; k++) {
        const e = edges[k];
        const next = this.edgeTo[e];
        if (e >= limit || incomingEdge[next] !== NONE || next === from) continue;
        incomingEdge[next] = e;
        queue.push(next);
      }
    }

    const steps: number[] = [];
    for (let i = to; i !== from && incomingEdge[i] !== NONE; i = this.edgeFrom[incomingEdge[i]])
      steps.push(incomingEdge[i]);
    return steps.reverse();
  }

  /** True if the completed operation `a` precedes or equals `b`, according to `clocks`. */
  reaches(a: number, b: number): boolean {
    const { process, position, chains } = this.problem;
    return this.clocks[b * chains.length + process[a]] > position[a];
  }
}
