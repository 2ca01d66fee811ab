import {
  CAS,
  CAS_MISMATCH,
  EFFECTS,
  type HistoryColumns,
  NEVER,
  OK,
  READ,
  TXN,
  UNKNOWN,
} from '../../src/history/columns.ts';
import { NO_VALUE, ValueDictionary } from '../../src/history/value-dictionary.ts';

/**
 * A value that was read or written: null, a scalar or a collection. Numbers are represented as
 * strings.
 */
export type OpValue = string | null | readonly string[];

/** One step of a transaction. `f` is READ, WRITE or APPEND. */
export interface MicroOp {
  readonly f: number;
  readonly key: number;
  readonly value: OpValue;
}

/**
 * An operation as a plain object. The reference definitions use this form; the checkers receive
 * encoded columns.
 */
export interface Op {
  readonly id: number;
  readonly process: number;
  readonly effect: number;
  readonly status: number;
  readonly key: number;
  readonly value: OpValue;
  readonly expected: OpValue;
  /** The rank of the invocation among all events in the history. Ranks are unique. */
  readonly call: number;
  /** The rank of the response, or NEVER if the outcome is unknown. */
  readonly ret: number;
  readonly micro: readonly MicroOp[];
}

export interface History {
  /** The name of the data type, which all keys share. */
  readonly type: string;
  /** The operations, in invocation order. */
  readonly ops: readonly Op[];
  /** True if a correct implementation produced the history, so that it must satisfy every model. */
  readonly knownValid: boolean;
}

export const KEYS = ['x', 'y', 'z'] as const;

/**
 * Maps an event rank to a timestamp. The steps are deliberately uneven, and some events share a
 * timestamp.
 */
export function rankToTimeUs(rank: number): number {
  const tick = Math.floor((rank * 2) / 3);
  return rank === NEVER ? Number.POSITIVE_INFINITY : tick * 10 + ((tick * tick) % 7);
}

export const valuesEqual = (a: OpValue, b: OpValue): boolean =>
  Array.isArray(a) && Array.isArray(b) ? a.join(' ') === b.join(' ') : a === b;

/** Keeps the matching operations, with their original ranks. */
export function filterHistory(history: History, keep: (op: Op, row: number) => boolean): History {
  return { ...history, ops: history.ops.filter(keep), knownValid: false };
}

/** Renumbers event ranks without gaps, and sorts the operations by invocation. */
export function normalizeRanks(ops: readonly Op[]): readonly Op[] {
  const events: { readonly at: number; readonly i: number }[] = [];
  for (const [i, { call, ret }] of ops.entries()) {
    events.push({ at: call, i });
    if (ret !== NEVER) events.push({ at: ret, i });
  }
  events.sort((a, b) => a.at - b.at);
  const call = new Map<number, number>();
  const ret = new Map<number, number>();
  for (const [rank, { i }] of events.entries()) (call.has(i) ? ret : call).set(i, rank + 1);
  return ops
    .map((op, i) => ({ ...op, call: call.get(i) ?? NEVER, ret: ret.get(i) ?? NEVER }))
    .sort((a, b) => a.call - b.call);
}

/**
 * Returns the history as of its first `events` events. Operations still pending then have an
 * unknown outcome, even if they fail later.
 */
export function historyPrefix(history: History, events: number): History {
  const ops = history.ops.filter(({ call }) => call <= events).map((op) => (op.ret <= events ? op : asPending(op)));
  return { ...history, ops, knownValid: false };
}

function asPending(op: Op): Op {
  const micro = op.micro.map((microOp) => (microOp.f === READ ? { ...microOp, value: null } : microOp));
  return { ...op, status: UNKNOWN, ret: NEVER, value: isValueArgument(op) ? op.value : null, micro };
}

/** Whether an operation's `value` is its argument rather than its result. */
export function isValueArgument({ effect }: Pick<Op, 'effect'>): boolean {
  const name = EFFECTS[effect];
  return !(name === 'read' || name === 'dequeue' || name === 'acquire' || name === 'generate' || name === 'txn');
}

/** Encodes a history in the checkers' columnar format, omitting unused keys. */
export function toColumns({ type, ops }: History): HistoryColumns {
  const dictionary = new ValueDictionary();
  const encode = createValueEncoder(dictionary, type);
  const usedKeys = KEYS.map((_, key) => key).filter((key) => ops.some((op) => accessesKey(op, key)));
  const ints = (select: (op: Op) => number): Int32Array => Int32Array.from(ops, select);
  const operationNames = new Map(ops.map((op) => [EFFECTS[op.effect] as string, { effect: op.effect, line: op.id }]));
  return {
    count: ops.length,
    ranks: Math.max(0, ...ops.map(({ call, ret }) => (ret === NEVER ? call : ret))),
    id: ints((op) => op.id),
    line: ints((op) => op.id),
    process: ints((op) => ValueDictionary.ofInt(op.process)),
    effect: Uint8Array.from(ops, (op) => op.effect),
    status: Uint8Array.from(ops, (op) => op.status),
    key: ints((op) => Math.max(0, usedKeys.indexOf(op.key))),
    value: ints((op) => encode(op.value)),
    expected: ints((op) => encode(op.expected)),
    call: ints((op) => op.call),
    ret: ints((op) => op.ret),
    keys: usedKeys.map((key) => KEYS[key] as string),
    dictionary,
    operationNames,
    keyed: true,
    effects: ops.reduce((bits, { effect }) => bits | (1 << effect), 0),
    collections: ops.some((op) => Array.isArray(op.value) || op.micro.some(({ value }) => Array.isArray(value))),
    ...(ops.some(({ effect }) => effect === TXN) ? { transactions: transactionsOf(ops, usedKeys, encode) } : {}),
    callUs: Float64Array.from(ops, (op) => rankToTimeUs(op.call)),
    returnUs: Float64Array.from(ops, (op) => rankToTimeUs(op.ret)),
    faults: [],
    notes: [],
  };
}

const accessesKey = (op: Op, key: number): boolean =>
  op.effect === TXN ? op.micro.some((microOp) => microOp.key === key) : op.key === key;

function createValueEncoder(texts: ValueDictionary, type: string): (value: OpValue) => number {
  const encodeScalar = (text: string): number => {
    if (/^\d+$/.test(text)) return ValueDictionary.ofInt(Number(text));
    return type === 'kv' ? texts.ofString(text) : texts.ofPrinted(text);
  };
  return (value) => {
    if (value === null) return NO_VALUE;
    if (typeof value === 'string') return encodeScalar(value);
    // Balances are encoded as a map keyed by account number.
    if (type === 'bank')
      return texts.ofMap(value.flatMap((balance, account) => [ValueDictionary.ofInt(account), encodeScalar(balance)]));
    return texts.ofCollection(value.map(encodeScalar));
  };
}

function transactionsOf(
  ops: readonly Op[],
  usedKeys: readonly number[],
  encode: (value: OpValue) => number,
): NonNullable<HistoryColumns['transactions']> {
  const from = new Int32Array(ops.length + 1);
  ops.forEach((op, i) => {
    from[i + 1] = (from[i] as number) + op.micro.length;
  });
  const micro = ops.flatMap((op) => op.micro);
  return {
    from,
    f: Uint8Array.from(micro, ({ f }) => f),
    key: Int32Array.from(micro, ({ key }) => usedKeys.indexOf(key)),
    value: Int32Array.from(micro, ({ value }) => encode(value)),
  };
}

const STATUS_NAMES = ['ok', 'fail', 'unknown', 'fail'] as const;
const MICRO_OP_NAMES: Readonly<Record<number, string>> = { 0: 'r', 1: 'w', 3: 'append' };

/** Serialises a history as JSON Lines that the CLI can read. */
export function toJsonLines({ ops }: History): string {
  return ops
    .map((op) =>
      JSON.stringify({
        process: op.process,
        f: EFFECTS[op.effect],
        ...(op.effect === TXN ? {} : { key: KEYS[op.key] }),
        value:
          op.effect === TXN
            ? op.micro.map(({ f, key, value }) => [MICRO_OP_NAMES[f], KEYS[key], toJsonValue(value)])
            : toJsonValue(op.value),
        ...(op.effect === CAS ? { expected: toJsonValue(op.expected) } : {}),
        ...(op.status === CAS_MISMATCH ? { compared: true } : {}),
        call: op.call,
        return: op.ret === NEVER ? null : op.ret,
        ...(op.status === OK ? {} : { status: STATUS_NAMES[op.status] }),
      }),
    )
    .join('\n');
}

const toJsonValue = (value: OpValue): unknown => {
  const toScalar = (text: string): unknown => (/^\d+$/.test(text) ? Number(text) : text);
  return value === null || typeof value === 'string' ? (value === null ? null : toScalar(value)) : value.map(toScalar);
};
