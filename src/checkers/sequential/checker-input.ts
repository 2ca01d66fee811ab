import { CAS_MISMATCH, FAIL, type HistoryColumns, NEVER, OK, READ, UNKNOWN } from '../../history/columns.ts';
import type { DataType } from '../data-types.ts';
import { counterAmountsOf } from '../objects/data-types/counters.ts';
import {
  createCounterModel,
  createSequenceModel,
  createSetModel,
  Interner,
} from '../objects/data-types/sequential-specifications.ts';
import type { ObjectOperations } from '../objects/object-history.ts';
import type { SequenceInterner } from '../objects/search/sequence-interner.ts';
import type { ObjectModel } from '../objects/sequential-specification.ts';
import { createRegisterModel } from '../registers/model.ts';
import type { SearchMemory } from '../shared/search-limits.ts';

/** One object in a sequential consistency problem: its type and its operations. */
export interface SequentialObject {
  readonly type: DataType;
  readonly operations: ObjectOperations;
  /** The problem-wide index of each of the object's operations. */
  readonly ops: Int32Array;
}

/**
 * The input of the sequential consistency checker: the operations on all objects in call order, without failed
 * operations and unfinished reads. Operations, processes and objects are each numbered from 0.
 *
 * For `write x` and `write y` by one process and then `read x` by another, `process` is [0, 0, 1], `position` is
 * [0, 1, 0], `chains` is [[0, 1], [2]], `object` is [0, 1, 0] and `local` is [0, 0, 1].
 */
export interface SequentialProblem {
  readonly columns: HistoryColumns;
  readonly count: number;
  /** Each operation's row in `columns`. */
  readonly rows: Int32Array;
  /**
   * Each operation's process index, and the number of completed operations that precede it in that
   * process.
   */
  readonly process: Int32Array;
  readonly position: Int32Array;
  /**
   * 0 if the outcome is unknown. Such an operation need not take effect, and its process's later ones do not wait for
   * it.
   */
  readonly completed: Uint8Array;
  /** The completed operations of each process, in program order. */
  readonly chains: readonly Int32Array[];
  readonly objects: readonly SequentialObject[];
  /** Each operation's object, and its index within that object. */
  readonly object: Int32Array;
  readonly local: Int32Array;
}

export function buildSequentialProblem(
  columns: HistoryColumns,
  types: readonly DataType[],
  subset: ArrayLike<number>,
): SequentialProblem {
  const { status, effect } = columns;
  const includedRows: number[] = [];
  for (let i = 0; i < subset.length; i++) {
    const row = subset[i];
    if (status[row] === FAIL || (effect[row] === READ && status[row] !== OK)) continue;
    includedRows.push(row);
  }

  const rows = Int32Array.from(includedRows);
  return {
    columns,
    count: rows.length,
    rows,
    ...groupByProcess(columns, rows),
    ...groupByObject(columns, types, rows),
  };
}

function groupByProcess(
  columns: HistoryColumns,
  rows: Int32Array,
): Pick<SequentialProblem, 'process' | 'position' | 'completed' | 'chains'> {
  const process = new Int32Array(rows.length);
  const position = new Int32Array(rows.length);
  const completed = new Uint8Array(rows.length);
  const processIds = new Interner<number>();
  const chains: number[][] = [];
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i];
    process[i] = processIds.intern(columns.process[row]);
    chains[process[i]] ??= [];
    const chain = chains[process[i]];
    position[i] = chain.length;
    if (columns.status[row] !== UNKNOWN) {
      completed[i] = 1;
      chain.push(i);
    }
  }
  return { process, position, completed, chains: chains.map((chain) => Int32Array.from(chain)) };
}

function groupByObject(
  columns: HistoryColumns,
  types: readonly DataType[],
  rows: Int32Array,
): Pick<SequentialProblem, 'objects' | 'object' | 'local'> {
  const object = new Int32Array(rows.length);
  const local = new Int32Array(rows.length);
  const keys = new Interner<number>();
  const opsByObject: number[][] = [];
  for (let i = 0; i < rows.length; i++) {
    object[i] = keys.intern(columns.key[rows[i]]);
    opsByObject[object[i]] ??= [];
    const ops = opsByObject[object[i]];
    local[i] = ops.length;
    ops.push(i);
  }

  const objects = opsByObject.map((ops, n): SequentialObject => {
    const type = types[keys.values[n]];
    if (type === undefined) throw new Error('every key must have a type before it is checked');
    const objectRows = Int32Array.from(ops, (i) => rows[i]);
    return { type, ops: Int32Array.from(ops), operations: objectOperationsOf(columns, objectRows) };
  });
  return { objects, object, local };
}

function objectOperationsOf(
  { status, effect, value, expected, process, dictionary }: HistoryColumns,
  rows: Int32Array,
): ObjectOperations {
  const unknown = (row: number): boolean => status[row] === UNKNOWN;
  return {
    count: rows.length,
    texts: dictionary,
    effect: Uint8Array.from(rows, (row) => effect[row]),
    value: rows.map((row) => value[row]),
    expected: rows.map((row) => expected[row]),
    process: rows.map((row) => process[row]),
    // Real time is ignored, so any rank will do for a return.
    ret: rows.map((row) => (unknown(row) ? NEVER : 1)),
    // 1 for a compare-and-set whose comparison failed.
    unequal: Uint8Array.from(rows, (row) => (status[row] === CAS_MISMATCH ? 1 : 0)),
  };
}

/** Creates the sequential specification for an object's data type. */
export function createObjectModel(
  { type, operations }: SequentialObject,
  memory: SearchMemory,
  sequences: SequenceInterner,
): ObjectModel {
  switch (type.name) {
    case 'counter':
      return createCounterModel(operations, counterAmountsOf(operations), memory);
    case 'set':
      return createSetModel(operations, memory);
    case 'list':
    case 'queue':
      return createSequenceModel(operations, sequences);
    default:
      // `register`, `cas-register` and `kv`.
      return createRegisterModel(operations);
  }
}
