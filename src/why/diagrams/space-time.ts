import { type MachineId, NO_OP } from '../../core/ids.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { CLOSE_REASONS } from '../../sim/network/calls.ts';
import {
  FIRST_ROW,
  NO_ROW,
  TRACE_AWAITS,
  TRACE_CALL_CLOSED,
  TRACE_FAULT,
  TRACE_FINISHED,
  TRACE_FLUSH_DONE,
  TRACE_HEARTBEAT,
  TRACE_INVOKED,
  TRACE_LOST,
  TRACE_MESSAGE,
  TRACE_REASON,
  TRACE_REPLIED,
  TRACE_REQUEST,
  TRACE_RESPONSE,
  TRACE_SENT,
} from '../../sim/trace.ts';
import type { TextStyle } from '../../view/block.ts';
import type { DiagramData, DiagramEvent, DiagramLane } from '../../view/diagram/steps.ts';
import { formatLossReason } from '../text/event-descriptions.ts';
import { formatClauseAsText } from '../text/format-clause.ts';
import type { TraceContext } from '../types.ts';

// Builds the data of `diagram`: a lane for each client and machine, and a list of events in time order, which
// view/diagram draws. For `set x 1` on etcd, the list has the command, a `send` and a `deliver` for each message, the
// leader's decisions and the result. Most heartbeats get no arrow: each run of them becomes one `periodic` count.
//
// There are three passes over the trace. `scanTrace` finds the rows to draw and the messages that had an effect,
// `findClientsAndInFlight` finds the lanes, and `add` turns each row into events.

export interface DiagramTimeRange {
  /**
   * Inclusive bounds in microseconds. If `command` is set, rows at `fromUs` that precede that
   * command are omitted.
   */
  readonly fromUs: number;
  readonly toUs: number;
  readonly command?: number;
  /** Whether a node is the leader at the end of the range, for the lane headers. */
  readonly leads?: (proc: MachineId) => boolean;
}

/**
 * The kinds of protocol decision shown in the diagram: those that change a node's role or determine
 * what happens to a request or its data.
 */
const DRAWN_EFFECTS: readonly ExplanationRule['effect'][] = [
  'elected',
  'stepped-down',
  'detected',
  'refused',
  'dropped',
  'answered',
];
const isDrawn = (rule: ExplanationRule): boolean => rule.isDrawn ?? DRAWN_EFFECTS.includes(rule.effect);
/** Number of trace rows to process between yields. */
const SLICE_ROWS = 5000;

/**
 * The states of a message, which starts at 0. `scanTrace` marks it `SIGNIFICANT` if it had a notable effect. `addSend`
 * then makes it `SHOWN`, with its own arrow, or `COUNTED` as periodic traffic. Its arrival or loss is treated alike.
 */
const SIGNIFICANT = 1;
const SHOWN = 2;
const COUNTED = 3;

const SIGNS = { ok: '✓', fail: '✗', unknown: '?' } as const;

/**
 * Converts part of a trace to space-time diagram data. Active clients get lanes to the left of the
 * servers.
 */
export function buildSpaceTimeDiagram(context: TraceContext, span: DiagramTimeRange): Generator<void, DiagramData> {
  return new DiagramBuilder(context, span).build();
}

class DiagramBuilder {
  private readonly context: TraceContext;
  private readonly span: DiagramTimeRange;
  /** The range of trace rows to draw, inclusive. */
  private first = FIRST_ROW;
  private last = NO_ROW;
  private readonly lanes = new Map<MachineId, number>();
  private readonly rows: DiagramEvent[] = [];
  /** The state of each message (SIGNIFICANT, SHOWN or COUNTED), indexed by the row that sent it. */
  private readonly messageStates: Uint8Array;
  /** Summary of the periodic messages since the last drawn row. */
  private periodic: { kind: 'periodic'; atUs: number; untilUs: number; count: number } | undefined;
  /** The last fault drawn, so that a command affecting several nodes gets only one line. */
  private lastFault = { command: 0, atUs: 0 };
  /** The nodes that were paused, and have handled nothing since. */
  private readonly paused = new Set<MachineId>();

  constructor(context: TraceContext, span: DiagramTimeRange) {
    this.context = context;
    this.span = span;
    this.messageStates = new Uint8Array(context.trace.length + 1);
  }

  *build(): Generator<void, DiagramData> {
    const { names, machineCount } = this.context;
    yield* this.scanTrace();
    const { clients, inFlight } = yield* this.findClientsAndInFlight();
    const machineIds = [...clients, ...Array.from({ length: machineCount }, (_, i) => i)];
    for (const proc of machineIds) this.lanes.set(proc, this.lanes.size);

    // Messages already in flight are drawn from the start of the diagram.
    for (const row of inFlight) this.addSend(row, this.span.fromUs);
    for (let row = this.first; row <= this.last; row++) {
      if (row % SLICE_ROWS === 0) yield;
      this.add(row);
    }

    const lanes = machineIds.map((proc): DiagramLane => {
      const name = names(proc);
      if (proc >= machineCount) return { name, kind: 'client' };
      return this.span.leads?.(proc) === true ? { name, kind: 'node', leads: true } : { name, kind: 'node' };
    });
    return { lanes, rows: this.rows };
  }

  /**
   * Finds the rows in the time range and marks the messages that caused a reply or a drawn event.
   */
  private *scanTrace(): Generator<void, void> {
    const { trace } = this.context;
    const { fromUs, toUs } = this.span;
    // Maps each row to the handler invocation that produced it, even if it was deferred until a
    // flush.
    const handler = new Int32Array(trace.length + 1);
    for (let row = FIRST_ROW; row <= trace.length; row++) {
      if (row % SLICE_ROWS === 0) yield;
      const kind = trace.kind(row);
      const atUs = trace.atUs(row);
      if (atUs < fromUs) this.first = row + 1;
      if (atUs <= toUs) this.last = row;

      const isEvent = isHandler(kind) || kind === TRACE_FAULT;
      const handlerRow = isEvent ? row : (handler[trace.cause(row)] as number);
      handler[row] = handlerRow;
      const isSignificant = kind === TRACE_REPLIED || (kind === TRACE_REASON && isDrawn(trace.because(row).rule));
      if (isSignificant && isArrival(trace.kind(handlerRow))) this.messageStates[trace.cause(handlerRow)] = SIGNIFICANT;
    }
    this.first = firstRowOfCommand(this.context, this.span, this.first);
  }

  /**
   * Finds the clients active in the time range, and the messages sent before it that arrive or are
   * lost within it.
   */
  private *findClientsAndInFlight(): Generator<
    void,
    { readonly clients: readonly MachineId[]; readonly inFlight: readonly number[] }
  > {
    const { trace, machineCount } = this.context;
    const clients = new Set<MachineId>();
    const inFlight: number[] = [];
    for (let row = this.first; row <= this.last; row++) {
      if (row % SLICE_ROWS === 0) yield;
      const kind = trace.kind(row);
      const proc = trace.machine(row);
      const peer = trace.peer(row);
      if (proc >= machineCount && trace.op(row) !== NO_OP) clients.add(proc);
      if (kind === TRACE_REPLIED || (kind === TRACE_LOST && peer >= machineCount)) clients.add(peer);

      const cause = trace.cause(row);
      const followsEarlierSend = cause !== NO_ROW && cause < this.first && isSending(trace.kind(cause));
      if (followsEarlierSend && (mayDeliver(kind) || kind === TRACE_LOST)) inFlight.push(cause);
    }
    for (const sent of inFlight) if (trace.machine(sent) >= machineCount) clients.add(trace.machine(sent));
    return { clients: [...clients].sort((x, y) => x - y), inFlight };
  }

  private lane(proc: MachineId): number {
    return this.lanes.get(proc) ?? 0;
  }

  private add(row: number): void {
    const { trace } = this.context;
    const kind = trace.kind(row);
    const proc = trace.machine(row);
    // A paused node is drawn as up again once it does something, even if the trace has no `resume` for it.
    const isActivity = isHandler(kind) || kind === TRACE_FLUSH_DONE;
    if (isActivity && this.paused.delete(proc)) this.addState(row, proc, 'up');

    switch (kind) {
      case TRACE_SENT:
      case TRACE_HEARTBEAT:
      case TRACE_REPLIED:
        this.addSend(row);
        return;
      case TRACE_LOST:
        this.addMessageEnd(row, (id, atUs) => ({ kind: 'lost', atUs, id, why: formatLossReason(this.context, row) }));
        return;
      case TRACE_INVOKED:
        this.addEvent(row, this.context.commandText(trace.op(row)), 'command');
        return;
      case TRACE_FINISHED: {
        const { status, error } = trace.outcome(row);
        this.addEvent(row, error === undefined ? status : `${status}  ${error}`, status, SIGNS[status]);
        return;
      }
      case TRACE_REASON:
        this.addReason(row);
        return;
      case TRACE_AWAITS:
        this.addQuorum(row);
        return;
      case TRACE_FAULT:
        this.addFault(row);
        return;
      case TRACE_CALL_CLOSED: {
        const wasRefused = CLOSE_REASONS[trace.ref(row)] === 'refused';
        this.addEvent(row, wasRefused ? 'connection refused' : 'connection lost', 'lost', '✗');
        return;
      }
      default:
        if (mayDeliver(kind)) this.addMessageEnd(row, (id, atUs) => ({ kind: 'deliver', atUs, id }));
    }
  }

  private timeOf(row: number): number {
    return this.context.trace.atUs(row);
  }

  private addSend(row: number, atUs = this.timeOf(row)): void {
    const { trace, describe } = this.context;
    const from = trace.machine(row);
    const to = trace.peer(row);
    const state = this.messageStates[row] as number;
    const isAlreadyAdded = state === SHOWN || state === COUNTED;
    if (from === to || isAlreadyAdded || !this.lanes.has(from) || !this.lanes.has(to)) return;

    // A periodic message is drawn only if it belongs to an operation or had a notable effect on its
    // receiver.
    if (trace.kind(row) === TRACE_HEARTBEAT && trace.op(row) === NO_OP && state !== SIGNIFICANT) {
      this.messageStates[row] = COUNTED;
      this.countPeriodic(atUs, 1);
      return;
    }
    this.messageStates[row] = SHOWN;
    this.push({
      kind: 'send',
      atUs,
      id: row,
      from: this.lane(from),
      to: this.lane(to),
      label: describe(trace.data(row)),
    });
  }

  private push(row: DiagramEvent): void {
    this.rows.push(row);
    this.periodic = undefined;
  }

  /**
   * Extends the summary of periodic messages. `begun` is 1 for a send and 0 for an arrival or loss.
   */
  private countPeriodic(atUs: number, begun: 0 | 1): void {
    if (this.periodic === undefined) {
      this.periodic = { kind: 'periodic', atUs, untilUs: atUs, count: begun };
      this.rows.push(this.periodic);
    } else {
      this.periodic.untilUs = atUs;
      this.periodic.count += begun;
    }
  }

  /** Adds the arrival or loss in a row. A message's `id` is the row that sent it, which is the cause of both. */
  private addMessageEnd(row: number, make: (id: number, atUs: number) => DiagramEvent): void {
    const id = this.context.trace.cause(row);
    if (this.messageStates[id] === SHOWN) this.push(make(id, this.timeOf(row)));
    else if (this.messageStates[id] === COUNTED) this.countPeriodic(this.timeOf(row), 0);
  }

  private addEvent(row: number, label: string, style: TextStyle, sign?: string): void {
    const proc = this.context.trace.machine(row);
    if (!this.lanes.has(proc)) return;
    this.push({
      kind: 'event',
      atUs: this.timeOf(row),
      lane: this.lane(proc),
      label,
      style,
      ...(sign === undefined ? {} : { sign }),
    });
  }

  private addReason(row: number): void {
    const { rule, facts } = this.context.trace.because(row);
    if (!isDrawn(rule)) return;
    const text = formatClauseAsText({ template: rule.template, facts, rule }, { names: this.context.names });
    this.addEvent(row, text, styleOf(rule));
  }

  /** Marks the point at which a quorum is reached. */
  private addQuorum(row: number): void {
    const { need, have } = this.context.trace.need(row);
    if (need > 1 && have.length === need) this.addEvent(row, `has the ${need} responses it needs`, 'accent');
  }

  private addFault(row: number): void {
    const { command, what, nodes } = this.context.trace.fault(row);
    const atUs = this.timeOf(row);
    if (this.lastFault.command !== command || this.lastFault.atUs !== atUs) {
      this.lastFault = { command, atUs };
      this.push({ kind: 'fault', atUs, label: `${command}  ${this.context.commandText(command)}` });
    }
    for (const proc of nodes) {
      if (what === 'crash' || what === 'power loss' || what === 'wipe') this.addState(row, proc, 'down');
      else if (what === 'restart' || what === 'resume') this.addState(row, proc, 'up');
      else if (what === 'pause') this.addState(row, proc, 'paused');
      if (what === 'pause') this.paused.add(proc);
    }
  }

  private addState(row: number, proc: MachineId, state: 'up' | 'down' | 'paused'): void {
    if (this.lanes.has(proc)) this.push({ kind: 'state', atUs: this.timeOf(row), lane: this.lane(proc), state });
  }
}

function styleOf({ effect }: ExplanationRule): TextStyle {
  if (effect === 'elected') return 'leader';
  return effect === 'refused' || effect === 'dropped' ? 'lost' : 'accent';
}

/** The row of the command's invocation or fault, if that is at the start of the range. Otherwise `first`. */
function firstRowOfCommand({ trace }: TraceContext, { command, fromUs }: DiagramTimeRange, first: number): number {
  if (command === undefined) return first;
  for (let row = first; row <= trace.length && trace.atUs(row) === fromUs; row++) {
    if (trace.kind(row) === TRACE_INVOKED && trace.op(row) === command) return row;
    if (trace.kind(row) === TRACE_FAULT && trace.fault(row).command === command) return row;
  }
  return first;
}

/** True for the kinds of row that invoke a handler, which sim/trace.ts numbers first. */
function isHandler(kind: number): boolean {
  return kind <= TRACE_CALL_CLOSED;
}

/** True for the kinds of row that deliver a message if their cause is the row that sent one. */
function mayDeliver(kind: number): boolean {
  return isHandler(kind) && kind !== TRACE_CALL_CLOSED;
}

function isArrival(kind: number): boolean {
  return kind === TRACE_REQUEST || kind === TRACE_MESSAGE || kind === TRACE_RESPONSE;
}

function isSending(kind: number): boolean {
  return kind === TRACE_SENT || kind === TRACE_HEARTBEAT || kind === TRACE_REPLIED;
}
