import { READ } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import type { SearchMemory } from '../shared/search-limits.ts';
import type { SequentialProblem } from './checker-input.ts';
import type { SuccessorLists } from './search.ts';

/**
 * Edge kinds: a dependency between operations, program order, and an edge to or from the auxiliary
 * node between two blocks.
 */
const PLAIN = 0;
const CHAIN = 1;
const BLOCK = 2;
const CLOCK_ENTRIES_PER_YIELD = 1_000_000;

/**
 * The orderings that every valid total order must respect: program order plus added edges. Nodes
 * are the operations, followed by auxiliary nodes that separate groups of operations.
 */
export class PrecedenceGraph {
  readonly problem: SequentialProblem;
  nodes: number;
  private readonly memory: SearchMemory;
  private from = new Int32Array(1024);
  private to = new Int32Array(1024);
  /** For an edge derived from a path, the endpoints of that path; otherwise -1. */
  private pathFrom = new Int32Array(1024);
  private pathTo = new Int32Array(1024);
  private edges = 0;
  /** The number of program-order edges, which are stored first. */
  private readonly programOrderEdges: number;
  /**
   * A vector clock per node: how many operations of each process precede or equal it. Empty unless
   * clocks were requested.
   */
  clocks = new Int32Array(0);
  /** The nodes in topological order. */
  order = new Int32Array(0);

  constructor(problem: SequentialProblem, memory: SearchMemory) {
    this.memory = memory;
    this.problem = problem;
    this.nodes = problem.count;
    for (const [i, certain] of problem.completed.entries()) {
      const before = problem.chains[problem.process[i]][problem.position[i] - 1];
      if (certain === 0 && before !== undefined) this.add(before, i);
    }
    for (const chain of problem.chains) for (let at = 1; at < chain.length; at++) this.add(chain[at - 1], chain[at]);
    this.programOrderEdges = this.edges;
  }

  get size(): number {
    return this.edges;
  }

  addAuxNode(): number {
    return this.nodes++;
  }

  /** Adds an edge. `pathFrom` and `pathTo` identify the existing path that implies it, if any. */
  add(from: number, to: number, pathFrom = -1, pathTo = -1): void {
    if (this.edges === this.from.length) this.grow();
    const e = this.edges++;
    this.from[e] = from;
    this.to[e] = to;
    this.pathFrom[e] = pathFrom;
    this.pathTo[e] = pathTo;
  }

  private grow(): void {
    this.from = this.memory.double(this.from);
    this.to = this.memory.double(this.to);
    this.pathFrom = this.memory.double(this.pathFrom);
    this.pathTo = this.memory.double(this.pathTo);
  }

  /** Builds the adjacency lists. */
  successors(): SuccessorLists {
    const from = new Int32Array(this.nodes + 1);
    for (let e = 0; e < this.edges; e++) {
      const at = this.from[e] + 1;
      from[at]++;
    }
    for (let i = 0; i < this.nodes; i++) from[i + 1] += from[i];
    const at = from.slice();
    const to = new Int32Array(this.edges);
    for (let e = 0; e < this.edges; e++) {
      const source = this.from[e];
      to[at[source]] = this.to[e];
      at[source]++;
    }
    return { from, to };
  }

  /**
   * Builds adjacency lists that also keep updates in real-time order. The extra edges are not
   * retained.
   */
  successorsWithRealTime(): SuccessorLists {
    const { nodes, edges, problem } = this;
    const { call, ret } = problem.columns;
    const updates = Array.from(problem.rows.keys()).filter((i) => !this.isRead(i));
    const ended = updates
      .filter((i) => problem.completed[i] === 1)
      .sort((a, b) => ret[problem.rows[a]] - ret[problem.rows[b]]);
    // Chain one auxiliary node per return, so that each update follows all updates that returned
    // before its call.
    let [returned, last] = [0, -1];
    for (const i of updates) {
      for (; returned < ended.length && ret[problem.rows[ended[returned]]] < call[problem.rows[i]]; returned++) {
        const auxNode = this.addAuxNode();
        if (last >= 0) this.add(last, auxNode);
        this.add(ended[returned], auxNode);
        last = auxNode;
      }
      if (last >= 0) this.add(last, i);
    }
    const successors = this.successors();
    this.nodes = nodes;
    this.edges = edges;
    return successors;
  }

  /**
   * Sorts the nodes and optionally computes their vector clocks. Returns the edges of a cycle if
   * there is one.
   */
  *sortTopologically(withClocks: boolean): Generator<CheckProgress, readonly number[] | undefined> {
    const successors = this.successors();
    const inDegree = new Int32Array(this.nodes);
    for (const to of successors.to) inDegree[to]++;
    this.order = new Int32Array(this.nodes);
    let ready = 0;
    for (let i = 0; i < this.nodes; i++) if (inDegree[i] === 0) this.order[ready++] = i;
    const width = withClocks ? this.problem.chains.length : 0;
    this.clocks = new Int32Array(this.nodes * width);
    const slice = Math.ceil(CLOCK_ENTRIES_PER_YIELD / (width + 1));
    for (let done = 0; done < ready; done++) {
      if (done % slice === slice - 1) yield { done, of: this.nodes };
      const i = this.order[done];
      if (width > 0 && i < this.problem.count && this.problem.completed[i] === 1)
        this.clocks[i * width + this.problem.process[i]] = this.problem.position[i] + 1;
      for (let e = successors.from[i]; e < successors.from[i + 1]; e++) {
        const to = successors.to[e];
        this.mergeClock(i * width, to * width, width);
        inDegree[to]--;
        if (inDegree[to] === 0) this.order[ready++] = to;
      }
    }
    return ready === this.nodes ? undefined : this.findCycle(inDegree);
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
    const before = new Int32Array(this.nodes).fill(-1);
    for (let e = 0; e < this.edges; e++) {
      const [from, to] = [this.from[e], this.to[e]];
      if (inDegree[from] > 0 && inDegree[to] > 0) before[to] = e;
    }
    const seen = new Uint8Array(this.nodes);
    let at = inDegree.findIndex((left) => left > 0);
    for (; seen[at] === 0; at = this.from[before[at]]) seen[at] = 1;
    const cycle: number[] = [];
    const first = at;
    do {
      cycle.push(before[at]);
      at = this.from[before[at]];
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
    for (let e = pending.pop(), paths = 0; e !== undefined; e = pending.pop()) {
      if (this.pathFrom[e] < 0) continue;
      if (paths++ === limit) return undefined;
      const path = this.shortestPath(this.pathFrom[e], this.pathTo[e], e);
      proofNodes.add(this.pathFrom[e]).add(this.pathTo[e]);
      proofNodes.add(this.from[e]).add(this.to[e]);
      this.collectEndpoints(path, proofNodes);
      for (const step of path) {
        if (!explained.has(step)) pending.push(step);
        explained.add(step);
      }
    }
    return [...proofNodes].filter((i) => i < this.problem.count);
  }

  /**
   * Collects the endpoints of each run of program-order or block edges, plus one read inside each
   * run of blocks.
   */
  private collectEndpoints(edges: readonly number[], proofNodes: Set<number>): void {
    let read = false;
    for (const [n, e] of edges.entries()) {
      const kind = this.kindOf(e);
      const next = edges[n + 1];
      const to = this.to[e];
      if (n === 0) proofNodes.add(this.from[e]);
      if (next === undefined || kind === PLAIN || this.kindOf(next) !== kind) {
        proofNodes.add(to);
        read = false;
      } else if (kind === BLOCK && to < this.problem.count && !read && this.isRead(to)) {
        proofNodes.add(to);
        read = true;
      }
    }
  }

  private isRead(i: number): boolean {
    return this.problem.columns.effect[this.problem.rows[i]] === READ;
  }

  private kindOf(e: number): number {
    const { count, process, completed } = this.problem;
    const [from, to] = [this.from[e], this.to[e]];
    if (from >= count || to >= count) return BLOCK;
    return e < this.programOrderEdges && process[from] === process[to] && completed[to] === 1 ? CHAIN : PLAIN;
  }

  /** The edges of a shortest path that uses only edges with an index below `limit`. */
  private shortestPath(from: number, to: number, limit: number): readonly number[] {
    const successors = this.successors();
    const edgeIds = new Int32Array(this.edges);
    const at = successors.from.slice();
    for (let e = 0; e < this.edges; e++) {
      const source = this.from[e];
      edgeIds[at[source]] = e;
      at[source]++;
    }
    const incomingEdge = new Int32Array(this.nodes).fill(-1);
    const queue = [from];
    for (let n = 0; n < queue.length && incomingEdge[to] === -1; n++) {
      const i = queue[n];
      for (let k = successors.from[i]; k < successors.from[i + 1]; k++) {
        const e = edgeIds[k];
        const next = this.to[e];
        if (e >= limit || incomingEdge[next] !== -1 || next === from) continue;
        incomingEdge[next] = e;
        queue.push(next);
      }
    }
    const steps: number[] = [];
    for (let i = to; i !== from && incomingEdge[i] !== -1; i = this.from[incomingEdge[i]]) steps.push(incomingEdge[i]);
    return steps.reverse();
  }

  /** True if the completed operation `a` precedes or equals `b`. */
  reaches(a: number, b: number): boolean {
    const { process, position, chains } = this.problem;
    return this.clocks[b * chains.length + process[a]] > position[a];
  }
}
