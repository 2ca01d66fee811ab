import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import type { WaitCondition } from '../../sim/explanation-rules.ts';
import { TRACE_AWAITS, TRACE_HEARTBEAT, TRACE_REPLIED, TRACE_SENT } from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';

/** One node's wait for a number of responses. `need` holds the most recently recorded progress. */
export interface QuorumWait {
  readonly proc: MachineId;
  readonly op: OpId;
  /** The trace rows that record this wait's progress, in order. */
  readonly rows: readonly number[];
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

export function isQuorumMet(wait: QuorumWait): boolean {
  return wait.need.have.length >= wait.need.need;
}

export function lastRowOfWait(wait: QuorumWait): number {
  return wait.rows.at(-1) ?? 0;
}

/**
 * Finds the messages sent to a peer for this wait. Prefers those from the handlers that recorded
 * the wait, then those of the same operation, then any sent during the wait.
 */
export function findRequestsToPeer(run: IndexedRun, wait: QuorumWait, peer: MachineId): readonly number[] {
  const { index } = run;
  const { trace } = index;
  const isTo = (row: number): boolean =>
    trace.machine(row) === wait.proc &&
    trace.peer(row) === peer &&
    (trace.kind(row) === TRACE_SENT || trace.kind(row) === TRACE_HEARTBEAT);
  const handlers = new Set(wait.rows.map((row) => index.handlerOf(row)));
  handlers.delete(0);
  const direct = [...handlers].flatMap((handler) => index.effectsOf(handler).filter(isTo));
  if (direct.length > 0) return direct;
  const [first, last] = rowRangeOf(run, wait);
  const forOperation =
    wait.op === NO_OP ? [] : index.rowsOfOperation(wait.op).filter((row) => row >= first && row <= last && isTo(row));
  if (forOperation.length > 0) return forOperation;
  return index.messagesBetween(wait.proc, peer, first, last).filter((row) => trace.kind(row) !== TRACE_REPLIED);
}

/**
 * The range of trace rows that a quorum wait covers: from its first record until the node records a
 * different wait for the same operation.
 */
function rowRangeOf(run: IndexedRun, wait: QuorumWait): readonly [first: number, last: number] {
  const { trace } = run.index;
  const first = run.index.handlerOf(wait.rows[0] ?? 0) || (wait.rows[0] ?? 1);
  const operationRows = wait.op === NO_OP ? [] : run.index.rowsOfOperation(wait.op);
  const next = operationRows.find(
    (row) => row > lastRowOfWait(wait) && trace.kind(row) === TRACE_AWAITS && trace.machine(row) === wait.proc,
  );
  return [first, next ?? run.index.lastRow];
}
