import { NEVER, OK } from '../../../history/columns.ts';
import { NO_VALUE } from '../../../history/value-dictionary.ts';
import type { CheckProgress } from '../../model.ts';
import { listElementsOf } from '../lists/versions.ts';
import { isRead, isUpdate, type TransactionHistory } from '../transaction-history.ts';

/**
 * True if `order` contains every acknowledged transaction once, and replaying it from an empty
 * store reproduces every read. The replay is independent of the search that found the order, so it
 * certifies the verdict.
 */
export function* verifySerialOrder(
  history: TransactionHistory,
  isList: Uint8Array,
  order: Int32Array,
  realTime: boolean,
): Generator<CheckProgress, boolean> {
  const { columns, txns } = history;
  if (!(yield* isComplete(history, order))) return false;
  if (realTime && !(yield* respectsRealTime(history, order))) return false;

  const registers = new Int32Array(columns.keys.length).fill(NO_VALUE);
  const lists: number[][] = Array.from({ length: columns.keys.length }, () => []);
  // The result that each list last matched, reset on append, so that repeated reads are compared
  // only once.
  const lastMatch = new Int32Array(columns.keys.length).fill(-1);

  const applyUpdate = (m: number): void => {
    const key = txns.key[m];
    if (isList[key] === 1) lists[key].push(txns.value[m]);
    else registers[key] = txns.value[m];
    lastMatch[key] = -1;
  };

  const checkRead = (m: number): boolean => {
    const key = txns.key[m];
    const code = txns.value[m];
    if (isList[key] === 0) return registers[key] === code;
    if (lastMatch[key] === code) return true;
    lastMatch[key] = code;
    return listsEqual(lists[key], listElementsOf(history, m));
  };

  for (let i = 0; i < order.length; i++) {
    if ((i & 0xfff) === 0) yield { done: i, of: order.length };
    const row = history.row[order[i]];
    const end = txns.from[row + 1];
    for (let m = txns.from[row]; m < end; m++) {
      if (isUpdate(history, m)) applyUpdate(m);
      else if (isRead(history, m) && !checkRead(m)) return false;
    }
  }
  return true;
}

function listsEqual(content: readonly number[], read: Int32Array): boolean {
  if (content.length !== read.length) return false;
  for (let i = 0; i < read.length; i++) if (content[i] !== read[i]) return false;
  return true;
}

function* isComplete(
  { count, columns, row }: TransactionHistory,
  order: Int32Array,
): Generator<CheckProgress, boolean> {
  const seen = new Uint8Array(count);
  for (let i = 0; i < order.length; i++) {
    if ((i & 0xffff) === 0) yield { done: i, of: order.length };
    const t = order[i];
    if (seen[t] !== 0) return false;
    seen[t] = 1;
  }
  for (let t = 0; t < count; t++) {
    if ((t & 0xffff) === 0) yield { done: t, of: count };
    if (seen[t] === 0 && columns.status[row[t]] === OK) return false;
  }
  return true;
}

/** True if no transaction is ordered after one that began after it ended. */
function* respectsRealTime({ call, ret }: TransactionHistory, order: Int32Array): Generator<CheckProgress, boolean> {
  let earliest = NEVER;
  for (let i = order.length - 1; i >= 0; i--) {
    if ((i & 0xffff) === 0) yield { done: order.length - i, of: order.length };
    const t = order[i];
    if (earliest < call[t]) return false;
    if (ret[t] < earliest) earliest = ret[t];
  }
  return true;
}
