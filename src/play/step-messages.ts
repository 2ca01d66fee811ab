import { isClient, type MachineId, NO_OP } from '../core/ids.ts';
import type { SessionState } from '../session/state.ts';
import { TRACE_HEARTBEAT, TRACE_LOST, TRACE_TIMER } from '../sim/trace.ts';
import type { KeyedValue, PlayMessage } from '../view/view-model.ts';
import { individualNodesIn, nodesIn, type TraceContext, type TraceIndex } from '../why/index.ts';
import { findCarriedValues } from './carried-values.ts';
import { type Moment, SIMULTANEOUS_US } from './moment.ts';
import type { Recorder } from './recorder.ts';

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

function tellsOfSending({ sentences }: Moment, to: MachineId): boolean {
  return sentences.some((sentence) => {
    const { rule, facts } = sentence;
    // A winner's voters, and the source of stored data, are named for what they had sent.
    if (rule?.effect === 'elected') return individualNodesIn(sentence).includes(to);
    if (rule?.effect === 'stored' && (facts['source'] ?? facts['from']) === to) return false;
    return nodesIn(sentence).includes(to) || SENDING_EFFECTS.includes(rule?.effect);
  });
}

/** Chooses the messages of each step. A message is a row of the trace, and is shown only once. */
export class StepMessages {
  private readonly context: TraceContext;
  private readonly index: TraceIndex;
  private readonly state: SessionState;
  private readonly lowerLayerRows: ReadonlySet<number>;
  private readonly firstRow: number;
  private readonly shown = new Set<number>();

  constructor(context: TraceContext, index: TraceIndex, { lowerLayerRows, firstRow }: Recorder, state: SessionState) {
    this.context = context;
    this.index = index;
    this.state = state;
    this.lowerLayerRows = lowerLayerRows;
    this.firstRow = firstRow;
  }

  /** A message goes with the caption that tells of sending it, or else with the first that it led to. */
  assign(moments: readonly Moment[]): readonly (readonly number[])[] {
    const results = new Set(
      moments.flatMap(({ result, rows }) =>
        result === undefined ? [] : rows.map((row) => this.context.trace.cause(row)),
      ),
    );
    const told = moments.map((moment) => [
      ...this.claim(this.leadingTo(moment)),
      ...this.claim(
        this.sentBy(moment).filter((row) => !results.has(row) && tellsOfSending(moment, this.context.trace.peer(row))),
      ),
    ]);
    // No later step shows a message that had no effect, so it stays with its sender.
    const claimed = moments.map((moment, i) => [
      ...(told[i] ?? []),
      ...this.claim(this.sentBy(moment).filter(this.isLost)),
    ]);
    const assigned = moments.map((): number[] => []);
    for (const [i, messages] of claimed.entries())
      for (const message of messages) assigned[this.findStep(moments, i, message)]?.push(message);
    return assigned.map((messages) => messages.slice(0, MAX_MESSAGES).sort((a, b) => a - b));
  }

  /** A message that is still waiting for a slow disk at step `claimedAt` moves to the first caption after it was sent, if any. */
  private findStep(moments: readonly Moment[], claimedAt: number, message: number): number {
    const sentUs = this.context.trace.atUs(message);
    const wasSentBy = ({ atUs }: Moment): boolean => sentUs - atUs < SIMULTANEOUS_US;
    if (wasSentBy(moments[claimedAt] as Moment)) return claimedAt;
    const later = moments.findIndex((moment, i) => i > claimedAt && wasSentBy(moment) && hasCaption(moment));
    return later < 0 ? claimedAt : later;
  }

  isLost = (message: number): boolean => this.index.deliveryOf(message) < 0;

  losesRequest = (moment: Moment): boolean =>
    this.sentBy(moment).some((message) => this.context.trace.op(message) !== NO_OP && this.isLost(message));

  describe(message: number): PlayMessage {
    const { trace, names } = this.context;
    const [from, to] = [names(trace.machine(message)), names(trace.peer(message))];
    const shown = { from, to, label: this.labelOf(message), values: this.valuesOf(message) };
    if (!this.isLost(message)) return shown;
    const { why } = trace.loss(-this.index.deliveryOf(message));
    return { ...shown, lostAt: why === 'cut' || why === 'loss' ? 'link' : 'receiver' };
  }

  private valuesOf(message: number): readonly KeyedValue[] {
    const { trace } = this.context;
    const call = this.state.calls.get(trace.op(message));
    const asksToIncrement = call?.kind === 'add' && isClient(trace.machine(message));
    return asksToIncrement ? [] : findCarriedValues(trace.data(message), call?.key, this.state.system.program);
  }

  private labelOf(message: number): string {
    return this.context.describe(this.context.trace.data(message));
  }

  private claim(messages: readonly number[]): readonly number[] {
    // A causal path may lead back to messages that arrived during an earlier command.
    const fresh = [...new Set(messages)].filter((row) => !this.shown.has(row) && !this.endedEarlier(row));
    for (const message of fresh) this.shown.add(message);
    return fresh;
  }

  private endedEarlier(message: number): boolean {
    const end = Math.abs(this.index.deliveryOf(message));
    return end !== 0 && end < this.firstRow;
  }

  private sentBy({ rows }: Moment): readonly number[] {
    const { trace } = this.context;
    // A loss is an event of its own if it happened on arrival.
    const sent = rows.flatMap((row) =>
      trace.kind(row) === TRACE_LOST ? [trace.cause(row)] : this.index.effectsOf(row),
    );
    return sent.filter((row) => this.index.isBetweenMachines(row) && trace.kind(row) !== TRACE_HEARTBEAT);
  }

  private leadingTo(moment: Moment): readonly number[] {
    if (moment.request !== undefined) return this.sentBy(moment);
    const paths = moment.rows.map((row) => this.causalPath(row));
    const replies = paths.flatMap(([last]) => (last === undefined ? [] : this.otherReplies(last)));
    return [
      ...paths.flat(),
      ...replies,
      ...paths.flat().flatMap((message) => this.restOfBroadcast(message, moment.atUs)),
    ];
  }

  /** The messages that led to a row, latest first. A timer ends the path. */
  private causalPath(start: number): readonly number[] {
    const { trace } = this.context;
    const showsLowerLayer = this.lowerLayerRows.has(start);
    const path: number[] = [];
    for (
      let row = start;
      row !== 0 && trace.kind(row) !== TRACE_TIMER && !this.shown.has(row) && path.length < MAX_HOPS;
      row = trace.cause(row)
    )
      if (this.index.isBetweenMachines(row) && (showsLowerLayer || !this.lowerLayerRows.has(this.index.handlerOf(row))))
        path.push(row);
    return path;
  }

  /** Like `message`, these reached its receiver from other senders, but earlier. */
  private otherReplies(message: number): readonly number[] {
    const { trace } = this.context;
    const arrival = this.index.deliveryOf(message);
    const bySender = new Map<number, number>();
    for (let row = Math.max(1, arrival - MAX_SCANNED_ROWS); row < arrival; row++) {
      if (
        trace.peer(row) !== trace.peer(message) ||
        trace.machine(row) === trace.machine(message) ||
        !this.index.isBetweenMachines(row)
      )
        continue;
      const delivery = this.index.deliveryOf(row);
      if (
        delivery <= 0 ||
        delivery > arrival ||
        trace.kind(row) === TRACE_HEARTBEAT ||
        trace.op(row) !== trace.op(message)
      )
        continue;
      if (trace.op(row) !== NO_OP || this.labelOf(row) === this.labelOf(message)) bySender.set(trace.machine(row), row);
    }
    return [...bySender.values()];
  }

  /** The messages that were sent along with one, and that were lost or had arrived by `atUs`. */
  private restOfBroadcast(message: number, atUs: number): readonly number[] {
    const { trace } = this.context;
    return this.index.effectsOf(this.index.handlerOf(message)).filter((row) => {
      const delivery = this.index.deliveryOf(row);
      const isOver = delivery < 0 || (delivery > 0 && trace.atUs(delivery) <= atUs + BROADCAST_SPREAD_US);
      return (
        this.index.isBetweenMachines(row) &&
        isOver &&
        trace.messageKind(row) === trace.messageKind(message) &&
        trace.atUs(row) === trace.atUs(message)
      );
    });
  }
}
