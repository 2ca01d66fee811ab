import { runToCompletion } from '../../core/run-to-completion.ts';
import { type HistoryColumns, selectRows } from '../../history/columns.ts';
import type { Finding } from '../model.ts';
import { minimizeRows } from '../objects/shrink.ts';
import { registerShrinkRules } from '../registers/shrink.ts';
import type { Explanation } from '../shared/explanation.ts';
import { type IndexedHistory, indexHistory, isOkRead, relevantRowsOfKey } from './group-reads-by-write.ts';

/** The budget for shrinking one witness. Each attempt costs its number of rows. */
const SHRINK_STEPS = 300_000;
/** The budget of the search that decides whether one attempt is still invalid. */
export const STEPS_PER_SHRINK_ATTEMPT = 20_000;
/** The number of the key in a `singleKeyHistory`. */
const ONLY_KEY = 0;

/** The subhistory of the given rows of one key. */
function singleKeyHistory(columns: HistoryColumns, key: number, rows: readonly number[]): HistoryColumns {
  const part = { ...selectRows(columns, rows), key: new Int32Array(rows.length), keys: [columns.keys[key]] };
  return columns.initial === undefined ? part : { ...part, initial: [columns.initial[key]] };
}

/** Operations that demonstrate a stale read, with a one-sentence explanation. */
export interface StalenessEvidence extends Explanation {
  readonly witness: readonly number[];
}

/** The model-specific tests needed to shrink and explain a staleness violation. */
interface StalenessProbe {
  /** Finds operations that demonstrate the violation without a search, if any. */
  findDirectEvidence(history: IndexedHistory, key: number): StalenessEvidence | undefined;
  isTooStale(history: IndexedHistory, key: number): boolean;
  /** The explanation to use if there is no direct evidence. */
  fallbackReason(witness: readonly number[]): string;
}

/** Builds a small witness and its explanation for a key that exceeds the staleness bound. */
export function stalenessCounterexample(
  history: IndexedHistory,
  key: number,
  { findDirectEvidence, isTooStale, fallbackReason }: StalenessProbe,
): Finding {
  const { columns, hasAppends } = history;
  const reindex = (part: HistoryColumns): IndexedHistory => indexHistory(part, Uint8Array.of(hasAppends[key]));

  const suspects = findDirectEvidence(history, key)?.witness ?? relevantRowsOfKey(history, key);
  const witness = shrinkKeyHistory(history, key, suspects, (part) => isTooStale(reindex(part), ONLY_KEY));

  // Explain the witness itself, since shrinking may have dropped operations that the first evidence cited.
  const evidence = findDirectEvidence(reindex(singleKeyHistory(columns, key, witness)), ONLY_KEY);
  const explanation = evidence ?? { reason: fallbackReason(witness) };
  return { valid: false, ...explanation, witness };
}

/**
 * Shrinks one key's rows while they stay invalid. Makes only removals that cannot increase
 * staleness: all writes and reads of a value, or single reads; with string appends, reads and
 * unobserved writes.
 */
export function shrinkKeyHistory(
  { columns, hasAppends }: IndexedHistory,
  key: number,
  rows: readonly number[],
  isInvalid: (part: HistoryColumns) => boolean,
): readonly number[] {
  const budget = { steps: SHRINK_STEPS };
  const staysInvalid = (part: readonly number[]): boolean => {
    budget.steps -= part.length;
    return budget.steps > 0 && isInvalid(singleKeyHistory(columns, key, part));
  };
  if (hasAppends[key] === 1) {
    const rules = registerShrinkRules(columns, { isString: true, inRealTime: false });
    return runToCompletion(minimizeRows(rules, rows, staysInvalid, budget));
  }

  // First drop whole values, then single reads of the values that remain.
  const remaining = dropGroups(rows, (row) => columns.value[row], staysInvalid);
  const writes = remaining.filter((row) => !isOkRead(columns, row));
  return dropGroups(remaining, (row) => row, staysInvalid, new Set(writes));
}

/**
 * Delta debugging: removes ever smaller runs of groups until no single group can be removed. Rows with the same
 * `groupOf` form a group. The `pinned` rows stay.
 */
function dropGroups(
  rows: readonly number[],
  groupOf: (row: number) => number,
  staysInvalid: (part: readonly number[]) => boolean,
  pinned: ReadonlySet<number> = new Set(),
): readonly number[] {
  let part = rows;
  let groups = [...new Set(rows.filter((row) => !pinned.has(row)).map(groupOf))];
  for (let runLength = Math.max(1, groups.length >> 1); ; runLength = Math.max(1, runLength >> 1)) {
    let dropped = false;
    // Runs are taken from the end, so the last one tried may be cut short at index 0.
    for (let end = groups.length; end > 0; end -= runLength) {
      const removed = new Set(groups.slice(Math.max(0, end - runLength), end));
      const smaller = part.filter((row) => pinned.has(row) || !removed.has(groupOf(row)));
      if (smaller.length === part.length || !staysInvalid(smaller)) continue;
      part = smaller;
      groups = groups.filter((group) => !removed.has(group));
      dropped = true;
    }
    if (runLength === 1 && !dropped) return part;
  }
}
