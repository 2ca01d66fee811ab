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
export function checkCollectionConvergence(columns: HistoryColumns, state: FinalKeyState, ordered: boolean): Finding {
  const results = state.reads.map((read) => columns.dictionary.elements(columns.value[read]) ?? NO_ELEMENTS);
  return (
    findWrongElement(columns, state, results) ?? findDisagreement(columns, state, results, ordered) ?? { valid: true }
  );
}

const formatElement = ({ dictionary }: HistoryColumns, code: number): string => dictionary.text(code) ?? 'nil';

/** Finds a read with an element that was never added, or without one that it must have. */
function findWrongElement(
  columns: HistoryColumns,
  { acknowledged, unknown, reads }: FinalKeyState,
  results: readonly Int32Array[],
): Finding | undefined {
  const { value, effect, id } = columns;
  const isAdd = (row: number): boolean => effect[row] !== REMOVE;
  const acked = new Map(acknowledged.filter(isAdd).map((row) => [value[row], row]));
  const mayAdd = new Set(unknown.filter(isAdd).map((row) => value[row]));
  const removed = new Set([...acknowledged, ...unknown].filter((row) => !isAdd(row)).map((row) => value[row]));

  for (const [i, read] of reads.entries()) {
    const present = new Set(results[i]);
    for (const code of present) {
      if (!acked.has(code) && !mayAdd.has(code)) {
        return {
          valid: false,
          witness: [read],
          ...explainUnsourcedRead(id[read], formatElement(columns, code), 'added'),
        };
      }
    }
    for (const [code, add] of acked) {
      if (!present.has(code) && !removed.has(code)) {
        return {
          valid: false,
          witness: sortedUniqueRows([add, read]),
          reason: `#${id[read]} is missing ${formatElement(columns, code)}, which #${id[add]} had added, although all writes had ended`,
        };
      }
    }
  }
  return undefined;
}

/** Compares each read with the first. */
function findDisagreement(
  columns: HistoryColumns,
  { acknowledged, unknown, reads }: FinalKeyState,
  results: readonly Int32Array[],
  ordered: boolean,
): Finding | undefined {
  const { value, id } = columns;
  // An add or remove with unknown outcome may still reach any replica, so ignore its element.
  const uncertain = new Set(unknown.map((row) => value[row]));
  const certain = results.map((elements) => elements.filter((code) => !uncertain.has(code)));

  for (const [i, elements] of certain.entries()) {
    const codes = findDifference(certain[0], elements, ordered);
    if (codes === undefined) continue;

    const [firstRead, otherRead] = [reads[0], reads[i]];
    const updates = acknowledged.filter((row) => codes.includes(value[row]));
    const [a, b] = codes.map((code) => formatElement(columns, code));
    const difference = codes.length === 1 ? `disagree about ${a}` : `show ${a} and ${b} in different orders`;
    return {
      valid: false,
      witness: sortedUniqueRows([...updates, firstRead, otherRead]),
      reason: `#${id[firstRead]} and #${id[otherRead]} ${difference}, although all writes had ended`,
    };
  }
  return undefined;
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
