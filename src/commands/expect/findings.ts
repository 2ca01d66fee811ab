import { clipInput } from '../../core/text.ts';
import type { Value } from '../../sim/process.ts';
import { displayValue } from '../../view/operation-result.ts';
import { formatRoundedTime } from '../../view/rounded-time.ts';
import type { ResultRecord } from '../../view/view-model.ts';

// Words `AssertionResult.finding`.

/** A finding shares a row with its goal. */
const MAX_ERROR_LENGTH = 60;

export function describeReplica(node: string, isUp: boolean, key: string, value: Value): string {
  if (value === null) return isUp ? `${node} has no value for ${key}` : `${node} is down`;
  return `${node} ${isUp ? 'has' : 'is down, with'} ${key}=${displayValue(value)}`;
}

/**
 * Describes the aspect of a result that an assertion of this kind tests. Undefined if the operation
 * has no such aspect, as a write has no value to return.
 */
export function describeResult(record: ResultRecord, { kind }: { readonly kind: string }): string | undefined {
  if (record.pending === true) return 'is still waiting';
  if (kind === 'took') return `took ${formatRoundedTime(record.tookUs)}`;
  if (record.outcome !== 'ok') return describeFailure(record, kind === 'error');
  if (kind === 'acks') return record.acks === undefined ? undefined : `was confirmed by ${record.acks} of the replicas`;
  if (kind === 'row' || kind === 'rows') return undefined;
  const returned =
    record.answered === true
      ? `returned ${record.value === null ? 'no value' : displayValue(record.value ?? '')}`
      : undefined;
  if (kind === 'outcome' || kind === 'error') return returned ?? 'succeeded';
  if (record.stale === true) return `${returned}, which is stale`;
  return kind === 'stale' && record.stale === false ? `${returned}, which is not stale` : returned;
}

function describeFailure({ outcome, compared, error, kind }: ResultRecord, needsError: boolean): string {
  if (compared === true) return 'was rejected by its comparison';
  if (outcome === 'unknown') return kind === 'read' || kind === 'get' ? 'got no answer' : 'had an unknown outcome';
  return needsError && error !== undefined ? `failed: ${clipInput(error, MAX_ERROR_LENGTH)}` : 'failed';
}
