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

/** Stands for the whole key among watched removals. Elements get a prefix. */
const WHOLE_KEY = '';
const ELEMENT_PREFIX = 'e';

function findUndoneRemovals(instance: InstanceState, key: string, crdt: DottedCrdt): readonly LostConflict[] {
  return takeUndoneRemovals(instance, key, (item) => {
    if (item !== WHOLE_KEY) return findWinningAdd(crdt, item.slice(ELEMENT_PREFIX.length));
    const survivor = latestItem(applyCounterResets(crdt).items);
    return survivor === undefined ? undefined : { rule: rules.deleteLost, winner: survivor.by, facts: { key } };
  });
}

/** Keeps track of the removals that a merge may undo. A local write undoes one without a conflict. */
export function watchRemovals(
  instance: InstanceState,
  { name, key, value, by }: RedisCommand,
  after: DottedCrdt,
): void {
  findUndoneRemovals(instance, key, after);
  if (name === 'DEL' || name === 'SREM')
    watchRemoval(instance, key, name === 'DEL' ? WHOLE_KEY : ELEMENT_PREFIX + value, by);
}

function findTypeLosers(key: string, stored: DottedCrdt): readonly LostConflict[] {
  const crdt = applyCounterResets(stored);
  if (crdt.scalars.length === 0) return [];
  const type = redisTypeOf(crdt);
  const [elements, strings] = [itemsOfKind(crdt, 'set'), crdt.scalars];
  const [[winner], losers] = type === 'set' ? [elements, strings] : [strings, elements];
  return winner === undefined
    ? []
    : losers.map(({ by }) => ({ rule: rules.typeLost, op: by, winner: winner.by, facts: { key, type } }));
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
  recordLostConflicts(effects, [...losersIn(after), ...findUndoneRemovals(instance, key, after)], losersIn(before));
}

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
  const elements = itemsOfKind(crdt, 'set').length;
  if (elements > 0 && elements < crdt.items.length)
    effects.because?.(rules.typeConflict, { key, type: redisTypeOf(crdt) });
}
