import { lowerBound } from '../../core/order.ts';
import { APPEND, type HistoryColumns } from '../../history/columns.ts';
import type { DataType } from '../data-types.ts';
import type { KeyFinding } from '../model.ts';

/**
 * Flags the keys whose string value is appended to. A read of such a key rarely returns the value
 * of a single write, so models that need a reads-from relation leave the key undecided.
 */
export function keysWithStringAppends(
  { count, effect, key, keys }: HistoryColumns,
  types: readonly DataType[],
): Uint8Array {
  const hasAppends = new Uint8Array(keys.length);
  if (types.some((type) => type.holdsStrings))
    for (let i = 0; i < count; i++)
      if (effect[i] === APPEND && types[key[i]]?.holdsStrings === true) hasAppends[key[i]] = 1;
  return hasAppends;
}

/**
 * Returns `text` if it is a prefix of one of the `observed` strings, which must be sorted. The
 * result is a slice of that string, so storing it does not copy its characters.
 */
export function findObservedPrefix(observed: readonly string[], text: string): string | undefined {
  const candidate: string | undefined = observed[lowerBound(observed, text)];
  return candidate?.startsWith(text) === true ? candidate.slice(0, text.length) : undefined;
}

export const STRING_APPENDS_UNDECIDED: Pick<KeyFinding, 'valid' | 'reason'> = {
  valid: 'undecided',
  reason: 'the history appends to strings, so a read cannot be matched to a single write',
};
