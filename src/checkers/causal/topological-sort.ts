import { type EffectiveHistory, NONE } from './effective-operations.ts';
import type { WriteOrderEdges } from './write-order-edges.ts';

/**
 * Sorts operations by program order, reads-from and write-order edges, staying as close to call
 * order as possible. A blocked chain is not revisited until its dependency is placed, so the time
 * is linear in operations and edges.
 *
 * A chain is one process's operations in program order. The sort scans the rows and places each, that is, appends it to
 * `order`. If row 1 read from row 3, its chain blocks at row 1, and the scan skips that chain's rows. Placing row 3
 * wakes the chain, which then catches up with the scan. A row can be blocked by its source, by an incoming edge or, if
 * it starts a branch, by its parent.
 *
 * Call `advance` until it returns true, and then test `complete`.
 */
export abstract class TopologicalSort {
  protected readonly history: EffectiveHistory;
  protected readonly source: Int32Array;
  protected readonly chain: Int32Array;
  protected readonly next: Int32Array;
  /** The rows sorted so far, and each row's index in that order, or `NONE` until it is placed. */
  readonly order: Int32Array;
  readonly indexInOrder: Int32Array;
  placedCount = 0;
  /** For each program-order chain, its first operation that has not been placed, or `NONE`. */
  readonly head: Int32Array;
  /** For each program-order chain, 1 if its next operation awaits a dependency. */
  private readonly blocked: Uint8Array;
  /** Linked lists of the chains that await a source: each write's first such chain, and each chain's successor. */
  private readonly firstWaiter: Int32Array;
  private readonly nextWaiter: Int32Array;
  /** The chains that have been unblocked and have yet to catch up. */
  private readonly woken: number[] = [];
  private readonly hasBranches: boolean;
  private readonly edges: WriteOrderEdges;
  /** The number of unsatisfied incoming edges of each row. Undefined if there are no edges. */
  private inDegree: Int32Array | undefined;
  /** Linked lists of the edges that leave each row (see `WriteOrderEdges.adjacencyLists`). */
  private newestEdge: Int32Array = new Int32Array(0);
  private olderEdge: Int32Array = new Int32Array(0);
  private scannedCount = 0;

  constructor(history: EffectiveHistory, edges: WriteOrderEdges) {
    const { columns, chain, next, source, first } = history;
    this.history = history;
    this.chain = chain;
    this.next = next;
    this.source = source;
    this.order = new Int32Array(history.count);
    this.indexInOrder = new Int32Array(columns.count).fill(NONE);
    this.head = Int32Array.from(first);
    this.blocked = new Uint8Array(first.length);
    this.firstWaiter = new Int32Array(columns.count).fill(NONE);
    this.nextWaiter = new Int32Array(first.length).fill(NONE);
    this.hasBranches = history.branches.size > 0;
    this.edges = edges;
    this.indexDependencies();
  }

  /**
   * Restarts with the current edges. Reuses the arrays, since new ones would need both allocating
   * and clearing.
   */
  restart(): void {
    this.indexInOrder.fill(NONE);
    this.head.set(this.history.first);
    this.blocked.fill(0);
    this.firstWaiter.fill(NONE);
    this.placedCount = 0;
    this.scannedCount = 0;
    this.indexDependencies();
  }

  /** Blocks the branches that have a parent, and counts and links the edges. */
  private indexDependencies(): void {
    const { edges, history } = this;
    const rows = history.columns.count;
    history.parent.forEach((row, branch) => {
      if (row !== NONE) this.blocked[branch] = 1;
    });

    if (edges.count === 0) return;
    this.inDegree = this.inDegree?.fill(0) ?? new Int32Array(rows);
    for (let e = 0; e < edges.count; e++) {
      const to = edges.to[e];
      this.inDegree[to]++;
    }
    const reusable = this.newestEdge.length === rows ? this.newestEdge : undefined;
    const lists = edges.adjacencyLists(rows, edges.from, reusable);
    this.newestEdge = lists.newest;
    this.olderEdge = lists.older;
  }

  /** Processes about `rows` more rows. Returns true when no further progress is possible. */
  advance(rows: number): boolean {
    const until = Math.min(this.history.columns.count, this.scannedCount + rows);
    const { chain, head, blocked } = this;
    for (let i = this.scannedCount; i < until; i++) {
      const rowChain = chain[i];
      if (rowChain === NONE || head[rowChain] !== i || blocked[rowChain] === 1) continue;
      this.tryPlace(i, rowChain);
      if (this.woken.length > 0) this.catchUp(i);
    }
    this.scannedCount = until;
    return until === this.history.columns.count;
  }

  /** True if every operation was placed. Otherwise a cycle blocks the remaining ones. */
  get complete(): boolean {
    return this.placedCount === this.history.count;
  }

  /**
   * The unplaced dependency of a blocked row: its branch parent, its source or an incoming edge.
   */
  blockerOf(row: number): { readonly from: number; readonly edge: number } {
    const { predecessor, source, columns } = this.history;
    if (this.awaitsPredecessor(row)) return { from: predecessor[row], edge: NONE };
    if (this.awaitsSource(row)) return { from: source[row], edge: NONE };

    const { newest, older } = this.edges.adjacencyLists(columns.count, this.edges.to);
    for (let e = newest[row]; e !== NONE; e = older[e]) {
      const from = this.edges.from[e];
      if (this.indexInOrder[from] === NONE) return { from, edge: e };
    }
    throw new Error('a blocked operation has no dependency: the sequence lost a wake-up');
  }

  /** True if the row must be ordered after the write that it read from. */
  protected abstract followsSource(row: number): boolean;

  /** Called as each row is appended to the order. */
  protected abstract onPlaced(row: number, chain: number): void;

  /** Called when `chain` branches off after the row just placed in chain `from`. */
  protected abstract onBranch(chain: number, from: number): void;

  private awaitsPredecessor(row: number): boolean {
    const previous = this.history.predecessor[row];
    return previous !== NONE && this.indexInOrder[previous] === NONE;
  }

  private awaitsSource(row: number): boolean {
    const source = this.source[row];
    return source >= 0 && this.indexInOrder[source] === NONE && this.followsSource(row);
  }

  /** Places the head of a chain and wakes the chains that awaited it, or else blocks the chain. */
  private tryPlace(row: number, chain: number): void {
    if (this.awaitsSource(row)) {
      const source = this.source[row];
      this.nextWaiter[chain] = this.firstWaiter[source];
      this.firstWaiter[source] = chain;
      this.blocked[chain] = 1;
      return;
    }
    if (this.inDegree !== undefined && this.inDegree[row] > 0) {
      this.blocked[chain] = 1;
      return;
    }

    this.onPlaced(row, chain);
    this.indexInOrder[row] = this.placedCount;
    this.order[this.placedCount++] = row;
    this.head[chain] = this.next[row];

    if (this.firstWaiter[row] !== NONE) this.wakeReaders(row);
    if (this.hasBranches) this.wakeBranches(row, chain);
    if (this.inDegree !== undefined) this.wakeEdgeTargets(row, this.inDegree);
  }

  private wake(chain: number): void {
    this.blocked[chain] = 0;
    this.woken.push(chain);
  }

  private wakeReaders(write: number): void {
    for (let chain = this.firstWaiter[write]; chain !== NONE; chain = this.nextWaiter[chain]) this.wake(chain);
  }

  private wakeBranches(parent: number, parentChain: number): void {
    for (const chain of this.history.branches.get(parent) ?? []) {
      this.onBranch(chain, parentChain);
      this.wake(chain);
    }
  }

  private wakeEdgeTargets(row: number, inDegree: Int32Array): void {
    for (let e = this.newestEdge[row]; e !== NONE; e = this.olderEdge[e]) {
      const to = this.edges.to[e];
      inDegree[to]--;
      // Resume the target's chain only if it has stopped at this operation. If the operation also
      // awaits its parent or its source, placing that row resumes it.
      const chain = this.chain[to];
      if (inDegree[to] !== 0 || this.head[chain] !== to) continue;
      if (!this.awaitsPredecessor(to) && !this.awaitsSource(to)) this.wake(chain);
    }
  }

  /** Resumes sorting the program-order chains that have been unblocked, up to row `until`. */
  private catchUp(until: number): void {
    const { head, woken, blocked } = this;
    while (woken.length > 0) {
      const rowChain = woken.pop() as number;
      for (let row = head[rowChain]; row !== NONE && row <= until && blocked[rowChain] === 0; row = head[rowChain])
        this.tryPlace(row, rowChain);
    }
  }
}
