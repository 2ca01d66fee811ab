import { type HistoryColumns, NEVER, READ, WRITE } from '../../../history/columns.ts';
import { ValueDictionary } from '../../../history/value-dictionary.ts';
import { dataTypes } from '../../data-types.ts';
import type { CheckProgress, TypedHistory } from '../../model.ts';
import type { TransactionAnalysis } from '../analysis.ts';
import { microOpsOf } from '../explain/format.ts';
import { selectTransactionRows } from '../subhistory.ts';
import { isRead, isUpdate, type TransactionHistory } from '../transaction-history.ts';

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
 *
 * For example, transaction 7, `read x, write y`, becomes:
 *
 *     snapshot half: write guard of y = 7, read x
 *     commit half:   read guard of y = 7, write y
 *
 * A transaction that writes nothing, or reads no key besides those that it writes, stays in one piece.
 */
export function* splitTransactions({ history, isList }: TransactionAnalysis): Generator<CheckProgress, SplitHistory> {
  const { columns, txns } = history;
  const keys = [...columns.keys, ...columns.keys.map((name) => `guard of ${name}`)];
  const guardOf = (key: number): number => columns.keys.length + key;

  const halves = new HalvesBuilder(history);
  const snapshot = new Int32Array(history.count);
  const commit = new Int32Array(history.count);
  for (let t = 0; t < history.count; t++) {
    if ((t & 0x3ff) === 0) yield { done: t, of: history.count };
    const microOps = [...microOpsOf(history, t)];
    const written = new Set(microOps.filter((m) => isUpdate(history, m)).map((m) => txns.key[m]));
    const reads = microOps.filter((m) => isRead(history, m) && !written.has(txns.key[m]));
    const guardValue = ValueDictionary.ofInt(t);

    for (const key of written) halves.emit(WRITE, guardOf(key), guardValue);
    if (written.size === 0 || reads.length === 0) {
      snapshot[t] = halves.finishHalf(t, 'first', microOps);
      commit[t] = snapshot[t];
      continue;
    }
    snapshot[t] = halves.finishHalf(t, 'first', reads);

    for (const key of written) halves.emit(READ, guardOf(key), guardValue);
    const onWrittenKeys = microOps.filter((m) => written.has(txns.key[m]));
    commit[t] = halves.finishHalf(t, 'second', onWrittenKeys);
  }

  const types = keys.flatMap((_, key) => {
    const holdsList = key < isList.length && isList[key] === 1;
    return dataTypes.filter(({ name }) => name === (holdsList ? 'list-append' : 'rw-register'));
  });
  return { recorded: { columns: halves.toColumns(keys), types }, snapshot, commit };
}

/** Collects the rows of the split history, one half at a time. */
class HalvesBuilder {
  private readonly history: TransactionHistory;
  /** For each half: the row of its original transaction, and its new ranks. */
  private readonly rows: number[] = [];
  private readonly call: number[] = [];
  private readonly ret: number[] = [];
  /** The micro-operations, as in `TransactionColumns`. */
  private readonly from: number[] = [0];
  private readonly f: number[] = [];
  private readonly key: number[] = [];
  private readonly value: number[] = [];

  constructor(history: TransactionHistory) {
    this.history = history;
  }

  /** Adds a micro-operation to the current half. */
  emit(effect: number, key: number, code: number): void {
    this.f.push(effect);
    this.key.push(key);
    this.value.push(code);
  }

  /** Ends the current half of transaction `t` with copies of `microOps`, and returns its index. */
  finishHalf(t: number, half: 'first' | 'second', microOps: readonly number[]): number {
    const { txns, call, ret, row } = this.history;
    for (const m of microOps) this.emit(txns.f[m], txns.key[m], txns.value[m]);
    this.from.push(this.f.length);

    // Ranks must stay distinct, so rank r becomes 2r - 1 for the first half and 2r for the second.
    const offset = half === 'first' ? -1 : 0;
    this.call.push(2 * call[t] + offset);
    this.ret.push(ret[t] === NEVER ? NEVER : 2 * ret[t] + offset);
    this.rows.push(row[t]);
    return this.rows.length - 1;
  }

  toColumns(keys: readonly string[]): HistoryColumns {
    const { columns } = this.history;
    return {
      ...selectTransactionRows(columns, this.rows),
      keys,
      ranks: 2 * columns.ranks,
      call: Int32Array.from(this.call),
      ret: Int32Array.from(this.ret),
      transactions: {
        from: Int32Array.from(this.from),
        f: Uint8Array.from(this.f),
        key: Int32Array.from(this.key),
        value: Int32Array.from(this.value),
      },
    };
  }
}
