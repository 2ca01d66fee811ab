import { runToCompletion } from '../../core/run-to-completion.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import { type ConsistencyModel, combineKeyFindings, type Finding, type Metric } from '../model.ts';
import { describeOverwrittenRead, formatRowIds } from '../shared/format.ts';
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
  relevantRowsOfKey,
  type ValueClusters,
} from './group-reads-by-write.ts';
import { type LaggingCluster, lowerBoundOnK, measureKAtomicity } from './k-atomicity-bounds.ts';
import { measureStalenessByKey, type StalenessBounds } from './measure-keys.ts';
import { STEPS_PER_SHRINK_ATTEMPT, type StalenessEvidence, stalenessCounterexample } from './shrink.ts';
import { type ClusterZones, computeClusterZones } from './value-intervals.ts';

/** The default bound, which accepts any finite k. */
const MAX_VERSIONS = Number.MAX_SAFE_INTEGER;

/**
 * k-atomicity, checked per key. A write is any write or compare-and-set that did not fail (the
 * expected value is ignored). One with unknown outcome may take effect at most once, at any time
 * after its call. A key is k-atomic if its successful reads and its writes have a total order that
 * respects real time and in which each read returns one of the last k values written. The initial
 * nil counts as the oldest value. k = 1 is linearizability. For example, `write 1, write 2, write 3,
 * read 1`, one after another, is 3-atomic but not 2-atomic.
 *
 * An append writes the previous string followed by its argument. A key with appends and more than
 * 100 operations is undecided and is excluded from the metric.
 *
 * The metric `k` is the smallest k for which all keys are k-atomic, or infinite if a read is
 * explained by no write that began before it returned. If the budget runs out, `k` is a lower bound
 * and `k-at-most` an upper bound. The history is valid if k is at most the requested bound (by
 * default, if k is finite), and undecided if the two bounds straddle it. If each read has one
 * possible source, k = 1 and k = 2 are decided exactly at any size; a larger k is searched for
 * within the budget.
 */
export const kStaleness: ConsistencyModel = {
  name: 'k-staleness',
  aliases: ['k-atomicity', 'k-atomic', 'bounded-staleness'],
  says: 'every read returns one of the k newest values, in some order that respects real time',
  source:
    'Aiyer, Alvisi & Bazzi, On the availability of non-strict quorum systems, DISC 2005; Golab, Hurwitz & Li, On the k-atomicity-verification problem, ICDCS 2013',
  implies: [],
  bound: 'versions',
  needsCasReads: true,
  dataTypes: ['register', 'cas-register', 'kv'],
  *check({ columns: recorded, types }, { steps, bound }) {
    const columns = withEmptyStringAsNil(recorded, types);
    const hasAppends = keysWithStringAppends(columns, types);
    const history = indexHistory(columns, hasAppends);
    const budget: StepBudget = { steps };
    const { findings, min, max, worstKey } = yield* measureStalenessByKey(
      history,
      1,
      (key) => measureKAtomicity(history, key, budget),
      (key, versions) => findingForKey(history, key, versions, bound, budget),
    );

    const figures: Metric[] = [{ name: 'k', value: min, unit: 'versions' }];
    if (max > min) figures.push({ name: 'k-at-most', value: max, unit: 'versions' });
    const verdict = { ...combineKeyFindings(findings), figures };
    if (verdict.valid !== true) return verdict;

    const limit = limitOf(budget);
    if (max > min)
      return {
        ...verdict,
        reason: `k is at least ${min} and at most ${max}; ${limit.description} before the exact value was found`,
        limit,
      };
    if (worstKey < 0) return verdict;

    // Show why k is no smaller: the stalest key violates a bound of k - 1.
    const evidence = findDirectEvidence(history, worstKey, min - 1);
    return evidence === undefined ? verdict : { ...verdict, reason: `worst case: ${evidence.reason}` };
  },
};

function findingForKey(
  history: IndexedHistory,
  key: number,
  { min, max }: StalenessBounds,
  bound: number | undefined,
  budget: StepBudget,
): Finding {
  const limit = bound ?? MAX_VERSIONS;
  if (max <= limit) return { valid: true };
  const upperBound = Number.isFinite(max) ? ` and at most ${max}` : '';
  if (min <= limit) return undecidedAt(limitOf(budget), `k is at least ${min}${upperBound}`);
  return violationFinding(history, key, Math.max(0, Math.floor(limit)));
}

/** Finds a small set of operations that is not `bound`-atomic on its own. */
function violationFinding(history: IndexedHistory, key: number, bound: number): Finding {
  const { columns, rowsByKey } = history;
  // No history has k below 1.
  if (bound < 1) {
    const any = rowsByKey.rows[rowsByKey.from[key]];
    return { valid: false, witness: [any], reason: `k cannot be less than 1, whatever #${columns.id[any]} did` };
  }
  return stalenessCounterexample(history, key, {
    findDirectEvidence: (part, partKey) => findDirectEvidence(part, partKey, bound),
    isTooStale: (part, partKey) =>
      runToCompletion(measureKAtomicity(part, partKey, { steps: STEPS_PER_SHRINK_ATTEMPT })).min > bound,
    fallbackReason: (witness) =>
      `no order of ${formatRowIds(columns, witness)} lets every read return ` +
      `${bound === MAX_VERSIONS ? 'a value that the key once held' : `one of the ${bound} newest values`}`,
  });
}

/**
 * Looks, without searching, for a read that is more than `bound` versions behind in every order or,
 * for a bound of 1, two writes whose reads let neither come first (`findZoneConflict`).
 */
function findDirectEvidence(history: IndexedHistory, key: number, bound: number): StalenessEvidence | undefined {
  if (history.ambiguous[key] !== 0) return undefined;
  const { columns } = history;
  const clusters = buildValueClusters(history, relevantRowsOfKey(history, key));
  const zones = computeClusterZones(columns, clusters);

  const stalest = lowerBoundOnK(columns, clusters, zones);
  if (stalest.versions > bound) return explainLaggingRead(columns, clusters, zones, stalest, bound);

  const pair = bound < 2 ? findZoneConflict(zones) : undefined;
  if (pair === undefined) return undefined;
  const { write, firstReturn, lastRead } = clusters;
  const witness = sortedUniqueRows(pair.flatMap((c) => [write[c], firstReturn[c], lastRead[c]]));
  return { witness, reason: `no order of ${formatRowIds(columns, witness)} lets every read return the newest value` };
}

/**
 * Cites the last read of a cluster (a write and its reads), its write, and `bound` of the writes that must come between
 * the two. Each write comes with the operation whose return shows that it had taken effect.
 */
function explainLaggingRead(
  columns: HistoryColumns,
  { write, firstReturn, lastRead }: ValueClusters,
  { order, from, until }: ClusterZones,
  { versions, cluster }: LaggingCluster,
  bound: number,
): StalenessEvidence {
  const comesBetween = (c: number): boolean =>
    c !== INITIAL_CLUSTER && columns.call[write[c]] > from[cluster] && from[c] < until[cluster];
  const newer = Array.from(order).filter(comesBetween).slice(-bound);
  const newestWrite = write[newer.at(-1) as number];

  const read = lastRead[cluster];
  const writes = [cluster, ...newer].flatMap((c) => [write[c], firstReturn[c]]);
  const witness = sortedUniqueRows([...writes, read]);
  return { witness, reason: describeOverwrittenRead(columns, read, versions - 1, newestWrite) };
}
