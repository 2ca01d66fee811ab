import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import type { Program } from '../../sim/program.ts';
import {
  NO_ROW,
  TRACE_FINISHED,
  TRACE_FLUSH_DONE,
  TRACE_HEARTBEAT,
  TRACE_INVOKED,
  TRACE_LOST,
  TRACE_TIMER,
} from '../../sim/trace.ts';
import type { TraceIndex } from '../trace/trace-index.ts';
import type { TraceContext } from '../types.ts';

// Collects the messages of one client operation from the trace, for sequence.ts to choose from. They form trees: for
// `set x 1` on etcd, the client's request is the `parent` of the leader's AppendEntries, and each of those is the
// `parent` of a follower's acknowledgement, which also waited for a `flush`.

/**
 * A message between two different nodes or clients that an operation caused. Numbers other than
 * `from` and `to` are trace rows, or `NO_ROW`.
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
  /** The trace row of the disk flush that the sender waited for. */
  readonly flush: number;
  /** True if the message is on the critical path: the causal chain that completed the operation. */
  readonly critical: boolean;
  /**
   * The trace row at which the message was first lost. The connection may have retransmitted
   * it later.
   */
  lost: number;
}

export interface OperationTrace {
  readonly messages: readonly OperationMessage[];
  /** For each message, the trace row of the disk flush that its receiver started in response. */
  readonly flushes: ReadonlyMap<OperationMessage, number>;
}

/** What a row follows from: the operation's latest message in its chain of causes, and any flush since that one. */
interface Origin {
  readonly message: OperationMessage | undefined;
  readonly flush: number;
}

/** The fields that messages of all protocols use in the same way. */
interface Body {
  readonly entries?: readonly { readonly op?: OpId }[];
}

/** Number of trace rows to process between yields. */
const SLICE_ROWS = 5000;
const NO_ORIGIN: Origin = { message: undefined, flush: NO_ROW };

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
  const messages: OperationMessage[] = [];
  const flushes = new Map<OperationMessage, number>();
  let latestRequest = NO_ROW;

  const addMessage = (row: number, { message: parent, flush }: Origin): OperationMessage => {
    const from = trace.machine(row);
    const to = trace.peer(row);
    const isFromClient = from >= context.machineCount;
    if (isFromClient) latestRequest = row;
    // A message without a parent, such as a later batch with the log entry, is attributed to the latest request.
    const request = isFromClient ? row : (parent?.request ?? latestRequest);

    const description = context.describe(trace.data(row));
    const compactLabel = labels?.[trace.messageKind(row) ?? ''];
    const label = compactLabel === undefined ? description : compactLabel;
    const message = {
      row,
      from,
      to,
      description,
      label,
      parent,
      request,
      flush,
      critical: critical.has(row),
      lost: NO_ROW,
    };
    messages.push(message);
    return message;
  };

  /** Records a message, loss or flush. Returns the origin of the rows that this one causes. */
  const visit = (row: number, origin: Origin): Origin => {
    if (index.isBetweenMachines(row)) return { message: addMessage(row, origin), flush: NO_ROW };

    const { message } = origin;
    const isItsLoss = trace.kind(row) === TRACE_LOST && message !== undefined && message.row === trace.cause(row);
    if (isItsLoss && message.lost === NO_ROW) message.lost = row;
    if (trace.kind(row) !== TRACE_FLUSH_DONE) return origin;

    if (message !== undefined && !flushes.has(message)) flushes.set(message, row);
    return { message, flush: row };
  };

  // A cause precedes its effects, so one pass is enough. `origins` has the rows so far that belong to the operation.
  const origins = new Map<number, Origin>();
  for (let row = index.lastRowOfKind(op, TRACE_INVOKED); row !== NO_ROW && row <= trace.length; row++) {
    if (row % SLICE_ROWS === 0) yield;
    const origin = origins.get(trace.cause(row));
    if (belongsTo(index, row, op, origin !== undefined)) origins.set(row, visit(row, origin ?? NO_ORIGIN));
  }
  return { messages, flushes };
}

/** True if a row is part of the operation. `causeBelongs` tells whether the row that caused it is. */
function belongsTo(index: TraceIndex, row: number, op: OpId, causeBelongs: boolean): boolean {
  const { trace } = index;
  const kind = trace.kind(row);
  if (kind === TRACE_HEARTBEAT) return false;
  if (trace.op(row) === op) return true;
  if (!index.isMessage(row)) return causeBelongs && kind !== TRACE_TIMER;

  const { entries } = trace.data(row) as Body;
  const carriesEntry = Array.isArray(entries) && entries.some((entry) => trace.operationOf(entry?.op ?? NO_OP) === op);
  return carriesEntry || (causeBelongs && trace.op(row) === NO_OP);
}
