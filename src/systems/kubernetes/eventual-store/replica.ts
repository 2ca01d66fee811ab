import { SharedMap } from '../../../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../../../core/ids.ts';
import { entriesWithPrefix, indexKey, unindexKey } from '../../../protocols/etcd/prefix-index.ts';
import { createEtcdStore } from '../../../protocols/etcd/store.ts';
import { type EtcdMessage, etcdTimers, type KeyChange } from '../../../protocols/etcd/types.ts';
import type { Process } from '../../../sim/process.ts';
import { hasKeyPrefix } from '../objects.ts';
import { conflictFacts, eventualStoreRules } from './rules.ts';
import type {
  AttributedTxn,
  ReplicaEffects,
  ReplicaEnv,
  ReplicaState,
  ReplicationMessage,
  StoreConfig,
  StoreRecord,
} from './types.ts';
import { createInitialWrite, createLocalWrite, isDiscardedBy, mergeWrites, supersedes } from './writes.ts';

// The state (types.ts) has two views of the data, which `applyRecord` keeps in step. `writes` has each key's winning
// write, even if that is a deletion, whose `current` is null. `store` has the live keys in etcd's format. `store.rev`
// is the highest revision seen here or in a peer's message. A write's `command` is the user's command, or NO_OP if a
// Kubernetes component wrote.

/** How often unacknowledged writes are resent. The replica runs as the process `etcd`, and uses its `tick` timer. */
const RESEND_US = 1_000_000;
/** The log is compacted once it has this many records more than twice the number of keys. */
const COMPACTION_SLACK = 500;

/**
 * One replica of a hypothetical AP store with etcd's API. It answers every request on its own, so a
 * compare-and-set is atomic only locally. It forwards each change to its peers until they
 * acknowledge it.
 *
 * If cp1 and cp2 are partitioned and both change `deployments/web`, each keeps that key in
 * `unacknowledged` for the other, and sends `replicate` every second. After the partition heals, both
 * keep the write that wins in `mergeWrites`, and answer `replicated`.
 */
export const eventualReplica: Process<ReplicaState, StoreRecord, EtcdMessage | ReplicationMessage, StoreConfig> = {
  boot(env, effects, start) {
    const isRestart = start === undefined;
    const replica: ReplicaState = {
      store: createEtcdStore(env.config.restored),
      writes: new SharedMap(),
      unacknowledged: new Map(),
      lagging: new Set(isRestart ? env.peers : []),
      watches: new Set(),
    };
    for (const [key, current] of replica.store.keys.map) replica.writes.set(key, createInitialWrite(key, current));
    for (const record of env.disk.records) applyRecord(replica, record);

    // Acknowledgements are not stored, so a restarted replica sends everything again.
    for (const peer of env.peers)
      if (peer !== env.self) replica.unacknowledged.set(peer, new Set(isRestart ? replica.writes.map.keys() : []));
    effects.timer(etcdTimers.tick, 0, RESEND_US, RESEND_US);
    return replica;
  },

  onCall(env, replica, effects, call, request) {
    if (request.kind === 'txn') onTxn(env, replica, effects, call, request);
    else if (request.kind === 'range') {
      effects.read?.(effects.op);
      explainRead(env, replica, effects, request.key);
      effects.reply(call, {
        kind: 'listed',
        items: entriesWithPrefix(replica.store, request.key),
        rev: replica.store.rev,
      });
    } else if (request.kind === 'watch') {
      // A merge can add writes with old revisions, so a watch cannot resume from a revision.
      const items = [...replica.writes.map].map(([key, { current }]): KeyChange => [key, current]);
      replica.watches.add(call);
      effects.sendOnCall(call, { kind: 'changes', items, rev: replica.store.rev });
    } else throw new Error(`an API server sent the store an unexpected ${request.kind} request`);
  },

  onMessage(env, replica, effects, from, message) {
    if (message.kind === 'replicate') {
      onReplicate(env, replica, effects, from, message);
    } else if (message.kind === 'replicated') {
      const { write } = message;
      // If the key has been written again since, the peer still lacks that write.
      const hasNewerWrite = supersedes(replica.writes.get(write.key), write);
      if (!hasNewerWrite) replica.unacknowledged.get(from)?.delete(write.key);
    }

    // A peer is `lagging` from a periodic resend, or a restart of this replica, until its next message. Catch up as
    // soon as that arrives. Otherwise, controllers that see each other's new pods but not each other's specs would
    // create and delete pods in a tight loop.
    if (replica.lagging.delete(from)) sendBacklog(replica, effects, from);
  },

  onClose(_env, replica, _effects, call) {
    replica.watches.delete(call);
  },

  onTimer(_env, replica, effects) {
    effects.timer(etcdTimers.tick, 0, RESEND_US, RESEND_US);
    for (const [peer, keys] of replica.unacknowledged) {
      if (keys.size > 0) replica.lagging.add(peer);
      sendBacklog(replica, effects, peer);
    }
  },

  pendingWork(env, replica, isReachable) {
    for (const [peer, keys] of replica.unacknowledged)
      if (keys.size > 0 && isReachable(peer, env.self, 'etcd')) return 'replication of the store';
    return undefined;
  },
};

/** Resends the writes that `peer` has not acknowledged. `effects.heartbeat` sends a message in the background. */
function sendBacklog({ store, writes, unacknowledged }: ReplicaState, effects: ReplicaEffects, peer: MachineId): void {
  for (const key of unacknowledged.get(peer) ?? []) {
    const write = writes.get(key);
    if (write !== undefined) effects.heartbeat(peer, { kind: 'replicate', rev: store.rev, write });
  }
}

/** A compare-and-set against this replica alone: writes if the key's revision or version (`compare`) equals `is`. */
function onTxn(env: ReplicaEnv, replica: ReplicaState, effects: ReplicaEffects, call: OpId, txn: AttributedTxn): void {
  const now = replica.store.keys.get(txn.key) ?? null;
  // As in etcd, a missing key has revision and version 0.
  const actual = now?.[txn.compare] ?? 0;
  if (actual !== txn.is) {
    effects.reply(call, { kind: 'differs', now });
    return;
  }

  const record = createLocalWrite(env, replica, txn);
  effects.wrote?.(call, record.write);
  commit(env, replica, effects, record, env.self);
  if (txn.command !== undefined)
    effects.because?.(eventualStoreRules.storedLocally, { node: env.self, object: txn.key, rev: record.rev });
  effects.reply(call, { kind: 'written', rev: record.rev, count: 1, succeeded: true });
}

function onReplicate(
  env: ReplicaEnv,
  replica: ReplicaState,
  effects: ReplicaEffects,
  from: MachineId,
  { rev, write }: StoreRecord,
): void {
  const held = replica.writes.get(write.key);
  // This is `held` or `write` itself, or a copy of one of them that names the other as `discarded`.
  const winner = mergeWrites(held, write);

  // `serving` attributes the loss to the loser's command, and then the commit to the winner's, so that `why` finds
  // them.
  for (const loser of [held, write]) {
    if (loser === undefined || !isDiscardedBy(loser, winner)) continue;
    effects.serving(loser.command);
    effects.because?.(eventualStoreRules.discardedInMerge, { node: env.self, ...conflictFacts(winner, loser) });
  }
  effects.serving(winner.command);
  const hasChanged = winner !== held || rev > replica.store.rev;
  if (hasChanged) {
    // The sender needs the winner too, unless it is exactly what it sent.
    const source = winner === write ? from : env.self;
    commit(env, replica, effects, { rev, write: winner }, source);
  } else if (env.disk.durable < env.disk.length) {
    // A duplicate must not be acknowledged before the first copy is durable.
    effects.flush();
  }

  effects.serving(NO_OP);
  effects.heartbeat(from, { kind: 'replicated', write });
}

/** Makes a write durable, then sends it to the watchers and to every peer except `source`. */
function commit(
  env: ReplicaEnv,
  replica: ReplicaState,
  effects: ReplicaEffects,
  record: StoreRecord,
  source: MachineId,
): void {
  applyRecord(replica, record);
  const { write } = record;
  const { rev } = replica.store;

  if (env.disk.length > 2 * replica.writes.size + COMPACTION_SLACK)
    env.disk.rewrite([...replica.writes.map.values()].map((kept) => ({ rev, write: kept })));
  env.disk.write(record);
  effects.flush();

  for (const [peer, keys] of replica.unacknowledged) {
    if (peer === source) {
      keys.delete(write.key);
      continue;
    }
    keys.add(write.key);
    // Only clients' writes are sent as foreground messages, which diagrams show.
    if (write.command === NO_OP) effects.heartbeat(peer, { kind: 'replicate', rev, write });
    else effects.send(peer, { kind: 'replicate', rev, write });
  }

  // Watch events belong to no command.
  const { op } = effects;
  effects.serving(NO_OP);
  for (const watch of replica.watches)
    effects.sendOnCall(watch, { kind: 'changes', items: [[write.key, write.current]], rev });
  effects.serving(op);
}

function applyRecord({ store, writes }: ReplicaState, { rev, write }: StoreRecord): void {
  const { key, current } = write;
  store.rev = Math.max(store.rev, rev);
  writes.set(key, write);
  if (current !== null) {
    indexKey(store, key);
    store.keys.set(key, current);
  } else if (store.keys.delete(key)) unindexKey(store, key);
}

/** Records that the read was local, and for each of its keys, the latest client's write that lost a conflict. */
function explainRead(
  env: ReplicaEnv,
  { store, writes }: ReplicaState,
  { because, op }: ReplicaEffects,
  prefix: string,
): void {
  // An empty prefix is the list with which an API server fills its cache.
  if (because === undefined || prefix === '') return;
  because(eventualStoreRules.readLocally, { node: env.self, rev: store.rev });

  for (const write of writes.map.values()) {
    if (write.discarded === undefined || !hasKeyPrefix(write.key, prefix)) continue;
    const isRequestedKeyDeleted = write.current === null && write.key === prefix;
    const rule = isRequestedKeyDeleted ? eventualStoreRules.readMergedDeletion : eventualStoreRules.readMergeWinner;
    because(rule, { node: env.self, call: op, ...conflictFacts(write, write.discarded) });
  }
}
