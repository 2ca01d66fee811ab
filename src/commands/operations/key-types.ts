import { Problem } from '../../core/problem.ts';
import { formatValue } from '../../lang/format.ts';
import type { CommandContext } from '../../session/command.ts';
import type { OperationCall, OperationSpec, ValueType } from '../../systems/system.ts';

// Cassandra fixes the type of a value in the table's schema, and Riak in the bucket's type. The simulator has neither, so
// a key's first write fixes its type. Otherwise `set n 100; add n 50` would acknowledge a deposit that no read returns.

const REMEDIES: Readonly<Record<ValueType, string>> = {
  'plain value': 'use another key for a plain value',
  counter: 'a counter starts at 0 and is never set, so start one on a new key: add KEY 100',
  set: 'a set starts empty, so start one on a new key: append KEY milk',
};

/** Refuses a write whose key has another type. */
export function refuseOtherType(
  { state }: CommandContext,
  { verb, valueType, checksType }: OperationSpec,
  { key = '' }: OperationCall,
): Problem | undefined {
  if (valueType === undefined || checksType === true) return undefined;
  const known = state.keyTypes.get(key);
  if (known === undefined || known === valueType) return undefined;
  return new Problem(
    `${formatValue(key)} is a ${known}, and ${verb} needs a ${valueType}; in ${state.system.title}, a key cannot be both`,
    REMEDIES[valueType],
  );
}

export function recordType(
  { state }: CommandContext,
  { valueType, clearsType }: OperationSpec,
  { key = '' }: OperationCall,
): void {
  if (clearsType === true) state.keyTypes.delete(key);
  else if (valueType !== undefined && !state.keyTypes.has(key)) state.keyTypes.set(key, valueType);
}
