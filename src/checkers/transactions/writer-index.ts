import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import { IntPairMap } from './pair-map.ts';
import { isAborted, isUpdate, type TransactionHistory } from './transaction-history.ts';

/** Maps written and appended values to the micro-operations that wrote them. */
export interface WriterIndex {
  /** The first non-aborted write of each key and value code. */
  readonly byValue: IntPairMap;
  /** The writes of aborted transactions, by key and value code. */
  readonly failed: IntPairMap;
  /** The next and the previous update of the same key in the same transaction, or -1. */
  readonly next: Int32Array;
  readonly previous: Int32Array;
  /** For each key, 1 if its written values are all distinct and none is nil. */
  readonly distinct: Uint8Array;
}

export function* indexWriters(history: TransactionHistory): Generator<CheckProgress, WriterIndex> {
  const { txns, columns } = history;
  const microOpCount = txns.f.length;
  let updates = 0;
  for (let m = 0; m < microOpCount; m++) {
    if ((m & 0xffff) === 0) yield { done: 0, of: microOpCount };
    if (isUpdate(history, m)) updates++;
  }
  const byValue = new IntPairMap(updates);
  const failed = new IntPairMap(updates);
  const next = new Int32Array(microOpCount).fill(-1);
  const previous = new Int32Array(microOpCount).fill(-1);
  const distinct = new Uint8Array(columns.keys.length).fill(1);
  const last = new Int32Array(columns.keys.length).fill(-1);
  for (let m = 0; m < microOpCount; m++) {
    if ((m & 0x3fff) === 0) yield { done: m, of: microOpCount };
    if (!isUpdate(history, m)) continue;
    const key = txns.key[m];
    const value = txns.value[m];
    if (isAborted(history, m)) {
      failed.set(key, value, m);
      continue;
    }
    const before = last[key];
    if (before >= 0 && history.rowOf[before] === history.rowOf[m]) {
      previous[m] = before;
      next[before] = m;
    }
    last[key] = m;
    // A write of nil is indistinguishable from the initial state.
    if (value === NO_VALUE || byValue.get(key, value) >= 0) distinct[key] = 0;
    else byValue.set(key, value, m);
  }
  return { byValue, failed, next, previous, distinct };
}
