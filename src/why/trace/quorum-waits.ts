import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import type { WaitCondition } from '../../sim/explanation-rules.ts';
import { FIRST_ROW, NO_ROW, TRACE_AWAITS, TRACE_HEARTBEAT, TRACE_REPLIED, TRACE_SENT } from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';

// A node that waits for responses records a `WaitCondition` in the trace, and records it again whenever it changes. If
// a needs two of a, b and c to store a write, and only its own copy is stored, the condition has `need` 2, `of` a, b
// and c, and `have` a. When b responds, another row has `have` a and b. This file joins such rows into one wait.

/** One node's wait for a number of responses. */
export interface QuorumWait {
  /** The node that waits. */
  readonly proc: MachineId;
  readonly op: OpId;
  /** The trace rows that record this wait's progress, in order. */
  readonly rows: readonly number[];
  /** The condition as it was last recorded. */
  readonly need: WaitCondition;
}

/**
 * Groups the trace rows that record quorum progress by node, operation and description, in order of
 * first occurrence.
 */
export function collectQuorumWaits(run: IndexedRun, rows: readonly number[]): readonly QuorumWait[] {
  const { trace } = run.index;
  const result = new Map<string, { proc: MachineId; op: OpId; rows: number[]; need: WaitCondition }>();
  for (const row of rows) {
    if (trace.kind(row) !== TRACE_AWAITS) continue;
    const need = trace.need(row);
    const proc = trace.machine(row);
    const op = trace.op(row);
    const key = `${proc} ${op} ${need.what}`;
    const existing = result.get(key);
    if (existing === undefined) result.set(key, { proc, op, rows: [row], need });
    else {
      existing.rows.push(row);
      existing.need = need;
    }
  }
  return [...result.values()];
}

export function isQuorumMet({ need: { have, need } }: QuorumWait): boolean {
  return have.length >= need;
}

export function lastRowOfWait(wait: QuorumWait): number {
  return wait.rows.at(-1) ?? NO_ROW;
}

/**
 * Finds the messages sent to a peer for this wait. Prefers those from the handlers that recorded
 * the wait, then those of the same operation, then any sent during the wait.
 */
export function findRequestsToPeer(run: IndexedRun, wait: QuorumWait, peer: MachineId): readonly number[] {
  const { index } = run;
  const { trace } = index;
  const isRequest = (row: number): boolean =>
    trace.machine(row) === wait.proc &&
    trace.peer(row) === peer &&
    (trace.kind(row) === TRACE_SENT || trace.kind(row) === TRACE_HEARTBEAT);

  // A handler that ran before the trace began has no row.
  const handlers = new Set(wait.rows.map((row) => index.handlerOf(row)).filter((handler) => handler !== NO_ROW));
  const ofHandlers = [...handlers].flatMap((handler) => index.effectsOf(handler).filter(isRequest));
  if (ofHandlers.length > 0) return ofHandlers;

  const [first, last] = rowRangeOf(run, wait);
  const ofOperation = operationRowsOf(run, wait).filter((row) => row >= first && row <= last && isRequest(row));
  if (ofOperation.length > 0) return ofOperation;

  return index.messagesBetween(wait.proc, peer, first, last).filter((row) => trace.kind(row) !== TRACE_REPLIED);
}

/** The rows of the operation that a wait serves, if it serves one. */
function operationRowsOf({ index }: IndexedRun, { op }: QuorumWait): readonly number[] {
  return op === NO_OP ? [] : index.rowsOfOperation(op);
}

/**
 * The range of trace rows that a quorum wait covers: from the handler that first recorded it until the node records a
 * different wait for the same operation, or else to the end of the run.
 */
function rowRangeOf(run: IndexedRun, wait: QuorumWait): readonly [first: number, last: number] {
  const { trace, lastRow } = run.index;
  const [firstRecord = FIRST_ROW] = wait.rows;
  const handler = run.index.handlerOf(firstRecord);
  const nextWait = operationRowsOf(run, wait).find(
    (row) => row > lastRowOfWait(wait) && trace.kind(row) === TRACE_AWAITS && trace.machine(row) === wait.proc,
  );
  return [handler === NO_ROW ? firstRecord : handler, nextWait ?? lastRow];
}
