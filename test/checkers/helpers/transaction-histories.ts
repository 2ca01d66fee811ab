import fc from 'fast-check';
import type { TypedHistory } from '../../../src/checkers/model.ts';
import {
  APPEND,
  FAIL,
  type HistoryColumns,
  NEVER,
  OK,
  READ,
  TXN,
  UNKNOWN,
  WRITE,
} from '../../../src/history/columns.ts';
import { NO_VALUE, ValueDictionary } from '../../../src/history/value-dictionary.ts';
import { findDataType } from './data-types.ts';

/** A read, append or write: `['r', 'x', [1, 2]]`, `['a', 'x', 3]`, `['w', 'y', 4]`. */
export type MicroOp = readonly ['r' | 'a' | 'w', string, number | null | readonly number[]];

export interface Txn {
  readonly ops: readonly MicroOp[];
  readonly status: 'ok' | 'fail' | 'unknown';
  /** Distinct ranks. `ret` is ignored if the outcome is unknown. */
  readonly call: number;
  readonly ret: number;
}

const F = { r: READ, a: APPEND, w: WRITE } as const;
const STATUS = { ok: OK, fail: FAIL, unknown: UNKNOWN } as const;

/** Builds checker input in invocation order. Each id is the row number plus 1. */
export function toTransactionHistory(type: 'list-append' | 'rw-register', txns: readonly Txn[]): TypedHistory {
  const rows = txns.toSorted((a, b) => a.call - b.call);
  const dictionary = new ValueDictionary();
  const keys = [...new Set(rows.flatMap(({ ops }) => ops.map(([, key]) => key)))];
  const ops = rows.flatMap((row) => row.ops);
  const code = (value: MicroOp[2]): number =>
    value === null
      ? NO_VALUE
      : typeof value === 'number'
        ? ValueDictionary.ofInt(value)
        : dictionary.ofCollection(value.map((each) => ValueDictionary.ofInt(each)));
  let offset = 0;
  const from = Int32Array.from([0, ...rows.map((row) => (offset += row.ops.length))]);
  const columns: HistoryColumns = {
    count: rows.length,
    ranks: rows.reduce((most, { call, ret, status }) => Math.max(most, call, status === 'unknown' ? 0 : ret), 0),
    id: Int32Array.from(rows, (_, i) => i + 1),
    line: Int32Array.from(rows, (_, i) => i + 1),
    process: Int32Array.from(rows, (_, i) => ValueDictionary.ofInt(i)),
    effect: new Uint8Array(rows.length).fill(TXN),
    status: Uint8Array.from(rows, ({ status }) => STATUS[status]),
    key: new Int32Array(rows.length),
    value: new Int32Array(rows.length),
    expected: new Int32Array(rows.length),
    call: Int32Array.from(rows, ({ call }) => call),
    ret: Int32Array.from(rows, ({ ret, status }) => (status === 'unknown' ? NEVER : ret)),
    ...{
      keys,
      dictionary,
      operationNames: new Map(),
      keyed: false,
      effects: 1 << TXN,
      collections: type === 'list-append',
      faults: [],
      notes: [],
    },
    transactions: {
      from,
      f: Uint8Array.from(ops, ([f]) => F[f]),
      key: Int32Array.from(ops, ([, key]) => keys.indexOf(key)),
      value: Int32Array.from(ops, ([, , value]) => code(value)),
    },
  };
  const dataType = findDataType(type);
  if (dataType === undefined) throw new Error(`no type ${type}`);
  return { columns, types: keys.map(() => dataType) };
}

type State = ReadonlyMap<string, readonly number[] | number | null>;

/** Returns the state after a transaction, or undefined if its reads do not match. */
function applyTransaction(before: State, { ops, status }: Txn): State | undefined {
  const state = new Map(before);
  for (const [f, key, value] of ops) {
    const now = state.get(key) ?? null;
    if (f === 'w') state.set(key, value);
    else if (f === 'a') state.set(key, [...(Array.isArray(now) ? now : []), value as number]);
    else if (status === 'ok' && JSON.stringify(normalizeEmpty(now)) !== JSON.stringify(normalizeEmpty(value)))
      return undefined;
  }
  return state;
}

function normalizeEmpty(value: MicroOp[2]): MicroOp[2] {
  return Array.isArray(value) && value.length === 0 ? null : value;
}

/**
 * Tries every serial order of the committed transactions and any subset of those with unknown
 * outcomes. With `realTime`, the order must also respect real time.
 */
export function serializabilityOracle(txns: readonly Txn[], realTime: boolean, state: State = new Map()): boolean {
  if (!txns.some(({ status }) => status === 'ok')) return true;
  return txns.some((first) => {
    if (first.status === 'fail') return false;
    const rest = txns.filter((other) => other !== first);
    if (realTime && rest.some(({ status, ret }) => status === 'ok' && ret < first.call)) return false;
    const after = applyTransaction(state, first);
    return after !== undefined && serializabilityOracle(rest, realTime, after);
  });
}

interface Plan {
  readonly ops: readonly { readonly reads: boolean; readonly key: number }[];
  readonly status: Txn['status'];
  readonly length: number;
  readonly gap: number;
  /** Determines the position in the execution order. */
  readonly turn: number;
  /** Whether the transaction commits if its outcome is unknown. */
  readonly happened: boolean;
}

const anyPlan: fc.Arbitrary<Plan> = fc.record({
  ops: fc.array(fc.record({ reads: fc.boolean(), key: fc.nat(2) }), { minLength: 1, maxLength: 4 }),
  status: fc.constantFrom(
    'ok' as const,
    'ok' as const,
    'ok' as const,
    'ok' as const,
    'unknown' as const,
    'fail' as const,
  ),
  length: fc.integer({ min: 1, max: 12 }),
  gap: fc.nat(5),
  turn: fc.nat(20),
  happened: fc.boolean(),
});

export interface TransactionHistoryOptions {
  readonly type: 'list-append' | 'rw-register';
  readonly maxTransactions: number;
  /** Whether values may be written more than once. */
  readonly repeats?: boolean;
}

/**
 * Executes random transactions serially, in an order that may violate real time, and then corrupts
 * up to two reads. This gives a mix of valid and subtly invalid histories.
 */
export function anyTransactions({
  type,
  maxTransactions,
  repeats = false,
}: TransactionHistoryOptions): fc.Arbitrary<readonly Txn[]> {
  const changes = fc.array(
    fc.record({ txn: fc.nat(maxTransactions), move: fc.nat(4), kind: fc.nat(4), with: fc.nat(9) }),
    {
      maxLength: 2,
    },
  );
  return fc
    .tuple(fc.array(anyPlan, { minLength: 1, maxLength: maxTransactions }), changes, fc.boolean())
    .map(([plans, mutations, inRealTime]) => {
      const ranks = assignRanks(plans);
      const order = plans
        .map((_, i) => i)
        .sort((a, b) => executionTime(plans, ranks, inRealTime, a) - executionTime(plans, ranks, inRealTime, b));
      const state = new Map<string, readonly number[] | number | null>();
      const done = new Map<number, MicroOp[]>();
      let fresh = 0;
      for (const i of order) {
        const { ops, status, happened } = plans[i] as Plan;
        const local = new Map(state);
        const executedOps = ops.map(({ reads, key: k }): MicroOp => {
          const key = 'xyz'[k] as string;
          const now = local.get(key) ?? null;
          if (reads) return ['r', key, status === 'ok' ? now : null];
          const value = repeats ? 1 + (++fresh % 2) : ++fresh;
          local.set(key, type === 'list-append' ? [...(Array.isArray(now) ? now : []), value] : value);
          return [type === 'list-append' ? 'a' : 'w', key, value];
        });
        done.set(i, executedOps);
        if (status === 'ok' || (status === 'unknown' && happened))
          for (const [key, value] of local) state.set(key, value);
      }
      const written = new Map<string, number[]>();
      for (const ops of done.values())
        for (const [f, key, value] of ops)
          if (f !== 'r') written.set(key, [...(written.get(key) ?? []), value as number]);
      for (const change of mutations) mutate(type, done.get(change.txn % plans.length) as MicroOp[], change, written);
      return plans.map(({ status }, i) => ({
        status,
        ops: done.get(i) as MicroOp[],
        ...(ranks[i] as { call: number; ret: number }),
      }));
    });
}

function executionTime(
  plans: readonly Plan[],
  ranks: readonly { call: number; ret: number }[],
  inRealTime: boolean,
  i: number,
): number {
  const { call, ret } = ranks[i] as { call: number; ret: number };
  const { turn } = plans[i] as Plan;
  return inRealTime ? call + ((ret - call) * turn) / 21 : turn;
}

function assignRanks(plans: readonly Plan[]): { call: number; ret: number }[] {
  let now = 0;
  const events = plans.flatMap(({ gap, length }, i) => {
    now += gap;
    return [
      { i, at: now, end: 0 },
      { i, at: now + length, end: 1 },
    ];
  });
  events.sort((a, b) => a.at - b.at || a.i - b.i);
  const rank = (i: number, end: number): number => events.findIndex((event) => event.i === i && event.end === end) + 1;
  return plans.map((_, i) => ({ call: rank(i, 0), ret: rank(i, 1) }));
}

/**
 * Corrupts a read by clearing or replacing its value, or by shortening, extending or reversing its
 * list.
 */
function mutate(
  type: TransactionHistoryOptions['type'],
  ops: MicroOp[],
  change: { move: number; kind: number; with: number },
  written: ReadonlyMap<string, readonly number[]>,
): void {
  const at = change.move % ops.length;
  const [f, key, value] = ops[at] as MicroOp;
  if (f !== 'r') return;
  // Occasionally use a value that was never written.
  const values = [...(written.get(key) ?? []), ...(change.with === 9 ? [99] : [])];
  const other = values[change.with % Math.max(1, values.length)];
  if (other === undefined) return;
  if (change.kind === 0) ops[at] = ['r', key, null];
  else if (type === 'rw-register') ops[at] = ['r', key, other];
  else {
    const list = Array.isArray(value) ? [...(value as readonly number[])] : [];
    if (change.kind === 1) ops[at] = ['r', key, list.slice(0, -1)];
    else if (change.kind === 2) ops[at] = ['r', key, [...list, other]];
    else if (change.kind === 3) ops[at] = ['r', key, list.slice(1)];
    else ops[at] = ['r', key, list.toReversed()];
  }
}

/**
 * Generates short register transactions whose reads return any value written to the key. This
 * produces many kinds of cycles but few trivial anomalies.
 */
export function anyTransactionsWithRandomReads(maxTransactions: number): fc.Arbitrary<readonly Txn[]> {
  const move = fc.record({ reads: fc.boolean(), key: fc.nat(2), from: fc.nat(6) });
  const txn = fc.record({
    moves: fc.uniqueArray(move, { minLength: 1, maxLength: 4, selector: ({ reads, key }) => `${reads} ${key}` }),
    status: fc.constantFrom('ok' as const, 'ok' as const, 'ok' as const, 'ok' as const, 'unknown' as const),
    length: fc.integer({ min: 1, max: 20 }),
    gap: fc.nat(3),
  });
  return fc.array(txn, { minLength: 2, maxLength: maxTransactions }).map((sampled) => {
    const plans = sampled.map(({ moves: ops, ...rest }) => ({
      ...rest,
      moves: ops.toSorted((a, b) => Number(b.reads) - Number(a.reads)),
    }));
    const ranks = assignRanks(
      plans.map(({ length, gap, moves: ops, status }) => ({ ops, status, length, gap, turn: 0, happened: true })),
    );
    const writers = (key: number, except: number): number[] =>
      plans.flatMap(({ moves: ops }, i) =>
        i !== except && ops.some((each) => !each.reads && each.key === key) ? [i] : [],
      );
    return plans.map(({ moves: ops, status }, i) => ({
      status,
      ops: ops.map(({ reads, key, from }): MicroOp => {
        const name = 'xyz'[key] as string;
        if (!reads) return ['w', name, i + 1];
        const sources = [-1, ...writers(key, i)];
        const source = sources[from % sources.length] as number;
        return ['r', name, source < 0 || status !== 'ok' ? null : source + 1];
      }),
      ...(ranks[i] as { call: number; ret: number }),
    }));
  });
}

/**
 * Generates a strictly serializable register history, in which each transaction takes effect at a
 * random point in its interval. Some writes are never read.
 */
export function simulateTransactions(count: number, clients: number, seed: number): readonly Txn[] {
  let state = seed;
  const random = (): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return (state >>> 8) / 0x1000000;
  };
  const events: { readonly at: number; readonly txn: number; readonly phase: 0 | 1 | 2 }[] = [];
  const free = new Array<number>(clients).fill(0);
  for (let txn = 0; txn < count; txn++) {
    const client = free.indexOf(Math.min(...free));
    const call = (free[client] as number) + random();
    const ret = call + 1 + 10 * random();
    events.push(
      { at: call, txn, phase: 0 },
      { at: call + (ret - call) * random(), txn, phase: 1 },
      { at: ret, txn, phase: 2 },
    );
    free[client] = ret;
  }
  events.sort((a, b) => a.at - b.at || a.phase - b.phase);
  const registers = new Map<string, number>();
  const done = Array.from({ length: count }, () => ({ ops: [] as MicroOp[], call: 0, ret: 0 }));
  let written = 0;
  for (const [rank, { txn, phase }] of events.entries()) {
    const current = done[txn] as (typeof done)[number];
    if (phase === 0) current.call = rank + 1;
    else if (phase === 2) current.ret = rank + 1;
    else
      for (let m = 0; m < 3; m++) {
        const key = 'tuvwxyz'[Math.floor(random() * 7)] as string;
        if (random() < 0.5) current.ops.push(['r', key, registers.get(key) ?? null]);
        else {
          registers.set(key, ++written);
          current.ops.push(['w', key, written]);
        }
      }
  }
  return done.map((txn) => ({ ...txn, status: 'ok' as const }));
}
