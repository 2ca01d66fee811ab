import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import { type SearchMemory, type StepBudget, withMemoryLimit } from '../shared/search-limits.ts';
import { VisitedSet } from '../shared/visited-set.ts';
import { RegisterValues, type SearchOperation } from './k-atomic-search-input.ts';

/** Trying a write costs several steps because it scans the open operations and copies the window. */
const STEPS_PER_WRITE = 8;
/** The number of words in a stored configuration before its window. */
const HEADER_WORDS = 3;

interface Frame {
  /**
   * The index of the operation linearized in this step. Backtracking tries the next one, unless
   * this was the only choice.
   */
  readonly index: number;
  readonly forced: boolean;
  /** The highest linearized index before this step, saved for backtracking. */
  readonly top: number;
  /** The value that this step pushed out of the window, if any. */
  readonly evicted: number | undefined;
}

/**
 * Decides k-atomicity (Aiyer, Alvisi & Bazzi 2005) of one key by search, as Wing & Gong (1993) and
 * Lowe (2017) do for k = 1. It looks for an order that respects real time and in which each read
 * returns one of the `k` newest values, counting the initial one. Values may repeat.
 *
 * A configuration is the set of operations taken and the k newest values; failed ones are memoized.
 * A legal read is taken immediately, since it changes nothing. Each write tried costs eight steps.
 * Returns undefined if it meets a limit.
 */
export function isKAtomic(
  ops: readonly SearchOperation[],
  k: number,
  budget: StepBudget,
  values: RegisterValues = new RegisterValues(),
): Generator<CheckProgress, boolean | undefined> {
  return withMemoryLimit(budget, undefined, (memory) => new KAtomicSearch(ops, k, budget, values, memory).run());
}

const isOverwrite = ({ read, appends }: SearchOperation): boolean => !read && !appends;

class KAtomicSearch {
  private readonly ops: readonly SearchOperation[];
  private readonly k: number;
  private readonly budget: StepBudget;
  private readonly values: RegisterValues;
  private readonly taken: Uint8Array;
  /**
   * For each write with unknown outcome, the previous equivalent one, or -1. That one fits wherever
   * this one does, so it is always taken first.
   */
  private readonly previousEquivalent: Int32Array;
  /** The number of remaining reads and writes of each value. */
  private readonly readsLeft = new Map<number, number>();
  private readonly writesLeft = new Map<number, number>();
  private readonly visited: VisitedSet;
  /** A buffer for the current configuration. */
  private readonly row: Int32Array;
  private readonly stack: Frame[] = [];
  private window: readonly number[] = [NO_VALUE];
  private completedLeft = 0;
  /** The number of remaining writes that are not appends. */
  private overwritesLeft = 0;
  /** All operations before index `base` are linearized, and none after index `top` is. */
  private base = 0;
  private top = -1;

  constructor(
    ops: readonly SearchOperation[],
    k: number,
    budget: StepBudget,
    values: RegisterValues,
    memory: SearchMemory,
  ) {
    this.visited = new VisitedSet(memory);
    this.row = new Int32Array(HEADER_WORDS + Math.min(k, ops.length + 1) + (ops.length >> 5) + 1);
    this.ops = ops.toSorted((a, b) => a.call - b.call);
    this.k = k;
    this.budget = budget;
    this.values = values;
    this.taken = new Uint8Array(ops.length);
    this.previousEquivalent = previousEquivalents(this.ops);
    for (const op of ops) {
      const left = op.read ? this.readsLeft : this.writesLeft;
      left.set(op.value, (left.get(op.value) ?? 0) + 1);
      if (this.isCompleted(op)) this.completedLeft++;
      if (isOverwrite(op)) this.overwritesLeft++;
    }
  }

  *run(): Generator<CheckProgress, boolean | undefined> {
    let from = 0;
    for (let turn = 1; ; turn++) {
      if ((turn & 0x3ff) === 0) yield { done: this.base, of: this.ops.length };
      while (this.takeRead()) from = 0;
      if (this.completedLeft === 0) return true;
      const op = this.findWrite(Math.max(from, this.base));
      if (this.budget.steps < 0) return undefined;
      if (op >= 0) {
        this.take(op, false);
        from = 0;
        // Continue only from a new configuration. A known one has either failed or is still on
        // the stack.
        if (!this.isDeadEnd() && this.markVisited()) continue;
      }
      const back = this.backtrack();
      if (back === undefined) return false;
      from = back + 1;
    }
  }

  private isCompleted({ end }: SearchOperation): boolean {
    return end !== Number.POSITIVE_INFINITY;
  }

  /**
   * The earliest return of a remaining operation. Operations called after it cannot be taken yet.
   */
  private earliestReturn(): number {
    let until = Number.POSITIVE_INFINITY;
    for (let i = this.base; i < this.ops.length; i++) {
      const op = this.ops[i];
      if (op.call > until) break;
      if (this.taken[i] === 0 && op.end < until) until = op.end;
    }
    return until;
  }

  private takeRead(): boolean {
    const until = this.earliestReturn();
    for (let i = this.base; i < this.ops.length; i++) {
      const op = this.ops[i];
      if (op.call > until) return false;
      if (this.taken[i] === 1 || !op.read || !this.window.includes(op.value)) continue;
      this.take(i, true);
      return true;
    }
    return false;
  }

  private findWrite(from: number): number {
    const until = this.earliestReturn();
    for (let i = from; i < this.ops.length; i++) {
      const op = this.ops[i];
      if (op.call > until) return -1;
      if (this.taken[i] === 1 || op.read || this.isUseless(op) || this.hasEarlierEquivalent(i)) continue;
      this.budget.steps -= STEPS_PER_WRITE;
      return i;
    }
    return -1;
  }

  /**
   * A write with unknown outcome is useful only if it changes the value, and that value is read or
   * may be appended to.
   */
  private isUseless(op: SearchOperation): boolean {
    if (this.isCompleted(op)) return false;
    const after = this.valueAfter(op);
    return after === this.window[0] || (!this.values.hasAppends && (this.readsLeft.get(after) ?? 0) === 0);
  }

  private hasEarlierEquivalent(i: number): boolean {
    const equivalent = this.previousEquivalent[i];
    return equivalent >= 0 && this.taken[equivalent] === 0;
  }

  private valueAfter(op: SearchOperation): number {
    return this.values.after(op, this.window[0]);
  }

  private take(i: number, forced: boolean): void {
    const op = this.ops[i];
    const evicted = op.read ? undefined : this.window.at(this.k - 1);
    this.stack.push({ index: i, forced, top: this.top, evicted });
    this.top = Math.max(this.top, i);
    this.taken[i] = 1;
    if (this.isCompleted(op)) this.completedLeft--;
    if (isOverwrite(op)) this.overwritesLeft--;
    const left = op.read ? this.readsLeft : this.writesLeft;
    left.set(op.value, (left.get(op.value) as number) - 1);
    if (!op.read) this.window = [this.valueAfter(op), ...this.window].slice(0, this.k);
    while (this.base < this.ops.length && this.taken[this.base] === 1) this.base++;
  }

  /**
   * Undoes operations back to the last choice and returns its index, or undefined if there is none.
   */
  private backtrack(): number | undefined {
    for (let frame = this.stack.pop(); frame !== undefined; frame = this.stack.pop()) {
      const op = this.ops[frame.index];
      this.taken[frame.index] = 0;
      if (this.isCompleted(op)) this.completedLeft++;
      if (isOverwrite(op)) this.overwritesLeft++;
      const left = op.read ? this.readsLeft : this.writesLeft;
      left.set(op.value, (left.get(op.value) as number) + 1);
      if (!op.read)
        this.window = frame.evicted === undefined ? this.window.slice(1) : [...this.window.slice(1), frame.evicted];
      this.top = frame.top;
      this.base = Math.min(this.base, frame.index);
      if (!frame.forced) return frame.index;
    }
    return undefined;
  }

  /**
   * True if a remaining read needs a value that has left the window and cannot be written again.
   */
  private isDeadEnd(): boolean {
    if (this.values.hasAppends) return this.isDeadEndWithAppends();
    const { evicted } = this.stack.at(-1) as Frame;
    if (evicted === undefined || this.window.includes(evicted)) return false;
    return (this.readsLeft.get(evicted) ?? 0) > 0 && (this.writesLeft.get(evicted) ?? 0) === 0;
  }

  /**
   * True if no overwrite remains and appending to the current string cannot produce the result of
   * some remaining read.
   */
  private isDeadEndWithAppends(): boolean {
    if (this.overwritesLeft > 0) return false;
    for (const [value, left] of this.readsLeft)
      if (left > 0 && !this.window.includes(value) && !this.values.isPrefixOf(this.window[0], value)) return true;
    return false;
  }

  /** Records the configuration. Returns true if it had not been visited. */
  private markVisited(): boolean {
    const { row, base, top, window, taken } = this;
    row[0] = base;
    row[1] = top;
    row[2] = window.length;
    let length = HEADER_WORDS;
    for (const value of window) row[length++] = value;
    for (let from = base; from <= top; from += 32) {
      let bits = 0;
      for (let i = Math.min(from + 31, top); i >= from; i--) bits = (bits << 1) | taken[i];
      row[length++] = bits;
    }
    return this.visited.add(row, length);
  }
}

function previousEquivalents(ops: readonly SearchOperation[]): Int32Array {
  const latest = new Map<string, number>();
  return Int32Array.from(ops, ({ read, end, appends, value }, i) => {
    if (read || end !== Number.POSITIVE_INFINITY) return -1;
    const kind = `${appends} ${value}`;
    const equivalent = latest.get(kind) ?? -1;
    latest.set(kind, i);
    return equivalent;
  });
}
