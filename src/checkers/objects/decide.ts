import type { CheckProgress } from '../model.ts';
import { checkRegisterByZones } from '../registers/gibbons-korach-zones.ts';
import { createRegisterModel } from '../registers/model.ts';
import { type SearchMemory, type StepBudget, withMemoryLimit } from '../shared/search-limits.ts';
import { checkCounter, counterAmountsOf } from './data-types/counters.ts';
import { checkList } from './data-types/lists.ts';
import { checkLock } from './data-types/locks.ts';
import { checkQueue } from './data-types/queues.ts';
import {
  createCounterModel,
  createLockModel,
  createSequenceModel,
  createSetModel,
} from './data-types/sequential-specifications.ts';
import { checkSet } from './data-types/sets.ts';
import type { LinearizabilityResult, ObjectHistory } from './object-history.ts';
import { CounterSlack } from './search/counter-bounds-pruning.ts';
import { searchLinearization } from './search/linearization-search.ts';
import { SequenceInterner } from './search/sequence-interner.ts';
import type { ObjectModel } from './sequential-specification.ts';

/** The data types that the linearizability checker supports. */
export const OBJECT_TYPES = ['register', 'cas-register', 'kv', 'counter', 'set', 'list', 'queue', 'lock'] as const;
export type ObjectTypeName = (typeof OBJECT_TYPES)[number];

/** True for types that hold one overwritable value. `kv` also supports appends. */
export function isRegisterType(name: string): name is 'register' | 'cas-register' | 'kv' {
  return name === 'register' || name === 'cas-register' || name === 'kv';
}

/** The data types whose histories may need a search. */
export type SearchableType = Exclude<ObjectTypeName, 'list'>;

/**
 * Decides whether one object's history is linearizable. Tries the type's specialized checker, then
 * a complete search. Only the search uses the budget; `valid` is undefined if it runs out.
 */
export function* decideLinearizable(
  history: ObjectHistory,
  type: ObjectTypeName,
  budget: StepBudget,
  wantOrder = false,
): Generator<CheckProgress, LinearizabilityResult> {
  if (type === 'list') return checkList(history, wantOrder);
  return decideWithoutSearch(history, type, wantOrder) ?? (yield* decideBySearch(history, type, budget, wantOrder));
}

/** Returns undefined if a search is needed. */
function decideWithoutSearch(
  history: ObjectHistory,
  type: SearchableType,
  wantOrder: boolean,
): LinearizabilityResult | undefined {
  switch (type) {
    case 'counter':
      return checkCounter(history, counterAmountsOf(history), wantOrder);
    case 'set':
      return checkSet(history, wantOrder);
    case 'queue':
      return checkQueue(history, wantOrder);
    case 'lock':
      return checkLock(history, wantOrder);
    default:
      return checkRegisterByZones(history, wantOrder);
  }
}

/** Decides linearizability by search alone, bypassing the specialized checkers. */
export function decideBySearch(
  history: ObjectHistory,
  type: SearchableType,
  budget: StepBudget,
  wantOrder = false,
): Generator<CheckProgress, LinearizabilityResult> {
  return withMemoryLimit<LinearizabilityResult>(budget, { valid: undefined }, (memory) =>
    searchLinearization(history, modelOf(history, type, memory), budget, memory, wantOrder),
  );
}

function modelOf(history: ObjectHistory, type: SearchableType, memory: SearchMemory): ObjectModel {
  switch (type) {
    case 'counter': {
      const amounts = counterAmountsOf(history);
      return createCounterModel(history, amounts, memory, new CounterSlack(history, amounts));
    }
    case 'set':
      return createSetModel(history, memory);
    case 'queue':
      return createSequenceModel(history, new SequenceInterner(memory));
    case 'lock':
      return createLockModel(history, memory);
    default:
      return createRegisterModel(history);
  }
}
