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
import type { CounterAmounts } from './counters.ts';
import { isNewerToken, tokensMatch } from './locks.ts';
import { ElementInterner, elementsRead } from './sets.ts';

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
 * to the next read. `slack` adds pruning based on real time.
 */
export function createCounterModel(
  operations: ObjectOperations,
  { amount }: CounterAmounts,
  memory: SearchMemory,
  slack?: CounterSlack,
): ObjectModel {
  const { count, effect } = operations;
  const sums = new SumInterner(memory);
  sums.intern(0);
  const kinds = new Interner<number>();
  const readOnly = Uint8Array.from(effect, (opType) => (opType === READ ? 1 : 0));
  const kind = Int32Array.from(effect, (opType, i) => (opType === READ ? -1 - i : kinds.intern(amount[i])));
  let [increments, decrements] = [false, false];
  for (let i = 0; i < count; i++) {
    if (readOnly[i] === 1) continue;
    if (amount[i] > 0) increments = true;
    if (amount[i] < 0) decrements = true;
  }
  const direction = decrements ? -1 : 1;
  const sign = increments && decrements ? 0 : direction;
  // If the counter moves in only one direction, it must not pass the result of a read that is not
  // yet linearized.
  const reads = Array.from(effect.keys()).filter((i) => readOnly[i] === 1);
  reads.sort((a, b) => sign * (amount[a] - amount[b]));
  const position = new Int32Array(count);
  reads.forEach((i, at) => {
    position[i] = at;
  });
  const taken = new Uint8Array(count);
  let lowest = 0;
  const subsetSums = new SuffixSubsetSums(amount);
  return {
    readOnly,
    kind,
    step(state, i) {
      const sum = sums.sumOf(state);
      if (readOnly[i] === 1) return amount[i] === sum ? state : ILLEGAL_STEP;
      const after = sum + amount[i];
      const nearest = reads[lowest];
      if (sign !== 0 && nearest !== undefined && sign * after > sign * amount[nearest]) return ILLEGAL_STEP;
      return slack?.allows(i) === false ? ILLEGAL_STEP : sums.intern(after);
    },
    onTake(i) {
      slack?.onTake(i);
      taken[i] = 1;
      while (lowest < reads.length && taken[reads[lowest]] === 1) lowest++;
    },
    onUndo(i) {
      slack?.onUndo(i);
      if (readOnly[i] === 0) return;
      taken[i] = 0;
      lowest = Math.min(lowest, position[i]);
    },
    goals: {
      distance: (state, goal) => Math.abs(sums.sumOf(state) - amount[goal]),
      prepare: (state, goal, subset) => subsetSums.build(subset, amount[goal] - sums.sumOf(state)),
      canReach: (state, goal, i) => subsetSums.has(amount[goal] - sums.sumOf(state) - amount[i], i),
    },
  };
}

/** The sequential model of a set. Updates of different elements commute. */
export function createSetModel(operations: ObjectOperations, memory: SearchMemory): ObjectModel {
  const { count, effect, value } = operations;
  const elements = new ElementInterner();
  const element = Int32Array.from(value, (code, i) => (effect[i] === READ ? -1 : elements.intern(code)));
  const readResults = Array.from({ length: count }, (_, i) =>
    effect[i] === READ ? Array.from(elementsRead(operations, i), (code) => elements.intern(code)) : undefined,
  );
  const sets = new SetInterner(elements.size, memory);
  const seen = Int32Array.from({ length: count }, (_, i) => {
    const readElements = readResults[i];
    if (readElements === undefined) return 0;
    // A read with a duplicate element matches no state.
    return new Set(readElements).size < readElements.length ? ILLEGAL_STEP : sets.fromElements(readElements);
  });
  const readOnly = Uint8Array.from(effect, (id) => (id === READ ? 1 : 0));
  const kind = Int32Array.from(effect, (id, i) => (id === READ ? -1 - i : 2 * element[i] + (id === ADD ? 1 : 0)));
  // Counts of the remaining operations: all reads, reads containing each element, and updates of
  // each kind.
  let reads = 0;
  const readCounts = new Int32Array(elements.size);
  const remaining = new Int32Array(2 * elements.size);
  const change = (i: number, by: number): void => {
    const readElements = readResults[i];
    if (readElements === undefined) {
      remaining[kind[i]] = remaining[kind[i]] + by;
      return;
    }
    reads += by;
    for (const id of readElements) readCounts[id] += by;
  };
  for (let i = 0; i < count; i++) change(i, 1);
  return {
    readOnly,
    kind,
    step(state, i) {
      if (readOnly[i] === 1) return seen[i] === state ? state : ILLEGAL_STEP;
      const id = element[i];
      const adds = effect[i] === ADD;
      if (sets.has(state, id) === adds) return state;
      const opposite = remaining[2 * id + (adds ? 0 : 1)];
      const conflictingReads = adds ? reads - readCounts[id] : readCounts[id];
      // Prune if no remaining update can undo this one and a remaining read contradicts it.
      return opposite === 0 && conflictingReads > 0 ? ILLEGAL_STEP : sets.toggle(state, id);
    },
    onTake: (i) => change(i, -1),
    onUndo: (i) => change(i, 1),
  };
}

const noop = (): void => undefined;

/** The sequential model of a list or a queue. */
export function createSequenceModel(
  { effect, value, texts, process, call, ret }: ObjectOperations,
  sequences: SequenceInterner,
): ObjectModel {
  // The dequeues of a drain overlap in one process, and must be taken in the order of their rows.
  const continuesDrain = (i: number): boolean =>
    call !== undefined && process[i] === process[i - 1] && call[i] < ret[i - 1] && ret[i - 1] !== NEVER;
  const taken = new Uint8Array(effect.length);
  const kinds = new Interner<string>();
  const readOnly = Uint8Array.from(effect, (opType, i) => {
    if (opType === READ) return 1;
    return opType !== APPEND && opType !== ENQUEUE && value[i] === NO_VALUE && ret[i] !== NEVER ? 1 : 0;
  });
  const known = Uint8Array.from(ret, (end) => (end === NEVER ? 0 : 1));
  const kind = Int32Array.from(effect, (opType, i) =>
    continuesDrain(i) || continuesDrain(i + 1)
      ? -1 - i
      : kinds.intern(`${opType} ${value[i]} ${opType === APPEND || opType === ENQUEUE ? 1 : known[i]}`),
  );
  const readState = Int32Array.from(effect, (opType, i) => {
    let state = 0;
    if (opType === READ) for (const code of texts.elements(value[i]) ?? []) state = sequences.push(state, code);
    return state;
  });
  return {
    readOnly,
    kind,
    step(state, i) {
      if (continuesDrain(i) && taken[i - 1] === 0) return ILLEGAL_STEP;
      const opType = effect[i];
      if (opType === READ) return readState[i] === state ? state : ILLEGAL_STEP;
      if (opType === APPEND || opType === ENQUEUE) return sequences.push(state, value[i]);
      if (readOnly[i] === 1) return state === 0 ? state : ILLEGAL_STEP;
      if (state === 0) return ILLEGAL_STEP;
      return known[i] === 1 && sequences.oldest(state) !== value[i] ? ILLEGAL_STEP : sequences.shift(state);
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
  const holders = new PairInterner(memory);
  const states = new PairInterner(memory);
  const stateOf = (owner: number, heldToken: number, last: number): number =>
    states.add(holders.add(owner, heldToken), last);
  const FREE = -1;
  stateOf(FREE, NO_VALUE, NO_VALUE);
  const kinds = new Interner<string>();
  return {
    readOnly: new Uint8Array(effect.length),
    kind: Int32Array.from(effect, (opType, i) => kinds.intern(`${opType} ${value[i]} ${process[i]}`)),
    step(state, i) {
      const heldToken = value[i];
      const holder = holders.left[states.left[state]];
      const token = holders.right[states.left[state]];
      const last = states.right[state];
      if (effect[i] !== ACQUIRE) {
        return holder === process[i] && tokensMatch(heldToken, token) ? stateOf(FREE, NO_VALUE, last) : ILLEGAL_STEP;
      }
      if (holder !== FREE || !isNewerToken(texts, heldToken, last)) return ILLEGAL_STEP;
      return stateOf(process[i], heldToken, heldToken === NO_VALUE ? last : heldToken);
    },
    onTake: noop,
    onUndo: noop,
  };
}
