import { CAS_MISMATCH, FAIL, type HistoryColumns, NEVER, OK, READ, UNKNOWN } from '../../history/columns.ts';
import type { DataType } from '../data-types.ts';
import { counterAmountsOf } from '../objects/data-types/counters.ts';
import {
  createCounterModel,
  createSequenceModel,
  createSetModel,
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
 * The input of the sequential consistency checker: the operations on all objects in call order,
 * without failed operations and unfinished reads.
 */
export interface SequentialProblem {
  readonly columns: HistoryColumns;
  readonly count: number;
  readonly rows: Int32Array;
  /**
   * Each operation's process index, and the number of completed operations that precede it in that
   * process.
   */
  readonly process: Int32Array;
  readonly position: Int32Array;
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
  const { status, effect, key } = columns;
  const includedRows: number[] = [];
  for (let i = 0; i < subset.length; i++) {
    const row = subset[i];
    if (status[row] === FAIL || (effect[row] === READ && status[row] !== OK)) continue;
    includedRows.push(row);
  }
  const count = includedRows.length;
  const processIds = new Map<number, number>();
  const chains: number[][] = [];
  const problem = {
    columns,
    count,
    rows: Int32Array.from(includedRows),
    process: new Int32Array(count),
    position: new Int32Array(count),
    completed: new Uint8Array(count),
    object: new Int32Array(count),
    local: new Int32Array(count),
  };
  const objectOf = new Map<number, number>();
  const ops: number[][] = [];
  const keys: number[] = [];
  for (let i = 0; i < count; i++) {
    const row = includedRows[i];
    const name = columns.process[row];
    const process = processIds.get(name) ?? chains.push([]) - 1;
    processIds.set(name, process);
    const chain = chains[process] as number[];
    problem.process[i] = process;
    problem.position[i] = chain.length;
    if (status[row] !== UNKNOWN) {
      problem.completed[i] = 1;
      chain.push(i);
    }
    const object = objectOf.get(key[row]) ?? keys.push(key[row]) - 1;
    objectOf.set(key[row], object);
    if (ops[object] === undefined) ops[object] = [];
    problem.object[i] = object;
    problem.local[i] = (ops[object] as number[]).push(i) - 1;
  }
  const objects = ops.map((indices, object): SequentialObject => {
    const type = types[keys[object]];
    if (type === undefined) throw new Error('every key must have a type before it is checked');
    return {
      type,
      ops: Int32Array.from(indices),
      operations: objectOperationsOf(
        columns,
        Int32Array.from(indices, (i) => includedRows[i]),
      ),
    };
  });
  return { ...problem, chains: chains.map((chain) => Int32Array.from(chain)), objects };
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
    ret: rows.map((row) => (unknown(row) ? NEVER : 1)),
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
      return createRegisterModel(operations);
  }
}
