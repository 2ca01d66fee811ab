import { NEVER, READ, WRITE } from '../../../history/columns.ts';
import { ValueDictionary } from '../../../history/value-dictionary.ts';
import { dataTypes } from '../../data-types.ts';
import type { CheckProgress, TypedHistory } from '../../model.ts';
import type { TransactionAnalysis } from '../analysis.ts';
import { microOpsOf } from '../explain/format.ts';
import { selectTransactionRows } from '../subhistory.ts';
import { isRead, isUpdate } from '../transaction-history.ts';

export interface SplitHistory {
  readonly recorded: TypedHistory;
  /**
   * For each original transaction, the indices of its snapshot half and its commit half in the
   * split history. They are equal if it was not split.
   */
  readonly snapshot: Int32Array;
  readonly commit: Int32Array;
}

/**
 * A history that is serializable exactly if the given one satisfies snapshot isolation. Each
 * transaction becomes a snapshot half, which reads the keys that it does not write, and a commit
 * half, which does the rest. Each key gets a guard register, which a writer sets in its first half
 * and reads back in its second, so no other writer fits between.
 */
export function* splitTransactions({ history, isList }: TransactionAnalysis): Generator<CheckProgress, SplitHistory> {
  const { columns, txns } = history;
  const snapshot = new Int32Array(history.count);
  const commit = new Int32Array(history.count);
  const [rows, calls, returns, f, key, value]: number[][] = [[], [], [], [], [], []];
  const from = [0];
  const emit = (effect: number, k: number, code: number): void => {
    f.push(effect);
    key.push(k);
    value.push(code);
  };
  const finishHalf = (t: number, half: 0 | 1, microOps: readonly number[]): number => {
    for (const m of microOps) emit(txns.f[m], txns.key[m], txns.value[m]);
    from.push(f.length);
    calls.push(2 * history.call[t] - 1 + half);
    returns.push(history.ret[t] === NEVER ? NEVER : 2 * history.ret[t] - 1 + half);
    return rows.push(history.row[t]) - 1;
  };
  for (let t = 0; t < history.count; t++) {
    if ((t & 0x3ff) === 0) yield { done: t, of: history.count };
    const microOps = [...microOpsOf(history, t)];
    const written = new Set(microOps.filter((m) => isUpdate(history, m)).map((m) => txns.key[m]));
    const reads = microOps.filter((m) => isRead(history, m) && !written.has(txns.key[m]));
    const unsplit = written.size === 0 || reads.length === 0;
    for (const k of written) emit(WRITE, isList.length + k, ValueDictionary.ofInt(t));
    snapshot[t] = finishHalf(t, 0, unsplit ? microOps : reads);
    commit[t] = snapshot[t];
    if (unsplit) continue;
    for (const k of written) emit(READ, isList.length + k, ValueDictionary.ofInt(t));
    commit[t] = finishHalf(
      t,
      1,
      microOps.filter((m) => written.has(txns.key[m])),
    );
  }
  const keys = [...columns.keys, ...columns.keys.map((name) => `guard of ${name}`)];
  const recorded: TypedHistory = {
    columns: {
      ...selectTransactionRows(columns, rows),
      keys,
      ranks: 2 * columns.ranks,
      call: Int32Array.from(calls),
      ret: Int32Array.from(returns),
      transactions: {
        from: Int32Array.from(from),
        f: Uint8Array.from(f),
        key: Int32Array.from(key),
        value: Int32Array.from(value),
      },
    },
    types: keys.flatMap((_, k) =>
      dataTypes.filter(({ name }) => name === (isList[k] === 1 ? 'list-append' : 'rw-register')),
    ),
  };
  return { recorded, snapshot, commit };
}
