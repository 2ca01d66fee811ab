import { clipInput } from '../../core/text.ts';
import type { Outcome } from '../../sim/process.ts';
import type { PeerMessage, Verb } from '../runtime/types.ts';

export interface Request {
  readonly kind: 'request';
  readonly verb: Verb;
  readonly args: readonly (string | number | null)[];
}

/** `hops` counts the messages and flushes that led to this one since a timer or a request. */
export type NodeMessage =
  | { readonly kind: 'peer'; readonly message: PeerMessage; readonly hops: number }
  | { readonly kind: 'flushed'; readonly id: number; readonly hops: number };

export type Message = NodeMessage | Request | Outcome;

const MAX_LABEL_LENGTH = 32;

/** A short name for a message or a stored value: `{"type":"put","key":"x","value":1}` becomes `put x 1`. */
export function labelOf(json: string, length: number = MAX_LABEL_LENGTH): string {
  const wordsOf = (value: unknown): readonly string[] =>
    typeof value === 'object' && value !== null ? Object.values(value).flatMap(wordsOf) : [String(value ?? 'none')];
  return json === 'null' ? 'ok' : clipInput(wordsOf(JSON.parse(json)).join(' '), length) || 'empty';
}

export function describe(message: Message): string {
  if ('status' in message)
    return message.status === 'ok' && message.value !== undefined ? labelOf(JSON.stringify([message.value])) : message.status;
  if (message.kind === 'request') return labelOf(JSON.stringify([message.verb, message.args]));
  return message.kind === 'flushed' ? 'flushed' : labelOf(message.message.body);
}
