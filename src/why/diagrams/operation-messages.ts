import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import type { Program } from '../../sim/program.ts';
import {
  TRACE_FINISHED,
  TRACE_FLUSH_DONE,
  TRACE_HEARTBEAT,
  TRACE_INVOKED,
  TRACE_LOST,
  TRACE_TIMER,
} from '../../sim/trace.ts';
import type { TraceIndex } from '../trace/trace-index.ts';
import type { TraceContext } from '../types.ts';

/**
 * A message between two different nodes or clients that an operation caused. Numbers other than
 * `from` and `to` are trace rows, 0 for none.
 */
export interface OperationMessage {
  readonly row: number;
  readonly from: MachineId;
  readonly to: MachineId;
  readonly description: string;
  /** The message's label in the diagram, or null for a connection handshake. */
  readonly label: string | null;
  /** The message whose arrival caused this one. */
  readonly parent: OperationMessage | undefined;
  /** The trace row of the client request that led to this message. */
  readonly request: number;
  /** The trace row of the disk flush that the sender waited for, or 0. */
  readonly flush: number;
  /** True if the message is on the critical path: the causal chain that completed the operation. */
  readonly critical: boolean;
  /**
   * The trace row at which the message was first lost, or 0. The connection may have retransmitted
   * it later.
   */
  lost: number;
}

export interface OperationTrace {
  readonly messages: readonly OperationMessage[];
  /** For each message, the trace row of the disk flush that its receiver started in response. */
  readonly flushes: ReadonlyMap<OperationMessage, number>;
}

interface Origin {
  readonly message: OperationMessage | undefined;
  readonly flush: number;
}

/** The fields that messages of all protocols use in the same way. */
interface Body {
  readonly entries?: readonly { readonly op?: OpId }[];
}

const SLICE_ROWS = 5000;
const NO_ORIGIN: Origin = { message: undefined, flush: 0 };

/**
 * Finds the messages that are tagged with an operation, carry its log entry, or follow from one
 * that does.
 */
export function* traceOperation(
  context: TraceContext,
  index: TraceIndex,
  op: OpId,
  labels: Program['compactLabels'],
): Generator<void, OperationTrace> {
  const { trace } = context;
  const critical = new Set(index.causalChain(index.lastRowOfKind(op, TRACE_FINISHED)));
  const origins = new Map<number, Origin>();
  const messages: OperationMessage[] = [];
  const flushes = new Map<OperationMessage, number>();
  let request = 0;
  const send = (row: number, { message: parent, flush }: Origin): Origin => {
    const [from, to] = [trace.machine(row), trace.peer(row)];
    if (from >= context.machineCount) request = row;
    const description = context.describe(trace.data(row));
    const { [trace.messageKind(row) ?? '']: label = description } = labels ?? {};
    const served = from >= context.machineCount ? row : (parent?.request ?? request);
    const message = {
      row,
      from,
      to,
      description,
      label,
      parent,
      request: served,
      flush,
      critical: critical.has(row),
      lost: 0,
    };
    messages.push(message);
    return { message, flush: 0 };
  };
  const advance = (row: number, origin: Origin): Origin => {
    const { message } = origin;
    if (index.isBetweenMachines(row)) return send(row, origin);
    if (trace.kind(row) === TRACE_LOST && message !== undefined && message.row === trace.cause(row))
      message.lost ||= row;
    if (trace.kind(row) !== TRACE_FLUSH_DONE) return origin;
    if (message !== undefined && !flushes.has(message)) flushes.set(message, row);
    return { message, flush: row };
  };
  for (let row = index.lastRowOfKind(op, TRACE_INVOKED); row > 0 && row <= trace.length; row++) {
    if (row % SLICE_ROWS === 0) yield;
    const origin = origins.get(trace.cause(row));
    if (belongsTo(index, row, op, origin !== undefined)) origins.set(row, advance(row, origin ?? NO_ORIGIN));
  }
  return { messages, flushes };
}

function belongsTo(index: TraceIndex, row: number, op: OpId, caused: boolean): boolean {
  const { trace } = index;
  const kind = trace.kind(row);
  if (kind === TRACE_HEARTBEAT) return false;
  if (trace.op(row) === op) return true;
  if (!index.isMessage(row)) return caused && kind !== TRACE_TIMER;
  const { entries } = trace.data(row) as Body;
  if (Array.isArray(entries) && entries.some((entry) => trace.operationOf(entry?.op ?? NO_OP) === op)) return true;
  return caused && trace.op(row) === NO_OP;
}
