import { clipInput, joinWithAnd } from '../../core/text.ts';
import { ACQUIRE, ADD, APPEND, DEQUEUE, ENQUEUE, type HistoryColumns, OK, READ, RELEASE, REMOVE, UNKNOWN } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import { describeRegisterViolation } from '../registers/describe.ts';
import { type Explanation, explainUnsourcedRead } from '../shared/explanation.ts';
import { parseInteger } from './data-types/counters.ts';
import { isNewerToken } from './data-types/locks.ts';
import { isRegisterType, type ObjectTypeName } from './decide.ts';

/** One operation of a counterexample. */
interface WitnessRow {
  readonly id: string;
  readonly row: number;
  readonly effect: number;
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

/**
 * Explains in one sentence why the witness is not linearizable. `#n` refers to the operation with
 * id n.
 */
export function describeObjectViolation(columns: HistoryColumns, witness: readonly number[], type: ObjectTypeName): string | Explanation {
  if (isRegisterType(type)) return describeRegisterViolation(columns, witness, type === 'kv');
  const describer = new ViolationDescriber(columns, witness);
  const found = {
    counter: () => describer.counter(),
    set: () => describer.set(),
    list: () => describer.list(),
    queue: () => describer.queue(),
    lock: () => describer.lock(),
  }[type]();
  return found ?? `no order of ${formatOperationIds(columns, witness)} is consistent with both their results and their real-time order`;
}

/** Formats rows as `#1, #2 and #3`, truncating long lists. */
export function formatOperationIds({ id }: HistoryColumns, rows: readonly number[]): string {
  const ids = rows.slice(0, MAX_LISTED_IDS).map((row) => `#${id[row]}`);
  if (rows.length > MAX_LISTED_IDS) return `${ids.join(', ')} and ${rows.length - MAX_LISTED_IDS} more`;
  return joinWithAnd(ids);
}

class ViolationDescriber {
  private readonly columns: HistoryColumns;
  private readonly operations: readonly WitnessRow[];

  constructor(columns: HistoryColumns, witness: readonly number[]) {
    this.columns = columns;
    const { dictionary, value, status } = columns;
    this.operations = witness.map((row) => {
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

  private format(code: number): string {
    return clipInput(this.columns.dictionary.text(code) ?? 'nothing', 24);
  }

  private amountOf(op: WitnessRow): number {
    const text = this.columns.dictionary.text(op.code);
    return text === null ? 0 : parseInteger(text);
  }

  counter(): string | undefined {
    const reads = this.withEffect(READ);
    const adds = this.withEffect(ADD);
    const [first, second] = reads;
    if (first !== undefined && second !== undefined && adds.length === 0) {
      const [early, late] = first.ret < second.call ? [first, second] : [second, first];
      const less = this.amountOf(late) < this.amountOf(early);
      return (
        `${late.id} read ${this.format(late.code)} after ${early.id} had read ${this.format(early.code)}, but no ` +
        `operation ${less ? 'decrements' : 'increments'} the counter`
      );
    }
    if (first === undefined || second !== undefined) return undefined;
    const sum = (subset: readonly WitnessRow[]): number => subset.reduce((total, op) => total + this.amountOf(op), 0);
    const before = adds.filter((op) => op.ret < first.call);
    const during = adds.filter((op) => op.ret > first.call && op.call < first.ret);
    const min = sum(before) + sum(during.filter((op) => this.amountOf(op) < 0));
    const max = sum(before) + sum(during.filter((op) => this.amountOf(op) > 0));
    const found = this.amountOf(first);
    if (found < min)
      return `${first.id} read ${this.format(first.code)}, but the increments completed before it began total at least ${min}`;
    return found <= max ? undefined : `${first.id} read ${this.format(first.code)}, but the increments made by then total at most ${max}`;
  }

  set(): string | Explanation | undefined {
    const adds = this.withEffect(ADD);
    for (const read of this.withEffect(READ)) {
      const unexpected = this.describeUnexpectedElement(read, adds, 'added', 'add');
      if (unexpected !== undefined && (adds.length > 0 || this.operations.length === 1)) return unexpected;
    }
    return this.withEffect(REMOVE).length > 0
      ? undefined
      : (this.describeMissingElement(adds, 'a set', 'added', 'add') ?? this.describeIncompatibleReads());
  }

  list(): string | Explanation | undefined {
    const appends = this.withEffect(APPEND);
    const reads = this.withEffect(READ);
    if (this.operations.length === 1 && reads[0] !== undefined)
      return this.describeUnexpectedElement(reads[0], appends, 'appended', 'append');
    const lost = this.describeMissingElement(appends, 'a list', 'appended', 'append');
    if (lost !== undefined) return lost;
    for (const read of reads) {
      for (const [a, b] of orderedPairs(appends)) {
        const [at, otherAt] = [read.elements.indexOf(a.code), read.elements.indexOf(b.code)];
        if (a.ret < b.call && otherAt >= 0 && at > otherAt)
          return `${read.id} read ${this.format(b.code)} before ${this.format(a.code)}, although ${a.id} had appended ${this.format(a.code)} before ${b.id} began to append ${this.format(b.code)}`;
      }
      const early = appends.find((op) => op.call > read.ret && read.elementSet.has(op.code));
      if (early !== undefined) return `${read.id} read ${this.format(early.code)} before ${early.id} began to append it`;
    }
    const [a, b] = reads;
    if (a === undefined || b === undefined || appends.length > 0) return undefined;
    const [longer, shorter] = a.elements.length >= b.elements.length ? [a, b] : [b, a];
    if (shorter.elements.some((code, at) => code !== longer.elements[at]))
      return `${a.id} and ${b.id} read incompatible lists: neither is a prefix of the other`;
    return (
      `${shorter.id} read a list of length ${shorter.elements.length} after ${longer.id} had read one of length ` +
      `${longer.elements.length}`
    );
  }

  /** Describes a read of a duplicate element, or of one that had not been added. */
  private describeUnexpectedElement(
    read: WitnessRow,
    adds: readonly WitnessRow[],
    added: 'added' | 'appended',
    add: string,
  ): string | Explanation | undefined {
    const seen = new Set<number>();
    const duplicate =
      read.elementSet.size === read.elements.length ? undefined : read.elements.find((code) => seen.size === seen.add(code).size);
    if (duplicate !== undefined && adds.filter((op) => op.code === duplicate).length < 2)
      return `${read.id} read ${this.format(duplicate)} twice`;
    const early = adds.find((op) => read.elementSet.has(op.code) && adds.every((other) => other.code !== op.code || other.call > read.ret));
    if (early !== undefined) return `${read.id} read ${this.format(early.code)} before ${early.id} began to ${add} it`;
    const neverAdded = read.elements.find((code) => adds.every((op) => op.code !== code));
    return neverAdded === undefined || adds.length > 0
      ? undefined
      : explainUnsourcedRead(this.columns.id[read.row], this.format(neverAdded), added);
  }

  /**
   * Describes a read that lacks an element added before the read began, or before another element
   * that it contains.
   */
  private describeMissingElement(adds: readonly WitnessRow[], noun: string, added: string, add: string): string | undefined {
    for (const read of this.withEffect(READ)) {
      const lost = adds.find((op) => op.ret < read.call && !read.elementSet.has(op.code));
      if (lost !== undefined)
        return `${read.id} read ${noun} without ${this.format(lost.code)}, which ${lost.id} had ${added} before ${read.id} began`;
      for (const [a, b] of orderedPairs(adds)) {
        if (a.ret < b.call && !read.elementSet.has(a.code) && read.elementSet.has(b.code))
          return `${read.id} read ${this.format(b.code)} and not ${this.format(a.code)}, although ${a.id} had ${added} ${this.format(a.code)} before ${b.id} began to ${add} ${this.format(b.code)}`;
      }
    }
    return undefined;
  }

  /** Describes two reads of a grow-only set that contradict each other. */
  private describeIncompatibleReads(): string | undefined {
    const [a, b] = this.withEffect(READ);
    if (a === undefined || b === undefined) return undefined;
    const onlyA = a.elements.find((code) => !b.elementSet.has(code));
    const onlyB = b.elements.find((code) => !a.elementSet.has(code));
    if (onlyA !== undefined && onlyB !== undefined)
      return (
        `${a.id} read ${this.format(onlyA)} and not ${this.format(onlyB)}, ${b.id} read ${this.format(onlyB)} and not ` +
        `${this.format(onlyA)}, but nothing was removed`
      );
    const [more, less, code] = onlyA === undefined ? [b, a, onlyB] : [a, b, onlyA];
    if (code === undefined || more.ret > less.call) return undefined;
    return `${less.id} read a set without ${this.format(code)} after ${more.id} had read it with ${this.format(code)}, but nothing was removed`;
  }

  queue(): string | Explanation | undefined {
    const enqueues = this.withEffect(ENQUEUE);
    const dequeues = this.withEffect(DEQUEUE).filter((op) => op.ret !== Number.POSITIVE_INFINITY);
    for (const op of dequeues.filter(({ code }) => code !== NO_VALUE)) {
      const sources = enqueues.filter(({ code }) => code === op.code);
      if (sources.length === 0)
        return explainUnsourcedRead(this.columns.id[op.row], this.format(op.code), 'enqueued', `${op.id} dequeued ${this.format(op.code)}`);
      if (sources.every(({ call }) => call > op.ret))
        return `${op.id} dequeued ${this.format(op.code)} before ${sources[0]?.id} began to enqueue it`;
      const others = dequeues.filter((other) => other !== op && other.code === op.code);
      if (others.length >= sources.length)
        return (
          `${op.id} and ${others[0]?.id} both dequeued ${this.format(op.code)}, which was enqueued ` +
          `${sources.length === 1 ? 'once' : `${sources.length} times`}`
        );
    }
    const emptyDequeue = dequeues.find(({ code }) => code === NO_VALUE);
    const queued = enqueues.find(
      (op) =>
        emptyDequeue !== undefined &&
        op.ret < emptyDequeue.call &&
        dequeues.every((by) => by.code !== op.code || by.call > emptyDequeue.ret),
    );
    if (emptyDequeue !== undefined && queued !== undefined)
      return `${emptyDequeue.id} found the queue empty although ${this.format(queued.code)}, which ${queued.id} had enqueued, was in it throughout`;
    if (this.withEffect(DEQUEUE).length > dequeues.length || emptyDequeue !== undefined) return undefined;
    for (const [a, b] of orderedPairs(enqueues)) {
      if (a.ret > b.call || a.code === b.code) continue;
      const [byA, byB] = [dequeues.find(({ code }) => code === a.code), dequeues.find(({ code }) => code === b.code)];
      if (byB !== undefined && (byA === undefined || byB.ret < byA.call || (byB.process === byA.process && byB.row < byA.row)))
        return (
          `${byB.id} dequeued ${this.format(b.code)} although ${this.format(a.code)}, which ${a.id} had enqueued before ` +
          `${b.id} began to enqueue ${this.format(b.code)}, was still there`
        );
    }
    return undefined;
  }

  lock(): string | undefined {
    const acquires = this.withEffect(ACQUIRE);
    const releases = this.withEffect(RELEASE);
    const [first, second] = acquires;
    const stray = releases.find(
      (op) =>
        releases.filter(({ process }) => process === op.process).length > acquires.filter(({ process }) => process === op.process).length,
    );
    if (stray !== undefined)
      return `${releases.filter(({ process }) => process === stray.process).at(-1)?.id} released a lock that its process did not hold`;
    if (first !== undefined && second === undefined) {
      const [release] = releases;
      return release === undefined || release.code === first.code
        ? undefined
        : `${release.id} released the lock with token ${this.format(release.code)}, but ${first.id} had acquired it ` +
            `with token ${this.format(first.code)}`;
    }
    if (first === undefined || second === undefined || acquires.length > 2) return undefined;
    const { dictionary } = this.columns;
    const end = releases.find(({ process }) => process === first.process);
    if (
      second.ret < (end?.call ?? Number.POSITIVE_INFINITY) &&
      first.ret < (releases.find((op) => op.process === second.process)?.call ?? Number.POSITIVE_INFINITY) &&
      (end !== undefined || first.ret < second.ret)
    )
      return `${second.id} acquired the lock while ${first.id} held it`;
    if (!isNewerToken(dictionary, second.code, first.code) || !isNewerToken(dictionary, first.code, second.code))
      return (
        `${first.id} and ${second.id} acquired the lock with tokens ${this.format(first.code)} and ` +
        `${this.format(second.code)}, but fencing tokens must increase`
      );
    return undefined;
  }
}

function orderedPairs(subset: readonly WitnessRow[]): readonly (readonly [WitnessRow, WitnessRow])[] {
  // One pair of operations would explain little of a large counterexample.
  if (subset.length > 64) return [];
  return subset.flatMap((a) => subset.flatMap((b) => (a === b ? [] : [[a, b] as const])));
}
