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

// Shrinks a non-linearizable history to a witness, a few rows that show the violation. A removal is safe if it would
// keep a linearizable history linearizable, so that an invalid remainder proves the original invalid. It is safe to
// remove a suffix, a read, or a group of updates that no remaining operation observes. Removing `add 1` while a read of
// {1} remains is not safe, because it would create a violation.
//
// A proof is the counterexample that a data type's specialized checker gives. The search gives none.
//
// A check `upTo` a rank truncates the history there: later calls are dropped, and operations still running have an
// unknown outcome. A result's `furthest` is the operation whose return the search could not get past.

const INDETERMINATE_PROGRESS: CheckProgress = { done: 0, of: 0 };

/** The cost of one search step, relative to scanning one operation. */
const SEARCH_STEP_COST = 8;
/** The search budget for one subhistory. A subhistory that needs more does not count as invalid. */
const BASE_SEARCH_STEPS = 10_000;
const SEARCH_STEPS_PER_OPERATION = 16;

/** Evidence that an object's history is not linearizable. */
export interface Counterexample {
  /** The rows of the counterexample, ascending. */
  readonly witness: readonly number[];
  /** Undefined if the budget ran out before it was found. */
  readonly validPrefix: ValidPrefix | undefined;
}

/** The longest linearizable prefix: its length in events, and the operation whose return comes next. */
interface ValidPrefix {
  readonly events: number;
  readonly failingRow: number;
}

interface CheckedHistory extends LinearizabilityResult {
  readonly history: ObjectHistory;
}

/**
 * Shrinks the non-linearizable history of `rows`, given the `result` of its check. The witness comes from the shorter
 * of two proofs, for the whole history and for its shortest invalid prefix, or else from delta debugging.
 */
export function* findCounterexample(
  columns: HistoryColumns,
  rows: ArrayLike<number>,
  type: ObjectTypeName,
  result: LinearizabilityResult,
  budget: StepBudget,
): Generator<CheckProgress, Counterexample> {
  const check = (subset: ArrayLike<number>, upTo: number = NEVER): CheckedHistory =>
    checkWithinBudget(objectHistoryOf(columns, subset, upTo), type, budget);
  const isInvalid = (subset: readonly number[], upTo?: number): boolean => check(subset, upTo).valid === false;

  // A proof is used only if a check confirms that it is invalid on its own.
  const whole = objectHistoryOf(columns, rows);
  const wholeProof = proofRows(whole, result);
  const proofs = wholeProof.length > 0 && isInvalid(wholeProof) ? [wholeProof] : [];

  // The shortest invalid prefix ends at the rank `end`, and may have a shorter proof.
  const stuckAt = result.furthest === undefined ? 0 : columns.ret[whole.rows[result.furthest]];
  const hints = { stuckAt, proof: wholeProof };
  const end = yield* findFirstInvalidReturn(columns, rows, hints, (upTo) => check(rows, upTo).valid);
  const truncated = end === undefined ? undefined : check(rows, end);
  const validPrefix = end === undefined ? undefined : prefixBeforeReturn(columns, rows, end);
  if (truncated !== undefined) {
    const prefixProof = withLateSource(columns, rows, proofRows(truncated.history, truncated));
    if (prefixProof.length > 0 && isInvalid(prefixProof)) proofs.push(prefixProof);
  }

  const inRealTime = true;
  const rules = shrinkRulesFor(columns, type, inRealTime);
  const [proof] = proofs.sort((a, b) => a.length - b.length);
  if (proof !== undefined) {
    // Register proofs can include unnecessary operations, so shrink them further.
    const witness = isRegisterType(type) ? yield* minimizeRows(rules, proof, isInvalid, budget) : proof;
    return { witness, validPrefix };
  }

  // Without a proof, minimize the invalid prefix, or else the whole history.
  const isPrefixInvalid = truncated?.valid === false;
  const startRows = Array.from(isPrefixInvalid ? truncated.history.rows : whole.rows);
  const cutOff = isPrefixInvalid ? end : undefined;
  const subset = yield* minimizeRows(rules, startRows, (candidate) => isInvalid(candidate, cutOff), budget);

  // Shrink again without truncation. Restoring later returns only adds constraints, so fewer operations may suffice.
  const restored = isRegisterType(type) ? withOverlappingWrites(columns, rows, subset, end ?? NEVER) : subset;
  const minimal = yield* minimizeRows(rules, restored, isInvalid, budget);
  return { witness: withLateSource(columns, rows, minimal), validPrefix };
}

/** Checks a subhistory, and charges `budget` for its length and for any search steps. */
function checkWithinBudget(history: ObjectHistory, type: ObjectTypeName, budget: StepBudget): CheckedHistory {
  budget.steps -= history.count;
  const affordable = Math.floor(budget.steps / SEARCH_STEP_COST);
  const granted = Math.min(affordable, SEARCH_STEPS_PER_OPERATION * history.count + BASE_SEARCH_STEPS);
  const searchBudget: StepBudget = { steps: granted };
  const result = granted > 0 ? runToCompletion(decideLinearizable(history, type, searchBudget)) : { valid: undefined };
  budget.steps -= SEARCH_STEP_COST * (granted - Math.max(0, searchBudget.steps));
  return { ...result, history };
}

function prefixBeforeReturn(columns: HistoryColumns, rows: ArrayLike<number>, rank: number): ValidPrefix | undefined {
  const failingRow = Array.from(rows).find((row) => columns.ret[row] === rank);
  return failingRow === undefined ? undefined : { events: eventsBefore(columns, rank), failingRow };
}

/** The number of events with a rank below `rank`. */
function eventsBefore({ count, call, ret }: HistoryColumns, rank: number): number {
  let events = 0;
  for (let i = 0; i < count; i++) events += (call[i] < rank ? 1 : 0) + (ret[i] < rank ? 1 : 0);
  return events;
}

const PRODUCING_EFFECTS = [WRITE, ADD, APPEND, ENQUEUE];

/**
 * Adds the writes that began after the rank `end` but before the last return in `subset`. An operation that was still
 * open at `end` may have observed them.
 */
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
  /** The values that were written in time for the read. */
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

/** What the check of the whole history suggests about its first invalid return. */
interface ReturnHints {
  /** The rank of the return that a search could not get past, or 0. The answer is not earlier. */
  readonly stuckAt: number;
  /** The rows of a proof, if any. Its last return is usually the answer. */
  readonly proof: readonly number[];
}

/**
 * The rank of the first return (including failures) that makes the history invalid, or undefined if the budget ran out.
 * Uses binary search. With a hint it gallops: it starts at the hint, and moves away in strides that double.
 */
function* findFirstInvalidReturn(
  columns: HistoryColumns,
  rows: ArrayLike<number>,
  { stuckAt, proof }: ReturnHints,
  validUpTo: (rank: number) => boolean | undefined,
): Generator<CheckProgress, number | undefined> {
  const { status, ret } = columns;
  const hasReturned = (row: number): boolean => status[row] !== UNKNOWN;
  const returns = Float64Array.from(Array.from(rows).filter(hasReturned), (row) => ret[row]).sort();
  const proofEnd = proof.reduce((max, row) => (hasReturned(row) ? Math.max(max, ret[row]) : max), 0);
  const gallopsUp = stuckAt > 0;
  const gallopsDown = proofEnd > 0;

  // The answer is among `returns[lo]` to `returns[hi]`, inclusive.
  let lo = lowerBound(returns, stuckAt);
  let hi = returns.length - 1;
  let probe = gallopsUp ? lo : hi >> 1;
  if (gallopsDown) probe = lowerBound(returns, proofEnd);
  for (let stride = 1; lo < hi; stride *= 2) {
    const valid = validUpTo(returns[probe]);
    if (valid === undefined) return undefined;
    if (valid) lo = probe + 1;
    else hi = probe;

    probe = (lo + hi) >> 1;
    if (gallopsDown && !valid) probe = Math.max(probe, hi - stride);
    if (gallopsUp && valid) probe = Math.min(probe, lo + stride);
    yield INDETERMINATE_PROGRESS;
  }
  return returns[lo];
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
 * Delta debugging: removes runs of `size` groups for as long as the history stays invalid. Each pass halves the size.
 * It ends when no single group can be removed, or the budget runs out.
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
      // This pays for building the candidate. `isInvalid` charges for its own check.
      budget.steps -= 2 * subset.length;
      if (candidate.length === subset.length) continue;
      yield INDETERMINATE_PROGRESS;
      if (!isInvalid(candidate)) continue;

      subset = candidate;
      dropped = true;
      const left = new Set(subset);
      // Emptied groups stay in the list, so that `to` keeps its meaning.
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
  /** For each process (of a lock) or item (of a queue), the group that its next operation joins. */
  const openGroups = new Map<number, number[]>();
  for (const row of rows) {
    let owner: number | undefined;
    if (type === 'lock') owner = process[row];
    if (type === 'queue' && value[row] !== NO_VALUE) owner = value[row];
    const isAcquire = type === 'lock' && effect[row] === ACQUIRE;
    const group = owner === undefined || isAcquire ? undefined : openGroups.get(owner);
    if (group !== undefined) {
      group.push(row);
      continue;
    }

    const newGroup = [row];
    groups.push(newGroup);
    if (owner !== undefined) openGroups.set(owner, newGroup);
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
  // A lock's groups are whole critical sections, which no other operation needs.
  if (type === 'lock') return rows.filter((row) => !removed.has(row));
  if (type === 'queue') return removeQueueItems(columns, rows, removed);
  // Every increment contributes to a counter's value, so only reads can be removed.
  if (type === 'counter') return rows.filter((row) => !removed.has(row) || columns.effect[row] !== READ);
  return removeFromCollection(columns, type, rows, removed);
}

/** An update of a set or list stays if a remaining read contains its element. */
function removeFromCollection(
  { effect, value, status, dictionary }: HistoryColumns,
  type: ObjectTypeName,
  rows: readonly number[],
  removed: ReadonlySet<number>,
): readonly number[] {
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
  /** For each item, its enqueues minus its successful dequeues. */
  const balance = new Map<number, number>();
  for (const row of retained) {
    const before = balance.get(value[row]) ?? 0;
    if (enqueues(row)) balance.set(value[row], before + 1);
    else if (status[row] === OK) balance.set(value[row], before - 1);
  }

  const hasUnmatched = [...balance.values()].some((left) => left > 0);
  if (!hasUnmatched) return retained;
  return rows.filter((row) => !removed.has(row) || (!enqueues(row) && status[row] !== OK));
}
