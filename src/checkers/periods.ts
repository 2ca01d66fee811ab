import { addToGroup } from '../core/arrays.ts';
import { CAS, FAIL, type HistoryColumns, OK, READ, TXN, UNKNOWN, WRITE } from '../history/columns.ts';
import { decodeConstraints } from '../history/constraints.ts';
import { NO_VALUE } from '../history/value-dictionary.ts';
import { isRegisterType, swapInitialValues } from './initial-values.ts';
import type { TypedHistory } from './model.ts';

// Divides each register's operations into periods. A new one starts where no operation on the key is under way, and the
// next one has an agreed value, which is the period's initial value. In the split history, each period is a key:
//
//     recorded                       split
//     write x 1                      write x 1
//     write x 2   (agreed 1)         write x' 2
//     read x 1                       read x' nil     nil stands for the initial value of x', which is 1

/** What one row did to one key. */
export interface KeyUse {
  readonly row: number;
  readonly key: number;
  readonly reads: number[];
  readonly writes: number[];
}

export interface Period {
  readonly initial: number;
  readonly uses: KeyUse[];
  /** The initial value, and those written in the period. */
  readonly values: Set<number>;
}

export interface SplitHistory {
  /** It has the rows of the recorded history. A key's periods all have its name. */
  readonly recorded: TypedHistory;
  /** For each key of the recorded history, its periods in order. */
  readonly periods: readonly (readonly Period[])[];
}

/** Undefined if no key has a second period. */
export function splitIntoPeriods({ columns, types }: TypedHistory): SplitHistory | undefined {
  const usesByKey = listUsesByKey(columns);
  const periods = types.map((type, k) => (isRegisterType(type) ? findPeriods(columns, usesByKey.get(k) ?? []) : []));
  if (periods.every(({ length }) => length <= 1)) return undefined;

  // A key's first period keeps its index.
  const keys = [...columns.keys];
  const splitTypes = [...types];
  const initialCodes = keys.map(() => NO_VALUE);
  const newKeys = new Map<number, number>();
  const placeOf = (row: number, k: number): number => row * types.length + k;
  for (const [k, [, ...later]] of periods.entries()) {
    for (const { initial, uses } of later) {
      for (const { row } of uses) newKeys.set(placeOf(row, k), keys.length);
      keys.push(keys[k]);
      splitTypes.push(types[k]);
      initialCodes.push(initial);
    }
  }

  const periodKey = (row: number, k: number): number => newKeys.get(placeOf(row, k)) ?? k;
  const split = { columns: { ...withKeys(columns, periodKey), keys, periodKey }, types: splitTypes };
  return { recorded: { ...split, columns: swapInitialValues(split, initialCodes) }, periods };
}

function withKeys(columns: HistoryColumns, keyOf: (row: number, key: number) => number): HistoryColumns {
  const { transactions } = columns;
  if (transactions === undefined) return { ...columns, key: columns.key.map((k, row) => keyOf(row, k)) };

  const key = transactions.key.slice();
  for (let row = 0; row < columns.count; row++)
    for (let m = transactions.from[row]; m < transactions.from[row + 1]; m++) key[m] = keyOf(row, key[m]);
  return { ...columns, transactions: { ...transactions, key } };
}

function listUsesByKey(columns: HistoryColumns): ReadonlyMap<number, readonly KeyUse[]> {
  const { count, keys, effect, status, key, value, expected, transactions, dictionary } = columns;
  const usesByKey = new Map<number, KeyUse[]>();
  function findOrAddUse(row: number, k: number): KeyUse {
    const last = usesByKey.get(k)?.at(-1);
    if (last?.row === row) return last;
    const use = { row, key: k, reads: [], writes: [] };
    addToGroup(usesByKey, k, use);
    return use;
  }
  function record(row: number, f: number, k: number, code: number): void {
    const { reads, writes } = findOrAddUse(row, k);
    if (f === READ && status[row] === OK) reads.push(code);
    // A transaction's aborted write can have been read.
    if (f === WRITE && (status[row] === OK || status[row] === UNKNOWN || effect[row] === TXN)) writes.push(code);
  }

  for (let row = 0; row < count; row++) {
    if (transactions === undefined) {
      if (effect[row] === CAS) record(row, READ, key[row], expected[row]);
      record(row, effect[row] === READ ? READ : WRITE, key[row], value[row]);
      continue;
    }
    for (let m = transactions.from[row]; m < transactions.from[row + 1]; m++)
      record(row, transactions.f[m], transactions.key[m], transactions.value[m]);
    for (const [, , name] of decodeConstraints(dictionary, expected[row])) findOrAddUse(row, keys.indexOf(name));
  }
  return usesByKey;
}

/** `uses` are those of one key. */
function findPeriods(columns: HistoryColumns, uses: readonly KeyUse[]): readonly Period[] {
  const periods: Period[] = [];
  for (const group of groupOverlapping(columns, uses)) {
    const agreed = periods.length === 0 ? undefined : findAgreedValue(columns, group);
    // A group without a write orders nothing. In the period before, its reads stay linked to the write that they saw.
    const startsPeriod = agreed !== undefined && group.some(({ writes }) => writes.length > 0);
    const initial = agreed ?? NO_VALUE;
    if (startsPeriod || periods.length === 0) periods.push({ initial, uses: [], values: new Set([initial]) });
    extend(periods[periods.length - 1], group);

    // After a loss of data, a read can return a value from an earlier period. Both are then one period.
    for (const code of group.flatMap(({ reads }) => reads)) {
      while (periods.length > 1 && !periods[periods.length - 1].values.has(code)) {
        const { uses: later } = periods.pop() as Period;
        extend(periods[periods.length - 1], later);
      }
    }
  }
  return periods;
}

function extend({ uses, values }: Period, later: readonly KeyUse[]): void {
  for (const use of later) {
    uses.push(use);
    for (const code of use.writes) values.add(code);
  }
}

/** Between two groups, no operation on the key is under way. A write with an unknown outcome never ends. */
function groupOverlapping({ call, ret, status }: HistoryColumns, uses: readonly KeyUse[]): readonly KeyUse[][] {
  const groups: KeyUse[][] = [];
  let end = 0;
  for (const use of uses) {
    const { row, writes } = use;
    if (call[row] > end) groups.push([]);
    groups[groups.length - 1].push(use);
    if (status[row] !== UNKNOWN || writes.length > 0) end = Math.max(end, ret[row]);
  }
  return groups;
}

/** The key's agreed value at the start of the group. Once one of its writes has ended, a row may have a later one. */
function findAgreedValue({ agreed, call, ret, status }: HistoryColumns, group: readonly KeyUse[]): number | undefined {
  let firstWriteEnd = Number.POSITIVE_INFINITY;
  for (const { row, key, writes } of group) {
    if (call[row] > firstWriteEnd) break;
    const code = agreed?.[row]?.find(([k]) => k === key)?.[1];
    if (code !== undefined) return code;
    if (writes.length > 0 && status[row] !== FAIL) firstWriteEnd = Math.min(firstWriteEnd, ret[row]);
  }
  return undefined;
}
