import type { Validity } from '../../checkers/model.ts';
import { toJsonLine } from '../../core/text.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import type { ModelVerdict } from './verdict-by-key.ts';

/** Yields the JSON Lines report: one line per model and key, then a summary line. */
export function* verdictJsonLines(
  verdicts: readonly ModelVerdict[],
  file: string,
  columns: HistoryColumns,
): Generator<string> {
  const ids = (rows: readonly number[] | undefined): number[] | undefined =>
    rows?.map((row) => columns.id[row] as number);
  for (const { model, type, parts } of verdicts)
    for (const { key, operations, valid, witness, reason, prefix, unplaced, order } of parts)
      yield toJsonLine({
        model,
        type,
        key,
        operations,
        valid: toJsonValidity(valid),
        witness: ids(witness),
        lines: witness?.map((row) => columns.line[row]),
        reason,
        prefix,
        unplaced: ids(unplaced),
        order: ids(order),
      });
  const models = Object.fromEntries(
    verdicts.map(({ model, valid, figures }) => [
      model,
      {
        valid: toJsonValidity(valid),
        ...(figures.length === 0
          ? {}
          : { figures: Object.fromEntries(figures.map(({ name, value }) => [name, value])) }),
      },
    ]),
  );
  const operations = columns.count;
  const notes = columns.notes.length === 0 ? undefined : columns.notes;
  yield toJsonLine({ summary: true, file, operations, keys: columns.keys.length, models, format: 1, notes });
}

function toJsonValidity(valid: Validity): boolean | 'unknown' {
  return valid === 'undecided' ? 'unknown' : valid;
}
