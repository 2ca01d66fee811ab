import { SharedMap } from '../../core/copy.ts';
import type { OpId } from '../../core/ids.ts';
import type { Process } from '../../sim/process.ts';
import {
  coordinateRead,
  coordinateWrite,
  onRequestTimeout,
  onWorkerDown,
  onWorkerRequest,
  onWorkerResponse,
} from './coordinator.ts';
import { applyEdit, explainRead, flushedTreeOf, readWinningRevision, withBaseRevision } from './database.ts';
import { announceRestart, markPeerAlive, NET_TICK_INTERVAL_US, onTick } from './heartbeats.ts';
import { onDocsPush, onDocsPushAck, onInternalReplication } from './internal-replication.ts';
import {
  beginReplication,
  onReplicationCall,
  onReplicationDisconnect,
  onReplicationResponse,
  onReplicationRetry,
} from './replicator.ts';
import { EMPTY_TREE } from './revision-tree.ts';
import {
  type CouchConfig,
  type CouchEffects,
  type CouchEnv,
  type CouchMessage,
  type CouchResponse,
  type CouchState,
  couchTimers,
  type DocumentEdit,
  type DocumentEntry,
  type ReplicationMessage,
} from './types.ts';

/**
 * A CouchDB node. An independent database serves requests itself, and calls another database for a replication. A
 * cluster member coordinates requests as jobs, whose calls to the replicas are workers. Either kind of call is opened
 * for a client's request, so `effects.op` identifies the replication or job that a response belongs to.
 */
export const server: Process<CouchState, DocumentEntry, CouchMessage, CouchConfig> = {
  boot(env, effects, start) {
    const docs = new SharedMap(env.disk.records);
    const state: CouchState = {
      docs,
      recovered: env.disk.length,
      replications: new Map(),
      jobs: new Map(),
      workers: new Map(),
      lastContactUs: [],
      down: [],
      unsyncedKeys: new Map(),
    };
    if (env.config.cluster) {
      effects.timer(couchTimers.tick, 0, 1, NET_TICK_INTERVAL_US);
      if (start === undefined) announceRestart(env, state, effects);
      else for (const peer of env.peers) state.lastContactUs[peer] = env.activeUs();
    }
    return state;
  },

  onCall(env, state, effects, call, message) {
    const { cluster, r, w } = env.config;
    // One process reads and syncs the database file (couch_file), so a read waits for any flush.
    const readsLocalData = message.kind === 'open' || message.kind === 'revs' || (message.kind === 'get' && !cluster);
    if (readsLocalData && env.disk.durable < env.disk.length) effects.flush();

    switch (message.kind) {
      case 'get':
        if (cluster) coordinateRead(env, state, effects, call, message.key, message.r ?? r);
        else readLocally(env, state, effects, call, message.key);
        return;
      case 'write':
        if (cluster) coordinateWrite(env, state, effects, call, message.edit, message.w ?? w);
        else writeLocally(env, state, effects, call, message.edit);
        return;
      case 'replicate':
        beginReplication(state, effects, call, message.to);
        return;
      case 'edit':
      case 'open':
        onWorkerRequest(env, state, effects, call, message);
        return;
      default:
        onReplicationCall(env, state, effects, call, message as ReplicationMessage);
    }
  },

  onResponse(env, state, effects, call, message) {
    state.workers.delete(call);
    const replication = state.replications.get(effects.op);
    const job = state.jobs.get(effects.op);
    if (replication?.call === call)
      onReplicationResponse(env, state, effects, effects.op, replication, message as ReplicationMessage);
    else if (job !== undefined) onWorkerResponse(env, state, effects, job, call, message as CouchResponse);
  },

  onClose(env, state, effects, call, reason) {
    state.workers.delete(call);
    const replication = state.replications.get(effects.op);
    const job = state.jobs.get(effects.op);
    if (replication?.call === call) {
      onReplicationDisconnect(env, state, effects, effects.op, replication, reason);
      return;
    }
    if (job === undefined) return;

    // The write of a `resolve` is a second request, which a client that has given up never sends.
    const hasClientLeft = call === job.op;
    if (hasClientLeft && job.nextWrite?.edit.kind === 'resolve') state.jobs.delete(call);
    else onWorkerDown(env, state, effects, job, call);
  },

  onMessage(env, state, effects, from, message) {
    markPeerAlive(env, state, effects, from);
    if (message.kind === 'hello') effects.heartbeat(from, { kind: 'tick' });
    else if (message.kind === 'push') onDocsPush(env, state, effects, from, message.docs);
    else if (message.kind === 'pushed') onDocsPushAck(state, effects, from, message.docs);
  },

  onTimer(env, state, effects, kind, tag) {
    switch (kind) {
      case couchTimers.tick:
        onTick(env, state, effects);
        return;
      case couchTimers.internalReplication:
        onInternalReplication(env, state, effects);
        return;
      case couchTimers.requestTimeout:
        onRequestTimeout(env, state, effects, tag);
        return;
      default:
        onReplicationRetry(state, effects, tag);
    }
  },

  /**
   * Work is pending if a reachable replica may lack documents. Independent databases sync only on
   * `replicate`.
   */
  pendingWork(_env, { unsyncedKeys }, reach) {
    for (const peer of unsyncedKeys.keys()) if (reach(peer)) return 'internal replication';
    return undefined;
  },

  /** Skipped time does not count as silence, so an unreachable peer must be marked down first. */
  busy(env, { down }, reach) {
    return env.config.cluster && env.peers.some((peer) => !reach(peer) && !down.includes(peer));
  },
};

function readLocally(env: CouchEnv, state: CouchState, effects: CouchEffects, call: OpId, key: string): void {
  const tree = flushedTreeOf(env.disk, state, key) ?? EMPTY_TREE;
  effects.read?.(call);
  explainRead(env, effects, key, tree);
  effects.reply(call, readWinningRevision(tree));
}

function writeLocally(env: CouchEnv, state: CouchState, effects: CouchEffects, call: OpId, edit: DocumentEdit): void {
  const tree = state.docs.get(edit.key) ?? EMPTY_TREE;
  effects.reply(call, applyEdit(env, state, effects, withBaseRevision(tree, edit)));
}
