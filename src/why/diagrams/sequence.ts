import { groupBy } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import type { Outcome } from '../../sim/process.ts';
import type { Program } from '../../sim/program.ts';
import { NO_ROW, TRACE_FINISHED, TRACE_INVOKED, TRACE_REASON } from '../../sim/trace.ts';
import type { Line } from '../../view/block.ts';
import type { MessageArrow, Participant, SequenceDiagram, SequenceRow } from '../../view/diagram/sequence-diagram.ts';
import { TraceIndex } from '../trace/trace-index.ts';
import type { TraceContext } from '../types.ts';
import { type OperationMessage, type OperationTrace, traceOperation } from './operation-messages.ts';

// Builds the data of `diagram compact`: the few messages that explain one client operation. operation-messages.ts finds
// all its messages. `select` leaves out the repeats and the bookkeeping, and the rest are put in order with the flushes
// and faults. For `set x 1` on etcd, the request, the AppendEntries, their acknowledgements and the reply remain, but
// not the commit notifications.
//
// A message is internal if the client is at neither end, and critical if it is in the causal chain that completed the
// operation. The awaited messages are those that are both. A message's `parent` is the one whose arrival caused it, and
// its `request` is the trace row of the client's request behind it. `index.deliveryOf` gives the row of its arrival,
// which is negative for a loss and 0 while it is in flight.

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

/** A row of the diagram. Rows are sorted by `position`, which is a trace row or `justAfter` one. */
interface PlacedRow {
  readonly position: number;
  readonly row: SequenceRow;
}

const justAfter = (traceRow: number): number => traceRow + 0.5;

/**
 * In a cluster of up to this many servers, the diagram shows every server, even those not involved
 * in the operation.
 */
const SMALL_CLUSTER = 5;
/** The number of messages in two round trips. */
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
  const lacksStart = index.lastRowOfKind(input.op, TRACE_INVOKED) === NO_ROW;
  const lacksEnd = input.finished && index.lastRowOfKind(input.op, TRACE_FINISHED) === NO_ROW;
  if (lacksStart || lacksEnd) return undefined;
  yield;
  const traced = yield* traceOperation(context, index, input.op, input.labels);
  return new SequenceBuilder(context, index, input, traced).build();
}

/** True if a message goes back to the sender of the one that caused it. */
function isResponse(message: OperationMessage): boolean {
  return message.parent?.from === message.to;
}

function markAt(position: number, at: readonly MachineId[], label: string): PlacedRow {
  return { position, row: { kind: 'mark', at, label } };
}

class SequenceBuilder {
  private readonly context: TraceContext;
  private readonly index: TraceIndex;
  private readonly input: SequenceDiagramInput;
  private readonly traced: OperationTrace;
  /** The trace rows of the invocation and the result. `finish` is `NO_ROW` while the operation is pending. */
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
      rows: placed.sort((a, b) => a.position - b.position).map(({ row }) => row),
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
    const bestResponses = this.bestResponses();
    const attemptCounts = this.countAttempts();
    const selected = new Map<OperationMessage, number>();
    // The keys of the selected messages, and the links of those among them that were not lost.
    const selectedKeys = new Set<string>();
    const usedLinks = new Set<string>();

    for (const message of this.traced.messages) {
      const { row, from, to, parent, request, description } = message;
      if (!attemptCounts.has(request) || this.isAfterEnd(message)) continue;

      const link = `${from} ${to}`;
      // Messages with the same key are repeats. Responses to different messages are not.
      const key = `${link} ${request} ${description} ${isResponse(message) ? parent?.row : ''}`;
      // The client's own messages and the critical ones are not filtered further.
      if (this.isInternal(message) && !message.critical) {
        const isOrphan = parent !== undefined && !selected.has(parent);
        const hasBetterResponse = isResponse(message) && bestResponses.get(parent) !== message;
        if (isOrphan || hasBetterResponse || selectedKeys.has(key)) continue;
        if (this.isBookkeeping(message, usedLinks.has(link))) continue;
      }

      selected.set(message, attemptCounts.get(row) ?? 1);
      selectedKeys.add(key);
      const wasLost = this.index.deliveryOf(row) < 0;
      if (!wasLost) usedLinks.add(link);
    }
    return selected;
  }

  /**
   * True if the message follows the end of the operation, as when a watch or session keeps using
   * the connection.
   */
  private isAfterEnd(message: OperationMessage): boolean {
    return this.finish !== NO_ROW && message.row > this.finish && !this.isInternal(message);
  }

  /**
   * The trace row of each distinct client request's last attempt, with the number of attempts.
   * Handshakes count only if nothing else was sent.
   */
  private countAttempts(): ReadonlyMap<number, number> {
    const { messages } = this.traced;
    const all = messages.filter((message) => message.from === this.client && !this.isAfterEnd(message));
    const withoutHandshakes = all.filter(({ label }) => label !== null);
    const requests = withoutHandshakes.length > 0 ? withoutHandshakes : all;

    // An attempt that led to messages between the nodes is kept apart from those that did not.
    const replicated = new Set(messages.filter((message) => this.isInternal(message)).map(({ request }) => request));
    const groups = groupBy(requests, ({ row, to, description }) => `${to} ${description} ${replicated.has(row)}`);
    return new Map([...groups.values()].map((attempts) => [attempts.at(-1)?.row ?? NO_ROW, attempts.length]));
  }

  /**
   * A follower may report its progress several times. For each message, picks the response that the leader waited for,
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
   * node waits for. Read repair messages are kept. `isLinkUsed` is true if a selected message that was not lost has
   * already gone from this sender to this receiver.
   */
  private isBookkeeping(message: OperationMessage, isLinkUsed: boolean): boolean {
    const { row, parent, to } = message;
    const isHandshake = message.label === null;
    if (isHandshake || this.isSurplus(message)) return true;

    // A message that follows a node's response begins another round, as a commit notification does.
    const beginsRound = parent !== undefined && this.isInternal(parent) && isResponse(parent);
    // An acknowledgement is omitted if it has not been sent yet, or follows a success that did not wait for it.
    if (isResponse(message) && !beginsRound)
      return row > this.input.present || (this.isAsynchronous(message) && row > this.finish);

    // A read keeps its other messages, which may be repairs. So does an operation that has not finished.
    if (this.input.isRead || this.finish === NO_ROW) return false;

    // In a finished write, a notification is a further round that nobody waited for, to a node that has already had a
    // message. Any other message is omitted only if it follows the reply, on a link that the diagram already shows.
    const isAfterReply = this.time(row) >= this.time(this.reply?.row ?? this.finish);
    const isLikeAwaited = this.awaited.some(({ description }) => description === message.description);
    const isNotification =
      beginsRound && !isLikeAwaited && this.traced.messages.some((other) => other.row < row && other.to === to);
    if (isNotification) return isAfterReply || this.outcome?.status === 'ok';
    return isLinkUsed && isAfterReply;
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

  /** One arrow, or two for a message that was lost and then retransmitted. */
  private arrows(message: OperationMessage, times: number): readonly PlacedRow[] {
    const { row, lost, from, to } = message;
    const { present } = this.input;
    const label = message.label ?? message.description;
    const arrowAt = (position: number, delivery: MessageArrow['delivery'], note: string): PlacedRow => {
      const notes = times > 1 ? `${note} ×${times}`.trim() : note;
      return { position, row: { kind: 'arrow', from: [from], to: [to], label, delivery, note: notes } };
    };
    if (row > present) return [arrowAt(row, 'pending', 'not sent yet')];

    // A reply and an asynchronous message that leave at the same instant are drawn reply first.
    const replyRow = this.reply?.row ?? NO_ROW;
    const leavesWithReply = this.isAsynchronous(message) && this.time(row) === this.time(replyRow);
    const departure = leavesWithReply ? Math.max(row, justAfter(replyRow)) : row;
    const arrival = this.index.deliveryOf(row);
    const hasArrived = arrival > 0 && arrival <= present;
    if (lost !== NO_ROW && lost <= present) {
      const first = arrowAt(departure, 'lost', 'lost');
      return hasArrived ? [first, arrowAt(arrival, 'delivered', 'resent')] : [first];
    }

    // Acknowledgements are placed where they arrive, so that only those above the reply can have counted towards it.
    const isAck = this.isAcknowledgement(message);
    if (!hasArrived) return [arrowAt(isAck ? justAfter(present) : departure, 'pending', 'in flight')];
    const isSuccess = message === this.reply && this.outcome?.status === 'ok';
    return [arrowAt(isAck ? arrival : departure, 'delivered', isSuccess ? this.elapsed() : '')];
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
  private flushes(selected: readonly OperationMessage[]): readonly PlacedRow[] {
    if (this.input.isRead) return [];
    const awaitedRequests = this.awaited.filter((message) => !this.isAcknowledgement(message));
    const triggers = new Set(awaitedRequests.map(({ parent }) => parent));
    const startedOnReceipt = selected
      .filter((message) => triggers.has(message) || message.from === this.client)
      .map((message) => this.traced.flushes.get(message) ?? NO_ROW);

    const rows = new Set([...selected.map(({ flush }) => flush), ...startedOnReceipt]);
    return [...rows]
      .filter((row) => row !== NO_ROW && row <= this.input.present)
      .map((row) => markAt(row, [this.context.trace.machine(row)], 'on disk'));
  }

  /** Node faults and elections during the time that the diagram covers. */
  private events(arrows: readonly PlacedRow[]): readonly PlacedRow[] {
    const { trace } = this.context;
    const { present, becameLeader } = this.input;
    const end = this.finish === NO_ROW ? present : this.finish;
    const last = arrows.reduce((max, { position }) => Math.max(max, position), end);
    const during = (row: number): boolean => row > this.call && row <= Math.min(last, present);

    const faults = this.index.faults.filter((row) => during(row) && NODE_FAULTS.includes(trace.fault(row).what));
    const elections = this.index.reasons.filter(
      (row) => during(row) && trace.kind(row) === TRACE_REASON && trace.because(row).rule.effect === 'elected',
    );
    const firstElectionByNode = new Map(elections.toReversed().map((row) => [trace.machine(row), row]));
    const newLeaders = [...firstElectionByNode].filter(([node]) => becameLeader(node));
    return [
      ...faults.map((row) => markAt(row, trace.fault(row).nodes, trace.fault(row).what)),
      ...newLeaders.map(([node, row]) => markAt(row, [node], 'new leader')),
    ];
  }

  private time(row: number): number {
    return this.context.trace.atUs(row);
  }

  private elapsed(): string {
    return formatDuration((this.finish === NO_ROW ? this.input.nowUs : this.time(this.finish)) - this.time(this.call));
  }

  /** The line below the diagram. A success needs none if its reply is drawn. */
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
