import {
  ACQUIRE,
  ADD,
  APPEND,
  CAS,
  CAS_MISMATCH,
  DEQUEUE,
  ENQUEUE,
  OK,
  READ,
  RELEASE,
  REMOVE,
  UNKNOWN,
  WRITE,
} from '../../../src/history/columns.ts';
import { type Op, type OpValue, valuesEqual } from '../history.ts';

/**
 * The state of one object. For a lock, this is its holder, the holder's token and the largest token
 * ever issued.
 */
export type ObjectState = OpValue | LockState;

export interface LockState {
  readonly holder: number | undefined;
  readonly token: string | null;
  readonly maxToken: number;
}

export function initialState(type: string): ObjectState {
  if (type === 'kv') return '';
  if (type === 'counter') return '0';
  if (type === 'lock') return { holder: undefined, token: null, maxToken: -1 };
  return type === 'set' || type === 'list' || type === 'queue' ? [] : null;
}

/**
 * Returns the states that can follow an operation, or none if its recorded outcome is impossible.
 * An operation with an unknown outcome is assumed to have executed.
 */
export function nextStates(type: string, state: ObjectState, op: Op): readonly ObjectState[] {
  if (type === 'lock') return nextLockStates(state as LockState, op);
  const value = state as OpValue;
  const operand = type === 'kv' && op.value === null ? '' : op.value;
  switch (op.effect) {
    case READ:
      return op.status === UNKNOWN || readMatches(type, value, operand) ? [state] : [];
    case WRITE:
      return [operand];
    case CAS: {
      const equal = valuesEqual(type === 'kv' && op.expected === null ? '' : op.expected, value);
      if (op.status === CAS_MISMATCH) return equal ? [] : [state];
      return equal ? [operand] : op.status === UNKNOWN ? [state] : [];
    }
    case APPEND:
      return type === 'kv' ? [`${value}${operand}`] : [[...listOf(value), op.value as string]];
    case ADD:
      return type === 'counter'
        ? [String(Number(value) + Number(op.value))]
        : [normalizeSet([...listOf(value), op.value as string])];
    case REMOVE:
      return [listOf(value).filter((element) => element !== op.value)];
    case ENQUEUE:
      return [[...listOf(value), op.value as string]];
    case DEQUEUE:
      return nextQueueStates(listOf(value), op);
    default:
      throw new Error(`a ${type} has no operation ${op.effect}`);
  }
}

const listOf = (value: OpValue): readonly string[] => value as readonly string[];

/**
 * Whether a read's result matches the stored value. Null counts as an empty collection or 0. A set
 * read lists each element once, in any order.
 */
function readMatches(type: string, stored: OpValue, returned: OpValue): boolean {
  if (type === 'counter') return (returned ?? '0') === stored;
  if (type !== 'list' && type !== 'set') return valuesEqual(stored, returned);
  const elements = returned === null ? [] : listOf(returned);
  return type === 'list'
    ? valuesEqual(stored, elements)
    : valuesEqual(stored, normalizeSet(elements)) && new Set(elements).size === elements.length;
}

/** Sorts and deduplicates elements so that sets can be compared. */
const normalizeSet = (value: OpValue): readonly string[] => [...new Set(value === null ? [] : listOf(value))].sort();

function nextQueueStates([head, ...rest]: readonly string[], op: Op): readonly ObjectState[] {
  const after = head === undefined ? [] : rest;
  if (op.status === UNKNOWN) return [after];
  return (head ?? null) === op.value ? [after] : [];
}

function nextLockStates(state: LockState, op: Op): readonly ObjectState[] {
  const { holder, token, maxToken } = state;
  if (op.effect === ACQUIRE) {
    if (holder !== undefined) return [];
    if (op.value === null || op.status !== OK) return [{ holder: op.process, token: null, maxToken }];
    return Number(op.value) > maxToken
      ? [{ holder: op.process, token: op.value as string, maxToken: Number(op.value) }]
      : [];
  }
  if (op.effect !== RELEASE) throw new Error('a lock is acquired and released');
  if (holder !== op.process) return [];
  if (op.value !== null && token !== null && op.value !== token) return [];
  return [{ holder: undefined, token: null, maxToken }];
}
