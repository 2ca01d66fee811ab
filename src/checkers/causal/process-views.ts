import { READ } from '../../history/columns.ts';
import { INITIAL_STATE } from '../shared/reads-from.ts';
import { type EffectiveHistory, NONE } from './effective-operations.ts';
import { TopologicalSort } from './topological-sort.ts';
import type { WriteOrderEdges } from './write-order-edges.ts';

/**
 * The reads-from edges that constrain a process's view: those of all processes (causal memory) or
 * only its own (PRAM).
 */
export type ReadsFromScope = 'all' | 'own';

/**
 * A topological sort by program order, write-order edges and the reads-from edges of the
 * constrained rows.
 */
export class ConstrainedSort extends TopologicalSort {
  private readonly constrained: Uint8Array | undefined;

  constructor(history: EffectiveHistory, edges: WriteOrderEdges, constrained: Uint8Array | undefined) {
    super(history, edges);
    this.constrained = constrained;
  }

  protected override followsSource(row: number): boolean {
    return this.constrained === undefined || this.constrained[row] === 1;
  }

  protected override onPlaced(): void {}

  protected override onBranch(): void {}
}

/**
 * An attempt to serialize all writes together with one process's reads. Each of the process's
 * operations is placed as early as possible, so only forced predecessors come before a read. If a
 * read then sees the wrong write, it requires an edge that every serialization must respect. If
 * none does, the view is valid, with all unseen writes after the process's last operation.
 */
export class ProcessView {
  /** A read of the initial value, and a write of its key that must precede it. */
  staleInitialRead: { readonly read: number; readonly write: number } | undefined;
  steps = 0;
  private readonly history: EffectiveHistory;
  private readonly ownRows: Int32Array;
  private readonly edges: WriteOrderEdges;
  private readonly constrained: Uint8Array | undefined;
  /**
   * For each row, the 1-based index of the first of `ownRows` that it must precede, or 0 if none.
   */
  private readonly stage: Int32Array;
  /** For each write, the target (row + 1) of the last edge added from it. */
  private readonly lastSuccessor: Int32Array;

  /** `ownRows` are the observing process's rows, in program order. */
  constructor(history: EffectiveHistory, own: Int32Array, edges: WriteOrderEdges, constrained: Uint8Array | undefined) {
    this.history = history;
    this.ownRows = own;
    this.edges = edges;
    this.constrained = constrained;
    this.stage = new Int32Array(history.columns.count);
    this.lastSuccessor = new Int32Array(history.columns.count);
  }

  /**
   * Adds the edges that the process's reads require and returns their count, which is 0 if the view
   * is valid. `order` must respect all known orderings.
   */
  addRequiredEdges(order: Int32Array): number {
    const before = this.edges.count;
    this.assignStages();
    this.serialize(order);
    return this.edges.count - before;
  }

  private assignStages(): void {
    const { history, ownRows, stage, edges, constrained } = this;
    const { predecessor, source, columns } = history;
    const incoming = edges.count === 0 ? undefined : edges.adjacencyLists(columns.count, edges.to);
    const pending: number[] = [];
    for (let j = 0; j < ownRows.length; j++) {
      pending.push(ownRows[j]);
      for (let top = pending.pop(); top !== undefined; top = pending.pop()) {
        for (let row = top; row !== NONE && stage[row] === 0; row = predecessor[row]) {
          stage[row] = j + 1;
          this.steps++;

          const write = source[row];
          const followsSource = constrained === undefined || constrained[row] === 1;
          if (followsSource && write >= 0 && stage[write] === 0) pending.push(write);

          if (incoming === undefined) continue;
          for (let e = incoming.newest[row]; e !== NONE; e = incoming.older[e]) {
            const from = edges.from[e];
            if (stage[from] === 0) pending.push(from);
          }
        }
      }
    }
  }

  /**
   * Sorts the writes in `order` by the first operation of the observing process that they must
   * precede (a stable counting sort).
   */
  private sortWritesByStage(order: Int32Array): { readonly rows: Int32Array; readonly from: Int32Array } {
    const { stage, ownRows, history } = this;
    const { effect } = history.columns;
    const from = new Int32Array(ownRows.length + 2);
    for (let i = 0; i < order.length; i++) {
      const row = order[i];
      const own = stage[row];
      if (own !== 0 && effect[row] !== READ) from[own + 1]++;
    }
    for (let j = 0; j <= ownRows.length; j++) from[j + 1] += from[j];
    const filled = from.slice();
    const rows = new Int32Array(from[ownRows.length + 1]);
    for (let i = 0; i < order.length; i++) {
      const row = order[i];
      const own = stage[row];
      if (own === 0 || effect[row] === READ) continue;
      const index = filled[own];
      rows[index] = row;
      filled[own] = index + 1;
    }
    return { rows, from };
  }

  private serialize(order: Int32Array): void {
    const { history, ownRows } = this;
    const { columns, source } = history;
    const { key, effect } = columns;
    const { rows, from } = this.sortWritesByStage(order);
    const newest = new Int32Array(columns.keys.length).fill(NONE);
    const older = new Int32Array(columns.count);
    for (let j = 0; j < ownRows.length; j++) {
      const ownRow = ownRows[j];
      for (let index = from[j + 1]; index < from[j + 2]; index++) {
        const row = rows[index];
        if (row === ownRow) continue;
        const k = key[row];
        older[row] = newest[k];
        newest[k] = row;
      }
      this.steps += from[j + 2] - from[j + 1];
      const read = source[ownRow];
      const k = key[ownRow];
      if (read >= INITIAL_STATE && newest[k] !== read) this.orderBeforeSource(ownRow, read, newest[k], older);
      if (effect[ownRow] === READ) continue;
      older[ownRow] = newest[k];
      newest[k] = ownRow;
    }
  }

  /** Requires every write between a read's source and the read to precede the source. */
  private orderBeforeSource(read: number, source: number, newest: number, older: Int32Array): void {
    if (source === INITIAL_STATE) {
      this.staleInitialRead ??= { read, write: newest };
      return;
    }
    for (let write = newest; write !== source; write = older[write]) {
      this.steps++;
      // The read that added this edge also added the edges for the older writes.
      if (this.lastSuccessor[write] === source + 1) return;
      this.lastSuccessor[write] = source + 1;
      this.edges.add(write, source, read);
    }
  }
}
