import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  addSetElement,
  assignRegister,
  type CrdtItem,
  type CrdtUpdate,
  clearObserved,
  DottedCrdt,
  removeSetElement,
} from '../../../src/protocols/crdt.ts';
import { createCellWrite, EMPTY_LWW_ROW, mergeLwwRows } from '../../../src/protocols/last-write-wins.ts';
import { type StoredValue, updateCart } from '../../../src/protocols/quorum/shopping-cart.ts';
import { SortedMap } from '../../../src/protocols/sorted-map.ts';
import { createVersion, Siblings, vectorCountOf, versionIdOf } from '../../../src/protocols/version-vector.ts';

const keys = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 3 });

function applyChange(copy: DottedCrdt, server: number, change: CrdtUpdate): DottedCrdt {
  return copy.applyUpdate(change, { server, count: vectorCountOf(copy.clock, server) + 1, atUs: 0 }, 1);
}

describe('SortedMap', () => {
  const updates = fc.array(fc.tuple(keys, fc.constantFrom('1', '2', undefined)), { maxLength: 60, size: 'max' });

  it('agrees with Map in every version, and its shape depends only on its keys', () => {
    fc.assert(
      fc.property(updates, keys, (steps, prefix) => {
        let map: SortedMap<string> = SortedMap.EMPTY;
        const model = new Map<string, string>();
        const versions = steps.map(([key, tag]) => {
          map = tag === undefined ? map.without(key) : map.with(key, `${key} ${tag}`);
          if (tag === undefined) model.delete(key);
          else model.set(key, `${key} ${tag}`);
          return { version: map, values: [...model.values()].sort() };
        });
        const last = new Set(model.values());
        for (const { version, values } of versions) {
          expect(version.size).toBe(values.length);
          expect(version.values(prefix)).toEqual(values.filter((value) => value.startsWith(prefix)));
          expect(version.valuesNotIn(map)).toEqual(values.filter((value) => !last.has(value)));
        }
        expect(
          [...model].reduceRight<SortedMap<string>>((all, [key, value]) => all.with(key, value), SortedMap.EMPTY),
        ).toEqual(map);
      }),
    );
  });
});

describe('DottedCrdt', () => {
  const servers = fc.nat({ max: 2 });
  const verbs = fc.constantFrom('add', 'add', 'add', 'remove', 'assign', 'clear', 'merge', 'merge', 'merge');
  const survivors = (a: DottedCrdt, b: DottedCrdt): CrdtItem[] =>
    a.items.filter((item) => b.items.includes(item) || vectorCountOf(b.clock, item.dot.server) < item.dot.count);

  it('merges to the items that both replicas have or one has never seen', () => {
    fc.assert(
      fc.property(fc.array(fc.tuple(verbs, servers, servers, keys), { maxLength: 80, size: 'max' }), (steps) => {
        const replicas = [new DottedCrdt(), new DottedCrdt(), new DottedCrdt()];
        for (const [verb, server, peer, key] of steps) {
          const a = replicas[server] as DottedCrdt;
          const b = replicas[peer] as DottedCrdt;
          const merged = a.merge(b);
          expect(new Set(merged.items)).toEqual(new Set([...survivors(a, b), ...survivors(b, a)]));
          expect(merged.merge(b)).toBe(merged);
          const changes = {
            add: addSetElement(key, a.clock),
            remove: removeSetElement(key, a.clock),
            assign: assignRegister(key, a.clock),
            clear: clearObserved(a.clock),
          };
          replicas[server] = verb === 'merge' ? merged : applyChange(a, server, changes[verb]);
        }
      }),
    );
  });
});

describe('Siblings', () => {
  const texts = fc.string({
    unit: fc.constantFrom('a', 'A', ']', '!', ' ', '"', '\\', '\n', '😀', '\ud800'),
    maxLength: 3,
  });

  it('orders concurrent versions by name, whatever characters the values contain', () => {
    fc.assert(
      fc.property(fc.array(fc.option(texts)), (values) => {
        const versions = values.map((value, server) => createVersion(value, [], { server, count: 1, atUs: 0 }, 1, 10));
        const merged = versions.reduce(
          (all, version) => all.merge(new Siblings([version])),
          new Siblings<string | null>(),
        );
        expect(merged.versions.map(versionIdOf)).toEqual(versions.map(versionIdOf).sort());
      }),
    );
  });
});

describe('the versions of a growing value share memory', () => {
  const APPENDS = 1000;

  /**
   * Counts the fields and array elements that all versions hold together. Full copies would need
   * APPENDS / 2 per append.
   */
  function slotsPerAppend<T>(empty: T, append: (value: T, element: string) => T): number {
    const versions = [empty];
    for (let i = 0; i < APPENDS; i++) versions.push(append(versions[i] as T, `m${i}`));
    const objects = new Set<object>([versions]);
    let slots = 0;
    for (const object of objects) {
      for (const value of Object.values(object)) {
        slots++;
        if (typeof value === 'object' && value !== null) objects.add(value);
      }
    }
    return slots / APPENDS;
  }

  it('in a cart', () => {
    expect(
      slotsPerAppend<StoredValue>(null, (cart, element) => updateCart([cart], { action: 'add', item: element })),
    ).toBeLessThan(100);
  });

  it('in an observed-remove set', () => {
    expect(
      slotsPerAppend(new DottedCrdt(), (set, element) => applyChange(set, 0, addSetElement(element, set.clock))),
    ).toBeLessThan(100);
  });

  it('in a last-write-wins row', () => {
    expect(
      slotsPerAppend(EMPTY_LWW_ROW, (row, element) => mergeLwwRows(row, createCellWrite(element, '', 1, 1))),
    ).toBeLessThan(100);
  });
});
