import { NO_OP } from '../../core/ids.ts';
import type { Operation } from '../../history/operation.ts';
import type { SessionState } from '../../session/state.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { TRACE_FINISHED, TRACE_MESSAGE, TRACE_REASON, type Trace } from '../../sim/trace.ts';
import { formatMessage, type Message } from '../system/messages.ts';
import { rules } from '../system/rules.ts';

const MAX_MESSAGES = 100;
/** The explanation rules that a node records when it replies to a client. */
const REPLY_RULES: readonly ExplanationRule[] = [rules.returned, rules.acknowledged, rules.compared, rules.refused];

/** Equal messages, from one node or several. The field names are those of `lab --json`. */
export interface ReceivedMessage {
  readonly text: string;
  /** Set if it answers an `ask`. */
  readonly isAnswer?: true;
  /** Set if no client's request led to it, as with a heartbeat. */
  readonly isBackground?: true;
  /** The command during which it was sent, if that preceded the request. */
  readonly sentDuring?: number;
  /** How often each node sent it. */
  readonly from: Readonly<Record<string, number>>;
}

/** What a node received between a client's request and its reply, in order of first arrival. */
export interface ReceivedMessages {
  readonly op: number;
  readonly node: string;
  readonly messages: readonly ReceivedMessage[];
  /** The number of different messages, including the earliest, which may be left out. */
  readonly count: number;
}

/** The messages that arrived during a later command than they were sent in, by trace row. */
export type LateMessages = ReadonlyMap<number, { readonly sentDuring: number }>;

/**
 * The message between nodes, or notice of a flush, that arrives in a row. Replies, which have a `status`, have
 * other rows.
 */
export function messageAt(trace: Trace, row: number): Exclude<Message, { status: string }> | undefined {
  return trace.kind(row) === TRACE_MESSAGE ? (trace.data(row) as Exclude<Message, { status: string }>) : undefined;
}

/**
 * Collects the messages from nodes that an operation's node received while it served that operation. An
 * operation's `id` is the number of its command, and `trace.op` is the operation that caused a row.
 */
export function listReceived(
  trace: Trace,
  { id, node }: Operation,
  state: SessionState,
  late: LateMessages,
): ReceivedMessages {
  const byContent = new Map<string, ReceivedMessage>();
  let hasBegun = false;
  for (let row = 1; row <= trace.length; row++) {
    const isOwn = trace.op(row) === id;
    const isReply = trace.kind(row) === TRACE_REASON && REPLY_RULES.includes(trace.because(row).rule);
    if (isOwn && (isReply || trace.kind(row) === TRACE_FINISHED)) break;
    if (trace.machine(row) !== node) continue;
    hasBegun ||= isOwn;
    const received = messageAt(trace, row);
    if (!hasBegun || received?.kind !== 'peer') continue;
    const { kind, body } = received.message;

    // Messages that were sent since the request all get `id`, so that equal ones are counted together.
    const sentDuring = Math.min(late.get(row)?.sentDuring ?? id, id);
    const content = `${sentDuring} ${kind} ${body}`;
    const known = byContent.get(content) ?? {
      text: formatMessage(body),
      ...(kind === 'answer' && { isAnswer: true }),
      ...(trace.op(row) === NO_OP && { isBackground: true }),
      ...(sentDuring < id && { sentDuring }),
      from: {},
    };
    const sender = state.name(trace.peer(row));
    byContent.set(content, { ...known, from: { ...known.from, [sender]: (known.from[sender] ?? 0) + 1 } });
  }
  return {
    op: id,
    node: state.name(node),
    messages: [...byContent.values()].slice(-MAX_MESSAGES),
    count: byContent.size,
  };
}
