import { errors } from './errors.ts';
import type { AttributeValue, DdbException, ItemMutation } from './types.ts';

/** Returns the item's new value, or an exception if the mutation is rejected. */
export function evaluateMutation(
  old: AttributeValue | null,
  { kind, value, expected }: Omit<ItemMutation, 'region'>,
): AttributeValue | null | DdbException {
  // The condition compares text, so `cas x 3 4` matches a number that `add` produced.
  const oldText = old === null ? null : String(old);
  if (expected !== undefined && expected !== oldText)
    return { kind: 'exception', error: errors.conditionFailed, definite: true, compared: true };
  if (kind !== 'add') return value;

  // A missing item counts as 0. So would an empty string, but that is not a number.
  const sum = Number(old ?? 0) + Number(value);
  return old === '' || Number.isNaN(sum) ? { kind: 'exception', error: errors.wrongType, definite: true } : sum;
}

export function isException(value: AttributeValue | null | DdbException): value is DdbException {
  return typeof value === 'object' && value !== null;
}
