import { OK } from '../../../history/columns.ts';
import { NO_VALUE } from '../../../history/value-dictionary.ts';
import type { CheckProgress } from '../../model.ts';
import { createTreeNodes, type PairInterner } from '../../shared/pair-interner.ts';
import { type SearchMemory, type StepBudget, withMemoryLimit } from '../../shared/search-limits.ts';
import { VisitedSet } from '../../shared/visited-set.ts';
import type { DependencyGraph } from '../graph/dependency-graph.ts';
import { listElementsOf } from '../lists/versions.ts';
import { isRead, isUpdate, type TransactionHistory } from '../transaction-history.ts';
import type { SerialOrderResult } from './version-order-solver.ts';

// `t` is a transaction and `m` a micro-operation: one of its reads, writes or appends. The graph's nodes are the
// transactions, followed by auxiliary nodes that only pass on edges. A configuration is the set of placed transactions
// and the value of each key. The result is an order, `none` if there is none, or `open` if the search met a limit.

/** Larger histories are not searched exhaustively. */
const MAX_TRANSACTIONS = 4_000;

/**
 * Interns lists: 0 is the empty list, and every other id is a shorter list plus one element. `NO_VALUE` is also 0, so
 * it serves as the initial state of both lists and registers.
 */
class ListInterner {
  private readonly nodes: PairInterner;

  constructor(memory: SearchMemory) {
    this.nodes = createTreeNodes(memory);
  }

  append(list: number, element: number): number {
    return this.nodes.add(list, element);
  }

  intern(elements: Int32Array): number {
    let list = 0;
    for (const element of elements) list = this.append(list, element);
    return list;
  }
}

/**
 * A choice point: the candidate transactions, how many have been tried and how to undo the current
 * one.
 */
interface Frame {
  readonly candidates: readonly number[];
  tried: number;
  /** Alternating keys and their previous values. */
  undo: readonly number[];
}

/**
 * Tries all topological orders, memoizing visited states, for one that explains all acknowledged
 * transactions and any subset of those with unknown outcome. It does not rely on versions, so
 * values may repeat.
 *
 * The search is depth-first. It executes a transaction whose predecessors are all placed, and keeps
 * it if its reads match the current state. If A and B write different keys, the orders A, B and B, A
 * reach the same configuration, so only the first is continued.
 */
export function* searchAllOrders(
  history: TransactionHistory,
  isList: Uint8Array,
  graph: DependencyGraph,
  budget: StepBudget,
): Generator<CheckProgress, SerialOrderResult> {
  if (history.count > MAX_TRANSACTIONS) {
    budget.limitMet = {
      description: `the search reached its size limit (${MAX_TRANSACTIONS} transactions, or half as many with snapshots)`,
      remedies: ['check a shorter history, or one that writes no value twice to a key'],
    };
    return 'open';
  }
  return yield* withMemoryLimit<SerialOrderResult>(budget, 'open', (memory) =>
    new ExhaustiveSearch(history, isList, graph, memory).run(budget),
  );
}

class ExhaustiveSearch {
  private readonly order: number[] = [];
  /** One for each transaction in `order`, and a last one for the next position. */
  private readonly frames: Frame[] = [];
  private readonly visited: VisitedSet;
  /** A buffer for the current configuration: `state`, then a bitset of the placed transactions. */
  private readonly encoded: Int32Array;
  /** Each key's value after `order`: a value code for a register, or an id in `contents` for a list. */
  private readonly state: Int32Array;
  /** For each node, the number of its predecessors that are not yet placed. */
  private readonly inDegree: Int32Array;
  private readonly placed: Uint8Array;
  private acknowledgedLeft: number;
  private readonly contents: ListInterner;
  /** The interned result of each list read. */
  private readonly readResults: Int32Array;
  private readonly history: TransactionHistory;
  private readonly isList: Uint8Array;
  private readonly graph: DependencyGraph;

  constructor(history: TransactionHistory, isList: Uint8Array, graph: DependencyGraph, memory: SearchMemory) {
    this.visited = new VisitedSet(memory);
    this.encoded = new Int32Array(isList.length + (history.count >> 5) + 1);
    this.contents = new ListInterner(memory);
    this.history = history;
    this.isList = isList;
    this.graph = graph;
    this.state = new Int32Array(isList.length).fill(NO_VALUE);
    this.placed = new Uint8Array(history.count);
    this.inDegree = new Int32Array(graph.nodes);
    for (const w of graph.to) this.inDegree[w]++;
    this.readResults = history.txns.value.map((_, m) => this.contents.intern(listElementsOf(history, m)));
    this.acknowledgedLeft = 0;
    for (let t = 0; t < history.count; t++) if (this.isOk(t)) this.acknowledgedLeft++;
    this.frames.push({ candidates: this.candidates(), tried: 0, undo: [] });
  }

  *run(budget: StepBudget): Generator<CheckProgress, SerialOrderResult> {
    for (let i = 0; budget.steps > 0; i++) {
      if ((i & 0xff) === 0) yield { done: this.order.length, of: this.history.count };
      const outcome = this.step(budget);
      if (outcome === 'found') return Int32Array.from(this.order);
      if (outcome === 'exhausted') return 'none';
    }
    return 'open';
  }

  /** Tries one candidate or backtracks once. */
  private step(budget: StepBudget): 'found' | 'exhausted' | 'searching' {
    const frame = this.frames.at(-1);
    if (frame === undefined) return 'exhausted';
    const t = frame.candidates[frame.tried++];
    budget.steps--;
    if (t === undefined) {
      this.backtrack();
      return 'searching';
    }

    const undo = this.execute(t);
    if (undo === undefined) return 'searching';
    frame.undo = undo;
    this.place(t);
    if (this.acknowledgedLeft === 0) return 'found';

    // Storing a configuration costs about a step for each of its words.
    budget.steps -= (this.history.count >> 5) + this.state.length;
    if (!this.markVisited()) {
      this.unplaceLast(undo);
      return 'searching';
    }

    // A read-only transaction cannot block another, so its alternatives need not be tried.
    if (undo.length === 0) frame.tried = frame.candidates.length;
    // Listing the candidates costs a step for every eight transactions.
    budget.steps -= this.history.count >> 3;
    this.frames.push({ candidates: this.candidates(), tried: 0, undo: [] });
    return 'searching';
  }

  /** Leaves a position whose candidates have all failed, and takes back the transaction before it. */
  private backtrack(): void {
    this.frames.pop();
    const previous = this.frames.at(-1);
    if (previous !== undefined) this.unplaceLast(previous.undo);
  }

  private isOk(t: number): boolean {
    return this.history.columns.status[this.history.row[t]] === OK;
  }

  /**
   * The transactions whose predecessors are all placed: acknowledged ones in return order, then
   * those with unknown outcome.
   */
  private candidates(): readonly number[] {
    const ready: number[] = [];
    for (let t = 0; t < this.history.count; t++) if (this.placed[t] === 0 && this.inDegree[t] === 0) ready.push(t);
    return ready.sort((a, b) => this.history.ret[a] - this.history.ret[b]);
  }

  /**
   * Executes a transaction and returns its undo log. If a read does not match, returns undefined
   * and leaves the state unchanged.
   */
  private execute(t: number): number[] | undefined {
    const { history, state, isList } = this;
    const undo: number[] = [];
    const row = history.row[t];
    const end = history.txns.from[row + 1];
    for (let m = history.txns.from[row]; m < end; m++) {
      const key = history.txns.key[m];
      const code = history.txns.value[m];
      if (isUpdate(history, m)) {
        undo.push(key, state[key]);
        state[key] = isList[key] === 1 ? this.contents.append(state[key], code) : code;
      } else if (isRead(history, m) && state[key] !== (isList[key] === 1 ? this.readResults[m] : code)) {
        this.restore(undo);
        return undefined;
      }
    }
    return undo;
  }

  private restore(undo: readonly number[]): void {
    for (let i = undo.length - 2; i >= 0; i -= 2) this.state[undo[i]] = undo[i + 1];
  }

  private place(t: number): void {
    this.placed[t] = 1;
    this.order.push(t);
    if (this.isOk(t)) this.acknowledgedLeft--;
    this.updateSuccessors(t, -1);
  }

  private unplaceLast(undo: readonly number[]): void {
    const t = this.order.pop() as number;
    this.placed[t] = 0;
    if (this.isOk(t)) this.acknowledgedLeft++;
    this.updateSuccessors(t, 1);
    this.restore(undo);
  }

  /** Adds `delta` to the in-degree of a node's successors, propagating through auxiliary nodes. */
  private updateSuccessors(node: number, delta: number): void {
    const { graph, inDegree, history } = this;
    const pending = [node];
    for (let v = pending.pop(); v !== undefined; v = pending.pop()) {
      for (let e = graph.start[v]; e < graph.start[v + 1]; e++) {
        const w = graph.to[e];
        const before = inDegree[w];
        inDegree[w] = before + delta;
        // An auxiliary node counts as placed while its in-degree is 0.
        const isAuxNode = w >= history.count;
        if (isAuxNode && (before === 0 || inDegree[w] === 0)) pending.push(w);
      }
    }
  }

  /** Records the configuration. Returns true if it had not been visited. */
  private markVisited(): boolean {
    const { encoded, state } = this;
    encoded.set(state);
    encoded.fill(0, state.length);
    for (const t of this.order) encoded[state.length + (t >> 5)] |= 1 << (t & 31);
    return this.visited.add(encoded);
  }
}
