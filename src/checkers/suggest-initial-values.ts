import { runToCompletion } from '../core/run-to-completion.ts';
import { CAS, CAS_MISMATCH, FAIL, type HistoryColumns, OK, READ, selectRows, TXN, WRITE } from '../history/columns.ts';
import { NO_VALUE } from '../history/value-dictionary.ts';
import { acceptsInitialValues, swapInitialValues } from './initial-values.ts';
import type { TypedHistory, Validity } from './model.ts';
import { checkRequestedModel, type RequestedModel } from './model-selection.ts';
import { sortedUniqueRows } from './shared/rows.ts';

/** These limits keep the extra checks much cheaper than shrinking the counterexample. */
const MAX_WITNESS_ROWS = 200;
const MAX_CANDIDATES = 8;
const STEPS_PER_CHECK = 200_000;

export interface InitialValue {
  /** An index into `columns.keys`, or undefined for every key of the counterexample. */
  readonly key: number | undefined;
  readonly code: number;
}

/** A value that a successful read or compare-and-set found in a register. */
interface Observation extends InitialValue {
  readonly key: number;
  readonly row: number;
}

/**
 * Finds initial values under which the model accepts a counterexample. For example, if the witness is a read of 0,
 * which nothing wrote, the suggestion is that every key starts as 0. The rest of the history may still be invalid: a
 * missing initial value often hides a real violation.
 */
export function suggestInitialValues(
  requested: RequestedModel,
  recorded: TypedHistory,
  witness: readonly number[],
): readonly InitialValue[] | undefined {
  if (!acceptsInitialValues(recorded) || witness.length > MAX_WITNESS_ROWS) return undefined;
  const { columns } = recorded;
  // A failed write in a counterexample is the likelier source of the value.
  if (hasFailedWrite(columns, witness)) return undefined;

  // A model that `needsProcesses`, such as `sequential`, orders operations within each process instead of by time.
  const usesRealTime = requested.model.needsProcesses !== true;
  const candidates = findCandidates(columns, witness, usesRealTime);
  if (candidates.length === 0) return undefined;

  const rows = sortedUniqueRows([...witness, ...candidates.flatMap((read) => findEarlierWrites(columns, read))]);
  const { part, keys } = extractRows(recorded, rows);
  const validityWith = (values: readonly InitialValue[]): Validity => {
    // The checkers assume that a key starts as nil, so another initial value is tried by swapping the two.
    const codes = keys.map((k) => values.find(({ key }) => key === undefined || key === k)?.code ?? NO_VALUE);
    const swapped = { ...part, columns: swapInitialValues(part, codes) };
    const check = checkRequestedModel(requested, swapped, { steps: STEPS_PER_CHECK, verdictOnly: true });
    return runToCompletion(check).valid;
  };
  // Some models need more than the witness to find the violation. Any value would then seem to help.
  if (validityWith([]) !== false) return undefined;

  const allStartAsNil = keys.every((key) => startsAsNil(columns, key));
  return listGuesses(candidates, allStartAsNil).find((values) => validityWith(values) === true);
}

/** True if the witness has a failed operation, or a mismatched compare-and-set whose new value it shows being read. */
function hasFailedWrite({ status, effect, value }: HistoryColumns, witness: readonly number[]): boolean {
  const wasRead = (code: number): boolean => witness.some((row) => effect[row] === READ && value[row] === code);
  return witness.some((row) => status[row] === FAIL || (status[row] === CAS_MISMATCH && wasRead(value[row])));
}

/** False if the key has been given an initial value. */
function startsAsNil({ initial }: HistoryColumns, key: number): boolean {
  return (initial?.[key] ?? NO_VALUE) === NO_VALUE;
}

/**
 * The observations in the witness that may be of an initial value. If a write can explain one observation of a value,
 * that value is ruled out for all keys.
 */
function findCandidates(
  columns: HistoryColumns,
  witness: readonly number[],
  usesRealTime: boolean,
): readonly Observation[] {
  const observations = witness
    .flatMap((row) => observationsOf(columns, row))
    .filter(({ key, code }) => code !== NO_VALUE && startsAsNil(columns, key))
    .slice(0, MAX_CANDIDATES);
  const explained = observations.filter((read) => hasPossibleSource(columns, read, usesRealTime));
  return observations.filter(({ code }) => !explained.some((read) => read.code === code));
}

/** The suggestions to try, simplest first: one value for all keys, a value for one key, then a value for each key. */
function listGuesses(candidates: readonly Observation[], allStartAsNil: boolean): (readonly InitialValue[])[] {
  const sharedCodes = allStartAsNil ? [...new Set(candidates.map(({ code }) => code))] : [];
  const firstPerKey = candidates.filter((read) => read === candidates.find(({ key }) => key === read.key));
  return [...sharedCodes.map((code) => [{ key: undefined, code }]), ...candidates.map((read) => [read]), firstPerKey];
}

function observationsOf(
  { status, effect, key, value, expected, transactions }: HistoryColumns,
  row: number,
): readonly Observation[] {
  if (status[row] !== OK) return [];
  if (effect[row] === READ) return [{ row, key: key[row], code: value[row] }];
  if (effect[row] === CAS) return [{ row, key: key[row], code: expected[row] }];
  if (effect[row] !== TXN || transactions === undefined) return [];
  const reads: Observation[] = [];
  for (let m = transactions.from[row]; m < transactions.from[row + 1]; m++)
    if (transactions.f[m] === READ) reads.push({ row, key: transactions.key[m], code: transactions.value[m] });
  return reads;
}

/** True if a write of the history can be the source of a read's value. */
function hasPossibleSource(columns: HistoryColumns, read: Observation, usesRealTime: boolean): boolean {
  const { count, status, effect, key, value, process, call, ret, transactions } = columns;
  const writesValue = (row: number): boolean => {
    if (effect[row] !== TXN || transactions === undefined)
      return effect[row] !== READ && key[row] === read.key && value[row] === read.code;
    for (let m = transactions.from[row]; m < transactions.from[row + 1]; m++)
      if (transactions.f[m] === WRITE && transactions.key[m] === read.key && transactions.value[m] === read.code)
        return true;
    return false;
  };

  for (let row = 0; row < count; row++) {
    if (row === read.row || status[row] === FAIL || status[row] === CAS_MISMATCH || !writesValue(row)) continue;
    const mustComeLater = call[row] > ret[read.row] && (usesRealTime || process[row] === process[read.row]);
    if (!mustComeLater) return true;
  }
  return false;
}

/**
 * The first acknowledged write that returned before a read began, and the first one in the read's
 * process. A counterexample may omit them, but they can rule out that the read saw the initial value.
 */
function findEarlierWrites(
  { status, effect, key, process, call, ret }: HistoryColumns,
  read: Observation,
): readonly number[] {
  const found: number[] = [];
  for (let row = 0; row < read.row; row++) {
    const isWrite = (effect[row] === WRITE || effect[row] === CAS) && status[row] === OK;
    if (!isWrite || key[row] !== read.key || ret[row] > call[read.row]) continue;
    if (process[row] === process[read.row]) return [...found, row];
    if (found.length === 0) found.push(row);
  }
  return found;
}

/** The history of `rows`, with only the keys that they use. `keys` gives their original indices. */
function extractRows(
  { columns, types }: TypedHistory,
  rows: readonly number[],
): { readonly part: TypedHistory; readonly keys: readonly number[] } {
  const selected = selectRows(columns, rows);
  const { transactions } = selected;
  const keys = [...new Set(transactions?.key ?? selected.key)];
  const indexOf = new Map(keys.map((key, index) => [key, index]));
  const renumber = (column: Int32Array): Int32Array => column.map((key) => indexOf.get(key) ?? 0);
  const renumbered: HistoryColumns = {
    ...selected,
    keys: keys.map((key) => columns.keys[key]),
    key: renumber(selected.key),
    ...(transactions && { transactions: { ...transactions, key: renumber(transactions.key) } }),
  };
  return { part: { columns: renumbered, types: keys.map((key) => types[key]) }, keys };
}
