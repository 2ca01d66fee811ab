import { SharedList, SharedMap } from '../../core/copy.ts';
import type { Outcome } from '../../sim/process.ts';
import type { CellValue, Mutation, Region, WalEdit } from './types.ts';

export function regionFromEdits(edits: readonly WalEdit[]): Region {
  const region: Region = { edits: new SharedList(), rows: new SharedMap(), outcomes: new SharedMap() };
  applyEdits(region, edits);
  return region;
}

/** Applies logged edits to the region, making them visible. */
export function applyEdits({ edits, rows, outcomes }: Region, newEdits: readonly WalEdit[]): void {
  for (const edit of newEdits) {
    edits.push(edit);
    outcomes.set(edit.id, successOutcome(edit.value));
    if (edit.value === null) rows.delete(edit.key);
    else rows.set(edit.key, edit.value);
  }
}

const successOutcome = (value: CellValue | null): Outcome =>
  typeof value === 'number' ? { status: 'ok', value } : { status: 'ok' };

/** Returns a mutation's outcome and the cell's new value, which applies only on success. */
export function evaluateMutation(old: CellValue | null, mutation: Mutation): readonly [Outcome, CellValue | null] {
  if (mutation.verb === 'put') {
    const matches = mutation.expected === undefined || mutation.expected === (old === null ? null : String(old));
    return [
      matches ? successOutcome(null) : { status: 'fail', error: 'checkAndMutate returned false', compared: true },
      mutation.value,
    ];
  }
  // A numeric string counts as a number, since a real application would have stored it as a long.
  if (typeof old === 'string' && !/^-?\d{1,15}$/.test(old))
    return [
      { status: 'fail', error: `DoNotRetryIOException: Field is not a long, it's ${old.length} bytes wide` },
      old,
    ];
  const sum = Number(old ?? 0) + mutation.delta;
  return [successOutcome(sum), sum];
}
