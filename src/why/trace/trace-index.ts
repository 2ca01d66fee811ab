import { addToGroup } from '../../core/arrays.ts';
import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { partitionPoint } from '../../core/order.ts';
import {
  TRACE_AWAITS,
  TRACE_CALL_CLOSED,
  TRACE_FAULT,
  TRACE_HEARTBEAT,
  TRACE_LOST,
  TRACE_MESSAGE,
  TRACE_REASON,
  TRACE_REPLIED,
  TRACE_REQUEST,
  TRACE_RESPONSE,
  TRACE_SENT,
  type Trace,
} from '../../sim/trace.ts';

/**
 * Indexes over a trace, built in one pass. Rows after `lastRow` are ignored, so that an explanation
 * can be limited to what had happened when an operation finished.
 */
export class TraceIndex {
  readonly trace: Trace;
  readonly lastRow: number;
  /**
   * For each message row: the row that handled it, the negated row of its loss, or 0 while it is in
   * flight.
   */
  private readonly delivery: Int32Array;
  /** For each row: the handler invocation that produced it, or 0 if that is outside the trace. */
  private readonly handler: Int32Array;
  private readonly byOp = new Map<OpId, number[]>();
  private readonly reasonRows: number[] = [];
  private readonly faultRows: number[] = [];
  private readonly lost: number[] = [];
  /**
   * The rows produced by each handler, as linked lists: `#first` holds the heads and `#next` the
   * links.
   */
  private readonly first: Int32Array;
  private readonly next: Int32Array;

  constructor(trace: Trace, lastRow = trace.length) {
    this.trace = trace;
    this.lastRow = Math.min(lastRow, trace.length);
    const n = this.lastRow + 1;
    this.delivery = new Int32Array(n);
    this.handler = new Int32Array(n);
    this.first = new Int32Array(n);
    this.next = new Int32Array(n);
    const last = new Int32Array(n);
    for (let row = 1; row < n; row++) this.index(row, last);
  }

  private index(row: number, last: Int32Array): void {
    const { trace } = this;
    const rowKind = trace.kind(row);
    const causeRow = trace.cause(row);
    if (rowKind === TRACE_REQUEST || rowKind === TRACE_MESSAGE || rowKind === TRACE_RESPONSE)
      this.delivery[causeRow] = row;
    else if (rowKind === TRACE_LOST) {
      this.delivery[causeRow] = -row;
      this.lost.push(row);
    } else if (rowKind === TRACE_REASON || rowKind === TRACE_AWAITS) this.reasonRows.push(row);
    else if (rowKind === TRACE_FAULT) this.faultRows.push(row);
    const isEvent = rowKind <= TRACE_CALL_CLOSED || rowKind === TRACE_FAULT;
    const handler = isEvent ? row : (this.handler[causeRow] as number);
    this.handler[row] = handler;
    if (!isEvent && handler !== 0) {
      const before = last[handler] as number;
      if (before === 0) this.first[handler] = row;
      else this.next[before] = row;
      last[handler] = row;
    }
    const opId = trace.op(row);
    if (opId !== NO_OP) addToGroup(this.byOp, opId, row);
  }

  /**
   * Returns n if the message was handled in row n, -n if it was lost in row n, and 0 if it is in
   * flight.
   */
  deliveryOf(message: number): number {
    return message === 0 ? 0 : (this.delivery[message] as number);
  }

  /** The handler invocation that produced a row, even if the row was deferred until a flush. */
  handlerOf(row: number): number {
    return this.handler[row] as number;
  }

  /**
   * The rows a handler produced, in order: sends, immediate losses, reasons, flushes and effects
   * deferred until a flush.
   */
  effectsOf(handler: number): readonly number[] {
    const result: number[] = [];
    for (let row = this.first[handler] as number; row !== 0; row = this.next[row] as number) result.push(row);
    return result;
  }

  rowsOfOperation(op: OpId): readonly number[] {
    return this.byOp.get(op) ?? [];
  }

  /** All trace rows that record a protocol decision or quorum progress, in order. */
  get reasons(): readonly number[] {
    return this.reasonRows;
  }

  get faults(): readonly number[] {
    return this.faultRows;
  }

  get losses(): readonly number[] {
    return this.lost;
  }

  isMessage(row: number): boolean {
    const kind = this.trace.kind(row);
    return kind === TRACE_SENT || kind === TRACE_HEARTBEAT || kind === TRACE_REPLIED;
  }

  isBetweenMachines(row: number): boolean {
    return this.isMessage(row) && this.trace.machine(row) !== this.trace.peer(row);
  }

  /** The row and its transitive causes within the trace, newest first. */
  causalChain(row: number): readonly number[] {
    const result: number[] = [];
    for (let at = row; at !== 0; at = this.trace.cause(at)) result.push(at);
    return result;
  }

  /** The operation's last row of the given kind, or 0 if there is none. */
  lastRowOfKind(op: OpId, kind: number): number {
    const rows = this.rowsOfOperation(op);
    for (let i = rows.length - 1; i >= 0; i--)
      if (this.trace.kind(rows[i] as number) === kind) return rows[i] as number;
    return 0;
  }

  /** The machines to which a message of the operation has been sent that is neither handled nor lost. */
  underwayTo(op: OpId): readonly MachineId[] {
    const sent = this.rowsOfOperation(op).filter((row) => this.isBetweenMachines(row) && this.deliveryOf(row) === 0);
    return [...new Set(sent.map((row) => this.trace.peer(row)))];
  }

  /** All messages from one machine to another in an inclusive range of rows. */
  messagesBetween(from: MachineId, to: MachineId, first: number, last = this.lastRow): readonly number[] {
    const { trace } = this;
    const result: number[] = [];
    for (let row = Math.max(1, first); row <= Math.min(last, this.lastRow); row++) {
      if (trace.machine(row) === from && trace.peer(row) === to && this.isMessage(row)) result.push(row);
    }
    return result;
  }

  /** The first row at or after a time. */
  rowAt(us: number): number {
    const { trace } = this;
    return partitionPoint(1, this.lastRow + 1, (row) => trace.atUs(row) < us);
  }
}
