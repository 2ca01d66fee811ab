import { SharedList, SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { type CrdtUpdate, DottedCrdt, resetCounter } from '../../protocols/crdt.ts';
import { type CrdtWrite, trackCrdtWrite } from '../../protocols/crdt-probe.ts';
import {
  followPeer,
  hasPendingReconnect,
  onFollowRequest,
  onMeshDisconnect,
  publishWrite,
} from '../../protocols/mesh-replication.ts';
import { descendsFrom, vectorCountOf } from '../../protocols/version-vector.ts';
import type { Process } from '../../sim/process.ts';
import { describeMerge, explainLostWrites, explainMerges, watchRemovals } from './conflicts.ts';
import { buildReply, commandToCrdtUpdate, hasInvalidAmount, readValue } from './data-types.ts';
import { rules } from './rules.ts';
import {
  type ActiveActiveMessage,
  activeActiveTimers,
  type InstanceEffects,
  type InstanceEnv,
  type InstanceState,
  type RedisCommand,
  type ReplicatedUpdate,
  type TrackedCommand,
} from './types.ts';

const RECONNECT_DELAY_US = 500_000;
const SERVER = 'redis';
const EMPTY_CRDT = new DottedCrdt();

/**
 * One instance of an Active-Active database. It serves commands locally and replicates
 * asynchronously. Each key is a CRDT. After a write, the instance sends the key's whole CRDT to the others, which merge
 * it into their own.
 */
export const server: Process<InstanceState, ReplicatedUpdate, ActiveActiveMessage, object> = {
  boot(env, effects) {
    // A crash may have interrupted a flush, and only durable writes may be replicated.
    env.disk.syncAll();
    const instance = recoverState(env.self, env.disk.records);
    for (const peer of env.peers) if (peer !== env.self) followPeer(env, instance, effects, SERVER, peer);
    return instance;
  },

  onCall(env, instance, effects, call, message) {
    if (message.kind === 'command') executeCommand(env, instance, effects, call, message.command);
    else if (message.kind === 'follow') onFollowRequest(instance, effects, call, message);
  },

  /** Merges an update replicated from another instance. */
  onResponse(env, instance, effects, _call, message) {
    const { write } = message as Extract<ActiveActiveMessage, { kind: 'write' }>;
    const { key, from, by } = write;
    instance.received.set(from, (instance.received.get(from) ?? 0) + 1);
    const stored = instance.keys.get(key) ?? EMPTY_CRDT;
    const merged = stored.merge(write.crdt);
    instance.keys.set(key, merged);
    env.disk.write({ from, key, crdt: merged, by });
    effects.flush();
    effects.serving(by);
    effects.because?.(rules.merged, { node: env.self, from, key });
    if (effects.because !== undefined && merged !== stored) {
      const isConcurrent = !descendsFrom(write.crdt.clock, stored.clock);
      effects.because(isConcurrent ? rules.concurrentMerged : rules.replicated, {
        node: env.self,
        from,
        key,
        how: describeMerge(merged),
      });
      explainLostWrites(instance, effects, key, stored, merged);
    }
  },

  onClose(env, instance, effects, call) {
    const peer = onMeshDisconnect(env, instance, effects, call);
    if (peer !== undefined) effects.timer(activeActiveTimers.followAgain, peer, RECONNECT_DELAY_US, RECONNECT_DELAY_US);
  },

  onMessage(_env, instance, effects, _from, message) {
    if (message.kind === 'stored') publishWrite(instance, effects, message.update);
  },

  onTimer(env, instance, effects, _kind, peer) {
    followPeer(env, instance, effects, SERVER, peer);
  },

  pendingWork: (_env, instance, reach) =>
    hasPendingReconnect(instance, reach) ? 'a connection between instances' : undefined,
};

function executeCommand(
  env: InstanceEnv,
  instance: InstanceState,
  effects: InstanceEffects,
  call: OpId,
  command: RedisCommand,
): void {
  const { key, name } = command;
  const crdt = instance.keys.get(key) ?? EMPTY_CRDT;
  if (name === 'GET') {
    effects.read?.(call);
    effects.because?.(rules.local, { node: env.self });
    if (effects.because !== undefined) explainMerges(effects, key, crdt);
    effects.reply(call, { kind: 'reply', value: readValue(crdt) });
    return;
  }

  const change = commandToCrdtUpdate(crdt, env.self, command);
  if (typeof change === 'string') {
    if (hasInvalidAmount(command)) effects.because?.(rules.invalidAmount, { node: env.self, amount: command.value });
    else effects.because?.(rules.refused, { node: env.self, key, name, held: String(readValue(crdt)) });
    effects.reply(call, { kind: 'reply', error: change });
    return;
  }

  const after = applyWrite(env, instance, effects, command, crdt, change);
  if (effects.because !== undefined) watchRemovals(instance, command, after);
  const update: ReplicatedUpdate = { from: env.self, key, crdt: after, by: command.by };
  env.disk.write(update);
  effects.because?.(name === 'DEL' ? rules.deleted : rules.wrote, { node: env.self, key });
  effects.because?.(rules.applied, { node: env.self });
  effects.reply(call, buildReply(command, crdt, after));

  // The client already has its reply. Replicate only once the write is durable, or a power loss
  // could erase an update that peers have.
  effects.flush();
  effects.send(env.self, { kind: 'stored', update });
}

/**
 * Stores and returns a key's CRDT after a write. The update of a SET or DEL leaves increments alone, so a reset of the
 * counter goes first. The last update that changes anything is recorded as the write's version, for `probeCopy`.
 */
function applyWrite(
  env: InstanceEnv,
  instance: InstanceState,
  effects: InstanceEffects,
  { name, key, by }: RedisCommand,
  before: DottedCrdt,
  change: CrdtUpdate,
): DottedCrdt {
  const counterReset = name === 'SET' || name === 'DEL' ? resetCounter(before) : undefined;
  const updates = counterReset === undefined ? [change] : [counterReset, change];

  let crdt = before;
  let tracked: CrdtWrite | undefined;
  for (const update of updates) {
    const dot = { server: env.self, count: vectorCountOf(crdt.clock, env.self) + 1, atUs: env.clockUs() };
    if (effects.wrote !== undefined) tracked = trackCrdtWrite(crdt, update, dot) ?? tracked;
    crdt = crdt.applyUpdate(update, dot, by);
  }

  // Store first, because `wrote` may probe this instance.
  instance.keys.set(key, crdt);
  if (tracked !== undefined) effects.wrote?.(by, { name, write: tracked } satisfies TrackedCommand);
  return crdt;
}

/** Rebuilds an instance's state from its disk records. */
export function recoverState(self: MachineId, records: readonly ReplicatedUpdate[]): InstanceState {
  const instance: InstanceState = {
    keys: new SharedMap(),
    localWrites: new SharedList(records.filter(({ from }) => from === self)),
    followers: new Map(),
    following: new Map(),
    received: new Map(),
  };
  for (const { from, key, crdt } of records) {
    instance.keys.set(key, (instance.keys.get(key) ?? EMPTY_CRDT).merge(crdt));
    if (from !== self) instance.received.set(from, (instance.received.get(from) ?? 0) + 1);
  }
  return instance;
}
