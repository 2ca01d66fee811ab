import type { CheckProgress, Finding, KeyFinding } from '../model.ts';
import { undecidedAt } from '../shared/search-limits.ts';
import { describeThinAirRead, type IndexedHistory, relevantRowsOfKey } from './group-reads-by-write.ts';
import { APPEND_SEARCH_LIMIT, exceedsAppendSearchLimit } from './k-atomic-search-input.ts';

/** Inclusive lower and upper bounds on a staleness measurement. */
export interface StalenessBounds {
  readonly min: number;
  readonly max: number;
}

/** The staleness of a read that no bound can excuse. */
export const INFINITELY_STALE: StalenessBounds = { min: Number.POSITIVE_INFINITY, max: Number.POSITIVE_INFINITY };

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
 *
 * `floor` is the measure of a key without stale reads: 1 version, or 0 microseconds.
 */
export function* measureStalenessByKey(
  history: IndexedHistory,
  floor: number,
  measure: (key: number) => Generator<CheckProgress, StalenessBounds>,
  toFinding: (key: number, range: StalenessBounds) => Finding,
): Generator<CheckProgress, StalenessMeasurement> {
  const { columns, rowsByKey, hasAppends } = history;
  const findings: KeyFinding[] = [];
  let min = floor;
  let max = floor;
  let worstKey = -1;
  for (let key = 0; key < columns.keys.length; key++) {
    const operations = rowsByKey.from[key + 1] - rowsByKey.from[key];
    yield { done: key, of: columns.keys.length };
    if (hasAppends[key] === 1 && exceedsAppendSearchLimit(relevantRowsOfKey(history, key))) {
      findings.push({ key, operations, ...undecidedAt(APPEND_SEARCH_LIMIT) });
      continue;
    }

    let range: StalenessBounds;
    const thinAirRead = history.thinAirRead[key];
    if (thinAirRead >= 0) {
      range = INFINITELY_STALE;
      findings.push({ key, operations, valid: false, ...describeThinAirRead(columns, thinAirRead) });
    } else {
      range = yield* measure(key);
      findings.push({ key, operations, ...toFinding(key, range) });
    }

    if (range.min > min) worstKey = key;
    min = Math.max(min, range.min);
    max = Math.max(max, range.max);
  }
  return { findings, min, max, worstKey };
}
