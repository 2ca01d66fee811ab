import { clipInput } from '../../core/text.ts';
import type { Value } from '../../sim/process.ts';
import { displayValue } from '../../view/operation-result.ts';
import { formatRoundedTime } from '../../view/rounded-time.ts';
import type { ResultRecord } from '../../view/view-model.ts';

// Builds the text of `AssertionResult.finding`, which an exercise shows beside a goal (an expectation to meet) in
// place of the assertion. For example: "c has x=apple", or of an operation, "returned apple, which is stale".

/** An error is shortened, because a finding shares a row of the screen with its goal. */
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

  const returned = describeReturnedValue(record);
  if (kind === 'outcome' || kind === 'error') return returned ?? 'succeeded';
  if (record.stale === true) return `${returned}, which is stale`;
  return kind === 'stale' && record.stale === false ? `${returned}, which is not stale` : returned;
}

function describeReturnedValue({ answered, value }: ResultRecord): string | undefined {
  if (answered !== true) return undefined;
  return value === null ? 'returned no value' : `returned ${displayValue(value ?? '')}`;
}

function describeFailure({ outcome, compared, error, kind }: ResultRecord, needsError: boolean): string {
  if (compared === true) return 'was rejected by its comparison';
  if (outcome === 'unknown') return kind === 'read' || kind === 'get' ? 'got no answer' : 'had an unknown outcome';
  return needsError && error !== undefined ? `failed: ${clipInput(error, MAX_ERROR_LENGTH)}` : 'failed';
}
