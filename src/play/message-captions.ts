import { deepEqual } from '../core/copy.ts';
import { isClient, type MachineId, NO_OP } from '../core/ids.ts';
import { NO_ROW, TRACE_AWAITS } from '../sim/trace.ts';
import { type Clause, clause, type TraceIndex } from '../why/index.ts';
import { lossOf, wasDelivered, wasLost } from './delivery.ts';
import { hasEffect, type Moment, SIMULTANEOUS_US } from './moment.ts';

// The notes in a caption that say that a message was a retry, went to a paused node, or was lost, as in "The message
// from a to c was lost because of `partition c`".
//
// A message is given as the trace row of its sending, in which `machine` is the sender, `peer` the receiver, and `op`
// the client operation that it serves. A background message serves none. A `Moment` (moment.ts) is an event that may
// become a step of `play`. Its `sentences` tell what the node decided, and `changes` counts the values that it gained
// or lost. `hasEffect` asks for a kind of decision, such as that the node `answered` a request or `waited` with it.
//
// In a template (why/text/template.ts), `{node:each}` is a node that merging with a like sentence may turn into a list,
// `{node?was|were}` agrees with it in number, and `{fault:quote}` quotes the command with that number.

/** The `command` of a loss that no command caused. */
const NO_COMMAND = 0;

/**
 * Says that the request which a node served was a retry, unless a `recent` moment has just done so. Call it before
 * moments are merged, while each has a single row: that of its handler.
 */
export function describeRetry(index: TraceIndex, moment: Moment, recent: readonly Moment[]): readonly Clause[] {
  // The note introduces what the node did, so it needs a sentence about that. An overdue request is one that a fault
  // held up, and so was not sent at this point of the story.
  if (moment.sentences.length === 0 || moment.isOverdue) return [];
  const { trace } = index;
  const [handler] = moment.rows;
  const message = trace.cause(handler ?? NO_ROW);
  const client = trace.machine(message);
  const handlesRequest = index.deliveryOf(message) === handler && isClient(client);
  if (!handlesRequest) return [];

  // A client's driver may record its own decision to retry, with the effect `noted`. That has its own caption.
  const sentUs = trace.atUs(message);
  const isJustTold = recent.some(
    (each) => each.machines.includes(client) && sentUs - each.atUs < SIMULTANEOUS_US && hasEffect(each, 'noted'),
  );
  if (isJustTold) return [];

  const attempts = findEarlierAttempts(index, message);
  if (attempts.length === 0) return [];

  // Drivers also poll for the leader, which changes nothing and makes no server wait.
  const hasMattered =
    moment.changes > 0 ||
    hasEffect(moment, 'answered', 'waited') ||
    attempts.some((attempt) => madeServerWait(index, attempt));
  if (!hasMattered) return [];
  return [clause('{client:node} sent the request again, to {to:node}', { client, to: trace.peer(message) })];
}

/** The earlier messages of the same operation that have the same sender and content. */
function findEarlierAttempts(index: TraceIndex, message: number): readonly number[] {
  const { trace } = index;
  const isEarlierAttempt = (row: number): boolean =>
    trace.atUs(row) < trace.atUs(message) &&
    trace.machine(row) === trace.machine(message) &&
    index.isMessage(row) &&
    deepEqual(trace.data(row), trace.data(message));
  return index.rowsOfOperation(trace.op(message)).filter(isEarlierAttempt);
}

function madeServerWait(index: TraceIndex, message: number): boolean {
  if (!wasDelivered(index, message)) return false;
  return index.effectsOf(index.deliveryOf(message)).some((effect) => index.trace.kind(effect) === TRACE_AWAITS);
}

/**
 * Says what became of the messages of each step. Each pause and loss is told once: a `tell…` method remembers what it
 * has told, and later calls skip that. So go through the steps in order. Within a step, call `tellObstacle` first, so
 * that a request's fate is told in the request's own sentence.
 */
export class MessageCaptions {
  private readonly index: TraceIndex;
  private readonly mentionedPausedNodes = new Set<MachineId>();
  /** By `lossKeyOf`. */
  private readonly mentionedLosses = new Set<string>();

  constructor(index: TraceIndex) {
    this.index = index;
  }

  /**
   * Ends the sentence about a request with what stopped its only message, if anything did: "You sent `set x 1` to a,
   * but could not connect because of `crash a`".
   */
  tellObstacle(request: Clause, moment: Moment, messages: readonly number[]): Clause {
    const [message] = messages;
    if (message === undefined || messages.length > 1) return request;
    const { template, facts } = request;

    const [paused] = this.tellPauses(moment, messages);
    if (paused !== undefined)
      return clause(`${template}, which was paused by {fault:quote}`, { ...facts, ...paused.facts });

    if (!wasLost(this.index, message)) return request;
    const { command: fault, why } = lossOf(this.index, message);
    if (fault === NO_COMMAND) return request;
    this.mentionedLosses.add(this.lossKeyOf(message));
    const fate = why === 'down' ? 'could not connect' : 'the message was lost';
    return clause(`${template}, but ${fate} because of {fault:quote}`, { ...facts, fault });
  }

  /** Names the paused nodes to which a step sent messages for a client. */
  tellPauses({ cluster }: Moment, messages: readonly number[]): readonly Clause[] {
    const { trace, faults } = this.index;
    const notes: Clause[] = [];
    for (const message of messages) {
      if (trace.op(message) === NO_OP || wasLost(this.index, message)) continue;
      const node = trace.peer(message);
      if (cluster.nodes[node]?.condition !== 'paused' || this.mentionedPausedNodes.has(node)) continue;

      const pausesNode = (row: number): boolean => trace.machine(row) === node && trace.fault(row).what === 'pause';
      const pause = faults.findLast((row) => row < message && pausesNode(row));
      if (pause === undefined) continue;
      this.mentionedPausedNodes.add(node);
      const fault = trace.fault(pause).command;
      notes.push(clause('{node:each} {node?was|were} paused by {fault:quote}', { node, fault }));
    }
    return notes;
  }

  /**
   * One sentence about the first loss that is news, and about its sender's other losses to the same fault. If that is
   * a background message, `isWanted` may veto the sentence, as for lack of room. The loss then remains news.
   */
  tellLoss(messages: readonly number[], isWanted: (loss: Clause) => boolean): Clause | undefined {
    const { index } = this;
    const { trace } = index;
    // "The message from a to b" would be ambiguous if another one arrived.
    const routeOf = (message: number): string => `${trace.machine(message)} ${trace.peer(message)}`;
    const openRoutes = new Set(messages.filter((message) => !wasLost(index, message)).map(routeOf));
    const lost = messages.filter((message) => wasLost(index, message) && !openRoutes.has(routeOf(message)));
    const first = lost.find((message) => this.isLossNews(message));
    if (first === undefined) return undefined;

    const { command, why } = lossOf(index, first);
    const from = trace.machine(first);
    const alike = lost.filter((row) => trace.machine(row) === from && lossOf(index, row).command === command);
    const to = [...new Set(alike.map((row) => trace.peer(row)))];
    // The host of a crashed process still answers, with a refusal.
    const fate =
      why === 'down'
        ? '{from:node} could not connect to {to:nodes}'
        : 'the {to?message|messages} from {from:node} to {to:nodes} {to?was|were} lost';
    const cause = command === NO_COMMAND ? '' : ' because of {command:quote}';
    const sentence = clause(fate + cause, { from, to, command });

    if (trace.op(first) === NO_OP && !isWanted(sentence)) return undefined;
    for (const message of alike) this.mentionedLosses.add(this.lossKeyOf(message));
    return sentence;
  }

  private isLossNews(message: number): boolean {
    if (this.mentionedLosses.has(this.lossKeyOf(message))) return false;
    const { why, command } = lossOf(this.index, message);
    const wasLostOnLink = why === 'cut' || why === 'loss';
    if (wasLostOnLink) return true;

    // The receiver was down or had restarted. That is told only if it affected a client, and a command is to blame.
    return this.index.trace.op(message) !== NO_OP && command !== NO_COMMAND;
  }

  /** Losses with the same receiver and the same fault count as one. */
  private lossKeyOf(message: number): string {
    return `${this.index.trace.peer(message)} ${lossOf(this.index, message).command}`;
  }
}
