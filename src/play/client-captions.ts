import { isClient, type MachineId, type OpId } from '../core/ids.ts';
import { clipInput, formatCount } from '../core/text.ts';
import { TRACE_INVOKED } from '../sim/trace.ts';
import { displayValue } from '../view/operation-result.ts';
import type { ResultRecord } from '../view/view-model.ts';
import { type Clause, clause, type TraceIndex } from '../why/index.ts';
import { wasDelivered } from './delivery.ts';

// Captions about a client's request and its result, such as "You sent `set x 1` to a" and "You received the
// acknowledgement". A message is given as the trace row of its sending.

const MAX_QUOTE_LENGTH = 90;
const ELLIPSIS = ' …';

/** Shortens text to whole words, unless its first word is too long. */
export function clipWords(text: string, length: number = MAX_QUOTE_LENGTH): string {
  if (text.length <= length) return clipInput(text, length);
  const lastSpace = text.lastIndexOf(' ', length - ELLIPSIS.length);
  return lastSpace > 0 ? clipInput(text.slice(0, lastSpace), length) + ELLIPSIS : clipInput(text, length);
}

/** The messages that an operation's client sent. */
export function requestsOf(index: TraceIndex, op: OpId): readonly number[] {
  const { trace } = index;
  return index.rowsOfOperation(op).filter((row) => index.isMessage(row) && isClient(trace.machine(row)));
}

/**
 * Says what the client sent when it invoked `op`. A driver may begin with a lookup, which asks for a server to send the
 * request to. If a lookup arrived and the request then went to the same node, the caption skips the lookup.
 */
export function describeRequest(
  index: TraceIndex,
  op: OpId,
  command: string,
  isLookup: (message: number) => boolean,
): Clause {
  const { trace } = index;
  const invoked = index.lastRowOfKind(op, TRACE_INVOKED);
  const facts = { client: trace.machine(invoked), command };
  const messages = requestsOf(index, op);
  const sentAtOnce = messages.filter((message) => index.handlerOf(message) === invoked);
  if (sentAtOnce.length === 0) return clause('{client:node} started {command:code}', facts);

  const request = messages.find((message) => !isLookup(message));
  const leadsToRequest = (lookup: number): boolean =>
    request !== undefined && trace.peer(lookup) === trace.peer(request) && wasDelivered(index, lookup);
  const toServers = sentAtOnce.filter((message) => !isLookup(message) || leadsToRequest(message));
  const receiversOf = (rows: readonly number[]): readonly MachineId[] => [
    ...new Set(rows.map((row) => trace.peer(row))),
  ];
  if (toServers.length > 0)
    return clause('{client:node} sent {command:code} to {to:nodes}', { ...facts, to: receiversOf(toServers) });
  return clause('to find a server for {command:code}, {client:node} asked {to:nodes}', {
    ...facts,
    to: receiversOf(sentAtOnce),
  });
}

export const isRead = ({ kind }: ResultRecord): boolean => kind === 'read' || kind === 'get';

/**
 * Says what the client received. For the played operation, `command` is undefined: it needs no name, and the step's
 * time shows its duration. If `isConcluded`, the conclusion explains a stale read, so this caption does not mention it.
 */
export function describeResult(
  client: MachineId,
  result: ResultRecord,
  command: string | undefined,
  isConcluded: boolean,
): Clause {
  const when = command === undefined ? '' : ' for {command:code}, {took:time} after the request';
  const facts = {
    client,
    command: command ?? '',
    took: result.tookUs,
    error: result.error === undefined ? '' : ` "${clipWords(result.error)}"`,
  };
  const doubt = result.outcome === 'unknown' && !isRead(result) ? ' (outcome unknown)' : '';
  if (result.outcome !== 'ok') return clause(`{client:node} received the error{error}${when}${doubt}`, facts);
  const stale = result.stale === true && !isConcluded ? ', which is stale' : '';
  return clause(`{client:node} received {answer}${when}${stale}`, { ...facts, answer: describeAnswer(result) });
}

function describeAnswer({ table, answered, value }: ResultRecord): string {
  if (table !== undefined) return formatCount(table.length, 'row');
  if (answered === undefined || value === undefined) return 'the acknowledgement';
  return value === null ? 'an empty result' : `the value ${displayValue(value)}`;
}
