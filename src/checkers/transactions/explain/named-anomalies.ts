import {
  FAIL,
  type HistoryColumns,
  isSimulatedRun,
  OK,
  READ,
  type TransactionColumns,
} from '../../../history/columns.ts';
import type { ConsistencyModel } from '../../model.ts';
import { describeValue } from '../../shared/format.ts';

// Names the anomalies that a course teaches, in the counterexample of a simulated run. Adya's names do not tell them
// apart: a lost update and write skew can both be G2-item. In each, one transaction has missed the write of another:
//
//     lost update   it then overwrote that write
//     read skew     it saw another write of the same transaction
//     write skew    the other has missed its write too, and they wrote different keys
//     stale read    that write had ended before it began

/** A committed transaction. `reads` has what it found in a key before writing it, and `writes` its last writes. */
interface Transaction {
  readonly row: number;
  readonly reads: ReadonlyMap<number, number>;
  readonly writes: ReadonlyMap<number, number>;
}

interface NamedAnomaly {
  readonly name: string;
  readonly sentence: string;
}

/** Larger counterexamples are not these anomalies. */
const MAX_WITNESS_ROWS = 12;
/** Adya's name for a cycle or a failed search, and the rest of the reason. */
const ORDER_ANOMALY = /^((?:G-single|G2-item|G1c-realtime|G0-realtime|lost-update|no-order)[\w-]*): (.*)/s;
/** A read of an aborted or intermediate write. */
const DIRTY_READ = /^(G1a|G1b):/;

/** `forbidsWriteSkew` is true for the levels of serializability. */
export function withNamedAnomalies(
  check: ConsistencyModel['check'],
  forbidsWriteSkew: boolean,
): ConsistencyModel['check'] {
  return function* (recorded, options) {
    const verdict = yield* withNamedDirtyReads(check)(recorded, options);
    const { columns } = recorded;
    const { witness = [], reason = '' } = verdict;
    const [, adyasName, evidence] = ORDER_ANOMALY.exec(reason) ?? [];
    if (adyasName === undefined || !isSimulatedRun(columns) || witness.length > MAX_WITNESS_ROWS) return verdict;

    const transactions = witness.filter((row) => columns.status[row] === OK).map((row) => summarize(columns, row));
    for (const reader of transactions) {
      for (const writer of transactions) {
        const anomaly = reader === writer ? undefined : classify(columns, transactions, reader, writer);
        if (anomaly === undefined || (anomaly.name === 'write skew' && !forbidsWriteSkew)) continue;
        // What a third transaction read is part of the proof.
        const isComplete = transactions.every((each) => each === reader || each === writer || each.reads.size === 0);
        return {
          ...verdict,
          reason: `${anomaly.name} (${adyasName}): ${anomaly.sentence}${isComplete ? '' : `; ${evidence}`}`,
        };
      }
    }
    const staleRead = adyasName.endsWith('-realtime') ? describeStaleRead(columns, transactions) : undefined;
    return staleRead === undefined ? verdict : { ...verdict, reason: `stale read (${adyasName}): ${staleRead}` };
  };
}

export function withNamedDirtyReads(check: ConsistencyModel['check']): ConsistencyModel['check'] {
  return function* (recorded, options) {
    const verdict = yield* check(recorded, options);
    if (verdict.reason === undefined || !isSimulatedRun(recorded.columns)) return verdict;
    return { ...verdict, reason: verdict.reason.replace(DIRTY_READ, 'dirty read ($1):') };
  };
}

/** Finds a read of a value that, in the whole history, was written only before a write that ended before the read began. */
function describeStaleRead(columns: HistoryColumns, transactions: readonly Transaction[]): string | undefined {
  const { id, call, ret, status, count } = columns;
  const all = Array.from({ length: count }, (_, row) => row)
    .filter((row) => status[row] !== FAIL)
    .map((row) => summarize(columns, row));
  for (const reader of transactions) {
    for (const [key, value] of reader.reads) {
      const sources = all.filter(({ row, writes }) => writes.get(key) === value && call[row] < ret[reader.row]);
      const writer = transactions.find(
        ({ row, writes }) =>
          writes.has(key) && ret[row] < call[reader.row] && sources.every((source) => ret[source.row] < call[row]),
      );
      if (writer === undefined) continue;
      const [read, written] = [value, writer.writes.get(key)].map((code) => describePair(columns, key, code));
      return `#${id[reader.row]} read ${read} although #${id[writer.row]} had written ${written} before #${id[reader.row]} began`;
    }
  }
  return undefined;
}

const describePair = (columns: HistoryColumns, key: number, code: number | undefined): string =>
  `${columns.keys[key]}=${describeValue(columns, key, code as number) ?? 'none'}`;

function summarize(columns: HistoryColumns, row: number): Transaction {
  const { from, f, key, value } = columns.transactions as TransactionColumns;
  const [reads, writes] = [new Map<number, number>(), new Map<number, number>()];
  for (let m = from[row]; m < from[row + 1]; m++) {
    if (f[m] !== READ) writes.set(key[m], value[m]);
    else if (!reads.has(key[m]) && !writes.has(key[m])) reads.set(key[m], value[m]);
  }
  return { row, reads, writes };
}

function classify(
  columns: HistoryColumns,
  all: readonly Transaction[],
  reader: Transaction,
  writer: Transaction,
): NamedAnomaly | undefined {
  const { id, ret } = columns;
  const describe = (key: number, code: number | undefined): string => describePair(columns, key, code);
  /** The keys in which `t` read a value that only transactions which committed before `u` wrote, and `u` changed. */
  const listMissed = (t: Transaction, u: Transaction): readonly number[] =>
    [...u.writes.keys()].filter((key) => {
      const isOlder = ({ row, writes }: Transaction): boolean =>
        row === t.row || writes.get(key) !== t.reads.get(key) || ret[row] < ret[u.row];
      return t.reads.has(key) && all.every(isOlder);
    });
  const describeMiss = (t: Transaction, u: Transaction, key: number): string =>
    `#${id[t.row]} read ${describe(key, t.reads.get(key))} without seeing #${id[u.row]} write ${describe(key, u.writes.get(key))}`;

  const missed = listMissed(reader, writer);
  const [first] = missed;
  if (first === undefined) return undefined;

  const overwritten = missed.find((key) => reader.writes.has(key) && ret[writer.row] < ret[reader.row]);
  if (overwritten !== undefined) {
    const own = describe(overwritten, reader.writes.get(overwritten));
    return {
      name: 'lost update',
      sentence: `${describeMiss(reader, writer, overwritten)}, and overwrote it with ${own}`,
    };
  }

  const isOnlySource = (key: number): boolean =>
    all.every((each) => (each.writes.get(key) === reader.reads.get(key)) === (each === writer));
  const seen = [...reader.reads.keys()].find(isOnlySource);
  if (seen !== undefined) {
    const other = describe(seen, writer.writes.get(seen));
    return { name: 'read skew', sentence: `${describeMiss(reader, writer, first)}, but saw it write ${other}` };
  }

  const [missedInReturn] = listMissed(writer, reader);
  if (missedInReturn === undefined || [...reader.writes.keys()].some((key) => writer.writes.has(key))) return undefined;
  const sentence = `${describeMiss(reader, writer, first)}, and ${describeMiss(writer, reader, missedInReturn)}`;
  return { name: 'write skew', sentence };
}
