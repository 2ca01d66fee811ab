import { runToCompletion } from '../../core/run-to-completion.ts';
import { type HistoryColumns, NEVER } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import {
  type CheckProgress,
  type ConsistencyModel,
  combineKeyFindings,
  type Finding,
  type KeyFinding,
} from '../model.ts';
import { explainUnsourcedRead } from '../shared/explanation.ts';
import { describePastWrite, formatRowIds, formatRowValue } from '../shared/format.ts';
import { withEmptyStringAsNil } from '../shared/reads-from.ts';
import { groupRowsByKey, sortedUniqueRows } from '../shared/rows.ts';
import { limitOf, type StepBudget, undecidedAt } from '../shared/search-limits.ts';
import { keysWithStringAppends } from '../shared/string-appends.ts';
import { type IndexedHistory, indexHistory, isOkRead, NONE, relevantRowsOfKey } from './group-reads-by-write.ts';
import { isKAtomic } from './k-atomic-search.ts';
import { APPEND_SEARCH_LIMIT, exceedsAppendSearchLimit, toSearchOperations } from './k-atomic-search-input.ts';
import { STEPS_PER_SHRINK_ATTEMPT, shrinkKeyHistory } from './shrink.ts';
import { lastWriteBeforeEachRead, WriteIndex } from './write-index.ts';

/**
 * Weak multi-writer regularity (MWReg-Weak), checked per key and per read. A write is any write or
 * compare-and-set that did not fail; one with unknown outcome never returns. A successful read r
 * may return the value of write w if w began before r returned and no acknowledged write ran
 * entirely between w's return and r's call. It may return the initial nil if no acknowledged write
 * returned before r began. If a value repeats, any of its writes may explain the read.
 *
 * The expected value of a compare-and-set is ignored. Reads need not agree on an order: while a
 * write is in progress, its value may be followed by the old one.
 *
 * With string appends, each read must be explained by some order of all writes and that read that
 * respects real time. This needs a search, so such a key with more than 100 operations is
 * undecided.
 */
export const regularRegister: ConsistencyModel = {
  name: 'regular',
  aliases: ['regularity', 'mwreg-weak'],
  says: 'every read returns the value of a most recent completed write, or of a concurrent write',
  source:
    'Lamport, On interprocess communication II, Distributed Computing 1, 1986; for many writers MWReg-Weak of Shao, Pierce & Welch, DISC 2003',
  implies: [],
  needsCasReads: true,
  dataTypes: ['register', 'cas-register', 'kv'],
  *check({ columns: recorded, types }, { steps }) {
    const columns = withEmptyStringAsNil(recorded, types);
    const hasAppends = keysWithStringAppends(columns, types);
    const writes = new WriteIndex(columns);
    yield { done: 0, of: columns.count };
    const lastWriteBefore = lastWriteBeforeEachRead(columns);
    const badReads = yield* findBadReads(columns, writes, lastWriteBefore);

    // Only keys with appends need this index, so it is built on demand.
    let history: IndexedHistory | undefined;
    const budget = { steps };
    const { from } = groupRowsByKey(columns);
    const findings: KeyFinding[] = [];
    for (const key of columns.keys.keys()) {
      const operations = from[key + 1] - from[key];
      if (hasAppends[key] === 1) {
        history ??= indexHistory(columns, hasAppends);
        findings.push({ key, operations, ...(yield* checkKeyWithAppends(history, key, budget)) });
        continue;
      }
      const read = badReads[key];
      if (read === NONE) findings.push({ key, operations, valid: true });
      else findings.push({ key, operations, ...violationFinding(columns, writes, read, lastWriteBefore[read]) });
    }
    return combineKeyFindings(findings);
  },
};

/**
 * For each key, the first read whose value had not been written or had been overwritten, or `NONE`. In `write 1,
 * write 2, read 1`, one after another, the read's `source` is write 1 and its `overwrite` is write 2. The result means
 * nothing for a key with appends.
 */
function* findBadReads(
  columns: HistoryColumns,
  writes: WriteIndex,
  lastWriteBefore: Int32Array,
): Generator<CheckProgress, Int32Array> {
  const { count, key, value, call, ret } = columns;
  const badReads = new Int32Array(columns.keys.length).fill(NONE);
  for (let i = 0; i < count; i++) {
    if ((i & 0x7fff) === 0) yield { done: i, of: count };
    const k = key[i];
    if (!isOkRead(columns, i) || badReads[k] !== NONE) continue;
    const overwrite = lastWriteBefore[i];
    if (overwrite < 0 && value[i] === NO_VALUE) continue;

    const source = writes.latestBefore(k, value[i], ret[i]);
    // If even the last-returning write of this value was overwritten, all of them were.
    if (source < 0 || (overwrite >= 0 && ret[source] < call[overwrite])) badReads[k] = i;
  }
  return badReads;
}

/** Checks that each read, taken alone, is linearizable together with all writes of the key. */
function* checkKeyWithAppends(
  history: IndexedHistory,
  key: number,
  budget: StepBudget,
): Generator<CheckProgress, Finding> {
  const { columns } = history;
  const rows = relevantRowsOfKey(history, key);
  if (exceedsAppendSearchLimit(rows)) return undecidedAt(APPEND_SEARCH_LIMIT);
  const writes = rows.filter((row) => !isOkRead(columns, row));
  for (const read of rows) {
    if (!isOkRead(columns, read)) continue;
    const subset = sortedUniqueRows([...writes, read]);
    const found = yield* isLinearizable(columns, subset, budget);
    if (found === undefined) return undecidedAt(limitOf(budget));
    if (!found) return appendViolationFinding(history, key, subset, read);
  }
  return { valid: true };
}

/** Searches for an order of the given rows of a key with appends. Undefined if it meets a limit. */
function isLinearizable(
  columns: HistoryColumns,
  rows: readonly number[],
  budget: StepBudget,
): Generator<CheckProgress, boolean | undefined> {
  const { ops, values } = toSearchOperations(columns, rows, true);
  return isKAtomic(ops, 1, budget, values);
}

/** Shrinks and explains `rows`: a read, and writes that cannot produce its string in any order. */
function appendViolationFinding(history: IndexedHistory, key: number, rows: readonly number[], read: number): Finding {
  const { columns } = history;
  const isInvalid = (part: HistoryColumns): boolean => {
    const allRows = Array.from(part.id.keys());
    return runToCompletion(isLinearizable(part, allRows, { steps: STEPS_PER_SHRINK_ATTEMPT })) === false;
  };
  const witness = shrinkKeyHistory(history, key, rows, isInvalid);

  const writes = witness.filter((row) => row !== read);
  const shown = formatRowValue(columns, read);
  if (writes.length === 0)
    return { valid: false, witness, ...explainUnsourcedRead(columns.id[read], shown, 'written') };
  const reason = `#${columns.id[read]} read ${shown}, which no order of ${formatRowIds(columns, writes)} produces`;
  return { valid: false, witness, reason };
}

/**
 * Explains a read that `findBadReads` found. The witness is the read and, where they apply, a write of its value and
 * the acknowledged write that made the value stale.
 */
function violationFinding(columns: HistoryColumns, writes: WriteIndex, read: number, overwrite: number): Finding {
  const { id, value, key, call, ret } = columns;
  const shown = formatRowValue(columns, read);
  const readText = `#${id[read]} read ${shown}`;
  const sources = writes.writesOf(key[read], value[read]);
  const lastTimelySource = sources.findLast((row) => call[row] < ret[read]);

  // Nil needs no write, since it is the initial value.
  if (lastTimelySource === undefined && value[read] !== NO_VALUE) {
    if (sources.length === 0)
      return { valid: false, witness: [read], ...explainUnsourcedRead(id[read], shown, 'written') };
    const reason = `${readText} before #${id[sources[0]]} began to write it`;
    return { valid: false, witness: sortedUniqueRows([read, sources[0]]), reason };
  }

  const hasEnded = lastTimelySource !== undefined && ret[lastTimelySource] !== NEVER;
  const afterSource = hasEnded ? `, after #${id[lastTimelySource]} had ended and` : '';
  const overwriteText = `#${id[overwrite]} had ${describePastWrite(columns, overwrite)}`;
  const reason = `${readText} although ${overwriteText}${afterSource} before #${id[read]} began`;
  return { valid: false, witness: sortedUniqueRows([read, overwrite, lastTimelySource ?? read]), reason };
}
