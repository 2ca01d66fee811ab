import type { MachineId, OpId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import type { Outcome } from '../../sim/process.ts';
import type { Program } from '../../sim/program.ts';
import { TRACE_FINISHED, TRACE_INVOKED, TRACE_REASON } from '../../sim/trace.ts';
import type { Line } from '../../view/block.ts';
import type { MessageArrow, Participant, SequenceDiagram, SequenceRow } from '../../view/diagram/sequence-diagram.ts';
import { TraceIndex } from '../trace/trace-index.ts';
import type { TraceContext } from '../types.ts';
import { type OperationMessage, type OperationTrace, traceOperation } from './operation-messages.ts';

export interface SequenceDiagramInput {
  readonly op: OpId;
  readonly isRead: boolean;
  readonly finished: boolean;
  /**
   * The last trace row that has really happened. Later rows come from running a copy of the cluster
   * ahead.
   */
  readonly present: number;
  readonly nowUs: number;
  readonly labels: Program['compactLabels'];
  readonly roleOf: (proc: MachineId) => Participant['role'];
  readonly becameLeader: (proc: MachineId) => boolean;
}

/** A row of the diagram and the trace row by which it is sorted. */
type SortableRow = readonly [number, SequenceRow];

/**
 * In a cluster of up to this many servers, the diagram shows every server, even those not involved
 * in the operation.
 */
const SMALL_CLUSTER = 5;
const TWO_ROUND_TRIPS = 4;
const NODE_FAULTS: readonly string[] = ['crash', 'power loss', 'wipe', 'restart', 'pause', 'resume'];

/**
 * Reduces the trace of one operation to the messages that explain its outcome. Undefined if its
 * call or end was not recorded.
 */
export function* buildSequenceDiagram(
  context: TraceContext,
  input: SequenceDiagramInput,
): Generator<void, SequenceDiagram | undefined> {
  const index = new TraceIndex(context.trace);
  const lacksStart = index.lastRowOfKind(input.op, TRACE_INVOKED) === 0;
  const lacksEnd = input.finished && index.lastRowOfKind(input.op, TRACE_FINISHED) === 0;
  if (lacksStart || lacksEnd) return undefined;
  yield;
  const traced = yield* traceOperation(context, index, input.op, input.labels);
  return new SequenceBuilder(context, index, input, traced).build();
}

function isResponse(message: OperationMessage): boolean {
  return message.parent?.from === message.to;
}

class SequenceBuilder {
  private readonly context: TraceContext;
  private readonly index: TraceIndex;
  private readonly input: SequenceDiagramInput;
  private readonly traced: OperationTrace;
  private readonly call: number;
  private readonly finish: number;
  private readonly client: MachineId;
  private readonly outcome: Outcome | undefined;
  /** The message that ended the operation, if one did. */
  private readonly reply: OperationMessage | undefined;
  /** Messages between nodes that the client had to wait for. */
  private readonly awaited: readonly OperationMessage[];

  constructor(context: TraceContext, index: TraceIndex, input: SequenceDiagramInput, traced: OperationTrace) {
    this.context = context;
    this.index = index;
    this.input = input;
    this.traced = traced;
    this.call = index.lastRowOfKind(input.op, TRACE_INVOKED);
    this.finish = index.lastRowOfKind(input.op, TRACE_FINISHED);
    this.client = context.trace.machine(this.call);
    this.outcome = context.trace.data(this.finish) as Outcome | undefined;
    this.reply = traced.messages.find(
      ({ row, critical }) => critical && index.deliveryOf(row) === index.handlerOf(this.finish),
    );
    this.awaited = traced.messages.filter((message) => message.critical && this.isInternal(message));
  }

  build(): SequenceDiagram {
    const { machineCount, serverCount = machineCount, names } = this.context;
    const selected = this.select();
    const involved = new Set([...selected.keys()].flatMap(({ from, to }) => [from, to]));
    const nodes = Array.from({ length: machineCount }, (_, id) => id).filter(
      (id) => involved.has(id) || (id < serverCount && serverCount <= SMALL_CLUSTER),
    );
    const arrows = [...selected].flatMap(([message, times]) => this.arrows(message, times));
    const placed = [...arrows, ...this.flushes([...selected.keys()]), ...this.events(arrows)];
    return {
      participants: [this.client, ...nodes].map((id) => ({
        id,
        name: names(id),
        role: id < machineCount ? this.input.roleOf(id) : undefined,
      })),
      rows: placed.sort(([a], [b]) => a - b).map(([, row]) => row),
      ending: this.ending(this.reply !== undefined && selected.has(this.reply)),
    };
  }

  private isInternal({ from, to }: OperationMessage): boolean {
    return from !== this.client && to !== this.client;
  }

  /**
   * Whether a message belongs to a replication stream that the operation succeeded without waiting
   * for.
   */
  private isAsynchronous({ row }: OperationMessage): boolean {
    return this.outcome?.status === 'ok' && this.awaited.length === 0 && this.context.trace.op(row) !== this.input.op;
  }

  /** The messages to draw, each with the number of times that it was sent. */
  private select(): ReadonlyMap<OperationMessage, number> {
    const { messages } = this.traced;
    const responses = this.bestResponses();
    const retries = this.retries();
    const selected = new Map<OperationMessage, number>();
    const links = new Set<string>();
    const seen = new Set<string>();
    for (const message of messages) {
      const { from, to, parent, request, description } = message;
      if (!retries.has(request)) continue;
      const link = `${from} ${to}`;
      const key = `${link} ${request} ${description} ${isResponse(message) ? parent?.row : ''}`;
      const orphan = parent !== undefined && !selected.has(parent);
      const redundant = orphan || seen.has(key) || (isResponse(message) && responses.get(parent) !== message);
      if (this.isInternal(message) && !message.critical && (redundant || this.isBookkeeping(message, links.has(link))))
        continue;
      if (this.isAfterEnd(message)) continue;
      selected.set(message, retries.get(message.row) ?? 1);
      if (this.index.deliveryOf(message.row) >= 0) links.add(link);
      seen.add(key);
    }
    return selected;
  }

  /**
   * True if the message follows the end of the operation, as when a watch or session keeps using
   * the connection.
   */
  private isAfterEnd(message: OperationMessage): boolean {
    return this.finish > 0 && message.row > this.finish && !this.isInternal(message);
  }

  /**
   * The trace row of each distinct client request's last attempt, with the number of attempts.
   * Handshakes count only if nothing else was sent.
   */
  private retries(): ReadonlyMap<number, number> {
    const all = this.traced.messages.filter((message) => message.from === this.client && !this.isAfterEnd(message));
    const proper = all.filter(({ label }) => label !== null);
    const replicated = new Set(
      this.traced.messages.filter((message) => this.isInternal(message)).map(({ request }) => request),
    );
    const attempts = new Map<string, readonly [number, number]>();
    for (const { row, to, description } of proper.length > 0 ? proper : all) {
      const key = `${to} ${description} ${replicated.has(row)}`;
      attempts.set(key, [row, (attempts.get(key)?.[1] ?? 0) + 1]);
    }
    return new Map(attempts.values());
  }

  /**
   * A follower may report its progress several times. Picks the report that the leader waited for,
   * one equal to it, or else the last.
   */
  private bestResponses(): ReadonlyMap<OperationMessage | undefined, OperationMessage> {
    const awaited = new Set(this.awaited.map(({ description }) => description));
    const best = new Map<OperationMessage | undefined, OperationMessage>();
    for (const message of this.traced.messages.filter(isResponse)) {
      const existing = best.get(message.parent);
      if (existing === undefined || message.critical || !awaited.has(existing.description))
        best.set(message.parent, message);
    }
    return best;
  }

  /**
   * True for messages that the diagram can omit: commit notifications and acknowledgements that no
   * node waits for. Read repair messages are kept.
   */
  private isBookkeeping(message: OperationMessage, linkUsed: boolean): boolean {
    const { row, parent } = message;
    if (message.label === null || this.isSurplus(message)) return true;
    const followsResponse = parent !== undefined && this.isInternal(parent) && isResponse(parent);
    if (isResponse(message) && !followsResponse)
      return row > this.input.present || (this.isAsynchronous(message) && row > this.finish);
    if (this.input.isRead || this.finish === 0) return false;
    const late = this.time(row) >= this.time(this.reply?.row ?? this.finish);
    const awaited = this.awaited.some(({ description }) => description === message.description);
    if (followsResponse && !awaited && this.traced.messages.some((other) => other.row < row && other.to === message.to))
      return late || this.outcome?.status === 'ok';
    return linkUsed && late;
  }

  /**
   * True for an acknowledgement that arrived after its round of a multi-round protocol was already
   * complete.
   */
  private isSurplus({ row, to, description, request }: OperationMessage): boolean {
    if (this.awaited.length <= TWO_ROUND_TRIPS) return false;
    const decisive = this.awaited.findLast(
      (other) => other.to === to && other.description === description && other.request === request,
    );
    return decisive !== undefined && this.index.deliveryOf(row) > this.index.deliveryOf(decisive.row);
  }

  private arrows(message: OperationMessage, times: number): readonly SortableRow[] {
    const { row, lost, from, to } = message;
    const { present } = this.input;
    const end = this.index.deliveryOf(row);
    const arrived = end > 0 && end <= present;
    const label = message.label ?? message.description;
    const arrow = (delivery: MessageArrow['delivery'], note: string): MessageArrow => {
      const notes = times > 1 ? `${note} ×${times}`.trim() : note;
      return { kind: 'arrow', from: [from], to: [to], label, delivery, note: notes };
    };
    if (row > present) return [[row, arrow('pending', 'not sent yet')]];
    // A reply and an asynchronous message that leave at the same instant are drawn reply first.
    const reply = this.reply?.row ?? 0;
    const simultaneous = this.isAsynchronous(message) && this.time(row) === this.time(reply);
    const sent = simultaneous ? Math.max(row, reply + 0.5) : row;
    if (lost > 0 && lost <= present) {
      const first: SortableRow = [sent, arrow('lost', 'lost')];
      return arrived ? [first, [end, arrow('delivered', 'resent')]] : [first];
    }
    // Acknowledgements are placed where they arrive, so that only those above the reply can have
    // counted towards it.
    const isAck = this.isAcknowledgement(message);
    if (!arrived) return [[isAck ? present + 0.5 : sent, arrow('pending', 'in flight')]];
    return [
      [
        isAck ? end : sent,
        arrow('delivered', message === this.reply && this.outcome?.status === 'ok' ? this.elapsed() : ''),
      ],
    ];
  }

  /**
   * True if a message in an exchange between two nodes is an acknowledgement rather than the next
   * round of a broadcast.
   */
  private isAcknowledgement(message: OperationMessage): boolean {
    if (!this.isInternal(message) || !isResponse(message)) return false;
    const { parent, description, to } = message;
    return !this.traced.messages.some(
      (other) => other.parent === parent && other.description === description && other.to !== to,
    );
  }

  /**
   * Flushes that a drawn message waited for, and the one that the leader or coordinator started on
   * receiving the request.
   */
  private flushes(selected: readonly OperationMessage[]): readonly SortableRow[] {
    const parents = new Set(
      this.awaited.filter((message) => !this.isAcknowledgement(message)).map(({ parent }) => parent),
    );
    const alongside = selected
      .filter((message) => parents.has(message) || message.from === this.client)
      .map((message) => this.traced.flushes.get(message) ?? 0);
    const rows = new Set([...selected.map(({ flush }) => flush), ...alongside]);
    return [...rows]
      .filter((row) => row > 0 && row <= this.input.present && !this.input.isRead)
      .map((row) => [row, { kind: 'mark', at: [this.context.trace.machine(row)], label: 'on disk' }]);
  }

  /** Node faults and elections during the time that the diagram covers. */
  private events(arrows: readonly SortableRow[]): readonly SortableRow[] {
    const { trace } = this.context;
    const { present } = this.input;
    const last = arrows.reduce((max, [row]) => Math.max(max, row), this.finish || present);
    const during = (row: number): boolean => row > this.call && row <= Math.min(last, present);
    const faults = this.index.faults.filter((row) => during(row) && NODE_FAULTS.includes(trace.fault(row).what));
    const elections = this.index.reasons.filter(
      (row) => during(row) && trace.kind(row) === TRACE_REASON && trace.because(row).rule.effect === 'elected',
    );
    const elected = new Map(elections.toReversed().map((row) => [trace.machine(row), row]));
    return [
      ...faults.map(
        (row): SortableRow => [row, { kind: 'mark', at: trace.fault(row).nodes, label: trace.fault(row).what }],
      ),
      ...[...elected]
        .filter(([proc]) => this.input.becameLeader(proc))
        .map(([proc, row]): SortableRow => [row, { kind: 'mark', at: [proc], label: 'new leader' }]),
    ];
  }

  private time(row: number): number {
    return this.context.trace.atUs(row);
  }

  private elapsed(): string {
    return formatDuration((this.finish === 0 ? this.input.nowUs : this.time(this.finish)) - this.time(this.call));
  }

  private ending(replyDrawn: boolean): Line | undefined {
    if (this.outcome === undefined) return [{ text: `? still waiting after ${this.elapsed()}`, style: 'unknown' }];
    const { status, error } = this.outcome;
    if (status === 'ok' && replyDrawn) return undefined;
    const words = { ok: '✓ ok', fail: '✗ failed', unknown: '? unknown outcome' }[status];
    return [
      { text: `${words} after ${this.elapsed()}`, style: status },
      ...(error === undefined ? [] : [`: ${error}`]),
    ];
  }
}
