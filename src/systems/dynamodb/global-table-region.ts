import { SharedMap, SharedRef } from '../../core/copy.ts';
import { NO_OP, type OpId } from '../../core/ids.ts';
import type { RuleFacts } from '../../sim/explanation-rules.ts';
import type { Process } from '../../sim/process.ts';
import { evaluateMutation, isException } from './mutations.ts';
import { rules } from './rules.ts';
import {
  type DdbConfig,
  type DdbEffects,
  type DdbMessage,
  type ItemMutation,
  type RegionEnv,
  type RegionState,
  type TimestampedItem,
  regionTimers as timers,
} from './types.ts';

const REPLICATION_DELAY_US = [400_000, 900_000] as const;
const RETRY_DELAY_US = 1_000_000;
const TIMEOUTS = { dialUs: 5_000_000, silenceUs: 5_000_000 };

/**
 * One region of a global table with multi-Region eventual consistency. It serves requests locally,
 * replicates within about a second, and resolves conflicts by last-writer-wins. A real region has
 * three replicas and a leader; here it is one node.
 *
 * After `set x 1 @a`, region a queues the key x for each other region. When the timer for b fires, a opens a stream: a
 * call that carries its current items for all the keys queued for b. Each timer's tag is the peer.
 */
export const globalTableRegion: Process<RegionState, TimestampedItem, DdbMessage, DdbConfig> = {
  boot(env, effects, start) {
    const items = new SharedMap(env.disk.records.map((item) => [item.key, item]));
    const state: RegionState = { items, unreplicatedKeys: new Map(), streams: new Map() };
    // The queues were lost in the crash, so a restarted region sends every item again.
    if (start === undefined) scheduleReplication(env, state, effects, [...items.map.keys()]);
    return state;
  },

  onCall(env, state, effects, call, message) {
    switch (message.kind) {
      case 'get': {
        const item = state.items.get(message.key);
        effects.read?.(call);
        effects.because?.(rules.regionRead, { node: env.self, winningTimestamp: item?.ts ?? 'none' });
        effects.reply(call, { kind: 'item', value: item?.value ?? null });
        return;
      }
      case 'change':
        writeLocally(env, state, effects, call, message.change);
        return;
      case 'stream':
        for (const item of message.items) mergeReplicatedItem(env, state, effects, item);
        effects.flush();
        effects.reply(call, { kind: 'streamed' });
        return;
    }
  },

  onResponse({ self }, { streams, items, unreplicatedKeys }, effects, call) {
    const stream = streams.get(call);
    if (stream === undefined) throw new Error(`region ${self} was answered on a call that is none of its streams`);
    streams.delete(call);
    const { peer, sent } = stream;
    // Items that changed after they were sent stay queued.
    const remaining = (unreplicatedKeys.get(peer) ?? []).filter(
      (key) => !sent.includes(items.get(key) as TimestampedItem),
    );
    if (remaining.length === 0) unreplicatedKeys.delete(peer);
    else {
      unreplicatedKeys.set(peer, remaining);
      effects.timer(timers.stream, peer, ...REPLICATION_DELAY_US);
    }
  },

  onClose(env, state, effects, call) {
    const stream = state.streams.get(call);
    if (stream === undefined) return;
    state.streams.delete(call);
    const { peer, sent } = stream;
    effects.because?.(rules.streamFailed, { node: env.self, peer, keys: sent.map(({ key }) => key).join(', ') });
    effects.timer(timers.streamRetry, peer, RETRY_DELAY_US, RETRY_DELAY_US);
  },

  onTimer(_env, state, effects, _kind, peer) {
    const keys = state.unreplicatedKeys.get(peer);
    if (keys === undefined) return;
    const sent = keys.flatMap((key) => state.items.get(key) ?? []);
    const call = effects.call('region', peer, { kind: 'stream', items: sent }, TIMEOUTS);
    state.streams.set(call, { peer, sent });
  },

  pendingWork(_env, { unreplicatedKeys }, reach) {
    for (const peer of unreplicatedKeys.keys()) if (reach(peer)) return 'replication between regions';
    return undefined;
  },
};

/** Checks a client's write against this region's item alone, and replies before replicating it. */
function writeLocally(
  env: RegionEnv,
  state: RegionState,
  effects: DdbEffects,
  call: OpId,
  change: Omit<ItemMutation, 'region'>,
): void {
  const { key } = change;
  const old = state.items.get(key);
  const result = evaluateMutation(old?.value ?? null, change);
  if (isException(result)) {
    effects.read?.(call);
    effects.because?.(rules.conditionFailed, { node: env.self, error: result.error, found: old?.value ?? 'no value' });
    effects.reply(call, result);
    return;
  }

  // A local write always supersedes the stored item, even if this region's clock is behind.
  const ts = Math.max(env.clockUs(), (old?.ts ?? Number.NEGATIVE_INFINITY) + 1);
  // After `set x 1; add x 2`, the item 3 links to the item 1, so that `why` does not report the first write as lost.
  const addsToOld = change.kind === 'add' && old !== undefined && old.value !== null;
  const addedTo = addsToOld ? new SharedRef(old) : undefined;
  const item: TimestampedItem = { key, value: result, ts, region: env.self, by: effects.op, addedTo };
  storeItem(env, state, item);
  effects.wrote?.(call, item);
  effects.flush();

  effects.because?.(rules.localRegionWrite, { node: env.self, key, ts });
  effects.because?.(rules.regionStored, { node: env.self, ts });
  effects.reply(call, { kind: 'changed' });
  scheduleReplication(env, state, effects, [key]);
}

function storeItem(env: RegionEnv, { items }: RegionState, item: TimestampedItem): void {
  items.set(item.key, item);
  env.disk.write(item);
}

/**
 * Queues keys for every other region. Invariant: a peer with queued keys has a stream in flight or
 * a timer running.
 */
function scheduleReplication(
  { self, peers }: RegionEnv,
  { unreplicatedKeys }: RegionState,
  effects: DdbEffects,
  keys: readonly string[],
): void {
  if (keys.length === 0) return;
  effects.serving(NO_OP);
  for (const peer of peers) {
    if (peer === self) continue;
    const before = unreplicatedKeys.get(peer);
    unreplicatedKeys.set(peer, [...new Set([...(before ?? []), ...keys])]);
    if (before === undefined) effects.timer(timers.stream, peer, ...REPLICATION_DELAY_US);
  }
}

/** The last writer wins, and the higher region index breaks ties. */
export function compareItems(first: TimestampedItem, second: TimestampedItem): number {
  return first.ts - second.ts || first.region - second.region;
}

/** True if an item is the written one, or the result of adding to it. */
export function includesWrite(item: TimestampedItem, written: TimestampedItem): boolean {
  // Timestamps fall along the `addedTo` links, so the search can stop at that of the written item.
  let ancestor = item;
  while (ancestor.ts > written.ts && ancestor.addedTo !== undefined) ancestor = ancestor.addedTo.value;
  return ancestor.by === written.by;
}

function mergeReplicatedItem(env: RegionEnv, state: RegionState, effects: DdbEffects, item: TimestampedItem): void {
  const old = state.items.get(item.key);
  if (old !== undefined && compareItems(old, item) >= 0) {
    explainLostWrite(env, effects, item, old, { winningTimestamp: old.ts });
    return;
  }

  effects.because?.(rules.streamApplied, { node: env.self, from: item.region });
  // This may be an ordinary overwrite, so it has no `winningTimestamp`, and does not explain later reads as a conflict.
  if (old !== undefined && old.region !== item.region) explainLostWrite(env, effects, old, item);
  storeItem(env, state, item);
}

/**
 * Records the loss under the loser's operation, unless the winner is that write or has added to it. With the fact
 * `winningTimestamp`, `why` also cites it for a later read that returns the item with that timestamp.
 */
function explainLostWrite(
  env: RegionEnv,
  effects: DdbEffects,
  loser: TimestampedItem,
  winner: TimestampedItem,
  facts: RuleFacts = {},
): void {
  if (effects.because === undefined || includesWrite(winner, loser)) return;
  const { key, ts, by, region } = loser;
  const advantage = winner.ts > ts ? 'the later timestamp' : 'the same timestamp and won the tie';
  effects.withOp(by, () =>
    effects.because?.(rules.lastWriter, {
      node: env.self,
      key,
      ts,
      held: winner.ts,
      op: by,
      winner: winner.region,
      loser: region,
      advantage,
      ...facts,
    }),
  );
}
