import { copyInto } from '../../core/arrays.ts';
import type { Problem } from '../../core/problem.ts';
import { takesValueFromCompletion } from '../classify-operations.ts';
import { assignClientSessions } from '../client-sessions.ts';
import {
  type AgreedValue,
  CAS,
  type Contradiction,
  DEQUEUE,
  type Drain,
  FAIL,
  type HistoryColumns,
  NEVER,
  OK,
  OTHER,
  READ,
  RELEASE,
  TXN,
  UNKNOWN,
  WRITE,
} from '../columns.ts';
import { NO_VALUE, ValueDictionary } from '../value-dictionary.ts';
import { FaultTracker } from './fault-tracker.ts';
import { MicroOperationBuffer } from './micro-operations.ts';
import { SmallIntMap } from './small-int-map.ts';
import { OperationTimestamps } from './timestamps.ts';

/** Takes the place of a key's code in an operation that names no key. */
export const NO_KEY_CODE = -1;

/** An operation as a parser passes it to the builder. The process and the values are dictionary codes. */
export interface HistoryRow {
  readonly process: number;
  readonly effect: number;
  /** The value code of the key, or `NO_KEY_CODE`. */
  readonly key: number;
  readonly value: number;
  readonly expected: number;
  readonly line: number;
  /**
   * For a transaction: the index of its first micro-operation. Its micro-operations must be the
   * last ones pushed.
   */
  readonly micro?: number;
}

/** An element other than the first that the drain in `row` returned. */
interface ExtraDequeue {
  readonly row: number;
  readonly value: number;
}

/**
 * V8 allocates typed arrays of up to 64 bytes cheaply on its own heap, which matters because random
 * testing checks many short histories.
 */
const INITIAL_CAPACITY = 16;
/** After this many rows, the final row count is estimated from the bytes read so far. */
const MIN_ROWS_TO_ESTIMATE = 4096;
const ESTIMATE_MARGIN = 1.1;
/** Marks a process in the `open` table whose last operation has an unknown outcome. */
const LAST_OUTCOME_UNKNOWN = -1;

/**
 * Accumulates the columns of a history during parsing. Errors are returned as strings, and the
 * parser adds the position.
 *
 * A history is ordered in one of two ways:
 *
 * - By its events: the parser calls `invoke` and later `complete`, or else `addInstantaneous`. Each event takes the next
 *   rank. A row is *open* between its invocation and its completion.
 * - By *timestamps*: the parser calls `addInterval` for whole operations, in any order. Timestamps are any numbers that
 *   order the events. `finish` converts them to ranks, and sorts the rows by call.
 *
 * Either kind may also have *times* in microseconds, which do not affect the order. The parser sets `atUs` before it
 * adds an event or an operation.
 */
export class HistoryBuilder {
  readonly dictionary = new ValueDictionary();
  readonly notes: string[] = [];
  readonly micro = new MicroOperationBuffer();
  readonly faults = new FaultTracker();

  // What is known about the history as a whole. `HistoryColumns` describes the fields that it shares.

  readonly operationNames = new Map<string, { readonly effect: number; readonly line: number }>();
  collections = false;
  hasTransactions = false;
  /**
   * True if processes are named after clients (`you`, `you#2`), so that a session can span several
   * processes.
   */
  hasClientSessions = false;
  /** The number of events of the nemesis, Jepsen's process that injects faults. */
  nemesisEvents = 0;
  /** True if keys are written as `[key value]` pairs rather than in a separate field. */
  keysInValues = false;
  /** True if the history names no processes. */
  anonymous = false;
  ambiguity: string | undefined;
  refusal: Problem | undefined;
  /** The rows that are drains, each with the elements that it returned as its value. */
  readonly drains = new Set<number>();
  /** The node of each row, if the rows name one. */
  readonly nodes: number[] = [];
  siblingRead: number | undefined;
  /** By row, for the rows that have any. */
  private readonly agreed = new Map<number, readonly AgreedValue[]>();
  private contradiction: Contradiction | undefined;
  private namesKeys: boolean | undefined;
  private effects = 0;

  // The columns, in order of addition. The first `count` rows are in use.

  private count = 0;
  private capacity = INITIAL_CAPACITY;
  private id = new Int32Array(INITIAL_CAPACITY);
  private line = new Int32Array(INITIAL_CAPACITY);
  private process = new Int32Array(INITIAL_CAPACITY);
  private effect = new Uint8Array(INITIAL_CAPACITY);
  private status = new Uint8Array(INITIAL_CAPACITY);
  private key = new Int32Array(INITIAL_CAPACITY);
  private value = new Int32Array(INITIAL_CAPACITY);
  private expected = new Int32Array(INITIAL_CAPACITY);
  private call = new Int32Array(INITIAL_CAPACITY);
  private ret = new Int32Array(INITIAL_CAPACITY);
  /** The fraction of the input read so far, or 0 if its size is unknown. */
  private readonly fractionRead: () => number;

  // Order and time.

  /** The rank of the last event. */
  rank = 0;
  /** Set if the rows carry their own call and return timestamps. */
  private timestamps: OperationTimestamps | undefined;
  /** The time of the current event in microseconds, or NaN if it has none. */
  atUs = Number.NaN;
  /** Call and return times. They are discarded, and `untimed` is set, if any event lacks a time. */
  private callUs: Float64Array | undefined;
  private returnUs = new Float64Array(0);
  private untimed = false;

  // Processes, by their codes. A `SmallIntMap` gives 0 for a missing entry.

  /** Maps each process to the row of its open operation plus 1, or to `LAST_OUTCOME_UNKNOWN`. */
  private readonly open = new SmallIntMap();
  /**
   * Maps a process of the input to the one that replaces it after an unknown outcome, such as `3` to `3#2`. `origins`
   * is the inverse.
   */
  private readonly successors = new SmallIntMap();
  private readonly origins = new SmallIntMap();

  // Keys. The `key` column holds indexes into `keys` and `keyCodes`.

  readonly keys: string[] = [];
  private readonly keyCodes: number[] = [];
  /**
   * Maps a key's code to its index. The code is stored plus 1 because it may be `NO_KEY_CODE`, and the index because 0
   * means absent.
   */
  private readonly keyIndexes = new SmallIntMap();

  constructor(fractionRead: () => number = () => 0) {
    this.fractionRead = fractionRead;
  }

  get operations(): number {
    return this.count;
  }

  /** Whether the operations have keys; undefined until one has been seen. */
  get keyed(): boolean | undefined {
    return this.namesKeys;
  }

  /** True if events are ordered by explicit timestamps rather than by input order. */
  get hasTimestamps(): boolean {
    return this.timestamps !== undefined;
  }

  /** Records the first line on which an operation name appears. */
  recordName(name: string, effect: number, line: number): void {
    if (!this.operationNames.has(name)) this.operationNames.set(name, { effect, line });
  }

  /** The row of a process's open operation, or -1. */
  openRowOf(process: number): number {
    const row = this.open.get(process);
    return row > 0 ? row - 1 : -1;
  }

  /** True if the process has no open operation and its last outcome was not unknown. */
  isFree(process: number): boolean {
    return this.open.get(process) === 0;
  }

  effectOf(row: number): number {
    return this.effect[row];
  }

  argumentsOf(row: number): Pick<HistoryRow, 'key' | 'value' | 'expected'> {
    return { key: this.keyCodes[this.key[row]], value: this.value[row], expected: this.expected[row] };
  }

  /** True if the operation in `row` was invoked on the key with this code. */
  hasKey(row: number, key: number): boolean {
    return this.keyCodes[this.key[row]] === key;
  }

  hasValues(row: number, value: number, expected: number): boolean {
    return this.value[row] === value && this.expected[row] === expected;
  }

  /** True if any successful operation returned a value. */
  hasResults(): boolean {
    for (let i = 0; i < this.count; i++)
      if (takesValueFromCompletion(this.effect[i]) && this.status[i] === OK && this.value[i] !== NO_VALUE) return true;
    return false;
  }

  /** Ends the operation in `row` with a completion on `line` that contradicts it. */
  contradict(row: number, line: number, invoked: string, completed: string): void {
    const id = this.id[row];
    const reason = `the completion of #${id} contradicts its invocation: line ${this.line[row]} has ${invoked}, but line ${line} has ${completed}`;
    this.contradiction ??= { id, reason };
    this.complete(row, FAIL);
  }

  /** Records an invocation. Returns an error message if it is invalid. */
  invoke(row: HistoryRow): string | undefined {
    const open = this.open.get(row.process);
    if (open > 0)
      return (
        `process ${this.dictionary.text(row.process) ?? 'nil'} invokes an operation while the one on line ` +
        `${this.line[open - 1]} is still open`
      );
    const error = this.validateKeyUse(row.effect, row.key);
    if (error !== undefined) return error;
    if (open === LAST_OUTCOME_UNKNOWN) this.startSuccessor(row.process, row.line);
    this.invokeUnchecked(row.process, row.effect, row.key, row.value, row.expected, row.line, row.micro ?? 0);
    return undefined;
  }

  /**
   * After an unknown outcome, a process continues under a new name, because the old operation may
   * still be running.
   */
  private startSuccessor(process: number, line: number): void {
    if (this.successors.empty)
      this.notes.push(
        `a process that continues after an unknown outcome is treated as a new process (first on line ${line})`,
      );
    const last = this.dictionary.text(this.successors.get(process) || process) ?? 'nil';
    const [, name = last, number = '1'] = /^(.*)#(\d+)$/.exec(last) ?? [];
    const next = this.dictionary.ofPrinted(`${name}#${Number(number) + 1}`);
    this.successors.set(process, next);
    this.origins.set(next, process);
  }

  /** Like `invoke`, but without validation. */
  invokeUnchecked(
    process: number,
    effect: number,
    key: number,
    value: number,
    expected: number,
    line: number,
    micro: number,
  ): void {
    const currentProcess = this.successors.get(process) || process;
    const i = this.appendRow(currentProcess, effect, UNKNOWN, key, value, expected, line, micro);
    this.call[i] = ++this.rank;
    this.ret[i] = NEVER;
    this.open.set(process, i + 1);
  }

  /** Stores the value that a completion returned. A release that was invoked with a token keeps that token. */
  setResult(row: number, value: number): void {
    const keepsToken = this.effect[row] === RELEASE && this.value[row] !== NO_VALUE;
    if (!keepsToken) this.value[row] = value;
    if (this.effect[row] === READ && this.dictionary.isCollection(value)) this.collections = true;
  }

  /** Takes a valid `constraints` field. A key is part of the history even if only a constraint names it. */
  setConstraints(row: number, code: number): void {
    const { dictionary } = this;
    this.expected[row] = code;
    for (const entry of Array.from(dictionary.elements(code) ?? []))
      this.internKey(dictionary.elements(entry)?.[2] as number);
  }

  /** Gives a row, by default the latest, the agreed value of a key. Both are dictionary codes. */
  addAgreedValue(key: number, value: number, row: number = this.count - 1): void {
    this.agreed.set(row, [...(this.agreed.get(row) ?? []), [this.internKey(key), value]]);
  }

  /** Completes the open operation in `row`. An unknown outcome leaves it without a return. */
  complete(row: number, status: number): void {
    const process = this.origins.get(this.process[row]) || this.process[row];
    if (status === UNKNOWN) {
      this.open.set(process, LAST_OUTCOME_UNKNOWN);
      return;
    }
    this.open.set(process, 0);
    this.status[row] = status;
    this.ret[row] = ++this.rank;
    if (this.callUs === undefined) return;
    this.returnUs[row] = this.atUs;
    if (Number.isNaN(this.atUs)) this.untimed = true;
  }

  /**
   * Turns each drain into concurrent dequeues, one per element returned. The first keeps the
   * drain's row, and finds the queue empty if there are no elements.
   */
  private expandDrains(): readonly Drain[] {
    const drains: Drain[] = [];
    const extraDequeues: ExtraDequeue[] = [];
    for (const row of this.drains) {
      if (this.status[row] === FAIL) continue;
      const result = this.dictionary.text(this.value[row]) ?? '';
      const elements = this.dictionary.elements(this.value[row]) ?? [this.value[row]];
      // Older Jepsen tests log the dequeues separately, and end the drain with `:exhausted`.
      const isExhausted = /^[:"]exhausted"?$/.test(result);
      const [first = NO_VALUE, ...others] = isExhausted ? [] : elements;
      this.value[row] = first;

      const ids = [this.id[row]];
      for (const value of others) {
        extraDequeues.push({ row, value });
        // This is the id that `appendRow` will give it.
        ids.push(this.count + extraDequeues.length);
      }
      const isSet = result.startsWith('#{');
      drains.push({ ids, ordered: !isSet });
    }

    if (extraDequeues.length > 0) this.appendDequeues(extraDequeues);
    return drains;
  }

  /** Adds each dequeue in a process of its own, with the interval of its drain. */
  private appendDequeues(dequeues: readonly ExtraDequeue[]): void {
    const { dictionary, count } = this;
    this.notes.push('a drain is treated as one dequeue per element returned');

    // Events cannot share a rank, so the ranks become timestamps, which `finish` ranks again.
    if (this.timestamps === undefined) {
      for (let i = 0; i < count; i++)
        this.setTimestamps(i, this.call[i], this.ret[i] === NEVER ? Number.POSITIVE_INFINITY : this.ret[i]);
    }

    const [calls, returns] = (this.timestamps as OperationTimestamps).toArrays(count);
    for (const [n, { row, value }] of dequeues.entries()) {
      const process = dictionary.ofPrinted(`${dictionary.text(this.process[row])}, drain ${n + 1}`);
      const i = this.appendRow(process, DEQUEUE, OK, this.keyCodes[this.key[row]], value, NO_VALUE, this.line[row], 0);
      this.setTimestamps(i, calls[row], returns[row]);
      this.timestamps?.copyRemainders(row, i, this.capacity);
      if (this.callUs === undefined) continue;
      this.callUs[i] = this.callUs[row];
      this.returnUs[i] = this.returnUs[row];
    }
  }

  /** Adds a completion that has no recorded invocation as an operation of zero duration. */
  addInstantaneous(row: HistoryRow, status: number): string | undefined {
    const error = this.validateKeyUse(row.effect, row.key);
    if (error !== undefined) return error;
    const i = this.appendRow(
      row.process,
      row.effect,
      status,
      row.key,
      row.value,
      row.expected,
      row.line,
      row.micro ?? 0,
    );
    this.call[i] = ++this.rank;
    this.ret[i] = status === UNKNOWN ? NEVER : ++this.rank;
    if (this.callUs !== undefined && status !== UNKNOWN) this.returnUs[i] = this.atUs;
    return undefined;
  }

  /** Adds an operation with explicit call and return timestamps. */
  addInterval(row: HistoryRow, status: number, call: number, ret: number, id: number): string | undefined {
    const error = this.validateKeyUse(row.effect, row.key);
    if (error !== undefined) return error;
    const i = this.appendRow(
      row.process,
      row.effect,
      status,
      row.key,
      row.value,
      row.expected,
      row.line,
      row.micro ?? 0,
    );
    this.setTimestamps(i, call, status === UNKNOWN ? Number.POSITIVE_INFINITY : ret);
    this.id[i] = id;
    return undefined;
  }

  /**
   * Sets the call and return timestamps of row `i`. `ret` is `Infinity` if the operation never
   * returned.
   */
  setTimestamps(i: number, call: number, ret: number): void {
    this.timestamps ??= new OperationTimestamps();
    this.timestamps.put(i, call, ret, this.capacity);
  }

  /** Stores the precision lost when the timestamps of row `i` were rounded to doubles. */
  setRemainders(i: number, call: number, ret: number): void {
    this.timestamps?.putRemainders(i, call, ret, this.capacity);
  }

  /** Returns an error message if the history mixes operations with and without keys. */
  private validateKeyUse(effect: number, key: number): string | undefined {
    // Transactions name their keys in their micro-operations.
    if (effect === OTHER || effect === TXN) return undefined;
    const named = key >= 0;
    this.namesKeys ??= named;
    if (this.namesKeys === named) return undefined;
    const form = this.keysInValues ? ' ([key value])' : '';
    return named
      ? `this operation names a key${form}, but earlier ones do not`
      : `this operation names no key, but earlier ones do${form}`;
  }

  /** Appends a row and returns its index. The caller must give it ranks or timestamps. */
  appendRow(
    process: number,
    effect: number,
    status: number,
    key: number,
    value: number,
    expected: number,
    line: number,
    micro: number,
  ): number {
    if (this.count === this.capacity) this.grow();
    const i = this.count++;
    this.id[i] = i + 1;
    this.line[i] = line;
    this.process[i] = process;
    this.effect[i] = effect;
    this.effects |= 1 << effect;
    this.status[i] = status;
    this.key[i] = effect === TXN ? 0 : this.internKey(key);
    const lacksResult = status !== OK && effect !== READ && takesValueFromCompletion(effect);
    this.value[i] = lacksResult ? NO_VALUE : value;
    // The column starts as `NO_VALUE`, so a history without a `cas` need not write to it.
    if (expected !== NO_VALUE) this.expected[i] = expected;

    if (effect === READ && status === OK && this.dictionary.isCollection(value)) this.collections = true;
    if (effect === TXN) {
      this.hasTransactions = true;
      this.micro.assign(i, micro);
      if (status === UNKNOWN) this.micro.clearReads(i);
    }
    if (!this.untimed) this.recordCallTime(i);
    return i;
  }

  private recordCallTime(i: number): void {
    if (Number.isNaN(this.atUs)) {
      this.untimed = true;
      this.callUs = undefined;
      return;
    }
    if (this.callUs === undefined || i >= this.callUs.length) {
      const returns = new Float64Array(this.capacity).fill(Number.POSITIVE_INFINITY);
      returns.set(this.returnUs);
      this.returnUs = returns;
      this.callUs = copyInto(this.callUs ?? new Float64Array(0), new Float64Array(this.capacity));
    }
    this.callUs[i] = this.atUs;
  }

  setReturnTime(row: number, us: number): void {
    if (this.callUs !== undefined) this.returnUs[row] = us;
  }

  /** Returns the index of a key in `keys`, adding it if it is new. */
  internKey(code: number): number {
    const known = this.keyIndexes.get(code + 1);
    if (known !== 0) return known - 1;
    this.keyCodes.push(code);
    this.keys.push(code < 0 ? 'register' : (this.dictionary.text(code) ?? 'nil'));
    this.keyIndexes.set(code + 1, this.keys.length);
    return this.keys.length - 1;
  }

  /**
   * Doubles the capacity, or jumps to the estimated final size. Reallocation is slow, whereas
   * untouched pages cost nothing.
   */
  private grow(): void {
    const fractionRead = this.count < MIN_ROWS_TO_ESTIMATE ? 0 : this.fractionRead();
    const estimate = fractionRead > 0 ? Math.ceil((this.count / fractionRead) * ESTIMATE_MARGIN) : 0;
    const size = Math.max(this.capacity * 2, estimate);
    this.capacity = size;
    this.id = copyInto(this.id, new Int32Array(size));
    this.line = copyInto(this.line, new Int32Array(size));
    this.process = copyInto(this.process, new Int32Array(size));
    this.effect = copyInto(this.effect, new Uint8Array(size));
    this.status = copyInto(this.status, new Uint8Array(size));
    this.key = copyInto(this.key, new Int32Array(size));
    this.value = copyInto(this.value, new Int32Array(size));
    this.expected = copyInto(this.expected, new Int32Array(size));
    this.call = copyInto(this.call, new Int32Array(size));
    this.ret = copyInto(this.ret, new Int32Array(size));
  }

  /** Returns the finished columns. Call it after all input has been read. */
  finish(): HistoryColumns {
    const drains = this.expandDrains();
    const n = this.count;
    if (this.dictionary.hasListsOrSets) this.normalizeCollections();
    const ranking = this.timestamps?.toRanking(n);
    if (this.timestamps !== undefined && ranking !== undefined) this.faults.convertToRanks(this.timestamps, ranking);

    // These trim a column to its rows, and sort them by call if they are not in that order yet.
    const order = ranking?.order;
    const pick = (column: Int32Array): Int32Array =>
      order === undefined ? truncate(column, n) : order.map((row) => column[row]);
    const pickBytes = (column: Uint8Array): Uint8Array =>
      order === undefined ? truncate(column, n) : Uint8Array.from(order, (row) => column[row]);
    const pickTimes = (column: Float64Array): Float64Array =>
      order === undefined ? truncate(column, n) : Float64Array.from(order, (row) => column[row]);

    if (this.keys.length === 0) this.keys.push('register');
    const ranks = ranking?.ranks ?? this.rank;
    const { callUs, returnUs, contradiction, ambiguity, refusal, agreed, siblingRead } = this;
    const hasTimes = callUs !== undefined && !this.untimed;
    const columns = {
      count: n,
      ranks,
      id: pick(this.id),
      line: pick(this.line),
      process: pick(this.process),
      ...(this.nodes.length === n && { node: pick(Int32Array.from(this.nodes)) }),
      effect: pickBytes(this.effect),
      status: pickBytes(this.status),
      key: pick(this.key),
      value: pick(this.value),
      expected: pick(this.expected),
      call: ranking?.call ?? truncate(this.call, n),
      ret: ranking?.ret ?? truncate(this.ret, n),
      keys: this.keys,
      dictionary: this.dictionary,
      operationNames: this.operationNames,
      keyed: this.namesKeys === true || this.hasTransactions,
      effects: this.effects,
      collections: this.collections,
      ...(this.hasTransactions && { transactions: this.micro.toColumns(n, order) }),
      ...(hasTimes && { callUs: pickTimes(callUs), returnUs: pickTimes(returnUs) }),
      faults: this.faults.finish(ranks),
      notes: this.notes,
      ...(contradiction !== undefined && { contradiction }),
      ...(ambiguity !== undefined && { ambiguity }),
      ...(refusal !== undefined && { refusal }),
      ...(agreed.size > 0 && { agreed: Array.from({ length: n }, (_, i) => agreed.get(order?.[i] ?? i)) }),
      ...(siblingRead !== undefined && { siblingRead }),
      ...(drains.length > 0 && { drains }),
      ...(this.anonymous && { anonymous: true }),
    };
    return this.hasClientSessions ? { ...columns, session: assignClientSessions(columns) } : columns;
  }

  /**
   * Converts lists and sets returned by reads to vectors, since only their elements are checked.
   * Skipped if any write stores a collection, because register values are compared exactly.
   */
  private normalizeCollections(): void {
    const { dictionary, micro, count, effect, value } = this;
    for (let i = 0; i < count; i++) {
      if ((effect[i] === WRITE || effect[i] === CAS) && dictionary.isCollection(value[i])) return;
    }
    if (micro.writesCollections(dictionary)) return;
    for (let i = 0; i < count; i++) if (effect[i] === READ) value[i] = dictionary.asVector(value[i]);
    micro.normalizeCollections(dictionary);
  }
}

/**
 * Returns a view of the first `n` entries. The rest was never touched, so a copy would save no
 * memory.
 */
function truncate<A extends Int32Array | Uint8Array | Float64Array>(column: A, n: number): A {
  return column.subarray(0, n) as A;
}
