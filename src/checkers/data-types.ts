import {
  ACQUIRE,
  ADD,
  APPEND,
  CAS,
  DEQUEUE,
  ENQUEUE,
  GENERATE,
  type HistoryColumns,
  OK,
  OTHER,
  READ,
  RELEASE,
  REMOVE,
  TRANSFER,
  type TransactionColumns,
  TXN,
  WRITE,
} from '../history/columns.ts';
import { NO_VALUE } from '../history/value-dictionary.ts';

/** The type of the object stored at a key: its operations and its initial state. */
export interface DataType {
  readonly name: string;
  readonly description: string;
  readonly effects: readonly number[];
  /** True if values are strings and the empty string means nil. */
  readonly holdsStrings: boolean;
  /**
   * The shape of a read result: one value, a collection or a map of balances. `any` places no
   * constraint on it.
   */
  readonly reads: 'one' | 'collection' | 'map' | 'any';
}

const readsOne = { holdsStrings: false, reads: 'one' } as const;
const readsCollection = { holdsStrings: false, reads: 'collection' } as const;
const readsAny = { holdsStrings: false, reads: 'any' } as const;

const register: DataType = { name: 'register', description: 'read, write', effects: [READ, WRITE], ...readsOne };

/** All supported data types. If several fit a history, the first is chosen. */
export const dataTypes: readonly DataType[] = [
  register,
  { name: 'cas-register', description: 'read, write, compare-and-set', effects: [READ, WRITE, CAS], ...readsOne },
  {
    name: 'kv',
    description: 'get, put, append to a string, compare-and-set; initially ""',
    effects: [READ, WRITE, CAS, APPEND],
    holdsStrings: true,
    reads: 'one',
  },
  { name: 'counter', description: 'add a number, read the sum; initially 0', effects: [READ, ADD], ...readsOne },
  {
    name: 'set',
    description: 'add and remove an element, read all of them',
    effects: [READ, ADD, REMOVE],
    ...readsCollection,
  },
  {
    name: 'list',
    description: 'append an element, read all of them in order',
    effects: [READ, APPEND],
    ...readsCollection,
  },
  { name: 'queue', description: 'enqueue, dequeue the oldest; nil if empty', effects: [ENQUEUE, DEQUEUE], ...readsAny },
  {
    name: 'lock',
    description: 'acquire, release; fencing tokens, if recorded, must increase',
    effects: [ACQUIRE, RELEASE],
    ...readsAny,
  },
  { name: 'ids', description: 'generate a unique id', effects: [GENERATE], ...readsAny },
  {
    name: 'bank',
    description: 'transfer between accounts, read all balances',
    effects: [READ, TRANSFER],
    holdsStrings: false,
    reads: 'map',
  },
  {
    name: 'list-append',
    description: 'transactions that read lists and append to them',
    effects: [TXN],
    ...readsCollection,
  },
  { name: 'rw-register', description: 'transactions that read and write registers', effects: [TXN], ...readsOne },
];

/** How each key is used. `effects` holds a bit for each kind of operation. */
interface KeyUsage {
  readonly effects: Int32Array;
  /** Flags the keys with a successful read of a collection, and of a single non-nil value. */
  readonly collection: Uint8Array;
  readonly single: Uint8Array;
  /** Flags the keys with a successful read of a map that no write could have stored. */
  readonly map: Uint8Array;
}

/** Effects that make a key a register, which can hold a collection as one opaque value. */
const WRITES = (1 << WRITE) | (1 << CAS);

function usageOf(columns: HistoryColumns): KeyUsage {
  const { count, key, effect, status, value, keys, dictionary, collections, transactions } = columns;
  if (transactions !== undefined) return transactionUsageOf(columns, transactions);
  const effects = new Int32Array(keys.length);
  const collection = new Uint8Array(keys.length);
  const single = new Uint8Array(keys.length);
  const map = new Uint8Array(keys.length);
  for (let i = 0; i < count; i++) {
    const k = key[i];
    effects[k] = effects[k] | (1 << effect[i]);
    if (effect[i] !== READ || status[i] !== OK) continue;
    if (dictionary.entries(value[i]) !== undefined) map[k] = 1;
    else if (collections && dictionary.isCollection(value[i])) collection[k] = 1;
    else if (value[i] !== NO_VALUE) single[k] = 1;
  }
  for (let k = 0; k < keys.length; k++) {
    // In a history with collections, an append-only key that was always read as empty is also a
    // collection.
    if (collections && (effects[k] & ~(1 << READ)) === 1 << APPEND && single[k] === 0) collection[k] = 1;
    // A list that is also overwritten must not pass as a string: no type supports it.
    if ((effects[k] & WRITES) === 0 || ((effects[k] & (1 << APPEND)) !== 0 && collection[k] === 1)) continue;
    // A value that is written and read back counts as a single value, whatever its structure.
    treatAsSingleValue(collection, single, k);
    treatAsSingleValue(map, single, k);
  }
  return { effects, collection, single, map };
}

function treatAsSingleValue(collection: Uint8Array, single: Uint8Array, k: number): void {
  if (collection[k] === 1) single[k] = 1;
  collection[k] = 0;
}

/**
 * Transactions span keys, so all keys share one type: appends imply lists, and writes imply
 * registers.
 */
function transactionUsageOf(
  { count, effect, keys, dictionary }: HistoryColumns,
  { f, value }: TransactionColumns,
): KeyUsage {
  let effects = 0;
  for (let i = 0; i < count; i++) effects |= 1 << effect[i];
  const collection = new Uint8Array(1);
  const single = new Uint8Array(1);
  let writes = false;
  for (let m = 0; m < f.length; m++) {
    const code = value[m];
    if (f[m] === APPEND) collection[0] = 1;
    else if (f[m] === WRITE) writes = true;
    else if (dictionary.isCollection(code)) collection[0] = 1;
    else if (code !== 0) single[0] = 1;
  }
  if (writes) single[0] = 1;
  if (writes && !f.includes(APPEND)) collection[0] = 0;
  const forAllKeys = (flag: number): Uint8Array => new Uint8Array(keys.length).fill(flag);
  return {
    effects: new Int32Array(keys.length).fill(effects),
    collection: forAllKeys(collection[0]),
    single: forAllKeys(single[0]),
    map: forAllKeys(0),
  };
}

function bitsOf(effects: readonly number[]): number {
  return effects.reduce((bits, effect) => bits | (1 << effect), 0);
}

function fitsKey(type: DataType, usage: KeyUsage, k: number): boolean {
  if ((usage.effects[k] & ~bitsOf(type.effects)) !== 0) return false;
  if (type.reads === 'map') return usage.collection[k] === 0 && usage.single[k] === 0;
  if (usage.map[k] === 1) return false;
  if (type.reads === 'one') return usage.collection[k] === 0;
  return type.reads === 'any' || usage.single[k] === 0;
}

/** Whether every key can be of this type. */
export function fitsDataType(type: DataType, columns: HistoryColumns): boolean {
  const usage = usageOf(columns);
  return columns.keys.every((_, k) => fitsKey(type, usage, k));
}

/**
 * Infers each key's data type from its operations; undefined if no type supports them all. Prefers
 * one type that fits every key.
 */
export function inferTypes(columns: HistoryColumns): readonly (DataType | undefined)[] {
  // `get` and `put` indicate a string map, in which a missing key reads as "".
  const isStringMap =
    ['get', 'put'].some((word) => columns.operationNames.has(word)) ||
    (columns.operationNames.has('append') && !columns.collections);
  // Fast path: if the history only reads and writes single values, every key is a register.
  const hasOnlySingleValues = !isStringMap && !columns.collections && !columns.dictionary.hasMaps;
  const hasOnlyRegisterEffects = (columns.effects & ~bitsOf(register.effects)) === 0;
  if (hasOnlySingleValues && hasOnlyRegisterEffects) return columns.keys.map(() => register);
  const usage = usageOf(columns);
  const candidates = isStringMap ? [...dataTypes.filter((type) => type.holdsStrings), ...dataTypes] : dataTypes;
  const commonType = candidates.find((type) => columns.keys.every((_, k) => fitsKey(type, usage, k)));
  return columns.keys.map((_, k) => commonType ?? candidates.find((type) => fitsKey(type, usage, k)));
}

/** Two operations on one key that no data type supports together. */
export interface TypeConflict {
  readonly key: number;
  /**
   * The first operation that rules out every type, and the earliest operation that it conflicts
   * with.
   */
  readonly row: number;
  readonly before: number;
}

/**
 * Finds two conflicting operations on the first key that fits no type. Undefined if no single pair
 * is responsible, or if the history is transactional.
 */
export function findTypeConflict(columns: HistoryColumns): TypeConflict | undefined {
  if (columns.transactions !== undefined) return undefined;
  const usage = usageOf(columns);
  const key = columns.keys.findIndex((_, k) => !dataTypes.some((type) => fitsKey(type, usage, k)));
  if (key < 0) return undefined;
  const rows: number[] = [];
  for (let row = 0; row < columns.count; row++) {
    if (columns.key[row] !== key) continue;
    const before = rows.find((other) => !areCompatible(columns, other, row));
    // An unrecognized operation is not reported as a conflict.
    if (before !== undefined)
      return columns.effect[row] === OTHER || columns.effect[before] === OTHER ? undefined : { key, row, before };
    // Keep one operation per combination of operation type and result shape, which is enough to
    // find a type conflict.
    if (!rows.some((other) => typeSignatureOf(columns, other) === typeSignatureOf(columns, row))) rows.push(row);
  }
  return undefined;
}

/**
 * In a history whose transactions append to lists, finds the first register micro-operation and its
 * row.
 */
export function findRegisterOpAmongAppends({
  count,
  transactions,
  dictionary,
}: HistoryColumns): { readonly row: number; readonly m: number } | undefined {
  if (transactions?.f.includes(APPEND) !== true) return undefined;
  const { from, f, value } = transactions;
  const isRegisterOp = (m: number): boolean =>
    f[m] === WRITE || (f[m] === READ && value[m] !== NO_VALUE && !dictionary.isCollection(value[m]));
  for (let row = 0; row < count; row++)
    for (let m = from[row]; m < from[row + 1]; m++) if (isRegisterOp(m)) return { row, m };
  return undefined;
}

/** Encodes an operation's effect and the shape of its result as one number. */
function typeSignatureOf({ effect, status, value, dictionary }: HistoryColumns, row: number): number {
  const f = effect[row];
  if (f !== READ) return f * 4;
  if (status[row] !== OK || value[row] === 0) return 0;
  if (dictionary.isCollection(value[row])) return 2;
  const isMap = dictionary.entries(value[row]) !== undefined;
  return isMap ? 3 : 1;
}

function areCompatible(columns: HistoryColumns, a: number, b: number): boolean {
  const signatures = [typeSignatureOf(columns, a), typeSignatureOf(columns, b)];
  const effects = bitsOf(signatures.map((signature) => signature >> 2));
  const collection = Uint8Array.of(signatures.includes(2) ? 1 : 0);
  const single = Uint8Array.of(signatures.includes(1) ? 1 : 0);
  const map = Uint8Array.of(signatures.includes(3) ? 1 : 0);
  if ((effects & WRITES) !== 0) for (const flags of [collection, map]) treatAsSingleValue(flags, single, 0);
  return dataTypes.some((type) => fitsKey(type, { effects: Int32Array.of(effects), collection, single, map }, 0));
}
