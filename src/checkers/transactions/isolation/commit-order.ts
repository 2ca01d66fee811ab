import { NO_VALUE } from '../../../history/value-dictionary.ts';
import type { CheckProgress } from '../../model.ts';
import type { TransactionAnalysis } from '../analysis.ts';
import { microOpsOf } from '../explain/format.ts';
import type { AppendOrder } from '../lists/append-orders.ts';
import { listElementsOf } from '../lists/versions.ts';
import type { SerialOrderResult } from '../search/version-order-solver.ts';
import { isRead, isUpdate } from '../transaction-history.ts';

// A micro-operation is one read, write or append of a transaction. `appendOrders` (lists/append-orders.ts) gives each
// list's observed `elements`, from its longest read, and whether all other reads `agreed` with it. For a register it
// has no elements. The result is an order, `none` if there is none, or `open` if the budget ran out.

const TRIES_PER_PROGRESS_REPORT = 1024;

/** A transaction in the order so far, with what is needed to take it back. */
interface Commit {
  readonly transaction: number;
  /** Its index in `pending` when it was committed. */
  readonly pendingIndex: number;
  /** The store's savepoint from before it. */
  readonly savepoint: number;
  /** True if it may have blocked another transaction, so that its alternatives are worth trying. */
  readonly isChoice: boolean;
}

/**
 * Searches for a commit order under read committed or read uncommitted. It is needed only when
 * values repeat, so that a read does not identify its write. Only appends are choices: committing
 * anything else never blocks a transaction.
 *
 * The search is depth-first, and these invariants hold before each try:
 *
 * - Every transaction is in either `order` or `pending`.
 * - `store` holds the result of committing `order`, in that order.
 * - `pending` is sorted latest first, so that the earliest is tried first and is cheap to remove.
 * - No complete order continues `order` with a transaction beyond `pending[candidate]`.
 */
export function* findCommitOrder(
  analysis: TransactionAnalysis,
  appendOrders: readonly AppendOrder[],
  isReadCommitted: boolean,
  budget: { steps: number },
): Generator<CheckProgress, SerialOrderResult> {
  const { count } = analysis.history;
  const store = new VersionStore(analysis, appendOrders, isReadCommitted);
  const order: Commit[] = [];
  const pending = Array.from({ length: count }, (_, i) => count - 1 - i);
  let candidate = pending.length - 1;

  for (let tries = 0; budget.steps > 0; tries++) {
    if (tries % TRIES_PER_PROGRESS_REPORT === 0) yield { done: order.length, of: count };
    if (pending.length === 0 && store.hasAllObservedElements)
      return Int32Array.from(order, ({ transaction }) => transaction);

    const isDeadEnd = candidate < 0;
    if (isDeadEnd) {
      const last = order.pop();
      if (last === undefined) return 'none';
      store.rollBack(last.savepoint);
      pending.splice(last.pendingIndex, 0, last.transaction);
      // If the commit blocked nothing, the shorter order is a dead end too.
      if (last.isChoice) candidate = last.pendingIndex - 1;
      continue;
    }

    const transaction = pending[candidate];
    const microOps = [...microOpsOf(analysis.history, transaction)];
    const { savepoint } = store;
    const isChoice = store.appendsEarly(microOps);
    budget.steps -= 1 + microOps.length;

    if (store.commit(microOps)) {
      order.push({ transaction, pendingIndex: candidate, savepoint, isChoice });
      pending.splice(candidate, 1);
      candidate = pending.length - 1;
    } else {
      store.rollBack(savepoint);
      candidate--;
    }
  }
  return 'open';
}

/** The versions committed so far. A register's version is its value, and a list's is its length. */
class VersionStore {
  private readonly analysis: TransactionAnalysis;
  private readonly appendOrders: readonly AppendOrder[];
  private readonly isReadCommitted: boolean;
  /** For each key, the versions that a read may return. Neither level requires the latest. */
  private readonly versions: readonly Set<number>[];
  /** For each list, its latest version. */
  private readonly lengths: Int32Array;
  private readonly undo: (() => void)[] = [];

  constructor(analysis: TransactionAnalysis, appendOrders: readonly AppendOrder[], isReadCommitted: boolean) {
    const { history, isList, writers } = analysis;
    this.analysis = analysis;
    this.appendOrders = appendOrders;
    this.isReadCommitted = isReadCommitted;
    this.lengths = new Int32Array(isList.length);
    this.versions = Array.from(isList, (list) => new Set([list === 1 ? 0 : NO_VALUE]));
    if (isReadCommitted) return;

    // Dirty reads of intermediate or aborted values do not constrain the commit order, so make
    // those values readable from the start.
    history.txns.key.forEach((key, microOp) => {
      if (isList[key] === 1) return;
      const code = history.txns.value[microOp];
      // `next` is the transaction's next write to the key, and `byValue` finds a value's non-aborted write.
      const isIntermediate = writers.next[microOp] >= 0;
      const isAborted = writers.byValue.get(key, code) < 0;
      if (isIntermediate || isAborted) this.versions[key].add(code);
    });
  }

  get savepoint(): number {
    return this.undo.length;
  }

  get hasAllObservedElements(): boolean {
    return this.appendOrders.every((_, key) => this.isComplete(key));
  }

  rollBack(savepoint: number): void {
    while (this.undo.length > savepoint) this.undo.pop()?.();
  }

  /**
   * True if the transaction appends to a list whose observed elements have not all been committed
   * yet.
   */
  appendsEarly(microOps: readonly number[]): boolean {
    const { history } = this.analysis;
    return microOps.some((microOp) => isUpdate(history, microOp) && !this.isComplete(history.txns.key[microOp]));
  }

  /** False if the transaction cannot commit next; the caller must then roll back. */
  commit(microOps: readonly number[]): boolean {
    const keyOf = this.analysis.history.txns.key;
    const keys = new Set(microOps.map((microOp) => keyOf[microOp]));
    return [...keys].every((key) => {
      const keyOps = microOps.filter((microOp) => keyOf[microOp] === key);
      return this.isReadCommitted ? this.applyCommitted(key, keyOps) : this.applyUncommitted(key, keyOps);
    });
  }

  /** True if every element that reads saw in the list is committed. A register has none. */
  private isComplete(key: number): boolean {
    return this.lengths[key] >= this.appendOrders[key].elements.length;
  }

  /** Appends must land where reads saw them. A read must see a committed version, or its transaction's own. */
  private applyCommitted(key: number, microOps: readonly number[]): boolean {
    const { history, isList } = this.analysis;
    const list = isList[key] === 1;
    const written: number[] = [];

    for (const microOp of microOps) {
      const code = history.txns.value[microOp];
      if (isUpdate(history, microOp)) {
        const position = this.lengths[key] + written.length;
        const observed = this.appendOrders[key].elements.at(position);
        if (observed !== undefined && observed !== code) return false;
        written.push(list ? position + 1 : code);
      } else if (isRead(history, microOp)) {
        const version = list ? listElementsOf(history, microOp).length : code;
        if (!this.versions[key].has(version) && !written.includes(version)) return false;
      }
    }

    if (written.length > 0) this.install(key, written[written.length - 1]);
    return true;
  }

  /** Only the order of writes matters here. A read shows that order if its transaction then overwrites the value. */
  private applyUncommitted(key: number, microOps: readonly number[]): boolean {
    const { history, isList } = this.analysis;
    const written = microOps
      .filter((microOp) => isUpdate(history, microOp))
      .map((microOp) => history.txns.value[microOp]);
    if (written.length === 0) return true;

    if (isList[key] === 0) {
      this.install(key, written[written.length - 1]);
      return !isRead(history, microOps[0]) || this.versions[key].has(history.txns.value[microOps[0]]);
    }

    // Extend the list for as long as its next observed element is one of these appends.
    const { elements, agreed } = this.appendOrders[key];
    let length = this.lengths[key];
    while (written.includes(elements[length])) {
      written.splice(written.indexOf(elements[length]), 1);
      length++;
    }
    this.install(key, length);

    // If all reads agree, the remaining appends can only come after every observed element.
    return written.length === 0 || !agreed || this.isComplete(key);
  }

  private install(key: number, version: number): void {
    if (this.versions[key].has(version)) return;
    const previousLength = this.lengths[key];
    this.versions[key].add(version);
    if (this.analysis.isList[key] === 1) this.lengths[key] = version;
    this.undo.push(() => {
      this.versions[key].delete(version);
      this.lengths[key] = previousLength;
    });
  }
}
