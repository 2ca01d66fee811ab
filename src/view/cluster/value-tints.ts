import { groupBy } from '../../core/arrays.ts';
import type { Value } from '../../sim/process.ts';
import type { KeyedValue, PlayMessage } from '../view-model.ts';
import type { StageModel, StageValue } from './stage-model.ts';

/** More tints than this could not be told apart. */
export const TINT_COUNT = 6;
/** Each new key starts this much further on, so that the first values of two keys differ too. */
const KEY_OFFSET = 2;

/** The number of a value's tint, if it has one. */
export type TintOf = (value: KeyedValue) => number | undefined;

/** Some systems send a number as text. */
const idOf = ({ key, value }: KeyedValue): string =>
  JSON.stringify([key, typeof value === 'number' ? String(value) : value]);
const elementsOf = (value: Value): readonly unknown[] => (Array.isArray(value) ? value : [value]);

/** A lost value has its own mark, and a count of pods is not replicated. */
export const tintedValuesOf = ({ key, kind, versions }: StageValue): readonly KeyedValue[] =>
  kind === 'lost' || kind === 'pods' ? [] : versions.map((value) => ({ key, value }));

/**
 * The values in a replay's `models` that a message carries. An element stands for the first
 * collection that has it, preferably on the receiver, unless the receiver had it from the start.
 */
export function matchCarriedValues(
  { to, values = [] }: PlayMessage,
  models: readonly StageModel[],
): readonly KeyedValue[] {
  const nodes = models.flatMap((model) => model.nodes);
  const receivers = nodes.filter(({ name }) => name === to);
  return values.flatMap((carried) => {
    const storedOn = (holders: StageModel['nodes']): readonly KeyedValue[] =>
      holders.flatMap((node) => node.values.filter(({ key }) => key === carried.key)).flatMap(tintedValuesOf);
    const stored = storedOn([...receivers, ...nodes]);
    if (stored.some((other) => idOf(other) === idOf(carried))) return carried;
    const contains = ({ value }: KeyedValue): boolean =>
      elementsOf(carried.value).every((item) => elementsOf(value).includes(item));
    return storedOn(receivers.slice(0, 1)).some(contains) ? [] : (stored.find(contains) ?? []);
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
    const isWhole = operation.effect === 'write' || operation.effect === 'cas';
    if (isWhole && operation.value !== null && !positions.has(idOf(operation)))
      positions.set(idOf(operation), positions.size);
  }
  return written;
}

/**
 * A value's tint follows from its position among the key's writes, so it does not depend on what was
 * shown before. If two values in view would share a tint, the later one takes the next that is free.
 */
export function assignTints(written: WrittenValues, inView: readonly KeyedValue[]): TintOf {
  const keys = [...written.keys()];
  const assigned = new Map<string, number>();
  for (const [key, values] of groupBy(inView, (value) => value.key)) {
    const offset = KEY_OFFSET * Math.max(0, keys.indexOf(key));
    const ranked = values
      .filter(({ value }) => value !== null)
      .map((value) => ({ id: idOf(value), position: written.get(key)?.get(idOf(value)) ?? sizeOf(value.value) }))
      .sort((a, b) => a.position - b.position || (a.id < b.id ? -1 : 1));
    const taken = new Set<number>();
    for (const { id, position } of ranked) {
      const options = Array.from({ length: TINT_COUNT }, (_, i) => (offset + position + i) % TINT_COUNT);
      const tint = options.find((option) => !taken.has(option));
      if (assigned.has(id) || tint === undefined) continue;
      assigned.set(id, tint);
      taken.add(tint);
    }
  }
  return (value) => assigned.get(idOf(value));
}

/** No operation writes a collection or a counter whole, so its size stands in for its position. */
const sizeOf = (value: Value): number =>
  Array.isArray(value) ? value.length : Math.abs(Math.trunc(Number(value))) || 0;
