import { READ } from '../../history/columns.ts';
import { INITIAL_STATE } from '../shared/reads-from.ts';
import type { RowGroups } from '../shared/rows.ts';
import { type EffectiveHistory, NONE } from './effective-operations.ts';
import { TopologicalSort } from './topological-sort.ts';
import type { WriteOrderEdges } from './write-order-edges.ts';

/**
 * The reads-from edges that constrain a process's view: those of all processes (causal memory) or
 * only its own (PRAM).
 */
export type ReadsFromScope = 'all' | 'own';

/** Flags with 1 the rows that must follow the write that they read from. Undefined if all rows must. */
export type ConstrainedRows = Uint8Array | undefined;

/** The stage of a row outside the process that need not precede any of the process's operations. */
const UNSEEN = 0;

/**
 * A topological sort by program order, write-order edges and the reads-from edges of the
 * constrained rows.
 */
export class ConstrainedSort extends TopologicalSort {
  private readonly constrained: ConstrainedRows;

  constructor(history: EffectiveHistory, edges: WriteOrderEdges, constrained: ConstrainedRows) {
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
 *
 * For example, q writes x=1 and then y=1, while p writes x=2, reads y=1 and reads x=2. The read of y forces both of q's
 * writes, so the attempt for p is x=2, x=1, y=1, read y, read x. That last read would see x=1, so it adds the edge from
 * x=1 to x=2. The next attempt starts with x=1, and is valid.
 */
export class ProcessView {
  /** A read of the initial value, and a write of its key that must precede it. */
  staleInitialRead: { readonly read: number; readonly write: number } | undefined;
  steps = 0;
  private readonly history: EffectiveHistory;
  private readonly ownRows: Int32Array;
  private readonly edges: WriteOrderEdges;
  private readonly constrained: ConstrainedRows;
  /**
   * Each row's stage: the 1-based index of the first of `ownRows` that it is or must precede, or `UNSEEN`. In the
   * example's first attempt, p's operations have the stages 1 to 3, and q's writes have stage 2.
   */
  private readonly stage: Int32Array;
  /** For each write, the target (row + 1) of the last edge added from it. */
  private readonly lastSuccessor: Int32Array;

  /** `ownRows` are the observing process's rows, in program order. */
  constructor(history: EffectiveHistory, ownRows: Int32Array, edges: WriteOrderEdges, constrained: ConstrainedRows) {
    this.history = history;
    this.ownRows = ownRows;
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

  /** Searches backwards from each of `ownRows` in turn, and gives its stage to the rows that have none yet. */
  private assignStages(): void {
    const { history, ownRows, stage, edges, constrained } = this;
    const { predecessor, source, columns } = history;
    const incoming = edges.count === 0 ? undefined : edges.adjacencyLists(columns.count, edges.to);
    const pending: number[] = [];
    for (let j = 0; j < ownRows.length; j++) {
      pending.push(ownRows[j]);
      for (let top = pending.pop(); top !== undefined; top = pending.pop()) {
        for (let row = top; row !== NONE && stage[row] === UNSEEN; row = predecessor[row]) {
          stage[row] = j + 1;
          this.steps++;

          const write = source[row];
          const followsSource = constrained === undefined || constrained[row] === 1;
          if (followsSource && write >= 0 && stage[write] === UNSEEN) pending.push(write);

          if (incoming === undefined) continue;
          for (let e = incoming.newest[row]; e !== NONE; e = incoming.older[e]) {
            const from = edges.from[e];
            if (stage[from] === UNSEEN) pending.push(from);
          }
        }
      }
    }
  }

  /** Groups the writes that have a stage by that stage, keeping them in `order` (a stable counting sort). */
  private groupWritesByStage(order: Int32Array): RowGroups {
    const { stage, ownRows, history } = this;
    const { effect } = history.columns;
    const lastStage = ownRows.length;
    const from = new Int32Array(lastStage + 2);
    for (let i = 0; i < order.length; i++) {
      const row = order[i];
      if (stage[row] !== UNSEEN && effect[row] !== READ) from[stage[row] + 1]++;
    }
    for (let s = 0; s <= lastStage; s++) from[s + 1] += from[s];

    const nextIndex = from.slice();
    const rows = new Int32Array(from[lastStage + 1]);
    for (let i = 0; i < order.length; i++) {
      const row = order[i];
      if (stage[row] !== UNSEEN && effect[row] !== READ) rows[nextIndex[stage[row]]++] = row;
    }
    return { rows, from };
  }

  /** Runs through the stages, applying the writes of each and then the process's own operation. */
  private serialize(order: Int32Array): void {
    const { history, ownRows } = this;
    const { columns, source } = history;
    const { key, effect } = columns;
    const { rows, from } = this.groupWritesByStage(order);
    // The writes applied so far, as linked lists: each key's newest write, and each write's predecessor on its key.
    const newest = new Int32Array(columns.keys.length).fill(NONE);
    const older = new Int32Array(columns.count);

    for (let stage = 1; stage <= ownRows.length; stage++) {
      const ownRow = ownRows[stage - 1];
      for (let index = from[stage]; index < from[stage + 1]; index++) {
        const row = rows[index];
        if (row === ownRow) continue;
        const k = key[row];
        older[row] = newest[k];
        newest[k] = row;
      }
      this.steps += from[stage + 1] - from[stage];

      // `INITIAL_STATE` equals `NONE`, so a read of the initial value matches a key without writes. The values below it
      // are `THIN_AIR` and `NOT_A_READ`.
      const readFrom = source[ownRow];
      const hasSource = readFrom >= INITIAL_STATE;
      const k = key[ownRow];
      if (hasSource && newest[k] !== readFrom) this.orderBeforeSource(ownRow, readFrom, newest[k], older);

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
