import { SharedMap } from '../../core/copy.ts';
import type { OpId } from '../../core/ids.ts';
import { defineRules } from '../../sim/explanation-rules.ts';
import type { Process } from '../../sim/process.ts';

export const fencedStoreRules = defineRules({
  unfenced: {
    effect: 'answered',
    template: '{bank:node} accepted a write without a fencing token',
    summary:
      '{bank:node} accepted the write: it knows nothing about locks, and the write carried no fencing token (the fence option)',
    caption:
      '{bank:node} accepted {change}, because it knew nothing about locks, and the write carried no fencing token',
  },
  storeRead: {
    effect: 'answered',
    template: '{bank:node} returned the last write to {key} that it had accepted, {write:command}',
    summary: '{bank:node} returned the last write to {key} that it had accepted, {write:command}',
  },
  tokenAccepted: {
    effect: 'answered',
    template: '{bank:node} accepted a write with fencing token {fence}',
    summary: '{bank:node} accepted the write, because it had seen no fencing token newer than {fence}',
    caption: '{bank:node} accepted {change}, because it had seen no fencing token newer than {fence}',
  },
  fenced: {
    effect: 'refused',
    template: '{bank:node} rejected fencing token {fence} for {key}: it has already seen token {highest}',
    summary: 'fencing token {fence} was rejected: {bank:node} has already seen token {highest}',
    caption:
      '{bank:node} rejected the write, because it had already seen fencing token {highest}, which is newer than {fence}',
  },
});

export type FencedStoreRequest =
  | { readonly kind: 'get'; readonly key: string }
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly value: string | null;
      readonly fence: number | undefined;
      readonly by: OpId;
    };

export type FencedStoreReply =
  | { readonly kind: 'found'; readonly value: string | null }
  | { readonly kind: 'stored' }
  | { readonly kind: 'fenced'; readonly token: number; readonly highest: number };

/** A stored value and the highest fencing token seen for its key, or 0 if there was none. */
interface FencedValue {
  readonly value: string | null;
  readonly fence: number;
  /** The command that wrote it, for explanations. */
  readonly by: OpId;
}

interface DiskRecord extends FencedValue {
  readonly key: string;
}

export interface FencedStoreState {
  readonly values: SharedMap<string, FencedValue>;
}

/** Returns a short label for a message in diagrams and logs. */
export function describeStoreMessage(message: FencedStoreRequest | FencedStoreReply): string | undefined {
  switch (message.kind) {
    case 'put':
      return message.value === null ? `delete ${message.key}` : `set ${message.key} ${message.value}`;
    case 'found':
      return message.value ?? 'no value';
    case 'stored':
      return 'ok';
    case 'fenced':
      return `fenced by ${message.highest}`;
    default:
      return undefined;
  }
}

/**
 * The external store that users see as the node `bank`. It knows nothing about sessions or locks,
 * but rejects writes with a stale fencing token.
 */
export const fencedStore: Process<FencedStoreState, DiskRecord, FencedStoreRequest | FencedStoreReply, unknown> = {
  boot: ({ disk }) => ({ values: recoverFencedValues(disk.records) }),

  onCall(env, { values }, effects, call, message) {
    const { key } = message as FencedStoreRequest;
    const old = values.get(key);
    if (message.kind === 'get') {
      if (old !== undefined) effects.because?.(fencedStoreRules.storeRead, { bank: env.self, key, write: old.by });
      effects.reply(call, { kind: 'found', value: old?.value ?? null });
      return;
    }
    if (message.kind !== 'put') return;
    const highest = old?.fence ?? 0;
    if (message.fence !== undefined && message.fence < highest) {
      effects.because?.(fencedStoreRules.fenced, { bank: env.self, key, fence: message.fence, highest });
      effects.reply(call, { kind: 'fenced', token: message.fence, highest });
      return;
    }
    if (message.fence === undefined) effects.because?.(fencedStoreRules.unfenced, { bank: env.self });
    else effects.because?.(fencedStoreRules.tokenAccepted, { bank: env.self, fence: message.fence });
    const entry: DiskRecord = { key, value: message.value, fence: message.fence ?? highest, by: message.by };
    values.set(key, entry);
    env.disk.write(entry);
    effects.flush();
    effects.reply(call, { kind: 'stored' });
  },
};

export function recoverFencedValues(records: readonly DiskRecord[]): FencedStoreState['values'] {
  return new SharedMap(records.map((entry) => [entry.key, entry]));
}
