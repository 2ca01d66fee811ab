import type { Copyable } from '../core/copy.ts';
import type { OpId } from '../core/ids.ts';
import { compareCodeUnits, insertSorted } from '../core/order.ts';
import { CrdtItemIndex } from './crdt-item-index.ts';
import { compareBytes } from './last-write-wins.ts';
import { SiblingLog } from './sibling-log.ts';
import type { StringSet } from './string-set.ts';
import {
  advanceVector,
  type Dot,
  descendsFrom,
  EMPTY_VECTOR,
  joinVectors,
  type VersionVector,
  vectorCountOf,
} from './version-vector.ts';

/**
 * A register value, a set element or one server's share of a counter; the path's prefix says which.
 * Map fields are items with longer paths.
 */
export interface CrdtItem {
  readonly path: string;
  readonly value: string | number | null | readonly string[] | StringSet;
  /** Identifies the update that wrote the item, with the writing server's timestamp. */
  readonly dot: Dot;
  /** The command that wrote the item. */
  readonly by: OpId;
  /** True if the writer had seen no update of the key. Only explanations use it. */
  readonly isBlind: boolean;
}

/** An update removes the matching items that its writer has seen, and optionally adds one. */
export interface CrdtUpdate {
  /** The path to remove, or a predicate on paths. */
  readonly removes: string | ((path: string) => boolean);
  readonly adds?: { readonly path: string; readonly value: CrdtItem['value'] };
  readonly seen: VersionVector;
}

const NO_ITEMS: readonly CrdtItem[] = [];

/**
 * Once a key has this many concurrent values, writes that replace none are appended to a
 * `SiblingLog`, which avoids copying the list.
 */
const MANY_SIBLINGS = 64;

/**
 * One immutable representation for all state-based CRDTs (Shapiro et al., 2011): items tagged with
 * dots, and a version vector of the updates that the replica has seen. A replica that lacks an item
 * has removed it if its vector covers the dot, and otherwise has not received it yet. Removals thus
 * need no tombstones, and an add wins over a concurrent remove (Bieniusa et al., An optimized
 * conflict-free replicated set, 2012; Riak's riak_dt_orswot).
 */
export class DottedCrdt implements Copyable {
  readonly clock: VersionVector;
  private readonly stored: readonly CrdtItem[] | SiblingLog<CrdtItem>;
  /**
   * The cached result of the `scalars` getter, used while the items are stored in an append-only
   * `SiblingLog`.
   */
  #sorted: readonly CrdtItem[] | undefined;
  /** Set elements and map fields. */
  readonly members: CrdtItemIndex<CrdtItem>;

  constructor(
    clock: VersionVector = EMPTY_VECTOR,
    scalars: readonly CrdtItem[] | SiblingLog<CrdtItem> = NO_ITEMS,
    members: CrdtItemIndex<CrdtItem> = CrdtItemIndex.EMPTY,
  ) {
    this.clock = clock;
    this.stored = scalars;
    this.members = members;
  }

  /**
   * The register and counter items, as opposed to set elements and map fields, sorted. There are
   * usually few.
   */
  get scalars(): readonly CrdtItem[] {
    if (!(this.stored instanceof SiblingLog)) return this.stored;
    this.#sorted ??= this.stored.toArray().sort(compareItems);
    return this.#sorted;
  }

  /** Like `scalars.some`, but without sorting a long list of siblings first. */
  someScalar(predicate: (item: CrdtItem) => boolean): boolean {
    return this.stored.some(predicate);
  }

  /** All items, sorted. Takes time in proportion to the size of a set or map. */
  get items(): readonly CrdtItem[] {
    return this.members.isEmpty ? this.scalars : this.scalars.concat(this.members.under('')).sort(compareItems);
  }

  copy(): this {
    return this;
  }

  /** The stored scalars and one more. With many siblings, this takes constant time. */
  protected scalarsWith(item: CrdtItem): readonly CrdtItem[] | SiblingLog<CrdtItem> {
    if (this.stored instanceof SiblingLog) return this.stored.with(item);
    return this.stored.length >= MANY_SIBLINGS
      ? SiblingLog.of(this.stored).with(item)
      : insertSorted([...this.stored], item, compareItems);
  }

  /** Applies a local update. `dot` must be the server's next unused dot for this key. */
  applyUpdate({ removes, adds, seen }: CrdtUpdate, dot: Dot, by: OpId): DottedCrdt {
    const isBlind = seen.length === 0;
    if (this.stored.length >= MANY_SIBLINGS && adds?.path === REGISTER && this.members.isEmpty) {
      const log = this.stored instanceof SiblingLog ? this.stored : SiblingLog.of(this.stored);
      if (!log.anySeenBy(seen))
        return new DottedCrdt(
          advanceVector(joinVectors(this.clock, seen), dot),
          log.with({ path: adds.path, value: adds.value, dot, by, isBlind }),
        );
    }
    const isRemoved = (item: CrdtItem): boolean =>
      (typeof removes === 'string' ? item.path === removes : removes(item.path)) && hasSeen(seen, item.dot);
    const remaining = this.scalars.filter((item) => !isRemoved(item));
    let { members } = this;
    for (const item of typeof removes === 'string' ? members.at(removes) : members.under(''))
      if (isRemoved(item)) members = members.without(item);
    const clock = joinVectors(this.clock, seen);
    if (adds === undefined) return new DottedCrdt(clock, remaining, members);
    const item: CrdtItem = { path: adds.path, value: adds.value, dot, by, isBlind };
    if (isMember(item)) return new DottedCrdt(advanceVector(clock, dot), remaining, members.with(item));
    return new DottedCrdt(
      advanceVector(clock, dot),
      remaining.length === 0 ? [item] : insertSorted(remaining, item, compareItems),
      members,
    );
  }

  /** Merges two states. If one subsumes the other, returns that same object. */
  merge(other: DottedCrdt): DottedCrdt {
    if (other === this) return this;
    if (this.stored instanceof SiblingLog && other.stored instanceof SiblingLog) {
      if (this.stored.extends(other.stored)) return this;
      if (other.stored.extends(this.stored)) return other;
    }
    if (subsumes(this, other)) return this;
    if (subsumes(other, this)) return other;
    const scalars = this.scalars.filter(survivesIn(other));
    for (const item of other.scalars) if (!hasSeen(this.clock, item.dot)) insertSorted(scalars, item, compareItems);
    return new DottedCrdt(
      joinVectors(this.clock, other.clock),
      scalars,
      this.members.merge(this.clock, other.members, other.clock),
    );
  }
}

/** True if `a` has seen every addition and every removal that `b` has. */
function subsumes(a: DottedCrdt, b: DottedCrdt): boolean {
  return (
    descendsFrom(a.clock, b.clock) &&
    a.scalars.every(survivesIn(b)) &&
    a.members.merge(a.clock, b.members, b.clock) === a.members
  );
}

/** Up to this many items, a linear search is faster than building a Set. */
const MAX_LINEAR_SEARCH = 16;

/**
 * Returns a predicate for the items that survive a merge with this replica: those it still has or
 * has never seen.
 */
function survivesIn({ clock, scalars }: DottedCrdt): (item: CrdtItem) => boolean {
  const ids = scalars.length > MAX_LINEAR_SEARCH ? new Set(scalars.map(idOf)) : undefined;
  return (item) =>
    !hasSeen(clock, item.dot) || (ids?.has(idOf(item)) ?? scalars.some((other) => idOf(other) === idOf(item)));
}

function isMember({ path }: CrdtItem): boolean {
  return path.startsWith(SET) || path.startsWith(FIELD);
}

/**
 * Splits sorted items into scalars (registers and counters) and members (set elements and map
 * fields).
 */
export function splitItems(
  items: readonly CrdtItem[],
): [scalars: readonly CrdtItem[], members: CrdtItemIndex<CrdtItem>] {
  return [
    items.filter((item) => !isMember(item)),
    items.filter(isMember).reduce<CrdtItemIndex<CrdtItem>>((all, item) => all.with(item), CrdtItemIndex.EMPTY),
  ];
}

export function hasSeen(seen: VersionVector, { server, count }: Dot): boolean {
  return vectorCountOf(seen, server) >= count;
}

/** A dot uniquely identifies an item within a key. */
const idOf = ({ dot }: CrdtItem): number => dot.count * 2 ** 30 + dot.server;

function compareItems(a: CrdtItem, b: CrdtItem): number {
  return compareCodeUnits(a.path, b.path) || compareCodeUnits(String(a.value), String(b.value)) || idOf(a) - idOf(b);
}

export function unionItems(a: readonly CrdtItem[], b: readonly CrdtItem[]): readonly CrdtItem[] {
  const known = new Set(a.map(idOf));
  return [...a, ...b.filter((item) => !known.has(idOf(item)))].sort(compareItems);
}

// Each data type has its own path prefix, so that one key can hold items of several types.

const REGISTER = 'r';
const COUNTER = 'c';
const SET = 's';
const RESET = 'z';
const FIELD = 'm';

/** The path prefix of one field of a map. */
export const fieldPrefix = (field: string): string => `${FIELD}${field}/`;

export type CrdtKind = 'register' | 'counter' | 'set' | 'reset' | 'field';

export function kindOf(path: string): CrdtKind {
  const letter = path[0];
  if (letter === RESET) return 'reset';
  if (letter === FIELD) return 'field';
  return letter === SET ? 'set' : letter === COUNTER ? 'counter' : 'register';
}

const isRegisterOrSet = (path: string): boolean => path.startsWith(REGISTER) || path.startsWith(SET);

/**
 * Replaces all register values and set elements that the writer has seen. Counters need
 * `resetCounter`.
 */
export function assignRegister(value: CrdtItem['value'], seen: VersionVector): Required<CrdtUpdate> {
  return { removes: isRegisterOrSet, adds: { path: REGISTER, value }, seen };
}

export function clearObserved(seen: VersionVector): CrdtUpdate {
  return { removes: isRegisterOrSet, seen };
}

/** Each server updates its own share. The counter's value is the sum of all shares. */
export function incrementCounter(crdt: DottedCrdt, server: number, delta: number): Required<CrdtUpdate> {
  const path = `${COUNTER}${server}`;
  const share = crdt.scalars.find((item) => item.path === path);
  return { removes: path, adds: { path, value: Number(share?.value ?? 0) + delta }, seen: crdt.clock };
}

/**
 * Resets a counter by recording each server's current count, which readers then subtract. Removing
 * the counts would not work, because a concurrent increment would restore that server's whole
 * count. Returns undefined if there are no counts.
 */
export function resetCounter(crdt: DottedCrdt): CrdtUpdate | undefined {
  const shares = itemsOfKind(crdt, 'counter').map(({ dot, value }) => `${dot.server} ${dot.count} ${value}`);
  return shares.length === 0 ? undefined : { removes: RESET, adds: { path: RESET, value: shares }, seen: crdt.clock };
}

/** The server, dot count and value of each share that a reset has observed, latest first. */
function resetShares(crdt: DottedCrdt): readonly (readonly number[])[] {
  const resets = itemsOfKind(crdt, 'reset').flatMap(({ value }) => (Array.isArray(value) ? value : []));
  return resets.map((entry: string) => entry.split(' ').map(Number)).sort(([, a = 0], [, b = 0]) => b - a);
}

/** True if a reset has observed the increment with this dot. */
export function isIncrementReset(crdt: DottedCrdt, dot: Dot): boolean {
  return resetShares(crdt).some(([server, count = 0]) => server === dot.server && count >= dot.count);
}

/** The state as readers see it: each counter share minus the amount that resets have observed. */
export function applyCounterResets(crdt: DottedCrdt): DottedCrdt {
  const seen = resetShares(crdt);
  if (seen.length === 0) return crdt;
  const items = crdt.scalars.flatMap((item): readonly CrdtItem[] => {
    if (isRegisterOrSet(item.path)) return [item];
    const [, changes = 0, share = 0] = seen.find(([server]) => server === item.dot.server) ?? [];
    return item.path === RESET || item.dot.count <= changes ? [] : [{ ...item, value: Number(item.value) - share }];
  });
  return new DottedCrdt(crdt.clock, items, crdt.members);
}

/** An add replaces the observed adds of the same element. Concurrent adds coexist. */
export function addSetElement(element: string, seen: VersionVector): Required<CrdtUpdate> {
  const path = SET + element;
  return { removes: path, adds: { path, value: null }, seen };
}

/** Removes only the observed adds, so a concurrent add survives. */
export function removeSetElement(element: string, seen: VersionVector): CrdtUpdate {
  return { removes: SET + element, seen };
}

export function itemsOfKind(crdt: DottedCrdt, kind: CrdtKind): readonly CrdtItem[] {
  if (kind === 'set' || kind === 'field') return membersWithPrefix(crdt, kind === 'set' ? SET : FIELD);
  return crdt.scalars.filter(({ path }) => kindOf(path) === kind);
}

/** The set elements and map fields whose paths start with `prefix`, sorted. */
export function membersWithPrefix({ members }: DottedCrdt, prefix: string): readonly CrdtItem[] {
  return members.isEmpty ? NO_ITEMS : members.under(prefix).sort(compareItems);
}

export function hasElement(crdt: DottedCrdt, element: string): boolean {
  return addsOf(crdt, element).length > 0;
}

/** The adds that keep an element in a set. */
export function addsOf(crdt: DottedCrdt, element: string): readonly CrdtItem[] {
  return crdt.members.at(SET + element);
}

export function counterValue(crdt: DottedCrdt): number {
  return itemsOfKind(crdt, 'counter').reduce((sum, { value }) => sum + Number(value), 0);
}

export function setElementsOf(crdt: DottedCrdt): readonly string[] {
  return [...new Set(itemsOfKind(crdt, 'set').map(({ path }) => path.slice(SET.length)))].sort(compareBytes);
}

/** Last write wins: the item with the highest timestamp. Ties go to the higher server id. */
export function latestItem(items: readonly CrdtItem[]): CrdtItem | undefined {
  return items.reduce<CrdtItem | undefined>(
    (best, item) => (best === undefined || isLater(item, best) ? item : best),
    undefined,
  );
}

function isLater({ dot: a }: CrdtItem, { dot: b }: CrdtItem): boolean {
  return a.atUs !== b.atUs ? a.atUs > b.atUs : a.server > b.server;
}
