import { deepEqual } from '../core/copy.ts';
import { isClient, NO_OP } from '../core/ids.ts';
import { type MessageLoss, TRACE_AWAITS } from '../sim/trace.ts';
import { type Clause, clause, type TraceContext, type TraceIndex } from '../why/index.ts';
import { hasEffect, type Moment, SIMULTANEOUS_US } from './moment.ts';

/** Says that the request which a node served was a retry, unless a `recent` moment has just done so. */
export function describeRetry(index: TraceIndex, moment: Moment, recent: readonly Moment[]): readonly Clause[] {
  const { trace } = index;
  const message = trace.cause(moment.rows[0] ?? 0);
  const [client, sentUs] = [trace.machine(message), trace.atUs(message)];
  if (
    moment.sentences.length === 0 ||
    moment.isOverdue ||
    index.deliveryOf(message) !== moment.rows[0] ||
    !isClient(client)
  )
    return [];
  const isJustTold = recent.some(
    (each) => each.machines.includes(client) && sentUs - each.atUs < SIMULTANEOUS_US && hasEffect(each, 'noted'),
  );
  if (isJustTold) return [];
  const isEarlierAttempt = (row: number): boolean =>
    trace.atUs(row) < sentUs &&
    trace.machine(row) === client &&
    index.isMessage(row) &&
    deepEqual(trace.data(row), trace.data(message));
  const attempts = index.rowsOfOperation(trace.op(message)).filter(isEarlierAttempt);
  // Drivers also poll for the leader, which changes nothing and makes no server wait.
  const madeWait = (row: number): boolean =>
    index.effectsOf(Math.max(0, index.deliveryOf(row))).some((effect) => trace.kind(effect) === TRACE_AWAITS);
  if (attempts.length === 0) return [];
  const hasMattered = moment.changes > 0 || hasEffect(moment, 'answered', 'waited') || attempts.some(madeWait);
  if (!hasMattered) return [];
  return [clause('{client:node} sent the request again, to {to:node}', { client, to: trace.peer(message) })];
}

/** Says what became of the messages of each step in turn. Each obstacle is mentioned once. */
export class MessageCaptions {
  private readonly context: TraceContext;
  private readonly index: TraceIndex;
  private readonly mentioned = new Set<string>();

  private readonly lossOf = (row: number): MessageLoss => this.context.trace.loss(-this.index.deliveryOf(row));
  private readonly keyOf = (row: number): string => `${this.context.trace.peer(row)} ${this.lossOf(row).command}`;

  constructor(context: TraceContext, index: TraceIndex) {
    this.context = context;
    this.index = index;
  }

  /** Ends the sentence about a request with what stopped its only message, if anything did. */
  withObstacle(request: Clause, { cluster }: Moment, messages: readonly number[]): Clause {
    const [message] = messages;
    if (message === undefined || messages.length > 1) return request;
    const { template, facts } = request;
    const [paused] = this.describePaused({ cluster }, messages);
    if (paused !== undefined)
      return clause(`${template}, which was paused by {fault:quote}`, { ...facts, ...paused.facts });
    if (this.index.deliveryOf(message) >= 0) return request;
    const { command: fault, why } = this.lossOf(message);
    if (fault === 0) return request;
    this.mentioned.add(this.keyOf(message));
    const fate = why === 'down' ? 'could not connect' : 'the message was lost';
    return clause(`${template}, but ${fate} because of {fault:quote}`, { ...facts, fault });
  }

  /** Names the paused nodes to which a step sent messages for a client. */
  describePaused({ cluster }: Pick<Moment, 'cluster'>, messages: readonly number[]): readonly Clause[] {
    const { trace, faults } = this.index;
    return messages.flatMap((row) => {
      const node = trace.peer(row);
      if (
        trace.op(row) === NO_OP ||
        cluster.nodes[node]?.condition !== 'paused' ||
        this.mentioned.has(`paused ${node}`)
      )
        return [];
      const pause = faults.findLast((at) => at < row && trace.machine(at) === node && trace.fault(at).what === 'pause');
      if (pause === undefined || this.index.deliveryOf(row) < 0) return [];
      this.mentioned.add(`paused ${node}`);
      return [
        clause('{node:each} {node?was|were} paused by {fault:quote}', { node, fault: trace.fault(pause).command }),
      ];
    });
  }

  /**
   * One sentence, about the first lost message and the others like it. A background message is
   * mentioned only if `isWanted` agrees, and not if its receiver was down.
   */
  describeLosses(messages: readonly number[], isWanted: (loss: Clause) => boolean): readonly Clause[] {
    const { trace } = this.context;
    const routeOf = (row: number): string => `${trace.machine(row)} ${trace.peer(row)}`;
    // "The message from a to b" would be ambiguous if another one arrived.
    const openRoutes = new Set(messages.filter((row) => this.index.deliveryOf(row) >= 0).map(routeOf));
    const lost = messages.filter((row) => this.index.deliveryOf(row) < 0 && !openRoutes.has(routeOf(row)));
    const { lossOf, keyOf } = this;
    const isNews = (row: number): boolean =>
      lossOf(row).why === 'cut' || lossOf(row).why === 'loss' || (trace.op(row) !== NO_OP && lossOf(row).command !== 0);
    const first = lost.find((row) => isNews(row) && !this.mentioned.has(keyOf(row)));
    if (first === undefined) return [];
    const { command, why } = lossOf(first);
    const from = trace.machine(first);
    const alike = lost.filter((row) => trace.machine(row) === from && lossOf(row).command === command);
    const to = [...new Set(alike.map((row) => trace.peer(row)))];
    // The host of a crashed process still answers, with a refusal.
    const fate =
      why === 'down'
        ? '{from:node} could not connect to {to:nodes}'
        : 'the {to?message|messages} from {from:node} to {to:nodes} {to?was|were} lost';
    const sentence = clause(command === 0 ? fate : `${fate} because of {command:quote}`, { from, to, command });
    if (trace.op(first) === NO_OP && !isWanted(sentence)) return [];
    for (const row of alike) this.mentioned.add(keyOf(row));
    return [sentence];
  }
}
