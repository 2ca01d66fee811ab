import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import { type SearchMemory, type StepBudget, withMemoryLimit } from '../shared/search-limits.ts';
import { VisitedSet } from '../shared/visited-set.ts';
import { RegisterValues, type SearchOperation } from './k-atomic-search-input.ts';

/** Trying a write costs several steps because it scans the open operations and copies the window. */
const STEPS_PER_WRITE = 8;
/** The number of words in a stored configuration before its window. */
const HEADER_WORDS = 3;

/** One operation of the order so far, with what is needed to take it back. */
interface Frame {
  /** The operation's index in `ops`. */
  readonly index: number;
  /** True for a read. It was not a choice, so backtracking tries no alternative to it. */
  readonly forced: boolean;
  /** The value of `lastTaken` before this step. */
  readonly lastTaken: number;
  /** The value that this step pushed out of the window, if any. */
  readonly evicted: number | undefined;
}

/**
 * Decides k-atomicity (Aiyer, Alvisi & Bazzi 2005) of one key by search, as Wing & Gong (1993) and
 * Lowe (2017) do for k = 1. It looks for an order that respects real time and in which each read
 * returns one of the `k` newest values, counting the initial one. Values may repeat.
 *
 * The search takes one operation at a time into the order. The window holds the k newest values,
 * newest first: with k = 2, it is [2, 1] after `write 1, write 2`, so a read of 1 may be taken, but
 * no longer a read of nil. A configuration is the set of operations taken and the window; failed
 * ones are memoized. A legal read is taken immediately, since it changes nothing. Returns undefined
 * if it meets a limit.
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

/** An operation with unknown outcome is not completed, and the order may leave it out. */
const isCompleted = ({ end }: SearchOperation): boolean => end !== Number.POSITIVE_INFINITY;

class KAtomicSearch {
  /** In call order. */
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
  /** The buffer in which `markVisited` encodes the current configuration. */
  private readonly encoded: Int32Array;
  private readonly stack: Frame[] = [];
  private window: readonly number[] = [NO_VALUE];
  private completedLeft = 0;
  /** The number of remaining writes that are not appends. */
  private overwritesLeft = 0;
  /** All operations before index `firstUntaken` are taken, and none after `lastTaken` is. */
  private firstUntaken = 0;
  private lastTaken = -1;

  constructor(
    ops: readonly SearchOperation[],
    k: number,
    budget: StepBudget,
    values: RegisterValues,
    memory: SearchMemory,
  ) {
    this.visited = new VisitedSet(memory);
    const windowWords = Math.min(k, ops.length + 1);
    const bitsetWords = (ops.length >> 5) + 1;
    this.encoded = new Int32Array(HEADER_WORDS + windowWords + bitsetWords);
    this.ops = ops.toSorted((a, b) => a.call - b.call);
    this.k = k;
    this.budget = budget;
    this.values = values;
    this.taken = new Uint8Array(ops.length);
    this.previousEquivalent = previousEquivalents(this.ops);
    for (const op of ops) this.adjustRemaining(op, 1);
  }

  *run(): Generator<CheckProgress, boolean | undefined> {
    // The writes before this index have already been tried from the current configuration.
    let firstUntried = 0;
    for (let turn = 1; ; turn++) {
      if ((turn & 0x3ff) === 0) yield { done: this.firstUntaken, of: this.ops.length };
      while (this.takeRead()) firstUntried = 0;
      if (this.completedLeft === 0) return true;

      const write = this.findWrite(Math.max(firstUntried, this.firstUntaken));
      if (this.budget.steps < 0) return undefined;
      if (write >= 0) {
        this.take(write, false);
        firstUntried = 0;
        // Continue only from a new configuration. A known one has either failed or is still on
        // the stack.
        if (!this.isDeadEnd() && this.markVisited()) continue;
      }

      const undoneWrite = this.backtrack();
      if (undoneWrite === undefined) return false;
      firstUntried = undoneWrite + 1;
    }
  }

  /** Adds `delta` to each count of remaining operations to which `op` belongs. */
  private adjustRemaining(op: SearchOperation, delta: 1 | -1): void {
    const left = op.read ? this.readsLeft : this.writesLeft;
    left.set(op.value, (left.get(op.value) ?? 0) + delta);
    if (isCompleted(op)) this.completedLeft += delta;
    if (isOverwrite(op)) this.overwritesLeft += delta;
  }

  /**
   * The earliest return of a remaining operation. Operations called after it cannot be taken yet.
   */
  private earliestReturn(): number {
    let until = Number.POSITIVE_INFINITY;
    for (let i = this.firstUntaken; i < this.ops.length; i++) {
      const op = this.ops[i];
      if (op.call > until) break;
      if (this.taken[i] === 0 && op.end < until) until = op.end;
    }
    return until;
  }

  /** Takes a read that may come next and whose value is in the window. False if there is none. */
  private takeRead(): boolean {
    const until = this.earliestReturn();
    for (let i = this.firstUntaken; i < this.ops.length; i++) {
      const op = this.ops[i];
      if (op.call > until) return false;
      if (this.taken[i] === 1 || !op.read || !this.window.includes(op.value)) continue;
      this.take(i, true);
      return true;
    }
    return false;
  }

  /** The index of the first write, starting at `from`, that may come next and is worth trying, or -1. */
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
    if (isCompleted(op)) return false;
    const after = this.valueAfter(op);
    if (after === this.window[0]) return true;
    return !this.values.hasAppends && (this.readsLeft.get(after) ?? 0) === 0;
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
    this.stack.push({ index: i, forced, lastTaken: this.lastTaken, evicted });
    this.lastTaken = Math.max(this.lastTaken, i);
    this.taken[i] = 1;
    this.adjustRemaining(op, -1);
    if (!op.read) this.window = [this.valueAfter(op), ...this.window].slice(0, this.k);
    while (this.firstUntaken < this.ops.length && this.taken[this.firstUntaken] === 1) this.firstUntaken++;
  }

  /**
   * Undoes operations back to the last choice and returns its index, or undefined if there is none.
   */
  private backtrack(): number | undefined {
    for (let frame = this.stack.pop(); frame !== undefined; frame = this.stack.pop()) {
      const op = this.ops[frame.index];
      this.taken[frame.index] = 0;
      this.adjustRemaining(op, 1);
      if (!op.read)
        this.window = frame.evicted === undefined ? this.window.slice(1) : [...this.window.slice(1), frame.evicted];
      this.lastTaken = frame.lastTaken;
      this.firstUntaken = Math.min(this.firstUntaken, frame.index);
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
    const { encoded, firstUntaken, lastTaken, window, taken } = this;
    encoded[0] = firstUntaken;
    encoded[1] = lastTaken;
    encoded[2] = window.length;
    let length = HEADER_WORDS;
    for (const value of window) encoded[length++] = value;

    // Only the operations between the two indices need a bit each, 32 to a word.
    for (let from = firstUntaken; from <= lastTaken; from += 32) {
      let bits = 0;
      for (let i = Math.min(from + 31, lastTaken); i >= from; i--) bits = (bits << 1) | taken[i];
      encoded[length++] = bits;
    }
    return this.visited.add(encoded, length);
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
