import { commandReference } from '../../core/references.ts';
import { applyCounterResets, counterValue, type DottedCrdt, itemsOfKind, latestItem } from '../../protocols/crdt.ts';
import {
  explainLastWriteWins,
  explainMergedValue,
  findLastWriteLosers,
  findWinningAdd,
  hasCancelledAdds,
} from '../../protocols/crdt-merge-explanations.ts';
import {
  type LostConflict,
  recordLostConflicts,
  takeUndoneRemovals,
  watchRemoval,
} from '../../protocols/lost-conflicts.ts';
import { readValue, redisTypeOf } from './data-types.ts';
import { rules } from './rules.ts';
import type { InstanceEffects, InstanceState, RedisCommand } from './types.ts';

// Records, for `why`, which writes lost when instances merged a key. Nothing here affects the data.
//
// A removal leaves nothing in the CRDT that names it. If a runs SREM s x while b runs SADD s x, the merge brings x
// back, and the data cannot say which command was undone. An instance therefore watches its removals (`watchRemovals`)
// until the removed item is present again.
//
// A key's `DottedCrdt` (protocols/crdt.ts) holds items, each with the operation that wrote it (`by`). Its `scalars` are
// the values of SET (`register`), each instance's increments (`counter`), and markers with which SET and DEL cancel the
// increments that they have seen (`reset`). The other items are set elements. `applyCounterResets` gives the items as
// readers see them, with those increments and markers removed.

/** A watched item is the whole key, for DEL, or an element with this prefix, for SREM. */
const WHOLE_KEY = '';
const ELEMENT_PREFIX = 'e';

/** Stops watching the removals whose items are present in `crdt`, and returns them. */
function collectUndoneRemovals(instance: InstanceState, key: string, crdt: DottedCrdt): readonly LostConflict[] {
  return takeUndoneRemovals(instance, key, (item) => {
    if (item !== WHOLE_KEY) return findWinningAdd(crdt, item.slice(ELEMENT_PREFIX.length));
    const survivor = latestItem(applyCounterResets(crdt).items);
    return survivor === undefined ? undefined : { rule: rules.deleteLost, winner: survivor.by, facts: { key } };
  });
}

/** Call after each local write. */
export function watchRemovals(
  instance: InstanceState,
  { name, key, value, by }: RedisCommand,
  after: DottedCrdt,
): void {
  // A local write that undoes a removal is no conflict, so the result is discarded.
  collectUndoneRemovals(instance, key, after);
  if (name === 'DEL') watchRemoval(instance, key, WHOLE_KEY, by);
  else if (name === 'SREM') watchRemoval(instance, key, ELEMENT_PREFIX + value, by);
}

/** If a key is both a string and a set, the writes of the type that is hidden. */
function findTypeLosers(key: string, stored: DottedCrdt): readonly LostConflict[] {
  const crdt = applyCounterResets(stored);
  if (crdt.scalars.length === 0) return [];
  const type = redisTypeOf(crdt);
  const elements = itemsOfKind(crdt, 'set');
  const strings = crdt.scalars;
  const [winner] = type === 'set' ? elements : strings;
  if (winner === undefined) return [];

  const losers = type === 'set' ? strings : elements;
  return losers.map(({ by }) => ({ rule: rules.typeLost, op: by, winner: winner.by, facts: { key, type } }));
}

/** Records the writes that lost a conflict when `before` was merged into `after`. */
export function explainLostWrites(
  instance: InstanceState,
  effects: InstanceEffects,
  key: string,
  before: DottedCrdt,
  after: DottedCrdt,
): void {
  const losersIn = (crdt: DottedCrdt): readonly LostConflict[] => [
    ...findLastWriteLosers(crdt, 'replica'),
    ...findTypeLosers(key, crdt),
  ];
  // A write that was already a loser in `before` is not recorded again.
  recordLostConflicts(effects, [...losersIn(after), ...collectUndoneRemovals(instance, key, after)], losersIn(before));
}

/** Completes the sentence "b merged the update to x from a with a concurrent one, …". */
export function describeMerge(crdt: DottedCrdt): string {
  if (itemsOfKind(crdt, 'set').length > 0)
    return hasCancelledAdds(crdt)
      ? 'keeping every add that no remove had seen (add wins)'
      : 'keeping the elements of both';
  if (itemsOfKind(crdt, 'counter').length > 0) return "adding up the instances' increments";
  return itemsOfKind(crdt, 'register').length > 1
    ? 'keeping the later timestamp (last write wins)'
    : 'keeping any write that a delete had not seen';
}

/** Records which writes contribute to a read's result and which were overridden. */
export function explainMerges(effects: InstanceEffects, key: string, stored: DottedCrdt): void {
  const crdt = applyCounterResets(stored);
  explainMergedValue(effects.because, crdt, typeof readValue(stored) === 'number');
  explainLastWriteWins(effects.because, crdt, 'replica');
  const counterReset = latestItem(itemsOfKind(stored, 'reset'));
  if (counterReset !== undefined && itemsOfKind(crdt, 'counter').length > 0)
    effects.because?.(rules.reset, { by: commandReference(counterReset.by), rest: counterValue(crdt) });

  const elementCount = itemsOfKind(crdt, 'set').length;
  const hasBothTypes = elementCount > 0 && elementCount < crdt.items.length;
  if (hasBothTypes) effects.because?.(rules.typeConflict, { key, type: redisTypeOf(crdt) });
}
