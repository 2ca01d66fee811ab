import { isClient, type MachineId, NO_OP } from '../core/ids.ts';
import type { SessionState } from '../session/state.ts';
import { FIRST_ROW, NO_ROW, TRACE_HEARTBEAT, TRACE_LOST, TRACE_TIMER } from '../sim/trace.ts';
import type { KeyedValue, PlayMessage } from '../view/view-model.ts';
import { individualNodesIn, nodesIn, type TraceContext, type TraceIndex } from '../why/index.ts';
import { findCarriedValues } from './carried-values.ts';
import { lossOf, wasDelivered, wasLost } from './delivery.ts';
import { type Moment, SIMULTANEOUS_US } from './moment.ts';
import type { Recorder } from './recorder.ts';

// Chooses the messages to draw on each step. A message is the trace row of its sending, in which `machine` is the
// sender and `peer` the receiver. It is drawn at most once, for the first moment that claims it.
//
// A moment claims the messages that led to it, and those whose sending its caption describes. So "the leader … began to
// replicate it" gets the leader's messages to the followers, and "a majority … had entry 5" gets their replies.
//
// A moment (moment.ts) is an event that becomes a step, and its `rows` are the handlers that ran. In the trace, the
// `cause` of a handler is the message or timer that invoked it, and its effects are what it sent. A sentence
// with a `rule` tells of a node's decision, whose kind is the rule's `effect`.

/** A step goes back at most this many messages along its causal path. */
const MAX_HOPS = 4;
const MAX_MESSAGES = 12;
/** How far back to look for the other replies that made up a quorum. */
const MAX_SCANNED_ROWS = 400;
/** Messages of one broadcast that arrive this soon after the step are drawn with it. */
const BROADCAST_SPREAD_US = 2000;

/** Decisions with these effects are about sending something, even if they name no receiver. */
const SENDING_EFFECTS: readonly unknown[] = ['waited', 'stored', 'detected', 'noted', 'repaired', 'refused'];

const hasCaption = ({ sentences, result }: Moment): boolean => sentences.length > 0 || result !== undefined;

/** True if the moment's caption says or implies that something was sent to this receiver. */
function tellsOfSending({ sentences }: Moment, to: MachineId): boolean {
  return sentences.some((sentence) => {
    const { rule, facts } = sentence;
    // Being named does not always imply a message to that node. An election's winner lists its voters, and a node that
    // stores data names its source, for what those had sent.
    if (rule?.effect === 'elected') return individualNodesIn(sentence).includes(to);
    if (rule?.effect === 'stored' && (facts['source'] ?? facts['from']) === to) return false;
    return nodesIn(sentence).includes(to) || SENDING_EFFECTS.includes(rule?.effect);
  });
}

export class StepMessages {
  private readonly context: TraceContext;
  private readonly index: TraceIndex;
  private readonly state: SessionState;
  /** The handlers that ran in a layer that the system is built on, such as the etcd in Kubernetes. */
  private readonly lowerLayerRows: ReadonlySet<number>;
  /** The first trace row of the played command. */
  private readonly firstRow: number;
  /** The messages that belong to a moment. Only `claim` adds to it, during `assign`. */
  private readonly claimed = new Set<number>();

  constructor(context: TraceContext, index: TraceIndex, { lowerLayerRows, firstRow }: Recorder, state: SessionState) {
    this.context = context;
    this.index = index;
    this.state = state;
    this.lowerLayerRows = lowerLayerRows;
    this.firstRow = firstRow;
  }

  /** The messages of each moment, in order of sending. Call it once. */
  assign(moments: readonly Moment[]): readonly (readonly number[])[] {
    const claims = this.claimLeadingAndDescribed(moments);
    // A lost message leads to no later moment, so it stays with its sender.
    for (const [i, moment] of moments.entries())
      claims[i]?.push(...this.claim(this.sentBy(moment).filter(this.isLost)));

    const assigned = moments.map((): number[] => []);
    for (const [i, messages] of claims.entries())
      for (const message of messages) assigned[this.findStep(moments, i, message)]?.push(message);
    return assigned.map((messages) => messages.slice(0, MAX_MESSAGES).sort((a, b) => a - b));
  }

  private claimLeadingAndDescribed(moments: readonly Moment[]): readonly number[][] {
    const { trace } = this.context;
    // The message that brings a client its result is left for the moment of that result.
    const results = moments.filter(({ result }) => result !== undefined);
    const finalReplies = new Set(results.flatMap(({ rows }) => rows.map((row) => trace.cause(row))));

    return moments.map((moment) => {
      const isDescribed = (message: number): boolean =>
        !finalReplies.has(message) && tellsOfSending(moment, trace.peer(message));
      return [...this.claim(this.leadingTo(moment)), ...this.claim(this.sentBy(moment).filter(isDescribed))];
    });
  }

  /**
   * The index of the moment that draws a message. That is `claimedAt`, unless the message was then still waiting for a
   * slow disk. It then moves to the first moment with a caption by which it had been sent, if there is one.
   */
  private findStep(moments: readonly Moment[], claimedAt: number, message: number): number {
    const sentUs = this.context.trace.atUs(message);
    const wasSentBy = ({ atUs }: Moment): boolean => sentUs - atUs < SIMULTANEOUS_US;
    if (wasSentBy(moments[claimedAt] as Moment)) return claimedAt;
    const later = moments.findIndex((moment, i) => i > claimedAt && wasSentBy(moment) && hasCaption(moment));
    return later < 0 ? claimedAt : later;
  }

  isLost = (message: number): boolean => wasLost(this.index, message);

  /** True if the moment sent a message for a client's operation, and that message was lost. */
  losesRequest = (moment: Moment): boolean =>
    this.sentBy(moment).some((message) => this.context.trace.op(message) !== NO_OP && this.isLost(message));

  describe(message: number): PlayMessage {
    const { trace, names } = this.context;
    const [from, to] = [names(trace.machine(message)), names(trace.peer(message))];
    const shown = { from, to, label: this.labelOf(message), values: this.valuesOf(message) };
    if (!this.isLost(message)) return shown;
    const { why } = lossOf(this.index, message);
    return { ...shown, lostAt: why === 'cut' || why === 'loss' ? 'link' : 'receiver' };
  }

  private valuesOf(message: number): readonly KeyedValue[] {
    const { trace } = this.context;
    const call = this.state.calls.get(trace.op(message));
    // Such a request carries an amount, and not a value of the key.
    const asksToIncrement = call?.kind === 'add' && isClient(trace.machine(message));
    return asksToIncrement ? [] : findCarriedValues(trace.data(message), call?.key, this.state.system.program);
  }

  private labelOf(message: number): string {
    return this.context.describe(this.context.trace.data(message));
  }

  /** Claims and returns those of the messages that are still free. */
  private claim(messages: readonly number[]): readonly number[] {
    // A causal path may lead back to messages that arrived during an earlier command.
    const fresh = [...new Set(messages)].filter((row) => !this.claimed.has(row) && !this.endedEarlier(row));
    for (const message of fresh) this.claimed.add(message);
    return fresh;
  }

  /** True if the message was delivered or lost before the played command. */
  private endedEarlier(message: number): boolean {
    // `deliveryOf` gives the row of the arrival, the negated row of the loss, or `NO_ROW` while in flight.
    const endRow = Math.abs(this.index.deliveryOf(message));
    return endRow !== NO_ROW && endRow < this.firstRow;
  }

  /** The messages that a moment sent to other machines, apart from heartbeats. */
  private sentBy({ rows }: Moment): readonly number[] {
    const { trace } = this.context;
    // A loss on arrival, as at a crashed node, is an event of its own. Its message is then its cause.
    const sent = rows.flatMap((row) =>
      trace.kind(row) === TRACE_LOST ? [trace.cause(row)] : this.index.effectsOf(row),
    );
    return sent.filter((row) => this.index.isBetweenMachines(row) && trace.kind(row) !== TRACE_HEARTBEAT);
  }

  /**
   * The moment's causal paths, with the other replies of a quorum and the other messages of a broadcast. Nothing leads
   * to a client's request, so that moment gets the request itself.
   */
  private leadingTo(moment: Moment): readonly number[] {
    if (moment.request !== undefined) return this.sentBy(moment);
    const paths = moment.rows.map((row) => this.causalPath(row));
    const onPaths = paths.flat();
    const replies = paths.flatMap(([latest]) => (latest === undefined ? [] : this.earlierReplies(latest)));
    const broadcasts = onPaths.flatMap((message) => this.restOfBroadcast(message, moment.atUs));
    return [...onPaths, ...replies, ...broadcasts];
  }

  /** The messages that led to a row, latest first. A timer or a claimed message ends the path. */
  private causalPath(start: number): readonly number[] {
    const { trace } = this.context;
    const startsInLowerLayer = this.lowerLayerRows.has(start);
    const path: number[] = [];
    for (let row = start; row !== NO_ROW && path.length < MAX_HOPS; row = trace.cause(row)) {
      if (trace.kind(row) === TRACE_TIMER || this.claimed.has(row)) break;
      if (!this.index.isBetweenMachines(row)) continue;

      // The messages of a lower layer, such as Kubernetes' etcd, are drawn only for a moment of that layer.
      const isFromLowerLayer = this.lowerLayerRows.has(this.index.handlerOf(row));
      if (startsInLowerLayer || !isFromLowerLayer) path.push(row);
    }
    return path;
  }

  /**
   * If `reply` completed a quorum, these are the replies that came before it: the last message of each other sender
   * that reached the same receiver earlier, and for the same purpose.
   */
  private earlierReplies(reply: number): readonly number[] {
    const { index } = this;
    const { trace } = this.context;
    const arrival = index.deliveryOf(reply);
    const lastBySender = new Map<MachineId, number>();
    for (let row = Math.max(FIRST_ROW, arrival - MAX_SCANNED_ROWS); row < arrival; row++) {
      if (!index.isBetweenMachines(row) || trace.kind(row) === TRACE_HEARTBEAT) continue;
      if (trace.peer(row) !== trace.peer(reply) || trace.machine(row) === trace.machine(reply)) continue;
      const arrivedEarlier = wasDelivered(index, row) && index.deliveryOf(row) <= arrival;
      if (arrivedEarlier && this.haveSamePurpose(row, reply)) lastBySender.set(trace.machine(row), row);
    }
    return [...lastBySender.values()];
  }

  /** True for two messages of one operation, or two background messages with the same label. */
  private haveSamePurpose(first: number, second: number): boolean {
    const { trace } = this.context;
    if (trace.op(first) !== trace.op(second)) return false;
    return trace.op(first) !== NO_OP || this.labelOf(first) === this.labelOf(second);
  }

  /** The messages that were sent along with one, and that were lost or had arrived by about `atUs`. */
  private restOfBroadcast(message: number, atUs: number): readonly number[] {
    const { index } = this;
    const { trace } = this.context;
    const isInBroadcast = (row: number): boolean =>
      index.isBetweenMachines(row) &&
      trace.messageKind(row) === trace.messageKind(message) &&
      trace.atUs(row) === trace.atUs(message);
    const hasArrived = (row: number): boolean =>
      wasDelivered(index, row) && trace.atUs(index.deliveryOf(row)) <= atUs + BROADCAST_SPREAD_US;

    const effects = index.effectsOf(index.handlerOf(message));
    return effects.filter((row) => isInBroadcast(row) && (wasLost(index, row) || hasArrived(row)));
  }
}
