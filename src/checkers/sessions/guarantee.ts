import { runToCompletion } from '../../core/run-to-completion.ts';
import { joinWithAnd } from '../../core/text.ts';
import { type HistoryColumns, OK, selectRows } from '../../history/columns.ts';
import type { CheckProgress, ConsistencyModel, Finding, SearchLimit, TypedHistory, Verdict } from '../model.ts';
import { explainUnsourcedRead } from '../shared/explanation.ts';
import { enumerateReadsFrom, isWrite, THIN_AIR, withEmptyStringAsNil } from '../shared/reads-from.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import { STEP_LIMIT, type StepBudget, undecidedAt } from '../shared/search-limits.ts';
import { keysWithStringAppends, STRING_APPENDS_UNDECIDED } from '../shared/string-appends.ts';
import { buildSessionIndex, codeRead, formatReadValue, isSuccessfulRead, type SessionIndex } from './session-index.ts';

// The part of the check that the four session guarantees share. A read's source is the row of the write that it read
// from, or `INITIAL_STATE`. An assignment, `source`, gives one for each read. If two processes write x = 1, a read of 1
// is ambiguous: it has two possible sources, and the guarantee holds if either choice leads to no violation.
//
// `readsFrom` (../shared/reads-from.ts) starts each read at its most plausible source, and `next` gives the following
// candidate. `THIN_AIR` means that there is none. A successful compare-and-set counts as both a read and a write.

/**
 * Operations that violate a guarantee under a given reads-from assignment, with a one-sentence
 * explanation.
 */
export interface SessionViolation {
  readonly rows: readonly number[];
  readonly reason: string;
}

/** A summary of the violations under all assignments, of which there may be millions. */
interface Refutation {
  /** The rows used in any violation. */
  readonly rows: ReadonlySet<number>;
  /** Set if one violation refutes every assignment. */
  readonly reason: string | undefined;
}

/**
 * A session guarantee, defined by how to find its violations. The history is split into groups of
 * rows (usually one per process), whose reads can be assigned sources independently.
 */
export interface SessionGuarantee {
  /** Returns the limit that the history exceeds, if any. */
  tooLarge?(index: SessionIndex): SearchLimit | undefined;
  groupCount(index: SessionIndex): number;
  /** The group of an ambiguous read, or `NO_GROUP` if `findViolation` itself considers all of its sources. */
  groupOf(index: SessionIndex, row: number): number;
  /** Tries, in one pass, to give the group's ambiguous reads sources that cause no violation. */
  assignGreedily?(index: SessionIndex, group: number, source: Int32Array): void;
  /** The group's first violation under the given reads-from assignment. */
  findViolation(index: SessionIndex, group: number, source: Int32Array): SessionViolation | undefined;
}

export const NO_GROUP = -1;

const ROWS_RECHECKED_PER_STEP = 4;
const ASSIGNMENTS_PER_YIELD = 64;

/** The number of attempts to shrink a witness, and the step budget of each. */
const SHRINK_TRIES = 300;
const SHRINK_STEPS = 2_000;

/**
 * A history is valid if each group has a reads-from assignment without a violation. Unique values
 * need one pass; repeated values need a search over assignments. Changing a source costs one step,
 * plus the steps for rechecking the group.
 */
function* checkSessionGuarantee(
  guarantee: SessionGuarantee,
  recorded: TypedHistory,
  steps: number,
): Generator<CheckProgress, Verdict> {
  const all = withEmptyStringAsNil(recorded.columns, recorded.types);
  const hasAppends = keysWithStringAppends(all, recorded.types);
  if (hasAppends.includes(1)) {
    // Dropping keys cannot introduce a violation, so check the keys without string appends.
    const rows = Int32Array.from({ length: all.count }, (_, i) => i).filter((i) => hasAppends[all.key[i]] === 0);
    const rest = yield* checkRegisters(guarantee, selectRows(all, rows), steps, true);
    if (rest.valid === false) return { ...rest, witness: (rest.witness ?? []).map((row) => rows[row]) };
    return rest.valid === true ? STRING_APPENDS_UNDECIDED : rest;
  }
  return yield* checkRegisters(guarantee, all, steps, true);
}

/** `shouldShrink` is false for the checks that shrinking itself makes. */
function* checkRegisters(
  guarantee: SessionGuarantee,
  columns: HistoryColumns,
  steps: number,
  shouldShrink: boolean,
): Generator<CheckProgress, Finding> {
  yield { done: 0, of: columns.count };
  const index = buildSessionIndex(columns);
  const { readsFrom } = index;
  yield { done: columns.count >> 2, of: columns.count };

  for (let i = 0; i < columns.count; i++) {
    if (readsFrom.source[i] === THIN_AIR && isSuccessfulRead(columns, i)) return thinAirFinding(columns, i);
  }
  const sizeLimit = guarantee.tooLarge?.(index);
  if (sizeLimit !== undefined) return undecidedAt(sizeLimit);

  const groupCount = guarantee.groupCount(index);
  const ambiguous: number[][] = Array.from({ length: groupCount }, () => []);
  for (const row of readsFrom.ambiguousReads) {
    if (columns.status[row] !== OK) continue;
    const group = guarantee.groupOf(index, row);
    if (group !== NO_GROUP) ambiguous[group].push(row);
  }

  const budget = { steps };
  let undecided = false;
  for (let group = 0; group < groupCount; group++) {
    const rows = ambiguous[group];
    if (rows.length === 0) {
      const found = guarantee.findViolation(index, group, readsFrom.source);
      if (found !== undefined) return { valid: false, witness: sortedUniqueRows(found.rows), reason: found.reason };
    } else if (!passesGreedyAssignment(guarantee, index, group)) {
      const result = yield* searchAssignments(guarantee, index, group, rows, budget);
      if (result === 'undecided') undecided = true;
      else if (result !== 'valid') return combineViolations(guarantee, columns, result, shouldShrink);
    }
    // The groups make up the second half of the progress.
    yield { done: Math.floor((columns.count * (group + groupCount)) / (2 * groupCount)), of: columns.count };
  }
  if (!undecided) return { valid: true };

  const reason = 'values repeat, and the step budget ran out before every read could be matched to a write';
  return { valid: 'undecided', reason, limit: STEP_LIMIT };
}

const MAX_GREEDY_CANDIDATES = 64;

/**
 * Gives each read the oldest of its most plausible sources that `fits`, or leaves it unchanged if
 * none does. The oldest source constrains later reads the least. The group must be a process.
 * `fits` judges the candidate in `source[row]`, and is called for the reads in program order.
 */
export function assignOldestSources(
  { columns, readsFrom, byProcess }: SessionIndex,
  group: number,
  source: Int32Array,
  fits: (row: number) => boolean,
): void {
  for (let at = byProcess.from[group]; at < byProcess.from[group + 1]; at++) {
    const row = byProcess.rows[at];
    if (!isSuccessfulRead(columns, row)) continue;
    const first = source[row];
    const candidates: number[] = [];
    let next = first;
    while (next !== THIN_AIR && candidates.length < MAX_GREEDY_CANDIDATES) {
      candidates.push(next);
      next = readsFrom.next(row, next);
    }
    candidates.sort((a, b) => a - b);
    const found = candidates.find((candidate) => {
      source[row] = candidate;
      return fits(row);
    });
    if (found === undefined) source[row] = first;
  }
}

/** True if the greedy assignment has no violation, so that no search is needed. */
function passesGreedyAssignment(guarantee: SessionGuarantee, index: SessionIndex, group: number): boolean {
  if (guarantee.assignGreedily === undefined) return false;
  const source = index.readsFrom.source.slice();
  guarantee.assignGreedily(index, group, source);
  return guarantee.findViolation(index, group, source) === undefined;
}

/** Tries assignments of the group's ambiguous reads until one is valid, all are refuted, or the budget runs out. */
function* searchAssignments(
  guarantee: SessionGuarantee,
  index: SessionIndex,
  group: number,
  ambiguous: readonly number[],
  budget: StepBudget,
): Generator<CheckProgress, Refutation | 'valid' | 'undecided'> {
  const { columns, readsFrom } = index;
  const rows = new Set<number>();
  let reason: string | undefined;
  const rowsPerGroup = Math.floor(columns.count / guarantee.groupCount(index));
  const checkCost = 1 + Math.floor(rowsPerGroup / ROWS_RECHECKED_PER_STEP);
  const assignments = enumerateReadsFrom(readsFrom, budget, ambiguous);
  for (let assignment = assignments.next(), tries = 1; assignment.done !== true; tries++) {
    const violation = guarantee.findViolation(index, group, assignment.value);
    if (violation === undefined) return 'valid';
    for (const row of violation.rows) rows.add(row);
    // A violation's own reason describes the whole history only if no other assignment had to be tried.
    reason = tries === 1 ? violation.reason : undefined;
    budget.steps -= checkCost;
    if (budget.steps < 0) return 'undecided';
    if (tries % ASSIGNMENTS_PER_YIELD === 0) yield { done: 0, of: columns.count };
    // The enumeration uses these rows to skip assignments that they also refute.
    assignment = assignments.next(violation.rows);
  }
  return budget.steps < 0 ? 'undecided' : { rows, reason };
}

/** Explains a read without a possible source. Any other operation that writes its value comes too late. */
function thinAirFinding(columns: HistoryColumns, row: number): Finding {
  const { id, key, value, process } = columns;
  const code = codeRead(columns, row);
  let later = -1;
  for (let i = 0; i < columns.count && later < 0; i++)
    if (i !== row && key[i] === key[row] && value[i] === code && isWrite(columns, i)) later = i;
  const shown = formatReadValue(columns, row);
  const writer = process[later] === process[row] ? 'its own' : 'another';
  const explanation =
    later < 0
      ? explainUnsourcedRead(id[row], shown, 'written')
      : { reason: `#${id[row]} read ${shown} before ${writer} process wrote it in #${id[later]}` };
  return { valid: false, witness: sortedUniqueRows([row, later]), ...explanation };
}

/**
 * Builds a witness that is invalid under every assignment: the rows of all violations, plus every
 * possible source of their reads.
 */
function combineViolations(
  guarantee: SessionGuarantee,
  columns: HistoryColumns,
  { rows, reason }: Refutation,
  shouldShrink: boolean,
): Finding {
  let witness = withSources(columns, sortedUniqueRows(rows));
  if (shouldShrink) {
    const check = (subset: readonly number[]): Finding =>
      runToCompletion(checkRegisters(guarantee, selectRows(columns, subset), SHRINK_STEPS, false));
    witness = removeNeedlessReads(columns, witness, (subset) => check(subset).valid === false);

    // Recheck the shrunk witness, because it may now show a different violation.
    const recheck = check(witness);
    if (recheck.valid === false && recheck.reason !== undefined) return { ...recheck, witness };
  }

  const ids = joinWithAnd(witness.map((row) => `#${columns.id[row]}`));
  const genericReason = `the reads among ${ids} violate the guarantee, whichever writes they read from`;
  return { valid: false, witness, reason: reason ?? genericReason };
}

/** From the last read to the first, removes each with the writes that it alone observed, if the rest stays invalid. */
function removeNeedlessReads(
  columns: HistoryColumns,
  rows: readonly number[],
  isInvalid: (subset: readonly number[]) => boolean,
): readonly number[] {
  let witness = rows;
  let triesLeft = SHRINK_TRIES;
  for (let at = witness.length - 1; at >= 0 && triesLeft > 0; at--) {
    const row = witness[at];
    if (!isSuccessfulRead(columns, row)) continue;
    // A `cas` is also a write. Removing it would turn its readers into thin-air reads.
    const readsFromRow = (read: number): boolean =>
      read !== row && isSuccessfulRead(columns, read) && returnsValueOf(columns, read, row);
    if (isWrite(columns, row) && witness.some(readsFromRow)) continue;

    triesLeft--;
    const remaining = witness.filter(
      (other) => other !== row && (isSuccessfulRead(columns, other) || isWriteNeeded(columns, witness, other, row)),
    );
    if (!isInvalid(remaining)) continue;
    witness = remaining;
    // The removal may have taken several rows.
    at = Math.min(at, witness.length);
  }
  return witness;
}

/** Adds every write of a value that one of the rows read. */
function withSources(columns: HistoryColumns, rows: readonly number[]): readonly number[] {
  const wanted = new Set(
    rows.filter((row) => isSuccessfulRead(columns, row)).map((row) => `${columns.key[row]} ${codeRead(columns, row)}`),
  );
  const sources: number[] = [];
  for (let i = 0; i < columns.count; i++)
    if (isWrite(columns, i) && wanted.has(`${columns.key[i]} ${columns.value[i]}`)) sources.push(i);
  return sortedUniqueRows([...rows, ...sources]);
}

/** True if `read` observed the key and value that `write` wrote. */
function returnsValueOf(columns: HistoryColumns, read: number, write: number): boolean {
  return columns.key[read] === columns.key[write] && codeRead(columns, read) === columns.value[write];
}

/**
 * True if a write must stay when a read is removed: that read did not observe it, or another read
 * also does.
 */
function isWriteNeeded(
  columns: HistoryColumns,
  witness: readonly number[],
  write: number,
  removedRead: number,
): boolean {
  return (
    !returnsValueOf(columns, removedRead, write) ||
    witness.some((row) => row !== removedRead && isSuccessfulRead(columns, row) && returnsValueOf(columns, row, write))
  );
}

/** Builds the consistency model for a session guarantee. */
export function createSessionModel(
  guarantee: SessionGuarantee,
  info: Pick<ConsistencyModel, 'name' | 'aliases' | 'says' | 'source'>,
): ConsistencyModel {
  return {
    ...info,
    implies: [],
    dataTypes: ['register', 'cas-register', 'kv'],
    *check(recorded, { steps }) {
      return yield* checkSessionGuarantee(guarantee, recorded, steps);
    },
  };
}
