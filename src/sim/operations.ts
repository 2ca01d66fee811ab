import type { MachineId, OpId } from '../core/ids.ts';
import type { ClientInvocation, Outcome, Value } from './process.ts';

/** An operation in progress. The client library receives this object as its `ClientInvocation`. */
export interface PendingOp extends ClientInvocation<object> {
  readonly op: OpId;
  readonly client: MachineId;
  readonly callUs: number;
  readonly callRank: number;
  /** The value written, if the client library computed it. */
  readonly wrote?: Value;
}

export interface FinishedOp extends PendingOp {
  readonly outcome: Outcome;
  readonly returnUs: number;
  readonly returnRank: number;
}

/**
 * Copies field by field, because an object spread would cost more than the rest of the operation.
 */
export function toFinishedOp(open: PendingOp, outcome: Outcome, returnUs: number, returnRank: number): FinishedOp {
  const { op, client, at, pinned, request, callUs, callRank, wrote } = open;
  const done: FinishedOp = { op, client, at, pinned, request, callUs, callRank, outcome, returnUs, returnRank };
  return wrote === undefined ? done : { ...done, wrote };
}

/** A write made by the system instead of a client, such as an expiry. */
export interface SystemWrite {
  readonly key: string;
  readonly value: Value;
  readonly node: MachineId;
  readonly atUs: number;
  readonly callRank: number;
  readonly returnRank: number;
}

/** When the value that `op` wrote expires, by the wall clock. */
export interface PendingExpiry {
  readonly op: OpId;
  readonly deadlineUs: number;
}
