import type { Value } from '../../core/client-value-types.ts';
import type { MachineId } from '../../core/ids.ts';
import {
  addSetElement,
  applyCounterResets,
  assignRegister,
  type CrdtUpdate,
  clearObserved,
  counterValue,
  type DottedCrdt,
  hasElement,
  incrementCounter,
  itemsOfKind,
  latestItem,
  removeSetElement,
  setElementsOf,
} from '../../protocols/crdt.ts';
import type { CommandReply, RedisCommand } from './types.ts';

// Maps Redis's data types onto a `DottedCrdt`, in which a key can hold several kinds of item at once: register values
// (SET), each instance's share of a counter (INCRBY) and set elements (SADD). The first two make up a string: after
// SET x 5 and INCRBY x 2, the register holds 5 and the counter 2, and GET returns 7.

const WRONG_TYPE_ERROR = 'WRONGTYPE Operation against a key holding the wrong kind of value';
const NOT_AN_INTEGER_ERROR = 'ERR value is not an integer or out of range';

/** The Redis type of a key. A counter is a string. */
export function redisTypeOf(stored: DottedCrdt): 'none' | 'string' | 'set' {
  const crdt = applyCounterResets(stored);
  const strings = [...itemsOfKind(crdt, 'register'), ...itemsOfKind(crdt, 'counter')];
  if (crdt.members.isEmpty) return strings.length === 0 ? 'none' : 'string';
  if (strings.length === 0) return 'set';
  // If two instances concurrently gave the key different types, the smaller instance id wins, as
  // Redis documents for JSON.
  return strings.some(({ dot }) => dot.server <= crdt.members.firstServer) ? 'string' : 'set';
}

/** The value that GET or SMEMBERS returns. */
export function readValue(stored: DottedCrdt): Value {
  const crdt = applyCounterResets(stored);
  const type = redisTypeOf(crdt);
  if (type === 'none') return null;
  if (type === 'set') return setElementsOf(crdt);

  const assigned = latestItem(itemsOfKind(crdt, 'register'))?.value;
  if (itemsOfKind(crdt, 'counter').length === 0) return String(assigned);
  if (assigned === undefined) return counterValue(crdt);
  // Text that was set concurrently with increments hides them.
  return isInteger(String(assigned)) ? Number(assigned) + counterValue(crdt) : String(assigned);
}

function isInteger(text: string): boolean {
  return /^[+-]?\d{1,15}$/.test(text);
}

/** True for an INCRBY whose own argument is no integer. Redis checks that before it looks at the key. */
export const hasInvalidAmount = ({ name, value }: RedisCommand): boolean => name === 'INCRBY' && !isInteger(value);

/** Translates a write command into a CRDT update, or returns an error message. */
export function commandToCrdtUpdate(crdt: DottedCrdt, self: MachineId, command: RedisCommand): CrdtUpdate | string {
  if (hasInvalidAmount(command)) return NOT_AN_INTEGER_ERROR;

  const { name, value } = command;
  // SET and DEL apply to a key of any type.
  if (name === 'SET') return assignRegister(value, crdt.clock);
  if (name === 'DEL') return clearObserved(crdt.clock);

  const type = redisTypeOf(crdt);
  const requiredType = name === 'INCRBY' ? 'string' : 'set';
  if (type !== 'none' && type !== requiredType) return WRONG_TYPE_ERROR;
  if (name === 'SADD') return addSetElement(value, crdt.clock);
  if (name === 'SREM') return removeSetElement(value, crdt.clock);

  const current = readValue(crdt);
  const canIncrement = current === null || isInteger(String(current));
  return canIncrement ? incrementCounter(crdt, self, Number(value)) : NOT_AN_INTEGER_ERROR;
}

/** Builds Redis's reply to a successful write. */
export function buildReply({ name, value }: RedisCommand, before: DottedCrdt, after: DottedCrdt): CommandReply {
  const wasMember = hasElement(before, value);
  switch (name) {
    case 'INCRBY':
      return { kind: 'reply', integer: Number(readValue(after)) };
    case 'SADD':
      return { kind: 'reply', integer: wasMember ? 0 : 1 };
    case 'SREM':
      return { kind: 'reply', integer: wasMember ? 1 : 0 };
    case 'DEL':
      return { kind: 'reply', integer: redisTypeOf(before) === 'none' ? 0 : 1 };
    default:
      return { kind: 'reply' };
  }
}
