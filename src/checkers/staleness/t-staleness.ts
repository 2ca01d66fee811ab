import { runToCompletion } from '../../core/run-to-completion.ts';
import { formatDuration } from '../../core/units.ts';
import { type HistoryColumns, NEVER, READ, UNKNOWN } from '../../history/columns.ts';
import { timesByRank } from '../../history/sort-by-timestamp.ts';
import {
  type CheckProgress,
  type ConsistencyModel,
  combineKeyFindings,
  type Finding,
  type Metric,
  type Verdict,
} from '../model.ts';
import { formatRowIds, formatRowValue } from '../shared/format.ts';
import { withEmptyStringAsNil } from '../shared/reads-from.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import { limitOf, type StepBudget, undecidedAt } from '../shared/search-limits.ts';
import { keysWithStringAppends } from '../shared/string-appends.ts';
import { findZoneConflict } from './conflicting-value-intervals.ts';
import {
  buildValueClusters,
  INITIAL_CLUSTER,
  type IndexedHistory,
  indexHistory,
  NONE,
  relevantRowsOfKey,
  type ValueClusters,
} from './group-reads-by-write.ts';
import { isKAtomic } from './k-atomic-search.ts';
import { toSearchOperations } from './k-atomic-search-input.ts';
import { INFINITELY_STALE, measureStalenessByKey, type StalenessBounds } from './measure-keys.ts';
import { STEPS_PER_SHRINK_ATTEMPT, type StalenessEvidence, stalenessCounterexample } from './shrink.ts';
import { type ClusterZones, sortIndicesByTime } from './value-intervals.ts';

// A cluster is a write and its reads. Its zone runs `from` their first return `until` their last call. If each read has
// one possible source, a key is linearizable if and only if no two zones conflict (`findZoneConflict`).

/** Decides whether a key is linearizable if its reads start `deltaUs` earlier. Undefined if it meets a limit. */
type DeltaTest = (deltaUs: number) => Generator<CheckProgress, boolean | undefined>;

/** History columns with call and return timestamps in microseconds. */
interface TimedColumns extends HistoryColumns {
  readonly callUs: Float64Array;
  readonly returnUs: Float64Array;
}

/**
 * Delta-atomicity, checked per key. Writes and unknown outcomes are treated as in `k-staleness`. A
 * key is delta-atomic if it is linearizable after moving the start of every successful read delta
 * microseconds earlier. One operation precedes another if it returned before the other's call.
 * Of two events with the same timestamp, the one with the lower rank came first. No delta explains a read that returned
 * before any write of its value began.
 *
 * For example, if a write returns at 10 ms and a read that begins at 14 ms still returns the old
 * value, the smallest delta is 4 ms.
 *
 * An append writes the previous string followed by its argument. A key with appends and more than
 * 100 operations is undecided and is excluded from the metric.
 *
 * The metric `staleness` is the smallest delta, rounded up to whole microseconds, for which all
 * keys are delta-atomic, or infinite if there is none. If the budget runs out, which requires reads
 * with several possible sources, it is a lower bound and `staleness-at-most` an upper bound. The
 * history is valid if the staleness is at most the requested bound (by default, if it is finite),
 * and undecided if it has no timestamps.
 */
export const tStaleness: ConsistencyModel = {
  name: 't-staleness',
  aliases: ['delta-atomicity', 'delta-atomic', 't-visibility'],
  says: 'every read returns a value that was current no more than time t before the read began',
  source: 'Golab, Li & Shah, Analyzing consistency properties for fun and profit, PODC 2011',
  implies: [],
  bound: 'us',
  needsCasReads: true,
  dataTypes: ['register', 'cas-register', 'kv'],
  *check({ columns: recorded, types }, { steps, bound }) {
    const { callUs, returnUs } = recorded;
    if (callUs === undefined || returnUs === undefined)
      return { valid: 'undecided', reason: 'the history has no timestamps, only the order of operations' };
    if (callUs.some((us, i) => i > 0 && us < callUs[i - 1]))
      return { valid: 'undecided', reason: 'the timestamps in the history contradict the order of its operations' };
    const ranked = rankByTimestamp(separateTies({ ...withEmptyStringAsNil(recorded, types), callUs, returnUs }));
    // Staleness is measured from the start of a read, so that keeps its exact time.
    const columns = {
      ...ranked,
      callUs: ranked.callUs.map((us, row) => (ranked.effect[row] === READ ? callUs[row] : us)),
    };
    return yield* checkTimedHistory(columns, keysWithStringAppends(columns, types), steps, bound);
  },
};

/**
 * Spreads consecutive events with one timestamp over a fraction of a microsecond. A client's second write begins at the
 * very time at which its first returned, and must not count as concurrent with it.
 */
function separateTies(columns: TimedColumns): TimedColumns {
  const times = timesByRank(columns);
  for (let first = 0, end = 1; first < times.length; first = end++) {
    while (times[end] === times[first]) end++;
    const gapUs = times[end] > times[first] ? Math.min(1, times[end] - times[first]) : 1;
    for (let rank = first + 1; rank < end; rank++) times[rank] += (gapUs * (rank - first)) / (2 * (end - first));
  }
  return {
    ...columns,
    callUs: Float64Array.from(columns.call, (rank) => times[rank]),
    returnUs: columns.returnUs.map((us, row) => (columns.ret[row] === NEVER ? us : times[columns.ret[row]])),
  };
}

/** Recomputes event ranks from timestamps, which may order a return differently. */
function rankByTimestamp(columns: TimedColumns): TimedColumns {
  const { count, status, callUs, returnUs } = columns;
  const returns = Float64Array.from(returnUs, (us, i) => (status[i] === UNKNOWN ? Number.POSITIVE_INFINITY : us));
  const order = sortIndicesByTime(returns);
  const call = new Int32Array(count);
  const ret = new Int32Array(count).fill(NEVER);
  let rank = 0;
  let next = 0;
  const rankReturnsBefore = (until: number): void => {
    for (; next < count && returns[order[next]] < until; next++) ret[order[next]] = ++rank;
  };

  // Merge the returns into the calls, which are already sorted.
  for (let row = 0; row < count; row++) {
    rankReturnsBefore(callUs[row]);
    call[row] = ++rank;
  }
  rankReturnsBefore(Number.POSITIVE_INFINITY);
  return { ...columns, call, ret, ranks: rank };
}

function* checkTimedHistory(
  columns: TimedColumns,
  appendKeys: Uint8Array,
  steps: number,
  bound: number | undefined,
): Generator<CheckProgress, Verdict> {
  const history = indexHistory(columns, appendKeys);
  const budget: StepBudget = { steps };
  const {
    findings,
    worstKey,
    min: minUs,
    max: maxUs,
  } = yield* measureStalenessByKey(
    history,
    0,
    (key) => stalenessOf(columns, history, key, budget),
    (key, range) => findingForKey(columns, history, key, range, bound, budget),
  );

  const figures: Metric[] = [{ name: 'staleness', value: minUs, unit: 'us' }];
  if (maxUs > minUs) figures.push({ name: 'staleness-at-most', value: maxUs, unit: 'us' });
  const verdict = { ...combineKeyFindings(findings), figures };
  if (verdict.valid !== true) return verdict;

  const limit = limitOf(budget);
  if (maxUs > minUs) return { ...verdict, reason: `${limit.description} before the exact value was found`, limit };
  if (worstKey < 0) return verdict;

  // Show why the staleness is no smaller: the stalest key violates a bound of one microsecond less.
  const evidence = findDirectEvidence(columns, history, worstKey, minUs - 1);
  return evidence === undefined ? verdict : { ...verdict, reason: `worst case: ${evidence.reason}` };
}

/**
 * Bounds on one key's smallest delta, in whole microseconds. They are equal if the search
 * completed.
 */
function* stalenessOf(
  columns: TimedColumns,
  history: IndexedHistory,
  key: number,
  budget: StepBudget,
): Generator<CheckProgress, StalenessBounds> {
  const rows = relevantRowsOfKey(history, key);
  const isAtomicAt = createDeltaTest(columns, history, key, rows, budget);
  const atZero = yield* isAtomicAt(0);
  if (atZero === true) return { min: 0, max: 0 };

  // Upper bound: if every read starts at the first call, each write can be ordered directly before
  // its reads. Rows are in call order.
  const [first, last] = [rows[0], rows.at(-1) as number];
  let high = Math.max(1, Math.ceil(columns.callUs[last] - columns.callUs[first]));
  if (history.hasAppends[key] === 1) {
    // Try the largest delta first: if no order of the appends produces a string that was read, the
    // staleness is infinite.
    const atMax = yield* isAtomicAt(high);
    if (atMax === false) return INFINITELY_STALE;
    if (atMax === undefined) return { min: 0, max: Number.POSITIVE_INFINITY };
  }
  if (atZero === undefined) return { min: 0, max: high };

  // Binary search: `low` is too small a delta, and `high` is large enough.
  let low = 0;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    const found = yield* isAtomicAt(middle);
    if (found === undefined) break;
    if (found) high = middle;
    else low = middle;
  }
  return { min: low + 1, max: high };
}

/** Tests by zones if each of the key's reads has one possible source, and otherwise by search. */
function createDeltaTest(
  columns: TimedColumns,
  history: IndexedHistory,
  key: number,
  rows: readonly number[],
  budget: StepBudget,
): DeltaTest {
  const hasAppends = history.hasAppends[key] === 1;
  const zonesAt = history.ambiguous[key] === 0 ? zonesWithDelta(columns, buildValueClusters(history, rows)) : undefined;
  return function* (deltaUs) {
    yield { done: 0, of: 1 };
    if (zonesAt !== undefined) return findZoneConflict(zonesAt(deltaUs)) === undefined;
    return yield* searchWithDelta(columns, rows, deltaUs, budget, hasAppends);
  };
}

/**
 * Returns a function that computes the zones, in microseconds, with reads starting `deltaUs` earlier.
 * `from` does not depend on the delta. Each call overwrites the previous result.
 */
function zonesWithDelta(
  { callUs, returnUs }: TimedColumns,
  { size, write, firstReturn, lastRead }: ValueClusters,
): (deltaUs: number) => ClusterZones {
  const from = new Float64Array(size).fill(Number.NEGATIVE_INFINITY);
  for (let c = INITIAL_CLUSTER + 1; c < size; c++) from[c] = returnUs[firstReturn[c]];
  const order = sortIndicesByTime(from);
  const until = new Float64Array(size);
  return (deltaUs) => {
    for (let c = 0; c < size; c++) {
      const written = c === INITIAL_CLUSTER ? Number.NEGATIVE_INFINITY : callUs[write[c]];
      until[c] = lastRead[c] === NONE ? written : Math.max(written, callUs[lastRead[c]] - deltaUs);
    }
    return { order, from, until };
  };
}

function searchWithDelta(
  columns: TimedColumns,
  rows: readonly number[],
  deltaUs: number,
  budget: StepBudget,
  hasAppends: boolean,
): Generator<CheckProgress, boolean | undefined> {
  const { ops, values } = toSearchOperations(columns, rows, hasAppends);
  const timed = ops.map((op, i) => ({
    ...op,
    call: columns.callUs[rows[i]] - (op.read ? deltaUs : 0),
    end: op.end === Number.POSITIVE_INFINITY ? op.end : columns.returnUs[rows[i]],
  }));
  return isKAtomic(timed, 1, budget, values);
}

function findingForKey(
  columns: TimedColumns,
  history: IndexedHistory,
  key: number,
  { min: minUs, max: maxUs }: StalenessBounds,
  bound: number | undefined,
  budget: StepBudget,
): Finding {
  const limitUs = bound ?? Number.MAX_VALUE;
  if (maxUs <= limitUs) return { valid: true };
  if (minUs <= limitUs) return undecidedAt(limitOf(budget), `reads are at least ${formatDuration(minUs)} stale`);
  return stalenessCounterexample(history, key, {
    // A subhistory keeps its timestamps.
    findDirectEvidence: (part, partKey) => findDirectEvidence(part.columns as TimedColumns, part, partKey, limitUs),
    isTooStale(part, partKey) {
      const measurement = stalenessOf(part.columns as TimedColumns, part, partKey, { steps: STEPS_PER_SHRINK_ATTEMPT });
      return runToCompletion(measurement).min > limitUs;
    },
    fallbackReason(witness) {
      const ids = formatRowIds(columns, witness);
      return bound === undefined
        ? `no order of ${ids} explains the values read, however much staleness is allowed`
        : `the reads among ${ids} must be more than ${formatDuration(bound)} stale`;
    },
  });
}

/** Finds two values whose zones conflict even if reads start `deltaUs` earlier. */
function findDirectEvidence(
  columns: TimedColumns,
  history: IndexedHistory,
  key: number,
  deltaUs: number,
): StalenessEvidence | undefined {
  if (history.ambiguous[key] !== 0) return undefined;
  const clusters = buildValueClusters(history, relevantRowsOfKey(history, key));
  const pair = findZoneConflict(zonesWithDelta(columns, clusters)(deltaUs));
  if (pair === undefined) return undefined;
  const { write, firstReturn, lastRead } = clusters;
  const witness = sortedUniqueRows(pair.flatMap((c) => [write[c], firstReturn[c], lastRead[c]]));
  return { witness, reason: describeStaleRead(columns, clusters, pair) };
}

/**
 * Describes the less stale read of two conflicting clusters, since it determines the delta needed.
 */
function describeStaleRead(
  columns: TimedColumns,
  { write, firstReturn, lastRead }: ValueClusters,
  [a, b]: readonly [number, number],
): string {
  const { id, callUs, returnUs } = columns;
  // How long after `newer` had taken effect the last read of `older` began.
  const lagUs = (older: number, newer: number): number => {
    if (lastRead[older] === NONE || firstReturn[newer] === NONE) return Number.POSITIVE_INFINITY;
    return callUs[lastRead[older]] - returnUs[firstReturn[newer]];
  };
  const [older, newer] = lagUs(a, b) <= lagUs(b, a) ? [a, b] : [b, a];

  const read = lastRead[older];
  const proof = firstReturn[newer];
  const readText = `#${id[read]} read ${formatRowValue(columns, read)}`;
  const proofText = `#${id[proof]} had ${proof === write[newer] ? 'written' : 'read'} ${formatRowValue(columns, proof)}`;
  const lag = formatDuration(Math.max(0, Math.ceil(lagUs(older, newer))));
  return `${readText}, ${lag} after ${proofText}; reversing the order of the writes would not reduce the staleness`;
}
