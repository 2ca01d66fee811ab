import { type HistoryColumns, UNKNOWN } from './columns.ts';
import { SmallIntMap } from './storage/small-int-map.ts';

/**
 * Finds two overlapping operations of one process, which make a history malformed. An operation
 * with an unknown outcome does not block its process, because the client may continue without a
 * response.
 */
export function findOverlappingOperations({
  count,
  process,
  status,
  call,
  ret,
}: HistoryColumns): { readonly row: number; readonly before: number } | undefined {
  const last = new SmallIntMap();
  for (let i = 0; i < count; i++) {
    const before = last.get(process[i]) - 1;
    if (before >= 0 && ret[before] > call[i]) return { row: i, before };
    if (status[i] !== UNKNOWN) last.set(process[i], i + 1);
  }
  return undefined;
}
