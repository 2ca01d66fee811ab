import { groupBy } from '../../core/arrays.ts';
import type { Value } from '../../sim/process.ts';
import type { KeyedValue, PlayMessage } from '../view-model.ts';
import type { StageModel, StageValue } from './stage-model.ts';

// The web page gives each value a tint, a background colour, so that the eye can follow it from node to node and on
// the messages between them. After `set x apple; set x pear`, `apple` has tint 0 and `pear` has tint 1.

/** More tints than this could not be told apart. */
export const TINT_COUNT = 6;
/** Each new key starts this much further on, so that the first values of two keys differ too. */
const KEY_OFFSET = 2;

/** The number of a value's tint, if it has one. */
export type TintOf = (value: KeyedValue) => number | undefined;

/** Identifies a value of a key. Some systems send a number as text, so `5` and `'5'` are the same. */
const idOf = ({ key, value }: KeyedValue): string =>
  JSON.stringify([key, typeof value === 'number' ? String(value) : value]);
const elementsOf = (value: Value): readonly unknown[] => (Array.isArray(value) ? value : [value]);

/** A lost value has its own mark, and a count of pods is not replicated. */
export const tintedValuesOf = ({ key, kind, versions }: StageValue): readonly KeyedValue[] =>
  kind === 'lost' || kind === 'pods' ? [] : versions.map((value) => ({ key, value }));

/**
 * Translates the values that a message carries into values that nodes store in `models`, the pictures of a play, so
 * that the message gets their tints. If it carries only the new element `kiwi` of a list, it stands for the first
 * stored list with that element, such as `[fig, kiwi]`. The receiver's lists are tried first.
 */
export function matchCarriedValues(
  { to, values = [] }: PlayMessage,
  models: readonly StageModel[],
): readonly KeyedValue[] {
  const nodeStates = models.flatMap((model) => model.nodes);
  const receiverStates = nodeStates.filter(({ name }) => name === to);
  return values.flatMap((carried) => {
    const storedIn = (states: StageModel['nodes']): readonly KeyedValue[] =>
      states.flatMap((node) => node.values.filter(({ key }) => key === carried.key)).flatMap(tintedValuesOf);
    const stored = storedIn([...receiverStates, ...nodeStates]);
    if (stored.some((other) => idOf(other) === idOf(carried))) return [carried];

    const containsCarried = ({ value }: KeyedValue): boolean =>
      elementsOf(carried.value).every((item) => elementsOf(value).includes(item));
    // An element that the receiver had from the start gets no tint.
    if (storedIn(receiverStates.slice(0, 1)).some(containsCarried)) return [];
    const collection = stored.find(containsCarried);
    return collection === undefined ? [] : [collection];
  });
}

/** For each key, the position of each of its values, in the order in which they were first written. */
export type WrittenValues = ReadonlyMap<string, ReadonlyMap<string, number>>;

/** An operation of a history, with the statements of a transaction as its `parts`. */
interface RecordedOperation extends KeyedValue {
  readonly effect: string;
  readonly parts?: readonly RecordedOperation[];
}

export function listWrittenValues(operations: readonly RecordedOperation[]): WrittenValues {
  const written = new Map<string, Map<string, number>>();
  for (const operation of operations.flatMap((each) => each.parts ?? [each])) {
    if (operation.effect === 'read') continue;
    const positions = written.get(operation.key) ?? new Map<string, number>();
    written.set(operation.key, positions);
    // An update of a counter or a collection has only a part of the value, but its key is listed all the same.
    const isWhole = operation.effect === 'write' || operation.effect === 'cas';
    if (isWhole && operation.value !== null && !positions.has(idOf(operation)))
      positions.set(idOf(operation), positions.size);
  }
  return written;
}

/**
 * A value's tint follows from its position among the key's writes, so it does not depend on what was
 * shown before. If two values of a key in view would share a tint, the later one takes the next that is free.
 */
export function assignTints(written: WrittenValues, inView: readonly KeyedValue[]): TintOf {
  const keys = [...written.keys()];
  const assigned = new Map<string, number>();
  for (const [key, values] of groupBy(inView, (value) => value.key)) {
    const offset = KEY_OFFSET * Math.max(0, keys.indexOf(key));
    const oldestFirst = values
      .filter(({ value }) => value !== null)
      .map((value) => ({ id: idOf(value), position: written.get(key)?.get(idOf(value)) ?? sizeOf(value.value) }))
      .sort((a, b) => a.position - b.position || (a.id < b.id ? -1 : 1));

    const taken = new Set<number>();
    for (const { id, position } of oldestFirst) {
      if (assigned.has(id)) continue;
      const candidates = Array.from({ length: TINT_COUNT }, (_, i) => (offset + position + i) % TINT_COUNT);
      const tint = candidates.find((candidate) => !taken.has(candidate));
      if (tint === undefined) continue;
      assigned.set(id, tint);
      taken.add(tint);
    }
  }
  return (value) => assigned.get(idOf(value));
}

/** No operation writes a collection or a counter whole, so its size stands in for its position. */
const sizeOf = (value: Value): number =>
  Array.isArray(value) ? value.length : Math.abs(Math.trunc(Number(value))) || 0;
