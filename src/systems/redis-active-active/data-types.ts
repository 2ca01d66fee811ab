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
  if (type !== 'string') return type === 'none' ? null : setElementsOf(crdt);
  const assigned = latestItem(itemsOfKind(crdt, 'register'))?.value;
  if (itemsOfKind(crdt, 'counter').length === 0) return String(assigned);
  if (assigned === undefined) return counterValue(crdt);
  return isInteger(String(assigned)) ? Number(assigned) + counterValue(crdt) : String(assigned);
}

function isInteger(text: string): boolean {
  return /^[+-]?\d{1,15}$/.test(text);
}

/** Translates a write command into a CRDT update, or returns an error message. */
export function commandToCrdtUpdate(
  crdt: DottedCrdt,
  self: MachineId,
  { name, value }: RedisCommand,
): CrdtUpdate | string {
  const type = redisTypeOf(crdt);
  const wanted = name === 'INCRBY' ? 'string' : 'set';
  switch (name) {
    case 'SET':
      return assignRegister(value, crdt.clock);
    case 'DEL':
      return clearObserved(crdt.clock);
    default:
      if (type !== 'none' && type !== wanted) return WRONG_TYPE_ERROR;
  }
  if (name === 'SADD') return addSetElement(value, crdt.clock);
  if (name === 'SREM') return removeSetElement(value, crdt.clock);
  const stored = readValue(crdt);
  return isInteger(value) && (stored === null || isInteger(String(stored)))
    ? incrementCounter(crdt, self, Number(value))
    : NOT_AN_INTEGER_ERROR;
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
