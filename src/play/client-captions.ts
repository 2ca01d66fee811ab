import { isClient, type MachineId, type OpId } from '../core/ids.ts';
import { clipInput, formatCount } from '../core/text.ts';
import { TRACE_INVOKED } from '../sim/trace.ts';
import { displayValue } from '../view/operation-result.ts';
import type { ResultRecord } from '../view/view-model.ts';
import { type Clause, clause, type TraceIndex } from '../why/index.ts';

// Captions about a client's request and its result.

const MAX_QUOTE_LENGTH = 90;

/** Shortens text to whole words, unless its first word is too long. */
export function clipWords(text: string, length: number = MAX_QUOTE_LENGTH): string {
  const end = text.length <= length ? -1 : text.lastIndexOf(' ', length - 2);
  return end > 0 ? `${clipInput(text.slice(0, end), length)} …` : clipInput(text, length);
}

/** The messages that an operation's client sent. */
export function requestsOf(index: TraceIndex, op: OpId): readonly number[] {
  const { trace } = index;
  return index.rowsOfOperation(op).filter((row) => index.isMessage(row) && isClient(trace.machine(row)));
}

/** A driver may begin with a lookup. That is told unless it arrived, and the request then went to the same node. */
export function describeRequest(
  index: TraceIndex,
  op: OpId,
  command: string,
  isLookup: (message: number) => boolean,
): Clause {
  const { trace } = index;
  const invoked = index.lastRowOfKind(op, TRACE_INVOKED);
  const requests = requestsOf(index, op);
  const sent = requests.filter((row) => index.handlerOf(row) === invoked);
  const request = requests.find((row) => !isLookup(row));
  const leadsToRequest = (lookup: number): boolean =>
    request !== undefined && trace.peer(lookup) === trace.peer(request) && index.deliveryOf(lookup) > 0;
  const direct = sent.filter((row) => !isLookup(row) || leadsToRequest(row));
  const receiversOf = (rows: readonly number[]): readonly MachineId[] => [
    ...new Set(rows.map((row) => trace.peer(row))),
  ];
  const facts = { client: trace.machine(invoked), command };
  if (sent.length === 0) return clause('{client:node} started {command:code}', facts);
  if (direct.length > 0)
    return clause('{client:node} sent {command:code} to {to:nodes}', { ...facts, to: receiversOf(direct) });
  return clause('to find a server for {command:code}, {client:node} asked {to:nodes}', {
    ...facts,
    to: receiversOf(sent),
  });
}

export const isRead = ({ kind }: ResultRecord): boolean => kind === 'read' || kind === 'get';

/**
 * `command` is given unless the result is that of the command being played, whose duration is the
 * time of the step. A conclusion explains a stale read itself.
 */
export function describeResult(
  client: MachineId,
  row: ResultRecord,
  command: string | undefined,
  isConcluded: boolean,
): Clause {
  const when = command === undefined ? '' : ' for {command:code}, {took:time} after the request';
  const facts = {
    client,
    command: command ?? '',
    took: row.tookUs,
    error: row.error === undefined ? '' : ` "${clipWords(row.error)}"`,
  };
  const doubt = row.outcome === 'unknown' && !isRead(row) ? ' (outcome unknown)' : '';
  if (row.outcome !== 'ok') return clause(`{client:node} received the error{error}${when}${doubt}`, facts);
  const stale = row.stale === true && !isConcluded ? ', which is stale' : '';
  return clause(`{client:node} received {answer}${when}${stale}`, { ...facts, answer: describeAnswer(row) });
}

function describeAnswer({ table, answered, value }: ResultRecord): string {
  if (table !== undefined) return formatCount(table.length, 'row');
  if (answered === undefined || value === undefined) return 'the acknowledgement';
  return value === null ? 'an empty result' : `the value ${displayValue(value)}`;
}
