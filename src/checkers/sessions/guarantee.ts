import { runToCompletion } from '../../core/run-to-completion.ts';
import { joinWithAnd } from '../../core/text.ts';
import { CAS, formatColumnValue, type HistoryColumns, OK } from '../../history/columns.ts';
import type { CheckProgress, ConsistencyModel, Finding, SearchLimit, TypedHistory, Verdict } from '../model.ts';
import { explainUnsourcedRead } from '../shared/explanation.ts';
import { enumerateReadsFrom, isWrite, THIN_AIR, withEmptyStringAsNil } from '../shared/reads-from.ts';
import { selectRows, sortedUniqueRows } from '../shared/rows.ts';
import { STEP_LIMIT, undecidedAt } from '../shared/search-limits.ts';
import { keysWithStringAppends, STRING_APPENDS_UNDECIDED } from '../shared/string-appends.ts';
import { buildSessionIndex, isSuccessfulRead, type SessionIndex } from './session-index.ts';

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
  tooLarge?(observations: SessionIndex): SearchLimit | undefined;
  groupCount(observations: SessionIndex): number;
  /**
   * Returns the independently checked group of operations (usually a process) for a read that has
   * several possible source writes.
   */
  groupOf(observations: SessionIndex, row: number): number;
  /** Tries, in one pass, to give the group's ambiguous reads sources that cause no violation. */
  assignGreedily?(observations: SessionIndex, group: number, source: Int32Array): void;
  /** The group's first violation under the given reads-from assignment. */
  findViolation(observations: SessionIndex, group: number, source: Int32Array): SessionViolation | undefined;
}

/** The number of attempts to shrink a witness, and the step budget of each. */
const SHRINK_TRIES = 300;
const SHRINK_STEPS = 2_000;

/**
 * A history is valid if each group has a reads-from assignment without a violation. Unique values
 * need one pass; repeated values need a search over assignments. Changing a source costs one step,
 * plus one for every 4 rows rechecked.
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

function* checkRegisters(
  guarantee: SessionGuarantee,
  columns: HistoryColumns,
  steps: number,
  shouldShrink: boolean,
): Generator<CheckProgress, Finding> {
  yield { done: 0, of: columns.count };
  const observations = buildSessionIndex(columns);
  const { readsFrom } = observations;
  yield { done: columns.count >> 2, of: columns.count };

  for (let i = 0; i < columns.count; i++) {
    if (readsFrom.source[i] === THIN_AIR && isSuccessfulRead(columns, i)) return thinAirFinding(columns, i);
  }
  const sizeLimit = guarantee.tooLarge?.(observations);
  if (sizeLimit !== undefined) return undecidedAt(sizeLimit);

  const groupCount = guarantee.groupCount(observations);
  const ambiguous: number[][] = Array.from({ length: groupCount }, () => []);
  for (const row of readsFrom.ambiguousReads) {
    if (columns.status[row] === OK) ambiguous[guarantee.groupOf(observations, row)]?.push(row);
  }

  const budget = { steps };
  let undecided = false;
  for (let group = 0; group < groupCount; group++) {
    const rows = ambiguous[group] as number[];
    if (rows.length === 0) {
      const found = guarantee.findViolation(observations, group, readsFrom.source);
      if (found !== undefined) return { valid: false, witness: sortedUniqueRows(found.rows), reason: found.reason };
    } else if (!passesGreedyAssignment(guarantee, observations, group)) {
      const result = yield* searchAssignments(guarantee, observations, group, rows, budget);
      if (result === undefined) undecided = true;
      else if (result !== 'valid') return combineViolations(guarantee, columns, result, shouldShrink);
    }
    yield { done: Math.floor((columns.count * (group + groupCount)) / (2 * groupCount)), of: columns.count };
  }
  if (!undecided) return { valid: true };

  const reason = 'values repeat, and the step budget ran out before every read could be matched to a write';
  return { valid: 'undecided', reason, limit: STEP_LIMIT };
}

const MAX_GREEDY_CANDIDATES = 64;

/**
 * Gives each read the oldest of its most plausible sources that `fits`, or leaves it unchanged if
 * none does. The oldest source constrains later reads the least.
 */
export function assignOldestSources(
  { columns, readsFrom, rows }: SessionIndex,
  group: number,
  source: Int32Array,
  fits: (row: number) => boolean,
): void {
  for (let at = rows.from[group]; at < rows.from[group + 1]; at++) {
    const row = rows.rows[at];
    if (!isSuccessfulRead(columns, row)) continue;
    const first = source[row];
    const candidates: number[] = [];
    for (
      let candidate = first;
      candidates.length < MAX_GREEDY_CANDIDATES && candidate !== THIN_AIR;
      candidate = readsFrom.next(row, candidate)
    )
      candidates.push(candidate);
    candidates.sort((a, b) => a - b);
    const found = candidates.find((candidate) => {
      source[row] = candidate;
      return fits(row);
    });
    if (found === undefined) source[row] = first;
  }
}

/** True if the greedy assignment has no violation, so that no search is needed. */
function passesGreedyAssignment(guarantee: SessionGuarantee, observations: SessionIndex, group: number): boolean {
  if (guarantee.assignGreedily === undefined) return false;
  const source = observations.readsFrom.source.slice();
  guarantee.assignGreedily(observations, group, source);
  return guarantee.findViolation(observations, group, source) === undefined;
}

/** Returns undefined if the budget ran out. */
function* searchAssignments(
  guarantee: SessionGuarantee,
  observations: SessionIndex,
  group: number,
  ambiguous: readonly number[],
  budget: { steps: number },
): Generator<CheckProgress, Refutation | 'valid' | undefined> {
  const { columns, readsFrom } = observations;
  const rows = new Set<number>();
  let reason: string | undefined;
  const checkCost = 1 + (Math.floor(columns.count / guarantee.groupCount(observations)) >> 2);
  const assignments = enumerateReadsFrom(readsFrom, budget, ambiguous);
  for (let assignment = assignments.next(), tries = 1; assignment.done !== true; tries++) {
    const violation = guarantee.findViolation(observations, group, assignment.value);
    if (violation === undefined) return 'valid';
    for (const row of violation.rows) rows.add(row);
    reason = tries === 1 ? violation.reason : undefined;
    budget.steps -= checkCost;
    if (budget.steps < 0) return undefined;
    if ((tries & 0x3f) === 0) yield { done: 0, of: columns.count };
    assignment = assignments.next(violation.rows);
  }
  return budget.steps < 0 ? undefined : { rows, reason };
}

function thinAirFinding(columns: HistoryColumns, row: number): Finding {
  const { id, key, value, effect, expected } = columns;
  const code = effect[row] === CAS ? expected[row] : value[row];
  let later = -1;
  for (let i = 0; i < columns.count && later < 0; i++)
    if (i !== row && key[i] === key[row] && value[i] === code && isWrite(columns, i)) later = i;
  const shown = formatColumnValue(columns, key[row], code) ?? 'no value';
  const explanation =
    later < 0
      ? explainUnsourcedRead(id[row], shown, 'written')
      : { reason: `#${id[row]} read ${shown} before its own process wrote it in #${id[later]}` };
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
  const isInvalid = (subset: readonly number[]): boolean =>
    runToCompletion(checkRegisters(guarantee, selectRows(columns, subset), SHRINK_STEPS, false)).valid === false;
  let tries = shouldShrink ? SHRINK_TRIES : 0;
  for (let at = witness.length - 1; at >= 0 && tries > 0; at--) {
    const row = witness[at];
    if (row === undefined || !isSuccessfulRead(columns, row)) continue;
    // A `cas` is also a write. Removing it would turn its readers into thin-air reads.
    const readsFromRow = (read: number): boolean =>
      read !== row && isSuccessfulRead(columns, read) && returnsValueOf(columns, read, row);
    if (isWrite(columns, row) && witness.some(readsFromRow)) continue;
    tries--;
    const remaining = witness.filter(
      (other) => other !== row && (isSuccessfulRead(columns, other) || isWriteNeeded(columns, witness, other, row)),
    );
    if (!isInvalid(remaining)) continue;
    witness = remaining;
    at = Math.min(at, witness.length);
  }
  // Recheck the shrunk witness, because it may now show a different violation.
  const recheck = shouldShrink
    ? runToCompletion(checkRegisters(guarantee, selectRows(columns, witness), SHRINK_STEPS, false))
    : undefined;
  if (recheck?.valid === false && recheck.reason !== undefined) return { ...recheck, witness };
  const ids = joinWithAnd(witness.map((row) => `#${columns.id[row]}`));
  const genericReason = `the reads among ${ids} violate the guarantee, whichever writes they read from`;
  return { valid: false, witness, reason: reason ?? genericReason };
}

function codeRead({ effect, value, expected }: HistoryColumns, row: number): number {
  return effect[row] === CAS ? expected[row] : value[row];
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
