import { SharedList, SharedMap } from '../../core/copy.ts';
import type { Outcome } from '../../sim/process.ts';
import type { CellValue, Mutation, Region, WalEdit } from './types.ts';

/** A JavaScript number holds any integer of 15 digits exactly. */
const INTEGER_TEXT = /^-?\d{1,15}$/;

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

/** Only an increment stores a number, and only an increment returns its result. */
const successOutcome = (value: CellValue | null): Outcome =>
  typeof value === 'number' ? { status: 'ok', value, sum: value } : { status: 'ok' };

/** Returns a mutation's outcome and the cell's new value, which applies only on success. */
export function evaluateMutation(old: CellValue | null, mutation: Mutation): readonly [Outcome, CellValue | null] {
  if (mutation.verb === 'put') {
    const { expected, value } = mutation;
    const oldText = old === null ? null : String(old);
    if (expected === undefined || expected === oldText) return [successOutcome(value), value];
    return [{ status: 'fail', error: 'checkAndMutate returned false', compared: true }, value];
  }

  // A numeric string counts as a number, since a real application would have stored it as a long.
  if (typeof old === 'string' && !INTEGER_TEXT.test(old)) {
    const error = `DoNotRetryIOException: Field is not a long, it's ${old.length} bytes wide`;
    return [{ status: 'fail', error }, old];
  }
  const sum = Number(old ?? 0) + mutation.delta;
  return [successOutcome(sum), sum];
}
