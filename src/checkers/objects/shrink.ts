import { lowerBound } from '../../core/order.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import {
  ACQUIRE,
  ADD,
  APPEND,
  CAS,
  ENQUEUE,
  FAIL,
  type HistoryColumns,
  NEVER,
  OK,
  READ,
  UNKNOWN,
  WRITE,
} from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import { registerShrinkRules } from '../registers/shrink.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import type { StepBudget } from '../shared/search-limits.ts';
import type { ShrinkRules } from '../shrink-rules.ts';
import { decideLinearizable, isRegisterType, type ObjectTypeName } from './decide.ts';
import { type LinearizabilityResult, type ObjectHistory, objectHistoryOf } from './object-history.ts';

const INDETERMINATE_PROGRESS: CheckProgress = { done: 0, of: 0 };

/** The cost of one search step, relative to scanning one operation. */
const SEARCH_STEP_COST = 8;

/** Evidence that an object's history is not linearizable. */
export interface Counterexample {
  /** The rows of the counterexample, ascending. */
  readonly witness: readonly number[];
  /**
   * The length in events of the longest linearizable prefix, and the operation whose return ends
   * it. Absent if the budget ran out first.
   */
  readonly prefix?: number;
  readonly failingRow?: number;
}

/**
 * Shrinks a non-linearizable history, given its check `result`. Makes only removals that would keep
 * a linearizable history linearizable (a suffix, reads, and groups of updates that no remaining
 * operation observes), so the remainder proves the original invalid.
 */
export function* findCounterexample(
  columns: HistoryColumns,
  rows: ArrayLike<number>,
  type: ObjectTypeName,
  result: LinearizabilityResult,
  budget: StepBudget,
): Generator<CheckProgress, Counterexample> {
  const check = (
    subset: ArrayLike<number>,
    upTo: number = NEVER,
  ): LinearizabilityResult & { readonly history: ObjectHistory } => {
    const history = objectHistoryOf(columns, subset, upTo);
    // Each check costs the length of the subhistory, in addition to its more expensive search
    // steps.
    budget.steps -= history.count;
    const searchBudget: StepBudget = {
      steps: Math.min(Math.floor(budget.steps / SEARCH_STEP_COST), 16 * history.count + 10_000),
    };
    const before = searchBudget.steps;
    const result =
      searchBudget.steps > 0 ? runToCompletion(decideLinearizable(history, type, searchBudget)) : { valid: undefined };
    budget.steps -= SEARCH_STEP_COST * (before - Math.max(0, searchBudget.steps));
    return { ...result, history };
  };
  const isInvalid = (subset: readonly number[], upTo?: number): boolean => check(subset, upTo).valid === false;
  // Prefer a proof from a specialized checker, for either the whole history or its shortest invalid
  // prefix.
  const all = objectHistoryOf(columns, rows);
  const first = proofRows(all, result);
  const furthest = result.furthest === undefined ? 0 : columns.ret[all.rows[result.furthest]];
  const proofs = first.length > 0 && isInvalid(first) ? [first] : [];
  const end = yield* findFirstInvalidReturn(
    columns,
    rows,
    { first: furthest, proof: first },
    (upTo) => check(rows, upTo).valid,
  );
  const truncated = end === undefined ? undefined : check(rows, end);
  const failingRow = Array.from(rows).find((row) => columns.ret[row] === end);
  const prefixInfo =
    end === undefined || failingRow === undefined ? {} : { prefix: eventsBefore(columns, end), failingRow };
  const own = truncated === undefined ? [] : withLateSource(columns, rows, proofRows(truncated.history, truncated));
  if (own.length > 0 && isInvalid(own)) proofs.push(own);
  const [proof] = proofs.sort((a, b) => a.length - b.length);
  const rules = shrinkRulesFor(columns, type, true);
  // Register proofs can include unnecessary operations, so shrink them further.
  if (proof !== undefined)
    return {
      witness: isRegisterType(type) ? yield* minimizeRows(rules, proof, isInvalid, budget) : proof,
      ...prefixInfo,
    };
  const whole = truncated?.valid === false ? truncated.history : all;
  const subset = yield* minimizeRows(
    rules,
    Array.from(whole.rows),
    (history) => isInvalid(history, truncated?.valid === false ? end : undefined),
    budget,
  );
  // Shrink again without truncation. Restoring later returns only adds constraints, so fewer
  // operations may suffice.
  const restored = isRegisterType(type) ? withOverlappingWrites(columns, rows, subset, end ?? NEVER) : subset;
  return {
    witness: withLateSource(columns, rows, yield* minimizeRows(rules, restored, isInvalid, budget)),
    ...prefixInfo,
  };
}

/** The number of events with a rank below `rank`. */
function eventsBefore({ count, call, ret }: HistoryColumns, rank: number): number {
  let events = 0;
  for (let i = 0; i < count; i++) events += (call[i] < rank ? 1 : 0) + (ret[i] < rank ? 1 : 0);
  return events;
}

const PRODUCING_EFFECTS = [WRITE, ADD, APPEND, ENQUEUE];

/** An operation that was still open at the rank `end` may have observed a write that began later. */
function withOverlappingWrites(
  columns: HistoryColumns,
  rows: ArrayLike<number>,
  subset: readonly number[],
  end: number,
): readonly number[] {
  const { effect, status, call, ret } = columns;
  const lastReturn = subset.reduce((last, row) => (status[row] === UNKNOWN ? last : Math.max(last, ret[row])), 0);
  const overlaps = (row: number): boolean => call[row] > end && call[row] < lastReturn;
  const writes = Array.from(rows).filter(
    (row) => overlaps(row) && status[row] !== FAIL && PRODUCING_EFFECTS.includes(effect[row]),
  );
  return sortedUniqueRows([...subset, ...writes]);
}

/**
 * If the proof is a single read of a value that was only written later, adds the first such write.
 */
function withLateSource(columns: HistoryColumns, rows: ArrayLike<number>, proof: readonly number[]): readonly number[] {
  const { effect, status, value, dictionary } = columns;
  const [only] = proof;
  if (only === undefined || proof.length > 1 || value[only] === NO_VALUE) return proof;
  const codes = new Set(dictionary.elements(value[only]) ?? [value[only]]);
  const produced = new Set<number>();
  for (let n = 0; n < rows.length; n++) {
    const row = rows[n];
    // Skip a successful `cas`: without the write that it read from, it would itself appear invalid.
    const produces =
      status[row] !== FAIL &&
      (PRODUCING_EFFECTS.includes(effect[row]) || (effect[row] === CAS && status[row] === UNKNOWN));
    const code = value[row];
    if (!produces || !codes.has(code) || produced.has(code)) continue;
    if (columns.call[row] > columns.ret[only]) return [only, row];
    produced.add(code);
  }
  return proof;
}

function proofRows(history: ObjectHistory, { proof = [] }: LinearizabilityResult): readonly number[] {
  return [...new Set(proof.map((i) => history.rows[i]))].sort((a, b) => a - b);
}

/**
 * The rank of the first return (including failures) that makes the history invalid, or undefined if
 * the budget ran out. Uses binary search, galloping from a hint if there is one: the last return of
 * `proof`, which is usually the answer, or `first`, the return that a search could not get past.
 */
function* findFirstInvalidReturn(
  columns: HistoryColumns,
  rows: ArrayLike<number>,
  { first, proof }: { readonly first: number; readonly proof: readonly number[] },
  validUpTo: (rank: number) => boolean | undefined,
): Generator<CheckProgress, number | undefined> {
  const { status, ret } = columns;
  const known = (row: number): boolean => status[row] !== UNKNOWN;
  const ends = Float64Array.from(Array.from(rows).filter(known), (row) => ret[row]).sort();
  const last = proof.reduce((max, row) => (known(row) ? Math.max(max, ret[row]) : max), 0);
  let lo = lowerBound(ends, first);
  let hi = ends.length - 1;
  let next = first > 0 ? lo : hi >> 1;
  if (last > 0) next = lowerBound(ends, last);
  for (let stride = 1; lo < hi; stride *= 2) {
    const valid = validUpTo(ends[next]);
    if (valid === undefined) return undefined;
    if (valid) lo = next + 1;
    else hi = next;
    next = (lo + hi) >> 1;
    if (last > 0 && !valid) next = Math.max(next, hi - stride);
    if (first > 0 && valid) next = Math.min(next, lo + stride);
    yield INDETERMINATE_PROGRESS;
  }
  return ends[lo];
}

/**
 * The shrinking rules for a data type. `inRealTime` is true if the model respects real-time order.
 */
export function shrinkRulesFor(columns: HistoryColumns, type: ObjectTypeName, inRealTime: boolean): ShrinkRules {
  if (isRegisterType(type)) return registerShrinkRules(columns, { isString: type === 'kv', inRealTime });
  return {
    groups: (rows) => removalGroups(columns, type, rows),
    without: (rows, removed) => removeSafely(columns, type, rows, removed),
  };
}

/**
 * Delta debugging: removes ever smaller runs of groups for as long as the history stays invalid.
 */
export function* minimizeRows(
  { groups: groupsOf, without }: ShrinkRules,
  rows: readonly number[],
  isInvalid: (rows: readonly number[]) => boolean,
  budget: StepBudget,
): Generator<CheckProgress, readonly number[]> {
  let subset = rows;
  for (let size = Math.max(1, subset.length >> 1); ; ) {
    let dropped = false;
    let groups = groupsOf(subset);
    // Remove from the end, so that the earliest of several counterexamples survives.
    for (let to = groups.length; to > 0 && budget.steps > 0; to -= size) {
      const removed = new Set(groups.slice(Math.max(0, to - size), to).flat());
      const candidate = without(subset, removed);
      budget.steps -= 2 * subset.length;
      if (candidate.length === subset.length) continue;
      yield INDETERMINATE_PROGRESS;
      if (!isInvalid(candidate)) continue;
      subset = candidate;
      dropped = true;
      const left = new Set(subset);
      groups = groups.map((group) => group.filter((row) => left.has(row)));
    }
    if ((size === 1 && !dropped) || budget.steps <= 0) return subset;
    size = Math.max(1, Math.min(size, groups.length) >> 1);
  }
}

/**
 * Groups the operations on one queue item, and a lock acquire with its process's operations up to
 * the next acquire. Every other operation is its own group.
 */
function removalGroups(
  { effect, value, process }: HistoryColumns,
  type: ObjectTypeName,
  rows: readonly number[],
): number[][] {
  const groups: number[][] = [];
  const open = new Map<number, number[]>();
  for (const row of rows) {
    let by: number | undefined;
    if (type === 'lock') by = process[row];
    if (type === 'queue' && value[row] !== NO_VALUE) by = value[row];
    const isAcquire = type === 'lock' && effect[row] === ACQUIRE;
    const group = by === undefined || isAcquire ? undefined : open.get(by);
    if (group !== undefined) {
      group.push(row);
      continue;
    }
    const fresh = [row];
    groups.push(fresh);
    if (by !== undefined) open.set(by, fresh);
  }
  return groups;
}

/** Removes those rows in `removed` whose absence cannot make a linearizable history invalid. */
function removeSafely(
  columns: HistoryColumns,
  type: ObjectTypeName,
  rows: readonly number[],
  removed: ReadonlySet<number>,
): readonly number[] {
  if (type === 'lock') return rows.filter((row) => !removed.has(row));
  if (type === 'queue') return removeQueueItems(columns, rows, removed);
  const { effect, value, status, dictionary } = columns;
  // Every increment contributes to a counter's value, so only reads can be removed.
  if (type === 'counter') return rows.filter((row) => !removed.has(row) || effect[row] !== READ);
  const seen = new Set<number>();
  for (const row of rows) {
    if (effect[row] !== READ || removed.has(row) || status[row] !== OK) continue;
    for (const code of dictionary.elements(value[row]) ?? []) seen.add(code);
  }
  const stays = (row: number): boolean => !removed.has(row) || (effect[row] !== READ && seen.has(value[row]));
  const retained = rows.filter(stays);
  if (type !== 'set') return retained;
  // A remove can be dropped only if no add of its element remains.
  const added = new Set(retained.filter((row) => effect[row] === ADD).map((row) => value[row]));
  return rows.filter((row) => stays(row) || (effect[row] !== READ && effect[row] !== ADD && added.has(value[row])));
}

/**
 * A dequeue with unknown outcome may have taken any unmatched item, so it is dropped only if no
 * such item remains.
 */
function removeQueueItems(
  { effect, value, status }: HistoryColumns,
  rows: readonly number[],
  removed: ReadonlySet<number>,
): readonly number[] {
  const enqueues = (row: number): boolean => effect[row] === ENQUEUE;
  const retained = rows.filter((row) => !removed.has(row));
  const balance = new Map<number, number>();
  for (const row of retained) {
    const by = enqueues(row) ? 1 : status[row] === OK ? -1 : 0;
    balance.set(value[row], (balance.get(value[row]) ?? 0) + by);
  }
  const hasUnmatched = [...balance.values()].some((left) => left > 0);
  return hasUnmatched ? rows.filter((row) => !removed.has(row) || (!enqueues(row) && status[row] !== OK)) : retained;
}
