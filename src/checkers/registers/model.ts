import { APPEND, CAS, NEVER, READ } from '../../history/columns.ts';
import { unquoteText } from '../../history/value-dictionary.ts';
import { Interner } from '../objects/data-types/sequential-specifications.ts';
import type { ObjectOperations } from '../objects/object-history.ts';
import { ILLEGAL_STEP, type ObjectModel } from '../objects/sequential-specification.ts';
import { findObservedPrefix } from '../shared/string-appends.ts';

/**
 * The sequential model of a register: a string model if the operations include appends, otherwise a
 * plain one.
 */
export function createRegisterModel(operations: ObjectOperations): ObjectModel {
  return operations.effect.includes(APPEND) ? createStringModel(operations) : createValueModel(operations);
}

/**
 * A single overwritable value. Prunes an overwrite if a remaining read needs the current value
 * before any remaining write could restore it.
 */
function createValueModel({
  count,
  effect,
  value,
  expected,
  unequal,
  ret,
  call,
  events,
}: ObjectOperations): ObjectModel {
  const codes = new Interner<number>();
  codes.intern(0);
  const operands = value.map((code) => codes.intern(code));
  const compared = expected.map((code, i) => (effect[i] === CAS ? codes.intern(code) : -1));
  const readOnly = Uint8Array.from(effect, (opType, i) => (opType === READ || unequal[i] === 1 ? 1 : 0));
  const values = codes.values.length;
  const hasFailedCas = unequal.includes(1);
  /** The value that each operation is known to have observed, or -1. */
  const observed = operands.map((code, i) => {
    if (effect[i] === READ) return code;
    return effect[i] === CAS && unequal[i] === 0 && ret[i] !== NEVER ? compared[i] : -1;
  });
  const all = Int32Array.from({ length: count }, (_, i) => i);
  const readers = new RemainingByValue(
    values,
    observed,
    events === undefined ? all : events.filter((event) => event < 0).map((event) => -event - 1),
  );
  const writers = new RemainingByValue(
    values,
    operands.map((code, i) => (readOnly[i] === 1 ? -1 : code)),
    all,
  );
  /** The number of remaining `cas` operations with unknown outcome, by expected value. */
  const unknownCasCount = new Int32Array(values);
  const change = (i: number, by: number): void => {
    if (effect[i] === CAS && ret[i] === NEVER) unknownCasCount[compared[i]] += by;
  };
  for (let i = 0; i < count; i++) change(i, 1);
  const mustStay = (state: number, i: number): boolean => {
    const reader = readers.first(state, i);
    if (reader < 0) return false;
    const writer = writers.first(state, i);
    return writer < 0 || (call !== undefined && ret[reader] < call[writer]);
  };
  return {
    overwrites: true,
    readOnly,
    kind: operands.map((code, i) => (readOnly[i] === 1 ? -1 - i : (compared[i] + 1) * values + code)),
    step(state, i) {
      if (effect[i] === READ) return operands[i] === state ? state : ILLEGAL_STEP;
      if (unequal[i] === 1) return compared[i] !== state ? state : ILLEGAL_STEP;
      if (effect[i] === CAS && compared[i] !== state) return ILLEGAL_STEP;
      const after = operands[i];
      // A write with unknown outcome is worth taking only if a remaining operation may observe it.
      if (ret[i] === NEVER && !hasFailedCas && readers.first(after, i) < 0 && unknownCasCount[after] === 0)
        return ILLEGAL_STEP;
      return after !== state && mustStay(state, i) ? ILLEGAL_STEP : after;
    },
    onTake(i) {
      change(i, -1);
      readers.take(i);
      writers.take(i);
    },
    onUndo(i) {
      change(i, 1);
      readers.undo(i);
      writers.undo(i);
    },
  };
}

/** The operations not yet taken, grouped by value and kept in a given order. */
class RemainingByValue {
  private readonly byValue: readonly number[][];
  private readonly valueIds: Int32Array;
  private readonly position: Int32Array;
  private readonly taken: Uint8Array;
  /**
   * For each value, the index in its operation list before which all operations are already
   * linearized.
   */
  private readonly from: Int32Array;

  /** `valueIds` gives each operation's value, or -1 to exclude the operation. */
  constructor(values: number, valueIds: Int32Array, order: Int32Array) {
    this.byValue = Array.from({ length: values }, () => []);
    this.valueIds = valueIds;
    this.position = new Int32Array(valueIds.length);
    this.taken = new Uint8Array(valueIds.length);
    this.from = new Int32Array(values);
    for (const i of order) if (valueIds[i] >= 0) this.position[i] = this.byValue[valueIds[i]].push(i) - 1;
  }

  /** The first remaining operation on `value` other than `except`, or -1. */
  first(value: number, except: number): number {
    const operations = this.byValue[value];
    for (let at = this.from[value]; at < operations.length; at++)
      if (this.taken[operations[at]] === 0 && operations[at] !== except) return operations[at];
    return -1;
  }

  take(i: number): void {
    const value = this.valueIds[i];
    if (value < 0) return;
    this.taken[i] = 1;
    while (this.taken[this.byValue[value][this.from[value]]] === 1) this.from[value]++;
  }

  undo(i: number): void {
    const value = this.valueIds[i];
    if (value < 0) return;
    this.taken[i] = 0;
    this.from[value] = Math.min(this.from[value], this.position[i]);
  }
}

/**
 * A string that can be overwritten and appended to. All strings that are not a prefix of an
 * observed string share one state, which appends cannot leave.
 */
function createStringModel({ effect, value, expected, unequal, ret, texts }: ObjectOperations): ObjectModel {
  const raw = (code: number): string => unquoteText(texts.text(code) ?? '');
  const operands = Array.from(value, raw);
  const compared = Array.from(expected, (code, i) => (effect[i] === CAS ? raw(code) : undefined));
  const observedStrings = [...new Set(operands.map((text, i) => (effect[i] === READ ? text : compared[i])))]
    .filter((text) => text !== undefined)
    .sort();
  const states = new Interner<string | undefined>();
  states.intern('');
  const UNSEEN = states.intern(undefined);
  const stateOf = (text: string): number => {
    const known = states.find(text);
    if (known !== undefined) return known;
    return states.intern(findObservedPrefix(observedStrings, text));
  };
  const operandState = operands.map((text, i) => (effect[i] === APPEND ? -1 : stateOf(text)));
  const expectedState = compared.map((text) => (text === undefined ? -1 : stateOf(text)));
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
    readOnly: Uint8Array.from(effect, (opType, i) => (opType === READ || unequal[i] === 1 ? 1 : 0)),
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
 */
function inferAppendPrefixes(
  { effect, ret }: Pick<ObjectOperations, 'effect' | 'ret'>,
  operands: readonly string[],
  compared: readonly (string | undefined)[],
): ReadonlyMap<string, string> | undefined {
  const written = operands.filter((_, i) => effect[i] !== READ);
  const [delimiter] = written[0] ?? '';
  if (delimiter === undefined || written.some((text) => text.lastIndexOf(delimiter) !== 0)) return undefined;
  const times = new Map<string, number>();
  for (const text of written) times.set(text, (times.get(text) ?? 0) + 1);
  const prefixes = new Map<string, string>();
  const done = new Set<string>(['']);
  for (const [i, text] of operands.entries()) {
    // The expected value of a `cas` with unknown outcome may never have been stored.
    const confirmed = ret[i] === NEVER ? undefined : compared[i];
    let rest = effect[i] === READ ? text : confirmed;
    while (rest !== undefined && !done.has(rest)) {
      done.add(rest);
      const before: string = rest.slice(0, Math.max(0, rest.lastIndexOf(delimiter)));
      const piece = rest.slice(before.length);
      if (times.get(piece) === 1) prefixes.set(piece, before);
      rest = before;
    }
  }
  return prefixes;
}
