import type { CheckProgress, Finding, KeyFinding } from '../model.ts';
import { undecidedAt } from '../shared/search-limits.ts';
import { describeThinAirRead, type IndexedHistory, relevantRowsOfKey } from './group-reads-by-write.ts';
import { APPEND_SEARCH_LIMIT, exceedsAppendSearchLimit } from './k-atomic-search-input.ts';

/** Inclusive lower and upper bounds on a staleness measurement. */
export interface StalenessBounds {
  readonly min: number;
  readonly max: number;
}

/**
 * The staleness of a whole history. `worstKey` is the stalest key, or -1 if none exceeds the
 * smallest possible value.
 */
export interface StalenessMeasurement extends StalenessBounds {
  readonly findings: readonly KeyFinding[];
  readonly worstKey: number;
}

/**
 * Measures each key's staleness. A read of an unwritten value is infinitely stale. Keys with string
 * appends and too many operations are left undecided.
 */
export function* measureStalenessByKey(
  history: IndexedHistory,
  floor: number,
  measure: (key: number) => Generator<CheckProgress, StalenessBounds>,
  toFinding: (key: number, range: StalenessBounds) => Finding,
): Generator<CheckProgress, StalenessMeasurement> {
  const { columns, rowsByKey, hasAppends } = history;
  const findings: KeyFinding[] = [];
  let [min, max, worstKey] = [floor, floor, -1];
  for (let key = 0; key < columns.keys.length; key++) {
    const operations = rowsByKey.from[key + 1] - rowsByKey.from[key];
    yield { done: key, of: columns.keys.length };
    if (hasAppends[key] === 1 && exceedsAppendSearchLimit(relevantRowsOfKey(history, key))) {
      findings.push({ key, operations, ...undecidedAt(APPEND_SEARCH_LIMIT) });
      continue;
    }
    const thinAirRead = history.thinAirRead[key];
    const range =
      thinAirRead >= 0 ? { min: Number.POSITIVE_INFINITY, max: Number.POSITIVE_INFINITY } : yield* measure(key);
    if (range.min > min) worstKey = key;
    min = Math.max(min, range.min);
    max = Math.max(max, range.max);
    findings.push({
      key,
      operations,
      ...(thinAirRead >= 0
        ? { valid: false as const, ...describeThinAirRead(columns, thinAirRead) }
        : toFinding(key, range)),
    });
  }
  return { findings, min, max, worstKey };
}
