import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { etcdErrors } from './errors.ts';
import type { EtcdEffects, EtcdEnv, EtcdReply, EtcdState, EtcdStore, KeyChange, WatchRequest } from './types.ts';

const NO_LEADER: EtcdReply = { kind: 'error', text: etcdErrors.noLeader, definite: true };
/**
 * etcd checks for a leader once per election timeout and acts on the third miss, so after 2.5
 * timeouts on average (v3rpc: monitorLeader).
 */
const LEADERLESS_TIMEOUTS = 2.5;

/**
 * Sends the changes that the watcher missed, then each change as it is applied
 * (mvcc/watchable_store.go). Every watch requires a leader, as those of kube-apiserver's watch
 * cache do (WithRequireLeader).
 */
export function onWatch(memory: EtcdState, effects: EtcdEffects, op: OpId, { after }: WatchRequest): void {
  if (memory.raft.lead === NO_MACHINE) {
    effects.reply(op, NO_LEADER);
    return;
  }
  memory.leaderlessTicks = 0;
  memory.watches.add(op);
  effects.sendOnCall(op, { kind: 'changes', items: changesSince(memory.store, after), rev: memory.store.rev });
}

/**
 * Cancels all watches if the member has had no leader for too long. Must be called on every tick
 * while a watch is open.
 */
export function cancelLeaderlessWatches(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  memory.leaderlessTicks = memory.raft.lead === NO_MACHINE ? memory.leaderlessTicks + 1 : 0;
  if (memory.leaderlessTicks < LEADERLESS_TIMEOUTS * env.config.electionTicks) return;
  for (const op of memory.watches) effects.reply(op, NO_LEADER);
  memory.watches.clear();
}

/**
 * Sends watchers the changes applied since the last notification. A key that changed twice is
 * reported once, with its latest value.
 */
export function notifyWatchers(memory: EtcdState, effects: EtcdEffects): void {
  const { store, changedKeys } = memory;
  memory.changedKeys = [];
  const items = [...new Set(changedKeys)].map((key): KeyChange => [key, store.keys.get(key) ?? null]);
  effects.withOp(NO_OP, () => {
    for (const op of memory.watches) effects.sendOnCall(op, { kind: 'changes', items, rev: store.rev });
  });
}

/**
 * Adds the net changes since `rev` to the next notification. Used after installing a snapshot,
 * which has no individual changes.
 */
export function markChangedSince(memory: EtcdState, rev: number): void {
  if (memory.watches.size > 0) for (const [key] of changesSince(memory.store, rev)) memory.changedKeys.push(key);
}

function changesSince({ keys, tombstones }: EtcdStore, rev: number): readonly KeyChange[] {
  // Heartbeat writes (marked `quiet`) do not advance the revision, so include every key that was
  // written more than once.
  const updated = [...keys.map].filter(([, { mod, version }]) => mod > rev || version > 1);
  const deleted = [...tombstones.map].flatMap(([key, at]): KeyChange[] => (at > rev ? [[key, null]] : []));
  return [...updated, ...deleted];
}
