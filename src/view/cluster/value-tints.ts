import { groupBy } from '../../core/arrays.ts';
import type { Value } from '../../sim/process.ts';
import type { KeyedValue, PlayMessage } from '../view-model.ts';
import type { StageModel, StageValue } from './stage-model.ts';

/** More tints than this could not be told apart. */
export const TINT_COUNT = 8;
/** Each new key starts this much further on, so that the first values of two keys differ too. */
const KEY_OFFSET = 3;

/** The number of a value's tint, if it has one. */
export type TintOf = (value: KeyedValue) => number | undefined;

/** Some systems send a number as text. */
const idOf = ({ key, value }: KeyedValue): string => JSON.stringify([key, typeof value === 'number' ? String(value) : value]);
const elementsOf = (value: Value): readonly unknown[] => (Array.isArray(value) ? value : [value]);

/** A lost value has its own mark, and a count of pods is not replicated. */
export const tintedValuesOf = ({ key, kind, versions }: StageValue): readonly KeyedValue[] =>
  kind === 'lost' || kind === 'pods' ? [] : versions.map((value) => ({ key, value }));

/**
 * The values in a replay's `models` that a message carries. An element stands for the first
 * collection that has it, preferably on the receiver, unless the receiver had it from the start.
 */
export function matchCarriedValues({ to, values = [] }: PlayMessage, models: readonly StageModel[]): readonly KeyedValue[] {
  const nodes = models.flatMap((model) => model.nodes);
  const receivers = nodes.filter(({ name }) => name === to);
  return values.flatMap((carried) => {
    const storedOn = (holders: StageModel['nodes']): readonly KeyedValue[] =>
      holders.flatMap((node) => node.values.filter(({ key }) => key === carried.key)).flatMap(tintedValuesOf);
    const stored = storedOn([...receivers, ...nodes]);
    if (stored.some((other) => idOf(other) === idOf(carried))) return carried;
    const contains = ({ value }: KeyedValue): boolean => elementsOf(carried.value).every((item) => elementsOf(value).includes(item));
    return storedOn(receivers.slice(0, 1)).some(contains) ? [] : (stored.find(contains) ?? []);
  });
}

/** Hands out tints as values come into view, so a tint says nothing about a value that was never shown. */
export class TintRegistry {
  private readonly tints = new Map<string, number>();
  /** For each key, every tint with the value that last had it, least recently shown first. */
  private readonly owners = new Map<string, Map<number, string | undefined>>();

  /** A value keeps its tint, unless that has passed to another value of the key that is in view too. */
  assign(inView: readonly KeyedValue[]): TintOf {
    const assigned = new Map<string, number>();
    for (const [key, values] of groupBy(inView, (value) => value.key)) {
      const owners = this.ownersOf(key);
      const ids = new Set(values.filter(({ value }) => value !== null).map(idOf));
      const free = new Set(owners.keys());
      const claim = (id: string, tint: number | undefined): void => {
        if (assigned.has(id) || tint === undefined || !free.delete(tint)) return;
        assigned.set(id, tint);
        this.tints.set(id, tint);
        owners.delete(tint);
        owners.set(tint, id);
      };
      for (const [tint, id] of [...owners]) if (id !== undefined && ids.has(id)) claim(id, tint);
      for (const id of ids) claim(id, this.tints.get(id));
      for (const id of ids) claim(id, [...free][0]);
    }
    return (value) => assigned.get(idOf(value));
  }

  private ownersOf(key: string): Map<number, string | undefined> {
    const order = Array.from({ length: TINT_COUNT }, (_, i) => (this.owners.size * KEY_OFFSET + i) % TINT_COUNT);
    const owners = this.owners.get(key) ?? new Map(order.map((tint) => [tint, undefined]));
    this.owners.set(key, owners);
    return owners;
  }
}
