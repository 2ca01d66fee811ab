import { clipInput } from '../../core/text.ts';
import { formatThousands } from '../../hunt/report.ts';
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
const MAX_DATA_LENGTH = 160;

/** A short name for pictures: `{"type":"put","key":"x","value":1}` becomes `put x 1`. */
export function labelOf(json: string): string {
  const wordsOf = (value: unknown): readonly string[] =>
    typeof value === 'object' && value !== null ? Object.values(value).flatMap(wordsOf) : [String(value ?? 'none')];
  return json === 'null' ? 'ok' : clipInput(wordsOf(JSON.parse(json)).join(' '), MAX_LABEL_LENGTH) || 'empty';
}

/** Cuts a learner's data to a few lines, and says how much is missing. */
export function clipData(text: string): string {
  const shown = clipInput(text, MAX_DATA_LENGTH);
  return text.length > MAX_DATA_LENGTH ? `${shown} (cut from ${formatThousands(text.length)} characters)` : shown;
}

/** A message with its field names, except those of plain words at the top level: `put x entry={value=apple time=1}`. */
export function formatMessage(json: string): string {
  return json === 'null' ? 'ok' : clipData(formatPart(JSON.parse(json), 0)) || 'empty';
}

/**
 * True for a string that cannot be mistaken for another type (`true`, `none`, `1.5`), or for several values
 * (`a b`, `a=b`).
 */
const isWord = (value: unknown): boolean =>
  typeof value === 'string' && /^(?!(true|false|none|[-\d.]+)$)[^\s="[\]{}]+$/.test(value);

function formatPart(value: unknown, depth: number): string {
  if (value === null) return 'none';
  if (typeof value !== 'object') return isWord(value) ? String(value) : JSON.stringify(value);
  // Anything this deep will be cut, and more recursion could overflow the stack.
  if (depth > MAX_DATA_LENGTH) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((item) => formatPart(item, depth + 1)).join(' ')}]`;
  const fields = Object.entries(value).map(([name, part]) =>
    depth === 0 && isWord(part) ? part : `${name}=${formatPart(part, depth + 1)}`,
  );
  return depth === 0 ? fields.join(' ') : `{${fields.join(' ')}}`;
}

/** A label for diagrams. Only a reply to a client (`Outcome`) has a `status`. */
export function describe(message: Message): string {
  if ('status' in message)
    return message.status === 'ok' && message.value !== undefined
      ? labelOf(JSON.stringify([message.value]))
      : message.status;
  if (message.kind === 'request') return labelOf(JSON.stringify([message.verb, message.args]));
  return message.kind === 'flushed' ? 'flushed' : labelOf(message.message.body);
}
