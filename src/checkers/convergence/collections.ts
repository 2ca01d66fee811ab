import { type HistoryColumns, REMOVE } from '../../history/columns.ts';
import type { Finding } from '../model.ts';
import { explainUnsourcedRead } from '../shared/explanation.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import type { FinalKeyState } from './final-reads.ts';

const NO_ELEMENTS = new Int32Array(0);

/**
 * Every final read of a set or list must contain all acknowledged, unremoved elements and none that
 * was never added. All final reads must agree, for lists also in order.
 */
export function checkCollectionConvergence(
  columns: HistoryColumns,
  { acknowledged, unknown, reads }: FinalKeyState,
  ordered: boolean,
): Finding {
  const { value, effect, id, dictionary } = columns;
  const format = (code: number): string => dictionary.text(code) ?? 'nil';
  const acked = new Map<number, number>();
  const removed = new Set<number>();
  for (const row of acknowledged) if (effect[row] !== REMOVE) acked.set(value[row], row);
  for (const row of [...acknowledged, ...unknown]) if (effect[row] === REMOVE) removed.add(value[row]);
  const uncertain = new Set(unknown.map((row) => value[row]));
  const mayAdd = new Set(unknown.filter((row) => effect[row] !== REMOVE).map((row) => value[row]));
  const results = reads.map((read) => dictionary.elements(value[read]) ?? NO_ELEMENTS);
  for (const [i, elements] of results.entries()) {
    const read = reads[i];
    const present = new Set(elements);
    for (const code of present)
      if (!acked.has(code) && !mayAdd.has(code))
        return { valid: false, witness: [read], ...explainUnsourcedRead(id[read], format(code), 'added') };
    for (const [code, add] of acked)
      if (!present.has(code) && !removed.has(code))
        return {
          valid: false,
          witness: sortedUniqueRows([add, read]),
          reason: `#${id[read]} is missing ${format(code)}, which #${id[add]} had added, although all writes had ended`,
        };
  }
  // An add or remove with unknown outcome may still reach any replica, so ignore its element.
  const certain = results.map((elements) => elements.filter((code) => !uncertain.has(code)));
  const [first = NO_ELEMENTS] = certain;
  for (const [i, elements] of certain.entries()) {
    const codes = findDifference(first, elements, ordered);
    if (codes === undefined) continue;
    const [firstRead, otherRead] = [reads[0], reads[i]];
    const updates = acknowledged.filter((row) => codes.includes(value[row]));
    const [a, b] = codes as [number, number?];
    const difference =
      b === undefined ? `disagree about ${format(a)}` : `show ${format(a)} and ${format(b)} in different orders`;
    return {
      valid: false,
      witness: sortedUniqueRows([...updates, firstRead, otherRead]),
      reason: `#${id[firstRead]} and #${id[otherRead]} ${difference}, although all writes had ended`,
    };
  }
  return { valid: true };
}

/**
 * Returns an element that only one read contains, or two elements that are ordered differently.
 * Undefined if the reads agree.
 */
function findDifference(a: Int32Array, b: Int32Array, ordered: boolean): readonly number[] | undefined {
  const inA = new Set(a);
  const inB = new Set(b);
  const only = a.find((code) => !inB.has(code)) ?? b.find((code) => !inA.has(code));
  if (only !== undefined) return [only];
  if (!ordered) return undefined;
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    if (a[i] !== b[i]) return [a[i], b[i]].filter((code) => code !== undefined);
  }
  return undefined;
}
