import { decideBySearch } from '../../../src/checkers/objects/decide.ts';
import { objectHistoryOf } from '../../../src/checkers/objects/object-history.ts';
import { checkZones } from '../../../src/checkers/registers/gibbons-korach-zones.ts';
import { registerShrinkRules } from '../../../src/checkers/registers/shrink.ts';
import { withEmptyStringAsNil } from '../../../src/checkers/shared/reads-from.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import type { HistoryColumns } from '../../../src/history/columns.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { operationsToColumns } from '../../../src/history/operations-to-columns.ts';
import { findDataType } from './data-types.ts';

function toSortedColumns(history: readonly Operation[]): HistoryColumns {
  return asKeyValue(operationsToColumns(history.toSorted((a, b) => a.callRank - b.callRank)));
}

function asKeyValue(columns: HistoryColumns): HistoryColumns {
  const type = findDataType('kv');
  return type === undefined ? columns : withEmptyStringAsNil(columns, [type]);
}

/** Checks one key's operations with the general search only, bypassing the zone algorithm. */
export function checkBySearch(history: readonly Operation[]): boolean | undefined {
  const columns = toSortedColumns(history);
  return searchRows(columns, allRows(columns)).valid;
}

/** Runs the search on the given rows and counts its steps. */
export function searchRows(
  columns: HistoryColumns,
  rows: Int32Array,
): { readonly valid: boolean | undefined; readonly steps: number } {
  const budget = { steps: Number.MAX_SAFE_INTEGER };
  const { valid } = runToCompletion(decideBySearch(objectHistoryOf(asKeyValue(columns), rows), 'kv', budget));
  return { valid, steps: Number.MAX_SAFE_INTEGER - budget.steps };
}

export function allRows(columns: HistoryColumns): Int32Array {
  return Int32Array.from({ length: columns.count }, (_, i) => i);
}

/** Checks one key with the zone algorithm. Returns undefined if it does not apply. */
export function checkByZones(history: readonly Operation[]): boolean | undefined {
  const { undecided, violations } = runToCompletion(
    checkZones(operationsToColumns(history.toSorted((a, b) => a.callRank - b.callRank))),
  );
  return undecided[0] === 1 ? undefined : !violations.has(0);
}

/**
 * Drops those operations in `[from, to)`, in call order, that the shrinking rule allows to be
 * removed.
 */
export function dropRemovable(history: readonly Operation[], from: number, to: number): readonly Operation[] {
  const sorted = history.toSorted((a, b) => a.callRank - b.callRank);
  const columns = toSortedColumns(sorted);
  const rows = [...allRows(columns)];
  return registerShrinkRules(columns, { isString: true, inRealTime: true })
    .without(rows, new Set(rows.slice(from, to)))
    .map((row) => sorted[row] as Operation);
}
