import { NO_OP } from '../core/ids.ts';
import { compareCodeUnits } from '../core/order.ts';
import type { Operation, OperationEffect } from '../history/operation.ts';
import type { FinishedOp, SystemWrite } from '../sim/operations.ts';
import type { Value } from '../sim/process.ts';
import type { PendingOperation, SessionState } from './state.ts';

const EFFECTS: Readonly<Record<string, OperationEffect>> = {
  read: 'read',
  write: 'write',
  merge: 'write',
  delete: 'write',
  cas: 'cas',
  add: 'add',
  append: 'append',
  // Sets and counters share the effect `add`; the type of the added value distinguishes them.
  insert: 'add',
  remove: 'remove',
};

export const isWriteKind = (kind: string): boolean => kind !== 'read' && kind in EFFECTS;

/**
 * A mutable record, filled in field by field. A hunt creates millions of records, and a spread per
 * optional field would cost more than simulating the operation.
 */
export type Draft<T> = { -readonly [K in keyof T]: T[K] };

/**
 * Converts a client operation to its history entry. Returns undefined for administrative commands.
 */
export function toHistoryOperation(
  state: SessionState,
  pending: PendingOperation,
  done: FinishedOp | undefined,
): Operation | undefined {
  const effect = EFFECTS[pending.call.kind];
  const open = state.world.open.get(pending.op);
  const invocation = done ?? open;
  if (effect === undefined || pending.call.key === undefined || invocation === undefined) return undefined;
  // The merged value has not been sent yet, so the operation cannot have taken effect.
  if (pending.call.kind === 'merge' && invocation.wrote === undefined) return undefined;

  const outcome = done?.outcome;
  const status = outcome?.status ?? 'unknown';
  const returned = status === 'unknown' ? undefined : done;
  const node = outcome?.node ?? invocation.at;
  const union = outcome?.siblings === true ? unionOf(outcome.value) : undefined;
  const value = effect === 'read' ? (union ?? outcome?.value) : (invocation.wrote ?? pending.call.value);
  const operation: Draft<Operation> = {
    id: pending.op,
    process: pending.process,
    client: pending.client,
    node,
    effect,
    // An auxiliary machine is a separate store, so its keys get the suffix `@name`.
    key: node < state.servers.length ? pending.call.key : `${pending.call.key}@${state.name(node)}`,
    value: value ?? null,
    status,
    callRank: invocation.callRank,
    returnRank: returned?.returnRank ?? Number.POSITIVE_INFINITY,
    callUs: invocation.callUs,
    returnUs: returned?.returnUs ?? Number.POSITIVE_INFINITY,
  };

  if (pending.call.expected !== undefined) operation.expected = pending.call.expected;
  if (outcome?.siblings === true && union === undefined) operation.siblings = true;
  if (done === undefined) operation.pending = true;
  if (outcome?.compared === true) operation.compared = true;
  if (effect === 'add' && typeof outcome?.value === 'number') operation.sum = outcome.value;
  return operation;
}

/**
 * A read of set-valued siblings observes their union. Returns undefined if the siblings are not
 * sets.
 */
function unionOf(siblings: Value | undefined): readonly string[] | undefined {
  return Array.isArray(siblings) && siblings.every(Array.isArray)
    ? [...new Set<string>(siblings.flat())].sort(compareCodeUnits)
    : undefined;
}

/** Client name for writes made by the system itself, such as key expiry. */
export const SYSTEM_CLIENT = 'system';

export function toSystemWrite({ key, value, node, atUs, callRank, returnRank }: SystemWrite): Operation {
  const identity = { id: NO_OP, process: SYSTEM_CLIENT, client: SYSTEM_CLIENT, node };
  return { ...identity, effect: 'write', key, value, status: 'ok', callRank, returnRank, callUs: atUs, returnUs: atUs };
}

/** The history so far in order of invocation, including pending operations. */
export function operationHistoryOf(state: SessionState): readonly Operation[] {
  return captureOperations(state)();
}

/** Returns a function that lists the operations as they are now, however the state continues. */
export function captureOperations(state: SessionState): () => readonly Operation[] {
  const { history } = state;
  const { length } = history;
  const open = [...state.open.values()].flatMap((pending) =>
    pending.txn === undefined ? (toHistoryOperation(state, pending, undefined) ?? []) : [],
  );
  const transactions = [...state.transactions.map.values()].filter(({ parts }) => parts?.length !== 0);
  return () => [...history.slice(0, length), ...open, ...transactions].sort((a, b) => a.callRank - b.callRank);
}
