import { Problem } from '../../core/problem.ts';
import { formatValue } from '../../lang/format.ts';
import type { CommandContext } from '../../session/command.ts';
import type { SessionState, TypeChange } from '../../session/state.ts';
import type { OperationCall, OperationSpec, ValueType } from '../../systems/system.ts';

// Cassandra fixes the type of a value in the table's schema, and Riak in the bucket's type. The simulator has neither, so
// a key's first write fixes its type. Otherwise `set n 100; add n 50` would acknowledge a deposit that no read returns.
//
// A write fixes the type unless it has failed, and a deletion clears it only once it has succeeded.

const REMEDIES: Readonly<Record<ValueType, string>> = {
  'plain value': 'use another key for a plain value',
  counter: 'a counter starts at 0 and is never set, so start one on a new key: add KEY 100',
  set: 'a set starts empty, so start one on a new key: append KEY milk',
};

/** The latest change that counts, by the outcomes so far. */
function findDecidingChange({ keyTypes, results }: SessionState, key: string): TypeChange | undefined {
  for (let change = keyTypes.get(key); change !== undefined; change = change.previous) {
    const outcome = results.get(change.op)?.outcome;
    if (change.type === undefined ? outcome === 'ok' : outcome !== 'fail') return change;
  }
  return undefined;
}

/** Refuses a write whose key has another type. */
export function refuseOtherType(
  { state }: CommandContext,
  { verb, valueType, checksType }: OperationSpec,
  { key = '' }: OperationCall,
): Problem | undefined {
  if (valueType === undefined || checksType === true) return undefined;
  const known = findDecidingChange(state, key)?.type;
  if (known === undefined || known === valueType) return undefined;
  return new Problem(
    `${formatValue(key)} is a ${known}, and ${verb} needs a ${valueType}; in ${state.system.title}, a key cannot be both`,
    REMEDIES[valueType],
  );
}

export function recordType(
  { state, n }: CommandContext,
  { valueType, clearsType }: OperationSpec,
  { key = '' }: OperationCall,
): void {
  if (valueType === undefined && clearsType !== true) return;
  const deciding = findDecidingChange(state, key);
  // A key needs no further record once a finished write has fixed its type.
  const isFixed = deciding?.type !== undefined && !state.open.has(deciding.op);
  const latest = state.keyTypes.get(key);
  if (valueType !== undefined && isFixed && (deciding === latest || deciding.type !== valueType)) return;
  state.keyTypes.set(key, { op: n, type: valueType, previous: latest });
}
