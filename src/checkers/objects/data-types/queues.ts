import { addToGroup } from '../../../core/arrays.ts';
import { ENQUEUE, NEVER } from '../../../history/columns.ts';
import { NO_VALUE } from '../../../history/value-dictionary.ts';
import { invalidResult, type LinearizabilityResult, type ObjectHistory } from '../object-history.ts';
import { linearizeQueue, type QueueItems } from './queue-linearization.ts';

/**
 * The return rank of a dequeue with unknown outcome that must have taken effect: after all events,
 * but before `NEVER`.
 */
const END_OF_HISTORY = NEVER - 1;

/**
 * Checks a queue without searching, using the bad patterns of Henzinger, Sezgin & Vafeiadis (CONCUR
 * 2013) and Bouajjani et al. (ICALP 2015). A queue of distinct items is linearizable if and only
 * if:
 * - no item is dequeued twice, or before it is enqueued;
 * - no item overtakes one that was enqueued before it in real time and dequeued later or never;
 * - every empty dequeue spans a point at which no item is certainly in the queue.
 *
 * Checking pairs suffices: in an interval order, a < b and c < d imply a < d or c < b, so any
 * longer cycle contains one of length two. Intervals are first tightened so that an enqueue
 * precedes its dequeue. Each check is a linear sweep. Unmatched items are assigned by deadline to
 * dequeues with unknown outcome. Returns undefined if that is inconclusive or a value was enqueued
 * twice.
 */
export function checkQueue(history: ObjectHistory, wantOrder: boolean): LinearizabilityResult | undefined {
  const paired = pairOperations(history);
  if (paired === undefined || 'valid' in paired) return paired;
  const { items, empty, unknownDequeues } = paired;
  const gaps = new Int32Array(empty.length);
  const result = findViolation(history, items, empty, unknownDequeues, gaps);
  if (result === 'unclear') return undefined;
  return (
    result ??
    findReorderedDrain(history, items) ??
    (wantOrder ? { valid: true, order: linearizeQueue(items, empty, gaps) } : { valid: true })
  );
}

/**
 * The dequeues of a drain overlap, but take effect in the order of their rows. Finds one whose item
 * was enqueued before that of an earlier one.
 */
function findReorderedDrain({ process, ret }: ObjectHistory, items: QueueItems): LinearizabilityResult | undefined {
  const dequeued = Array.from(items.dequeue.keys()).filter(
    (n) => items.dequeue[n] >= 0 && ret[items.dequeue[n]] !== NEVER,
  );
  /** For each process, the item with the latest enqueue among those that it has dequeued. */
  const newest = new Map<number, number>();
  for (const n of dequeued.sort((a, b) => items.dequeue[a] - items.dequeue[b])) {
    const earlier = newest.get(process[items.dequeue[n]]) ?? n;
    if (items.enqueueReturn[n] < items.enqueueCall[earlier]) return violationOf(items, n, earlier);
    if (items.enqueueCall[n] >= items.enqueueCall[earlier]) newest.set(process[items.dequeue[n]], n);
  }
  return undefined;
}

interface PairedOperations {
  readonly items: QueueItems;
  /** The dequeues that found the queue empty, and those with unknown outcome. */
  readonly empty: readonly number[];
  readonly unknownDequeues: readonly number[];
}

/**
 * Matches dequeues to enqueues. Invalid if a value was dequeued more often than enqueued; otherwise
 * undefined if one was enqueued twice.
 */
function pairOperations(history: ObjectHistory): PairedOperations | LinearizabilityResult | undefined {
  const { count, effect, value, ret, call } = history;
  const enqueuesByValue = new Map<number, number[]>();
  const dequeuesByValue = new Map<number, number[]>();
  const empty: number[] = [];
  const unknownDequeues: number[] = [];
  for (let i = 0; i < count; i++) {
    const code = value[i];
    if (effect[i] === ENQUEUE) addToGroup(enqueuesByValue, code, i);
    else if (ret[i] === NEVER) unknownDequeues.push(i);
    else if (code === NO_VALUE) empty.push(i);
    else addToGroup(dequeuesByValue, code, i);
  }
  for (const [code, dequeues] of dequeuesByValue) {
    const enqueues = enqueuesByValue.get(code);
    if (enqueues === undefined) return invalidResult(dequeues[0]);
    if (dequeues.length > enqueues.length)
      return { valid: false, proof: [...enqueues, ...dequeues.slice(0, enqueues.length + 1)] };
  }
  const enqueue: number[] = [];
  const dequeue: number[] = [];
  for (const [code, [i = 0, duplicate]] of enqueuesByValue) {
    if (duplicate !== undefined) return undefined;
    const dequeueOp = dequeuesByValue.get(code)?.[0];
    // Omit an enqueue with unknown outcome whose item was never dequeued.
    if (dequeueOp === undefined && ret[i] === NEVER) continue;
    enqueue.push(i);
    dequeue.push(dequeueOp ?? -1);
  }
  const rankOf = (ranks: Int32Array, i: number): number => (i < 0 ? NEVER : ranks[i]);
  const items = {
    count: enqueue.length,
    enqueue,
    dequeue,
    enqueueCall: enqueue.map((i) => rankOf(call, i)),
    enqueueReturn: enqueue.map((i, n) => Math.min(rankOf(ret, i), rankOf(ret, dequeue[n]))),
    dequeueCall: dequeue.map((i, n) => Math.max(rankOf(call, i), rankOf(call, enqueue[n]))),
    dequeueReturn: dequeue.map((i) => rankOf(ret, i)),
  };
  return { items, empty, unknownDequeues };
}

/**
 * Returns a violation, or undefined after filling `gaps` with the position of each empty dequeue.
 */
function findViolation(
  history: ObjectHistory,
  items: QueueItems,
  empty: readonly number[],
  unknownDequeues: readonly number[],
  gaps: Int32Array,
): LinearizabilityResult | 'unclear' | undefined {
  for (let n = 0; n < items.count; n++) {
    if (items.dequeueReturn[n] < items.enqueueCall[n]) return violationOf(items, n);
  }
  const overtaken = findFifoViolation(history, items, true);
  if (overtaken !== undefined) return overtaken;
  // First ignore the items with no known dequeue. A violation among the rest holds whatever the
  // dequeues with unknown outcome did.
  const strict = placeEmptyDequeues(history, items, unknownDequeues.length > 0, empty, gaps);
  if (strict !== undefined) return strict;
  if (unknownDequeues.length > 0) {
    const failure = assignUnknownDequeues(history, items, unknownDequeues, empty, gaps);
    if (failure !== undefined) return failure;
  }
  const result = findFifoViolation(history, items, false) ?? placeEmptyDequeues(history, items, false, empty, gaps);
  // A different assignment of items to the unknown dequeues might be valid.
  return result !== undefined && unknownDequeues.length > 0 ? 'unclear' : result;
}

/**
 * Finds an item that was enqueued after another but dequeued before it. `ignoreUnmatched` skips
 * items with no known dequeue.
 */
function findFifoViolation(
  history: ObjectHistory,
  items: QueueItems,
  ignoreUnmatched: boolean,
): LinearizabilityResult | undefined {
  const { returnsAt, callsAt } = indexEnqueuesByRank(history, items);
  let last = 0;
  let holder = -1;
  for (let rank = 1; rank < history.events.length; rank++) {
    const ended = returnsAt[rank] - 1;
    const call = ended < 0 ? 0 : items.dequeueCall[ended];
    if (call > last && (call !== NEVER || !ignoreUnmatched)) {
      last = call;
      holder = ended;
    }
    const begun = callsAt[rank] - 1;
    if (begun >= 0 && items.dequeueReturn[begun] < last) return violationOf(items, holder, begun);
  }
  return undefined;
}

/**
 * Maps event ranks to the item (index + 1) whose enqueue begins there, or has certainly completed
 * there.
 */
function indexEnqueuesByRank(
  history: ObjectHistory,
  items: QueueItems,
): { readonly callsAt: Int32Array; readonly returnsAt: Int32Array } {
  const callsAt = new Int32Array(history.events.length);
  const returnsAt = new Int32Array(history.events.length);
  for (let n = 0; n < items.count; n++) {
    callsAt[items.enqueueCall[n]] = n + 1;
    const returned = items.enqueueReturn[n];
    if (returned !== NEVER) returnsAt[returned] = n + 1;
  }
  return { callsAt, returnsAt };
}

/**
 * For each empty dequeue, finds the first gap between events at which the queue may be empty.
 * Returns a violation if there is none.
 */
function placeEmptyDequeues(
  history: ObjectHistory,
  items: QueueItems,
  ignoreUnmatched: boolean,
  empty: readonly number[],
  gaps: Int32Array,
): LinearizabilityResult | undefined {
  if (empty.length === 0) return undefined;
  const ranks = history.events.length;
  const change = new Int32Array(ranks + 1);
  const last = (n: number): number => Math.min(items.dequeueCall[n], ranks);
  for (let n = 0; n < items.count; n++) {
    const from = items.enqueueReturn[n];
    if (from >= last(n) || (ignoreUnmatched && items.dequeueCall[n] === NEVER)) continue;
    change[from]++;
    change[last(n)]--;
  }
  // next[g] is the first gap at or after g at which the queue may be empty. Gap g follows event g.
  const next = new Int32Array(ranks + 1).fill(ranks);
  let queued = 0;
  for (let rank = 0; rank < ranks; rank++) {
    queued += change[rank];
    next[rank] = queued === 0 ? rank : ranks;
  }
  for (let rank = ranks - 1; rank >= 0; rank--) if (next[rank] === ranks) next[rank] = next[rank + 1];
  for (let e = 0; e < empty.length; e++) {
    const i = empty[e];
    gaps[e] = next[history.call[i]];
    if (gaps[e] >= history.ret[i]) return { valid: false, proof: [i, ...findCoveringItems(history, items, i)] };
  }
  return undefined;
}

/** Greedily picks items that together keep the queue non-empty throughout dequeue `i`. */
function findCoveringItems(history: ObjectHistory, items: QueueItems, i: number): readonly number[] {
  const chosen: number[] = [];
  for (let at = history.call[i]; at < history.ret[i]; ) {
    let best = -1;
    for (let n = 0; n < items.count; n++) {
      if (items.enqueueReturn[n] > at) continue;
      if (best < 0 || items.dequeueCall[n] > items.dequeueCall[best]) best = n;
    }
    if (best < 0 || items.dequeueCall[best] <= at) return chosen;
    chosen.push(items.enqueue[best], ...dequeueOf(items, best));
    at = items.dequeueCall[best];
  }
  return chosen;
}

/**
 * Assigns items that must have left the queue to dequeues with unknown outcome. These differ only
 * in call time, so the earliest deadline gets the earliest call. An item must leave before the
 * dequeue of any later item returns, and before any later empty dequeue.
 */
function assignUnknownDequeues(
  history: ObjectHistory,
  items: QueueItems,
  unknownDequeues: readonly number[],
  empty: readonly number[],
  gaps: Int32Array,
): LinearizabilityResult | 'unclear' | undefined {
  const { deadline, because } = computeDeadlines(history, items);
  const late = findMissedDeadline(history, unknownDequeues, deadline);
  if (late !== undefined) {
    const { due, at } = late;
    const subset = due.slice(0, at + 1).flatMap((n) => [n, because[n]]);
    return { valid: false, proof: [...(violationOf(items, ...subset).proof ?? []), ...unknownDequeues.slice(0, at)] };
  }
  if (
    !chooseGaps(history, items, unknownDequeues, empty, gaps, deadline) ||
    findMissedDeadline(history, unknownDequeues, deadline) !== undefined
  )
    return 'unclear';
  for (const [k, n] of sortByDeadline(deadline).entries()) {
    const dequeueOp = unknownDequeues[k];
    items.dequeue[n] = dequeueOp;
    items.dequeueCall[n] = Math.max(history.call[dequeueOp], items.enqueueCall[n]);
    items.dequeueReturn[n] = END_OF_HISTORY;
  }
  return undefined;
}

/** The queue items that must be dequeued by some deadline, earliest deadline first. */
function sortByDeadline(deadline: readonly number[]): readonly number[] {
  return deadline.flatMap((rank, n) => (rank < NEVER ? [n] : [])).sort((a, b) => deadline[a] - deadline[b]);
}

/** Finds the first item that no dequeue with unknown outcome could have removed in time. */
function findMissedDeadline(
  history: ObjectHistory,
  unknownDequeues: readonly number[],
  deadline: readonly number[],
): { readonly due: readonly number[]; readonly at: number } | undefined {
  const due = sortByDeadline(deadline);
  const at = due.findIndex((n, k) => {
    const dequeueOp = unknownDequeues[k];
    return dequeueOp === undefined || history.call[dequeueOp] > deadline[n];
  });
  return at < 0 ? undefined : { due, at };
}

/**
 * For each unmatched item, the rank by which a later item had been dequeued, and that later item.
 * Other items get `NEVER`.
 */
function computeDeadlines(
  history: ObjectHistory,
  items: QueueItems,
): { readonly deadline: number[]; readonly because: Int32Array } {
  const { callsAt, returnsAt } = indexEnqueuesByRank(history, items);
  const deadline = new Array<number>(items.count).fill(NEVER);
  const because = new Int32Array(items.count);
  let soonest: number = NEVER;
  let taken = -1;
  for (let rank = history.events.length - 1; rank > 0; rank--) {
    const begun = callsAt[rank] - 1;
    if (begun >= 0 && items.dequeueReturn[begun] < soonest) {
      soonest = items.dequeueReturn[begun];
      taken = begun;
    }
    const ended = returnsAt[rank] - 1;
    if (ended < 0 || items.dequeue[ended] !== -1) continue;
    deadline[ended] = soonest;
    because[ended] = taken;
  }
  return { deadline, because };
}

/**
 * Places each empty dequeue in the first gap at which dequeues with unknown outcome could have
 * drained the queue. False if there is none.
 */
function chooseGaps(
  history: ObjectHistory,
  items: QueueItems,
  unknownDequeues: readonly number[],
  empty: readonly number[],
  gaps: Int32Array,
  deadline: number[],
): boolean {
  if (empty.length === 0) return true;

  // Both arrays first hold the changes at each rank, and then their running sums.
  const ranks = history.events.length;
  /** The unknown dequeues that have been called, minus the enqueued items that no dequeue returned. */
  const spareDequeues = new Int32Array(ranks + 1);
  /** The enqueued items whose dequeue has not been called yet. */
  const queued = new Int32Array(ranks + 1);
  const unmatched: number[] = [];
  for (let n = 0; n < items.count; n++) {
    const from = items.enqueueReturn[n];
    if (items.dequeue[n] === -1) {
      unmatched.push(n);
      spareDequeues[from]--;
    } else if (from < items.dequeueCall[n]) {
      queued[from]++;
      queued[items.dequeueCall[n]]--;
    }
  }
  for (const i of unknownDequeues) spareDequeues[history.call[i]]++;
  for (let rank = 1; rank < ranks; rank++) {
    spareDequeues[rank] += spareDequeues[rank - 1];
    queued[rank] += queued[rank - 1];
  }

  const mayBeEmpty = (gap: number): boolean => queued[gap] === 0 && spareDequeues[gap] >= 0;
  for (let e = 0; e < empty.length; e++) {
    const i = empty[e];
    let gap = history.call[i];
    while (gap < history.ret[i] && !mayBeEmpty(gap)) gap++;
    if (gap >= history.ret[i]) return false;
    gaps[e] = gap;
  }

  // An unmatched item must be gone by the first chosen gap after its enqueue.
  const sorted = gaps.slice().sort();
  let next = 0;
  unmatched.sort((a, b) => items.enqueueReturn[a] - items.enqueueReturn[b]);
  for (const n of unmatched) {
    while (next < sorted.length && sorted[next] < items.enqueueReturn[n]) next++;
    if (next < sorted.length) deadline[n] = Math.min(deadline[n], sorted[next]);
  }
  return true;
}

function violationOf(items: QueueItems, ...subset: readonly number[]): LinearizabilityResult {
  return { valid: false, proof: subset.flatMap((n) => [items.enqueue[n], ...dequeueOf(items, n)]) };
}

function dequeueOf(items: QueueItems, n: number): readonly number[] {
  return items.dequeue[n] === -1 ? [] : [items.dequeue[n]];
}
