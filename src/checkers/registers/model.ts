import { APPEND, CAS, NEVER, READ } from '../../history/columns.ts';
import { NO_VALUE, unquoteText } from '../../history/value-dictionary.ts';
import { Interner } from '../objects/data-types/sequential-specifications.ts';
import type { ObjectOperations } from '../objects/object-history.ts';
import { ILLEGAL_STEP, type ObjectModel } from '../objects/sequential-specification.ts';
import { findObservedPrefix } from '../shared/string-appends.ts';

// The searches for an order take one operation at a time, and ask the model whether it is legal and what state follows.
// An operation is identified by its index `i`, and is "remaining" until the search takes it. `unequal[i]` is 1 for a
// `cas` whose comparison failed, and `ret[i]` is `NEVER` if the outcome is unknown.

/** No operation, value or state. */
const NONE = -1;

/**
 * The sequential model of a register: a string model if the operations include appends, otherwise a
 * plain one.
 */
export function createRegisterModel(operations: ObjectOperations): ObjectModel {
  return operations.effect.includes(APPEND) ? createStringModel(operations) : createValueModel(operations);
}

/** Flags the reads and the failed comparisons. */
function flagReadOnly({ effect, unequal }: ObjectOperations): Uint8Array {
  return Uint8Array.from(effect, (opType, i) => (opType === READ || unequal[i] === 1 ? 1 : 0));
}

/** The operations that returned, in the order of their returns. `events` encodes a return as -(operation + 1). */
function inReturnOrder(events: Int32Array): Int32Array {
  return events.filter((event) => event < 0).map((event) => -event - 1);
}

/**
 * A single overwritable value. A state is the value's id, and nil has id 0. Prunes an overwrite if a remaining read
 * needs the current value before any remaining write could restore it: if the register holds 1, and "write 2" and
 * "read 1" remain, the write is refused until the read has been taken.
 */
function createValueModel(operations: ObjectOperations): ObjectModel {
  const { count, effect, value, expected, unequal, ret, call, events } = operations;
  const readOnly = flagReadOnly(operations);
  const hasFailedCas = unequal.includes(1);

  // For each operation, the ids of the value that it reads or writes, and of the value that it expects.
  const valueIds = new Interner<number>();
  valueIds.intern(NO_VALUE);
  const operands = value.map((code) => valueIds.intern(code));
  const compared = expected.map((code, i) => (effect[i] === CAS ? valueIds.intern(code) : NONE));
  const valueCount = valueIds.values.length;

  // For each operation, the value that it is known to have observed, and the value that it may write.
  const observed = operands.map((id, i) => {
    if (effect[i] === READ) return id;
    const isSuccessfulCas = effect[i] === CAS && unequal[i] === 0 && ret[i] !== NEVER;
    return isSuccessfulCas ? compared[i] : NONE;
  });
  const written = operands.map((id, i) => (readOnly[i] === 1 ? NONE : id));
  const inCallOrder = Int32Array.from({ length: count }, (_, i) => i);
  // `mustStay` needs the reader that returns first, and the writer that is called first. `events` and `call` are absent
  // if the search ignores real time, and any remaining reader or writer will then do.
  const readers = new RemainingByValue(
    valueCount,
    observed,
    events === undefined ? inCallOrder : inReturnOrder(events),
  );
  const writers = new RemainingByValue(valueCount, written, inCallOrder);

  /** The number of remaining `cas` operations with unknown outcome, by expected value. */
  const unknownCasCount = new Int32Array(valueCount);
  const countIfUnknownCas = (i: number, change: number): void => {
    if (effect[i] === CAS && ret[i] === NEVER) unknownCasCount[compared[i]] += change;
  };
  for (let i = 0; i < count; i++) countIfUnknownCas(i, 1);

  /** If false, no operation that is taken after `i` can depend on the register holding this value. */
  const mayBeObserved = (state: number, i: number): boolean =>
    hasFailedCas || readers.first(state, i) !== NONE || unknownCasCount[state] !== 0;

  /** True if, apart from `i`, a remaining reader needs this value and no remaining writer can restore it in time. */
  const mustStay = (state: number, i: number): boolean => {
    const reader = readers.first(state, i);
    if (reader === NONE) return false;
    const writer = writers.first(state, i);
    return writer === NONE || (call !== undefined && ret[reader] < call[writer]);
  };

  // The search treats operations of one kind as interchangeable. Updates are of one kind if they expect and write the
  // same values: the two ids are the digits of a number in base `valueCount`. Each read-only operation has a negative
  // kind of its own.
  const kind = operands.map((id, i) => (readOnly[i] === 1 ? -1 - i : (compared[i] + 1) * valueCount + id));
  return {
    overwrites: true,
    readOnly,
    kind,
    step(state, i) {
      if (effect[i] === READ) return operands[i] === state ? state : ILLEGAL_STEP;
      if (unequal[i] === 1) return compared[i] !== state ? state : ILLEGAL_STEP;
      if (effect[i] === CAS && compared[i] !== state) return ILLEGAL_STEP;

      const after = operands[i];
      // A write with unknown outcome is worth taking only if a remaining operation may observe it.
      if (ret[i] === NEVER && !mayBeObserved(after, i)) return ILLEGAL_STEP;
      return after !== state && mustStay(state, i) ? ILLEGAL_STEP : after;
    },
    onTake(i) {
      countIfUnknownCas(i, -1);
      readers.take(i);
      writers.take(i);
    },
    onUndo(i) {
      countIfUnknownCas(i, 1);
      readers.undo(i);
      writers.undo(i);
    },
  };
}

/** The operations not yet taken, grouped by value and kept in a given order. */
class RemainingByValue {
  private readonly byValue: readonly number[][];
  private readonly valueIds: Int32Array;
  /** Each operation's index in the list of its value. */
  private readonly position: Int32Array;
  private readonly taken: Uint8Array;
  /**
   * For each value, the index in its operation list before which all operations are already
   * taken.
   */
  private readonly firstRemaining: Int32Array;

  /** `valueIds` gives each operation's value, or `NONE` to exclude the operation. */
  constructor(valueCount: number, valueIds: Int32Array, order: Int32Array) {
    this.byValue = Array.from({ length: valueCount }, () => []);
    this.valueIds = valueIds;
    this.position = new Int32Array(valueIds.length);
    this.taken = new Uint8Array(valueIds.length);
    this.firstRemaining = new Int32Array(valueCount);
    for (const i of order) {
      if (valueIds[i] === NONE) continue;
      const operations = this.byValue[valueIds[i]];
      this.position[i] = operations.length;
      operations.push(i);
    }
  }

  /** The first remaining operation on `value` other than `except`, or `NONE`. */
  first(value: number, except: number): number {
    const operations = this.byValue[value];
    for (let at = this.firstRemaining[value]; at < operations.length; at++)
      if (this.taken[operations[at]] === 0 && operations[at] !== except) return operations[at];
    return NONE;
  }

  take(i: number): void {
    const value = this.valueIds[i];
    if (value === NONE) return;
    this.taken[i] = 1;
    const operations = this.byValue[value];
    while (this.taken[operations[this.firstRemaining[value]]] === 1) this.firstRemaining[value]++;
  }

  undo(i: number): void {
    const value = this.valueIds[i];
    if (value === NONE) return;
    this.taken[i] = 0;
    this.firstRemaining[value] = Math.min(this.firstRemaining[value], this.position[i]);
  }
}

/**
 * A string that can be overwritten and appended to. All strings that are not a prefix of an
 * observed string share one state, `UNSEEN`, which appends cannot leave. If the only string read is "ab", the
 * states are "", "a", "ab" and `UNSEEN`, which stands for "b", "ba" and all others.
 */
function createStringModel(operations: ObjectOperations): ObjectModel {
  const { effect, value, expected, unequal, ret, texts } = operations;
  const textOf = (code: number): string => unquoteText(texts.text(code) ?? '');
  const operands = Array.from(value, textOf);
  const compared = Array.from(expected, (code, i) => (effect[i] === CAS ? textOf(code) : undefined));
  const observedStrings = [...new Set(operands.map((text, i) => (effect[i] === READ ? text : compared[i])))]
    .filter((text) => text !== undefined)
    .sort();

  const states = new Interner<string | undefined>();
  states.intern('');
  const UNSEEN = states.intern(undefined);
  const stateOf = (text: string): number => {
    const known = states.find(text);
    if (known !== undefined) return known;
    // The result is undefined, which is the state `UNSEEN`, unless an observed string starts with `text`.
    return states.intern(findObservedPrefix(observedStrings, text));
  };
  const operandState = operands.map((text, i) => (effect[i] === APPEND ? NONE : stateOf(text)));
  const expectedState = compared.map((text) => (text === undefined ? NONE : stateOf(text)));

  // A failed comparison may depend on a value that no read returned.
  const hasFailedCas = unequal.includes(1);
  const prefixes = hasFailedCas ? undefined : inferAppendPrefixes({ effect, ret }, operands, compared);
  const append = (state: number, i: number): number => {
    const text = states.values[state];
    const requiredPrefix = prefixes?.get(operands[i]);
    if (requiredPrefix !== undefined && requiredPrefix !== text) return ILLEGAL_STEP;
    return text === undefined ? UNSEEN : stateOf(text + operands[i]);
  };

  const kinds = new Interner<string>();
  return {
    readOnly: flagReadOnly(operations),
    kind: Int32Array.from(effect, (opType, i) =>
      kinds.intern(`${opType} ${value[i]} ${expectedState[i]} ${unequal[i]}`),
    ),
    step(state, i) {
      if (effect[i] === READ) return operandState[i] === state ? state : ILLEGAL_STEP;
      if (unequal[i] === 1) return expectedState[i] !== state ? state : ILLEGAL_STEP;
      if (effect[i] === CAS && expectedState[i] !== state) return ILLEGAL_STEP;

      const after = effect[i] === APPEND ? append(state, i) : operandState[i];
      // A write with unknown outcome is not worth taking if its result is never observed.
      const isPointless = after === UNSEEN && ret[i] === NEVER && !hasFailedCas;
      return isPointless ? ILLEGAL_STEP : after;
    },
    onTake: () => undefined,
    onUndo: () => undefined,
  };
}

/**
 * Maps each piece that was written once and occurs in an observed string to the prefix that it must
 * have been appended to. Returns undefined unless strings split unambiguously, that is, all pieces
 * start with the same character and contain it nowhere else.
 *
 * For example, if the pieces are "x1", "x2" and "x3", a read of "x2x1" shows that "x1" was appended to "x2", and "x2"
 * to "".
 */
function inferAppendPrefixes(
  { effect, ret }: Pick<ObjectOperations, 'effect' | 'ret'>,
  operands: readonly string[],
  compared: readonly (string | undefined)[],
): ReadonlyMap<string, string> | undefined {
  const written = operands.filter((_, i) => effect[i] !== READ);
  const [delimiter] = written[0] ?? '';
  if (delimiter === undefined || written.some((text) => text.lastIndexOf(delimiter) !== 0)) return undefined;

  const timesWritten = new Map<string, number>();
  for (const text of written) timesWritten.set(text, (timesWritten.get(text) ?? 0) + 1);

  const prefixes = new Map<string, string>();
  const alreadySplit = new Set<string>(['']);
  for (const [i, text] of operands.entries()) {
    // The expected value of a `cas` with unknown outcome may never have been stored.
    const confirmed = ret[i] === NEVER ? undefined : compared[i];
    let rest = effect[i] === READ ? text : confirmed;
    // Take pieces off the end.
    while (rest !== undefined && !alreadySplit.has(rest)) {
      alreadySplit.add(rest);
      const before: string = rest.slice(0, Math.max(0, rest.lastIndexOf(delimiter)));
      const piece = rest.slice(before.length);
      if (timesWritten.get(piece) === 1) prefixes.set(piece, before);
      rest = before;
    }
  }
  return prefixes;
}
