import { ACQUIRE, ADD, APPEND, ENQUEUE, NEVER, READ } from '../../../history/columns.ts';
import { NO_VALUE } from '../../../history/value-dictionary.ts';
import { PairInterner } from '../../shared/pair-interner.ts';
import type { SearchMemory } from '../../shared/search-limits.ts';
import type { ObjectOperations } from '../object-history.ts';
import type { CounterSlack } from '../search/counter-bounds-pruning.ts';
import type { SequenceInterner } from '../search/sequence-interner.ts';
import { SetInterner } from '../search/set-interner.ts';
import { SuffixSubsetSums } from '../search/subset-sums.ts';
import { ILLEGAL_STEP, type ObjectModel } from '../sequential-specification.ts';
import { type CounterAmounts, counterDirection, hasReturnedSums, parseInteger } from './counters.ts';
import { ElementInterner } from './element-interner.ts';
import { isNewerToken, tokensMatch } from './locks.ts';
import { elementsRead } from './sets.ts';

// The models that the searches run: `step(state, i)` gives the state after operation `i`, or `ILLEGAL_STEP`. A state is
// the id of an interned value, and 0 is the initial one. For a counter, `step(0, add 5)` is the id of the sum 5, and in
// that state a read of 4 is illegal. Updates with the same `kind` are interchangeable.
//
// An operation is taken while it is in the search's order, and remaining otherwise. A model follows that through
// `onTake` and `onUndo`, so that `step` can also refuse an update that would make a remaining read impossible.
//
// A return of `NEVER` means that the outcome is unknown. `call` is absent if the search ignores real time.

/** A kind that no other operation has. Shared kinds are not negative. */
const uniqueKind = (i: number): number => -1 - i;

/** Assigns consecutive ids to distinct values. */
export class Interner<T> {
  readonly values: T[] = [];
  private readonly ids = new Map<T, number>();

  intern(value: T): number {
    const known = this.ids.get(value);
    if (known !== undefined) return known;
    this.ids.set(value, this.values.length);
    return this.values.push(value) - 1;
  }

  find(value: T): number | undefined {
    return this.ids.get(value);
  }
}

/** Assigns consecutive ids to integers of up to 53 bits, each stored as two 32-bit halves. */
class SumInterner {
  private readonly halves: PairInterner;

  constructor(memory: SearchMemory) {
    this.halves = new PairInterner(memory);
  }

  intern(sum: number): number {
    return this.halves.add(Math.floor(sum / 2 ** 32), sum | 0);
  }

  sumOf(id: number): number {
    return this.halves.left[id] * 2 ** 32 + (this.halves.right[id] >>> 0);
  }
}

/**
 * The sequential model of a counter. Increments commute, so the search takes only those that add up
 * to the next read, unless some returned their sums. `slack` adds pruning based on real time.
 */
export function createCounterModel(
  operations: ObjectOperations,
  { amount }: CounterAmounts,
  memory: SearchMemory,
  slack?: CounterSlack,
): ObjectModel {
  const { count, effect, expected, texts } = operations;
  const returned = Array.from(expected, (code) =>
    code === NO_VALUE ? undefined : parseInteger(texts.text(code) ?? ''),
  );
  const sums = new SumInterner(memory);
  sums.intern(0);
  const kinds = new Interner<number>();
  const readOnly = Uint8Array.from(effect, (opType) => (opType === READ ? 1 : 0));
  const kind = Int32Array.from(effect, (opType, i) =>
    opType === READ || returned[i] !== undefined ? uniqueKind(i) : kinds.intern(amount[i]),
  );

  // If the counter moves in only one direction, it must not pass the result of a remaining read. The reads are sorted
  // in that direction, and `nearestAt` is the position of the first remaining one.
  const sign = counterDirection(operations, amount);
  const reads = Array.from(effect.keys()).filter((i) => readOnly[i] === 1);
  reads.sort((a, b) => sign * (amount[a] - amount[b]));
  const position = new Int32Array(count);
  reads.forEach((i, at) => {
    position[i] = at;
  });
  const taken = new Uint8Array(count);
  let nearestAt = 0;

  const model: ObjectModel = {
    readOnly,
    kind,
    step(state, i) {
      const sum = sums.sumOf(state);
      if (readOnly[i] === 1) return amount[i] === sum ? state : ILLEGAL_STEP;
      const after = sum + amount[i];
      if (returned[i] !== undefined && returned[i] !== after) return ILLEGAL_STEP;
      const nearest = reads[nearestAt];
      if (sign !== 0 && nearest !== undefined && sign * after > sign * amount[nearest]) return ILLEGAL_STEP;
      return slack?.allows(i) === false ? ILLEGAL_STEP : sums.intern(after);
    },
    onTake(i) {
      slack?.onTake(i);
      taken[i] = 1;
      while (nearestAt < reads.length && taken[reads[nearestAt]] === 1) nearestAt++;
    },
    onUndo(i) {
      slack?.onUndo(i);
      if (readOnly[i] === 0) return;
      taken[i] = 0;
      nearestAt = Math.min(nearestAt, position[i]);
    },
  };
  if (hasReturnedSums(operations)) return model;

  const subsetSums = new SuffixSubsetSums(amount);
  return {
    ...model,
    // A goal is the read that the search wants to satisfy next. An update can lead to it if the later candidates have a
    // subset that makes up the rest of the difference.
    goals: {
      distance: (state, goal) => Math.abs(sums.sumOf(state) - amount[goal]),
      prepare: (state, goal, subset) => subsetSums.build(subset, amount[goal] - sums.sumOf(state)),
      canReach: (state, goal, i) => subsetSums.has(amount[goal] - sums.sumOf(state) - amount[i], i),
    },
  };
}

/** The kind of an add or a remove of a set's element. */
const setUpdateKind = (element: number, isAdd: boolean): number => 2 * element + (isAdd ? 1 : 0);

/** The sequential model of a set. Its state is an id from a `SetInterner`. Updates of different elements commute. */
export function createSetModel(operations: ObjectOperations, memory: SearchMemory): ObjectModel {
  const { count, effect, value } = operations;
  const elements = new ElementInterner();
  const element = Int32Array.from(value, (code, i) => (effect[i] === READ ? -1 : elements.intern(code)));
  const readResults = Array.from({ length: count }, (_, i) =>
    effect[i] === READ ? Array.from(elementsRead(operations, i), (code) => elements.intern(code)) : undefined,
  );
  const sets = new SetInterner(elements.size, memory);
  const readState = Int32Array.from({ length: count }, (_, i) => {
    const readElements = readResults[i];
    if (readElements === undefined) return 0;
    // A read with a duplicate element matches no state.
    return new Set(readElements).size < readElements.length ? ILLEGAL_STEP : sets.fromElements(readElements);
  });
  const readOnly = Uint8Array.from(effect, (opType) => (opType === READ ? 1 : 0));
  const kind = Int32Array.from(effect, (opType, i) =>
    opType === READ ? uniqueKind(i) : setUpdateKind(element[i], opType === ADD),
  );

  // Counts of the remaining operations: all reads, reads containing each element, and updates of each kind.
  let reads = 0;
  const readsContaining = new Int32Array(elements.size);
  const updatesOfKind = new Int32Array(2 * elements.size);
  const countRemaining = (i: number, by: number): void => {
    const readElements = readResults[i];
    if (readElements === undefined) {
      updatesOfKind[kind[i]] += by;
      return;
    }
    reads += by;
    for (const id of readElements) readsContaining[id] += by;
  };
  for (let i = 0; i < count; i++) countRemaining(i, 1);

  return {
    readOnly,
    kind,
    step(state, i) {
      if (readOnly[i] === 1) return readState[i] === state ? state : ILLEGAL_STEP;
      const id = element[i];
      const adds = effect[i] === ADD;
      if (sets.has(state, id) === adds) return state;
      const oppositeUpdates = updatesOfKind[setUpdateKind(id, !adds)];
      const conflictingReads = adds ? reads - readsContaining[id] : readsContaining[id];
      // Prune if no remaining update can undo this one and a remaining read contradicts it.
      return oppositeUpdates === 0 && conflictingReads > 0 ? ILLEGAL_STEP : sets.toggle(state, id);
    },
    onTake: (i) => countRemaining(i, -1),
    onUndo: (i) => countRemaining(i, 1),
  };
}

const noop = (): void => undefined;

const EMPTY_SEQUENCE = 0;

/** The sequential model of a list or a queue. Its state is an id from `sequences`. */
export function createSequenceModel(
  { effect, value, texts, process, call, ret }: ObjectOperations,
  sequences: SequenceInterner,
): ObjectModel {
  // A drain is recorded as one dequeue per item. Those overlap in one process, and must be taken in order.
  const continuesDrain = (i: number): boolean =>
    call !== undefined && process[i] === process[i - 1] && call[i] < ret[i - 1] && ret[i - 1] !== NEVER;
  const taken = new Uint8Array(effect.length);
  const isInsertion = (i: number): boolean => effect[i] === APPEND || effect[i] === ENQUEUE;
  const hasResult = (i: number): boolean => ret[i] !== NEVER;
  const foundEmpty = (i: number): boolean => !isInsertion(i) && value[i] === NO_VALUE && hasResult(i);

  const readOnly = Uint8Array.from(effect, (opType, i) => (opType === READ || foundEmpty(i) ? 1 : 0));
  const kinds = new Interner<string>();
  const kind = Int32Array.from(effect, (opType, i) => {
    if (continuesDrain(i) || continuesDrain(i + 1)) return uniqueKind(i);
    // A dequeue with unknown outcome takes whichever item is oldest, so it differs from one with a result.
    const takesAnyItem = !isInsertion(i) && !hasResult(i);
    return kinds.intern(`${opType} ${value[i]} ${takesAnyItem}`);
  });
  const readState = Int32Array.from(effect, (opType, i) => {
    let state = EMPTY_SEQUENCE;
    if (opType === READ) for (const code of texts.elements(value[i]) ?? []) state = sequences.push(state, code);
    return state;
  });
  return {
    readOnly,
    kind,
    step(state, i) {
      if (continuesDrain(i) && taken[i - 1] === 0) return ILLEGAL_STEP;
      if (effect[i] === READ) return readState[i] === state ? state : ILLEGAL_STEP;
      if (isInsertion(i)) return sequences.push(state, value[i]);

      // This is a dequeue, which is read-only if it found the queue empty.
      if (readOnly[i] === 1) return state === EMPTY_SEQUENCE ? state : ILLEGAL_STEP;
      if (state === EMPTY_SEQUENCE) return ILLEGAL_STEP;
      if (hasResult(i) && sequences.oldest(state) !== value[i]) return ILLEGAL_STEP;
      return sequences.shift(state);
    },
    onTake: (i) => taken.fill(1, i, i + 1),
    onUndo: (i) => taken.fill(0, i, i + 1),
  };
}

/**
 * The sequential model of a lock. Its state is the holder, the holder's token and the last token
 * issued.
 */
export function createLockModel(
  { effect, value, process, texts }: ObjectOperations,
  memory: SearchMemory,
): ObjectModel {
  // A state is the nested pair ((holder, held token), last token).
  const holders = new PairInterner(memory);
  const states = new PairInterner(memory);
  const stateOf = (holder: number, heldToken: number, lastToken: number): number =>
    states.add(holders.add(holder, heldToken), lastToken);
  const FREE = -1;
  // The initial state is interned first, so that its id is 0.
  stateOf(FREE, NO_VALUE, NO_VALUE);

  const kinds = new Interner<string>();
  return {
    readOnly: new Uint8Array(effect.length),
    kind: Int32Array.from(effect, (opType, i) => kinds.intern(`${opType} ${value[i]} ${process[i]}`)),
    step(state, i) {
      const token = value[i];
      const holder = holders.left[states.left[state]];
      const heldToken = holders.right[states.left[state]];
      const lastToken = states.right[state];
      if (effect[i] !== ACQUIRE) {
        const mayRelease = holder === process[i] && tokensMatch(token, heldToken);
        return mayRelease ? stateOf(FREE, NO_VALUE, lastToken) : ILLEGAL_STEP;
      }
      if (holder !== FREE || !isNewerToken(texts, token, lastToken)) return ILLEGAL_STEP;
      return stateOf(process[i], token, token === NO_VALUE ? lastToken : token);
    },
    onTake: noop,
    onUndo: noop,
  };
}
