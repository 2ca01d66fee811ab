import { addToGroup } from '../core/arrays.ts';
import { listOverlappedReturns } from '../history/client-sessions.ts';
import {
  CAS,
  CAS_MISMATCH,
  FAIL,
  type HistoryColumns,
  NEVER,
  OK,
  READ,
  TXN,
  UNKNOWN,
  WRITE,
} from '../history/columns.ts';
import { decodeConstraints } from '../history/constraints.ts';
import { NO_VALUE } from '../history/value-dictionary.ts';
import { isRegisterType, swapInitialValues } from './initial-values.ts';
import type { TypedHistory } from './model.ts';

// Divides each register's operations into periods. A new one starts where no operation on the key is under way, and the
// key's value is settled. That is the period's initial value. In the split history, each period is a key:
//
//     recorded                       split
//     write x 1                      write x 1
//     write x 2   (agreed 1)         write x' 2
//     read x 1                       read x' nil     nil stands for the initial value of x', which is 1
//
// A value is settled if it is agreed, or if one node has taken all the writes, and so has put them in order.
//
// In a transaction, a counter's value has two forms: the count, and the exact value that a constraint may add (see
// history/constraints.ts). For any other value, the two are the same.

/** What one row did to one key. */
export interface KeyUse {
  readonly row: number;
  readonly key: number;
  readonly reads: number[];
  readonly writes: number[];
  /** The exact values that it is known to have found, and that of each write. */
  readonly exactReads: number[];
  readonly exactWrites: number[];
  /** Set for a failed comparison, and for an increment without an exact sum. Neither shows which value it found. */
  unseen?: 'comparison' | 'sum';
}

export interface Period {
  readonly initial: number;
  readonly exactInitial: number;
  /** True if every replica had the initial value. */
  readonly isAgreed: boolean;
  readonly uses: KeyUse[];
  /** The rank from which each value can be read: the initial one, and those written. `toCodes` lists them. */
  readonly readableFrom: Map<number, number>;
}

export interface SplitHistory {
  /** It has the rows of the recorded history. A key's periods all have its name. */
  readonly recorded: TypedHistory;
  /** For each key of the recorded history, its periods in order. */
  readonly periods: readonly (readonly Period[])[];
}

export interface DividedHistory {
  /** Undefined if no key has a second period. */
  readonly split: SplitHistory | undefined;
  /** The ascending ranks of the events that can hide an earlier anomaly, as a second source of a read does. */
  readonly blurringRanks: readonly number[];
}

export function divideIntoPeriods(recorded: TypedHistory): DividedHistory {
  const { columns, types } = recorded;
  const usesByKey = listUsesByKey(columns);
  const blurring = new Set(listOverlappedReturns(columns));
  const periods = types.map((type, k) => {
    const uses = usesByKey.get(k) ?? [];
    if (!isRegisterType(type)) return [];
    noteLateSources(columns, uses, blurring);
    return uses.some(({ unseen }) => unseen === 'sum') ? [] : findPeriods(columns, uses, blurring);
  });
  const split = periods.some(({ length }) => length > 1) ? splitHistory(recorded, periods) : undefined;
  return { split, blurringRanks: [...blurring].filter((rank) => rank !== NEVER).sort((a, b) => a - b) };
}

function splitHistory({ columns, types }: TypedHistory, periods: SplitHistory['periods']): SplitHistory {
  // A key's first period keeps its index.
  const keys = [...columns.keys];
  const splitTypes = [...types];
  const initialCodes = keys.map(() => NO_VALUE);
  const exactInitial = [...initialCodes];
  const newKeys = new Map<number, number>();
  const placeOf = (row: number, k: number): number => row * types.length + k;
  for (const [k, [, ...later]] of periods.entries()) {
    for (const period of later) {
      for (const { row } of period.uses) newKeys.set(placeOf(row, k), keys.length);
      keys.push(keys[k]);
      splitTypes.push(types[k]);
      initialCodes.push(period.initial);
      exactInitial.push(period.exactInitial);
    }
  }

  const periodKey = (row: number, k: number): number => newKeys.get(placeOf(row, k)) ?? k;
  const split = { columns: { ...withKeys(columns, periodKey), keys, periodKey, exactInitial }, types: splitTypes };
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
  const indexOfKey = new Map(keys.map((name, k) => [name, k]));
  function findOrAddUse(row: number, k: number): KeyUse {
    const last = usesByKey.get(k)?.at(-1);
    if (last?.row === row) return last;
    const use = { row, key: k, reads: [], writes: [], exactReads: [], exactWrites: [] };
    addToGroup(usesByKey, k, use);
    return use;
  }
  function record(row: number, f: number, k: number, code: number): void {
    const { reads, writes, exactWrites } = findOrAddUse(row, k);
    if (f === READ && status[row] === OK) reads.push(code);
    // A transaction's aborted write can have been read.
    if (f === WRITE && (status[row] === OK || status[row] === UNKNOWN || effect[row] === TXN)) {
      writes.push(code);
      exactWrites.push(code);
    }
  }

  for (let row = 0; row < count; row++) {
    if (transactions === undefined) {
      if (effect[row] === CAS) record(row, READ, key[row], expected[row]);
      record(row, effect[row] === READ ? READ : WRITE, key[row], value[row]);
      if (status[row] === CAS_MISMATCH) findOrAddUse(row, key[row]).unseen = 'comparison';
      continue;
    }

    const start = transactions.from[row];
    const constraints = decodeConstraints(dictionary, expected[row]);
    // A constraint follows as many reads and writes as its position says.
    for (let m = start - 1; m < transactions.from[row + 1]; m++) {
      if (m >= start) record(row, transactions.f[m], transactions.key[m], transactions.value[m]);
      for (const [position, f, name, code] of constraints) {
        if (position !== m - start + 1) continue;
        const use = findOrAddUse(row, indexOfKey.get(name) as number);
        const followsWrite = m >= start && transactions.f[m] === WRITE && transactions.key[m] === use.key;
        if (f !== 'is') use.unseen = f === 'add' ? 'sum' : (use.unseen ?? 'comparison');
        else if (followsWrite) use.exactWrites[use.exactWrites.length - 1] = code;
        else if (status[row] === OK) use.exactReads.push(code);
      }
    }
  }
  return usesByKey;
}

/** One list for both forms of values. An exact value is complemented, so that it differs from every count. */
const toCodes = (counts: readonly number[], exact: readonly number[]): readonly number[] => [
  ...counts,
  ...exact.map((code) => ~code),
];

const hasWrites = ({ writes }: KeyUse): boolean => writes.length > 0;

/** Notes each write that began after a read of its value had ended. */
function noteLateSources({ call, ret }: HistoryColumns, uses: readonly KeyUse[], blurring: Set<number>): void {
  const firstReadEnds = new Map<number, number>();
  for (const { row, reads, writes } of uses) {
    for (const code of writes) {
      if ((firstReadEnds.get(code) ?? NEVER) > call[row]) continue;
      blurring.add(call[row]);
      firstReadEnds.delete(code);
    }
    for (const code of reads) firstReadEnds.set(code, Math.min(ret[row], firstReadEnds.get(code) ?? NEVER));
  }
}

/** `uses` are those of one key. */
function findPeriods(columns: HistoryColumns, uses: readonly KeyUse[], blurring: Set<number>): readonly Period[] {
  const groups = groupOverlapping(columns, uses, blurring);
  // A group without a write orders nothing. In the period before, its reads stay linked to the write that they saw.
  const older = new Set([NO_VALUE]);
  const agreed = groups.map((group) => {
    const code = group.some(hasWrites) ? findAgreedValue(columns, group, older) : undefined;
    for (const written of group.flatMap(({ writes }) => writes)) older.add(written);
    return code;
  });
  const ordered = findOrderedValues(columns, groups, agreed, blurring);
  const counts = new Map(uses.flatMap(({ writes, exactWrites }) => exactWrites.map((code, i) => [code, writes[i]])));

  const periods: Period[] = [];
  for (const [i, group] of groups.entries()) {
    const exactInitial = i === 0 ? NO_VALUE : (agreed[i] ?? ordered[i]);
    if (exactInitial !== undefined) {
      const initial = counts.get(exactInitial) ?? exactInitial;
      const readableFrom = new Map(toCodes([initial], [exactInitial]).map((code) => [code, 0]));
      periods.push({ initial, exactInitial, isAgreed: agreed[i] !== undefined, uses: [], readableFrom });
    }
    extend(columns, periods[periods.length - 1], group);

    // After a loss of data, or on a lagging replica, a read can return a value from an earlier period. Both are then one.
    for (const { row, reads, exactReads } of group) {
      const codes = toCodes(reads, exactReads);
      const hasSource = (code: number): boolean =>
        (periods[periods.length - 1].readableFrom.get(code) ?? NEVER) < columns.ret[row];
      while (periods.length > 1 && !codes.every(hasSource)) {
        const { uses: later } = periods.pop() as Period;
        extend(columns, periods[periods.length - 1], later);
        blurring.add(columns.ret[row]);
      }
    }
  }
  return periods;
}

/**
 * For each group with a write, the value before it, if one node took all the writes between two agreed values. That node
 * has ordered them, even if a replica lacks some.
 */
function findOrderedValues(
  columns: HistoryColumns,
  groups: readonly (readonly KeyUse[])[],
  agreed: readonly (number | undefined)[],
  blurring: Set<number>,
): readonly (number | undefined)[] {
  const { node, status, call } = columns;
  if (node === undefined) return [];
  const unclear = findUnclearResult(columns, groups.flat());
  if (unclear !== undefined) {
    blurring.add(columns.ret[unclear]);
    return [];
  }

  const values: (number | undefined)[] = [];
  let stretch = { start: 0, nodes: new Set<number>() };
  let latest: number | undefined;
  for (const [i, group] of groups.entries()) {
    if (agreed[i] !== undefined) stretch = { start: i, nodes: new Set() };
    values.push(stretch.nodes.size <= 1 && group.some(hasWrites) ? latest : undefined);

    const writers = group.filter((use) => hasWrites(use) && status[use.row] !== FAIL);
    for (const { row } of writers) {
      const isSecondNode = stretch.nodes.size === 1 && !stretch.nodes.has(node[row]);
      stretch.nodes.add(node[row]);
      if (!isSecondNode) continue;
      if (i > stretch.start) blurring.add(call[row]);
      values.fill(undefined, stretch.start);
    }
    if (writers.length > 0) latest = writers.length === 1 ? writers[0].exactWrites.at(-1) : undefined;
  }
  return values;
}

/**
 * The row of the first result to end that has more than one possible source. A lagging replica may have taken it from an
 * earlier period, which would not show. A write that repeats the one before it is no new source.
 */
function findUnclearResult({ call, ret }: HistoryColumns, uses: readonly KeyUse[]): number | undefined {
  let previous = toCodes([NO_VALUE], [NO_VALUE]);
  const written = new Set(previous);
  const secondWriteCalls = new Map<number, number>();
  for (const { row, writes, exactWrites } of uses) {
    for (const [i, count] of writes.entries()) {
      const codes = toCodes([count], [exactWrites[i]]);
      for (const code of codes) {
        const isRepeat = written.has(code) && !previous.includes(code);
        if (isRepeat && !secondWriteCalls.has(code)) secondWriteCalls.set(code, call[row]);
        written.add(code);
      }
      previous = codes;
    }
  }

  const isUnclear = ({ row, reads, exactReads, unseen }: KeyUse): boolean =>
    unseen !== undefined || toCodes(reads, exactReads).some((code) => (secondWriteCalls.get(code) ?? NEVER) < ret[row]);
  return uses.filter(isUnclear).sort((a, b) => ret[a.row] - ret[b.row])[0]?.row;
}

function extend({ call }: HistoryColumns, { uses, readableFrom }: Period, later: readonly KeyUse[]): void {
  for (const use of later) {
    uses.push(use);
    for (const code of toCodes(use.writes, use.exactWrites))
      if (!readableFrom.has(code)) readableFrom.set(code, call[use.row]);
  }
}

/** Between two groups, no operation on the key is under way. A write with an unknown outcome never ends. */
function groupOverlapping(
  { call, ret, status }: HistoryColumns,
  uses: readonly KeyUse[],
  blurring: Set<number>,
): readonly KeyUse[][] {
  const groups: KeyUse[][] = [];
  let end = 0;
  let writesEnd = 0;
  for (const use of uses) {
    const { row, writes } = use;
    if (call[row] > end) groups.push([]);
    // While a read is under way, its outcome is unknown, so it joins two groups only when it ends.
    else if (writes.length > 0 && call[row] > writesEnd) blurring.add(end);
    groups[groups.length - 1].push(use);
    if (writes.length > 0) writesEnd = Math.max(writesEnd, ret[row]);
    if (status[row] !== UNKNOWN || writes.length > 0) end = Math.max(end, ret[row]);
  }
  return groups;
}

/**
 * The key's agreed value at the start of the group. Once one of its writes has ended, a row may have a later one. There is
 * none if a read that began before the agreement found an `older` value, which could pass for a write of the group.
 */
function findAgreedValue(
  { agreed, call, ret, status }: HistoryColumns,
  group: readonly KeyUse[],
  older: ReadonlySet<number>,
): number | undefined {
  let firstWriteEnd = Number.POSITIVE_INFINITY;
  const earlyReads: number[] = [];
  for (const { row, key, reads, writes } of group) {
    if (call[row] > firstWriteEnd) break;
    const code = agreed?.[row]?.find(([k]) => k === key)?.[1];
    if (code !== undefined) return earlyReads.some((read) => read !== code && older.has(read)) ? undefined : code;
    earlyReads.push(...reads);
    if (writes.length > 0 && status[row] !== FAIL) firstWriteEnd = Math.min(firstWriteEnd, ret[row]);
  }
  return undefined;
}
