import {
  ACQUIRE,
  ADD,
  APPEND,
  CAS,
  DEQUEUE,
  ENQUEUE,
  GENERATE,
  type HistoryColumns,
  isSimulatedRun,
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

/**
 * The evidence for each key's type, indexed by key. For example, a key with the effects `ADD` and `READ` is a counter
 * if a read returned 3 (`single`), and a set if one returned [1, 2] (`collection`).
 */
interface KeyUsage {
  /** The effects of the key's operations, as a bit set (see `bitsOf`). */
  readonly effects: Int32Array;
  /** 1 if a successful read returned a collection. */
  readonly collection: Uint8Array;
  /** 1 if a successful read returned a single value other than nil. */
  readonly single: Uint8Array;
  /** 1 if a successful read returned a map that no write could have stored. */
  readonly map: Uint8Array;
}

type ResultShape = 'collection' | 'single' | 'map';

/** Effects that make a key a register, which can hold a collection as one opaque value. */
const OVERWRITE_BITS = bitsOf([WRITE, CAS]);
const READ_BIT = bitsOf([READ]);
const APPEND_BIT = bitsOf([APPEND]);

const isText = (text: string | null): boolean => Number.isNaN(Number(text));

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
    // In a simulated run, only a set takes an `add` of text.
    if (effect[i] === ADD && isSimulatedRun(columns) && isText(dictionary.text(value[i]))) collection[k] = 1;
    if (effect[i] !== READ || status[i] !== OK) continue;
    if (dictionary.entries(value[i]) !== undefined) map[k] = 1;
    else if (collections && dictionary.isCollection(value[i])) collection[k] = 1;
    else if (value[i] !== NO_VALUE) single[k] = 1;
  }

  const usage: KeyUsage = { effects, collection, single, map };
  for (let k = 0; k < keys.length; k++) {
    // In a history with collections, an append-only key that was always read as empty is also a
    // collection.
    const isAppendOnly = (effects[k] & ~READ_BIT) === APPEND_BIT;
    if (collections && isAppendOnly && single[k] === 0) collection[k] = 1;

    // A list that is also overwritten must not pass as a string: no type supports it.
    const isOverwritten = (effects[k] & OVERWRITE_BITS) !== 0;
    const isList = (effects[k] & APPEND_BIT) !== 0 && collection[k] === 1;
    if (isOverwritten && !isList) treatReadsAsSingleValues(usage, k);
  }
  return usage;
}

/** A value that is written and read back counts as a single value, whatever its structure. */
function treatReadsAsSingleValues({ collection, single, map }: KeyUsage, k: number): void {
  if (collection[k] === 1 || map[k] === 1) single[k] = 1;
  collection[k] = 0;
  map[k] = 0;
}

/**
 * Transactions span keys, so all keys share one type: appends imply lists, and writes imply
 * registers.
 */
function transactionUsageOf(
  { count, effect, keys, dictionary, expected }: HistoryColumns,
  { f, value }: TransactionColumns,
): KeyUsage {
  let effects = 0;
  for (let i = 0; i < count; i++) effects |= 1 << effect[i];

  let hasAppend = false;
  let hasWrite = false;
  let hasCollectionRead = false;
  let hasSingleRead = false;
  for (let m = 0; m < f.length; m++) {
    if (f[m] === APPEND) hasAppend = true;
    else if (f[m] === WRITE) hasWrite = true;
    else if (dictionary.isCollection(value[m])) hasCollectionRead = true;
    else if (value[m] !== NO_VALUE) hasSingleRead = true;
  }

  // If there are writes, a collection that was read may be the value of a register.
  const hasLists = hasAppend || (hasCollectionRead && !hasWrite);
  const hasConstraints = expected.some((code) => code !== NO_VALUE);

  const forAllKeys = (flag: boolean): Uint8Array => new Uint8Array(keys.length).fill(flag ? 1 : 0);
  return {
    effects: new Int32Array(keys.length).fill(effects),
    collection: forAllKeys(hasLists),
    single: forAllKeys(hasWrite || hasSingleRead || (hasConstraints && !hasLists)),
    map: forAllKeys(false),
  };
}

/** A bit set in which bit n stands for effect n. */
function bitsOf(effects: readonly number[]): number {
  return effects.reduce((bits, effect) => bits | (1 << effect), 0);
}

function fitsKey(type: DataType, usage: KeyUsage, k: number): boolean {
  const hasUnsupportedEffect = (usage.effects[k] & ~bitsOf(type.effects)) !== 0;
  if (hasUnsupportedEffect) return false;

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
  /** The first operation that conflicts with an earlier one, and the earliest operation that it conflicts with. */
  readonly row: number;
  readonly earlierRow: number;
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

  // One operation for each combination of effect and result shape, which is enough to find a conflict.
  const representatives: number[] = [];
  for (let row = 0; row < columns.count; row++) {
    if (columns.key[row] !== key) continue;
    const earlierRow = representatives.find((other) => !areCompatible(columns, other, row));
    if (earlierRow !== undefined) {
      const isUnrecognized = columns.effect[row] === OTHER || columns.effect[earlierRow] === OTHER;
      return isUnrecognized ? undefined : { key, row, earlierRow };
    }
    if (!representatives.some((other) => areAlike(columns, other, row))) representatives.push(row);
  }
  return undefined;
}

/** The shape of the value that a successful read returned. Undefined for nil, and for any other operation. */
function resultShapeOf({ effect, status, value, dictionary }: HistoryColumns, row: number): ResultShape | undefined {
  if (effect[row] !== READ || status[row] !== OK || value[row] === NO_VALUE) return undefined;
  if (dictionary.isCollection(value[row])) return 'collection';
  return dictionary.entries(value[row]) === undefined ? 'single' : 'map';
}

function areAlike(columns: HistoryColumns, a: number, b: number): boolean {
  return columns.effect[a] === columns.effect[b] && resultShapeOf(columns, a) === resultShapeOf(columns, b);
}

/** True if some type fits a key that has just these two operations. */
function areCompatible(columns: HistoryColumns, a: number, b: number): boolean {
  const shapes = [resultShapeOf(columns, a), resultShapeOf(columns, b)];
  const effects = bitsOf([columns.effect[a], columns.effect[b]]);
  const usage: KeyUsage = {
    effects: Int32Array.of(effects),
    collection: Uint8Array.of(shapes.includes('collection') ? 1 : 0),
    single: Uint8Array.of(shapes.includes('single') ? 1 : 0),
    map: Uint8Array.of(shapes.includes('map') ? 1 : 0),
  };
  if ((effects & OVERWRITE_BITS) !== 0) treatReadsAsSingleValues(usage, 0);
  return dataTypes.some((type) => fitsKey(type, usage, 0));
}

/** One read, write or append of a transaction: the transaction's row, and an index into `TransactionColumns`. */
export interface MicroOperation {
  readonly row: number;
  readonly index: number;
}

/** In a history whose transactions append to lists, finds the first write, or read of a single value. */
export function findRegisterOpAmongAppends({
  count,
  transactions,
  dictionary,
}: HistoryColumns): MicroOperation | undefined {
  if (transactions?.f.includes(APPEND) !== true) return undefined;
  const { from, f, value } = transactions;
  const isRegisterOp = (m: number): boolean =>
    f[m] === WRITE || (f[m] === READ && value[m] !== NO_VALUE && !dictionary.isCollection(value[m]));
  for (let row = 0; row < count; row++) {
    for (let m = from[row]; m < from[row + 1]; m++) if (isRegisterOp(m)) return { row, index: m };
  }
  return undefined;
}
