import { runToCompletion } from '../../core/run-to-completion.ts';
import { type HistoryColumns, NEVER, OK, READ } from '../../history/columns.ts';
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
import { type IndexedHistory, indexHistory, isOkRead, relevantRowsOfKey } from './group-reads-by-write.ts';
import { isKAtomic } from './k-atomic-search.ts';
import { APPEND_SEARCH_LIMIT, exceedsAppendSearchLimit, toSearchOperations } from './k-atomic-search-input.ts';
import { shrinkKeyHistory } from './shrink.ts';
import { lastWriteBeforeEachRead, WriteIndex } from './write-index.ts';

const SHRINK_STEPS = 300_000;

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
    const { count, effect, status, key, value, call, ret } = columns;
    const hasAppends = keysWithStringAppends(columns, types);
    const writes = new WriteIndex(columns);
    yield { done: 0, of: count };
    const newest = lastWriteBeforeEachRead(columns);
    const stale = new Int32Array(columns.keys.length).fill(-1);
    for (let i = 0; i < count; i++) {
      if ((i & 0x7fff) === 0) yield { done: i, of: count };
      const k = key[i];
      if (effect[i] !== READ || status[i] !== OK || stale[k] !== -1) continue;
      const overwrite = newest[i];
      if (overwrite < 0 && value[i] === NO_VALUE) continue;
      const source = writes.latestBefore(k, value[i], ret[i]);
      // If even the last-returning write of this value was overwritten, all of them were.
      if (source < 0 || ret[source] < call[overwrite]) stale[k] = i;
    }
    let history: IndexedHistory | undefined;
    const budget = { steps };
    const { from } = groupRowsByKey(columns);
    const findings: KeyFinding[] = [];
    for (const k of columns.keys.keys()) {
      const operations = from[k + 1] - from[k];
      const read = stale[k];
      if (hasAppends[k] === 1) {
        history ??= indexHistory(columns, hasAppends);
        findings.push({ key: k, operations, ...(yield* checkKeyWithAppends(history, k, budget)) });
        continue;
      }
      if (read < 0) findings.push({ key: k, operations, valid: true });
      else findings.push({ key: k, operations, ...violationFinding(columns, writes, read, newest[read]) });
    }
    return combineKeyFindings(findings);
  },
};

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
  const hasOrder = (
    part: HistoryColumns,
    subset: readonly number[],
    stepBudget: StepBudget,
  ): Generator<CheckProgress, boolean | undefined> => {
    const { ops, values } = toSearchOperations(part, subset, true);
    return isKAtomic(ops, 1, stepBudget, values);
  };
  for (const read of rows) {
    if (!isOkRead(columns, read)) continue;
    const subset = sortedUniqueRows([...writes, read]);
    const found = yield* hasOrder(columns, subset, budget);
    if (found === undefined) return undecidedAt(limitOf(budget));
    if (found) continue;
    const isInvalid = (part: HistoryColumns): boolean =>
      runToCompletion(hasOrder(part, Array.from(part.id.keys()), { steps: 20_000 })) === false;
    const witness = shrinkKeyHistory(history, key, subset, isInvalid, { steps: SHRINK_STEPS });
    const others = witness.filter((row) => row !== read);
    const shown = formatRowValue(columns, read);
    if (others.length === 0)
      return { valid: false, witness, ...explainUnsourcedRead(columns.id[read], shown, 'written') };
    const reason = `#${columns.id[read]} read ${shown}, which no order of ${formatRowIds(columns, others)} produces`;
    return { valid: false, witness, reason };
  }
  return { valid: true };
}

/**
 * The witness is the read, a write of its value and the acknowledged write that made the value
 * stale.
 */
function violationFinding(
  columns: HistoryColumns,
  writes: WriteIndex,
  read: number,
  overwrite: number,
): Pick<KeyFinding, 'valid' | 'witness' | 'reason' | 'unsourcedRead'> {
  const { id, value, key, call, ret } = columns;
  const sources = writes.writesOf(key[read], value[read]);
  const readText = `#${id[read]} read ${formatRowValue(columns, read)}`;
  if (sources.length === 0 && value[read] !== NO_VALUE)
    return {
      valid: false,
      witness: [read],
      ...explainUnsourcedRead(id[read], formatRowValue(columns, read), 'written'),
    };
  const early = sources.filter((row) => call[row] < ret[read]);
  if (early.length === 0 && value[read] !== NO_VALUE)
    return {
      valid: false,
      witness: sortedUniqueRows([read, sources[0]]),
      reason: `${readText} before #${id[sources[0]]} began to write it`,
    };
  const last = early[early.length - 1];
  const end = last === undefined || ret[last] === NEVER ? '' : `, after #${id[last]} had ended and`;
  const reason = `${readText} although #${id[overwrite]} had ${describePastWrite(columns, overwrite)}${end} before #${id[read]} began`;
  return { valid: false, witness: sortedUniqueRows([read, overwrite, last ?? read]), reason };
}
