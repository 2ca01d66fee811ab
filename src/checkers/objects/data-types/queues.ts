import { addToGroup } from '../../../core/arrays.ts';
import { ENQUEUE, NEVER } from '../../../history/columns.ts';
import { NO_VALUE } from '../../../history/value-dictionary.ts';
import { invalidResult, type LinearizabilityResult, type ObjectHistory } from '../object-history.ts';
import { linearizeQueue, NOT_DEQUEUED, type QueueItems } from './queue-linearization.ts';

// An item is one enqueued value with its enqueue and dequeue; `n` names an item and `i` an operation. An item is
// unmatched if no dequeue returned it. An empty dequeue found the queue empty, and an unknown dequeue has an unknown
// outcome, so it may have taken an unmatched item. Gap g is the moment between the events of rank g and g + 1.
//
// An item is certainly in the queue from its enqueue's return to its dequeue's call. If those have the ranks 2 and 5,
// it occupies gaps 2 to 4, so an empty dequeue that is called at 3 and returns at 4 is a violation.
//
// `items` (queue-linearization.ts) holds each item's two operations and their four ranks. The dequeue ranks of an
// unmatched item are `NEVER`, which exceeds every rank. A proof is a few operations that are not linearizable on their
// own.

/**
 * The return rank of a dequeue with unknown outcome that must have taken effect: after all events,
 * but before `NEVER`.
 */
const END_OF_HISTORY = NEVER - 1;

const NO_ITEM = -1;

interface QueueProblem {
  readonly history: ObjectHistory;
  /** `assignUnknownDequeues` gives some of the unmatched items a dequeue. */
  readonly items: QueueItems;
  readonly emptyDequeues: readonly number[];
  readonly unknownDequeues: readonly number[];
  /** For each empty dequeue, the gap in which it takes effect. Set by `placeEmptyDequeues` and `chooseGaps`. */
  readonly gaps: Int32Array;
}

/** A violation, undefined if there is none, or `'inconclusive'` if only a search can tell. */
type PatternResult = LinearizabilityResult | 'inconclusive' | undefined;

/** Whether a pattern takes the unmatched items into account. */
type ItemScope = 'matched' | 'all';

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
  const problem = pairOperations(history);
  if (problem === undefined || 'valid' in problem) return problem;

  const { items, emptyDequeues, gaps } = problem;
  const violation = findViolation(problem) ?? findReorderedDrain(history, items);
  if (violation === 'inconclusive') return undefined;
  if (violation !== undefined) return violation;
  return wantOrder ? { valid: true, order: linearizeQueue(items, emptyDequeues, gaps) } : { valid: true };
}

/**
 * A drain empties the queue, and is recorded as one dequeue per item. Those overlap, but take effect in the order of
 * their rows. Finds one whose item was enqueued before that of an earlier one.
 */
function findReorderedDrain({ process, ret }: ObjectHistory, items: QueueItems): LinearizabilityResult | undefined {
  const dequeued = Array.from(items.dequeue.keys()).filter(
    (n) => items.dequeue[n] !== NOT_DEQUEUED && ret[items.dequeue[n]] !== NEVER,
  );
  /** For each process, the item with the latest enqueue among those that it has dequeued. */
  const newest = new Map<number, number>();
  for (const n of dequeued.sort((a, b) => items.dequeue[a] - items.dequeue[b])) {
    // Outside a drain a process's dequeues are sequential, so the same test holds for them.
    const earlier = newest.get(process[items.dequeue[n]]) ?? n;
    if (items.enqueueReturn[n] < items.enqueueCall[earlier]) return violationOf(items, n, earlier);
    if (items.enqueueCall[n] >= items.enqueueCall[earlier]) newest.set(process[items.dequeue[n]], n);
  }
  return undefined;
}

/**
 * Matches dequeues to enqueues. Invalid if a value was dequeued more often than enqueued; otherwise
 * undefined if one was enqueued twice.
 */
function pairOperations(history: ObjectHistory): QueueProblem | LinearizabilityResult | undefined {
  const { count, effect, value, ret, call } = history;
  const enqueuesByValue = new Map<number, number[]>();
  const dequeuesByValue = new Map<number, number[]>();
  const emptyDequeues: number[] = [];
  const unknownDequeues: number[] = [];
  for (let i = 0; i < count; i++) {
    const code = value[i];
    if (effect[i] === ENQUEUE) addToGroup(enqueuesByValue, code, i);
    else if (ret[i] === NEVER) unknownDequeues.push(i);
    else if (code === NO_VALUE) emptyDequeues.push(i);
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
  for (const [code, [i, duplicate]] of enqueuesByValue) {
    if (duplicate !== undefined) return undefined;
    const dequeueOp = dequeuesByValue.get(code)?.[0];
    // Omit an enqueue with unknown outcome whose item was never dequeued.
    if (dequeueOp === undefined && ret[i] === NEVER) continue;
    enqueue.push(i);
    dequeue.push(dequeueOp ?? NOT_DEQUEUED);
  }

  const rankOf = (ranks: Int32Array, i: number): number => (i === NOT_DEQUEUED ? NEVER : ranks[i]);
  const items = {
    count: enqueue.length,
    enqueue,
    dequeue,
    enqueueCall: enqueue.map((i) => rankOf(call, i)),
    enqueueReturn: enqueue.map((i, n) => Math.min(rankOf(ret, i), rankOf(ret, dequeue[n]))),
    dequeueCall: dequeue.map((i, n) => Math.max(rankOf(call, i), rankOf(call, enqueue[n]))),
    dequeueReturn: dequeue.map((i) => rankOf(ret, i)),
  };
  return { history, items, emptyDequeues, unknownDequeues, gaps: new Int32Array(emptyDequeues.length) };
}

/** If there is no violation, `items` and `gaps` are left ready for `linearizeQueue`. */
function findViolation(problem: QueueProblem): PatternResult {
  const { items } = problem;
  for (let n = 0; n < items.count; n++) {
    // The item was dequeued before it was enqueued.
    if (items.dequeueReturn[n] < items.enqueueCall[n]) return violationOf(items, n);
  }

  // A violation among the matched items holds whatever the unknown dequeues did.
  const hasUnknown = problem.unknownDequeues.length > 0;
  const certain = findFifoViolation(problem, 'matched') ?? placeEmptyDequeues(problem, hasUnknown ? 'matched' : 'all');
  if (certain !== undefined) return certain;

  if (hasUnknown) {
    const failure = assignUnknownDequeues(problem);
    if (failure !== undefined) return failure;
  }
  const violation = findFifoViolation(problem, 'all') ?? placeEmptyDequeues(problem, 'all');
  // A different assignment of items to the unknown dequeues might be valid.
  return violation !== undefined && hasUnknown ? 'inconclusive' : violation;
}

/** Finds an item that was enqueued after another but dequeued before it. */
function findFifoViolation({ history, items }: QueueProblem, scope: ItemScope): LinearizabilityResult | undefined {
  const { returnsAt, callsAt } = indexEnqueuesByRank(history, items);
  // Among the items enqueued so far, the one whose dequeue is called last, and the rank of that call.
  let slowest = NO_ITEM;
  let slowestCall = 0;
  for (let rank = 1; rank < history.events.length; rank++) {
    const ended = returnsAt[rank];
    const call = ended === NO_ITEM ? 0 : items.dequeueCall[ended];
    if (call > slowestCall && (call !== NEVER || scope === 'all')) {
      slowest = ended;
      slowestCall = call;
    }
    const begun = callsAt[rank];
    if (begun !== NO_ITEM && items.dequeueReturn[begun] < slowestCall) return violationOf(items, slowest, begun);
  }
  return undefined;
}

/** Maps each rank to the item whose enqueue begins there, or has certainly completed there, or to `NO_ITEM`. */
function indexEnqueuesByRank(
  history: ObjectHistory,
  items: QueueItems,
): { readonly callsAt: Int32Array; readonly returnsAt: Int32Array } {
  const callsAt = new Int32Array(history.events.length).fill(NO_ITEM);
  const returnsAt = new Int32Array(history.events.length).fill(NO_ITEM);
  for (let n = 0; n < items.count; n++) {
    callsAt[items.enqueueCall[n]] = n;
    const returned = items.enqueueReturn[n];
    if (returned !== NEVER) returnsAt[returned] = n;
  }
  return { callsAt, returnsAt };
}

/** Places each empty dequeue in its first gap that no item occupies. Returns a violation if there is none. */
function placeEmptyDequeues(
  { history, items, emptyDequeues, gaps }: QueueProblem,
  scope: ItemScope,
): LinearizabilityResult | undefined {
  if (emptyDequeues.length === 0) return undefined;

  const ranks = history.events.length;
  /** At each rank, the change in the number of items that are certainly in the queue. */
  const change = new Int32Array(ranks + 1);
  for (let n = 0; n < items.count; n++) {
    const from = items.enqueueReturn[n];
    const until = Math.min(items.dequeueCall[n], ranks);
    if (from >= until || (scope === 'matched' && items.dequeueCall[n] === NEVER)) continue;
    change[from]++;
    change[until]--;
  }

  /** For each gap, the first free one at or after it, or `ranks` if there is none. */
  const nextFree = new Int32Array(ranks + 1).fill(ranks);
  let queued = 0;
  for (let gap = 0; gap < ranks; gap++) {
    queued += change[gap];
    if (queued === 0) nextFree[gap] = gap;
  }
  for (let gap = ranks - 1; gap >= 0; gap--) if (nextFree[gap] === ranks) nextFree[gap] = nextFree[gap + 1];

  for (let e = 0; e < emptyDequeues.length; e++) {
    const i = emptyDequeues[e];
    gaps[e] = nextFree[history.call[i]];
    if (gaps[e] >= history.ret[i]) return { valid: false, proof: [i, ...findCoveringItems(history, items, i)] };
  }
  return undefined;
}

/** Greedily picks items that together keep the queue non-empty throughout dequeue `i`. Returns their operations. */
function findCoveringItems(history: ObjectHistory, items: QueueItems, i: number): readonly number[] {
  const chosen: number[] = [];
  for (let at = history.call[i]; at < history.ret[i]; ) {
    let best = NO_ITEM;
    for (let n = 0; n < items.count; n++) {
      if (items.enqueueReturn[n] > at) continue;
      if (best === NO_ITEM || items.dequeueCall[n] > items.dequeueCall[best]) best = n;
    }
    if (best === NO_ITEM || items.dequeueCall[best] <= at) return chosen;
    chosen.push(...operationsOf(items, [best]));
    at = items.dequeueCall[best];
  }
  return chosen;
}

/**
 * Assigns items that must have left the queue to dequeues with unknown outcome. These differ only
 * in call time, so the earliest deadline gets the earliest call. An item must leave before the
 * dequeue of any later item returns, and before any later empty dequeue.
 */
function assignUnknownDequeues(problem: QueueProblem): PatternResult {
  const { history, items, unknownDequeues } = problem;
  const { deadline, laterItem } = computeDeadlines(history, items);
  const missed = findMissedDeadline(history, unknownDequeues, deadline);
  if (missed !== undefined) {
    // By this deadline, `at + 1` items had to leave, but at most `at` unknown dequeues had been called.
    const { due, at } = missed;
    const overtaken = due.slice(0, at + 1).flatMap((n) => [n, laterItem[n]]);
    return { valid: false, proof: [...operationsOf(items, overtaken), ...unknownDequeues.slice(0, at)] };
  }

  // The gaps are a guess, so missing a deadline that they add proves nothing.
  if (!chooseGaps(problem, deadline)) return 'inconclusive';
  if (findMissedDeadline(history, unknownDequeues, deadline) !== undefined) return 'inconclusive';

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

/** Finds the first item, `due[at]`, that no unknown dequeue could have removed in time. */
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
): { readonly deadline: number[]; readonly laterItem: Int32Array } {
  const { callsAt, returnsAt } = indexEnqueuesByRank(history, items);
  const deadline = new Array<number>(items.count).fill(NEVER);
  const laterItem = new Int32Array(items.count);
  // Sweep backwards, with the earliest dequeue return among the items whose enqueue begins later.
  let soonest: number = NEVER;
  let soonestItem = NO_ITEM;
  for (let rank = history.events.length - 1; rank > 0; rank--) {
    const begun = callsAt[rank];
    if (begun !== NO_ITEM && items.dequeueReturn[begun] < soonest) {
      soonest = items.dequeueReturn[begun];
      soonestItem = begun;
    }
    const ended = returnsAt[rank];
    if (ended === NO_ITEM || items.dequeue[ended] !== NOT_DEQUEUED) continue;
    deadline[ended] = soonest;
    laterItem[ended] = soonestItem;
  }
  return { deadline, laterItem };
}

/**
 * Places each empty dequeue in the first gap at which dequeues with unknown outcome could have
 * drained the queue, and brings the deadlines forward to match. False if there is no such gap.
 */
function chooseGaps(
  { history, items, emptyDequeues, unknownDequeues, gaps }: QueueProblem,
  deadline: number[],
): boolean {
  if (emptyDequeues.length === 0) return true;

  // Both arrays first hold the changes at each rank, and then their running sums.
  const ranks = history.events.length;
  /** The unknown dequeues that have been called, minus the enqueued items that no dequeue returned. */
  const spareDequeues = new Int32Array(ranks + 1);
  /** The enqueued items whose dequeue has not been called yet. */
  const queued = new Int32Array(ranks + 1);
  const unmatched: number[] = [];
  for (let n = 0; n < items.count; n++) {
    const from = items.enqueueReturn[n];
    if (items.dequeue[n] === NOT_DEQUEUED) {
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
  for (let e = 0; e < emptyDequeues.length; e++) {
    const i = emptyDequeues[e];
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
  return { valid: false, proof: operationsOf(items, subset) };
}

function operationsOf({ enqueue, dequeue }: QueueItems, subset: readonly number[]): readonly number[] {
  return subset.flatMap((n) => (dequeue[n] === NOT_DEQUEUED ? [enqueue[n]] : [enqueue[n], dequeue[n]]));
}
