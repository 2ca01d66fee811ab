import { clipInput, joinWithAnd } from '../../core/text.ts';
import {
  ACQUIRE,
  ADD,
  APPEND,
  DEQUEUE,
  ENQUEUE,
  FAIL,
  type HistoryColumns,
  OK,
  READ,
  RELEASE,
  REMOVE,
  UNKNOWN,
} from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import { describeRegisterViolation } from '../registers/describe.ts';
import { type Explanation, explainUnsourcedRead } from '../shared/explanation.ts';
import { parseInteger } from './data-types/counters.ts';
import { isNewerToken, tokensMatch } from './data-types/locks.ts';
import { isRegisterType, type ObjectTypeName } from './decide.ts';

// Recognises common patterns in a witness, the few rows that show a violation, and words the first that matches:
//
//   #3 read a set without 1, which #1 had added before #3 began
//
// A method of `ViolationDescriber` returns undefined if none of its patterns matches. The last resort is a sentence
// that lists the operations.

/** One operation of a counterexample. */
interface WitnessRow {
  readonly id: string;
  readonly row: number;
  readonly effect: number;
  /** The dictionary code of the operation's argument or result. */
  readonly code: number;
  readonly process: number;
  readonly call: number;
  /** The return rank, or `Infinity` if the outcome is unknown. */
  readonly ret: number;
  /** The elements that a read returned, in order. */
  readonly elements: readonly number[];
  readonly elementSet: ReadonlySet<number>;
}

const MAX_LISTED_IDS = 8;
/** Patterns name a few operations, which would explain little of a counterexample with more than this many. */
const MAX_ANALYZED_OPERATIONS = 64;
const MAX_VALUE_LENGTH = 24;

/** The update that puts an element into a collection, and the words for it. */
interface Insertion {
  readonly effect: number;
  readonly collection: string;
  readonly verb: string;
  readonly pastTense: 'added' | 'appended';
}

const SET_ADD: Insertion = { effect: ADD, collection: 'a set', verb: 'add', pastTense: 'added' };
const LIST_APPEND: Insertion = { effect: APPEND, collection: 'a list', verb: 'append', pastTense: 'appended' };

/**
 * Explains in one sentence why the witness is not linearizable. `#n` refers to the operation with
 * id n. The witness omits operations, so a claim that something did not happen is checked against
 * `rows`, the object's whole history.
 */
export function describeObjectViolation(
  columns: HistoryColumns,
  rows: Int32Array,
  witness: readonly number[],
  type: ObjectTypeName,
): string | Explanation {
  if (isRegisterType(type)) return describeRegisterViolation(columns, witness, type === 'kv');
  const describer = new ViolationDescriber(columns, rows, witness);
  const found = {
    counter: () => describer.counter(),
    set: () => describer.set(),
    list: () => describer.list(),
    queue: () => describer.queue(),
    lock: () => describer.lock(),
  }[type]();
  return (
    found ??
    `no order of ${formatOperationIds(columns, witness)} is consistent with both their results and their real-time order`
  );
}

/** Formats rows as `#1, #2 and #3`, truncating long lists. */
export function formatOperationIds({ id }: HistoryColumns, rows: readonly number[]): string {
  const ids = rows.slice(0, MAX_LISTED_IDS).map((row) => `#${id[row]}`);
  if (rows.length > MAX_LISTED_IDS) return `${ids.join(', ')} and ${rows.length - MAX_LISTED_IDS} more`;
  return joinWithAnd(ids);
}

class ViolationDescriber {
  private readonly columns: HistoryColumns;
  /** The object's whole history. */
  private readonly rows: Int32Array;
  /** The witness, without its failed operations. */
  private readonly operations: readonly WitnessRow[];

  constructor(columns: HistoryColumns, rows: Int32Array, witness: readonly number[]) {
    this.columns = columns;
    this.rows = rows;
    const { dictionary, value, status } = columns;
    const effective = witness.filter((row) => status[row] !== FAIL);
    this.operations = effective.map((row) => {
      const elements = status[row] === OK ? Array.from(dictionary.elements(value[row]) ?? []) : [];
      return {
        id: `#${columns.id[row]}`,
        row,
        effect: columns.effect[row],
        code: value[row],
        process: columns.process[row],
        call: columns.call[row],
        ret: status[row] === UNKNOWN ? Number.POSITIVE_INFINITY : columns.ret[row],
        elements,
        elementSet: new Set(elements),
      };
    });
  }

  private withEffect(effect: number): readonly WitnessRow[] {
    return this.operations.filter((op) => op.effect === effect);
  }

  /** The rows of the whole history that may have had this effect before `rank`. */
  private begunBefore(rank: number, wanted: number): Int32Array {
    const { effect, status, call } = this.columns;
    return this.rows.filter((row) => effect[row] === wanted && status[row] !== FAIL && call[row] < rank);
  }

  /** How often each value occurs in the rows of `begunBefore`. */
  private countsBefore(rank: number, effect: number): ReadonlyMap<number, number> {
    return countCodes(this.begunBefore(rank, effect).map((row) => this.columns.value[row]));
  }

  private format(code: number): string {
    return clipInput(this.columns.dictionary.text(code) ?? 'nothing', MAX_VALUE_LENGTH);
  }

  private amountOf(op: WitnessRow): number {
    const text = this.columns.dictionary.text(op.code);
    return text === null ? 0 : parseInteger(text);
  }

  counter(): string | undefined {
    const adds = this.withEffect(ADD);
    const [first, second] = this.withEffect(READ);
    if (first === undefined) return this.describeWrongSum(adds);
    if (second === undefined) return this.describeOutOfBoundsRead(first, adds);
    if (adds.length > 0) return undefined;

    // Two reads without any update in the witness: the counter moved in a direction in which no update takes it.
    const [early, late] = first.ret < second.call ? [first, second] : [second, first];
    const hasDecreased = this.amountOf(late) < this.amountOf(early);
    return (
      `${late.id} read ${this.format(late.code)} after ${early.id} had read ${this.format(early.code)}, but no ` +
      `operation had ${hasDecreased ? 'decremented' : 'incremented'} the counter`
    );
  }

  /** Describes a last increment that overlaps no other, and returned a sum that they do not add up to. */
  private describeWrongSum(adds: readonly WitnessRow[]): string | undefined {
    const last = adds.at(-1);
    if (last === undefined || adds.some((op) => op !== last && op.ret > last.call)) return undefined;
    const total = adds.reduce((sum, op) => sum + this.amountOf(op), 0);
    const returned = this.columns.dictionary.text(this.columns.expected[last.row]);
    if (returned === null || parseInteger(returned) === total) return undefined;
    return `${last.id} returned ${returned}, but with the increments completed before it began, the sum is ${total}`;
  }

  /** Describes a counter read outside the range that the updates before and during it allow. */
  private describeOutOfBoundsRead(read: WitnessRow, adds: readonly WitnessRow[]): string | undefined {
    const sum = (subset: readonly WitnessRow[]): number => subset.reduce((total, op) => total + this.amountOf(op), 0);
    const before = adds.filter((op) => op.ret < read.call);
    const during = adds.filter((op) => op.ret > read.call && op.call < read.ret);
    const min = sum(before) + sum(during.filter((op) => this.amountOf(op) < 0));
    const max = sum(before) + sum(during.filter((op) => this.amountOf(op) > 0));

    const found = this.amountOf(read);
    const clause = `${read.id} read ${this.format(read.code)}`;
    if (found < min) return `${clause}, but the increments completed before it began total at least ${min}`;
    if (found <= max) return undefined;
    return `${clause}, but the increments made by then total at most ${max}`;
  }

  set(): string | Explanation | undefined {
    const unexpected = this.describeUnexpectedElement(SET_ADD);
    if (unexpected !== undefined) return unexpected;
    // A remove might explain why an element is missing.
    if (this.withEffect(REMOVE).length > 0) return undefined;
    return this.describeMissingElement(SET_ADD) ?? this.describeIncompatibleSetReads();
  }

  list(): string | Explanation | undefined {
    return (
      this.describeUnexpectedElement(LIST_APPEND) ??
      this.describeMissingElement(LIST_APPEND) ??
      this.describeReorderedAppends() ??
      this.describeIncompatibleListReads()
    );
  }

  /** Describes a read that has two elements in the opposite order to their appends. */
  private describeReorderedAppends(): string | undefined {
    const appends = this.withEffect(APPEND);
    for (const read of this.withEffect(READ)) {
      for (const [a, b] of orderedPairs(appends)) {
        const [indexOfA, indexOfB] = [read.elements.indexOf(a.code), read.elements.indexOf(b.code)];
        if (a.ret < b.call && indexOfB >= 0 && indexOfA > indexOfB)
          return `${read.id} read ${this.format(b.code)} before ${this.format(a.code)}, although ${a.id} had appended ${this.format(a.code)} before ${b.id} began to append ${this.format(b.code)}`;
      }
    }
    return undefined;
  }

  /** Describes a witness without appends, whose two reads must then contradict each other. */
  private describeIncompatibleListReads(): string | undefined {
    const [a, b] = this.withEffect(READ);
    if (a === undefined || b === undefined || this.withEffect(APPEND).length > 0) return undefined;
    const [longer, shorter] = a.elements.length >= b.elements.length ? [a, b] : [b, a];
    if (shorter.elements.some((code, at) => code !== longer.elements[at]))
      return `${a.id} and ${b.id} read incompatible lists: neither is a prefix of the other`;
    return (
      `${shorter.id} read a list of length ${shorter.elements.length} after ${longer.id} had read one of length ` +
      `${longer.elements.length}`
    );
  }

  /** Describes a read with more copies of an element than the updates before it can explain. */
  private describeUnexpectedElement({ effect, verb, pastTense }: Insertion): string | Explanation | undefined {
    for (const read of this.withEffect(READ).slice(0, MAX_ANALYZED_OPERATIONS)) {
      const available = this.countsBefore(read.ret, effect);
      const late = this.withEffect(effect).find(({ code }) => read.elementSet.has(code) && !available.has(code));
      if (late !== undefined) return `${read.id} read ${this.format(late.code)} before ${late.id} began to ${verb} it`;
      for (const [code, copies] of countCodes(read.elements)) {
        const updates = available.get(code);
        if (updates === undefined) return explainUnsourcedRead(this.columns.id[read.row], this.format(code), pastTense);
        // A set holds an element once, however often it was added. A list holds it once for each append.
        const maxCopies = effect === ADD ? 1 : updates;
        if (copies > maxCopies) return `${read.id} read ${this.format(code)} ${formatTimes(copies)}`;
      }
    }
    return undefined;
  }

  /**
   * Describes a read that lacks an element added before the read began, or before another element
   * that it contains.
   */
  private describeMissingElement({ effect, collection, verb, pastTense }: Insertion): string | undefined {
    const adds = this.withEffect(effect);
    for (const read of this.withEffect(READ)) {
      const lost = adds.find((op) => op.ret < read.call && !read.elementSet.has(op.code));
      if (lost !== undefined)
        return `${read.id} read ${collection} without ${this.format(lost.code)}, which ${lost.id} had ${pastTense} before ${read.id} began`;
      for (const [a, b] of orderedPairs(adds)) {
        if (a.ret < b.call && !read.elementSet.has(a.code) && read.elementSet.has(b.code))
          return `${read.id} read ${this.format(b.code)} and not ${this.format(a.code)}, although ${a.id} had ${pastTense} ${this.format(a.code)} before ${b.id} began to ${verb} ${this.format(b.code)}`;
      }
    }
    return undefined;
  }

  /** Describes two reads of a grow-only set that contradict each other. */
  private describeIncompatibleSetReads(): string | undefined {
    const [a, b] = this.withEffect(READ);
    if (a === undefined || b === undefined) return undefined;
    const onlyA = a.elements.find((code) => !b.elementSet.has(code));
    const onlyB = b.elements.find((code) => !a.elementSet.has(code));
    if (onlyA !== undefined && onlyB !== undefined)
      return (
        `${a.id} read ${this.format(onlyA)} and not ${this.format(onlyB)}, ${b.id} read ${this.format(onlyB)} and not ` +
        `${this.format(onlyA)}, but neither had been removed`
      );

    // One read contains the other. A set that only grows forbids that if the larger read came first.
    const [more, less, code] = onlyA === undefined ? [b, a, onlyB] : [a, b, onlyA];
    if (code === undefined || more.ret > less.call) return undefined;
    return `${less.id} read a set without ${this.format(code)} after ${more.id} had read it with ${this.format(code)}, but it had not been removed`;
  }

  queue(): string | Explanation | undefined {
    const enqueues = this.withEffect(ENQUEUE);
    const dequeues = this.withEffect(DEQUEUE).filter((op) => op.ret !== Number.POSITIVE_INFINITY);
    const surplus = this.describeSurplusDequeue(enqueues, dequeues);
    if (surplus !== undefined) return surplus;

    // A dequeue with an unknown outcome may have taken any item.
    if (this.withEffect(DEQUEUE).length > dequeues.length) return undefined;

    const emptyDequeue = dequeues.find(({ code }) => code === NO_VALUE);
    if (emptyDequeue === undefined) return this.describeReorderedDequeue(enqueues, dequeues);

    const staysQueued = (enqueue: WitnessRow): boolean =>
      enqueue.ret < emptyDequeue.call && dequeues.every((op) => op.code !== enqueue.code || op.call > emptyDequeue.ret);
    const queued = enqueues.find(staysQueued);
    if (queued === undefined) return undefined;
    return `${emptyDequeue.id} found the queue empty although ${this.format(queued.code)}, which ${queued.id} had enqueued, was in it throughout`;
  }

  /** An item was dequeued more often than it had been enqueued. */
  private describeSurplusDequeue(
    enqueues: readonly WitnessRow[],
    dequeues: readonly WitnessRow[],
  ): string | Explanation | undefined {
    for (const op of dequeues.filter(({ code }) => code !== NO_VALUE).slice(0, MAX_ANALYZED_OPERATIONS)) {
      const item = this.format(op.code);
      const copies = this.countsBefore(op.ret, ENQUEUE).get(op.code);
      if (copies === undefined) {
        const late = enqueues.find(({ code }) => code === op.code);
        if (late !== undefined) return `${op.id} dequeued ${item} before ${late.id} began to enqueue it`;
        return explainUnsourcedRead(this.columns.id[op.row], item, 'enqueued', `${op.id} dequeued ${item}`);
      }

      const takers = dequeues.filter(({ code, ret }) => code === op.code && ret <= op.ret).map(({ row }) => row);
      if (takers.length > copies) {
        const all = takers.length === 2 ? 'both' : 'all';
        return `${formatOperationIds(this.columns, takers)} ${all} dequeued ${item}, which had been enqueued ${formatTimes(copies)}`;
      }
    }
    return undefined;
  }

  /** An item was dequeued while an older one was still in the queue. */
  private describeReorderedDequeue(
    enqueues: readonly WitnessRow[],
    dequeues: readonly WitnessRow[],
  ): string | undefined {
    // The dequeues of one drain overlap in time, but are ordered by their rows.
    const precedes = (a: WitnessRow, b: WitnessRow): boolean =>
      a.ret < b.call || (a.process === b.process && a.row < b.row);
    for (const [older, newer] of orderedPairs(enqueues)) {
      if (older.ret > newer.call) continue;
      const ofOlder = dequeues.find(({ code }) => code === older.code);
      const ofNewer = dequeues.find(({ code }) => code === newer.code);
      if (ofNewer === undefined) continue;
      if (ofOlder !== undefined && !precedes(ofNewer, ofOlder)) continue;

      const [olderItem, newerItem] = [this.format(older.code), this.format(newer.code)];
      return (
        `${ofNewer.id} dequeued ${newerItem} although ${olderItem}, which ${older.id} had enqueued before ` +
        `${newer.id} began to enqueue ${newerItem}, was still there`
      );
    }
    return undefined;
  }

  lock(): string | undefined {
    return this.describeInvalidRelease() ?? this.describeConflictingAcquires();
  }

  /** Describes a release that does not follow an acquire by its process, or has the wrong token. */
  private describeInvalidRelease(): string | undefined {
    const { status } = this.columns;
    const previousOf = (op: WitnessRow): WitnessRow | undefined =>
      this.operations.findLast((other) => other.process === op.process && other.call < op.call);
    for (const release of this.withEffect(RELEASE).filter(({ row }) => status[row] === OK)) {
      const previous = previousOf(release);
      // After an operation with unknown outcome, the process may or may not hold the lock.
      if (previous !== undefined && status[previous.row] !== OK) continue;
      if (previous?.effect !== ACQUIRE) return `${release.id} released a lock that its process did not hold`;
      if (!tokensMatch(release.code, previous.code))
        return `${release.id} released the lock with token ${this.format(release.code)}, but ${previous.id} had acquired it with token ${this.format(previous.code)}`;
    }
    return undefined;
  }

  /** Describes two acquires that held the lock at once, or whose tokens did not increase. */
  private describeConflictingAcquires(): string | undefined {
    const { dictionary, process, call } = this.columns;
    const acquires = this.withEffect(ACQUIRE);
    const [first, second] = acquires.filter(({ ret }) => Number.isFinite(ret)).sort((a, b) => a.ret - b.ret);
    if (first === undefined || second === undefined || acquires.length > 2) return undefined;

    // True if the process began no release between `acquire` and `rank`, in the witness or outside it.
    const isHeldAt = (acquire: WitnessRow, rank: number): boolean =>
      !this.begunBefore(rank, RELEASE).some((row) => process[row] === acquire.process && call[row] > acquire.call);
    if (isHeldAt(first, second.ret)) return `${second.id} acquired the lock while ${first.id} held it`;
    // `first` returned before `second` was released, so it held the lock earlier.
    if (!isNewerToken(dictionary, second.code, first.code))
      return (
        `${first.id} and ${second.id} acquired the lock with tokens ${this.format(first.code)} and ` +
        `${this.format(second.code)}, but fencing tokens must increase`
      );
    return undefined;
  }
}

function countCodes(codes: Iterable<number>): ReadonlyMap<number, number> {
  const counts = new Map<number, number>();
  for (const code of codes) counts.set(code, (counts.get(code) ?? 0) + 1);
  return counts;
}

const formatTimes = (count: number): string => ['once', 'twice'][count - 1] ?? `${count} times`;

/** Pairs the updates whose values are unique, since only those can be recognised in a result. */
function orderedPairs(subset: readonly WitnessRow[]): readonly (readonly [WitnessRow, WitnessRow])[] {
  if (subset.length > MAX_ANALYZED_OPERATIONS) return [];
  const counts = countCodes(subset.map(({ code }) => code));
  const unique = subset.filter(({ code }) => counts.get(code) === 1);
  return unique.flatMap((a) => unique.flatMap((b) => (a === b ? [] : [[a, b] as const])));
}
